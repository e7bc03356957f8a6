//! The rows of regions, and the sharing of spare height among them.
//!
//! The rows depend on the ranks of the regions and on the width, so a drawer does not rearrange them. An
//! unfolded region takes width from its neighbours, or else a row of its own.

use windtunnel_engine::world::ClusterId;

use super::folded::Folded;
use super::form::{Form, Stretch};
use super::slots::ClusterSlots;
use super::{
    ClusterLayout, FIGURE_PAD, Framing, NARROW_PAD, Rect, RegionRole, SMALL_STAGE_WIDTH,
    VERTICAL_MARGIN, unfolded,
};

/// The minimum width of a panel.
pub(super) const MIN_PANEL_WIDTH: f64 = 180.0;
/// The minimum width of each of two panels. It is lower, so that they stay side by side on a phone.
const MIN_PAIRED_PANEL_WIDTH: f64 = 165.0;
/// The maximum number of panels side by side.
pub(super) const MAX_PANELS_PER_ROW: usize = 3;
/// The gap between panels that have a link and its label between them.
pub(super) const LINKED_GAP: f64 = 64.0;
/// The gap between other panels.
pub(super) const UNLINKED_GAP: f64 = 20.0;
/// The extra length that spare room can add to the links between two rows.
const LINK_STRETCH: f64 = 110.0;
/// The same in a figure, where it would push the text away.
const FIGURE_LINK_STRETCH: f64 = 40.0;
/// The width that an unfolded region takes if its neighbours can spare it.
const UNFOLDED_WIDTH: f64 = 620.0;
/// The minimum width of an unfolded region that has a neighbour.
const MIN_UNFOLDED_WIDTH: f64 = 420.0;
/// The margin at the left and right, through which arrows pass; less on a small stage.
pub(super) const PAD: f64 = 26.0;
const SMALL_PAD: f64 = 18.0;

/// Returns the regions of each row. Those of one rank take several rows if they do not fit side by side.
pub(super) fn rows(
    clusters: &[ClusterSlots],
    tiers: Vec<Vec<ClusterId>>,
    is_folded: &[bool],
    width: f64,
) -> Vec<Vec<ClusterId>> {
    let rank_count = tiers.len();
    let mut rows = Vec::new();
    for tier in tiers {
        let gap = gap(clusters, &tier);
        let room = width - 2.0 * pad(clusters, rank_count, width);
        let min_width = if tier.len() == 2 { MIN_PAIRED_PANEL_WIDTH } else { MIN_PANEL_WIDTH };
        let max_per_row =
            (((room + gap) / (min_width + gap)) as usize).clamp(1, MAX_PANELS_PER_ROW);
        let per_row = tier.len().div_ceil(tier.len().div_ceil(max_per_row));
        for row in tier.chunks(per_row) {
            let has_room = Widths::new(row, is_folded, room, gap).unfolded >= MIN_UNFOLDED_WIDTH;
            let parts = row.chunk_by(|a, b| has_room || is_folded[*a] && is_folded[*b]);
            rows.extend(parts.map(<[ClusterId]>::to_vec));
        }
    }
    rows
}

/// The widths of the panels in a row.
struct Widths {
    folded: f64,
    unfolded: f64,
}

impl Widths {
    fn new(row: &[ClusterId], is_folded: &[bool], room: f64, gap: f64) -> Self {
        let total = room - gap * (row.len() - 1) as f64;
        let equal = (total / row.len() as f64).max(MIN_PAIRED_PANEL_WIDTH);
        let folded_count = row.iter().filter(|region| is_folded[**region]).count() as f64;
        let unfolded_count = row.len() as f64 - folded_count;
        if folded_count == 0.0 || unfolded_count == 0.0 {
            return Self { folded: equal, unfolded: equal };
        }
        let left_over = (total - unfolded_count * UNFOLDED_WIDTH) / folded_count;
        let folded = left_over.max(MIN_PANEL_WIDTH).min(equal);
        Self { folded, unfolded: (total - folded_count * folded) / unfolded_count }
    }
}

/// The regions in one form, in a window.
pub(super) struct Regions<'a> {
    clusters: &'a [ClusterSlots],
    rows: Vec<Vec<Region<'a>>>,
    window: Rect,
    form: &'a Form,
}

struct Region<'a> {
    cluster: ClusterId,
    x: f64,
    w: f64,
    /// None if it is unfolded.
    folded: Option<Folded<'a>>,
}

impl<'a> Regions<'a> {
    pub(super) fn new(
        clusters: &'a [ClusterSlots],
        is_folded: &[bool],
        rows: &[Vec<ClusterId>],
        window: Rect,
        form: &'a Form,
    ) -> Self {
        let pad = pad(clusters, rows.len(), window.w);
        let row = |(rank, row): (usize, &Vec<ClusterId>)| {
            let regions_above =
                rank.checked_sub(1).map_or(0, |it| rows[it].len().div_ceil(row.len()));
            let gap = gap(clusters, row);
            let widths = Widths::new(row, is_folded, window.w - 2.0 * pad, gap);
            let mut next_x = pad;
            let region = |&cluster: &ClusterId| {
                let w = if is_folded[cluster] { widths.folded } else { widths.unfolded };
                let x = next_x;
                next_x += w + gap;
                let folded = is_folded[cluster].then(|| {
                    Folded::new(&clusters[cluster], w, form, RegionRole::Free, regions_above)
                });
                Region { cluster, x, w, folded }
            };
            let mut row: Vec<Region<'a>> = row.iter().map(region).collect();
            if row.iter().flat_map(|it| &it.folded).any(Folded::has_writers_below_head) {
                for region in row.iter_mut().flat_map(|it| &mut it.folded) {
                    region.move_writers_below_head();
                }
            }
            row
        };
        Self { clusters, rows: rows.iter().enumerate().map(row).collect(), window, form }
    }

    /// Returns the height of the picture when its contents are stretched by this much.
    pub(super) fn height(&self, stretch: Stretch) -> f64 {
        let rows: f64 = self.rows.iter().map(|row| self.row_height(row, stretch)).sum();
        rows + self.rows.len().saturating_sub(1) as f64 * self.between_rows(stretch)
            + 2.0 * VERTICAL_MARGIN
    }

    /// Places all regions, in the topology's order. Spare height first makes arrows and links longer, and the
    /// rest is shared above and below the contents of each row.
    pub(super) fn place(&self) -> Vec<ClusterLayout> {
        let stretch = self.stretch();
        let spare_per_row =
            (self.window.h - self.height(stretch)).max(0.0) / self.rows.len() as f64;
        let mut placed = vec![ClusterLayout::default(); self.clusters.len()];
        let mut y = VERTICAL_MARGIN;
        for row in &self.rows {
            let h = self.row_height(row, stretch) + spare_per_row;
            for (region, layout) in row.iter().zip(self.place_row(row, y, h, stretch)) {
                placed[region.cluster] = layout;
            }
            y += h + self.between_rows(stretch);
        }
        placed
    }

    /// Distributes the spare height. The space above the streams is computed as if all buckets had the usual
    /// height, so that a bucket grows downwards as long as there is room.
    fn stretch(&self) -> Stretch {
        let none = Stretch::default();
        let min_height = self.height(none);
        let spare = self.window.h - min_height;
        if spare <= 0.0 {
            return none;
        }
        let above = self.height(Stretch { above: 1.0, ..none }) - min_height;
        let below = self.height(Stretch { below: 1.0, ..none }) - min_height;
        let bucket_growth = |row: &Vec<Region<'_>>| {
            row.iter().flat_map(|it| &it.folded).map(Folded::growth).reduce(f64::max).unwrap_or(0.0)
        };
        let spare_if_usual = (spare + self.rows.iter().map(bucket_growth).sum::<f64>()).max(0.0);
        let fraction = share(spare_if_usual, above + below);
        let margins = (spare_if_usual - fraction * (above + below)) / 2.0;
        let wanted_above = fraction * above + margins;
        let granted = share(spare, wanted_above);
        Stretch {
            margin: granted * margins / self.rows.len() as f64,
            above: granted * fraction,
            below: share(spare - granted * wanted_above, below),
        }
    }

    fn between_rows(&self, stretch: Stretch) -> f64 {
        let extra = if is_figure(self.clusters) { FIGURE_LINK_STRETCH } else { LINK_STRETCH };
        self.form.link + extra * stretch.below
    }

    fn row_height(&self, row: &[Region<'_>], stretch: Stretch) -> f64 {
        let placed = self.place_row(row, 0.0, 0.0, stretch);
        placed.iter().map(|region| region.panel.bottom()).fold(0.0, f64::max)
    }

    /// Places a row. The streams of its folded regions are aligned at their tops.
    fn place_row(
        &self,
        row: &[Region<'_>],
        y: f64,
        h: f64,
        stretch: Stretch,
    ) -> Vec<ClusterLayout> {
        let top =
            row.iter().flat_map(|it| &it.folded).map(|it| it.top(stretch)).fold(0.0, f64::max);
        let place = |region: &Region<'_>| {
            let cell = Rect::new(region.x, y, region.w, h);
            match &region.folded {
                Some(folded) => folded.place(cell, top, stretch),
                None => unfolded::place(&self.clusters[region.cluster], cell, self.form, stretch),
            }
        };
        row.iter().map(place).collect()
    }
}

/// Returns `available / wanted`, clamped to between 0 and 1; 1 if nothing is wanted.
pub(super) fn share(available: f64, wanted: f64) -> f64 {
    if wanted > 0.0 { (available / wanted).clamp(0.0, 1.0) } else { 1.0 }
}

/// Returns the distance between these regions, if they stand beside each other.
fn gap(clusters: &[ClusterSlots], row: &[ClusterId]) -> f64 {
    let mut links = row.iter().flat_map(|region| &clusters[*region].links);
    if links.any(|other| row.contains(other)) { LINKED_GAP } else { UNLINKED_GAP }
}

/// Returns whether these regions are in a figure.
pub(super) fn is_figure(clusters: &[ClusterSlots]) -> bool {
    clusters.iter().any(|cluster| cluster.framing != Framing::Foldable)
}

/// Returns the margin at the left and right edge of a stage with this many rows of regions.
fn pad(clusters: &[ClusterSlots], rows: usize, width: f64) -> f64 {
    let is_small = width < SMALL_STAGE_WIDTH;
    // With more rows, a link may have to pass beside one.
    if is_figure(clusters) && rows <= 2 {
        FIGURE_PAD
    } else if !is_small {
        PAD
    } else if clusters.len() > 1 {
        SMALL_PAD
    } else {
        NARROW_PAD
    }
}
