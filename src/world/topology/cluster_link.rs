//! A link between two clusters in a topology: which one is the leaf, the properties of the network, and the
//! denied subjects.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::kernel::{LinkSpec, Span};
use crate::nats::subject::is_valid_pattern;

use super::{Cluster, Topology, TopologyError};

/// A link between two clusters.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterLink {
    /// The kind of link.
    #[serde(default)]
    pub kind: LinkKind,
    /// The leaf: each of its servers dials a server of the other cluster.
    pub from: String,
    /// The hub.
    pub to: String,
    /// The properties of the network between any server of one cluster and any of the other.
    #[serde(default = "default_link")]
    pub link: LinkSpec,
    /// Subjects that the leaf does not accept from the hub. It does not send them there either, which the
    /// name does not say, but the real server does.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deny_imports: Vec<String>,
    /// Subjects that the leaf does not send to the hub.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deny_exports: Vec<String>,
}

/// The kind of a link between two clusters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LinkKind {
    /// Leaf node connections: each cluster is a JetStream domain of its own.
    #[default]
    #[serde(rename = "leafnode")]
    Leaf,
    /// Gateways: both clusters are one super-cluster with one JetStream.
    Gateway,
}

const fn default_link() -> LinkSpec {
    LinkSpec::latency(Span::millis(20))
}

impl ClusterLink {
    /// Returns a leaf link that denies nothing, with a latency of 20 ms.
    pub fn leaf(from: &str, to: &str) -> Self {
        Self {
            kind: LinkKind::Leaf,
            from: from.to_owned(),
            to: to.to_owned(),
            link: default_link(),
            deny_imports: Vec::new(),
            deny_exports: Vec::new(),
        }
    }
}

/// Checks that the links of a topology are possible.
pub(super) fn check(topology: &Topology) -> Result<(), TopologyError> {
    let find = |name: &str| topology.clusters.iter().find(|cluster| cluster.name == name);
    let mut domains: BTreeSet<&str> = BTreeSet::new();
    let mut joined: BTreeSet<&str> = BTreeSet::new();
    for (n, link) in topology.links.iter().enumerate() {
        let wrong = |why: String| {
            let (from, to) = (link.from.clone(), link.to.clone());
            Err(TopologyError::Link { from, to, why })
        };
        if link.kind == LinkKind::Gateway {
            return wrong("gateways are not simulated yet; use leafnode".to_owned());
        }
        if link.from == link.to {
            return wrong("a link connects two clusters, not one with itself".to_owned());
        }
        let same = |other: &ClusterLink| {
            (&other.from, &other.to) == (&link.from, &link.to)
                || (&other.from, &other.to) == (&link.to, &link.from)
        };
        if topology.links.iter().take(n).any(same) {
            return wrong("the two are connected already".to_owned());
        }
        for name in [&link.from, &link.to] {
            let Some(cluster) = find(name) else {
                let known: Vec<&str> = topology.clusters.iter().map(|c| &*c.name).collect();
                let known = known.join(", ");
                return wrong(format!("there is no cluster {name:?}; there are {known}"));
            };
            if !joined.insert(&cluster.name) || !has_jetstream(cluster) {
                continue;
            }
            match &cluster.domain {
                Some(domain) if domains.insert(domain) => {}
                Some(domain) => {
                    return wrong(format!(
                        "the domain {domain:?} of {name} is also the domain of another cluster; each \
                         needs one of its own"
                    ));
                }
                None => {
                    return wrong(format!(
                        "{name} needs a JetStream domain of its own, such as \"domain\": {name:?}"
                    ));
                }
            }
        }
        let denied = link.deny_imports.iter().chain(&link.deny_exports);
        if let Some(pattern) = denied.into_iter().find(|pattern| !is_valid_pattern(pattern)) {
            return wrong(format!("{pattern:?} is not a subject"));
        }
    }
    Ok(())
}

/// Returns whether any server of a cluster has JetStream.
fn has_jetstream(cluster: &Cluster) -> bool {
    cluster.servers.iter().any(|server| {
        cluster.settings.get(&**server).is_none_or(|settings| settings.jetstream.is_some())
    })
}
