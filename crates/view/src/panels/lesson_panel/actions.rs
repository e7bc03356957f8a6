//! The actions of a lesson, in words for its reader.

use windtunnel_console::Change;
use windtunnel_engine::world::{Fault, Input};
use windtunnel_lesson::model::{ActionKind, LessonAction};

use crate::model::lesson::ActionText;
use crate::text::caption::input_sentence;

/// Describes a command or a fault in a step. The lesson's text or the caption says what else changes.
pub(super) fn describe_scripted(action: &LessonAction) -> Option<ActionText> {
    describe(action).filter(|text| !matches!(text, ActionText::Described(_)))
}

/// Describes an action to the reader; none for those they need not see.
pub(super) fn describe(action: &LessonAction) -> Option<ActionText> {
    Some(match &action.kind {
        ActionKind::Type { line, is_background: true } => ActionText::Typed(format!("{line} &")),
        ActionKind::Type { line, .. } => ActionText::Typed(line.clone()),
        ActionKind::Input(input) | ActionKind::Change(Change::Input(input)) => input_text(input),
        // The lesson's own text says what changes, or what it waits for.
        ActionKind::ChangeSettings { .. } | ActionKind::Await(_) | ActionKind::Fill(_) => {
            return None;
        }
        ActionKind::Change(Change::Leader { fault, stream, .. }) => {
            let at = vec![format!("the server that leads {stream}")];
            input_text(&Input::Fault(Fault { at, ..fault.clone() }))
        }
        ActionKind::Change(Change::Dark { cluster, .. }) => {
            ActionText::Fault(format!("All servers in {cluster} crash."))
        }
        ActionKind::Change(Change::AddApp(app)) => {
            ActionText::Described(format!("A {} is added.", app.kind))
        }
        ActionKind::Change(Change::MoveApp(moved)) => {
            ActionText::Described(format!("{} moves.", moved.app))
        }
        ActionKind::Change(Change::Link { a, b, .. }) => {
            ActionText::Described(format!("The link {a} – {b} changes."))
        }
    })
}

/// Describes an input.
fn input_text(input: &Input) -> ActionText {
    let text = input_sentence(input);
    match input {
        Input::Fault(_) => ActionText::Fault(text),
        _ => ActionText::Described(text),
    }
}
