//! The lines on the stage: links between processes, and feeds between streams.

use windtunnel_model::{AppArrow, FeedLine, LinkLine, LinkLineKind, LinkState, Path, Point, px};
use windtunnel_query::copies::feed::FeedState;

use super::shape::{Shape, classes};

/// Half the width of a band, as the style sheet draws it.
const HALF_BAND: f64 = 15.0;

/// Draws a link, without its label.
pub(crate) fn link(link: &LinkLine, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let kind = match link.kind {
        LinkLineKind::Route => "link route",
        LinkLineKind::Access => "link access",
        LinkLineKind::Leaf => "link leaf",
        LinkLineKind::Gateway => "link gateway",
    };
    let flags = [
        ("lossy", link.state == LinkState::Lossy || link.has_dark_end),
        ("cut", link.state == LinkState::Cut),
        ("blocked", is_blocked(link.state)),
        ("band", link.is_band),
        ("loose", !link.connected),
        ("selected", link.selected),
        ("hot", link.highlighted),
    ];
    let path_data = link.path.svg_data();
    let (gap, ticks) = fault_sign(link);
    // A gateway is a double line. In a band, these are the edges, so that the arrow runs between them.
    let core = match (link.kind, link.is_band) {
        (LinkLineKind::Gateway, false) => Some(Shape::path("link__core", path_data.clone())),
        (LinkLineKind::Gateway, true) => Some(Shape::path("link__edges", band_edges(link))),
        _ => None,
    };
    Shape::entity(&link.entity, classes(kind, &flags))
        .child(focusable(Shape::path("link__hit", path_data.clone())))
        .child(Shape::path("link__line", path_data))
        .children(core)
        .child(Shape::path("link__gap", gap))
        .child(Shape::path("link__ticks", ticks))
}

/// Returns the path of both edges of a link's band, which is vertical.
fn band_edges(link: &LinkLine) -> String {
    let edge = |by: f64| {
        let ends = [0.0, 1.0].map(|end| link.path.point(end));
        Path::Legs(ends.map(|at| Point::new(at.x + by, at.y)).into()).svg_data()
    };
    edge(-HALF_BAND) + &edge(HALF_BAND)
}

/// Draws the label of a link. It is a separate shape, so that it can lie above all lines.
pub(crate) fn link_label(link: &LinkLine) -> Option<Shape> {
    let class = if link.kind == LinkLineKind::Leaf { "link__pill leaf" } else { "link__pill" };
    let pill = Shape::pill(class, link.pill.as_ref()?);
    let id = link.entity.id();
    Some(pill.key(format!("label {id}")).attr("data-entity", id))
}

/// Draws the feed from a stream to another.
pub(crate) fn feed(feed: &FeedLine, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let state = match feed.state {
        FeedState::Waiting => "feed waiting",
        state if state.is_bad() || feed.is_cut_off => "feed stalled",
        _ => "feed",
    };
    let path_data = feed.path.svg_data();
    let plate = feed.plate.as_ref().map(|plate| Shape::pill("feed__plate", plate));
    Shape::entity(
        &feed.entity,
        classes(state, &[("selected", feed.selected), ("hot", feed.highlighted)]),
    )
    .child(focusable(Shape::path("feed__hit", path_data.clone())))
    .child(Shape::path("feed__line", path_data))
    .child(Shape::path("feed__tip", feed.path.tip()))
    .children(plate)
    .children(feed.count.as_ref().map(Shape::label))
}

/// Draws the arrow between an app and a stream.
pub(crate) fn arrow(arrow: &AppArrow) -> Shape {
    let shape = Shape::group(if arrow.is_idle { "app-arrow idle" } else { "app-arrow" })
        .child(Shape::path("app-arrow__line", arrow.path.svg_data()))
        .child(Shape::path("app-arrow__tip", arrow.path.tip()));
    if arrow.slides {
        shape.sliding(format!("arrow {}", arrow.app.0), arrow.path.point(0.0).x)
    } else {
        shape
    }
}

const fn is_blocked(state: LinkState) -> bool {
    matches!(state, LinkState::BlockedForward | LinkState::BlockedBack | LinkState::BlockedBoth)
}

/// Returns the path data of a link's gap and of its ticks. A cut link has a gap between two ticks; a blocked
/// one has a tick for each blocked direction.
fn fault_sign(link: &LinkLine) -> (String, String) {
    // Faults between regions get longer ticks, so that they stand out.
    let half_length = match link.kind {
        _ if link.is_band => 22.0,
        LinkLineKind::Leaf | LinkLineKind::Gateway => 11.0,
        LinkLineKind::Route | LinkLineKind::Access => 6.5,
    };
    let tick_at = |t: f64| {
        let p = link.path.point(t);
        let direction = link.path.direction(t);
        let dx = -direction.y * half_length;
        let dy = direction.x * half_length;
        format!("M{} {}L{} {}", px(p.x - dx), px(p.y - dy), px(p.x + dx), px(p.y + dy))
    };
    match link.state {
        LinkState::Cut => {
            let gap = Path::Legs(vec![link.path.point(0.42), link.path.point(0.58)]).svg_data();
            (gap, format!("{}{}", tick_at(0.42), tick_at(0.58)))
        }
        LinkState::BlockedForward => (String::new(), tick_at(0.6)),
        LinkState::BlockedBack => (String::new(), tick_at(0.4)),
        LinkState::BlockedBoth => (String::new(), format!("{}{}", tick_at(0.4), tick_at(0.6))),
        LinkState::Ok | LinkState::Lossy => (String::new(), String::new()),
    }
}
