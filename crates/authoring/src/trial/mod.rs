//! A trial run of a playground: plays it briefly, untouched and with each control, and warns of what never
//! works. A review cannot find that, because a name that is missing at the start may be created later.
//!
//! `plan` has the order of the presses, and `visit` plays them. `needs` follows what mirrors, sources and
//! apps depend on, `queries` the queries of the file, and `commands` the commands of its controls.

mod commands;
mod needs;
mod plan;
mod queries;
mod target;
#[cfg(test)]
mod tests;
mod visit;

use std::collections::BTreeSet;

use windtunnel_engine::kernel::{Meter, Span, Work};
use windtunnel_engine::world::{TopologyError, World};
use windtunnel_lesson::controls::Controls;
use windtunnel_lesson::{Diagnostic, Lesson};

use commands::Commands;
use needs::{Actor, Needs};
use plan::Plan;
use queries::Queries;
use visit::Visit;

/// The most work until each control has been used.
const MAX_FIRST_WORK: Work = Work { events: 1_000_000, bytes: 256 << 20 };
/// The most work after that, in search of what is still missing. An author with a mistake waits for it.
const MAX_FURTHER_WORK: Work = Work { events: 300_000, bytes: 64 << 20 };
/// The time for which the effects of a press are watched.
const WATCH_TIME: Span = Span::secs(3);
/// The longest wait for the commands of a press.
const MAX_PRESS_TIME: Span = Span::secs(40);

/// The result of a trial run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TrialOutcome {
    /// The controls were used. These are the warnings, by line.
    Finished(Vec<Diagnostic>),
    /// The limit of work came first. There are no warnings, because a later control might disprove them.
    TooMuchWork,
}

/// Plays a playground as it was parsed, with the lines of its setup. Pauses by the meter.
///
/// # Errors
/// If the playground's world is invalid.
pub async fn trial_run(playground: &Lesson, meter: &Meter) -> Result<TrialOutcome, TopologyError> {
    let Some(controls) = playground.playground_controls() else {
        return Ok(TrialOutcome::Finished(Vec::new()));
    };
    let mut needs = Needs::new(playground);
    let start =
        playground.build_world_with(meter, |line, world| needs.note_line(line, world)).await?;
    let queries = Queries::new(playground);
    let limit = meter.total() + MAX_FIRST_WORK;
    let commands = Commands::new(playground);
    let mut trial = Trial { controls, start, needs, queries, commands, meter, limit };
    let uses = plan::uses(controls);
    for plan in plan::first(&uses) {
        if trial.play(&plan).await.is_err() {
            return Ok(TrialOutcome::TooMuchWork);
        }
    }
    trial.limit = meter.total() + MAX_FURTHER_WORK;
    trial.needs.close();
    for plan in plan::further(&uses) {
        if trial.warnings().is_empty() || trial.play(&plan).await.is_err() {
            break;
        }
    }
    Ok(TrialOutcome::Finished(trial.warnings().into_iter().collect()))
}

/// The limit of work is reached.
struct OutOfWork;

/// A trial run under way.
struct Trial<'a> {
    controls: &'a Controls,
    start: World,
    needs: Needs,
    queries: Queries,
    commands: Commands,
    meter: &'a Meter,
    /// The total of the meter at which it stops.
    limit: Work,
}

impl Trial<'_> {
    /// Plays one visit from the starting world.
    async fn play(&mut self, plan: &Plan<'_>) -> Result<(), OutOfWork> {
        let mut visit = Visit::new(self.start.clone(), self.limit);
        self.needs.begin_visit(&self.start);
        self.look(visit.world()).await;
        let mut actor = Actor::Setup;
        for it in &plan.uses {
            let earlier_commands = visit.console().entries().len();
            if visit.press(self.controls, it).await? {
                let deadline = visit.world().now() + MAX_PRESS_TIME;
                while visit.is_pressing() && visit.world().now() < deadline {
                    self.watch(&mut visit, Span::ZERO).await?;
                }
                self.watch(&mut visit, WATCH_TIME).await?;
                self.commands.collect(&visit, earlier_commands, it.line);
                actor = Actor::Control(it.line);
                self.needs.collect(visit.world(), actor);
            }
        }
        self.watch(&mut visit, plan.rest).await?;
        self.needs.collect(visit.world(), actor);
        Ok(())
    }

    /// Lets time pass, at least up to the next look at the world.
    async fn watch(&mut self, visit: &mut Visit, span: Span) -> Result<(), OutOfWork> {
        let end = visit.world().now() + span;
        loop {
            if visit.advance().await? {
                self.look(visit.world()).await;
            }
            if visit.world().now() >= end {
                return Ok(());
            }
        }
    }

    async fn look(&mut self, world: &World) {
        self.needs.look(world, self.meter).await;
        self.queries.look(world, self.meter).await;
    }

    fn warnings(&self) -> BTreeSet<Diagnostic> {
        let needs = self.needs.warnings().into_iter();
        needs.chain(self.queries.warnings()).chain(self.commands.warnings()).collect()
    }
}

/// Counts a search of the world as work, because it records no events, and pauses if the slice is used up.
async fn count_search(meter: &Meter) {
    meter.add(Work { events: 4, bytes: 0 });
    meter.pause().await;
}
