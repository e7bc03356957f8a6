//! The configuration of each server, derived from the topology: what an operator would write into its
//! configuration file.

use std::sync::Arc;

use crate::kernel::ProcId;
use crate::server::{LeafRemote, ServerConfig};

use super::World;

impl World {
    /// Returns the processes of a cluster's servers, in the order of the topology. They need not be numbered
    /// contiguously, nor before the clients.
    pub fn processes_of(&self, cluster: usize) -> impl Iterator<Item = ProcId> + use<> {
        self.members.get(cluster).cloned().unwrap_or_default().into_iter()
    }

    /// Returns the configuration of a server according to the topology as it is now. `cluster` is an index
    /// into the topology's clusters, `server` one into that cluster's servers.
    pub(super) fn server_config(&self, cluster: usize, server: usize) -> Option<ServerConfig> {
        let spec = self.topology.clusters.get(cluster)?;
        let names = spec.servers.iter().map(|name| Arc::<str>::from(name.as_str()));
        let members: Vec<(ProcId, Arc<str>)> = self.processes_of(cluster).zip(names).collect();
        let (me, name) = members.get(server)?.clone();
        Some(ServerConfig {
            settings: spec.settings.get(&*name).cloned().unwrap_or_default(),
            name,
            cluster: spec.name.as_str().into(),
            domain: spec.domain.as_deref().map(Arc::from),
            members,
            me,
            leafs: self.hubs_of(&spec.name, server),
        })
    }

    /// Returns the hubs that a server of a cluster is a leaf of. The servers of a leaf begin with different
    /// servers of the hub.
    fn hubs_of(&self, cluster: &str, server: usize) -> Vec<LeafRemote> {
        let subjects = |list: &Vec<String>| list.iter().map(|s| s.as_str().into()).collect();
        let hubs = self.topology.links.iter().filter(|link| link.from == cluster);
        hubs.filter_map(|link| {
            let mut servers: Vec<ProcId> =
                self.processes_of(self.cluster_index(&link.to)?).collect();
            let first = server % servers.len().max(1);
            servers.rotate_left(first);
            Some(LeafRemote {
                cluster: link.to.as_str().into(),
                servers,
                deny_imports: subjects(&link.deny_imports),
                deny_exports: subjects(&link.deny_exports),
            })
        })
        .collect()
    }
}
