//! The sequence diagram: lanes, arrows between them, and marks on them.

use std::ops::Range;

use windtunnel_model::{Arrow, ArrowState, Diagram, Lane, Mark, MarkKind, Point, Rect, Tone, px};
use windtunnel_query::Entity;

use super::shape::{Shape, classes, cross_path};

/// Draws the whole diagram, lowest layer first.
pub fn diagram(picture: &Diagram) -> Vec<Shape> {
    let x = picture.cursor_x;
    let h = picture.view.h;
    let idle_gaps = picture.idle_gaps.iter().map(|idle_gap| {
        // Inset by a pixel, so that adjacent gaps do not merge.
        let rect = Rect::new(idle_gap.x + 1.0, 0.0, idle_gap.w - 2.0, h);
        Shape::group("diagram__idle")
            .child(Shape::rect("diagram__squeeze", rect, 0.0))
            .children(idle_gap.label.as_ref().map(Shape::label))
    });
    let future = Rect::new(x, 0.0, picture.view.w - x, h);
    let cursor = [
        Shape::rect("diagram__future", future, 0.0),
        Shape::line("diagram__cursor", Point::new(x, 0.0), Point::new(x, h)),
        Shape::path("diagram__handle", format!("M{} 0h10l-5 7z", px(x - 5.0))),
    ];
    let labels = picture
        .arrows
        .iter()
        .map(|arrow| (&arrow.label, arrow.future))
        .chain(picture.marks.iter().map(|mark| (&mark.label, mark.future)))
        .filter_map(|(label, future)| Some((label.as_ref()?, future)))
        .map(|(label, future)| {
            let text = Shape::label(label);
            if future { text.attr("opacity", "0.5") } else { text }
        });
    let layers = [
        ("squeezes", idle_gaps.collect::<Vec<_>>()),
        ("lanes", picture.lanes.iter().map(|l| lane(picture, l)).collect()),
        ("arrows", picture.arrows.iter().map(arrow).collect()),
        ("marks", picture.marks.iter().map(mark).collect()),
        ("ticks", picture.ticks.iter().map(Shape::label).collect()),
        ("now", cursor.into()),
        ("words", labels.collect()),
    ];
    layers.into_iter().map(|(key, shapes)| Shape::new("g").key(key).children(shapes)).collect()
}

fn lane(picture: &Diagram, lane: &Lane) -> Shape {
    let y = lane.y;
    let a = Point::new(picture.lanes_x, y);
    let b = Point::new(picture.view.w, y);
    let down = lane.down.iter().map(|Range { start: from, end: to }| {
        Shape::rect("diagram__down", Rect::new(*from, y - 3.0, to - from, 6.0), 0.0)
    });
    Shape::entity(&lane.entity, classes("diagram__lane", &[("hot", lane.highlighted)]))
        .child(Shape::line("diagram__axis", a, b))
        .children(down)
        .child(Shape::label(&lane.name))
}

fn arrow(arrow: &Arrow) -> Shape {
    let tone = arrow.class.token().var();
    let flags = [("hot", arrow.highlighted), ("future", arrow.future)];
    let line = |a, b| {
        Shape::entity(&Entity::Event(arrow.sent), classes("diagram__arrow", &flags))
            .child(Shape::line("diagram__hit", a, b))
            .child(Shape::line("diagram__way", a, b).attr("stroke", tone.clone()))
    };
    let cross = |at| Shape::path("diagram__cross", cross_path(at, 6.0));
    let Arrow { a, b, .. } = *arrow;
    if arrow.is_tick() {
        let tick = line(Point::new(a.x, a.y - 5.0), Point::new(a.x, a.y + 5.0));
        return tick.children((arrow.state == ArrowState::Dropped).then(|| cross(a)));
    }
    let end = match arrow.state {
        ArrowState::Arrived => {
            Shape::circle(b, 2.6).attr("class", "diagram__end").attr("stroke", tone.clone())
        }
        ArrowState::InFlight => Shape::circle(b, 3.4).attr("fill", tone.clone()),
        ArrowState::Dropped => cross(b),
        ArrowState::Held => {
            Shape::path("diagram__cross", format!("M{} {}v8", px(b.x), px(b.y - 4.0)))
        }
    };
    line(a, b).child(Shape::circle(a, 2.4).attr("fill", tone)).child(end)
}

fn mark(mark: &Mark) -> Shape {
    let Point { x, y } = mark.at;
    let tone = mark.kind.tone().var();
    let (d, filled) = match mark.kind {
        MarkKind::Input => (format!("M{} {}v-11l7 3-7 3", px(x), px(y)), true),
        MarkKind::Stored => (format!("M{} {}h6v6h-6z", px(x - 3.0), px(y - 3.0)), true),
        MarkKind::Committed => (format!("M{} {}l2.5 3 5-6.5", px(x - 4.0), px(y)), false),
        MarkKind::Elected => (format!("M{} {}l2-6 3 3 3-3 2 6z", px(x - 5.0), px(y - 2.0)), true),
        MarkKind::Election => {
            (format!("M{} {}a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0 -7 0", px(x - 3.5), px(y)), false)
        }
        MarkKind::Refused | MarkKind::Fault => (cross_path(mark.at, 7.0), false),
        MarkKind::Done | MarkKind::Healed => {
            (format!("M{} {}a3 3 0 1 0 6 0a3 3 0 1 0 -6 0", px(x - 3.0), px(y)), false)
        }
        MarkKind::Stream => (format!("M{} {}v10", px(x), px(y - 5.0)), false),
    };
    let fill = if filled { tone.clone() } else { Tone::Panel2.var() };
    let flags = [("hot", mark.highlighted), ("future", mark.future)];
    let sign = Shape::path("diagram__sign", d).attr("stroke", tone).attr("fill", fill);
    Shape::entity(&Entity::Event(mark.event), classes("diagram__mark", &flags))
        .title(&mark.a11y)
        .child(Shape::circle(mark.at, 9.0).attr("class", "diagram__touch"))
        .child(sign)
}
