//! The paths of links between panels: straight between neighbours, and otherwise around the panels in
//! between.

use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Path, Point, Rect};

use super::routing::{Port, Router};

/// The distance from the top of a panel at which lines leave its sides: level with the name and the servers.
const SIDE_PORT_Y: f64 = 29.0;
/// The least distance of a line from a panel's corner.
const MIN_CORNER_DISTANCE: f64 = 24.0;
/// The distance between lines that leave a panel at the same side.
const LINE_GAP: f64 = 9.0;

/// Returns a line for each pair of panels, from the first to the second. Those with bends keep off the
/// `arrows`.
pub(crate) fn joins(
    view: Rect,
    panels: &[Rect],
    pairs: &[(ClusterId, ClusterId)],
    arrows: &[&Path],
) -> Vec<Path> {
    let mut router = Router::new(view, panels.to_vec());
    for arrow in arrows {
        router.add(arrow.points());
    }
    let mut add_straight = |&(from, to): &(ClusterId, ClusterId)| {
        let line =
            straight_line(panels[from], panels[to]).filter(|line| !is_blocked(panels, *line))?;
        Some(router.add(&line))
    };
    let straight_paths: Vec<Option<Path>> = pairs.iter().map(&mut add_straight).collect();
    let mut bent_line_counts = vec![0; panels.len()];
    let mut add_bent = |&(from, to): &(ClusterId, ClusterId)| {
        let [from, to] = [from, to].map(|panel| {
            bent_line_counts[panel] += 1;
            ports(panels[panel], bent_line_counts[panel])
        });
        router.around(&from, &to, &[])
    };
    let candidates = straight_paths.into_iter().zip(pairs);
    candidates.map(|(path, pair)| path.unwrap_or_else(|| add_bent(pair))).collect()
}

/// Returns the straight line between two panels, if they stand beside or above each other.
fn straight_line(from: Rect, to: Rect) -> Option<[Point; 2]> {
    if from.y == to.y {
        let ends = if from.x < to.x { [from.right(), to.x] } else { [from.x, to.right()] };
        return Some(ends.map(|x| Point::new(x, from.y + SIDE_PORT_Y)));
    }
    let left = from.x.max(to.x);
    let right = from.right().min(to.right());
    if right - left < 2.0 * MIN_CORNER_DISTANCE {
        return None;
    }
    let ends = if from.y < to.y { [from.bottom(), to.y] } else { [from.y, to.bottom()] };
    Some(ends.map(|y| Point::new(f64::midpoint(left, right), y)))
}

/// Returns the places at which the `nth` line with bends can leave a panel, counted from 1.
fn ports(panel: Rect, nth: u32) -> Vec<Port> {
    let offset = f64::from(nth) * LINE_GAP;
    let mut ports = Port::at_sides(Rect { h: 2.0 * (SIDE_PORT_Y + offset), ..panel }, 0.0).to_vec();
    for x in [panel.x + MIN_CORNER_DISTANCE + offset, panel.right() - MIN_CORNER_DISTANCE - offset]
    {
        // The lower ports are offset from the upper ones, so that lines from facing panels do not overlap.
        ports.push(Port::below(panel, x + LINE_GAP / 2.0, 0.0));
        ports.push(Port::above(panel, x));
    }
    ports
}

/// Returns whether a horizontal or vertical line passes through a panel.
fn is_blocked(panels: &[Rect], [from, to]: [Point; 2]) -> bool {
    let line = Rect::between(from, to).grow(0.1);
    panels.iter().any(|panel| panel.grow(-0.5).overlaps(&line))
}

#[cfg(test)]
mod tests {
    use super::*;

    const VIEW: Rect = Rect::new(0.0, 0.0, 800.0, 480.0);

    /// Returns the lines, and checks that each has right angles, crosses no panel and covers no other.
    fn joins(panels: &[Rect], pairs: &[(usize, usize)]) -> Vec<Vec<Point>> {
        let points =
            |path: &Path| path.legs().map(|[from, _]| from).chain([path.point(1.0)]).collect();
        let pairs: Vec<_> = pairs.iter().map(|&(a, b)| (ClusterId(a), ClusterId(b))).collect();
        let laid_out: Vec<Vec<Point>> =
            super::joins(VIEW, panels, &pairs, &[]).iter().map(points).collect();
        let legs = |path: &[Point]| path.windows(2).map(|leg| (leg[0], leg[1])).collect::<Vec<_>>();
        for (n, path) in laid_out.iter().enumerate() {
            for (a, b) in legs(path) {
                assert!((a.x - b.x).abs() < 0.1 || (a.y - b.y).abs() < 0.1, "{path:?}");
                assert!(!is_blocked(panels, [a, b]), "through a panel: {path:?}");
            }
            let others = laid_out.iter().take(n).flat_map(|path| legs(path));
            for (a, b) in others {
                for (c, d) in legs(path) {
                    // The second round checks vertical legs.
                    let pair = [Rect::between(a, b), Rect::between(c, d)];
                    for [one, other] in [pair, pair.map(|leg| leg.transposed())] {
                        let shared = one.right().min(other.right()) - one.x.max(other.x);
                        assert!(shared <= 1.0 || (one.y - other.y).abs() >= 3.0, "{laid_out:?}");
                    }
                }
            }
        }
        laid_out
    }

    const ALL_PAIRS: [(usize, usize); 6] = [(0, 1), (0, 2), (0, 3), (1, 2), (1, 3), (2, 3)];

    #[test]
    fn links_between_three_panels_in_a_row_and_one_below_use_the_free_space() {
        let mut panels: Vec<Rect> =
            (0..3).map(|n| Rect::new(20.0 + 273.0 * f64::from(n), 26.0, 234.0, 214.0)).collect();
        panels.push(Rect::new(293.0, 280.0, 234.0, 130.0));
        let paths = joins(&panels, &ALL_PAIRS);
        let bends: Vec<usize> = paths.iter().map(|path| path.len() - 2).collect();
        // Neighbours are joined straight, the outer two around the middle, and both across and down into the
        // one below.
        assert_eq!(bends, [0, 2, 1, 0, 0, 1], "{paths:?}");
        assert!(paths[2][1].x < 254.0 && paths[5][1].x > 566.0);
    }

    #[test]
    fn links_between_four_panels_in_a_square_bend_only_on_the_diagonals() {
        let at = |x: f64, y: f64| Rect::new(10.0 + x * 192.0, 12.0 + y * 282.0, 178.0, 220.0);
        let panels = [at(0.0, 0.0), at(1.0, 0.0), at(0.0, 1.0), at(1.0, 1.0)];
        let paths = joins(&panels, &ALL_PAIRS);
        let bends: Vec<usize> = paths.iter().map(|path| path.len() - 2).collect();
        assert_eq!(bends, [0, 0, 2, 2, 0, 0], "{paths:?}");
    }

    #[test]
    fn a_link_between_stacked_panels_goes_around_the_panel_between_them() {
        let small = |n: f64| Rect::new(560.0, 12.0 + 155.0 * n, 220.0, 140.0);
        let panels = [Rect::new(20.0, 12.0, 500.0, 456.0), small(0.0), small(1.0), small(2.0)];
        let paths = joins(&panels, &ALL_PAIRS);
        assert_eq!(paths[3].len(), 2, "from one to the one below it: {paths:?}");
        assert!(paths[4].len() > 2, "and around it to the next: {paths:?}");
    }
}
