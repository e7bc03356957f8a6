//! The texts in which the parts of a lesson name things, such as streams, apps and keys. The checks for
//! authors search these texts for names.

use serde::Serialize;
use serde_json::Value;
use windtunnel_console::WorldChange;

use crate::format::condition::Query;
use crate::format::controls::ControlAction;
use crate::format::model::{ActionKind, LessonAction, LessonStep, Part};
use crate::format::prose::{self, StyledText};

/// Returns the texts of a step: its title, its prose, hints and misses, its conditions and actions, and the
/// names in its `show` block.
pub(crate) fn in_step(step: &LessonStep) -> Vec<String> {
    let mut texts = vec![step.title.clone()];
    for part in step.items.iter().map(|item| &item.part) {
        texts.extend(shown_prose(part).into_iter().map(prose::plain));
        texts.extend(part.conditions().iter().map(|condition| condition.text.clone()));
        texts.extend(part.actions().flat_map(in_action));
        if let Part::Goal(goal) = part {
            texts.extend(goal.hint.as_deref().map(prose::plain));
        }
        for miss in part.misses() {
            texts.push(prose::plain(&miss.reason));
            texts.extend(miss.when.iter().map(|condition| condition.text.clone()));
        }
    }
    for query in &step.show.events {
        if let Query::Event { words, .. } = query {
            texts.extend_from_slice(words);
        }
    }
    if let Some(shown) = &step.show.streams {
        texts.extend_from_slice(shown.names());
    }
    texts
}

/// Returns the text that a part shows at first; a hint is shown only on request.
pub(crate) fn shown_prose(part: &Part) -> Vec<&[StyledText]> {
    match part {
        Part::Prose(block) => block.texts(),
        Part::Ask(ask) => {
            let choices = ask.choices.iter().map(|choice| choice.label.as_slice());
            std::iter::once(ask.question.as_slice()).chain(choices).collect()
        }
        Part::Goal(goal) => vec![&goal.task],
        Part::Do(_)
        | Part::Until(_)
        | Part::Check(_)
        | Part::Code(_)
        | Part::Controls(_)
        | Part::Captions(_)
        | Part::Chart(_)
        | Part::Status(_) => Vec::new(),
    }
}

/// Returns the texts of an action: its command or condition, or else the names and values in it.
pub(crate) fn in_action(action: &LessonAction) -> Vec<String> {
    match &action.kind {
        ActionKind::Type { line, .. } => vec![line.clone()],
        ActionKind::Fill(action) => match &**action {
            ControlAction::Command { template, .. } => {
                template.fill(template.placeholders()).into_iter().collect()
            }
            ControlAction::Until(condition) => vec![condition.text.clone()],
        },
        ActionKind::Input(input) => in_data(input),
        ActionKind::ChangeSettings { app, settings } => in_data(&(app, settings)),
        ActionKind::Await(condition) => vec![condition.text.clone()],
        ActionKind::Change(change) => match change {
            WorldChange::Input(input) => in_data(input),
            WorldChange::Leader { cluster, domain, stream, .. } => {
                in_data(&(cluster, domain, stream))
            }
            WorldChange::Dark { cluster, .. } => vec![cluster.clone()],
            WorldChange::AddApp(app) => {
                in_data(&(&app.name, &app.cluster, &app.stream, &app.settings))
            }
            WorldChange::MoveApp(moved) => vec![moved.app.clone()],
            WorldChange::Link { a, b, .. } => vec![a.clone(), b.clone()],
        },
    }
}

/// Returns the strings and numbers in data such as an input or a topology, without the names of its fields.
pub(crate) fn in_data(data: &impl Serialize) -> Vec<String> {
    let mut texts = Vec::new();
    let mut unvisited = vec![serde_json::to_value(data).unwrap_or_default()];
    while let Some(value) = unvisited.pop() {
        match value {
            Value::String(text) => texts.push(text),
            Value::Number(number) => texts.push(number.to_string()),
            Value::Array(values) => unvisited.extend(values),
            Value::Object(fields) => unvisited.extend(fields.into_values()),
            Value::Null | Value::Bool(_) => {}
        }
    }
    texts
}
