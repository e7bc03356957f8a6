//! The geometry of the stage, computed only from the size of the drawing area and the things to place.
//!
//! The picture never jumps. Panels and servers depend on the topology and the room only; streams and
//! apps keep the places [`Slots`] gave them when they were first seen, so that one more never moves
//! the others. Only when a panel is full do its streams stand in more columns, then everything is drawn
//! smaller, down to its natural size, and then the picture grows beyond the stage. Nothing is left out.
//!
//! A cluster is drawn in full, or as a summary: its servers, streams and apps in a few rows. Clusters are
//! summaries if they cannot stand beside each other, or if there are many with many streams; the user can
//! fold and unfold each.

mod apps;
pub(crate) mod edges;
mod full;
pub(crate) mod gateways;
pub(crate) mod labels;
mod slots;
mod summary;

use super::model::LayoutHints;
use super::model::{Point, Rect};

pub(crate) use full::{CARD_PAD, CARD_ROW, TAPE, TWO_COLUMNS};
use slots::ClusterSlots;
pub(crate) use slots::{Row, Side, Slots};

/// A stage is small if it is narrower and lower than this.
const SMALL: (f64, f64) = (520.0, 400.0);
/// The margin at the upper and lower edge of the stage.
const EDGE: f64 = 10.0;
/// The margin at the left and right edge of a small stage.
const NARROW_PAD: f64 = 10.0;
/// The side of the square button that folds and unfolds a cluster.
pub(crate) const FOLD: f64 = 24.0;
/// The least width of a stage with summaries beside the full clusters, not below them.
const BESIDE: f64 = 600.0;
/// The largest factor by which things are drawn larger than their natural size, and the step to the next.
const LARGEST: f64 = 1.45;
const SMALLER: f64 = 0.1;
/// The number of streams in a cluster, on average, up to which more than two clusters are drawn in full.
const FEW_STREAMS: usize = 3;

/// The geometry of the stage.
#[derive(Debug, Clone, PartialEq, Default)]
pub(super) struct Layout {
    /// The whole picture; at least as large as the window.
    pub view: Rect,
    /// The stage's element, in the picture's units.
    pub window: Rect,
    /// The clusters, in the topology's order.
    pub clusters: Vec<ClusterLayout>,
}

/// The geometry of a cluster.
#[derive(Debug, Clone, PartialEq, Default)]
pub(super) struct ClusterLayout {
    pub panel: Rect,
    /// The room below the panel that is kept for gateways.
    pub below: f64,
    /// True if it is a summary: then its tapes are single lines, and its apps only names.
    pub folded: bool,
    /// The button that folds and unfolds it; none for a single cluster.
    pub fold: Option<Rect>,
    /// The distance from a server's centre to its corners.
    pub radius: f64,
    /// The centres of its servers.
    pub servers: Vec<Point>,
    /// True if the servers stand in one row, so that links between distant ones must bend.
    pub row: bool,
    /// Its tapes by place.
    pub tapes: Vec<Rect>,
    /// The width beside each tape for its name; 0 if names stand above the tapes.
    pub beside: f64,
    /// The place of the next tape, if there is room for it.
    pub vacant: Option<Rect>,
    /// Its apps by place.
    pub apps: Vec<Rect>,
}

impl Layout {
    /// Computes the layout.
    pub(super) fn new(places: &Slots, hints: LayoutHints) -> Self {
        let stage = Rect::new(0.0, 0.0, hints.width.max(1.0), hints.height.max(1.0));
        let all: Vec<&ClusterSlots> = places.clusters.iter().collect();
        let foldable = all.len() > 1;
        let usual = foldable && is_crowded(&all, stage);
        let folded: Vec<bool> =
            all.iter().map(|one| foldable && one.folded.unwrap_or(usual)).collect();
        let at = |scale: f64| Self::at(&all, &folded, stage, scale);
        let scales =
            std::iter::successors(Some(scale(all.len(), stage)), |scale| Some(scale - SMALLER));
        let mut larger = scales.take_while(|scale| *scale > 1.0).map(at);
        let mut layout = larger.find(Self::fits).unwrap_or_else(|| at(1.0));
        for cluster in layout.clusters.iter_mut().filter(|_| foldable) {
            let Rect { y, .. } = cluster.panel;
            cluster.fold = Some(Rect::new(cluster.panel.right() - 8.0 - FOLD, y + 7.0, FOLD, FOLD));
        }
        layout
    }

    /// Returns the first arrangement that fits the stage at a scale, or else the one that exceeds it least.
    fn at(all: &[&ClusterSlots], folded: &[bool], stage: Rect, scale: f64) -> Self {
        let window = Rect { w: stage.w / scale, h: stage.h / scale, ..stage };
        let (columns, place): (&[usize], Grid) = match all.len() {
            0 | 1 => (&[1, 2, 3], full::grid),
            _ if !folded.contains(&true) => (&[1], full::grid),
            // Four in a row hide the links of a hub: it is better to draw everything smaller.
            _ if !folded.contains(&false) && scale > 1.0 => (&[3], summary::grid),
            _ if !folded.contains(&false) => (&[3, 4], summary::grid),
            _ => return Self::around(full_and_folded(all, folded, window), window),
        };
        let ways = columns.iter().map(|columns| Self::around(place(all, window, *columns), window));
        ways.min_by(|a, b| a.view.h.total_cmp(&b.view.h)).unwrap_or_default()
    }

    /// Returns the clusters with the picture around them.
    fn around(clusters: Vec<ClusterLayout>, window: Rect) -> Self {
        let (right, bottom) = extent(&clusters);
        // As large as the window, unless more than a rounding error is missing.
        let larger = |least: f64, whole: f64| if whole > least + 0.5 { whole } else { least };
        let w = larger(window.w, right + NARROW_PAD);
        let h = larger(window.h, bottom + EDGE);
        Self { view: Rect::new(0.0, 0.0, w, h), window, clusters }
    }

    /// Returns whether the whole picture is in the window.
    fn fits(&self) -> bool {
        self.window.contains(&self.view)
    }
}

/// A function that places clusters in an area, with a number of columns.
type Grid = fn(&[&ClusterSlots], Rect, usize) -> Vec<ClusterLayout>;

/// Returns whether clusters are summaries unless the user unfolds them. A few clusters beside each other stay
/// as they are however low the stage gets, so that opening the drawer takes no label away.
fn is_crowded(all: &[&ClusterSlots], stage: Rect) -> bool {
    let streams: usize = all.iter().map(|cluster| cluster.streams.len()).sum();
    let many = all.len() > 3 || all.len() > 2 && streams > FEW_STREAMS * all.len();
    (many || !full::fit_in_a_row(all.len(), stage.w))
        && !Layout::around(full::grid(all, stage, 1), stage).fits()
}

/// Returns the factor by which this many clusters are drawn larger, while they have few streams and apps.
fn scale(clusters: usize, stage: Rect) -> f64 {
    let width = match clusters {
        0 | 1 => 640.0,
        2 => 860.0,
        _ => 1000.0,
    };
    (stage.w / width).min(stage.h / 390.0).min(LARGEST)
}

/// Returns the margin at the left and right edge of the stage.
fn pad(w: f64) -> f64 {
    if w < SMALL.0 { NARROW_PAD } else { 20.0 }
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
    clusters.iter().fold((0.0, 0.0), |(right, bottom), ClusterLayout { panel, below, .. }| {
        (panel.right().max(right), (panel.bottom() + below).max(bottom))
    })
}

/// Places some clusters in full and some as summaries. Full ones get most of the room.
fn full_and_folded(all: &[&ClusterSlots], folded: &[bool], room: Rect) -> Vec<ClusterLayout> {
    let of = |wanted: bool| -> Vec<&ClusterSlots> {
        let both = all.iter().zip(folded);
        both.filter(|(_, folded)| **folded == wanted).map(|(cluster, _)| *cluster).collect()
    };
    let open = of(false);
    let shut = of(true);
    let (large, small) = if room.w >= BESIDE {
        let side = summary::side(shut.len(), room);
        let large = full::grid(&open, Rect { w: room.w - side, ..room }, 1);
        let x = (room.w - side).max(extent(&large).0 + pad(room.w));
        let small = summary::grid(&shut, Rect { x, w: side, ..room }, 2);
        (large, small)
    } else {
        let large = full::grid(&open, room, 1);
        let has_gateways = open.iter().any(|cluster| cluster.has_gateways);
        let y = extent(&large).1 + if has_gateways { gateways::BETWEEN_ROWS - EDGE } else { 0.0 };
        let small = summary::grid(&shut, Rect { y, h: 0.0, ..room }, 3);
        (large, small)
    };
    let mut large = large.into_iter();
    let mut small = small.into_iter();
    let next = |folded: &bool| if *folded { small.next() } else { large.next() };
    folded.iter().filter_map(next).collect()
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod fold_tests;
