//! A lesson that plays itself, step by step: it predicts what the author expects, and every goal is reached
//! for the learner. The player runs one beside the learner's world, to know whether the rest of the lesson
//! would still be true there, and to continue in the author's world if not.

use std::sync::Arc;

use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::{History, KEYFRAME_INTERVAL, TopologyError, World};
use windtunnel_what_if::RecordedRun;

use crate::format::model::{ItemId, Lesson, Part};
use crate::play::budget::Budget;
use crate::play::driver::{Driver, Observer};
use crate::play::playthrough::{Playthrough, WaitReason};

/// A lesson that plays itself.
#[derive(Debug, Clone)]
pub struct Autoplay {
    pub(crate) driver: Driver<Playthrough>,
    history: History,
    /// True once the lesson has been polled in this world.
    has_begun: bool,
    ended: bool,
}

impl Autoplay {
    /// Starts a whole lesson from its beginning.
    ///
    /// # Errors
    /// Why its world is invalid.
    pub fn new(lesson: &Arc<Lesson>) -> Result<Self, TopologyError> {
        let world = lesson.initial_world()?;
        let play = Playthrough::new(Arc::clone(lesson), &world);
        Ok(Self::from(play, world))
    }

    /// Continues a lesson from its current place in a world.
    pub fn from(play: Playthrough, world: World) -> Self {
        Self {
            driver: Driver::with_lesson(play, Budget::generous()),
            history: History::new(world, KEYFRAME_INTERVAL),
            has_begun: false,
            ended: false,
        }
    }

    /// Returns the lesson as far as it has been played.
    pub const fn play(&self) -> &Playthrough {
        &self.driver.lesson
    }

    /// Returns the history of its world.
    pub const fn history(&self) -> &History {
        &self.history
    }

    /// Returns its run so far.
    pub fn run(&self) -> RecordedRun {
        let inputs = self.history.branches().first().map(|branch| branch.inputs.clone());
        let topology = self.history.start().topology().clone();
        RecordedRun {
            topology,
            inputs: inputs.unwrap_or_default(),
            end: self.history.cursor().position(),
        }
    }

    /// Returns whether the lesson is over: it reached its end, or cannot continue.
    pub const fn is_over(&self) -> bool {
        self.ended
    }

    /// Returns what the lesson waits for; `None` at its beginning and right after a decision.
    pub fn waiting(&self) -> Option<WaitReason> {
        if self.has_begun { self.play().last_wait_reason() } else { None }
    }

    /// Does the next thing that the lesson needs, and calls `observe` with the world after each step and
    /// input. Returns false once the lesson cannot continue.
    pub fn advance(&mut self, observe: &mut impl FnMut(&World)) -> bool {
        self.try_advance(observe).unwrap_or(false)
    }

    /// Does what [`Self::advance`] does, but fails if the driver's budget is exceeded.
    pub(crate) fn try_advance(&mut self, observer: &mut dyn Observer) -> Result<bool, String> {
        if self.ended {
            return Ok(false);
        }
        let goes_on = self.answer(observer);
        self.ended = goes_on != Ok(true);
        goes_on
    }

    /// Advances the world, predicts, reaches a goal or goes on to the next step, whichever is needed.
    fn answer(&mut self, observer: &mut dyn Observer) -> Result<bool, String> {
        let Some(reason) = self.waiting() else {
            self.has_begun = true;
            self.driver.poll(&mut self.history, observer)?;
            return Ok(true);
        };
        let play = &mut self.driver.lesson;
        let world = self.history.cursor();
        match reason {
            WaitReason::Choice(item) => {
                let expected = match play.lesson().part(ItemId { step: play.step(), item }) {
                    Some(Part::Ask(ask)) => ask.expected,
                    _ => 0,
                };
                Ok(play.choose(item, Some(expected)))
            }
            WaitReason::Goal(_) if play.solve_goal(world) => Ok(true),
            WaitReason::Engine | WaitReason::Goal(_) => {
                self.driver.step(Time::MAX, &mut self.history, observer)
            }
            WaitReason::Next => Ok(play.next(world).is_some()),
            WaitReason::End | WaitReason::Stuck => Ok(false),
        }
    }
}
