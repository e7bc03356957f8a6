//! The visits of a trial run: which controls each of them uses, and in which order.

use windtunnel_engine::kernel::Span;
use windtunnel_lesson::controls::{Control, Controls, Values};

/// The most uses of one control. A slider may have many steps.
const MAX_USES: usize = 16;
/// The time in which an untouched world connects its mirrors, sources and apps.
const SHORT_REST: Span = Span::secs(5);
/// The time in which an election, a retry or the default ack wait ends.
const LONG_REST: Span = Span::secs(35);
/// The number of presses with which a control may fill a stream, or reach a limit.
const REPEATS: usize = 6;

/// One way to use a control.
#[derive(Debug)]
pub(super) struct Use {
    pub(super) index: usize,
    /// The line of the control.
    pub(super) line: u32,
    /// The values of the sliders that differ from those shown. A field keeps its text.
    pub(super) values: Values,
}

/// A visit, which begins with the starting world.
#[derive(Debug)]
pub(super) struct Plan<'a> {
    pub(super) uses: Vec<&'a Use>,
    /// The time that passes at its end.
    pub(super) rest: Span,
}

/// Returns the uses of all controls that run commands, in the order of the file.
pub(super) fn uses(controls: &Controls) -> Vec<Use> {
    let mut uses = Vec::new();
    for (index, control) in controls.all.iter().enumerate() {
        if control.actions.is_empty() || control.kind.takes_file() {
            continue;
        }
        for values in values_for(controls, control).into_iter().take(MAX_USES) {
            uses.push(Use { index, line: control.line, values });
        }
    }
    uses
}

/// Returns values with which a control is shown: one set for each step of each slider that it depends on.
fn values_for(controls: &Controls, control: &Control) -> Vec<Values> {
    let mut shown = Values::new();
    for choice in control.required_choices() {
        shown.extend(choice.values.first().map(|value| (choice.name.clone(), value.clone())));
    }
    let mut all = Vec::new();
    for slider in &controls.all {
        let Some(steps) = slider.kind.steps() else { continue };
        let is_argument =
            slider.actions.is_empty() && control.used_names().any(|it| it == slider.name);
        if slider.line != control.line && !is_argument {
            continue;
        }
        for step in steps.all() {
            let mut choices = control.required_choices();
            if choices.all(|it| it.name != slider.name || it.values.contains(&step.value)) {
                let mut values = shown.clone();
                values.insert(slider.name.clone(), step.value.clone());
                all.push(values);
            }
        }
    }
    if all.is_empty() { vec![shown] } else { all }
}

/// Returns the visits that every trial run makes: none of the controls, each alone, and all in order.
pub(super) fn first(uses: &[Use]) -> Vec<Plan<'_>> {
    let mut plans = vec![Plan { uses: Vec::new(), rest: SHORT_REST }];
    plans.extend(uses.iter().map(|it| Plan { uses: vec![it], rest: Span::ZERO }));
    plans.push(Plan { uses: uses.iter().collect(), rest: Span::ZERO });
    plans
}

/// Returns the visits that look for what is still missing, the most promising first.
pub(super) fn further(uses: &[Use]) -> impl Iterator<Item = Plan<'_>> {
    let long = |uses| Plan { uses, rest: LONG_REST };
    // A second round turns each switch back.
    let whole = [Vec::new(), uses.iter().chain(uses).collect(), uses.iter().rev().collect()];
    let repeated = uses.iter().map(|it| vec![it; REPEATS]);
    let pairs = uses.iter().flat_map(move |first| {
        uses.iter().map(move |second| Plan { uses: vec![first, second], rest: SHORT_REST })
    });
    let alone = uses.iter().map(|it| vec![it]);
    whole.into_iter().chain(repeated).chain(alone).map(long).chain(pairs)
}
