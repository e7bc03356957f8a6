//! The advice for a stream whose situation needs it: a few sentences, and the next steps.
//!
//! A step is an action like those of the table, but it is offered only while it applies, and may concern
//! another stream than the selected one.

mod consumers;
mod copies;
mod fail_back;
mod promote;
mod step;
mod stored_twice;

use windtunnel_engine::world::World;
use windtunnel_query::Entity;
use windtunnel_query::copies::promotion::Promoted;
use windtunnel_query::streams::overlap::overlaps_of;

pub(crate) use step::{Advice, AdviceStep};

/// Returns the advice for an entity. It is empty for anything but a stream, and for most streams.
pub fn advice(world: &World, entity: &Entity) -> Advice {
    let mut advice = Advice::default();
    let Entity::Stream { cluster, name } = entity else { return advice };
    let streams = world.streams();
    let Some(stream) = streams.iter().find(|view| (view.cluster, view.name) == (*cluster, name))
    else {
        return advice;
    };
    let mut promotions = Promoted::all(world, &streams);
    promotions.retain(|promoted| promoted.concerns(stream));
    for promoted in &promotions {
        fail_back::advise(world, promoted, &mut advice);
        copies::advise(world, promoted, &mut advice);
        consumers::advise(world, promoted, &mut advice);
    }
    promote::advise(world, &streams, stream, &mut advice);
    // An overlap that a promotion has caused is solved by the fence, which is offered above.
    let mut overlaps = overlaps_of(world, &streams, stream).into_iter();
    if let Some(overlap) =
        overlaps.find(|it| !promotions.iter().any(|promoted| promoted.concerns(&it.other)))
    {
        stored_twice::advise(world, stream, &overlap, &mut advice);
    }
    advice
}
