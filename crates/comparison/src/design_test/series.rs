//! Plays the runs of a test one after another, and puts each into the grid as it ends.
//!
//! The run without a fault comes first, because the others leave out what goes wrong in it. A slow recovery
//! makes a run longer, and a stream may fill up in that time, whatever the fault. So the run without a fault
//! is repeated at that length before new trouble is blamed on the fault.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use windtunnel_engine::kernel::Meter;
use windtunnel_engine::world::World;
use windtunnel_engine::world::forecast::SETTLING_LIMIT;
use windtunnel_query::outages::grid::{Grid, Row};
use windtunnel_what_if::{RecordedRun, Setbacks};

use super::cells::{self, Outcome};
use super::damage::{self, Trouble};
use super::filters;
use super::findings;
use super::plan::{self, Hit, Scenario};
use super::run::{
    FAULT_ROUNDS, Log, MAX_RECOVERY_ROUNDS, MIN_ROUNDS, Need, Subject, Test, Workload,
};
use crate::settled::SettledRun;
use crate::source::RunSource;

/// The results of a test so far.
#[derive(Debug, Default)]
pub(super) struct Results {
    pub(super) grid: Arc<Grid>,
    /// The number of runs, once the clone is prepared.
    pub(super) planned: usize,
    /// The number of those that have been run.
    pub(super) done: usize,
    /// For the ID of each row, the part of its run that follows the user's.
    pub(super) runs: BTreeMap<usize, RunSource>,
    /// The position at which the first round begins.
    pub(super) start: u64,
    /// For the ID of each row, what has gone wrong in it.
    troubles: BTreeMap<usize, BTreeSet<Trouble>>,
}

impl Results {
    pub(super) fn note(&mut self, text: String) {
        Arc::make_mut(&mut self.grid).notes.push(text);
    }

    /// Replaces a row by that of a run that has ended.
    fn fill(&mut self, row: Row, troubles: BTreeSet<Trouble>, run: RunSource) {
        self.troubles.insert(row.id, troubles);
        self.runs.insert(row.id, run);
        if let Some(old) = Arc::make_mut(&mut self.grid).rows.iter_mut().find(|it| it.id == row.id)
        {
            *old = Arc::new(row);
        }
    }

    /// Counts a run as done, and brings the order of the rows and the findings up to date.
    fn advance(&mut self) {
        self.done += 1;
        let grid = Arc::make_mut(&mut self.grid);
        grid.rows.sort_by_key(|row| {
            let worst = self.troubles.get(&row.id).and_then(BTreeSet::first).copied();
            // The run without a fault has the first ID, but comes last if it has nothing to tell.
            (worst.is_none(), worst, worst.is_none() && row.target.is_none(), row.id)
        });
        grid.findings = findings::list(grid, &self.troubles, self.runs.len() == self.planned);
    }
}

/// The clone on which all runs begin, with what they do.
struct Series<'a> {
    prepared: Subject,
    before: SettledRun,
    workload: Workload,
    needs: Vec<Need>,
    meter: &'a Meter,
}

/// Tests a world. The error says why that is not possible.
pub(super) async fn run(
    world: World,
    results: &RefCell<Results>,
    meter: &Meter,
) -> Result<(), String> {
    if world.streams().is_empty() {
        return Err("there is no stream yet. Add a stream, a bucket or an object store".to_owned());
    }
    let note = |text: &str| results.borrow_mut().note(text.to_owned());
    if !world.faults().is_empty() {
        note("Each run first heals the faults that are active in your world.");
    }
    if world.programs().any(|(.., program)| !program.has_ended()) {
        note("Your programs do not run in the test. Built-in apps do.");
    }
    let mut test = Test::new(Subject { world, log: Log::default() }, meter);
    let (mut workload, testers) = test.prepare().await?;
    let prepared = test.subject;
    let needs = filters::needs(&prepared.world, &workload.columns);
    filters::add_writes(&prepared.world, &needs, &testers, &mut workload);
    let before = SettledRun::unsettled(&added_run(&prepared), &prepared.world);
    let series = Series { prepared, before, workload, needs, meter };
    let no_fault = plan::no_fault();
    let mut faults = plan::faults(&series.prepared.world);
    series.lay_out(&mut results.borrow_mut(), &no_fault, &faults);

    let mut usual = series.play(&no_fault, MIN_ROUNDS, None).await?;
    series.show(&mut results.borrow_mut(), &no_fault, &usual, None);
    results.borrow_mut().advance();
    // A large design takes a while, and a power cut is most likely to lose something.
    faults.sort_by_key(|it| !matches!(it.hit, Hit::UnflushedData(_)));
    for fault in &faults {
        match series.play(fault, MIN_ROUNDS, Some(&usual)).await {
            Ok(outcome) => {
                if outcome.may_be_due_to_length(&usual)
                    && let Ok(longer) = series.play(&no_fault, outcome.rounds, None).await
                {
                    usual = longer;
                    series.show(&mut results.borrow_mut(), &no_fault, &usual, None);
                }
                series.show(&mut results.borrow_mut(), fault, &outcome, Some(&usual));
            }
            Err(why) => note(&format!("“{}” could not be tested: {why}.", fault.row.label())),
        }
        results.borrow_mut().advance();
    }
    Ok(())
}

impl Series<'_> {
    /// Gives the grid its columns, and an empty row for each run.
    fn lay_out(&self, results: &mut Results, no_fault: &Scenario, faults: &[Scenario]) {
        results.planned = faults.len() + 1;
        results.start = self.prepared.world.position();
        let grid = Arc::make_mut(&mut results.grid);
        grid.columns.clone_from(&self.workload.columns);
        grid.rows = faults.iter().chain([no_fault]).map(|it| Arc::new(it.row.clone())).collect();
        grid.method = format!(
            "Each row is a run of its own, on a clone of the design. Once a second, every region writes to \
             each stream that it can, and reads its own. There is also a write for each filter of a copy or \
             a durable consumer. The fault is repaired after {FAULT_ROUNDS} s, and the writes go on until \
             all has recovered, for up to {MAX_RECOVERY_ROUNDS} s. Before losses are counted, open work gets \
             up to {SETTLING_LIMIT} more. One run each: different timing can give different numbers."
        );
    }

    /// Plays a run of at least some rounds, and lets it settle. `usual` is the run without a fault.
    async fn play(
        &self,
        scenario: &Scenario,
        rounds: u64,
        usual: Option<&Outcome>,
    ) -> Result<Outcome, String> {
        let mut test = Test::new(self.prepared.clone(), self.meter);
        if scenario.fault.is_none() {
            test.subject.log.unmet.clone_from(&self.needs);
        }
        let fails_anyway = |service| usual.is_some_and(|it| it.gives_up_on(service));
        let fault = scenario.fault.as_ref();
        let (rounds, unreachable) = test.play(&self.workload, fault, rounds, fails_anyway).await?;
        let added = added_run(&test.subject);
        let Subject { world, log } = test.subject;
        let after =
            Box::pin(SettledRun::new(&added, &world, Setbacks::default(), self.meter)).await;
        let damage = damage::list(&self.before, &after, scenario, &self.workload.columns);
        let (tallies, unmet) = (log.tallies, log.unmet);
        Ok(Outcome { rounds, tallies, unmet, damage, unreachable, source: after.source })
    }

    /// Puts a run into the grid. `usual` is the run without a fault, unless this is that run.
    fn show(
        &self,
        results: &mut Results,
        scenario: &Scenario,
        run: &Outcome,
        usual: Option<&Outcome>,
    ) {
        let world = &self.prepared.world;
        if usual.is_none() {
            for (index, column) in Arc::make_mut(&mut results.grid).columns.iter_mut().enumerate() {
                column.untested = filters::untested(world, &self.workload, index, &run.unmet);
            }
        }
        let (columns, services) = (&results.grid.columns, &self.workload.services);
        let (row, troubles) = cells::Judge { world, columns, services, scenario, run, usual }.row();
        results.fill(row, troubles, run.source.clone());
    }
}

/// Returns the part of a subject's run that follows the user's.
fn added_run(Subject { world, log }: &Subject) -> RunSource {
    let (topology, inputs) = (world.topology().clone(), log.inputs.clone());
    RunSource::new(RecordedRun { topology, inputs, end: world.position() })
}
