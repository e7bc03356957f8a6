//! A key-value bucket: its keys with their revisions, its watchers, and the refused updates.

use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::world::bucket::{Bucket, Key};
use windtunnel_engine::world::{Replica, StreamView};
use windtunnel_model::{CellKind, EntryCell, Row, Section, Stat, StoredEntry, TimeLeft, Tone};
use windtunnel_query::Entity;
use windtunnel_query::format::{age, brief, size, time_left};
use windtunnel_query::names::Names;
use windtunnel_query::stores::bucket;
use windtunnel_query::stores::bucket::RefusedUpdate;
use windtunnel_query::streams::stream_content::{self, Stream};
use windtunnel_text::{escaped, grouped};

use super::entries;
use super::parts::{badge, row, stat, table};

/// The highest number of characters shown of a value.
const MAX_VALUE_CHARS: usize = 200;

pub(super) fn stats(stream: &Stream) -> Vec<Stat> {
    let bucket = Bucket::from_stream(stream);
    let state = stream_content::state(stream);
    vec![
        stat("keys", grouped(bucket.live)),
        // Counts values as the API does: with history and markers.
        stat("values", grouped(state.messages)),
        stat("revision", grouped(state.last_seq)),
        stat("bytes", size(state.bytes)),
    ]
}

pub(super) fn sections(
    names: Names<'_>,
    view: &StreamView<'_>,
    best: &Replica<'_>,
    max_rows: usize,
) -> Vec<Section> {
    let bucket = Bucket::from_stream(best.stream);
    let keys =
        bucket.keys.iter().take(max_rows).map(|key| key_entry(names, view, best.stream, key));
    let contents = Section::Entries {
        objects: false,
        rows: keys.collect(),
        more: bucket.keys.len().saturating_sub(max_rows),
        empty: "No keys. To add one, press Put.",
    };
    let losses = RefusedUpdate::all(names, view.name, &bucket);
    let rejected = (!losses.is_empty()).then(|| rejected_updates(names, &losses));
    entries::sections(names, view, contents, rejected, bucket.left_out, "older key")
}

fn key_entry(names: Names<'_>, view: &StreamView<'_>, stream: &Stream, key: &Key) -> StoredEntry {
    let now = names.world().now();
    let count = key.revisions.len();
    let cells = key.revisions.iter().enumerate().map(|(n, revision)| {
        let number = revision.number();
        let (kind, what) = match revision.operation {
            Operation::Put if n + 1 < count => (CellKind::Old, "an earlier value".to_owned()),
            Operation::Put => (CellKind::Live, "the value".to_owned()),
            _ => (CellKind::Tombstone, format!("a marker: {}", bucket::state(revision))),
        };
        let word = bucket::word(revision);
        EntryCell {
            entity: Entity::message(view.cluster, view.name, number),
            text: word.map_or_else(|| number.to_string(), |word| format!("{word} {number}")),
            kind,
            a11y: match word {
                Some(word) => format!("{}: {word} {number}, {what}", key.name),
                None => format!("{}: revision {number}, {what}", key.name),
            },
        }
    });
    let last = key.last();
    let marker = last.filter(|last| last.operation != Operation::Put);
    StoredEntry {
        name: key.name.clone(),
        state: marker.map(|last| badge(bucket::state(last), Tone::Muted)),
        value: last
            .filter(|last| last.operation == Operation::Put)
            .map(|last| escaped(&last.message.payload, MAX_VALUE_CHARS)),
        cells: cells.collect(),
        left: last.and_then(|last| {
            let (at, span) = last.expires(stream.config())?;
            let remaining = at.since(now);
            let share = (remaining.0 as f64 / span.0.max(1) as f64).clamp(0.0, 1.0);
            Some(TimeLeft {
                share,
                words: format!("{} of {} left", time_left(remaining), brief(span)),
            })
        }),
        age: last.map(|last| age(now.since(last.message.at))),
        ..StoredEntry::default()
    }
}

/// Returns the refused updates, the last one first.
fn rejected_updates(names: Names<'_>, losses: &[(String, RefusedUpdate)]) -> Section {
    let now = names.world().now();
    let revision = |seq: u64| if seq == 0 { "none".to_owned() } else { seq.to_string() };
    let rows = losses.iter().rev().map(|(key, loss)| Row {
        entity: Some(Entity::Event(loss.event)),
        tone: Some(Tone::Fault),
        ..row(vec![
            names.name(loss.by),
            key.clone(),
            revision(loss.expected),
            loss.found.map_or_else(|| "being written".to_owned(), revision),
            age(now.since(loss.at)),
        ])
    });
    table("Rejected updates", vec!["App", "Key", "Expected", "Found", "Age"], rows.collect(), "")
}
