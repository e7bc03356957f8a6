//! The state of a single hop: whether a fault blocks it, or its connection only has to be made again.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClusterId, World};

use super::table::Availability;

/// Returns whether two processes run, and no fault separates them.
pub(super) fn can_talk(world: &World, a: ProcId, b: ProcId) -> bool {
    world.is_up(a) && world.is_up(b) && !world.is_cut_off(a, b)
}

/// Returns the servers behind which a server knows of interest in a subject.
pub(super) fn interested_servers(world: &World, server: ProcId, subject: &str) -> Vec<ProcId> {
    world.server(server).map(|it| it.router().interested_servers(subject)).unwrap_or_default()
}

/// Returns the state of the connection between two processes.
pub(super) fn connection(world: &World, a: ProcId, b: ProcId) -> Availability {
    if !can_talk(world, a, b) {
        return Availability::Fails;
    }
    let mut open = world.sim().open_conns();
    if a == b || open.any(|(_, ends)| ends == [a, b] || ends == [b, a]) {
        Availability::Works
    } else {
        Availability::Reconnect
    }
}

/// Returns the state of the leaf connection or gateway that a server dials to another cluster. Returns `None`
/// if it dials none, as a hub does not.
pub(super) fn uplink(world: &World, from: ProcId, to: ClusterId) -> Option<Availability> {
    let uplink = world.server(from)?.router().uplink(&world.topology().cluster(to)?.name)?;
    Some(match uplink.peer {
        Some(peer) => connection(world, from, peer),
        None if uplink.servers.iter().any(|peer| can_talk(world, from, *peer)) => {
            Availability::Reconnect
        }
        None => Availability::Fails,
    })
}
