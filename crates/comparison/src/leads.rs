//! The settings that *lead*, which means that the menu lists them first: settings that took effect in the
//! run, or that are relevant to its harm or its unfinished work.

use windtunnel_engine::nats::api::{DeliverPolicy, Discard, Limit, Retention};
use windtunnel_engine::world::results::{
    ConsumerLog, Count, Downtime, RemovalCause, Results, StreamAddress,
};
use windtunnel_engine::world::{StreamView, World};
use windtunnel_what_if::{ChangeKind, ConfigTarget, kinds};

/// The reason why a setting leads, the strongest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    /// It bears on harm or rejections.
    Harm,
    /// It bears on open work or a delay.
    Delay,
    /// It took effect.
    Effect,
}

/// A setting that leads.
#[derive(Debug)]
struct Lead {
    relevance: Relevance,
    kind: &'static str,
    /// The stream; none if the setting leads for all its targets.
    stream: Option<StreamAddress>,
    consumer: Option<String>,
}

/// The settings that lead for a run.
#[derive(Debug, Default)]
pub(crate) struct Leads(Vec<Lead>);

impl Leads {
    /// Finds the leading settings in the world at the end of a run.
    pub(crate) fn new(world: &World) -> Self {
        let results = world.results();
        let mut leads = Self::default();
        for stream in world.streams() {
            leads.add_for_stream(world, &stream, &results);
            for log in world.consumer_logs(&stream.key()) {
                leads.add_for_consumer(&stream, log, &results);
            }
        }
        let has = |count| results.count(count) > 0;
        let mut add =
            |relevance, kinds: &[&'static ChangeKind]| leads.add(relevance, kinds, None, None);
        if has(Count::Lost) {
            add(Relevance::Harm, &[&kinds::SYNC_INTERVAL, &kinds::REPLICAS, &kinds::STORAGE]);
        }
        if has(Count::StoredTwice) {
            add(Relevance::Harm, &[&kinds::MESSAGE_IDS, &kinds::DUPLICATE_WINDOW, &kinds::RETRIES]);
        }
        if has(Count::DroppedAsDuplicate) {
            add(Relevance::Harm, &[&kinds::DUPLICATE_WINDOW]);
        }
        if has(Count::Unanswered) {
            add(Relevance::Delay, &[&kinds::RETRIES, &kinds::TIMEOUT]);
        }
        if has(Count::Undone) {
            add(Relevance::Harm, &[&kinds::CONSUMER_NAME]);
        }
        if has(Count::DoneTwice) {
            add(Relevance::Harm, &[&kinds::IN_PROGRESS]);
        }
        add(Relevance::Delay, &[&kinds::FAULT]);
        add(Relevance::Effect, &[&kinds::NAK_DELAY, &kinds::FAILURE]);
        leads.0.sort_by_key(|lead| lead.relevance);
        leads
    }

    /// If the setting `kind` leads for `target`, returns its rank. The menu lists lower ranks first.
    pub(crate) fn rank(&self, world: &World, kind: &ChangeKind, target: &str) -> Option<usize> {
        let target = ConfigTarget::parse(target);
        let stream = target.and_then(|it| {
            let jetstream = world.topology().jetstream_of(world.cluster_id(it.cluster)?);
            Some(StreamAddress { jetstream, name: it.stream.into() })
        });
        let consumer = target.and_then(|it| it.consumer);
        let is_target = |lead: &Lead| lead.stream == stream && lead.consumer.as_deref() == consumer;
        self.0
            .iter()
            .position(|lead| lead.kind == kind.name && (lead.stream.is_none() || is_target(lead)))
    }

    fn add(
        &mut self,
        relevance: Relevance,
        kinds: &[&'static ChangeKind],
        stream: Option<&StreamAddress>,
        consumer: Option<&str>,
    ) {
        for kind in kinds {
            let stream = stream.cloned();
            let consumer = consumer.map(str::to_owned);
            self.0.push(Lead { relevance, kind: kind.name, stream, consumer });
        }
    }

    fn add_for_stream(&mut self, world: &World, stream: &StreamView<'_>, results: &Results) {
        let Some((config, log)) = stream.config().zip(world.stream_log(&stream.key())) else {
            return;
        };
        let mut add = |relevance, kinds: &[&'static ChangeKind]| {
            self.add(relevance, kinds, Some(&stream.address()), None)
        };
        let by_limit = if world.harm_in(&stream.key()).is_empty() {
            Relevance::Delay
        } else {
            Relevance::Harm
        };
        for cause in log.removed.keys() {
            match cause {
                RemovalCause::Limit(Limit::Messages(_)) => {
                    add(by_limit, &[&kinds::MAX_MSGS, &kinds::DISCARD])
                }
                RemovalCause::Limit(Limit::Bytes(_)) => {
                    add(by_limit, &[&kinds::MAX_BYTES, &kinds::DISCARD])
                }
                RemovalCause::Limit(Limit::MessagesPerSubject(_)) => {
                    add(Relevance::Effect, &[&kinds::MAX_MSGS_PER_SUBJECT, &kinds::HISTORY]);
                }
                RemovalCause::Limit(Limit::Age(_)) => {
                    add(by_limit, &[&kinds::MAX_AGE, &kinds::TTL])
                }
                RemovalCause::Dequeued
                | RemovalCause::Unneeded
                | RemovalCause::Unwanted
                | RemovalCause::Abandoned
                | RemovalCause::Excluded => {
                    add(Relevance::Effect, &[&kinds::RETENTION]);
                }
                _ => {}
            }
        }
        if results.count(Count::Rejected) > 0 {
            if config.discard == Discard::New && config.max_msgs > 0 {
                add(Relevance::Harm, &[&kinds::MAX_MSGS, &kinds::DISCARD]);
            }
            if config.discard == Discard::New && config.max_bytes > 0 {
                add(Relevance::Harm, &[&kinds::MAX_BYTES, &kinds::DISCARD]);
            }
            if config.max_msg_size > 0 {
                add(Relevance::Harm, &[&kinds::MAX_MSG_SIZE]);
            }
        }
        if results
            .periods(Downtime::NoLeader)
            .iter()
            .any(|period| period.stream == Some(stream.key()))
        {
            add(Relevance::Delay, &[&kinds::REPLICAS]);
        }
        if config.num_replicas > 1 {
            add(Relevance::Effect, &[&kinds::REPLICAS]);
        }
        if config.max_msgs_per_subject > 1 {
            add(Relevance::Effect, &[&kinds::HISTORY]);
        }
        if log.last_duplicate.is_some() {
            add(Relevance::Delay, &[&kinds::DUPLICATE_WINDOW]);
            self.add(Relevance::Delay, &[&kinds::MESSAGE_IDS], None, None);
        }
    }

    fn add_for_consumer(&mut self, stream: &StreamView<'_>, log: &ConsumerLog, results: &Results) {
        let mut add = |relevance, kinds: &[&'static ChangeKind]| {
            self.add(relevance, kinds, Some(&stream.address()), Some(&log.key.name))
        };
        let config = &log.config;
        let deliveries = || log.deliveries_from(0).map(|(_, deliveries)| deliveries);
        if deliveries().any(|it| it.given_up_at.is_some()) {
            add(Relevance::Harm, &[&kinds::MAX_DELIVER]);
        }
        let open = deliveries().filter(|it| it.end.is_none() && it.given_up_at.is_none()).count();
        if open > 0 || deliveries().any(|it| it.count > 1) {
            let relevance = if results.count(Count::DoneTwice) > 0 {
                Relevance::Harm
            } else {
                Relevance::Delay
            };
            let wait = if config.backoff.is_empty() { &kinds::ACK_WAIT } else { &kinds::BACKOFF };
            add(relevance, &[wait, &kinds::MAX_DELIVER]);
        }
        if usize::try_from(config.max_ack_pending).is_ok_and(|most| most > 0 && open >= most) {
            add(Relevance::Delay, &[&kinds::MAX_ACK_PENDING]);
        }
        if deliveries().next().is_none()
            && stream.config().is_some_and(|it| it.retention == Retention::Interest)
        {
            add(Relevance::Delay, &[&kinds::INACTIVE_THRESHOLD]);
        }
        if !config.filter_subject.is_empty() || !config.filter_subjects.is_empty() {
            add(Relevance::Effect, &[&kinds::FILTER]);
        }
        if config.deliver_policy != DeliverPolicy::All {
            add(Relevance::Effect, &[&kinds::DELIVER_POLICY]);
        }
    }
}
