//! The page's picture of two clusters: every event has a caption, every line and every state its place.

use windtunnel_engine::kernel::{EventKind, Span};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::faults::CUT;
use windtunnel_engine::world::{ClusterId, History, Input, World};
use windtunnel_events::wire;
use windtunnel_model::{LayoutHints, LinkKind};
use windtunnel_panels::inspect;
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::Entity;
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

#[test]
fn two_clusters_stand_apart_and_are_joined_by_the_links_in_use() {
    for (width, height) in [(1440.0, 700.0), (820.0, 420.0), (390.0, 500.0)] {
        let mut player = Player::new(World::new(worlds::two_regions()).unwrap());
        let hints = LayoutHints { width, height, ..player.view().hints() };
        player.dispatch(PlayerCommand::SetHints(hints));
        assert_eq!(player.view_model().stage.links.len(), 1, "one line while they are folded");
        for cluster in [0, 1].map(ClusterId) {
            player.dispatch(PlayerCommand::Fold(cluster));
        }
        let model = player.view_model();
        let stage = &model.stage;
        let leafs: Vec<_> = stage.links.iter().filter(|l| l.kind == LinkKind::Leaf).collect();
        assert_eq!(leafs.len(), 1, "one line stands for the connections of all servers");
        assert!(leafs.iter().all(|link| link.connected));
        let unfolded = stage.clusters.iter().filter(|cluster| !cluster.fold.folded).count();
        assert!(unfolded > 0);
        assert_eq!(stage.links.iter().filter(|l| l.kind == LinkKind::Route).count(), 3 * unfolded);
        let world = player.world();
        let [a, b] = leafs[0].ends;
        for entity in [Entity::link(a, b), Entity::Server(a), Entity::Server(b)] {
            assert!(inspect::inspect(world, &entity, 50, &[]).is_some());
        }
        for (n, one) in stage.servers.iter().enumerate() {
            for other in stage.servers.iter().skip(n + 1) {
                let apart = one.centre.distance(other.centre);
                assert!(apart > one.radius + other.radius, "{width}x{height}: servers overlap");
            }
        }
    }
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
