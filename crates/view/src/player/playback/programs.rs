//! The playback's part in running programs: it owns their workers, with the timeline.

use crate::player::highlights::Cursor;
use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::world::{Input, WorkerCommand, Workers};

use super::Playback;

impl Playback {
    pub(crate) const fn workers_mut(&mut self) -> &mut Workers {
        self.timeline.workers_mut()
    }

    pub(crate) fn take_worker_commands(&mut self) -> Vec<WorkerCommand> {
        self.timeline.take_worker_commands()
    }

    /// Returns whether the cursor cannot advance before a worker has replied; that is then asked.
    pub(crate) fn waits_for_worker(&mut self) -> bool {
        self.timeline.waits_for_worker()
    }

    /// Goes to the end of what was run ahead, if programs have taken turns there. An input before these
    /// would need new workers, which take seconds to start.
    pub(crate) fn catch_up_with_programs(&mut self) {
        let here = self.timeline.world().position();
        let head = self.timeline.history().head();
        let end = Cursor { position: head.position(), at: head.now() };
        if self.is_rest_unseen() && self.timeline.has_turns_since(here) {
            self.seek(end.position);
            self.timeline.idle_until(end.at);
            self.poll_lesson();
        }
    }

    /// Does the same only if the user misses nothing: no moment follows, and the programs only wait.
    pub(crate) fn catch_up_with_waiting_programs(&mut self) {
        let timeline = &self.timeline;
        let here = self.timeline.world().position();
        let mut later = timeline.inputs().iter().rev().take_while(|logged| logged.position >= here);
        let only_waits = later.all(|logged| match &logged.input {
            Input::Program { does: ProgramInput::Reply(reply), .. } => {
                reply.effects.iter().all(|effect| effect.kind.is_waiting())
            }
            _ => false,
        });
        let is_free = !self.is_in_lesson() && !timeline.is_on_talk();
        if only_waits && is_free && timeline.moments().after(here).is_empty() {
            let keeps_playing = self.keeps_playing;
            self.catch_up_with_programs();
            self.keeps_playing = keeps_playing;
        }
    }
}
