//! Messages as tokens: small squares of one size. The next one always lands in the last column of its row,
//! and the others move left for it, so that the arrows into a stream keep their places.
//!
//! A lesson or talk has few messages and speaks about each. There, tokens are larger, and fill their row from
//! the left.

use std::ops::RangeInclusive;

use windtunnel_model::{Chip, ChipLook, Column, Label, Point, Rect, TextStyle, Tone};

use super::cell_ranges;
use super::cell_row::{CELL_GAP, Piece};
use super::cells::CellRow;
use super::context::{StageContext, StreamPlace};
use super::equal_columns::{Grid, HARM_COLUMNS};
use super::flow_status;
use super::sequences::Sequences;
use super::single_cell::{add_signs, cell, last_flushed_seq};
use crate::layout::labels::centred;
use crate::layout::{Layout, MAX_TOKEN_PITCH};

/// The least distance between two tokens: if they have numbers of two digits, and if they have none.
const MIN_NUMBERED_PITCH: f64 = 21.0;
const MIN_PITCH: f64 = 12.0;
/// The columns that a full stream needs beyond its messages: for two removed ones, their range, and the next.
const EXTRA_COLUMNS: u64 = 2 + HARM_COLUMNS + 1;
/// The number of columns that a stream without a small limit should have.
const USUAL_COLUMNS: f64 = 21.0;
/// The same number in a lesson or talk, and the largest distance between two tokens there.
const GUIDED_COLUMNS: f64 = 10.0;
const MAX_GUIDED_PITCH: f64 = 33.0;
/// The least side of a token whose number is in larger type.
const LARGE_SIDE: f64 = 27.0;
/// The least height of the plate of a range, which has a line of text.
const MIN_PLATE_HEIGHT: f64 = 18.0;

/// The size that all tokens of a stage have. It depends on widths and limits, never on the messages.
#[derive(Debug, Clone, Copy)]
pub(super) struct TokenSize {
    /// The distance between two tokens.
    pub(super) pitch: f64,
    /// True if tokens begin at the left of their row, and move only once that is full.
    pub(super) begins_at_left: bool,
}

impl TokenSize {
    /// Returns the largest size that suits all streams with tokens; none if there is no such stream.
    pub(super) fn new(
        layout: &Layout,
        placed: &[StreamPlace<'_>],
        is_guided: bool,
    ) -> Option<Self> {
        let columns = if is_guided { GUIDED_COLUMNS } else { USUAL_COLUMNS };
        let max_pitch = if is_guided { MAX_GUIDED_PITCH } else { MAX_TOKEN_PITCH };
        let pitch = |&StreamPlace { stream, slot }: &StreamPlace<'_>| {
            let place = layout.cluster(stream.cluster)?.stream_rows.get(slot)?;
            if !place.has_tokens {
                return None;
            }
            let width = place.rect.w - place.indent - 2.0 * CELL_GAP;
            let limit = stream.config().map_or(0, |config| config.max_msgs);
            let when_full = width / (limit as f64 + EXTRA_COLUMNS as f64);
            let usual = (width / columns).max(MIN_NUMBERED_PITCH);
            Some(if limit > 0 && when_full >= MIN_PITCH { when_full } else { usual })
        };
        let pitch = placed.iter().filter_map(pitch).reduce(f64::min)?;
        Some(Self { pitch: pitch.min(max_pitch), begins_at_left: is_guided })
    }

    /// Returns the width and the height of a token.
    pub(super) fn side(self) -> f64 {
        self.pitch - if self.pitch > 20.0 { 3.0 } else { 2.0 }
    }

    /// Returns the x at which the last column of a row or a lane begins.
    pub(super) fn last_column_x(self, row: Rect) -> f64 {
        row.right() - CELL_GAP - self.pitch
    }
}

/// Returns the number of a token: its sequence, or else the last digits of that, or nothing.
fn number(seq: u64, side: f64) -> String {
    let texts = [seq.to_string(), format!("…{:02}", seq % 100)];
    texts.into_iter().find(|text| fits(text, side)).unwrap_or_default()
}

fn fits(text: &str, side: f64) -> bool {
    TextStyle::Mono.width(text) + 0.5 <= side
}

/// Returns the token of a message outside its stream. A publish has no sequence yet.
pub(super) fn chip(at: Point, side: f64, seq: Option<u64>, tone: Tone, look: ChipLook) -> Chip {
    let rect = Rect::around(at, side / 2.0);
    let label = seq.map(|seq| centred(number(seq, side), rect, TextStyle::Mono, Tone::Text));
    Chip { rect, label, tone, look }
}

/// Adds the tokens of a stream to its row. `family` has the streams that share its columns.
pub(super) fn fill(
    cx: StageContext<'_>,
    sequences: &Sequences<'_>,
    family: &[&Sequences<'_>],
    room: Rect,
    size: TokenSize,
    row: &mut CellRow,
) {
    let first = family.iter().map(|it| it.first).min().unwrap_or(1);
    let end = family.iter().map(|it| it.end()).max().unwrap_or(0);
    let left = room.x + CELL_GAP;
    let grid = Grid::new(size.last_column_x(room) - left, size.pitch);
    let pieces = grid.divide(cx, family, first..=end);
    let filled: f64 = pieces.iter().map(Piece::span).sum();
    let landing_x = if size.begins_at_left { left + filled } else { size.last_column_x(room) };
    let origins = flow_status::origins(cx, sequences.owner);
    // Disks are no topic of a figure without servers.
    let has_disks = !cx.is_figure || sequences.replica.is_some();
    let flushed = if has_disks { last_flushed_seq(cx, sequences) } else { None };
    let side = size.side();
    let gap = size.pitch - side;
    let mut x = landing_x - filled;
    for piece in pieces {
        let rect = Rect::new(x + gap / 2.0, room.centre().y - side / 2.0, piece.span() - gap, side);
        x += piece.span();
        row.columns.push(Column { seqs: piece.seqs(), rect });
        match piece {
            Piece::Cell { seq, .. } => {
                let Some(mut token) = cell(cx, sequences, seq, rect) else { continue };
                add_signs(cx, sequences, &origins, flushed, &mut token);
                if token.label.text == seq.to_string() {
                    token.label.text = number(seq, side);
                    if side >= LARGE_SIDE && seq < 100 {
                        let tone = token.label.tone;
                        token.label = centred(seq.to_string(), rect, TextStyle::Title, tone);
                    }
                } else if !fits(&token.label.text, side) {
                    token.label.text.clear();
                }
                if let Some(words) = sequences.trouble_words(seq) {
                    let trouble = words.harm.or(words.note.as_deref());
                    token.a11y.extend(trouble.map(|text| format!(", {text}")));
                }
                row.cells.push(token);
            }
            Piece::Range { range, .. } => {
                let plate = rect.grow((MIN_PLATE_HEIGHT - side).max(0.0) / 2.0);
                let plate = Rect { x: rect.x, w: rect.w, ..plate };
                if let Some(labels) = cell_ranges::harm_labels(sequences, &range, plate) {
                    let count = removed_count(sequences, &range, plate);
                    row.range_labels.extend(count.map_or(labels, |count| vec![count]));
                    row.harm_ranges.push(plate);
                } else {
                    // Its words may reach beyond their box, and the next token is near.
                    let for_words = rect.grow(-2.0 * CELL_GAP + gap);
                    let follows_cell = row.cells.last().is_some_and(|it| it.seq >= first);
                    let labels =
                        cell_ranges::labels(sequences, &range, for_words, end, follows_cell);
                    row.range_labels.extend(labels);
                }
            }
        }
    }
    // A mirror's next message has its column as soon as the origin has stored it.
    let inlet_column = if sequences.owner.mirror().is_some() { -0.5 } else { 0.5 };
    row.inlet_x = (landing_x + inlet_column * size.pitch).max(left + size.pitch / 2.0);
}

/// Returns the number of red tokens that a range of removed messages stands for, if it fits: "+12".
fn removed_count(
    sequences: &Sequences<'_>,
    range: &RangeInclusive<u64>,
    plate: Rect,
) -> Option<Label> {
    if *range.end() >= sequences.first {
        return None;
    }
    let harmed: u64 = sequences.harm_within(range).iter().map(|it| it.messages).sum();
    let label = centred(format!("+{harmed}"), plate, TextStyle::Strong, Tone::Fault);
    (label.rect().w < plate.w).then_some(label)
}
