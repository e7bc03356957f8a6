//! The two keys of a presentation, and the way back to it from a speaker's experiment.

use windtunnel_engine::world::World;
use windtunnel_what_if::RecordedRun;

use crate::player::Player;
use crate::player::command::{Direction, LessonCommand};
use crate::player::lessons::PrepareUntil;
use crate::player::presentation::has_played_question;
use crate::player::presentation::improvising::dropped_notice;
use crate::player::runner::modes::Mode;

impl Player {
    /// Goes on or back by one slide.
    pub(super) fn move_presentation(&mut self, direction: Direction) {
        if self.presentation.turn_slide(direction, &self.playback, &self.runner) {
            return;
        }
        match direction {
            Direction::Next => self.next_part(),
            Direction::Previous => self.go_to_previous_stop(),
        }
    }

    /// Opens the question of this step again, if it has been played, or else goes to the step before.
    fn go_to_previous_stop(&mut self) {
        let was_in_lesson = self.playback.is_in_lesson();
        let lesson = self.playback.lesson.view(&self.playback.timeline);
        if was_in_lesson && lesson.is_some_and(|lesson| has_played_question(&lesson)) {
            self.dispatch_lesson(LessonCommand::Again);
        } else {
            self.previous_part();
        }
        if was_in_lesson {
            self.presentation.show_last_slide();
        }
    }

    /// Returns whether the speaker has left the lesson or the recorded run that they present.
    pub(super) fn is_beside_presentation(&self) -> bool {
        let has_left_lesson = self.playback.lesson.is_active() && !self.playback.is_in_lesson();
        self.playback.timeline.is_off_presentation()
            || (self.view.hints().is_presented && has_left_lesson)
    }

    /// Leaves the current branch through `go_back`, and then says which of its actions the presentation
    /// lacks.
    pub(super) fn go_back_with_notice(&mut self, go_back: impl FnOnce(&mut Self)) {
        // A talk is often shown to a room without being presented.
        if !self.is_beside_presentation() && !self.playback.is_talk() {
            return go_back(self);
        }
        let run = self.playback.run();
        let world = self.playback.last_world().clone();
        go_back(self);
        self.runner
            .then("say what is dropped", move |player| player.announce_dropped(&run, &world));
    }

    /// Shows the notice for a run that was left, given the world at its end.
    fn announce_dropped(&mut self, run: &RecordedRun, world: &World) {
        let Some(notice) = dropped_notice(run, world, &self.playback) else { return };
        let offers_what_if = notice.what_if().is_some();
        self.notice = Some(notice);
        if offers_what_if && self.playback.lesson.is_active() {
            self.runner.set_mode(Mode::Prepare(PrepareUntil::All), &mut self.playback);
        }
    }
}
