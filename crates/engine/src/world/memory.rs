//! The memory that the run of a world needs. It is estimated from the events, never measured: so a run that
//! fits on one machine can be restored on any other.

use crate::kernel::{EventId, Work};
use crate::nats::protocol::ClientOp;
use crate::server::{self, Frame};

use super::{Event, EventKind, Note, World};

/// The bytes that a replica needs to find a message, beside the message itself.
const BYTES_PER_REPLICA: u64 = 250;
/// The bytes of a frame that waits, on a link or for a frozen process: each keyframe has its own copy.
const BYTES_PER_WAITING_FRAME: u64 = 4_000;

/// The counts from which the memory of a run is estimated.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Memory {
    /// The bytes of all messages so far.
    messages: u64,
    /// The number of frames that were sent, and have neither arrived nor been lost.
    in_flight: u64,
}

impl Memory {
    fn count(&mut self, event: &Event) {
        match &event.kind {
            EventKind::Sent { frame, .. } => {
                self.in_flight += 1;
                // All replicas and deliveries share the bytes of a message.
                if let Frame::Client(ClientOp::Pub(message)) = frame {
                    self.messages += (message.subject.len() + message.size()) as u64;
                }
            }
            EventKind::Arrived { .. } | EventKind::Dropped { .. } => {
                self.in_flight = self.in_flight.saturating_sub(1);
            }
            EventKind::Note(Note::Server(server::Note::Stored { subject, .. })) => {
                // A transform can make a subject far longer than the one that was published.
                self.messages += BYTES_PER_REPLICA.max(subject.len() as u64);
            }
            _ => {}
        }
    }
}

impl World {
    /// The most memory for a run, in bytes. The page's history needs more on top of that.
    pub const MAX_MEMORY: u64 = 400_000_000;

    /// Returns the bytes of all messages so far, and of the frames that wait. Deleting messages frees
    /// nothing, because going back in time needs them again.
    pub fn memory(&self) -> u64 {
        self.memory.messages
            + BYTES_PER_WAITING_FRAME * (self.memory.in_flight + self.sim.backlog() as u64)
    }

    /// Returns the number of frames that were sent, and have neither arrived nor been lost.
    pub const fn frames_in_flight(&self) -> u64 {
        self.memory.in_flight
    }

    /// Adds the work and the memory of the last step or input. `before` is the simulation's work before it.
    pub(super) fn count_since(&mut self, before: Work) {
        let mut received = Work::default();
        for event in self.sim.trace().since(EventId(before.events)) {
            received.bytes += self.received_bytes(event);
            self.memory.count(event);
        }
        self.meter.add(self.sim.work() - before + received);
    }

    /// Returns the bytes that arrive at a built-in client in an event. They count as work a second time,
    /// because the client may hash them, many steps after a server has sent a whole window at once.
    fn received_bytes(&self, event: &Event) -> u64 {
        let EventKind::Arrived { sent, .. } = event.kind else { return 0 };
        match self.client(event.place).and_then(|_| self.sim.trace().get(sent)) {
            Some(Event { kind: EventKind::Sent { frame, .. }, .. }) => frame.wire_len(),
            _ => 0,
        }
    }
}
