//! The smallest super-cluster of any number of regions.

use windtunnel_engine::kernel::{LinkSpec, Span};

use super::{ClientSpec, Role, Topology};

/// Returns a super-cluster with one server and a console in each of these clusters.
pub fn gateway_mesh(clusters: &[&str]) -> Topology {
    let mut topology = Topology::single(clusters[0], &[&format!("{}1", clusters[0])]);
    topology.clients.push(ClientSpec::new("cli", clusters[0], Role::Console));
    for name in &clusters[1..] {
        topology.clusters.extend(Topology::single(name, &[&format!("{name}1")]).clusters);
        topology.join_super_cluster(name, clusters[0], LinkSpec::latency(Span::millis(40)));
        topology.clients.push(ClientSpec::new(&format!("cli-{name}"), name, Role::Console));
    }
    topology
}
