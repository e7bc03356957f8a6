//! A run as data.

use std::collections::{BTreeMap, BTreeSet};

use crate::client::user_program::{Library, ProgramInput};
use crate::kernel::LoggedInput;
use crate::world::topology::MAX_SERVERS;
use crate::world::{Cluster, ClusterLink, Growth, Input, LinkKind, Topology};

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

impl Run {
    /// Returns a copy without the replies of programs, which reply again when the run is repeated.
    #[must_use]
    pub fn without_replies(&self) -> Self {
        let inputs =
            self.inputs.iter().filter(|logged| !logged.input.is_reply()).cloned().collect();
        Self { topology: self.topology.clone(), inputs, end: self.end }
    }

    /// Returns the client library with which each program first connects, by the program's name.
    pub(super) fn libraries(&self) -> BTreeMap<String, Library> {
        let mut libraries = BTreeMap::new();
        for logged in &self.inputs {
            if let Input::Program { client, does: ProgramInput::Reply(reply) } = &logged.input
                && let Some(library) = reply.library()
            {
                libraries.entry(client.clone()).or_insert(library);
            }
        }
        libraries
    }

    /// Returns all clusters that it ever has: see [`clusters`].
    pub(super) fn clusters(&self) -> Vec<Cluster> {
        clusters(&self.topology, self.inputs.iter().map(|logged| &logged.input))
    }
}

/// Returns the links between clusters that a world has after some inputs.
pub(super) fn links<'a>(
    topology: &Topology,
    inputs: impl Iterator<Item = &'a Input>,
) -> Vec<ClusterLink> {
    let added = inputs.filter_map(|input| match input {
        Input::Grow(Growth::AddRegion { link: Some(link), .. } | Growth::AddLink { link }) => {
            Some(link.clone())
        }
        _ => None,
    });
    topology.links.iter().cloned().chain(added).collect()
}

/// Returns a name for the JetStream of a cluster: the alphabetically first name of the clusters that share
/// it.
pub(super) fn jetstream_name<'a>(links: &'a [ClusterLink], cluster: &'a str) -> &'a str {
    let mut joined = BTreeSet::from([cluster]);
    let gateways = links.iter().filter(|link| link.kind == LinkKind::Gateway);
    let ends = gateways.map(|link| [&*link.from, &*link.to]);
    while let Some(more) = ends.clone().find(|[a, b]| joined.contains(a) != joined.contains(b)) {
        joined.extend(more);
    }
    joined.first().copied().unwrap_or(cluster)
}

/// Returns the clusters that a world has after some inputs, each with as many servers as it ever had, and
/// with the domain that it has or would get.
pub(super) fn clusters<'a>(
    topology: &Topology,
    inputs: impl Iterator<Item = &'a Input>,
) -> Vec<Cluster> {
    let mut clusters = topology.clusters.clone();
    for input in inputs {
        match input {
            Input::Grow(Growth::AddRegion { name, servers, .. }) if *servers <= MAX_SERVERS => {
                clusters.push(Cluster::new(name.clone(), vec![String::new(); *servers]));
            }
            Input::Grow(Growth::AddServer { cluster }) => {
                for grown in clusters.iter_mut().filter(|one| one.name == *cluster) {
                    grown.servers.push(String::new());
                }
            }
            _ => {}
        }
    }
    for cluster in &mut clusters {
        cluster.domain.get_or_insert_with(|| cluster.name.clone());
    }
    clusters
}
