//! Why a task is still open: the reason that its author gives, or one that fits any task.

use crate::format::condition::Context;
use crate::format::model::GoalMiss;
use crate::format::prose::StyledText;
use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{StreamView, World};

use super::Playthrough;

/// The reason why the learner's last action has not reached the goal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissReason {
    /// The explanation that the learner gets.
    pub text: Vec<StyledText>,
    /// True if something is gone that the lesson needs: taking the step again brings it back.
    pub is_dead_end: bool,
    /// The line of the miss in the lesson's file; none for a reason that fits any task.
    pub line: Option<u32>,
}

impl Playthrough {
    /// Records that the learner is about to act in the open task.
    pub fn record_attempt(&mut self, world: &World) {
        self.attempt = Some(Context::now(world));
    }

    /// Returns why the open task is not done in this world, if a reason is known.
    pub fn miss(&self, world: &World) -> Option<MissReason> {
        let goal = self.goal()?;
        if !self.is_at_end() || self.is_solving_goal() {
            return None;
        }
        let since_task = self.context(world);
        if goal.exercise.is_some() || world.position() < since_task.before.position() {
            return None;
        }
        // The learner may have gone back to a moment before their last action.
        let attempt = self.attempt.as_ref().filter(|at| at.before.position() <= world.position());
        // Of the things that the learner has looked at, only the last counts for the attempt.
        let looked = self.viewed.last().cloned().into_iter().collect();
        let since_attempt = Context { looked, ..attempt.unwrap_or(&since_task).clone() };
        let authors_reason = |is_dead_end: bool, context: &Context| {
            let fits = |miss: &&GoalMiss| {
                miss.is_dead_end == is_dead_end
                    && miss.when.iter().all(|condition| condition.holds(world, context))
            };
            let miss = goal.misses.iter().find(fits)?;
            Some(MissReason { text: miss.reason.clone(), is_dead_end, line: Some(miss.line) })
        };
        // A dead end may lie anywhere since the task appeared; any other miss is about the last attempt.
        let authors_dead_end = || authors_reason(true, &since_task);
        let authors_miss = || authors_reason(false, &since_attempt);
        authors_dead_end()
            .or_else(|| explain_removed(&since_task.before, world))
            .or_else(authors_miss)
            .or_else(|| explain_not_stored(&since_attempt, world))
            .or_else(|| explain_halted(&since_task.before, world))
    }
}

/// Returns a [`reason`] that is a dead end.
fn dead_end(words: [&str; 3]) -> MissReason {
    MissReason { is_dead_end: true, ..reason(words) }
}

/// Returns a reason with one name in it, which is never read as Markdown.
fn reason([before, name, after]: [&str; 3]) -> MissReason {
    let words = |(text, code): (&str, bool)| StyledText {
        text: text.to_owned(),
        code,
        ..StyledText::default()
    };
    let parts = [(before, false), (name, true), (after, false)].into_iter();
    let text = parts.filter(|(text, _)| !text.is_empty()).map(words).collect();
    MissReason { text, is_dead_end: false, line: None }
}

/// Names a stream, consumer or app that was there when the task appeared, and is gone.
fn explain_removed(before: &World, world: &World) -> Option<MissReason> {
    let mut streams = before.streams().into_iter();
    if let Some(view) = streams.find(|view| world.stream(view.cluster, view.name).is_none()) {
        return Some(dead_end([
            "The stream ",
            view.name,
            " was deleted, along with all its messages.",
        ]));
    }
    let mut durable = before.consumers().into_iter().filter(|view| {
        !view.is_hidden() && view.config().is_some_and(|config| !config.durable_name.is_empty())
    });
    if let Some(view) =
        durable.find(|view| world.consumer(view.cluster, view.stream, view.name).is_none())
    {
        return Some(dead_end(["The consumer ", view.name, " was deleted."]));
    }
    let app = before.apps().find(|id| world.is_removed(*id))?;
    Some(dead_end(["The app ", before.name(app), " was removed and can't be restarted."]))
}

/// Says why a message that the learner has just published is in no stream.
fn explain_not_stored(since_attempt: &Context, world: &World) -> Option<MissReason> {
    let streams = world.streams();
    world.clients().find_map(|(id, _, client)| {
        // The last call from outside: not one by the app's own behaviour, nor a step of another call.
        let (_, op) = client.ops().rfind(|(_, op)| !op.own && op.part_of.is_none())?;
        let (Call::Publish { message, .. } | Call::JsPublish { message, .. }) = &*op.call else {
            return None;
        };
        // Skips a client that has made no call since the learner's last action began.
        if since_attempt.before.client(id).is_some_and(|then| then.next_op() == client.next_op()) {
            return None;
        }
        let listens = |view: &&StreamView<'_>| {
            let mut subjects = view.config().into_iter().flat_map(|config| &config.subjects);
            subjects.any(|listened| subject::matches(listened, &message.subject))
        };
        let words = match streams.iter().find(listens) {
            _ if client.connection().connected_to().is_none() => [
                "",
                world.name(id),
                " is not connected to any server, so it can't send its message.",
            ],
            None => ["No stream listens on ", &*message.subject, ", so nothing was stored."],
            Some(view) if view.leader().is_none() => [
                "",
                &**view.name,
                " has no leader, so it can't store messages. Is a majority of its servers running?",
            ],
            Some(_) => return None,
        };
        Some(reason(words))
    })
}

/// Names a server or app that was running when the task appeared, and is not now.
fn explain_halted(before: &World, world: &World) -> Option<MissReason> {
    let was_up = |id: &ProcId| before.sim().state(*id) == Some(ProcState::Up);
    let processes = world.servers().map(|(id, ..)| id).chain(world.apps());
    processes.filter(was_up).find_map(|id| {
        let state = match world.sim().state(id)? {
            ProcState::Up => return None,
            ProcState::Down => " is down now, but that is not the task. Select it to restart it.",
            ProcState::Paused => {
                " is paused now, but that is not the task. Select it to resume it."
            }
        };
        Some(reason(["", world.name(id), state]))
    })
}
