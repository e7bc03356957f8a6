//! Catching up with a command or a program that is ahead of the picture, before the next input.

use windtunnel_console::Drive;
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::world::Input;

use super::Runner;
use super::modes::{ActiveRun, Goal, Mode};
use crate::player::playback::Playback;
use crate::player::timeline::Destination;

impl Runner {
    /// Runs until the console's running commands have their answers, or to the end of the known events.
    pub(crate) fn await_answer(&mut self, playback: &mut Playback) {
        let timeline = &playback.timeline;
        if timeline.console().is_running(timeline.world()) {
            self.set_mode(Mode::Run(Box::new(ActiveRun::new(Goal::Answer, timeline))), playback);
            self.then_own("show the rest", |runner, playback| {
                _ = runner.play_known(playback.policy().timing, playback)
            });
        }
    }

    /// Goes to the answer of the command whose highlights are being shown, if there is one.
    pub(crate) fn await_shown_command(&mut self, playback: &mut Playback) {
        if self.shows_highlights() {
            self.await_answer(playback);
        }
    }

    /// Goes to the end of what was run ahead, if programs have taken turns there. An input before those turns
    /// would need new workers, which take seconds to start. It also goes there if the remaining steps of an
    /// offer lie ahead, because an input would drop them.
    pub(crate) fn catch_up_with_programs(&mut self, playback: &mut Playback) {
        let timeline = &playback.timeline;
        let here = playback.world().position();
        let has_steps_left = !playback.is_in_lesson()
            && timeline.inputs().last().is_some_and(|last| last.position >= here);
        if playback.recorder.is_rest_unseen(timeline)
            && (timeline.has_turns_since(here) || has_steps_left)
        {
            self.go_to(timeline.branch(), Destination::Cursor(timeline.end()), playback);
            self.then_own("poll the lesson", |_, playback| playback.poll_lesson());
        }
    }

    /// Goes to the end of what was run ahead, but only if the user misses nothing: no moment follows, and the
    /// programs only wait.
    pub(crate) fn catch_up_with_waiting_programs(&mut self, playback: &mut Playback) {
        let timeline = &playback.timeline;
        let here = playback.world().position();
        let mut later = timeline.inputs().iter().rev().take_while(|logged| logged.position >= here);
        let only_waits = later.all(|logged| match &logged.input {
            Input::Program { does: ProgramInput::Reply(reply), .. } => {
                reply.effects.iter().all(|effect| effect.kind.is_waiting())
            }
            _ => false,
        });
        let is_guided = playback.policy().is_guided;
        if only_waits && !is_guided && timeline.moments().after(here).is_empty() {
            self.catch_up_with_programs(playback);
        }
    }
}
