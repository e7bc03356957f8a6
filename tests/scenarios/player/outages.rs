//! An app without a connection: the page says why, Play keeps its promise, and the results tell how long it
//! was.

use windtunnel_captions::pending::PRESS_PLAY;
use windtunnel_engine::world::results::Downtime;
use windtunnel_engine::world::{Obstacle, Outage};
use windtunnel_panels::results::Runs;

use super::*;

const PROMOTE: &str = "cli-eu-west> nats stream edit COPY --no-mirror --subjects 'orders.>' -f";

/// Returns the world `one-order` with two more regions and a mirror in eu-west.
fn with_mirror() -> Player {
    let mut player = open_world("one-order");
    let mirror = r#"--mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#;
    for region in ["eu-west", "ap-south"] {
        player.run(&[&format!("region add {region} --servers 1 --link leaf --to us-east")]);
    }
    player.run(&[&format!("cli-eu-west> nats stream add COPY {mirror}")]);
    player
}

fn publish(player: &mut Player) {
    player.publish("checkout");
    player.watch();
}

/// Presses Play as long as the page asks for it, and returns what it says then.
#[track_caller]
fn play_to_rest(player: &mut Player) -> String {
    for _ in 0..4 {
        let view = player.view_model().playback;
        let before = player.world().now();
        let outlook = view.outlook.unwrap_or_default();
        if view.at_rest {
            assert!(!outlook.contains(PRESS_PLAY), "{outlook}");
            return outlook;
        }
        player.dispatch(PlayerCommand::Play);
        player.watch();
        assert!(player.world().now() > before, "Play does nothing: {outlook}");
    }
    panic!("it never rests: {:?}", player.view_model().playback.outlook);
}

#[test]
fn an_app_behind_a_cut_says_so_and_its_outage_lasts_from_the_call_to_the_ack() {
    let mut player = with_mirror();
    player.run(&["fault cut us-east eu-west"]);
    publish(&mut player);
    player.run(&["fault dark us-east", "app move checkout --fallback eu-west"]);
    let called = player.world().now();
    publish(&mut player);
    let outlook = play_to_rest(&mut player);
    assert!(outlook.starts_with("checkout in us-east is cut off from eu-west"), "{outlook}");

    // The publisher is still trying, however long it waits.
    player.wait(15);
    player.run(&[PROMOTE]);
    let outages =
        |player: &Player| player.world().results().periods(Downtime::FailedPublishes).to_vec();
    assert!(matches!(&outages(&player)[..], [one] if !one.is_over), "{:?}", outages(&player));
    let moved = player.world().now();
    player.run(&["app move checkout eu-west"]);
    let outages = outages(&player);
    let [one] = &outages[..] else { panic!("{outages:?}") };
    assert!(one.is_over && one.from.at == called && one.to > moved, "{one:?}");
    assert!(one.length() > Span::secs(15), "{one:?}");

    let runs = Runs { all: vec![(String::new(), player.world().results())], ..Runs::default() };
    assert_eq!(runs.headline().unwrap(), "1 left behind and unreachable");
}

#[test]
fn a_copy_behind_a_dark_hub_is_not_waited_for() {
    let mut player = with_mirror();
    let mirror = r#"--mirror '{"name":"COPY","domain":"eu-west"}' --defaults"#;
    player.run(&[&format!("cli-ap-south> nats stream add FAR {mirror}")]);
    player.run(&["fault dark us-east"]);
    play_to_rest(&mut player);
}

#[test]
fn play_lets_the_time_pass_even_if_there_is_nothing_to_tell() {
    let mut player = open_world("one-order");
    player.run(&["consumer add ORDERS c --pull --defaults", "consumer pause ORDERS c 2m -f"]);
    let playback = player.view_model().playback;
    let before = player.world().now();
    assert!(!playback.at_rest, "{:?}", playback.outlook);
    player.dispatch(PlayerCommand::Play);
    player.watch();
    assert!(player.world().now() > before + Span::secs(1), "{:?}", playback.outlook);
}

#[test]
fn playback_rests_while_a_worker_is_blocked_and_names_the_cause() {
    let mut player = open_playground("replicas");
    player.run(&["app add worker --set stream=MISSING"]);
    let playback = player.view_model().playback;
    assert!(playback.at_rest);
    assert!(playback.outlook.is_some_and(|text| text.contains("MISSING")));
}

#[test]
fn the_first_connection_of_an_app_is_no_outage() {
    let mut player = open_world("one-order");
    player.run(&["app add publisher --set limit=1"]);
    let results = player.world().results();
    assert_eq!(
        (results.count(Count::Acknowledged), results.periods(Downtime::FailedPublishes)),
        (1, &[][..])
    );
}

#[test]
fn the_dead_server_of_a_reconnecting_app_is_not_said_to_be_connecting() {
    let mut world = playground_world("empty");
    let names = ["a", "b", "c"];
    let lines = names.map(|it| format!("nats stream add {it} --subjects {it} --defaults"));
    type_lines(&mut world, &lines.each_ref().map(String::as_str));
    let app = world.process("cli").unwrap();
    let server = world.connected_to(app).unwrap();
    world.try_apply_input(&CRASH.at(world.name(server))).unwrap();
    let mut steps_without_server = 0;
    while world.connected_to(app).is_none_or(|it| it == server) {
        steps_without_server += u32::from(world.connected_to(app).is_none());
        for obstacle in names.map(|subject| world.obstacle(app, subject)) {
            let is_false = matches!(obstacle, Some(Obstacle::Outage(Outage::NotConnected { .. })));
            assert!(!is_false, "{obstacle:?}");
        }
        assert!(world.step());
    }
    assert!(steps_without_server > 0);
}
