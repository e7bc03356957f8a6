//! Mirrors and sources as they are drawn: lines from tape to tape.

use crate::base::entity::Entity;
use crate::base::format::px;
use crate::query::flow::FlowState;

use super::geometry::{Pill, Point, Rect};

/// The radius of the corners.
const ROUND: f64 = 9.0;
/// The length and half the width of a tip.
const TIP: (f64, f64) = (8.0, 4.5);

/// The line from a stream to its mirror, or to a stream that has it as a source: right angles and a tip.
#[derive(Debug, Clone, PartialEq)]
pub struct FlowLine {
    /// What a click on it selects.
    pub entity: Entity,
    /// Its start, bends and end.
    pub points: Vec<Point>,
    /// Its state; for several flows, the worst one.
    pub state: FlowState,
    /// The number of flows it stands for.
    pub flows: usize,
    /// True if some of its flows go the other way: it has a tip at its start too.
    pub both: bool,
    /// Its kind and lag, if there is room or a problem to show.
    pub plate: Option<Pill>,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing that is selected or under the pointer.
    pub highlighted: bool,
    /// Its description in words.
    pub a11y: String,
}

impl FlowLine {
    /// Returns the line for an SVG `d` attribute. It leaves room for the tips.
    pub fn path(&self) -> String {
        let Some(first) = self.points.first() else { return String::new() };
        let tip = self.tip_length() - 1.0;
        let start = match self.points.get(1) {
            Some(next) if self.both => towards(*first, *next, tip),
            _ => *first,
        };
        let mut d = format!("M{} {}", px(start.x), px(start.y));
        for bend in self.points.windows(3) {
            let &[a, b, c] = bend else { continue };
            let round = ROUND.min(a.distance(b) / 2.0).min(b.distance(c) / 2.0);
            let into = towards(b, a, round);
            let out = towards(b, c, round);
            d.push_str(&format!(
                "L{} {}Q{} {} {} {}",
                px(into.x),
                px(into.y),
                px(b.x),
                px(b.y),
                px(out.x),
                px(out.y)
            ));
        }
        let end = match self.points[..] {
            [.., before, last] => towards(last, before, tip),
            _ => *first,
        };
        d.push_str(&format!("L{} {}", px(end.x), px(end.y)));
        d
    }

    /// Returns its tips: a triangle, or one at each end.
    pub(crate) fn tip(&self) -> String {
        let [.., before, last] = self.points[..] else { return String::new() };
        let mut d = triangle(before, last, self.tip_length());
        if self.both
            && let [first, next, ..] = &self.points[..]
        {
            d.push_str(&triangle(*next, *first, self.tip_length()));
        }
        d
    }

    /// Returns whether it crosses a box.
    pub(crate) fn crosses(&self, rect: &Rect) -> bool {
        self.points.windows(2).any(|leg| {
            let &[a, b] = leg else { return false };
            let corner = Point::new(a.x.min(b.x), a.y.min(b.y));
            let leg = Rect::new(corner.x, corner.y, (a.x - b.x).abs(), (a.y - b.y).abs());
            leg.grow(1.0).overlaps(rect)
        })
    }

    /// Returns the length of its tips: shorter on a short line, so that two tips do not touch.
    fn tip_length(&self) -> f64 {
        let length = match self.points[..] {
            [one, other] => one.distance(other),
            _ => f64::MAX,
        };
        TIP.0.min(length * 0.42)
    }
}

/// Returns a triangle at the end of a line.
fn triangle(before: Point, last: Point, length: f64) -> String {
    let back = towards(last, before, length);
    let way = Point::new(last.x - before.x, last.y - before.y).unit();
    let dx = -way.y * TIP.1;
    let dy = way.x * TIP.1;
    format!(
        "M{} {}L{} {}L{} {}z",
        px(last.x),
        px(last.y),
        px(back.x + dx),
        px(back.y + dy),
        px(back.x - dx),
        px(back.y - dy)
    )
}

/// Returns the point at a distance from one point on the way to another.
fn towards(from: Point, to: Point, by: f64) -> Point {
    let distance = from.distance(to).max(0.001);
    from.lerp(to, (by / distance).min(1.0))
}
