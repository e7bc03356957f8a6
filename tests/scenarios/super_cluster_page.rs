//! A super-cluster on the page: its gateways, its meta leader, and what the captions say about them.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{ClusterId, World};
use windtunnel_model::{LinkLine, LinkLineKind, LinkState, Stage};
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::Entity;
use windtunnel_testing::worlds;

/// Returns a player of a super-cluster with one server and a console in each of these clusters.
fn player(clusters: &[&str]) -> Player {
    Player::new(World::new(worlds::gateway_mesh(clusters)).unwrap())
}

/// Watches an action to its end, and returns its captions, one a line.
fn watch(player: &mut Player) -> String {
    let mut captions: Vec<String> = Vec::new();
    for _ in 0..400 {
        let goes_on = player.tick(250.0);
        captions.push(player.view_model().caption.text());
        if !goes_on {
            captions.dedup();
            return captions.join("\n");
        }
    }
    panic!("the action does not end: {:?}", captions.last());
}

fn enter(player: &mut Player, line: &str) -> String {
    player.enter(line);
    watch(player)
}

fn gateways(stage: &Stage) -> Vec<&LinkLine> {
    stage.links.iter().filter(|link| link.kind == LinkLineKind::Gateway).collect()
}

#[test]
fn a_cut_gateway_and_the_lack_of_a_meta_leader_are_shown() {
    let mut player = player(&["us", "eu"]);
    enter(&mut player, "nats server report jetstream");
    let report = player.playback().console_output().pop().unwrap().1.text();
    assert!(
        report.matches("RAFT Meta Group").count() == 1 && !report.contains("WARNING"),
        "{report}"
    );
    let gateway = gateways(&player.view_model().stage)[0].entity.clone();
    let mut inspection =
        windtunnel_panels::inspect::inspect(player.world(), &gateway, 1, &[]).unwrap();
    player.dispatch(PlayerCommand::ApplyInput(inspection.actions.remove(0).input));
    let captions = watch(&mut player);
    assert!(captions.contains("The gateway between"), "{captions}");
    player.dispatch(PlayerCommand::SeekTime(player.world().now() + Span::secs(30)));
    watch(&mut player);
    let stage = player.view_model().stage;
    assert_eq!(gateways(&stage)[0].state, LinkState::Cut);
    assert!(
        stage.clusters.iter().all(|it| it.warning.is_some() && it.a11y.contains("no meta leader"))
    );
    let captions = enter(&mut player, "fault heal all");
    assert!(captions.contains("is elected meta leader"), "{captions}");
    assert!(player.view_model().stage.clusters.iter().all(|it| it.warning.is_none()));
}

#[test]
fn a_stream_that_moves_stays_selected() {
    let mut player = player(&["us", "eu"]);
    enter(&mut player, "nats stream add ORDERS --subjects 'orders.>' --defaults");
    let orders = |cluster| Entity::Stream { cluster, name: "ORDERS".into() };
    player.dispatch(PlayerCommand::Select(Some(orders(ClusterId(0)))));
    enter(&mut player, "nats stream edit ORDERS --cluster eu -f");
    let stage = player.view_model().stage;
    let rows: Vec<_> = stage.stream_rows.iter().map(|row| (&row.entity, row.selected)).collect();
    assert_eq!(rows, [(&orders(ClusterId(1)), true)]);
}
