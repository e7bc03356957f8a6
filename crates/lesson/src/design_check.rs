//! Checks the design tasks of a lesson for its author: the start must fail, and the solution must pass. It
//! also counts the combinations of the controls that pass.

use std::cell::Cell;

use windtunnel_console::Session;
use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::World;

use crate::attempt::{self, OpenTask};
use crate::budget::{Allowance, Budget};
use crate::check::Outcome;
use crate::condition::Context;
use crate::controls::{Control, ControlKind, ControlState, Controls, Values};
use crate::design::{finish_last_change, first_failure, run_test};
use crate::play::Playthrough;
use crate::press::Press;
use crate::prose::plain;

/// The most combinations of a task's controls that are tried.
pub const MAX_COMBINATIONS: usize = 50;
/// The most passing combinations that are named.
const MAX_NAMED_COMBINATIONS: usize = 8;

/// The progress of a check.
#[derive(Debug, Default)]
pub struct Progress {
    /// The share of the current task's designs that were tested, from 0 to 100.
    pub percent: Cell<usize>,
}

/// A control with a few positions that changes the world.
struct Setting<'a> {
    index: usize,
    control: &'a Control,
    /// The number of its positions.
    positions: usize,
}

/// Checks every design task of a lesson that its author has played to the end. Tries up to `max_combinations`
/// of each task's controls. Pauses by `meter`.
pub async fn check(
    author: &Playthrough,
    max_combinations: usize,
    progress: &Progress,
    meter: &Meter,
) -> Vec<Outcome> {
    let mut outcomes = Vec::new();
    for task in attempt::tasks(author).iter().filter(|task| !task.goal.tests.is_empty()) {
        progress.percent.set(0);
        let mut note =
            |is_ok: bool, what: String| outcomes.push(Outcome { line: task.line, is_ok, what });
        let tests = task.goal.tests.len();
        match failures(task, task.world, meter).await.len() {
            0 => note(
                false,
                "the start passes all tests, so the learner has nothing to do".to_owned(),
            ),
            failed => note(true, format!("the start fails {failed} of {tests} tests")),
        }
        let solution_failures = match solved_world(task, meter).await {
            Ok(solved) => failures(task, &solved, meter).await,
            Err(why) => vec![why],
        };
        if solution_failures.is_empty() {
            note(true, format!("the solution passes {tests} of {tests} tests"));
        }
        for failure in solution_failures {
            note(false, format!("the solution fails: {failure}"));
        }
        if let Some(what) = count_combinations(task, max_combinations, progress, meter).await {
            note(true, what);
        }
    }
    outcomes
}

/// Returns the world of a task after the author's solution, or the error of one of its commands.
async fn solved_world(task: &OpenTask<'_>, meter: &Meter) -> Result<World, String> {
    let mut world = task.world.clone();
    run_press(Press::from_actions(task.goal.actions.clone(), &world), &mut world, meter).await?;
    Ok(world)
}

/// Returns the name and the reason of each test that a design fails.
async fn failures(task: &OpenTask<'_>, design: &World, meter: &Meter) -> Vec<String> {
    let mut failures = Vec::new();
    for test in &task.goal.tests {
        let judgement = run_test(&task.play, test, design, meter).await.judgement;
        if !judgement.has_passed {
            failures.push(format!("{}: {}", test.name, plain(&judgement.text)));
        }
    }
    failures
}

/// Tests combinations of a task's controls, and says how many pass; none if it has no such controls.
async fn count_combinations(
    task: &OpenTask<'_>,
    limit: usize,
    progress: &Progress,
    meter: &Meter,
) -> Option<String> {
    let place = task.play.place();
    let controls = task.play.lesson().steps.get(place.step)?.controls_until(place.item)?;
    let settings = settings(controls);
    let total = settings.iter().fold(1, |total, it| it.positions.saturating_mul(total));
    let tried = total.min(limit);
    if settings.is_empty() || tried == 0 {
        return None;
    }
    let mut passing = Vec::new();
    let mut errors = Vec::new();
    for n in 0..tried {
        progress.percent.set(100 * n / tried);
        // If there are too many, those that are tried are spread evenly.
        let combination = n * (total / tried) + n * (total % tried) / tried;
        let mut world = task.world.clone();
        match set_controls(controls, &settings, combination, &mut world, meter).await {
            Ok(labels) if first_failure(&task.play, &world, meter).await.is_none() => {
                passing.push(labels)
            }
            Ok(_) => {}
            Err(why) => errors.push(why),
        }
    }
    let scope =
        if tried < total { format!("{tried} of the {total}") } else { format!("all {total}") };
    let verb = if passing.len() == 1 { "passes" } else { "pass" };
    let mut what = format!("of {scope} combinations of the controls, {} {verb}", passing.len());
    if !passing.is_empty() {
        let lead = if passing.len() > MAX_NAMED_COMBINATIONS { ", such as" } else { "" };
        passing.truncate(MAX_NAMED_COMBINATIONS);
        what += &format!("{lead}: {}", passing.join("; or "));
    }
    if let Some(first) = errors.first() {
        what += &format!(". In {}, a control got an error, such as: {first}", errors.len());
    }
    Some(what)
}

fn settings(controls: &Controls) -> Vec<Setting<'_>> {
    let settings = controls.all.iter().enumerate().filter_map(|(index, control)| {
        let positions = match &control.kind {
            ControlKind::Slider(steps) if !control.actions.is_empty() => steps.all().len(),
            ControlKind::Switch(_) => 2,
            _ => return None,
        };
        Some(Setting { index, control, positions })
    });
    settings.collect()
}

/// Moves the controls to the combination with this number. Returns their labels and values.
async fn set_controls(
    controls: &Controls,
    settings: &[Setting<'_>],
    mut combination: usize,
    world: &mut World,
    meter: &Meter,
) -> Result<String, String> {
    let mut labels = Vec::new();
    for Setting { index, control, positions } in settings {
        let position = combination % positions;
        combination /= positions;
        let mut values = Values::new();
        let is_set = match (&control.kind, control.state(world, &Context::now(world))) {
            (ControlKind::Slider(steps), ControlState::Value(value)) => {
                let step = &steps.all()[position];
                labels.push(format!("{} {}", control.label, step.label));
                values.insert(control.name.clone(), step.value.clone());
                steps.position(&value) == Some(position)
            }
            (_, state) => {
                labels.push(format!(
                    "{} {}",
                    control.label,
                    if position == 1 { "on" } else { "off" }
                ));
                state == ControlState::Switch(position == 1)
            }
        };
        if !is_set {
            let press = controls.press(*index, &values, &Session::new("cli"), world);
            run_press(press.map_err(|error| error.why)?, world, meter).await?;
        }
    }
    Ok(labels.join(", "))
}

/// Runs a press to its end, and lets its effects finish.
async fn run_press(mut press: Press, world: &mut World, meter: &Meter) -> Result<(), String> {
    let mut budget = Budget::strict(Allowance::TEST);
    let mut console = Session::new("cli");
    while !press.is_over() {
        meter.pause().await;
        let mut inputs = console.poll(world);
        if inputs.is_empty() {
            inputs = press.poll(&mut console, world).map_err(|error| error.why)?;
        }
        inputs.iter().try_for_each(|input| budget.apply(world, input))?;
        if inputs.is_empty() && !press.is_over() && !budget.step(world)? {
            break;
        }
    }
    finish_last_change(world, &mut budget, meter).await
}
