//! The actions of a lesson, in words for its reader.

use windtunnel_captions::input_sentence;
use windtunnel_console::{Parsed, WorldChange, for_copying, parse};
use windtunnel_engine::world::{Fault, Input, Role, World};
use windtunnel_lesson::model::{ActionKind, LessonAction};
use windtunnel_lesson::{Part, Playthrough};
use windtunnel_model::lesson::{ActionText, NextCommands, NextStep};

/// Describes a command or a fault in a step. The lesson's text or the caption says what else changes.
pub(super) fn describe_scripted(action: &LessonAction) -> Option<ActionText> {
    describe(action).filter(|text| !matches!(text, ActionText::Described(_)))
}

/// Describes an action to the reader; none for those they need not see.
pub(super) fn describe(action: &LessonAction) -> Option<ActionText> {
    Some(match &action.kind {
        ActionKind::Type { line, is_background } => {
            ActionText::Typed(for_copying(line) + if *is_background { " &" } else { "" })
        }
        ActionKind::Input(input) | ActionKind::Change(WorldChange::Input(input)) => {
            input_text(input)
        }
        // The lesson's own text says what changes, or what it waits for.
        ActionKind::ChangeSettings { .. } | ActionKind::Await(_) | ActionKind::Fill(_) => {
            return None;
        }
        ActionKind::Change(WorldChange::Leader { fault, stream, .. }) => {
            let at = vec![format!("the server that leads {stream}")];
            input_text(&Input::Fault(Fault { at, ..fault.clone() }))
        }
        ActionKind::Change(WorldChange::Dark { cluster, .. }) => {
            ActionText::Fault(format!("All servers in {cluster} crash."))
        }
        ActionKind::Change(WorldChange::AddApp(app)) => {
            ActionText::Described(format!("A {} is added.", app.kind))
        }
        ActionKind::Change(WorldChange::MoveApp(moved)) => {
            ActionText::Described(format!("{} moves.", moved.app))
        }
        ActionKind::Change(WorldChange::Link { a, b, .. }) => {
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

/// Returns the commands of an operator that the lesson runs between its present wait and its next one.
pub(super) fn next_commands(
    play: &Playthrough,
    next: NextStep,
    world: &World,
) -> Option<NextCommands> {
    let steps = &play.lesson().steps;
    let (step, open_item) = match next {
        NextStep::Next => (steps.get(play.step() + 1)?, None),
        NextStep::Choose | NextStep::Do => (steps.get(play.step())?, Some(play.place().item)),
        NextStep::Engine | NextStep::End => return None,
    };
    let mut lines = Vec::new();
    for (index, item) in step.items.iter().enumerate().skip(open_item.unwrap_or(0)) {
        let is_open = open_item == Some(index);
        let actions = match &item.part {
            Part::Ask(_) | Part::Goal(_) if !is_open => break,
            // The solution of a task with tests is for the learner to find.
            Part::Goal(goal) if !goal.is_tested() => &goal.actions,
            Part::Do(actions) => actions,
            _ => continue,
        };
        lines.extend(actions.iter().filter_map(|action| operator_command(action, world)));
    }
    if lines.is_empty() {
        return None;
    }
    Some(NextCommands { title: step.title.clone(), lines })
}

/// Returns the line of an action if it is a `nats` command at a console. Apps make calls instead, and the
/// other commands belong to the simulator. A room cannot read JSON, so a line with it is left out.
fn operator_command(action: &LessonAction, world: &World) -> Option<String> {
    let ActionKind::Type { line, .. } = &action.kind else { return None };
    if line.contains(r#"{""#) {
        return None;
    }
    let Ok(Parsed::Run(invocation)) = parse(line) else { return None };
    let is_console = |name: &str| {
        let spec = world.process(name).and_then(|app| world.client_spec(app));
        spec.is_some_and(|spec| spec.role == Role::Console)
    };
    let mut words = line.split_whitespace().skip(usize::from(invocation.client.is_some()));
    if words.next() != Some("nats") || !invocation.client.as_deref().is_none_or(is_console) {
        return None;
    }
    Some(line.clone())
}
