//! The cells of a stream: the newest messages that fit, each with its notes. A mirror and its origin share
//! their columns, and so do replicas, so that equal sequences are aligned.

use std::ops::RangeInclusive;

use windtunnel_engine::nats::subject;

use super::cell_ranges::{HARM_RANGE_WIDTH, RANGE_WIDTH, numbers};
use super::cell_row::{CELL_GAP, Piece, Room, Widths, fill, pieces};
use super::cell_text::CellWords;
use super::context::StageContext;
use super::sequences::Sequences;
use super::single_cell::{add_signs, cell, last_flushed_seq};
use super::{cell_ranges, divergence, flow_status};
use crate::base::format::count;
use crate::base::palette::Token;
use crate::model::{Anchor, Cell, CellKind, Label, Point, Rect, TextStyle};
use crate::query::stream_content::last_seq;
use crate::stage::layout::cells_height;

/// The room that is kept after the last cell for a [`remark`], on a stream row at least three times as wide.
const REMARK_WIDTH: f64 = 190.0;
/// The fraction of a stream row that bare numbers may take, so that no message has to be folded into a range.
/// It is halved for cells with several lines.
const NUMBERS_SHARE: f64 = 0.3;
/// The minimum width of a cell with several lines, if there is room.
const ROOMY_CELL_WIDTH: f64 = 124.0;
/// The width of such a cell if the row would stay half empty otherwise.
const WIDE_CELL_WIDTH: f64 = 170.0;
/// The fraction of a stream row that harmed messages can take after their removal, if others need the rest.
const REMOVED_HARM_SHARE: f64 = 0.5;

/// The cells of a stream.
#[derive(Default)]
pub(super) struct CellRow {
    pub(super) cells: Vec<Cell>,
    /// The words for the sequences without a cell.
    pub(super) range_labels: Vec<Label>,
    /// The places of the ranges that have harm.
    pub(super) harm_ranges: Vec<Rect>,
    /// The place of the range of older messages.
    pub(super) range: Option<Rect>,
    /// The x of the middle of the cell that is being written, or else of the newest.
    pub(super) inlet_x: f64,
}

/// Returns the cells that fit into a box. `relatives` are the streams that share its columns, or all replicas.
/// `indent` is the minimum room before the first cell.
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
    let mut indent = indent;
    if rect.h >= cells_height(1) && family.iter().any(|it| it.reused().next().is_some()) {
        let w = cell_ranges::REUSED_WIDTH.min(rect.w / 3.0);
        let plate = Rect { x: place.x + indent, w, ..place };
        if let Some(labels) = cell_ranges::reused_labels(sequences, plate) {
            row.range_labels = labels;
            row.harm_ranges.push(plate);
        }
        indent += w + CELL_GAP;
        place.x += indent;
    }
    let removed_harm = removed_harm(&family, first..=end, rect, indent);
    if removed_harm.is_empty()
        && let Some(removed) = family.iter().find_map(|it| removed_before(it, first))
    {
        let w = RANGE_WIDTH.max(TextStyle::Name.width(&numbers(&removed)) + 12.0);
        // With a message limit, the cells get the whole row, so that a full stream looks full.
        let has_limit = family.iter().any(|it| it.stream.config().max_msgs > 0);
        if is_tall && (rect.w >= 6.0 * w || first > end) && !has_limit {
            if sequences.began_at_one() && last_seq(sequences.stream) >= *removed.end() {
                let labels = cell_ranges::with_caption(&removed, "removed", Rect { w, ..place });
                row.range_labels.extend(labels);
            }
            place.x += w + CELL_GAP;
        }
    }
    place.x = place.x.max(rect.x + CELL_GAP + indent);
    let left = place.x - CELL_GAP + removed_harm.iter().map(Piece::span).sum::<f64>();
    let room = Rect { x: left, w: rect.right() - left, ..rect };
    let origins = flow_status::origins(cx, sequences.owner);
    let flushed = last_flushed_seq(cx, sequences);
    let mut next = Rect { w: ROOMY_CELL_WIDTH, ..place };
    for piece in removed_harm.into_iter().chain(columns(cx, &family, first..=end, room, place.h)) {
        place.w = piece.span() - CELL_GAP;
        match piece {
            Piece::Range { range, .. }
                if let Some(labels) = cell_ranges::harm_labels(sequences, &range, place) =>
            {
                row.range_labels.extend(labels);
                row.harm_ranges.push(place);
            }
            Piece::Range { range, .. } if is_tall => {
                let follows_cell = row.cells.last().is_some_and(|cell| cell.seq >= first);
                row.range_labels.extend(cell_ranges::labels(
                    sequences,
                    &range,
                    place,
                    end,
                    follows_cell,
                ));
                row.range.get_or_insert(place);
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
                    // A gap is wide if a relative still has the message, and then has room for a word.
                    let removed = || CellWords {
                        title: sequences.gap_word().to_owned(),
                        ..CellWords::numbered(seq)
                    };
                    let is_wide_gap =
                        cell.kind == CellKind::Gap && removed().width(place.h) <= place.w;
                    if let Some(words) = words.or_else(|| is_wide_gap.then(removed)) {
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

/// Returns the pieces for harmed messages before the sequences of a row. A collapsed stream has none.
fn removed_harm(
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    indent: f64,
) -> Vec<Piece> {
    if rect.h < cells_height(1) {
        return Vec::new();
    }
    let share = if seqs.is_empty() { 1.0 } else { REMOVED_HARM_SHARE };
    let height = rect.h - 2.0 * CELL_GAP;
    let cell_width = |seq| {
        let has_room_for_relation = false;
        let words = family.iter().filter_map(|it| it.words(seq, has_room_for_relation));
        words.map(|words| words.width(height)).fold(ROOMY_CELL_WIDTH.min(rect.w / 4.0), f64::max)
    };
    cell_ranges::removed_harm(
        family,
        *seqs.start(),
        (rect.w - indent - CELL_GAP) * share,
        cell_width,
    )
}

/// Divides a width among the sequences of streams that share their columns.
fn columns(
    cx: StageContext<'_>,
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    height: f64,
) -> Vec<Piece> {
    if seqs.is_empty() {
        return Vec::new();
    }
    let is_tall = rect.h >= cells_height(2);
    let number_width = (TextStyle::Mono.width(&seqs.end().to_string()) + 8.0).max(22.0);
    // With a message limit, exactly that many cells fill the row, so that a full stream looks full.
    let total = (seqs.end() - seqs.start()).saturating_add(1);
    let limit = family.iter().filter_map(|it| u64::try_from(it.stream.config().max_msgs).ok());
    let cell_width_for = |cells: f64, room: f64| (room - CELL_GAP) / cells - CELL_GAP - 0.01;
    let width_at_limit = limit.filter(|limit| *limit > 0).max();
    let width_at_limit =
        width_at_limit.map_or(0.0, |limit| cell_width_for(limit.max(total) as f64, rect.w));
    let are_replicas = family.iter().any(|it| it.replica.is_some());
    let has_remark = !are_replicas
        && family.iter().any(|it| {
            last_flushed_seq(cx, it).is_some_and(|seq| seq < last_seq(it.stream))
                || !divergence::words(cx, it.owner).is_empty()
        });
    let keeps_room = has_remark && width_at_limit < number_width && rect.w >= 3.0 * REMARK_WIDTH;
    let room = if keeps_room { rect.w - REMARK_WIDTH } else { rect.w };
    // Wide cells leave room for the next message to land in.
    let wide = cell_width_for(total.saturating_add(1).max(3) as f64, room).min(WIDE_CELL_WIDTH);
    let roomy = ROOMY_CELL_WIDTH.min(cell_width_for(total as f64, room)).max(wide);
    let roomy = if is_tall { roomy } else { 0.0 };
    let widest = |words: &dyn Fn(&Sequences<'_>) -> Option<CellWords>| {
        let widths = family.iter().filter_map(|it| words(it)).map(|words| words.width(height));
        widths.reduce(f64::max).map(|width| width.min(room - 2.0 * CELL_GAP))
    };
    let widths = |seq: u64| {
        let bare = widest(&|it| it.trouble_words(seq))
            .map_or(number_width, |width| width.max(number_width));
        let detailed = widest(&|it| it.words(seq, rect.h >= cells_height(1)));
        match detailed {
            Some(width) if width_at_limit >= width => {
                Widths { bare: width_at_limit, detailed: Some(width_at_limit) }
            }
            None if width_at_limit >= bare => Widths { bare: width_at_limit, detailed },
            _ => Widths { bare, detailed: detailed.map(|width| width.max(roomy)) },
        }
    };
    // With a remark, the signs on older cells matter more than the words on newer ones.
    let for_numbers = match (has_remark, is_tall) {
        (true, _) => room,
        (false, true) => room * NUMBERS_SHARE / 2.0,
        (false, false) => room * NUMBERS_SHARE,
    };
    let mut kept: Vec<u64> = Vec::new();
    if is_tall {
        kept.extend(family.iter().flat_map(|it| it.few_harmed(*seqs.start())));
        kept.extend(family.iter().flat_map(|it| it.before_lag()));
        kept.extend(family.iter().flat_map(|it| divergence::first_differing(cx, it.owner)));
        // Relatives show their newest messages side by side instead.
        if family.len() == 1 || are_replicas {
            kept.extend(family.iter().flat_map(|it| it.in_progress()));
        }
    }
    kept.sort_unstable();
    kept.dedup();
    let pinned = family.iter().find_map(|it| cx.pinned_in(it.owner));
    let divide = |range: f64| {
        let mut row =
            pieces(seqs.clone(), pinned, &kept, Room { width: room, for_numbers, range }, &widths);
        fill(&mut row, room);
        row
    };
    let row = divide(if is_tall { RANGE_WIDTH } else { 0.0 }.min(room / 5.0));
    let folds_harm = |piece: &Piece| match piece {
        Piece::Range { range, .. } => family.iter().any(|it| !it.harm_within(range).is_empty()),
        Piece::Cell { .. } => false,
    };
    if row.iter().any(folds_harm) { divide(HARM_RANGE_WIDTH.min(room / 3.0)) } else { row }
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
    let is_behind =
        cx.flows.iter().any(|flow| flow.has_destination(sequences.owner) && flow.behind() > 0);
    let last = cells.last().filter(|cell| cell.kind != CellKind::Lost);
    let awaits_message = (is_behind || cx.publishes.iter().any(is_for_stream))
        && last.is_none_or(|cell| cell.kind != CellKind::Appended);
    let expected = cells.iter().find(|cell| cell.kind == CellKind::Expected).map(|cell| cell.rect);
    let awaited = if awaits_message { next } else { None };
    let place = expected.or(awaited).or(cells.last().map(|cell| cell.rect))?;
    Some(place.centre().x)
}

/// Returns the remark after the last cell. In order of priority, it names the messages that differ from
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
        (differing.to_vec(), Token::Fault)
    } else if unflushed > 0 {
        (vec![format!("{} not yet on disk", count(unflushed, "message"))], Token::Muted)
    } else if sequences.end() == 0 && row.harm_ranges.is_empty() {
        (vec!["no messages yet".to_owned()], Token::Faint)
    } else if row.range_labels.is_empty() {
        let first = row.cells.first().map_or(sequences.first, |cell| cell.seq.min(sequences.first));
        (vec![format!("{} removed", numbers(&removed_before(sequences, first)?))], Token::Muted)
    } else {
        return None;
    };
    let taken = row
        .cells
        .iter()
        .map(|cell| cell.rect)
        .chain(row.harm_ranges.iter().copied())
        .chain(row.range_labels.iter().map(Label::rect));
    let x = taken.map(|it| it.right()).fold(rect.x, f64::max) + 8.0;
    let at = Point::new(x, rect.centre().y + 4.0);
    let label = |text| Label { text, at, anchor: Anchor::Start, style: TextStyle::Small, tone };
    texts.into_iter().map(label).find(|label| label.rect().right() <= rect.right() - CELL_GAP)
}

/// Returns the sequences before `first`, unless the stream may never have had them.
fn removed_before(sequences: &Sequences<'_>, first: u64) -> Option<RangeInclusive<u64>> {
    (first > 1 && sequences.began_at_one()).then(|| 1..=first - 1)
}
