//! The controls of a figure: the main ones, with the fields and choices that they use.

use std::collections::BTreeSet;

use windtunnel_engine::world::World;

use super::{Argument, Control, ControlAction, Controls, Requirement, Values};
use crate::format::condition::Context;
use crate::format::shown::ShownNames;

impl Controls {
    /// Returns the indices of the controls that a figure has.
    pub fn in_figure(&self) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();
        let mut wanted: Vec<usize> =
            (0..self.all.len()).filter(|index| self.all[*index].is_main).collect();
        while let Some(index) = wanted.pop() {
            if found.insert(index) {
                wanted.extend(self.all[index].used_names().filter_map(|name| self.named(name)));
            }
        }
        found
    }

    /// Returns the same indices, grouped by place. Neighbours that are never shown together share a place, so
    /// that a figure can reserve room for all its controls without gaps.
    pub fn figure_places(&self) -> Vec<Vec<usize>> {
        let mut places: Vec<Vec<usize>> = Vec::new();
        for index in self.in_figure() {
            let is_excluded = |other: &usize| self.all[index].excludes(&self.all[*other]);
            match places.last_mut() {
                Some(place) if place.iter().all(is_excluded) => place.push(index),
                _ => places.push(vec![index]),
            }
        }
        places
    }

    /// Returns whether the experiment cannot be repeated in this world, so that a figure offers *Start
    /// again*.
    pub fn is_spent(&self, world: &World) -> bool {
        let context = Context::now(world);
        self.spent_when.iter().any(|all| all.iter().all(|it| it.holds(world, &context)))
    }

    /// Returns what the stage of a figure shows at the start, and after each single choice. `None` stands for
    /// the whole world.
    pub fn figure_views(&self) -> Vec<Option<&ShownNames>> {
        let mut views = vec![self.shown_names(&Values::new())];
        for index in self.in_figure() {
            let Control { kind, name, .. } = &self.all[index];
            let Some(steps) = kind.steps() else { continue };
            for step in steps.all() {
                let view = self.shown_names(&Values::from([(name.clone(), step.value.clone())]));
                if !views.contains(&view) {
                    views.push(view);
                }
            }
        }
        views
    }
}

impl Control {
    /// Returns the names of the controls whose values it uses, or that decide whether it is shown.
    pub fn used_names(&self) -> impl Iterator<Item = &str> {
        let arguments = self.all_actions().flat_map(|action| match action {
            ControlAction::Command { arguments, .. } => arguments.as_slice(),
            ControlAction::Until(_) => &[],
        });
        let choices = self.required_choices().map(|choice| choice.name.as_str());
        arguments.flat_map(Argument::names).chain(choices)
    }

    /// Returns whether it and another control are never shown together.
    fn excludes(&self, other: &Self) -> bool {
        self.shown_when.iter().any(|own| other.shown_when.iter().any(|it| own.contradicts(it)))
    }
}

impl Requirement {
    fn contradicts(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Chosen(own), Self::Chosen(other)) => {
                own.name == other.name && other.values.iter().all(|it| !own.values.contains(it))
            }
            (Self::Holds(own), Self::Holds(other)) => own.contradicts(other),
            _ => false,
        }
    }
}
