//! Mirrors and sources: a state machine without a network that gets the messages of an origin, first the
//! existing ones, then each new one.
//!
//! The leader of the stream holds one [`Sourcing`] for each origin. It asks the origin for a consumer
//! ([`Sourcing::ask`]), accepts the deliveries ([`Sourcing::receive`]), notices missing messages or a silent
//! consumer, and then asks for another consumer that continues after the last message it has: so a mirror
//! catches up after an outage. None of this is stored: a new leader knows from its store where to continue
//! (`Stream::mirror_start`).

mod name;
mod receive;
mod request;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use crate::kernel::{Rng, Span, Time};
use crate::nats::Subject;
use crate::nats::api::{ApiError, SourceInfo, StreamSource};
use crate::nats::transform::Transform;

pub(crate) use name::stream_identity;
pub use name::{Owner, SourcePosition, origin_id, parse_source_header, source_id};
pub use receive::{Incoming, Received};
pub(crate) use request::ResponseOutcome;
pub use request::Start;

/// The shortest time between two requests for a consumer.
const THROTTLE: Span = Span::secs(2);
/// The time the origin has to respond.
const ANSWER_WAIT: Span = Span::secs(30);
/// The time the origin has to respond to the reset of a consumer that was created beforehand.
const RESET_WAIT: Span = Span::secs(5);
/// The interval of the checks for a silent consumer, and the longest silence allowed.
const STALL_CHECK_INTERVAL: Span = Span::secs(10);
/// The delay that every failure adds before the next attempt.
const BACKOFF_STEP: Span = Span::secs(10);
/// The maximum total delay for failures.
const MAX_BACKOFF: Span = Span::secs(120);
/// The lower bound of the random time that is added to every wait.
const MIN_JITTER: Span = Span::millis(100);
/// The upper bound of the random time that is added to every wait.
const MAX_JITTER: Span = Span::millis(200);
/// The lower bound of the random time that is added to the first wait in a replicated stream.
const MIN_LEADER_JITTER: Span = Span::millis(100);
/// The upper bound of the random time that is added to the first wait in a replicated stream.
const MAX_LEADER_JITTER: Span = Span::millis(600);

/// The relation of an origin to a stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourcingKind {
    /// The stream is a mirror of it.
    Mirror,
    /// The stream has it as a source, perhaps among others.
    Source,
}

/// The progress of following an origin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase {
    /// Waits for the next request.
    Waiting {
        /// The time of that request.
        until: Time,
    },
    /// Has asked the origin for a consumer.
    Asking {
        /// The reply subject of the request.
        reply: Subject,
        /// The deliver subject of the consumer.
        deliver: Subject,
        /// The time until which it waits for the response.
        until: Time,
    },
    /// Gets messages from a consumer of the origin.
    Following {
        /// The name of its consumer on the origin.
        consumer: Arc<str>,
        /// Its deliver subject.
        deliver: Subject,
        /// The time of the next check for a silent consumer.
        check_at: Time,
    },
}

/// The action that is due.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Tick {
    /// No action is due.
    Nothing,
    /// Send a request to the origin.
    Ask,
    /// Report that the origin did not respond; it will be asked again.
    NoAnswer,
    /// Give up a silent consumer; another one will be requested.
    Stalled,
}

/// The state of a stream that follows one origin.
#[derive(Debug, Clone)]
pub struct Sourcing {
    kind: SourcingKind,
    id: Arc<str>,
    origin: Arc<str>,
    source: Arc<StreamSource>,
    owner: Owner,
    /// The filters of the subject transforms, each with its transform unless it only filters.
    transforms: Arc<[(Subject, Option<Transform>)]>,
    phase: Phase,
    asked_at: Option<Time>,
    fails: u64,
    /// The origin's sequence of the last accepted message.
    seq: u64,
    /// See [`Self::duplicate_seq`].
    duplicate_seq: u64,
    /// See [`Self::shift`].
    shift: u64,
    /// The number of the last delivery that arrived in order.
    dseq: u64,
    lag: u64,
    /// The number of messages that the origin last reported as pending; `u64::MAX` before its first report.
    origin_pending: u64,
    heard_at: Option<Time>,
    error: Option<ApiError>,
    /// The hash of the origin's creation time, as it reports it.
    identity: Arc<str>,
    /// True if the origin is not the same stream as before: earlier messages do not count.
    is_recreated: bool,
    /// True if the configured consumer was created while a request was open: the next attempt has no backoff.
    retries_at_once: bool,
}

impl Sourcing {
    /// Returns a new state that sends its first request after a random wait. The wait is longer if the stream
    /// is `replicated`.
    pub fn new(
        kind: SourcingKind,
        source: StreamSource,
        owner: Owner,
        replicated: bool,
        now: Time,
        rng: &mut Rng,
    ) -> Self {
        let mut until = now + rng.span(MIN_JITTER, MAX_JITTER);
        if replicated {
            until += rng.span(MIN_LEADER_JITTER, MAX_LEADER_JITTER);
        }
        // Validation has already refused invalid transforms. A transform without a destination only filters.
        let transform = |dest: &str, src: &str| Transform::new(src, dest).ok();
        let transforms = source.subject_transforms.iter().map(|t| {
            let src = if t.src.is_empty() { ">" } else { &t.src };
            let rewrites = !t.dest.is_empty();
            (Subject::from(src), if rewrites { transform(&t.dest, src) } else { None })
        });
        Self {
            kind,
            id: source_id(&source).into(),
            origin: origin(&source).into(),
            transforms: transforms.collect(),
            source: Arc::new(source),
            owner,
            phase: Phase::Waiting { until },
            asked_at: None,
            fails: 0,
            seq: 0,
            duplicate_seq: 0,
            shift: 0,
            dseq: 0,
            lag: 0,
            origin_pending: u64::MAX,
            heard_at: None,
            error: None,
            identity: "".into(),
            is_recreated: false,
            retries_at_once: false,
        }
    }

    /// Returns the relation of the origin to the stream.
    pub fn kind(&self) -> SourcingKind {
        self.kind
    }
    /// Returns its ID among the stream's mirrors and sources: origin, filters and destinations.
    pub fn id(&self) -> &Arc<str> {
        &self.id
    }
    /// Returns the origin as text: its name, and its domain if that is another one.
    pub fn origin(&self) -> &Arc<str> {
        &self.origin
    }
    /// Returns the configuration of the origin.
    pub fn source(&self) -> &StreamSource {
        &self.source
    }
    /// Returns the configuration of the origin as an `Arc`, for callers that keep it.
    pub(crate) fn shared_source(&self) -> &Arc<StreamSource> {
        &self.source
    }
    /// Returns the subjects that it wants from the origin; none means all.
    pub fn filters(&self) -> Vec<Subject> {
        self.source.filters().map(Subject::from).collect()
    }
    /// Returns whether its stream has other sources with the same origin, and so a consumer for each filter.
    pub(crate) fn is_one_of_several(&self) -> bool {
        self.owner.several
    }
    /// Returns its progress.
    pub fn phase(&self) -> &Phase {
        &self.phase
    }
    /// Returns the origin's sequence of the last accepted message; 0 if there was none.
    pub fn seq(&self) -> u64 {
        self.seq
    }
    /// Returns the identity of the origin to which [`Self::seq`] refers; empty if it is not known.
    pub(crate) fn identity(&self) -> &str {
        &self.identity
    }
    /// Returns the number of messages that were pending when the last one arrived.
    pub fn lag(&self) -> u64 {
        self.lag
    }
    /// Returns whether a consumer of the origin delivers, and fewer messages than this are pending.
    pub(crate) fn has_caught_up(&self, pending_limit: u64) -> bool {
        matches!(self.phase, Phase::Following { .. }) && self.origin_pending < pending_limit
    }
    /// Returns the time at which the origin was last heard from.
    pub fn heard_at(&self) -> Option<Time> {
        self.heard_at
    }
    /// Returns the time of its latest request.
    pub fn asked_at(&self) -> Option<Time> {
        self.asked_at
    }
    /// Returns whether the origin has been silent for longer than `limit`: since it was last heard from, or
    /// else since it was asked.
    pub fn is_silent_beyond(&self, limit: Span, now: Time) -> bool {
        self.heard_at.or(self.asked_at).is_some_and(|since| now > since + limit)
    }
    /// Returns the error with which the origin refused the last request, if it did.
    pub fn error(&self) -> Option<&ApiError> {
        self.error.as_ref()
    }
    /// Returns the number of failed requests since it last had a consumer.
    pub fn fails(&self) -> u64 {
        self.fails
    }
    /// Returns whether the origin is not the same stream as before, and nothing was accepted from it yet.
    pub(crate) fn is_origin_recreated(&self) -> bool {
        self.is_recreated
    }

    /// Returns its state for stream info. `seq` is the origin's sequence of the last stored message, which is
    /// reported for sources only.
    pub fn info(&self, now: Time, seq: u64) -> SourceInfo {
        let active = self.heard_at.map_or(-1, |at| now.since(at).as_nanos().cast_signed());
        // The filter of a mirror is reported once it was used.
        let reports_filter = self.kind == SourcingKind::Source || self.asked_at.is_some();
        SourceInfo {
            name: self.source.name.clone(),
            external: self.source.external.clone(),
            lag: self.lag,
            seq: if self.kind == SourcingKind::Source { seq } else { 0 },
            active,
            error: self.error.clone(),
            filter_subject: if reports_filter {
                self.source.filter_subject.clone()
            } else {
                String::new()
            },
            subject_transforms: self.source.subject_transforms.clone(),
        }
    }

    /// Returns the time at which there is something to do.
    pub fn deadline(&self) -> Time {
        match &self.phase {
            Phase::Waiting { until } | Phase::Asking { until, .. } => *until,
            Phase::Following { check_at, .. } => *check_at,
        }
    }

    /// Returns the time of its next request if it hears nothing until then. A jitter that is not drawn yet
    /// can move that by up to 100 ms.
    pub fn next_request_at(&self) -> Time {
        let mut clone = self.clone();
        let mut rng = Rng::new(0);
        while !matches!(clone.phase, Phase::Waiting { .. }) && clone.deadline() < Time::END {
            clone.tick(clone.deadline(), &mut rng);
        }
        clone.deadline()
    }

    /// Returns the action that is due, if any.
    pub fn tick(&mut self, now: Time, rng: &mut Rng) -> Tick {
        if now < self.deadline() {
            return Tick::Nothing;
        }
        match &mut self.phase {
            Phase::Waiting { .. } => Tick::Ask,
            Phase::Asking { .. } => {
                self.fails = if self.retries_at_once { 0 } else { self.fails + 1 };
                self.wait(now, rng);
                Tick::NoAnswer
            }
            Phase::Following { check_at, .. } => {
                *check_at = now + STALL_CHECK_INTERVAL;
                if self.heard_at.is_some_and(|at| now.since(at) <= STALL_CHECK_INTERVAL) {
                    return Tick::Nothing;
                }
                self.retry(now, rng);
                Tick::Stalled
            }
        }
    }

    /// Gives up the consumer, and plans the next request.
    pub fn retry(&mut self, now: Time, rng: &mut Rng) {
        let is_throttle_over = self.asked_at.is_none_or(|at| now.since(at) >= THROTTLE);
        if self.kind == SourcingKind::Mirror && is_throttle_over {
            self.phase = Phase::Waiting { until: now };
        } else {
            self.wait(now, rng);
        }
    }

    /// Handles a restored connection to the origin: schedules a request without backoff if it is waiting, or
    /// if its consumer has been silent for too long. Returns whether it did.
    pub(crate) fn retry_soon(&mut self, now: Time, rng: &mut Rng) -> bool {
        let should_retry = match &self.phase {
            Phase::Waiting { .. } => true,
            Phase::Asking { .. } => false,
            Phase::Following { .. } => {
                self.heard_at.is_none_or(|at| now.since(at) > STALL_CHECK_INTERVAL)
            }
        };
        if should_retry {
            self.fails = 0;
            self.retry(now, rng);
        }
        should_retry
    }

    /// Handles the news that the configured consumer was created, or has another leader.
    pub(crate) fn consumer_created(&mut self, now: Time, rng: &mut Rng) {
        match self.phase {
            Phase::Waiting { .. } => {
                self.fails = 0;
                self.wait(now, rng);
            }
            Phase::Asking { .. } => self.retries_at_once = true,
            Phase::Following { .. } => {}
        }
    }

    /// Schedules the next request, after the throttle, the backoff and a random jitter.
    fn wait(&mut self, now: Time, rng: &mut Rng) {
        let since_request = self.asked_at.map_or(THROTTLE, |at| now.since(at));
        let throttle = Span(THROTTLE.0.saturating_sub(since_request.0));
        let backoff = Span((BACKOFF_STEP.0 * self.fails).min(MAX_BACKOFF.0));
        let until = now + throttle + backoff + rng.span(MIN_JITTER, MAX_JITTER);
        self.phase = Phase::Waiting { until };
    }
}

/// Returns an origin as text: its name, and its domain if that is another one.
pub fn origin(source: &StreamSource) -> String {
    match source.external.as_ref().and_then(|external| external.domain()) {
        Some(domain) => format!("{} in {domain}", source.name),
        None => source.name.clone(),
    }
}
