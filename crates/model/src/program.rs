//! The user's programs, as their tab shows them.

use windtunnel_diagnosis::{Diagnosis, Offer};
use windtunnel_engine::client::user_program::{Fragment, Language, Output, Source, UserProgram};
use windtunnel_engine::kernel::{ProcId, ProcState};

/// The programs at the moment that is shown.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Programs {
    /// All of them, oldest first.
    pub all: Vec<ProgramView>,
    /// The regions in which a new one can run.
    pub regions: Vec<String>,
    /// The program and the line that sent the selected message, if that is known.
    pub sender: Option<(ProcId, Source)>,
    /// A note that is shown while a program is re-run up to this moment.
    pub rerun: Option<String>,
}

/// A user's program, as the page shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProgramView {
    /// Its name, by which commands refer to it.
    pub name: String,
    /// Its process: it is `Entity::App(process)` on the stage.
    pub process: ProcId,
    /// Its language.
    pub language: Language,
    /// The region in which it runs.
    pub region: String,
    /// Its state.
    pub state: ProgramState,
    /// Its fragments, each with its error and hint. Fragment 1 is the first.
    pub fragments: Vec<Fragment>,
    /// Its output so far.
    pub output: Output,
    /// The source line at which the program is waiting.
    pub waits: Option<Source>,
    /// Why its last fragment has failed or waits, if the cause lies in the cluster.
    pub diagnosis: Option<Diagnosis>,
    /// The actions that are offered to fix the diagnosed problem.
    pub offers: Vec<Offer>,
}

impl ProgramView {
    /// Returns whether `code` is the program's last fragment, and has ended without an error, a hint or a
    /// diagnosed problem.
    pub fn has_succeeded(&self, code: &str) -> bool {
        let is_fine = |last: &Fragment| {
            *last.code == *code && last.is_done && last.error.is_none() && last.hint.is_none()
        };
        matches!(self.state, ProgramState::Running | ProgramState::Finished)
            && self.fragments.last().is_some_and(is_fine)
            && self.diagnosis.as_ref().is_none_or(|it| it.cause.is_idle())
    }
}

/// The state of a program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProgramState {
    /// Its code came from a link or a saved session, and does not run until the user says so.
    Dormant,
    /// A fragment runs.
    Running,
    /// It was interrupted, and a fragment still runs.
    Stopping,
    /// Its fragments have ended. It keeps its variables and subscriptions.
    Finished,
    /// Its fragments have ended, the last one with an error. It keeps its variables and subscriptions.
    Failed,
    /// Its process is paused.
    Paused,
    /// Its process was killed. The program restarts when the process does.
    Killed,
    /// It has ended for good.
    Stopped,
}

impl ProgramState {
    /// Returns the state of a program that may run, given that of its process.
    pub fn new(program: &UserProgram, state: ProcState) -> Self {
        if program.has_ended() {
            return Self::Stopped;
        }
        let has_failed = program.fragments().last().is_some_and(|last| last.error.is_some());
        match state {
            ProcState::Down => Self::Killed,
            ProcState::Paused => Self::Paused,
            ProcState::Up => match (program.is_running(), program.is_interrupted()) {
                (true, true) => Self::Stopping,
                (true, false) => Self::Running,
                (false, false) if has_failed => Self::Failed,
                (false, _) => Self::Finished,
            },
        }
    }

    /// Returns a word or two for it.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Dormant => "ready to run",
            Self::Running => "running",
            Self::Stopping => "stopping",
            Self::Finished => "finished",
            Self::Failed => "failed",
            Self::Paused => ProcState::Paused.name(),
            Self::Killed => "killed",
            Self::Stopped => "stopped",
        }
    }

    /// Returns whether the program has its variables: another fragment can use them, and it can be stopped.
    pub const fn is_alive(self) -> bool {
        !matches!(self, Self::Killed | Self::Stopped)
    }
}
