//! The space-time diagram as it is drawn: a lane for each process, time to the right, an arrow for
//! each frame.

use std::ops::Range;

use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_engine::world::ClusterId;
use windtunnel_query::Entity;

use super::geometry::{Label, Point, Rect};
use crate::Tone;
use crate::traffic_class::Class;

/// The diagram at a moment.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Diagram {
    /// The view box.
    pub view: Rect,
    /// The left edge of the lanes; their names are left of it.
    pub lanes_x: f64,
    /// The lanes, top to bottom.
    pub lanes: Vec<Lane>,
    /// The controls that fold lanes by cluster.
    pub folds: Vec<FoldHead>,
    /// Frames sent in the window.
    pub arrows: Vec<Arrow>,
    /// The events on the lanes.
    pub marks: Vec<Mark>,
    /// Times along the upper edge.
    pub ticks: Vec<Label>,
    /// Idle stretches drawn narrower than they are.
    pub idle_gaps: Vec<IdleGap>,
    /// The x position of the current moment. Everything to the right of it is drawn faint.
    pub cursor_x: f64,
    /// A note on omitted events: "Earlier events are not shown".
    pub truncated: Option<String>,
    /// The diagram in words.
    pub a11y: String,
}

/// The control that folds the lanes of a cluster into one, left of them. There is none for a single
/// cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct FoldHead {
    /// The cluster.
    pub cluster: ClusterId,
    /// True if its lanes are folded into one.
    pub folded: bool,
    /// Upper edge of its lanes.
    pub y: f64,
    /// Height of all its lanes.
    pub h: f64,
    /// The lanes that it folds, for screen readers: "5 lanes of us-east".
    pub a11y: String,
}

/// The horizontal time line of a process, or of a folded cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct Lane {
    /// The process or cluster.
    pub entity: Entity,
    /// The process; none where a cluster is folded.
    pub process: Option<ProcId>,
    /// The cluster.
    pub cluster: Option<ClusterId>,
    /// Its y position in the diagram.
    pub y: f64,
    /// Its name, at the left.
    pub name: Label,
    /// The ranges of x in which the process was down.
    pub down: Vec<Range<f64>>,
    /// True if it is related to the thing that is selected or under the pointer.
    pub highlighted: bool,
}

/// The state of a frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ArrowState {
    /// The frame has reached its receiver.
    Arrived,
    /// In flight at the current moment: the arrow ends where the frame is.
    InFlight,
    /// Lost: the arrow ends in a cross.
    Dropped,
    /// Held back by a blocked link: the arrow ends in a bar.
    Held,
}

/// The path of a frame from sender to receiver.
#[derive(Debug, Clone, PartialEq)]
pub struct Arrow {
    /// The event that sent it.
    pub sent: EventId,
    /// The index of the sender's lane.
    pub from_lane: usize,
    /// The index of the receiver's lane.
    pub to_lane: usize,
    /// Its start, on the sender's lane.
    pub a: Point,
    /// Its tip; short of the receiver's lane while the frame is held or in flight.
    pub b: Point,
    /// Its class of traffic.
    pub class: Class,
    /// The state of the frame.
    pub state: ArrowState,
    /// True if it is sent after the current moment.
    pub future: bool,
    /// Subject and sequence, if there is room.
    pub label: Option<Label>,
    /// True if it, or a part of the same operation, is selected or under the pointer.
    pub highlighted: bool,
}

impl Arrow {
    /// Returns whether it stays within a folded cluster: it is drawn as a tick on its lane.
    pub fn is_tick(&self) -> bool {
        self.from_lane == self.to_lane
    }
}

/// The kind of an event on a lane.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum MarkKind {
    /// An input from outside: a small flag.
    Input,
    /// A message was stored: a small filled square.
    Stored,
    /// Entries were committed: a tick.
    Committed,
    /// A leader was elected: a crown.
    Elected,
    /// A campaign, a vote, leadership lost: a ring.
    Election,
    /// A message was rejected or recognised as a duplicate: a small cross.
    Refused,
    /// An operation has ended: a hollow dot.
    Done,
    /// A fault: a red cross.
    Fault,
    /// The end of a fault: a red ring.
    Healed,
    /// A stream was created, changed or deleted: a bar.
    Stream,
}

impl MarkKind {
    /// Returns the colour of a mark.
    pub const fn tone(self) -> Tone {
        match self {
            Self::Input | Self::Stored => Tone::Publish,
            Self::Committed | Self::Done | Self::Healed => Tone::Ack,
            Self::Elected => Tone::Deliver,
            Self::Election => Tone::Replicate,
            Self::Refused | Self::Fault => Tone::Fault,
            Self::Stream => Tone::Control,
        }
    }
}

/// An event on a lane.
#[derive(Debug, Clone, PartialEq)]
pub struct Mark {
    /// The event in the trace that it stands for.
    pub event: EventId,
    /// Its centre, in diagram coordinates.
    pub at: Point,
    /// Its kind.
    pub kind: MarkKind,
    /// A short label, if there is room.
    pub label: Option<Label>,
    /// True if it happens after the current moment.
    pub future: bool,
    /// True if it is selected or under the pointer.
    pub highlighted: bool,
    /// Its description in words.
    pub a11y: String,
}

/// An idle stretch drawn narrower than it is.
#[derive(Debug, Clone, PartialEq)]
pub struct IdleGap {
    /// Its left edge.
    pub x: f64,
    /// Its width in diagram coordinates, which is not to scale.
    pub w: f64,
    /// Its real duration: "29.6 s".
    pub label: Option<Label>,
}
