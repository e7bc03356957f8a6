//! Moving things: frames in flight, and arrivals that just happened.

use windtunnel_model::{
    Countdown, Motion, Packet, Point, Pulse, Rect, Symbol, TimerKind, TimerLook, px, rounded,
};
use windtunnel_query::Entity;

use super::shape::{Shape, classes};
use super::symbols::symbol_path;

/// Draws the moving layer.
pub fn motion(motion: &Motion) -> Vec<Shape> {
    let countdowns =
        Shape::new("g").key("countdowns").children(motion.countdowns.iter().map(countdown));
    let arrows = Shape::new("g").key("arrows").children(motion.packets.iter().flat_map(arrows));
    let pulses = motion.pulses.iter().map(pulse);
    [countdowns, arrows]
        .into_iter()
        .chain(pulses)
        .chain(motion.packets.iter().map(packet))
        .collect()
}

/// Draws the arrows along which a packet travels, in the packet's colour.
fn arrows(packet: &Packet) -> impl Iterator<Item = Shape> {
    packet.arrows.iter().map(|path| {
        Shape::group("used-arrow")
            .child(
                Shape::path("used-arrow__line", path.svg_data()).attr("stroke", packet.tone.var()),
            )
            .child(Shape::path("used-arrow__tip", path.tip()).attr("fill", packet.tone.var()))
    })
}

/// Draws a bar or a ring that shrinks or grows, and the time left.
fn countdown(running: &Countdown) -> Shape {
    let class = match running.kind {
        TimerKind::Expiry => "countdown expiry",
        TimerKind::AckWait => "countdown ack-wait",
        TimerKind::Refilled => "countdown ack-wait refilled",
        TimerKind::Window => "countdown window",
        TimerKind::Timeout => "countdown timeout",
        TimerKind::LateAck => "countdown timeout overdue",
        TimerKind::Overdue => "countdown ack-wait overdue",
        TimerKind::Work => "countdown work",
        TimerKind::Election => {
            let parts = ring(running, ["election-timer__whole", "election-timer__left"]);
            return Shape::group("election-timer").children(parts);
        }
    };
    let Countdown { bar, filled, look, .. } = *running;
    let parts = if look == TimerLook::Ring {
        ring(running, ["ring__whole", "ring__filled"])
    } else {
        let filled = Rect { w: bar.w * filled, ..bar };
        [Shape::rect("countdown__whole", bar, 1.5), Shape::rect("countdown__filled", filled, 1.5)]
    };
    let shape =
        Shape::group(class).children(parts).children(running.label.as_ref().map(Shape::label));
    if look == TimerLook::Bar || matches!(running.kind, TimerKind::Timeout | TimerKind::LateAck) {
        return shape;
    }
    // A message has a ring in each lane.
    shape.sliding(format!("{} {}", running.owner.id(), px(bar.y)), bar.x)
}

/// Draws a whole ring, and over it the part that is filled, clockwise from its top.
fn ring(running: &Countdown, [whole, part]: [&'static str; 2]) -> [Shape; 2] {
    let Countdown { bar: square, filled, .. } = *running;
    let centre = square.centre();
    let circle = |class: &'static str| Shape::circle(centre, square.w / 2.0).attr("class", class);
    let length = std::f64::consts::PI * square.w;
    let part = circle(part)
        .attr("stroke-dasharray", format!("{} {}", px(filled * length), px(length)))
        .attr("transform", format!("rotate(-90 {} {})", px(centre.x), px(centre.y)));
    [circle(whole), part]
}

fn pulse(pulse: &Pulse) -> Shape {
    let shape = match pulse.pill {
        Some(pill) => {
            Shape::rect("pulse", pill.grow(1.0 + 8.0 * pulse.age), 11.0 + 7.0 * pulse.age)
        }
        None => Shape::circle(pulse.at, pulse.radius + 14.0 * pulse.age).attr("class", "pulse"),
    };
    let shape = shape.key(format!("pulse {}", pulse.event.0));
    shape.attr("stroke", pulse.tone.var()).fraction_attr("opacity", (1.0 - pulse.age) * 0.8)
}

fn packet(packet: &Packet) -> Shape {
    let flags = [("held", packet.held), ("hot", packet.highlighted)];
    let group = Shape::entity(&Entity::Event(packet.sent), classes("packet", &flags));
    let tone = packet.tone.var();
    let tag = packet.tag.as_ref().map(|tag| {
        let plate = Shape::rect("tag", tag.rect, 5.0).attr("stroke", tone.clone());
        Shape::group("packet__tag").child(plate).child(Shape::label(&tag.label))
    });
    if let Some(chip) = &packet.chip {
        // One attribute moves it, so the browser need not lay out its text in every frame.
        let Rect { x, y, .. } = chip.rect;
        let shape = Shape::chip(&chip.moved(Point::new(-x, -y)));
        let shape = shape.attr("transform", format!("translate({} {})", px(x), px(y)));
        return group.child(shape).children(tag);
    }
    let [x, y] = [packet.at.x, packet.at.y].map(px);
    let size = if packet.highlighted { 7.5 } else { 6.0 };
    let (d, filled) = symbol_path(packet.class.shape(), size);
    let fill = if filled { tone.clone() } else { "none".to_owned() };
    let tail = tail(packet, size * 0.72)
        .map(|d| Shape::path("packet__tail", d).attr("fill", tone.clone()));
    // Only shapes with a direction are turned.
    let direction = match packet.class.shape() {
        Symbol::Triangle | Symbol::HollowTriangle => packet.heading,
        _ => Point::new(1.0, 0.0),
    };
    let [cos, sin, minus_sin] = [direction.x, direction.y, -direction.y].map(|it| rounded(it, 2));
    let transform = format!("matrix({cos} {sin} {minus_sin} {cos} {x} {y})");
    let glow = Shape::circle(Point::new(0.0, 0.0), size * 1.9).attr("opacity", "0.17");
    // As with a chip, one attribute moves all of it.
    let symbol = Shape::group("packet__symbol")
        .attr("transform", transform)
        .child(glow.attr("fill", tone.clone()))
        .child(Shape::path("packet__shape", d).attr("fill", fill).attr("stroke", tone));
    group.children(tail).child(symbol).children(tag)
}

/// Returns the outline of a packet's tail: as wide as the packet at its front, a point at its end.
fn tail(packet: &Packet, width: f64) -> Option<String> {
    let length = packet.trail.len() as f64;
    let path: Vec<Point> = std::iter::once(packet.at).chain(packet.trail.iter().copied()).collect();
    let mut right_edge = Vec::new();
    let mut left_edge = Vec::new();
    for (n, [a, b]) in path.array_windows().enumerate() {
        let dx = b.x - a.x;
        let dy = b.y - a.y;
        let distance = Point::new(dx, dy).length().max(0.01);
        let half_width = width * (1.0 - n as f64 / length);
        let side = Point::new(-dy / distance * half_width, dx / distance * half_width);
        right_edge.push(Point::new(a.x + side.x, a.y + side.y));
        left_edge.push(Point::new(a.x - side.x, a.y - side.y));
    }
    let end = packet.trail.last()?;
    let points = right_edge.iter().chain(std::iter::once(end)).chain(left_edge.iter().rev());
    let points: Vec<String> = points.map(|at| format!("{} {}", px(at.x), px(at.y))).collect();
    Some(format!("M{}z", points.join("L")))
}
