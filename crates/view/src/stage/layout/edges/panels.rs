//! Lines that join whole panels. They are computed all together, so that those that leave a panel at the same
//! side, or share the room between panels, are parallel.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{EdgeRouter, THROUGH, straightened};
use crate::model::Point;

/// The distance between parallel lines in the same room.
const BESIDE: f64 = 8.0;
/// The distance from a panel's corner to the first line that leaves above or below.
const CORNER: f64 = 24.0;
/// The height at which lines leave at the left and the right: beside the name and the servers, not the
/// streams.
const HEAD: Range<f64> = 14.0..44.0;

/// A side of a panel.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Left,
    Right,
    Top,
    Bottom,
}

impl Side {
    const ALL: [Self; 4] = [Self::Left, Self::Right, Self::Top, Self::Bottom];

    const fn is_left_or_right(self) -> bool {
        matches!(self, Self::Left | Self::Right)
    }
}

/// A side of one of the panels.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct End {
    panel: usize,
    side: Side,
}

/// The ends of a line, and the room through which it leads if it has two bends.
#[derive(Debug, Clone, Copy)]
struct Plan {
    ends: [End; 2],
    room: Option<usize>,
}

impl Plan {
    fn sides(&self) -> [Side; 2] {
        self.ends.map(|end| end.side)
    }
}

impl EdgeRouter<'_> {
    /// Returns a line for each pair of panels, from the first to the second.
    pub(crate) fn joins(&self, pairs: &[(usize, usize)]) -> Vec<Vec<Point>> {
        let plans: Vec<Plan> = pairs.iter().map(|(a, b)| self.plan(*a, *b)).collect();
        let places = self.places(&plans);
        // The lines that share each room.
        let mut rooms: BTreeMap<(bool, i64), Vec<usize>> = BTreeMap::new();
        for (n, plan) in plans.iter().enumerate() {
            rooms.entry(self.room_key(plan)).or_default().push(n);
        }
        let way = |(n, plan): (usize, &Plan)| {
            let shared = rooms.get(&self.room_key(plan)).map_or(&[][..], Vec::as_slice);
            let place = shared.iter().position(|other| *other == n).unwrap_or(0) as f64;
            let aside = (place - (shared.len().max(1) - 1) as f64 / 2.0) * BESIDE;
            let at = places.get(n).copied().unwrap_or_default();
            // Moved aside for other lines, it may miss the gap that it was planned for.
            let spread = self.way(plan, at, aside).filter(|way| self.cost(way) < THROUGH);
            spread.or_else(|| self.way(plan, self.middles(plan), 0.0)).unwrap_or_default()
        };
        plans.iter().enumerate().map(way).collect()
    }

    /// Returns the shortest line with the fewest bends that crosses no panel.
    fn plan(&self, a: usize, b: usize) -> Plan {
        let mut best: Option<(f64, Plan)> = None;
        for one in Side::ALL {
            for other in Side::ALL {
                let ends = [End { panel: a, side: one }, End { panel: b, side: other }];
                let rooms = if one.is_left_or_right() == other.is_left_or_right() {
                    self.walls.len() * 2
                } else {
                    1
                };
                for room in 0..rooms {
                    let plan = Plan { ends, room: Some(room) };
                    let Some(way) = self.way(&plan, self.middles(&plan), 0.0) else { continue };
                    let cost = self.cost(&way);
                    let room = plan.room.filter(|_| way.len() > 3);
                    if best.as_ref().is_none_or(|(least, _)| cost < *least) {
                        best = Some((cost, Plan { ends, room }));
                    }
                }
            }
        }
        let ends = [End { panel: a, side: Side::Right }, End { panel: b, side: Side::Left }];
        best.map_or(Plan { ends, room: None }, |(_, plan)| plan)
    }

    /// Returns the range in which lines can leave at a side: of heights, or from left to right.
    fn range(&self, End { panel, side }: End) -> Range<f64> {
        let Some(wall) = self.walls.get(panel) else { return 0.0..0.0 };
        match side.is_left_or_right() {
            true => wall.y + HEAD.start..(wall.y + HEAD.end).min(wall.bottom() - 8.0),
            false => wall.x + CORNER..wall.right() - CORNER,
        }
    }

    /// Returns the common range of both ends, if they face the same way: a straight line fits there.
    fn common(&self, plan: &Plan) -> Option<Range<f64>> {
        let [one, other] = plan.sides();
        let [a, b] = plan.ends.map(|end| self.range(end));
        let common = a.start.max(b.start)..a.end.min(b.end);
        (one.is_left_or_right() == other.is_left_or_right() && !common.is_empty()).then_some(common)
    }

    /// Returns the ends that a line would have if it were alone.
    fn middles(&self, plan: &Plan) -> [f64; 2] {
        let middle = |range: Range<f64>| (range.start + range.end) / 2.0;
        match self.common(plan) {
            Some(common) => [middle(common); 2],
            None => plan.ends.map(|end| middle(self.range(end))),
        }
    }

    /// Returns the ends of all lines. Those at one side are in the order of their other ends.
    fn places(&self, plans: &[Plan]) -> Vec<[f64; 2]> {
        let mut sides: BTreeMap<End, Vec<(i64, usize, usize)>> = BTreeMap::new();
        for (n, plan) in plans.iter().enumerate() {
            for end in 0..2 {
                let (Some(here), Some(there)) = (plan.ends.get(end), plan.ends.get(1 - end)) else {
                    continue;
                };
                let centre =
                    self.walls.get(there.panel).map_or(Point::default(), |wall| wall.centre());
                let towards = if here.side.is_left_or_right() { centre.y } else { centre.x } as i64;
                sides.entry(*here).or_default().push((towards, n, end));
            }
        }
        let mut places = vec![[0.0; 2]; plans.len()];
        for (shared, ends) in sides.iter_mut() {
            ends.sort();
            let range = self.range(*shared);
            let share = (range.end - range.start) / (ends.len() as f64 + 1.0);
            // Opposite sides differ, so that crossing lines do not meet.
            let first = if matches!(shared.side, Side::Left | Side::Top) { 0.45 } else { 0.7 };
            for (k, (_, n, end)) in ends.iter().enumerate() {
                if let Some(place) = places.get_mut(*n).and_then(|place| place.get_mut(*end)) {
                    *place = range.start + share * (k as f64 + first);
                }
            }
        }
        for (plan, place) in plans.iter().zip(&mut places) {
            if let (Some(common), None) = (self.common(plan), plan.room) {
                *place = [f64::midpoint(common.start, common.end); 2];
            }
        }
        places
    }

    /// Returns a key that is equal for all lines through the same room.
    fn room_key(&self, plan: &Plan) -> (bool, i64) {
        let level = plan.sides()[0].is_left_or_right();
        let at = plan.room.and_then(|room| self.room(level, room, 0.0));
        (level, at.map_or(i64::MIN, |at| at as i64))
    }

    /// Returns the middle of a room between panels: horizontally for lines that leave at the left or right,
    /// else its height.
    fn room(&self, level: bool, room: usize, aside: f64) -> Option<f64> {
        match level {
            true => self.gap(room / 2, room.is_multiple_of(2), aside),
            false => self.levels(aside).nth(room),
        }
    }

    fn point(&self, End { panel, side }: End, at: f64) -> Option<Point> {
        let wall = self.walls.get(panel)?;
        Some(match side {
            Side::Left => Point::new(wall.x, at),
            Side::Right => Point::new(wall.right(), at),
            Side::Top => Point::new(at, wall.y),
            Side::Bottom => Point::new(at, wall.bottom()),
        })
    }

    fn way(&self, plan: &Plan, at: [f64; 2], aside: f64) -> Option<Vec<Point>> {
        let [one, other] = plan.sides();
        let [first, last] = plan.ends;
        let a = self.point(first, at[0])?;
        let b = self.point(last, at[1])?;
        let through = |level| self.room(level, plan.room?, aside);
        let way = match (one.is_left_or_right(), other.is_left_or_right()) {
            (true, false) => vec![a, Point::new(b.x, a.y), b],
            (false, true) => vec![a, Point::new(a.x, b.y), b],
            (true, true) => match through(true) {
                Some(x) => vec![a, Point::new(x, a.y), Point::new(x, b.y), b],
                None => vec![a, b],
            },
            (false, false) => match through(false) {
                Some(y) => vec![a, Point::new(a.x, y), Point::new(b.x, y), b],
                None => vec![a, b],
            },
        };
        Some(straightened(&way))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Rect;

    const VIEW: Rect = Rect::new(0.0, 0.0, 800.0, 480.0);

    /// Returns the lines, and checks that each has right angles, crosses no panel and covers no other.
    fn joins(panels: &[Rect], pairs: &[(usize, usize)]) -> Vec<Vec<Point>> {
        let ways = EdgeRouter::new(VIEW, panels);
        let laid = ways.joins(pairs);
        let legs = |way: &[Point]| way.windows(2).map(|leg| (leg[0], leg[1])).collect::<Vec<_>>();
        for (n, way) in laid.iter().enumerate() {
            for (a, b) in legs(way) {
                assert!((a.x - b.x).abs() < 0.1 || (a.y - b.y).abs() < 0.1, "{way:?}");
                assert!(!ways.is_blocked(a, b), "through a panel: {way:?}");
            }
            let others = laid.iter().take(n).flat_map(|way| legs(way));
            for (a, b) in others {
                for (c, d) in legs(way) {
                    let along = |p: f64, q: f64, r: f64, s: f64| {
                        p.max(q).min(r.max(s)) - p.min(q).max(r.min(s))
                    };
                    let flat = (a.y - b.y).abs() < 0.1 && (c.y - d.y).abs() < 0.1;
                    let steep = (a.x - b.x).abs() < 0.1 && (c.x - d.x).abs() < 0.1;
                    let near = |p: f64, q: f64| (p - q).abs() < 3.0;
                    assert!(
                        !(flat && near(a.y, c.y) && along(a.x, b.x, c.x, d.x) > 1.0),
                        "{laid:?}"
                    );
                    assert!(
                        !(steep && near(a.x, c.x) && along(a.y, b.y, c.y, d.y) > 1.0),
                        "{laid:?}"
                    );
                }
            }
        }
        laid
    }

    const ALL: [(usize, usize); 6] = [(0, 1), (0, 2), (0, 3), (1, 2), (1, 3), (2, 3)];

    #[test]
    fn three_in_a_row_and_one_below_are_joined_in_the_room_that_is_free() {
        let mut panels: Vec<Rect> =
            (0..3).map(|n| Rect::new(20.0 + 273.0 * f64::from(n), 26.0, 234.0, 214.0)).collect();
        panels.push(Rect::new(293.0, 280.0, 234.0, 130.0));
        let ways = joins(&panels, &ALL);
        let bends: Vec<usize> = ways.iter().map(|way| way.len() - 2).collect();
        // Neighbours are joined straight, the outer two around the middle, and both across and down into the
        // one below.
        assert_eq!(bends, [0, 2, 1, 0, 0, 1], "{ways:?}");
        assert!(ways[1][1].y < 26.0, "above, where nothing is");
        assert!(ways[2][1].x < 254.0 && ways[5][1].x > 566.0);
    }

    #[test]
    fn four_in_a_square_are_joined_straight_and_across() {
        let at = |x: f64, y: f64| Rect::new(10.0 + x * 192.0, 12.0 + y * 282.0, 178.0, 220.0);
        let panels = [at(0.0, 0.0), at(1.0, 0.0), at(0.0, 1.0), at(1.0, 1.0)];
        let ways = joins(&panels, &ALL);
        let bends: Vec<usize> = ways.iter().map(|way| way.len() - 2).collect();
        assert_eq!(bends, [0, 0, 2, 2, 0, 0], "{ways:?}");
    }

    #[test]
    fn one_above_the_other_and_beside_something_large_are_joined_around_it() {
        let small = |n: f64| Rect::new(560.0, 12.0 + 155.0 * n, 220.0, 140.0);
        let panels = [Rect::new(20.0, 12.0, 500.0, 456.0), small(0.0), small(1.0), small(2.0)];
        let ways = joins(&panels, &ALL);
        assert_eq!(ways[3].len(), 2, "from one to the one below it: {ways:?}");
        assert_eq!(ways[4].len(), 4, "and past it to the next: {ways:?}");
    }
}
