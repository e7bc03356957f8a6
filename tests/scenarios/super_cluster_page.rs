//! A super-cluster on the page: its gateways, its meta leader, and what the captions say about them.

use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::world::{ClientSpec, ClusterId, Role, Topology, World};
use windtunnel_lesson::Lesson;
use windtunnel_model::{LayoutHints, LinkKind, LinkLine, LinkState, Rect, Sign, Stage};
use windtunnel_player::{Player, PlayerCommand};
use windtunnel_query::Entity;
use windtunnel_testing::read_content;

/// The stage of the sandbox, of a lesson, of an embed, and of a phone.
const SIZES: [(f64, f64); 4] = [(1280.0, 480.0), (860.0, 520.0), (700.0, 340.0), (390.0, 480.0)];

fn open_playground() -> Player {
    let file = "playgrounds/super-cluster.md";
    Player::for_lesson(Lesson::parse(file, &read_content(file)).unwrap().into()).unwrap()
}

/// Returns a player of a super-cluster with one server and a console in each of these clusters.
fn player(clusters: &[&str]) -> Player {
    let mut topology = Topology::single(clusters[0], &[&format!("{}1", clusters[0])]);
    topology.clients.push(ClientSpec::new("cli", clusters[0], Role::Console));
    for name in &clusters[1..] {
        topology.clusters.extend(Topology::single(name, &[&format!("{name}1")]).clusters);
        topology.join_super_cluster(name, clusters[0], LinkSpec::latency(Span::millis(40)));
        topology.clients.push(ClientSpec::new(&format!("cli-{name}"), name, Role::Console));
    }
    Player::new(World::new(topology).unwrap())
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
    stage.links.iter().filter(|link| link.kind == LinkKind::Gateway).collect()
}

#[test]
fn every_gateway_of_a_mesh_has_a_text_and_crosses_no_panel() {
    let playground = open_playground();
    for (mut player, count) in [(playground, 3), (player(&["us", "eu", "ap", "sa"]), 6)] {
        for (width, height) in SIZES {
            let hints = LayoutHints { width, height, ..player.view().hints() };
            player.dispatch(PlayerCommand::SetHints(hints));
            let stage = player.view_model().stage;
            assert_eq!(gateways(&stage).len(), count);
            assert!(stage.links.iter().all(|link| link.kind != LinkKind::Leaf));
            assert!(
                [Sign::Gateway, Sign::MetaLeader]
                    .iter()
                    .all(|sign| stage.legend.signs.contains(sign))
            );
            assert_eq!(stage.servers.iter().filter(|server| server.has_star()).count(), 1);
            for link in gateways(&stage) {
                let case = format!("{} at {width}", link.a11y);
                assert!(link.pill.is_some() && link.connected, "{case}");
                for at in (1..20).map(|n| link.path.point(f64::from(n) / 20.0)) {
                    let at = Rect::new(at.x, at.y, 0.0, 0.0);
                    assert!(stage.bounds.contains(&at), "{case}");
                    assert!(
                        stage.clusters.iter().all(|cluster| !cluster.rect.contains(&at)),
                        "{case}"
                    );
                }
            }
        }
    }
}

#[test]
fn on_a_phone_no_latency_stands_inside_a_region() {
    let mut player = open_playground();
    let hints = LayoutHints { width: 390.0, height: 620.0, ..player.view().hints() };
    player.dispatch(PlayerCommand::SetHints(hints));
    let stage = player.view_model().stage;
    assert!(gateways(&stage).iter().any(|link| link.path.legs().count() > 2));
    for link in gateways(&stage) {
        let plate = link.pill.as_ref().unwrap().rect;
        assert!(stage.clusters.iter().all(|it| !it.rect.overlaps(&plate)), "{}", link.a11y);
    }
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
