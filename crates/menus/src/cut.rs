//! A cut that is drawn over the stage: the links that the line crosses, and the ends on either side of it.

use windtunnel_model::{LinkLine, LinkLineKind, Point, Stage};

/// The number of straight pieces into which a link is divided.
const SEGMENTS_PER_LINK: u32 = 8;

/// Returns the names on both sides of a line from one point to another, for the links that it crosses; none
/// if it crosses no link.
pub fn sides(stage: &Stage, from: Point, to: Point) -> Option<Vec<Vec<String>>> {
    let mut left = Vec::new();
    let mut right = Vec::new();
    for link in stage.links.iter().filter(|link| crosses(link, from, to)) {
        let [mut a, mut b] = link.names.clone().map(|name| name.to_string());
        if matches!(link.kind, LinkLineKind::Leaf | LinkLineKind::Gateway) {
            // This line stands for all links between two clusters, so only the names of the clusters are
            // kept.
            for end in [&mut a, &mut b] {
                end.truncate(end.find('/').unwrap_or(end.len()));
            }
        }
        if side(from, to, link.path.point(0.0)) > 0.0 {
            std::mem::swap(&mut a, &mut b);
        }
        for (name, side) in [(a, &mut left), (b, &mut right)] {
            if !side.contains(&name) {
                side.push(name);
            }
        }
    }
    // A short line can have the same end on both sides: then only the other end is meant.
    right.retain(|name| !left.contains(name));
    (!left.is_empty() && !right.is_empty()).then(|| vec![left, right])
}

/// Returns the side of a line on which a point is: negative on its left, positive on its right.
fn side(from: Point, to: Point, at: Point) -> f64 {
    (to.x - from.x) * (at.y - from.y) - (to.y - from.y) * (at.x - from.x)
}

fn crosses(link: &LinkLine, from: Point, to: Point) -> bool {
    let at = |n: u32| link.path.point(f64::from(n) / f64::from(SEGMENTS_PER_LINK));
    (0..SEGMENTS_PER_LINK).any(|n| {
        let a = at(n);
        let b = at(n + 1);
        side(from, to, a) * side(from, to, b) < 0.0 && side(a, b, from) * side(a, b, to) < 0.0
    })
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::world::World;
    use windtunnel_stage::layout::{Slots, Unfolding};
    use windtunnel_stage::parts::{Attention, build};
    use windtunnel_testing::worlds;

    use super::*;

    fn one_order() -> Stage {
        let world = World::new(worlds::one_order()).unwrap();
        let mut slots = Slots::new([3]);
        slots.unfolding = Unfolding::Always;
        build(&world, &mut slots, windtunnel_model::LayoutHints::default(), Attention::default())
    }

    #[test]
    fn a_line_around_a_server_cuts_it_off() {
        let stage = one_order();
        let n1 = &stage.servers[0];
        let others: Vec<Point> = stage.servers.iter().skip(1).map(|hex| hex.centre).collect();
        let far = others[0].lerp(others[1], 0.5);
        let middle = n1.centre.lerp(far, 0.4);
        // Across the way from it to both others.
        let dx = far.x - n1.centre.x;
        let dy = far.y - n1.centre.y;
        let end = |by: f64| Point::new(middle.x - dy * by, middle.y + dx * by);
        let cut = sides(&stage, end(-1.5), end(1.5)).unwrap();
        let mut all: Vec<Vec<String>> = cut.clone();
        for side in &mut all {
            side.retain(|name| name.contains('/'));
        }
        let own = vec!["us-east/n1".to_owned()];
        assert!(all.contains(&own), "{cut:?}");
        assert!(all.iter().any(|side| side.len() == 2), "{cut:?}");
    }

    #[test]
    fn a_line_through_nothing_cuts_nothing() {
        let stage = one_order();
        assert_eq!(sides(&stage, Point::new(0.0, 0.0), Point::new(1.0, 1.0)), None);
    }
}
