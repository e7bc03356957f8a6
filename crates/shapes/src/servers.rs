//! Servers on the stage: hexagons with their crowns, roles and faults.

use windtunnel_engine::kernel::ProcState;
use windtunnel_model::{Point, Rect, ServerHex, Sign, px};

use super::shape::{Shape, classes, cross_path};
use super::signs::{ROLE, hit_area};

/// Draws a server.
pub(crate) fn server(server: &ServerHex, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let r = server.radius;
    let points = hexagon(server.centre, r);
    let state = match server.state {
        ProcState::Up => "server up",
        ProcState::Paused => "server paused",
        ProcState::Down => "server down",
    };
    let sign = server.sign.centre();
    let is_alive = server.state != ProcState::Down;
    let crown = if server.crowned && is_alive {
        format!("M{} {}l-1-9 4.2 4 3.3-5 3.3 5 4.2-4-1 9z", px(sign.x - 6.5), px(sign.y + 5.0))
    } else {
        String::new()
    };
    let star = if server.has_star() {
        let centre = star_centre(server);
        let [x, y] = [centre.x, centre.y - 4.0].map(px);
        format!("M{x} {y}l1.4 2.9 3.2.4-2.3 2.2.6 3.2-2.9-1.5-2.9 1.5.6-3.2-2.3-2.2 3.2-.4z")
    } else {
        String::new()
    };
    let cross = if is_alive { String::new() } else { cross_path(sign, 8.0) };
    let flags =
        [("crowned", server.crowned), ("selected", server.selected), ("hot", server.highlighted)];
    let hex = Shape::new("polygon").attr("class", "server__hex").attr("points", points.clone());
    let halo = Shape::new("polygon").attr("class", "server__halo");
    let hatch = Shape::new("polygon").attr("class", "server__hatch").attr("fill", "url(#hatch)");
    Shape::entity(&server.entity, classes(state, &flags))
        .child(halo.attr("points", hexagon(server.centre, r + 5.0)))
        .children(sign_areas(server))
        .child(focusable(hex))
        .child(hatch.attr("points", points))
        .child(Shape::path("server__crown", crown))
        .child(Shape::path("server__star", star))
        .child(Shape::path("server__cross", cross))
        .child(Shape::label(&server.name))
        .children(server.words.iter().map(|text| Shape::label(text).explained_by(ROLE)))
        .children(server.mark.as_ref().map(|mark| Shape::pill("wrong", mark)))
}

/// Draws the band behind a server that is cut off. It belongs below all links.
pub(crate) fn cut_off_band(server: &ServerHex) -> Option<Shape> {
    let band = Shape::rect("cut-off-band", server.cut_off?, 9.0).sign(Sign::CutOff);
    Some(band.key(format!("band {}", server.entity.id())))
}

/// Returns the place of the meta leader's star: at the upper right edge of its hexagon.
fn star_centre(server: &ServerHex) -> Point {
    let Point { x, y } = server.centre;
    Point::new(x + 0.6 * server.radius + 4.0, y - 0.8 * server.radius - 2.0)
}

/// Draws the areas in which the signs around a server explain themselves.
fn sign_areas(server: &ServerHex) -> Vec<Shape> {
    let mut areas = Vec::new();
    if server.crowned {
        areas.push(hit_area(server.sign.grow(2.0)).sign(Sign::Leader));
    }
    if server.has_star() {
        areas.push(hit_area(Rect::around(star_centre(server), 8.0)).sign(Sign::MetaLeader));
    }
    if server.state == ProcState::Down {
        areas.push(hit_area(server.sign.grow(2.0)).sign(Sign::Dead));
    }
    areas
}

/// Returns the `points` attribute of a hexagon with a corner at its top.
fn hexagon(centre: Point, radius: f64) -> String {
    const SIN_30: f64 = 0.5;
    const COS_30: f64 = 0.866_025_403_784;
    // The corners, clockwise from the lower right.
    [
        (COS_30, SIN_30),
        (0.0, 1.0),
        (-COS_30, SIN_30),
        (-COS_30, -SIN_30),
        (0.0, -1.0),
        (COS_30, -SIN_30),
    ]
    .map(|(x, y)| format!("{},{}", px(centre.x + radius * x), px(centre.y + radius * y)))
    .join(" ")
}
