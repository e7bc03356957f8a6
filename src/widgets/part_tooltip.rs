//! The tooltip that explains a part of a stage, in a figure and in a playground.

use leptos::ev::{KeyboardEvent, MouseEvent};
use leptos::prelude::*;
use web_sys::Element;
use windtunnel_console::{TextPart, split_commands};
use windtunnel_model::{Explanation, Point, Rect, px};

use super::translation::{phrase, phrase_with};

/// The distance between a part and its explanation, in pixels.
const GAP: f64 = 8.0;

/// Returns whether a key asks a playground's stage for a tooltip.
pub(crate) fn is_explain_key(event: &KeyboardEvent) -> bool {
    let is_shortcut = event.ctrl_key() || event.meta_key() || event.alt_key();
    event.key().eq_ignore_ascii_case("e") && !is_shortcut
}

/// The way in which the stage's coordinates fit into the picture's element: scaled, and centred.
#[derive(Clone, Copy)]
pub(crate) struct Fit {
    /// The element in the window.
    element: Rect,
    bounds: Rect,
}

impl Fit {
    pub(crate) fn new(element: &Element, bounds: Rect) -> Self {
        let it = element.get_bounding_client_rect();
        Self { element: Rect::new(it.left(), it.top(), it.width(), it.height()), bounds }
    }

    fn scale(self) -> f64 {
        (self.element.w / self.bounds.w).min(self.element.h / self.bounds.h)
    }

    /// Returns the point of the stage at which an event has happened.
    pub(crate) fn on_stage(self, event: &MouseEvent) -> Point {
        let [from, to] = [self.element.centre(), self.bounds.centre()];
        let x = to.x + (f64::from(event.client_x()) - from.x) / self.scale();
        let y = to.y + (f64::from(event.client_y()) - from.y) / self.scale();
        Point::new(x, y)
    }

    /// Returns a point of the stage in pixels from the element's upper left corner.
    fn in_element(self, point: Point) -> Point {
        let centre = self.bounds.centre();
        let x = self.element.w / 2.0 + (point.x - centre.x) * self.scale();
        let y = self.element.h / 2.0 + (point.y - centre.y) * self.scale();
        Point::new(x, y)
    }
}

/// Draws an explanation below its part, or above it where the picture ends.
pub(crate) fn tooltip(Explanation { rect, title, text }: Explanation, fit: Fit) -> impl IntoView {
    let top = fit.in_element(Point::new(rect.centre().x, rect.y));
    let bottom = fit.in_element(Point::new(rect.centre().x, rect.bottom()));
    let is_above = top.y > fit.element.h * 0.6;
    let y = if is_above { top.y - GAP } else { bottom.y + GAP };
    view! {
        <p
            class="part-tooltip"
            class:above=is_above
            role="tooltip"
            style=("--x", format!("{}px", px(top.x)))
            style:top=format!("{}px", px(y))
        >
            <b>{phrase(title)}</b>
            " "
            {phrase_with(text, |text| with_code(&text))}
        </p>
    }
}

/// Draws the text of a tooltip. It cannot be clicked, so a command is only code.
fn with_code(text: &str) -> AnyView {
    let draw = |part| match part {
        TextPart::Text(text) => text.to_owned().into_any(),
        TextPart::Code(code) | TextPart::Command(code) => {
            view! { <code translate="no">{code.to_owned()}</code> }.into_any()
        }
    };
    split_commands(text).into_iter().map(draw).collect_view().into_any()
}
