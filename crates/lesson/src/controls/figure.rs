//! The controls of a figure: the main ones, with the fields and choices that they use.

use std::collections::BTreeSet;

use super::{Argument, Control, ControlAction, ControlKind, Controls, Values};
use crate::shown::ShownNames;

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

    /// Returns what the stage of a figure shows at the start, and after each single choice. `None` stands for
    /// the whole world.
    pub fn figure_views(&self) -> Vec<Option<&ShownNames>> {
        let mut views = vec![self.shown_names(&Values::new())];
        for index in self.in_figure() {
            let Control { kind: ControlKind::Slider(steps), name, .. } = &self.all[index] else {
                continue;
            };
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

    /// Returns whether it and another control need different steps of the same slider.
    fn excludes(&self, other: &Self) -> bool {
        self.required_choices().any(|own| {
            let mut of_same_slider = other.required_choices().filter(|it| it.name == own.name);
            of_same_slider.any(|it| it.values.iter().all(|value| !own.values.contains(value)))
        })
    }
}
