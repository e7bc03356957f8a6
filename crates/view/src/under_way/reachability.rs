//! Reachability of servers and regions under faults. Waiting for one that is unreachable is of no use.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::{Link, ProcId, ProcState};
use windtunnel_engine::world::World;

/// Returns whether the link between two processes is cut or blocked.
pub(super) fn is_cut_off(world: &World, one: ProcId, other: ProcId) -> bool {
    world.sim().link(one, other).is_some_and(Link::is_faulty)
}

/// Returns a sentence, without a full stop, about a client that is cut off from this server and its others.
pub(super) fn describe_cut(world: &World, client: ProcId, server: ProcId) -> String {
    let name = world.name(client);
    let home = world.home_of(client).filter(|home| world.home_of(server) != Some(*home));
    match home.and_then(|home| world.topology().clusters.get(home)) {
        Some(home) => format!(
            "{name} in {} is cut off from {}: heal the link, or move the app there",
            home.name,
            world.cluster_name(server)
        ),
        None => format!("{name} is cut off from its servers"),
    }
}

/// Returns whether sound links lead from one cluster to another, over servers that run or are about to.
pub(super) fn are_joined(world: &World, from: usize, to: usize) -> bool {
    let sim = world.sim();
    let runs = |id| sim.state(id) == Some(ProcState::Up) || sim.will_start(id);
    let cluster = |id| world.home_of(id).filter(|_| world.server(id).is_some() && runs(id));
    let sound = sim.links().filter(|(_, link)| !link.is_faulty());
    let ways: BTreeSet<(usize, usize)> =
        sound.filter_map(|((a, b), _)| cluster(a).zip(cluster(b))).collect();
    leads_to(world, &ways, &[from], to)
}

/// Returns whether a path of clusters can be continued to another one, over these pairs of linked clusters.
fn leads_to(world: &World, ways: &BTreeSet<(usize, usize)>, path: &[usize], to: usize) -> bool {
    let Some((&here, before)) = path.split_last() else { return false };
    let jetstream = |cluster| world.topology().jetstream_of(cluster);
    // What has come through a gateway is never sent through another one.
    let is_detour = |next| {
        jetstream(next) == jetstream(here)
            && before.last().is_some_and(|last| jetstream(*last) == jetstream(here))
    };
    let linked = ways.iter().flat_map(|&(a, b)| [(a, b), (b, a)]).filter(|(a, _)| *a == here);
    let mut onward =
        linked.map(|(_, next)| next).filter(|next| !path.contains(next) && !is_detour(*next));
    here == to || onward.any(|next| leads_to(world, ways, &[path, &[next]].concat(), to))
}

/// Returns a sentence, without a full stop, about a stream that a broken gateway keeps from another cluster;
/// none if the two clusters have no gateway.
pub(super) fn describe_broken_gateway(
    world: &World,
    stream: &str,
    from: usize,
    to: usize,
) -> Option<String> {
    let topology = world.topology();
    let here = &topology.clusters.get(from)?.name;
    let there = &topology.clusters.get(to)?.name;
    let why = match topology.gateways_of(here).len() {
        1 => "",
        _ => ": messages never detour through a third cluster",
    };
    let text = format!("{stream} cannot reach {there} until you heal the gateway{why}");
    topology.has_gateway(here, there).then_some(text)
}
