//! Diagnoses the latest commands of a console session.

use windtunnel_console::{CommandState, ConsoleEntry, LineKind, Output, Session};
use windtunnel_engine::world::World;
use windtunnel_engine::world::results::CallId;

use crate::cause::message::{Fate, MessageCause, Wanted};
use crate::cause::publish::PublishCause;
use crate::cause::surprise::Surprise;
use crate::cause::{consumer, stream};
use crate::facts::{Fact, FactRole};
use crate::{Caller, Cause, Diagnosis, Ending, Facts};

/// The number of latest lines whose diagnosis is shown. It is more than one because a remedy is a line too,
/// after which the original line may need a further remedy.
const MAX_DIAGNOSED_LINES: usize = 3;

/// Returns the latest console entry that currently has a diagnosis, and that diagnosis.
pub fn diagnose_session<'a>(
    session: &'a Session,
    world: &World,
    facts: &Facts,
) -> Option<(&'a ConsoleEntry, Diagnosis)> {
    // The console's own remarks, such as the list of a block's failures, have no typed line.
    let typed = session.entries().iter().rev().filter(|entry| !entry.line.is_empty());
    let visible = typed.filter(|entry| entry.is_visible_at(world.position()));
    let mut later_lines: Vec<&str> = Vec::new();
    for entry in visible.take(MAX_DIAGNOSED_LINES) {
        // If a line was entered twice, only the later entry counts.
        if later_lines.contains(&&*entry.line) {
            continue;
        }
        later_lines.push(&entry.line);
        let output = session.render(entry, world);
        // A mere remark needs no remedy, so it goes with the next line.
        if let Some(found) = diagnose(entry, &output, world, facts)
            && (later_lines.len() == 1 || !found.cause.is_idle() || !found.remedies.is_empty())
        {
            return Some((entry, found));
        }
        // Below an error, the diagnosis of an earlier line would seem to explain that error.
        if output.state == CommandState::Failed {
            return None;
        }
    }
    None
}

/// The reason why a line has failed, as it stays below that line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedFailure {
    /// The cause in a sentence or two.
    pub text: String,
    /// The name of the problem that describes the cause, if there is one.
    pub problem: Option<&'static str>,
}

impl RecordedFailure {
    fn new(fact: &Fact) -> Self {
        Self { text: fact.explanation.text.clone(), problem: fact.cause.problem() }
    }
}

/// Returns the recorded reason why a line has failed, or has not stored its message although it printed no
/// error. Unlike a diagnosis, it stays when other lines follow, or the cause is resolved.
pub fn recorded_failure(
    entry: &ConsoleEntry,
    output: &Output,
    world: &World,
    facts: &Facts,
) -> Option<RecordedFailure> {
    let app = world.process(&entry.client)?;
    let calls: Vec<CallId> = entry.op_ids().map(CallId::Op).collect();
    let ending = ending_of(output)?;
    let failure = Caller { world, facts, app }.failure(&calls, ending);
    if let Some(fact) = failure {
        return (!is_already_hinted(&fact.cause, output)).then(|| RecordedFailure::new(fact));
    }
    calls.iter().find_map(|call| {
        let fact = facts.entry(world, app, *call, FactRole::Surprise)?.fact.as_ref()?;
        let is_silent = matches!(
            fact.cause,
            Cause::Publish(
                PublishCause::Unnoticed { .. }
                    | PublishCause::NoInterest { .. }
                    | PublishCause::Duplicate { has_other_content: true, .. }
            ) | Cause::Surprise(Surprise::RemovedAtOnce { .. })
        );
        is_silent.then(|| RecordedFailure::new(fact))
    })
}

/// Returns the diagnosis of a failed line if it names a stream, consumer or key that has never existed.
pub fn unknown_name(entry: &ConsoleEntry, world: &World, facts: &Facts) -> Option<Diagnosis> {
    let app = world.process(&entry.client)?;
    let calls: Vec<CallId> = entry.op_ids().map(CallId::Op).collect();
    let found = Caller { world, facts, app }.diagnose(&calls, Ending::Failed)?;
    let is_unknown_key = matches!(
        found.cause,
        Cause::Message(MessageCause { wanted: Wanted::Subject(_), fate: Fate::NotSeen, .. })
    );
    (never_existed(&found.cause) || is_unknown_key).then_some(found)
}

/// Returns whether the cause is a stream or a consumer that is missing without having been deleted.
fn never_existed(cause: &Cause) -> bool {
    match cause {
        Cause::Stream(stream::StreamCause::Missing { was_deleted, .. }) => !was_deleted,
        Cause::Consumer(it) => {
            matches!(it.reason, consumer::ConsumerReason::Missing { was_deleted: false, .. })
        }
        _ => false,
    }
}

/// Returns whether the cause is an unknown name, for which the command's own hint lists the existing ones.
fn is_already_hinted(cause: &Cause, output: &Output) -> bool {
    never_existed(cause)
        && output.state == CommandState::Failed
        && output.lines.last().is_some_and(|it| it.kind == LineKind::Hint)
}

/// Returns the state of a command's calls; `None` if it has not begun, or has stopped to ask a question.
fn ending_of(output: &Output) -> Option<Ending> {
    match output.state {
        CommandState::Failed if output.questions.is_empty() => Some(Ending::Failed),
        CommandState::Running | CommandState::Listening => Some(Ending::Listening),
        CommandState::Done => Some(Ending::Done),
        CommandState::Failed | CommandState::NotYet => None,
    }
}

fn diagnose(
    entry: &ConsoleEntry,
    output: &Output,
    world: &World,
    facts: &Facts,
) -> Option<Diagnosis> {
    if !entry.has_ops() {
        return None;
    }
    let app = world.process(&entry.client)?;
    let ending = ending_of(output)?;
    let calls: Vec<CallId> = entry.op_ids().map(CallId::Op).collect();
    let found = Caller { world, facts, app }.diagnose(&calls, ending)?;
    // Having no messages is normal for a command that only waits for them, or creates a consumer.
    let is_waiting = ending != Ending::Failed
        && found.cause.is_idle()
        && !matches!(found.cause, Cause::Sourcing(_) | Cause::Publish(_) | Cause::Surprise(_));
    if is_already_hinted(&found.cause, output) || is_waiting {
        return None;
    }
    Some(found)
}
