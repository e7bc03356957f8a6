//! The rows of regions. They depend only on the topology and the width, so neither a drawer nor unfolding
//! a region rearranges them.

use std::ops::Range;

use super::slots::{ClusterSlots, Slots};
use super::{Arrangement, ClusterLayout, EDGE, NARROW_PAD, Rect, SMALL, folded, unfolded};

/// The least width of a panel, and the most panels beside each other.
const NARROWEST: f64 = 180.0;
const MOST_ACROSS: usize = 3;
/// The distance between panels with a link and its label between them, and between others.
const LINKED: f64 = 64.0;
const UNLINKED: f64 = 24.0;
/// The distance between two rows of panels.
const ROWS_APART: f64 = 40.0;
/// The margin at the left and right, through which arrows pass; less on a small stage.
const PAD: f64 = 26.0;
const SMALL_PAD: f64 = 18.0;
/// The further room above a folded region, for the console on its edge and for links around it.
const ABOVE: f64 = 8.0;

/// Returns the regions of each row, in the topology's order. A hub that comes first or last has a row of its
/// own, so that all its links are straight.
pub(super) fn rows(places: &Slots, width: f64) -> Vec<Range<usize>> {
    let all = &places.clusters;
    let count = all.len();
    if count == 2 && places.stacks_pair {
        return vec![0..1, 1..2];
    }
    let others = match all.iter().position(|one| one.is_hub) {
        Some(0) => 1..count,
        Some(hub) if hub + 1 == count => 0..hub,
        _ => 0..count,
    };
    let gap = gap(all, &others);
    let fit = (((width - 2.0 * pad(count, width) + gap) / (NARROWEST + gap)) as usize)
        .clamp(1, MOST_ACROSS);
    let across = others.len().div_ceil(others.len().div_ceil(fit).max(1)).max(1);
    let middle = others.clone().step_by(across).map(|first| first..others.end.min(first + across));
    let rows =
        std::iter::once(0..others.start).chain(middle).chain(std::iter::once(others.end..count));
    rows.filter(|row| !row.is_empty()).collect()
}

/// Places all regions. The rows share the height that they do not need.
pub(super) fn place(
    all: &[ClusterSlots],
    is_folded: &[bool],
    rows: &[Range<usize>],
    window: Rect,
    way: Arrangement,
) -> Vec<ClusterLayout> {
    let pad = pad(all.len(), window.w);
    let place_row = |row: &Range<usize>, y: f64, h: f64| -> Vec<ClusterLayout> {
        let gap = gap(all, row);
        let w = ((window.w - 2.0 * pad + gap) / row.len() as f64 - gap).max(NARROWEST);
        let place = |n: usize| {
            let cell = Rect::new(pad + (n - row.start) as f64 * (w + gap), y, w, h);
            let alike: Vec<&ClusterSlots> = row
                .clone()
                .filter(|other| is_folded[*other] == is_folded[n])
                .map(|other| &all[other])
                .collect();
            match is_folded[n] {
                true => folded::place(&all[n], &alike, cell, way),
                false => unfolded::place(&all[n], &alike, cell, window, way.columns),
            }
        };
        row.clone().map(place).collect()
    };
    let needed =
        |row| place_row(row, 0.0, 0.0).iter().map(|one| one.panel.bottom()).fold(0.0, f64::max);
    let heights: Vec<f64> = rows.iter().map(needed).collect();
    let mut y = EDGE + if is_folded.contains(&true) { ABOVE } else { 0.0 };
    let taken: f64 = heights.iter().map(|height| height + ROWS_APART).sum();
    let spare = (window.h - y - EDGE + ROWS_APART - taken).max(0.0) / rows.len() as f64;
    let mut placed = Vec::new();
    for (row, height) in rows.iter().zip(heights) {
        placed.extend(place_row(row, y, height + spare));
        y += height + spare + ROWS_APART;
    }
    placed
}

/// Returns the distance between these regions, if they stand beside each other.
fn gap(all: &[ClusterSlots], row: &Range<usize>) -> f64 {
    let mut links = all[row.clone()].iter().flat_map(|one| &one.links);
    if links.any(|other| row.contains(other)) { LINKED } else { UNLINKED }
}

/// Returns the margin at the left and right edge of a stage with this many regions.
fn pad(regions: usize, width: f64) -> f64 {
    match width < SMALL.0 {
        false => PAD,
        true if regions > 1 => SMALL_PAD,
        true => NARROW_PAD,
    }
}
