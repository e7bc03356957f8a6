//! The rule by which scripts are run: when each kind is polled, and how far time passes in between.
//!
//! Playback and every run off the stage follow this one rule, so an author's check runs what the reader runs.

use windtunnel_engine::client::{Call, Delivery, Note as ClientNote, OpRecord};
use windtunnel_engine::kernel::{EventId, EventKind, Time};
use windtunnel_engine::world::{Note, World};

use crate::handlers::TRACE_INBOX_PREFIX;

/// The most operations of a console command that can begin at the same moment.
const MAX_SIMULTANEOUS_OPS: u32 = 8;

/// The kinds of script that give a world inputs, in the order in which they are polled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScriptKind {
    /// A lesson or a test, which has a console of its own.
    Lesson,
    /// The running commands of the user's console.
    Console,
    /// The presses of controls, which type their commands at the user's console.
    Presses,
}

/// The place at which a step has stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stepped<S> {
    /// An event, with the result of the engine's step.
    Event(S),
    /// A time for which a script has waited.
    WakeTime,
}

/// A world with its running scripts. An implementation says how to reach both; the provided methods decide
/// when to poll, and must not be overridden.
pub trait Drive {
    /// The result of a step of the engine.
    type Step;

    /// Returns the world.
    fn world(&self) -> &World;

    /// Returns the time of the world's next step, if there is one.
    fn next_at(&mut self) -> Option<Time>;

    /// Takes the world's next step, without polling. Returns `None` if the world cannot take one.
    fn step_world(&mut self) -> Option<Self::Step>;

    /// Lets time pass up to `at`, without polling.
    fn idle_until(&mut self, at: Time);

    /// Polls the scripts of one kind once, and applies their inputs. Returns whether there were any.
    fn apply_due(&mut self, kind: ScriptKind) -> bool;

    /// Returns the time for which a script of this kind waits, if one does.
    fn wakes_at(&self, kind: ScriptKind) -> Option<Time>;

    /// Returns whether a press waits for a condition, which any event may make true.
    fn awaits_condition(&self) -> bool;

    /// Is called when the presses have no more inputs for now.
    fn after_presses(&mut self, _has_applied_inputs: bool) {}

    /// Goes on to the next event or wake time, and applies the inputs that are due there. Returns false,
    /// without letting time pass, if neither comes by `until`.
    fn step(&mut self, until: Time) -> bool {
        self.try_step(until).is_some()
    }

    /// Does what [`Self::step`] does, and returns where it has stopped.
    fn try_step(&mut self, until: Time) -> Option<Stepped<Self::Step>> {
        let now = self.world().now();
        let kinds = [ScriptKind::Lesson, ScriptKind::Console, ScriptKind::Presses];
        let wake_times = kinds.into_iter().filter_map(|kind| self.wakes_at(kind));
        let wake = wake_times.filter(|at| now < *at && *at <= until).min();
        if self.next_at().is_some_and(|next| next <= wake.unwrap_or(until)) {
            let step = self.advance();
            // The next call considers only later wake times, so one that falls on the event is handled now.
            if wake == Some(self.world().now()) {
                self.poll_console();
            }
            return step.map(Stepped::Event);
        }
        self.idle_until(wake?);
        self.poll();
        Some(Stepped::WakeTime)
    }

    /// Goes on to the next event even if a wake time comes first, and applies the inputs that are due there.
    fn advance(&mut self) -> Option<Self::Step> {
        let first = EventId(self.world().sim().trace().len());
        let step = self.step_world()?;
        self.poll_lesson();
        // A poll runs each command from its beginning, which costs more than most steps.
        if concerns_console(self.world(), first) {
            self.poll_console();
        } else if self.awaits_condition() {
            self.poll_presses();
        }
        Some(step)
    }

    /// Applies all inputs that are due. Call it after a script has been started.
    fn poll(&mut self) {
        self.poll_lesson();
        self.poll_console();
    }

    /// Applies the lesson's inputs until the lesson waits.
    fn poll_lesson(&mut self) {
        while self.apply_due(ScriptKind::Lesson) {}
    }

    /// Applies the next inputs of the console's running commands, and then those of the presses.
    fn poll_console(&mut self) {
        // An operation may end at once, or go on while the next one begins.
        for _ in 0..MAX_SIMULTANEOUS_OPS {
            if !self.apply_due(ScriptKind::Console) {
                break;
            }
        }
        self.poll_presses();
    }

    /// Applies the inputs of the presses until each of them waits or is over.
    fn poll_presses(&mut self) {
        let mut has_applied_inputs = false;
        while self.apply_due(ScriptKind::Presses) {
            has_applied_inputs = true;
        }
        self.after_presses(has_applied_inputs);
    }

    /// Applies the first inputs of a press that has just been started.
    fn poll_new_press(&mut self) {
        self.poll_presses();
        // An input of the press may have ended a typed command, by crashing the command's app.
        self.poll_console();
    }
}

/// Returns whether the console must be polled because of an event from `first` on: a call has ended, a
/// message trace has arrived, or a command has read its consumer's last message.
fn concerns_console(world: &World, first: EventId) -> bool {
    world.sim().trace().since(first).any(|event| match &event.kind {
        EventKind::Note(Note::Client(ClientNote::OpEnded { .. })) => true,
        EventKind::Note(Note::Client(ClientNote::Received { subject, op })) => {
            let record = world.client(event.place).and_then(|client| client.op(*op));
            subject.starts_with(TRACE_INBOX_PREFIX) || record.is_some_and(has_read_to_end)
        }
        _ => false,
    })
}

/// Returns whether a command has just got the last message that its consumer has.
fn has_read_to_end(record: &OpRecord) -> bool {
    if record.own || !matches!(*record.call, Call::Consume { .. } | Call::Ordered { .. }) {
        return false;
    }
    let last = record.received.back().and_then(|(_, message)| Delivery::from_message(message));
    last.is_some_and(|delivery| delivery.pending == 0)
}
