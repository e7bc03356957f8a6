//! Clusters with leaf links, as the clients of each see them.

use windtunnel_engine::kernel::{LinkSpec, ProcState, Span};
use windtunnel_engine::server::Note;
use windtunnel_engine::world::faults::{BLOCK, CUT};
use windtunnel_engine::world::{ClusterLink, Input, LinkKind, Topology, TopologyError};

use super::{domain, joined, server};
use crate::cluster::{Cluster, Wire};

/// Returns a hub and a leaf with these numbers of servers.
fn hub_and_edge(hub: usize, edge: usize) -> Topology {
    joined(vec![domain("hub", hub), domain("edge", edge)], vec![ClusterLink::leaf("edge", "hub")])
}

/// Starts a hub and a leaf, with a connection to the first server of each.
fn connected(topology: Topology) -> (Cluster, Wire, Wire) {
    let mut clusters = Cluster::start(topology);
    let [hub, edge] = ["hub/hub-0", "edge/edge-0"].map(|server| clusters.connect(server));
    (clusters, hub, edge)
}

#[test]
fn a_queue_group_on_both_sides_of_a_leaf_link_gets_messages_where_they_are_published() {
    let mut clusters = Cluster::start(hub_and_edge(1, 1));
    let members =
        ["hub", "hub", "edge", "edge"].map(|cluster| clusters.connect(&server(cluster, 0)));
    for member in members {
        clusters.wire(member).subscribe("q", Some("g"));
    }
    clusters.run_for(Span::millis(100));
    for (cluster, first) in [("hub", 0), ("edge", 2)] {
        let sender = clusters.connect(&server(cluster, 0));
        for _ in 0..400 {
            clusters.wire(sender).publish("q", None, "");
        }
        clusters.run_for(Span::secs(1));
        let got = members.map(|member| clusters.wire(member).take_received().len());
        // As on the real server: one of the two also gets the share of the members on the other side.
        assert!((260..=340).contains(&got[first]), "{got:?}");
        assert_eq!(got[first] + got[first + 1], 400, "{got:?}");
    }
}

#[test]
fn buckets_of_another_domain_are_reached_by_its_api_only() {
    let mut clusters = Cluster::start(hub_and_edge(3, 3));
    let hub = clusters.connect("hub/hub-1");
    let edge = clusters.connect("edge/edge-2");
    let config = r#"{"name":"KV_b","subjects":["$KV.b.>"],"num_replicas":3,"allow_direct":true,
        "max_msgs_per_subject":1}"#;
    assert!(
        clusters.wire(hub).request("$JS.API.STREAM.CREATE.KV_b", config)[0].contains("did_create")
    );
    clusters.run_for(Span::millis(200));
    assert_eq!(clusters.wire(edge).request("$KV.b.k", "x"), ["503"]);
    let acks = clusters.wire(edge).request("$JS.hub.API.$KV.b.k", "x");
    assert_eq!(acks, [r#"{"stream":"KV_b","domain":"hub","seq":1}"#]);
    let got = clusters.wire(edge).request("$JS.hub.API.DIRECT.GET.KV_b.$KV.b.k", "");
    assert_eq!(got, ["x"]);
    assert_eq!(clusters.wire(edge).request("$JS.hub.API.$O.b.k", "x"), ["503"]);
    assert_eq!(clusters.wire(edge).request("$JS.elsewhere.API.INFO", ""), ["503"]);
    let other = r#"{"name":"KV_e","subjects":["$KV.e.>"],"allow_direct":true}"#;
    assert!(
        clusters.wire(edge).request("$JS.API.STREAM.CREATE.KV_e", other)[0].contains("did_create")
    );
    clusters.run_for(Span::millis(200));
    assert_eq!(clusters.wire(hub).request("$KV.e.k", "x"), ["503"]);
    assert_eq!(clusters.wire(hub).request("$JS.edge.API.$KV.e.k", "x").len(), 1);
    let missing = clusters.wire(edge).request("$JS.API.STREAM.INFO.KV_b", "");
    assert!(missing.len() == 1 && missing[0].contains("10059"), "{missing:?}");
    let info = clusters.wire(edge).request("$JS.hub.API.STREAM.INFO.KV_b", "");
    assert!(info.len() == 1 && info[0].contains(r#""domain":"hub""#), "{info:?}");
}

#[test]
fn a_leaf_finds_another_server_of_its_hub_when_the_one_it_has_dies() {
    let mut clusters = Cluster::start(hub_and_edge(3, 1));
    let hub = clusters.connect("hub/hub-2");
    let edge = clusters.connect("edge/edge-0");
    clusters.wire(hub).subscribe("a", None);
    clusters.run_for(Span::millis(200));
    let peer = |clusters: &Cluster| {
        let server = clusters.world.process("edge/edge-0").unwrap();
        clusters.world.server(server).unwrap().router().leafs().next().map(|leaf| leaf.peer)
    };
    let first = peer(&clusters).unwrap();
    assert_eq!(clusters.world.name(first), "hub/hub-0");
    clusters.server("hub/hub-0").crash();
    clusters.run_for(Span::millis(100));
    assert_eq!(peer(&clusters), None);
    clusters.run_for(Span::secs(2));
    let second = peer(&clusters).unwrap();
    assert!(second != first && clusters.world.sim().state(second) == Some(ProcState::Up));
    clusters.wire(edge).publish("a", None, "x");
    clusters.run_for(Span::millis(200));
    assert_eq!(clusters.wire(hub).take_received().len(), 1);
}

#[test]
fn links_between_clusters_can_be_cut_slowed_and_blocked_by_the_names_of_the_clusters() {
    let (mut clusters, hub, edge) = connected(hub_and_edge(2, 2));
    clusters.wire(hub).subscribe("a", None);
    clusters.run_for(Span::millis(200));
    let heard = |clusters: &mut Cluster, within: u64| {
        clusters.wire(edge).publish("a", None, "x");
        clusters.run_for(Span::millis(within));
        clusters.wire(hub).take_received().len()
    };
    assert_eq!(heard(&mut clusters, 30), 1);
    let heal = Input::Heal { a: "edge".into(), b: "hub".into() };
    let spec = LinkSpec::latency(Span::millis(150));
    clusters.apply_input(&Input::Link { a: "edge".into(), b: "hub".into(), spec });
    assert_eq!((heard(&mut clusters, 140), heard(&mut clusters, 140)), (0, 1));
    clusters.run_for(Span::secs(1));
    clusters.wire(hub).take_received();
    clusters.apply_input(&CUT.between("edge", "hub"));
    assert_eq!(heard(&mut clusters, 5_000), 0);
    clusters.apply_input(&heal);
    clusters.run_for(Span::secs(3));
    assert_eq!(heard(&mut clusters, 1_000), 1);
    clusters.apply_input(&BLOCK.between("edge", "hub"));
    assert_eq!(heard(&mut clusters, 5_000), 0);
    clusters.apply_input(&heal);
    clusters.run_for(Span::secs(1));
    assert_eq!(clusters.wire(hub).take_received().len(), 1);
}

#[test]
fn what_a_link_denies_stays_at_home_and_the_trace_says_so() {
    let mut topology = hub_and_edge(1, 1);
    topology.links[0].deny_exports = vec!["home.>".to_owned()];
    topology.links[0].deny_imports = vec!["far.>".to_owned()];
    let (mut clusters, hub, edge) = connected(topology);
    for wire in [hub, edge] {
        clusters.wire(wire).subscribe(">", None);
    }
    clusters.run_for(Span::millis(100));
    clusters.wire(edge).publish("home.1", None, "x");
    clusters.wire(hub).publish("far.1", None, "x");
    clusters.run_for(Span::millis(100));
    let subjects = |clusters: &mut Cluster, wire| -> Vec<String> {
        clusters.wire(wire).take_received().into_iter().map(|message| message.subject).collect()
    };
    assert_eq!(subjects(&mut clusters, hub), ["far.1"]);
    assert_eq!(subjects(&mut clusters, edge), ["home.1"]);
    clusters.wire(edge).publish("far.2", None, "x");
    clusters.wire(hub).publish("home.2", None, "x");
    clusters.run_for(Span::millis(100));
    // Denied imports are not exported either, as on the real server.
    assert_eq!(subjects(&mut clusters, hub), ["home.2"]);
    assert_eq!(subjects(&mut clusters, edge), ["far.2", "home.2"]);
    assert_eq!(clusters.count_notes(|note| matches!(note, Note::Withheld { .. })), 3);
}

#[test]
fn servers_whose_leaf_links_go_round_in_a_circle_notice_it() {
    let links = [("b", "a"), ("c", "a"), ("c", "b")].map(|(from, to)| ClusterLink::leaf(from, to));
    let clusters = ["a", "b", "c"].map(|name| domain(name, 1)).to_vec();
    let clusters = Cluster::start(joined(clusters, links.to_vec()));
    assert!(clusters.count_notes(|note| matches!(note, Note::LoopFound { .. })) > 0);
}

#[test]
fn an_invalid_link_is_refused_with_its_reason() {
    type Change = fn(&mut Topology);
    let why = |change: Change| {
        let mut topology = hub_and_edge(1, 1);
        change(&mut topology);
        match topology.validate() {
            Err(TopologyError::Link { why, .. }) => why,
            other => panic!("{other:?}"),
        }
    };
    let cases: [(Change, &str); 6] = [
        (|t| t.links[0].kind = LinkKind::Gateway, "need the same domain, or none"),
        (|t| t.links[0].to = "edge".to_owned(), "a cluster to itself"),
        (
            |t| t.links[0].to = "nowhere".to_owned(),
            "there is no cluster \"nowhere\"; choose from hub",
        ),
        (|t| t.links.push(ClusterLink::leaf("hub", "edge")), "already connected"),
        (|t| t.clusters[0].domain = None, "needs a JetStream domain of its own"),
        (|t| t.clusters[0].domain = Some("edge".to_owned()), "also the domain of another cluster"),
    ];
    for (change, wanted) in cases {
        let why = why(change);
        assert!(why.contains(wanted), "{why}");
    }
    let topology = hub_and_edge(2, 1);
    let text = serde_json::to_string(&topology).unwrap();
    assert_eq!(Topology::from_json(&text), Ok(topology));
    // An empty list of links is left out.
    let single = Topology::single("c", &["n1"]);
    let text = serde_json::to_string(&single).unwrap();
    assert!(!text.contains("links"), "{text}");
    assert_eq!(Topology::from_json(&text), Ok(single));
}
