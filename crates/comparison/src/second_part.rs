//! The second part of a question: "and then the leader dies".
//!
//! The run of such a what-if is the first part, followed by the added actions, and the what-if has the
//! moments at which those really happen. To tell what they do, each run is compared with itself without them.

use std::ops::Range;
use std::sync::Arc;

use windtunnel_engine::kernel::{LoggedInput, Meter, Span, Time};
use windtunnel_engine::world::Input;
use windtunnel_lesson::saved_run::LinkedWhatIf;
use windtunnel_what_if::{Change, RecordedRun, Repeat, Script};

use crate::experiment::{Baselines, Experiment};
use crate::remarks;
use crate::repeater::Repeater;
use crate::scoreboard::{Context, Evidence, FirstAnswer};
use crate::settled::SettledRun;
use crate::source::RunSource;

/// The positions between two added actions in a link. One input can take a position for each link it changes.
const POSITIONS_PER_ACTION: u64 = 2_000;
/// The longest time from the end of the first part to an added action. It only bounds a forged link.
const MAX_DELAY: Span = Span::secs(6 * 3_600);
const REMOVES_CHANGE: &str = "After that, the action that the what-if changes would not happen.";

/// The actions that the user has added to both runs.
#[derive(Debug, Clone)]
pub(crate) struct Additions {
    /// The run without them.
    first_part: Arc<RecordedRun>,
    /// The actions, with their moments in the original run.
    actions: Vec<LoggedInput<Input>>,
    /// The time at which the first part ends.
    first_end: Time,
    /// The answer to the first part, once it is known. A change of an added action has none.
    pub(crate) first_answer: Option<FirstAnswer>,
}

/// The original run with the additions, and what is known of both runs without them.
#[derive(Debug)]
pub(crate) struct SecondPart {
    pub(crate) additions: Additions,
    /// The indexes of the additions among the actions of the longer run.
    pub(crate) indexes: Vec<usize>,
    /// True if they come when both runs have settled.
    pub(crate) is_at_end: bool,
    pub(crate) baselines: Baselines,
    /// The sentence for an action of the first part that the additions have made impossible.
    pub(crate) displaced: Option<String>,
}

impl Additions {
    /// Returns none of them, for a run that ends at a time and has an answer.
    pub(crate) fn none(
        source: &RunSource,
        first_end: Time,
        first_answer: Option<FirstAnswer>,
    ) -> Self {
        let first_part = Arc::clone(&source.with_replies);
        Self { first_part, actions: Vec::new(), first_end, first_answer }
    }

    /// Returns those of a what-if, if it has a second part.
    pub(crate) fn split_off(source: &RunSource, wanted: &LinkedWhatIf) -> Option<Self> {
        let mut actions = source.run.inputs.get(wanted.sequel?..)?.to_vec();
        let (end, first_end) = actions.first().map(|first| (first.position, first.at))?;
        for (action, (at, position)) in actions.iter_mut().zip(&wanted.sequel_moments) {
            (action.at, action.position) = ((first_end + MAX_DELAY).min(*at), *position);
        }
        let whole = &source.with_replies;
        let inputs = whole.inputs.iter().take_while(|it| it.position < end).cloned().collect();
        let first_part = RecordedRun { topology: whole.topology.clone(), inputs, end };
        Some(Self { first_part: Arc::new(first_part), actions, first_end, first_answer: None })
    }

    /// Adds further actions. Like a new branch of the timeline, they replace those that came later.
    pub(crate) fn extend(&mut self, actions: Vec<LoggedInput<Input>>) {
        if let Some(first) = actions.first() {
            self.actions.retain(|it| (it.at, it.position) < (first.at, first.position));
        }
        self.actions.extend(actions);
    }

    /// Returns the run and the what-if from which [`Self::split_off`] gets them again.
    pub(crate) fn join(&self, change: Change) -> Result<(RunSource, LinkedWhatIf), String> {
        let mut run = RecordedRun::clone(&self.first_part);
        let mut wanted = LinkedWhatIf::new(change);
        wanted.sequel = Some(run.inputs.iter().filter(|it| !it.input.is_reply()).count());
        for LoggedInput { position, at, input } in &self.actions {
            wanted.sequel_moments.push((*at, *position));
            run.inputs.push(LoggedInput {
                position: run.end,
                at: self.first_end,
                input: input.clone(),
            });
            run.end += POSITIONS_PER_ACTION;
        }
        run.check_size().map_err(|why| why.to_string())?;
        Ok((RunSource::new(run).ending_at(self.first_end), wanted))
    }

    /// Plays the original run with them, and both runs without them. That takes the first half of a job.
    /// Also returns the longer original, and the change as it applies to that run.
    pub(crate) async fn play(
        mut self,
        change: &Change,
        repeater: &Repeater,
        meter: &Meter,
    ) -> Result<(SecondPart, RunSource, Change), String> {
        let report = |percent| repeater.report(&(0..10), percent);
        let script = Script::analyse(RecordedRun::clone(&self.first_part), meter, report).await;
        let mut script = Arc::new(script.map_err(|why| why.to_string())?);
        let repeat = Repeat::start(Arc::clone(&script), None, meter).await?;
        let longer = repeater.run(repeat.adding(self.actions.clone()), 10..20).await?;
        let indexes = longer.added_indexes();
        let added_target = change.action().and_then(|it| it.checked_sub(script.run.inputs.len()));
        let change_of_longer = match (change.action(), added_target) {
            (_, Some(added)) => change.for_action(*indexes.get(added).ok_or(REMOVES_CHANGE)?),
            (Some(action), None) => {
                change.for_action(longer.index_of(action).ok_or(REMOVES_CHANGE)?)
            }
            (None, None) => change.clone(),
        };
        let displaced = remarks::displaced_action(&script.run, &longer);
        let end = longer.world.now();
        let source = RunSource::new(longer.run).ending_at(end);
        drop(longer.world);

        let first_end = script.world.now();
        let settled_at = script.world.settled(meter).await.world.now();
        let is_at_end = self.actions.first().is_some_and(|it| it.at >= settled_at);
        let own_change = if added_target.is_some() { None } else { Some(change) };
        if self.first_answer.is_none() && own_change.is_some() {
            let tried = Box::pin(try_all(&script, own_change, repeater, 20..35, meter)).await?;
            let context = Context::new(change, &script.run, tried.obstacle);
            let runs = tried.runs.each_ref();
            self.first_answer = Some(FirstAnswer::new(runs, &tried.evidence, context));
        }
        // Harm that goes on by itself must get as much time without the additions as with them.
        if let Some(script) = Arc::get_mut(&mut script) {
            script.prolong(end.since(first_end));
        }
        let baselines =
            Box::pin(try_all(&script, own_change, repeater, 35..50, meter)).await?.baselines;
        let part = SecondPart { additions: self, indexes, is_at_end, baselines, displaced };
        Ok((part, source, change_of_longer))
    }
}

/// All tries of a what-if that does not come on the stage.
struct Tried {
    /// The runs of the first try.
    runs: [SettledRun; 2],
    obstacle: Option<String>,
    evidence: Evidence,
    baselines: Baselines,
}

async fn try_all(
    script: &Arc<Script>,
    change: Option<&Change>,
    repeater: &Repeater,
    part: Range<u64>,
    meter: &Meter,
) -> Result<Tried, String> {
    let begin = part.start..part.start;
    let (experiment, changed) =
        Experiment::start(script, change, repeater, begin.clone(), meter).await?;
    let original = repeater.run(experiment.original(), begin).await?;
    let runs = [
        SettledRun::from_repeated(&original, meter).await,
        SettledRun::from_repeated(&changed, meter).await,
    ];
    let (evidence, baselines) =
        experiment.gather(runs.each_ref(), None, repeater, part, meter).await;
    Ok(Tried { runs, obstacle: remarks::obstacle(&changed), evidence, baselines })
}
