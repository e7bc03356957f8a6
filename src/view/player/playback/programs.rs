//! The playback's part in running programs: it owns their workers, with the timeline.

use crate::view::player::highlights::Cursor;
use crate::world::{WorkerCommand, Workers};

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
        let (here, head) = (self.timeline.world().position(), self.timeline.history().head());
        let end = Cursor { position: head.position(), at: head.now() };
        if self.is_rest_unseen() && self.timeline.has_turns_since(here) {
            self.seek(end.position);
            self.timeline.idle_until(end.at);
            self.poll_lesson();
        }
    }
}
