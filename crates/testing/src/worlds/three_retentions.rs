//! The same messages in three streams side by side: limits, interest and work-queue retention.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::client::app_config::{Publisher, Worker};
use windtunnel_engine::kernel::Span;

use super::{Role, Topology, api, app, client, consumer_request};

/// Returns one server with three streams of the three kinds of retention, a publisher for all of them, and
/// their readers.
pub fn three_retentions() -> Topology {
    const CLUSTER: &str = "hub";
    let mut topology = Topology::single(CLUSTER, &["n1"]);
    // A message belongs to one stream only, so every order is published once for each.
    let shop = Publisher {
        subject: "{{Cycle limits interest work}}.orders".to_owned(),
        text: "{\"order\":{{Round 3}}}".to_owned(),
        every: Span::millis(400),
        ..Publisher::default()
    };
    topology.clients = vec![
        app("shop", CLUSTER, "n1", Behaviour::Publisher(Box::new(shop))),
        client("cli", CLUSTER, "n1", Role::Console),
    ];
    let readers = [
        ("audit", "LIMITS", "audit", 600),
        ("billing", "INTEREST", "billing", 500),
        ("mail", "INTEREST", "mail", 900),
        ("packer-1", "WORK", "packers", 1_500),
        ("packer-2", "WORK", "packers", 1_500),
    ];
    for (name, stream, consumer, millis) in readers {
        let worker = Worker {
            stream: stream.to_owned(),
            consumer: consumer.to_owned(),
            processing: Span::millis(millis),
            create: None,
            ..Worker::default()
        };
        topology.clients.push(app(name, CLUSTER, "n1", Behaviour::Worker(Box::new(worker))));
    }
    topology.setup = vec![
        api(
            "STREAM.CREATE.LIMITS",
            r#"{"name":"LIMITS","subjects":["limits.>"],"retention":"limits","max_msgs":10}"#,
        ),
        api(
            "STREAM.CREATE.INTEREST",
            r#"{"name":"INTEREST","subjects":["interest.>"],"retention":"interest"}"#,
        ),
        api(
            "STREAM.CREATE.WORK",
            r#"{"name":"WORK","subjects":["work.>"],"retention":"workqueue"}"#,
        ),
    ];
    for (stream, consumer) in
        [("LIMITS", "audit"), ("INTEREST", "billing"), ("INTEREST", "mail"), ("WORK", "packers")]
    {
        let body = consumer_request(stream, consumer);
        topology.setup.push(api(&format!("CONSUMER.CREATE.{stream}.{consumer}"), &body));
    }
    topology
}
