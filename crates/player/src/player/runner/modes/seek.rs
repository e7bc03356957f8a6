//! Going to a known moment. If history has forgotten it, its stretch is computed again first; until then
//! the cursor stays where it is.

use windtunnel_engine::kernel::BranchId;
use windtunnel_model::Busy;

use crate::player::timeline::{Destination, Recompute, Timeline};

/// A seek under way.
#[derive(Debug)]
pub(crate) struct Seek {
    branch: BranchId,
    destination: Destination,
    recompute: Option<Recompute>,
    /// True if the user has asked for this moment, and nothing else depends on it.
    is_replaceable: bool,
}

impl Seek {
    /// Begins to go to a moment of a branch, as a part of a command.
    pub(crate) fn new(timeline: &Timeline, branch: BranchId, destination: Destination) -> Self {
        let recompute = timeline.recompute(branch, destination);
        Self { branch, destination, recompute, is_replaceable: false }
    }

    /// Marks the seek as a complete command, which a later command may replace.
    pub(crate) fn into_replaceable(self) -> Self {
        Self { is_replaceable: true, ..self }
    }

    /// Returns whether a new command should take its place, instead of waiting for it.
    pub(crate) const fn can_be_given_up(&self) -> bool {
        self.is_replaceable && self.recompute.is_some()
    }

    /// Recomputes the forgotten stretch, if any, and then goes to the destination. Returns whether it has
    /// arrived.
    pub(crate) fn run(&mut self, timeline: &mut Timeline) -> bool {
        if let Some(finished) = self.recompute.take_if(|recompute| recompute.run(timeline)) {
            timeline.restore(finished);
            // The cursor is at the end of the stretch now, which must not be shown. So go on to the
            // destination even if the slice is used up.
        } else if self.recompute.is_some() || !timeline.world().meter().admits_more() {
            return false;
        }
        timeline.go_to(self.branch, self.destination);
        true
    }

    /// Returns the progress, if a forgotten stretch is being computed again.
    pub(crate) fn progress(&self) -> Option<Busy> {
        let done = Some(self.recompute.as_ref()?.progress());
        Some(Busy { what: "Going to that moment".to_owned(), done })
    }
}
