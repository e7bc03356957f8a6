//! Stories about messages, keys and chunks that a stream removes.

use std::sync::Arc;

use windtunnel_diagnosis::is_watched;
use windtunnel_engine::client::Call;
use windtunnel_engine::jetstream::store::StoredId;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::Retention;
use windtunnel_engine::server::{Note, Removal, RemovedMessage};
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::{BucketKind, SubjectKind};
use windtunnel_engine::world::results::{RemovalCause, StreamKey};
use windtunnel_query::streams::stream_content::is_tombstone;

use super::call::AppCall;
use super::nouns::Noun;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};
use crate::note::shared_cause;

/// Returns the story of the removal of `count` messages.
pub(super) fn removed<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    count: u64,
    reason: Removal,
    messages: &[RemovedMessage],
) -> Option<Template<'a>> {
    let first = messages.first()?;
    let seq = first.id.seq;
    let view = cx.view(stream)?;
    let tracked = cx.world().tracked_as(&view.key(), first.id);
    let placement = tracked.and_then(|it| it.placement(&view.key(), first.id));
    let subject = placement.map_or_else(|| cx.subject(stream, seq), |it| &it.subject);
    let name = cx.stream(stream);
    // "order 3", or "four messages": several may differ in subject, and an empty one gives the plain noun.
    let what = if count == 1 { Word::Item(subject, seq) } else { Word::Some("", count) };
    let cause = match placement.and_then(|it| it.removal.as_deref()) {
        Some(recorded) if reason == Removal::Consumed => Some(recorded.cause),
        _ => shared_cause(reason, messages),
    };
    let just_stored = cx.step.server_note(|note| match note {
        Note::Stored { subject, .. } => Some(&**subject),
        _ => None,
    });
    let is_bucket = matches!(BucketKind::from_stream_name(stream), Some(BucketKind::Bucket(_)));
    let topic = match (reason, SubjectKind::parse(subject)) {
        (Removal::Age, _) if is_bucket && count == 1 => {
            return expired_key(cx, stream, subject, first);
        }
        (Removal::Age, _) if is_bucket => Topic::KeyExpires,
        (Removal::Age, _) => Topic::TooOld,
        (Removal::Rollup, Some(SubjectKind::Key { .. })) => {
            let key = Word::Name(just_stored?);
            if just_stored == Some(subject) {
                return tell!(Topic::KeyPurged, "Purging {} removes its earlier revisions", key);
            }
            return tell!(
                Topic::PurgeHitsOthers,
                "Purging {} also matches other keys and removes {}",
                key,
                what
            );
        }
        (Removal::Rollup, _) => return None,
        // Not worth a story: every change removes the old value of a key, or an object's old description.
        (Removal::Limit, _) if just_stored.and_then(SubjectKind::parse).is_some() => return None,
        (Removal::Limit, _) => Topic::RemovedByLimit,
        (Removal::Consumed, _)
            if let Some(app) = foreign_acker(cx.world(), &view.key(), first.id) =>
        {
            return tell!(
                Topic::ForeignAck,
                "{} removes {} by mistake: the ack from {} was meant for another region",
                name,
                what,
                Word::Who(app)
            );
        }
        (Removal::Consumed, _) if cause != Some(RemovalCause::Dequeued) => Topic::NoInterestLeft,
        // That a finished task leaves its queue needs no explanation.
        (Removal::Consumed, _) if Noun::from_subject(subject) == Noun::Task => {
            return tell!(Topic::Consumed, "{} removes {}", name, what);
        }
        (Removal::Consumed, _) => Topic::Dequeued,
        (Removal::Purged, Some(SubjectKind::Chunk { .. })) => {
            return purged_chunks(cx, name, subject);
        }
        (Removal::Deleted | Removal::Purged, _) => Topic::MessageDeleted,
    };
    match cause {
        Some(cause) => tell!(topic, "{} removes {} {}", name, what, Word::WhyRemoved(cause, count)),
        None => tell!(topic, "{} removes {}", name, what),
    }
}

/// Returns the story of a single revision that expires.
fn expired_key<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    subject: &'a str,
    message: &RemovedMessage,
) -> Option<Template<'a>> {
    let view = cx.view(stream)?;
    let seq = message.id.seq;
    let key = Word::Name(subject);
    let why = Word::WhyRemoved(RemovalCause::Limit(message.limit?), 1);
    let newest = view.best()?.stream.store().last_of(subject);
    // The key lives on in its newest revision.
    if newest.is_some_and(|it| it.seq > seq) {
        return None;
    }
    if message.is_marker || cx.message(stream, seq).is_some_and(|it| is_tombstone(it)) {
        return tell!(Topic::MarkerRemoved, "The marker for {} is removed {}", key, why);
    }
    if newest.is_some() {
        return tell!(
            Topic::KeyExpires,
            "The latest value of {} expires {}. An older revision is current again",
            key,
            why
        );
    }
    if view.config()?.delete_marker_ttl().is_none() && is_watched(cx.world(), &view) {
        return tell!(
            Topic::KeyExpires,
            "The key {} expires {}. Without a marker, watchers are not notified",
            key,
            why
        );
    }
    tell!(Topic::KeyExpires, "The key {} expires {}", key, why)
}

/// Returns the story of the chunks that a put or a delete purges from an object store.
fn purged_chunks<'a>(cx: &Context<'a>, store: Word<'a>, subject: &str) -> Option<Template<'a>> {
    let app_call = AppCall::from_cause(cx)?.outermost();
    let Call::Object(object) = &*app_call.op.call else { return None };
    let object = Word::Code(&object.name);
    if app_call.has_uploaded_to(subject) {
        return tell!(
            Topic::ChunksRemoved,
            "{} removes the chunks left by the failed upload of {}",
            store,
            object
        );
    }
    tell!(Topic::ChunksRemoved, "{} removes the old chunks of {}", store, object)
}

/// Returns the story of an ack that removes nothing from a stream with interest retention, because another
/// consumer has yet to deliver the message.
pub(super) fn kept_for_other<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    consumer: &'a str,
    seq: u64,
) -> Option<Template<'a>> {
    if cx.view(stream)?.config()?.retention != Retention::Interest {
        return None;
    }
    let subject = &cx.message(stream, seq)?.subject;
    let consumers = cx.world().consumers_of(cx.cluster(), stream);
    let other = consumers.iter().filter(|it| it.serves().is_none()).find(|it| {
        it.best()
            .is_some_and(|best| best.consumer.matches(subject) && !best.consumer.has_passed(seq))
    })?;
    tell!(
        Topic::KeptForOther,
        "{} is done with {}, but {} keeps it for {}",
        Word::Code(consumer),
        Word::Item(subject, seq),
        cx.stream(stream),
        Word::Code(other.name)
    )
}

/// Returns the application whose ack for a consumer in another domain has also counted for a message here.
pub(super) fn foreign_acker(world: &World, stream: &StreamKey, id: StoredId) -> Option<ProcId> {
    let logs = world.consumer_logs(stream);
    let mut acks = logs.into_iter().filter_map(|log| log.deliveries(id)?.end);
    acks.find(|ack| ack.meant_for.is_some())?.by
}
