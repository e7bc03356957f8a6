//! A work queue: every task goes to exactly one worker, and leaves the stream when it is done.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::{Publisher, Worker};
use windtunnel_engine::kernel::Span;

use super::{Role, Topology, api, app, client, consumer_request};

/// Returns a work queue with three replicas, a publisher, and three workers that share a pull consumer.
pub fn work_queue() -> Topology {
    const CLUSTER: &str = "us-east";
    let mut topology = Topology::single(CLUSTER, &["n1", "n2", "n3"]);
    let shop = Publisher {
        subject: "tasks.{{Cycle resize mail bill}}".to_owned(),
        text: "{\"task\":{{Count}}}".to_owned(),
        every: Span::millis(800),
        message_ids: true,
        ..Publisher::default()
    };
    topology.clients = vec![
        app("shop", CLUSTER, "n1", Behaviour::Publisher(Box::new(shop))),
        client("cli", CLUSTER, "n2", Role::Console),
    ];
    for (name, server) in [("worker-1", "n1"), ("worker-2", "n2"), ("worker-3", "n3")] {
        let worker = Worker { processing: Span::secs(2), create: None, ..Worker::default() };
        topology.clients.push(app(name, CLUSTER, server, Behaviour::Worker(Box::new(worker))));
    }
    topology.setup = vec![
        api(
            "STREAM.CREATE.TASKS",
            r#"{"name":"TASKS","subjects":["tasks.>"],"retention":"workqueue","num_replicas":3,"storage":"file"}"#,
        ),
        api("CONSUMER.CREATE.TASKS.workers", &consumer_request("TASKS", "workers")),
    ];
    topology
}
