//! Columns of one width, in which a number of messages is a length: tokens, ticks and bars, and the cards of
//! a figure with steady traffic, whose widths would otherwise change with every message.

use std::ops::RangeInclusive;

use super::family::Family;
use super::pieces::{CELL_GAP, NARROW_WIDTH, OlderPart, Piece, PieceKind, length, shown_from};

/// The width that a run of ticks or bars has beyond its messages, so that even the shortest is seen.
const RUN_MARGIN: f64 = 2.0;

/// The equal columns of a row.
#[derive(Debug, Clone, Copy)]
pub(super) struct Grid {
    /// The width that one message takes.
    pub(super) pitch: f64,
    /// The width that a message with a number takes. If it exceeds the pitch, only the kept ones have one.
    pub(super) numbered_pitch: f64,
}

impl Grid {
    /// Returns the newest sequences of a family that fit into a width. Removed messages from `from` on become
    /// narrow gaps if that is needed to reach it.
    pub(super) fn divide(self, family: &Family<'_>, from: u64, width: f64) -> Vec<Piece> {
        let row = self.newest(family, from, width);
        if shown_from(&row).unwrap_or(u64::MAX) <= family.first_with_content() || family.end == 0 {
            return row;
        }
        let kept: Vec<Piece> = family.kept.iter().map(|seq| self.token(*seq)).collect();
        let older = OlderPart { seqs: family.oldest..=family.end, kept: &kept };
        older.before(width, |width| self.newest(family, from, width))
    }

    fn is_coarse(self) -> bool {
        self.pitch < self.numbered_pitch
    }

    fn token(self, seq: u64) -> Piece {
        Piece::single(seq, self.numbered_pitch - CELL_GAP, PieceKind::Token)
    }

    /// Returns the number of messages that fit into a width.
    fn capacity(self, width: f64) -> u64 {
        // The pitch is often a quotient of the width, and a rounding error must not cost a column.
        (width / self.pitch + 1e-6) as u64
    }

    fn newest(self, family: &Family<'_>, from: u64, width: f64) -> Vec<Piece> {
        let end = family.end;
        let for_run = if self.is_coarse() { RUN_MARGIN + CELL_GAP } else { 0.0 };
        let kept = if self.is_coarse() { family.kept.len() as f64 } else { 0.0 };
        let mut remaining = width - for_run - kept * (self.numbered_pitch + for_run);
        // Spare tokens show the latest removed messages as outlines. Ticks and bars count messages.
        let (oldest, mut gaps) = if self.is_coarse() {
            let leftmost = end.saturating_add(1).saturating_sub(self.capacity(remaining));
            let oldest = leftmost.max(family.first_with_content()).min(from);
            (oldest, family.gaps(oldest))
        } else if length(&(from..=end)) > self.capacity(remaining) {
            (family.oldest, family.gaps(from))
        } else {
            (family.oldest, Vec::new())
        };
        let for_gap = NARROW_WIDTH + CELL_GAP + for_run;
        gaps.retain(|gap| length(gap) as f64 * self.pitch > for_gap);
        let mut row = Vec::new();
        let mut last = end;
        loop {
            let gap = gaps.pop();
            let start = gap.as_ref().map_or(oldest, |gap| gap.end() + 1);
            let count = length(&(start..=last)).min(self.capacity(remaining));
            if count > 0 {
                row.splice(..0, self.messages(last - (count - 1)..=last, &family.kept));
            }
            remaining -= count as f64 * self.pitch + for_gap;
            match gap {
                Some(gap) if count == length(&(start..=last)) && remaining >= 0.0 => {
                    last = gap.start() - 1;
                    row.insert(0, Piece::gap(gap));
                }
                _ => return row,
            }
        }
    }

    /// Returns a token for each sequence, or else runs with the kept tokens between them.
    fn messages(self, seqs: RangeInclusive<u64>, kept: &[u64]) -> Vec<Piece> {
        if !self.is_coarse() {
            return seqs.map(|seq| self.token(seq)).collect();
        }
        let run = |seqs: RangeInclusive<u64>| {
            let width = length(&seqs) as f64 * self.pitch + RUN_MARGIN;
            (!seqs.is_empty()).then_some(Piece { seqs, width, kind: PieceKind::Run })
        };
        let mut kept: Vec<u64> = kept.iter().copied().filter(|seq| seqs.contains(seq)).collect();
        kept.sort_unstable();
        let mut pieces = Vec::new();
        let mut next = Some(*seqs.start());
        for seq in kept {
            pieces.extend(next.and_then(|next| run(next..=seq - 1)));
            pieces.push(self.token(seq));
            next = seq.checked_add(1);
        }
        pieces.extend(next.and_then(|next| run(next..=*seqs.end())));
        pieces
    }
}
