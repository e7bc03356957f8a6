//! Divides the width of a stream row among its messages. The newest show their subject and payload, earlier
//! ones only their number, and the oldest are folded into a range.

use std::ops::RangeInclusive;

use windtunnel_model::TextStyle;

/// The space around a cell.
pub(super) const CELL_GAP: f64 = 4.0;
/// The width of a range that has room only for an ellipsis.
const MIN_RANGE_WIDTH: f64 = 11.0;

/// The widths that a message's cell can have.
#[derive(Clone, Copy)]
pub(super) struct Widths {
    /// The width with only its number.
    pub(super) bare: f64,
    /// The width with its subject and payload; none if there are none to show.
    pub(super) detailed: Option<f64>,
}

impl Widths {
    fn cell(self, seq: u64, has_room: bool) -> Piece {
        let is_detailed = self.detailed.is_some() && has_room;
        let is_shortened = self.detailed.is_some() && !has_room;
        let width = if has_room { self.detailed.unwrap_or(self.bare) } else { self.bare };
        Piece::Cell { seq, width, is_detailed, is_shortened }
    }
}

/// A part of a stream row: a range of sequences that are folded together, or the cell of one.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Piece {
    Range {
        range: RangeInclusive<u64>,
        width: f64,
    },
    Cell {
        seq: u64,
        width: f64,
        is_detailed: bool,
        /// True if it has details, but no room for them.
        is_shortened: bool,
    },
}

impl Piece {
    /// Returns the sequences for which it stands.
    pub(super) fn seqs(&self) -> RangeInclusive<u64> {
        match self {
            Self::Range { range, .. } => range.clone(),
            Self::Cell { seq, .. } => *seq..=*seq,
        }
    }

    /// Returns whether it would show more in a wider row.
    pub(super) const fn lacks_room(&self) -> bool {
        matches!(self, Self::Range { .. } | Self::Cell { is_shortened: true, .. })
    }

    /// Returns the width that it takes, with the space after it.
    pub(super) fn span(&self) -> f64 {
        let (Self::Range { width, .. } | Self::Cell { width, .. }) = self;
        width + CELL_GAP
    }
}

/// The space that is available in a stream row.
#[derive(Clone, Copy)]
pub(super) struct Room {
    pub(super) width: f64,
    /// The width that bare numbers may take, if that avoids a range.
    pub(super) for_numbers: f64,
    /// The minimum width of a range; 0 if ranges are only narrow labels.
    pub(super) range: f64,
}

impl Room {
    fn range(&self, range: RangeInclusive<u64>) -> Piece {
        let text = TextStyle::SmallMono.width(&range_text(&range));
        let width = if self.range > 0.0 { self.range.max(text + 12.0) } else { text + 4.0 };
        Piece::Range { range, width }
    }

    fn narrowed_by(self, by: f64) -> Self {
        Self { width: self.width - by, ..self }
    }
}

/// Returns the text of a range: "1–12".
pub(super) fn range_text(range: &RangeInclusive<u64>) -> String {
    if range.start() == range.end() {
        range.start().to_string()
    } else {
        format!("{}–{}", range.start(), range.end())
    }
}

/// Returns the pieces of a stream row, oldest first. The `pinned` message gets a cell, however old it is.
/// Without one, the first `kept` messages do.
pub(super) fn pieces(
    sequences: RangeInclusive<u64>,
    pinned: Option<u64>,
    kept: &[u64],
    room: Room,
    widths: &impl Fn(u64) -> Widths,
) -> Vec<Piece> {
    let newest_only = newest(sequences.clone(), room.narrowed_by(CELL_GAP), widths);
    let is_shown = |seq: &u64| {
        newest_only.iter().any(|it| matches!(it, Piece::Cell { seq: own, .. } if own == seq))
    };
    let Some(pinned) = pinned.filter(|seq| sequences.contains(seq) && !is_shown(seq)) else {
        let is_shown_in_full = |seq: &u64| {
            newest_only.iter().any(
                |it| matches!(it, Piece::Cell { seq: own, is_shortened: false, .. } if own == seq),
            )
        };
        if pinned.is_some() || kept.first().is_none_or(is_shown_in_full) {
            return newest_only;
        }
        return with_kept(sequences, kept, room, widths);
    };
    let mut later = room.range(pinned + 1..=*sequences.end());
    let mut row =
        newest(*sequences.start()..=pinned, room.narrowed_by(CELL_GAP + later.span()), widths);
    if !row.iter().any(|piece| matches!(piece, Piece::Cell { .. })) {
        later = Piece::Range { range: pinned + 1..=*sequences.end(), width: MIN_RANGE_WIDTH };
        row =
            newest(*sequences.start()..=pinned, room.narrowed_by(CELL_GAP + later.span()), widths);
    }
    row.push(later);
    row
}

/// Returns cells for the first of the `kept` messages, and for the newest ones in the rest of the
/// room.
fn with_kept(
    sequences: RangeInclusive<u64>,
    kept: &[u64],
    room: Room,
    widths: &impl Fn(u64) -> Widths,
) -> Vec<Piece> {
    let span = |row: &[Piece]| row.iter().map(Piece::span).sum::<f64>();
    let end = *sequences.end();
    // Room is kept for the newest cell, and for the range with the longest numbers.
    let for_newest =
        widths(end).bare + room.range(end.saturating_sub(1)..=end).span() + 2.0 * CELL_GAP;
    let mut next = *sequences.start();
    let mut row = Vec::new();
    for &seq in kept.iter().filter(|seq| sequences.contains(seq)) {
        let mut more = Vec::new();
        if next < seq {
            more.push(room.range(next..=seq - 1));
        }
        let has_room = true;
        more.push(widths(seq).cell(seq, has_room));
        if span(&row) + span(&more) + for_newest > room.width {
            break;
        }
        row.extend(more);
        next = seq + 1;
    }
    let rest = Room { for_numbers: 0.0, ..room.narrowed_by(CELL_GAP + span(&row)) };
    row.extend(newest(next..=end, rest, widths));
    row
}

/// Returns cells for the newest sequences that fit, after a range for the older ones.
fn newest(
    sequences: RangeInclusive<u64>,
    room: Room,
    widths: &impl Fn(u64) -> Widths,
) -> Vec<Piece> {
    let first = *sequences.start();
    let number_width = widths(first).bare + CELL_GAP;
    let mut row = Vec::new();
    let mut remaining = room.width;
    let mut has_details = true;
    for seq in sequences.rev() {
        let own = widths(seq);
        let older_as_numbers = (seq - first) as f64 * number_width;
        let range = if seq > first { room.range(first..=seq - 1).span() } else { 0.0 };
        let reserved = if older_as_numbers <= room.for_numbers && !row.is_empty() {
            older_as_numbers
        } else {
            range
        };
        has_details &= own.detailed.is_none_or(|width| width + CELL_GAP + reserved <= remaining);
        let cell = own.cell(seq, has_details);
        // If the older numbers do not all fit anyway, a wide range takes these bare numbers too.
        let is_left_over = room.range > 0.0
            && !has_details
            && !row.is_empty()
            && older_as_numbers + cell.span() > remaining;
        let for_older = if row.is_empty() { MIN_RANGE_WIDTH + CELL_GAP } else { range };
        if is_left_over || cell.span() + for_older.min(older_as_numbers) > remaining {
            let width = room.range(first..=seq).span().min(remaining) - CELL_GAP;
            row.push(Piece::Range { range: first..=seq, width: width.max(0.0) });
            break;
        }
        remaining -= cell.span();
        row.push(cell);
    }
    row.reverse();
    row
}

/// Widens the detailed cells of a row that has no room for all its messages, so that they fill its width.
pub(super) fn fill(row: &mut [Piece], width: f64) {
    if row.iter().any(Piece::lacks_room) {
        widen(row, width);
    }
}

/// Shares the spare width of a row among its detailed cells.
pub(super) fn widen(row: &mut [Piece], width: f64) {
    let is_detailed = |piece: &Piece| matches!(piece, Piece::Cell { is_detailed: true, .. });
    let spare = width - CELL_GAP - row.iter().map(Piece::span).sum::<f64>();
    let extra =
        spare.max(0.0) / row.iter().filter(|piece| is_detailed(piece)).count().max(1) as f64;
    for piece in row {
        if let Piece::Cell { width, is_detailed: true, .. } = piece {
            *width += extra;
        }
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn every_sequence_appears_once_and_the_pieces_fit_the_row(
            first in 1_u64..50, more in 0_u64..300, pinned in 1_u64..400, room in 70.0..900.0,
            kept in prop::collection::btree_set(1_u64..100, 0..6), has_pinned: bool,
        ) {
            let widths = |seq: u64| Widths { bare: 28.0, detailed: (seq % 5 != 1).then_some(90.0) };
            let sequences = first..=first + more;
            // Two wide ranges and a cell need 170 pixels.
            let range = if more % 2 == 0 || room < 170.0 { 0.0 } else { 30.0 };
            let stream_row = Room { width: room, for_numbers: room / 2.0, range };
            let pinned = has_pinned.then_some(pinned);
            let kept = Vec::from_iter(kept);
            let mut row = pieces(sequences.clone(), pinned, &kept, stream_row, &widths);
            fill(&mut row, room);
            prop_assert!(row.iter().map(Piece::span).sum::<f64>() <= room);
            let seqs = row.iter().flat_map(Piece::seqs);
            prop_assert!(seqs.eq(sequences));
            let first_kept = if room > 400.0 { kept.first().copied() } else { None };
            let shown = pinned.or(first_kept).unwrap_or(0);
            let is_folded = |it: &Piece| matches!(it, Piece::Range { range, .. } if range.contains(&shown));
            prop_assert!(room < 150.0 || !row.iter().any(is_folded));
        }
    }
}
