//! The settings of a consumer: its name and configuration, and everything derived from them.
//!
//! Every replica has the same ones, except for the random part of the inactive threshold.

use std::ops::Range;
use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::kernel::{Rng, Span, Time};
use crate::nats::Subject;
use crate::nats::api::{
    ConsumerAdvisory, ConsumerConfig, ConsumerInfo, PriorityGroupState, StreamConfig, limit,
};
use crate::nats::subject::matches;

use super::record::Record;
use super::sequence::Pending;
use super::token_bucket::TokenBucket;

/// The default inactive threshold of a consumer without a durable name, in nanoseconds.
const DEFAULT_THRESHOLD_NS: i64 = 5_000_000_000;
/// The range of the random time that is added to an inactive threshold, in milliseconds.
const JITTER_MS: Range<u64> = 100..1_000;
/// The burst of a rate limit if the stream does not limit the message size: the largest message a server
/// takes.
const MAX_PAYLOAD: u64 = 1 << 20;

/// The name and configuration of a consumer, and what follows from them.
#[derive(Debug, Clone)]
pub(super) struct Settings {
    pub(super) stream: Arc<str>,
    pub(super) name: Arc<str>,
    pub(super) config: Arc<ConsumerConfig>,
    pub(super) created: Time,
    /// The filter subjects of the configuration; empty if it has none.
    pub(super) filters: Arc<[Subject]>,
    /// The deliver subject of the configuration; empty for a pull consumer.
    pub(super) deliver_to: Subject,
    /// The beginning of its ack subjects, with the final dot.
    pub(super) ack_prefix: Arc<str>,
    /// The time without interest after which it is deleted, jitter included.
    pub(super) threshold: Option<Span>,
    /// True if the threshold is only the default of consumers without a durable name.
    pub(super) defaulted: bool,
}

impl Settings {
    pub(super) fn new(
        stream: Arc<str>,
        name: Arc<str>,
        config: Arc<ConsumerConfig>,
        created: Time,
    ) -> Self {
        let with_default = with_default_threshold(&config);
        let defaulted = with_default.is_some();
        let config = with_default.map_or(config, Arc::new);
        Self {
            filters: filters_of(&config),
            deliver_to: config.deliver_subject.as_str().into(),
            ack_prefix: format!("$JS.ACK.{stream}.{name}.").into(),
            threshold: None,
            defaulted,
            stream,
            name,
            config,
            created,
        }
    }

    /// Replaces the configuration. Returns the old one, and whether the inactive threshold has changed.
    pub(super) fn replace(
        &mut self,
        config: Arc<ConsumerConfig>,
        rng: &mut Rng,
    ) -> (Arc<ConsumerConfig>, bool) {
        let old = std::mem::replace(&mut self.config, config);
        if let Some(until) = &self.config.pause_until {
            let pause_until = Some(until.utc());
            self.config =
                ConsumerConfig { pause_until, ..ConsumerConfig::clone(&self.config) }.into();
        }
        let threshold_changed = old.inactive_threshold != self.config.inactive_threshold;
        if threshold_changed {
            // A consumer that was durable does not get the default threshold, even if it loses its durable
            // name.
            let with_default =
                if old.is_durable() { None } else { with_default_threshold(&self.config) };
            self.defaulted = with_default.is_some();
            if let Some(with_default) = with_default {
                self.config = with_default.into();
            }
            self.set_threshold(rng);
        }
        self.filters = filters_of(&self.config);
        self.deliver_to = self.config.deliver_subject.as_str().into();
        (old, threshold_changed)
    }

    /// Sets the inactive threshold, with random jitter. A consumer without a durable name always has one, and
    /// its configuration says so.
    pub(super) fn set_threshold(&mut self, rng: &mut Rng) {
        let jitter = Span::millis(JITTER_MS.start + rng.below(JITTER_MS.end - JITTER_MS.start));
        let span = |nanos: i64| Span(u64::try_from(nanos).unwrap_or(0));
        let configured = self.config.inactive_threshold;
        self.threshold = if self.config.is_durable() && configured <= 0 {
            None
        } else if self.defaulted || !self.config.is_push() {
            Some(span(configured) + jitter)
        } else {
            Some(span(configured))
        };
    }

    /// Returns whether it delivers messages on this subject.
    pub(super) fn matches(&self, subject: &str) -> bool {
        self.filters.is_empty() || self.filters.iter().any(|filter| matches(filter, subject))
    }

    /// Returns whether it is paused.
    pub(super) fn is_paused(&self, now: Time) -> bool {
        self.config.pause_until.as_ref().is_some_and(|until| until.unix_ns() > unix_ns(now))
    }

    /// Returns whether a message that was delivered this often has reached `max_deliver`.
    pub(super) fn is_last_delivery(&self, deliveries: u64) -> bool {
        limit(self.config.max_deliver).is_some_and(|max| deliveries >= max)
    }

    pub(super) fn pause_advisory(&self, now: Time) -> ConsumerAdvisory {
        let until = self.config.pause_until.clone();
        ConsumerAdvisory::Pause { paused: self.is_paused(now), until }
    }

    /// Returns the end of a pause that is not over.
    pub(super) fn pause_end(&self, now: Time) -> Option<Time> {
        if !self.is_paused(now) {
            return None;
        }
        self.config.pause_until.as_ref().map(|until| until.at())
    }

    /// Returns a full token bucket for the rate limit, if there is one.
    pub(super) fn rate_limit(&self, stream: &StreamConfig, now: Time) -> Option<TokenBucket> {
        let burst = u64::try_from(stream.max_msg_size).ok().filter(|size| *size > 0);
        TokenBucket::new(self.config.rate_limit_bps, burst.unwrap_or(MAX_PAYLOAD), now)
    }

    /// Returns whether to publish a metric for an acknowledgement.
    pub(super) fn is_sampled(&self, rng: &mut Rng) -> bool {
        let percent: u64 = self.config.sample_freq.trim_end_matches('%').parse().unwrap_or(0);
        // Like nats-server's `shouldSample`, this compares a number from 0 to 99 with `<=`, which samples 1%
        // too many.
        percent > 0 && (percent >= 100 || rng.below(100) <= percent)
    }

    /// Returns the ack wait of a message that was redelivered `redeliveries` times, in nanoseconds.
    pub(super) fn ack_wait(&self, redeliveries: u64) -> i64 {
        let backoff = &self.config.backoff;
        let step = usize::try_from(redeliveries).unwrap_or(usize::MAX);
        backoff.get(step).or(backoff.last()).copied().unwrap_or(self.config.ack_wait)
    }

    /// Returns the end of the ack wait of a message; none if it never ends.
    pub(super) fn deadline(&self, pending: Pending, redeliveries: u64) -> Option<Time> {
        let wait = self.ack_wait(redeliveries);
        let end = u64::try_from(pending.at.saturating_add(wait)).unwrap_or(0);
        (wait > 0).then_some(Time(end))
    }

    /// Returns the info about a consumer with this record, as a follower knows it.
    pub(super) fn info(&self, record: &Record, now: Time) -> ConsumerInfo {
        let config = &self.config;
        let pause_left_ns =
            config.pause_until.as_ref().map_or(0, |until| until.unix_ns() - unix_ns(now));
        let group = |group: &String| PriorityGroupState {
            group: group.clone(),
            pinned_client_id: String::new(),
            pinned_ts: Default::default(),
        };
        ConsumerInfo {
            stream_name: self.stream.to_string(),
            name: self.name.to_string(),
            created: self.created.into(),
            config: Arc::clone(config),
            delivered: record.delivered().info(record.last_delivered()),
            ack_floor: record.floor().info(record.last_acked()),
            num_ack_pending: record.pending().len() as u64,
            num_redelivered: self.num_redelivered(record.redelivered()),
            paused: pause_left_ns > 0,
            pause_remaining: i64::try_from(pause_left_ns.max(0)).unwrap_or(i64::MAX),
            ts: now.into(),
            priority_groups: config.priority_groups.iter().take(1).map(group).collect(),
            ..ConsumerInfo::default()
        }
    }

    pub(super) fn num_redelivered(&self, redelivered: &CowMap<u64, u64>) -> u64 {
        if self.config.max_deliver == 1 { 0 } else { redelivered.len() as u64 }
    }
}

/// Returns whether two configurations have the same filters, in any order.
pub(crate) fn same_filters(a: &ConsumerConfig, b: &ConsumerConfig) -> bool {
    a.filters().count() == b.filters().count() && a.filters().all(|x| b.filters().any(|y| x == y))
}

/// Converts a virtual time to nanoseconds since 1970.
fn unix_ns(at: Time) -> i128 {
    i128::from(at.unix_ns())
}

fn filters_of(config: &ConsumerConfig) -> Arc<[Subject]> {
    config.filters().map(Subject::from).collect()
}

/// Returns a configuration with the default threshold, if it has no durable name and no threshold.
fn with_default_threshold(config: &ConsumerConfig) -> Option<ConsumerConfig> {
    if config.is_durable() || config.inactive_threshold > 0 {
        return None;
    }
    Some(ConsumerConfig { inactive_threshold: DEFAULT_THRESHOLD_NS, ..config.clone() })
}
