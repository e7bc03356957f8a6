//! Servers without streams or applications, so that a tutorial can use any name and any subject.

use super::two_regions::{HUB, hub_and_leaf};
use super::{Role, Topology, client};

/// Returns a cluster of three servers, and a console.
pub fn empty() -> Topology {
    with_console(Topology::single(HUB, &["n1", "n2", "n3"]))
}

/// Returns a hub and a leaf of three servers each, and a console at the hub.
pub fn empty_regions() -> Topology {
    with_console(hub_and_leaf())
}

fn with_console(topology: Topology) -> Topology {
    Topology { clients: vec![client("cli", HUB, "n2", Role::Console)], ..topology }
}
