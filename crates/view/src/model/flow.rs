//! The arrows along which messages travel: between streams, and between a stream and an app.

use crate::base::entity::Entity;
use crate::base::palette::Token;
use crate::query::flow::FlowState;

use super::geometry::Pill;
use super::way::Way;

/// The line from a stream to its mirror, or to a stream that has it as a source: right angles and a tip.
#[derive(Debug, Clone, PartialEq)]
pub struct FlowLine {
    /// What a click on it selects.
    pub entity: Entity,
    /// The stream at its start; none if that does not exist.
    pub origin: Option<Entity>,
    /// Its course.
    pub way: Way,
    /// Its state.
    pub state: FlowState,
    /// Its filter or transform, or else its kind if there is room.
    pub plate: Option<Pill>,
    /// True if it is selected.
    pub selected: bool,
    /// True if it is related to the thing that is selected or under the pointer.
    pub highlighted: bool,
    /// Its description in words.
    pub a11y: String,
}

/// The arrow from an app to a stream that it writes, or from a stream to an app that reads it.
#[derive(Debug, Clone, PartialEq)]
pub struct AppArrow {
    /// The stream at one of its ends.
    pub stream: Entity,
    /// Its course.
    pub way: Way,
    /// The colour of publishes or of deliveries.
    pub tone: Token,
}
