//! The individual rules for a message; [`super::check`] has their order.

use crate::kernel::Rng;
use crate::nats::api::{ApiError, Discard, Limit, Refusal, limit};
use crate::nats::limits::{LimitError, MAX_DIGITS, check_count, check_subject};
use crate::nats::{Headers, Message};

use super::Stream;
use super::check::Candidate;
use super::counter::{SOURCES, Total, number};
use super::ttl;

/// Returns a limit of the configuration (-1 or 0: none) if `used` exceeds it.
pub(super) fn exceeded(configured: i64, used: u64) -> Option<u64> {
    limit(configured).filter(|limit| used > *limit)
}

impl Stream {
    /// Checks that this many bytes do not exceed `max_msg_size`.
    fn check_size(&self, bytes: usize) -> Result<(), Refusal> {
        let size = bytes as u64;
        match u64::try_from(self.config.max_msg_size) {
            Ok(max) if size > max => Err(Refusal::TooLarge { size, max }),
            _ => Ok(()),
        }
    }

    /// Checks every message of a batch when it arrives, before anything else.
    pub(super) fn check_batchable(&self, message: &Message) -> Result<(), ApiError> {
        if self.config.sealed {
            return Err(ApiError::STREAM_SEALED);
        }
        Ok(self.check_size(message.size())?)
    }
}

impl Candidate<'_> {
    pub(super) fn check_not_sealed(&self) -> Result<(), ApiError> {
        if self.stream.config.sealed { Err(ApiError::STREAM_SEALED) } else { Ok(()) }
    }

    /// Checks the simulator's own limits: of each subject that the message has or leads to, and of its
    /// increment.
    pub(super) fn check_limits(&self) -> Result<(), LimitError> {
        let known = &self.known;
        check_subject("a subject", &self.message.subject)?;
        let in_headers = [
            known.expected_last_subject,
            known.schedule_target,
            known.schedule_source,
            known.scheduler,
        ];
        for subject in in_headers.into_iter().flatten() {
            check_subject("a subject in a header", subject)?;
        }
        // Once the message is stored, there is no one to tell that it cannot be republished.
        if let Some(republish) = &self.stream.republish {
            republish.apply(&self.message.subject, &mut Rng::new(0))?;
        }
        let digits = known.increment.unwrap_or_default().trim_start_matches(['+', '-']);
        check_count("an increment", digits.len(), MAX_DIGITS, "digits")
    }

    /// Checks that an increment is a number, and that nothing conflicts with it.
    pub(super) fn check_increment(&self) -> Result<(), ApiError> {
        let Some(increment) = self.known.increment else { return Ok(()) };
        if number(increment).is_none() {
            return Err(ApiError::COUNTER_INVALID_INCREMENT);
        }
        if !self.stream.config.allow_msg_counter {
            return Err(ApiError::COUNTER_DISABLED);
        }
        if !self.message.payload.is_empty() {
            return Err(ApiError::COUNTER_WITH_PAYLOAD);
        }
        if self.known.rollup.is_some() || self.known.expects_anything() {
            return Err(ApiError::COUNTER_INVALID_INCREMENT);
        }
        Ok(())
    }

    pub(super) fn check_expected_stream(&self) -> Result<(), ApiError> {
        match self.known.expected_stream {
            Some(name) if name != self.stream.config.name => Err(ApiError::STREAM_NOT_MATCH),
            _ => Ok(()),
        }
    }

    /// Checks that TTLs are allowed. With one replica, an invalid value passes here, and is refused only when
    /// it is stored.
    pub(super) fn check_ttl_allowed(&self) -> Result<(), ApiError> {
        let valid = self.known.ttl.is_some_and(|text| ttl::parse(text).is_some());
        if valid && !self.stream.config.allow_msg_ttl {
            return Err(ApiError::TTL_DISABLED);
        }
        Ok(())
    }

    pub(super) fn check_ttl_valid(&self) -> Result<(), ApiError> {
        match self.known.ttl {
            Some(text) if ttl::parse(text).is_none() => Err(ApiError::TTL_INVALID),
            _ => Ok(()),
        }
    }

    pub(super) fn check_expected_last_subject_seq(&self) -> Result<(), ApiError> {
        let named_subject = self.known.expected_last_subject;
        let Some(expected) = self.known.expected_last_subject_seq else {
            return match named_subject {
                Some(_) => Err(ApiError::EXPECTED_SUBJECT_WITHOUT_SEQUENCE),
                None => Ok(()),
            };
        };
        let subject = named_subject.unwrap_or(&self.message.subject);
        if self.inflight.has_subject(subject) {
            return Err(ApiError::WRONG_LAST_SEQUENCE_UNKNOWN);
        }
        let actual = self.stream.store.load_last(subject).map_or(0, |message| message.seq);
        if expected != actual {
            let subject = Some(subject.into());
            return Err(Refusal::WrongLastSequence { subject, expected, actual }.into());
        }
        Ok(())
    }

    pub(super) fn check_expected_last_seq(&self) -> Result<(), ApiError> {
        let actual = self.stream.store.last_seq().wrapping_add(self.inflight.messages);
        match self.known.expected_last_seq {
            Some(expected) if expected != actual => {
                Err(Refusal::WrongLastSequence { subject: None, expected, actual }.into())
            }
            Some(_) if !self.earlier.is_empty() => Err(ApiError::WRONG_LAST_SEQUENCE_UNKNOWN),
            _ => Ok(()),
        }
    }

    pub(super) fn check_expected_last_msg_id(&self) -> Result<(), ApiError> {
        let last = self.stream.last_msg_id.as_deref().unwrap_or_default();
        match self.known.expected_last_msg_id {
            Some(expected) if expected != last => {
                Err(Refusal::WrongLastMsgId { actual: last.to_owned() }.into())
            }
            _ => Ok(()),
        }
    }

    pub(super) fn check_no_source_header(&self) -> Result<(), ApiError> {
        match self.known.source {
            Some(_) => Err(ApiError::STREAM_SOURCE_HEADER),
            None => Ok(()),
        }
    }

    /// Returns the sequence of the message if it was stored before within the duplicate window.
    pub(super) fn duplicate_of(&self) -> Option<u64> {
        let window = self.stream.config.duplicate_window()?;
        self.stream.dedupe.find(self.known.msg_id?, self.now, window)
    }

    pub(super) fn check_no_duplicate_in_flight(&self) -> Result<(), ApiError> {
        let has_window = self.stream.config.duplicate_window().is_some();
        match self.known.msg_id {
            Some(id) if has_window && self.inflight.has_msg_id(id) => {
                Err(ApiError::DUPLICATE_IN_PROCESS)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn check_rollup(&self) -> Result<(), ApiError> {
        let Some(rollup) = self.known.rollup else { return Ok(()) };
        if !self.stream.config.allow_rollup_hdrs || self.stream.config.deny_purge {
            return Err(ApiError::rollup_failed("rollup not permitted"));
        }
        // A batch can only replace earlier messages, not its own.
        if rollup.eq_ignore_ascii_case("sub") {
            if self.earlier.contains(&&self.message.subject) {
                return Err(ApiError::rollup_failed("batch rollup sub invalid"));
            }
        } else if rollup.eq_ignore_ascii_case("all") {
            if !self.earlier.is_empty() {
                return Err(ApiError::rollup_failed("batch rollup all invalid"));
            }
        } else {
            return Err(ApiError::rollup_failed(format!("rollup value invalid: \"{rollup}\"")));
        }
        Ok(())
    }

    /// Returns the new total of the message's counter.
    pub(super) fn total(&self) -> Result<Option<Total>, ApiError> {
        if !self.stream.config.allow_msg_counter {
            return Ok(None);
        }
        let Some(increment) = self.known.increment.and_then(number) else {
            return Err(ApiError::COUNTER_MISSING_INCREMENT);
        };
        let subject = &self.message.subject;
        let previous = match self.inflight.total(subject) {
            Some(total) => total.clone(),
            None => match self.stream.store.last_of(subject) {
                None => Total::default(),
                Some(last) => Total::parse(&last.payload, last.header(SOURCES))
                    .ok_or(ApiError::COUNTER_BROKEN)?,
            },
        };
        match self.known.source {
            Some(source_header) => previous
                .plus_sourced(self.message, source_header)
                .map(Some)
                .ok_or(ApiError::COUNTER_BROKEN),
            None => Ok(Some(previous.plus(increment))),
        }
    }

    /// Checks the size of the message, with `total` as its payload if it is a counter.
    pub(super) fn check_message_size(&self, total: Option<&Total>) -> Result<(), ApiError> {
        let headers = self.message.headers.as_ref().map_or(0, Headers::len);
        let payload = total.map_or(self.message.payload.len(), |total| total.to_payload().len());
        self.stream.check_size(headers + payload)?;
        if headers > usize::from(u16::MAX) {
            return Err(ApiError::STREAM_HEADER_TOO_LARGE);
        }
        Ok(())
    }

    /// Checks, with discard new, that the stream is not full, messages in flight included. With one replica,
    /// messages that will be removed for this one are taken into account; the leader of a replicated stream
    /// ignores that, and checks the limit of the subject last (observed; see nats-server's `storeRawMsg` and
    /// `checkMsgHeadersPreClusteredProposal`).
    pub(super) fn check_discard_new(&self, replicated: bool) -> Result<(), Refusal> {
        let config = &self.stream.config;
        if config.discard != Discard::New {
            return Ok(());
        }
        let store = &self.stream.store;
        let mut subject_count = store.count_of(&self.message.subject);
        if replicated {
            subject_count += self.inflight.count_of(&self.message.subject);
        }
        let at_subject_limit =
            limit(config.max_msgs_per_subject).is_some_and(|limit| subject_count >= limit);
        let is_subject_full = at_subject_limit && config.discard_new_per_subject;
        if is_subject_full && !replicated {
            return self.check_subject_has_room();
        }
        let evicts_oldest = at_subject_limit && !replicated;
        let messages = store.len() + self.inflight.messages + 1;
        if let Some(max) = exceeded(config.max_msgs, messages)
            && !evicts_oldest
        {
            return Err(Refusal::Full(Limit::Messages(max)));
        }
        let size = self.stream.size_of(self.message);
        if let Some(max) = exceeded(config.max_bytes, store.bytes() + self.inflight.bytes + size) {
            let evicted = if evicts_oldest { store.first_of(&self.message.subject) } else { None };
            let freed_bytes = evicted.map_or(0, |oldest| oldest.size(config.storage));
            if freed_bytes < size {
                return Err(Refusal::Full(Limit::Bytes(max)));
            }
        }
        if is_subject_full { self.check_subject_has_room() } else { Ok(()) }
    }

    /// Checks a message on a full subject with discard new per subject: only a roll-up, which replaces the
    /// others, has room.
    fn check_subject_has_room(&self) -> Result<(), Refusal> {
        let max = self.stream.config.max_msgs_per_subject.unsigned_abs();
        match self.known.rollup {
            Some(_) => Ok(()),
            None => Err(Refusal::Full(Limit::MessagesPerSubject(max))),
        }
    }
}
