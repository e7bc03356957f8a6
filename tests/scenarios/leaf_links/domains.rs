//! Clients that use the JetStream domain of another cluster, in calls and in the console.

use windtunnel_engine::client::{self, Call, CallOutcome, Deliver};
use windtunnel_engine::kernel::{EventKind, Span};
use windtunnel_engine::world::{self, ClientSpec, ClusterLink, Note, Role, Topology};

use crate::cluster::{Cluster, R3, one_cluster};

/// Returns a cluster with a domain.
fn hub() -> Topology {
    let mut topology = one_cluster(42, 3, &["app"]);
    topology.clusters[0].domain = Some("hub".to_owned());
    topology.clients.push(ClientSpec::new("cli", "c", Role::Console));
    topology
}

/// Types a line, gives mirrors time to copy, and returns the output.
fn enter(cluster: &mut Cluster, line: &str) -> String {
    let text = cluster.enter(line);
    cluster.run_for(Span::secs(3));
    text
}

#[test]
fn calls_and_the_console_find_a_stream_by_the_domain_of_its_cluster() {
    let mut cluster = Cluster::start(hub());
    let text = cluster.enter("nats stream add S --subjects s.> --defaults --js-domain hub");
    assert!(text.contains("Stream S was created"), "{text}");
    let text = cluster.enter("nats consumer add S c --pull --defaults --js-domain hub");
    assert!(text.contains("Information for Consumer S > c"), "{text}");
    cluster.client("app").publish_to("s.x", 3, &[]);
    let next = |domain: &str| {
        let call = r#"{"call":"next","stream":"S","consumer":"c","batch":1,"expires":2000000000,
            "answer":{"answer":"ack"}}"#;
        serde_json::from_str::<Call>(call).unwrap().in_domain(Some(domain))
    };
    let fetched = cluster.client("app").call(next("hub"));
    assert!(matches!(&fetched, CallOutcome::Fetched { messages, .. } if messages[0].text() == "1"));
    // There are no responders for a domain that does not exist.
    assert_eq!(cluster.client("app").call(next("edge")), CallOutcome::NoResponders);
    let text = cluster.enter("nats consumer next S c --js-domain hub");
    assert!(text.contains("\n2\n"), "{text}");
    let text = cluster.enter("nats consumer next S c --js-domain edge");
    assert!(text.contains("no responders"), "{text}");
}

/// Starts the hub, and an edge that is linked to it.
fn hub_and_edge() -> Cluster {
    let mut topology = hub();
    let edge = world::Cluster {
        name: "e".to_owned(),
        domain: Some("edge".to_owned()),
        servers: vec!["n1".to_owned()],
        ..topology.clusters[0].clone()
    };
    topology.clusters.push(edge);
    topology.links = vec![ClusterLink::leaf("e", "c")];
    Cluster::start(topology)
}

#[test]
fn both_clients_write_to_a_bucket_of_another_domain_but_only_go_through_a_mirror() {
    let mut cluster = hub_and_edge();
    let mut enter_line = |line: &str| enter(&mut cluster, line);
    let text = enter_line("nats kv add B --history 3 --js-domain edge");
    assert!(text.contains("Bucket Name: B"), "{text}");
    assert_eq!(enter_line("nats kv put B k v1 --js-domain edge"), "v1\n");
    assert_eq!(enter_line("nats kv get B k --raw --js-domain edge"), "v1\n");
    assert_eq!(enter_line("app> nats kv get B k --raw --js-domain edge"), "v1\n");
    assert_eq!(enter_line("app> nats kv put B k v2 --js-domain edge"), "v2\n");
    // A mirror in the own domain is read there; a put goes to its origin and comes back.
    let text = enter_line("nats kv add COPY --mirror B --mirror-domain edge");
    assert!(text.contains("External API: $JS.edge.API"), "{text}");
    assert_eq!(enter_line("nats kv get COPY k --raw"), "v2\n");
    assert_eq!(enter_line("nats kv put COPY k v3"), "v3\n");
    assert_eq!(enter_line("nats kv get COPY k --raw"), "v3\n");
    assert_eq!(enter_line("nats kv get B k --raw --js-domain edge"), "v3\n");
    // nats-py publishes to the mirror's own name, for which there is no stream.
    let text = enter_line("app> nats kv put COPY k v4");
    assert!(text.contains("nats: no response from stream"), "{text}");
}

#[test]
fn an_app_reads_the_mirror_of_an_object_store() {
    let mut cluster = hub_and_edge();
    let mut enter_line = |line: &str| enter(&mut cluster, line);
    enter_line("nats object add B --js-domain edge");
    enter_line("nats object put B logo.png --size 500 --js-domain edge");
    let origin = r#"{"name":"OBJ_B","external":{"api":"$JS.edge.API"}}"#;
    enter_line(&format!("nats stream add OBJ_B --mirror '{origin}' --defaults"));
    let text = enter_line("app> nats object get B logo.png");
    assert!(text.starts_with("Wrote: 500 B"), "{text}");
    let text = enter_line("app> nats object ls B");
    assert!(text.contains("logo.png"), "{text}");
}

#[test]
fn the_console_reaches_the_domain_of_another_cluster_over_a_leaf_link() {
    let mut cluster = hub_and_edge();
    let mut enter_line = |line: &str| cluster.enter(line);
    let text = enter_line("nats stream add S --subjects s.> --defaults --js-domain edge");
    assert!(text.contains("Stream S was created"), "{text}");
    let text = enter_line("nats pub s.1 hello -J");
    assert!(text.contains("edge"), "{text}");
    let text = enter_line("nats stream info S --js-domain edge");
    assert!(text.contains("Messages: 1"), "{text}");
    // The own domain has no such stream.
    let text = enter_line("nats stream info S");
    assert!(text.contains("There are no streams"), "{text}");
    let text = enter_line("nats --js-domain edge stream get S 1");
    assert!(text.contains("hello"), "{text}");
}

#[test]
fn an_ordered_pull_consumer_goes_on_where_it_was_when_its_server_dies() {
    let mut cluster = Cluster::start(hub()).stream("S", R3);
    cluster.client("app").publish_to("s.x", 150, &[]);
    let stream = "S".to_owned();
    let filters = Vec::new();
    let deliver = Deliver::All;
    let domain = Some("hub".to_owned());
    let call =
        Call::Ordered { stream, filters, deliver, pull: true, how: None, domain, max: Some(300) };
    let read = cluster.client("cli").start(call);
    cluster.run_for(Span::secs(1));
    let consumer = cluster.world.consumers().first().and_then(|consumer| consumer.leader());
    let server = cluster.world.name(consumer.unwrap()).to_owned();
    cluster.server(&server).crash();
    cluster.run_for(Span::secs(15));
    cluster.client("app").publish_to("s.x", 150, &[]);
    cluster.run_for(Span::secs(90));
    let outcome = cluster.client("cli").outcome(read);
    assert_eq!(outcome.as_deref(), Some(&CallOutcome::Ended { messages: 300 }));
    let lost = cluster.count_events(|kind| {
        matches!(kind, EventKind::Note(Note::Client(client::Note::OrderLost { .. })))
    });
    assert!(lost > 0, "it started over");
}
