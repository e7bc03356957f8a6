//! Two regions, each its own JetStream domain, and an ocean between them.

use windtunnel_engine::client::app_config::Worker;
use windtunnel_engine::client::{Behaviour, Call};
use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::world::{Cluster, ClusterLink};

use super::{ClientSpec, Role, Setup, Topology, api, app, client, console_call};

pub(super) const HUB: &str = "us-east";
const LEAF: &str = "eu-west";

/// Returns two clusters of three servers, each a domain, and the leaf links between them.
pub(super) fn hub_and_leaf() -> Topology {
    let mut topology = Topology::single(HUB, &["n1", "n2", "n3"]);
    let hub = Cluster { domain: Some(HUB.to_owned()), ..topology.clusters[0].clone() };
    let leaf = Cluster { name: LEAF.to_owned(), domain: Some(LEAF.to_owned()), ..hub.clone() };
    topology.clusters = vec![hub, leaf];
    let link = LinkSpec::latency(Span::millis(45));
    topology.links = vec![ClusterLink { link, ..ClusterLink::leaf(LEAF, HUB) }];
    topology
}

/// Returns two clusters of three servers: the hub stores orders, its leaf mirrors and processes them.
pub fn two_regions() -> Topology {
    let mut topology = hub_and_leaf();
    let publishes = Some(("orders.new".to_owned(), "{\"id\":{{Count}}}".to_owned()));
    let reports = Worker {
        stream: "ORDERS_MIRROR".to_owned(),
        consumer: "reports".to_owned(),
        processing: Span::millis(200),
        create: None,
        ..Worker::default()
    };
    topology.clients = vec![
        ClientSpec {
            publishes: publishes.clone(),
            ..client("checkout", HUB, "n1", Role::Publisher)
        },
        client("cli", HUB, "n2", Role::Console),
        ClientSpec { publishes, ..client("web", LEAF, "n3", Role::Publisher) },
        app("reports", LEAF, "n2", Behaviour::Worker(Box::new(reports))),
    ];
    topology.setup = vec![
        api(
            "STREAM.CREATE.ORDERS",
            r#"{"name":"ORDERS","subjects":["orders.>"],"num_replicas":3,"storage":"file"}"#,
        ),
        leaf_call(
            "STREAM.CREATE.ORDERS_MIRROR",
            r#"{"name":"ORDERS_MIRROR","num_replicas":3,"storage":"file","mirror":{"name":"ORDERS","external":{"api":"$JS.us-east.API","deliver":""}}}"#,
        ),
        leaf_call(
            "CONSUMER.CREATE.ORDERS_MIRROR.reports",
            r#"{"stream_name":"ORDERS_MIRROR","config":{"name":"reports","durable_name":"reports","ack_policy":"explicit"}}"#,
        ),
    ];
    topology
}

/// Returns a setup step: a call from the hub's console to the leaf's API.
fn leaf_call(subject: &str, body: &str) -> Setup {
    console_call(Call::Api { subject: format!("$JS.{LEAF}.API.{subject}"), body: body.to_owned() })
}
