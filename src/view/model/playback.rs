//! The playback bar: the current position in time, and the controls that change it.

use crate::kernel::{BranchId, Time};
use crate::view::base::traffic_class::Class;

/// The playback bar at a moment.
#[derive(Debug, Clone, PartialEq)]
pub struct PlaybackView {
    /// True if it plays.
    pub playing: bool,
    /// The current background work, if any.
    pub busy: Option<Busy>,
    /// The time in minutes, seconds and milliseconds: `00:04.312`.
    pub clock: String,
    /// The microseconds: `.084`.
    pub clock_rest: String,
    /// The virtual time.
    pub now: Time,
    /// The current position in the sequence of events.
    pub position: u64,
    /// The first position.
    pub start: u64,
    /// The last position reached on this branch.
    pub end: u64,
    /// The number of the current hop; 0 is the beginning.
    pub hop: usize,
    /// The number of hops on the branch so far.
    pub hops: usize,
    /// The cursor's place on the scrubber, 0 to 1. The scrubber counts visible hops, so that idle
    /// stretches take no room on it.
    pub fraction: f64,
    /// True at the end of the branch.
    pub at_head: bool,
    /// True if one can step back.
    pub can_back: bool,
    /// True if there is something to undo.
    pub can_undo: bool,
    /// The pace.
    pub pace: Pace,
    /// The bars of the scrubber: one for each hop, or as many as can be told apart.
    pub bars: Vec<ScrubberBar>,
    /// The steps that matter, as marks on the scrubber.
    pub milestones: Vec<Milestone>,
    /// All branches, oldest first.
    pub branches: Vec<BranchInfo>,
    /// The length of the idle stretch just skipped, for the mark "⏩ 4.2 s".
    pub skipped: Option<String>,
    /// True if nothing visible will happen without an input.
    pub at_rest: bool,
}

/// Work that takes more than one tick.
#[derive(Debug, Clone, PartialEq)]
pub struct Busy {
    /// Its description: "Running until idle", "Storing photo.png".
    pub what: String,
    /// The part that is done, 0 to 1, if known.
    pub done: Option<f64>,
}

/// A bar of the scrubber.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ScrubberBar {
    /// The place of its end on the scrubber, 0 to 1.
    pub place: f64,
    /// The number of events of each class, most interesting first; classes without any are left out.
    pub counts: Vec<(Class, u32)>,
    /// Its height: how much happened in it, compared with the others, 0 to 1.
    pub height: f64,
    /// True if it lies before the cursor.
    pub past: bool,
    /// True if a fault was injected or healed in it.
    pub fault: bool,
}

/// A step that matters, on the scrubber.
#[derive(Debug, Clone, PartialEq)]
pub struct Milestone {
    /// Its place, 0 to 1.
    pub place: f64,
    /// Its position in the sequence of events.
    pub position: u64,
    /// True if a fault was injected or healed in it.
    pub fault: bool,
    /// True if it does not lie after the cursor.
    pub past: bool,
}

/// A branch.
#[derive(Debug, Clone, PartialEq)]
pub struct BranchInfo {
    /// Its ID.
    pub id: BranchId,
    /// Its name: "A", "B" …
    pub name: String,
    /// The input that created it: "checkout publishes orders.new".
    pub what: String,
    /// Its parent branch and the time it left it.
    pub from: Option<(BranchId, Time)>,
    /// The last time reached on it.
    pub end: Time,
    /// True for the current branch.
    pub current: bool,
}

/// The ratio of virtual time to screen time.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Pace {
    /// Slow enough to follow every hop by eye; idle stretches are skipped.
    Flow {
        /// The speed; 1 is normal, useful from 0.25 to 4.
        speed: f64,
    },
    /// A fixed factor.
    Clock {
        /// Virtual seconds per screen second, 0.001 to 10.
        factor: f64,
    },
}

impl Default for Pace {
    fn default() -> Self {
        Self::Flow { speed: 1.0 }
    }
}
