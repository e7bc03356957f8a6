//! *Test this design*: clones of the user's world each suffer one fault, while messages are published.
//!
//! `services` derives what the design does, and `plan` the faults. `run` plays them, and records its inputs.
//! `report` says what stopped, and the scoreboard what was lost. *Watch* opens the user's run with those
//! inputs in another player, so it shows the very run that was measured, and the user's own stays as it is.

mod plan;
mod report;
mod run;
mod services;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;

use windtunnel_engine::kernel::{Job, Meter};
use windtunnel_engine::world::World;
use windtunnel_model::controls::FlowChoices;
use windtunnel_player::Player;
use windtunnel_what_if::RecordedRun;

use super::model::WorkProgress;
use super::pair::Session;
use super::scoreboard::new_damage;
use super::settled::SettledRun;
use super::source::RunSource;
use run::{Log, Subject, Test};
use services::Service;

pub use report::{Stop, StopEnding, StopGroup, TestReport, TestRow};

/// The test of a design, under way or done.
#[derive(Debug)]
pub(super) struct DesignTest {
    /// The user's run, up to the moment that is tested.
    own: RecordedRun,
    results: Rc<RefCell<Results>>,
    job: Option<Job<()>>,
    pub(super) is_stopped: bool,
}

#[derive(Debug, Default)]
struct Results {
    /// The number of runs, once the clone is prepared.
    planned: usize,
    /// The number of those that have been run.
    done: usize,
    /// Each row, with the part of its run that follows the user's.
    rows: Vec<(Arc<TestRow>, RunSource)>,
    /// The position at which the first round begins.
    start: u64,
    notes: Vec<String>,
}

/// The run of a row, which is opened for the stage or is on it.
#[derive(Debug)]
pub(super) struct Watch {
    pub(super) row: Arc<TestRow>,
    pub(super) source: RunSource,
    /// The choice of *Show* for it. Without one, the stage would follow the test's calls from flow to flow.
    pub(super) flow: Option<String>,
}

impl DesignTest {
    /// Prepares the test of the world that a player shows.
    pub(super) fn new(player: &Player) -> Self {
        let world = player.world().clone();
        let results = Rc::new(RefCell::new(Results::default()));
        let shared = Rc::clone(&results);
        let job = Job::new(world.meter().clone(), async move |meter| {
            if let Err(why) = run_all(world, &shared, meter).await {
                shared.borrow_mut().notes.push(format!("The test cannot run: {why}."));
            }
        });
        Self { own: run_so_far(player), results, job: Some(job), is_stopped: false }
    }

    /// Returns whether it tests the design that a player shows.
    pub(super) fn is_about(&self, player: &Player) -> bool {
        let run = run_so_far(player);
        run.topology == self.own.topology && run.inputs == self.own.inputs
    }

    /// Works for a slice, unless it is stopped. Returns true if there is more to do.
    pub(super) fn work(&mut self) -> bool {
        if self.is_stopped {
            return false;
        }
        self.job.take_if(|job| job.run_slice().is_some());
        self.job.is_some()
    }

    pub(super) fn report(&self) -> TestReport {
        let Results { planned, done, rows, notes, .. } = &*self.results.borrow();
        let progress = match (100 * done).checked_div(*planned) {
            Some(percent) => WorkProgress {
                what: format!("Run {} of {planned}", done + 1),
                percent: percent as u64,
            },
            None => WorkProgress { what: "Preparing the test".to_owned(), percent: 0 },
        };
        TestReport {
            rows: rows.iter().map(|(row, _)| Arc::clone(row)).collect(),
            progress: (self.job.is_some() && !self.is_stopped).then_some(progress),
            is_stopped: self.job.is_some() && self.is_stopped,
            notes: notes.clone(),
        }
    }

    /// Returns the run of the row with this index, and the job that opens it at its first round. If the row
    /// has hit no flow, the run shows `usual_flow`.
    pub(super) fn watch(
        &self,
        index: usize,
        usual_flow: Option<String>,
        meter: Meter,
    ) -> Option<(Watch, Job<Result<Session, String>>)> {
        let results = self.results.borrow();
        let (row, added) = results.rows.get(index)?;
        let source = RunSource::new(RecordedRun {
            topology: self.own.topology.clone(),
            inputs: [self.own.inputs.as_slice(), &added.run.inputs].concat(),
            end: added.run.end,
        });
        let mut run = source.link();
        // The replay then keeps the captions of the flow that is shown.
        let flow = row.worst_hit.clone().or(usual_flow);
        if let Some(flow) = &flow {
            run.choices.insert(FlowChoices::NAME.to_owned(), flow.clone());
        }
        let start = results.start;
        let job = Job::new(meter, async move |meter| {
            let mut session = Box::pin(Session::open(run, start, meter)).await?;
            session.player.keep_news_ahead();
            Ok(session)
        });
        Some((Watch { row: Arc::clone(row), source, flow }, job))
    }
}

fn run_so_far(player: &Player) -> RecordedRun {
    let end = player.world().position();
    let inputs = player.playback().inputs().iter().take_while(|logged| logged.position < end);
    let topology = player.playback().start_topology().clone();
    RecordedRun { topology, inputs: inputs.cloned().collect(), end }
}

async fn run_all(world: World, results: &RefCell<Results>, meter: &Meter) -> Result<(), String> {
    if world.streams().is_empty() {
        return Err("there is no stream yet. Add a stream, a bucket or an object store".to_owned());
    }
    let note = |text: String| results.borrow_mut().notes.push(text);
    if !world.faults().is_empty() {
        note("Each run first heals the faults that are active in your world.".to_owned());
    }
    if world.programs().any(|(.., program)| !program.has_ended()) {
        note("Your programs do not run in the test. Built-in apps do.".to_owned());
    }
    let mut test = Test::new(Subject { world, log: Log::default() }, meter);
    let (all, works): (Vec<Service>, Vec<bool>) = test.prepare().await?.into_iter().unzip();
    let working = all.iter().zip(works).filter(|(_, works)| *works);
    let working: Vec<Service> = working.map(|(service, _)| service.clone()).collect();
    if working.len() < all.len() {
        note("What does not work even without a fault is listed only in the first row.".to_owned());
    }
    let prepared = test.subject;
    let scenarios = plan::scenarios(&prepared.world);
    results.borrow_mut().planned = scenarios.len();
    results.borrow_mut().start = prepared.world.position();
    let before = SettledRun::unsettled(&added_run(&prepared), &prepared.world);
    for plan::Scenario { label, detail, fault } in scenarios {
        let services = if fault.is_some() { &working } else { &all };
        let mut test = Test::new(prepared.clone(), meter);
        match test.play(services, fault.as_ref()).await {
            Ok(unreachable) => {
                let Subject { world, log } = &test.subject;
                let added = added_run(&test.subject);
                let after = Box::pin(SettledRun::new(&added, world, &BTreeSet::new(), meter)).await;
                let stops = report::stops(services, &log.tallies, world.topology().clusters.len());
                let damage = new_damage(&before, &after);
                let worst_hit = report::worst_hit(services, &log.tallies, &damage);
                let row = TestRow { label, detail, stops, damage, unreachable, worst_hit };
                results.borrow_mut().rows.push((Arc::new(row), after.source));
            }
            Err(why) => note(format!("“{label}” has no row: {why}.")),
        }
        results.borrow_mut().done += 1;
    }
    Ok(())
}

/// Returns the part of a subject's run that follows the user's.
fn added_run(Subject { world, log }: &Subject) -> RunSource {
    let (topology, inputs) = (world.topology().clone(), log.inputs.clone());
    RunSource::new(RecordedRun { topology, inputs, end: world.position() })
}
