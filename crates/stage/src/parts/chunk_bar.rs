//! The chunks of an object side by side. If there are many, they are merged into ranges, between which
//! missing chunks stay visible.

use std::ops::Range;

use windtunnel_model::Rect;

/// The minimum width of a chunk that is drawn by itself, and of a range.
const MIN_RUN_WIDTH: f64 = 7.0;
/// The space between two chunks.
const CHUNK_GAP: f64 = 3.0;

/// A chunk, or several that are all there or all missing.
pub(super) struct ChunkRange {
    /// Their indices.
    pub(super) chunks: Range<usize>,
    pub(super) is_there: bool,
    pub(super) rect: Rect,
}

/// Divides a box among chunks; `chunks` says for each whether it is present. A chunk that is drawn by itself
/// is at most `max_chunk_width` wide.
pub(super) fn runs(chunks: &[bool], rect: Rect, max_chunk_width: f64) -> Vec<ChunkRange> {
    let single_width =
        ((rect.w + CHUNK_GAP) / chunks.len().max(1) as f64 - CHUNK_GAP).min(max_chunk_width);
    let is_drawn_singly = single_width >= MIN_RUN_WIDTH;
    let groups: Vec<&[bool]> = if is_drawn_singly {
        chunks.chunks(1).collect()
    } else {
        chunks.chunk_by(|a, b| a == b).collect()
    };
    // Each range gets the minimum width, and the rest is divided in proportion to their sizes.
    let span = (MIN_RUN_WIDTH + CHUNK_GAP).min((rect.w + CHUNK_GAP) / groups.len().max(1) as f64);
    let rest = rect.w + CHUNK_GAP - groups.len() as f64 * span;
    let mut x = rect.x;
    let mut first = 0;
    let run = |group: &[bool]| {
        let share = span * MIN_RUN_WIDTH / (MIN_RUN_WIDTH + CHUNK_GAP)
            + rest * group.len() as f64 / chunks.len() as f64;
        let (w, gap_width) = if is_drawn_singly {
            (single_width, CHUNK_GAP)
        } else {
            (share, span * CHUNK_GAP / (MIN_RUN_WIDTH + CHUNK_GAP))
        };
        let run = ChunkRange {
            chunks: first..first + group.len(),
            is_there: group[0],
            rect: Rect { x, w, ..rect },
        };
        x += w + gap_width;
        first = run.chunks.end;
        run
    };
    groups.into_iter().map(run).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_missing_chunk_among_two_hundred_is_a_visible_gap() {
        let mut chunks = vec![true; 200];
        chunks[120] = false;
        let bar = Rect::new(10.0, 0.0, 300.0, 16.0);
        let [before, gap, after] = &runs(&chunks, bar, 34.0)[..] else { panic!() };
        assert_eq!((&before.chunks, &gap.chunks, gap.is_there), (&(0..120), &(120..121), false));
        assert!(gap.rect.w >= MIN_RUN_WIDTH && before.rect.right() < gap.rect.x);
        assert!((after.rect.right() - bar.right()).abs() < 0.01);
        assert!(runs(&[true; 5], bar, 34.0).iter().all(|run| run.rect.w == 34.0));
    }
}
