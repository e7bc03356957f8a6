//! An object store: its objects with their chunks, the servers that have them, and orphaned chunks.

use windtunnel_engine::world::bucket::{Object, ObjectStore, Upload};
use windtunnel_engine::world::{Replica, StreamView};
use windtunnel_model::{CellKind, EntryCell, Fact, ReplicaCells, Section, Stat, StoredEntry, Tone};
use windtunnel_query::Entity;
use windtunnel_query::format::{age, size};
use windtunnel_query::names::Names;
use windtunnel_query::stores::bucket;
use windtunnel_query::streams::stream_content::{self, Stream};
use windtunnel_text::count;

use super::entries;
use super::parts::{badge, fact, facts, stat};

/// The highest number of chunks shown for an object.
const MAX_CHUNKS_SHOWN: usize = 32;

pub(super) fn stats(stream: &Stream) -> Vec<Stat> {
    let store = ObjectStore::whole(stream);
    let state = stream_content::state(stream);
    let chunks: usize = store.objects.iter().map(|object| object.chunks.len()).sum();
    let orphans: usize = store.orphans.iter().map(|upload| upload.chunks.len()).sum();
    vec![
        stat("objects", store.live()),
        stat("chunks", chunks),
        stat("orphaned chunks", orphans),
        stat("bytes", size(state.bytes)),
    ]
}

pub(super) fn sections(
    names: Names<'_>,
    view: &StreamView<'_>,
    best: &Replica<'_>,
    max_rows: usize,
) -> Vec<Section> {
    let store = ObjectStore::from_stream(best.stream);
    let objects = store.objects.iter().map(|object| object_entry(names, view, object));
    let orphans = store.orphans.iter().map(|upload| orphan(names, view, upload));
    let total = store.objects.len() + store.orphans.len();
    let contents = Section::Entries {
        objects: true,
        rows: objects.chain(orphans).take(max_rows).collect(),
        more: total.saturating_sub(max_rows),
        empty: "No objects. To add one, press Put object.",
    };
    entries::sections(names, view, contents, None, store.left_out, "older object")
}

fn object_entry(names: Names<'_>, view: &StreamView<'_>, object: &Object) -> StoredEntry {
    let now = names.world().now();
    let mut cells = chunk_cells(view, &object.name, &object.chunks, CellKind::Live);
    let (kind, text, what) = if object.info.deleted {
        (CellKind::Tombstone, "DEL", "the meta message that marks it as deleted")
    } else {
        (CellKind::Old, "meta", "the meta message that describes it")
    };
    let seq = object.meta.seq;
    cells.push(EntryCell {
        entity: Entity::message(view.cluster, view.name, seq),
        text: format!("{text} {seq}"),
        kind,
        a11y: format!("{}: {text} {seq}, {what}", object.name),
    });
    let info = &object.info;
    StoredEntry {
        age: Some(age(now.since(object.meta.at))),
        name: object.name.clone(),
        state: match (info.deleted, info.link()) {
            (true, _) => Some(badge("deleted", Tone::Muted)),
            (_, Some(_)) => Some(badge("link", Tone::Mirror)),
            _ if object.is_broken() => {
                let text = format!("{} of {}", object.chunks.len(), count(info.chunks, "chunk"));
                Some(badge(text, Tone::Fault))
            }
            _ => None,
        },
        copies: copies(names, view, &cells),
        left_out: object.chunks.len().saturating_sub(MAX_CHUNKS_SHOWN),
        cells,
        facts: object_facts(object),
        ..StoredEntry::default()
    }
}

/// Returns the facts of the object that a message describes or is a chunk of, if there is one.
pub(super) fn message_section(stream: &Stream, seq: u64) -> Option<Section> {
    let store = ObjectStore::from_stream(stream);
    let mut objects = store.objects.iter();
    let object = objects.find(|object| object.meta.seq == seq || object.chunks.contains(&seq))?;
    Some(facts(&format!("Object {}", object.name), object_facts(object)))
}

/// Returns the facts of an object, its metadata first.
fn object_facts(object: &Object) -> Vec<Fact> {
    let info = &object.info;
    let mut facts: Vec<Fact> =
        bucket::metadata(info).iter().map(|(name, value)| fact(name, value)).collect();
    if info.deleted {
        facts.push(fact("upload", &info.nuid));
    } else if let Some(to) = info.link() {
        facts.push(fact("link to", bucket::link(to)));
    } else {
        let chunks = count(info.chunks, "chunk");
        facts.push(fact("size", format!("{} in {chunks}", size(info.size))));
        facts.push(fact("digest", info.digest.as_deref().unwrap_or_default()));
        facts.push(fact("upload", &info.nuid));
    }
    facts
}

fn orphan(names: Names<'_>, view: &StreamView<'_>, upload: &Upload) -> StoredEntry {
    let cells = chunk_cells(view, "no meta message", &upload.chunks, CellKind::Orphan);
    let what = "These chunks do not belong to any object, which is normal during an upload. An upload \
        that fails or overlaps with another of the same object can leave chunks behind. After a failed \
        replacement, they may be all that is left of the previous version.";
    StoredEntry {
        name: "no meta message".to_owned(),
        state: Some(badge("orphaned", Tone::Fault)),
        value: Some(what.to_owned()),
        copies: copies(names, view, &cells),
        left_out: upload.chunks.len().saturating_sub(MAX_CHUNKS_SHOWN),
        cells,
        facts: vec![fact("size", size(upload.bytes)), fact("upload", &upload.nuid)],
        ..StoredEntry::default()
    }
}

fn chunk_cells(
    view: &StreamView<'_>,
    name: &str,
    chunks: &[u64],
    kind: CellKind,
) -> Vec<EntryCell> {
    let cell = |(n, seq): (usize, &u64)| EntryCell {
        entity: Entity::message(view.cluster, view.name, *seq),
        text: seq.to_string(),
        kind,
        a11y: format!("{name}: chunk {} of {}, sequence {seq}", n + 1, chunks.len()),
    };
    chunks.iter().take(MAX_CHUNKS_SHOWN).enumerate().map(cell).collect()
}

/// Returns for each server which of the messages it has; nothing for a stream with a single replica.
fn copies(names: Names<'_>, view: &StreamView<'_>, cells: &[EntryCell]) -> Vec<ReplicaCells> {
    if view.replicas.len() < 2 {
        return Vec::new();
    }
    let has = |replica: &Replica<'_>, cell: &EntryCell| match &cell.entity {
        Entity::Message { seq, .. } => stream_content::get(replica.stream, *seq).is_some(),
        _ => false,
    };
    let row = |replica: &Replica<'_>| ReplicaCells {
        server: names.name(replica.server),
        has: cells.iter().map(|cell| has(replica, cell)).collect(),
    };
    view.replicas.iter().map(row).collect()
}
