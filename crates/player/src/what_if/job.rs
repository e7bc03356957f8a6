//! The work of a what-if, in slices: the run is studied, repeated, settled, and opened for the stage.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use windtunnel_engine::kernel::{self, Meter};
use windtunnel_engine::world::Workers;
use windtunnel_engine::world::what_if::{Repeat, Repeated, Run, Script};
use windtunnel_lesson::link::{Link, LinkedWhatIf};

use super::model::Progress;
use super::pair::{Pair, Parked};
use super::settled::SettledRun;
use super::source::Source;
use crate::player::Player;

#[derive(Debug)]
enum Phase {
    /// The run is studied, and the world for its repeat is built.
    Start(kernel::Job<Result<(Arc<Script>, Repeat), String>>),
    Repeat(Arc<Script>, Box<Repeat>),
    /// Both runs are settled.
    Settle(kernel::Job<Box<SettledRuns>>),
    /// The players for the stage are made.
    Open(kernel::Job<Result<Compared, String>>),
}

/// The work on a run.
#[derive(Debug)]
pub(super) struct Job {
    pub(super) source: Source,
    /// The change, and what to show of the result.
    pub(super) wanted: LinkedWhatIf,
    meter: Meter,
    /// The progress of `Script::analyse`, which studies the run, in percent.
    studied: Rc<Cell<u64>>,
    phase: Phase,
}

/// Two runs that have settled.
#[derive(Debug)]
pub(super) struct SettledRuns {
    pub(super) original: SettledRun,
    pub(super) changed: SettledRun,
    /// The changed run before it settled, with the actions that went another way.
    pub(super) repeated: Repeated,
}

/// Two runs that are ready to be shown.
#[derive(Debug)]
pub(super) struct Compared {
    pub(super) pair: Pair,
    /// The session of the original, unless the user has it already.
    pub(super) original: Option<Parked>,
}

/// The state of a job after a slice.
pub(super) enum Outcome {
    Working,
    /// Both runs have settled. The job goes on with [`Job::open`].
    Settled(Box<SettledRuns>),
    Compared(Box<Compared>),
}

impl Job {
    /// Begins to repeat a run with a change. Its work is counted with that of the player on the stage.
    pub(super) fn new(source: Source, wanted: LinkedWhatIf, stage: &Player) -> Self {
        let meter = stage.world().meter().clone();
        let studied = Rc::new(Cell::new(0));
        let report = Rc::clone(&studied);
        let run = Run::clone(&source.whole);
        let change = wanted.change.clone();
        let start = kernel::Job::new(meter.clone(), async move |meter| {
            let script = Script::analyse(run, meter, |percent| report.set(percent)).await;
            let script = Arc::new(script.map_err(|why| why.to_string())?);
            Ok((Arc::clone(&script), Repeat::start(script, Some(&change), meter).await?))
        });
        Self { source, wanted, meter, studied, phase: Phase::Start(start) }
    }

    /// Begins to make the player of the changed run, and that of the original if it `needs_original`.
    pub(super) fn open(&mut self, runs: SettledRuns, needs_original: bool) {
        let source = self.source.clone();
        let wanted = self.wanted.clone();
        self.phase = Phase::Open(kernel::Job::new(self.meter.clone(), async move |meter| {
            let SettledRuns { original, changed, repeated } = runs;
            let session = if needs_original {
                Some(Parked::open(&source.continued(original.run.clone()), u64::MAX, meter).await?)
            } else {
                None
            };
            let pair = Pair::new(source, wanted, repeated, [original, changed], meter).await?;
            Ok(Compared { pair, original: session })
        }));
    }

    /// Works for a slice.
    pub(super) fn run_slice(&mut self, workers: &mut Workers) -> Result<Outcome, String> {
        self.meter.begin_slice();
        Ok(match &mut self.phase {
            Phase::Start(start) => {
                if let Some((script, repeat)) = start.run_slice().transpose()? {
                    self.phase = Phase::Repeat(script, Box::new(repeat));
                }
                Outcome::Working
            }
            Phase::Repeat(script, repeat) => {
                repeat.check_memory()?;
                if repeat.run(workers) {
                    let run = Arc::clone(&self.source.whole);
                    let script = Arc::clone(script);
                    let repeated = repeat.finish();
                    let work =
                        async move |meter: &Meter| settle(&run, &script, repeated, meter).await;
                    self.phase = Phase::Settle(kernel::Job::new(self.meter.clone(), work));
                }
                Outcome::Working
            }
            Phase::Settle(settle) => settle.run_slice().map_or(Outcome::Working, Outcome::Settled),
            Phase::Open(open) => match open.run_slice().transpose()? {
                Some(compared) => Outcome::Compared(Box::new(compared)),
                None => Outcome::Working,
            },
        })
    }

    /// Returns whether a worker has to reply before the job can go on.
    pub(super) fn is_waiting(&self) -> bool {
        matches!(&self.phase, Phase::Repeat(_, repeat) if repeat.is_waiting())
    }

    /// Returns the progress of the job.
    pub(super) fn progress(&self) -> Progress {
        // There are three parts of 100 each. Settling and opening share the last, and report no progress.
        let repeated = match &self.phase {
            Phase::Start(_) => 0,
            Phase::Repeat(_, repeat) => repeat.percent(),
            Phase::Settle(_) => 100,
            Phase::Open(_) => 150,
        };
        Progress {
            what: format!("Repeating the run {}", self.wanted.change.label()),
            percent: (self.studied.get() + repeated) / 3,
        }
    }

    /// Returns a link to the comparison that the job prepares.
    pub(super) fn link(&self) -> Link {
        let mut link = self.source.link();
        link.what_if = Some(self.wanted.clone());
        link
    }
}

/// Settles the original run, whose script this is, and its repeat.
async fn settle(run: &Run, script: &Script, repeated: Repeated, meter: &Meter) -> Box<SettledRuns> {
    let original = SettledRun::new(run, &script.world, &script.lost_majorities, meter).await;
    let changed =
        SettledRun::new(&repeated.run, &repeated.world, &repeated.lost_majorities, meter).await;
    Box::new(SettledRuns { original, changed, repeated })
}
