//! Consumers on the stage: a lane with its marks and its pointer, or a dot on the arrow to an app.

use windtunnel_model::{ConsumerLane, ConsumerMark, LaneMark, MarkLook, Point, Sign, px};

use super::shape::{Shape, classes};
use super::signs::LANE_SIGNS;
use super::tokens::token_mark;

/// The space between the words of a mark and the dots beside them.
const DOTS_GAP: f64 = 8.0;
/// The minimum length of a line of dots.
const MIN_DOTS_LENGTH: f64 = 36.0;

/// Draws a consumer. `focusable` makes a shape the part that takes the keyboard focus.
pub(crate) fn consumer(consumer: &ConsumerMark, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let flags = [
        ("selected", consumer.selected),
        ("hot", consumer.highlighted),
        ("paused", consumer.paused),
        ("leaderless", !consumer.has_leader),
    ];
    let group = Shape::entity(&consumer.entity, classes("consumer", &flags));
    match &consumer.lane {
        Some(lane) => group
            .child(focusable(Shape::rect("consumer__lane", lane.rect, 6.0)))
            .children(consumer.labels.iter().map(Shape::label))
            .child(Shape::group("consumer__marks").children(lane.marks.iter().map(mark)))
            .children(pointer(lane)),
        None => group
            .child(focusable(Shape::circle(consumer.at, 12.0).attr("class", "consumer__touch")))
            .child(Shape::circle(consumer.at, 3.5).attr("class", "consumer__dot")),
    }
}

fn mark(mark: &LaneMark) -> Shape {
    if mark.is_token {
        return token_mark(mark);
    }
    let style = mark.state.style();
    let plate = |class| Shape::rect(class, mark.rect, 5.0);
    let ground = match style.look {
        MarkLook::Empty => Some(plate("lane-mark--empty")),
        MarkLook::Outlined => Some(plate("lane-mark--outlined").attr("stroke", style.tone.var())),
        MarkLook::Filled => Some(plate("lane-mark--filled").attr("fill", style.tone.var())),
        MarkLook::Skipped => dots(mark),
    };
    let has_only_sign = mark.label.as_ref().is_some_and(|label| label.text == style.sign);
    let group =
        if has_only_sign { Shape::new("g").explained_by(LANE_SIGNS) } else { Shape::new("g") };
    group.children(ground).children(mark.label.as_ref().map(Shape::label))
}

/// Draws dots on both sides of the words of a wide mark.
fn dots(mark: &LaneMark) -> Option<Shape> {
    let words = mark.label.as_ref()?.rect().grow(DOTS_GAP);
    let length = words.x - mark.rect.x - DOTS_GAP;
    if length < MIN_DOTS_LENGTH {
        return None;
    }
    let [left, right, y, length] = [words.x, words.right(), mark.rect.centre().y, length].map(px);
    Some(Shape::path("lane-mark--skipped", format!("M{left} {y}h-{length}M{right} {y}h{length}")))
}

/// Draws the pointer at the left edge of the mark that is delivered next.
fn pointer(lane: &ConsumerLane) -> Option<Shape> {
    let mark = lane.pointer?;
    let top = Point::new(mark.x, mark.y - 1.0);
    let [x, y, h, middle] = [top.x, top.y, mark.h + 2.0, mark.centre().y].map(px);
    let d = format!("M{x} {y}v{h}M{x} {middle}v-4.5l6 4.5l-6 4.5z");
    let pointer = Shape::path("consumer__pointer", d).sign(Sign::Next);
    let slides = lane.marks.is_empty() || lane.marks.iter().any(|it| it.is_token);
    Some(if slides { pointer.sliding("pointer".to_owned(), mark.x) } else { pointer })
}
