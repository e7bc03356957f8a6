//! Super-clusters: the ways of messages between clusters, their repair after faults, and streams that move.
//! The recorded cases in `tests/conformance/cases/gateways` cover the answers of the API.

use serde_json::json;
use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::server::{Frame, GatewayOp};
use windtunnel_engine::world::faults::{CUT, partition};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{
    self, ClientSpec, ClusterId, ClusterLink, EventKind, Input, Role, Topology,
};

use crate::cluster::{APP, Cluster, R3};

/// The latency between the first two clusters. The third is twice as far from both.
const GATEWAY_LATENCY: Span = Span::millis(30);

/// Returns the super-cluster of `us`, `eu` and `ap`, as far as they have servers, which are `us1`, `us2` …
/// Each cluster has an application of its name with `-app`; `app` is in `us`.
fn regions(sizes: &[usize]) -> Topology {
    let mut topology = Topology { clusters: Vec::new(), ..Topology::single("none", &[]) };
    for (n, (name, size)) in ["us", "eu", "ap"].into_iter().zip(sizes).enumerate() {
        topology.clusters.push(region(name, *size));
        topology.join_super_cluster(name, "us", LinkSpec::latency(GATEWAY_LATENCY * n as u64));
        topology.clients.push(ClientSpec::new(&format!("{name}-app"), name, Role::Publisher));
    }
    topology.clients.push(ClientSpec::new(APP, "us", Role::Publisher));
    topology
}

fn region(name: &str, size: usize) -> world::Cluster {
    let servers = (1..=size).map(|n| format!("{name}{n}")).collect();
    world::Cluster { servers, ..Topology::single(name, &[]).clusters.remove(0) }
}

/// Counts the messages on a subject that have crossed a gateway.
fn crossings(cluster: &Cluster, subject: &str) -> usize {
    cluster.count_events(|kind| {
        matches!(kind, EventKind::Sent { frame: Frame::Gateway(GatewayOp::Message { message, .. }), .. }
            if *message.subject == *subject)
    })
}

/// Returns the server of another cluster to which a server sends.
fn peer_of(cluster: &Cluster, server: &str) -> Option<String> {
    let server = cluster.world.server(cluster.world.process(server)?)?;
    let outbound = server.router().gateways().find(|gateway| gateway.is_outbound)?;
    Some(cluster.world.name(outbound.peer).to_owned())
}

#[test]
fn a_message_crosses_once_to_each_cluster_that_has_subscribers() {
    let mut cluster = Cluster::start(regions(&[3, 3, 1]));
    let listeners = ["eu/eu1", "eu/eu2", "eu/eu3", "us/us2"].map(|server| cluster.connect(server));
    for wire in listeners {
        cluster.wire(wire).subscribe("news", None);
    }
    let sender = cluster.connect("us/us1");
    cluster.run_for(Span::secs(1));
    cluster.wire(sender).publish("news", None, "x");
    cluster.run_for(Span::secs(1));
    assert_eq!(listeners.map(|wire| cluster.wire(wire).take_received().len()), [1; 4]);
    assert_eq!(crossings(&cluster, "news"), 1);
}

#[test]
fn a_queue_group_without_members_here_is_served_in_the_nearest_cluster() {
    let mut cluster = Cluster::start(regions(&[1, 2, 1]));
    let members = ["eu/eu2", "ap/ap1"].map(|server| cluster.connect(server));
    for wire in members {
        cluster.wire(wire).subscribe("jobs", Some("workers"));
    }
    let sender = cluster.connect("us/us1");
    let shares = |cluster: &mut Cluster| {
        cluster.run_for(Span::secs(1));
        for _ in 0..6 {
            cluster.wire(sender).publish("jobs", None, "x");
        }
        cluster.run_for(Span::secs(1));
        members.map(|wire| cluster.wire(wire).take_received().len())
    };
    assert_eq!(shares(&mut cluster), [6, 0]);
    cluster.server("eu").crash();
    assert_eq!(shares(&mut cluster), [0, 6]);
}

#[test]
fn a_reply_arrives_although_its_interest_is_slower_than_the_request() {
    let mut cluster =
        Cluster::start(regions(&[2, 1])).stream("S", r#""placement":{"cluster":"eu"}"#);
    // The interest of this server reaches eu1 by way of the other one.
    let asker = if peer_of(&cluster, "eu/eu1").unwrap() == "us/us1" { "us/us2" } else { "us/us1" };
    let spec = LinkSpec::latency(GATEWAY_LATENCY);
    cluster.apply_input(&Input::Link { a: "us/us1".into(), b: "us/us2".into(), spec });
    let wire = cluster.connect(asker);
    assert_eq!(cluster.wire(wire).request("s.x", "x"), [r#"{"stream":"S","seq":1}"#]);
}

#[test]
fn a_publish_from_afar_takes_two_crossings_and_replication_takes_none() {
    let mut cluster = Cluster::start(regions(&[3, 3])).stream("S", R3);
    assert!(cluster.client(APP).time_to_publish() < Span::millis(5));
    let afar = cluster.client("eu-app").time_to_publish();
    assert!(GATEWAY_LATENCY * 2 < afar && afar < GATEWAY_LATENCY * 2 + Span::millis(5), "{afar:?}");
}

#[test]
fn a_server_dials_another_peer_when_its_own_dies() {
    let mut cluster = Cluster::start(regions(&[3, 1])).stream("S", R3);
    let first = peer_of(&cluster, "eu/eu1").unwrap();
    cluster.server(&first).crash();
    cluster.run_for(Span::secs(15));
    assert!(peer_of(&cluster, "eu/eu1").is_some_and(|second| second != first));
    cluster.client("eu-app").publish(1);
}

#[test]
fn a_mirror_catches_up_after_its_region_was_cut_off() {
    let sides = [vec!["us".to_owned()], vec!["eu".to_owned()]];
    for fault in [CUT.between("us", "eu"), Input::Fault(partition(&sides, true))] {
        let mut cluster = Cluster::start(regions(&[3, 1])).stream("S", R3);
        cluster.client("eu-app").create_stream(r#"{"name":"M","mirror":{"name":"S"}}"#);
        cluster.run_for(Span::secs(2));
        cluster.apply_input(&fault);
        // Pings find a silent connection.
        cluster.run_for(Span::secs(60));
        assert_eq!(peer_of(&cluster, "eu/eu1"), None, "{fault:?}");
        cluster.client(APP).publish(2);
        assert_eq!(cluster.client("eu-app").api("STREAM.NAMES", "")["error"]["err_code"], 10008);
        let view = cluster.world.sourcings()[0];
        assert_eq!(
            (view.cluster, view.origin_cluster, view.behind),
            (ClusterId(1), Some(ClusterId(0)), 2)
        );
        cluster.heal();
        cluster.run_for(Span::secs(120));
        assert_eq!(cluster.messages("M"), 2, "{fault:?}");
    }
}

#[test]
fn a_stream_in_another_cluster_is_offline_as_soon_as_its_server_has_stopped() {
    let mut cluster =
        Cluster::start(regions(&[3, 2])).stream("S", r#""placement":{"cluster":"eu"}"#);
    let home = format!("eu/{}", cluster.leader("S"));
    cluster.server(&home).stop();
    cluster.run_for(Span::secs(10));
    assert_eq!(cluster.client(APP).api("STREAM.INFO.S", "")["error"]["err_code"], 10118);
    cluster.server(&home).restart();
    cluster.run_for(Span::secs(10));
    assert_eq!(cluster.client(APP).stream_info("S")["cluster"]["name"], "eu");
}

#[test]
fn a_replicated_stream_moves_to_another_cluster_with_its_consumer() {
    let mut cluster = Cluster::start(regions(&[3, 3])).stream("S", R3);
    cluster.client(APP).create_consumer("S", "c");
    cluster.client(APP).publish(3);
    let update = |cluster: &mut Cluster, to: &str, replicas: u32| {
        let config = json!({"name": "S", "subjects": ["s.>"], "num_replicas": replicas, "placement": {"cluster": to}});
        cluster.client(APP).update_stream(&config.to_string())["error"]["err_code"].as_u64()
    };
    assert_eq!(update(&mut cluster, "eu", 1), Some(10123));
    assert_eq!(update(&mut cluster, "eu", 3), None);
    assert_eq!(update(&mut cluster, "us", 3), Some(10124));
    for _ in 0..100 {
        cluster.run_for(Span::millis(100));
        assert_eq!(cluster.world.streams().len(), 1, "it is one stream all the way");
    }
    let world = &cluster.world;
    let stream = world.stream(ClusterId(0), "S").unwrap();
    let consumer = world.consumer(ClusterId(0), "S", "c").unwrap();
    let servers = stream
        .replicas
        .iter()
        .map(|it| it.server)
        .chain(consumer.replicas.iter().map(|it| it.server));
    assert_eq!(servers.map(|server| world.cluster_name(server)).collect::<Vec<_>>(), ["eu"; 6]);
    assert_eq!(
        (stream.cluster, world.cluster_with_stream("", "S")),
        (ClusterId(1), Ok(Some("eu")))
    );
    cluster.client(APP).publish(1);
    cluster.server("us").crash();
    cluster.run_for(Span::secs(1));
    assert_eq!(cluster.last_seqs("S"), [4; 3]);
    let results = cluster.world.results();
    assert_eq!(
        [Count::Acknowledged, Count::StoredTwice, Count::Lost].map(|count| results.count(count)),
        [4, 0, 0]
    );
}

#[test]
fn a_leaf_of_one_cluster_reaches_the_whole_super_cluster() {
    let mut topology = regions(&[2, 2]);
    for cluster in &mut topology.clusters {
        cluster.domain = Some("hub".to_owned());
    }
    topology.clusters.push(world::Cluster { domain: Some("edge".to_owned()), ..region("edge", 1) });
    topology.links.push(ClusterLink::leaf("edge", "us"));
    topology.clients.push(ClientSpec::new("shop", "edge", Role::Publisher));
    let mut cluster = Cluster::start(topology).stream("S", r#""placement":{"cluster":"eu"}"#);
    cluster.client("shop").publish(2);
    let mirror = |name: &str, of: &str, domain: &str| {
        let origin = json!({"name": of, "external": {"api": format!("$JS.{domain}.API")}});
        format!(r#"{{"name":"{name}","mirror":{origin}}}"#)
    };
    cluster.client("shop").create_stream(&mirror("DOWN", "S", "hub"));
    cluster.client("eu-app").create_stream(&mirror("UP", "DOWN", "edge"));
    cluster.run_for(Span::secs(3));
    assert_eq!(cluster.messages("UP"), 2);
}

#[test]
fn an_impossible_super_cluster_is_refused_with_what_would_be_right() {
    type Change = fn(&mut Topology);
    let cases: [(Change, &str); 5] = [
        (|t| drop(t.links.pop()), "add one between eu and ap"),
        (
            |t| t.clusters[1].servers[0] = "us1".to_owned(),
            "need different names, such as \"eu-us1\"",
        ),
        (|t| t.clusters[2].domain = Some("ap".to_owned()), "need the same domain, or none"),
        (|t| t.links[0].deny_exports = vec!["a".to_owned()], "only a leaf link can deny"),
        (
            |t| {
                t.clusters.push(region("hub", 1));
                t.links.push(ClusterLink::leaf("eu", "hub"));
            },
            "can be a hub, but not a leaf",
        ),
    ];
    for (change, wanted) in cases {
        let mut topology = regions(&[1, 1, 1]);
        change(&mut topology);
        let why = topology.validate().unwrap_err().to_string();
        assert!(why.contains(wanted), "{why}");
    }
}

/// The real server takes the stream at 120 s, and refuses it at 200 s. A recorded case would take as long.
#[test]
fn streams_are_placed_in_a_crashed_region_for_three_minutes() {
    for (seconds, err_code) in [(120, None), (200, Some(10_005))] {
        let mut cluster = Cluster::start(regions(&[1, 1, 1]));
        cluster.server("us").crash();
        cluster.run_for(Span::secs(seconds));
        let create =
            crate::cluster::api("STREAM.CREATE.S", r#"{"name":"S","placement":{"cluster":"us"}}"#);
        let outcome = cluster.client("eu-app").call(create);
        assert_eq!(outcome.error().map(|error| error.err_code), err_code, "{outcome:?}");
        let names = cluster.client("eu-app").api("STREAM.NAMES", "");
        assert_eq!(names["total"], u64::from(err_code.is_none()));
    }
}
