//! The geometry of the stage, computed only from the size of the drawing area and the things to place.
//!
//! The picture never jumps. Panels and servers depend on the topology and the room only; streams and
//! apps keep the places [`Slots`] gave them when they were first seen, so that one more never moves
//! the others. Only when a panel is full do its tapes move closer together.
//!
//! A cluster is drawn in full, or as a summary: its servers, streams and apps in a few rows. If not all fit
//! in full, all are summaries; the user can fold and unfold each.

pub(crate) mod edges;
mod full;
pub(crate) mod labels;
mod slots;
mod summary;

use super::model::LayoutHints;
use super::model::{Point, Rect};

pub(crate) use full::TAPE;
use slots::ClusterSlots;
pub(crate) use slots::{Row, Side, Slots};

/// A stage is small if it is narrower and lower than this.
const SMALL: (f64, f64) = (520.0, 380.0);
/// The margin at the upper and lower edge of the stage.
const EDGE: f64 = 12.0;
/// The side of the square button that folds and unfolds a cluster.
pub(crate) const FOLD: f64 = 24.0;
/// The least width of a stage with summaries beside the full clusters, not below them.
const BESIDE: f64 = 600.0;
/// The factor by which a picture of full clusters may be higher than the stage before all become summaries.
const TOO_HIGH: f64 = 1.2;

/// The geometry of the stage.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Layout {
    /// The view box.
    pub view: Rect,
    /// The clusters, in the topology's order.
    pub clusters: Vec<ClusterLayout>,
}

/// The geometry of a cluster.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ClusterLayout {
    /// Its panel.
    pub panel: Rect,
    /// True if it is a summary: then its tapes are single lines, and its apps are icons.
    pub folded: bool,
    /// The button that folds and unfolds it; none for a single cluster.
    pub fold: Option<Rect>,
    /// The distance from a server's centre to its corners.
    pub radius: f64,
    /// The centres of its servers.
    pub servers: Vec<Point>,
    /// True if the servers stand in one row, so that links between distant ones must bend.
    pub row: bool,
    /// Its tapes by place; a stream without a place has none.
    pub tapes: Vec<Rect>,
    /// The width beside each tape for its name; 0 if names stand above the tapes.
    pub beside: f64,
    /// The number of streams without a place.
    pub hidden_tapes: usize,
    /// The place of the next tape, if there is room for it.
    pub vacant: Option<Rect>,
    /// Its apps by place; an app without a place is not drawn.
    pub apps: Vec<Rect>,
}

impl Layout {
    /// Computes the layout.
    pub fn new(places: &Slots, hints: LayoutHints) -> Self {
        let (w, h) = (hints.width.max(240.0), hints.height.max(200.0));
        let room = Rect::new(0.0, 0.0, w, h);
        let all: Vec<&ClusterSlots> = places.clusters.iter().collect();
        let whole = Self::around(full::grid(&all, room, all.len() < 2), room);
        if all.len() < 2 {
            return whole;
        }
        let full = !whole.is_fitting(room);
        let folded: Vec<bool> =
            places.clusters.iter().map(|cluster| cluster.folded.unwrap_or(full)).collect();
        let mut layout = match folded.contains(&true) {
            false => whole,
            true => Self::around(mixed(&all, &folded, room), room),
        };
        for cluster in &mut layout.clusters {
            let Rect { y, .. } = cluster.panel;
            cluster.fold = Some(Rect::new(cluster.panel.right() - 8.0 - FOLD, y + 7.0, FOLD, FOLD));
        }
        layout
    }

    /// Returns the clusters with a view box around them.
    fn around(clusters: Vec<ClusterLayout>, room: Rect) -> Self {
        let (right, bottom) = extent(&clusters);
        // As large as the stage, unless more than a rounding error is missing.
        let larger = |least: f64, whole: f64| if whole > least + 0.5 { whole } else { least };
        let (w, h) = (larger(room.w, right + pad(room.w)), larger(room.h, bottom + EDGE));
        Self { view: Rect::new(0.0, 0.0, w, h), clusters }
    }

    /// Returns whether every tape has a place and the picture fits the stage legibly.
    fn is_fitting(&self, room: Rect) -> bool {
        let shown = self.clusters.iter().all(|cluster| cluster.hidden_tapes == 0);
        shown && self.view.w <= room.w + 1.0 && self.view.h <= room.h * TOO_HIGH
    }
}

/// Returns the margin at the left and right edge of the stage.
fn pad(w: f64) -> f64 {
    if w < SMALL.0 { 10.0 } else { 20.0 }
}

/// Returns the clusters in the order of their places: that of the topology, except for a hub that is linked
/// to all others. It stands in the middle of a single row or column, or else last, so that no link passes
/// over another cluster.
fn order(clusters: &[&ClusterSlots], columns: usize) -> Vec<usize> {
    let mut order: Vec<usize> = (0..clusters.len()).collect();
    if let Some(hub) = clusters.iter().position(|cluster| cluster.hub) {
        order.remove(hub);
        let one = clusters.len() <= columns || columns == 1;
        let place = if one { clusters.len() / 2 } else { order.len() };
        order.insert(place, hub);
    }
    order
}

/// Sorts clusters by their index in the topology.
fn in_order(mut placed: Vec<(usize, ClusterLayout)>) -> Vec<ClusterLayout> {
    placed.sort_by_key(|(n, _)| *n);
    placed.into_iter().map(|(_, cluster)| cluster).collect()
}

/// Returns the right and the lower end of the clusters.
fn extent(clusters: &[ClusterLayout]) -> (f64, f64) {
    clusters.iter().map(|cluster| cluster.panel).fold((0.0, 0.0), |(right, bottom), panel| {
        (panel.right().max(right), panel.bottom().max(bottom))
    })
}

/// Places some clusters in full and some as summaries, or all as summaries. Full ones get most of the room.
fn mixed(all: &[&ClusterSlots], folded: &[bool], room: Rect) -> Vec<ClusterLayout> {
    let of = |wanted: bool| -> Vec<&ClusterSlots> {
        let both = all.iter().zip(folded);
        both.filter(|(_, folded)| **folded == wanted).map(|(cluster, _)| *cluster).collect()
    };
    let (open, shut) = (of(false), of(true));
    if open.is_empty() {
        return summary::grid(&shut, room);
    }
    let (large, small) = if room.w >= BESIDE {
        let side = summary::side(shut.len(), room);
        let large = full::grid(&open, Rect { w: room.w - side, ..room }, false);
        let x = (room.w - side).max(extent(&large).0 + pad(room.w));
        let small = summary::grid(&shut, Rect { x, w: side, ..room });
        (large, small)
    } else {
        let below = summary::below(&shut, room);
        let large = full::grid(&open, Rect { h: (room.h - below).max(0.0), ..room }, false);
        let y = extent(&large).1;
        let small = summary::grid(&shut, Rect { y, h: below, ..room });
        (large, small)
    };
    let (mut large, mut small) = (large.into_iter(), small.into_iter());
    let next = |folded: &bool| if *folded { small.next() } else { large.next() };
    folded.iter().filter_map(next).collect()
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod fold_tests;
