//! A consumer as it is drawn: a caret below its stream's tape, and rings around the messages with pending
//! acks.

use crate::base::entity::Entity;

use super::{Label, Point, Rect};

/// A consumer's position on its stream's tape.
#[derive(Debug, Clone, PartialEq)]
pub struct ConsumerMark {
    /// What a click on it selects.
    pub entity: Entity,
    /// The tip of its caret: between what it has delivered and what it delivers next.
    pub at: Point,
    /// Its name and progress, beside the caret, if there is room.
    pub label: Option<Label>,
    /// The line below the acknowledged cells, up to its ack floor; drawn only for the selected consumer,
    /// else the first.
    pub floor: Option<Rect>,
    /// True if it has pending acks.
    pub pending: bool,
    /// True if it is paused.
    pub paused: bool,
    /// True if it has a leader.
    pub led: bool,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing under the pointer.
    pub highlighted: bool,
    /// Its name and state in words.
    pub a11y: String,
}

/// A message with a pending ack: a ring around its cell that runs out.
#[derive(Debug, Clone, PartialEq)]
pub struct AckTimer {
    /// The delivered message whose ack is due.
    pub message: Entity,
    /// The cell it surrounds.
    pub rect: Rect,
    /// The part of the ack wait that is left, 1 to 0; 1 if it never ends.
    pub left: f64,
    /// True if its ack wait is over or it was negatively acknowledged: it waits to be redelivered.
    pub queued: bool,
}
