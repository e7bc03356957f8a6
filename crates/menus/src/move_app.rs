//! The default values in the forms that move an application.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::World;
use windtunnel_query::Entity;

/// Returns a cluster that is not the home of the selected application, preferably a running one. With
/// `is_fallback`, its existing fallback clusters are excluded too.
pub(crate) fn region(world: &World, entity: &Entity, is_fallback: bool) -> Option<String> {
    let &Entity::App(app) = entity else { return None };
    world.client(app)?;
    let mut taken = if is_fallback { world.fallbacks_of(app) } else { Vec::new() };
    taken.extend(world.home_of(app));
    let is_up = |server| world.is_up(server);
    let clusters = world.topology().clusters_with_ids();
    let others = clusters.filter(|(at, _)| !taken.contains(at));
    let (_, cluster) = others.min_by_key(|(at, _)| !world.processes_of(*at).any(is_up))?;
    Some(cluster.name.clone())
}

/// Returns a worker that does not work for the selected consumer, if possible one in another cluster.
pub(crate) fn worker(world: &World, entity: &Entity) -> Option<String> {
    let Entity::Consumer { cluster, stream, name } = entity else { return None };
    let is_here = |app: &ProcId| world.cluster_of(*app) == Some(*cluster);
    let others = world.clients().filter_map(|(app, _, client)| {
        let Behaviour::Worker(worker) = &**client.app()?.behaviour() else { return None };
        let works_for_it =
            is_here(&app) && *worker.stream == **stream && *worker.consumer == **name;
        (!works_for_it).then_some(app)
    });
    others.min_by_key(is_here).map(|app| world.name(app).to_owned())
}
