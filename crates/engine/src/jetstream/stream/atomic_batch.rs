//! Atomic batches: messages that wait with the leader until the last one arrives, and are stored together or
//! not at all. The limits are nats-server's defaults.

use std::sync::Arc;

use crate::jetstream::api::{REQUIRED_API_LEVEL, check_api_level};
use crate::kernel::{Span, Time};
use crate::nats::Message;
use crate::nats::api::ApiError;

use super::check::{Candidate, CheckVerdict};
use super::headers::KnownHeaders;
use super::leader::{Inflight, Leader};
use super::publish::{Arrival, PublishDecision};
use super::{Batch, Publication, Stream, StreamCommand};

/// The time without a message after which a batch is abandoned.
const TIMEOUT: Span = Span::secs(10);
const MAX_ID_BYTES: usize = 64;
const MAX_MESSAGES: usize = 1_000;
const MAX_OPEN_BATCHES: usize = 50;
const COMMIT_HEADER: &str = "Nats-Batch-Commit";

#[derive(Debug, Clone)]
pub(super) struct AtomicBatch {
    messages: Vec<Message>,
    last_message_at: Time,
}

/// A batch that will never be stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Abandoned {
    /// The batch.
    pub id: Arc<str>,
    /// The reason, as in the server's advisory.
    pub reason: &'static str,
}

impl Leader {
    /// Returns the time at which the next batch will be abandoned.
    pub(crate) fn next_abandoned(&self) -> Option<Time> {
        let atomic = self.batches.values().map(|open| open.last_message_at + TIMEOUT).min();
        atomic.into_iter().chain(self.next_fast_batch_timeout()).min()
    }

    /// Abandons the batches that have waited for too long, and returns them.
    pub(crate) fn abandon(&mut self, now: Time) -> Vec<Abandoned> {
        let mut timed_out = Vec::new();
        self.batches.retain(|id, open| {
            let has_timed_out = open.last_message_at + TIMEOUT <= now;
            if has_timed_out {
                timed_out.push(Abandoned { id: Arc::clone(id), reason: "timeout" });
            }
            !has_timed_out
        });
        timed_out.extend(self.abandon_timed_out_fast_batches(now));
        timed_out
    }

    /// Returns the open batches, with the number of messages that wait in each.
    #[cfg(test)]
    pub(crate) fn open_batches(&self) -> impl Iterator<Item = (&Arc<str>, usize)> {
        self.batches.iter().map(|(id, open)| (id, open.messages.len()))
    }
}

impl Stream {
    /// Checks a message of an atomic batch, and returns what to do with it.
    pub(super) fn check_batch_message(
        &self,
        leader: &mut Leader,
        message: &Message,
        known: &KnownHeaders<'_>,
        arrival: Arrival<'_>,
    ) -> PublishDecision {
        let id = known.batch_id.unwrap_or_default();
        let number = match self.number_in_batch(message, known) {
            Ok(number) => number,
            Err(error) => return PublishDecision::refused(error),
        };
        let batches = &mut leader.batches;
        let abandoned = |reason| Some(Abandoned { id: id.into(), reason });
        let staged_count = batches.get(id).map_or(0, |open| open.messages.len());
        if staged_count == 0 {
            if number != 1 {
                // A message with `eob` (end of batch) only commits, and is not stored. As in nats-server's
                // `processJetStreamAtomicBatchMsg`, its number 0 wraps around.
                let stored = number.wrapping_sub(u64::from(known.batch_commit == Some("eob")));
                return PublishDecision::refused(if stored > MAX_MESSAGES as u64 {
                    ApiError::batch_too_large(MAX_MESSAGES)
                } else {
                    ApiError::BATCH_INCOMPLETE
                });
            }
            if batches.len() >= MAX_OPEN_BATCHES {
                return PublishDecision::refused(ApiError::BATCH_TOO_MANY_INFLIGHT);
            }
        }
        let (is_last, is_stored) = match known.batch_commit {
            None => (false, true),
            Some("1") => (true, true),
            Some("eob") => (true, false),
            Some(_) => {
                batches.remove(id);
                return PublishDecision::refused(ApiError::BATCH_INVALID_COMMIT);
            }
        };
        if let Err(error) = check_api_level(message.headers.as_ref()) {
            batches.remove(id);
            return PublishDecision::Refused { error, abandoned: abandoned("unsupported") };
        }
        let mut message = message.clone();
        if message.header(REQUIRED_API_LEVEL).is_some() {
            message.headers = message
                .headers
                .and_then(|headers| headers.without(|name| name == REQUIRED_API_LEVEL));
        }
        if number != staged_count as u64 + 1 || (staged_count == 0 && !is_stored) {
            let was_open = batches.remove(id).is_some();
            let abandoned = if was_open { abandoned("incomplete") } else { None };
            return PublishDecision::Refused { error: ApiError::BATCH_INCOMPLETE, abandoned };
        }
        if is_stored && staged_count == MAX_MESSAGES {
            batches.remove(id);
            let error = ApiError::batch_too_large(MAX_MESSAGES);
            return PublishDecision::Refused { error, abandoned: abandoned("large") };
        }
        if !is_last {
            let new_batch = || AtomicBatch { messages: Vec::new(), last_message_at: arrival.now };
            let open = batches.entry(id.into()).or_insert_with(new_batch);
            open.messages.push(message);
            open.last_message_at = arrival.now;
            return PublishDecision::Staged { batch: id.into(), number };
        }
        let mut messages = batches.remove(id).map(|open| open.messages).unwrap_or_default();
        if is_stored {
            messages.push(message.clone());
        } else if let Some(last) = messages.last_mut() {
            *last = last.clone().with_header(COMMIT_HEADER, "1");
        }
        match self.check_batch(leader, &messages, arrival) {
            Ok(messages) => {
                let id = id.into();
                let reply = message.reply;
                PublishDecision::Command(StreamCommand::Batch(Batch { id, reply, messages }))
            }
            Err(error) => {
                let unsupported = error.err_code == ApiError::BATCH_UNSUPPORTED_HEADER_CODE;
                let abandoned = if unsupported { abandoned("unsupported") } else { None };
                PublishDecision::Refused { error, abandoned }
            }
        }
    }

    /// Returns the number of a message in its batch, after the checks that do not depend on the open batches.
    fn number_in_batch(
        &self,
        message: &Message,
        known: &KnownHeaders<'_>,
    ) -> Result<u64, ApiError> {
        self.check_batchable(message)?;
        if !self.config.allow_atomic {
            return Err(ApiError::BATCH_DISABLED);
        }
        if known.batch_id.is_some_and(|id| id.len() > MAX_ID_BYTES) {
            return Err(ApiError::BATCH_INVALID_ID);
        }
        known.batch_seq.and_then(|text| text.parse().ok()).ok_or(ApiError::BATCH_MISSING_SEQUENCE)
    }

    /// Checks the messages of a batch one after the other, each as if the previous ones were in flight. A
    /// batch is checked in the order of a replicated stream, even if it has one replica.
    fn check_batch(
        &self,
        leader: &Leader,
        messages: &[Message],
        arrival: Arrival<'_>,
    ) -> Result<Vec<Publication>, ApiError> {
        let mut inflight: Inflight = leader.inflight.clone();
        let mut earlier = Vec::new();
        let mut checked = Vec::with_capacity(messages.len());
        for message in messages {
            let candidate =
                Candidate { earlier: &earlier, ..self.candidate(&inflight, message, arrival) };
            let known = candidate.known;
            if known.expected_last_msg_id.is_some() {
                return Err(ApiError::batch_unsupported_header("Nats-Expected-Last-Msg-Id"));
            }
            match candidate.check_replicated() {
                Ok(CheckVerdict::Store { wanted, total }) => {
                    let publication = self.publication(message, &known, arrival.now, wanted, total);
                    inflight.proposed(self, &publication.message);
                    checked.push(publication);
                }
                Ok(CheckVerdict::Duplicate(_)) => return Err(ApiError::BATCH_DUPLICATE_ID),
                Err(error) if error.err_code == ApiError::DUPLICATE_IN_PROCESS.err_code => {
                    return Err(ApiError::BATCH_DUPLICATE_ID);
                }
                Err(error) => return Err(error),
            }
            earlier.push(&message.subject);
        }
        Ok(checked)
    }
}
