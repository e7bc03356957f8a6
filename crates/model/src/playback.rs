//! The playback bar: the current position in time, and the controls that change it.

use std::sync::Arc;

use windtunnel_engine::kernel::{BranchId, Time};

/// The playback bar at a moment.
#[derive(Debug, Clone, PartialEq)]
pub struct PlaybackView {
    /// True while playback is running.
    pub playing: bool,
    /// True if a figure would go on by itself: an app runs, or time has stopped too early.
    pub can_pause: bool,
    /// True if *Skip ahead* is offered: the highlights or a long wait have an end to skip to.
    pub can_skip: bool,
    /// The sentence about a wait that has just been skipped automatically.
    pub skipped: Option<String>,
    /// The length of the stretch of time that is being fast-forwarded: "30 s".
    pub passing: Option<String>,
    /// True while a command is not finished, however briefly.
    pub working: bool,
    /// The work in progress, if it takes long enough for the user to notice.
    pub busy: Option<Busy>,
    /// The time in minutes, seconds and milliseconds: `00:04.312`.
    pub clock: String,
    /// The virtual time.
    pub now: Time,
    /// The current position in the sequence of events.
    pub position: u64,
    /// The first position.
    pub start: u64,
    /// The last position reached on this branch.
    pub end: u64,
    /// The number of hops on the branch so far.
    pub hops: usize,
    /// The cursor's place on the timeline, 0 to 1.
    pub fraction: f64,
    /// True at the end of the branch.
    pub at_head: bool,
    /// True if the cursor is at or after the last moment of the latest action.
    pub ends_part: bool,
    /// True if the user can step back.
    pub can_back: bool,
    /// True if the user can step forward.
    pub can_forward: bool,
    /// In a paused figure: what happens at this moment, and what is in flight, for a screen reader.
    pub step: Option<String>,
    /// True if there is something to undo.
    pub can_undo: bool,
    /// True if there is something to redo.
    pub can_redo: bool,
    /// How fast virtual time passes.
    pub pace: Pace,
    /// The marks on the timeline, in order.
    pub events: Arc<Vec<TimelineEvent>>,
    /// All branches, oldest first.
    pub branches: Vec<BranchInfo>,
    /// True if nothing visible will happen without an input.
    pub at_rest: bool,
    /// While playback is stopped: a note on what is still pending, or that a presentation is over.
    pub outlook: Option<String>,
    /// True if the moment belongs to a command in a presentation, whose output the audience should see.
    pub shows_output: bool,
}

impl PlaybackView {
    /// Returns whether it is that of a figure that stands still, although more would happen.
    pub const fn is_paused_figure(&self) -> bool {
        self.can_pause && !self.playing
    }

    /// Returns whether it is that of a figure that has yet to be started.
    pub const fn is_waiting_figure(&self) -> bool {
        self.is_paused_figure() && !self.has_past() && !self.can_skip
    }

    /// Returns whether anything has happened that the user could go back to.
    pub const fn has_past(&self) -> bool {
        self.end > self.start
    }

    /// Returns whether *Play* has anything to show.
    pub fn can_play(&self) -> bool {
        !self.at_rest || !self.events.is_empty() || matches!(self.pace, Pace::Clock { .. })
    }

    /// Returns whether *Play* shows the last action again, because nothing follows it.
    pub fn repeats(&self) -> bool {
        self.at_rest && !self.events.is_empty() && matches!(self.pace, Pace::Highlights { .. })
    }
}

/// Work that takes more than one tick.
#[derive(Debug, Clone, PartialEq)]
pub struct Busy {
    /// Its description: "Running until idle", "Storing photo.png".
    pub what: String,
    /// The part that is done, 0 to 1, if known.
    pub done: Option<f64>,
}

/// A moment with a caption, as a mark on the timeline.
#[derive(Debug, Clone, PartialEq)]
pub struct TimelineEvent {
    /// Its place, 0 to 1.
    pub place: f64,
    /// Its position in the sequence of events.
    pub position: u64,
    /// Its label; none if there is no room for one.
    pub label: Option<TimelineLabel>,
    /// Its caption; none if the moment has not been shown yet.
    pub caption: Option<String>,
    /// True if something went wrong in it.
    pub fault: bool,
    /// True if it does not lie after the cursor.
    pub past: bool,
    /// True if it is the latest mark at or before the cursor.
    pub now: bool,
}

/// The text above a mark of the timeline.
#[derive(Debug, Clone, PartialEq)]
pub struct TimelineLabel {
    /// One to three words.
    pub text: String,
    /// The place of its middle on the timeline, 0 to 1.
    pub middle: f64,
}

/// A branch of history that the user can switch to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BranchInfo {
    /// Its ID.
    pub id: BranchId,
    /// The action that began it: "checkout publishes orders.new".
    pub name: String,
    /// The time of that action.
    pub from: Option<Time>,
    /// True for the current branch.
    pub current: bool,
}

/// The ratio of virtual time to screen time.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Pace {
    /// The moments that matter are slow enough to read; the time between them passes quickly.
    Highlights {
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
        Self::Highlights { speed: 1.0 }
    }
}
