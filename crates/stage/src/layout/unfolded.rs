//! An unfolded region: its servers stand below each other, each beside a row with its replica of one stream.
//! The apps are at the left. Below the rows are that stream's lanes, and a line for each other stream.

use super::cards::CARD_GAP;
use super::form::{Form, Stretch};
use super::lanes::{LaneNames, LanePlaces, NAME_LINE_HEIGHT};
use super::slots::ClusterSlots;
use super::streams::{LINE_GAP, StreamRowPlace, TITLE_HEIGHT, cells_height, name_room, row_height};
use super::{ClusterLayout, FOOTER_HEIGHT, Point, REGION_PADDING, Rect, RegionRole, app_column};

/// The height of a panel's first line.
const HEADER_HEIGHT: f64 = 31.0;
/// The width of a panel below which its servers have only a crown beside them, and no words.
const NARROW_PANEL_WIDTH: f64 = 540.0;
/// The padding of such a panel.
const NARROW_PADDING: f64 = 8.0;
/// The room at the right of a server: for its role in words, and for its crown alone.
const ROLE_WIDTH: f64 = 96.0;
const CROWN_WIDTH: f64 = 22.0;
/// The limits of the distance from a server's centre to its corners.
const MIN_RADIUS: f64 = 12.0;
const MAX_RADIUS: f64 = 20.0;
/// The extra distance that spare room can add between two rows, and so to the link between their servers.
const ROW_GAP_STRETCH: f64 = 22.0;

/// The horizontal division of a panel.
struct Columns {
    apps_x: f64,
    apps_width: f64,
    /// The x of the centres of the servers.
    servers_x: f64,
    /// The x of the left and right edge of the rows.
    rows_x: f64,
    right: f64,
}

impl Columns {
    fn new(cluster: &ClusterSlots, panel: Rect, radius: f64) -> Self {
        let is_narrow = panel.w < NARROW_PANEL_WIDTH;
        let (padding, for_links, for_role) = if is_narrow {
            (NARROW_PADDING, 24.0, CROWN_WIDTH)
        } else {
            (REGION_PADDING, (0.07 * panel.w).min(96.0), ROLE_WIDTH)
        };
        let apps_x = panel.x + padding;
        let apps_width = app_column::width(cluster, panel.w);
        let servers_x = apps_x + apps_width + for_links + radius;
        let rows_x = servers_x + radius + for_role;
        Self { apps_x, apps_width, servers_x, rows_x, right: panel.right() - padding }
    }
}

/// Places a region in `cell`, and makes the panel taller if need be.
pub(super) fn place(
    cluster: &ClusterSlots,
    cell: Rect,
    form: &Form,
    stretch: Stretch,
) -> ClusterLayout {
    let in_rows = cluster.stream_in_rows();
    let row_height = in_rows
        .map_or(cells_height(form.cell_lines), |slot| row_height(&cluster.streams[slot], form));
    let max_radius = if cell.w < NARROW_PANEL_WIDTH { MIN_RADIUS + 2.0 } else { MAX_RADIUS };
    let radius = (0.36 * row_height).clamp(MIN_RADIUS, max_radius);
    let columns = Columns::new(cluster, cell, radius);
    let width = columns.right - columns.rows_x;
    let top = cell.y + stretch.margin + HEADER_HEIGHT + TITLE_HEIGHT;
    let pitch = row_height + form.row_gap + ROW_GAP_STRETCH * stretch.below;
    let row = |n: usize| Rect::new(columns.rows_x, top + n as f64 * pitch, width, row_height);
    let rows: Vec<Rect> = (0..cluster.servers).map(row).collect();
    let mut bottom = rows.last().map_or(top, Rect::bottom);

    let mut stream_rows = vec![StreamRowPlace::default(); cluster.streams.len()];
    if let Some(slot) = in_rows {
        let stream = &cluster.streams[slot];
        let mut place = StreamRowPlace::with_replicas(stream, rows.clone(), form);
        // The names of the lanes stand below the servers, so that the cells keep their room.
        let (left, names) = if cell.w < NARROW_PANEL_WIDTH || !stream.has_lanes() {
            (columns.rows_x, LaneNames::Above(NAME_LINE_HEIGHT))
        } else {
            let left = columns.servers_x - radius;
            (left, LaneNames::Beside(columns.rows_x - left))
        };
        let above = Rect { x: left, w: columns.right - left, ..place.rect };
        place.lanes = LanePlaces::below(above, stream, names, form, |_| 0.0);
        place.lanes.add_internal(stream, form);
        place.rect.h += place.lanes.rect.h;
        bottom = place.rect.bottom();
        stream_rows[slot] = place;
    }
    let name_room = name_room(cluster);
    let lines_x = columns.servers_x - radius;
    let others = (0..cluster.streams.len()).filter(|slot| Some(*slot) != in_rows);
    for (n, slot) in others.enumerate() {
        let corner = Point::new(lines_x, bottom + if n == 0 { form.arrow } else { LINE_GAP });
        stream_rows[slot] = StreamRowPlace::line(name_room, corner, columns.right - lines_x);
        bottom = stream_rows[slot].rect.bottom();
    }

    let padding =
        if cluster.hidden_streams > 0 { FOOTER_HEIGHT } else { form.arrow.min(REGION_PADDING) };
    let apps_top = cell.y + HEADER_HEIGHT + CARD_GAP;
    let bottom = bottom.max(apps_top + app_column::min_height(cluster));
    let panel = Rect { h: cell.h.max(bottom + padding - cell.y), ..cell };
    let apps_height = panel.bottom() - padding - apps_top;
    let for_apps = Rect::new(columns.apps_x, apps_top, columns.apps_width, apps_height);
    ClusterLayout {
        panel,
        framing: cluster.framing,
        position: RegionRole::Free,
        folded: false,
        radius,
        servers: rows.iter().map(|row| Point::new(columns.servers_x, row.centre().y)).collect(),
        stream_rows,
        vacant: (!cluster.has_streams()).then(|| row(0)),
        apps: vec![app_column::place(cluster, for_apps, &rows)],
        rows,
    }
}
