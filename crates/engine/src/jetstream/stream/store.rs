//! Storing a checked message, and removing those that it replaces or that exceed limits.

use std::sync::Arc;

use crate::jetstream::store::{StoredMessage, message_size};
use crate::nats::api::{ApiError, Discard, Limit, PurgeRequest, limit};
use crate::nats::{Headers, Message, Subject};

use super::headers::SCHEDULE;
use super::rules::exceeded;
use super::{Applied, Evicted, Publication, Removed, Stored, Stream, ttl};

/// The header of a message that replaces others.
pub(crate) const ROLLUP: &str = "Nats-Rollup";

/// The kind of a message that removes earlier ones when it is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Replacement {
    /// Its publisher has set `Nats-Rollup`.
    Rollup,
    /// It is the marker of a purged key.
    PurgeMarker,
    /// It is a schedule, of which a subject has only one.
    Schedule,
    /// It is the last message of a schedule.
    ScheduleEnd,
}

impl Replacement {
    /// Returns the kind of a message; `None` if it removes nothing.
    pub(crate) fn from_message(message: &Message) -> Option<Self> {
        if message.header(ROLLUP).is_none() {
            return message.header("Nats-Scheduler").map(|_| Self::ScheduleEnd);
        }
        Some(if message.header(SCHEDULE).is_some() {
            Self::Schedule
        } else if message.header("KV-Operation") == Some("PURGE") {
            Self::PurgeMarker
        } else {
            Self::Rollup
        })
    }
}

impl Stream {
    /// Returns the bytes that a message will count in this stream.
    pub fn size_of(&self, message: &Message) -> u64 {
        let headers = message.headers.as_ref().map(Headers::len);
        let subject = message.subject.len();
        let payload = message.payload.len();
        message_size(self.config.storage, subject, headers, payload)
    }

    /// Stores a message that was checked. A replica that has applied entries which its leader has lost keeps
    /// their messages, and ignores the new ones with these sequences (observed; see nats-server's
    /// `applyStreamMsgOp`).
    pub(super) fn store_message(&mut self, publication: &Publication) -> Applied {
        let next_seq = self.store.next_seq();
        let seq = publication.seq.unwrap_or(next_seq);
        if seq < next_seq {
            return Applied::Passed;
        }
        self.record_position(publication.message.headers.as_ref());
        self.store_under(publication, seq)
    }

    /// Stores a message under a sequence that was not used yet.
    pub(super) fn store_under(&mut self, publication: &Publication, seq: u64) -> Applied {
        let Publication { message, at, wanted, .. } = publication;
        self.remember_id(message.header("Nats-Msg-Id"), seq, *at);
        if !wanted {
            self.store.skip_to(seq.saturating_sub(1));
            self.store.skip(*at);
            self.stop_schedule(message);
            // Its roll-up applies nevertheless.
            return Applied::Skipped { seq, replaced: self.roll_up(message, seq) };
        }
        let headers = message.headers.as_ref().and_then(Headers::for_storage);
        let stored = StoredMessage {
            seq,
            at: *at,
            subject: Arc::clone(&message.subject),
            payload: message.payload.clone(),
            ttl: ttl::from_headers(headers.as_ref(), &self.config),
            headers,
        };
        let last_of_subject = self.last_seq_to_republish(&message.subject);
        let Some(stored) = self.store.store(stored) else {
            return Applied::Refused(ApiError::store_failed("sequence mismatch"));
        };
        let mut removed = self.enforce_subject_limit(&stored.subject);
        removed.extend(self.enforce_stream_limits());
        let replaced = self.roll_up(message, seq);
        self.note_schedule(&stored);
        let republished = last_of_subject.and_then(|last| self.republished(&stored, last));
        Applied::Stored(Stored { message: stored, removed, replaced, republished })
    }

    fn remember_id(&mut self, id: Option<&str>, seq: u64, at: crate::kernel::Time) {
        let id = id.map(Arc::<str>::from);
        if let (Some(id), Some(window)) = (&id, self.config.duplicate_window()) {
            self.dedupe.remember(id, seq, at, window);
        }
        self.last_msg_id = id;
    }

    /// Removes the messages that one with `Nats-Rollup` replaces, and the schedule that it ends.
    fn roll_up(&mut self, message: &Message, seq: u64) -> Removed {
        let mut replaced = match self.rolled_up(&message.subject, message.header(ROLLUP)) {
            Some(filter) => {
                self.store.purge(&PurgeRequest { seq, filter: filter.to_owned(), keep: 0 })
            }
            None => Vec::new(),
        };
        replaced.extend(self.purge_schedule(message, seq));
        replaced
    }

    /// Returns the subject whose older messages a message with this `Nats-Rollup` replaces; empty for all of
    /// them.
    pub(crate) fn rolled_up<'a>(&self, subject: &'a str, rollup: Option<&str>) -> Option<&'a str> {
        let rollup = rollup?;
        // A roll-up from an origin only applies in a mirror or a stream with sources that itself allows
        // roll-ups.
        if !self.config.allow_rollup_hdrs {
            None
        } else if rollup.eq_ignore_ascii_case("sub") {
            Some(subject)
        } else {
            rollup.eq_ignore_ascii_case("all").then_some("")
        }
    }

    pub(super) fn enforce_subject_limit(&mut self, subject: &Subject) -> Vec<Evicted> {
        let mut removed = Vec::new();
        let Some(limit) = limit(self.config.max_msgs_per_subject) else { return removed };
        while self.store.count_of(subject) > limit {
            let Some(oldest) = self.store.first_of(subject).map(|message| message.seq) else {
                break;
            };
            let limit = Limit::MessagesPerSubject(limit);
            removed.extend(self.store.remove(oldest).map(|message| Evicted { message, limit }));
        }
        removed
    }

    /// Removes the oldest messages beyond the stream's limits. With discard new, existing messages stay.
    pub(super) fn enforce_stream_limits(&mut self) -> Vec<Evicted> {
        let mut removed = Vec::new();
        if self.config.discard == Discard::New {
            return removed;
        }
        while let Some(limit) = self.exceeded_limit() {
            let Some(message) = self.store.remove(self.store.first_seq()) else { break };
            removed.push(Evicted { message, limit });
        }
        removed
    }

    fn exceeded_limit(&self) -> Option<Limit> {
        let messages = exceeded(self.config.max_msgs, self.store.len()).map(Limit::Messages);
        messages.or_else(|| exceeded(self.config.max_bytes, self.store.bytes()).map(Limit::Bytes))
    }

    /// Returns the limits that can remove a stored message, that of its lifetime first.
    pub fn limits_of(&self, message: &StoredMessage) -> Vec<Limit> {
        let config = &self.config;
        let mut limits = Vec::from_iter(self.lifetime(message));
        let is_full_subject_refused =
            config.discard == Discard::New && config.discard_new_per_subject;
        if !is_full_subject_refused {
            limits.extend(limit(config.max_msgs_per_subject).map(Limit::MessagesPerSubject));
        }
        if config.discard != Discard::New {
            limits.extend(limit(config.max_msgs).map(Limit::Messages));
            limits.extend(limit(config.max_bytes).map(Limit::Bytes));
        }
        limits
    }

    /// Removes all messages beyond changed limits.
    pub(super) fn enforce_limits(&mut self) -> Vec<Evicted> {
        let mut removed = Vec::new();
        if let Some(max) = limit(self.config.max_msgs_per_subject) {
            let over_limit = self.store.subjects(">").filter(|(_, count)| *count > max);
            let over_limit: Vec<Subject> =
                over_limit.map(|(subject, _)| Arc::clone(subject)).collect();
            for subject in &over_limit {
                removed.extend(self.enforce_subject_limit(subject));
            }
        }
        removed.extend(self.enforce_stream_limits());
        removed
    }
}
