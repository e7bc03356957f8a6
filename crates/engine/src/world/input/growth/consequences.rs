//! The consequences of a growth that an operator should know before: restarts, and data that is lost.

use std::collections::BTreeSet;

use crate::kernel::ProcId;
use crate::server::ServerConfig;
use crate::world::{ClusterId, Growth, LinkKind, World};

/// A consequence of a growth.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Consequence {
    /// One or two sentences.
    pub text: String,
    /// True if stored messages are lost.
    pub loses_data: bool,
}

impl Consequence {
    const fn note(text: String) -> Self {
        Self { text, loses_data: false }
    }

    const fn loss(text: String) -> Self {
        Self { text, loses_data: true }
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
                consequences.push(restart_note(&cluster.name, old, new));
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
                consequences.push(Consequence::note(format!(
                    "The meta group grows to {voters} servers. Streams and consumers can then be \
                     created only while at least {} of these servers can reach each other.",
                    voters / 2 + 1
                )));
            }
            Growth::AddRegion { link: Some(_), .. } => consequences.extend(grown.hub_dependency()),
            Growth::AddLink { link } if self.are_connected(&link.from, &link.to) => {
                consequences.push(Consequence::note(format!(
                    "{} and {} can already reach each other. Leaf links must not form a loop: servers \
                     that detect a loop close a link and try again every 30 s.",
                    link.from, link.to
                )));
            }
            _ => {}
        }
        consequences
    }

    /// Returns the note that the newest leaf depends on its hub, if the hub is linked to other regions too.
    fn hub_dependency(&self) -> Option<Consequence> {
        let (link, earlier) = self.topology.links.split_last()?;
        let leaf = &link.from;
        let hub = &link.to;
        if !earlier.iter().any(|other| other.from == *hub || other.to == *hub) {
            return None;
        }
        Some(Consequence::note(format!(
            "{leaf} reaches the other regions only through {hub}. While {hub} is down, {leaf} is cut off."
        )))
    }

    /// Returns the warning that a standalone server loses its streams when it joins a cluster.
    fn orphaned_streams(&self, server: ProcId) -> Option<Consequence> {
        let streams: Vec<&str> = self.server(server)?.streams().map(|(name, _)| &**name).collect();
        if streams.is_empty() {
            return None;
        }
        Some(Consequence::loss(format!(
            "A standalone server deletes its streams when it joins other servers, because the meta group \
             does not know about these streams. First back up {}, or create mirrors in another region.",
            streams.join(", ")
        )))
    }

    /// Returns what happens to the streams of a server that is retired.
    fn retirement_consequences(&self, server: ProcId) -> Vec<Consequence> {
        let name = self.name(server);
        let mut consequences = vec![Consequence::note(format!(
            "{name} no longer counts towards a majority and cannot come back. Other servers take over \
             its replicas."
        ))];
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
            let under_replicated = under_replicated.join(", ");
            consequences.push(Consequence::note(format!(
                "Until you add a server, one replica is missing from {under_replicated}."
            )));
        }
        if !lost.is_empty() {
            let lost = lost.join(", ");
            consequences.push(Consequence::loss(format!(
                "This server holds the only replica of {lost}, which will start again with no messages."
            )));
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

/// Returns the restart of a cluster whose servers get a new configuration, with its reason.
fn restart_note(cluster: &str, old: &ServerConfig, new: &ServerConfig) -> Consequence {
    let change = if old.is_clustered() != new.is_clustered() {
        "make a server part of a cluster".to_owned()
    } else if old.gateways.is_empty() != new.gateways.is_empty() {
        "add the first gateway".to_owned()
    } else if let Some(domain) = &new.domain
        && old.domain != new.domain
    {
        format!(
            "give it the JetStream domain {domain}, which other regions use to reach its streams"
        )
    } else if old.accepts_leafs != new.accepts_leafs {
        "open a port for leaf links".to_owned()
    } else {
        "change the subjects that a leaf link carries".to_owned()
    };
    let restarts = match old.members.len() {
        1 => format!("The server in {cluster} restarts"),
        _ => format!("The servers in {cluster} restart one at a time"),
    };
    Consequence::note(format!("{restarts}: a reload cannot {change}."))
}
