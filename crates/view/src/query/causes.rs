//! The causes of an event.

use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::world::Event;

use crate::base::names::Names;

/// Returns the causes of an event, itself first, back to an input, a fault or a timer. The cause of the timer
/// is left out: that chain goes back to the beginning of the world.
pub fn causes(names: Names<'_>, event: EventId) -> impl Iterator<Item = &Event> {
    let mut ended = false;
    names.trace().causes(event).take_while(move |event| {
        !std::mem::replace(&mut ended, matches!(event.kind, EventKind::Timer(_)))
    })
}

/// Returns the first event in a chain of causes: the same for all events of one operation.
pub fn root(names: Names<'_>, event: EventId) -> EventId {
    causes(names, event).last().map_or(event, |event| event.id)
}
