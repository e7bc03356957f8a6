//! The attributes of streams, and of their messages and consumers.

use windtunnel_engine::jetstream::raft::RaftRole;
use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::nats::api::{
    self, ConsumerConfig, ConsumerInfo, StreamConfig, StreamSource, limit,
};
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{SourcingView, StreamView};
use windtunnel_settings::stream::{DISCARD, RETENTION, STORAGE};

use super::super::lookup::{self, Lookup};
use super::super::selector::{MessagePosition, Selector};
use super::attribute::{Attribute, Meaning, count, exists, flag, number, one_of, span, text};

pub(super) const STREAM: &[Attribute] = &[
    exists(|it| Some(it.stream().is_some())),
    count("messages", |it| Some(it.messages()?.state().messages)),
    count("bytes", |it| Some(it.messages()?.state().bytes)),
    count("first", |it| Some(it.messages()?.state().first_seq)),
    count("last", |it| Some(it.messages()?.state().last_seq)),
    count("subjects", |it| Some(it.messages()?.state().num_subjects)),
    count("deleted", |it| Some(it.messages()?.state().num_deleted)),
    count("consumers", |it| {
        let view = hosted_stream(it)?;
        let consumers = it.world.consumers_of(view.cluster, view.name);
        Some(consumers.iter().filter(|consumer| !consumer.is_hidden()).count() as u64)
    }),
    text("leader", |it| Some(it.server_name(hosted_stream(it)?.leader()?)))
        .with_meaning(Meaning::Server),
    text("elected", |it| {
        let replicas = hosted_stream(it)?.replicas;
        let mut running = replicas.iter().filter(|copy| copy.state != ProcState::Down);
        let winner =
            running.find(|copy| copy.raft.is_some_and(|raft| raft.role() == RaftRole::Leader));
        Some(it.server_name(winner?.server))
    })
    .with_meaning(Meaning::Server),
    text("cluster", |it| Some(lookup::cluster(it.world, hosted_stream(it)?.cluster))),
    number("replicas", |it| Some(hosted_stream(it)?.replicas.len() as u64)),
    number("complete", |it| {
        let view = it.stream()?;
        let last_seq = view.best()?.stream.store().state().last_seq;
        let running = view.replicas.iter().filter(|copy| copy.state != ProcState::Down);
        Some(running.filter(|copy| copy.stream.store().last_seq() == last_seq).count() as u64)
    }),
    number("offline", |it| {
        let view = hosted_stream(it)?;
        Some(view.replicas.iter().filter(|copy| copy.state == ProcState::Down).count() as u64)
    }),
    number("follows", |it| {
        Some(sourcings(it)?.iter().filter(|view| view.consumer().is_some()).count() as u64)
    }),
    number("lag", |it| Some(sourcings(it)?.iter().map(|view| view.sourcing.lag()).sum())),
    number("behind", |it| Some(sourcings(it)?.iter().map(|view| view.behind).sum())),
    span("silent", |it| sourcings(it)?.iter().filter_map(|view| view.silent_for(it.world)).max()),
    span("outage", |it| Some(it.world.longest_outage(&hosted_stream(it)?.key()))),
    flag("takes", |it| {
        let subjects = &config(it)?.subjects;
        Some(subjects.iter().any(|listened| subject::is_subset(it.argument, listened)))
    })
    .with_argument("SUBJECT"),
    flag("copies", |it| {
        Some(origins(config(it)?).any(|origin| covers(origin.filters(), it.argument)))
    })
    .with_argument("SUBJECT"),
    flag("mirrors", |it| has_wanted_origin(it, config(it)?.mirror.iter()))
        .with_argument("CLUSTER/STREAM"),
    flag("sources", |it| has_wanted_origin(it, config(it)?.sources.iter()))
        .with_argument("CLUSTER/STREAM"),
    text("filter", |it| {
        let origin = named_origin(it)?;
        let transform = origin.subject_transforms.first();
        unless_empty(transform.map_or(&origin.filter_subject, |transform| &transform.src))
    })
    .with_argument("ORIGIN"),
    text("transform", |it| unless_empty(&named_origin(it)?.subject_transforms.first()?.dest))
        .with_argument("ORIGIN"),
    one_of("retention", RETENTION.value_type.words(), |it| Some(config(it)?.retention.to_string())),
    one_of("discard", DISCARD.value_type.words(), |it| {
        Some(if config(it)?.discard == api::Discard::New { "new" } else { "old" }.to_owned())
    }),
    number("num-replicas", |it| Some(config(it)?.num_replicas.max(1) as u64)),
    number("max-messages", |it| limit(config(it)?.max_msgs)),
    number("max-bytes", |it| limit(config(it)?.max_bytes)),
    number("max-per-subject", |it| limit(config(it)?.max_msgs_per_subject)),
    span("max-age", |it| limit(config(it)?.max_age).map(Span)),
    span("duplicate-window", |it| limit(config(it)?.duplicate_window).map(Span)),
    span("marker-ttl", |it| limit(config(it)?.subject_delete_marker_ttl).map(Span)),
    one_of("storage", STORAGE.value_type.words(), |it| {
        Some(if config(it)?.storage == api::Storage::Memory { "memory" } else { "file" }.to_owned())
    }),
];

pub(super) const MESSAGE: &[Attribute] = &[
    exists(|it| Some(message(it).is_some())),
    text("subject", |it| Some(message(it)?.subject.to_string())),
    text("text", |it| Some(String::from_utf8_lossy(&message(it)?.payload).into_owned())),
    count("sequence", |it| Some(message(it)?.seq)),
];

pub(super) const CONSUMER: &[Attribute] = &[
    exists(|it| Some(it.consumer().is_some())),
    flag("durable", |it| Some(!consumer_config(it)?.durable_name.is_empty())),
    count("pending", |it| Some(consumer_info(it)?.num_pending)),
    count("ack-pending", |it| Some(consumer_info(it)?.num_ack_pending)),
    count("redelivered", |it| Some(consumer_info(it)?.num_redelivered)),
    number("waiting", |it| Some(consumer_info(it)?.num_waiting)),
    count("delivered", |it| Some(consumer_info(it)?.delivered.stream_seq)),
    count("deliveries", |it| Some(consumer_info(it)?.delivered.consumer_seq)),
    count("floor", |it| Some(consumer_info(it)?.ack_floor.stream_seq)),
    text("leader", |it| Some(it.server_name(it.consumer()?.leader()?)))
        .with_meaning(Meaning::Server),
    flag("takes", |it| Some(covers(consumer_config(it)?.filters(), it.argument)))
        .with_argument("SUBJECT"),
    text("filter", |it| consumer_config(it)?.filters().next().map(str::to_owned)),
    text("deliver-policy", |it| {
        let json = serde_json::to_value(consumer_config(it)?.deliver_policy).ok()?;
        json.as_str().map(str::to_owned)
    }),
    text("ack", |it| Some(consumer_config(it)?.ack_policy.to_string())),
    span("ack-wait", |it| limit(consumer_config(it)?.ack_wait).map(Span)),
    number("max-deliver", |it| limit(consumer_config(it)?.max_deliver)),
    number("max-ack-pending", |it| limit(consumer_config(it)?.max_ack_pending)),
];

/// Returns the stream if a server has a replica of it. Until then, it only exists.
fn hosted_stream(it: Lookup<'_>) -> Option<StreamView<'_>> {
    it.stream().filter(|view| view.best().is_some())
}

fn config(it: Lookup<'_>) -> Option<&StreamConfig> {
    Some(hosted_stream(it)?.config()?)
}

/// Returns the mirror and the sources of a stream, as its leader runs them; nothing if it has none.
fn sourcings(it: Lookup<'_>) -> Option<Vec<SourcingView<'_>>> {
    let view = hosted_stream(it)?;
    let mut sourcings = it.world.sourcings();
    sourcings.retain(|sourcing| {
        (sourcing.cluster, sourcing.stream) == (view.cluster, view.name)
            && Some(sourcing.server) == view.leader()
    });
    if sourcings.is_empty() { None } else { Some(sourcings) }
}

fn origins(config: &StreamConfig) -> impl Iterator<Item = &StreamSource> {
    config.mirror.iter().chain(&config.sources)
}

/// Returns the mirror or source whose stream the argument names.
fn named_origin(it: Lookup<'_>) -> Option<&StreamSource> {
    origins(config(it)?).find(|origin| origin.name == it.argument)
}

/// Returns whether the argument is `CLUSTER/STREAM` of one of these origins.
fn has_wanted_origin<'a>(
    it: Lookup<'_>,
    mut origins: impl Iterator<Item = &'a StreamSource>,
) -> Option<bool> {
    let home = it.stream()?.cluster;
    Some(origins.any(|origin| {
        let Some(cluster) = it.world.origin_cluster(home, origin) else { return false };
        format!("{}/{}", lookup::cluster(it.world, cluster), origin.name) == it.argument
    }))
}

fn message(it: Lookup<'_>) -> Option<&StoredMessage> {
    let Selector::Message(.., place) = it.thing else { return None };
    let store = it.messages()?;
    let sequence = match place {
        MessagePosition::First => store.first_seq(),
        MessagePosition::Last => store.last_seq(),
        MessagePosition::Sequence(sequence) => *sequence,
        MessagePosition::Any => return None,
    };
    Some(store.get(sequence)?)
}

fn consumer_info(it: Lookup<'_>) -> Option<ConsumerInfo> {
    let Selector::Consumer(cluster, stream, name) = it.thing else { return None };
    it.world.consumer_info(it.world.cluster_id(cluster)?, stream, name)
}

/// Returns the configuration of a consumer, as long as it has an info too.
fn consumer_config(it: Lookup<'_>) -> Option<&ConsumerConfig> {
    consumer_info(it)?;
    Some(it.consumer()?.config()?)
}

fn unless_empty(text: &str) -> Option<String> {
    if text.is_empty() { None } else { Some(text.to_owned()) }
}

/// Returns whether the filters let all subjects of `wanted` through. Without filters, all pass.
fn covers<'a>(filters: impl Iterator<Item = &'a str>, wanted: &str) -> bool {
    let mut filters = filters.filter(|filter| !filter.is_empty()).peekable();
    filters.peek().is_none() || filters.any(|filter| subject::is_subset(wanted, filter))
}
