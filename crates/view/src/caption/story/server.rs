//! Stories about streams: their replicas and leaders, and the messages they store, reject and remove.

use std::sync::Arc;

use crate::query::bucket::Loss;
use crate::query::stream_content::newest;
use windtunnel_engine::client::kv::{OpKind, Operation};
use windtunnel_engine::client::object::ObjectInfo;
use windtunnel_engine::client::{Call, Dialect};
use windtunnel_engine::jetstream::raft;
use windtunnel_engine::kernel::EventKind;
use windtunnel_engine::nats::api::Retention;
use windtunnel_engine::server::{META, Note, Removal};
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::bucket::{BucketKind, Revision, SubjectKind};

use super::call::{AppCall, is_routine};
use super::election::{elects, stream_of};
use super::nouns::is_chunk;
use super::unanswered::written;
use super::words::Word;
use super::{
    Context, Template, consumer, divergence, duplicate, reconfigured, stored_twice, template,
    unanswered, warning,
};

pub(super) fn of_note<'a>(cx: &Context<'a>, note: &'a Note) -> Option<Template<'a>> {
    let me = Word::Me;
    match note {
        Note::Consumer { stream, consumer, what } => consumer::consumer(cx, stream, consumer, what),
        Note::Sourcing { stream, origin, kind, what } => {
            consumer::sourcing(cx, stream, origin, *kind, what)
        }
        Note::Elected { group, .. } => stream_of(cx, group)
            .and_then(|stream| divergence::origin_returns(cx, stream))
            .or_else(|| elects(cx, note)),
        Note::Campaigned { .. }
        | Note::Voted { .. }
        | Note::LostLeadership { .. }
        | Note::QuorumLost { .. } => elects(cx, note),
        Note::StreamCreated { stream } if is_only_copy(cx, stream) => {
            template(72, "ready|{} is ready", &[cx.stream(stream)])
        }
        Note::StreamUpdated { stream } if is_at_leader(cx, stream) => {
            reconfigured::stream(cx, stream)
        }
        Note::Orphaned { .. } => warning(97, "stream lost", &[]),
        Note::MembersChanged { group, members } if **group == *META => {
            cx.names().world().server(cx.event.place)?.meta().filter(|meta| meta.is_leader())?;
            let counts = [members.len(), members.len() / 2 + 1].map(|n| Word::Spelled(n as u64));
            template(
                76,
                "meta group|The meta group has {} servers now, so a majority is {}",
                &counts,
            )
        }
        Note::MembersChanged { group, members } => {
            let stream = stream_of(cx, group).filter(|stream| is_at_leader(cx, stream))?;
            let words =
                [cx.stream(stream), Word::Spelled(members.len() as u64), Word::All(members)];
            match members.len() {
                1 => template(79, "replicas|{} has only {} replica now, on {}", &words),
                _ => template(79, "replicas|{} has {} replicas now, on {}", &words),
            }
        }
        Note::SnapshotInstalled { group, .. } => {
            let words = [me, cx.stream(stream_of(cx, group)?)];
            template(58, "{} catches up|{} catches up: it gets a snapshot of {}", &words)
        }
        Note::JetStreamStopped { clients: 0 } => template(
            88,
            "JetStream stops|{} stops its JetStream, and has no clients to wait for",
            &[me],
        ),
        Note::JetStreamStopped { .. } => {
            template(88, "JetStream stops|{} stops its JetStream, and warns its clients", &[me])
        }
        Note::Traced { .. } => template(50, "traced at {}", &[]),
        // The last server that had it.
        Note::StreamDeleted { stream, .. } if cx.view(stream).is_none() => {
            template(72, "deleted|{} is deleted", &[Word::Code(stream)])
        }
        // Repeated actions of an application.
        Note::Proposed { .. } | Note::Appended { .. } if is_routine(cx, None) => None,
        Note::Committed { .. } | Note::Stored { .. } if is_routine(cx, Some(true)) => None,
        Note::Rejected { .. } if is_routine(cx, Some(false)) => None,
        Note::Proposed { group, .. } => {
            let subject = copied(cx)?;
            let what = Word::The(subject);
            if cx.names().world().topology().clusters.len() > 1 {
                let words = [cx.stream(stream_of(cx, group)?), what];
                return template(
                    74,
                    "stored|{} takes {}, and copies it to its other servers",
                    &words,
                );
            }
            template(34, "copies|{} copies {} to {}", &[me, what, Word::Receivers])
        }
        Note::Appended { .. } => {
            let (subject, is_old) = arrived(cx)?;
            let words = [me, Word::The(subject)];
            match is_old {
                true => template(58, "{} catches up|{} catches up with the others", &words),
                false => template(14, "{} has a copy|{} has a copy of {}", &words),
            }
        }
        Note::Committed { .. } => {
            let (stream, seq) = cx.step.server_note(|note| match note {
                Note::Stored { stream, seq, .. } => Some((stream, *seq)),
                _ => None,
            })?;
            is_stored(cx, stream, seq)
        }
        Note::Stored { stream, seq, .. } if is_only_copy(cx, stream) => is_stored(cx, stream, *seq),
        Note::Duplicate { stream, seq } => {
            let text =
                "duplicate|{} has this message already: it is message {}. It is not stored again";
            template(86, text, &[cx.stream(stream), Word::Number(*seq)])
        }
        Note::Unwanted { stream, .. } => {
            let text = "not kept|No consumer wants the message, so {} does not keep it";
            template(88, text, &[cx.stream(stream)])
        }
        Note::Rejected { stream, description, .. } => match Loss::of(cx.names(), cx.event) {
            Some(loss) => lost(cx, stream, &loss),
            None => {
                let words = [cx.stream(stream), Word::Code(description)];
                warning(86, "rejected|{} rejects the message: {}", &words)
            }
        },
        Note::Removed { stream, first_seq, count, reason, .. } if is_at_leader(cx, stream) => {
            removed(cx, stream, *first_seq, *count, *reason)
        }
        _ => None,
    }
}

/// Returns the story of a stored message.
fn is_stored<'a>(cx: &Context<'a>, stream: &'a Arc<str>, seq: u64) -> Option<Template<'a>> {
    let message = cx.message(stream, seq)?;
    if let Some(story) = divergence::stored(cx, stream, &message.subject, seq) {
        return Some(story);
    }
    let copies = cx.view(stream)?.replicas.len() as u64;
    let of = cx.stream(stream);
    let revision = Word::Number(seq);
    let majority = [Word::Spelled(copies / 2 + 1), Word::Spelled(copies)];
    let [most, all] = majority;
    // If there are several clusters, it is enough that the stream takes it.
    let is_alone = cx.names().world().topology().clusters.len() == 1;
    let by_majority = if is_alone { 72 } else { 30 };
    match SubjectKind::of(&message.subject) {
        Some(SubjectKind::Key { .. }) if Revision::of(message).reason().is_some() => {
            let text = "expired|{} has expired, and {} stores a marker in its place";
            template(86, text, &[Word::Name(&message.subject), of])
        }
        Some(SubjectKind::Key { .. }) if copies == 1 => {
            template(68, "stored|{} stores the change as revision {}", &[of, revision])
        }
        Some(SubjectKind::Key { .. }) => {
            let text = "stored|{} of {} servers have the change, so it is stored as revision {}";
            template(by_majority, text, &[most, all, revision])
        }
        Some(SubjectKind::Chunk { .. }) => {
            let view = cx.view(stream)?;
            let here = newest(view.best()?.stream).filter(|other| other.subject == message.subject);
            let app_call = AppCall::of(cx)?;
            let here = here.count() as u64;
            let (Call::Upload(upload), Call::Object(whole)) =
                (&*app_call.op.call, &*app_call.outermost().op.call)
            else {
                return None;
            };
            let all = app_call.op.upload_progress()?.1 - u64::from(upload.then.is_some());
            let words = [Word::Code(&whole.name), Word::Number(here), Word::Number(all)];
            let weight = if here == all { 66 } else { 22 };
            template(weight, "chunks|{}: chunk {} of {} is stored", &words)
        }
        Some(SubjectKind::Meta { .. }) => {
            let object = Word::Name(&message.subject);
            match ObjectInfo::read(&message.payload, Dialect::Python).is_ok_and(|it| it.deleted) {
                true => template(84, "deleted|{} is deleted", &[object]),
                false => {
                    let text = "complete|The message that describes {} is stored as well, so the object \
                                is complete";
                    template(84, text, &[object])
                }
            }
        }
        None => {
            let twice = stored_twice::stored(cx, stream, &message.subject);
            if let Some(story) =
                twice.or_else(|| duplicate::stored(cx, stream, &message.subject, seq))
            {
                return Some(story);
            }
            let what = Word::The(&message.subject);
            if copies == 1 {
                return template(68, "stored|{} stores {} as message {}", &[of, what, revision]);
            }
            let text = "stored|{} of {} servers have {}, so it is stored: message {} of {}";
            let stored = || template(by_majority, text, &[most, all, what, revision, of]);
            unanswered::stored_after_all(cx, of, message).or_else(stored)
        }
    }
}

/// Returns the story of an update that was rejected because another client changed the key first.
fn lost<'a>(cx: &Context<'a>, stream: &str, loss: &Loss) -> Option<Template<'a>> {
    let late = Word::Who(loss.by);
    let found = loss.found.unwrap_or(0);
    // The subject in the trace lives as long as the world.
    let key = Word::Name(rejected(cx)?);
    let [now, last] = [Word::Number(found), Word::Number(loss.expected)];
    match (unanswered::writer(cx, stream, found), loss.expected) {
        (None, 0) => {
            warning(88, "too late|{} already exists, so {} cannot create it", &[key, late])
        }
        (Some(first), 0) => {
            let text = "too late|{} created {} first, so {} is too late";
            warning(88, text, &[Word::Who(first), key, late])
        }
        (Some(first), _) if first == loss.by => {
            let text = "too late|{} changed {} already: it is at revision {} now. So the update of revision \
                        {} is rejected";
            warning(90, text, &[late, key, now, last])
        }
        (Some(first), _) => {
            let text = "too late|{} changed {} first. It is at revision {} now, so {}'s update of revision \
                        {} is rejected";
            warning(90, text, &[Word::Who(first), key, now, late, last])
        }
        (None, _) => {
            let text = "too late|{} has changed, so {}'s update of revision {} is rejected";
            warning(90, text, &[key, late, last])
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

/// Returns whether a person watches the bucket of this stream.
fn is_watched(cx: &Context<'_>, stream: &str) -> bool {
    let bucket = BucketKind::of_name(stream).map_or(stream, BucketKind::name);
    let mut ops = cx.names().world().clients().flat_map(|(.., client)| client.ops());
    ops.any(|(_, op)| {
        let watches =
            matches!(&*op.call, Call::Kv(call) if call.act == OpKind::Watch && call.bucket == bucket);
        watches && !op.own && op.outcome.is_none()
    })
}

fn removed<'a>(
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
            let expires = match config.delete_marker_ttl().is_none() && is_watched(cx, stream) {
                true => {
                    "expired|No one has written {} for {}, so it expires. The watch is not told: this \
                     bucket stores no marker for that"
                }
                false => "expired|No one has written {} for {}, so it expires",
            };
            let Some(old) = cx.message(stream, seq).map(Revision::of) else {
                // It had only this replica.
                let key = known.map_or(Word::Said("a key"), Word::Name);
                return match config.max_age() {
                    Some(ttl) if count == 1 => template(86, expires, &[key, Word::Wait(ttl)]),
                    _ if count == 1 => template(86, "expired|{} expires", &[key]),
                    _ => template(
                        86,
                        "expired|{} values of {} expire",
                        &[Word::Spelled(count), name],
                    ),
                };
            };
            let words = [key, Word::Wait(old.expires(config)?.1)];
            match old.operation {
                Operation::Put => template(86, expires, &words),
                _ => template(64, "marker removed|The marker of {} is removed after {}", &words),
            }
        }
        (Removal::Age, _) => template(78, "too old|{} deletes {}: too old", &[name, what]),
        (Removal::Rollup, Some(SubjectKind::Key { .. })) => match newer? {
            by if by == subject => {
                let text = "purged|{} is purged, and its old values are deleted: {}";
                template(84, text, &[key, what])
            }
            by => {
                let text = "deleted|The purge of {} matches other keys as well, and deletes {}";
                warning(90, text, &[Word::Name(by), what])
            }
        },
        // Every change removes the old value of a key, or an object's old description.
        (Removal::Limit, _) if newer.is_some_and(|newer| SubjectKind::of(newer).is_some()) => None,
        (Removal::Rollup, _) => None,
        (Removal::Limit, _) if newer == Some(subject) && config.max_msgs_per_subject > 0 => {
            let most = config.max_msgs_per_subject.unsigned_abs();
            let text = match most {
                1 => "removed|{} keeps only the newest message of {}, so it deletes {}",
                _ => "removed|{} keeps only the newest messages of {}, so it deletes {}",
            };
            template(84, text, &[name, Word::Code(subject), what])
        }
        (Removal::Limit, _) => {
            template(84, "removed|{} is full, so it deletes {}, the oldest", &[name, what])
        }
        (Removal::Consumed, _) if config.retention == Retention::Interest => {
            let text = "removed|No consumer needs {} any longer, so {} deletes {}";
            let it = Word::Said(if count == 1 { "it" } else { "them" });
            template(78, text, &[what, name, it])
        }
        (Removal::Consumed, _) => template(70, "removed|{} deletes {}", &[name, what]),
        (Removal::Purged, Some(SubjectKind::Chunk { .. })) => {
            let Call::Object(object) = &*AppCall::of(cx)?.outermost().op.call else { return None };
            let object = Word::Code(&object.name);
            template(83, "removed|{} deletes the old chunks of {}", &[name, object])
        }
        (Removal::Deleted | Removal::Purged, _) => {
            let verb = Word::Said(if count == 1 { "is" } else { "are" });
            template(83, "deleted|{} {} deleted from {}", &[what, verb, name])
        }
    }
}

/// Returns the subject of the rejected message.
fn rejected<'a>(cx: &Context<'a>) -> Option<&'a str> {
    crate::query::causes::causes(cx.names(), cx.event.id).find_map(|cause| match &cause.kind {
        EventKind::Sent { frame, .. } => Some(&*frame.message()?.subject),
        _ => None,
    })
}

/// Returns the subject of the message that a leader copies to the others in this step. Chunks are left
/// out: only the progress of an upload is told.
fn copied<'a>(cx: &Context<'a>) -> Option<&'a str> {
    let subject = cx.step.events().find_map(|event| match &event.kind {
        EventKind::Sent { frame, .. } => frame.copied_subject(),
        _ => None,
    });
    subject.filter(|subject| !is_chunk(subject))
}

/// Returns the subject of the message that a follower receives in this step, and whether it was committed
/// before.
fn arrived<'a>(cx: &Context<'a>) -> Option<(&'a str, bool)> {
    cx.step.events().find_map(|event| {
        let EventKind::Arrived { sent, .. } = &event.kind else { return None };
        let frame = cx.names().sent(*sent)?.frame;
        let subject = frame.copied_subject().filter(|subject| !is_chunk(subject))?;
        let raft = frame.raft()?;
        let raft::Message::Append { entries, commit, .. } = &raft.message else { return None };
        Some((subject, entries.last()?.index <= *commit))
    })
}

/// Returns whether this happened at the leader of a stream: the same event at a follower is no news.
fn is_at_leader(cx: &Context<'_>, stream: &str) -> bool {
    cx.view(stream).and_then(|view| view.leader()) == Some(cx.event.place)
}

fn is_only_copy(cx: &Context<'_>, stream: &str) -> bool {
    let view = cx.view(stream);
    view.and_then(|view| view.config()).is_some_and(|config| config.num_replicas <= 1)
}
