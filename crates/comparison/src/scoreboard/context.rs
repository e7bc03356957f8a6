//! The facts about a question that its answer needs.

use windtunnel_what_if::{Change, ConfigTarget, RecordedRun, kinds};

/// The facts about a change that its answer needs.
#[derive(Debug, Clone)]
pub(crate) struct Context {
    /// The words for the original and for the changed run: "with R3", "with R5".
    pub(crate) names: [String; 2],
    /// The setting's own sentence; empty if it has none.
    pub(crate) note: &'static str,
    pub(super) change: Change,
    pub(super) changes_setting: bool,
    /// True if only the fault of a server can show what the setting is good for.
    pub(super) guards_against_faults: bool,
    /// The name of the stream that is changed, or whose consumer is.
    pub(super) stream: Option<String>,
    /// The sentence for what keeps the changed run from being a fair test.
    pub(super) obstacle: Option<String>,
    /// True if a sentence says which run has which value. In a question with two parts, "instead of" could
    /// refer to either part.
    pub(crate) names_runs: bool,
}

impl Context {
    pub(crate) fn new(change: &Change, run: &RecordedRun, obstacle: Option<String>) -> Self {
        let kind = change.row();
        let changes_setting = kind.is_some_and(|kind| !kind.changes_action());
        let offers = kind.iter().flat_map(|kind| kind.offers(run));
        let values = offers.into_iter().find(|it| it.target == change.target).map(|it| it.values);
        let original = match values.as_deref() {
            Some([only]) if changes_setting => {
                Some(Change { value: only.clone(), ..change.clone() }.label())
            }
            _ => None,
        };
        // A label without a value is true only of the changed run.
        let original = original.filter(|label| *label != change.label());
        let original = original.unwrap_or_else(|| "in the original".to_owned());
        let note = kind.map_or("", |kind| kind.note);
        let changed = if changes_setting { change.label() } else { "with the change".to_owned() };
        let guards = [&kinds::REPLICAS, &kinds::STORAGE, &kinds::SYNC_INTERVAL];
        let target = kind.and_then(|it| it.api_name()).and(ConfigTarget::parse(&change.target));
        Self {
            names: [original, changed],
            note,
            change: change.clone(),
            changes_setting,
            guards_against_faults: guards.iter().any(|it| it.name == change.kind),
            stream: target.map(|it| it.stream.to_owned()),
            obstacle,
            names_runs: false,
        }
    }
}
