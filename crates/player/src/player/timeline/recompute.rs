//! Computes a forgotten stretch of a branch again, with its hops.

use windtunnel_engine::kernel::{BranchId, EventId, Replay, Time};
use windtunnel_engine::world::World;
use windtunnel_events::step_index::StepIndex;

use super::{Cursor, Timeline};

/// A moment of a branch to go to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Destination {
    /// A position, as it was when it was first reached.
    Position(u64),
    /// A position, after some time has passed there.
    Cursor(Cursor),
    /// The last moment of the current branch at or before a time.
    Time(Time),
    /// The position just after an event.
    Event(EventId),
}

impl Destination {
    /// Returns whether this world has yet to get there, or cannot know that it is there.
    fn is_ahead_of(self, world: &World) -> bool {
        match self {
            Self::Position(position) | Self::Cursor(Cursor { position, .. }) => {
                world.position() < position
            }
            Self::Time(at) => world.now() <= at,
            Self::Event(event) => world.sim().trace().len() <= event.0,
        }
    }
}

/// The stretch around a destination, while it is being computed.
#[derive(Debug)]
pub(crate) struct Recompute {
    replay: Replay<World>,
    index: StepIndex,
    destination: Destination,
    /// The version of the filter when it began.
    filtered: u64,
}

impl Recompute {
    /// Returns the fraction that is done, 0 to 1.
    pub(crate) fn progress(&self) -> f64 {
        let (done, total) = self.replay.progress();
        (done as f64 / total.max(1) as f64).min(1.0)
    }

    /// Computes for the rest of the slice. Returns true if it is finished.
    pub(crate) fn run(&mut self, timeline: &Timeline) -> bool {
        let destination = self.destination;
        while timeline.world().meter().admits_more() {
            if !self.replay.forward(|world| destination.is_ahead_of(world)) {
                return true;
            }
            self.index.record(self.replay.cursor(), &timeline.filter);
            self.index.forget_until(self.replay.known_from());
        }
        false
    }
}

impl Timeline {
    /// Returns whether a moment of the current branch can be reached from a keyframe.
    pub(crate) fn remembers(&self, destination: Destination) -> bool {
        self.history.remembers(self.branch(), |world| destination.is_ahead_of(world))
    }

    /// Begins to compute the stretch around a destination; none if the branch remembers it.
    pub(crate) fn recompute(
        &self,
        branch: BranchId,
        destination: Destination,
    ) -> Option<Recompute> {
        let is_before = |world: &World| destination.is_ahead_of(world);
        if self.history.remembers(branch, is_before) {
            return None;
        }
        let replay = self.history.replay(branch, is_before)?;
        let index = StepIndex::new(replay.cursor());
        Some(Recompute { replay, index, destination, filtered: self.filter_version })
    }

    /// Makes a finished stretch the one that its branch remembers, and goes to its end.
    pub(crate) fn restore(&mut self, finished: Recompute) {
        self.history.restore(finished.replay);
        let state = self.state_mut();
        state.index.restore(finished.index);
        state.filtered = Some(finished.filtered);
        self.refilter();
    }
}
