//! The path of a line on the stage. Packets travel along it too.

use crate::px;

use super::geometry::{Point, Rect};

/// The radius of the corners.
const CORNER_RADIUS: f64 = 9.0;
/// The travel time along a horizontal leg, relative to that along a vertical leg of the same length.
const HORIZONTAL_TIME_FACTOR: f64 = 0.12;
/// The size of an arrow's tip.
const TIP_LENGTH: f64 = 7.0;
const TIP_HALF_WIDTH: f64 = 4.0;

/// The path of a line, from its start to its end.
#[derive(Debug, Clone, PartialEq)]
pub enum Path {
    /// A quadratic curve: its start, its control point and its end.
    Curve([Point; 3]),
    /// Straight legs between these points, with round corners.
    Legs(Vec<Point>),
}

/// Returns the time that a message needs for a leg, as the length of an equally slow vertical one.
fn travel_time([a, b]: [Point; 2]) -> f64 {
    (a.y - b.y).abs() + HORIZONTAL_TIME_FACTOR * (a.x - b.x).abs()
}

/// Formats a point for SVG path data.
fn xy(point: Point) -> String {
    format!("{} {}", px(point.x), px(point.y))
}

impl Path {
    /// Returns the line for an SVG `d` attribute.
    pub fn svg_data(&self) -> String {
        let points = match self {
            Self::Curve([a, c, b]) => return format!("M{}Q{} {}", xy(*a), xy(*c), xy(*b)),
            Self::Legs(points) => points,
        };
        let [first, .., last] = points[..] else { return String::new() };
        let mut d = format!("M{}", xy(first));
        for &[a, b, c] in points.array_windows() {
            let radius = CORNER_RADIUS.min(a.distance(b) / 2.0).min(b.distance(c) / 2.0);
            let [before, corner, after] = [b.towards(a, radius), b, b.towards(c, radius)].map(xy);
            d.push_str(&format!("L{before}Q{corner} {after}"));
        }
        format!("{d}L{}", xy(last))
    }

    /// Returns a triangle at its end, for an SVG `d` attribute.
    pub fn tip(&self) -> String {
        let end = self.point(1.0);
        let Point { x, y } = self.direction(1.0);
        let base = Point::new(end.x - x * TIP_LENGTH, end.y - y * TIP_LENGTH);
        let corner = |side: f64| xy(Point::new(base.x - y * side, base.y + x * side));
        format!("M{}L{}L{}z", xy(end), corner(TIP_HALF_WIDTH), corner(-TIP_HALF_WIDTH))
    }

    /// Returns the point at `t`, which is 0 at the start of the path and 1 at its end.
    pub fn point(&self, t: f64) -> Point {
        let ([a, b], fraction) = self.tangent(t);
        a.lerp(b, fraction)
    }

    /// Returns the direction at `t`, as a unit vector.
    pub fn direction(&self, t: f64) -> Point {
        let ([a, b], _) = self.tangent(t);
        Point::new(b.x - a.x, b.y - a.y).unit()
    }

    /// Returns the point at the distance `by` to the left of the path at `t`, to place a label there.
    pub fn beside(&self, t: f64, by: f64) -> Point {
        let at = self.point(t);
        let direction = self.direction(t);
        // A label is wider than high, so it needs more distance from a steep line.
        Point::new(at.x + 1.7 * by * direction.y, at.y - by * direction.x)
    }

    /// Returns the ends of its straight legs; a curve has none.
    pub fn points(&self) -> &[Point] {
        if let Self::Legs(points) = self { points } else { &[] }
    }

    /// Returns its straight legs; a curve has none.
    pub fn legs(&self) -> impl Iterator<Item = [Point; 2]> {
        self.points().array_windows().copied()
    }

    /// Returns the legs with the start and the end moved forward by these distances.
    pub fn advanced(&self, start: f64, end: f64) -> Self {
        let mut points = self.points().to_vec();
        if let [first, second, ..] = &mut points[..] {
            *first = first.towards(*second, start);
        }
        let direction = self.direction(1.0);
        if let Some(last) = points.last_mut() {
            *last = Point::new(last.x + end * direction.x, last.y + end * direction.y);
        }
        Self::Legs(points)
    }

    /// Returns the position of a message after a fraction of its travel time. Horizontal legs are passed
    /// quickly, so that vertical distance shows the elapsed time.
    pub fn point_in_time(&self, fraction: f64) -> Point {
        let mut remaining = fraction * self.legs().map(travel_time).sum::<f64>();
        for leg @ [a, b] in self.legs() {
            if remaining < travel_time(leg) {
                return a.lerp(b, remaining / travel_time(leg));
            }
            remaining -= travel_time(leg);
        }
        self.point(fraction)
    }

    /// Returns the fraction of its travel time after which a message first reaches the end of a leg in a box.
    pub fn time_of_bend_in(&self, area: &Rect) -> Option<f64> {
        let index = self.legs().position(|[_, end]| area.contains(&Rect::around(end, 0.0)))?;
        let times = || self.legs().map(travel_time);
        Some(times().take(index + 1).sum::<f64>() / times().sum::<f64>())
    }

    /// Returns whether one of its vertical or horizontal legs overlaps a rectangle.
    pub fn crosses(&self, rect: &Rect) -> bool {
        self.legs().any(|[a, b]| Rect::between(a, b).overlaps(rect))
    }

    /// Returns the same line from its end to its start.
    pub fn reversed(mut self) -> Self {
        match &mut self {
            Self::Curve(points) => points.reverse(),
            Self::Legs(points) => points.reverse(),
        }
        self
    }

    /// Returns the tangent segment at `t`, and the position of that point on the segment, 0 to 1.
    fn tangent(&self, t: f64) -> ([Point; 2], f64) {
        if let Self::Curve([a, c, b]) = self {
            return ([a.lerp(*c, t), c.lerp(*b, t)], t);
        }
        let mut remaining = t * self.legs().map(|[a, b]| a.distance(b)).sum::<f64>();
        for [a, b] in self.legs() {
            if remaining < a.distance(b) {
                return ([a, b], remaining / a.distance(b));
            }
            remaining -= a.distance(b);
        }
        (self.legs().last().unwrap_or_default(), 1.0)
    }
}
