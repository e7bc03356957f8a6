//! The configuration of a server, which it gets before it starts.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::kernel::{ProcId, Span};
use crate::nats::Subject;

use super::settings::{JetStreamSettings, ServerSettings};

/// What a server would read from its configuration file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerConfig {
    /// Its name, unique in its cluster and its super-cluster.
    pub name: Arc<str>,
    /// The cluster's name.
    pub cluster: Arc<str>,
    /// Its JetStream domain.
    pub domain: Option<Arc<str>>,
    /// All servers of the cluster, this one included, with their names.
    pub members: Vec<(ProcId, Arc<str>)>,
    /// Its own process.
    pub me: ProcId,
    /// The hubs that it is a leaf of.
    pub leafs: Vec<LeafRemote>,
    /// The other clusters of its super-cluster, nearest first.
    pub gateways: Vec<GatewayRemote>,
    /// The tags of those servers of the cluster and super-cluster that have any.
    pub tags: BTreeMap<ProcId, Vec<String>>,
    /// The JetStream settings of those servers, if they have any. Servers report their storage limits to each
    /// other (nats-server's `remoteServerUpdate`).
    pub jetstreams: BTreeMap<ProcId, JetStreamSettings>,
    /// For each stream in the [`ServerSettings::leads_first`] of one of those servers, that server.
    pub first_leaders: BTreeMap<String, ProcId>,
    /// True if it listens for leaves.
    pub accepts_leafs: bool,
    /// The servers that an operator has removed for good, with their clusters.
    pub retired: BTreeMap<ProcId, Arc<str>>,
    /// The settings of its configuration file.
    pub settings: ServerSettings,
}

/// A hub that a server is a leaf of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeafRemote {
    /// The hub's cluster.
    pub cluster: Arc<str>,
    /// Its servers, in the order in which they are dialled.
    pub servers: Vec<ProcId>,
    /// Subjects that are not accepted from the hub; they are not sent there either.
    pub deny_imports: Vec<Subject>,
    /// Subjects that are not sent to the hub.
    pub deny_exports: Vec<Subject>,
}

/// Another cluster of a server's super-cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GatewayRemote {
    /// Its name.
    pub cluster: Arc<str>,
    /// Its servers, with their names.
    pub servers: Vec<(ProcId, Arc<str>)>,
    /// The other clusters as seen from there, nearest first. nats-server's `addServerAndClusterInfo` adds
    /// them to each API request.
    pub nearest: Vec<Arc<str>>,
}

impl ServerConfig {
    /// Returns whether the server shares its JetStream with others. A single server without gateways does
    /// not, and has no meta group.
    pub fn is_clustered(&self) -> bool {
        self.members.len() > 1 || !self.gateways.is_empty()
    }

    /// Returns all servers of its JetStream, with their names: those of its cluster, then those of the other
    /// clusters of its super-cluster. They form the meta group.
    pub fn peers(&self) -> impl Iterator<Item = &(ProcId, Arc<str>)> {
        self.members.iter().chain(self.gateways.iter().flat_map(|remote| &remote.servers))
    }

    /// Returns whether a process is a server of its own cluster.
    pub(crate) fn is_member(&self, process: ProcId) -> bool {
        self.members.iter().any(|(id, _)| *id == process)
    }

    fn remote_of(&self, server: ProcId) -> Option<&GatewayRemote> {
        self.gateways.iter().find(|remote| remote.servers.iter().any(|(id, _)| *id == server))
    }

    /// Returns the cluster of a server of its JetStream.
    pub(crate) fn cluster_of(&self, server: ProcId) -> &Arc<str> {
        let remote = self.remote_of(server).map(|remote| &remote.cluster);
        remote.or_else(|| self.retired.get(&server)).unwrap_or(&self.cluster)
    }

    /// Returns the servers of a cluster of its JetStream; none for other names.
    pub(crate) fn servers_in(&self, cluster: &str) -> impl Iterator<Item = ProcId> {
        self.peers().map(|(id, _)| *id).filter(move |id| **self.cluster_of(*id) == *cluster)
    }

    /// Returns all clusters of its JetStream: that of a server, then the others by their distance from it.
    pub(crate) fn clusters_near(&self, server: ProcId) -> Vec<&str> {
        let mut clusters = vec![&**self.cluster_of(server)];
        match self.remote_of(server) {
            Some(remote) => clusters.extend(remote.nearest.iter().map(|cluster| &**cluster)),
            None => clusters.extend(self.gateways.iter().map(|remote| &*remote.cluster)),
        }
        clusters
    }

    /// Returns the name of a server of its JetStream; empty for other processes.
    pub(crate) fn member_name(&self, process: ProcId) -> &str {
        let found = self.peers().find(|(id, _)| *id == process);
        found.map_or("", |(_, name)| name)
    }

    pub(crate) fn has_jetstream(&self) -> bool {
        self.settings.jetstream.is_some()
    }

    pub(crate) fn jetstream(&self) -> JetStreamSettings {
        self.settings.jetstream.clone().unwrap_or_default()
    }

    /// Returns the JetStream settings of a server of its JetStream.
    pub(crate) fn jetstream_of(&self, server: ProcId) -> JetStreamSettings {
        self.jetstreams.get(&server).cloned().unwrap_or_default()
    }

    /// Returns the interval at which the server's disk is flushed; zero if every write is flushed.
    pub fn sync_interval(&self) -> Span {
        self.settings.jetstream.as_ref().map_or(Span::ZERO, |config| config.sync_interval)
    }
}

#[cfg(test)]
impl ServerConfig {
    /// Returns the configuration of the first of some servers in a cluster, which is the domain `hub`.
    pub(crate) fn for_first_server(servers: u32) -> Self {
        Self {
            name: "n0".into(),
            cluster: "hub".into(),
            domain: Some("hub".into()),
            members: (0..servers).map(|id| (ProcId(id), format!("n{id}").into())).collect(),
            me: ProcId(0),
            leafs: Vec::new(),
            gateways: Vec::new(),
            tags: BTreeMap::new(),
            jetstreams: BTreeMap::new(),
            first_leaders: BTreeMap::new(),
            accepts_leafs: true,
            retired: BTreeMap::new(),
            settings: ServerSettings::default(),
        }
    }
}
