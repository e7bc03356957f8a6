//! Mirrors and sources under random faults: a mirror has the messages of its origin; a stream has the
//! messages of a source once and in order; when everything is healed, nothing is missing.

use std::ops::Range;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{ClientSpec, Cluster, ClusterLink, Role, Topology};
use windtunnel_testing::seeds::are_default;

use crate::cluster::api;
use crate::plan::Plan;
use crate::seeds::{run_all, seeds};
use crate::storm::Storm;

/// Streams of every kind in one cluster: the client that creates each, in this order.
const ONE_CLUSTER: [(&str, &str); 8] = [
    ("a", r#"{"name":"O","subjects":["o.>"],"num_replicas":3}"#),
    ("a", r#"{"name":"P","subjects":["p.>"],"num_replicas":1}"#),
    ("a", r#"{"name":"M3","mirror":{"name":"O"},"num_replicas":3,"mirror_direct":true}"#),
    ("a", r#"{"name":"M1","mirror":{"name":"P"},"num_replicas":1}"#),
    ("a", r#"{"name":"MM","mirror":{"name":"M3"},"num_replicas":3}"#),
    ("a", r#"{"name":"MF","mirror":{"name":"O","filter_subject":"o.a"},"num_replicas":3}"#),
    (
        "a",
        r#"{"name":"ALL","subjects":["all"],"sources":[{"name":"O"},{"name":"P"}],"num_replicas":3}"#,
    ),
    (
        "a",
        r#"{"name":"PART","sources":[{"name":"O","filter_subject":"o.a"},{"name":"O",
        "subject_transforms":[{"src":"o.b","dest":"part.b"}]}],"num_replicas":1}"#,
    ),
];

/// Three regions that mirror each other's orders, and one that sources them all.
const REGIONS: [(&str, &str); 7] = [
    ("a", r#"{"name":"ORDERS","subjects":["o.us"],"num_replicas":3}"#),
    ("b", r#"{"name":"ORDERS","subjects":["o.eu"]}"#),
    ("c", r#"{"name":"ORDERS","subjects":["o.ap"]}"#),
    (
        "a",
        r#"{"name":"EU","mirror":{"name":"ORDERS","external":{"api":"$JS.eu.API"}},"num_replicas":3}"#,
    ),
    ("b", r#"{"name":"US","mirror":{"name":"ORDERS","external":{"api":"$JS.us.API"}}}"#),
    ("c", r#"{"name":"EU","mirror":{"name":"ORDERS","external":{"api":"$JS.eu.API"}}}"#),
    (
        "a",
        r#"{"name":"ALL","num_replicas":3,"sources":[{"name":"ORDERS","filter_subject":"o.us"},
        {"name":"ORDERS","external":{"api":"$JS.eu.API"},
            "subject_transforms":[{"src":"o.>","dest":"all.eu.>"}]},
        {"name":"ORDERS","external":{"api":"$JS.ap.API"},
            "subject_transforms":[{"src":"o.>","dest":"all.ap.>"}]}]}"#,
    ),
];

fn one_cluster(seed: u64) -> Plan {
    let topology = Topology { seed, ..Topology::single("c", &["n1", "n2", "n3"]) };
    let publishes =
        [("a", "o.a"), ("b", "o.b"), ("a", "o.c"), ("b", "p.a"), ("a", "p.b"), ("b", "all")];
    plan(topology, &[("a", "c"), ("b", "c")], &ONE_CLUSTER, &publishes)
}

fn regions(seed: u64) -> Plan {
    let region = |name: &str, servers: &[&str]| {
        let topology = Topology::single(name, servers);
        Cluster { domain: Some(name.to_owned()), ..topology.clusters[0].clone() }
    };
    let us = region("us", &["n1", "n2", "n3"]);
    let clusters = vec![us, region("eu", &["n4"]), region("ap", &["n5"])];
    let links = vec![ClusterLink::leaf("eu", "us"), ClusterLink::leaf("ap", "us")];
    let topology = Topology { seed, clusters, links, ..Topology::single("c", &["n"]) };
    let clients = [("a", "us"), ("b", "eu"), ("c", "ap")];
    plan(topology, &clients, &REGIONS, &[("a", "o.us"), ("b", "o.eu"), ("c", "o.ap")])
}

fn plan(
    mut topology: Topology,
    clients: &[(&str, &str)],
    streams: &[(&str, &str)],
    publishes: &[(&str, &str)],
) -> Plan {
    let client = |(name, cluster): &(&str, &str)| ClientSpec::new(name, cluster, Role::Publisher);
    topology.clients = clients.iter().map(client).collect();
    let mut plan = Plan::new(topology, format!("world of {} streams", streams.len()));
    for (client, config) in streams {
        let name = config.split('"').nth(3).unwrap();
        plan.setup(client, api(&format!("STREAM.CREATE.{name}"), config));
    }
    let to_owned = |(client, subject): &(&str, &str)| ((*client).to_owned(), (*subject).to_owned());
    plan.publishes = publishes.iter().map(to_owned).collect();
    let streams = streams.len();
    let disks = Vec::new();
    let rest = Span::secs(150);
    Plan { streams, disks, rest, act: Storm::break_something, ..plan }
}

fn run(usual_seeds: Range<u64>, plan: fn(u64) -> Plan, filled: &[&str]) {
    let seeds = seeds(usual_seeds, &[]);
    let begin = |seed| Storm::new(plan(seed));
    let copied = run_all(&seeds, begin, |storm| {
        storm.run()?;
        Ok(filled.iter().map(|stream| storm.cluster.messages(stream)).collect::<Vec<u64>>())
    });
    if are_default() {
        // Streams without messages would prove nothing.
        for (n, stream) in filled.iter().enumerate() {
            let sum = copied.iter().map(|counts| counts[n]).sum::<u64>();
            let count = seeds.len() as u64;
            assert!(sum > 10 * count, "only {sum} messages in {stream} of {count} worlds");
        }
    }
}

#[test]
fn mirrors_and_sources_survive_random_faults() {
    run(0..40, one_cluster, &["M3", "MM", "ALL"]);
}

#[test]
fn mirrors_and_sources_across_regions_survive_random_faults() {
    run(1_000..1_040, regions, &["ALL"]);
}
