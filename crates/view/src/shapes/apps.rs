//! Applications on the stage, with their buttons and the progress of their work.

use crate::base::format::{px, rounded};
use crate::model::{AppPill, Point, UpState, WorkRing};

use super::icon::Icon;
use super::shape::{Shape, classes};

pub(super) fn app(app: &AppPill, focusable: impl Fn(Shape) -> Shape) -> Shape {
    let rect = app.rect;
    let state = match app.state {
        UpState::Up => "app up",
        UpState::Paused => "app paused",
        UpState::Down => "app down",
    };
    // The icon is centred before the name, if there is room.
    let room = app.name.at.x - rect.x;
    let x = rect.x + room / 2.0 - 7.0;
    let y = rect.y + rect.h / 2.0 - 8.0;
    let icon = Shape::path("app__icon", Icon::of_app(app.icon).path())
        .attr("transform", format!("translate({} {})", px(x), px(y)));
    let marks = [
        ("selected", app.selected),
        ("hot", app.highlighted),
        ("leads", app.leads),
        ("idle", app.is_off),
    ];
    Shape::entity(&app.entity, classes(state, &marks))
        .child(focusable(Shape::rect("app__pill", rect, 10.0)))
        .children((room > 20.0).then_some(icon))
        .child(Shape::label(&app.name))
        .children(app.does.as_ref().map(Shape::label))
        .children(app.work.iter().flat_map(ring))
        .children(app_button(app))
        .children(app.mark.as_ref().map(|mark| Shape::pill("wrong", mark)))
}

/// Draws the progress of the work on a message, around its number.
fn ring(work: &WorkRing) -> [Shape; 3] {
    let Point { x, y } = work.centre;
    let circle = |class: &'static str| {
        Shape::new("circle").attr("class", class).px_attr("cx", x).px_attr("cy", y).attr("r", "10")
    };
    let done = circle("work__done")
        .attr("stroke", work.tone.var())
        .attr("pathLength", "1")
        .attr("stroke-dasharray", format!("{} 1", rounded(work.fraction, 3)))
        .attr("transform", format!("rotate(-90 {} {})", px(x), px(y)));
    [circle("work"), done, Shape::label(&work.label)]
}

/// Draws the button of an application.
fn app_button(app: &AppPill) -> Option<Shape> {
    let button = app.button.as_ref()?;
    let rect = button.rect;
    let middle = rect.centre();
    // If there is no room for the word, there is an icon.
    let face = if rect.w >= 60.0 {
        Shape::new("text")
            .attr("aria-hidden", "true")
            .px_attr("x", middle.x)
            .px_attr("y", middle.y + 4.0)
            .attr("text-anchor", "middle")
            .attr("font-size", "11.5")
            .attr("font-weight", "650")
            .attr("class", "sans")
            .text(button.label.clone())
    } else {
        let place = format!("translate({} {})", px(middle.x - 8.0), px(middle.y - 8.0));
        Shape::path("press__icon", Icon::Send.path()).attr("transform", place)
    };
    let plate = Shape::rect("press__plate", rect, 8.0)
        .attr("role", "button")
        .attr("tabindex", "0")
        .attr("aria-label", button.a11y.clone())
        .attr("aria-disabled", (!button.enabled).to_string());
    let group = Shape::new("g").attr("class", classes("press", &[("off", !button.enabled)]));
    let group = group.attr("data-press", app.process.0.to_string());
    Some(group.child(plate.child(Shape::new("title").text(button.a11y.clone()))).child(face))
}
