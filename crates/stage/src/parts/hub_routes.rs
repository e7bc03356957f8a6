//! The arrows in the picture of a hub and its spokes. A copy takes the links that its messages take: down to
//! the hub, along the hub's upper edge, and up to another spoke or down to a stream of the hub.

use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Path, Point, Rect, Stage, StreamRow};

use super::context::StageContext;
use crate::layout::routing::{OBSTACLE_DISTANCE, Port, Router};
use crate::layout::{ClusterLayout, RegionRole, StreamRowPlace};

/// The distance below the hub's upper edge at which arrows run from link to link.
const PASSAGE_DEPTH: f64 = 11.0;
/// The distance that an arrow keeps from a stream's name, and from the corners of a card.
const MARGIN: f64 = 8.0;
/// The distance between the places at which an arrow tries to come down in the hub.
const SEARCH_STEP: f64 = 4.0;

/// A stream at an end of an arrow.
#[derive(Clone, Copy)]
pub(super) struct End<'a> {
    pub(super) cluster: ClusterId,
    pub(super) place: &'a StreamRowPlace,
    pub(super) stream_row: &'a StreamRow,
}

impl<'a> End<'a> {
    /// Returns the stream of this name, if it is on the stage.
    pub(super) fn find(
        cx: StageContext<'a>,
        stage: &'a Stage,
        cluster: ClusterId,
        name: &str,
    ) -> Option<Self> {
        let (_, place) = cx.stream_row(cluster, name)?;
        let stream_row = stage.stream_rows.iter().find(|row| row.rect == place.rect)?;
        Some(Self { cluster, place, stream_row })
    }
}

/// Returns the arrow from a stream to its copy. Returns none if the picture has no hub, or if both are in one
/// region and cannot be joined straight.
pub(super) fn between_streams(
    cx: StageContext<'_>,
    router: &mut Router,
    from: End<'_>,
    to: End<'_>,
) -> Option<Path> {
    let passage_y = cx.layout.hub()?.panel.y + PASSAGE_DEPTH;
    if from.cluster == to.cluster {
        return straight_down(router, from.place.rect, to.place, to.stream_row);
    }
    let [origin, copy] = [from, to].map(|end| &cx.layout.clusters[end.cluster]);
    let mut half = |end: End<'_>, own: &ClusterLayout, other: &ClusterLayout| {
        if own.position == RegionRole::Hub {
            within_hub(cx, router, end, Point::new(other.link_start().x, passage_y))
        } else {
            down_link(router, end.place, own, passage_y)
        }
    };
    let mut points = half(from, origin, copy);
    points.extend(half(to, copy, origin).into_iter().rev());
    Some(router.add(&points))
}

/// Returns the way from a stream of a spoke down its link, and into the hub.
fn down_link(
    router: &mut Router,
    place: &StreamRowPlace,
    spoke: &ClusterLayout,
    passage_y: f64,
) -> Vec<Point> {
    let link = spoke.link_start();
    let start = Point::new(link.x, place.rect.bottom());
    let end = Point::new(link.x, passage_y);
    if (place.rect.x..place.rect.right()).contains(&link.x) && router.is_clear(start, link) {
        return vec![start, end];
    }
    let port = Port { at: end, outside: Point::new(link.x, link.y - OBSTACLE_DISTANCE), cost: 0.0 };
    let [_, right] = Port::at_sides(place.rect, 0.0);
    router.around(&[right], &[port], &[]).points().to_vec()
}

/// Returns the way from a stream of the hub up to the end of a link: straight if nothing is between them,
/// or else below the first link, or through the first gap after the stream's name.
fn within_hub(cx: StageContext<'_>, router: &mut Router, end: End<'_>, link: Point) -> Vec<Point> {
    let frame = end.place.rect;
    let after_name = end.stream_row.name.rect().right() + MARGIN..frame.right() - MARGIN;
    let others = std::iter::successors(Some(after_name.start), |x| Some(x + SEARCH_STEP));
    let first_spoke = cx.layout.clusters.iter().find(|it| it.position.is_spoke());
    let mut candidates = std::iter::once(link.x)
        .chain(first_spoke.map(|it| it.link_start().x))
        .chain(others.take_while(|x| *x < after_name.end));
    let title_y = end.place.with_title().y;
    let is_free = |x: &f64| {
        after_name.contains(x) && router.is_clear(Point::new(*x, link.y), Point::new(*x, title_y))
    };
    if let Some(x) = candidates.find(is_free) {
        return vec![Point::new(x, frame.y), Point::new(x, link.y), link];
    }
    let port = Port { at: link, outside: link, cost: 0.0 };
    router.around(&Port::at_sides(frame, 0.0), &[port], &[]).points().to_vec()
}

/// Returns the straight arrow from a box down to a stream, if there is a free place for it. Arrows keep near
/// the stream's middle, which leaves room for the words at both ends of its title line.
pub(super) fn straight_down(
    router: &mut Router,
    from: Rect,
    place: &StreamRowPlace,
    stream_row: &StreamRow,
) -> Option<Path> {
    let frame = place.rect;
    let left = from.x.max(stream_row.name.rect().right() - MARGIN / 2.0) + MARGIN;
    let right = from.right().min(frame.right()) - MARGIN;
    if left > right || from.bottom() > frame.y {
        return None;
    }
    let near_middle = frame.centre().x.min(right - MARGIN).max(left + MARGIN).min(right);
    let start = |x: f64| Point::new(x, from.bottom());
    let is_free = |x: &f64| router.is_clear(start(*x), Point::new(*x, place.with_title().y));
    let free = [near_middle, right].into_iter().filter(is_free);
    let x = free.min_by_key(|x| router.has_end_near(Point::new(*x, frame.y)))?;
    Some(router.add(&[start(x), Point::new(x, frame.y)]))
}
