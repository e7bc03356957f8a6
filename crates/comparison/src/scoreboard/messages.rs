//! The rows that count messages by stream. If rows have the label of a count in *Results*, they add up to
//! that count, except that a message counts once for each stream in which it was harmed, as in the badges.

use std::collections::BTreeSet;

use windtunnel_engine::world::bucket::{BucketKind, ObjectStore};
use windtunnel_engine::world::results::{
    Count, HistoryPoint, PublishOutcome, RemovalCause, StreamAddress, TrackedMessage,
};
use windtunnel_query::streams::repeats::Repeats;

use super::locks;
use super::reading::{Readings, RowSubject, RowValue, sums, total};
use crate::settled::SettledRun;

/// Splits one count of the results by stream. A message goes under `Subject::Run` if its stream is unknown,
/// or if the count is about a failover, which concerns two streams.
pub(super) fn by_stream(run: &SettledRun, count: Count) -> Readings {
    let mut parts: Vec<(StreamAddress, u64)> = Vec::new();
    if Count::HARM.contains(&count)
        && !Count::FAILOVER.contains(&count)
        && !matches!(count, Count::Lost | Count::LostButCopied)
    {
        let harmed = run.world.harmed_streams();
        parts.extend(
            harmed.map(|(stream, _)| (stream.address(), run.world.harm_total(count, stream))),
        );
    } else if !Count::FAILOVER.contains(&count) {
        for message in run.results.entries(count).map(|entry| entry.message) {
            let stored_in = message.originals().next().map(|place| &place.stream);
            parts.extend(stored_in.or(message.target.as_ref()).map(|it| (it.address(), 1)));
        }
    }
    let known: u64 = parts.iter().map(|(_, number)| number).sum();
    let unknown = run.results.count(count).saturating_sub(known);
    let parts = parts.into_iter().map(|(stream, number)| (RowSubject::Stream(stream), number));
    let readings = sums(parts.chain([(RowSubject::Run, unknown)]));
    let is_routine = matches!(count, Count::Acknowledged | Count::Rejected | Count::StillOpen);
    if is_routine { without_stores(without_locks(run, readings)) } else { readings }
}

/// Returns whether a message in the row with this label was stored or processed more than twice in any run.
pub(super) fn has_many_copies(runs: [&SettledRun; 2], label: &str) -> bool {
    runs.into_iter().any(|SettledRun { world, .. }| {
        world.harms().filter(|harm| harm.kind.count.label() == label).any(|harm| {
            Repeats::within(world, &harm.kind.stream, harm.kind.count, &(0..=u64::MAX))
                != Repeats::AtMostTwo
        })
    })
}

pub(super) fn last_rejection(run: &SettledRun) -> Option<HistoryPoint> {
    run.results.entries(Count::Rejected).map(|entry| entry.moment).max()
}

/// Returns the number of messages of which any attempt was rejected. The results count only the last one.
pub(super) fn ever_rejected(run: &SettledRun) -> usize {
    let was_rejected = |message: &&TrackedMessage| {
        let mut outcomes =
            message.earlier_outcomes.iter().map(|it| &it.outcome).chain([&message.outcome]);
        outcomes.any(|it| matches!(it, PublishOutcome::Rejected(_)))
    };
    run.messages().filter(was_rejected).count()
}

/// Returns the unanswered messages, with the number of those that were stored anyway.
pub(super) fn unanswered(run: &SettledRun) -> Readings {
    let stored = by_stream(run, Count::StoredAnyway);
    let mut readings = by_stream(run, Count::Unanswered);
    for (subject, value) in &mut readings {
        if let RowValue::Count(count @ 1..) = *value {
            let stored = stored.get(subject).unwrap_or(&RowValue::Count(0)).format();
            *value = RowValue::Remarked(count, format!("{stored} stored anyway"));
        }
    }
    readings
}

/// Leaves out the buckets that serve as locks. An elector writes on each turn, and the write is rejected
/// unless that elector leads, so the counts of such a bucket only show how long the run was.
fn without_locks(run: &SettledRun, mut readings: Readings) -> Readings {
    for lock in locks::find(run) {
        readings.remove(&RowSubject::Stream(lock.stream));
    }
    readings
}

/// Leaves out the object stores, whose messages are chunks. Their number says nothing about the objects.
fn without_stores(mut readings: Readings) -> Readings {
    readings.retain(|subject, _| {
        let RowSubject::Stream(stream) = subject else { return true };
        !matches!(BucketKind::from_stream_name(&stream.name), Some(BucketKind::Store(_)))
    });
    readings
}

pub(super) fn never_sent(run: &SettledRun) -> Readings {
    sums(run.world.clients().map(|(.., client)| (RowSubject::Run, client.messages_not_sent())))
}

/// Returns the number of messages that were rejected, unanswered or never sent.
pub(super) fn unconfirmed(run: &SettledRun) -> u64 {
    failed(run) + total(&never_sent(run))
}

/// Returns the number of messages that were rejected or unanswered.
pub(super) fn failed(run: &SettledRun) -> u64 {
    total(&by_stream(run, Count::Rejected)) + total(&unanswered(run))
}

/// Returns the names of the consumers that have not read removed messages, unless their streams have had no
/// others.
pub(super) fn harmed_readers(runs: [&SettledRun; 2], subject: &RowSubject) -> Vec<String> {
    let (mut harmed, mut all) = (BTreeSet::new(), BTreeSet::new());
    for run in runs {
        let places =
            run.results.entries(Count::RemovedUnread).flat_map(|it| &it.message.placements);
        for place in places.filter(|it| subject.covers(&it.stream)) {
            if let Some(removal) = place.removal.as_ref().filter(|it| it.is_unread) {
                harmed.extend(removal.missed_by.iter().map(|it| &it.name));
                all.extend(
                    run.world.consumer_logs(&place.stream).into_iter().map(|it| &it.key.name),
                );
            }
        }
    }
    if harmed.is_superset(&all) {
        return Vec::new();
    }
    harmed.into_iter().map(ToString::to_string).collect()
}

/// Returns the last removal of a message that a consumer had not read, if that consumer is gone by the end.
pub(super) fn last_unread_of_deleted_consumer(run: &SettledRun) -> Option<HistoryPoint> {
    let harms = run.world.harms().filter(|it| it.kind.count == Count::RemovedUnread);
    let last = harms.max_by_key(|it| it.grew)?;
    run.world.consumer_by_key(last.consumer.as_ref()?).is_none().then_some(last.grew)
}

/// Counts the messages that a limit has removed when they had been processed, and no consumer needed them.
pub(super) fn removed_when_done(run: &SettledRun) -> Readings {
    if run.has_forgotten_messages() {
        return Readings::from([(RowSubject::Run, RowValue::AtLeast(0))]);
    }
    let mut removals = Vec::new();
    for message in run.messages() {
        let Some(wait) = message.waits().into_iter().max() else { continue };
        for place in message.originals() {
            if let Some(removal) = &place.removal
                && matches!(removal.cause, RemovalCause::Limit(_))
                && !removal.is_unread
                && removal.moment.at >= message.published.at + wait
            {
                removals.push((RowSubject::Stream(place.stream.address()), 1));
            }
        }
    }
    sums(removals)
}

pub(super) fn removed_by_limit(run: &SettledRun) -> Readings {
    let mut removals = Vec::new();
    for stream in run.world.streams().iter().map(|stream| stream.key()) {
        for (cause, number) in run.world.stream_log(&stream).iter().flat_map(|log| &log.removed) {
            if matches!(cause, RemovalCause::Limit(_)) {
                removals.push((RowSubject::Stream(stream.address()), *number));
            }
        }
    }
    without_locks(run, sums(removals))
}

pub(super) fn held(run: &SettledRun) -> Readings {
    let streams = run.world.streams();
    let held = streams.iter().filter_map(|stream| {
        Some((RowSubject::Stream(stream.address()), stream.best()?.stream.store().len()))
    });
    without_stores(without_locks(run, sums(held)))
}

/// Returns the number of chunks in each object store that belong to no object.
pub(super) fn orphaned_chunks(run: &SettledRun) -> Readings {
    let mut uploads = Vec::new();
    for stream in run.world.streams().iter().filter(|stream| stream.name.starts_with("OBJ_")) {
        let Some(replica) = stream.best() else { continue };
        for upload in ObjectStore::whole(replica.stream).orphans {
            uploads.push((RowSubject::Stream(stream.address()), upload.chunks.len() as u64));
        }
    }
    sums(uploads)
}
