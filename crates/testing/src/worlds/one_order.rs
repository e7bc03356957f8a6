//! One order on its way into a replicated stream.

use windtunnel_engine::client::Call;

use super::{ClientSpec, Role, Setup, Topology, api, client};

/// Returns a cluster of three servers, a stream with three replicas, an application that publishes and one
/// that subscribes.
pub fn one_order() -> Topology {
    let mut topology = Topology::single("us-east", &["n1", "n2", "n3"]);
    topology.clients = vec![
        ClientSpec {
            publishes: Some(("orders.new".to_owned(), "{\"id\":{{Count}}}".to_owned())),
            ..client("checkout", "us-east", "n1", Role::Publisher)
        },
        client("audit", "us-east", "n3", Role::Subscriber),
        client("cli", "us-east", "n2", Role::Console),
    ];
    topology.setup = vec![
        api(
            "STREAM.CREATE.ORDERS",
            r#"{"name":"ORDERS","subjects":["orders.>"],"num_replicas":3,"storage":"file"}"#,
        ),
        Setup {
            client: "audit".to_owned(),
            call: Call::Subscribe { subject: "orders.*".to_owned(), queue: None, max: None },
        },
    ];
    topology
}
