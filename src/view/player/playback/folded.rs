//! Events that can be followed by eye: everything shown, except events inside folded clusters.

use crate::kernel::{EventKind, ProcId, Span, Time};
use crate::view::events::step_index::Hop;
use crate::view::layout::Slots;
use crate::view::stage::motion::Flight;
use crate::world::World;

/// Returns whether two processes belong to the same folded cluster.
fn are_inside(world: &World, slots: &Slots, a: ProcId, b: ProcId) -> bool {
    let (one, other) = (world.cluster_of(a), world.cluster_of(b));
    one == other && one.is_some_and(|cluster| slots.is_folded(cluster))
}

/// Returns the latency of the next arrival that can be followed by eye.
pub(super) fn next_in_sight(world: &World, slots: &Slots, flights: &[Flight]) -> Option<Span> {
    let trace = world.sim().trace();
    let flights = flights.iter().filter(|flight| {
        let to = match trace.get(flight.sent).map(|event| (event.place, &event.kind)) {
            Some((from, EventKind::Sent { to, .. })) => Some((from, *to)),
            _ => None,
        };
        let is_inside = to.is_some_and(|(from, to)| are_inside(world, slots, from, to));
        flight.arrives < Time::MAX && !is_inside
    });
    let first = flights.min_by_key(|flight| flight.arrives)?;
    Some(first.arrives.since(first.leaves))
}

/// Returns whether all of a hop happened inside folded clusters.
pub(super) fn is_out_of_sight(world: &World, slots: &Slots, hop: Hop) -> bool {
    let mut events = world.sim().trace().since(hop.first);
    !hop.input
        && !hop.fault
        && events.by_ref().take_while(|event| event.id < hop.end).all(|event| {
            let from = match event.kind {
                EventKind::Arrived { from, .. } => from,
                _ => event.place,
            };
            are_inside(world, slots, from, event.place)
        })
}
