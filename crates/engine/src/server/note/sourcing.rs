//! Events of a mirror or source in the trace.

use std::sync::Arc;

use crate::kernel::{Digest, Fold};
use crate::nats::api::ApiError;

/// Something that happened to a mirror or source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SourcingNote {
    /// The origin is asked for a consumer.
    Asked,
    /// It has a consumer at the origin.
    Following {
        /// Its name.
        consumer: Arc<str>,
        /// The origin's sequence after which it begins.
        after: u64,
    },
    /// The origin answered with an error.
    Refused {
        /// The API error code.
        err_code: u16,
        /// The error's description.
        description: Arc<str>,
    },
    /// The origin did not answer.
    NoAnswer,
    /// Nothing has come for too long, not even a heartbeat.
    Stalled,
    /// Messages were lost on the way.
    Lost,
    /// A message was received and will be stored.
    Accepted {
        /// Its sequence in the origin.
        seq: u64,
        /// See [`crate::jetstream::sourcing::Sourcing::shift`].
        shift: u64,
    },
    /// A message was received whose message id is known: it is not stored.
    Duplicate {
        /// Its sequence in the origin.
        seq: u64,
    },
    /// A message was received that cannot be stored.
    NotAccepted {
        /// Its sequence in the origin.
        seq: u64,
        /// The reason.
        error: ApiError,
    },
    /// The origin is no longer followed, at least not from this server.
    Ended,
}

impl SourcingNote {
    /// Returns the origin's sequence of the message it is about, if it is about one.
    pub fn seq(&self) -> Option<u64> {
        match self {
            Self::Accepted { seq, .. }
            | Self::Duplicate { seq }
            | Self::NotAccepted { seq, .. } => Some(*seq),
            _ => None,
        }
    }
}

impl Fold for SourcingNote {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Following { after, .. } => digest.word(*after),
            Self::Refused { err_code, .. } => digest.word(u64::from(*err_code)),
            Self::Accepted { seq, .. }
            | Self::Duplicate { seq }
            | Self::NotAccepted { seq, .. } => {
                digest.word(*seq);
            }
            Self::Asked | Self::NoAnswer | Self::Stalled | Self::Lost | Self::Ended => {}
        }
    }
}
