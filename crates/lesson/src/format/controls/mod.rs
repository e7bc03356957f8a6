//! Controls as data: the fields, sliders, buttons, switches and file pickers of a `controls` block.
//!
//! A control shows a value of the world, which is a query, and has commands for the console with placeholders
//! for values. [`Controls::states`] answers the queries, and [`Controls::press`] fills in the commands.

mod command;
mod figure;
mod fill_budget;
mod kind;
mod slider;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use windtunnel_engine::world::World;

use crate::format::condition::{Condition, ConditionValue, Context, Query};
use crate::format::shown::ShownNames;

pub use command::{Argument, ControlAction};
pub(crate) use fill_budget::{FillBudget, FillError, Overrun};
pub use kind::ControlKind;
pub use slider::{SliderStep, Steps};

/// The values that the user has entered, by the names of their controls.
pub type Values = BTreeMap<String, String>;

/// The controls of a block, in order.
#[derive(Debug, Clone, PartialEq)]
pub struct Controls {
    /// The controls and their headings.
    pub all: Vec<Control>,
    /// The conditions of each line `spent:`. The experiment is spent once all conditions of one line hold.
    pub spent_when: Vec<Vec<Condition>>,
    /// True if the author has marked no control as `main`, so that the first few are.
    pub has_default_main: bool,
}

/// A control, or a heading between controls.
#[derive(Debug, Clone, PartialEq)]
pub struct Control {
    /// The line of the file.
    pub line: u32,
    /// Its kind, with what only that kind has.
    pub kind: ControlKind,
    /// The name by which commands get its value; empty if it has no value.
    pub name: String,
    /// The words on it or above it.
    pub label: String,
    /// Its initial value, unless it shows a value of the world.
    pub start: String,
    /// The value of the world that it shows.
    pub query: Option<Query>,
    /// The actions of a press or a change; for a switch, those that turn it on.
    pub actions: Vec<ControlAction>,
    /// The sentence for a press that is impossible because a query finds nothing.
    pub otherwise: Option<String>,
    /// True if it stays in view where there is room for only a few controls.
    pub is_main: bool,
    /// True for a button that shares its row with no other.
    pub is_wide: bool,
    /// The name that NATS has for its setting, such as `max_msgs`.
    pub setting: Option<String>,
    /// It is shown only while all of these are met.
    pub shown_when: Vec<Requirement>,
}

/// A line `when:`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Requirement {
    /// The user has made this choice.
    Chosen(SliderChoice),
    /// This condition holds in the world.
    Holds(Condition),
}

/// Some steps of a slider that only holds a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SliderChoice {
    /// The name of the slider.
    pub name: String,
    /// The values of the steps; the slider must be at one of them.
    pub values: Vec<String>,
}

/// The parts of a control that only a switch has.
#[derive(Debug, Clone, PartialEq)]
pub struct Switch {
    /// It is on while all of these hold.
    pub on_when: Vec<Condition>,
    /// Its label while it is on, if that differs.
    pub label_when_on: Option<String>,
    /// The actions that turn it off.
    pub off: Vec<ControlAction>,
}

/// The state of a control in a world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ControlState {
    /// One of its requirements is not met.
    Hidden,
    /// It shows nothing of the world.
    Local,
    /// It shows this value, which is empty if the world has none.
    Value(String),
    /// It is a switch that is on or off.
    Switch(bool),
}

impl Controls {
    /// Returns the state of each control in a world, given the values that the user has chosen.
    pub fn states(&self, world: &World, chosen: &Values) -> Vec<ControlState> {
        let context = Context::now(world);
        let state = |control: &Control| {
            if self.is_chosen(control, chosen) && control.applies_in(world, &context) {
                control.state(world, &context)
            } else {
                ControlState::Hidden
            }
        };
        self.all.iter().map(state).collect()
    }

    /// Returns the names in the first line `show:` that belongs to the chosen values.
    pub fn shown_names(&self, chosen: &Values) -> Option<&ShownNames> {
        // The player asks at every step, so the choices of the other controls are not looked up.
        let mut shows = self.all.iter().filter(|it| it.kind.shown_names().is_some());
        shows.find(|it| self.is_chosen(it, chosen))?.kind.shown_names()
    }

    /// Returns the value of each slider that shows no value of the world.
    pub fn choices(&self, chosen: &Values) -> Values {
        let mut choices = Values::new();
        for Control { name, .. } in self.all.iter().filter(|control| control.query.is_none()) {
            if !choices.contains_key(name)
                && let Some(value) = self.choice(name, chosen)
            {
                choices.insert(name.clone(), value.clone());
            }
        }
        choices
    }

    /// Returns the chosen value of a slider if that is one of its steps, or else its initial value.
    fn choice(&self, name: &str, chosen: &Values) -> Option<&String> {
        let slider = self.all.iter().find(|it| it.name == name && !it.kind.takes_file())?;
        let steps = slider.kind.steps()?;
        let value = chosen.get(name);
        let step = steps.all().iter().find(|step| value == Some(&step.value));
        Some(step.map_or(&slider.start, |step| &step.value))
    }

    fn is_chosen(&self, control: &Control, chosen: &Values) -> bool {
        control.required_choices().all(|SliderChoice { name, values }| {
            self.choice(name, chosen).is_some_and(|value| values.contains(value))
        })
    }

    /// Returns the index of the field or slider with this name, or else of the file picker.
    pub fn named(&self, name: &str) -> Option<usize> {
        let named = self.all.iter().enumerate().filter(|(_, control)| control.name == name);
        named.min_by_key(|(_, control)| control.kind.takes_file()).map(|(index, _)| index)
    }
}

impl Switch {
    pub(crate) fn is_on(&self, world: &World, context: &Context) -> bool {
        self.on_when.iter().all(|condition| condition.holds(world, context))
    }
}

impl Control {
    /// Returns whether it is a slider or a field that passes its value on to the world.
    pub fn sets_value(&self) -> bool {
        self.kind.takes_value() && !self.actions.is_empty()
    }

    /// Returns its label and, for a switch that has two, the other one.
    pub fn labels(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.label.as_str()).chain(self.label_when_on())
    }

    /// Returns whether these words stand on it, for a switch in either state.
    pub fn has_label(&self, label: &str) -> bool {
        self.labels().any(|it| it == label)
    }

    /// Returns the words that stand on it in a state.
    pub fn label_in(&self, state: &ControlState) -> &str {
        match (self.label_when_on(), state) {
            (Some(label), ControlState::Switch(true)) => label,
            _ => &self.label,
        }
    }

    fn label_when_on(&self) -> Option<&str> {
        self.kind.switch()?.label_when_on.as_deref()
    }

    /// Returns the choices among its requirements.
    pub fn required_choices(&self) -> impl Iterator<Item = &SliderChoice> {
        self.shown_when.iter().filter_map(|requirement| match requirement {
            Requirement::Chosen(choice) => Some(choice),
            Requirement::Holds(_) => None,
        })
    }

    /// Returns whether the conditions among its requirements hold.
    pub fn applies_in(&self, world: &World, context: &Context) -> bool {
        self.shown_when.iter().all(|requirement| match requirement {
            Requirement::Chosen(_) => true,
            Requirement::Holds(condition) => condition.holds(world, context),
        })
    }

    pub(crate) fn state(&self, world: &World, context: &Context) -> ControlState {
        if let Some(switch) = self.kind.switch() {
            return ControlState::Switch(switch.is_on(world, context));
        }
        match self.query.as_ref().map(|query| query.answer(world, context)) {
            None => ControlState::Local,
            Some(ConditionValue::None) => ControlState::Value(String::new()),
            Some(value) => ControlState::Value(value.to_string()),
        }
    }

    /// Returns the actions that a use runs in this world. Those of a switch depend on its state.
    pub(crate) fn next_actions(&self, world: &World, context: &Context) -> &[ControlAction] {
        match self.kind.switch() {
            Some(switch) if switch.is_on(world, context) => &switch.off,
            _ => &self.actions,
        }
    }

    /// Returns all its actions, also those that turn a switch off.
    pub fn all_actions(&self) -> impl Iterator<Item = &ControlAction> {
        let off = self.kind.switch().into_iter().flat_map(|switch| &switch.off);
        self.actions.iter().chain(off)
    }
}
