//! The cells of a stream: the newest messages that fit, each with its notes. A mirror and its origin share
//! their columns, and so do replicas, so that equal sequences are aligned.

use windtunnel_engine::nats::subject;
use windtunnel_model::{Cell, CellKind, Column, Label, Point, Rect, StreamRow, TextStyle, Tone};
use windtunnel_text::count;

use super::cell_columns::{ROOMY_CELL_WIDTH, divide, removed_before};
use super::cell_ranges::numbers;
use super::cell_row::{CELL_GAP, Piece};
use super::cell_text::CellWords;
use super::context::StageContext;
use super::sequences::Sequences;
use super::single_cell::{add_signs, cell, last_flushed_seq};
use super::{cell_ranges, flow_status, token_row};
use crate::layout::cells_height;

/// The cells of a stream.
#[derive(Default)]
pub(super) struct CellRow {
    pub(super) cells: Vec<Cell>,
    /// The places of its cells and ranges.
    pub(super) columns: Vec<Column>,
    /// The words for the sequences without a cell.
    pub(super) range_labels: Vec<Label>,
    /// The places of the ranges that have harm.
    pub(super) harm_ranges: Vec<Rect>,
    /// The place of the range of older messages.
    pub(super) range: Option<Rect>,
    /// True if its cells are tokens, which stand at the right end of their room.
    pub(super) has_tokens: bool,
    /// The x at which the room for its cells begins.
    pub(super) start_x: f64,
    /// The x of the middle of the cell that is being written, or else of the newest.
    pub(super) inlet_x: f64,
}

impl CellRow {
    pub(super) fn move_into(self, stream_row: &mut StreamRow) {
        stream_row.inlet_x = self.inlet_x;
        stream_row.cells = self.cells;
        stream_row.range_labels = self.range_labels;
        stream_row.harm_ranges = self.harm_ranges;
    }
}

/// Returns the cells that fit into a box. `relatives` are the streams that share its columns, or all
/// replicas. `indent` is the minimum room before the first cell.
pub(super) fn draw(
    cx: StageContext<'_>,
    sequences: &Sequences<'_>,
    relatives: &[Sequences<'_>],
    rect: Rect,
    indent: f64,
) -> CellRow {
    let family: Vec<&Sequences<'_>> = match sequences.replica {
        Some(_) => relatives.iter().collect(),
        None => std::iter::once(sequences).chain(relatives).collect(),
    };
    let first = family.iter().map(|it| it.first).min().unwrap_or(1);
    let end = family.iter().map(|it| it.end()).max().unwrap_or(0);
    let inset = CELL_GAP.min((rect.h - 16.0) / 2.0);
    let is_tall = rect.h >= cells_height(2);
    let mut place = Rect::new(rect.x + CELL_GAP, rect.y + inset, 0.0, rect.h - 2.0 * inset);
    let mut row = CellRow::default();
    place.x += indent;
    if rect.h >= cells_height(1) && family.iter().any(|it| it.reused().next().is_some()) {
        let w = cell_ranges::REUSED_WIDTH.min(rect.w / 3.0);
        let plate = Rect { w, ..place };
        if let Some(labels) = cell_ranges::reused_labels(sequences, plate) {
            row.range_labels = labels;
            row.harm_ranges.push(plate);
        }
        place.x += w + CELL_GAP;
    }
    let left = place.x - CELL_GAP;
    let room = Rect { x: left, w: rect.right() - left, ..rect };
    row.start_x = left;
    if let Some(size) = cx.tokens_in(sequences.owner) {
        token_row::fill(cx, sequences, &family, room, size, &mut row);
        row.has_tokens = true;
        return row;
    }
    let origins = flow_status::origins(cx, sequences.owner);
    let flushed = last_flushed_seq(cx, sequences);
    let mut next = Rect { w: ROOMY_CELL_WIDTH, ..place };
    for piece in divide(cx, &family, first..=end, room, place.h) {
        place.w = piece.span() - CELL_GAP;
        row.columns.push(Column { seqs: piece.seqs(), rect: place });
        match piece {
            Piece::Range { range, .. }
                if let Some(labels) = cell_ranges::harm_labels(sequences, &range, place) =>
            {
                row.range_labels.extend(labels);
                row.harm_ranges.push(place);
            }
            Piece::Range { range, .. } if is_tall => {
                let follows_cell = row.cells.last().is_some_and(|cell| cell.seq >= first);
                let labels = cell_ranges::labels(sequences, &range, place, end, follows_cell);
                row.range_labels.extend(labels);
                if *range.end() >= first {
                    row.range.get_or_insert(place);
                }
            }
            Piece::Range { range, .. } => {
                row.range_labels.extend(cell_ranges::low_label(sequences, &range, place));
            }
            Piece::Cell { seq, is_detailed, .. } => {
                if let Some(mut cell) = cell(cx, sequences, seq, place) {
                    add_signs(cx, sequences, &origins, flushed, &mut cell);
                    let words = if is_detailed {
                        sequences.words(seq, rect.h >= cells_height(1))
                    } else {
                        sequences.trouble_words(seq)
                    };
                    if let Some(words) = words.or_else(|| gap_words(sequences, &cell))
                        && words.has_room_for_number(place.w)
                    {
                        words.write(&mut cell);
                    }
                    cell.a11y.extend(cell.note.iter().map(|note| format!(", {}", note.text)));
                    row.cells.push(cell);
                }
            }
        }
        place.x += place.w + CELL_GAP;
        next.x = place.x;
    }
    row.inlet_x =
        inlet_x(cx, sequences, &row.cells, Some(next).filter(|it| it.right() <= rect.right()))
            .unwrap_or_else(|| next.centre().x.min(rect.right() - CELL_GAP));
    row
}

/// Returns the x of the middle of the cell that a message in flight will get, or else of the newest cell.
fn inlet_x(
    cx: StageContext<'_>,
    sequences: &Sequences<'_>,
    cells: &[Cell],
    next: Option<Rect>,
) -> Option<f64> {
    let is_for_stream = |wanted: &&str| {
        sequences.stream.config().subjects.iter().any(|it| subject::matches(it, wanted))
    };
    let is_behind = cx.flows_into(sequences.owner).any(|flow| flow.behind() > 0);
    let last = cells.last().filter(|cell| cell.kind != CellKind::Lost);
    let awaits_message = (is_behind || cx.publishes.iter().any(is_for_stream))
        && last.is_none_or(|cell| cell.kind != CellKind::Appended);
    let expected = cells.iter().find(|cell| cell.kind == CellKind::Expected).map(|cell| cell.rect);
    let awaited = if awaits_message { next } else { None };
    let place = expected.or(awaited).or(cells.last().map(|cell| cell.rect))?;
    Some(place.centre().x)
}

/// Returns the most telling words that fit into a gap. It is wide if a relative still has the message.
fn gap_words(sequences: &Sequences<'_>, cell: &Cell) -> Option<CellWords> {
    if cell.kind != CellKind::Gap {
        return None;
    }
    let width = |words: &CellWords| words.width(cell.rect.h);
    let bare = CellWords {
        title: sequences.gap_word().to_owned(),
        is_outline: true,
        ..CellWords::numbered(cell.seq)
    };
    let with_reason =
        sequences.outline_words(cell.seq).filter(|it| width(it) <= cell.rect.w + CELL_GAP);
    with_reason.or_else(|| (width(&bare) <= cell.rect.w).then_some(bare))
}

/// Returns the remark beside the cells. In order of priority, it names the messages that differ from
/// another stream, are not yet on disk, or were removed before the first cell.
pub(super) fn remark(
    sequences: &Sequences<'_>,
    row: &CellRow,
    rect: Rect,
    differing: &[String],
) -> Option<Label> {
    let of_kind = |kind: CellKind| row.cells.iter().filter(|cell| cell.kind == kind).count() as u64;
    // The words beside a server count what its replica has not flushed.
    let unflushed = if sequences.replica.is_none() { of_kind(CellKind::Unflushed) } else { 0 };
    let (texts, tone) = if !differing.is_empty() {
        (differing.to_vec(), Tone::Fault)
    } else if unflushed > 0 {
        (vec![format!("{} not yet on disk", count(unflushed, "message"))], Tone::Muted)
    } else if sequences.end() == 0 && row.harm_ranges.is_empty() {
        (vec!["no messages yet".to_owned()], Tone::Faint)
    } else if sequences.is_compared && !row.cells.is_empty() {
        // The room after the last cell is the column of another stream's next message.
        return None;
    } else if row.range_labels.is_empty() {
        let first = row.cells.first().map_or(sequences.first, |cell| cell.seq.min(sequences.first));
        (vec![format!("{} removed", numbers(&removed_before(sequences, first)?))], Tone::Muted)
    } else {
        return None;
    };
    let taken = row
        .cells
        .iter()
        .map(|cell| cell.rect)
        .chain(row.harm_ranges.iter().copied())
        .chain(row.range_labels.iter().map(Label::rect));
    let (x, end) = if row.has_tokens {
        let end = row.columns.first().map_or(rect.right(), |column| column.rect.x);
        (taken.filter(|it| it.x < end).map(|it| it.right()).fold(row.start_x, f64::max), end)
    } else {
        (taken.map(|it| it.right()).fold(row.start_x, f64::max), rect.right())
    };
    let at = Point::new(x + 8.0, rect.centre().y + 4.0);
    let label = |text| Label::new(text, at, TextStyle::Small, tone);
    texts.into_iter().map(label).find(|label| label.rect().right() <= end - CELL_GAP)
}
