//! The causes of an event.

use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::Past;

/// Returns the causes of an event, itself first, back to an input, a fault or a timer. The cause of the timer
/// is left out: that chain goes back to the beginning of the world.
pub fn causes<'a>(past: impl Into<Past<'a>>, event: EventId) -> impl Iterator<Item = &'a Event> {
    let mut ended = false;
    past.into().trace().causes(event).take_while(move |event| {
        !std::mem::replace(&mut ended, matches!(event.kind, EventKind::Timer(_)))
    })
}

/// Returns the first event in a chain of causes: the same for all events of one operation.
pub fn root<'a>(past: impl Into<Past<'a>>, event: EventId) -> EventId {
    causes(past, event).last().map_or(event, |event| event.id)
}
