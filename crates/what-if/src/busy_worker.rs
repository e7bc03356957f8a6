//! The role of a busy worker: a fault that hit a worker during a task hits a busy one in another run too.

use windtunnel_engine::client::app_config::Worker;
use windtunnel_engine::client::{Activity, Behaviour};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::World;

/// Returns whether an app is a running worker that is processing a message.
pub(crate) fn is_busy(world: &World, app: &str) -> bool {
    busy_workers(world).any(|worker| world.name(worker) == app)
}

/// Returns a busy worker of the same consumer, if the given worker is not busy itself.
pub(crate) fn stand_in<'a>(world: &'a World, app: &str) -> Option<&'a str> {
    if is_busy(world, app) {
        return None;
    }
    let process = world.process(app)?;
    let own = settings(world, process)?;
    let shares_consumer = |other: &ProcId| {
        world.cluster_of(*other) == world.cluster_of(process)
            && settings(world, *other)
                .is_some_and(|it| it.stream == own.stream && it.consumer == own.consumer)
    };
    Some(world.name(busy_workers(world).find(shares_consumer)?))
}

fn busy_workers(world: &World) -> impl Iterator<Item = ProcId> {
    world.clients().filter_map(|(process, state, client)| {
        let has_task = matches!(client.activity(), Some(Activity::Working { .. }));
        (state == ProcState::Up && has_task).then_some(process)
    })
}

fn settings(world: &World, app: ProcId) -> Option<&Worker> {
    match &**world.client(app)?.app()?.behaviour() {
        Behaviour::Worker(worker) => Some(worker),
        _ => None,
    }
}
