//! Clusters drawn as summaries: a line with the name, small servers, the names of apps, and a line for each
//! stream. A summary is as high as these need.

use super::slots::{ClusterSlots, Side};
use super::{ClusterLayout, EDGE, Point, Rect, gateways, in_order, order, pad};
use crate::model::TextStyle;

/// The distance from a summary's upper edge to the centres of its servers, and the space at its bottom.
const SERVERS: f64 = 58.0;
const FOOT: f64 = 7.0;
/// The distances from a small server's centre to its corners, and from one server to the next.
const RADIUS: f64 = 12.0;
const STEP: f64 = 30.0;
/// The height of an app, and the space between two.
const APP: f64 = 26.0;
const APPS_APART: f64 = 4.0;
/// The distance from one stream to the next, and the height of a name above its line.
const ROW: f64 = 22.0;
const NAME: f64 = 16.0;
/// The room above the first row for the lines that go around the cluster in the middle.
const AROUND: f64 = 16.0;
/// The least and the largest width of a summary.
const WIDTH: (f64, f64) = (160.0, 400.0);
/// The least and the largest distance between two rows of summaries.
const BETWEEN: (f64, f64) = (30.0, 84.0);
/// The space at the left and right of its lines.
const INNER: f64 = 14.0;

/// Returns the horizontal distance between two summaries.
fn gap(w: f64) -> f64 {
    if w < 700.0 { 14.0 } else { 40.0 }
}

/// Returns the width of a strip of summaries beside the full clusters.
pub(super) fn side(count: usize, room: Rect) -> f64 {
    let columns = if count > 4 { 2.0 } else { 1.0 };
    columns * (room.w * 0.3).clamp(WIDTH.0 + 20.0, WIDTH.1)
}

/// Places summaries below each other, and at most `columns` beside each other.
pub(super) fn grid(clusters: &[&ClusterSlots], area: Rect, columns: usize) -> Vec<ClusterLayout> {
    let Rect { w, h, .. } = area;
    let pad = pad(w);
    let gap = gap(w);
    let fit = ((w - 2.0 * pad + gap) / (WIDTH.0 + gap)) as usize;
    let columns = columns.min(clusters.len()).min(fit).max(1);
    let cell = (w - 2.0 * pad - gap * (columns - 1) as f64) / columns as f64;
    let cell = cell.clamp(WIDTH.0, WIDTH.1);
    let order = order(clusters, columns);
    let height = |row: &[usize]| {
        let members = row.iter().filter_map(|n| clusters.get(*n));
        members.map(|one| place(one, Rect::new(0.0, 0.0, cell, 0.0)).panel.h).fold(0.0, f64::max)
    };
    let heights: Vec<f64> = order.chunks(columns).map(height).collect();
    let between = heights.len().saturating_sub(1) as f64;
    let around = if columns > 2 { AROUND } else { 0.0 };
    let last =
        order.chunks(columns).next_back().map_or(0.0, |row| gateways::room_below(clusters, row));
    let spare = h - 2.0 * EDGE - around - last - heights.iter().sum::<f64>();
    let has_gateways = clusters.iter().any(|cluster| cluster.has_gateways);
    let least = if has_gateways { gateways::BETWEEN_ROWS } else { BETWEEN.0 };
    let step = (spare / between.max(1.0)).clamp(least, BETWEEN.1);
    let mut y = area.y + EDGE + around + ((spare - step * between) / 2.0).max(0.0);
    let mut placed = Vec::new();
    for (row, height) in order.chunks(columns).zip(heights) {
        let width = row.len() as f64 * (cell + gap) - gap;
        let mut x = area.x + ((w - width) / 2.0).max(pad);
        for n in row {
            if let Some(cluster) = clusters.get(*n) {
                let layout = place(cluster, Rect::new(x, y, cell, height));
                placed.push((
                    *n,
                    ClusterLayout { below: gateways::room_below(clusters, row), ..layout },
                ));
            }
            x += cell + gap;
        }
        y += height + step;
    }
    in_order(placed)
}

/// Places the parts of a summary, and makes its panel higher if they need that.
fn place(places: &ClusterSlots, panel: Rect) -> ClusterLayout {
    let left = panel.x + INNER;
    let inner = panel.w - 2.0 * INNER;
    let step = STEP.min(inner / places.servers.max(1) as f64);
    let server = |n: usize| Point::new(left + RADIUS + n as f64 * step, panel.y + SERVERS);
    // Apps follow the servers as words follow each other in a paragraph.
    let mut x = places.servers as f64 * step + 2.0;
    let mut y = panel.y + SERVERS - APP / 2.0;
    let mut apps = Vec::new();
    for (name, side) in &places.apps {
        // A publisher has a button.
        let w = (TextStyle::Name.width(name) + if *side == Side::Left { 37.0 } else { 15.0 })
            .min(inner);
        if x + w > inner {
            (x, y) = (0.0, y + APP + APPS_APART);
        }
        apps.push(Rect::new(left + x, y, w, APP));
        x += w + APPS_APART;
    }
    // If a name leaves too little room for its line, all names stand above their lines.
    let names = places.streams.iter().map(|stream| TextStyle::Mono.width(&stream.name) + 8.0);
    let longest = names.fold(0.0, f64::max);
    let (beside, above) = if longest > inner - 96.0 { (0.0, NAME) } else { (longest, 0.0) };
    let top = y + APP + 6.0;
    let tape = |line: usize| {
        Rect::new(
            left + beside,
            top + above + line as f64 * (ROW + above),
            inner - beside,
            ROW - 3.0,
        )
    };
    // It grows only with every other stream, so that a new one seldom moves its surroundings.
    let lines = places.streams.len().max(1).next_multiple_of(2);
    let needed = top + lines as f64 * (ROW + above) + FOOT - panel.y;
    ClusterLayout {
        panel: Rect { h: panel.h.max(needed), ..panel },
        folded: true,
        radius: RADIUS,
        servers: (0..places.servers).map(server).collect(),
        row: true,
        tapes: (0..places.streams.len()).map(tape).collect(),
        beside,
        apps,
        ..ClusterLayout::default()
    }
}
