//! Stories about the changed settings of applications.

use windtunnel_engine::client::Behaviour;

use super::template::{Template, exact, tell};
use super::words::{Word, changed_together};
use super::{Context, Topic};

/// Returns the story of an application's new settings. `changes` has their labels and values.
pub(super) fn changed<'a>(
    cx: &Context<'a>,
    behaviour: &'a Behaviour,
    changes: &'a [(&'static str, String)],
) -> Option<Template<'a>> {
    let settings = behaviour.settings();
    let has_changed = |name: &str| {
        let setting = settings.iter().find(|it| it.name == name);
        changes.iter().any(|(label, _)| setting.is_some_and(|it| it.label == *label))
    };
    let is_single = changed_together(cx).len() == 1;
    // A switch for several apps leaves some of them as they were.
    let is_switched = has_changed("running")
        || (changes.is_empty() && matches!(behaviour, Behaviour::Publisher(_)));
    let topic = if !is_switched {
        Topic::AppChanges
    } else if behaviour.is_running() {
        Topic::AppSwitchedOn
    } else {
        Topic::AppSwitchedOff
    };
    let apps = Word::ChangedApps;
    match (behaviour, changes) {
        // The rate is no promise, because a publisher waits for each ack.
        (Behaviour::Publisher(app), _)
            if is_single && app.running && (is_switched || has_changed("every")) =>
        {
            tell!(
                topic,
                "{} is set to publish {} every {}",
                apps,
                Word::Some(&app.subject, 1),
                Word::Duration(app.every)
            )
        }
        _ if is_switched => {
            let verb = Word::Said(if is_single { "is" } else { "are" });
            let state = Word::Said(if behaviour.is_running() { "on" } else { "off" });
            tell!(topic, "{} {} switched {}", apps, verb, state)
        }
        (_, [(label, value)]) => tell!(
            topic,
            "{} is set to {} for {}",
            Word::Said(label.trim_start_matches("… ")),
            Word::Code(value),
            apps
        ),
        _ => exact(topic),
    }
}
