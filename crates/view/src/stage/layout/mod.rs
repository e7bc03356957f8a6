//! The geometry of the stage, computed only from the size of the drawing area and the things to place.
//!
//! A region has two forms. *Folded*, its servers are a compact row, and the room goes to its streams.
//! *Unfolded*, it shows the servers with their connections, for following hops.
//!
//! Streams and apps keep the places that [`Slots`] gave them when they were first seen, and regions keep
//! their order. When room is short, everything is drawn smaller, down to its natural size, and then more
//! densely. After that, the picture grows beyond the stage.

mod apps;
pub(crate) mod edges;
mod folded;
pub(crate) mod labels;
mod regions;
mod slots;
mod streams;
mod unfolded;

use crate::model::{LayoutHints, Point, Rect};
use slots::ClusterSlots;

pub use slots::{Row, Side, Slots, StreamNeeds, Unfolding};
pub(crate) use streams::{CARD_PAD, CARD_ROW, CONSUMER_ROW, TAPE, TWO_COLUMNS, TapePlace};

/// A stage is small if it is narrower and lower than this.
const SMALL: (f64, f64) = (520.0, 400.0);
/// The margin at the upper and lower edge of the stage.
const EDGE: f64 = 10.0;
/// The margin at the left and right edge of a small stage.
const NARROW_PAD: f64 = 10.0;
/// The side of the square button that folds and unfolds a region.
const FOLD: f64 = 24.0;
/// The largest factor by which things are drawn larger than their natural size, and the step to the next.
const LARGEST: f64 = 1.45;
const SMALLER: f64 = 0.1;
/// The number of streams up to which the stage rather scrolls than shrinks them to lines.
const FEW_STREAMS: usize = 4;

/// The geometry of the stage.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Layout {
    /// The whole picture; at least as large as the window.
    pub view: Rect,
    /// The stage's element, in the picture's units.
    pub window: Rect,
    /// The clusters, in the topology's order.
    pub clusters: Vec<ClusterLayout>,
}

/// The geometry of a cluster.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ClusterLayout {
    /// The frame around the whole cluster.
    pub panel: Rect,
    /// True if its servers are a compact row.
    pub folded: bool,
    /// The distance from a server's centre to its corners.
    pub radius: f64,
    /// The centres of its servers.
    pub servers: Vec<Point>,
    /// True if the servers stand in one row, so that links between distant ones must bend.
    pub row: bool,
    /// Its tapes by slot.
    pub tapes: Vec<TapePlace>,
    /// The place of the next tape, if there is room for it.
    pub vacant: Option<Rect>,
    /// Its apps by slot; none for those that are only counted.
    pub apps: Vec<Option<Rect>>,
    /// The place of that count.
    pub more_apps: Option<Rect>,
}

impl ClusterLayout {
    /// Returns the place of the button that folds and unfolds it.
    pub(crate) fn fold(&self) -> Rect {
        Rect::new(self.panel.right() - 8.0 - FOLD, self.panel.y + 7.0, FOLD, FOLD)
    }
}

/// The room that the contents of folded regions get, from most to least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Density {
    /// Cells have three lines of text, and the arrows of apps are long.
    Roomy,
    /// Cells have two lines.
    Usual,
    /// Apps show only their names.
    LowApps,
    /// Cells have one line.
    LowCells,
    /// A stream and its name are one line.
    Lines,
    /// Apps after the first row are only counted.
    CountedApps,
}

/// One way to fill the stage.
#[derive(Debug, Clone, Copy)]
struct Arrangement {
    /// The factor by which everything is drawn larger.
    scale: f64,
    density: Density,
    /// The most columns of streams in a region.
    columns: usize,
}

impl Layout {
    /// Computes the layout.
    pub fn new(places: &Slots, hints: LayoutHints) -> Self {
        let stage = Rect::new(0.0, 0.0, hints.width.max(1.0), hints.height.max(1.0));
        let all = places.clusters.as_slice();
        let with = |usually_folded: bool| {
            let folded: Vec<bool> =
                all.iter().map(|one| one.folded.unwrap_or(usually_folded)).collect();
            Self::best(places, &folded, stage)
        };
        match (places.unfolding, all) {
            (Unfolding::Always, _) => with(false),
            (Unfolding::WhileSmall, [only]) => {
                let unfolded = with(false);
                if unfolded.fits() || only.streams.len() < 2 { unfolded } else { with(true) }
            }
            (Unfolding::WhileSmall | Unfolding::OnRequest, _) => with(true),
        }
    }

    /// Returns the first arrangement that fits the stage, or else the one that exceeds it least.
    fn best(places: &Slots, folded: &[bool], stage: Rect) -> Self {
        let all = &places.clusters;
        let rows = regions::rows(places, stage.w);
        let across = rows.iter().map(ExactSizeIterator::len).max().unwrap_or(1);
        let mut lowest: Option<Self> = None;
        for way in arrangements(all, largest_scale(across, stage)) {
            let window = Rect { w: stage.w / way.scale, h: stage.h / way.scale, ..stage };
            let layout = Self::around(regions::place(all, folded, &rows, window, way), window);
            if layout.fits() {
                return layout;
            }
            if way.scale <= 1.0 && lowest.as_ref().is_none_or(|it| layout.view.h < it.view.h) {
                lowest = Some(layout);
            }
        }
        lowest.unwrap_or_default()
    }

    /// Returns the clusters with the picture around them.
    fn around(clusters: Vec<ClusterLayout>, window: Rect) -> Self {
        let all = clusters.iter().fold(Rect::default(), |all, one| all.union(&one.panel));
        // As large as the window, unless more than a rounding error is missing.
        let larger = |least: f64, whole: f64| if whole > least + 0.5 { whole } else { least };
        let w = larger(window.w, all.right() + NARROW_PAD);
        let h = larger(window.h, all.bottom() + EDGE);
        Self { view: Rect::new(0.0, 0.0, w, h), window, clusters }
    }

    /// Returns whether the whole picture is in the window.
    fn fits(&self) -> bool {
        self.window.contains(&self.view)
    }
}

/// Returns the arrangements to try, the best first.
fn arrangements(all: &[ClusterSlots], largest: f64) -> Vec<Arrangement> {
    let larger = std::iter::successors(Some(largest), |scale| Some(scale - SMALLER));
    let scales: Vec<f64> = larger.take_while(|scale| *scale > 1.0).chain([1.0]).collect();
    let mut ways = Vec::new();
    let mut add = |scales: &[f64], densities: &[Density], columns: usize| {
        for &scale in scales {
            ways.extend(densities.iter().map(|&density| Arrangement { scale, density, columns }));
        }
    };
    let most_columns = if all.len() > 1 { 1 } else { 3 };
    for columns in 1..=most_columns {
        add(&scales, &[Density::Roomy, Density::Usual], columns);
    }
    for columns in 1..=most_columns {
        add(&[1.0], &[Density::LowApps, Density::LowCells], columns);
    }
    if all.len() > 1 && all.iter().map(|one| one.streams.len()).sum::<usize>() > FEW_STREAMS {
        add(&scales, &[Density::Lines], 1);
        add(&[1.0], &[Density::CountedApps], 1);
    }
    ways
}

/// Returns the factor by which regions are drawn larger at most, with `across` of them beside each other.
fn largest_scale(across: usize, stage: Rect) -> f64 {
    let width = match across {
        ..=1 => 640.0,
        2 => 960.0,
        _ => 1200.0,
    };
    (stage.w / width).min(stage.h / 390.0).min(LARGEST)
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod fold_tests;
