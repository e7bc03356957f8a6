//! The work on a message: each time that a client has finished it, and each consumer that has given it up.

use std::collections::{BTreeMap, BTreeSet};

use crate::kernel::{ProcId, Span, Time};

use super::messages::first_repeated;
use super::{ConsumerKey, HarmCause, HistoryPoint, TrackedMessage};

/// The numbers of a consumer and of its lineage: the consumers that take over from each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Membership {
    pub lineage: u32,
    pub consumer: u32,
}

/// The end of a client's work on a message. For other clients than built-in workers, only the ack shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Finish {
    pub consumer: ConsumerKey,
    /// The message's sequence in that consumer's stream.
    pub seq: u64,
    /// True if the consumer had delivered the message before the delivery that this work belongs to.
    pub is_redelivery: bool,
    /// `None` if the consumer has had no worker.
    pub membership: Option<Membership>,
    pub ack: AckState,
    pub moment: HistoryPoint,
    /// The creation of the consumer that has replayed the message since. Its work repeats no earlier finish.
    pub replayed_by: Option<Time>,
}

/// The state of the ack for finished work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AckState {
    /// This worker has not sent it yet. Without a connection, it may never do so.
    Unsent(ProcId),
    /// It was sent. This is a digest of the reply subject, until the consumer delivers the message again.
    Sent(Option<u64>),
    /// The worker has crashed at the end of its work.
    Crashed,
}

/// A consumer's decision not to deliver a message again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct GiveUp {
    pub consumer: ConsumerKey,
    pub seq: u64,
    pub moment: HistoryPoint,
}

/// The start of a consumer after a message that no consumer of its lineage has got done.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Skip {
    pub consumer: ConsumerKey,
    pub seq: u64,
    pub membership: Membership,
    pub moment: HistoryPoint,
}

impl Finish {
    /// Returns whether a later finish does the same work for the same consumer, or for its successor.
    fn is_done_again_by(&self, later: &Self) -> bool {
        let have_both_crashed = self.ack == AckState::Crashed && later.ack == AckState::Crashed;
        self.consumer.shares_address(&later.consumer)
            && self.replayed_by == later.replayed_by
            && !self.repeats(later)
            && !have_both_crashed
    }

    /// Returns why the work of `first` was done again in this finish.
    pub(super) fn cause_after(&self, first: &Self) -> HarmCause {
        if self.seq != first.seq {
            HarmCause::StoredTwice
        } else if self.consumer != first.consumer {
            HarmCause::NewConsumer
        } else if self.is_redelivery || first.is_redelivery {
            HarmCause::DeliveredAgain
        } else {
            HarmCause::Unspecified
        }
    }

    /// Returns whether the two are for different consumers of one lineage.
    fn repeats(&self, other: &Self) -> bool {
        let both = self.membership.zip(other.membership);
        both.is_some_and(|(a, b)| a.lineage == b.lineage && a.consumer != b.consumer)
    }
}

impl TrackedMessage {
    /// Returns the finishes after which the client was still alive.
    pub(super) fn completions(&self) -> impl Iterator<Item = &Finish> + Clone {
        self.finishes.iter().filter(|it| it.ack != AckState::Crashed)
    }

    /// Returns, for each consumer whose clients have finished it, the time from its publish to the first
    /// finish.
    pub fn waits(&self) -> Vec<Span> {
        let mut first_finishes = BTreeMap::new();
        for finish in self.completions() {
            first_finishes.entry(&finish.consumer).or_insert(finish.moment.at);
        }
        first_finishes.into_values().map(|at| at.since(self.published.at)).collect()
    }

    /// Returns the consumers whose clients have finished it.
    pub fn done_by(&self) -> BTreeSet<&ConsumerKey> {
        self.completions().map(|it| &it.consumer).collect()
    }

    /// Returns the first finish that was repeated for the same consumer or its successor, and the finish that
    /// repeats it. Crashes alone do not count: a task on which every worker crashes is not done at all.
    pub(super) fn second_finish(&self) -> Option<(&Finish, &Finish)> {
        first_repeated(self.finishes.iter(), Finish::is_done_again_by)
    }

    /// Returns [`Self::second_finish`] for each stream whose consumers have one, oldest first.
    pub(super) fn second_finish_by_stream(&self) -> Vec<(&Finish, &Finish)> {
        let mut pairs: Vec<(&Finish, &Finish)> = Vec::new();
        for (index, second) in self.finishes.iter().enumerate() {
            if let Some(first) =
                self.finishes[..index].iter().find(|it| it.is_done_again_by(second))
                && pairs.iter().all(|(it, _)| it.consumer.stream != first.consumer.stream)
            {
                pairs.push((first, second));
            }
        }
        pairs
    }

    /// Returns how often the clients of a consumer and its predecessors have finished it; 0 if they have only
    /// crashed.
    pub fn times_done(&self, consumer: &ConsumerKey) -> usize {
        let is_wanted =
            |it: &&Finish| it.replayed_by.is_none() && it.consumer.shares_address(consumer);
        if !self.completions().any(|it| is_wanted(&it)) {
            return 0;
        }
        self.finishes.iter().filter(is_wanted).count()
    }

    /// Returns the first finish by the clients of a second consumer of a lineage.
    pub(super) fn repeated_finish(&self) -> Option<&Finish> {
        Some(first_repeated(self.completions(), Finish::repeats)?.1)
    }

    /// Returns whether the clients of a consumer have finished it after those of its predecessor.
    pub fn is_repeated_by(&self, consumer: &ConsumerKey) -> bool {
        self.repeated_finish().is_some_and(|it| it.consumer == *consumer)
    }

    /// Returns whether a consumer has started after it, although its predecessor had not got it done.
    pub fn is_skipped_by(&self, consumer: &ConsumerKey) -> bool {
        self.skipped.as_ref().is_some_and(|it| it.consumer == *consumer)
    }

    /// Returns the give-ups of the consumers whose clients have not finished it after all.
    pub(super) fn unfinished_give_ups(&self) -> impl Iterator<Item = &GiveUp> {
        self.give_ups
            .iter()
            .filter(|it| self.completions().all(|done| !done.consumer.shares_address(&it.consumer)))
    }

    /// Records that a consumer has passed over it, unless it or another of its lineage got it done.
    pub(super) fn skip(&mut self, skip: Skip) {
        let by = skip.membership;
        let is_done = self
            .completions()
            .filter_map(|it| it.membership)
            .any(|done| done.lineage == by.lineage || done.consumer == by.consumer);
        if !is_done {
            self.skipped.get_or_insert(Box::new(skip));
        }
    }
}
