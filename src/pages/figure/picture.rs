//! The stage of a figure: an image that always shows the whole world, with nothing to select or to zoom. It
//! explains the part that the reader points at, taps, or reaches with the arrow keys.

use leptos::ev::{KeyboardEvent, MouseEvent, PointerEvent};
use leptos::html::Div;
use leptos::prelude::*;
use leptos::svg::Svg;
use leptos_use_resize_observer::use_resize_observer;
use web_sys::Element;
use windtunnel_console::{TextPart, split_commands};
use windtunnel_model::{Explanation, LayoutHints, Point, Rect, px};
use windtunnel_panels::explain::Pointer;
use windtunnel_player::PlayerCommand;
use windtunnel_shapes::{asked_part, background, motion, topology, view_box};

use crate::state::announcer::AnnouncementPart;
use crate::state::handle::PlayerHandle;
use crate::widgets::svg::Drawing;
use crate::widgets::translation::{phrase, phrase_with};

/// The distance between a part and its explanation, in pixels.
const GAP: f64 = 8.0;

/// The picture. Its `height` is what the world needs, and it is laid out for the room that it really gets.
#[component]
pub(super) fn Picture() -> impl IntoView {
    let player = expect_context::<PlayerHandle>();
    let picture = Memo::new(move |_| player.model.read().stage.clone());
    let stage = NodeRef::<Div>::new();
    let svg = NodeRef::<Svg>::new();
    let measure = move || {
        let (Some(stage), Some(svg)) = (stage.get_untracked(), svg.get_untracked()) else { return };
        let width = f64::from(stage.client_width());
        if width < 1.0 {
            return;
        }
        // Not through a signal, because the room that is measured next depends on it.
        let needed = player.with_own_player(|own| own.figure_height(width));
        let _ = svg.set_attribute("height", &needed.to_string());
        let height = f64::from(stage.client_height());
        player.dispatch(PlayerCommand::SetHints(LayoutHints {
            width,
            height,
            diagram_width: 0.0,
            is_figure: true,
            ..LayoutHints::default()
        }));
    };
    Effect::new(move || {
        player.opened.track();
        stage.track();
        untrack(measure);
    });
    // Changing the layout inside the observer could make it loop.
    use_resize_observer(stage, move |_, _| request_animation_frame(measure));
    let explanation = Memo::new(move |_| player.model.read().explanation.clone());
    let fit = move || Some(Fit::new(&*svg.get_untracked()?, picture.read_untracked().bounds));
    let ask = move |pointer| player.dispatch(PlayerCommand::Ask(pointer));
    let ask_at = move |event: &MouseEvent| {
        if let Some(fit) = fit() {
            ask(Pointer::At(fit.on_stage(event)));
        }
    };
    // A finger asks by a tap, so that it can still scroll the page.
    let on_move = move |event: PointerEvent| {
        if event.pointer_type() != "touch" {
            ask_at(&event);
        }
    };
    let on_leave = move |event: PointerEvent| {
        if event.pointer_type() != "touch" {
            ask(Pointer::Away);
        }
    };
    let on_key = move |event: KeyboardEvent| {
        let Some(pointer) = pointer_for(&event.key()) else { return };
        event.prevent_default();
        ask(pointer);
        let spoken = explanation
            .get_untracked()
            .map(|it| format!("{}. {}", it.title, it.text.replace('`', "")));
        player.announcer.say(AnnouncementPart::Caption, &spoken.unwrap_or_default());
    };
    view! {
        <div
            class="figure__stage"
            id="stage"
            // Orca passes the arrow keys on to a toolbar, but not to an application in a frame.
            role="toolbar"
            aria-roledescription="picture"
            aria-label="The arrow keys explain each part"
            tabindex="0"
            node_ref=stage
            on:pointermove=on_move
            on:pointerleave=on_leave
            on:click=move |event| ask_at(&event)
            on:keydown=on_key
            on:blur=move |_| ask(Pointer::Away)
        >
            <svg
                class="figure__picture"
                node_ref=svg
                role="img"
                translate="no"
                aria-label=move || picture.read().summary.clone()
                viewBox=move || view_box(picture.read().bounds)
            >
                <g aria-hidden="true">
                    <Drawing shapes=background/>
                    <Drawing shapes=move || topology(&picture.read(), "", "")/>
                    <Drawing class="motion" shapes=move || player.motion.with(motion)/>
                    <Drawing shapes=move || Vec::from_iter(explanation.read().as_ref().map(asked_part))/>
                </g>
            </svg>
            <p class="figure__hint" aria-hidden="true">"The arrow keys explain each part"</p>
            {move || Some(tooltip(explanation.get()?, fit()?))}
        </div>
    }
    .into_any()
}

fn pointer_for(key: &str) -> Option<Pointer> {
    Some(match key {
        "ArrowRight" => Pointer::Next,
        "ArrowLeft" => Pointer::Previous,
        "ArrowUp" => Pointer::Up,
        "ArrowDown" => Pointer::Down,
        "Escape" => Pointer::Away,
        _ => return None,
    })
}

/// The way in which the stage's coordinates fit into the picture's element: scaled, and centred.
#[derive(Clone, Copy)]
struct Fit {
    /// The element in the window.
    element: Rect,
    bounds: Rect,
}

impl Fit {
    fn new(element: &Element, bounds: Rect) -> Self {
        let it = element.get_bounding_client_rect();
        Self { element: Rect::new(it.left(), it.top(), it.width(), it.height()), bounds }
    }

    fn scale(self) -> f64 {
        (self.element.w / self.bounds.w).min(self.element.h / self.bounds.h)
    }

    /// Returns the point of the stage at which an event has happened.
    fn on_stage(self, event: &MouseEvent) -> Point {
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
fn tooltip(Explanation { rect, title, text }: Explanation, fit: Fit) -> impl IntoView {
    let top = fit.in_element(Point::new(rect.centre().x, rect.y));
    let bottom = fit.in_element(Point::new(rect.centre().x, rect.bottom()));
    let is_above = top.y > fit.element.h * 0.6;
    let y = if is_above { top.y - GAP } else { bottom.y + GAP };
    view! {
        <p
            class="figure__tooltip"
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

/// Draws the text of a tooltip. A figure has no console, so a command is only code.
fn with_code(text: &str) -> AnyView {
    let draw = |part| match part {
        TextPart::Text(text) => text.to_owned().into_any(),
        TextPart::Code(code) | TextPart::Command(code) => {
            view! { <code translate="no">{code.to_owned()}</code> }.into_any()
        }
    };
    split_commands(text).into_iter().map(draw).collect_view().into_any()
}
