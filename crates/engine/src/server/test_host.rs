//! A host for the parts of a server in unit tests: it has a clock and records what they send.

use crate::kernel::{ConnId, EventId, Host, Port, ProcId, Rng, Span, Time, TimerId};

use super::{Frame, Note, Timer};

/// A host that records frames, timers and notes.
#[derive(Debug)]
pub(crate) struct TestHost {
    pub(crate) now: Time,
    rng: Rng,
    cause: EventId,
    pub(crate) sent: Vec<Frame>,
    /// The timers that are set.
    pub(crate) timers: Vec<(TimerId, Timer)>,
    /// The number of timers that were ever set.
    set: u64,
    pub(crate) notes: Vec<Note>,
}

impl TestHost {
    pub(crate) fn new() -> Self {
        let sent = Vec::new();
        let timers = Vec::new();
        let notes = Vec::new();
        let now = Time::ZERO;
        let rng = Rng::new(1);
        let cause = EventId(0);
        Self { now, rng, cause, sent, timers, set: 0, notes }
    }
}

impl Host<Frame, Timer, Note> for TestHost {
    fn now(&self) -> Time {
        self.now
    }

    fn has_more_events_now(&self) -> bool {
        false
    }

    fn is_frame_due(&self, _: &dyn Fn(&Frame) -> bool) -> bool {
        false
    }

    fn rng(&mut self) -> &mut Rng {
        &mut self.rng
    }

    fn cause(&self) -> EventId {
        self.cause
    }

    fn because(&mut self, cause: EventId) -> EventId {
        std::mem::replace(&mut self.cause, cause)
    }

    fn note(&mut self, note: Note) -> EventId {
        self.notes.push(note);
        EventId(self.notes.len() as u64)
    }

    fn send(&mut self, _: ConnId, frame: Frame) -> Option<EventId> {
        self.sent.push(frame);
        None
    }

    fn dial(&mut self, _: ProcId, _: Port) -> ConnId {
        ConnId(0)
    }

    fn close(&mut self, _: ConnId) {}

    fn set_timer(&mut self, _: Span, timer: Timer) -> TimerId {
        self.set += 1;
        self.timers.push((TimerId(self.set), timer));
        TimerId(self.set)
    }

    fn cancel_timer(&mut self, id: TimerId) {
        self.timers.retain(|(set, _)| *set != id);
    }

    fn exit(&mut self) {}

    fn crash_if_armed(&mut self) -> bool {
        false
    }

    fn exit_and_start_again(&mut self, _: Span) {}
}
