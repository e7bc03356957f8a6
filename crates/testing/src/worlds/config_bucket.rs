//! A key-value bucket with a configuration: one application watches it, two write.

use windtunnel_engine::client::app_config::{Job, KvApp, Publisher};
use windtunnel_engine::client::kv::{Bucket, Op, OpKind};
use windtunnel_engine::client::{Behaviour, Call};
use windtunnel_engine::kernel::Span;

use super::{ClientSpec, Role, Topology, app, client, console_call};

/// Returns a bucket with three replicas, a service that watches it, and two applications that write.
pub fn config_bucket() -> Topology {
    const CLUSTER: &str = "us-east";
    let mut topology = Topology::single(CLUSTER, &["n1", "n2", "n3"]);
    let deploy = Publisher {
        running: false,
        subject: "$KV.config.deploy.{{Cycle version flags}}".to_owned(),
        text: "r{{Count}}".to_owned(),
        every: Span::secs(3),
        ..Publisher::default()
    };
    let api = KvApp { key: "db.>".to_owned(), ..KvApp::new(Job::Config) };
    topology.clients = vec![
        ClientSpec {
            publishes: Some(("$KV.config.db.host".to_owned(), "db-{{Count}}.internal".to_owned())),
            ..client("admin", CLUSTER, "n1", Role::Publisher)
        },
        app("deploy", CLUSTER, "n3", Behaviour::Publisher(Box::new(deploy))),
        app("api", CLUSTER, "n3", Behaviour::Kv(Box::new(api))),
        client("cli", CLUSTER, "n2", Role::Console),
    ];
    let bucket = Bucket {
        history: 5,
        marker_ttl: Some(Span::secs(5)),
        replicas: 3,
        direct: true,
        ..Bucket::default()
    };
    let config = Some(Box::new(bucket));
    let add = Op { config, ..Op::new(OpKind::Add, "config") };
    topology.setup = vec![console_call(Call::Kv(Box::new(add)))];
    let initial_values = [
        ("db.host", "localhost"),
        ("db.port", "5432"),
        ("db.host", "db-1.internal"),
        ("log.level", "info"),
    ];
    for (key, value) in initial_values {
        let put = Op::key(OpKind::Put, "config", key).value(value);
        topology.setup.push(console_call(Call::Kv(Box::new(put))));
    }
    topology
}
