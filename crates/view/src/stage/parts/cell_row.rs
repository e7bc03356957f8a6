//! Shares the width of a tape among its messages. The newest show their subject and payload, those before
//! them only their number, and the oldest fold into a range.

use std::ops::RangeInclusive;

use crate::model::TextStyle;

/// The space around a cell.
pub(super) const APART: f64 = 3.0;

/// The widths that a message's cell can have.
#[derive(Clone, Copy)]
pub(super) struct Widths {
    pub(super) bare: f64,
    /// With its subject and payload; none if it has none.
    pub(super) detailed: Option<f64>,
}

/// A part of a tape.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Piece {
    Range(RangeInclusive<u64>),
    Cell { seq: u64, width: f64, is_detailed: bool },
}

impl Piece {
    /// Returns the width that it takes, with the space after it.
    pub(super) fn span(&self) -> f64 {
        APART
            + match self {
                Self::Range(range) => TextStyle::SmallMono.width(&range_text(range)) + 4.0,
                Self::Cell { width, .. } => *width,
            }
    }
}

/// Returns the text of a range: "1–12".
pub(super) fn range_text(range: &RangeInclusive<u64>) -> String {
    match range.start() == range.end() {
        true => range.start().to_string(),
        false => format!("{}–{}", range.start(), range.end()),
    }
}

/// Returns the pieces of a tape, oldest first. The `pinned` message has a cell, however old it is. Where even
/// one cell leaves no room for a range, that is left out. Bare numbers may take the width `for_numbers`, if
/// that avoids a range.
pub(super) fn pieces(
    all: RangeInclusive<u64>,
    pinned: Option<u64>,
    room: f64,
    for_numbers: f64,
    widths: &impl Fn(u64) -> Widths,
) -> Vec<Piece> {
    let usual = newest(all.clone(), room - APART, for_numbers, widths);
    let is_shown =
        |seq: &u64| usual.iter().any(|it| matches!(it, Piece::Cell { seq: own, .. } if own == seq));
    let Some(pinned) = pinned.filter(|seq| all.contains(seq) && !is_shown(seq)) else {
        return usual;
    };
    let later = Piece::Range(pinned + 1..=*all.end());
    let mut row = newest(*all.start()..=pinned, room - APART - later.span(), for_numbers, widths);
    if row.is_empty() {
        return newest(*all.start()..=pinned, room - APART, for_numbers, widths);
    }
    row.push(later);
    row
}

fn newest(
    all: RangeInclusive<u64>,
    room: f64,
    for_numbers: f64,
    widths: &impl Fn(u64) -> Widths,
) -> Vec<Piece> {
    let first = *all.start();
    let number = widths(first).bare + APART;
    let mut row = Vec::new();
    let mut left = room;
    let mut has_details = true;
    for seq in all.rev() {
        let Widths { bare, detailed } = widths(seq);
        let numbers = (seq - first) as f64 * number;
        let range = if seq > first { Piece::Range(first..=seq - 1).span() } else { 0.0 };
        let kept = if numbers <= for_numbers && !row.is_empty() { numbers } else { range };
        has_details &= detailed.is_none_or(|width| width + APART + kept <= left);
        let detailed = detailed.filter(|_| has_details);
        let cell =
            Piece::Cell { seq, width: detailed.unwrap_or(bare), is_detailed: detailed.is_some() };
        if cell.span() + if row.is_empty() { 0.0 } else { range.min(numbers) } > left {
            row.extend(Some(Piece::Range(first..=seq)).filter(|range| range.span() <= left));
            break;
        }
        left -= cell.span();
        row.push(cell);
    }
    row.reverse();
    row
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn every_sequence_is_on_the_tape_once_and_all_fits(
            first in 1_u64..50, more in 0_u64..300, pinned in 1_u64..400, room in 150.0..900.0,
        ) {
            let widths = |seq: u64| Widths { bare: 28.0, detailed: (seq % 5 != 1).then_some(90.0) };
            let all = first..=first + more;
            let row = pieces(all.clone(), Some(pinned), room, room / 2.0, &widths);
            prop_assert!(row.iter().map(Piece::span).sum::<f64>() <= room);
            let seqs = row.iter().flat_map(|piece| match piece {
                Piece::Range(range) => range.clone(),
                Piece::Cell { seq, .. } => *seq..=*seq,
            });
            prop_assert!(seqs.eq(all));
            let is_folded = |it: &Piece| matches!(it, Piece::Range(range) if range.contains(&pinned));
            prop_assert!(!row.iter().any(is_folded));
        }
    }
}
