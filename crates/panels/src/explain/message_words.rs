//! The words for the messages in a row: a cell, or a bar that stands for many.

use std::ops::RangeInclusive;

use windtunnel_diagnosis::Tense;
use windtunnel_diagnosis::cause::removal;
use windtunnel_diagnosis::cause::state::UNFLUSHED;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::Count;
use windtunnel_model::{Bar, Cell, CellFacts, CellKind};

/// The grammatical subject of a sentence about one message, or about several.
#[derive(Clone, Copy, PartialEq)]
enum Extent {
    One,
    All,
    Part,
}

/// Returns "Message 7" or "Messages 7 to 9".
pub(super) fn messages(seqs: &RangeInclusive<u64>) -> String {
    if seqs.start() == seqs.end() {
        format!("Message {}", seqs.start())
    } else {
        format!("Messages {} to {}", seqs.start(), seqs.end())
    }
}

/// Returns "Message 7 in ORDERS on n1".
pub(super) fn title(
    seqs: &RangeInclusive<u64>,
    kind: CellKind,
    stream: &str,
    server: Option<&str>,
) -> String {
    match server {
        // An entry of a log gets its sequence only when it is stored.
        Some(server) if kind == CellKind::Appended => {
            let noun = if seqs.start() == seqs.end() { "A message" } else { "Messages" };
            format!("{noun} in the log of {server}")
        }
        Some(server) => format!("{} in {stream} on {server}", messages(seqs)),
        None => format!("{} in {stream}", messages(seqs)),
    }
}

/// `unreadable_on` is the name of the server that cannot read the message, if that server is drawn.
pub(super) fn describe_cell(
    cell: &Cell,
    is_unreachable: bool,
    unreadable_on: Option<&str>,
) -> Vec<String> {
    let CellFacts { last_seq, lifetime, removal, .. } = &cell.facts;
    if last_seq.is_some() {
        // The chunks of other uploads may lie between the first and the last.
        let what = if cell.kind == CellKind::Orphan {
            "that belong to no object"
        } else {
            "of one upload"
        };
        let mut sentences = vec![format!("This range has chunks {what}.")];
        sentences.extend(is_unreachable.then(|| unreachable(false)));
        return sentences;
    }
    let mut sentences = Vec::new();
    if let Some(cause) = removal {
        sentences.push(format!("It was removed {}.", removal::reason(*cause, 1, Tense::Past)));
    } else {
        sentences.extend(contents(cell));
    }
    let is_told = cell.kind == CellKind::Gap && removal.is_some();
    let is_plain = matches!(
        cell.kind,
        CellKind::Live | CellKind::Current | CellKind::Old | CellKind::Tombstone
    );
    if !is_told && (!is_plain || sentences.is_empty()) {
        sentences.push(state(cell.kind, Extent::One));
    }
    sentences.extend(unreadable_on.map(|it| format!("{it} cannot read it from its disk.")));
    sentences.extend(cell.harm.map(|harm| meaning(harm).to_owned()));
    if cell.facts.differs_from_leader {
        sentences.push("This replica and its leader differ under this sequence.".to_owned());
    } else if cell.differs {
        sentences.push(
            "The promoted mirror and its former origin differ under this sequence.".to_owned(),
        );
    }
    if is_unreachable {
        sentences.push(unreachable(cell.facts.server.is_some()));
    } else if let Some(limit) = lifetime {
        sentences.push(format!("It expires when it reaches the {}.", removal::limit_name(*limit)));
    }
    sentences
}

pub(super) fn describe_bar(bar: &Bar, is_unreachable: bool, is_replica: bool) -> Vec<String> {
    let extent = match (bar.seqs.start() == bar.seqs.end(), bar.is_uniform) {
        (true, _) => Extent::One,
        (false, true) => Extent::All,
        (false, false) => Extent::Part,
    };
    let mut sentences = vec![state(bar.kind, extent)];
    sentences.extend(bar.harm.map(|harm| format!("{}: {}.", subject(extent).0, harm.state())));
    sentences.extend(is_unreachable.then(|| unreachable(is_replica)));
    sentences
}

/// Returns the first sentence with which *Results* explains a kind of harm.
pub(super) fn meaning(harm: Count) -> &'static str {
    harm.meaning().split_inclusive(". ").next().unwrap_or_default().trim_end()
}

/// Returns what the message of a cell is, if the message is there.
fn contents(cell: &Cell) -> Option<String> {
    let subject = cell.facts.subject.as_deref()?;
    let is_marker = cell.kind == CellKind::Tombstone;
    Some(match (SubjectKind::parse(subject), &cell.facts.value) {
        (Some(SubjectKind::Key { key, .. }), Some(value)) => {
            let which = match cell.kind {
                // The origin of a mirror may have a later one.
                CellKind::Current => "this bucket's current value",
                CellKind::Old => "an earlier value",
                _ => "a value",
            };
            let value = if value.is_empty() { String::new() } else { format!(": {value}") };
            format!("It is {which} of the key `{key}`{value}.")
        }
        (Some(SubjectKind::Key { key, .. }), None) => match cell.facts.marker {
            Some(marker) => format!("It marks the key `{key}` as {}.", marker.state()),
            None => format!("It is a marker for the key `{key}`."),
        },
        (Some(SubjectKind::Meta { object, .. }), _) => format!("It is the metadata for {object}."),
        (Some(SubjectKind::Chunk { .. }), _) => "It is a chunk of an upload.".to_owned(),
        (None, _) if is_marker => format!("It marks a removal on the subject `{subject}`."),
        (None, _) => format!("It is stored with the subject `{subject}`."),
    })
}

const fn subject(extent: Extent) -> (&'static str, &'static str) {
    match extent {
        Extent::One => ("It", "is"),
        Extent::All => ("All of them", "are"),
        Extent::Part => ("Some of them", "are"),
    }
}

/// Returns the sentence for the kind of a cell or bar.
fn state(kind: CellKind, extent: Extent) -> String {
    if (kind, extent) == (CellKind::Gap, Extent::All) {
        return "None of them is stored here.".to_owned();
    }
    let (subject, is) = subject(extent);
    let state = match kind {
        CellKind::Live | CellKind::Current | CellKind::Old | CellKind::Tombstone => "stored",
        CellKind::Unflushed => UNFLUSHED,
        CellKind::Retained => "kept here, but no longer in its origin",
        CellKind::Gap => "not stored here",
        CellKind::Appended => "in a log, but not stored here yet",
        CellKind::Expected => "in the origin, but not copied yet",
        CellKind::Missing => "missing here, but stored on another server",
        CellKind::Lost => "lost, despite an ack",
        CellKind::Orphan => "orphaned: the upload has no metadata",
        CellKind::Hole => "not stored here, but its object needs it",
        CellKind::Damaged => "damaged",
    };
    format!("{subject} {is} {state}.")
}

/// Returns the sentence for messages on dead servers. A mirror may still have them.
fn unreachable(is_replica: bool) -> String {
    if is_replica { "This server is down." } else { "All servers of this stream are down." }
        .to_owned()
}
