//! The work of a what-if, in slices: the run is studied, repeated, settled, and opened for the stage.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use windtunnel_engine::kernel::{self, Meter};
use windtunnel_engine::world::Workers;
use windtunnel_engine::world::what_if::{Change, Repeat, Repeated, Run, Script};
use windtunnel_lesson::link::{Link, LinkedWhatIf};

use super::judged::{Judged, Trial};
use super::model::Progress;
use super::pair::{Pair, Parked};
use super::seeds::SEEDS;
use super::source::Source;
use crate::player::Player;

/// The purpose of a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Goal {
    /// To compare the run with a changed one, and to show a position of one of them.
    Compare(LinkedWhatIf),
    /// To try other seeds.
    Seeds,
}

#[derive(Debug)]
enum Phase {
    /// The run is studied, if that was not done before, and the world for its repeat is built.
    Start(kernel::Job<Result<(Arc<Script>, Repeat), String>>),
    Repeat(Arc<Script>, Box<Repeat>),
    /// The repeat is settled, and for a comparison the original too.
    Settle(kernel::Job<Box<Trial>>),
    /// The players for the stage are made.
    Open(kernel::Job<Result<Compared, String>>),
}

/// The work on a run.
#[derive(Debug)]
pub(super) struct Job {
    pub(super) source: Source,
    pub(super) goal: Goal,
    meter: Meter,
    /// The progress of `Script::analyse`, which studies the run, in percent.
    studied: Rc<Cell<u64>>,
    phase: Phase,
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
    /// The repeat has settled. The job goes on with [`Job::repeat`] or [`Job::open`].
    Judged(Box<Trial>),
    Compared(Box<Compared>),
}

impl Job {
    /// Begins to repeat a run with a change. Its work is counted with that of the player on the stage.
    pub(super) fn new(source: Source, goal: Goal, change: Change, stage: &Player) -> Self {
        let meter = stage.world().meter().clone();
        let studied = Rc::new(Cell::new(0));
        let report = Rc::clone(&studied);
        let run = Run::clone(&source.whole);
        let start = kernel::Job::new(meter.clone(), async move |meter| {
            let script = Script::analyse(run, meter, |percent| report.set(percent)).await;
            start(Arc::new(script.map_err(|why| why.to_string())?), change, meter).await
        });
        Self { source, goal, meter, studied, phase: Phase::Start(start) }
    }

    /// Begins to repeat the run once more, with another change.
    pub(super) fn repeat(&mut self, script: Arc<Script>, change: Change) {
        let work = async move |meter: &Meter| start(script, change, meter).await;
        self.phase = Phase::Start(kernel::Job::new(self.meter.clone(), work));
    }

    /// Begins to make the player of the changed run, and that of the original if it `needs_original`.
    pub(super) fn open(
        &mut self,
        wanted: LinkedWhatIf,
        repeated: Repeated,
        judged: [Judged; 2],
        needs_original: bool,
    ) {
        let source = self.source.clone();
        self.phase = Phase::Open(kernel::Job::new(self.meter.clone(), async move |meter| {
            let original = if needs_original {
                Some(Parked::open(&source.continued(judged[0].run.clone()), u64::MAX, meter).await?)
            } else {
                None
            };
            let pair = Pair::new(source, wanted, repeated, judged, meter).await?;
            Ok(Compared { pair, original })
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
                    let original =
                        (self.goal != Goal::Seeds).then(|| Arc::clone(&self.source.whole));
                    let script = Arc::clone(script);
                    let repeated = repeat.finish();
                    let work =
                        async move |meter: &Meter| settle(script, repeated, original, meter).await;
                    self.phase = Phase::Settle(kernel::Job::new(self.meter.clone(), work));
                }
                Outcome::Working
            }
            Phase::Settle(settle) => settle.run_slice().map_or(Outcome::Working, Outcome::Judged),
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

    /// Returns the progress of the job, given the number of seeds that were tried.
    pub(super) fn progress(&self, tried: u64) -> Progress {
        let studied = self.studied.get();
        let repeated = match &self.phase {
            Phase::Start(_) => 0,
            Phase::Repeat(_, repeat) => repeat.percent(),
            // A comparison has three phases of 100 each. Settling and opening share the last, and report no
            // progress.
            Phase::Settle(_) => 100,
            Phase::Open(_) => 150,
        };
        match &self.goal {
            Goal::Compare(wanted) => Progress {
                what: format!("Repeating the run {}", wanted.change.label()),
                percent: (studied + repeated) / 3,
                is_for_seeds: false,
            },
            Goal::Seeds => Progress {
                what: format!("Trying {SEEDS} seeds"),
                percent: (studied + tried * 100 + repeated) / (SEEDS + 1),
                is_for_seeds: true,
            },
        }
    }

    /// Returns a link to the comparison that the job prepares; none if it tries seeds.
    pub(super) fn link(&self) -> Option<Link> {
        let Goal::Compare(wanted) = &self.goal else { return None };
        let mut link = self.source.link();
        link.what_if = Some(wanted.clone());
        Some(link)
    }
}

/// Settles a repeat, and the original run if that is given.
async fn settle(
    script: Arc<Script>,
    repeated: Repeated,
    original: Option<Arc<Run>>,
    meter: &Meter,
) -> Box<Trial> {
    let changed =
        Judged::new(&repeated.run, &repeated.world, &repeated.lost_majorities, meter).await;
    let original = match original {
        Some(run) => Some(Judged::new(&run, &script.world, &script.lost_majorities, meter).await),
        None => None,
    };
    Box::new(Trial { script, repeated, changed, original })
}

async fn start(
    script: Arc<Script>,
    change: Change,
    meter: &Meter,
) -> Result<(Arc<Script>, Repeat), String> {
    Ok((Arc::clone(&script), Repeat::start(script, Some(&change), meter).await?))
}
