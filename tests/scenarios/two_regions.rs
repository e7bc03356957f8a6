//! Two clusters with a mirror: their run is repeatable, and every event between them has a caption.

use windtunnel_engine::kernel::{EventKind, Span};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::faults::CUT;
use windtunnel_engine::world::{ClusterId, History, Input, World};
use windtunnel_events::wire;
use windtunnel_query::names::Names;
use windtunnel_testing::worlds;

use crate::cluster::{Cluster, store};

/// Returns the world after an order from each side, a cut and its healing.
fn played() -> World {
    let mut cluster = Cluster::start(worlds::two_regions());
    let publish = |cluster: &mut Cluster, client: &str| {
        cluster.client(client).publish_to("orders.new", 1, &[]);
        cluster.run_for(Span::secs(2));
    };
    publish(&mut cluster, "checkout");
    publish(&mut cluster, "web");
    cluster.apply_input(&CUT.between("eu-west", "us-east"));
    publish(&mut cluster, "checkout");
    cluster.heal();
    cluster.run_for(Span::secs(40));
    assert_eq!(store(&cluster.world, ClusterId(1), "ORDERS_MIRROR").last_seq(), 3);
    cluster.world
}

#[test]
fn two_clusters_are_the_same_world_every_time_and_from_every_moment_on() {
    assert_eq!(played().digest(), played().digest());
    let world = World::new(worlds::two_regions()).unwrap();
    let mut history = History::new(world, 50);
    let wait = |history: &mut History, span: Span| {
        history.run_until(history.cursor().now() + span);
    };
    wait(&mut history, Span::secs(2));
    let a = "us-east".to_owned();
    let b = "eu-west".to_owned();
    history.apply_input(CUT.between(a.clone(), b.clone()));
    wait(&mut history, Span::secs(2));
    history.apply_input(Input::Heal { a, b });
    wait(&mut history, Span::secs(4));
    let end = history.cursor().position();
    let digest = history.cursor().digest();
    for position in [end / 2, 3, end - 1, end] {
        history.seek(position);
    }
    assert_eq!((history.cursor().position(), history.cursor().digest()), (end, digest));
}

#[test]
fn every_event_between_two_clusters_has_a_caption() {
    let world = played();
    let names = Names::new(&world);
    let mut over_leafs = 0;
    for event in world.sim().trace().iter() {
        let text = windtunnel_captions::event(names.into(), event).text();
        assert!(!text.trim_matches(['.', ' ']).is_empty(), "{:?}", event.kind);
        if let EventKind::Sent { frame: Frame::Leaf(op), .. } = &event.kind {
            over_leafs += 1;
            assert!(text.contains("us-east") && text.contains("eu-west"), "{text}");
            let line = wire::wire_text(&Frame::Leaf(op.clone())).line;
            assert!(line.starts_with(op.verb()) && !line.contains("_domain_"), "{line}");
        }
    }
    assert!(over_leafs > 50, "{over_leafs}");
}

/// In a leaf cluster, a server exchanges messages with the hub only over its own leaf connection: so does
/// nats-server 2.15.1 when only one of three servers has one.
#[test]
fn a_mirror_needs_the_leaf_connection_of_its_leader() {
    let last_of_mirror = |world: &World| store(world, ClusterId(1), "ORDERS_MIRROR").last_seq();
    let mut cluster = Cluster::start(worlds::two_regions());
    cluster.apply_input(&CUT.between("eu-west", "us-east"));
    cluster.run_for(Span::secs(5));
    cluster.client("checkout").publish_to("orders.new", 1, &[]);
    let leader = cluster.world.stream(ClusterId(1), "ORDERS_MIRROR").unwrap().leader().unwrap();
    let leader = cluster.world.name(leader).to_owned();
    let other = if leader == "eu-west/n1" { "eu-west/n2" } else { "eu-west/n1" };
    for (server, copied) in [(other, 0), (&leader, 1)] {
        cluster.apply_input(&Input::Heal { a: server.to_owned(), b: "us-east".to_owned() });
        cluster.run_for(Span::secs(60));
        assert_eq!(last_of_mirror(&cluster.world), copied, "with a connection of {server}");
    }
}
