//! The columns of the streams or replicas that share them: which sequences get a cell, and how wide it is.
//! The latest removed messages keep their places as outlines, as long as nothing else has to fold for that.

use std::ops::RangeInclusive;

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::nats::api::Retention;
use windtunnel_model::{Rect, TextStyle};
use windtunnel_query::streams::stream_content::last_seq;

use super::cell_ranges::{self, RANGE_WIDTH, numbers};
use super::cell_row::{CELL_GAP, Piece, Room, Widths, fill, pieces, widen};
use super::cell_text::CellWords;
use super::context::StageContext;
use super::divergence;
use super::equal_columns::{Grid, HARM_COLUMNS};
use super::sequences::Sequences;
use super::single_cell::last_flushed_seq;
use crate::layout::cells_height;

/// The room that is kept after the last cell for a remark, and the width that a row needs for that.
const REMARK_WIDTH: f64 = 190.0;
const MIN_WIDTH_FOR_REMARK: f64 = 620.0;
/// The fraction of a stream row that bare numbers may take, so that no message has to be folded into a range.
/// It is halved for cells with several lines.
const NUMBERS_SHARE: f64 = 0.3;
/// The minimum width of a cell with several lines, if there is room.
pub(super) const ROOMY_CELL_WIDTH: f64 = 124.0;
/// The width of such a cell if the row would stay half empty otherwise.
const WIDE_CELL_WIDTH: f64 = 170.0;
/// The fraction of a stream row that harmed messages can take after their removal, if others need the rest.
const REMOVED_HARM_SHARE: f64 = 0.5;
/// That fraction for streams that are compared, because all of them give the room.
const COMPARED_HARM_SHARE: f64 = 0.3;

/// The most outlines of removed messages before the first stored one.
const MAX_OUTLINES: u64 = 4;
/// That number for a work queue on its own, whose open tasks matter more.
const MAX_QUEUE_OUTLINES: u64 = 2;
/// The mean width that the cells of a row keep, with their gaps, if it has such outlines.
const PITCH_WITH_OUTLINES: f64 = 106.0;
/// The width below which a cell has no room for its words.
pub(super) const MIN_DETAILED_WIDTH: f64 = 80.0;
/// The limits of the distance between two cells under steady traffic.
const MIN_STEADY_PITCH: f64 = 34.0;
const MAX_STEADY_PITCH: f64 = 100.0;
/// The distance at which such a cell has room for the words of its harm.
const USUAL_STEADY_PITCH: f64 = 88.0;

/// Divides a box among the sequences `seqs`, and the removed ones before them. `height` is that of a cell.
pub(super) fn divide(
    cx: StageContext<'_>,
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    height: f64,
) -> Vec<Piece> {
    if rect.h >= cells_height(1) && has_steady_traffic(cx, family[0]) {
        return steady_row(cx, family, seqs, rect, height);
    }
    let (first, end) = (*seqs.start(), *seqs.end());
    let harm_share = if seqs.is_empty() {
        1.0
    } else if family[0].is_compared {
        COMPARED_HARM_SHARE
    } else {
        REMOVED_HARM_SHARE
    };
    let row_from = |start: u64, gaps: Gaps| {
        let mut row = removed_harm(family, start, rect, harm_share);
        let mut removed = if row.is_empty() { removed_range(family, start, rect) } else { None };
        // Outlines alone would look like all that the stream has had.
        let has_only_outlines = seqs.is_empty() && start < first;
        // With a message limit, the cells get the whole row, so that a full stream looks full.
        let has_limit = family.iter().any(|it| it.stream.config().max_msgs > 0);
        row.extend(removed.take_if(|range| {
            let has_room = seqs.is_empty() || rect.w >= 6.0 * (range.span() - CELL_GAP);
            has_only_outlines || (has_room && !has_limit)
        }));
        let free = |row: &[Piece]| rect.w - row.iter().map(Piece::span).sum::<f64>();
        let room = Rect { w: free(&row), ..rect };
        row.extend(columns(cx, family, start..=end, room, height, gaps));
        // Otherwise a remark after the newest cell names them, where a reader looks for the next message.
        if cx.is_figure
            && !row.is_empty()
            && let Some(range) = removed.filter(|it| it.span() + CELL_GAP <= free(&row))
        {
            row.insert(0, range);
        }
        row
    };
    let stored = end.saturating_add(1).saturating_sub(first);
    if rect.h >= cells_height(2) && stored <= (rect.w / MIN_DETAILED_WIDTH) as u64 {
        let spare = ((rect.w / PITCH_WITH_OUTLINES) as u64).saturating_sub(stored);
        let has_outline = |seq: &u64| {
            family.iter().any(|it| it.outline_words(*seq).is_some())
                && family.iter().all(|it| it.harm_at(*seq).is_none())
        };
        let is_queue = family.iter().all(|it| it.stream.config().retention == Retention::WorkQueue);
        let most = if is_queue { MAX_QUEUE_OUTLINES } else { MAX_OUTLINES };
        let removed = (1..first).rev().take(spare.min(most) as usize);
        for start in removed.take_while(has_outline).last().unwrap_or(first)..=first {
            let row = row_from(start, Gaps::Outlined);
            if row.iter().all(|piece| *piece.seqs().end() < start || !piece.lacks_room()) {
                return row;
            }
        }
    }
    row_from(first, Gaps::Bare)
}

/// Returns whether a plain stream is in a figure in which an app publishes by itself, or can be told to.
fn has_steady_traffic(cx: StageContext<'_>, sequences: &Sequences<'_>) -> bool {
    let mut apps = cx.world().clients().filter_map(|(_, _, client)| client.app());
    cx.is_figure
        && !cx.follows_one_flow()
        && !sequences.is_bucket()
        && apps
            .any(|app| matches!(&**app.behaviour(), Behaviour::Publisher(it) if it.limit.is_none()))
}

/// Returns cells of one width, which depends only on the stream's limit. Each has its words if they fit.
fn steady_row(
    cx: StageContext<'_>,
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    height: f64,
) -> Vec<Piece> {
    let room = rect.w - CELL_GAP;
    let limit = family.iter().map(|it| it.stream.config().max_msgs).max().unwrap_or(0);
    let when_full = room / (limit as f64 + HARM_COLUMNS as f64);
    let usual = room / (room / USUAL_STEADY_PITCH).floor().max(4.0);
    let pitch = if limit > 0 && when_full >= MIN_STEADY_PITCH { when_full } else { usual };
    let mut row = Grid::new(room, pitch.min(MAX_STEADY_PITCH)).divide(cx, family, seqs);
    for piece in &mut row {
        if let Piece::Cell { seq, width, is_detailed, .. } = piece {
            let has_room_for_notes = true;
            let mut words = family.iter().filter_map(|it| it.words(*seq, has_room_for_notes));
            *is_detailed = *width >= MIN_DETAILED_WIDTH - CELL_GAP
                || words.all(|words| words.width(height) <= *width);
        }
    }
    row
}

/// The room that removed messages get.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Gaps {
    /// Enough for their reasons.
    Outlined,
    /// Enough for their numbers.
    Bare,
}

/// Returns the range for the removed messages before `first`, if a row is high enough for its words.
fn removed_range(family: &[&Sequences<'_>], first: u64, rect: Rect) -> Option<Piece> {
    let range = family.iter().find_map(|it| removed_before(it, first))?;
    let width = RANGE_WIDTH.max(TextStyle::Name.width(&numbers(&range)) + 12.0);
    (rect.h >= cells_height(2)).then_some(Piece::Range { range, width })
}

/// Returns the pieces for harmed messages before `first`, in a share of a box. A collapsed stream has none.
fn removed_harm(family: &[&Sequences<'_>], first: u64, rect: Rect, share: f64) -> Vec<Piece> {
    if rect.h < cells_height(1) {
        return Vec::new();
    }
    let height = rect.h - 2.0 * CELL_GAP;
    let cell_width = |seq| {
        let has_room_for_notes = false;
        let words = family.iter().filter_map(|it| it.words(seq, has_room_for_notes));
        words.map(|words| words.width(height)).fold(ROOMY_CELL_WIDTH.min(rect.w / 4.0), f64::max)
    };
    cell_ranges::removed_harm(family, first, (rect.w - CELL_GAP) * share, cell_width)
}

/// Divides a width among the sequences of streams that share their columns.
fn columns(
    cx: StageContext<'_>,
    family: &[&Sequences<'_>],
    seqs: RangeInclusive<u64>,
    rect: Rect,
    height: f64,
    gaps: Gaps,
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
                || !divergence::notes(cx, it.owner).is_empty()
        });
    let keeps_room = has_remark && width_at_limit < number_width && rect.w >= MIN_WIDTH_FOR_REMARK;
    let room = if keeps_room { rect.w - REMARK_WIDTH } else { rect.w };
    // Wide cells leave room for the next message to land in.
    let wide = cell_width_for(total.saturating_add(1).max(3) as f64, room).min(WIDE_CELL_WIDTH);
    let roomy = ROOMY_CELL_WIDTH.min(cell_width_for(total as f64, room)).max(wide);
    let roomy = if is_tall { roomy } else { 0.0 };
    let widest = |words: &dyn Fn(&Sequences<'_>) -> Option<CellWords>| {
        let widths = family.iter().filter_map(|it| words(it)).map(|words| words.width(height));
        widths.reduce(f64::max).map(|width| width.min(room - 2.0 * CELL_GAP))
    };
    let widths = |seq: u64, roomy: f64, width_at_limit: f64| {
        let bare = widest(&|it| it.trouble_words(seq))
            .map_or(number_width, |width| width.max(number_width));
        let detailed = widest(&|it| match it.words(seq, rect.h >= cells_height(1)) {
            None if gaps == Gaps::Outlined => it.outline_words(seq),
            words => words,
        });
        match detailed {
            Some(width) if width_at_limit >= width => {
                Widths { bare: width_at_limit, detailed: Some(width_at_limit) }
            }
            None if width_at_limit >= bare => Widths { bare: width_at_limit, detailed },
            _ => Widths { bare, detailed: detailed.map(|width| width.max(roomy)) },
        }
    };
    // Cells of equal width may not fit, although all do at their own.
    let span = |roomy, at_limit| {
        let all = seqs.clone().map(|seq| widths(seq, roomy, at_limit));
        all.map(|it| it.detailed.unwrap_or(it.bare) + CELL_GAP).sum::<f64>() + CELL_GAP
    };
    if (gaps == Gaps::Outlined || family[0].is_compared)
        && total as f64 * number_width <= room
        && span(roomy, width_at_limit) > room
        && let Some(least) = [MIN_DETAILED_WIDTH, 0.0].into_iter().find(|it| span(*it, 0.0) <= room)
    {
        let whole = Room { width: room, for_numbers: 0.0, range: 0.0 };
        let mut row = pieces(seqs, None, &[], whole, &|seq| widths(seq, least, 0.0));
        widen(&mut row, room);
        return row;
    }
    let widths = |seq: u64| widths(seq, roomy, width_at_limit);
    // With a remark, the signs on older cells matter more than the words on newer ones.
    let for_numbers = match (has_remark, is_tall) {
        (true, _) => room,
        (false, true) => room * NUMBERS_SHARE / 2.0,
        (false, false) => room * NUMBERS_SHARE,
    };
    let kept = if is_tall { kept_in_view(cx, family, *seqs.start()) } else { Vec::new() };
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
    if !row.iter().any(folds_harm) {
        return row;
    }
    divide(cell_ranges::harm_width(family, &seqs).min(room / 3.0))
}

/// Returns the sequences from `first` on that keep a cell among newer ones if they can, in order.
pub(super) fn kept_in_view(
    cx: StageContext<'_>,
    family: &[&Sequences<'_>],
    first: u64,
) -> Vec<u64> {
    let mut kept: Vec<u64> = family.iter().flat_map(|it| it.few_harmed(first)).collect();
    kept.extend(family.iter().filter_map(|it| it.newest_among_lost()));
    // A spoke has room for one detailed cell, which goes to the message that is on its way.
    if cx.layout.hub().is_none() {
        kept.extend(family.iter().flat_map(|it| it.before_lag()));
    }
    kept.extend(family.iter().flat_map(|it| divergence::first_differing(cx, it.owner)));
    // Relatives show their newest messages side by side instead.
    if family.len() == 1 || family.iter().any(|it| it.replica.is_some()) || family[0].is_compared {
        kept.extend(family.iter().flat_map(|it| it.in_progress()));
    }
    kept.sort_unstable();
    kept.dedup();
    kept
}

/// Returns the sequences before `first`, unless the stream may never have had them.
pub(super) fn removed_before(sequences: &Sequences<'_>, first: u64) -> Option<RangeInclusive<u64>> {
    (first > 1 && sequences.began_at_one()).then(|| 1..=first - 1)
}
