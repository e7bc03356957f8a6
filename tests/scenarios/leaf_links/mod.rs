//! Clusters with leaf links, each with its own JetStream domain: the messages that cross the links, and the
//! access to other domains.

mod domains;
mod interest;
mod links;
mod shapes;

use windtunnel_engine::world::{Cluster, ClusterLink, Topology};

/// Returns a cluster with a domain of the same name and the servers `<name>-0`, `<name>-1` …
fn domain(name: &str, servers: usize) -> Cluster {
    let servers: Vec<String> = (0..servers).map(|n| format!("{name}-{n}")).collect();
    let topology = Topology::single(name, &[]);
    Cluster { domain: Some(name.to_owned()), servers, ..topology.clusters[0].clone() }
}

/// Returns a topology of these clusters and links.
fn joined(clusters: Vec<Cluster>, links: Vec<ClusterLink>) -> Topology {
    Topology { clusters, links, ..Topology::single("none", &["none"]) }
}

/// Returns the name of one of its servers.
fn server(domain: &str, number: usize) -> String {
    format!("{domain}/{domain}-{number}")
}
