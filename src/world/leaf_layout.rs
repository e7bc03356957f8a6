//! Topologies of a given shape: a number of clusters and servers, with leaf links between them and nothing
//! else yet.

use crate::kernel::{LinkSpec, Span};

use super::topology::MAX_SERVERS;
use super::{ClientSpec, Cluster, ClusterLink, Role, Topology, TopologyError};

/// The latency between two linked clusters.
const AWAY: Span = Span::millis(40);
/// The names of the clusters, in order; their domains have the same names.
const NAMES: [&str; 8] =
    ["us-east", "eu-west", "ap-south", "us-west", "eu-north", "ap-east", "sa-east", "af-south"];

/// The arrangement of the leaf links between clusters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeafLayout {
    /// All others are leaves of the first.
    Hub,
    /// Each is a leaf of the one before.
    Chain,
}

impl Topology {
    /// Returns clusters with these numbers of servers, each a JetStream domain of its own, and a console in
    /// the first.
    ///
    /// # Errors
    /// The reason why such clusters are not possible.
    pub fn with_layout(shape: LeafLayout, sizes: &[usize]) -> Result<Self, TopologyError> {
        let name = |n: usize| NAMES[n % NAMES.len()];
        // Checked before the servers are named, as the names of so many may not fit in memory.
        if let Some((n, &servers)) = sizes.iter().enumerate().find(|(_, size)| **size > MAX_SERVERS)
        {
            return Err(TopologyError::ServerCount { cluster: name(n).to_owned(), servers });
        }
        let cluster = |(n, size): (usize, &usize)| {
            let servers = (1..=*size).map(|server| format!("n{server}")).collect();
            let domain = Some(name(n).to_owned());
            Cluster { domain, ..Cluster::of(name(n).to_owned(), servers) }
        };
        let link = |n: usize| {
            let hub = if shape == LeafLayout::Hub { 0 } else { n - 1 };
            ClusterLink { link: LinkSpec::latency(AWAY), ..ClusterLink::leaf(name(n), name(hub)) }
        };
        let cli = ClientSpec {
            name: "cli".to_owned(),
            cluster: name(0).to_owned(),
            role: Role::Console,
            ..ClientSpec::default()
        };
        let topology = Self {
            links: (1..sizes.len()).map(link).collect(),
            clients: vec![cli],
            ..Self::of(sizes.iter().enumerate().map(cluster).collect())
        };
        topology.validate()?;
        Ok(topology)
    }
}
