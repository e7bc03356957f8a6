//! The rows that count the messages of each consumer.

use std::collections::BTreeSet;

use windtunnel_engine::world::results::{ConsumerLog, Deliveries};
use windtunnel_text::grouped;

use super::messages;
use super::reading::{Readings, RowSubject, RowValue, sums, total};
use super::unfinished::unacked;
use crate::settled::SettledRun;

/// Returns the number of messages that the clients of each consumer have finished.
pub(super) fn done(run: &SettledRun) -> Readings {
    let consumers = run.world.consumers();
    let all = consumers.iter().map(|view| (RowSubject::consumer(view), 0));
    let finishes = run.messages().flat_map(|message| {
        // A consumer and its successor share a row, and a message counts once in that row.
        let rows: BTreeSet<_> =
            message.done_by().into_iter().map(RowSubject::for_consumer).collect();
        rows.into_iter().map(|row| (row, 1))
    });
    let mut readings = sums(all.chain(finishes));
    if run.has_forgotten_messages() {
        for value in readings.values_mut() {
            if let RowValue::Count(count @ 1..) = *value {
                *value = RowValue::AtLeast(count);
            }
        }
    }
    readings
}

/// Returns the number of messages that the clients of any consumer have finished.
pub(super) fn done_by_any(run: &SettledRun) -> Readings {
    let done = run.messages().filter(|message| !message.done_by().is_empty()).count() as u64;
    let value =
        if run.has_forgotten_messages() { RowValue::AtLeast(done) } else { RowValue::Count(done) };
    Readings::from([(RowSubject::Run, value)])
}

/// Returns the number of messages that no consumer's client has finished, including those never sent.
pub(super) fn unprocessed(run: &SettledRun) -> u64 {
    let published = run.messages().filter(|message| message.done_by().is_empty()).count() as u64;
    published + total(&messages::never_sent(run))
}

/// Returns the number of redelivered messages, and the highest delivery count if that exceeds two.
pub(super) fn redelivered(run: &SettledRun) -> Readings {
    read_logs(run, |log| {
        let messages = count_in(log, |deliveries| deliveries.count > 1);
        // As on the stage, a delivery counts before it has left the server.
        let view = run.world.consumer_by_key(&log.key);
        let pending = view.iter().flat_map(unacked);
        match log.deliveries_from(0).map(|(_, it)| it.count).chain(pending).max() {
            Some(most @ 3..) if !matches!(messages, RowValue::AtLeast(_)) => {
                RowValue::Remarked(messages.count(), format!("delivered up to {}×", grouped(most)))
            }
            _ => messages,
        }
    })
}

/// Counts the messages that no worker has finished, because an ack for another domain has ended them.
pub(super) fn acked_by_mistake(run: &SettledRun) -> Readings {
    let mut mistakes = Vec::new();
    let places = run.messages().flat_map(|message| &message.placements);
    for stream in places.map(|place| &place.stream).collect::<BTreeSet<_>>() {
        for log in run.world.consumer_logs(stream) {
            for (id, deliveries) in log.deliveries_from(0) {
                if deliveries.end.is_some_and(|end| end.meant_for.is_some())
                    && let Some((_, message)) = run.world.tracked_at(stream, id.seq, id.at)
                    && message.times_done(&log.key) == 0
                {
                    mistakes.push((RowSubject::Stream(stream.address()), 1));
                }
            }
        }
    }
    sums(mistakes)
}

pub(super) fn crashes(run: &SettledRun) -> Readings {
    let apps = run.world.clients().filter_map(|(.., client)| client.app());
    sums(apps.map(|app| (RowSubject::Run, app.counters().crashes)))
}

pub(super) fn terminated(run: &SettledRun) -> Readings {
    read_logs(run, |log| count_in(log, |deliveries| deliveries.end.is_some_and(|end| end.is_term)))
}

/// Counts the consumer's messages whose deliveries satisfy `is_wanted`. If the log has forgotten old
/// messages, returns `RowValue::AtLeast`.
fn count_in(log: &ConsumerLog, is_wanted: impl Fn(&Deliveries) -> bool) -> RowValue {
    let count = log.deliveries_from(0).filter(|(_, it)| is_wanted(it)).count() as u64;
    if log.detailed_from > 1 { RowValue::AtLeast(count) } else { RowValue::Count(count) }
}

/// Returns a value for each consumer.
fn read_logs(run: &SettledRun, value: impl Fn(&ConsumerLog) -> RowValue) -> Readings {
    let mut readings = Readings::new();
    for stream in &run.world.streams() {
        for log in run.world.consumer_logs(&stream.key()) {
            readings.insert(RowSubject::for_consumer(&log.key), value(log));
        }
    }
    readings
}
