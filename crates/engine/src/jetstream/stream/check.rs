//! The checks before a message is stored, and their order.
//!
//! The order differs between a stream with one replica and a replicated one, and with it the error for a
//! message that breaks two rules (observed; see nats-server's `processJetStreamMsg` and
//! `processClusteredInboundMsg`).

use crate::kernel::Time;
use crate::nats::api::{ApiError, Retention};
use crate::nats::{Message, Subject};

use super::Stream;
use super::counter::Total;
use super::headers::KnownHeaders;
use super::leader::Inflight;

/// A message to be checked.
pub(super) struct Candidate<'a> {
    pub(super) stream: &'a Stream,
    /// The message, with its transformed subject.
    pub(super) message: &'a Message,
    pub(super) known: KnownHeaders<'a>,
    pub(super) now: Time,
    pub(super) inflight: &'a Inflight,
    /// The subjects of the previous messages of its batch.
    pub(super) earlier: &'a [&'a Subject],
    /// Returns whether a consumer is interested in a subject.
    pub(super) wanted: &'a dyn Fn(&str) -> bool,
}

/// The result of checks without an error.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum CheckVerdict {
    /// It may be stored.
    Store {
        /// True if there is interest in it; otherwise it only uses up a sequence.
        wanted: bool,
        /// The new total, if it is a counter.
        total: Option<Total>,
    },
    /// It was stored before, under this sequence.
    Duplicate(u64),
}

impl Candidate<'_> {
    /// Runs the checks in the order in which a stream with one replica does.
    pub(super) fn check_unreplicated(&self) -> Result<CheckVerdict, ApiError> {
        self.check_not_sealed()?;
        self.check_limits()?;
        self.check_message_size(None)?;
        self.check_increment()?;
        self.check_expected_stream()?;
        self.check_ttl_allowed()?;
        self.check_expected_last_subject_seq()?;
        self.check_expected_last_seq()?;
        self.check_schedule()?;
        self.check_no_source_header()?;
        if let Some(seq) = self.duplicate_of() {
            return Ok(CheckVerdict::Duplicate(seq));
        }
        self.check_expected_last_msg_id()?;
        self.check_rollup()?;
        let total = self.total()?;
        // A counter is stored with its new total as the payload, so its size is checked again.
        self.check_message_size(total.as_ref())?;
        let wanted = self.is_wanted();
        if wanted {
            self.check_ttl_valid()?;
            let replicated = false;
            self.check_discard_new(replicated)?;
        }
        Ok(CheckVerdict::Store { wanted, total })
    }

    /// Runs the checks in the order in which the leader of a replicated stream does before it proposes the
    /// message.
    pub(super) fn check_replicated(&self) -> Result<CheckVerdict, ApiError> {
        self.check_not_sealed()?;
        self.check_limits()?;
        self.check_message_size(None)?;
        self.check_increment()?;
        self.check_expected_stream()?;
        // Unlike `check_ttl_allowed`, this also refuses a TTL whose value is invalid.
        if self.known.ttl.is_some() && !self.stream.config.allow_msg_ttl {
            return Err(ApiError::TTL_DISABLED);
        }
        self.check_ttl_valid()?;
        if let Some(seq) = self.duplicate_of() {
            return Ok(CheckVerdict::Duplicate(seq));
        }
        self.check_no_duplicate_in_flight()?;
        self.check_no_source_header()?;
        let total = self.total()?;
        self.check_expected_last_seq()?;
        self.check_expected_last_subject_seq()?;
        self.check_schedule()?;
        self.check_rollup()?;
        self.check_expected_last_msg_id()?;
        // Unlike with one replica, a full stream also refuses a message in which no consumer is interested.
        let replicated = true;
        self.check_discard_new(replicated)?;
        Ok(CheckVerdict::Store { wanted: self.is_wanted(), total })
    }

    /// Runs the checks that every mirror and source has for a message that its origin has accepted.
    pub(super) fn check_copied(&self) -> Result<(), ApiError> {
        self.check_not_sealed()?;
        Ok(self.check_limits()?)
    }

    /// Returns whether the message is to be stored. Under interest retention, a consumer must be interested.
    pub(super) fn is_wanted(&self) -> bool {
        let subject = &self.message.subject;
        self.stream.config.retention != Retention::Interest || (self.wanted)(subject)
    }
}
