//! Controls as static HTML. `boot.js` hands what the visitor does with them to the live control that has the
//! same `data-control`. Fields, sliders and file pickers are twins of the components in `src/controls`.

use maud::{Html, html};
use windtunnel_lesson::controls::{ControlKind, ControlState};
use windtunnel_model::controls::ControlsView;
use windtunnel_shapes::html::{button, control_class, heading, setting};

use crate::picture::drawing;

/// Draws the controls in their states.
pub(crate) fn list(view: &ControlsView) -> Html {
    html! {
        div .controls role="group" aria-label="Controls" {
            @for index in 0..view.states.len() { (one(view, index, false)) }
        }
    }
}

/// Draws the controls of a figure, where a hidden one keeps its room.
pub(crate) fn in_figure(view: &ControlsView) -> Html {
    html! {
        div .controls role="group" aria-label="Controls" {
            @for place in view.controls.figure_places() {
                div .figure__place { @for index in place { (one(view, index, true)) } }
            }
        }
    }
}

fn one(view: &ControlsView, index: usize, is_figure: bool) -> Html {
    let state = &view.states[index];
    let control = &view.controls.all[index];
    let id = format!("still-control-{index}");
    let label =
        html! { (control.label) @if let Some(name) = setting(control) { (drawing(&name)) } };
    let value = match state {
        ControlState::Value(value) => value,
        ControlState::Hidden | ControlState::Local | ControlState::Switch(_) => &control.start,
    };
    let content = match &control.kind {
        ControlKind::Show(_) => return html! {},
        ControlKind::Heading => return drawing(&heading(control)),
        ControlKind::Button | ControlKind::Switch(_) => {
            button(view, index).as_ref().map(drawing).unwrap_or_default()
        }
        // Browsers open a file picker only at once after a click, so this one cannot wait.
        ControlKind::File => html! { button type="button" .btn disabled { (label) } },
        ControlKind::Field => {
            html! {
                label for=(id) { (label) }
                form .control__row {
                    input type="text" id=(id) value=(value) autocomplete="off" autocapitalize="off" spellcheck="false";
                    @if !control.actions.is_empty() {
                        button type="submit" .btn aria-label={ "Apply: " (control.label) } { "Apply" }
                    }
                }
            }
        }
        ControlKind::Slider(steps) if !steps.has_quantities() => {
            let chosen = steps.position(value);
            html! {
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
            }
        }
        ControlKind::Slider(steps) => {
            let labels: Vec<&str> = steps.all().iter().map(|step| step.label.as_str()).collect();
            html! {
                label for=(id) { (label) }
                b aria-hidden="true" translate="no" { (steps.label(value)) }
                input type="range" id=(id) min="0" max=(labels.len() - 1) value=(steps.nearest(value))
                    autocomplete="off" aria-valuetext=(steps.label(value)) data-labels=(labels.join("|"));
            }
        }
    };
    let is_hidden = *state == ControlState::Hidden;
    html! {
        div class=(control_class(control, state, is_figure)) data-control=(index)
            hidden[is_hidden && !is_figure] { (content) }
    }
}
