//! Fills the values of controls, and the answers to queries, into the commands of a control.

use windtunnel_engine::world::World;

use super::PressError;
use crate::format::condition::Context;
use crate::format::controls::{
    Argument, Control, ControlAction, ControlKind, ControlState, Controls, FillBudget, FillError,
    Overrun, Values,
};
use crate::format::model::{ActionKind, LessonAction};

/// The most characters of a value.
const MAX_VALUE_CHARS: usize = 255;

/// The context from which the arguments of a press get their values.
pub(super) struct Placeholders<'a> {
    pub(super) controls: &'a Controls,
    pub(super) index: usize,
    pub(super) control: &'a Control,
    pub(super) values: &'a Values,
    pub(super) world: &'a World,
    pub(super) context: &'a Context,
}

impl Placeholders<'_> {
    /// Returns the new value of the pressed control, or the words on it if it has no value.
    pub(super) fn describe_change(&self) -> String {
        let Control { kind, name, label, .. } = self.control;
        let value = match kind {
            ControlKind::Slider(steps) => steps.label(&self.value(name)),
            ControlKind::Field => self.value(name),
            ControlKind::Switch(switch) => {
                return match (&switch.label_when_on, switch.is_on(self.world, self.context)) {
                    (Some(other_label), true) => other_label.clone(),
                    (Some(_), false) => label.clone(),
                    (None, true) => format!("{label}: off"),
                    (None, false) => format!("{label}: on"),
                };
            }
            ControlKind::Heading
            | ControlKind::Button
            | ControlKind::File
            | ControlKind::Show(_) => return label.clone(),
        };
        // A value alone would not say which control it belongs to.
        let setters = self.controls.all.iter().filter(|it| it.sets_value());
        if setters.count() > 1 { format!("{label}: {value}") } else { value }
    }

    /// Returns the actions that result from one with placeholders.
    pub(super) fn fill(
        &self,
        action: &ControlAction,
        budget: &mut FillBudget,
    ) -> Result<Vec<LessonAction>, PressError> {
        let located = |kind| LessonAction { line: self.control.line, kind };
        let (template, arguments, is_background) = match action {
            ControlAction::Until(condition) => {
                budget.admit(condition).map_err(|why| self.refusal(why))?;
                return Ok(vec![located(ActionKind::Await(condition.clone()))]);
            }
            ControlAction::Command { template, arguments, is_background, only_for, .. } => {
                if !only_for.is_empty() && !only_for.contains(&self.value(&self.control.name)) {
                    return Ok(Vec::new());
                }
                (template, arguments, *is_background)
            }
        };
        if arguments.iter().any(Argument::awaits_reply) {
            let later = self.fill_values(action, budget)?;
            return Ok(vec![located(ActionKind::Fill(Box::new(later)))]);
        }
        let texts: Vec<Vec<String>> = arguments
            .iter()
            .map(|argument| self.texts(argument, budget))
            .collect::<Result<_, _>>()?;
        let lines = budget.lines(template, &texts).map_err(|error| match error {
            FillError::Overrun(why) => self.refusal(why),
            FillError::Value(bad) => {
                let names = arguments.get(bad.placeholder).map(Argument::names).unwrap_or_default();
                PressError::new(Some(self.control_index(names.first().copied())), &bad.why)
            }
        })?;
        Ok(lines
            .into_iter()
            .map(|line| located(ActionKind::Type { line, is_background }))
            .collect())
    }

    /// Returns a command with the values of controls filled in. Its queries are answered when it is due.
    fn fill_values(
        &self,
        action: &ControlAction,
        budget: &mut FillBudget,
    ) -> Result<ControlAction, PressError> {
        let mut action = action.clone();
        let ControlAction::Command { template, arguments, .. } = &mut action else {
            return Ok(action);
        };
        let mut examples = Vec::new();
        for argument in arguments {
            if !argument.names().is_empty() {
                *argument = Argument::Filled(self.texts(argument, budget)?.concat());
            }
            let texts = budget.texts(argument, self.world, |_| String::new());
            let texts = texts.map_err(|why| self.refusal(why))?;
            // A number is valid wherever a value can stand.
            examples.push(if texts.is_empty() { vec!["1".to_owned()] } else { texts });
        }
        // Many such commands can be due at once, so they count now, with the answers that there are so far.
        if let Err(FillError::Overrun(why)) = budget.lines(template, &examples) {
            return Err(self.refusal(why));
        }
        Ok(action)
    }

    fn refusal(&self, why: Overrun) -> PressError {
        PressError::new(Some(self.index), &why.to_string())
    }

    /// Returns the texts of an argument; at least one.
    fn texts(
        &self,
        argument: &Argument,
        budget: &mut FillBudget,
    ) -> Result<Vec<String>, PressError> {
        for name in argument.names() {
            let value = self.value(name);
            if value.chars().count() > MAX_VALUE_CHARS || value.contains(char::is_control) {
                let why = format!("enter one line of at most {MAX_VALUE_CHARS} characters");
                return Err(PressError::new(Some(self.control_index(Some(name))), &why));
            }
        }
        let texts = budget.texts(argument, self.world, |name| self.value(name));
        let texts = texts.map_err(|why| self.refusal(why))?;
        if texts.is_empty() {
            let default_reason = "there is nothing that this control can act on at the moment";
            return Err(PressError::new(
                Some(self.index),
                self.control.otherwise.as_deref().unwrap_or(default_reason),
            ));
        }
        Ok(texts)
    }

    /// Returns the value of the control with this name.
    fn value(&self, name: &str) -> String {
        if let Some(entered) = self.values.get(name) {
            return entered.clone();
        }
        let Some(control) = self.controls.all.get(self.control_index(Some(name))) else {
            return String::new();
        };
        match control.state(self.world, self.context) {
            // A setting without a limit has no value, and only the slider knows how commands write that.
            ControlState::Value(value) => match control.kind.steps() {
                Some(steps) if value.is_empty() => {
                    let step = steps.position(&value).and_then(|at| steps.all().get(at));
                    step.map_or(value, |step| step.value.clone())
                }
                _ => value,
            },
            ControlState::Hidden | ControlState::Local | ControlState::Switch(_) => {
                control.start.clone()
            }
        }
    }

    /// Returns the index of the control with this name, or else of the pressed control.
    fn control_index(&self, name: Option<&str>) -> usize {
        name.and_then(|name| self.controls.named(name)).unwrap_or(self.index)
    }
}
