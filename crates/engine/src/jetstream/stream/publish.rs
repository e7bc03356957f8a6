//! Publishing on the leader: it checks a message and turns it into a command that every replica applies with
//! the same result.

use std::borrow::Cow;
use std::sync::Arc;

use crate::kernel::{Rng, Time};
use crate::nats::Message;
use crate::nats::api::ApiError;
use crate::nats::limits::LimitError;

use super::atomic_batch::Abandoned;
use super::check::{Candidate, CheckVerdict};
use super::counter::Total;
use super::fast_batch::{FastReplies, is_fast};
use super::headers::KnownHeaders;
use super::leader::Leader;
use super::{Publication, Stream, StreamCommand, schedule, ttl};

/// The circumstances of a message's arrival.
#[derive(Clone, Copy)]
pub struct Arrival<'a> {
    /// The time of the arrival.
    pub now: Time,
    /// True if the stream is replicated; then the command must be proposed.
    pub replicated: bool,
    /// The domain of the server.
    pub domain: Option<&'a str>,
    /// Returns whether a consumer is interested in this subject. Only called for interest retention.
    pub wanted: &'a dyn Fn(&str) -> bool,
}

/// The result of publishing a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PublishDecision {
    /// It is accepted. Apply this command, after a commit if the stream is replicated.
    Command(StreamCommand),
    /// It was stored before, under this sequence.
    Duplicate(u64),
    /// The message is not stored, because of an error.
    Refused {
        /// The reason.
        error: ApiError,
        /// The batch that is abandoned with it.
        abandoned: Option<Abandoned>,
    },
    /// It belongs to a fast batch.
    Fast {
        /// The replies to send at once.
        replies: FastReplies,
        /// The command to apply, after a commit if the stream is replicated.
        command: Option<StreamCommand>,
    },
    /// It waits for the last message of its batch.
    Staged {
        /// The ID that the publisher gave the batch.
        batch: Arc<str>,
        /// Its number in the batch, from 1.
        number: u64,
    },
}

/// The result of the checks of a message.
pub(super) enum Checked {
    /// It may be stored, with this command.
    Store(StreamCommand),
    /// It was stored before, under this sequence.
    Duplicate(u64),
}

impl PublishDecision {
    pub(crate) fn refused(error: ApiError) -> Self {
        Self::Refused { error, abandoned: None }
    }
}

impl Stream {
    /// Checks a published message, and returns what to do with it.
    pub fn check_publish(
        &self,
        leader: &mut Leader,
        message: &Message,
        arrival: Arrival<'_>,
        rng: &mut Rng,
    ) -> PublishDecision {
        let message = &*match self.transformed(message, rng) {
            Ok(message) => message,
            Err(limit) => return PublishDecision::refused(limit.into()),
        };
        let known = KnownHeaders::from_message(message);
        if known.batch_id.is_some() {
            return self.check_batch_message(leader, message, &known, arrival);
        }
        if message.reply.as_ref().is_some_and(|reply| is_fast(reply)) {
            let decision = self.check_fast_message(leader, message, known, arrival);
            return decision.unwrap_or_else(PublishDecision::refused);
        }
        match self.check_single(leader, message, known, arrival) {
            Ok(Checked::Store(command)) => PublishDecision::Command(command),
            Ok(Checked::Duplicate(seq)) => PublishDecision::Duplicate(seq),
            Err(error) => PublishDecision::refused(error),
        }
    }

    /// Checks a message that is stored on its own.
    pub(super) fn check_single(
        &self,
        leader: &Leader,
        message: &Message,
        known: KnownHeaders<'_>,
        arrival: Arrival<'_>,
    ) -> Result<Checked, ApiError> {
        let Arrival { now, replicated, wanted, .. } = arrival;
        let inflight = &leader.inflight;
        let candidate =
            Candidate { stream: self, message, known, now, inflight, earlier: &[], wanted };
        let verdict =
            if replicated { candidate.check_replicated() } else { candidate.check_unreplicated() };
        Ok(match verdict? {
            CheckVerdict::Store { wanted, total } => {
                let publication = self.publication(message, &known, now, wanted, total);
                Checked::Store(StreamCommand::Publish(publication))
            }
            CheckVerdict::Duplicate(seq) => Checked::Duplicate(seq),
        })
    }

    /// Returns the message with its transformed subject.
    pub(super) fn transformed<'a>(
        &self,
        message: &'a Message,
        rng: &mut Rng,
    ) -> Result<Cow<'a, Message>, LimitError> {
        let Some(transform) = &self.transform else { return Ok(Cow::Borrowed(message)) };
        Ok(match transform.apply(&message.subject, rng)? {
            Some(subject) => Cow::Owned(Message { subject: subject.into(), ..message.clone() }),
            None => Cow::Borrowed(message),
        })
    }

    /// Returns a checked message as it is to be stored.
    pub(super) fn publication(
        &self,
        message: &Message,
        known: &KnownHeaders<'_>,
        at: Time,
        wanted: bool,
        total: Option<Total>,
    ) -> Publication {
        let with_raised_ttl =
            known.ttl.and_then(|text| ttl::with_minimum_ttl(message, text, &self.config));
        let mut message =
            schedule::rolled_up(with_raised_ttl.unwrap_or_else(|| message.clone()), known);
        if let Some(total) = total {
            total.write_to(&mut message);
        }
        Publication { message: Arc::new(message), at, wanted, seq: None }
    }
}
