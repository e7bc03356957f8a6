//! Reachability of servers and regions under faults. Waiting for one that is unreachable is of no use.

use std::collections::BTreeSet;

use crate::kernel::{Link, ProcId, ProcState};
use crate::world::World;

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
    let mut reached = BTreeSet::from([from]);
    while let Some(&(a, b)) = ways.iter().find(|(a, b)| reached.contains(a) != reached.contains(b))
    {
        reached.extend([a, b]);
    }
    reached.contains(&to)
}
