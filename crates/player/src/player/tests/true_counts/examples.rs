//! Runs in which the counts were once wrong.

use windtunnel_engine::world::what_if::{Repeat, Script, kinds};
use windtunnel_lesson::controls::Values;

use super::*;

fn check(world: &World) {
    let mut recount = Recount::default();
    recount.read(world);
    Comparison::new(world, &recount).check().unwrap();
    check_page(&mut Player::new(world.clone())).unwrap();
}

/// Returns the playground *Mirror* after some lines, each of which gets three seconds.
fn after_lines(lines: &[&str]) -> Player {
    let mut player = open_playground("mirror");
    player.wait(5);
    for line in lines {
        player.enter(line);
        player.wait(3);
    }
    player
}

#[test]
fn orders_that_expire_while_europe_is_dark_are_missed() {
    let mut run = None;
    legibility::play("demos/region-goes-dark.md", |player| run = Some(player.playback.run()));
    let run = run.unwrap();
    let change = kinds::MAX_AGE.read(&run, "us-east/ORDERS", "5 s").unwrap();
    let script = Arc::new(Script::from_run(run).unwrap());
    let world = Repeat::run_to_end(script, Some(&change)).unwrap().world;

    assert_eq!(world.results().count(Count::Missed), 3);
    assert_eq!(Flow::all(&world)[0].state, FlowState::Incomplete);
    check(&world);
}

#[test]
fn a_message_is_missed_before_its_dark_mirror_notices() {
    let mut player = after_lines(&["fault dark eu-west", "nats pub -J orders.new a"]);
    assert_eq!(player.world().results().count(Count::Missed), 0);
    player.enter("nats stream purge ORDERS -f");
    player.wait(1);
    assert_eq!(player.world().results().count(Count::Missed), 1);
    check(player.world());

    player.enter("fault heal all");
    player.wait(30);
    assert_eq!(player.world().results().count(Count::Missed), 1);
    player.click(stream_in(EU, "ORDERS"));
    let inspection = format!("{:?}", player.view_model().inspection);
    assert!(
        inspection.contains("missed some") && !inspection.contains("up to date"),
        "{inspection}"
    );
}

#[test]
fn a_message_on_the_link_is_missed_only_when_the_link_is_cut() {
    let lines = ["fault black-hole us-east eu-west", "nats pub -J orders.new a"];
    let mut player = after_lines(&lines);
    player.enter("nats stream purge ORDERS -f");
    player.wait(1);
    assert_eq!(player.world().results().count(Count::Missed), 0);
    player.enter("fault cut us-east eu-west");
    player.wait(1);
    assert_eq!(player.world().results().count(Count::Missed), 1);
}

#[test]
fn a_mirror_that_is_created_again_misses_nothing_that_it_copies_again() {
    let player = after_lines(&[
        "cli-eu-west> nats stream rm ORDERS -f",
        r#"cli-eu-west> nats stream add ORDERS --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#,
        "cli-eu-west> nats stream purge ORDERS -f",
        "cli> nats stream purge ORDERS -f",
    ]);
    assert_eq!(player.world().results().count(Count::Missed), 0);
    assert_eq!(Flow::all(player.world())[0].state, FlowState::InStep);
    check(player.world());
}

#[test]
fn of_the_revisions_of_a_key_only_the_last_can_be_missed() {
    let mut player = after_lines(&[
        "nats kv add config",
        r#"cli-eu-west> nats stream add COPY --mirror '{"name":"KV_config","domain":"us-east"}' --defaults"#,
        "fault cut us-east eu-west",
        "cli> nats kv put config color red",
        "cli> nats kv put config color blue",
    ]);
    assert_eq!(player.world().results().count(Count::Missed), 0);
    player.enter("cli> nats stream purge KV_config -f");
    player.wait(1);
    assert_eq!(player.world().results().count(Count::Missed), 1);
}

#[test]
fn a_message_is_stored_twice_in_each_stream_that_holds_it_twice() {
    let mut player = open_playground("sources");
    playgrounds::press(&mut player, "Publish in the US", &[]);
    for (name, value) in [("transform", "usa.>"), ("filter", ">")] {
        player.wait(3);
        let index = player.playback.controls().unwrap().all.iter().position(|it| it.name == name);
        let values = Values::from([(name.to_owned(), value.to_owned())]);
        player.dispatch(PlayerCommand::UseControl { index: index.unwrap(), values });
    }
    player.wait(3);

    let world = player.world();
    check(world);
    let marked = |name| {
        let stream = world.stream(ClusterId(3), name).unwrap();
        world.harm_in(&stream.key()).count_within(Count::StoredTwice, &(1..=u64::MAX))
    };
    // Both orders from us-east are twice in GLOBAL. HIGH-VALUE had two orders before it copied all five.
    assert_eq!([marked("GLOBAL"), marked("HIGH-VALUE")], [4, 7]);
    assert_eq!(world.results().count(Count::StoredTwice), 3);
}
