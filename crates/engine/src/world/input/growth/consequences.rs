//! The consequences of a growth that an operator should know before: restarts, and data that is lost.

use std::collections::BTreeSet;

use crate::kernel::ProcId;
use crate::server::ServerConfig;
use crate::world::{ClusterId, Growth, LinkKind, World};

/// A consequence of a growth.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Consequence {
    /// The servers of a cluster restart, one at a time.
    Restart {
        /// The cluster's name.
        cluster: String,
        /// The number of its servers before the growth.
        servers: usize,
        /// The change that needs the restart.
        reason: RestartReason,
    },
    /// A standalone server joins others, and deletes these streams.
    OrphanedStreams(Vec<String>),
    /// The meta group gets the servers of another cluster.
    LargerMetaGroup {
        /// The number of its servers afterwards.
        voters: usize,
        /// The number of them that form a majority.
        quorum: usize,
    },
    /// A new leaf reaches the other regions only through its hub.
    DependsOnHub {
        /// The new cluster.
        leaf: String,
        /// The cluster that it is linked to.
        hub: String,
    },
    /// A new link joins two clusters that can already reach each other.
    Loop {
        /// The cluster at which the link starts.
        from: String,
        /// The cluster at its other end.
        to: String,
    },
    /// No links lead from these streams to one of their origins any more.
    CutOffCopies(Vec<String>),
    /// A server leaves its groups for good.
    Retired {
        /// The server, as `cluster/server`.
        server: String,
    },
    /// These streams lose a replica, and no server is left to take it over.
    MissingReplica(Vec<String>),
    /// These streams lose their only replica.
    OnlyReplicaLost(Vec<String>),
}

/// A change of a server's configuration that a reload cannot make.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RestartReason {
    /// A standalone server becomes part of a cluster.
    Clustering,
    /// It gets its first gateway.
    FirstGateway,
    /// It gets this JetStream domain.
    Domain(String),
    /// It opens a port for leaf links.
    LeafPort,
    /// One of its leaf links carries other subjects.
    LeafSubjects,
}

impl Consequence {
    /// Returns whether stored messages are lost.
    pub const fn loses_data(&self) -> bool {
        matches!(self, Self::OrphanedStreams(_) | Self::OnlyReplicaLost(_))
    }
}

impl World {
    /// Returns the consequences that a growth would have now. The list is empty if it is not possible.
    pub fn consequences(&self, growth: &Growth) -> Vec<Consequence> {
        let mut grown = self.clone();
        if grown.grow(growth).is_err() {
            return Vec::new();
        }
        let mut consequences = Vec::new();
        for (at, cluster) in self.topology.clusters_with_ids() {
            let files =
                |id| Some((self.server(id)?.config_file(), grown.server(id)?.config_file()));
            let mut files = self.processes_of(at).filter_map(files);
            if let Some((old, new)) = files.find(|(old, new)| old.needs_restart_for(new)) {
                consequences.push(Consequence::Restart {
                    cluster: cluster.name.clone(),
                    servers: old.members.len(),
                    reason: restart_reason(old, new),
                });
                if new.is_clustered() && !old.is_clustered() {
                    consequences.extend(self.orphaned_streams(old.me));
                }
            }
        }
        match growth {
            Growth::Retire { server } => {
                consequences.extend(
                    self.process(server)
                        .map_or_else(Vec::new, |id| self.retirement_consequences(id)),
                );
            }
            Growth::AddRegion { link: Some(link), .. } if link.kind == LinkKind::Gateway => {
                let added = ClusterId(self.topology.clusters.len());
                let voters = grown.peers_of(added).count();
                consequences.push(Consequence::LargerMetaGroup { voters, quorum: voters / 2 + 1 });
            }
            Growth::AddRegion { link: Some(_), .. } => consequences.extend(grown.hub_dependency()),
            Growth::AddLink { link } if self.are_connected(&link.from, &link.to) => {
                consequences
                    .push(Consequence::Loop { from: link.from.clone(), to: link.to.clone() });
            }
            Growth::RemoveLink { .. } => consequences.extend(self.cut_off_copies(&grown)),
            _ => {}
        }
        consequences
    }

    /// Returns the warning about the streams that have a route to an origin here, but none in `changed`.
    fn cut_off_copies(&self, changed: &Self) -> Option<Consequence> {
        let mut names = Vec::new();
        for copy in self.streams() {
            let mut origins = copy.origins().filter_map(|it| self.origin_cluster(copy.cluster, it));
            let is_cut_off = origins.any(|origin| {
                self.route(copy.cluster, origin).is_some()
                    && changed.route(copy.cluster, origin).is_none()
            });
            if is_cut_off {
                names.push(format!(
                    "{} in {}",
                    copy.name, self.topology.clusters[copy.cluster].name
                ));
            }
        }
        if names.is_empty() {
            return None;
        }
        Some(Consequence::CutOffCopies(names))
    }

    /// Returns the note that the newest leaf depends on its hub, if the hub is linked to other regions too.
    fn hub_dependency(&self) -> Option<Consequence> {
        let (link, earlier) = self.topology.links.split_last()?;
        let hub = &link.to;
        if !earlier.iter().any(|other| other.from == *hub || other.to == *hub) {
            return None;
        }
        Some(Consequence::DependsOnHub { leaf: link.from.clone(), hub: hub.clone() })
    }

    /// Returns the warning that a standalone server loses its streams when it joins a cluster.
    fn orphaned_streams(&self, server: ProcId) -> Option<Consequence> {
        let streams: Vec<String> =
            self.server(server)?.streams().map(|(name, _)| name.to_string()).collect();
        if streams.is_empty() {
            return None;
        }
        Some(Consequence::OrphanedStreams(streams))
    }

    /// Returns what happens to the streams of a server that is retired.
    fn retirement_consequences(&self, server: ProcId) -> Vec<Consequence> {
        let mut consequences = vec![Consequence::Retired { server: self.name(server).to_owned() }];
        let other_servers =
            self.cluster_of(server).map_or(0, |at| self.processes_of(at).count() - 1);
        let mut lost = Vec::new();
        let mut under_replicated = Vec::new();
        for view in self.streams() {
            let replicas = view.config().map_or(1, |config| config.num_replicas);
            if view.replicas.iter().all(|replica| replica.server != server) {
                continue;
            }
            if view.replicas.len() == 1 {
                lost.push(view.name.to_string());
            } else if replicas > other_servers as i64 {
                under_replicated.push(view.name.to_string());
            }
        }
        if !under_replicated.is_empty() {
            consequences.push(Consequence::MissingReplica(under_replicated));
        }
        if !lost.is_empty() {
            consequences.push(Consequence::OnlyReplicaLost(lost));
        }
        consequences
    }

    /// Returns whether links lead from one cluster to another, directly or not.
    fn are_connected(&self, from: &str, to: &str) -> bool {
        let mut reached = BTreeSet::from([from]);
        for _ in &self.topology.links {
            for link in &self.topology.links {
                let ends = [link.from.as_str(), link.to.as_str()];
                if ends.iter().any(|end| reached.contains(end)) {
                    reached.extend(ends);
                }
            }
        }
        reached.contains(to)
    }
}

/// Returns the reason why a server must restart for its new configuration.
fn restart_reason(old: &ServerConfig, new: &ServerConfig) -> RestartReason {
    if old.is_clustered() != new.is_clustered() {
        RestartReason::Clustering
    } else if old.gateways.is_empty() != new.gateways.is_empty() {
        RestartReason::FirstGateway
    } else if let Some(domain) = &new.domain
        && old.domain != new.domain
    {
        RestartReason::Domain(domain.to_string())
    } else if old.accepts_leafs != new.accepts_leafs {
        RestartReason::LeafPort
    } else {
        RestartReason::LeafSubjects
    }
}
