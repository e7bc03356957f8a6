//! A figure that is left running: it starts afresh instead of growing.

use std::sync::Arc;

use windtunnel_engine::kernel::Span;
use windtunnel_lesson::Lesson;
use windtunnel_lesson::controls::{ControlState, Values};
use windtunnel_model::LayoutHints;
use windtunnel_player::{Player, PlayerCommand};

/// A figure with much traffic and no limit, so that it grows quickly.
const FIGURE: &str = "---
title: T
summary: S
topology:
  east: n1
apps:
  shop: east publisher subject=order every=1s size=500000
  desk: east client
setup:
  nats stream add ORDERS --subjects order --defaults
---
```controls
slider max: Limit, 1000 2000
value: stream ORDERS max-messages
do: nats stream edit ORDERS --max-msgs {max}
slider age: Max age, 1h 2h
value: stream ORDERS max-age
do: nats stream edit ORDERS --max-age {age}
switch: Kill / Restart
value: app desk state == down
on: fault crash desk
off: fault restart desk
```
";

/// The memory of a run that is too long for a figure.
const LONG_RUN_BYTES: u64 = 25_000_000;

fn open(is_figure: bool) -> Player {
    let mut player = Player::for_lesson(Arc::new(Lesson::parse("a.md", FIGURE).unwrap())).unwrap();
    let hints = LayoutHints { width: 680.0, height: 300.0, is_figure, ..LayoutHints::default() };
    player.dispatch(PlayerCommand::SetHints(hints));
    player.view_mut().show_wire(false);
    player
}

fn use_control(player: &mut Player, index: usize, name: &str, value: &str) {
    let values = Values::from([(name.to_owned(), value.to_owned())]);
    player.dispatch(PlayerCommand::UseControl { index, values });
}

fn watch(player: &mut Player, seconds: u32) {
    for _ in 0..seconds * 10 {
        player.tick(100.0);
    }
}

/// Returns a player in which the reader has used all controls, and then waited for a long run.
fn after_long_run(is_figure: bool) -> Player {
    let mut player = open(is_figure);
    for (index, name, value) in [(0, "max", "2000"), (1, "age", "2h"), (2, "", "")] {
        use_control(&mut player, index, name, value);
        watch(&mut player, 2);
    }
    for _ in 0..30 {
        if player.world().memory() > LONG_RUN_BYTES {
            break;
        }
        player.dispatch(PlayerCommand::SeekTime(player.world().now() + Span::secs(10)));
        while player.runner().is_working() {
            player.tick(0.0);
        }
    }
    assert!(player.world().memory() > LONG_RUN_BYTES, "{}", player.world().memory());
    player.dispatch(PlayerCommand::Play);
    player
}

#[test]
fn a_figure_starts_afresh_with_its_settings_once_the_reader_leaves_it_alone() {
    let mut player = after_long_run(true);
    let (memory, before) = (player.world().memory(), player.view_model());
    let states = &before.controls.unwrap().states;
    assert_eq!(states[2], ControlState::Switch(true));
    watch(&mut player, 29);
    assert!(player.world().memory() > memory);

    watch(&mut player, 5);
    let after = player.view_model();
    assert!(player.world().memory() < memory / 4, "{} of {memory}", player.world().memory());
    assert!(after.playback.playing);
    assert_eq!(&after.controls.unwrap().states, states);
    assert!(after.caption.text().contains("started afresh"));
    watch(&mut player, 8);
    assert!(!player.view_model().caption.text().contains("started afresh"));
}

#[test]
fn a_playground_keeps_its_whole_run() {
    let mut player = after_long_run(false);
    let memory = player.world().memory();
    watch(&mut player, 34);
    assert!(player.world().memory() > memory);
}
