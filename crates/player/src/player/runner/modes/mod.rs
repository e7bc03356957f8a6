//! The modes of the player: the ways in which it advances its world. Each holds its own data, and has a
//! method `run` that works for the rest of the slice and returns whether it has ended.

mod clock;
mod highlights;
mod lookahead;
mod run;
mod seek;
mod testing;

use crate::player::lessons::PrepareUntil;
use crate::player::narration::recorder::Purpose;

pub(crate) use clock::Clock;
pub(crate) use highlights::Highlights;
pub(crate) use lookahead::{AtTurn, Lookahead, LookaheadEnd, Showing, Until};
pub(crate) use run::{ActiveRun, CONDITION_LIMIT, Goal};
pub(crate) use seek::Seek;
pub(crate) use testing::Testing;

/// The player's current activity.
#[derive(Debug, Default)]
pub(crate) enum Mode {
    /// Virtual time stands still.
    #[default]
    Paused,
    /// Virtual time stands still, and not even a lesson continues until the user's next command.
    Stopped,
    /// Virtual time passes at a fixed rate.
    Clock(Clock),
    /// Known events are shown by their highlights.
    Highlights(Highlights),
    /// The world runs to a goal as fast as possible.
    Run(Box<ActiveRun>),
    /// The effects of an action are run at once, to show their highlights afterwards.
    Lookahead(Box<Lookahead>),
    /// The cursor goes to a known moment.
    Seek(Box<Seek>),
    /// The lesson is played ahead off the stage: in the reference run, and in a copy of the learner's world.
    Prepare(PrepareUntil),
    /// The tests of the learner's design are played off the stage.
    Test(Box<Testing>),
}

impl Mode {
    /// Returns whether the mode is part of a request, so that later steps wait for its end.
    pub(crate) fn is_work(&self) -> bool {
        match self {
            Self::Lookahead(_) | Self::Seek(_) | Self::Prepare(_) | Self::Test(_) => true,
            Self::Run(run) => run.is_awaited(),
            Self::Paused | Self::Stopped | Self::Clock(_) | Self::Highlights(_) => false,
        }
    }

    /// Returns whether the mode goes on beyond the known events.
    pub(crate) const fn makes_new_events(&self) -> bool {
        matches!(self, Self::Clock(_) | Self::Run(_) | Self::Lookahead(_))
    }

    /// Returns whether virtual time stands still.
    pub(crate) const fn is_paused(&self) -> bool {
        matches!(self, Self::Paused | Self::Stopped)
    }

    /// Returns the purpose for which moments are recorded in this mode.
    pub(crate) fn purpose(&self) -> Purpose {
        match self {
            Self::Lookahead(_) => Purpose::Lookahead,
            Self::Run(run) if run.awaits_condition() => Purpose::Condition,
            Self::Run(_) => Purpose::Run,
            _ => Purpose::Watching,
        }
    }
}
