//! Direct gets in a healthy cluster: one that follows the ack at once can miss that write.

use windtunnel_engine::kernel::Span;

use crate::cluster::{APP, Cluster, Wire, one_cluster};

const TRIES: usize = 300;

/// Returns three servers with a bucket `b`, whose replicas all answer direct gets.
fn with_bucket(replicas: usize) -> Cluster {
    add_bucket(Cluster::with_servers(3), replicas)
}

fn add_bucket(mut cluster: Cluster, replicas: usize) -> Cluster {
    cluster.client(APP).create_stream(&format!(
        r#"{{"name":"KV_b","subjects":["$KV.b.>"],"max_msgs_per_subject":1,"allow_direct":true,
        "num_replicas":{replicas}}}"#
    ));
    cluster.run_for(Span::secs(3));
    cluster
}

fn inbox(wire: Wire) -> &'static str {
    if wire == Wire::FIRST { "in.first" } else { "in.later" }
}

fn connect(cluster: &mut Cluster, server: &str) -> Wire {
    let wire = cluster.connect(server);
    cluster.wire(wire).subscribe(inbox(wire), None);
    cluster.run_for(Span::secs(2));
    wire
}

/// Sends a request, and returns its answer in the instant in which that arrives.
fn ask(cluster: &mut Cluster, wire: Wire, subject: &str, text: &str) -> String {
    cluster.wire(wire).publish(subject, Some(inbox(wire)), text);
    loop {
        assert!(cluster.world.step());
        if let Some(answer) = cluster.wire(wire).take_received().pop() {
            return answer.text;
        }
    }
}

/// Puts values through a server, and returns how many of the gets after a pause have the one before.
fn old_values(cluster: &mut Cluster, server: &str, pause: Span) -> usize {
    let wire = connect(cluster, server);
    old_values_between(cluster, [wire, wire], pause)
}

fn old_values_between(cluster: &mut Cluster, [writer, reader]: [Wire; 2], pause: Span) -> usize {
    ask(cluster, writer, "$KV.b.k", "0");
    let is_old = |n: &usize| {
        ask(cluster, writer, "$KV.b.k", &n.to_string());
        cluster.world.run_until(cluster.world.now() + pause);
        let found: usize =
            ask(cluster, reader, "$JS.API.DIRECT.GET.KV_b.$KV.b.k", "").parse().unwrap();
        assert!(found == *n || found == n - 1, "{found} after {n}");
        found < *n
    };
    (1..=TRIES).filter(is_old).count()
}

#[test]
fn some_gets_that_follow_the_ack_at_once_are_old_through_any_server() {
    for server in ["n1", "n2", "n3"] {
        let percent = old_values(&mut with_bucket(3), server, Span::ZERO) * 100 / TRIES;
        assert!((2..=19).contains(&percent), "{percent} % through {server}");
    }
}

#[test]
fn the_slow_links_of_a_playground_do_not_hide_the_race() {
    let mut topology = one_cluster(1, 3, &[APP]);
    topology.clusters[0].access.latency = Span::millis(200);
    let mut cluster = add_bucket(Cluster::start(topology), 3);
    let percent = old_values(&mut cluster, "n1", Span::ZERO) * 100 / TRIES;
    assert!((2..=19).contains(&percent), "{percent} %");
}

#[test]
fn a_get_can_miss_the_write_of_another_connection() {
    let mut cluster = with_bucket(3);
    let wires = ["n1", "n2"].map(|server| connect(&mut cluster, server));
    assert!(old_values_between(&mut cluster, wires, Span::ZERO) > 0);
}

#[test]
fn no_get_is_old_after_a_pause_or_without_followers() {
    assert_eq!(old_values(&mut with_bucket(3), "n1", Span::millis(2)), 0);
    assert_eq!(old_values(&mut with_bucket(1), "n1", Span::ZERO), 0);
}

#[test]
fn a_console_command_reads_what_the_one_before_has_written() {
    let mut cluster = with_bucket(3);
    for n in 0..60 {
        cluster.enter(&format!("app> nats kv put b k {n}"));
        assert_eq!(cluster.enter("app> nats kv get b k --raw").trim(), n.to_string());
    }
}
