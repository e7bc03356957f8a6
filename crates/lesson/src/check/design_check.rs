//! Checks the design tasks of a lesson for its author: the start must fail, and the solution must pass. It
//! also counts the combinations of the controls that pass.

use std::cell::Cell;

use windtunnel_console::Session;
use windtunnel_engine::kernel::Meter;

use crate::check::CheckedLine;
use crate::check::attempt::{self, OpenTask};
use crate::format::condition::Context;
use crate::format::controls::{Control, ControlKind, ControlState, Controls, Values};
use crate::format::prose::plain;
use crate::play::design::{Design, LoggedWorld, first_failure, offered_inputs, run_test};
use crate::play::design_changes::Changes;
use crate::play::playthrough::Playthrough;
use crate::play::press::Press;

/// The most combinations of a task's controls that are tried.
pub const MAX_COMBINATIONS: usize = 50;
/// The most passing combinations that are named.
const MAX_NAMED_COMBINATIONS: usize = 8;

/// The error for a task whose solution a design cannot hold.
const MORE_THAN_A_DESIGN: &str = "the tests repeat only changes to streams, buckets and consumers, and what \
    the controls offer. Remove the rest from the solution, such as publishes and faults";

/// The progress of a check.
#[derive(Debug, Default)]
pub struct CheckProgress {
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
    progress: &CheckProgress,
    meter: &Meter,
) -> Vec<CheckedLine> {
    let mut outcomes = Vec::new();
    for task in attempt::tasks(author).iter().filter(|task| !task.goal.tests.is_empty()) {
        progress.percent.set(0);
        let mut note =
            |is_ok: bool, what: String| outcomes.push(CheckedLine { line: task.line, is_ok, what });
        let tests = task.goal.tests.len();
        match failures(task, &LoggedWorld::new(task.world), meter).await.len() {
            0 => note(
                false,
                "the starting design passes all tests, so the learner has nothing to do. For a deadline, \
                 put a line such as `at: 10s` below a `when:`".to_owned(),
            ),
            failed => note(true, format!("the starting design fails {failed} of {tests} tests")),
        }
        let failed = match solved_world(task, meter).await {
            Ok(solved) => solution_failures(task, &solved, meter).await,
            Err(why) => vec![why],
        };
        if failed.is_empty() {
            note(true, format!("the solution passes {tests} of {tests} tests"));
        }
        for failure in failed {
            note(false, format!("the solution fails: {failure}"));
        }
        if let Some(what) = count_combinations(task, max_combinations, progress, meter).await {
            note(true, what);
        }
    }
    outcomes
}

/// Returns the world of a task after the author's solution, or the error of one of its commands.
async fn solved_world(task: &OpenTask<'_>, meter: &Meter) -> Result<LoggedWorld, String> {
    let mut world = LoggedWorld::new(task.world);
    world.run_press(Press::from_actions(task.goal.actions.clone(), task.world), meter).await?;
    Ok(world)
}

/// Returns the failures of the author's solution. If that does more than a design holds, they say so too.
async fn solution_failures(
    task: &OpenTask<'_>,
    solved: &LoggedWorld,
    meter: &Meter,
) -> Vec<String> {
    let mut failures = failures(task, solved, meter).await;
    let offered = offered_inputs(&task.play, task.world);
    let end = solved.world.position();
    if !failures.is_empty()
        && Changes::find(task.world, &solved.inputs, end, &offered, meter).await.has_others
    {
        failures.push(MORE_THAN_A_DESIGN.to_owned());
    }
    failures
}

/// Returns the name and the reason of each test that a design fails.
async fn failures(task: &OpenTask<'_>, tried: &LoggedWorld, meter: &Meter) -> Vec<String> {
    let design = &Design::new(&task.play, &tried.inputs, &tried.world, meter).await;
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
    progress: &CheckProgress,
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
    let mut stopped_by = vec![0; task.goal.tests.len()];
    for n in 0..tried {
        progress.percent.set(100 * n / tried);
        // If there are too many, those that are tried are spread evenly.
        let combination = n * (total / tried) + n * (total % tried) / tried;
        let mut world = LoggedWorld::new(task.world);
        match set_controls(controls, &settings, combination, &mut world, meter).await {
            Ok(labels) => {
                let design = Design::new(&task.play, &world.inputs, &world.world, meter).await;
                match first_failure(&task.play, &design, meter).await {
                    Some((test, _)) => stopped_by[test] += 1,
                    None => passing.push(labels),
                }
            }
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
    for (test, count) in task.goal.tests.iter().zip(stopped_by).filter(|(_, count)| *count > 0) {
        what += &format!(". “{}” is the first test to fail for {count}", test.name);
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
            ControlKind::Heading
            | ControlKind::Button
            | ControlKind::Field
            | ControlKind::File
            | ControlKind::Slider(_)
            | ControlKind::Show(_) => return None,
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
    tried: &mut LoggedWorld,
    meter: &Meter,
) -> Result<String, String> {
    let mut labels = Vec::new();
    for Setting { index, control, positions } in settings {
        let world = &tried.world;
        let position = combination % positions;
        combination /= positions;
        let mut values = Values::new();
        let is_set = match (control.kind.steps(), control.state(world, &Context::now(world))) {
            (Some(steps), ControlState::Value(value)) => {
                let step = &steps.all()[position];
                labels.push(format!("{} {}", control.label, step.label));
                values.insert(control.name.clone(), step.value.clone());
                steps.position(&value) == Some(position)
            }
            (_, state) => {
                let is_on = position == 1;
                labels.push(format!("{} {}", control.label, if is_on { "on" } else { "off" }));
                state == ControlState::Switch(is_on)
            }
        };
        if !is_set {
            let press = controls.press(*index, &values, &Session::new("cli"), world);
            tried.run_press(press.map_err(|error| error.why)?, meter).await?;
        }
    }
    Ok(labels.join(", "))
}
