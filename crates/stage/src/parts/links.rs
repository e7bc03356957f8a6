//! Links: the connections of servers and apps, and their state.

use std::sync::Arc;

use windtunnel_engine::kernel::{Link, LinkSpec, ProcId, ProcState};
use windtunnel_engine::world::{self, ClusterId, World};
use windtunnel_model::{
    AppPill, BAND_CLEARANCE, LinkLine, LinkLineKind, LinkState, Path, Pill, Point, Rect, ServerHex,
    Stage, Tone,
};
use windtunnel_query::Entity;
use windtunnel_query::format::{format_delay, link_properties, loss};

use super::a11y;
use super::{StageContext, packet_path};
use crate::layout::labels::{LabelPlacer, plate};

/// The minimum length of a straight link between two servers. A shorter one could not show its fault.
const MIN_STRAIGHT_LENGTH: f64 = 18.0;
/// The width of a hexagon, relative to the distance between its upper and its lower corner.
const HEXAGON_RATIO: f64 = 0.866;
/// The fraction of the room between apps and servers that the widest arc takes.
const ARC_SHARE: f64 = 0.5;
/// The distance of a label from the link of a slim spoke.
const SLIM_CLEARANCE: f64 = 16.0;
/// The length of the link of an app that has no arrow, in a folded region.
const STUB_LENGTH: f64 = 22.0;

/// Draws the links within regions. In a folded region, only broken and selected ones are drawn.
pub(super) fn draw(cx: StageContext<'_>, placer: &mut LabelPlacer, stage: &Stage) -> Vec<LinkLine> {
    let world = cx.world();
    let mut lines = Vec::new();
    for cluster in world.topology().cluster_ids() {
        let own = stage.servers.iter().filter(|it| world.cluster_of(it.process) == Some(cluster));
        let servers: Vec<&ServerHex> = own.collect();
        for (n, a) in servers.iter().enumerate() {
            for (m, b) in servers.iter().enumerate().skip(n + 1) {
                if a.is_hidden || !is_drawn(cx, a.process, b.process) {
                    continue;
                }
                let path = route_path(cx, cluster, [a, b], m - n);
                lines.push(route(cx, placer, cluster, [a, b], path));
            }
        }
    }
    for app in &stage.apps {
        let mut ends = access_ends(world, app);
        // In a folded region, the app's arrow stands for its connection, and its other links are left out.
        if cx.is_folded(app.process) {
            ends.drain(..ends.len().saturating_sub(1));
        }
        let ends = stage
            .servers
            .iter()
            .filter(|hex| ends.contains(&hex.process) && is_drawn(cx, app.process, hex.process));
        lines.extend(ends.map(|server| access(cx, placer, stage, app, server)));
    }
    lines
}

/// Returns the servers to which an app has a line: the server of its last connection and, if that link works,
/// those from which the app is cut off. Servers that are also cut off from other servers are left out.
fn access_ends(world: &World, app: &AppPill) -> Vec<ProcId> {
    let cluster_servers =
        || world.processes_of(world.cluster_of(app.process).unwrap_or(ClusterId::FIRST));
    let usual = world.last_server(app.process).filter(|server| !world.is_removed(*server));
    let linked = || {
        cluster_servers().filter(|server| world.sim().link(app.process, *server).is_some()).last()
    };
    let Some(usual) = usual.or_else(linked) else { return Vec::new() };
    let is_cut_from_servers =
        |server| world.servers().any(|(other, ..)| world.is_cut_off(server, other));
    let cut = cluster_servers().filter(|server| {
        world.is_cut_off(app.process, *server)
            && !world.is_cut_off(app.process, usual)
            && !is_cut_from_servers(*server)
    });
    cut.chain([usual]).collect()
}

/// Returns whether a link within a region is drawn.
fn is_drawn(cx: StageContext<'_>, a: ProcId, b: ProcId) -> bool {
    let link = cx.world().sim().link(a, b);
    !cx.is_folded(a)
        || cx.selected.is_focus(&Entity::link(a, b))
        || link.is_some_and(|link| state(link, a < b) != LinkState::Ok)
}

/// Returns the path between two servers of a region that are `steps` places apart. In an unfolded region, it
/// is straight between neighbours, and otherwise an arc at their left.
fn route_path(
    cx: StageContext<'_>,
    cluster: ClusterId,
    [a, b]: [&ServerHex; 2],
    steps: usize,
) -> Path {
    let layout = &cx.layout.clusters[cluster];
    if layout.folded {
        return packet_path::arc(a, b);
    }
    let Point { x, y: top } = a.centre;
    let bottom = b.centre.y;
    if steps == 1 && bottom - top - 2.0 * a.radius >= MIN_STRAIGHT_LENGTH {
        let [from, to] = [top + a.radius, bottom - b.radius].map(|y| Point::new(x, y));
        return Path::Curve([from, from.lerp(to, 0.5), to]);
    }
    let left = x - HEXAGON_RATIO * a.radius;
    let apps_end = layout.cards().map(|card| card.right()).fold(layout.panel.x, f64::max);
    let widest = (ARC_SHARE * (left - apps_end)).min(12.0 * layout.servers.len() as f64);
    let depth = widest * steps as f64 / (layout.servers.len() - 1) as f64;
    let [from, to] = [top + a.radius / 2.0, bottom - b.radius / 2.0].map(|y| Point::new(left, y));
    Path::Curve([from, Point::new(left - 2.0 * depth, f64::midpoint(top, bottom)), to])
}

/// Returns the line between two servers of a region.
fn route(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    cluster: ClusterId,
    [a, b]: [&ServerHex; 2],
    path: Path,
) -> LinkLine {
    let world = cx.world();
    let link = world.sim().link(a.process, b.process);
    let is_peer =
        world.server(a.process).is_some_and(|it| it.router().peers().any(|it| it == b.process));
    let connected = is_peer && a.state != ProcState::Down && b.state != ProcState::Down;
    let mut line = LinkLine { connected, ..line(cx, a.process, b.process, path, link) };
    // The band of a server that is cut off says it for all its links.
    let is_broken = matches!(line.state, LinkState::Cut | LinkState::BlockedBoth);
    if is_broken && (a.cut_off.is_some() || b.cut_off.is_some()) {
        line.a11y = a11y::link(cx.names, &line, None);
        return line;
    }
    let usual = world.topology().cluster(cluster).map(|cluster| cluster.route);
    with_label(cx, placer, line, link, usual, None)
}

/// Returns whether there is a line between two servers of different clusters: for their leaf connection or,
/// if a leaf node has lost its hub, for the server that it dials first. Any two could connect, but drawing
/// all these links would only be clutter.
pub(super) fn has_leaf_line(world: &World, a: ProcId, b: ProcId) -> bool {
    let is_leaf_of = |leaf: ProcId, hub: ProcId| {
        let Some(server) = world.server(leaf) else { return false };
        let remote = server.config().leafs.iter().find(|it| it.servers.contains(&hub));
        remote.is_some_and(|remote| {
            let is_hub_server = |peer: ProcId| remote.servers.contains(&peer);
            match server.router().leafs().find(|leaf| leaf.is_spoke && is_hub_server(leaf.peer)) {
                Some(leaf) => leaf.peer == hub,
                None => remote.servers.first() == Some(&hub),
            }
        })
    };
    is_leaf_of(a, b) || is_leaf_of(b, a)
}

/// Returns the path from an app towards its server. In a folded region, it lies on the app's arrow.
fn access_path(cx: StageContext<'_>, stage: &Stage, app: &AppPill, server: &ServerHex) -> Path {
    let card = app.rect;
    let straight = |from: Point, to: Point| Path::Curve([from, from.lerp(to, 0.5), to]);
    if !cx.is_folded(app.process) {
        let to = Point::new(server.centre.x - HEXAGON_RATIO * server.radius - 1.0, server.centre.y);
        return straight(Point::new(card.right(), card.centre().y), to);
    }
    match stage.arrows.iter().find(|arrow| arrow.app == app.process) {
        Some(arrow) if card.grow(1.0).overlaps(&Rect::around(arrow.path.point(0.0), 1.0)) => {
            arrow.path.clone()
        }
        Some(arrow) => arrow.path.clone().reversed(),
        None => {
            let from = Point::new(card.right(), card.centre().y);
            straight(from, Point::new(from.x + STUB_LENGTH, from.y))
        }
    }
}

/// Returns the line between an app and a server.
fn access(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    stage: &Stage,
    app: &AppPill,
    server: &ServerHex,
) -> LinkLine {
    let link = cx.world().sim().link(app.process, server.process);
    let line = LinkLine {
        kind: LinkLineKind::Access,
        connected: app.connected_to == Some(server.process) && app.state != ProcState::Down,
        ..line(cx, app.process, server.process, access_path(cx, stage, app, server), link)
    };
    let world = cx.world();
    let cluster = world.cluster_of(server.process);
    let usual = cluster.and_then(|n| world.topology().cluster(n)).map(|c| c.access);
    with_label(cx, placer, line, link, usual, None)
}

/// Returns an unlabelled line between two processes. Callers set its kind, and whether it is connected.
pub(super) fn line(
    cx: StageContext<'_>,
    a: ProcId,
    b: ProcId,
    path: Path,
    link: Option<&Link>,
) -> LinkLine {
    let world = cx.world();
    let entity = Entity::link(a, b);
    LinkLine {
        selected: cx.selected.is_focus(&entity),
        highlighted: cx.hovered.link(a, b) || cx.hovered.is_focus(&entity),
        entity,
        kind: LinkLineKind::Route,
        ends: [a, b],
        bundled: Vec::new(),
        names: [Arc::from(world.name(a)), Arc::from(world.name(b))],
        path,
        is_band: false,
        state: link.map_or(LinkState::Ok, |link| state(link, a < b)),
        has_dark_end: false,
        connected: false,
        retry: None,
        pill: None,
        a11y: String::new(),
    }
}

/// Returns the state of a link. `upward` is true if the line leads from the lower to the higher process.
pub(super) fn state(link: &Link, upward: bool) -> LinkState {
    let [up, down] = link.blocked;
    let (forward, back) = if upward { (up, down) } else { (down, up) };
    match (link.cut, forward, back) {
        (true, ..) => LinkState::Cut,
        (_, true, true) => LinkState::BlockedBoth,
        (_, true, false) => LinkState::BlockedForward,
        (_, false, true) => LinkState::BlockedBack,
        _ if link.spec.loss.numerator > 0 => LinkState::Lossy,
        _ => LinkState::Ok,
    }
}

/// Labels a link with its fault, or with its properties if they differ from `usual`. A text in `instead`
/// replaces both.
pub(super) fn with_label(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    mut line: LinkLine,
    link: Option<&Link>,
    usual: Option<LinkSpec>,
    instead: Option<&str>,
) -> LinkLine {
    let spec = link.map(|link| link.spec).or(usual);
    let is_unusual = spec.is_some() && spec != usual;
    let text = match instead.or(line.state.fault_word()) {
        Some(text) => Some(text.to_owned()),
        None if is_unusual => spec.as_ref().map(link_properties),
        None => None,
    };
    // If the world has gateways too, a leaf link is labelled as such where there is room.
    let mut links = cx.world().topology().links.iter();
    let is_named =
        line.kind == LinkLineKind::Leaf && links.any(|link| link.kind == world::LinkKind::Gateway);
    let named = if is_named { text.as_ref().map(|text| format!("leaf {text}")) } else { None };
    let is_passable = matches!(line.state, LinkState::Ok | LinkState::Lossy)
        && line.retry.is_none()
        && !line.has_dark_end;
    let unusual_spec = if is_unusual && is_passable { spec } else { None };
    let short = unusual_spec.map(|spec| match spec.loss.numerator {
        0 => format_delay(spec.latency),
        _ => format!("{} lost", loss(&spec)),
    });
    if line.kind == LinkLineKind::Leaf {
        let tone = line.tone();
        line.pill = text.as_ref().and_then(|text| between_regions(cx, placer, &line, text, tone));
    }
    if line.pill.is_none() {
        line.pill = named
            .into_iter()
            .chain(text)
            .chain(short)
            .find_map(|text| pill(cx, placer, &line, &text));
    }
    line.a11y = a11y::link(cx.names, &line, spec);
    line
}

/// Labels the selected and hovered links with their properties. It must run last, so that it displaces no
/// other label.
pub(super) fn label_selected_and_hovered(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    lines: &mut [LinkLine],
) {
    for line in
        lines.iter_mut().filter(|line| line.pill.is_none() && (line.selected || line.highlighted))
    {
        let link = cx.world().sim().link(line.ends[0], line.ends[1]);
        line.pill = link.and_then(|link| pill(cx, placer, line, &link_properties(&link.spec)));
    }
}

/// Returns a plate at a free place of a link.
fn pill(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    line: &LinkLine,
    text: &str,
) -> Option<Pill> {
    let has_fault = !matches!(line.state, LinkState::Ok);
    let tone = line.tone();
    if line.is_band || (line.kind == LinkLineKind::Leaf && cx.layout.hub().is_some()) {
        return beside_band(placer, line, text, tone);
    }
    // Several positions are tried, so that the labels of crossing links do not collide. The sign of a broken
    // link is in its middle, so its label stands beside it.
    let beside = if has_fault { [15.0, -15.0] } else { [0.0, 20.0] };
    let has_sign = !matches!(line.state, LinkState::Ok | LinkState::Lossy);
    let gap = if line.kind == LinkLineKind::Leaf && !has_sign {
        between_panels(cx, line)
    } else {
        Vec::new()
    };
    gap.into_iter()
        .chain([0.5, 0.42, 0.58, 0.34, 0.66])
        .flat_map(|t| beside.map(|by| line.path.beside(t, by)))
        .find_map(|at| placer.plate_at(at, text, tone))
}

/// Returns a plate for a line that passes other regions, in the gap below one of them. It names the ends of
/// the line, because it may stand beside any region.
pub(super) fn between_regions(
    cx: StageContext<'_>,
    placer: &mut LabelPlacer,
    line: &LinkLine,
    text: &str,
    tone: Tone,
) -> Option<Pill> {
    if line.path.legs().count() <= 2 {
        return None;
    }
    let [one, other] = line.ends.map(|server| cx.world().cluster_name(server));
    let leg =
        line.path.legs().map(|[a, b]| Rect::between(a, b)).max_by(|a, b| a.h.total_cmp(&b.h))?;
    let pill = plate(Point::default(), &format!("{one} – {other}: {text}"), tone);
    let inwards = (cx.layout.bounds.centre().x - leg.x).signum();
    let gaps = cx.layout.clusters.iter().map(|it| it.panel.bottom() + pill.rect.h / 2.0 + 2.0);
    gaps.filter(|y| (leg.y..leg.bottom()).contains(y))
        .map(|y| pill.moved(Point::new(leg.x + inwards * pill.rect.w / 2.0, y)))
        .find(|pill| placer.try_take(pill.rect))
}

/// Returns a plate beside the band of a link, clear of the messages that travel in it.
pub(super) fn beside_band(
    placer: &mut LabelPlacer,
    line: &LinkLine,
    text: &str,
    tone: Tone,
) -> Option<Pill> {
    // The link of a slim spoke is a plain line at its right edge, with the label of its arrow at the top.
    let (distances, places) = if line.is_band {
        ([BAND_CLEARANCE, -BAND_CLEARANCE], [0.5, 0.2, 0.8])
    } else {
        ([-SLIM_CLEARANCE, -SLIM_CLEARANCE / 4.0], [0.5, 0.7, 0.3])
    };
    places.into_iter().find_map(|t| {
        let pill = plate(line.path.point(t), text, tone);
        let at = |by: f64| pill.moved(Point::new(by + by.signum() * pill.rect.w / 2.0, 0.0));
        distances.into_iter().map(at).find(|pill| placer.try_take(pill.rect))
    })
}

/// Returns the positions on a line, from 0 to 1, that are outside all panels, the one with the most room
/// first; none if its middle is outside anyway. Within a panel, a latency would look like that of the
/// cluster.
fn between_panels(cx: StageContext<'_>, line: &LinkLine) -> Vec<f64> {
    const SAMPLES: u8 = 100;
    let room = |t: f64| {
        let Point { x, y } = line.path.point(t);
        let away = |panel: Rect| {
            (panel.x - x).max(x - panel.right()).max(panel.y - y).max(y - panel.bottom())
        };
        cx.layout.clusters.iter().map(|cluster| away(cluster.panel)).fold(f64::MAX, f64::min)
    };
    if room(0.5) > 0.0 {
        return Vec::new();
    }
    let places = (1..SAMPLES).map(|n| f64::from(n) / f64::from(SAMPLES));
    let mut places: Vec<f64> = places.filter(|t| room(*t) > 0.0).collect();
    places.sort_by(|a, b| room(*b).total_cmp(&room(*a)));
    places
}
