//! The lines of links between panels: they have right angles, and lead through the room between panels and
//! around obstacles.

mod panels;

use crate::model::{Point, Rect};

/// The cost of a bend, as a detour in pixels.
const BEND: f64 = 40.0;
/// The cost of crossing a panel.
const THROUGH: f64 = 10_000.0;
/// The distance of a line from a panel with nothing beyond.
const BESIDE: f64 = 12.0;
/// The least distance of a line from a panel.
const EDGE: f64 = 3.0;

/// The room between panels.
#[derive(Debug, Clone)]
pub(crate) struct EdgeRouter<'a> {
    view: Rect,
    /// The panels, each with the apps above it.
    walls: &'a [Rect],
}

impl<'a> EdgeRouter<'a> {
    pub(crate) fn new(view: Rect, walls: &'a [Rect]) -> Self {
        Self { view, walls }
    }

    /// Returns the middle of the room left or right of a panel.
    fn gap(&self, panel: usize, left: bool, aside: f64) -> Option<f64> {
        let wall = self.walls.get(panel)?;
        let others = self.walls.iter().filter(|it| it.y < wall.bottom() && wall.y < it.bottom());
        let (edge, next, out) = if left {
            let before = |x: f64, other: &Rect| {
                if other.right() <= wall.x + 0.5 { x.max(other.right()) } else { x }
            };
            (wall.x, others.fold(f64::MIN, before), self.view.x)
        } else {
            let after = |x: f64, other: &Rect| {
                if other.x >= wall.right() - 0.5 { x.min(other.x) } else { x }
            };
            (wall.right(), others.fold(f64::MAX, after), self.view.right())
        };
        Some(middle(edge, next, out, aside))
    }

    /// Returns the heights at which there is room above and below panels.
    fn levels(&self, aside: f64) -> impl Iterator<Item = f64> {
        self.walls.iter().flat_map(move |wall| {
            let below = self.walls.iter().fold(f64::MAX, |y, other| {
                if other.y >= wall.bottom() - 0.5 { y.min(other.y) } else { y }
            });
            let above = self.walls.iter().fold(f64::MIN, |y, other| {
                if other.bottom() <= wall.y + 0.5 { y.max(other.bottom()) } else { y }
            });
            [
                middle(wall.bottom(), below, self.view.bottom(), aside),
                middle(wall.y, above, self.view.y, aside),
            ]
        })
    }

    fn cost(&self, way: &[Point]) -> f64 {
        let legs = || way.windows(2).filter_map(|leg| Some((*leg.first()?, *leg.last()?)));
        let length: f64 = legs().map(|(a, b)| a.distance(b)).sum();
        let through = legs().filter(|(a, b)| self.is_blocked(*a, *b));
        let out = way.iter().filter(|at| !(self.view.x..=self.view.right()).contains(&at.x));
        let bends = way.len().saturating_sub(2) as f64;
        length + BEND * bends + THROUGH * (through.count() + out.count()) as f64
    }

    fn is_blocked(&self, a: Point, b: Point) -> bool {
        let x = a.x.min(b.x);
        let y = a.y.min(b.y);
        let leg = Rect::new(x, y, (a.x - b.x).abs().max(0.1), (a.y - b.y).abs().max(0.1));
        self.walls.iter().any(|wall| wall.grow(-0.5).overlaps(&leg))
    }
}

/// Returns the middle between an edge and the next panel, or a little beyond the edge if there is none, moved
/// `aside` as far as there is room.
fn middle(edge: f64, next: f64, out: f64, aside: f64) -> f64 {
    let none = next == f64::MIN || next == f64::MAX;
    let half = if none { BESIDE.min((out - edge).abs() / 2.0) } else { (next - edge).abs() / 2.0 };
    let sign = if out < edge { -1.0 } else { 1.0 };
    let most = (half - EDGE).max(0.0);
    edge + sign * half + aside.max(-most).min(most)
}

/// Removes the points at which a line does not bend.
pub(crate) fn straightened(way: &[Point]) -> Vec<Point> {
    let mut out: Vec<Point> = Vec::new();
    for at in way {
        if out.last().is_some_and(|last| last.distance(*at) < 0.5) {
            continue;
        }
        if let [.., a, b] = out[..]
            && ((a.x - b.x).abs() < 0.5 && (b.x - at.x).abs() < 0.5
                || (a.y - b.y).abs() < 0.5 && (b.y - at.y).abs() < 0.5)
        {
            out.pop();
        }
        out.push(*at);
    }
    out
}
