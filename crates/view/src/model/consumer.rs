//! A consumer as it is drawn below its stream.

use crate::base::entity::Entity;

use super::{Label, Point, Rect};

/// The shape of a consumer.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ConsumerForm {
    /// A bar below the stream.
    Bar(Rect),
    /// A consumer that a client library has created for an app: a dot at the start of the arrow to the app.
    Dot,
}

/// A consumer.
#[derive(Debug, Clone, PartialEq)]
pub struct ConsumerMark {
    /// What a click on it selects.
    pub entity: Entity,
    /// The centre of its bar or dot.
    pub at: Point,
    /// Its shape.
    pub form: ConsumerForm,
    /// Its name and progress, as far as there is room.
    pub labels: Vec<Label>,
    /// True if it is paused.
    pub paused: bool,
    /// True if it has a leader.
    pub has_leader: bool,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing under the pointer.
    pub highlighted: bool,
    /// Its name and state in words.
    pub a11y: String,
}
