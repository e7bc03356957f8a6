//! The lines of gateways. Panels of one row are joined by arcs below them, which nest, so that a full mesh
//! crosses no panel and each line has room for its text. Other panels are joined by their facing sides.

use super::slots::ClusterSlots;
use super::{Point, Rect};

/// The depth of the arc between neighbours, and what each panel between the two adds to it, up to a limit.
const DEPTH: f64 = 17.0;
const DEEPER: f64 = 21.0;
const DEEPEST: f64 = 46.0;
/// The room below an arc for the text of a fault.
const BELOW: f64 = 18.0;
/// The least distance between two rows of panels that gateways join.
pub(super) const BETWEEN_ROWS: f64 = 60.0;
/// The distance from a panel's middle to the end of a line, as a part of its width: towards a neighbour, and
/// back for each panel between the two.
const INWARDS: f64 = 0.15;
const OUTWARDS: f64 = 0.22;
/// The depth of an arc that passes beside a column of panels; the margin of a small stage holds it.
const ASIDE: f64 = 8.0;

/// Returns the depth of the arc between two panels with this many between them.
fn depth(between: usize) -> f64 {
    (DEPTH + DEEPER * between as f64).min(DEEPEST)
}

/// Returns the room that the arcs need below a row of clusters.
pub(super) fn room_below(clusters: &[&ClusterSlots], row: &[usize]) -> f64 {
    let has_gateways = |n: &usize| clusters.get(*n).is_some_and(|cluster| cluster.has_gateways);
    match (row.iter().position(has_gateways), row.iter().rposition(has_gateways)) {
        (Some(first), Some(last)) if first < last => depth(last - first - 1) + BELOW,
        _ => 0.0,
    }
}

/// Returns the start, the control point and the end of the line from one panel to another.
pub(crate) fn curve(from: Rect, to: Rect, panels: &[Rect]) -> [Point; 3] {
    let straight = |a: Point, b: Point| [a, a.lerp(b, 0.5), b];
    let a = from.centre();
    let b = to.centre();
    let towards = (b.x - a.x).signum();
    let is_in_row = |other: &Rect| (other.bottom() - from.bottom()).abs() < 1.0;
    if is_in_row(&to) {
        let is_between = |x: f64| a.x.min(b.x) + 1.0 < x && x < a.x.max(b.x) - 1.0;
        let between =
            panels.iter().filter(|one| is_in_row(one) && is_between(one.centre().x)).count();
        let inwards = towards * (INWARDS - OUTWARDS * between as f64).max(-0.4);
        let start = a.x + inwards * from.w;
        let end = b.x - inwards * to.w;
        let y = from.bottom();
        // A quadratic curve gets half as far as its control point.
        let control = Point::new((start + end) / 2.0, y + 2.0 * depth(between));
        return [Point::new(start, y), control, Point::new(end, y)];
    }
    let top = from.y.max(to.y);
    let bottom = from.bottom().min(to.bottom());
    if top < bottom {
        let y = (top + bottom) / 2.0;
        let start = a.x + towards * from.w / 2.0;
        let end = b.x - towards * to.w / 2.0;
        return straight(Point::new(start, y), Point::new(end, y));
    }
    let passes_a_row = panels.iter().any(|one| bottom < one.y && one.bottom() < top);
    if passes_a_row && (a.x - b.x).abs() < 1.0 {
        let control = Point::new(from.x - 2.0 * ASIDE, (a.y + b.y) / 2.0);
        return [Point::new(from.x, a.y), control, Point::new(to.x, b.y)];
    }
    // The lines of a column keep to its outer side, away from the arcs and from those that go across.
    let middle = panels.iter().fold(from, |all, one| all.union(one)).centre().x;
    let outwards = |panel: Rect| match panel.centre().x - middle {
        off if off.abs() < 1.0 => 0.0,
        off => off.signum() * OUTWARDS * panel.w,
    };
    let (start, end) = match (a.x - b.x).abs() < 1.0 {
        true => (a.x + outwards(from), b.x + outwards(to)),
        false if (b.x - middle).abs() < 1.0 => {
            (a.x + outwards(from), b.x - towards * OUTWARDS * to.w)
        }
        false if (a.x - middle).abs() < 1.0 => {
            (a.x + towards * OUTWARDS * from.w, b.x + outwards(to))
        }
        false => (a.x, b.x),
    };
    match a.y < b.y {
        true => straight(Point::new(start, from.bottom()), Point::new(end, to.y)),
        false => straight(Point::new(start, from.y), Point::new(end, to.bottom())),
    }
}
