//! Runs in which the counts were once wrong.

use super::*;

fn check(world: &World) {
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

fn missed_after(player: &mut Player, line: &str) -> u64 {
    player.enter(line);
    player.wait(1);
    player.world().results().count(Count::Missed)
}

#[test]
fn a_message_is_missed_before_its_dark_mirror_notices() {
    let mut player = after_lines(&["fault dark eu-west", "nats pub -J orders.new a"]);
    assert_eq!(player.world().results().count(Count::Missed), 0);
    assert_eq!(missed_after(&mut player, "nats stream purge ORDERS -f"), 1);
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
    assert_eq!(missed_after(&mut player, "nats stream purge ORDERS -f"), 0);
    assert_eq!(missed_after(&mut player, "fault cut us-east eu-west"), 1);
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
    assert_eq!(Feed::all(player.world())[0].state, FeedState::InStep);
    check(player.world());
}

#[test]
fn only_the_last_revision_of_a_key_can_be_missed() {
    let mut player = after_lines(&[
        "nats kv add config",
        r#"cli-eu-west> nats stream add COPY --mirror '{"name":"KV_config","domain":"us-east"}' --defaults"#,
        "fault cut us-east eu-west",
        "cli> nats kv put config color red",
        "cli> nats kv put config color blue",
    ]);
    assert_eq!(player.world().results().count(Count::Missed), 0);
    assert_eq!(missed_after(&mut player, "cli> nats stream purge KV_config -f"), 1);
}
