//! A super-cluster from its first moment: its lines on the wire, its diagram, and a stream that moves.

use windtunnel_engine::kernel::LinkSpec;
use windtunnel_engine::world::{ClientSpec, Role, Topology};
use windtunnel_events::wire;
use windtunnel_query::copies::feed::{Feed, FeedState};
use windtunnel_query::names::Names;

use super::*;

/// Returns the clusters us and eu with a server and a console each, and the stream S in eu.
fn two_clusters() -> Player {
    let mut topology = Topology::single("us", &["n1"]);
    topology.clusters.extend(Topology::single("eu", &["n2"]).clusters);
    topology.join_super_cluster("eu", "us", LinkSpec::latency(Span::millis(40)));
    topology.clients.push(ClientSpec::new("cli", "us", Role::Console));
    topology.clients.push(ClientSpec::new("cli-eu", "eu", Role::Console));
    let mut player = Player::new(World::new(topology).unwrap());
    player.run_ok("cli-eu> nats stream add S --subjects s --defaults");
    player
}

/// Runs a line, and returns the lines of the global account that cross a gateway meanwhile.
fn on_gateways(player: &mut Player, line: &str) -> Vec<String> {
    let first = windtunnel_engine::kernel::EventId(player.world().sim().trace().len());
    player.run_ok(line);
    let names = Names::new(player.world());
    let lines = names.trace().since(first).filter_map(|event| wire::line(names, event, false));
    let lines = lines.filter(|line| line.link == Some("gateway") && line.rest.starts_with("$G"));
    lines.map(|line| format!("{} {}", line.verb, line.rest)).collect()
}

#[test]
fn no_playground_begins_before_its_mirrors_and_sources_are_connected() {
    for name in ["mirror", "whole-picture", "super-cluster"] {
        let world = playground_world(name);
        let states: Vec<FeedState> = Feed::all(&world).iter().map(|feed| feed.state).collect();
        assert!(states.iter().all(|state| *state < FeedState::Starting), "{name}: {states:?}");
    }
}

#[test]
fn a_reply_subject_has_the_gateway_prefix_while_its_subscription_is_new() {
    let mut player = two_clusters();
    let lines = on_gateways(&mut player, "nats pub -J s a");
    let request = lines.iter().find_map(|line| line.strip_prefix("RMSG $G s ")).unwrap();
    let reply = request.split(' ').next().unwrap();
    // The hash of "us" is that of the real server.
    assert!(reply.starts_with("_GR_.xnsc4h.") && reply[18..].starts_with("._INBOX."), "{lines:#?}");
    assert!(lines.iter().any(|line| line.starts_with("RS+ $G _INBOX.")), "{lines:#?}");
    assert!(lines.iter().any(|line| line.starts_with(&format!("RMSG $G {reply} "))), "{lines:#?}");

    player.wait(3);
    let lines = on_gateways(&mut player, "nats pub -J s b");
    assert!(lines.iter().any(|line| line.starts_with("RMSG $G s _INBOX.")), "{lines:#?}");
    assert!(lines.iter().all(|line| !line.contains("_GR_")), "{lines:#?}");
}

#[test]
fn the_diagram_names_a_hop_over_a_gateway() {
    let mut player = two_clusters();
    let hints =
        LayoutHints { diagram_width: 1200.0, diagram_height: 400.0, ..player.view().hints() };
    player.dispatch(PlayerCommand::SetHints(hints));
    player.run_ok("nats pub -J s a");
    let diagram = player.view_model().diagram;
    let labels: Vec<_> = diagram.arrows.iter().filter_map(|arrow| arrow.label.as_ref()).collect();
    assert!(labels.iter().any(|label| label.text.starts_with("gateway: ")), "{labels:#?}");
}

#[test]
fn a_stream_has_a_badge_while_it_moves_to_another_cluster() {
    let mut player = two_clusters();
    player.enter("nats stream edit S --cluster us -f");
    let mut badges = Vec::new();
    while player.tick(250.0) {
        badges.extend(player.stream_row("S").badge.map(|badge| badge.label.text));
    }
    assert!(badges.contains(&"moving to us".to_owned()), "{badges:?}");
    assert_eq!(player.stream_row("S").badge, None);
    assert_eq!(player.world().stream(ClusterId(0), "S").unwrap().cluster, ClusterId(0));
}
