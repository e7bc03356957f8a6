//! For any number of clusters and servers, as a hub with leaves or as a chain: all groups converge, messages
//! published anywhere are received everywhere, every domain answers, and a mirror at one end follows its
//! origin at the other. Impossible topologies are refused with an error that says what is possible.

use proptest::prelude::*;
use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::world::{self, ClusterId, ClusterLink, Topology};
use windtunnel_testing::check::{has_converged, mirrors_agree, mirrors_are_complete};

use super::{domain, joined, server};
use crate::cluster::{Cluster, Wire, store};

/// The way in which the clusters are linked.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Layout {
    /// Every other cluster is a leaf of the first.
    Hub,
    /// Each cluster is a leaf of the one before it.
    Chain,
}

fn name(n: usize) -> String {
    format!("c{n}")
}

fn shape(sizes: &[usize], layout: Layout, latency_ms: u64) -> Topology {
    let clusters = sizes.iter().enumerate().map(|(n, size)| domain(&name(n), *size));
    let links = (1..sizes.len()).map(|n| ClusterLink {
        link: LinkSpec::latency(Span::millis(latency_ms)),
        ..ClusterLink::leaf(&name(n), &name(if layout == Layout::Chain { n - 1 } else { 0 }))
    });
    joined(clusters.collect(), links.collect())
}

fn check(sizes: &[usize], layout: Layout, latency_ms: u64) -> Result<(), TestCaseError> {
    let mut clusters = Cluster::start(shape(sizes, layout, latency_ms));
    let last = sizes.len() - 1;
    // A connection to each cluster, but not always to its first server.
    let servers = sizes.iter().enumerate().map(|(n, size)| server(&name(n), n % size));
    let wires: Vec<Wire> = servers.map(|server| clusters.connect(&server)).collect();
    let sids: Vec<usize> =
        wires.iter().map(|wire| clusters.wire(*wire).subscribe("x.>", None)).collect();
    clusters.run_for(Span::secs(5));
    prop_assert_eq!(has_converged(&clusters.world), Ok(()));
    for (n, from) in wires.iter().enumerate() {
        clusters.wire(*from).publish(&format!("x.{n}"), None, "hello");
        clusters.run_for(Span::secs(2));
        for (m, (wire, sid)) in wires.iter().zip(&sids).enumerate() {
            let received = clusters.wire(*wire).take_received();
            let heard = received.iter().filter(|got| got.sid == *sid).count();
            prop_assert_eq!(heard, 1, "what c{} publishes comes to c{}", n, m);
        }
    }
    for n in 0..sizes.len() {
        let answers = clusters.wire(wires[last]).request(&format!("$JS.c{n}.API.INFO"), "");
        clusters.run_for(Span::secs(1));
        prop_assert!(
            answers.len() == 1 && answers[0].contains(&format!("\"domain\":\"c{n}\"")),
            "{:?}",
            answers
        );
    }
    let replicas = if sizes[0] >= 3 { 3 } else { 1 };
    let origin = format!(r#"{{"name":"O","subjects":["o.>"],"num_replicas":{replicas}}}"#);
    clusters.wire(wires[0]).request("$JS.API.STREAM.CREATE.O", &origin);
    let external = if last > 0 { r#","external":{"api":"$JS.c0.API"}"# } else { "" };
    let replicas = if sizes[last] >= 3 { 3 } else { 1 };
    let copy =
        format!(r#"{{"name":"M","mirror":{{"name":"O"{external}}},"num_replicas":{replicas}}}"#);
    clusters.wire(wires[last]).request("$JS.API.STREAM.CREATE.M", &copy);
    for n in 0..3 {
        clusters.wire(wires[n % wires.len()]).publish("o.1", None, &n.to_string());
    }
    clusters.run_for(Span::secs(40));
    prop_assert_eq!(store(&clusters.world, ClusterId(last), "M").len(), 3);
    prop_assert_eq!(mirrors_agree(&clusters.world), Ok(()));
    prop_assert_eq!(mirrors_are_complete(&clusters.world), Ok(()));
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 6, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_hub_and_every_chain_works(
        sizes in prop::collection::vec(1..=5_usize, 1..=8),
        chain in any::<bool>(),
        // A request waits for a second, and the longest chain has seven links between its ends.
        latency in 1..60_u64,
    ) {
        let layout = if chain { Layout::Chain } else { Layout::Hub };
        check(&sizes, layout, latency)?;
    }
}

#[test]
fn the_largest_and_the_smallest_topologies_work() {
    check(&[5; 8], Layout::Chain, 30).unwrap();
    check(&[5, 4, 3, 2, 1, 1, 2, 5], Layout::Hub, 90).unwrap();
    check(&[1; 8], Layout::Chain, 10).unwrap();
    check(&[1], Layout::Hub, 10).unwrap();
}

#[test]
fn an_invalid_topology_is_refused_with_the_limit_that_it_breaks() {
    let why = |topology: Topology| topology.validate().unwrap_err().to_string();
    let one = shape(&[1], Layout::Hub, 1);
    let mut none = one.clone();
    none.clusters.clear();
    assert_eq!(why(none), "a topology needs at least one cluster");
    assert_eq!(
        why(shape(&[1; 9], Layout::Chain, 1)),
        "a topology can have at most 8 clusters, but this one has 9"
    );
    assert_eq!(
        why(shape(&[1, 6], Layout::Chain, 1)),
        "cluster c1 has 6 servers; it can have 1 to 5"
    );
    assert_eq!(why(shape(&[0], Layout::Chain, 1)), "cluster c0 has 0 servers; it can have 1 to 5");
    let twice = Topology { clusters: vec![domain("c", 1), domain("c", 1)], ..one.clone() };
    assert_eq!(why(twice), "cluster name \"c\" is used twice");
    let spaced = world::Cluster { name: "c d".to_owned(), ..domain("c", 1) };
    let spaced = Topology { clusters: vec![spaced], ..one };
    assert!(
        why(spaced)
            .starts_with("cluster name \"c d\" cannot be used: use 1 to 64 characters from A–Z")
    );
}
