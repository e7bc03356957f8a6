//! Stories about messages, keys and chunks that a stream removes.

use std::sync::Arc;

use windtunnel_engine::client::Call;
use windtunnel_engine::client::kv::{OpKind, Operation};
use windtunnel_engine::nats::api::Retention;
use windtunnel_engine::server::{Note, Removal};
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::bucket::{BucketKind, Revision, SubjectKind};

use super::call::AppCall;
use super::template::{Template, tell};
use super::unanswered::written;
use super::words::Word;
use super::{Context, topic};

/// Returns the story of the removal of `count` messages, of which the first has the sequence `seq`.
pub(super) fn removed<'a>(
    cx: &Context<'a>,
    stream: &'a Arc<str>,
    seq: u64,
    count: u64,
    reason: Removal,
) -> Option<Template<'a>> {
    let subject = cx.subject(stream, seq);
    let view = cx.view(stream)?;
    let config = view.config()?;
    let name = cx.stream(stream);
    let key = Word::Name(subject);
    let what = if count == 1 { Word::Item(subject, seq) } else { Word::Some("", count) };
    let place = SubjectKind::of(subject);
    // The message stored in the same step.
    let newer = cx.step.server_note(|note| match note {
        Note::Stored { subject, .. } => Some(&**subject),
        _ => None,
    });
    match (reason, place) {
        (Removal::Age, _) if matches!(BucketKind::of_name(stream), Some(BucketKind::Bucket(_))) => {
            let known = Some(subject)
                .filter(|known| !known.is_empty())
                .or_else(|| written(cx, stream, seq));
            // The key lives on in its newest revision.
            if count == 1 && known.is_some_and(|key| has_newer(&view, key, seq)) {
                return None;
            }
            let expires =
                |key, ttl| match config.delete_marker_ttl().is_none() && is_watched(cx, stream) {
                    true => tell!(
                        topic::KEY_EXPIRES,
                        "No one has written {} for {}, so it expires. The watch is not told: this \
                 bucket stores no marker for that",
                        key,
                        ttl
                    ),
                    false => tell!(
                        topic::KEY_EXPIRES,
                        "No one has written {} for {}, so it expires",
                        key,
                        ttl
                    ),
                };
            let Some(old) = cx.message(stream, seq).map(Revision::of) else {
                // It had only this replica.
                let key = known.map_or(Word::Said("a key"), Word::Name);
                return match config.max_age() {
                    Some(ttl) if count == 1 => expires(key, Word::Wait(ttl)),
                    _ if count == 1 => tell!(topic::KEY_EXPIRES, "{} expires", key),
                    _ if config.delete_marker_ttl().is_none() && is_watched(cx, stream) => tell!(
                        topic::KEY_EXPIRES,
                        "{} values of {} expire. The watch is not told: this bucket stores no marker for that",
                        Word::Spelled(count),
                        name
                    ),
                    _ => tell!(
                        topic::KEY_EXPIRES,
                        "{} values of {} expire",
                        Word::Spelled(count),
                        name
                    ),
                };
            };
            let ttl = Word::Wait(old.expires(config)?.1);
            match old.operation {
                Operation::Put => expires(key, ttl),
                _ => tell!(topic::MARKER_REMOVED, "The marker of {} is removed after {}", key, ttl),
            }
        }
        (Removal::Age, _) => tell!(topic::TOO_OLD, "{} deletes {}: too old", name, what),
        (Removal::Rollup, Some(SubjectKind::Key { .. })) => match newer? {
            by if by == subject => {
                tell!(
                    topic::KEY_PURGED,
                    "{} is purged, and its old values are deleted: {}",
                    key,
                    what
                )
            }
            by => {
                tell!(
                    topic::PURGE_HITS_OTHERS,
                    "The purge of {} matches other keys as well, and deletes {}",
                    Word::Name(by),
                    what
                )
            }
        },
        // Every change removes the old value of a key, or an object's old description.
        (Removal::Limit, _) if newer.is_some_and(|newer| SubjectKind::of(newer).is_some()) => None,
        (Removal::Rollup, _) => None,
        (Removal::Limit, _) if newer == Some(subject) && config.max_msgs_per_subject > 0 => {
            let most = config.max_msgs_per_subject.unsigned_abs();
            match most {
                1 => tell!(
                    topic::REMOVED_BY_LIMIT,
                    "{} keeps only the newest message of {}, so it deletes {}",
                    name,
                    Word::Code(subject),
                    what
                ),
                _ => tell!(
                    topic::REMOVED_BY_LIMIT,
                    "{} keeps only the newest messages of {}, so it deletes {}",
                    name,
                    Word::Code(subject),
                    what
                ),
            }
        }
        (Removal::Limit, _) => {
            tell!(topic::REMOVED_BY_LIMIT, "{} is full, so it deletes {}, the oldest", name, what)
        }
        (Removal::Consumed, _) if config.retention == Retention::Interest => {
            let it = Word::Said(if count == 1 { "it" } else { "them" });
            tell!(
                topic::NO_INTEREST_LEFT,
                "No consumer needs {} any longer, so {} deletes {}",
                what,
                name,
                it
            )
        }
        (Removal::Consumed, _) => tell!(topic::CONSUMED, "{} deletes {}", name, what),
        (Removal::Purged, Some(SubjectKind::Chunk { .. })) => {
            let Call::Object(object) = &*AppCall::of(cx)?.outermost().op.call else { return None };
            let object = Word::Code(&object.name);
            tell!(topic::CHUNKS_REMOVED, "{} deletes the old chunks of {}", name, object)
        }
        (Removal::Deleted | Removal::Purged, _) => {
            let verb = Word::Said(if count == 1 { "is" } else { "are" });
            tell!(topic::MESSAGE_DELETED, "{} {} deleted from {}", what, verb, name)
        }
    }
}

/// Returns whether a bucket has a revision of a key after this one. The key may be given as its subject.
fn has_newer(bucket: &StreamView<'_>, key: &str, revision: u64) -> bool {
    let subject = match (SubjectKind::of(key), BucketKind::of_name(bucket.name)) {
        (None, Some(kind)) => format!("$KV.{}.{key}", kind.name()),
        _ => key.to_owned(),
    };
    let last = bucket.best().and_then(|best| best.stream.store().last_of(&subject));
    last.is_some_and(|last| last.seq > revision)
}

/// Returns whether a person or an app watches the bucket of this stream.
fn is_watched(cx: &Context<'_>, stream: &str) -> bool {
    let bucket = BucketKind::of_name(stream).map_or(stream, BucketKind::name);
    let mut ops = cx.names().world().clients().flat_map(|(.., client)| client.ops());
    ops.any(|(_, op)| {
        let watches =
            matches!(&*op.call, Call::Kv(call) if call.act == OpKind::Watch && call.bucket == bucket);
        watches && op.outcome.is_none()
    })
}
