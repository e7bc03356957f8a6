//! Describes why a stream still has a message and what will remove it.

use std::sync::Arc;

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::object::ObjectInfo;
use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::jetstream::stream::Stream;
use windtunnel_engine::nats::api::{AckPolicy, Discard, Limit, Retention};
use windtunnel_engine::world::bucket::{BucketKind, Revision, SubjectKind};
use windtunnel_engine::world::results::DETAILED_MESSAGES;
use windtunnel_engine::world::{StreamView, World};
use windtunnel_text::{count, list};

use super::copied_removals::describe_copy;
use crate::cause::message::Marker;
use crate::cause::removal::{self, limit_name};
use crate::explanation::{Tense, rounded_span};

/// Returns the sentences about why a stream still has a message, and what will remove it.
pub fn describe_storage(
    world: &World,
    view: &StreamView<'_>,
    message: &Arc<StoredMessage>,
) -> String {
    let Some(best) = view.best() else { return String::new() };
    let config = best.stream.config();
    let retention = config.retention;
    let key = view.key();
    let placement =
        world.tracked_as(&key, message.id()).and_then(|it| it.placement(&key, message.id()));
    let is_copy = placement.is_some_and(|it| it.is_copy());
    let mut sentences = vec![match retention {
        Retention::Limits => describe_role(view, message, is_copy),
        Retention::Interest | Retention::WorkQueue => {
            describe_retention(world, view, message, retention)
        }
    }];
    if is_copy {
        sentences.push(describe_copy(config.allow_rollup_hdrs).to_owned());
    }
    let limits = best.stream.limits_of(message);
    for &limit in &limits {
        let name = limit_name(limit);
        sentences.push(match limit {
            Limit::Age(span) | Limit::Ttl(span) => {
                format!(
                    "It expires in {} because of the {name}.",
                    rounded_span((message.at + span).since(world.now()))
                )
            }
            Limit::Messages(_) | Limit::Bytes(_) | Limit::MessagesPerSubject(_) => {
                format!("Newer messages can push it out under the {name}.")
            }
        });
    }
    let expires = limits.iter().any(|it| matches!(it, Limit::Age(_) | Limit::Ttl(_)));
    if !config.allow_msg_ttl && message.header("Nats-TTL").is_some() {
        sentences.push("Its `Nats-TTL` has no effect because `allow_msg_ttl` is off.".to_owned());
    } else if !expires && world.stream_log(&key).is_some_and(|log| log.has_had_ttl) {
        sentences.push(
            "It does not expire. A message does not inherit the TTL of an earlier one.".to_owned(),
        );
    } else if limits.is_empty() && retention == Retention::Limits {
        sentences.push("No current limit removes it.".to_owned());
    }
    sentences.join(" ")
}

/// Returns whether a message is the meta message of a deleted object.
pub(crate) fn is_deleted_object(message: &StoredMessage) -> bool {
    matches!(SubjectKind::parse(&message.subject), Some(SubjectKind::Meta { .. }))
        && ObjectInfo::read(&message.payload, Dialect::Python).is_ok_and(|info| info.deleted)
}

/// Returns why a stream with limits retention has a message.
fn describe_role(view: &StreamView<'_>, message: &Arc<StoredMessage>, is_copy: bool) -> String {
    let store = view.best().map(|best| best.stream.store());
    let is_last =
        store.and_then(|it| it.last_of(&message.subject)).is_some_and(|it| it.seq == message.seq);
    let allows_rollups = view.config().is_some_and(|it| it.allow_rollup_hdrs);
    // A purge of a key is a rollup.
    let purge = if allows_rollups { " Purging the key removes it." } else { "" };
    let text = match (SubjectKind::parse(&message.subject), Marker::from_message(message)) {
        (Some(SubjectKind::Key { .. }), _) if !is_last => {
            &format!("It is an earlier revision of its key.{purge}")
        }
        (Some(SubjectKind::Key { .. }), None) => {
            &format!("It is the current value of its key.{purge}")
        }
        (Some(SubjectKind::Key { .. }), Some(marker)) if is_copy => {
            &format!("It marks its key as {}.", marker.state())
        }
        (Some(SubjectKind::Key { .. }), Some(marker)) => &format!(
            "It marks its key as {} and counts as a value in the bucket. `nats kv compact` can remove it.",
            marker.state()
        ),
        (Some(SubjectKind::Meta { .. }), _) if is_deleted_object(message) && is_copy => {
            "It describes a deleted object. The purge of its chunks in the origin is not copied."
        }
        (Some(SubjectKind::Meta { .. }), _) if is_deleted_object(message) => {
            "It describes a deleted object. A delete purges the chunks but keeps this message so that \
             watchers see the deletion."
        }
        (Some(SubjectKind::Meta { .. }), _) if is_copy => "It describes an object.",
        (Some(SubjectKind::Chunk { .. }), _) if is_copy => "It is a chunk of an upload.",
        (Some(SubjectKind::Meta { .. }), _) => {
            "It describes an object. Putting or deleting an object of that name replaces this message and \
             purges the chunks."
        }
        (Some(SubjectKind::Chunk { .. }), _) => {
            "It is a chunk of an upload. If it belongs to an object, it is purged when that object is \
             replaced or deleted."
        }
        (None, _) => "With `retention: limits`, it stays after it is delivered and acknowledged.",
    };
    text.to_owned()
}

/// Returns for whom a stream with interest or work queue retention keeps a message.
fn describe_retention(
    world: &World,
    view: &StreamView<'_>,
    message: &StoredMessage,
    retention: Retention,
) -> String {
    let hosted = view.best().and_then(|best| world.server(best.server)?.stream(view.name));
    let Some(hosted) = hosted else { return String::new() };
    let names: Vec<&str> = hosted.needed_by(message).map(|name| &**name).collect();
    let kind =
        if retention == Retention::WorkQueue { "The work queue" } else { "Interest retention" };
    let has_consumer = hosted.consumers.values().any(|it| it.consumer.matches(&message.subject));
    let has_reader_without_acks =
        names.iter().filter_map(|name| hosted.consumers.get(*name)).any(|it| {
            matches!(it.consumer.config().ack_policy, AckPolicy::None | AckPolicy::FlowControl)
        });
    match names.as_slice() {
        [] if retention == Retention::WorkQueue && !has_consumer => {
            "No consumer matches its subject. The work queue keeps it until a consumer delivers it and \
             receives an ack."
                .to_owned()
        }
        [] if has_consumer => {
            "No consumer needs it.".to_owned()
        }
        [] => "No consumer matches its subject, so no ack will remove it.".to_owned(),
        [name] if has_reader_without_acks => format!("{kind} keeps it for the consumer {name}."),
        names if has_reader_without_acks => format!("{kind} keeps it for the consumers {}.", list(names)),
        [name] => format!("{kind} keeps it until the consumer {name} receives an ack for it."),
        names => format!(
            "{kind} keeps it until each of the consumers {} receives an ack for it.",
            list(names)
        ),
    }
}

/// Returns the sentences about what removes the messages of a stream, and what has so far.
pub fn describe_stream(world: &World, view: &StreamView<'_>) -> String {
    let Some(best) = view.best() else { return String::new() };
    let config = best.stream.config();
    let mut sentences = Vec::from_iter(describe_contents(best.stream));
    if config.discard == Discard::New && (config.max_msgs > 0 || config.max_bytes > 0) {
        sentences.push("When the stream is full, it rejects new messages.".to_owned());
    }
    let is_copy = config.mirror.is_some() || !config.sources.is_empty();
    if let Some(republish) = &config.republish {
        sentences.push(format!(
            "It republishes messages to `{}` only after storing them.",
            republish.dest
        ));
    } else if is_copy && BucketKind::from_config(config).is_none() {
        sentences
            .push("Copied messages reach its consumers but not core NATS subscribers.".to_owned());
    }
    let removed = world.stream_log(&view.key()).into_iter().flat_map(|log| &log.removed);
    for (cause, number) in removed {
        let verb = if *number == 1 { "was" } else { "were" };
        let why = removal::reason(*cause, *number, Tense::Past);
        sentences.push(format!("{} {verb} removed {why}.", count(*number, "message")));
    }
    sentences.join(" ")
}

/// Describes what a stream keeps that a user may expect to be gone.
fn describe_contents(stream: &Stream) -> Option<String> {
    let store = stream.store();
    let mut latest = store.iter_back_from(u64::MAX).take(DETAILED_MESSAGES);
    let text = match (BucketKind::from_config(stream.config()), stream.config().retention) {
        (Some(BucketKind::Bucket(_)), _) => {
            let markers =
                latest.filter(|it| Revision::from_message(it).operation != Operation::Put);
            let markers = markers.count() as u64;
            if markers == 0 {
                return None;
            }
            let at_least = if store.len() > DETAILED_MESSAGES as u64 { "at least " } else { "" };
            &format!(
                "It contains {}, including {at_least}{}. Deleting or purging a key leaves a marker, \
                 which counts as a value.",
                count(store.len(), "message"),
                count(markers, "marker")
            )
        }
        (Some(BucketKind::Store(_)), _) if latest.any(|it| is_deleted_object(it)) => {
            "A deleted object leaves one message so that watchers see the deletion."
        }
        (Some(BucketKind::Store(_)), _) => return None,
        (None, Retention::Limits) => "With `retention: limits`, an ack removes nothing.",
        (None, Retention::Interest) => {
            "With `retention: interest`, a message is removed once no consumer needs it."
        }
        (None, Retention::WorkQueue) => {
            "With `retention: workqueue`, a message is removed once its consumer is done with it."
        }
    };
    Some(text.to_owned())
}
