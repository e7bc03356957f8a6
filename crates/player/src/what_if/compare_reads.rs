//! Compares what the user's own reads return in two runs, and the chunks that uploads have left behind.

use windtunnel_engine::client::kv::{KvEntry, KvError, KvResult, Operation};
use windtunnel_engine::client::object::ObjectResult;
use windtunnel_engine::client::{Call, Client, Delivery, Outcome, kv};
use windtunnel_view::base::format::{count, list, size};

use super::difference::{Aspect, Difference, Direction, Gravity};
use super::judged::Sides;
use super::topics::counted;

/// The most messages of a fetch that are named one by one.
const MAX_NAMED: usize = 3;

/// A read that has ended.
struct Read {
    /// The read, after "its last" or "an earlier": "fetch from billing".
    name: String,
    /// Its result: "message 3".
    result: String,
}

/// Finds the latest read that returns something else in the changed run.
pub(super) fn reads([original, changed]: Sides<'_>) -> Option<Difference> {
    changed.world.clients().find_map(|(process, _, client)| {
        let app = changed.world.name(process);
        let before = reads_by(original.world.client(original.world.process(app)?)?);
        let after = reads_by(client);
        if !before.iter().map(|it| &it.name).eq(after.iter().map(|it| &it.name)) {
            return None;
        }
        let index = before.iter().zip(&after).rposition(|(old, new)| old.result != new.result)?;
        let Read { name, result } = &after[index];
        let is_last = after[index + 1..].iter().all(|later| later.name != *name);
        let which = if is_last { "the last" } else { "an earlier" };
        Some(Difference {
            gravity: Gravity::Minor,
            direction: Direction::Neither,
            aspect: Aspect::Read,
            clause: format!(
                "{which} {name} gives {app} {result} (originally {})",
                before[index].result
            ),
        })
    })
}

/// Compares the numbers of chunks that belong to no object.
pub(super) fn orphans(sides: Sides<'_>) -> Option<Difference> {
    let [before, after] = sides.map(|side| side.orphaned_chunks());
    // Their number only tells when an upload broke off.
    if (before == 0) == (after == 0) {
        return None;
    }
    Some(Difference {
        gravity: Gravity::Harm,
        direction: Direction::between(before, after),
        aspect: Aspect::Other,
        clause: format!("{} left without an object (originally {before})", counted(after, "chunk")),
    })
}

fn reads_by(client: &Client) -> Vec<Read> {
    let by_hand = client.ops().filter(|(_, op)| !op.own && op.part_of.is_none());
    by_hand.filter_map(|(_, op)| describe(&op.call, op.outcome.as_deref()?)).collect()
}

fn describe(call: &Call, outcome: &Outcome) -> Option<Read> {
    let name = match call {
        Call::Next { consumer, .. } => format!("fetch from {consumer}"),
        Call::Kv(op) if op.act == kv::OpKind::Get => format!("read of {}", op.key),
        Call::Kv(op) if op.act == kv::OpKind::History => format!("history of {}", op.key),
        Call::Object(op) => format!("read of {}", op.name),
        _ => return None,
    };
    let result = match outcome {
        Outcome::Fetched { messages, .. } => {
            let deliveries = messages.iter().filter_map(Delivery::from_message);
            let sequences: Vec<String> = deliveries.map(|it| it.stream_seq.to_string()).collect();
            match sequences.len() {
                0 => "nothing".to_owned(),
                1 => format!("message {}", list(&sequences)),
                2..=MAX_NAMED => format!("messages {}", list(&sequences)),
                many => count(many as u64, "message"),
            }
        }
        Outcome::Kv(Ok(KvResult::Entry(entry))) => format!("revision {}", entry.revision),
        Outcome::Kv(Ok(KvResult::Entries(entries))) => describe_history(entries),
        Outcome::Kv(Err(KvError::KeyNotFound)) => "nothing".to_owned(),
        Outcome::Object(Ok(ObjectResult::Downloaded(download))) => {
            format!("a whole object of {}", size(download.info.size))
        }
        _ => return None,
    };
    Some(Read { name, result })
}

fn describe_history(entries: &[KvEntry]) -> String {
    let values = entries.iter().filter(|entry| entry.operation == Operation::Put).count() as u64;
    match entries.len() as u64 - values {
        0 => count(values, "value"),
        markers if values == 0 => format!("only {}", count(markers, "delete marker")),
        markers => format!("{} and {}", count(values, "value"), count(markers, "delete marker")),
    }
}
