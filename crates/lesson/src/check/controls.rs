//! Checks each control of a playground in its starting world.

use windtunnel_console::Session;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::World;

use crate::format::condition::{Condition, Context, Query};
use crate::format::controls::{ControlAction, Controls, Values};
use crate::format::error::Diagnostic;
use crate::play::budget::Budget;
use crate::play::driver::Driver;
use crate::play::press::{Press, PressError};

/// Returns the errors of the control with this index: it names something that is missing in a world, or its
/// first command cannot run there.
pub(crate) fn control_errors(controls: &Controls, index: usize, world: &World) -> Vec<Diagnostic> {
    let mut errors = Vec::new();
    let Some(control) = controls.all.get(index) else { return errors };
    // It may be about something that exists only later.
    if !control.applies_in(world, &Context::now(world)) {
        return errors;
    }
    if let Some(names) = control.kind.shown_names() {
        errors.extend(names.missing_in(&[world]));
    }
    let queries: Vec<&Query> = match control.kind.switch() {
        Some(switch) => switch.on_when.iter().flat_map(Condition::queries).collect(),
        None => control.query.iter().collect(),
    };
    if let Some(why) = queries.into_iter().find_map(|query| query.missing_in(world)) {
        errors.push(Diagnostic::new(control.line, why));
    } else if let Some(Err(refusal)) = first_press(controls, index, world)
        && refusal.control == Some(index)
    {
        errors.push(Diagnostic::new(control.line, format!("this control fails: {}", refusal.why)));
    }
    errors
}

/// Returns the error that the commands of the control with this index get if it is used first. An author may
/// want that.
pub(crate) fn control_failure(
    controls: &Controls,
    index: usize,
    start: &World,
) -> Option<Diagnostic> {
    let press = first_press(controls, index, start)?.ok()?;
    let why = first_error(press, start.clone())?.why;
    let why = why.trim_start_matches("nats: ");
    let what = format!("in the initial state, this control gets an error: {why}");
    Some(Diagnostic::new(controls.all.get(index)?.line, what))
}

/// Prepares a use of a control with the values that it has at first. Returns none if it needs a file, or
/// something that the world may have only later.
fn first_press(
    controls: &Controls,
    index: usize,
    world: &World,
) -> Option<Result<Press, PressError>> {
    let control = controls.all.get(index)?;
    let has_query = control.actions.iter().any(ControlAction::has_query);
    if control.kind.takes_file() || has_query || !control.applies_in(world, &Context::now(world)) {
        return None;
    }
    let mut values = Values::new();
    if let Some(steps) = control.kind.steps() {
        values.insert(control.name.clone(), steps.all().first()?.value.clone());
    }
    Some(controls.press(index, &values, &Session::new("cli"), world))
}

/// Runs a press for as many steps as a few requests take, and returns its error if it fails by then.
fn first_error(press: Press, mut world: World) -> Option<PressError> {
    const MAX_STEPS: usize = 150;
    let mut driver = Driver::new(Budget::generous());
    driver.press(press, &mut world, &mut ()).ok()?;
    for _ in 0..MAX_STEPS {
        if !driver.is_pressing() || !driver.step(Time::MAX, &mut world, &mut ()).ok()? {
            break;
        }
    }
    driver.press_error
}
