//! A run as data.

use crate::kernel::LoggedInput;
use crate::world::topology::MAX_SERVERS;
use crate::world::{Cluster, Growth, Input, Topology};

/// Everything that defines a run, bit for bit.
#[derive(Debug, Clone, PartialEq)]
pub struct Run {
    /// The world it begins in, with the seed.
    pub topology: Topology,
    /// Its inputs, in order.
    pub inputs: Vec<LoggedInput<Input>>,
    /// The position at which it ends.
    pub end: u64,
}

/// Returns the clusters that a world has after some inputs, each with as many servers as it ever had, and
/// with the domain that it has or would get.
pub(super) fn clusters<'a>(
    topology: &Topology,
    inputs: impl Iterator<Item = &'a Input>,
) -> Vec<Cluster> {
    let mut all = topology.clusters.clone();
    for input in inputs {
        match input {
            Input::Grow(Growth::AddRegion { name, servers, .. }) if *servers <= MAX_SERVERS => {
                all.push(Cluster::of(name.clone(), vec![String::new(); *servers]));
            }
            Input::Grow(Growth::AddServer { cluster }) => {
                let grown = all.iter_mut().filter(|one| one.name == *cluster);
                grown.for_each(|one| one.servers.push(String::new()));
            }
            _ => {}
        }
    }
    for cluster in &mut all {
        cluster.domain.get_or_insert_with(|| cluster.name.clone());
    }
    all
}
