//! The controls that are only pressed, and the parts that all controls share.
//!
//! Fields, sliders and file pickers hold a draft while the user works with them, so the page has components
//! for those, and `crates/site` has their twins. `tests/e2e/stills.test.mjs` compares the two.

use windtunnel_lesson::controls::{Control, ControlKind, ControlState};
use windtunnel_model::controls::ControlsView;

use super::{element, span};
use crate::shape::{Shape, classes};

/// Returns the class of the element around a control. In a figure, a hidden control keeps its room.
pub fn control_class(control: &Control, state: &ControlState, is_figure: bool) -> String {
    let base = match &control.kind {
        ControlKind::File => "control control--file",
        ControlKind::Field => "control control--field",
        ControlKind::Slider(steps) if steps.has_quantities() => "control control--slider",
        ControlKind::Slider(_) => "control control--choice",
        ControlKind::Heading
        | ControlKind::Button
        | ControlKind::Switch(_)
        | ControlKind::Show(_) => "control control--button",
    };
    let flags = [
        ("main", control.is_main),
        ("control--wide", control.is_wide),
        ("absent", is_figure && *state == ControlState::Hidden),
    ];
    classes(base, &flags)
}

/// Draws a heading between controls.
pub fn heading(control: &Control) -> Shape {
    element("h3", "controls__heading").text(&control.label)
}

/// Draws the button or switch with this index. A switch is a button that says what it will do if it has two
/// labels, and else a checkbox. Returns `None` if the view has no control with this index.
pub fn button(view: &ControlsView, index: usize) -> Option<Shape> {
    let control = view.controls.all.get(index)?;
    let is_on = view.states.get(index) == Some(&ControlState::Switch(true));
    let class = classes("btn", &[("pri", view.first_button() == Some(index)), ("on", is_on)]);
    // A button that is `disabled` would lose the focus.
    let busy = view.busy.contains(&index).then_some("true");
    let button =
        element("button", class).attr("type", "button").optional_attr("aria-disabled", busy);
    let Some(switch) = control.kind.switch() else {
        return Some(labelled(button, &control.label, control));
    };
    let Some(label_when_on) = &switch.label_when_on else {
        let checkbox = Shape::new("input")
            .attr("type", "checkbox")
            .attr("role", "switch")
            .optional_attr("aria-disabled", busy)
            .optional_attr("checked", is_on.then_some(""));
        return Some(labelled(element("label", "check").child(checkbox), &control.label, control));
    };
    let (action, label, other_label) = if is_on {
        ("switch-off", label_when_on, &control.label)
    } else {
        ("switch-on", &control.label, label_when_on)
    };
    let button = button.attr("data-action", action).attr("data-other-label", other_label.clone());
    Some(labelled(button, label, control))
}

fn labelled(shape: Shape, label: &str, control: &Control) -> Shape {
    shape.child(span(label).key(label)).children(setting(control))
}

/// Draws the name that NATS has for the setting of a control, if it has one.
pub fn setting(control: &Control) -> Option<Shape> {
    let name = control.setting.as_ref()?;
    // With a plain space, Orca spoke the label and this name as one word.
    Some(
        element("code", "control__setting").attr("translate", "no").text(format!("\u{2005}{name}")),
    )
}
