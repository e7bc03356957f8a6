//! A consumer as it is drawn at its stream.

use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_query::Entity;

use super::{ConsumerLane, Label, Point};

/// A consumer.
#[derive(Debug, Clone, PartialEq)]
pub struct ConsumerMark {
    /// What a click on it selects.
    pub entity: Entity,
    /// The centre of its lane or dot.
    pub at: Point,
    /// Its lane in the stream's frame. A consumer that a client library has created has none: it is a dot at
    /// the start of the arrow to its app.
    pub lane: Option<ConsumerLane>,
    /// Its name, and its settings or what holds it back, as far as there is room.
    pub labels: Vec<Label>,
    /// True if a user has named it. The name of any other is random, and is not shown.
    pub is_named: bool,
    /// What holds its deliveries back, if its lane says so.
    pub hold: Option<Hold>,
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
