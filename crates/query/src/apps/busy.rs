//! The applications that run by themselves. While there are any, playback does not rest.

use windtunnel_engine::client::{self, Behaviour};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::World;

/// Returns the applications that act again and again without being asked, such as a publisher.
pub fn busy_apps(world: &World) -> impl Iterator<Item = ProcId> {
    let apps = world.clients().filter_map(|(process, state, client)| {
        let behaviour = client.app()?.behaviour();
        let acts_by_itself = match &**behaviour {
            Behaviour::Publisher(_) => true,
            Behaviour::Kv(_) => behaviour.kind() != "config",
            Behaviour::Worker(_) | Behaviour::Subscriber(_) => false,
        };
        let is_running =
            !matches!(client.activity()?, client::Activity::Off | client::Activity::Done);
        (acts_by_itself && is_running && state == ProcState::Up).then_some(process)
    });
    let programs = world.programs().filter_map(|(process, state, program)| {
        (state == ProcState::Up && program.is_busy(world.now())).then_some(process)
    });
    apps.chain(programs)
}

/// Returns whether any application acts repeatedly without being asked (see [`busy_apps`]).
pub fn is_busy(world: &World) -> bool {
    busy_apps(world).next().is_some()
}
