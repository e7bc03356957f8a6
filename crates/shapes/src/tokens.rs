//! Chips, the marks and IDs below tokens, and the sliding of all that moves with them.

use windtunnel_model::{Chip, ChipLook, IdMark, IdState, LaneMark, MarkState, Point, Sign, px};

use super::icons::face;
use super::shape::{Shape, cross_path};
use super::signs::LANE_SIGNS;

/// The attribute with a shape's position as a CSS transform. The page makes it the shape's style, because not
/// every browser animates a change of the attribute `transform`.
pub const SLIDE_ATTRIBUTE: &str = "data-slide";

impl Shape {
    /// Creates a chip, with an opaque background that hides the arrow below it.
    pub(crate) fn chip(chip: &Chip) -> Self {
        let class = match chip.look {
            ChipLook::Pale => "chip",
            ChipLook::Solid => "chip solid",
            ChipLook::Dashed => "chip dashed",
        };
        let corner = 6.0_f64.min(chip.rect.w / 4.5);
        let plate = Self::rect("chip__plate", chip.rect, corner);
        Self::group(class)
            .child(Self::rect("chip__ground", chip.rect, corner))
            .child(plate.attr("fill", chip.tone.var()).attr("stroke", chip.tone.var()))
            .children(chip.face.as_ref().map(|it| face(it, chip.tone)))
            .children(chip.label.as_ref().map(Self::label))
    }

    /// Returns the shape in a group that slides when `x` changes. It keeps its own coordinates: the outer
    /// group moves by `x` gradually, and the inner one moves back at once.
    pub(crate) fn sliding(self, key: String, x: f64) -> Self {
        let back = Self::new("g").attr("transform", format!("translate({} 0)", px(-x)));
        Self::group("slides")
            .key(key)
            .attr("transform", format!("translate({} 0)", px(x)))
            .attr(SLIDE_ATTRIBUTE, format!("translateX({}px)", px(x)))
            .child(back.child(self))
    }
}

/// Draws the mark below a token: a dot, a cross, or the sign of its state. A ring is a timer.
pub(crate) fn token_mark(mark: &LaneMark) -> Shape {
    let centre = mark.rect.centre();
    let shape = match (mark.state, &mark.label) {
        (MarkState::Undelivered, _) => {
            let radius = (mark.rect.w / 7.0).clamp(2.0, 2.8);
            Shape::circle(centre, radius).attr("class", "token-mark__dot").sign(Sign::Waiting)
        }
        (MarkState::Missed, _) => {
            let size = (mark.rect.w / 2.0).floor().min(8.0);
            Shape::path("token-mark__cross", cross_path(centre, size)).sign(Sign::Missed)
        }
        (_, Some(label)) => Shape::label(label).explained_by(LANE_SIGNS),
        (_, None) => Shape::new("g"),
    };
    shape.sliding(format!("mark {}", mark.seqs.start()), mark.rect.x)
}

/// Draws a message ID. Its ring is a timer.
pub(crate) fn id_mark(mark: &IdMark) -> Shape {
    let words = mark.label.rect();
    let [left, right] = [words.x, words.right()].map(|x| Point::new(x, words.centre().y));
    let sign = match mark.state {
        IdState::Absent | IdState::Remembered => None,
        IdState::Recognised => Some(Shape::rect("id__recognised", mark.rect, mark.rect.h / 2.0)),
        IdState::Forgotten => Some(Shape::line("id__forgotten", left, right)),
    };
    let shape = Shape::group("id").children(sign).child(Shape::label(&mark.label));
    shape.sliding(format!("id {}", mark.seq), mark.rect.x)
}
