//! Presses do not spoil each other: busy controls, the end of a wait, and an experiment that is spent.

use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_lesson::controls::{ControlState, Values};
use windtunnel_model::controls::ControlsView;

use super::*;

const FIGURE: &str = "---
title: T
summary: The summary.
topology:
  us-east: n1
latency:
  us-east apps: 500ms
apps:
  admin: us-east client
  shop: us-east client
setup:
  nats kv add prices
  nats kv put prices mug 12
  nats stream add ORDERS --subjects order --max-msgs 9 --defaults
---

```controls
button: Raise
do: admin> nats kv put prices mug {key prices mug value + 1}
main
button: Read
do: admin> nats kv get prices mug
main
button: Look
do: shop> nats kv get prices mug
main
button: Publish
do: admin> nats pub -J order hello
main
button: Lose
do: fault lose-ack shop
main
slider limit: Limit, 1 to 9
value: stream ORDERS max-messages
do: shop> nats stream edit ORDERS --max-msgs {limit}
main
button: Update
do: shop> nats kv get prices mug
do: shop> nats kv update prices mug {limit} {app shop got-revision}
main
button: Crash later
do: admin> nats kv get prices mug &
do: until stream ORDERS last > before
do: fault crash shop
main
button: Crash never
do: admin> nats kv get prices teapot &
do: until stream ORDERS last > before
do: fault crash shop
main

spent: key prices mug value == 14
when: results published > 0
```
";

fn open(is_figure: bool) -> Player {
    let mut player = open_lesson(&parse_lesson(FIGURE));
    let hints = LayoutHints { is_figure, ..player.view().hints() };
    player.dispatch(PlayerCommand::SetHints(hints));
    player
}

fn controls(player: &mut Player) -> Arc<ControlsView> {
    player.view_model().controls.unwrap()
}

/// Uses a control, and lets a tenth of a second pass.
fn tap(player: &mut Player, label: &str, limit: Option<&str>) {
    let index = controls(player).shown().find(|(_, it)| it.label == label).unwrap().0;
    let values = Values::from_iter(limit.map(|it| ("limit".to_owned(), it.to_owned())));
    player.dispatch(PlayerCommand::UseControl { index, values });
    player.tick(100.0);
}

fn busy_labels(player: &mut Player) -> Vec<String> {
    let view = controls(player);
    view.busy.iter().map(|index| view.controls.all[*index].label.clone()).collect()
}

fn holds(player: &Player, condition: &str) -> bool {
    let condition = Condition::parse(condition, 1).unwrap();
    condition.holds(player.world(), &Context::now(player.world()))
}

#[test]
fn a_press_makes_its_control_busy_and_those_of_its_app_except_for_plain_publishes() {
    let mut player = open(true);
    tap(&mut player, "Raise", None);
    assert_eq!(busy_labels(&mut player), ["Raise", "Read", "Crash later", "Crash never"]);
    tap(&mut player, "Raise", None);
    tap(&mut player, "Publish", None);
    tap(&mut player, "Publish", None);
    player.watch();
    assert!(holds(&player, "key prices mug revision == 2"));
    assert!(holds(&player, "stream ORDERS last == 2"));
    assert_eq!(busy_labels(&mut player), [""; 0]);
}

#[test]
fn the_caption_of_a_fault_ends_when_the_same_press_goes_on() {
    for (first, last) in [
        ("fault pause shop", "fault resume shop"),
        ("fault crash shop", "admin> nats pub -J order hello"),
        ("admin> nats pub -J order hello", "fault crash shop"),
    ] {
        let captions = |lines: &str| {
            let file = FIGURE.replace("do: fault lose-ack shop", lines);
            let mut player = open_lesson(&parse_lesson(&file));
            tap(&mut player, "Lose", None);
            player.watch();
            player.caption()
        };
        let both = captions(&format!("do: {first}\ndo: until elapsed > 1s\ndo: {last}"));
        assert_ne!(both, captions(&format!("do: {first}")), "{first}, then {last}");
        if !last.contains("resume") {
            assert_eq!(both, captions(&format!("do: {last}")), "{first}, then {last}");
        }
    }
}

#[test]
fn outside_a_figure_nothing_is_busy() {
    let mut player = open(false);
    tap(&mut player, "Raise", None);
    assert_eq!(busy_labels(&mut player), [""; 0]);
    tap(&mut player, "Raise", None);
    player.watch();
    assert!(holds(&player, "key prices mug revision == 3"));
}

#[test]
fn a_busy_slider_applies_only_its_latest_value_afterwards() {
    let mut player = open(true);
    let mut limits = Vec::new();
    for limit in ["7", "2", "5"] {
        tap(&mut player, "Limit", Some(limit));
    }
    assert!(busy_labels(&mut player).contains(&"Limit".to_owned()));
    while player.tick(50.0) {
        limits.push(controls(&mut player).states[5].clone());
    }
    limits.dedup();
    assert_eq!(limits, ["9", "7", "5"].map(|it| ControlState::Value(it.to_owned())));
}

#[test]
fn a_busy_button_plays_a_paused_figure_on() {
    let mut player = open(true);
    tap(&mut player, "Raise", None);
    player.complete(PlayerCommand::Pause);
    tap(&mut player, "Raise", None);
    player.watch();
    assert!(holds(&player, "key prices mug revision == 2"));
    assert_eq!(busy_labels(&mut player), [""; 0]);
}

#[test]
fn a_wait_ends_with_its_press() {
    let crashes_after = |presses: &[&str], seconds: u32| {
        let mut player = open(false);
        for label in presses {
            tap(&mut player, label, None);
        }
        player.watch_seconds(seconds);
        tap(&mut player, "Publish", None);
        player.watch_seconds(3);
        holds(&player, "app shop state == down")
    };
    assert!(crashes_after(&["Crash later"], 3));
    assert!(!crashes_after(&["Crash later"], 31), "its time is over");
    assert!(!crashes_after(&["Crash never"], 3), "its command has failed");
    assert!(!crashes_after(&["Crash later", "Read"], 3), "its app has another press");
}

#[test]
fn a_one_shot_fault_stays_armed_but_does_not_stack() {
    let mut player = open(true);
    for label in ["Lose", "Lose", "Raise"] {
        tap(&mut player, label, None);
        player.watch();
    }
    assert!(holds(&player, "app shop loses-ack"));
    player.enter("shop> nats pub -J order hello");
    player.watch();
    assert!(holds(&player, "not app shop loses-ack"));
}

#[test]
fn a_revision_is_filled_in_after_the_get_that_reads_it() {
    let mut player = open(true);
    for revision in [2, 3] {
        tap(&mut player, "Update", None);
        player.watch();
        assert!(holds(&player, &format!("key prices mug revision == {revision} and value == 9")));
    }
}

#[test]
fn a_spent_experiment_has_no_main_button_once_its_press_is_over() {
    let mut player = open(true);
    for is_spent in [false, true] {
        assert_eq!(controls(&mut player).first_button(), Some(0));
        tap(&mut player, "Raise", None);
        while controls(&mut player).is_running {
            assert!(!controls(&mut player).is_spent);
            player.tick(100.0);
        }
        assert_eq!(controls(&mut player).is_spent, is_spent);
    }
    assert_eq!(controls(&mut player).first_button(), None);
}

#[test]
fn buttons_share_a_place_only_if_their_conditions_contradict_each_other() {
    let places = |[first, second]: [&str; 2]| {
        let (world, _) = FIGURE.split_once("button: Raise").unwrap();
        let button = |when| format!("button: B\nwhen: {when}\ndo: fault heal all\n");
        let figure = parse_lesson(&format!("{world}{}{}```\n", button(first), button(second)));
        figure.playground_controls().unwrap().figure_places().len()
    };
    assert_eq!(places(["app shop state == up", "app shop state == down"]), 1);
    assert_eq!(places(["app * state == down", "not app * state == down"]), 1);
    assert_eq!(places(["stream ORDERS last < 3", "stream ORDERS last >= 3"]), 1);
    assert_eq!(places(["app * state == up", "app * state == down"]), 2);
    assert_eq!(places(["app shop state == up", "app admin state == down"]), 2);
    assert_eq!(places(["stream ORDERS last <= 3", "stream ORDERS last >= 3"]), 2);
}

#[test]
fn a_press_that_fails_after_a_pause_is_still_explained() {
    let mut player = tokens::as_figure(open_figure("objects-digest"), 640.0);
    press(&mut player, "Delete a chunk", &[]);
    tokens::pictures(&mut player, 8);
    press(&mut player, "Download the video", &[]);
    tokens::pictures(&mut player, 1);
    player.dispatch(PlayerCommand::Pause);
    player.dispatch(PlayerCommand::Play);
    let all = tokens::pictures(&mut player, 6);
    let mut captions: Vec<String> = all.iter().map(|it| it.caption.text()).collect();
    captions.dedup();
    assert!(captions.last().unwrap().contains("does not match"), "{captions:?}");
    assert!(captions.iter().all(|it| !it.contains("command fails")), "{captions:?}");
}
