//! Picks a use of a control at random, for checks and tests that act as a reader might.

use windtunnel_engine::kernel::Rng;
use windtunnel_lesson::controls::{Control, ControlKind, Values};
use windtunnel_model::controls::ControlsView;

use crate::player::command::PlayerCommand;

/// One use of a control that is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RandomUse {
    /// The index of the control.
    pub index: usize,
    /// The sliders that are moved: the control itself, and those that only hold a value for commands.
    pub values: Values,
}

impl RandomUse {
    /// Picks one of the controls that are shown. A slider moves to any of its steps, and a field keeps its
    /// text. Returns `None` if no control can be used.
    pub fn pick(view: &ControlsView, rng: &mut Rng) -> Option<Self> {
        let is_usable = |(_, control): &(usize, &Control)| match control.kind {
            ControlKind::Button | ControlKind::Slider(_) | ControlKind::Switch(_) => true,
            ControlKind::Field => !control.actions.is_empty(),
            ControlKind::Heading | ControlKind::File | ControlKind::Show(_) => false,
        };
        let usable: Vec<(usize, &Control)> = view.shown().filter(is_usable).collect();
        let &(index, _) = pick(rng, &usable)?;
        let mut values = Values::new();
        for &(other, control) in &usable {
            let mut required = view.controls.all.iter().flat_map(Control::required_choices);
            let is_argument =
                control.query.is_none() && !required.any(|it| it.name == control.name);
            if let Some(steps) = control.kind.steps()
                && (other == index || is_argument)
                && let Some(step) = pick(rng, steps.all())
            {
                values.insert(control.name.clone(), step.value.clone());
            }
        }
        Some(Self { index, values })
    }

    /// Returns the commands that the page sends for this use. A slider without commands only chooses.
    pub fn commands(self, view: &ControlsView) -> Vec<PlayerCommand> {
        let mut values = view.choices.clone();
        values.extend(self.values);
        let choose = |(name, value)| PlayerCommand::Choose { name, value };
        let mut commands: Vec<PlayerCommand> = values.clone().into_iter().map(choose).collect();
        if view.controls.all.get(self.index).is_some_and(|control| !control.actions.is_empty()) {
            commands.push(PlayerCommand::UseControl { index: self.index, values });
        }
        commands
    }
}

/// Returns a random one of the items; `None` if there are none.
fn pick<'a, T>(rng: &mut Rng, items: &'a [T]) -> Option<&'a T> {
    items.get(rng.below(items.len().max(1) as u64) as usize)
}
