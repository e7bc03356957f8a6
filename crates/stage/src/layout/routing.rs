//! Routes arrows at right angles around obstacles.
//!
//! Most arrows lead straight down, then across just above their stream's name, and down again to a cell.
//! Where that is not possible, an arrow takes the shortest path with few bends.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use windtunnel_model::{Path, Point, Rect};

/// The minimum distance of an arrow from obstacles.
const CLEARANCE: f64 = 3.0;
/// The distance from obstacles at which an arrow passes or turns.
pub(crate) const OBSTACLE_DISTANCE: f64 = 5.0;
/// The distance between parallel arrows.
const ARROW_GAP: f64 = 9.0;
/// The distance below which the tips of two arrows merge.
const MIN_END_DISTANCE: f64 = 8.0;
/// The minimum distance of an arrow from the corners of the thing that it leaves.
const MIN_CORNER_DISTANCE: f64 = 12.0;
/// The cost of a bend, as a detour in pixels.
const BEND_COST: f64 = 40.0;
/// The cost of ending where another arrow begins, as a detour in pixels.
const USED_PORT_COST: f64 = 1_000.0;
/// The cost factor for running on top of an arrow that leads elsewhere.
const OVERLAP_COST_FACTOR: f64 = 6.0;
/// The same for an arrow that avoids crossings, and its cost factor for the stretch in which it crosses.
const STRICT_OVERLAP_COST_FACTOR: f64 = 60.0;
const CROSSING_COST_FACTOR: f64 = 3.0;
/// The cost factor for running on top of an arrow from the same origin.
const TRUNK_COST_FACTOR: f64 = 0.5;
/// The cost factor for running so close to an obstacle that the arrow crosses the arrow tips there.
const NEAR_OBSTACLE_COST_FACTOR: f64 = 2.0;
/// The most crossings that are searched for all arrows of a picture. Each arrow adds lines to the grid of the
/// next, so the work is cubic in their number.
const MAX_SEARCHED_CROSSINGS: usize = 300_000;

/// A place at which an arrow may begin or end.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Port {
    /// The point on the thing's edge.
    pub(crate) at: Point,
    /// A point just outside the thing. The arrow runs straight between it and `at`.
    pub(crate) outside: Point,
    /// The penalty for using this port, as the length of an equally bad detour in pixels.
    pub(crate) cost: f64,
}

impl Port {
    /// Returns ports in the middle of the left and the right side of a box.
    pub(crate) fn at_sides(rect: Rect, cost: f64) -> [Self; 2] {
        let y = rect.centre().y;
        [(rect.x, -2.0 * OBSTACLE_DISTANCE), (rect.right(), 2.0 * OBSTACLE_DISTANCE)].map(
            |(x, offset)| Self { at: Point::new(x, y), outside: Point::new(x + offset, y), cost },
        )
    }

    /// Returns a port on the lower edge of a box.
    pub(crate) fn below(rect: Rect, x: f64, cost: f64) -> Self {
        let y = rect.bottom();
        Self { at: Point::new(x, y), outside: Point::new(x, y + OBSTACLE_DISTANCE), cost }
    }

    /// Returns a port on the upper edge.
    pub(crate) fn above(Rect { y, .. }: Rect, x: f64) -> Self {
        Self { at: Point::new(x, y), outside: Point::new(x, y - OBSTACLE_DISTANCE), cost: 0.0 }
    }
}

/// Finds the paths of arrows, one after the other.
#[derive(Clone)]
pub(crate) struct Router {
    bounds: Rect,
    obstacles: Vec<Rect>,
    /// The paths that have been routed so far.
    drawn: Vec<Vec<Point>>,
    /// The legs of arrows from the same origin, which the next arrow follows as far as it can.
    trunk: Vec<Rect>,
    /// True if an arrow takes a detour rather than cross another.
    avoids_crossing: bool,
    /// The number of crossings in the grids of all searches so far.
    searched_crossings: usize,
}

impl Router {
    pub(crate) fn new(bounds: Rect, obstacles: Vec<Rect>) -> Self {
        Self {
            bounds,
            obstacles,
            drawn: Vec::new(),
            trunk: Vec::new(),
            avoids_crossing: false,
            searched_crossings: 0,
        }
    }

    /// Returns the cheapest way between two ports that stays within `area`, without recording it. It shares
    /// the paths of its `siblings`, and keeps off all others.
    pub(crate) fn within(
        &self,
        area: Rect,
        [from, to]: [&[Port]; 2],
        walls: &[Rect],
        siblings: &[Path],
    ) -> Option<Vec<Point>> {
        let near = self.obstacles.iter().filter(|it| it.grow(CLEARANCE).overlaps(&area));
        let mut router = Self::new(area, near.copied().collect());
        router.avoids_crossing = true;
        router.drawn.clone_from(&self.drawn);
        router.drawn.retain(|path| siblings.iter().all(|it| it.points() != path));
        router.trunk =
            siblings.iter().flat_map(Path::legs).map(|[a, b]| Rect::between(a, b)).collect();
        router.search(from, to, walls)
    }

    /// Returns whether a horizontal or vertical line keeps clear of all obstacles. Its ends may touch them.
    pub(crate) fn is_clear(&self, from: Point, to: Point) -> bool {
        let inset = CLEARANCE + 0.5;
        let line = Rect::between(from.towards(to, inset), to.towards(from, inset)).grow(CLEARANCE);
        !self.obstacles.iter().any(|obstacle| obstacle.overlaps(&line))
    }

    /// Returns whether an earlier arrow begins or ends so near a point that another would merge with it.
    pub(crate) fn has_end_near(&self, at: Point) -> bool {
        let mut ends =
            self.drawn.iter().flat_map(|path| path.first().into_iter().chain(path.last()));
        ends.any(|end| end.distance(at) < MIN_END_DISTANCE)
    }

    /// Returns the x nearest to `wanted` at which an arrow can run vertically from the box `from` to `to_y`.
    /// `walls` are further obstacles for this arrow.
    pub(crate) fn straight(
        &self,
        from: Rect,
        to_y: f64,
        wanted: f64,
        walls: &[Rect],
    ) -> Option<f64> {
        let (top, bottom) = if to_y > from.y { (from.bottom(), to_y) } else { (to_y, from.y) };
        let is_between =
            |obstacle: &&Rect| obstacle.y < bottom - 0.5 && obstacle.bottom() > top + 0.5;
        let between = self.obstacles.iter().chain(walls).filter(is_between);
        // Arrows with the same start may overlap, and branch later.
        let start = Point::new(wanted, from.bottom());
        let others = self.drawn.iter().filter(|path| path.first() != Some(&start));
        let legs = others.flat_map(|path| path.array_windows());
        let vertical_legs = legs.filter(|[a, b]| a.x == b.x).map(|[a, b]| Rect::between(*a, *b));
        let in_way = between.copied().chain(vertical_legs.filter(|leg| is_between(&leg)));
        let taken: Vec<Rect> = in_way.map(|it| it.grow(2.0 * OBSTACLE_DISTANCE)).collect();
        let margin = MIN_CORNER_DISTANCE.min(from.w / 2.0);
        let range = from.x + margin..=from.right() - margin;
        let wanted = wanted.max(*range.start()).min(*range.end());
        let edges = taken.iter().flat_map(|obstacle| [obstacle.x, obstacle.right()]);
        let is_free = |x: &f64| {
            range.contains(x)
                && !taken.iter().any(|obstacle| obstacle.x < *x && *x < obstacle.right())
        };
        let free = std::iter::once(wanted).chain(edges).filter(is_free);
        free.min_by(|a, b| (a - wanted).abs().total_cmp(&(b - wanted).abs()))
    }

    /// Returns the path that leads down from the box `from`, near `wanted`, and then across to the port `to`;
    /// none if it is obstructed.
    pub(crate) fn down(
        &mut self,
        from: Rect,
        wanted: f64,
        to: Port,
        walls: &[Rect],
    ) -> Option<Path> {
        if to.outside.y < from.bottom() {
            return None;
        }
        let x = self.straight(from, to.outside.y, wanted, walls)?;
        let turn = Point::new(x, to.outside.y);
        let across = Rect::between(turn, to.outside);
        if self.obstacles.iter().chain(walls).any(|obstacle| obstacle.overlaps(&across)) {
            return None;
        }
        Some(self.add(&[Point::new(x, from.bottom()), turn, to.outside, to.at]))
    }

    /// Returns the cheapest path from any port in `from` to any in `to`; a straight line if there is none,
    /// or if the picture is too crowded to search.
    pub(crate) fn around(&mut self, from: &[Port], to: &[Port], walls: &[Rect]) -> Path {
        // An arrow that ends where another begins would look like one that passes.
        let mut to = to.to_vec();
        for port in &mut to {
            if self.drawn.iter().any(|path| path.first() == Some(&port.at)) {
                port.cost += USED_PORT_COST;
            }
        }
        let to = to.as_slice();
        let found = self.search(from, to, walls);
        let direct = || from.iter().take(1).chain(to.first()).map(|port| port.at).collect();
        self.add(&found.unwrap_or_else(direct))
    }

    fn search(&mut self, from: &[Port], to: &[Port], walls: &[Rect]) -> Option<Vec<Point>> {
        if self.searched_crossings > MAX_SEARCHED_CROSSINGS {
            return None;
        }
        let grid = Grid::new(self, from, to, walls);
        self.searched_crossings += grid.costs.len();
        grid.search(from, to)
    }

    /// Records a path, so that later arrows avoid it.
    pub(crate) fn add(&mut self, points: &[Point]) -> Path {
        let points = straightened(points);
        self.drawn.push(points.clone());
        Path::Legs(points)
    }
}

/// Removes the points at which a line does not bend.
fn straightened(path: &[Point]) -> Vec<Point> {
    let mut corners: Vec<Point> = Vec::new();
    for at in path {
        if corners.last().is_some_and(|last| last.distance(*at) < 0.5) {
            continue;
        }
        if let [.., a, b] = corners[..]
            && ((a.x - b.x).abs() < 0.5 && (b.x - at.x).abs() < 0.5
                || (a.y - b.y).abs() < 0.5 && (b.y - at.y).abs() < 0.5)
        {
            corners.pop();
        }
        corners.push(*at);
    }
    corners
}

/// The lines along which an arrow can run, and their crossings.
struct Grid {
    xs: Vec<f64>,
    ys: Vec<f64>,
    /// For each crossing, row by row: the cost per pixel of going on to the right, and down.
    costs: Vec<[f64; 2]>,
}

/// The directions, as indices into the entries of [`Grid::costs`].
const HORIZONTAL: usize = 0;
const VERTICAL: usize = 1;

impl Grid {
    fn new(router: &Router, from: &[Port], to: &[Port], walls: &[Rect]) -> Self {
        let obstacles = router
            .obstacles
            .iter()
            .filter(|obstacle| !walls.iter().any(|it| it.contains(obstacle)));
        let obstacles: Vec<Rect> = obstacles.chain(walls).copied().collect();
        // Arrows with the same end may join.
        let ends_elsewhere =
            |path: &&Vec<Point>| !to.iter().any(|port| path.last() == Some(&port.at));
        let legs = router.drawn.iter().filter(ends_elsewhere).flat_map(|path| path.array_windows());
        let legs: Vec<Rect> = legs.map(|[a, b]| Rect::between(*a, *b)).collect();
        let boxes = obstacles
            .iter()
            .map(|it| it.grow(OBSTACLE_DISTANCE))
            .chain(legs.iter().map(|it| it.grow(ARROW_GAP)));
        let ports = from.iter().chain(to).map(|port| Rect::around(port.outside, 0.0));
        let boxes: Vec<Rect> = boxes.chain(ports).chain(router.trunk.iter().copied()).collect();
        let lines = |edges: fn(&Rect) -> [f64; 2]| {
            let [min, max] = edges(&router.bounds);
            let mut coordinates: Vec<f64> = boxes.iter().flat_map(edges).collect();
            coordinates.retain(|at| (min..=max).contains(at));
            coordinates.sort_by(f64::total_cmp);
            coordinates.dedup();
            coordinates
        };
        let xs = lines(|rect| [rect.x, rect.right()]);
        let ys = lines(|rect| [rect.y, rect.bottom()]);
        let mut grid = Self { costs: vec![[1.0; 2]; xs.len() * ys.len()], xs, ys };
        for obstacle in &obstacles {
            let near = obstacle.grow(2.0 * OBSTACLE_DISTANCE - 1.0);
            grid.set_cost(near, VERTICAL, NEAR_OBSTACLE_COST_FACTOR);
        }
        let direction = |leg: &Rect| if leg.w > leg.h { HORIZONTAL } else { VERTICAL };
        for leg in &router.trunk {
            grid.set_cost(leg.grow(0.1), direction(leg), TRUNK_COST_FACTOR);
        }
        if router.avoids_crossing {
            for leg in &legs {
                grid.set_cost(leg.grow(0.1), direction(&leg.transposed()), CROSSING_COST_FACTOR);
            }
        }
        let overlap =
            if router.avoids_crossing { STRICT_OVERLAP_COST_FACTOR } else { OVERLAP_COST_FACTOR };
        for leg in legs {
            grid.set_cost(leg.grow(ARROW_GAP / 2.0), direction(&leg), overlap);
        }
        for obstacle in obstacles {
            grid.set_cost(obstacle.grow(CLEARANCE), HORIZONTAL, f64::INFINITY);
            grid.set_cost(obstacle.grow(CLEARANCE), VERTICAL, f64::INFINITY);
        }
        grid
    }

    /// Sets the cost of all grid segments in one direction that enter a box.
    fn set_cost(&mut self, rect: Rect, direction: usize, cost: f64) {
        let within = |coordinates: &[f64], from: f64, to: f64, is_along: bool| {
            let first = coordinates.partition_point(|at| *at <= from);
            first.saturating_sub(usize::from(is_along))..coordinates.partition_point(|at| *at < to)
        };
        for row in within(&self.ys, rect.y, rect.bottom(), direction == VERTICAL) {
            for column in within(&self.xs, rect.x, rect.right(), direction == HORIZONTAL) {
                self.costs[row * self.xs.len() + column][direction] = cost;
            }
        }
    }

    fn point(&self, crossing: usize) -> Point {
        Point::new(self.xs[crossing % self.xs.len()], self.ys[crossing / self.xs.len()])
    }

    /// Returns the state of the search at a port: twice its crossing, plus the direction in which it leads.
    fn state(&self, port: &Port) -> Option<usize> {
        let column = self.xs.iter().position(|x| *x == port.outside.x)?;
        let row = self.ys.iter().position(|y| *y == port.outside.y)?;
        let direction = if port.at.y == port.outside.y { HORIZONTAL } else { VERTICAL };
        Some(2 * (row * self.xs.len() + column) + direction)
    }

    /// Returns the successors of a state, each with the cost of the step: a bend, or a move to the next
    /// crossing.
    fn steps(&self, state: usize) -> impl Iterator<Item = (usize, f64)> {
        let crossing = state / 2;
        let direction = state % 2;
        let (stride, index, count) = match direction {
            HORIZONTAL => (1, crossing % self.xs.len(), self.xs.len()),
            _ => (self.xs.len(), crossing / self.xs.len(), self.ys.len()),
        };
        let before = (index > 0).then(|| crossing - stride);
        let after = (index + 1 < count).then(|| crossing + stride);
        let straight_on = before.into_iter().chain(after).map(move |next| {
            let length = self.point(crossing).distance(self.point(next));
            (2 * next + direction, length * self.costs[crossing.min(next)][direction])
        });
        straight_on.chain([(state ^ 1, BEND_COST)])
    }

    /// Returns the cheapest path, by Dijkstra's algorithm.
    fn search(&self, from: &[Port], to: &[Port]) -> Option<Vec<Point>> {
        let mut costs = vec![f64::INFINITY; 2 * self.costs.len()];
        let mut previous: Vec<Option<usize>> = vec![None; costs.len()];
        // The bits of positive floats have the order of their values.
        let mut queue = BinaryHeap::new();
        for (port, state) in from.iter().filter_map(|port| Some((port, self.state(port)?))) {
            costs[state] = port.cost;
            queue.push(Reverse((port.cost.to_bits(), state)));
        }
        while let Some(Reverse((bits, state))) = queue.pop() {
            if bits > costs[state].to_bits() {
                continue;
            }
            for (next, step) in self.steps(state) {
                if costs[state] + step < costs[next] {
                    costs[next] = costs[state] + step;
                    previous[next] = Some(state);
                    queue.push(Reverse((costs[next].to_bits(), next)));
                }
            }
        }
        let ends = to.iter().filter_map(|port| Some((port, self.state(port)?)));
        let total = |(port, state): &(&Port, usize)| port.cost + costs[*state];
        let (end, last) = ends.min_by(|a, b| total(a).total_cmp(&total(b)))?;
        let states: Vec<usize> = std::iter::successors(Some(last), |it| previous[*it]).collect();
        let start = from.iter().find(|port| self.state(port).as_ref() == states.last())?;
        let between = states.iter().rev().map(|state| self.point(state / 2));
        Some(std::iter::once(start.at).chain(between).chain([end.at]).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VIEW: Rect = Rect::new(0.0, 0.0, 800.0, 500.0);
    const ORIGIN: Rect = Rect::new(100.0, 50.0, 600.0, 60.0);
    const COPY: Rect = Rect::new(100.0, 400.0, 600.0, 60.0);
    const TIP: Port =
        Port { at: Point::new(650.0, 400.0), outside: Point::new(650.0, 380.0), cost: 0.0 };

    #[test]
    fn an_arrow_leads_down_at_the_free_place_nearest_to_the_wanted_one() {
        let card = Rect::new(350.0, 200.0, 200.0, 40.0);
        let mut router = Router::new(VIEW, vec![ORIGIN, card, COPY]);
        let path = router.down(ORIGIN, 400.0, TIP, &[]).unwrap();
        let corners = [(340.0, 110.0), (340.0, 380.0), (650.0, 380.0), (650.0, 400.0)];
        assert_eq!(path, Path::Legs(corners.map(|(x, y)| Point::new(x, y)).into()));
        let second = router.down(ORIGIN, 400.0, TIP, &[]).unwrap();
        assert_eq!(second.point(0.0).x, 330.0, "beside the first");
    }

    #[test]
    fn arrows_pass_around_a_stream_between_their_ends_and_do_not_cover_each_other() {
        let between = Rect::new(100.0, 200.0, 600.0, 60.0);
        let mut router = Router::new(VIEW, vec![ORIGIN, between, COPY]);
        assert_eq!(router.down(ORIGIN, 400.0, TIP, &[]), None);
        let [_, right] = Port::at_sides(ORIGIN, 0.0);
        let paths =
            [TIP, Port::at_sides(COPY, 0.0)[1]].map(|to| router.around(&[right], &[to], &[]));
        for path in &paths {
            assert!(path.legs().all(|[a, b]| a.x == b.x || a.y == b.y), "{path:?}");
            assert!(
                ![ORIGIN, between, COPY].iter().any(|it| path.crosses(&it.grow(-0.5))),
                "{path:?}"
            );
        }
        let beside =
            |path: &Path| path.legs().find(|[a, b]| a.y < 230.0 && b.y > 230.0).unwrap()[0].x;
        assert!((beside(&paths[0]) - beside(&paths[1])).abs() >= ARROW_GAP, "{paths:?}");
    }
}
