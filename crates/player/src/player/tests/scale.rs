//! Long blocks, large designs and long lectures. `SCALE=10` makes each ten times as large, for a profile.

use super::*;
use crate::player::timeline::Destination;

/// The screen time of a frame, in milliseconds.
const FRAME_MS: f64 = 16.0;

/// Pastes lines into the empty playground, and draws each frame until all of them have ended.
fn pasted(lines: impl Iterator<Item = String>) -> Player {
    let mut player = open_playground("empty");
    player.type_text(&Vec::from_iter([ADD_ORDERS.to_owned()].into_iter().chain(lines)).join("\n"));
    while player.waiting_commands() > 0 || player.playback.is_command_running() {
        player.tick(FRAME_MS);
        player.view_model();
    }
    player
}

#[test]
fn a_long_block_runs_each_line() {
    let count = scaled(20);
    let player = pasted((0..count).map(|n| format!("nats pub -J orders.{n} hi")));
    assert_eq!(store_of(player.world(), US, "ORDERS").len(), count);
}

#[test]
fn a_new_line_copies_no_finished_entry_and_only_the_latest_are_printed() {
    let mut player = pasted((0..3).map(|n| format!("nats pub -J orders.{n} hi")));
    let before = player.playback.timeline.console().clone();
    player.play_line("nats pub -J orders.last hi");
    let after = player.playback.timeline.console().entries();
    assert_eq!(before.entries().len(), 4);
    assert!(before.entries().iter().zip(after).all(|(old, new)| Arc::ptr_eq(old, new)));
    let (earlier, latest) = player.playback.latest_console_output(2);
    let lines = Vec::from_iter(latest.iter().map(|(entry, _)| entry.line.as_str()));
    assert_eq!(
        (earlier, lines),
        (3, vec!["nats pub -J orders.2 hi", "nats pub -J orders.last hi"])
    );
}

#[test]
fn a_block_adds_many_streams() {
    let count = scaled(5);
    let add = |n| format!("nats stream add S{n} --subjects s{n} --replicas 3 --defaults");
    assert_eq!(pasted((0..count).map(add)).world().streams().len() as u64, count + 1);
}

#[test]
fn many_workers_share_a_consumer() {
    let count = scaled(5);
    let consumer = "nats consumer add ORDERS jobs --pull --defaults".to_owned();
    let worker = |_| "app add worker --set stream=ORDERS --set consumer=jobs".to_owned();
    let orders = format!("nats pub -J orders.new hi --count {}", 4 * count);
    let mut player = pasted([consumer].into_iter().chain((0..count).map(worker)).chain([orders]));
    for _ in 0..200 {
        player.tick(FRAME_MS);
        player.view_model();
    }
    let results = player.world().results();
    assert_eq!(
        [Count::Acknowledged, Count::DeliveredAgain].map(|it| results.count(it)),
        [4 * count, 0]
    );
}

#[test]
fn a_lecture_reopens_at_its_end() {
    let player = lecture();
    assert_eq!(player.reloaded().world().digest(), player.world().digest());
}

#[test]
fn the_beginning_of_a_reopened_lecture_is_computed_again() {
    let mut player = lecture();
    let early = player.world().clone();
    player.wait(60);
    let mut reopened = player.reloaded();
    let last_seconds = Destination::Time(player.world().now() - Span::secs(20));
    assert!(reopened.playback.timeline.remembers(last_seconds));
    assert!(!reopened.playback.timeline.remembers(Destination::Position(early.position())));
    reopened.dispatch(PlayerCommand::SeekPosition(early.position()));
    reopened.finish_work();
    assert_eq!(reopened.world().digest(), early.digest());
}
