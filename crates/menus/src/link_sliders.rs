//! The sliders of the selected link, and their place on the stage.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClusterLink, World};
use windtunnel_model::{
    BAND_CLEARANCE, LinkLine, LinkSliders, Point, Rect, SLIDERS_SIZE, ServerHex, Stage,
};
use windtunnel_query::names::Names;

/// The distance of the sliders from their link.
const GAP: f64 = 14.0;

/// The least distance of the sliders from the edge of the stage.
const EDGE_MARGIN: f64 = 6.0;
/// The distance from a link of an unfolded region to the other side of its servers.
const ACROSS_SERVERS: f64 = 70.0;

/// The room around a server or a stream that counts as a part of it.
const CLEARANCE: f64 = 10.0;

/// How many times the area of a server counts.
const SERVER_WEIGHT: usize = 30;

/// Returns the sliders of the link between two processes. If the link joins two clusters, the sliders change
/// all links between these: if only one were bad, a leaf node would use another.
pub fn build(world: &World, stage: &Stage, a: ProcId, b: ProcId) -> Option<LinkSliders> {
    let spec = world.sim().link(a, b)?.spec;
    let names = Names::new(world);

    let (title, ends, usual) = match world.cluster_link(a, b) {
        Some(ClusterLink { from, to, link, .. }) => {
            let kind = if world.gateway_between(a, b).is_some() { "Gateway" } else { "Leaf link" };
            (format!("{kind} {from}–{to}"), [from.clone(), to.clone()], *link)
        }
        None => {
            let server = if names.is_server(a) { a } else { b };
            let cluster = world.topology().cluster(world.cluster_of(server)?)?;
            let is_route = names.is_server(a) && names.is_server(b);
            (
                format!("{} – {}", names.name(a), names.name(b)),
                [a, b].map(|end| world.name(end).to_owned()),
                if is_route { cluster.route } else { cluster.access },
            )
        }
    };
    let line = stage.links.iter().find(|line| line.carries(a, b).is_some());
    Some(LinkSliders { title, ends, spec, usual, place: line.map(|line| place(stage, line)) })
}

/// Returns the place of the sliders: near the middle of the line, where they cover the least. They
/// stand beside a band, in which messages travel, and else around the line.
fn place(stage: &Stage, line: &LinkLine) -> Point {
    let (w, h) = SLIDERS_SIZE;
    let mut best: Option<(f64, Point)> = None;
    for along in [0.5, 0.6, 0.4, 0.7, 0.3, 0.8, 0.2] {
        let at = line.path.point(along);
        let corners: Vec<Point> = if line.is_band {
            [-BAND_CLEARANCE - GAP - w, BAND_CLEARANCE + GAP]
                .map(|offset| Point::new(at.x + offset, at.y - h / 2.0))
                .into()
        } else {
            let above_or_below = [GAP, -GAP - h, 3.0 * GAP, -3.0 * GAP - h]
                .map(|offset| Point::new(at.x - w / 2.0, at.y + offset));
            let beside =
                [-GAP - w, ACROSS_SERVERS].map(|offset| Point::new(at.x + offset, at.y - h / 2.0));
            above_or_below.into_iter().chain(beside).collect()
        };
        for Point { x, y } in corners {
            let x = x.min(stage.bounds.w - w - EDGE_MARGIN).max(EDGE_MARGIN);
            let y = y.min(stage.bounds.h - h - EDGE_MARGIN).max(EDGE_MARGIN);
            let rect = Rect::new(x.round(), y.round(), w, h);
            let covered = covered_area(stage, rect);
            if best.is_none_or(|(least, _)| covered < least) {
                best = Some((covered, Point::new(rect.x, rect.y)));
            }
        }
    }
    best.map(|(_, at)| at).unwrap_or_default()
}

/// Returns the area of selectable things under a rectangle. Servers count more, because they are small.
fn covered_area(stage: &Stage, rect: Rect) -> f64 {
    let hex = |server: &ServerHex| Rect::around(server.centre, server.radius + CLEARANCE);
    let servers = stage.servers.iter().map(hex).flat_map(|server| [server; SERVER_WEIGHT]);
    let apps = stage.apps.iter().map(|app| app.rect);
    let stream_rows = stage.stream_rows.iter().map(|stream_row| stream_row.rect.grow(CLEARANCE));
    let overlap = |under: Rect| {
        let w = under.right().min(rect.right()) - under.x.max(rect.x);
        let h = under.bottom().min(rect.bottom()) - under.y.max(rect.y);
        w.max(0.0) * h.max(0.0)
    };
    servers.chain(apps).chain(stream_rows).map(overlap).sum()
}
