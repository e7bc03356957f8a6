//! The words for servers and regions that faults keep out of reach. Waiting for those is of no use.

use windtunnel_diagnosis::cause::state::CUT_OFF;
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClusterId, World};

/// Returns a sentence, without a full stop, about a client that is cut off from all its servers, of which
/// this is one.
pub(super) fn describe_cut(world: &World, client: ProcId, server: ProcId) -> String {
    let name = world.name(client);
    let home = world.home_of(client).filter(|home| world.home_of(server) != Some(*home));
    match home.and_then(|home| world.topology().cluster(home)) {
        Some(home) => format!(
            "{name} in {} is {CUT_OFF} from {}: heal the link or move the app there",
            home.name,
            world.cluster_name(server)
        ),
        None => format!("{name} is {CUT_OFF} from its servers"),
    }
}

/// Returns a sentence, without a full stop, about a stream that a broken gateway keeps from another cluster;
/// none if the two clusters have no gateway.
pub(super) fn describe_broken_gateway(
    world: &World,
    stream: &str,
    from: ClusterId,
    to: ClusterId,
) -> Option<String> {
    let topology = world.topology();
    let here = &topology.cluster(from)?.name;
    let there = &topology.cluster(to)?.name;
    let why = match topology.gateways_of(here).len() {
        1 => "",
        _ => ": messages never detour through a third cluster",
    };
    let text = format!("{stream} cannot reach {there} until you heal the gateway{why}");
    topology.has_gateway(here, there).then_some(text)
}
