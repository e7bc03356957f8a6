//! Columns of one fixed width, in which a number of messages is a length. Tokens stand in them, and so do the
//! cells of a figure with steady traffic, whose widths would otherwise change with every message.

use std::ops::RangeInclusive;

use super::cell_columns::kept_in_view;
use super::cell_row::{CELL_GAP, Piece};
use super::context::StageContext;
use super::sequences::Sequences;

/// The fewest columns of a row: for removed harm, for older messages, and for the newest one.
const MIN_COLUMNS: u64 = 3;
/// The columns that the newest messages keep, if the row has that many beyond [`MIN_COLUMNS`].
const NEWEST_COLUMNS: u64 = 3;
/// The most columns that the range of removed, harmed messages takes.
pub(super) const HARM_COLUMNS: u64 = 2;
/// The width at which the words of a range fit.
const RANGE_WIDTH: f64 = 66.0;

/// The equal columns of a row.
#[derive(Debug, Clone, Copy)]
pub(super) struct Grid {
    /// The distance between two columns.
    pitch: f64,
    columns: u64,
    /// The number of columns that a range takes.
    range_columns: u64,
}

/// The sequences that a row is to show.
#[derive(Debug)]
struct Wanted {
    /// The first that may fill a spare column as an outline.
    oldest: u64,
    /// The first removed message that has harm.
    first_harmed: Option<u64>,
    /// From the first stored message to the last sequence with any content.
    seqs: RangeInclusive<u64>,
    /// Those that keep a cell among newer ones if they can, in order.
    kept: Vec<u64>,
}

/// A row that is filled from left to right.
struct Row {
    grid: Grid,
    pieces: Vec<Piece>,
    /// The number of columns that are left.
    free: u64,
    /// The first sequence that has no place yet.
    next: u64,
}

impl Grid {
    /// Creates as many columns as fit into a width.
    pub(super) fn new(width: f64, pitch: f64) -> Self {
        // The pitch is often a quotient of the width, and a rounding error must not cost a column.
        let columns = ((width / pitch + 1e-6) as u64).max(MIN_COLUMNS);
        let range_columns = ((RANGE_WIDTH / pitch).ceil() as u64).clamp(1, columns / MIN_COLUMNS);
        Self { pitch, columns, range_columns }
    }

    /// Divides the columns among `seqs` and the removed sequences before them, for streams that share them.
    pub(super) fn divide(
        self,
        cx: StageContext<'_>,
        family: &[&Sequences<'_>],
        seqs: RangeInclusive<u64>,
    ) -> Vec<Piece> {
        let first = *seqs.start();
        let removed = 1..=first.saturating_sub(1);
        let first_harmed = family.iter().flat_map(|it| it.harm.first_within(&removed, 1)).min();
        let mut kept = kept_in_view(cx, family, first);
        kept.extend(family.iter().flat_map(|it| it.around_bookmarks()));
        kept.sort_unstable();
        if let Some(pinned) = family.iter().find_map(|it| cx.pinned_in(it.owner)) {
            kept = vec![pinned];
        }
        let oldest = if family.iter().any(|it| it.began_at_one()) { 1 } else { first };
        self.fold(&Wanted { oldest, first_harmed, seqs, kept })
    }

    fn fold(self, wanted: &Wanted) -> Vec<Piece> {
        let (first, end) = (*wanted.seqs.start(), *wanted.seqs.end());
        let to_end = |from: u64| end.saturating_add(1).saturating_sub(from);
        let next = wanted.first_harmed.unwrap_or(first);
        let mut row = Row { grid: self, pieces: Vec::new(), free: self.columns, next };
        if to_end(next) <= self.columns {
            let leftmost = end.saturating_add(1).saturating_sub(self.columns);
            row.next = leftmost.max(wanted.oldest).min(next);
        } else if next < first {
            let columns = HARM_COLUMNS.min(self.range_columns);
            let with_cells = self.columns.saturating_sub(to_end(first).saturating_add(columns));
            row.add(first - 1 - with_cells, columns);
        }
        let newest = (self.columns - MIN_COLUMNS).clamp(1, NEWEST_COLUMNS).max(self.columns / 4);
        let for_newest = self.range_columns + newest;
        for &seq in &wanted.kept {
            if seq < row.next {
                continue;
            }
            let is_among_newest = to_end(row.next) <= row.free
                || to_end(seq) <= row.free.saturating_sub(self.range_columns);
            let columns = (seq - row.next).min(self.range_columns) + 1;
            if is_among_newest || columns + for_newest > row.free {
                break;
            }
            row.add(seq - 1, self.range_columns);
            row.add(seq, 1);
        }
        if to_end(row.next) > row.free {
            row.add(end - (row.free - self.range_columns), self.range_columns);
        }
        row.add(end, row.free);
        row.pieces
    }
}

impl Row {
    /// Adds the sequences up to `last`: a cell for each if they fit into this many columns, or else a range.
    fn add(&mut self, last: u64, columns: u64) {
        let range = self.next..=last;
        let length = last.saturating_add(1).saturating_sub(self.next);
        let width = |columns: u64| columns as f64 * self.grid.pitch - CELL_GAP;
        if length > columns {
            self.pieces.push(Piece::Range { range, width: width(columns) });
        } else {
            let cell =
                |seq| Piece::Cell { seq, width: width(1), is_detailed: false, is_shortened: false };
            self.pieces.extend(range.map(cell));
        }
        self.free -= length.min(columns);
        self.next = self.next.saturating_add(length);
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const PITCH: f64 = 25.0;

    proptest! {
        #[test]
        fn no_message_and_no_harm_is_left_out_and_the_pieces_fit_the_row(
            first in 1_u64..60, stored in 0_u64..60, harmed in 1_u64..120, columns in 3_u32..30,
            kept in prop::collection::btree_set(1_u64..120, 0..6),
        ) {
            let width = f64::from(columns) * PITCH;
            let end = first + stored - 1;
            let first_harmed = (harmed < first).then_some(harmed);
            let wanted = Wanted { oldest: 1, first_harmed, seqs: first..=end, kept: Vec::from_iter(kept) };
            let row = Grid::new(width, PITCH).fold(&wanted);
            prop_assert!(row.iter().map(Piece::span).sum::<f64>() <= width);
            let start = row.first().map_or(first, |piece| *piece.seqs().start());
            prop_assert!(start <= first_harmed.unwrap_or(first));
            prop_assert!(row.iter().flat_map(Piece::seqs).eq(start..=end));

            let has_cell = |seq: u64| row.iter().any(|piece| piece.seqs() == (seq..=seq));
            if stored + HARM_COLUMNS <= u64::from(columns) {
                prop_assert!((first..=end).all(has_cell));
            }
            if columns >= 9 && stored >= NEWEST_COLUMNS {
                prop_assert!((end + 1 - NEWEST_COLUMNS..=end).all(has_cell));
            }
            let first_kept = wanted.kept.iter().find(|seq| wanted.seqs.contains(seq));
            prop_assert!(columns < 12 || first_kept.is_none_or(|seq| has_cell(*seq)));
        }
    }
}
