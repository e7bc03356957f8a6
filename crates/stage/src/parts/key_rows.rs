//! The row of a key: its name, its current value, the time until that expires, and its revisions.

use std::ops::Range;

use windtunnel_engine::client::kv::Operation;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::StreamView;
use windtunnel_engine::world::bucket::{Key, Revision};
use windtunnel_model::{
    Anchor, CardRow, Cell, CellKind, Face, Label, Point, Rect, TextStyle, Timer, TimerKind,
    TimerLook, Tone,
};
use windtunnel_query::stores::bucket;
use windtunnel_query::streams::stream_content::Stream;
use windtunnel_text::escaped;

use super::bucket_rows::Entry;
use super::cell_ranges::OLDER;
use super::cells::CellRow;
use super::context::{Paint, StageContext, message_entity};
use super::sequences::Sequences;
use super::single_cell::{add_message, plain_cell};
use crate::layout::labels::{fit, fit_name, in_row};

/// The limits of the size of a revision's icon.
const MIN_ICON_SIZE: f64 = 14.0;
const MAX_ICON_SIZE: f64 = 24.0;
/// The maximum number of characters that are shown of a value.
const MAX_VALUE_CHARS: usize = 48;
/// The space between two columns, and between two revisions.
const GUTTER: f64 = 10.0;
const REVISION_GAP: f64 = 4.0;
/// The width of the bar of a value that expires.
const EXPIRY_BAR_WIDTH: f64 = 24.0;
/// The width of that bar together with the time beside it.
const EXPIRY_WIDTH: f64 = 68.0;
/// The minimum and maximum width of a revision that does not stand below its message.
const MIN_REVISION_WIDTH: f64 = 46.0;
const MAX_REVISION_WIDTH: f64 = 150.0;
/// The minimum width of the columns before the revisions, so that the heading of the stream fits above them.
const MIN_TEXT_COLUMNS_WIDTH: f64 = 150.0;
/// The limits of the width of a revision if the keys are shown alone. It then always has room for its value.
const MIN_ALONE_WIDTH: f64 = 72.0;
const MAX_ALONE_WIDTH: f64 = 136.0;
/// The room for the sign of a refusal: alone, and with the names of apps.
const REFUSAL_SIGN_WIDTH: f64 = 18.0;
const REFUSAL_WIDTH: f64 = 110.0;

/// The x at which each column of a bucket begins, from left to right.
pub(super) struct KeyColumns {
    name: f64,
    value: f64,
    expiry: f64,
    revisions: f64,
    /// True if the file asks for the keys alone.
    is_alone: bool,
}

impl KeyColumns {
    /// Divides the width of a row among the columns that these keys need.
    pub(super) fn new<'a>(
        stream: &Stream,
        entries: impl Iterator<Item = &'a Entry>,
        row: Rect,
        is_alone: bool,
    ) -> Self {
        let mut names = 0.0_f64;
        let mut values = 0.0_f64;
        let mut expiry = 0.0;
        for entry in entries {
            let Entry::Key { key, .. } = entry else { continue };
            names = names.max(TextStyle::Mono.width(&key.name));
            values = values.max(TextStyle::SmallMono.width(&value(key).0));
            if key.is_live()
                && key.last().is_some_and(|last| last.expires(stream.config()).is_some())
            {
                expiry = EXPIRY_WIDTH;
            }
        }
        // Most values fit the minimum width, so that a put seldom moves the revisions.
        let min_width =
            if is_alone { 0.19 * row.w } else { MIN_TEXT_COLUMNS_WIDTH.max(0.23 * row.w) };
        let max_width = (0.5 * row.w).max((row.w - MIN_REVISION_WIDTH).min(340.0));
        let total_width = (names + values + expiry + 2.0 * GUTTER).max(min_width).min(max_width);
        let text_width = total_width - expiry - 2.0 * GUTTER;
        let names = names.min((text_width - values).max(text_width / 2.0));
        Self {
            name: row.x,
            value: row.x + names + GUTTER,
            expiry: row.x + total_width - expiry,
            revisions: row.x + total_width,
            is_alone,
        }
    }

    /// Returns the x at which the revisions begin.
    pub(super) const fn revisions(&self) -> f64 {
        self.revisions
    }

    /// Draws the row of a key. If `above` has the stream's cells, each revision stands below its message.
    /// `too_late` has the apps whose updates of the key were refused.
    pub(super) fn draw(
        &self,
        cx: StageContext<'_>,
        owner: &StreamView<'_>,
        key: &Key,
        too_late: &[ProcId],
        row: Rect,
        above: Option<&CellRow>,
    ) -> CardRow {
        let (value, tone) = value(key);
        let name = fit_name(&key.name, TextStyle::Mono, self.value - self.name - GUTTER + 0.1);
        let style = if key.is_live() { TextStyle::SmallMono } else { TextStyle::Small };
        let shown = fit(&value, style, self.expiry - self.value - REVISION_GAP);
        let name = in_row(name, row, self.name, TextStyle::Mono, Tone::Text);
        let mut drawn =
            key_row(owner, key, row, [name, in_row(shown, row, self.value, style, tone)]);
        let h = (row.h - 3.0).min(if self.is_alone { 0.78 * row.h } else { 22.0 });
        let room = Rect::new(
            self.revisions + REVISION_GAP,
            row.centre().y - h / 2.0,
            row.right() - self.revisions,
            h,
        );
        let places = match above {
            Some(strip) => below_messages(key, strip, room),
            None if self.is_alone => {
                // The room for a sign is kept free in advance, unless a revision would fold for it.
                let with_sign = room.w - REFUSAL_SIGN_WIDTH;
                let is_tight = key.revisions.len() as f64 * MIN_ALONE_WIDTH > with_sign;
                let w = if is_tight && too_late.is_empty() { room.w } else { with_sign };
                let room = Rect { w, ..room };
                side_by_side(
                    key,
                    room,
                    MIN_ALONE_WIDTH..(room.w / 3.0).clamp(MIN_ALONE_WIDTH, MAX_ALONE_WIDTH),
                )
            }
            None => {
                let for_refusal = (room.w - MIN_REVISION_WIDTH).clamp(0.0, REFUSAL_WIDTH);
                let w = if too_late.is_empty() { room.w } else { room.w - for_refusal };
                side_by_side(key, Rect { w, ..room }, MIN_REVISION_WIDTH..MAX_REVISION_WIDTH)
            }
        };
        let older = in_row(OLDER.to_owned(), room, room.x, TextStyle::Small, Tone::Muted);
        if places.len() < key.revisions.len()
            && places.iter().all(|(_, place)| !place.overlaps(&older.rect()))
        {
            drawn.words.push(older);
        }
        let tint = &cx.key_paint(&key.name);
        drawn.cells =
            places.into_iter().map(|(it, rect)| revision(cx, owner, key, it, rect, tint)).collect();
        if !too_late.is_empty() {
            let names: Vec<String> = too_late.iter().map(|app| cx.names.name(*app)).collect();
            let words = format!("{} rejected", names.join(", "));
            drawn.a11y.push_str(&format!(", {words}"));
            let after_value =
                drawn.words.last().map_or(self.value, |value| value.rect().right())..self.expiry;
            add_refusal(words, room, after_value, &mut drawn);
        }
        drawn
    }

    /// Returns the bar of a key's value, if that expires.
    pub(super) fn expiry(&self, sequences: &Sequences<'_>, key: &Key, row: Rect) -> Option<Timer> {
        if !key.is_live() {
            return None;
        }
        let last = key.last()?;
        let (at, span) = last.expires(sequences.stream.config())?;
        let x = self.expiry + EXPIRY_BAR_WIDTH + 4.0;
        let label = in_row(String::new(), row, x, TextStyle::Small, Tone::Muted);
        Some(Timer {
            look: TimerLook::Bar,
            owner: message_entity(sequences.owner, last.number()),
            kind: TimerKind::Expiry,
            bar: Rect::new(self.expiry, row.centre().y - 1.5, EXPIRY_BAR_WIDTH, 3.0),
            during: at - span..at,
            text: Some(label),
        })
    }
}

/// Draws a key in a narrow row: its name and its latest revision, and below them its value.
pub(super) fn in_two_lines(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    key: &Key,
    row: Rect,
) -> CardRow {
    const REVISION_WIDTH: f64 = 26.0;
    let upper = Rect { y: row.y + 2.0, h: row.h / 2.0 - 1.0, ..row };
    let lower = upper.moved(Point::new(0.0, upper.h - 1.0));
    let place = Rect { x: row.right() - REVISION_WIDTH, w: REVISION_WIDTH, ..upper };
    let name = fit_name(&key.name, TextStyle::Mono, row.w - REVISION_WIDTH);
    let (value, tone) = value(key);
    let value = fit(&value, TextStyle::SmallMono, row.w);
    let tint = &cx.key_paint(&key.name);
    let name = in_row(name, upper, row.x, TextStyle::Mono, Tone::Text);
    let value = in_row(value, lower, row.x, TextStyle::SmallMono, tone);
    let cells = Vec::from_iter(key.last().map(|last| revision(cx, owner, key, last, place, tint)));
    CardRow { cells, ..key_row(owner, key, row, [name, value]) }
}

/// Returns the row of a key, still without its revisions.
fn key_row(owner: &StreamView<'_>, key: &Key, rect: Rect, words: [Label; 2]) -> CardRow {
    let meta = key.last().map(|last| message_entity(owner, last.number()));
    let a11y = format!("{}: {}", key.name, value_or_state(key));
    CardRow { rect, words: words.into(), meta, a11y, ..CardRow::default() }
}

/// Returns a key's current value, or what has become of it.
fn value(key: &Key) -> (String, Tone) {
    let text = value_or_state(key);
    if key.is_live() { (format!("= {text}"), Tone::Text) } else { (text, Tone::Muted) }
}

fn value_or_state(key: &Key) -> String {
    match key.last() {
        Some(last) if last.operation == Operation::Put => {
            escaped(&last.message.payload, MAX_VALUE_CHARS)
        }
        last => last.map_or("", bucket::state).to_owned(),
    }
}

/// Returns the places of the revisions whose messages have cells. If the newest has no cell, it stands below
/// the range of older messages.
fn below_messages<'a>(key: &'a Key, strip: &CellRow, room: Rect) -> Vec<(&'a Revision, Rect)> {
    let place = |revision: &'a Revision| {
        let cell =
            strip.cells.iter().find(|cell| cell.seq == revision.number()).map(|cell| cell.rect);
        let range = if key.last() == Some(revision) { strip.range } else { None };
        let above = cell.or(range)?;
        Some((revision, Rect { x: above.x, w: above.w, ..room }))
    };
    key.revisions.iter().filter_map(place).collect()
}

/// Returns the places of the newest revisions that fit, with room for a word for the others. `widths` has
/// the limits of the width of each.
fn side_by_side(key: &Key, mut room: Rect, widths: Range<f64>) -> Vec<(&Revision, Rect)> {
    let mut width = room.w;
    let fitting = |width: f64| ((width / widths.start) as usize).max(1);
    if fitting(width) < key.revisions.len() {
        let for_word = TextStyle::Small.width(OLDER) + REVISION_GAP;
        room.x += for_word;
        width -= for_word;
    }
    let shown = fitting(width).min(key.revisions.len().max(1));
    let span = (width / shown as f64).min(widths.end);
    let newest = key.revisions.iter().skip(key.revisions.len().saturating_sub(shown));
    let place = |n: usize| Rect { x: room.x + n as f64 * span, w: span - REVISION_GAP, ..room };
    newest.enumerate().map(|(n, revision)| (revision, place(n))).collect()
}

/// Returns the cell of a revision, with as much as fits of its number and its value.
fn revision(
    cx: StageContext<'_>,
    owner: &StreamView<'_>,
    key: &Key,
    revision: &Revision,
    rect: Rect,
    paint: &Paint,
) -> Cell {
    let seq = revision.number();
    let tint = paint.tone;
    let marker = bucket::word(revision);
    let is_old = key.last() != Some(revision);
    let kind = match marker {
        Some(_) => CellKind::Tombstone,
        None if is_old => CellKind::Old,
        None if cx.draw.keys => CellKind::Current,
        None => CellKind::Live,
    };
    let mut cell = plain_cell(cx, owner, seq, kind, rect);
    add_message(&revision.message, &mut cell);
    // Where being solid means being current, the caption makes no other revision solid.
    cell.is_lit &= !cx.draw.keys;
    cell.tone = tint;
    cell.label.tone = if kind == CellKind::Old { Tone::Muted } else { tint };
    let value =
        marker.map_or_else(|| escaped(&revision.message.payload, MAX_VALUE_CHARS), str::to_owned);
    let style = TextStyle::Strong;
    let long =
        format!("rev {seq}{}", if kind == CellKind::Old && !cx.draw.keys { ", old" } else { "" });
    let fits = |text: &String, beside: f64| style.width(text) + beside + 14.0 <= rect.w;
    let value_width = TextStyle::SmallMono.width(&value) + REVISION_GAP;
    let short = Some(format!("rev {seq}")).filter(|text| fits(text, value_width.min(50.0)));
    if let Some(text) = Some(long).filter(|text| fits(text, value_width)).or(short) {
        let size = (rect.h - 6.0).min(MAX_ICON_SIZE);
        let has_room = size >= MIN_ICON_SIZE && fits(&text, value_width + size + REVISION_GAP);
        let centre = Point::new(rect.x + 7.0 + size / 2.0, rect.centre().y);
        let motif = if has_room && marker.is_none() { paint.motif } else { None };
        cell.face = motif.map(|motif| Face { motif, centre, size, strip: None });
        let indent = if cell.face.is_some() { size + REVISION_GAP } else { 0.0 };
        cell.label = in_row(text, rect, rect.x + 7.0 + indent, style, cell.label.tone);
        let room = rect.right() - cell.label.rect().right() - REVISION_GAP - 7.0;
        let value = fit(&value, TextStyle::SmallMono, room);
        let label = in_row(value, rect, rect.right() - 7.0, TextStyle::SmallMono, Tone::Text);
        cell.content.push(label.anchored(Anchor::End));
    } else {
        let texts =
            marker.map(str::to_owned).into_iter().chain([format!("rev {seq}"), seq.to_string()]);
        let text = texts.into_iter().find(|text| fits(text, -10.0)).unwrap_or_default();
        cell.label = Label { text, style, ..cell.label };
    }
    cell
}

/// Adds a red cross beside the revisions and, if there is room, the names of the apps whose updates were
/// refused.
fn add_refusal(words: String, room: Rect, after_value: Range<f64>, row: &mut CardRow) {
    let style = TextStyle::Small;
    let width = style.width(&words) + 20.0;
    // The free stretches of the row, from right to left.
    let starts =
        row.cells.iter().rev().map(|cell| cell.rect.right()).chain([room.x - REVISION_GAP]);
    let ends = std::iter::once(room.right()).chain(row.cells.iter().rev().map(|cell| cell.rect.x));
    let free: Vec<_> =
        starts.zip(ends).map(|(start, end)| start..end).chain([after_value]).collect();
    let roomy = free.iter().find(|it| it.end - it.start >= width);
    let x = roomy
        .or(free.iter().find(|it| it.end - it.start >= 16.0))
        .map_or(room.x - 18.0, |it| it.start);
    row.lost = Some(Point::new(x + 10.0, room.centre().y));
    if roomy.is_some() {
        row.words.push(in_row(words, room, x + 19.0, style, Tone::Fault));
    }
}
