//! Clusters drawn in full: servers in a ring or a row, tapes below them, apps above the panel. A panel fills
//! the room there is, and grows beyond it if its streams need more.

use super::slots::ClusterSlots;
use super::{ClusterLayout, EDGE, Point, Rect, SMALL, apps, gateways, in_order, order, pad};

/// The distance from the lowest apps to their panel.
const STRIP: f64 = 14.0;
/// The height of a tape.
pub(crate) const TAPE: f64 = 26.0;
/// The room above a tape for its name, and below it for its consumers.
const TAPE_HEAD: f64 = 19.0;
const TAPE_FOOT: f64 = 23.0;
/// The distance from one tape to the next.
const PITCH: f64 = TAPE_HEAD + TAPE + TAPE_FOOT;
/// The height of a row of a card, and the space above the first and below the last.
pub(crate) const CARD_ROW: f64 = 17.0;
pub(crate) const CARD_PAD: f64 = 4.0;
/// The least and the highest number of rows below each other on a card.
const CARD_ROWS: (usize, usize) = (3, 15);
/// The least width of a card with two columns.
pub(crate) const TWO_COLUMNS: f64 = 540.0;
/// The least width of a column of streams, and the space between two.
const COLUMN: f64 = 340.0;
const GUTTER: f64 = 28.0;
/// The space at the left and right of the streams.
const INNER: f64 = 18.0;
/// The height that servers need with crown and bars: in a row, and in a ring.
const SERVERS: f64 = 80.0;
const RING: f64 = 130.0;
/// The height that servers give up on a small stage: they are smaller, their crowns reach into the panel's
/// first line, and they have room for only a few bars.
const SQUEEZE: f64 = 24.0;
const FEW_BARS: usize = 2;
/// The height of a panel's first line.
const HEAD: f64 = 30.0;
/// The least height of a stage that has room for more apps.
const ROOMY: f64 = 430.0;
/// A stage is flat if it is at least this wide, and too low for apps, servers and a tape below each other.
const FLAT: (f64, f64) = (800.0, 2.0 * EDGE + apps::height(false) + STRIP + HEAD + SERVERS + PITCH);
/// The part of a panel's width that its servers take on a flat stage.
const SERVERS_SHARE: f64 = 0.33;
/// The least width of a panel.
const NARROWEST: f64 = 212.0;
/// The distance between two rows of panels.
const ROWS_APART: f64 = 14.0;

/// Places clusters beside and below each other, each with at most this many columns of streams.
pub(super) fn grid(
    clusters: &[&ClusterSlots],
    area: Rect,
    stream_columns: usize,
) -> Vec<ClusterLayout> {
    let Rect { w, h, .. } = area;
    let count = clusters.len().max(1);
    let columns = columns(count, w);
    let rows = count.div_ceil(columns);
    let pad = pad(w);
    let gap = gap(w, columns);
    let is_small = w < SMALL.0 && h < SMALL.1;
    let pill = apps::height(is_small);
    let cell_w = ((w - 2.0 * pad - gap * (columns - 1) as f64) / columns as f64).max(NARROWEST);
    let row_h = (h - 2.0 * EDGE - ROWS_APART * (rows - 1) as f64) / rows as f64;
    // On a flat stage, the streams stand beside the servers, so that they stay in view.
    let is_flat = count == 1 && w >= FLAT.0 && h < FLAT.1;
    let is_tight = is_small && clusters.iter().all(|cluster| cluster.streams.len() <= FEW_BARS);
    let (aside, above) = match is_flat {
        true => (cell_w * SERVERS_SHARE, 0.0),
        false => (0.0, if is_tight { SERVERS - SQUEEZE } else { SERVERS }),
    };
    let mut y = area.y + EDGE;
    let mut placed = Vec::new();
    for members in order(clusters, columns).chunks(columns) {
        let places: Vec<(&ClusterSlots, StreamArea)> = members
            .iter()
            .filter_map(|n| clusters.get(*n))
            .map(|cluster| {
                (*cluster, StreamArea::new(cluster, cell_w - aside - 2.0 * INNER, stream_columns))
            })
            .collect();
        let pills = |cluster: &ClusterSlots| apps::place(cluster, cell_w, is_small);
        let all_pills = places.iter().flat_map(|(cluster, _)| pills(cluster));
        let lowest = all_pills.map(|pill| pill.bottom()).fold(pill, f64::max);
        let strip = lowest + STRIP;
        let streams = places.iter().map(|(_, streams)| streams.height).fold(PITCH, f64::max);
        let below = gateways::room_below(clusters, members);
        let panel_h = (row_h - strip - below).max(HEAD + SERVERS.max(above + streams));
        // If there is room, a second row of apps takes only the uppermost part of the panel, which is empty,
        // so no server and no tape moves.
        let kept = match count == 1 && h >= ROOMY && lowest <= pill {
            true => (pill + apps::APART).min(panel_h - HEAD - SERVERS - streams),
            false => 0.0,
        };
        // There is room for a few streams whether they exist or not, so that a new one moves nothing.
        let inner = panel_h - kept - HEAD;
        let fit = |servers: f64, most: f64| ((inner - servers) / PITCH).floor().min(most) * PITCH;
        let reserved = fit(RING, 3.0).max(fit(SERVERS, 2.0));
        // Cards get all the room that the servers can spare, so that they grow downwards.
        let cards =
            places.iter().filter_map(|(_, streams)| streams.with_empty_cards).reduce(f64::max);
        let spare = cards.map_or(0.0, |least| {
            inner - if inner - RING >= least + 2.0 * CARD_ROW { RING } else { SERVERS }
        });
        let streams = if is_flat { inner } else { streams.max(reserved).max(spare) };
        // A row that is not full is centred.
        let missing = (columns - members.len()) as f64;
        let indent = area.x + pad + missing * (cell_w + gap) / 2.0;
        for (column, (n, (cluster, own))) in members.iter().zip(places).enumerate() {
            let panel =
                Rect::new(indent + column as f64 * (cell_w + gap), y + strip, cell_w, panel_h);
            let (zone_w, zone_h) =
                if is_flat { (aside, SERVERS) } else { (cell_w, inner - streams) };
            let top = panel.y + kept + HEAD;
            let lent = (SERVERS - zone_h).clamp(0.0, SQUEEZE) / 3.0;
            let zone = Rect::new(panel.x + 16.0, top - lent, zone_w - 32.0, zone_h + 2.0 * lent);
            let radius = radius(cluster.servers, zone);
            let (servers, row) = place_servers(cluster.servers, zone, radius);
            let moved = |tape: Rect| Rect {
                x: panel.x + aside + INNER + tape.x,
                y: top + (inner - streams) + tape.y,
                ..tape
            };
            let layout = ClusterLayout {
                panel,
                below,
                radius,
                servers,
                row,
                vacant: (own.next.bottom() + TAPE_FOOT <= streams + 0.5).then(|| moved(own.next)),
                tapes: own.tapes.into_iter().map(moved).collect(),
                apps: pills(cluster)
                    .into_iter()
                    .map(|at| Rect { x: panel.x + at.x, y: y + at.y, ..at })
                    .collect(),
                ..ClusterLayout::default()
            };
            placed.push((*n, layout));
        }
        y += strip + panel_h + below + ROWS_APART;
    }
    in_order(placed)
}

/// The streams of a panel, measured from the upper left corner of their room.
struct StreamArea {
    tapes: Vec<Rect>,
    /// The place of one more tape.
    next: Rect,
    height: f64,
    /// The height if all cards were empty; none if there is no card.
    with_empty_cards: Option<f64>,
}

impl StreamArea {
    /// Places each stream in the column that is shortest so far.
    fn new(cluster: &ClusterSlots, width: f64, columns: usize) -> Self {
        let columns = columns.min(((width + GUTTER) / (COLUMN + GUTTER)) as usize).max(1);
        let w = (width + GUTTER) / columns as f64 - GUTTER;
        // For each column, its height if all cards were empty, and its true height. The first one decides, so
        // that no stream changes its column when a card grows.
        let mut heights = vec![(0.0_f64, 0.0_f64); columns];
        let place = |heights: &mut [(f64, f64)], rows: Option<usize>| {
            let all = heights.iter_mut().enumerate();
            let Some((column, (empty, y))) = all.min_by(|(_, a), (_, b)| a.0.total_cmp(&b.0))
            else {
                return Rect::default();
            };
            let h = rows.map_or(TAPE, |rows| card_height(rows, w));
            let tape = Rect::new(column as f64 * (w + GUTTER), *y + TAPE_HEAD, w, h);
            *empty += PITCH - TAPE + rows.map_or(TAPE, |_| card_height(0, w));
            *y += PITCH - TAPE + h;
            tape
        };
        let tapes: Vec<Rect> =
            cluster.streams.iter().map(|stream| place(&mut heights, stream.card_rows())).collect();
        let height = tapes.iter().map(|tape| tape.bottom() + TAPE_FOOT).fold(0.0, f64::max);
        let least = heights.iter().map(|(empty, _)| *empty).fold(0.0, f64::max);
        let has_card = cluster.streams.iter().any(|stream| stream.card_rows().is_some());
        Self {
            next: place(&mut heights, None),
            tapes,
            height,
            with_empty_cards: has_card.then_some(least),
        }
    }
}

/// Returns the height of a card with this many keys or objects. It grows by two rows at a time, so that a new
/// key seldom moves its surroundings.
fn card_height(rows: usize, width: f64) -> f64 {
    let down = if width >= TWO_COLUMNS { rows.div_ceil(2) } else { rows };
    (down | 1).clamp(CARD_ROWS.0, CARD_ROWS.1) as f64 * CARD_ROW + 2.0 * CARD_PAD
}

/// Returns the distance between panels: there must be room for a latency pill.
fn gap(w: f64, columns: usize) -> f64 {
    match w < 700.0 {
        true => 16.0,
        false if columns > 2 => 56.0,
        false => 72.0,
    }
}

/// Returns whether this many panels can stand beside each other.
pub(super) fn fit_in_a_row(count: usize, w: f64) -> bool {
    count as f64 * (NARROWEST + gap(w, count)) - gap(w, count) + 2.0 * pad(w) <= w
}

/// Returns the number of clusters beside each other.
fn columns(count: usize, w: f64) -> usize {
    let wanted = match count {
        0..=3 => count,
        4 => 2,
        5 | 6 => 3,
        _ => 4,
    };
    (1..=wanted).rfind(|columns| fit_in_a_row(*columns, w)).unwrap_or(1)
}

/// Returns the distance from a server's centre to its corners.
fn radius(servers: usize, zone: Rect) -> f64 {
    let largest = if zone.h > 170.0 && zone.w > 420.0 { 28.0 } else { 23.0 };
    (zone.w / servers.max(1) as f64 / 2.0 - 2.0).min((zone.h - 40.0) / 2.0).min(largest).max(12.0)
}

/// Returns the centres of servers, and whether they stand in a row.
fn place_servers(count: usize, zone: Rect, radius: f64) -> (Vec<Point>, bool) {
    // Above a server there is room for its crown, below it for four bars.
    let top = zone.y + radius + 14.0;
    let bottom = zone.bottom() - radius - 26.0;
    let middle = zone.centre().x;
    let rx = (zone.w / 2.0 - radius).min(if count > 3 { 260.0 } else { 230.0 });
    // The link between the outer ones of three passes below the bars of the third.
    let ring = count >= 3 && bottom - top >= radius + if count == 3 { 18.0 } else { radius + 12.0 };
    let y = |part: f64| top + (bottom - top) * part;
    let at = |x: f64, part: f64| Point::new(middle + rx * x, y(part));
    if !ring {
        let step = if count > 1 { 2.0 * rx / (count - 1) as f64 } else { 0.0 };
        let step = step.min(170.0);
        let x0 = middle - step * (count.saturating_sub(1)) as f64 / 2.0;
        return ((0..count).map(|n| Point::new(x0 + n as f64 * step, y(0.5))).collect(), true);
    }
    // Left to right in the order of their names, so that no straight link passes under a server, and
    // with nothing between the outer ones and the apps above them.
    let ring = match count {
        3 => vec![at(-1.0, 1.0), at(0.0, 0.0), at(1.0, 1.0)],
        4 => vec![at(-1.0, 1.0), at(-0.36, 0.0), at(0.36, 0.0), at(1.0, 1.0)],
        _ => vec![at(-1.0, 0.65), at(-0.52, 0.0), at(0.0, 1.0), at(0.52, 0.0), at(1.0, 0.65)],
    };
    (ring, false)
}
