//! The marks below tokens, and the sliding of all that moves with them.

use windtunnel_model::{LaneMark, MarkState, Sign, px};

use super::shape::{Shape, cross_path};
use super::signs::LANE_SIGNS;

/// The attribute with a shape's position as a CSS transform. The page makes it the shape's style, because not
/// every browser animates a change of the attribute `transform`.
pub const SLIDE_ATTRIBUTE: &str = "data-slide";

impl Shape {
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
