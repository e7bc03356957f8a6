//! Controls and playgrounds. A playground is the sandbox with a block of controls and a clock that runs at a
//! constant rate; a step of a lesson can have controls too.

use std::sync::Arc;

use windtunnel_lesson::controls::{Controls, Values};
use windtunnel_lesson::{Lesson, Playthrough};
use windtunnel_view::Pace;
use windtunnel_view::stage::layout::Unfolding;

use super::Player;
use super::input::Action;
use super::modes::{Goal, Mode, Run};
use super::playback::Playback;

impl Playback {
    /// Returns the playground that is being played, if any.
    pub const fn playground(&self) -> Option<&Arc<Lesson>> {
        self.playground.as_ref()
    }

    /// Returns the lesson or playground that is being played; none in a scene.
    pub fn lesson_or_playground(&self) -> Option<&Arc<Lesson>> {
        self.playthrough().map(Playthrough::lesson).or(self.playground())
    }

    /// Returns the controls that are in view.
    pub(super) fn controls(&self) -> Option<&Arc<Controls>> {
        if let Some(playground) = &self.playground {
            return playground.playground_controls();
        }
        let play = self.lesson.playthrough()?;
        let (last_seen, _) = play.items().pop()?;
        play.lesson().steps.get(play.step())?.controls_until(last_seen)
    }
}

impl Player {
    /// Configures the player for a playground, which begins in real time.
    pub(crate) fn set_playground(&mut self, playground: Arc<Lesson>) {
        if playground.shows_servers {
            self.view.set_unfolding(Unfolding::Always);
        }
        self.playback.playground = Some(playground);
        self.playback.preferences.pace = Pace::Clock { factor: 1.0 };
    }

    /// Starts the clock of a playground that has traffic or a countdown, unless the user has gone back in
    /// it or prefers less motion.
    pub(super) fn resume_playground(&mut self) {
        let may_autoplay =
            self.playback.playground().is_some() && self.playback.policy().is_animated;
        if may_autoplay && self.playback.timeline.at_head() && !self.playback.is_at_rest() {
            self.play();
        }
    }

    /// Uses the control with this index. If a value is wrong, nothing changes, and the control says why.
    pub(super) fn use_control(&mut self, index: usize, values: &Values) {
        let Some(controls) = self.playback.controls() else { return };
        match controls.press(index, values, self.playback.timeline.console(), self.world()) {
            Err(refusal) => {
                let world = self.playback.timeline.world();
                self.playback.presses.refuse(refusal, world);
                self.playback.recorder.note_refusal(world);
                if let Mode::Clock(clock) = &mut self.runner.mode {
                    clock.hold_answer();
                }
            }
            Ok(press) => {
                self.playback.preferences.is_by_hop = false;
                self.notice = None;
                self.act(Action::Press(press));
            }
        }
    }

    /// Runs to the end of the long wait that the clock has named. Returns false if there is no such wait.
    pub(super) fn skip_wait(&mut self) -> bool {
        let Mode::Clock(clock) = &self.runner.mode else { return false };
        let Some(at) = clock.skips_to() else { return false };
        let run = Run::new(Goal::EndOfWait(at), &self.playback.timeline);
        self.set_mode(Mode::Run(Box::new(run)));
        self.runner.then("play by the clock", Self::play_by_clock);
        true
    }
}
