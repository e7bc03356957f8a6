//! A lesson that plays itself, step by step: it predicts what the author expects, and every goal is reached
//! for the learner. The player runs one beside the learner's world, to know whether the rest of the lesson
//! would still be true there, and to continue in the author's world if not.

use std::sync::Arc;

use windtunnel_engine::world::{History, KEYFRAME_INTERVAL, TopologyError, World};
use windtunnel_what_if::RecordedRun;

use crate::format::model::{ItemId, Lesson, Part};
use crate::play::playthrough::{Playthrough, PollResult, WaitReason};

/// A lesson that plays itself.
#[derive(Debug, Clone)]
pub struct Autoplay {
    play: Playthrough,
    history: History,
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
        Self { play, history: History::new(world, KEYFRAME_INTERVAL), ended: false }
    }

    /// Returns the lesson as far as it has been played.
    pub const fn play(&self) -> &Playthrough {
        &self.play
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

    /// Returns the next thing the lesson needs.
    pub fn poll(&mut self) -> PollResult {
        self.play.poll(self.history.cursor())
    }

    /// Does what the lesson needs: gives inputs, advances the world, predicts, reaches goals, goes on to the
    /// next step. False if the lesson cannot continue.
    pub fn answer(&mut self, wanted: PollResult) -> bool {
        let goes_on = match wanted {
            PollResult::Apply(inputs) => {
                for input in inputs {
                    self.history.apply_input(input);
                }
                true
            }
            PollResult::Wait(WaitReason::Engine) => self.step_engine(),
            PollResult::Wait(WaitReason::Choice(item)) => {
                let expected = match self.part(item) {
                    Some(Part::Ask(ask)) => ask.expected,
                    _ => 0,
                };
                self.play.choose(item, Some(expected))
            }
            PollResult::Wait(WaitReason::Goal(_)) => {
                self.play.solve_goal(self.history.cursor()) || self.step_engine()
            }
            PollResult::Wait(WaitReason::Next) => self.play.next(self.history.cursor()).is_some(),
            PollResult::Wait(WaitReason::End | WaitReason::Stuck) => false,
        };
        self.ended |= !goes_on;
        goes_on
    }

    /// Does the next thing the lesson needs, then calls `observe` with the world. Returns false once the
    /// lesson cannot continue.
    pub fn advance(&mut self, observe: &mut impl FnMut(&World)) -> bool {
        if self.ended {
            return false;
        }
        let wanted = self.poll();
        let goes_on = self.answer(wanted);
        observe(self.history.cursor());
        goes_on
    }

    /// Returns the content of an item of the current step.
    pub fn part(&self, item: usize) -> Option<&Part> {
        self.play.lesson().part(ItemId { step: self.play.step(), item })
    }

    /// Advances by one step, or to the time at which the lesson must be polled again.
    fn step_engine(&mut self) -> bool {
        let next = self.history.next_at();
        match self.play.wakes_at() {
            Some(wake) if next.is_none_or(|next| next > wake) => {
                self.history.idle_until(wake);
                self.history.cursor().now() >= wake
            }
            _ => self.history.forward(),
        }
    }
}
