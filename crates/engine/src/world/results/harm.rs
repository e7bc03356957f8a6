//! An index of the harmed messages in each stream. It follows every change of a message, as the totals
//! do, so a picture that reads it agrees with the results. It outlives the messages that the record forgets.

use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::sync::Arc;

use rangemap::RangeInclusiveSet;

use super::traffic::push_bounded;
use crate::jetstream::store::StoredId;
use crate::kernel::ProcId;
use crate::nats::api::StreamSource;
use crate::world::World;

use super::harm_log::{HarmCause, HarmKind, Mark};
use super::{ConsumerKey, Count, MissedCopy, Placement, StreamKey, TrackedMessage};

/// The number of a worker's latest tasks that are kept.
const MAX_FINISHED_TASKS: usize = 8;

/// The marks of one count in one stream.
#[derive(Debug, Clone, Default)]
struct Marked {
    seqs: RangeInclusiveSet<u64>,
    /// The stream's part of the count. A message that is stored twice has two marks, and counts once.
    messages: u64,
    /// The messages whose harm this stream has suffered, wherever they count.
    affected: u64,
}

/// The harm in one stream. Lost messages are not in it: see [`World::lost_messages`].
#[derive(Debug, Clone, Default)]
pub struct StreamHarm(BTreeMap<Count, Marked>);

/// The harm in all streams.
#[derive(Debug, Clone, Default)]
pub(super) struct HarmIndex {
    streams: BTreeMap<StreamKey, Arc<StreamHarm>>,
    /// The numbers of messages that copies have missed, also of those that count under another kind.
    misses: BTreeMap<MissesKey, u64>,
}

/// A stream that copies, and one of its origins.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct MissesKey {
    copy: StreamKey,
    origin: StreamKey,
}

/// A message that a built-in worker has finished.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FinishedTask {
    /// The consumer that has delivered it.
    pub consumer: ConsumerKey,
    /// Its sequence and time in the stream of that consumer.
    pub id: StoredId,
    /// True if the worker has crashed instead of sending the ack.
    pub has_crashed: bool,
}

/// The latest tasks of each worker, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct FinishedTasks(BTreeMap<ProcId, Arc<VecDeque<FinishedTask>>>);

/// The harm in a stream that has none.
static NO_HARM: StreamHarm = StreamHarm(BTreeMap::new());

impl StreamHarm {
    /// Returns whether no message of the stream was ever harmed.
    pub fn is_empty(&self) -> bool {
        self.0.values().all(|marked| marked.affected == 0 && marked.seqs.is_empty())
    }

    /// Returns the number of a count's messages that were harmed in this stream. Some of them may have been
    /// harmed in another stream first, and be in that one's part of the count.
    pub fn affected(&self, count: Count) -> u64 {
        self.0.get(&count).map_or(0, |marked| marked.affected)
    }

    /// Returns the stream's part of a count. The parts of all streams add up to the count of the results.
    pub fn count(&self, count: Count) -> u64 {
        self.0.get(&count).map_or(0, |marked| marked.messages)
    }

    /// Returns whether the message with a sequence is part of a count.
    pub fn has(&self, count: Count, seq: u64) -> bool {
        self.0.get(&count).is_some_and(|marked| marked.seqs.contains(&seq))
    }

    /// Returns the worst harm of the message with a sequence.
    pub fn at(&self, seq: u64) -> Option<Count> {
        Count::HARM.into_iter().find(|count| self.has(*count, seq))
    }

    /// Returns the number of marks of a count within some sequences.
    pub fn count_within(&self, count: Count, seqs: &RangeInclusive<u64>) -> u64 {
        self.runs(count, seqs).map(|run| run.end() - run.start() + 1).sum()
    }

    /// Returns the first marked sequences within some, in order: at most `limit`.
    pub fn first_within(&self, seqs: &RangeInclusive<u64>, limit: usize) -> Vec<u64> {
        let of_count = |count| self.runs(count, seqs).flatten().take(limit);
        let mut found: Vec<u64> = Count::HARM.into_iter().flat_map(of_count).collect();
        found.sort_unstable();
        found.dedup();
        found.truncate(limit);
        found
    }

    /// Returns the next sequence whose marks differ from those of this one.
    pub fn next_change(&self, seq: u64) -> Option<u64> {
        let change = |count| {
            let run = self.runs(count, &(seq..=u64::MAX - 1)).next()?;
            Some(if *run.start() > seq { *run.start() } else { run.end() + 1 })
        };
        Count::HARM.into_iter().filter_map(change).min()
    }

    fn runs(
        &self,
        count: Count,
        seqs: &RangeInclusive<u64>,
    ) -> impl Iterator<Item = RangeInclusive<u64>> {
        let marked = if seqs.is_empty() { None } else { self.0.get(&count) };
        let runs = marked.into_iter().flat_map(|marked| marked.seqs.overlapping(seqs.clone()));
        runs.map(|run| *run.start().max(seqs.start())..=*run.end().min(seqs.end()))
    }
}

impl HarmIndex {
    /// Replaces the marks that a message had by those that it has now.
    pub(super) fn replace(&mut self, before: &[Mark], after: &[Mark]) {
        if before == after {
            return;
        }
        for mark in before.iter().filter(|mark| !after.contains(mark)) {
            if let Some((stream, seq)) = &mark.cell {
                self.marked(stream, mark.kind.count).seqs.remove(*seq..=*seq);
            }
        }
        // Two copies that miss one message share its cell, so a mark that stays is set again.
        for mark in after {
            if !before.contains(mark) || mark.kind.count == Count::Missed {
                self.mark_cell(mark);
            }
        }
        self.add_message(before, -1);
        self.add_message(after, 1);
    }

    /// Sets the cell of a mark, if it has one.
    pub(super) fn mark_cell(&mut self, mark: &Mark) {
        if let Some((stream, seq)) = &mark.cell {
            self.marked(stream, mark.kind.count).seqs.insert(*seq..=*seq);
        }
    }

    /// Adds `change` to the numbers of the streams in which a message has marks. It counts in the stream of
    /// its first mark.
    fn add_message(&mut self, marks: &[Mark], change: i64) {
        for of_count in marks.chunk_by(|a, b| a.kind.count == b.kind.count) {
            for (index, mark) in of_count.iter().enumerate() {
                let marked = self.marked(&mark.kind.stream, mark.kind.count);
                if index == 0 {
                    marked.messages = marked.messages.saturating_add_signed(change);
                }
                if of_count[..index].iter().rev().all(|it| it.kind.stream != mark.kind.stream) {
                    marked.affected = marked.affected.saturating_add_signed(change);
                }
            }
        }
    }

    /// Adds `change` to the numbers of the copies that have missed a message.
    pub(super) fn add_misses(&mut self, message: &TrackedMessage, change: i64) {
        for MissedCopy { copy, origin, .. } in message.harmful_misses() {
            let key = MissesKey { copy: copy.clone(), origin: origin.clone() };
            let misses = self.misses.entry(key).or_default();
            *misses = misses.saturating_add_signed(change);
        }
    }

    /// Removes the marks of a sequence that a stream gives to another message. The counts stay.
    pub(super) fn clear(&mut self, stream: &StreamKey, seq: u64) {
        let Some(harm) = self.streams.get_mut(stream).filter(|harm| harm.at(seq).is_some()) else {
            return;
        };
        for marked in Arc::make_mut(harm).0.values_mut() {
            marked.seqs.remove(seq..=seq);
        }
    }

    fn marked(&mut self, stream: &StreamKey, count: Count) -> &mut Marked {
        Arc::make_mut(self.streams.entry(stream.clone()).or_default()).0.entry(count).or_default()
    }
}

impl FinishedTasks {
    pub(super) fn add(&mut self, worker: ProcId, task: FinishedTask) {
        let tasks = Arc::make_mut(self.0.entry(worker).or_default());
        push_bounded(tasks, task, MAX_FINISHED_TASKS);
    }
}

impl TrackedMessage {
    /// Returns the places at which it was harmed, grouped by count.
    pub(super) fn marks(&self) -> Vec<Mark> {
        let mut marks = Vec::new();
        for missed in self.counted_misses() {
            let cause = HarmCause::Missed { origin: missed.origin.clone(), why: missed.why };
            let kind = HarmKind { count: Count::Missed, stream: missed.copy.clone(), cause };
            let cell = missed.has_sequence.then(|| (missed.origin.clone(), missed.id.seq));
            marks.push(Mark { kind, cell, consumer: None });
        }
        let mut add =
            |count, stream: &StreamKey, seq: Option<u64>, cause, consumer: Option<&ConsumerKey>| {
                let kind = HarmKind { count, stream: stream.clone(), cause };
                let cell = seq.map(|seq| (stream.clone(), seq));
                marks.push(Mark { kind, cell, consumer: consumer.cloned() });
            };
        if let Some(dropped) = self.dropped() {
            add(Count::DroppedAsDuplicate, &dropped.stream, None, HarmCause::Unspecified, None);
        }
        let unread = self.unread_placements().map(|it| (Count::RemovedUnread, it));
        let undone = self.undone_placement().map(|it| (Count::Undone, it));
        for (count, Placement { stream, id, removal, .. }) in unread.chain(undone) {
            let Some(removal) = removal else { continue };
            let cause = HarmCause::Removed(removal.cause);
            add(count, stream, Some(id.seq), cause, removal.missed_by.first());
        }
        if let Some(left) = &self.left_behind
            && self.is_acknowledged()
        {
            let seq =
                self.placements.iter().rfind(|it| it.stream == left.origin).map(|it| it.id.seq);
            add(Count::LeftBehind, &left.origin, seq, HarmCause::Unspecified, None);
        }
        for Placement { stream, id, .. } in self.repeated_placements() {
            add(Count::StoredTwice, stream, Some(id.seq), HarmCause::Unspecified, None);
        }
        let mut add_work = |count, consumer: &ConsumerKey, seq, cause| {
            add(count, &consumer.stream, Some(seq), cause, Some(consumer));
        };
        for (first, second) in self.second_finish_by_stream() {
            add_work(Count::DoneTwice, &second.consumer, second.seq, second.cause_after(first));
        }
        for given_up in self.unfinished_give_ups() {
            add_work(Count::GivenUp, &given_up.consumer, given_up.seq, HarmCause::Unspecified);
        }
        if let Some(repeated) = self.repeated_finish() {
            add_work(Count::Repeated, &repeated.consumer, repeated.seq, HarmCause::Unspecified);
        }
        if let Some(skip) = &self.skipped {
            add_work(Count::Skipped, &skip.consumer, skip.seq, HarmCause::Unspecified);
        }
        marks
    }
}

impl World {
    /// Returns the harm in a stream. Costs next to nothing.
    pub fn harm_in(&self, stream: &StreamKey) -> &StreamHarm {
        let harm = self.record.as_ref().and_then(|record| record.messages.harm.streams.get(stream));
        harm.map_or(&NO_HARM, Arc::as_ref)
    }

    /// Returns the streams in which messages were harmed, including deleted ones.
    pub fn harmed_streams(&self) -> impl Iterator<Item = (&StreamKey, &StreamHarm)> {
        let all = self.record.iter().flat_map(|record| &record.messages.harm.streams);
        all.map(|(stream, harm)| (stream, &**harm))
    }

    /// Returns the number of messages that a stream has missed of each present or former origin, if it has
    /// missed any. Some of them may count as lost, removed unread or not done. Costs next to nothing.
    pub fn misses_of<'a>(
        &'a self,
        copy: &'a StreamKey,
    ) -> impl Iterator<Item = (&'a StreamKey, u64)> {
        let all = self.record.iter().flat_map(|record| &record.messages.harm.misses);
        all.filter(move |(key, misses)| key.copy == *copy && **misses > 0)
            .map(|(key, misses)| (&key.origin, *misses))
    }

    /// Returns the number of messages that a stream has missed of the origin of a mirror or source.
    pub fn missed_from(&self, copy: &StreamKey, source: &StreamSource) -> u64 {
        let Some(origin) = self.origin_address(copy, source) else { return 0 };
        self.misses_of(copy).filter(|(it, _)| it.is_at(&origin)).map(|(_, misses)| misses).sum()
    }

    /// Returns the latest tasks that a built-in worker has finished, oldest first.
    pub fn finished_by(&self, worker: ProcId) -> impl DoubleEndedIterator<Item = &FinishedTask> {
        let tasks = self.record.as_ref().and_then(|record| record.finished_tasks.0.get(&worker));
        tasks.into_iter().flat_map(|tasks| tasks.iter())
    }
}
