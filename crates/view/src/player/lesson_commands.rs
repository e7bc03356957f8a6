//! The commands of a lesson. When the lesson then waits for the engine, the player looks ahead until it waits
//! for the learner again.

use std::sync::Arc;

use windtunnel_engine::world::TopologyError;
use windtunnel_lesson::{Lesson, LessonEvent};

use super::Player;
use super::command::LessonCommand;
use super::lookahead::Until;
use super::playback::Playback;

/// The result of a slice of background work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Prepared {
    /// True if there is more to do.
    pub more: bool,
    /// True if the view model has changed: the lesson has switched to its own cluster.
    pub changed: bool,
}

impl Player {
    /// Creates a player for a lesson, at its beginning.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn for_lesson(lesson: Arc<Lesson>) -> Result<Self, TopologyError> {
        Self::for_lesson_at(lesson, 0)
    }

    /// Creates a player for a lesson at the beginning of a step, in the world of the reference run.
    ///
    /// # Errors
    /// If the lesson's world is invalid.
    pub fn for_lesson_at(lesson: Arc<Lesson>, step: usize) -> Result<Self, TopologyError> {
        Self::for_lesson_after(lesson, step, &LessonEvent::Entered(step))
    }

    /// Does the same for the moment after an event of the step.
    pub(super) fn for_lesson_after(
        lesson: Arc<Lesson>,
        step: usize,
        event: &LessonEvent,
    ) -> Result<Self, TopologyError> {
        let mut playback = Playback::for_lesson(lesson)?;
        if *event != LessonEvent::Entered(0) {
            playback.skip_to(step, event);
        }
        let mut player = Self::with_playback(playback);
        player.after_change();
        Ok(player)
    }

    /// Uses idle time to play the lesson ahead for this many engine steps, to know early whether it still
    /// works after what the learner has done.
    pub fn prepare(&mut self, steps: u32) -> Prepared {
        let before = self.playback.lesson().version();
        let more = self.playback.prepare_lesson(steps);
        Prepared { more, changed: self.playback.lesson().version() != before }
    }

    /// Executes a command of the lesson.
    pub(super) fn dispatch_lesson(&mut self, command: LessonCommand) {
        if !self.playback.lesson().is_active() {
            return;
        }
        // Every command is about the lesson, so it needs its branch.
        let has_passed = self.playback.lesson_mut().end_test();
        self.playback.return_to_lesson();
        if has_passed && command != LessonCommand::Again {
            self.playback.pass_exercise();
        }
        if command == LessonCommand::Return {
            return;
        }
        self.skip();
        self.playback.lesson_mut().clear_remarks();
        let Some(play) = self.playback.lesson().playthrough() else { return };
        let step = play.step();
        let furthest = play.furthest_step();
        match command {
            LessonCommand::Next if step < furthest => self.playback.go_to_step(step + 1),
            LessonCommand::Next => {
                self.playback.prepare_for_step(step + 1);
                if self.playback.enter_next_step() {
                    self.continue_lesson();
                }
            }
            LessonCommand::Back => self.playback.go_to_step(step.saturating_sub(1)),
            LessonCommand::GoTo(to) if to <= furthest => self.playback.go_to_step(to),
            LessonCommand::GoTo(to) => {
                self.playback.push_undo_with_lesson();
                if self.playback.skip_to(to, &LessonEvent::Entered(to)) {
                    self.continue_lesson();
                }
            }
            LessonCommand::Choose(item, choice) => {
                self.playback.prepare_for_step(step);
                self.look_ahead(Until::LessonWaits, |player| {
                    player.playback.lesson_mut().choose(item, choice);
                    player.playback.poll_lesson();
                });
            }
            LessonCommand::DoIt => {
                self.playback.prepare_for_step(step);
                self.do_task();
            }
            LessonCommand::Again if self.playback.restart_step() => self.continue_lesson(),
            _ => {}
        }
    }

    /// Continues a lesson that waits for the engine.
    pub(super) fn continue_lesson_if_waiting(&mut self) {
        let timeline = self.playback.timeline();
        let lesson = self.playback.lesson();
        if !self.is_showing() && timeline.at_head() && lesson.waits_for_engine(timeline) {
            self.look_ahead(Until::LessonWaits, |_| {});
        }
    }

    /// Lets the lesson go on until it waits for the learner.
    pub(super) fn continue_lesson(&mut self) {
        self.look_ahead(Until::LessonWaits, |player| player.playback.poll_lesson());
    }

    /// Does the open task for the learner.
    pub(super) fn do_task(&mut self) {
        self.look_ahead(Until::LessonWaits, |player| {
            player.playback.lesson_mut().do_task();
            player.playback.poll_lesson();
        });
    }
}
