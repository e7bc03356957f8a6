//! The moves of a lesson, with what they need beyond the timeline: pausing, undo and feedback.

use std::sync::Arc;

use crate::player::highlights::Cursor;
use crate::player::lesson_runner::{Divergence, LessonRunner};
use windtunnel_engine::kernel::LoggedInput;
use windtunnel_engine::world::{Input, TopologyError};
use windtunnel_lesson::{Lesson, LessonEvent, Playthrough, WaitReason};

use super::{Mode, Playback};

impl Playback {
    /// Creates a playback at the beginning of a lesson, which has not been polled yet.
    pub(crate) fn for_lesson(lesson: Arc<Lesson>) -> Result<Self, TopologyError> {
        let world = lesson.initial_world()?;
        let play = Playthrough::new(lesson, &world);
        let playback = Self::new(world);
        Ok(Self { lesson: LessonRunner::new(play, &playback.timeline), ..playback })
    }

    pub(crate) const fn lesson(&self) -> &LessonRunner {
        &self.lesson
    }

    /// Returns whether the current branch is that of a lesson.
    pub(crate) fn is_in_lesson(&self) -> bool {
        self.lesson.is_on_branch(&self.timeline)
    }

    /// Returns the lesson, for the learner's choices. Its moves need the timeline, so they are made here.
    pub(crate) const fn lesson_mut(&mut self) -> &mut LessonRunner {
        &mut self.lesson
    }

    /// Lets the lesson see this moment, and applies its next inputs.
    pub(crate) fn poll_lesson(&mut self) {
        while let Some(inputs) = self.lesson.poll(&mut self.timeline) {
            inputs.into_iter().for_each(|input| self.apply_input(input));
        }
    }

    /// Marks the visible part of the lesson as read.
    pub(crate) fn reveal_lesson(&mut self) {
        self.lesson.reveal(&self.timeline);
    }

    /// Enters the next step. Returns false if this one is not over yet.
    pub(crate) fn enter_next_step(&mut self) -> bool {
        self.flush_moments();
        self.lesson.enter_next_step(self.timeline.world())
    }

    /// Applies a recorded input of an open task at its time.
    pub(crate) fn replay_task_input(&mut self, logged: &LoggedInput<Input>) {
        self.timeline.idle_until(logged.at);
        let inputs = self.lesson.replay_task_input(&logged.input, self.timeline.world());
        inputs.into_iter().for_each(|input| self.apply_input(input));
    }

    /// Starts a branch beside the lesson's.
    pub(crate) fn leave_lesson(&mut self) {
        self.push_undo();
        self.pause();
        self.lesson.leave(&mut self.timeline);
    }

    /// Returns whether the current branch is that of a lesson, or of the test of its exercise.
    pub(crate) fn is_explained_by_lesson(&self) -> bool {
        self.is_in_lesson() || self.lesson.test_here(&self.timeline).is_some()
    }

    /// Begins the test of a step's exercise, on a new branch from the end of that step.
    pub(crate) fn begin_test(&mut self, step: usize) {
        self.return_to_lesson();
        self.go_to_step(step);
        self.leave_lesson();
        self.lesson.begin_test(&self.timeline);
    }

    /// Ticks off the exercise for which the lesson waits, if the reader is there.
    pub(crate) fn pass_exercise(&mut self) {
        if self.lesson.playthrough().is_some_and(Playthrough::waits_for_exercise) {
            self.lesson.do_task();
            self.poll_lesson();
        }
    }

    /// Leaves the lesson's branch before time passes: its own time stands still while it waits for the
    /// reader.
    pub(crate) fn leave_waiting_lesson(&mut self) {
        if self.lesson.waits_for_reader(&self.timeline) && self.timeline.at_head() {
            self.leave_lesson();
        }
    }

    /// Returns to the lesson's branch: to the place where the lesson continues or, after going back in it, to
    /// the moment that was left.
    pub(crate) fn return_to_lesson(&mut self) {
        let Some(branch) = self.lesson.branch().filter(|own| *own != self.timeline.branch()) else {
            return;
        };
        let left = self.left_at(branch);
        self.push_undo();
        self.pause();
        self.timeline.switch(branch);
        if left.is_some_and(|left| self.lesson.resume_reading(&mut self.timeline, left)) {
            self.after_seek();
        } else {
            self.go_to_lesson_head();
        }
    }

    /// Goes to the end of a step that was entered before.
    pub(crate) fn go_to_step(&mut self, step: usize) {
        if self.lesson.playthrough().is_some_and(|play| step >= play.furthest_step()) {
            self.go_to_lesson_head();
        } else if self.lesson.go_to_step(&mut self.timeline, step) {
            self.after_seek();
        }
    }

    /// Goes to the place where the lesson continues, in a world in which it works up to this step.
    pub(crate) fn prepare_for_step(&mut self, step: usize) {
        self.go_to_lesson_head();
        self.switch_world_if_failing(step);
    }

    /// Begins the step again, on a new branch; undo restores the former one. Returns false if there is none.
    pub(crate) fn restart_step(&mut self) -> bool {
        self.push_undo_with_lesson();
        let restarted = self.lesson.restart_step(&mut self.timeline);
        if restarted {
            self.after_seek();
        }
        restarted
    }

    /// Goes to the moment after an event of a step, as if the lesson had done everything before by itself.
    /// Returns false if there is no such event.
    pub(crate) fn skip_to(&mut self, step: usize, event: &LessonEvent) -> bool {
        self.flush_moments();
        let skipped = self.lesson.skip_to(&mut self.timeline, step, event);
        if skipped {
            self.mode = Mode::Paused;
            self.flights = None;
        }
        skipped
    }

    /// Plays the lesson ahead for this many engine steps. Returns whether there is more to do.
    pub(crate) fn prepare_lesson(&mut self, steps: u32) -> bool {
        let was_running = self.lesson.is_trial_running();
        let more =
            self.mode != Mode::Lookahead && self.lesson.prepare(steps, self.timeline.filter());
        if was_running && !self.lesson.is_trial_running() {
            self.avoid_wrong_question();
        }
        more
    }

    /// Switches to the world of the reference run if an open question has another answer in the learner's:
    /// its choices would not fit.
    pub(crate) fn avoid_wrong_question(&mut self) {
        let step = self.lesson.step();
        if self.lesson.fails_by(step)
            && matches!(self.lesson.wait_reason(&self.timeline), Some(WaitReason::Choice(_)))
            && self.mode == Mode::Paused
            && self.timeline.at_head()
        {
            self.switch_world_if_failing(step);
        }
    }

    /// Returns where the lesson has differed from the reference run since its log had this length.
    pub(crate) fn check_lesson(&mut self, log_len: usize) -> Option<Divergence> {
        self.lesson.check_progress(&self.timeline, log_len)
    }

    /// Switches to the world of the reference run before a step that would not work in the learner's.
    fn switch_world_if_failing(&mut self, step: usize) {
        if !self.lesson.has_trial() {
            return;
        }
        while self.prepare_lesson(u32::MAX) {}
        if self.lesson.fails_by(step) {
            self.switch_world(self.lesson.log_len(), self.timeline.cursor());
            // The lesson must be asked what it waits for there.
            self.poll_lesson();
        }
    }

    /// Continues in the world of the reference run, from the point where the learner's log had this length.
    /// Undo restores the learner's world at `left`. Returns false if that is impossible.
    pub(crate) fn switch_world(&mut self, log_len: usize, left: Cursor) -> bool {
        self.flush_moments();
        let branch = self.timeline.branch();
        let switched = self.lesson.switch_world(&mut self.timeline, log_len);
        if switched {
            self.push_undo_to(branch, left, None);
            self.mode = Mode::Paused;
            self.flights = None;
        }
        switched
    }

    fn go_to_lesson_head(&mut self) {
        if self.lesson.go_to_head(&mut self.timeline) {
            self.after_seek();
        }
        // The lesson must be asked what it waits for.
        self.poll_lesson();
    }
}
