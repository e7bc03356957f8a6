//! The work of a what-if, in slices: the run is studied once, and then repeated.

use std::sync::Arc;

use windtunnel_engine::world::Workers;
use windtunnel_engine::world::what_if::{Analysis, Change, Repeat, Repeated, Run, Script};
use windtunnel_lesson::link::{Link, LinkedWhatIf};

use super::model::Progress;
use super::seeds::SEEDS;
use super::source::Source;

/// The purpose of a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Goal {
    /// To compare the run with a changed one, and to show a position of one of them.
    Compare { change: Change, shows_changed: bool, position: u64 },
    /// To try other seeds.
    Seeds,
}

#[derive(Debug)]
enum Phase {
    Analysis(Box<Analysis>),
    Repeat(Arc<Script>, Box<Repeat>),
}

/// The work on one repeat of a run.
#[derive(Debug)]
pub(super) struct Job {
    pub(super) source: Source,
    goal: Goal,
    phase: Phase,
}

/// A repeated run, with what is needed to show it or to repeat it again.
pub(super) struct FinishedJob {
    pub(super) source: Source,
    pub(super) goal: Goal,
    pub(super) script: Arc<Script>,
    pub(super) repeated: Repeated,
}

/// The state of a job after a slice.
pub(super) enum Outcome {
    Working(Box<Job>),
    Done(Box<FinishedJob>),
}

impl Job {
    pub(super) fn new(source: Source, goal: Goal) -> Result<Self, String> {
        let analysis = Analysis::new(Run::clone(&source.whole)).map_err(|why| why.to_string())?;
        Ok(Self { source, goal, phase: Phase::Analysis(Box::new(analysis)) })
    }

    /// Creates a job for a run that was studied before.
    pub(super) fn repeating(
        source: Source,
        goal: Goal,
        script: Arc<Script>,
        change: &Change,
    ) -> Result<Self, String> {
        let repeat = Box::new(Repeat::new(Arc::clone(&script), Some(change))?);
        Ok(Self { source, goal, phase: Phase::Repeat(script, repeat) })
    }

    /// Works for this many steps. `seed` is the change to make if the goal has none.
    pub(super) fn work(
        mut self,
        workers: &mut Workers,
        steps: u32,
        seed: Option<&Change>,
    ) -> Result<Outcome, String> {
        let has_ended = match &mut self.phase {
            Phase::Analysis(analysis) => analysis.work(steps),
            Phase::Repeat(_, repeat) => repeat.work_with(workers, steps),
        };
        if !has_ended {
            return Ok(Outcome::Working(Box::new(self)));
        }
        let Self { source, goal, phase } = self;
        match phase {
            Phase::Analysis(analysis) => {
                let change = match &goal {
                    Goal::Compare { change, .. } => change.clone(),
                    Goal::Seeds => seed.cloned().ok_or("All seeds were tried.")?,
                };
                let job = Self::repeating(source, goal, Arc::new(analysis.finish()), &change)?;
                Ok(Outcome::Working(Box::new(job)))
            }
            Phase::Repeat(script, repeat) => Ok(Outcome::Done(Box::new(FinishedJob {
                source,
                goal,
                script,
                repeated: repeat.finish(),
            }))),
        }
    }

    /// Returns whether a worker has to reply before it can go on.
    pub(super) fn is_waiting(&self) -> bool {
        matches!(&self.phase, Phase::Repeat(_, repeat) if repeat.is_waiting())
    }

    /// Returns how far the work has come, after this many seeds.
    pub(super) fn progress(&self, tried: u64) -> Progress {
        let (analysis, repeat) = match &self.phase {
            Phase::Analysis(analysis) => (analysis.percent(), 0),
            Phase::Repeat(_, repeat) => (100, repeat.percent()),
        };
        match &self.goal {
            Goal::Compare { change, .. } => Progress {
                what: format!("Repeating the run {}", change.label()),
                percent: (analysis + repeat) / 2,
            },
            Goal::Seeds => Progress {
                what: format!("Trying {SEEDS} seeds"),
                percent: (analysis + tried * 100 + repeat) / (SEEDS + 1),
            },
        }
    }

    /// Returns a link to the pair that it leads to, if any.
    pub(super) fn link(&self) -> Option<Link> {
        let Goal::Compare { change, shows_changed, position } = self.goal.clone() else {
            return None;
        };
        let mut link = self.source.link();
        link.what_if = Some(LinkedWhatIf { change, shows_changed, position });
        Some(link)
    }
}
