//! Events of a consumer in the trace: the life of a delivery, from the request that waits for it to its
//! acknowledgement.

use std::sync::Arc;

use crate::kernel::{Digest, Fold, Span, Time};
use crate::nats::Subject;

use super::output::PullRefusal;

/// Something that happened to a consumer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsumerNote {
    /// It was created on this server.
    Created,
    /// Its configuration changed on this server.
    Updated,
    /// It was deleted from this server.
    Deleted,
    /// Its replica was removed from this server; it continues on others.
    CopyRemoved,
    /// A message is sent to a client for the first time.
    Delivered(Delivery),
    /// A message is redelivered.
    Redelivered {
        /// The delivery.
        delivery: Delivery,
        /// The reason.
        why: Redelivery,
    },
    /// A message was acknowledged.
    Acked {
        /// Its sequence in the stream.
        seq: u64,
        /// True if all messages before it are acknowledged with it.
        all: bool,
    },
    /// A client negatively acknowledged a message.
    Nak {
        /// Its sequence in the stream.
        seq: u64,
        /// The delay before it is redelivered; zero for none.
        delay: Span,
    },
    /// A client needs more time: the ack wait starts again.
    InProgress {
        /// The message's sequence in the stream.
        seq: u64,
    },
    /// A client terminated a message: it is never redelivered.
    Terminated {
        /// Its sequence in the stream.
        seq: u64,
    },
    /// A message was not acknowledged in time. Its cause is the event that started that time.
    AckWaitOver {
        /// Its sequence in the stream.
        seq: u64,
    },
    /// A message reached the maximum number of deliveries, and is not redelivered.
    GaveUp {
        /// Its sequence in the stream.
        seq: u64,
        /// The number of deliveries.
        deliveries: u64,
    },
    /// A pull request waits for messages.
    PullWaits {
        /// The subject to which it wants them sent.
        reply: Subject,
        /// The number of messages it wants.
        batch: u64,
    },
    /// A pull request ends before it got all its messages.
    PullEnded {
        /// The subject to which it wanted them sent.
        reply: Subject,
        /// The status code sent to it, such as 408.
        code: u16,
        /// The status text, such as `Request Timeout`.
        text: Arc<str>,
        /// The reason, if it was refused when it arrived.
        refusal: Option<PullRefusal>,
    },
    /// A pull request is dropped: nobody subscribes to its reply subject any more.
    PullForgotten {
        /// The subject to which it wanted its messages sent.
        reply: Subject,
    },
    /// Too many messages are unacknowledged: new ones have to wait.
    Stalled {
        /// The number of unacknowledged messages.
        pending: u64,
    },
    /// Nothing has used it for too long, so its leader has it deleted.
    Inactive {
        /// Its `inactive_threshold`.
        threshold: Span,
    },
}

/// A message on its way from a consumer to a client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delivery {
    /// Its sequence in the stream.
    pub seq: u64,
    /// The time at which the stream stored it.
    pub stored: Time,
    /// The number of this delivery at its consumer.
    pub dseq: u64,
    /// The number of deliveries of this message, this one included.
    pub deliveries: u64,
    /// The message's own subject.
    pub subject: Subject,
    /// The subject to which it is sent: the reply subject of a pull request, or a deliver subject.
    pub to: Subject,
}

/// The reason for a redelivery.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Redelivery {
    /// It was not acknowledged in time.
    AckWait,
    /// It was negatively acknowledged.
    Nak,
    /// It was not acknowledged when the consumer got a new leader or started again.
    Unknown,
}

impl ConsumerNote {
    /// Returns the stream sequence of the message it is about, if it is about one.
    pub fn seq(&self) -> Option<u64> {
        match self {
            Self::Delivered(delivery) | Self::Redelivered { delivery, .. } => Some(delivery.seq),
            Self::Acked { seq, .. }
            | Self::Nak { seq, .. }
            | Self::InProgress { seq }
            | Self::Terminated { seq }
            | Self::AckWaitOver { seq }
            | Self::GaveUp { seq, .. } => Some(*seq),
            _ => None,
        }
    }
}

impl Fold for ConsumerNote {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        let (a, b) = match self {
            Self::Created | Self::Updated | Self::Deleted | Self::CopyRemoved => return,
            Self::Delivered(delivery) => (delivery.seq, delivery.dseq),
            Self::Redelivered { delivery, why } => {
                digest.variant(why);
                (delivery.seq, delivery.dseq)
            }
            Self::Acked { seq, all } => (*seq, u64::from(*all)),
            Self::Nak { seq, delay } => (*seq, delay.as_nanos()),
            Self::InProgress { seq } | Self::Terminated { seq } | Self::AckWaitOver { seq } => {
                (*seq, 0)
            }
            Self::GaveUp { seq, deliveries } => (*seq, *deliveries),
            Self::PullWaits { reply, batch } => {
                digest.bytes(reply.as_bytes());
                (*batch, 0)
            }
            Self::PullEnded { reply, code, .. } => {
                digest.bytes(reply.as_bytes());
                (u64::from(*code), 0)
            }
            Self::PullForgotten { reply } => return digest.bytes(reply.as_bytes()),
            Self::Stalled { pending } => (*pending, 0),
            Self::Inactive { threshold } => (threshold.as_nanos(), 0),
        };
        digest.word(a);
        digest.word(b);
    }
}
