//! Controls as static HTML, with the classes of the live ones in `src/controls`. `boot.js` hands what the
//! visitor does with them to the live control that has the same `data-control`.

use maud::{Markup, html};
use windtunnel_lesson::controls::{ControlKind, ControlState};
use windtunnel_model::controls::ControlsView;

/// Draws the controls in their states.
pub(crate) fn list(view: &ControlsView) -> Markup {
    html! {
        div .controls role="group" aria-label="Controls" {
            @for index in 0..view.states.len() { (one(view, index, false)) }
        }
    }
}

/// Draws the controls of a figure, where a hidden one keeps its room.
pub(crate) fn in_figure(view: &ControlsView) -> Markup {
    html! {
        div .controls role="group" aria-label="Controls" {
            @for place in view.controls.figure_places() {
                div .figure__place { @for index in place { (one(view, index, true)) } }
            }
        }
    }
}

fn one(view: &ControlsView, index: usize, is_figure: bool) -> Markup {
    let state = &view.states[index];
    let control = &view.controls.all[index];
    let is_first_button = view.first_button() == Some(index);
    let id = format!("still-control-{index}");
    let label = html! {
        (control.label)
        @if let Some(name) = &control.setting { " " code .control__setting translate="no" { (name) } }
    };
    let value = match state {
        ControlState::Value(value) => value,
        ControlState::Hidden | ControlState::Local | ControlState::Switch(_) => &control.start,
    };
    let (class, content) = match &control.kind {
        ControlKind::Show(_) => return html! {},
        ControlKind::Heading => return html! { h3 .controls__heading { (label) } },
        ControlKind::Switch(switch) if switch.label_when_on.is_none() => {
            let is_on = *state == ControlState::Switch(true);
            let input = html! { input type="checkbox" role="switch" checked[is_on]; };
            ("control--button", html! { label .check { (input) (label) } })
        }
        ControlKind::Switch(switch) => {
            let is_on = *state == ControlState::Switch(true);
            let label_when_on = switch.label_when_on.as_deref().unwrap_or_default();
            let other_label = if is_on { &control.label } else { label_when_on };
            let button = html! {
                button type="button" .btn.on[is_on].pri[is_first_button] data-other-label=(other_label) {
                    @if is_on { (label_when_on) } @else { (label) }
                }
            };
            ("control--button", button)
        }
        ControlKind::Button => (
            "control--button",
            html! { button type="button" .btn.pri[is_first_button] { (label) } },
        ),
        // Browsers open a file picker only at once after a click, so this one cannot wait.
        ControlKind::File => {
            ("control--file", html! { button type="button" .btn disabled { (label) } })
        }
        ControlKind::Field => {
            let field = html! {
                label for=(id) { (label) }
                form .control__row {
                    input type="text" id=(id) value=(value) autocomplete="off" autocapitalize="off" spellcheck="false";
                    @if !control.actions.is_empty() {
                        button type="submit" .btn aria-label={ "Apply: " (control.label) } { "Apply" }
                    }
                }
            };
            ("control--field", field)
        }
        ControlKind::Slider(steps) if !steps.has_quantities() => {
            let chosen = steps.position(value);
            let choices = html! {
                span .control__label id=(id) { (label) }
                div .control__choices role="radiogroup" aria-labelledby=(id) {
                    @for (position, step) in steps.all().iter().enumerate() {
                        label {
                            input type="radio" name=(id) value=(position) checked[chosen == Some(position)]
                                autocomplete="off";
                            (step.label)
                        }
                    }
                }
            };
            ("control--choice", choices)
        }
        ControlKind::Slider(steps) => {
            let labels: Vec<&str> = steps.all().iter().map(|step| step.label.as_str()).collect();
            let slider = html! {
                label for=(id) { (label) }
                b aria-hidden="true" translate="no" { (steps.label(value)) }
                input type="range" id=(id) min="0" max=(labels.len() - 1) value=(steps.nearest(value))
                    autocomplete="off" aria-valuetext=(steps.label(value)) data-labels=(labels.join("|"));
            };
            ("control--slider", slider)
        }
    };
    let is_hidden = *state == ControlState::Hidden;
    html! {
        div .control.(class).main[control.is_main]."control--wide"[control.is_wide]
            .absent[is_hidden && is_figure] data-control=(index) hidden[is_hidden && !is_figure] { (content) }
    }
}
