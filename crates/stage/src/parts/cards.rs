//! A bucket or an object store on the stage. A bucket is a stream, so one frame shows the stream's messages,
//! and below them the same messages by key or object. Where height is short, it shows only the keys or
//! objects, with a switch to the plain stream.

use std::collections::BTreeMap;

use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_model::{
    Anchor, Card, CardRow, Cell, CellKind, Label, Point, Rect, Scale, StreamRow, TextStyle, Tone,
    ViewSwitch,
};
use windtunnel_text::count;

use super::bucket_rows::{Contents, Entry};
use super::cells::{self, CellRow};
use super::context::StageContext;
use super::key_rows::{self, KeyColumns};
use super::object_rows::{self, ObjectColumns};
use super::replica_rows;
use super::sequences::Sequences;
use crate::layout::labels::{fit, fit_name, in_row, pick_most_urgent};
use crate::layout::{KEYS_HEADING_HEIGHT, KEYS_PAD, StreamRowPlace};

/// The space at the left and right of the rows.
const PAD: f64 = 12.0;
const SLIM_PAD: f64 = 4.0;
/// The minimum width of a bucket at which revisions are aligned below their messages.
const MIN_ALIGNED_WIDTH: f64 = 470.0;

/// Fills the frame of a bucket or store. Returns a description of its rows for screen readers, each after a
/// semicolon.
pub(super) fn fill<'a>(
    cx: StageContext<'a>,
    sequences: &'a Sequences<'a>,
    kind: BucketKind<'_>,
    contents: &Contents,
    place: &StreamRowPlace,
    stream_row: &mut StreamRow,
) -> String {
    let owner = sequences.owner;
    let rect = place.rect;
    let noun = match kind {
        BucketKind::Bucket(_) => "key",
        BucketKind::Store(_) => "object",
    };
    let mut card = Card::default();
    let has_stream = place.cells_height > 0.0;
    let top =
        rect.y + KEYS_PAD + if has_stream { place.cells_height + KEYS_HEADING_HEIGHT } else { 0.0 };
    let is_slim = cx.is_slim(owner.cluster);
    let pad = if is_slim { SLIM_PAD } else { PAD };
    let row = |n: usize| {
        Rect::new(rect.x + pad, top + n as f64 * place.key_row, rect.w - 2.0 * pad, place.key_row)
    };
    let (shown, hidden) = visible_rows(cx, contents, place.key_rows);
    let entries = || shown.iter().filter_map(|(_, entry)| *entry);
    let keys = KeyColumns::new(sequences.stream, entries(), row(0), cx.draw.keys);
    let has_strip = has_stream && place.replicas.is_empty();
    let is_aligned =
        has_strip && rect.w >= MIN_ALIGNED_WIDTH && matches!(kind, BucketKind::Bucket(_));
    let mut strip = CellRow::empty(rect.centre().x);
    if has_strip {
        let left = if is_aligned { keys.revisions() } else { rect.x };
        let area = Rect::new(left, rect.y, rect.right() - left, place.cells_height);
        strip = cells::draw(cx, sequences, &[], area, 0.0);
        stream_row.columns.clone_from(&strip.columns);
        add_stream_heading(owner, Rect { h: place.cells_height, ..rect }, area.x, &mut card);
    } else if has_stream {
        replica_rows::add(cx, sequences, place, 0.0, stream_row);
        strip.inlet_x = stream_row.inlet_x;
        strip.scale = stream_row.scale;
    }
    let of_replicas = stream_row.replicas.iter_mut().flat_map(|row| &mut row.cells);
    mark_orphans(contents, strip.cells.iter_mut().chain(of_replicas));
    if has_stream {
        let line = Rect { y: rect.y + place.cells_height + 3.0, h: KEYS_HEADING_HEIGHT, ..rect };
        let long = format!("The same messages, by {noun}");
        let fits = fit(&long, TextStyle::Small, rect.w - PAD) == long;
        let text = if fits { long } else { format!("By {noun}") };
        card.headings.push(in_row(text, line, rect.x + PAD, TextStyle::Small, Tone::Muted));
    }
    let objects = ObjectColumns::new(entries(), row(0), place.has_switch);
    let mut a11y = String::new();
    for (n, (id, entry)) in shown.iter().enumerate() {
        let mut drawn = match entry {
            Some(Entry::Key { key, .. }) if is_slim => {
                key_rows::in_two_lines(cx, owner, key, row(n))
            }
            Some(entry) if is_slim => object_rows::in_two_lines(cx, owner, entry, row(n)),
            Some(Entry::Key { key, too_late }) => {
                let above = (is_aligned && strip.scale == Scale::Cards).then_some(&strip);
                stream_row.timers.extend(keys.expiry(sequences, key, row(n)));
                keys.draw(cx, owner, key, too_late, row(n), above)
            }
            Some(entry) => objects.draw(cx, owner, entry, row(n)),
            None => removed_row(id, row(n)),
        };
        a11y.push_str(&format!("; {}", drawn.a11y));
        if n > 0 && place.key_row > 20.0 {
            card.rules.push([Point::new(rect.x, row(n).y), Point::new(rect.right(), row(n).y)]);
        }
        if is_aligned && card.tie.is_none() {
            card.tie = tie(&strip, &drawn);
        }
        drawn.words.retain(|label| !label.text.is_empty());
        card.rows.push(drawn);
    }
    let more = match hidden {
        0 if shown.is_empty() => Some(format!("no {noun}s")),
        0 => None,
        _ => Some(format!("+{}", count(hidden as u64, &format!("more {noun}")))),
    };
    if hidden > 0
        && let Some(more) = &more
    {
        a11y.push_str(&format!("; {more}"));
    }
    let last_row = row(shown.len());
    card.more = more.map(|text| in_row(text, last_row, last_row.x, TextStyle::Small, Tone::Muted));
    stream_row.card = Some(card);
    strip.move_into(stream_row);
    a11y
}

fn mark_orphans<'a>(contents: &Contents, cells: impl Iterator<Item = &'a mut Cell>) {
    for cell in cells.filter(|cell| cell.kind.is_held() && contents.is_orphan(cell.seq)) {
        cell.kind = CellKind::Orphan;
        cell.tone = Tone::Fault;
        cell.label.tone = Tone::Fault;
        cell.topic = None;
    }
}

/// Returns the line between the solid revision in a key's row and the same message in the stream.
fn tie(strip: &CellRow, row: &CardRow) -> Option<[Point; 2]> {
    let lit = row.cells.iter().find(|cell| cell.is_lit)?;
    let above = strip.cells.iter().find(|cell| cell.seq == lit.seq)?.rect;
    Some([above.bottom(), lit.rect.y].map(|y| Point::new(above.centre().x, y)))
}

/// Returns the names and contents of the rows that fit, and the number of entries that have no row. If there
/// are too many, the most recently changed ones are shown.
fn visible_rows<'a>(
    cx: StageContext<'_>,
    contents: &'a Contents,
    max_rows: usize,
) -> (Vec<(&'a str, Option<&'a Entry>)>, usize) {
    let events = cx.names.trace().len();
    let by_id: BTreeMap<&str, &Entry> = contents.entries.iter().map(|it| (it.id(), it)).collect();
    let rows = contents.rows.iter().map(|row| (row, by_id.get(row.id.as_str()).copied()));
    let rows = rows.filter(|(row, entry)| entry.is_some() || row.was_there(events));
    let candidates: Vec<_> = rows.map(|(row, entry)| (row.id.as_str(), entry)).collect();
    // If not all entries fit, the last row counts the others.
    let max_rows = if by_id.len() > max_rows { max_rows - 1 } else { max_rows };
    let shown = pick_most_urgent(&candidates, max_rows, |(_, entry)| entry.map(Entry::recency));
    let hidden = by_id.len() - shown.iter().filter(|(_, entry)| entry.is_some()).count();
    (shown.into_iter().copied().collect(), hidden + contents.left_out as usize)
}

/// Adds the heading of the messages, which begin at `cells_x`, and the line below them.
fn add_stream_heading(owner: &StreamView<'_>, strip: Rect, cells_x: f64, card: &mut Card) {
    let x = strip.x + PAD;
    let small = |text: String, row: Rect| in_row(text, row, x, TextStyle::Small, Tone::Muted);
    if cells_x > x {
        let line = |by: f64| strip.moved(Point::new(0.0, by));
        let name = fit_name(owner.name, TextStyle::Mono, cells_x - x);
        card.headings.push(small("Stored as the stream".to_owned(), line(-8.0)));
        card.headings.push(in_row(name, line(8.0), x, TextStyle::Mono, Tone::Text));
    }
    card.rules.push([strip.x, strip.right()].map(|x| Point::new(x, strip.bottom())));
}

/// Returns the row of a key or object that has no message any more.
fn removed_row(name: &str, row: Rect) -> CardRow {
    let style = TextStyle::SmallMono;
    let label = in_row(fit_name(name, style, row.w * 0.6), row, row.x, style, Tone::Faint);
    let word =
        in_row("gone".to_owned(), row, label.rect().right() + 10.0, TextStyle::Small, Tone::Muted);
    CardRow { words: vec![label, word], a11y: format!("{name}: gone"), ..CardRow::default() }
}

/// Returns the switch between the two views, with its upper left corner at `at`.
pub(super) fn switch(stream: &str, kind: BucketKind<'_>, is_plain: bool, at: Point) -> ViewSwitch {
    let style = TextStyle::Small;
    let y = at.y;
    let half = |text: &str, x: f64, on: bool| {
        let w = style.width(text) + 10.0;
        let at = Point::new(x + w / 2.0, y + 12.0);
        let tone = if on { Tone::Text } else { Tone::Muted };
        (
            Rect::new(x, y, w, 16.0),
            Label::new(text.to_owned(), at, style, tone).anchored(Anchor::Middle),
        )
    };
    let (left, first) = half(kind.short(), at.x, !is_plain);
    let (right, second) = half("Stream", left.right(), is_plain);
    let other = if is_plain { kind.word() } else { "plain stream" };
    ViewSwitch {
        rect: left.union(&right),
        words: vec![first, second],
        on: if is_plain { right } else { left },
        a11y: format!("{stream}: show the {other}"),
    }
}
