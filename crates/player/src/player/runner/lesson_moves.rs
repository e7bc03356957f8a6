//! Moves of the cursor on a lesson's branch, which also put the reader at that place of the lesson.

use windtunnel_console::Drive;
use windtunnel_lesson::Playthrough;

use super::Runner;
use crate::player::playback::Playback;
use crate::player::timeline::{Cursor, Destination};

impl Runner {
    /// Goes to the end of a step that was entered before.
    pub(crate) fn go_to_step(&mut self, step: usize, playback: &mut Playback) {
        if playback.lesson.playthrough().is_some_and(|play| step >= play.furthest_step()) {
            self.go_to_lesson_head(playback);
        } else if let Some(end) = playback.lesson.read_step(step) {
            self.go_in_lesson(end, playback);
        }
    }

    /// Goes to the place where the lesson continues.
    pub(crate) fn go_to_lesson_head(&mut self, playback: &mut Playback) {
        if let Some(head) = playback.lesson.read_all(&playback.timeline) {
            self.go_in_lesson(head, playback);
        }
        // The lesson knows what it waits for only after a poll.
        self.then_own("poll the lesson", |_, playback| playback.poll_lesson());
    }

    /// Pauses, and goes to a place on the lesson's branch.
    pub(crate) fn go_in_lesson(&mut self, cursor: Cursor, playback: &mut Playback) {
        let Some(branch) = playback.lesson.branch() else { return };
        self.pause(playback);
        self.go_to(branch, Destination::Cursor(cursor), playback);
    }

    /// Goes to the end of the lesson's branch. If the learner has taken changes back, the lesson continues
    /// without them.
    pub(crate) fn go_to_design(&mut self, playback: &mut Playback) {
        let here = playback.world().position();
        let has_later_inputs = playback.inputs().last().is_some_and(|last| last.position >= here);
        let is_in_task = |play: &Playthrough| play.allows_input_at(here, false);
        if has_later_inputs && playback.lesson.playthrough().is_some_and(is_in_task) {
            playback.prepare_for_input();
            playback.poll_lesson();
        } else {
            self.go_to_lesson_head(playback);
        }
    }
}
