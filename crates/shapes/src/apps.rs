//! Applications on the stage, with their buttons and their tasks, values or chunks.

use windtunnel_engine::kernel::ProcState;
use windtunnel_model::{AppPill, Icon};

use super::icons::icon_at;
use super::shape::{Shape, classes};

/// The width and height of an app's icon, and of that on its button, in pixels.
const APP_ICON_SIZE: f64 = 20.0;
const ICON_SIZE: f64 = 16.0;

/// Draws the card of an application. `focusable` makes a shape the part that takes the keyboard focus.
pub(crate) fn app(app: &AppPill, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let rect = app.rect;
    let state = match app.state {
        ProcState::Up => "app up",
        ProcState::Paused => "app paused",
        ProcState::Down => "app down",
    };
    let icon =
        app.icon_at.map(|at| icon_at("app__icon", app.icon, at, APP_ICON_SIZE.min(rect.h - 8.0)));
    let flags = [
        ("selected", app.selected),
        ("hot", app.highlighted),
        ("leads", app.leads),
        ("idle", app.is_off),
        ("cut-off", app.is_cut_off),
    ];
    let card = Shape::entity(&app.entity, classes(state, &flags))
        .child(focusable(Shape::rect("app__pill", rect, 10.0)))
        .children(icon)
        .child(Shape::label(&app.name))
        .children(app.activity.iter().chain(&app.words).map(Shape::label))
        .children(app.chips.iter().chain(&app.held).map(Shape::chip))
        .children(app_button(app))
        .children(app.mark.as_ref().map(|mark| Shape::pill("wrong", mark)));
    if app.slides { card.sliding(format!("sliding {}", app.entity.id()), rect.x) } else { card }
}

/// Draws the button of an application.
fn app_button(app: &AppPill) -> Option<Shape> {
    let button = app.button.as_ref()?;
    let rect = button.rect;
    let icon_shape = icon_at("press__icon", Icon::Send, rect.centre(), ICON_SIZE);
    let plate = Shape::rect("press__plate", rect, 8.0)
        .button(&button.a11y)
        .attr("aria-disabled", (!button.enabled).to_string());
    let group = Shape::new("g").attr("class", classes("press", &[("off", !button.enabled)]));
    let group = group.attr("data-press", app.process.0.to_string());
    Some(group.child(plate.title(&button.a11y)).child(icon_shape))
}
