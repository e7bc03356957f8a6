//! A folded region: its name and a compact row of servers, then its apps, then its streams.

use super::slots::{AppSlot, ClusterSlots, Side};
use super::streams::{INNER, StreamArea, TAPE};
use super::{Arrangement, ClusterLayout, Density, FOLD, Point, Rect, apps};
use crate::model::TextStyle;

/// The height of the line with the name and the servers, and what it needs more with the servers below.
const HEAD: f64 = 47.0;
const WRAPPED: f64 = 26.0;
/// The distance from a server's centre to its corners, and the least and largest one to the next server.
const RADIUS: f64 = 12.0;
const STEP: (f64, f64) = (28.0, 38.0);
/// The height of a console on the upper edge, and the part of that above the edge.
const CONSOLE: f64 = 24.0;
const CONSOLE_ABOVE: f64 = 15.0;
/// The width of the count of apps.
const COUNT: f64 = 66.0;
/// The width below which cells keep two lines, because one would have no room for their words.
const NARROW: f64 = 400.0;
/// The space below the last stream.
const FOOT: f64 = 4.0;

/// Places a region in a cell, which it makes higher if need be. The streams of a `row` begin at one height.
pub(super) fn place(
    cluster: &ClusterSlots,
    row: &[&ClusterSlots],
    cell: Rect,
    way: Arrangement,
) -> ClusterLayout {
    let width = cell.w - 2.0 * INNER;
    let is_wrapped = row.iter().any(|one| beside_name(one, cell) < one.servers as f64 * STEP.0);
    let head = cell.y + HEAD + if is_wrapped { WRAPPED } else { 0.0 };
    let (arrows, tape) = match way.density {
        Density::Roomy => (30.0, Some(54.0)),
        Density::Usual => (12.0, Some(42.0)),
        Density::LowApps => (10.0, Some(42.0)),
        Density::LowCells if width < NARROW => (10.0, Some(36.0)),
        Density::LowCells => (10.0, Some(TAPE)),
        Density::Lines | Density::CountedApps => (6.0, None),
    };
    let pills = row.iter().flat_map(|one| AppStrip::new(one, width, way.density).pills).flatten();
    let top = head + pills.map(|pill| pill.bottom() + arrows).fold(0.0, f64::max);
    let streams = match tape {
        Some(height) => StreamArea::new(cluster, width, way.columns, height),
        None => StreamArea::lines(cluster, width),
    };
    let panel = Rect { h: cell.h.max(top + streams.height + FOOT - cell.y), ..cell };
    let corner = Point::new(cell.x + INNER, top);

    let strip = AppStrip::new(cluster, width, way.density);
    let in_strip = |pill: Rect| pill.moved(Point::new(corner.x, head));
    let mut pills = strip.pills.into_iter();
    let mut on_edge = corner.x;
    let app = |slot: &AppSlot| match slot.side {
        Side::Console => {
            let w = TextStyle::Name.width(&slot.name) + 38.0;
            let place = Rect::new(on_edge, cell.y - CONSOLE_ABOVE, w.min(width), CONSOLE);
            on_edge += w + apps::APART;
            Some(place).filter(|place| place.right() <= cell.right())
        }
        _ => pills.next().flatten().map(in_strip),
    };
    let room = if is_wrapped { width } else { beside_name(cluster, cell) };
    let step = (room / cluster.servers.max(1) as f64).min(STEP.1);
    let left = if is_wrapped {
        corner.x
    } else {
        cell.right() - 8.0 - FOLD - step * cluster.servers as f64
    };
    let server = |n: usize| Point::new(left + RADIUS + n as f64 * step, head - RADIUS - 6.0);
    ClusterLayout {
        panel,
        folded: true,
        radius: RADIUS,
        servers: (0..cluster.servers).map(server).collect(),
        row: true,
        vacant: streams.vacant(corner, panel.bottom()),
        tapes: streams.at(corner),
        apps: cluster.apps.iter().map(app).collect(),
        more_apps: strip.count.map(in_strip),
    }
}

/// Returns the width between a region's name and its button.
fn beside_name(cluster: &ClusterSlots, cell: Rect) -> f64 {
    cell.w - TextStyle::Title.width(&cluster.name) - FOLD - 46.0
}

/// The apps of a region other than consoles, measured from the upper left corner of their room.
struct AppStrip {
    pills: Vec<Option<Rect>>,
    count: Option<Rect>,
}

impl AppStrip {
    fn new(cluster: &ClusterSlots, width: f64, density: Density) -> Self {
        let own: Vec<&AppSlot> =
            cluster.apps.iter().filter(|app| app.side != Side::Console).collect();
        let pills = apps::place(&own, width, density >= Density::LowApps);
        if density < Density::CountedApps || pills.iter().all(|pill| pill.y == 0.0) {
            return Self { pills: pills.into_iter().map(Some).collect(), count: None };
        }
        let pills = apps::place(&own, width - COUNT - apps::APART, true);
        Self {
            pills: pills.into_iter().map(|pill| (pill.y == 0.0).then_some(pill)).collect(),
            count: Some(Rect::new(width - COUNT, 0.0, COUNT, apps::height(true))),
        }
    }
}
