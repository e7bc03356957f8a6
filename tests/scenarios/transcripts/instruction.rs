//! A reader who follows the instruction above a figure, whatever they have pressed before. The instructions
//! and their answers are in `instructions.txt`.

use std::sync::Arc;

use windtunnel_lesson::controls::{ControlKind, ControlState};
use windtunnel_model::controls::ControlsView;

use super::script::Script;

const INSTRUCTIONS: &str = include_str!("instructions.txt");

/// The time for which a figure may recover from earlier presses. A mirror can take a minute to reconnect.
const RECOVERY: &str = "> watch (90 s)";

/// Returns the lines of a figure's instruction.
fn lines_for(name: &str) -> impl Iterator<Item = &'static str> {
    let (_, rest) = INSTRUCTIONS.split_once(&format!("== {name}\n")).expect(name);
    rest.lines().take_while(|line| !line.starts_with("== "))
}

pub(super) fn controls_of(script: &mut Script) -> Arc<ControlsView> {
    script.player().view_model().controls.unwrap()
}

/// Puts the switches and sliders back as they were at the `start`, as a reader can see how to do.
pub(super) fn undo_settings(script: &mut Script, name: &str, start: &ControlsView) {
    script.add("> watch (10 s)");
    for (name, value) in &start.choices {
        script.add(&format!("> choose {name}={value}"));
    }
    for (index, control) in start.shown() {
        let label = &control.label;
        let now = &controls_of(script).states[index];
        match &start.states[index] {
            state if state == now || *now == ControlState::Hidden => {}
            ControlState::Switch(_) => script.add(&format!("> use {label} (10 s)")),
            ControlState::Value(value) if let ControlKind::Slider(steps) = &control.kind => {
                let step = &steps.all()[steps.position(value).unwrap()].value;
                script.add(&format!("> use {label} with {}={step} (10 s)", control.name));
            }
            _ => {}
        }
    }
    for label in lines_for(name).filter_map(|line| line.strip_prefix("undo ")) {
        if controls_of(script).shown().any(|(_, control)| control.label == label) {
            script.add(&format!("> use {label}"));
        }
    }
    script.add(RECOVERY);
}

/// Follows a figure's instruction as far as its buttons are shown. Returns the first step that could not be
/// taken or answer that did not come, if there is one.
pub(super) fn follow(script: &mut Script, name: &str) -> Option<&'static str> {
    let mut missing = None;
    let mut said_from = script.text.len();
    for line in lines_for(name) {
        if let Some(action) = line.strip_prefix("> use ") {
            said_from = script.text.len();
            let view = controls_of(script);
            let label = action.split(" with ").next().unwrap().split(" (").next().unwrap();
            match view.shown().find(|(index, it)| it.label_in(&view.states[*index]) == label) {
                Some((_, control)) => script.add(&line.replacen(label, &control.label, 1)),
                None => missing = missing.or(Some(line)),
            }
        } else if line.starts_with("> choose ") {
            script.add(line);
        } else if let Some(answer) = line.strip_prefix("  ") {
            let caption = script.player().view_model().caption.text();
            if !script.text[said_from..].contains(answer) && !caption.contains(answer) {
                missing = missing.or(Some(line));
            }
        }
    }
    missing
}
