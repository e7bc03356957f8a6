//! Three regions that gateways join to one JetStream.

use serde_json::json;

use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::world::{Cluster, ClusterLink};

use super::{ClientSpec, Role, Topology, api, client};

/// The regions, each with the short name of its servers, its shop and its stream.
const REGIONS: [(&str, &str); 3] = [("us-east", "us"), ("eu-west", "eu"), ("ap-south", "ap")];
/// The gateways, each with its latency in milliseconds.
const GATEWAYS: [(&str, &str, u64); 3] =
    [("eu-west", "us-east", 45), ("ap-south", "us-east", 95), ("ap-south", "eu-west", 60)];

/// Returns three clusters of three servers, each with a shop and its orders, and an aggregate in the first.
pub fn super_cluster() -> Topology {
    let mut topology = Topology::single(REGIONS[0].0, &[]);
    let template = topology.clusters.remove(0);
    topology.clients = vec![client("cli", REGIONS[0].0, "us2", Role::Console)];
    for (region, short) in REGIONS {
        let servers = (1..=3).map(|n| format!("{short}{n}")).collect();
        topology.clusters.push(Cluster { name: region.to_owned(), servers, ..template.clone() });
        topology.clients.push(ClientSpec {
            publishes: Some((format!("orders.{short}"), "{\"id\":{{Count}}}".to_owned())),
            ..client(&format!("shop-{short}"), region, &format!("{short}1"), Role::Publisher)
        });
    }
    topology.links = Vec::from(GATEWAYS.map(|(from, to, ms)| ClusterLink {
        link: LinkSpec::latency(Span::millis(ms)),
        ..ClusterLink::gateway(from, to)
    }));
    let names = REGIONS.map(|(_, short)| format!("ORDERS-{}", short.to_uppercase()));
    for (name, (region, short)) in names.iter().zip(REGIONS) {
        let subject = format!("orders.{short}");
        let placement = json!({ "cluster": region });
        let config =
            json!({"name": name, "subjects": [subject], "num_replicas": 3, "placement": placement});
        topology.setup.push(api(&format!("STREAM.CREATE.{name}"), &config.to_string()));
    }
    let sources = names.map(|name| json!({ "name": name }));
    let aggregate = json!({ "name": "ALL-ORDERS", "num_replicas": 3, "sources": sources });
    topology.setup.push(api("STREAM.CREATE.ALL-ORDERS", &aggregate.to_string()));
    topology
}
