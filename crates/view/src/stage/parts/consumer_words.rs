//! Which consumers of a stream are shown, and what is said about them.

use std::sync::Arc;

use windtunnel_engine::nats::api::{AckPolicy, ConsumerInfo};
use windtunnel_engine::world::results::{Count, StreamKey};
use windtunnel_engine::world::{ConsumerView, ServedStream, StreamView};

use super::context::StageContext;
use crate::base::entity::Entity;
use crate::base::format::{count, grouped};
use crate::query::bucket::Watcher;

/// The `max_ack_pending` limit is shown once at most `1 / NEAR_LIMIT_DIVISOR` of it is left.
const NEAR_LIMIT_DIVISOR: u64 = 4;

/// Returns the consumers of a stream, without those that a mirror or source has replaced. After an outage, a
/// mirror or source creates a new consumer. The old one stays until it expires, and would look like a second
/// mirror.
pub(super) fn consumers_in_use<'a>(
    consumers: &'a [ConsumerView<'a>],
    stream: &StreamView<'_>,
) -> Vec<&'a ConsumerView<'a>> {
    // The names of the consumers of one mirror or source differ only in a random suffix.
    let owner_and_created = |consumer: &&ConsumerView<'a>| {
        let name: &'a str = consumer.name;
        let is_sourcing = consumer.serves().is_some();
        if !is_sourcing {
            return None;
        }
        let (owner, _) = name.split_once('-')?;
        Some((owner, consumer.best()?.consumer.created()))
    };
    let mut of_stream: Vec<_> = consumers
        .iter()
        .filter(|it| (it.jetstream, it.stream) == (stream.jetstream, stream.name))
        .collect();
    let sourcing_consumers: Vec<_> = of_stream.iter().filter_map(owner_and_created).collect();
    of_stream.retain(|consumer| {
        owner_and_created(consumer).is_none_or(|(owner, created)| {
            !sourcing_consumers.iter().any(|(other, later)| *other == owner && *later > created)
        })
    });
    of_stream
}

/// Returns whether a consumer is drawn as a bar in a folded region. The consumer of a watch, an ordered
/// reader, a mirror or a source is shown only as an arrow.
pub(super) fn has_bar(consumer: &ConsumerView<'_>) -> bool {
    consumer.config().is_some_and(|config| {
        let is_pulled = config.deliver_subject.is_empty() && config.ack_policy != AckPolicy::None;
        !config.sourcing && (config.is_durable() || is_pulled)
    })
}

/// Returns the entity of a consumer of a stream.
pub(super) fn entity(stream: &StreamView<'_>, consumer: &ConsumerView<'_>) -> Entity {
    Entity::Consumer {
        cluster: stream.cluster,
        stream: Arc::clone(stream.name),
        name: Arc::clone(consumer.name),
    }
}

/// Returns the name of a consumer. Those of watches, mirrors and sources are random, so they are described.
pub(super) fn name(cx: StageContext<'_>, consumer: &ConsumerView<'_>) -> String {
    let watcher =
        Watcher::from_consumer(cx.names, consumer).filter(|watcher| watcher.app.is_some());
    let watcher = watcher.map(|watcher| watcher.text(cx.names));
    let sourcing = || Some(sourcing_name(cx, consumer, consumer.serves()?));
    watcher.or_else(sourcing).unwrap_or_else(|| consumer.name.to_string())
}

/// Describes the consumer of a mirror or source: "feeds GLOBAL in analytics". It outlives a mirror that is
/// promoted or a source that is removed, until it expires.
fn sourcing_name(
    cx: StageContext<'_>,
    consumer: &ConsumerView<'_>,
    served: ServedStream<'_>,
) -> String {
    let topology = cx.names.world().topology();
    let is_used = cx.flows.iter().any(|flow| {
        flow.origin_cluster.map(|at| topology.jetstream_of(at))
            == Some(topology.jetstream_of(consumer.cluster))
            && *flow.source.name == **consumer.stream
            && *served.name == **flow.stream
    });
    format!("{} {served}", if is_used { "feeds" } else { "once fed" })
}

/// Returns what is wrong with a consumer, what it has done and what it has yet to do, the most important
/// first.
pub(super) fn progress(
    cx: StageContext<'_>,
    consumer: &ConsumerView<'_>,
    info: Option<&ConsumerInfo>,
) -> Vec<String> {
    let mut words = Vec::new();
    if consumer.leader().is_none() {
        words.push("no leader".to_owned());
    }
    let Some(info) = info else { return words };
    if consumer.serves().is_some() {
        return words;
    }
    if info.paused {
        words.push("paused".to_owned());
    }
    let pending = info.num_ack_pending;
    if pending > 0 {
        words.push(format!(
            "{} {} for an ack",
            grouped(pending),
            if pending == 1 { "waits" } else { "wait" }
        ));
        match u64::try_from(info.config.max_ack_pending) {
            Ok(limit @ 1..) if pending >= limit => words.push("at its limit".to_owned()),
            Ok(limit @ 1..) if limit - pending <= limit / NEAR_LIMIT_DIVISOR => {
                words.push(format!("limit {}", grouped(limit)));
            }
            _ => {}
        }
    }
    if info.num_pending > 0 {
        words.push(format!("{} not yet delivered", grouped(info.num_pending)));
    }
    let has_acks = info.config.ack_policy != AckPolicy::None;
    let replica = consumer.best().map(|best| best.consumer);
    let given_up =
        replica.map_or(0, |it| it.redelivered().filter(|(seq, _)| it.has_given_up(*seq)).count());
    // The ack floor moves only once the last ack is replicated, but the cells show it earlier.
    let floor = if pending == 0 { &info.delivered } else { &info.ack_floor };
    // The ack floor also passes messages that were given up or removed, so "done" would be wrong.
    let stream = StreamKey { jetstream: consumer.jetstream, name: Arc::clone(consumer.stream) };
    let harm = cx.names.world().harm_in(&stream);
    let has_gaps = [Count::RemovedUnread, Count::Undone, Count::GivenUp]
        .into_iter()
        .any(|count| harm.count_within(count, &(1..=floor.stream_seq)) > 0);
    if given_up > 0 {
        words.push(format!("{given_up} given up"));
    } else if has_acks && floor.consumer_seq > 0 && !has_gaps {
        words.push(format!("done up to #{}", floor.stream_seq));
    }
    if has_acks {
        words.extend(info.config.filters().map(|filter| format!("takes {filter}")));
    }
    if info.num_waiting > 0 && !cx.is_talk {
        words.push(format!("{} waiting", count(info.num_waiting, "pull")));
    }
    words
}

/// Returns ever shorter texts: all words joined, then all but the last, and so on.
pub(super) fn shortened(words: &[String]) -> impl Iterator<Item = String> {
    (1..=words.len()).rev().map(|kept| words[..kept].join(" · "))
}
