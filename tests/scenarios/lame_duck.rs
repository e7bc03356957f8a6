//! Lame duck mode: its times, and what the recorded cases cannot see.

use windtunnel_engine::kernel::{ProcState, Span};
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::server::ServerSettings;
use windtunnel_engine::world::Topology;
use windtunnel_model::InspectorActionKind;
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::Entity;

use crate::cluster::{APP, Cluster, R3, Wire};

/// The `CONNECT` of a client that understands a later `INFO`.
const HELLO: &str = "CONNECT {\"verbose\":false,\"protocol\":1}\r\n";

fn connect(cluster: &mut Cluster, server: &str) -> Wire {
    let wire = cluster.dial(server);
    cluster.wire(wire).exchange(HELLO);
    wire
}

fn is_warned(cluster: &mut Cluster, wire: Wire) -> bool {
    let connection = cluster.wire(wire);
    let mut server_ops = connection.state().received_since(0).iter();
    server_ops.any(|op| matches!(op, ServerOp::Info(info) if info.ldm))
}

fn is_down(cluster: &Cluster, server: &str) -> bool {
    let mut servers = cluster.world.servers();
    servers.any(|(_, state, own)| *own.config().name == *server && state == ProcState::Down)
}

#[test]
fn a_leader_hands_over_then_warns_its_clients_and_closes_them_after_the_grace_period() {
    let mut cluster = Cluster::with_servers(3).stream("S", R3);
    let leader = cluster.leader("S");
    let wire = connect(&mut cluster, &leader);
    cluster.server(&leader).lame_duck();
    cluster.run_for(Span::millis(900));
    assert_ne!(cluster.leader("S"), leader);
    assert!(!is_warned(&mut cluster, wire));
    let late = cluster.dial(&leader);
    assert_eq!(cluster.wire(late).state().received_count(), 0, "it takes no new client");
    cluster.run_for(Span::millis(200));
    assert!(is_warned(&mut cluster, wire));
    cluster.client(APP).publish(2);
    let mut stored = cluster.last_seqs("S");
    stored.sort_unstable();
    assert_eq!(stored.first(), Some(&0), "its replica has stopped");
    cluster.run_for(Span::secs(8));
    assert!(cluster.wire(wire).is_open());
    cluster.run_for(Span::secs(4));
    assert!(!cluster.wire(wire).is_open() && is_down(&cluster, &leader));
    cluster.server(&leader).restart();
    cluster.run_for(Span::secs(3));
    assert_eq!(cluster.last_seqs("S"), [2, 2, 2]);
}

#[test]
fn many_clients_are_closed_one_by_one_within_the_duration() {
    let settings = ServerSettings {
        lame_duck_grace_period: Span::secs(1),
        lame_duck_duration: Span::secs(3),
        ..ServerSettings::default()
    };
    let mut topology = Topology::single("main", &["n1"]);
    topology.clusters[0].settings.insert("n1".to_owned(), settings);
    let mut cluster = Cluster::start(topology);
    let wires: Vec<Wire> = (0..10).map(|_| cluster.dial("n1")).collect();
    cluster.server("n1").lame_duck();
    let mut open_after = |span| {
        cluster.run_for(span);
        wires.iter().filter(|wire| cluster.wire(**wire).is_open()).count()
    };
    assert_eq!(open_after(Span::millis(990)), 10);
    assert!((4..=7).contains(&open_after(Span::millis(560))));
    assert_eq!(open_after(Span::millis(1_450)), 0);
    assert!(is_down(&cluster, "n1"));
}

#[test]
fn the_next_server_does_not_hand_over_to_a_lame_duck() {
    let mut cluster = Cluster::with_servers(5).stream("S", r#""num_replicas":5"#);
    for _ in 0..2 {
        let leader = cluster.leader("S");
        connect(&mut cluster, &leader);
        cluster.server(&leader).lame_duck();
        cluster.run_for(Span::millis(1_200));
        assert_ne!(cluster.leader("S"), leader);
    }
}

#[test]
fn a_lame_duck_without_clients_exits_at_once_and_the_page_offers_its_restart() {
    let mut cluster = Cluster::start(Topology::single("main", &["n1"]));
    cluster.server("n1").lame_duck();
    cluster.run_for(Span::millis(1));
    assert!(is_down(&cluster, "n1"));
    let server = Entity::Server(cluster.world.process("main/n1").unwrap());
    let mut player = Player::new(cluster.world);
    player.dispatch(PlayerCommand::Select(Some(server)));
    let model = player.view_model();
    let mut actions = model.inspection.iter().flat_map(|of| &of.actions);
    assert!(
        actions.any(|action| action.kind == InspectorActionKind::Restart && action.kind.heals())
    );
}
