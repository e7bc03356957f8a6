//! The rows for the answers to the user's own requests: failures, fetches, gets and histories.

use std::collections::BTreeMap;

use windtunnel_engine::client::kv::{KvEntry, KvError, KvResult, OpKind, Operation};
use windtunnel_engine::client::object::ObjectResult;
use windtunnel_engine::client::{Call, CallOutcome, Delivery};
use windtunnel_engine::nats::Message;
use windtunnel_engine::world::results::HistoryPoint;
use windtunnel_query::format::size;
use windtunnel_text::count;
use windtunnel_what_if::failed_requests;

use super::reading::{Readings, RowSubject, RowValue, sums};
use crate::settled::SettledRun;

/// The number of the latest answers that a cell lists, and of the messages that an answer names.
const MAX_LISTED: usize = 3;

pub(super) fn failures(run: &SettledRun) -> Readings {
    let apps = failed_requests(&run.world).into_iter().map(|it| run.world.name(it.app));
    sums(apps.map(|app| (RowSubject::App(app.into()), 1)))
}

/// Returns the moment just after the last failed request was made.
pub(super) fn last_failure(run: &SettledRun) -> Option<HistoryPoint> {
    let at = failed_requests(&run.world).into_iter().map(|it| it.at).max()?;
    let input = run.source.run.inputs.iter().rfind(|logged| logged.at == at)?;
    Some(HistoryPoint { at, position: input.position + 1 })
}

pub(super) fn fetches(run: &SettledRun) -> Readings {
    answers(run, |call, _| match call {
        Call::Next { consumer, .. } => Some(consumer.to_string()),
        _ => None,
    })
}

pub(super) fn gets(run: &SettledRun) -> Readings {
    answers(run, |call, outcome| match (call, outcome) {
        (Call::Kv(op), _) if op.act == OpKind::Get => Some(op.key.to_string()),
        (Call::Object(op), CallOutcome::Object(Ok(ObjectResult::Downloaded(_)))) => {
            Some(op.name.to_string())
        }
        _ => None,
    })
}

pub(super) fn histories(run: &SettledRun) -> Readings {
    answers(run, |call, _| match call {
        Call::Kv(op) if op.act == OpKind::History => Some(op.key.to_string()),
        _ => None,
    })
}

/// Returns the latest answers that each app got, for each consumer, key or object that it read. `read`
/// returns the name of that thing for a call, or `None` to skip the call.
fn answers(run: &SettledRun, read: impl Fn(&Call, &CallOutcome) -> Option<String>) -> Readings {
    let mut answers: BTreeMap<RowSubject, Vec<String>> = BTreeMap::new();
    for (process, _, client) in run.world.clients() {
        for (_, op) in client.ops().filter(|(_, op)| !op.own && op.part_of.is_none()) {
            if let Some(outcome) = &op.outcome
                && let Some(name) = read(&op.call, outcome)
            {
                let subject = RowSubject::Read { app: run.world.name(process).into(), name };
                answers.entry(subject).or_default().push(describe(outcome));
            }
        }
    }
    answers.into_iter().map(|(subject, all)| (subject, RowValue::Text(join_latest(&all)))).collect()
}

fn join_latest(answers: &[String]) -> String {
    let left_out = answers.len().saturating_sub(MAX_LISTED);
    let latest = answers[left_out..].join(", then ");
    if left_out == 0 { latest } else { format!("… {latest}") }
}

fn describe(outcome: &CallOutcome) -> String {
    match outcome {
        CallOutcome::Fetched { messages, .. } => describe_fetch(messages),
        CallOutcome::Kv(Ok(KvResult::Entry(entry))) => format!("revision {}", entry.revision),
        CallOutcome::Kv(Ok(KvResult::Entries(entries))) => describe_history(entries),
        CallOutcome::Kv(Err(KvError::KeyNotFound)) => "not found".to_owned(),
        CallOutcome::Object(Ok(ObjectResult::Downloaded(download))) => size(download.info.size),
        _ => "an error".to_owned(),
    }
}

fn describe_fetch(messages: &[Message]) -> String {
    let deliveries = messages.iter().filter_map(Delivery::from_message);
    let sequences: Vec<String> = deliveries.map(|it| format!("#{}", it.stream_seq)).collect();
    match sequences.len() {
        0 => "nothing".to_owned(),
        1..=MAX_LISTED => sequences.join(" "),
        many => count(many as u64, "message"),
    }
}

fn describe_history(entries: &[KvEntry]) -> String {
    let values = entries.iter().filter(|entry| entry.operation == Operation::Put).count() as u64;
    match entries.len() as u64 - values {
        0 => count(values, "value"),
        markers if values == 0 => count(markers, "delete marker"),
        markers => format!("{} and {}", count(values, "value"), count(markers, "delete marker")),
    }
}
