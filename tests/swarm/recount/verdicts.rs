//! Decides for one message whether each count must include it, by the meanings that *Results* shows.

use windtunnel_engine::kernel::{EventId, Loss};
use windtunnel_engine::nats::api::{Retention, Storage};
use windtunnel_engine::server::Removal;
use windtunnel_engine::world::results::Count;

use super::Recount;
use super::assets::{Consumer, StreamIndex};
use super::journal::{Entry, Reason};
use super::publishes::MessageIndex;
use super::work::{Step, StepKind};

/// The counts whose harm happens in a certain stream.
pub(super) const IN_A_STREAM: [Count; 6] = [
    Count::RemovedUnread,
    Count::Undone,
    Count::Missed,
    Count::StoredTwice,
    Count::DoneTwice,
    Count::GivenUp,
];

/// Whether a count includes a message. `max` is the logical or, and `min` the logical and.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    No,
    /// It depends on something that the recount cannot see.
    Undecided,
    Yes,
}

impl From<bool> for Verdict {
    fn from(is_counted: bool) -> Self {
        if is_counted { Self::Yes } else { Self::No }
    }
}

impl Verdict {
    fn any(verdicts: impl Iterator<Item = Self>) -> Self {
        verdicts.max().unwrap_or(Self::No)
    }

    const fn yes_if_certain(is_certain: bool) -> Self {
        if is_certain { Self::Yes } else { Self::Undecided }
    }
}

/// All that has happened to one message.
pub(super) struct Fate<'a> {
    recount: &'a Recount,
    message: MessageIndex,
    outcome: Option<Count>,
    /// The stream that has stored it first, or a later one that has stored it in its place.
    home: Option<StreamIndex>,
    /// Its entries, without those that a later one has replaced.
    entries: Vec<&'a Entry>,
    steps: Vec<&'a Step>,
}

/// Returns whether a new entry of a message takes the place of an old one: the stream has gone back to before
/// the old one, or has been created again while it had the old one.
fn replaces(recount: &Recount, new: &Entry, old: &Entry) -> bool {
    if new.stream == old.stream {
        return recount.journal.entries.iter().any(|it| {
            let is_between = old.stored < it.stored && it.stored <= new.stored;
            it.stream == old.stream && is_between && it.seq <= old.seq
        });
    }
    let [later, earlier] = [new, old].map(|it| &recount.assets.streams[it.stream]);
    new.stream > old.stream
        && (later.jetstream, &later.config.name) == (earlier.jetstream, &earlier.config.name)
        && old.removal.is_none_or(|(_, reason)| reason == Reason::StreamDeleted)
}

impl<'a> Fate<'a> {
    pub(super) fn new(recount: &'a Recount, message: MessageIndex) -> Self {
        let all: Vec<&Entry> =
            recount.journal.entries.iter().filter(|it| it.message == message).collect();
        let mut entries = all.clone();
        entries.retain(|old| !all.iter().any(|new| replaces(recount, new, old)));
        Self {
            recount,
            message,
            outcome: recount.publishes.outcome(message),
            home: all.first().map(|first| {
                all.iter().rfind(|new| replaces(recount, new, first)).unwrap_or(first).stream
            }),
            entries,
            steps: recount.steps.iter().filter(|it| it.message == message).collect(),
        }
    }

    pub(super) fn payload(&self) -> &'a str {
        &self.recount.publishes.messages[self.message].payload
    }

    pub(super) fn verdict(&self, count: Count) -> Verdict {
        let has_outcome =
            |wanted| self.outcome.map_or(Verdict::Undecided, |it| (it == wanted).into());
        let if_acknowledged =
            |is_counted: bool| has_outcome(Count::Acknowledged).min(is_counted.into());
        let home = self.home;
        let is_gone_from_home = home.is_some_and(|home| !self.is_accounted_for(home));
        let is_readable = self.recount.readings.keys().any(|it| self.is_readable(*it));
        match count {
            // Without an ack to wait for, a publish counts only if a stream has its subject at that moment.
            Count::Published | Count::NoAckRequested
                if self.outcome == Some(Count::NoAckRequested) =>
            {
                Verdict::yes_if_certain(home.is_some())
            }
            Count::Published => Verdict::Yes,
            Count::Acknowledged | Count::Unanswered | Count::StillOpen => has_outcome(count),
            Count::Rejected => has_outcome(count).min(home.is_none().into()),
            Count::StoredAnyway => has_outcome(Count::Unanswered).min(home.is_some().into()),
            Count::DroppedAsDuplicate => if_acknowledged(home.is_none()),
            Count::Lost => if_acknowledged(is_gone_from_home && !is_readable),
            Count::LostButCopied => if_acknowledged(is_gone_from_home && is_readable),
            Count::DeliveredAgain => {
                let redeliveries = self.steps.iter().filter(|it| it.delivery.deliveries > 1);
                Verdict::any(
                    redeliveries.map(|it| Verdict::yes_if_certain(it.kind != StepKind::Sent)),
                )
            }
            Count::LeftBehind => {
                if_acknowledged(self.recount.promotions().any(|(origin, promoted)| {
                    self.is_readable(origin) && !self.is_accounted_for(promoted)
                }))
            }
            Count::Diverged | Count::Repeated | Count::Skipped => {
                Verdict::Undecided.min(self.recount.promotions().next().is_some().into())
            }
            // All servers of a settled world are reachable, and no recounted client reads before it puts.
            Count::NoAckRequested | Count::Unreachable | Count::LostUpdates => Verdict::No,
            _ => {
                let streams = 0..self.recount.assets.streams.len();
                Verdict::any(streams.map(|stream| self.verdict_in(count, stream)))
            }
        }
    }

    /// Returns the verdict on a count of [`IN_A_STREAM`] in one stream.
    pub(super) fn verdict_in(&self, count: Count, stream: StreamIndex) -> Verdict {
        let entries = self.entries_in(stream);
        let consumers = self.recount.assets.consumers_of(stream);
        match count {
            Count::RemovedUnread => Verdict::any(entries.map(|it| self.is_removed_unread(it))),
            Count::Undone => Verdict::any(entries.map(|it| self.is_undone(it))),
            Count::Missed => Verdict::any(self.entries.iter().map(|it| self.is_missed(it, stream))),
            Count::StoredTwice => (entries.count() > 1).into(),
            Count::DoneTwice => Verdict::any(consumers.map(|it| self.is_done_twice(it))),
            Count::GivenUp => Verdict::any(consumers.map(|it| self.is_given_up(it))),
            _ => panic!("the recount has no rule for {count:?}"),
        }
    }

    fn entries_in(&self, stream: StreamIndex) -> impl Iterator<Item = &'a Entry> {
        self.entries.iter().copied().filter(move |it| it.stream == stream)
    }

    /// Returns the steps at a consumer, and at the other consumers with its name in its stream.
    fn steps_at(&self, consumer: &Consumer) -> impl DoubleEndedIterator<Item = &'a Step> {
        let steps = self.steps.iter().copied();
        steps.filter(|it| it.stream == consumer.stream && *it.delivery.consumer == consumer.name)
    }

    fn is_readable(&self, stream: StreamIndex) -> bool {
        let reading = self.recount.readings.get(&stream);
        reading.is_some_and(|it| it.messages.values().any(|it| *it == self.message))
    }

    /// Returns whether a client can read the message from a stream, or the stream has removed it on purpose.
    fn is_accounted_for(&self, stream: StreamIndex) -> bool {
        self.is_readable(stream) || self.entries_in(stream).any(|it| it.removal.is_some())
    }

    /// Returns whether a crash between two events may have erased data of a stream.
    fn may_be_erased(&self, stream: StreamIndex, from: EventId, to: EventId) -> bool {
        let stream = &self.recount.assets.streams[stream];
        self.recount.journal.crashes.iter().any(|(event, jetstream, loss)| {
            (from..to).contains(event)
                && *jetstream == stream.jetstream
                && (*loss != Loss::Memory || stream.config.storage == Storage::Memory)
        })
    }

    fn is_removed_unread(&self, entry: &Entry) -> Verdict {
        let Some((removed, reason)) = entry.removal else { return Verdict::No };
        let Recount { assets, .. } = self.recount;
        let config = &assets.streams[entry.stream].config;
        match reason {
            Reason::Unwanted => Verdict::Yes,
            Reason::Removed(Removal::Consumed) if config.retention == Retention::Interest => {
                if self
                    .steps
                    .iter()
                    .any(|it| it.stream == entry.stream && it.delivery.stream_seq == entry.seq)
                {
                    return Verdict::No;
                }
                // No client sees the deliveries to a mirror or source.
                let mut copies = 0..assets.streams.len();
                Verdict::yes_if_certain(!copies.any(|copy| self.recount.wants(copy, entry)))
            }
            Reason::Removed(Removal::Consumed | Removal::Rollup) | Reason::StreamDeleted => {
                Verdict::No
            }
            Reason::Removed(_) if config.name.starts_with("KV_") => Verdict::No,
            Reason::Removed(_) => Verdict::any(
                assets.consumers_of(entry.stream).map(|it| self.awaits(it, entry, removed)),
            ),
        }
    }

    /// Returns whether a consumer existed at an event, and has not delivered an entry.
    fn awaits(&self, consumer: &Consumer, entry: &Entry, event: EventId) -> Verdict {
        let Consumer { creation, deletion, config, .. } = consumer;
        let is_before = |confirmed: Option<EventId>| confirmed.is_some_and(|it| it < event);
        let has_delivered = self.steps_at(consumer).any(|it| {
            it.delivery.stream_seq == entry.seq && it.event > creation.requested.max(entry.stored)
        });
        if creation.requested > event
            || is_before(deletion.and_then(|it| it.confirmed))
            || has_delivered
        {
            return Verdict::No;
        }
        Verdict::yes_if_certain(
            is_before(creation.confirmed)
                && deletion.is_none_or(|it| it.requested > event)
                && config.inactive_threshold == 0
                && !self.may_be_erased(entry.stream, creation.requested, event),
        )
    }

    fn is_undone(&self, entry: &Entry) -> Verdict {
        let Some((removed, reason)) = entry.removal else { return Verdict::No };
        let Recount { assets, .. } = self.recount;
        let is_answered = self
            .steps
            .iter()
            .any(|it| matches!(it.kind, StepKind::Finished | StepKind::Terminated));
        let mut copies = self.entries.iter().filter(|it| Some(it.stream) != self.home);
        let unread = self.is_removed_unread(entry);
        if assets.streams[entry.stream].config.retention != Retention::WorkQueue
            || is_answered
            || copies.any(|it| it.removal.is_none())
            || unread == Verdict::Yes
        {
            return Verdict::No;
        }
        // To delete a queue is no harm, nor to empty one that has never had a consumer.
        let was_to_be_done = match reason {
            Reason::StreamDeleted => Verdict::No,
            Reason::Removed(Removal::Consumed | Removal::Limit | Removal::Age) => Verdict::Yes,
            _ => Verdict::any(assets.consumers_of(entry.stream).map(|it| {
                let is_certain = it.creation.confirmed.is_some_and(|it| it < removed);
                Verdict::yes_if_certain(is_certain).min((it.creation.requested < removed).into())
            })),
        };
        was_to_be_done.min(Verdict::yes_if_certain(unread == Verdict::No))
    }

    /// Returns whether a stream should have copied an entry of another stream, and never will.
    fn is_missed(&self, entry: &Entry, copy: StreamIndex) -> Verdict {
        let created = self.recount.assets.streams[copy].creation;
        if !self.recount.wants(copy, entry)
            || self.is_accounted_for(copy)
            || self.verdict(Count::Lost) == Verdict::Yes
            || entry.removal.is_some_and(|(removed, _)| removed < created.requested)
        {
            return Verdict::No;
        }
        // A copy that is deleted or promoted may have been about to get the message.
        let Some(reading) = self.recount.readings.get(&copy) else { return Verdict::Undecided };
        if self.recount.promotions().any(|(_, promoted)| promoted == copy) {
            return Verdict::Undecided;
        }
        // A message that is gone counts under its most severe harm, unless the copy had passed it before.
        let has_no_other_count = if self.is_readable(entry.stream) {
            true
        } else if entry.removal.is_some() {
            self.is_removed_unread(entry).max(self.is_undone(entry)) == Verdict::No
        } else {
            self.recount.readings.keys().any(|it| self.is_readable(*it))
                && !self.may_be_erased(entry.stream, entry.stored, created.requested)
        };
        let mut origins = self.entries.iter().filter(|it| self.recount.wants(copy, it));
        // An origin that has lost its own copy has the miss, and its copies may still be waiting for it.
        let has_lost_copy =
            |it: &&Entry| Some(it.stream) != self.home && !self.is_accounted_for(it.stream);
        let may_be_waiting = origins.clone().any(has_lost_copy)
            || (!reading.is_caught_up && origins.any(|it| self.is_readable(it.stream)));
        Verdict::yes_if_certain(has_no_other_count && !may_be_waiting)
    }

    fn is_done_twice(&self, consumer: &Consumer) -> Verdict {
        let is_finish = |it: &&Step| matches!(it.kind, StepKind::Finished | StepKind::Crashed);
        let finishes: Vec<&Step> = self.steps_at(consumer).filter(is_finish).collect();
        Verdict::any(finishes.array_windows().map(|[first, second]| {
            if first.kind == StepKind::Crashed && second.kind == StepKind::Crashed {
                return Verdict::No;
            }
            let namesakes = self.recount.assets.consumers_of(consumer.stream);
            let deletions =
                namesakes.filter(|it| it.name == consumer.name).filter_map(|it| it.deletion);
            let mut requests = deletions.map(|it| it.requested);
            let Some(deleted) = requests.find(|it| (first.event..second.event).contains(it)) else {
                return Verdict::Yes;
            };
            // The second finish is a replay on purpose, unless the deleted consumer still waited for an ack.
            let last = self.steps_at(consumer).rfind(|it| it.event < deleted);
            Verdict::Undecided.min(last.is_some_and(|it| it.kind != StepKind::Finished).into())
        }))
    }

    fn is_given_up(&self, consumer: &Consumer) -> Verdict {
        let Consumer { stream, creation, deletion, config, .. } = consumer;
        let is_last_delivery =
            |it: &&Step| it.delivery.deliveries.cast_signed() == config.max_deliver;
        let Some(delivery) = self.steps_at(consumer).rfind(is_last_delivery) else {
            return Verdict::No;
        };
        let mut own = self.steps_at(consumer).filter(|it| it.event > creation.requested);
        if own.any(|it| it.kind == StepKind::Finished)
            && deletion.is_none()
            && config.inactive_threshold == 0
        {
            return Verdict::No;
        }
        // The consumer and the message must have outlived the last ack wait.
        Verdict::yes_if_certain(
            self.steps_at(consumer)
                .all(|it| matches!(it.kind, StepKind::Sent | StepKind::Received))
                && delivery.event > creation.requested
                && deletion.is_none()
                && config.inactive_threshold == 0
                && self.entries_in(*stream).all(|it| it.removal.is_none())
                && self.is_readable(*stream)
                && self.recount.journal.crashes.iter().all(|(event, ..)| *event < delivery.event),
        )
    }
}
