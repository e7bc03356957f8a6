//! The rows of the scoreboard, in their order. Each is a label and a function of one run.

use windtunnel_engine::world::results::{Count, HistoryPoint};

use super::reading::{Readings, RowValue};
use super::{consumers, locks, messages, reads, times, unfinished};
use crate::what_if::settled::SettledRun;

/// The kinds of rows that are shown by different rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Group {
    /// Stopped or unfinished work at the end. Shown even if it is equal, unless it is zero.
    Unfinished,
    /// A stream, consumer or app that cannot go on at the end. Shown like [`Self::Unfinished`], and in red.
    Outage,
    /// Lost, missed or repeated work. Shown like [`Self::Unfinished`], and in red.
    Damage,
    /// Shown only if the runs differ.
    Other,
}

/// A row of the scoreboard.
pub(super) struct Row {
    pub(super) group: Group,
    pub(super) label: &'static str,
    pub(super) read: Read,
    /// The value for a subject that only the other run has a reading for.
    pub(super) absent: RowValue,
    /// Returns the moment at which its damage last grew, if it has one.
    pub(super) last_grew: LastGrew,
}

type Read = fn(&SettledRun) -> Readings;
type LastGrew = fn(&SettledRun) -> Option<HistoryPoint>;

const fn row(group: Group, label: &'static str, read: Read, absent: RowValue) -> Row {
    Row { group, label, read, absent, last_grew: |_| None }
}

const fn stopped(label: &'static str, read: Read) -> Row {
    row(Group::Unfinished, label, read, RowValue::Flag(false))
}

const fn outage(label: &'static str, read: Read) -> Row {
    row(Group::Outage, label, read, RowValue::Flag(false))
}

const fn open(label: &'static str, read: Read) -> Row {
    row(Group::Unfinished, label, read, RowValue::Count(0))
}

const fn damage(label: &'static str, read: Read, last_grew: LastGrew) -> Row {
    Row { group: Group::Damage, label, read, absent: RowValue::Count(0), last_grew }
}

const fn count(label: &'static str, read: Read) -> Row {
    row(Group::Other, label, read, RowValue::Count(0))
}

const fn flag(label: &'static str, read: Read) -> Row {
    row(Group::Other, label, read, RowValue::Flag(false))
}

const fn measure(label: &'static str, read: Read) -> Row {
    row(Group::Other, label, read, RowValue::Missing)
}

/// Returns a row that has the label and the numbers of a count of *Results*.
macro_rules! results {
    (damage, $count:ident) => {
        damage(
            Count::$count.label(),
            |run| messages::by_stream(run, Count::$count),
            |run| messages::last_grew(run, Count::$count),
        )
    };
    ($row:ident, $count:ident) => {
        $row(Count::$count.label(), |run| messages::by_stream(run, Count::$count))
    };
}

/// All rows.
pub(super) static ROWS: &[Row] = &[
    // What is stopped or unfinished at the end.
    stopped("Program still running, so counts can change", unfinished::programs),
    outage("Stream stopped at the end", unfinished::streams),
    outage("Consumer stopped at the end", unfinished::consumers),
    stopped("Blocked by max ack pending at the end", unfinished::blocked_consumers),
    outage("App stuck at the end", unfinished::apps),
    stopped("Still trying to publish at the end", unfinished::publishers),
    stopped("Still busy when the run was cut off", unfinished::run),
    results!(open, Unreachable),
    results!(open, StillOpen),
    open("Still being redelivered at the end", unfinished::redeliveries),
    open("Still waiting for an ack at the end", unfinished::acks),
    open("Not yet delivered at the end", unfinished::backlog),
    open("Not yet copied at the end", unfinished::copies),
    // Damage.
    results!(damage, Lost),
    results!(damage, LostButCopied),
    results!(damage, RemovedUnread),
    results!(damage, Undone),
    results!(damage, Missed),
    results!(damage, DoneTwice),
    results!(damage, StoredTwice),
    results!(damage, GivenUp),
    results!(damage, LostUpdates),
    results!(damage, LeftBehind),
    results!(damage, Diverged),
    results!(damage, Repeated),
    results!(damage, Skipped),
    // Chunks are known to be orphans only at the end.
    damage("Orphaned chunks", messages::orphaned_chunks, |_| None),
    damage("Undetected lock loss", locks::unnoticed_losses, locks::last_unnoticed_loss),
    // What became of the messages.
    results!(count, Acknowledged),
    results!(count, Rejected),
    count(Count::Unanswered.label(), messages::unanswered),
    results!(count, NoAckRequested),
    count("Never sent (publisher blocked or gave up)", messages::never_sent),
    count("Removed by a limit", messages::removed_by_limit),
    measure("Stored at the end", messages::held),
    // What the consumers did.
    measure("Processed", consumers::done),
    measure(Count::DeliveredAgain.label(), consumers::redelivered),
    measure("Terminated", consumers::terminated),
    count("Worker crashes during a task", consumers::crashes),
    // Times.
    measure("Longest time without a leader", times::without_leader),
    measure("Longest time in which publishes failed", times::failed_publishes),
    flag("Too few running replicas at some point", times::without_majority),
    measure("Longest time until a message was processed", times::until_done),
    measure("Longest time to reach max deliver", times::until_given_up),
    measure("Typical publish latency", times::usual_publish),
    // Answers to reads, and who won a race.
    measure("Fetched", reads::fetches),
    measure("Read", reads::gets),
    measure("History", reads::histories),
    measure("First to get the lock", locks::first_owners),
    measure("Last to hold the lock", locks::last_owners),
    measure("Time from the last renewal to a takeover", locks::takeovers),
];
