//! Changes to a consumer's record: the entries in the log of a replicated consumer.

use crate::kernel::Time;
use crate::nats::Subject;

use super::sequence::SequencePair;

/// The estimated size of a command on the wire, without its reply subject, in bytes.
const BASE_WIRE_LEN: usize = 34;

/// A change to a consumer's record. Every replica applies the same ones in the same order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsumerCommand {
    /// A consumer that is not replicated determined its start.
    Started {
        /// The first sequence that the consumer considers.
        sseq: u64,
    },
    /// A message was delivered.
    Delivered {
        /// The number of the delivery.
        dseq: u64,
        /// The message's sequence.
        sseq: u64,
        /// The number of its deliveries, this one included.
        deliveries: u64,
        /// The time at which the message was stored, in nanoseconds of virtual time. nats-server's
        /// `deliverMsg` records it as the start of the ack wait, and a new leader uses it.
        stored: i64,
        /// The time of the delivery.
        at: Time,
    },
    /// The ack wait of a message was extended or shortened, as if it had been delivered at another time.
    Touched {
        /// Its sequence.
        sseq: u64,
        /// The new start of the ack wait, in nanoseconds of virtual time; may be before the simulation began.
        from: i64,
        /// The time of the change.
        at: Time,
    },
    /// A message reached `max_deliver`.
    Exceeded {
        /// Its sequence.
        sseq: u64,
        /// The number of its deliveries.
        deliveries: u64,
        /// The time at which it was given up.
        at: Time,
    },
    /// A message was acknowledged or terminated. With the ack policy `all`, that includes all earlier
    /// messages.
    Acked {
        /// The number of the delivery.
        dseq: u64,
        /// The message's sequence.
        sseq: u64,
        /// The reply subject, if the sender asked for a confirmation.
        reply: Option<Subject>,
        /// The time of the acknowledgement.
        at: Time,
    },
    /// Nothing before this sequence will be delivered for the first time.
    Skipped {
        /// The next sequence that the consumer considers.
        sseq: u64,
    },
    /// The stream was purged.
    Purged {
        /// The new last delivery.
        delivered: SequencePair,
        /// The new ack floor.
        floor: SequencePair,
    },
    /// A pull request waits with the leader; a new leader must answer it with `409 Leadership Change`.
    PullWaits {
        /// Its reply subject.
        reply: Subject,
    },
    /// A pull request ended.
    PullEnded {
        /// Its reply subject.
        reply: Subject,
    },
    /// The consumer was reset.
    Reset {
        /// The sequence with which it starts again.
        sseq: u64,
        /// The reply subject of the request.
        reply: Option<Subject>,
    },
    /// The leader restarted the consumer of a mirror or source.
    Restarted {
        /// The sequence with which it starts again.
        sseq: u64,
    },
}

impl ConsumerCommand {
    /// Returns the rough size of the entry on the wire, in bytes.
    pub fn wire_len(&self) -> usize {
        let reply_len = match self {
            Self::PullWaits { reply } | Self::PullEnded { reply } => reply.len(),
            Self::Acked { reply, .. } | Self::Reset { reply, .. } => {
                reply.as_ref().map_or(0, |reply| reply.len())
            }
            _ => 0,
        };
        BASE_WIRE_LEN + reply_len
    }
}
