//! What the controls could do, before anyone has used them. A figure draws arrows for that, and a challenge
//! counts it as a part of the design.

use std::collections::BTreeSet;

use windtunnel_console::Session;
use windtunnel_engine::world::{Input, World};

use super::placeholders::Placeholders;
use crate::format::condition::Context;
use crate::format::controls::{Argument, Control, ControlAction, Controls, FillBudget, Values};
use crate::format::model::ActionKind;

/// The most times that a command is filled in. One that finds nothing to act on costs no budget.
const MAX_TRIES: usize = 1_000;

impl Controls {
    /// Returns the first inputs of every command that the controls can run in a world.
    pub(crate) fn offered_inputs(&self, world: &World) -> Vec<Input> {
        self.first_inputs(&(0..self.all.len()).collect(), world)
    }

    /// Returns the first inputs of every command that the controls of a figure can run in a world.
    pub fn main_inputs(&self, world: &World) -> Vec<Input> {
        self.first_inputs(&self.in_figure(), world)
    }

    fn first_inputs(&self, indices: &BTreeSet<usize>, world: &World) -> Vec<Input> {
        let lines = self.offered_lines(indices, world);
        let submissions = lines.iter().flat_map(|line| Session::new("cli").submit(line, world));
        submissions.flat_map(|submission| submission.inputs).collect()
    }

    /// Returns the lines of the controls with these indices, as far as the budget of one press goes. Those
    /// for the initial values come first, so that one command with many choices does not crowd out the
    /// others.
    fn offered_lines(&self, indices: &BTreeSet<usize>, world: &World) -> BTreeSet<String> {
        let actions = indices
            .iter()
            .flat_map(|&index| self.all[index].all_actions().map(move |it| (index, it)));
        let actions: Vec<_> = actions.filter(|(_, action)| action.template().is_some()).collect();
        let initial = actions.iter().map(|&(index, action)| (index, action, Values::new()));
        let chosen = actions.iter().flat_map(|&(index, action)| {
            self.choices_for(&self.all[index], action).map(move |values| (index, action, values))
        });
        let context = &Context::now(world);
        let mut budget = FillBudget::new(world);
        let mut lines = BTreeSet::new();
        for (index, action, values) in initial.chain(chosen).take(MAX_TRIES) {
            if budget.is_spent() {
                break;
            }
            let control = &self.all[index];
            let placeholders =
                Placeholders { controls: self, index, control, values: &values, world, context };
            for action in placeholders.fill(action, &mut budget).into_iter().flatten() {
                match action.kind {
                    ActionKind::Type { line, .. } => _ = lines.insert(line),
                    ActionKind::Fill(later) => {
                        lines.extend(later.filled(world, &mut budget).into_iter().flatten())
                    }
                    _ => {}
                }
            }
        }
        lines
    }

    /// Returns each single choice on which an action of a control depends. A slider that only holds a value
    /// may choose the app or the link that a command changes.
    fn choices_for<'a>(
        &'a self,
        control: &'a Control,
        action: &'a ControlAction,
    ) -> impl Iterator<Item = Values> {
        let mut names = BTreeSet::new();
        if let ControlAction::Command { arguments, only_for, .. } = action {
            names.extend(arguments.iter().flat_map(Argument::names));
            if !only_for.is_empty() {
                names.insert(control.name.as_str());
            }
        }
        self.all.iter().flat_map(move |slider| {
            let steps = match slider.kind.steps() {
                Some(steps)
                    if slider.query.is_none()
                        && !steps.has_quantities()
                        && names.contains(&*slider.name) =>
                {
                    steps.all()
                }
                _ => &[],
            };
            steps.iter().map(|step| Values::from([(slider.name.clone(), step.value.clone())]))
        })
    }
}
