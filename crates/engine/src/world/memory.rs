//! The memory that the run of a world needs. It is estimated from the events, never measured: so a run that
//! fits on one machine can be restored on any other.

use crate::kernel::{EventId, Work};
use crate::nats::protocol::ClientOp;
use crate::server::{self, Frame};

use super::{Event, EventKind, Note, World};

/// The bytes that a replica needs to find a message, beside the message itself.
const PER_REPLICA: u64 = 250;

impl World {
    /// The most memory for a run, in bytes. The page's history needs more on top of that.
    pub const MAX_MEMORY: u64 = 400_000_000;

    /// Returns the bytes of all messages so far. Deleting them frees nothing, because going back in time
    /// needs them again.
    pub const fn memory(&self) -> u64 {
        self.memory
    }

    /// Counts the work and the memory of the step or input before which the simulation had done this much.
    pub(super) fn count_since(&mut self, before: Work) {
        let events = || self.sim.trace().since(EventId(before.events));
        let received = Work { events: 0, bytes: events().map(|event| self.received(event)).sum() };
        self.meter.add(self.sim.work() - before + received);
        self.memory += events().map(memory_of).sum::<u64>();
    }

    /// Returns the bytes that arrive at a built-in client in an event. It may hash them, many steps after a
    /// server has sent a whole window at once, so they count once more.
    fn received(&self, event: &Event) -> u64 {
        let EventKind::Arrived { sent, .. } = event.kind else { return 0 };
        match self.client(event.place).and_then(|_| self.sim.trace().get(sent)) {
            Some(Event { kind: EventKind::Sent { frame, .. }, .. }) => frame.wire_len(),
            _ => 0,
        }
    }
}

fn memory_of(event: &Event) -> u64 {
    match &event.kind {
        // All replicas and deliveries share the bytes of a message.
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
            (message.subject.len() + message.size()) as u64
        }
        EventKind::Note(Note::Server(server::Note::Stored { .. })) => PER_REPLICA,
        _ => 0,
    }
}
