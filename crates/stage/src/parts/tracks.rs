//! The arrows of a flow that is derived from the world. They stay inside the regions and on the links that
//! their messages take. The arrows of one origin branch off a common trunk, and each origin has a track of
//! its own on a link, so that every arrow can be followed from its beginning to its end.

use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Path, Point, Rect};

use super::context::StageContext;
use super::hub_routes::End;
use crate::layout::routing::{OBSTACLE_DISTANCE, Port, Router};
use crate::layout::{ClusterLayout, REGION_PADDING, RegionRole};

/// The distance between two tracks on a link, and between two arrows at one edge of a stream.
const TRACK_GAP: f64 = 12.0;
/// The width within which the tracks of a link stay.
const MAX_TRACKS_WIDTH: f64 = 40.0;
/// The distance between the places on an edge at which an arrow may begin or end.
const PORT_STEP: f64 = 2.0 * TRACK_GAP;
/// The distance of such a place from a corner of its stream, and from the stream's name.
const PORT_MARGIN: f64 = 10.0;
/// The cost of using the side of a stream, as a detour in pixels.
const SIDE_COST: f64 = 30.0;
/// The cost of leaving a stream beside its trunk.
const SECOND_EXIT_COST: f64 = 25.0;
/// The cost of each pixel between a port and the best place on its edge. It only breaks ties.
const OFF_CENTRE_COST: f64 = 0.02;
/// The width below which the settings of a stream reach its middle, and the width of the state after them.
const NARROW_WIDTH: f64 = 480.0;
const STATE_WIDTH: f64 = 88.0;
/// The distance from the upper and lower edge of a region within which no arrow turns.
const EDGE_CLEARANCE: f64 = 6.0;

/// A stream or the card of an app, at an end of an arrow.
#[derive(Clone, Copy)]
pub(super) struct Stop {
    cluster: ClusterId,
    frame: Rect,
    /// The upper edge of its title, and the x at which its name ends.
    top: f64,
    title_end: f64,
    /// The free height above its title.
    above: f64,
    /// The height of the part whose sides an arrow may use.
    side_height: f64,
}

impl Stop {
    pub(super) fn at_stream(End { cluster, place, stream_row }: End<'_>) -> Self {
        Self {
            cluster,
            frame: place.rect,
            top: place.with_title().y,
            title_end: stream_row.title_end(),
            above: place.above,
            side_height: if place.cells_height > 0.0 { place.cells_height } else { place.rect.h },
        }
    }

    pub(super) const fn at_card(cluster: ClusterId, frame: Rect) -> Self {
        Self { cluster, frame, top: frame.y, title_end: frame.x, above: 0.0, side_height: frame.h }
    }

    /// Returns the best place for an arrow: the middle or, in a narrow stream, between its settings and its
    /// state.
    fn best_x(&self) -> f64 {
        let middle = self.frame.centre().x;
        if self.frame.w < NARROW_WIDTH {
            middle.max(self.frame.right() - STATE_WIDTH)
        } else {
            middle
        }
    }
}

/// The place of an origin's arrows on the link of a spoke.
struct Track {
    spoke: ClusterId,
    origin: Rect,
    /// The y of the highest end that these arrows have in the spoke.
    top: f64,
}

/// Routes the arrows of one picture.
pub(super) struct Tracks<'a> {
    cx: StageContext<'a>,
    /// The tracks of all links, from left to right.
    on_links: Vec<Track>,
    /// The arrows so far, each with the frame of its origin.
    drawn: Vec<(Rect, Path)>,
}

impl<'a> Tracks<'a> {
    pub(super) const fn new(cx: StageContext<'a>) -> Self {
        Self { cx, on_links: Vec::new(), drawn: Vec::new() }
    }

    /// Gives an arrow its tracks on the links. All arrows need theirs before the first one is routed.
    pub(super) fn reserve(&mut self, from: Stop, to: Stop) {
        for spoke in self.spokes_between(from.cluster, to.cluster) {
            let top = if from.cluster == spoke { from.frame.y } else { to.frame.y };
            match self.on_links.iter_mut().find(|it| (it.spoke, it.origin) == (spoke, from.frame)) {
                Some(track) => track.top = track.top.min(top),
                None => self.on_links.push(Track { spoke, origin: from.frame, top }),
            }
        }
        // A spoke's streams stand left of its link, so the arrows of a higher one pass those of a lower one
        // at their right.
        self.on_links.sort_by(|a, b| b.top.total_cmp(&a.top));
    }

    /// Returns the arrow from an origin to its copy, or from an app to its stream, if there is a way.
    pub(super) fn route(&mut self, router: &mut Router, from: Stop, to: Stop) -> Option<Path> {
        let origin = from.frame;
        let siblings = self.drawn.iter().filter(|(frame, _)| *frame == origin);
        let siblings: Vec<Path> = siblings.map(|(_, path)| path.clone()).collect();
        let spokes = self.spokes_between(from.cluster, to.cluster);
        let [first, last] = [from, to].map(|end| &self.cx.layout.clusters[end.cluster]);
        let mut xs: Vec<f64> = spokes.iter().map(|spoke| self.track_x(*spoke, origin)).collect();
        xs.extend(siblings.iter().map(|path| path.point(0.0).x));
        for region in [first, last] {
            xs.extend([0.0, -1.0, 1.0].map(|n| region.link_start().x + n * TRACK_GAP));
        }
        let copy = to.frame;
        xs.push(to.best_x());
        let middle = f64::midpoint(origin.x.max(copy.x), origin.right().min(copy.right()));
        xs.extend([0.0, 1.0, -1.0, 2.0].map(|steps| middle + steps * PORT_STEP));
        let mut exits = self.ports(from, &xs, Some(origin));
        let mut entries = self.ports(to, &xs, None);
        // The arrows of a stream's own apps have no track.
        entries.retain(|port| !router.has_end_near(port.at));
        for ports in [&mut exits, &mut entries] {
            ports.retain(|it| {
                it.at.y != it.outside.y || !self.runs_along_other(origin, [it.at, it.outside])
            });
        }
        for exit in &mut exits {
            if siblings.iter().any(|path| path.point(0.0) != exit.at) {
                exit.cost += SECOND_EXIT_COST;
            }
        }

        let mut points = Vec::new();
        if spokes.is_empty() {
            let mut area = inside(first).union(&inside(last));
            let mut walls: Vec<Rect> = self.cx.layout.clusters.iter().map(|it| it.panel).collect();
            walls.retain(|it| *it != first.panel && *it != last.panel);
            if from.cluster != to.cluster {
                let hub = self.cx.layout.hub()?;
                if walls.iter().any(|wall| wall.overlaps(&area)) {
                    area.h = hub.panel.y - area.y;
                }
                self.reach_gap(router, [first, last], origin, [&mut exits, &mut entries]);
            }
            points = router.within(area, [&exits, &entries], &walls, &siblings)?;
        } else {
            let hub = self.cx.layout.hub()?;
            // The region in which the next part of the arrow begins.
            let mut region = first;
            for spoke in spokes {
                let x = self.track_x(spoke, origin);
                let spoke = &self.cx.layout.clusters[spoke];
                let (near, far) =
                    if region.position.is_spoke() { (spoke, hub) } else { (hub, spoke) };
                let area = inside(region).union(&inside(near));
                points.extend(router.within(area, [&exits, &[gate(near, x)]], &[], &siblings)?);
                (region, exits) = (far, vec![gate(far, x)]);
            }
            let area = inside(region).union(&inside(last));
            points.extend(router.within(area, [&exits, &entries], &[], &siblings)?);
        }
        let path = router.add(&points);
        self.drawn.push((origin, path.clone()));
        Some(path)
    }

    /// Returns the spokes whose links to the hub a copy takes, in order.
    fn spokes_between(&self, from: ClusterId, to: ClusterId) -> Vec<ClusterId> {
        let mut spokes = vec![self.spoke_towards_hub(from), self.spoke_towards_hub(to)];
        let is_direct = spokes[0] == spokes[1]
            || (self.is_spoke(from) && self.is_spoke(to) && self.are_linked(from, to));
        spokes.retain(|it| !is_direct && self.is_spoke(*it));
        spokes
    }

    /// Returns a region itself or, for the leaf of a spoke, that spoke.
    fn spoke_towards_hub(&self, region: ClusterId) -> ClusterId {
        let regions = || self.cx.world().topology().cluster_ids();
        let reaches_hub = |id| regions().any(|hub| !self.is_spoke(hub) && self.are_linked(id, hub));
        if !self.is_spoke(region) || reaches_hub(region) {
            return region;
        }
        regions().find(|it| self.are_linked(region, *it) && reaches_hub(*it)).unwrap_or(region)
    }

    fn is_spoke(&self, region: ClusterId) -> bool {
        self.cx.layout.clusters[region].position.is_spoke()
    }

    fn are_linked(&self, a: ClusterId, b: ClusterId) -> bool {
        let names = [a, b].map(|it| self.cx.names.cluster(it));
        let mut links = self.cx.world().topology().links.iter();
        links.any(|it| [&*it.from, &*it.to].iter().all(|end| names.contains(end)))
    }

    /// Returns the x at which the arrows of an origin run along the link of a spoke.
    fn track_x(&self, spoke: ClusterId, origin: Rect) -> f64 {
        let users = self.on_links.iter().filter(|track| track.spoke == spoke);
        let index = users.clone().position(|track| track.origin == origin).unwrap_or(0);
        let gaps = users.count().saturating_sub(1) as f64;
        let gap = TRACK_GAP.min(MAX_TRACKS_WIDTH / gaps.max(1.0));
        self.cx.layout.clusters[spoke].link_start().x + (index as f64 - gaps / 2.0) * gap
    }

    /// Returns the free ports of a stream: at its sides, and above and below it at these `xs` or near them.
    /// The arrows of the origin with the frame `shared` leave their ports free.
    fn ports(&self, end: Stop, xs: &[f64], shared: Option<Rect>) -> Vec<Port> {
        let frame = end.frame;
        let right = frame.right() - PORT_MARGIN;
        let along = |left: f64| {
            let spare = [left, left + PORT_STEP, end.best_x(), right - PORT_STEP, right];
            xs.iter().copied().chain(spare).filter(move |x| (left..=right).contains(x))
        };
        let cost = |x: f64| OFF_CENTRE_COST * (x - end.best_x()).abs();
        let mut ports = Vec::new();
        for x in along(end.title_end + PORT_MARGIN) {
            let rise = (end.above / 2.0).clamp(OBSTACLE_DISTANCE, 3.0 * OBSTACLE_DISTANCE);
            for rise in [OBSTACLE_DISTANCE, rise] {
                let outside = Point::new(x, end.top - rise);
                ports.push(Port { at: Point::new(x, frame.y), outside, cost: cost(x) + rise });
            }
        }
        for x in along(frame.x + PORT_MARGIN) {
            // The tip of an arrow needs a straight piece.
            let outside = Point::new(x, frame.bottom() + 2.0 * OBSTACLE_DISTANCE);
            let cost = cost(x) + 2.0 * OBSTACLE_DISTANCE;
            ports.push(Port { at: Point::new(x, frame.bottom()), outside, cost });
        }
        for (by, cost) in [(0.0, SIDE_COST), (-0.75, 2.0 * SIDE_COST), (0.75, 2.0 * SIDE_COST)] {
            let cells = Rect { h: end.side_height, ..frame }.moved(Point::new(0.0, by * TRACK_GAP));
            ports.extend(Port::at_sides(cells, cost));
        }
        let others = self.drawn.iter().filter(|(origin, _)| Some(*origin) != shared);
        let taken: Vec<Point> = others.flat_map(|(_, it)| [it.point(0.0), it.point(1.0)]).collect();
        ports.retain(|port| taken.iter().all(|at| at.distance(port.at) > 0.7 * TRACK_GAP));
        ports
    }

    /// Returns whether a horizontal line would touch a horizontal leg of an arrow from another origin.
    fn runs_along_other(&self, origin: Rect, [from, to]: [Point; 2]) -> bool {
        let line = Rect::between(from, to).grow(OBSTACLE_DISTANCE);
        let others = self.drawn.iter().filter(|(frame, _)| *frame != origin);
        let mut legs = others.flat_map(|(_, path)| path.legs());
        legs.any(|[a, b]| a.y == b.y && Rect::between(a, b).grow(1.0).overlaps(&line))
    }

    /// Lets the ports that face the gap between two spokes reach into it, so that an arrow turns there and
    /// not along a frame.
    fn reach_gap(
        &self,
        router: &Router,
        [a, b]: [&ClusterLayout; 2],
        origin: Rect,
        ports: [&mut Vec<Port>; 2],
    ) {
        let gap = a.panel.right().min(b.panel.right())..a.panel.x.max(b.panel.x);
        let mut origins: Vec<Rect> = self.drawn.iter().map(|(frame, _)| *frame).collect();
        origins.dedup();
        let index = origins.iter().position(|it| *it == origin).unwrap_or(origins.len());
        let x = f64::midpoint(gap.start, gap.end) + [0.0, 1.0, -1.0][index % 3] * TRACK_GAP;
        for port in ports.into_iter().flatten() {
            let outside = Point::new(x, port.at.y);
            let is_facing =
                port.at.y == port.outside.y && (port.outside.x < port.at.x) == (x < port.at.x);
            if is_facing
                && (x - port.at.x).abs() < 5.0 * TRACK_GAP
                && router.is_clear(port.at, outside)
                && !self.runs_along_other(origin, [port.at, outside])
            {
                port.outside = outside;
                port.cost -= SIDE_COST;
            }
        }
    }
}

/// Returns the part of a region in which arrows may run.
fn inside(region: &ClusterLayout) -> Rect {
    let Rect { x, y, w, h } = region.panel;
    // The link of a slim spoke is at its very edge.
    let side = if region.position == RegionRole::SlimSpoke { 0.0 } else { REGION_PADDING };
    Rect::new(x + side, y + EDGE_CLEARANCE, w - 2.0 * side, h - 2.0 * EDGE_CLEARANCE)
}

/// Returns the port at which a track enters a spoke from below, or the hub from above.
fn gate(region: &ClusterLayout, x: f64) -> Port {
    let area = inside(region);
    let (edge, within) = if region.position.is_spoke() {
        (region.panel.bottom(), area.bottom())
    } else {
        (region.panel.y, area.y + OBSTACLE_DISTANCE)
    };
    Port { at: Point::new(x, edge), outside: Point::new(x, within), cost: 0.0 }
}
