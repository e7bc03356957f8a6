//! Message schedules: a message on one subject that makes the stream publish others to another subject, once
//! or repeatedly. A subject has one schedule at most.

mod cron;
mod pattern;

use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::jetstream::store::StoredMessage;
use crate::kernel::{Span, Time};
use crate::nats::api::{ApiError, PurgeRequest};
use crate::nats::subject::{is_literal, is_valid_subject, matches};
use crate::nats::time::{parse_rfc3339, rfc3339_unix};
use crate::nats::{Headers, Message, Subject};

use pattern::{Pattern, PatternError, time_zone};

use super::check::Candidate;
use super::expire::STEP_MESSAGES;
use super::headers::{KnownHeaders, SCHEDULE};
use super::{Publication, Removed, Stream, ttl};

/// The shortest time between publishing a schedule and its first message, as the server does not wake up
/// sooner.
const MIN_FIRST_DELAY: Span = Span::millis(250);
/// The value of `Nats-Schedule-Next` that ends a schedule.
const PURGE: &str = "purge";

/// The schedules of a stream.
#[derive(Debug, Clone, Default)]
pub(super) struct Schedules {
    /// By subject: the sequence of the schedule, and the time at which it is due.
    subjects: CowMap<Subject, (u64, Time)>,
    /// The subjects, by due time and sequence of their schedule.
    due: CowMap<(Time, u64), Subject>,
}

impl Schedules {
    /// Replaces the schedule of a subject; without a due time, only removes it.
    fn set(&mut self, subject: &Subject, seq: u64, due: Option<Time>) {
        if let Some((seq, at)) = self.subjects.remove(&**subject) {
            self.due.remove(&(at, seq));
        }
        if let Some(at) = due {
            self.subjects.insert(Arc::clone(subject), (seq, at));
            self.due.insert((at, seq), Arc::clone(subject));
        }
    }
}

impl Candidate<'_> {
    /// Checks the headers that define or end a schedule. Without a pattern the other defining headers are
    /// ignored, except that a time zone must exist.
    pub(super) fn check_schedule(&self) -> Result<(), ApiError> {
        let known = &self.known;
        let unknown_zone = known.schedule_zone.is_some_and(|zone| time_zone(zone).is_none());
        if known.schedule.is_some() || unknown_zone {
            self.check_schedules_allowed()?;
            match Pattern::parse(known.schedule.unwrap_or_default(), known.schedule_zone) {
                Ok(_) => self.check_scheduled_message()?,
                Err(PatternError::Zone) => return Err(ApiError::SCHEDULE_TIME_ZONE_INVALID),
                Err(PatternError::Pattern) => return Err(ApiError::SCHEDULE_PATTERN_INVALID),
            }
        }
        match (known.schedule_next, known.scheduler) {
            (None, None) => Ok(()),
            (Some(PURGE), Some(scheduler)) => self.check_schedule_end(scheduler),
            _ => Err(ApiError::SCHEDULER_INVALID),
        }
    }

    fn check_schedules_allowed(&self) -> Result<(), ApiError> {
        let allowed = self.stream.config.allow_msg_schedules;
        if allowed { Ok(()) } else { Err(ApiError::SCHEDULES_DISABLED) }
    }

    /// Checks a message that ends the schedule on the subject `scheduler`. That purges the subject, so it
    /// must not hold an ordinary message.
    fn check_schedule_end(&self, scheduler: &str) -> Result<(), ApiError> {
        let is_own = scheduler == &*self.message.subject;
        if is_own || !is_valid_subject(scheduler) || !is_literal(scheduler) {
            return Err(ApiError::SCHEDULER_INVALID);
        }
        self.check_schedules_allowed()?;
        let is_schedule = if self.inflight.has_subject(scheduler) {
            self.inflight.has_schedule(scheduler)
        } else {
            self.stream.store.last_of(scheduler).is_none_or(|last| last.header(SCHEDULE).is_some())
        };
        if is_schedule { Ok(()) } else { Err(ApiError::SCHEDULER_INVALID) }
    }

    /// Checks the headers for the message that a schedule will publish.
    fn check_scheduled_message(&self) -> Result<(), ApiError> {
        let known = &self.known;
        let own_subject = &*self.message.subject;
        let is_stream_subject = |subject: &str| {
            let subjects = &self.stream.config.subjects;
            subjects.iter().any(|pattern| matches(pattern, subject))
        };
        let is_usable = |subject: &str| {
            is_valid_subject(subject) && is_literal(subject) && is_stream_subject(subject)
        };
        if let Some(text) = known.schedule_ttl {
            if ttl::parse(text).is_none() {
                return Err(ApiError::SCHEDULE_TTL_INVALID);
            }
            if !self.stream.config.allow_msg_ttl {
                return Err(ApiError::TTL_DISABLED);
            }
        }
        if known.schedule_rollup.is_some_and(|rollup| rollup != "sub") {
            return Err(ApiError::SCHEDULE_ROLLUP_INVALID);
        }
        let Some(target) = known.schedule_target.filter(|to| *to != own_subject && is_usable(to))
        else {
            return Err(ApiError::SCHEDULE_TARGET_INVALID);
        };
        let is_valid_source =
            |source: &str| source != target && source != own_subject && is_usable(source);
        if known.schedule_source.is_some_and(|source| !is_valid_source(source)) {
            return Err(ApiError::SCHEDULE_SOURCE_INVALID);
        }
        match known.rollup {
            Some(rollup) if !rollup.eq_ignore_ascii_case("sub") => {
                Err(ApiError::SCHEDULE_ROLLUP_INVALID)
            }
            _ => Ok(()),
        }
    }
}

/// Returns the message as it is to be stored: a schedule replaces the messages on its subject.
pub(super) fn rolled_up(message: Message, known: &KnownHeaders<'_>) -> Message {
    if known.schedule.is_some() && known.rollup.is_none() {
        return message.with_header("Nats-Rollup", "sub");
    }
    message
}

impl Stream {
    /// Returns the time at which the next scheduled message is due.
    pub fn next_schedule(&self) -> Option<Time> {
        self.schedules.due.first().map(|((at, _), _)| *at)
    }

    /// Returns whether a message of this stream is a schedule.
    pub(crate) fn is_schedule(&self, message: &StoredMessage) -> bool {
        self.config.allow_msg_schedules && message.header(SCHEDULE).is_some()
    }

    /// Removes and returns the messages of a schedule that ends with the message `seq`. A mirror or a stream
    /// with sources does so too, if it allows roll-ups.
    pub(super) fn purge_schedule(&mut self, message: &Message, seq: u64) -> Removed {
        let ends =
            self.config.allow_rollup_hdrs && message.header("Nats-Schedule-Next") == Some(PURGE);
        if !ends {
            return Vec::new();
        }
        let Some(scheduler) = message.header("Nats-Scheduler") else {
            return Vec::new();
        };
        self.schedules.set(&scheduler.into(), 0, None);
        self.store.purge(&PurgeRequest { seq, filter: scheduler.to_owned(), keep: 0 })
    }

    /// Stops the schedule of a message that is not stored. nats-server's `getScheduledMessages` takes the
    /// next time from the stored message, so it does not publish another.
    pub(super) fn stop_schedule(&mut self, message: &Message) {
        if let Some(scheduler) = message.header("Nats-Scheduler") {
            self.schedules.set(&scheduler.into(), 0, None);
        }
    }

    /// Updates the schedules after a message was stored.
    pub(super) fn note_schedule(&mut self, stored: &StoredMessage) {
        if !self.config.allow_msg_schedules {
            return;
        }
        let zone = stored.header("Nats-Schedule-Time-Zone");
        let pattern = stored.header(SCHEDULE).and_then(|text| Pattern::parse(text, zone).ok());
        let due = pattern.and_then(|pattern| pattern.next(stored.at.unix_ns().into()));
        let due = due.map(|due| to_virtual_time(due).max(stored.at + MIN_FIRST_DELAY));
        self.schedules.set(&stored.subject, stored.seq, due);
        let (Some(scheduler), Some(next)) =
            (stored.header("Nats-Scheduler"), stored.header("Nats-Schedule-Next"))
        else {
            return;
        };
        let scheduler: Subject = scheduler.into();
        if let (Some((seq, _)), Some(next)) =
            (self.schedules.subjects.get(&*scheduler).copied(), parse_rfc3339(next))
        {
            self.schedules.set(&scheduler, seq, Some(to_virtual_time(next)));
        }
    }

    /// Returns the scheduled messages that are due now. Schedules whose message was removed are forgotten.
    pub(super) fn scheduled(
        &mut self,
        now: Time,
        wanted: &dyn Fn(&str) -> bool,
    ) -> Vec<Publication> {
        let due =
            self.schedules.due.iter().take_while(|((at, _), _)| *at <= now).take(STEP_MESSAGES);
        let due: Vec<(u64, Time, Subject)> =
            due.map(|((at, seq), subject)| (*seq, *at, Arc::clone(subject))).collect();
        let mut messages = Vec::new();
        for (seq, at, subject) in due {
            match self.message_for_schedule(seq, at, now) {
                Some(message) => {
                    messages.push(self.internal(message, now, wanted));
                }
                None => self.schedules.set(&subject, seq, None),
            }
        }
        messages
    }

    /// Returns the message of the schedule stored under `seq`, due at `due_at`.
    fn message_for_schedule(&self, seq: u64, due_at: Time, now: Time) -> Option<Message> {
        let schedule = self.store.get(seq)?;
        let target: Subject = schedule.header("Nats-Schedule-Target")?.into();
        let zone = schedule.header("Nats-Schedule-Time-Zone");
        let pattern = Pattern::parse(schedule.header(SCHEDULE)?, zone).ok()?;
        let next = if pattern.repeats() {
            // Missed messages are not published later.
            let next = pattern.next(due_at.unix_ns().into())?;
            let now = i128::from(now.unix_ns());
            rfc3339_unix(if next < now { pattern.next(now)? } else { next })
        } else {
            PURGE.to_owned()
        };
        let origin = match schedule.header("Nats-Schedule-Source") {
            Some(source) => self.store.last_of(source)?,
            None => schedule,
        };
        let is_dropped = |name: &str| {
            name == SCHEDULE
                || name.starts_with("Nats-Schedule-")
                || name.starts_with("Nats-Expected-")
                || matches!(name, "Nats-Msg-Id" | "Nats-TTL" | "Nats-Rollup")
        };
        let mut added =
            vec![("Nats-Scheduler", schedule.subject.to_string()), ("Nats-Schedule-Next", next)];
        for (name, value) in [
            ("Nats-TTL", schedule.header("Nats-Schedule-TTL")),
            ("Nats-Rollup", schedule.header("Nats-Schedule-Rollup")),
        ] {
            added.extend(value.map(|value| (name, value.to_owned())));
        }
        let kept = origin.headers.as_ref().and_then(|headers| headers.without(is_dropped));
        let headers = Some(Headers::appended(kept.as_ref(), &added));
        Some(Message { headers, ..Message::new(target, origin.payload.clone()) })
    }
}

/// Converts nanoseconds since 1970 to virtual time; a time before the simulation began becomes its beginning.
fn to_virtual_time(unix_ns: i128) -> Time {
    u64::try_from(unix_ns - i128::from(Time::UNIX_NS)).map_or(Time::ZERO, Time)
}
