//! The pieces into which a row is divided. The newest messages stand at the right. Those that have no room
//! leave at the left, as "older".

use std::ops::RangeInclusive;

/// The space around a cell.
pub(super) const CELL_GAP: f64 = 4.0;
/// The width of a run of removed messages, and of the sequences between two old tokens.
pub(super) const NARROW_WIDTH: f64 = 11.0;
/// The width of the word for the older messages: where "removed" fits too, and in a narrow row.
const OLDER_WIDTH: f64 = 52.0;
const NARROW_OLDER_WIDTH: f64 = 34.0;
/// The width below which a row is narrow.
const NARROW_ROW_WIDTH: f64 = 240.0;

/// A part of a row.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Piece {
    pub(super) seqs: RangeInclusive<u64>,
    pub(super) width: f64,
    pub(super) kind: PieceKind,
}

/// The way in which a piece shows its sequences.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PieceKind {
    /// A word for messages that have left at the left.
    Older,
    /// One narrow outline for removed messages.
    Gap,
    /// One message with its words.
    Card,
    /// One message that has words, but no room for them.
    ShortenedCard,
    /// One message with its number.
    Token,
    /// Ticks or bars, each sequence with an equal share of the width.
    Run,
}

impl Piece {
    pub(super) const fn single(seq: u64, width: f64, kind: PieceKind) -> Self {
        Self { seqs: seq..=seq, width, kind }
    }

    pub(super) const fn gap(seqs: RangeInclusive<u64>) -> Self {
        Self { seqs, width: NARROW_WIDTH, kind: PieceKind::Gap }
    }

    /// Returns whether it would show more in a wider row.
    pub(super) const fn lacks_room(&self) -> bool {
        matches!(self.kind, PieceKind::Older | PieceKind::ShortenedCard)
    }

    /// Returns the width that it takes, with the space after it.
    pub(super) fn span(&self) -> f64 {
        self.width + CELL_GAP
    }
}

/// Returns the width that some pieces take.
pub(super) fn span(pieces: &[Piece]) -> f64 {
    pieces.iter().map(Piece::span).sum()
}

/// Returns the number of sequences in a range.
pub(super) fn length(seqs: &RangeInclusive<u64>) -> u64 {
    if seqs.is_empty() { 0 } else { (seqs.end() - seqs.start()).saturating_add(1) }
}

/// Returns the first sequence from which a row is to scale; none if it shows no message.
pub(super) fn shown_from(pieces: &[Piece]) -> Option<u64> {
    let to_scale = pieces.iter().rev().take_while(|piece| piece.kind != PieceKind::Older);
    to_scale.last().map(|piece| *piece.seqs.start())
}

/// Returns the text of a range: "1–12".
pub(super) fn range_text(range: &RangeInclusive<u64>) -> String {
    if range.start() == range.end() {
        range.start().to_string()
    } else {
        format!("{}–{}", range.start(), range.end())
    }
}

/// Returns the width of the word for the older messages in a row of this width.
pub(super) fn older_width(row_width: f64) -> f64 {
    let usual = if row_width < NARROW_ROW_WIDTH { NARROW_OLDER_WIDTH } else { OLDER_WIDTH };
    usual.min(row_width - CELL_GAP).max(0.0)
}

/// The left end of a row that has no room for all its messages.
pub(super) struct OlderPart<'a> {
    /// All sequences of the row.
    pub(super) seqs: RangeInclusive<u64>,
    /// The cells of the messages that stay in view however old they are, the most important first.
    pub(super) kept: &'a [Piece],
}

impl OlderPart<'_> {
    /// Returns the pieces of a row: the older messages with those that are kept among them, and then what
    /// `newest` makes of the remaining width.
    pub(super) fn before(&self, width: f64, newest: impl Fn(f64) -> Vec<Piece>) -> Vec<Piece> {
        let mut kept: Vec<&Piece> = Vec::new();
        loop {
            let for_kept: f64 = kept.iter().map(|it| it.span() + NARROW_WIDTH + CELL_GAP).sum();
            let rest = width - older_width(width) - CELL_GAP - for_kept;
            let shown = newest(rest.max(0.0));
            let end =
                shown.first().map_or(*self.seqs.end(), |it| it.seqs.start().saturating_sub(1));
            // The kept messages together take at most half of the row.
            let left_out = self.kept.iter().find(|it| {
                *it.seqs.start() <= end && !kept.contains(it) && for_kept + it.span() <= width / 2.0
            });
            match left_out {
                Some(piece) => kept.push(piece),
                None => return [self.up_to(end, kept, width), shown].concat(),
            }
        }
    }

    fn up_to(&self, end: u64, mut kept: Vec<&Piece>, row_width: f64) -> Vec<Piece> {
        kept.retain(|it| *it.seqs.start() <= end);
        kept.sort_by_key(|it| *it.seqs.start());
        let mut pieces = Vec::new();
        let mut next = *self.seqs.start();
        // Only the first range has the word.
        let mut width = older_width(row_width);
        for piece in kept.into_iter().map(Some).chain([None]) {
            let seqs = next..=piece.map_or(end, |it| it.seqs.start() - 1);
            if !seqs.is_empty() {
                pieces.push(Piece { seqs, width, kind: PieceKind::Older });
                width = NARROW_WIDTH;
            }
            next = piece.map_or(next, |it| it.seqs.end().saturating_add(1));
            pieces.extend(piece.cloned());
        }
        pieces
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn every_sequence_appears_once_and_the_pieces_fit_the_row(
            end in 1_u64..300, width in 70.0..900.0, kept in prop::collection::btree_set(1_u64..300, 0..4),
        ) {
            let token = |seq| Piece::single(seq, 26.0, PieceKind::Token);
            let kept: Vec<Piece> = kept.into_iter().filter(|seq| *seq <= end).map(token).collect();
            let newest = |width: f64| {
                (end.saturating_sub((width / 30.0) as u64) + 1..=end).map(token).collect()
            };
            let row = OlderPart { seqs: 1..=end, kept: &kept }.before(width, newest);
            prop_assert!(width < 120.0 || span(&row) <= width);
            prop_assert!(row.iter().flat_map(|piece| piece.seqs.clone()).eq(1..=end));
            prop_assert!(width < 300.0 || kept.iter().all(|piece| row.contains(piece)));
        }
    }
}
