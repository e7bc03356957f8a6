//! The playback of a world: its current activity, and what follows each step of time.

use crate::client::OpId;
use crate::kernel::{BranchId, LoggedInput, ProcId, Time};
use crate::view::Pace;
use crate::world::{Input, World};

use super::film::{Cursor, Scene};
use super::lesson::{ActiveLesson, LessonState};
use super::play::Clock;
use super::replay::{Replay, is_talk};
use super::signals::Signals;
use super::timeline::Timeline;
use super::until::Wanted;

/// The player's current activity.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Mode {
    /// Nothing.
    Rest,
    /// Playing.
    Play,
    /// Playing up to the next hop.
    Hop,
    /// Running as fast as possible.
    Run(Run),
    /// Looking ahead, to choose what to show.
    Ahead,
    /// Showing the film of that.
    Highlights,
}

/// A run as fast as possible.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Run {
    pub(super) goal: Goal,
    /// The time at which it began.
    pub(super) from: Time,
    /// The time at which it gives up.
    pub(super) limit: Time,
}

/// The goal of a run.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Goal {
    /// The next hop.
    Hop,
    /// The end of an operation.
    OpEnd,
    /// The end of this operation of a client.
    Op(ProcId, OpId),
    /// No open operation, nothing in flight.
    Idle,
    /// A time.
    Time(Time),
    /// The condition in [`Playback::wanted`].
    Condition,
}

/// A moment that undo can restore.
#[derive(Debug, Clone)]
pub(super) struct Moment {
    pub(super) branch: BranchId,
    pub(super) spot: Cursor,
    /// The former state of the lesson, if it has taken another branch since.
    pub(super) course: Option<Box<ActiveLesson>>,
}

/// Moves the current moment. At each step, the lesson and the console may give the world new inputs.
#[derive(Debug)]
pub struct Playback {
    /// The branches of history, and the current moment.
    pub timeline: Timeline,
    /// The lesson that is being played.
    pub lesson: LessonState,
    pub(super) clock: Clock,
    pub(super) signals: Signals,
    pub(super) mode: Mode,
    pub(super) pace: Pace,
    pub(super) at_rest: bool,
    /// True while the user goes from step to step: then nothing else starts the clock.
    pub(super) is_stepping: bool,
    /// The position of the action that started the clock, until the user stops it or steps.
    pub(super) acted: Option<u64>,
    /// The session that is being restored.
    pub(super) replay: Option<Replay>,
    /// The condition that the current run waits for.
    pub(super) wanted: Option<Wanted>,
    /// The next time at which the lesson or the console must be asked, even if nothing happens until
    /// then.
    pub(super) expected: Option<Time>,
    /// The steps for the next film, while looking ahead.
    pub(super) scenes: Option<Vec<Scene>>,
    pub(super) undo: Vec<Moment>,
}

impl Playback {
    pub(super) fn new(world: World) -> Self {
        Self {
            timeline: Timeline::new(world),
            lesson: LessonState::default(),
            clock: Clock::default(),
            signals: Signals::new(),
            mode: Mode::Rest,
            pace: Pace::default(),
            at_rest: false,
            is_stepping: false,
            acted: None,
            replay: None,
            wanted: None,
            expected: None,
            scenes: None,
            undo: Vec::new(),
        }
    }

    /// Gives recorded inputs at their recorded positions.
    pub(super) fn give_again(&mut self, inputs: &[LoggedInput<Input>], position: Option<u64>) {
        self.timeline.set_script(position.is_some_and(|position| is_talk(inputs, position)));
        let mut replay = Replay::new(inputs, position);
        while !self.repeat_slice(&mut replay, u32::MAX) {}
        if let Some(position) = position {
            self.timeline.history.seek(position);
        }
        self.moved();
    }

    /// Makes it play at least until this time, even if nothing happens until then. If it had come to rest
    /// by itself, it plays on.
    pub fn expect(&mut self, at: Option<Time>) {
        let now = self.timeline.world().now();
        self.expected = at.filter(|at| *at > now);
        if self.expected.is_some() && self.at_rest && self.timeline.history.at_head() {
            self.play();
        }
    }

    /// Resets everything that was computed for the cursor's former position.
    pub(super) fn moved(&mut self) {
        self.clock = Clock::default();
        self.at_rest = false;
    }
}
