//! Finds in a stream's record why a message or a key is missing, or is stored twice.

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::client::object::ObjectInfo;
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::bucket::{Revision, SubjectKind};
use windtunnel_engine::world::results::{
    ConsumerLog, Count, Placement, PublishOutcome, RemovalCause, Removed,
};
use windtunnel_engine::world::{MessageStatus, StreamReader, StreamView, World};

use crate::cause::message::{Fate, Marker, MessageCause, NotCopied, Wanted};
use crate::explanation::Found;
use crate::status::{is_deleted_object, status};
use crate::stream_ref::StreamRef;

/// Returns why a stream lacks a message, or `None` if it has the message.
pub(crate) fn missing(
    world: &World,
    view: &StreamView<'_>,
    wanted: Wanted,
) -> Option<Found<MessageCause>> {
    let store = view.best()?.stream.store();
    let key = view.key();
    let removal_of = |placement: Option<&Placement>| {
        let Some((placement, removal)) = placement.and_then(|it| Some((it, it.removal.as_ref()?)))
        else {
            return Found::in_state(Fate::NotSeen);
        };
        let cause = match consuming_copy(world, placement) {
            Some(copy) => Fate::TakenByCopy { copy },
            None => Fate::Removed(Removed::clone(removal)),
        };
        Found { cause, moment: Some(removal.event) }
    };
    let writer_of = |message| Some(world.tracked(view, message)?.client.as_ref()?.to_string());
    let has_value = |subject: &str| {
        store.last_of(subject).is_some_and(|it| {
            Revision::from_message(it).operation == Operation::Put && !is_deleted_object(it)
        })
    };
    let fate = match &wanted {
        Wanted::Seq(seq) if store.get(*seq).is_some() => return None,
        Wanted::Seq(seq) if *seq > store.last_seq() => {
            Found::in_state(Fate::NotYet { last: store.last_seq() })
        }
        Wanted::Seq(seq) => removal_of(world.placements(&key).find(|it| it.id.seq == *seq)),
        // The subject is a wildcard that matches stored messages.
        Wanted::Subject(subject)
            if store.last_of(subject).is_none() && store.pending(subject, 0) > 0 =>
        {
            return None;
        }
        Wanted::Subject(subject) => match store.last_of(subject) {
            Some(last) if is_deleted_object(last) => {
                Found::in_state(Fate::ObjectDeleted { by: writer_of(last) })
            }
            Some(last) => {
                let marker = Marker::from_message(last)?;
                // A value that was written after the marker, and has been removed, explains more.
                let mut later = world.placements(&key).take_while(|it| it.id.seq > last.seq);
                match later.find(|it| *it.subject == **subject && it.removal.is_some()) {
                    Some(value) if !may_be_marker(world, value) => removal_of(Some(value)),
                    _ => Found::in_state(Fate::Marked {
                        revision: last.seq,
                        marker,
                        by: writer_of(last),
                    }),
                }
            }
            None if let Some(pattern) = pattern_for_any_bucket(subject)
                && let Some((other, _)) =
                    store.subjects(&pattern).find(|(it, _)| has_value(it)) =>
            {
                Found::in_state(Fate::OtherSubject { subject: other.to_string() })
            }
            None => {
                let mut on_subject = world.placements(&key).filter(|it| *it.subject == **subject);
                match on_subject.next() {
                    // The end of a marker is not what has removed the value.
                    Some(last) if may_be_marker(world, last) => {
                        let value = on_subject.next().filter(|it| !may_be_marker(world, it))?;
                        let is_by_server = world.tracked_as(&key, last.id)?.client.is_none();
                        let is_purged =
                            matches!(value.removal.as_ref()?.cause, RemovalCause::Replaced(_));
                        if !is_by_server && !is_purged {
                            return None;
                        }
                        removal_of(Some(value))
                    }
                    last => removal_of(last),
                }
            }
        },
    };
    let fate = match fate.cause {
        Fate::NotSeen | Fate::NotYet { .. } => earlier_fate(world, view, &wanted).unwrap_or(fate),
        _ => fate,
    };
    Some(fate.map(|fate| MessageCause { stream: StreamRef::from_view(world, view), wanted, fate }))
}

/// Returns the stream that has copied a message out of a work queue, if no other consumer has had it.
fn consuming_copy(world: &World, placement: &Placement) -> Option<StreamRef> {
    let logs = world.consumer_logs(&placement.stream);
    let may_have_delivered = |log: &&ConsumerLog| {
        log.deliveries(placement.id).is_some() || log.may_have_forgotten(placement.id)
    };
    let tracked = world.tracked_as(&placement.stream, placement.id)?;
    if placement.removal.as_ref()?.cause != RemovalCause::Dequeued
        || logs.iter().any(may_have_delivered)
        || !tracked.done_by().is_empty()
    {
        return None;
    }
    let mut copies = tracked.placements.iter().filter(|it| it.moment >= placement.moment);
    let copy = copies.find(|it| it.is_copy() && it.stream != placement.stream)?;
    Some(StreamRef::new(world, copy.cluster, &copy.stream.name))
}

/// Returns the fate of a message that a stream has never had: in its origin, or in a deleted stream of its
/// name.
fn earlier_fate(world: &World, view: &StreamView<'_>, wanted: &Wanted) -> Option<Found<Fate>> {
    if let Some(message) = not_copied(world, view, Some(wanted)) {
        let moment = message.status.moment;
        return Some(Found { cause: Fate::NotCopied(Box::new(message)), moment });
    }
    let Wanted::Subject(subject) = wanted else { return None };
    let mut streams = world.streams_ever_at(&view.address()).into_iter().rev();
    let last =
        streams.find_map(|(key, _)| world.placements(key).find(|it| *it.subject == **subject))?;
    let removal = last.removal.as_deref()?;
    if removal.cause != RemovalCause::StreamDeleted || may_be_marker(world, last) {
        return None;
    }
    Some(Found { cause: Fate::Removed(removal.clone()), moment: Some(removal.event) })
}

/// Returns the latest wanted message of an origin, if a stream has not copied it. Without `wanted`, any
/// message is wanted.
pub(crate) fn not_copied(
    world: &World,
    view: &StreamView<'_>,
    wanted: Option<&Wanted>,
) -> Option<NotCopied> {
    // A transform may give a key or an object the subject of another bucket.
    let pattern = match wanted {
        Some(Wanted::Subject(subject)) => pattern_for_any_bucket(subject),
        _ => None,
    };
    let is_wanted = |placement: &&Placement| match wanted {
        Some(Wanted::Seq(seq)) => view.mirror().is_some() && placement.id.seq == *seq,
        Some(Wanted::Subject(subject)) => {
            matches(pattern.as_ref().unwrap_or(subject), &placement.subject)
        }
        None => true,
    };
    view.origins().find_map(|source| {
        let origin = world.stream(world.origin_cluster(view.cluster, source)?, &source.name)?;
        let key = origin.key();
        let message = world.placements(&key).find(is_wanted)?.into();
        let status = status(world, &origin, message, StreamReader::Copy { stream: view, source });
        if matches!(status.status, MessageStatus::Copied(_)) {
            return None;
        }
        Some(NotCopied { origin: StreamRef::from_view(world, &origin), status })
    })
}

/// Returns the cause if nats.go cannot read the newest meta message that matches a filter.
pub(crate) fn unreadable_meta(
    world: &World,
    view: &StreamView<'_>,
    filter: &str,
) -> Option<MessageCause> {
    let last = view.best()?.stream.store().load_last(filter)?;
    if ObjectInfo::read(&last.payload, Dialect::Go).is_ok() {
        return None;
    }
    let info = ObjectInfo::read(&last.payload, Dialect::Python);
    let fate = Fate::Unreadable {
        seq: last.seq,
        by: world.tracked(view, last).and_then(|it| Some(it.client.as_ref()?.to_string())),
        has_empty_mtime: info.is_ok_and(|it| it.deleted && it.mtime.is_empty()),
    };
    let wanted = Wanted::Subject(filter.to_owned());
    Some(MessageCause { stream: StreamRef::from_view(world, view), wanted, fate })
}

/// Returns whether a removed message can have been a marker: it was empty, and a key's or a server's own.
fn may_be_marker(world: &World, placement: &Placement) -> bool {
    let is_key = matches!(SubjectKind::parse(&placement.subject), Some(SubjectKind::Key { .. }));
    let tracked = world.tracked_as(&placement.stream, placement.id);
    tracked.is_some_and(|it| it.excerpt.is_empty() && (is_key || it.client.is_none()))
}

/// Returns the subject of a key or an object with `*` in place of its bucket or store: `$KV.*.key`.
fn pattern_for_any_bucket(subject: &str) -> Option<String> {
    SubjectKind::parse(subject)?;
    let (kind, rest) = subject.split_once('.')?;
    Some(format!("{kind}.*.{}", rest.split_once('.')?.1))
}

/// Returns the cause if a stream has rejected one of the chunks with this subject.
pub(crate) fn rejected_chunk(
    world: &World,
    view: &StreamView<'_>,
    subject: &str,
) -> Option<MessageCause> {
    let results = world.results();
    let mut rejected = results.entries(Count::Rejected).map(|entry| entry.message);
    let chunk = rejected.find(|it| *it.subject == *subject && it.target == Some(view.key()))?;
    let PublishOutcome::Rejected(error) = &chunk.outcome else { return None };
    let fate =
        Fate::ChunkRejected { by: chunk.client.as_ref()?.to_string(), error: error.to_string() };
    let wanted = Wanted::Subject(subject.to_owned());
    Some(MessageCause { stream: StreamRef::from_view(world, view), wanted, fate })
}

/// Returns the cause for the latest removal of a message on a subject, or `None` if there was none.
pub(crate) fn removal_on(
    world: &World,
    view: &StreamView<'_>,
    subject: &str,
) -> Option<Found<MessageCause>> {
    let key = view.key();
    let on_subject =
        world.placements(&key).filter(|it| *it.subject == *subject && !may_be_marker(world, it));
    let removal = on_subject.filter_map(|it| it.removal.as_ref()).next()?;
    let fate = Fate::Removed(Removed::clone(removal));
    let wanted = Wanted::Subject(subject.to_owned());
    let cause = MessageCause { stream: StreamRef::from_view(world, view), wanted, fate };
    Some(Found { cause, moment: Some(removal.event) })
}

/// Returns why a stream has stored a message more than once, or `None` if it has not.
pub(crate) fn duplicate(world: &World, view: &StreamView<'_>, seq: u64) -> Option<MessageCause> {
    let replica = view.best()?.stream;
    let stored = replica.store().get(seq)?;
    let tracked = world.tracked(view, stored)?;
    let placements: Vec<_> = tracked.placements_in(view).collect();
    if placements.len() < 2 {
        return None;
    }
    let seqs: Vec<u64> = placements.iter().map(|place| place.id.seq).collect();
    let fate = if placements.iter().any(|place| place.is_copy()) {
        Fate::CopiedAgain { seqs }
    } else {
        Fate::SentAgain {
            seqs,
            by: tracked.client.as_ref()?.to_string(),
            window: stored.header(MSG_ID).map(|_| placements[1].duplicate_window),
        }
    };
    Some(MessageCause { stream: StreamRef::from_view(world, view), wanted: Wanted::Seq(seq), fate })
}

/// Returns why a client has rejected a revision that it asked for: it belongs to another key.
pub(crate) fn other_key(world: &World, view: &StreamView<'_>, seq: u64) -> Option<MessageCause> {
    let stored = view.best()?.stream.store().get(seq)?;
    let SubjectKind::Key { key, .. } = SubjectKind::parse(&stored.subject)? else { return None };
    if Revision::from_message(stored).operation != Operation::Put {
        return None;
    }
    let fate = Fate::OfKey { key: key.to_owned() };
    Some(MessageCause { stream: StreamRef::from_view(world, view), wanted: Wanted::Seq(seq), fate })
}
