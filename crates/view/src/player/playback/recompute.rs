//! Jumps to moments that history has forgotten. They are computed again in slices; until then the picture
//! stays, and any other command gives the jump up.

use crate::model::Busy;
use crate::player::timeline::{Destination, Recompute};
use windtunnel_engine::kernel::{BranchId, Time};

use super::{Mode, Playback};

/// The number of engine steps per tick.
const SLICE: u32 = 3_000;

/// A jump that waits for its stretch of history.
#[derive(Debug)]
pub(super) struct Jump {
    recompute: Recompute,
    destination: Destination,
    /// The time up to which time passes there.
    idle_until: Option<Time>,
}

impl Playback {
    /// Returns whether a destination is forgotten. If so, begins to compute it, and jumps there afterwards.
    pub(super) fn jumps_later(
        &mut self,
        branch: BranchId,
        destination: Destination,
        idle_until: Option<Time>,
    ) -> bool {
        let Some(recompute) = self.timeline.recompute(branch, destination) else { return false };
        self.pause();
        self.mode = Mode::Recompute;
        self.jump = Some(Box::new(Jump { recompute, destination, idle_until }));
        true
    }

    /// Computes one slice, and jumps after the last one.
    pub(crate) fn continue_jump(&mut self) {
        let timeline = &self.timeline;
        let Some(jump) = self.jump.take_if(|jump| jump.recompute.run(timeline, SLICE)) else {
            return;
        };
        self.timeline.restore(jump.recompute);
        match jump.destination {
            Destination::Position(position) => self.seek(position),
            Destination::Time(at) => self.seek_time(at),
            Destination::Event(event) => self.seek_event(event),
        }
        if let Some(at) = jump.idle_until {
            self.timeline.idle_until(at);
        }
    }

    /// Returns how far the jump has come, if one is under way.
    pub(super) fn jump_progress(&self) -> Option<Busy> {
        let jump = self.jump.as_ref().filter(|_| self.mode == Mode::Recompute)?;
        let done = Some(jump.recompute.progress());
        Some(Busy { what: "Going to that moment".to_owned(), done })
    }
}
