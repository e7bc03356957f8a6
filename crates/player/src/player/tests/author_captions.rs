//! The author's own captions: which one is shown, from when its conditions count, and what comes before it.

use std::collections::BTreeSet;

use windtunnel_lesson::condition::{Condition, Context};
use windtunnel_lesson::controls::Values;

use super::*;
use crate::player::timeline::Destination;

const WORLD: &str = "---
title: T
summary: The summary.
topology:
  us-east: n1
apps:
  shop: us-east client
  ticker: us-east publisher subject=order every=1s running=no
  packer: us-east worker stream=ORDERS consumer=packing create=no processing=100ms running=no
setup:
  nats stream add ORDERS --subjects order --max-msgs 2 --defaults
  nats consumer add ORDERS packing --pull --ack explicit --defaults
---

```controls
button: Publish
do: shop> nats pub -J order hello
button: Miss
do: shop> nats pub -J nowhere hello
button: Start
do: app set packer running yes
do: app set ticker running yes
button: Revive
do: fault restart {each server * state == down}
else: No server is down.
```
";

fn with_captions(captions: &str) -> Arc<Lesson> {
    parse_lesson(&format!("{WORLD}\n```captions\n{}\n```\n", captions.replace('|', "\n")))
}

fn open(captions: &str) -> Player {
    open_lesson(&with_captions(captions))
}

fn start_press(player: &mut Player, label: &str) {
    let controls = player.playback.controls().unwrap();
    let index = controls.all.iter().position(|it| it.label == label).unwrap();
    player.dispatch(PlayerCommand::UseControl { index, values: Values::new() });
}

#[test]
fn a_caption_about_a_press_is_shown_after_a_link_and_a_reload_also_in_the_past() {
    let lesson = with_captions(
        "caption: Stored.|after: Publish|when: stream ORDERS last > before||caption: Started.|after: Start",
    );
    let mut player = open_lesson(&lesson);
    assert_eq!(press(&mut player, "Publish"), "Stored.");
    let reopen = |start| Player::open(SessionSource::Lesson(Arc::clone(&lesson), start)).unwrap();
    let link = SavedRun::decode(&player.playback.link().encode()).unwrap();
    assert_eq!(reopen(LessonStart::Link(link)).caption(), "Stored.");

    let published = player.world().position();
    player.play_line("nats kv add mine");
    let once = reopen(LessonStart::Saved(player.save(Limits::SAVED)));
    let mut twice = reopen(LessonStart::Saved(once.save(Limits::SAVED)));
    assert_ne!(twice.caption(), "Stored.", "another action has followed");
    twice.complete(PlayerCommand::SeekPosition(published));
    assert_eq!(twice.caption(), "Stored.");
}

/// Presses a button, and returns the caption once playback rests.
fn press(player: &mut Player, label: &str) -> String {
    start_press(player, label);
    player.watch();
    player.caption()
}

#[test]
fn the_first_true_caption_is_shown_with_its_values_and_otherwise_the_automatic_one() {
    let mut player = open(
        "caption: Full, with `{x}` and {stream ORDERS messages} on {stream ORDERS leader}.|\
         when: stream ORDERS messages == 2|\
         caption: Two or more.|when: stream ORDERS messages >= 2|\
         caption: Never, without {message ORDERS 9 text}.",
    );
    assert_eq!(player.caption(), "The summary.");
    assert_contains(&press(&mut player, "Publish"), "gets the ack");
    assert_eq!(press(&mut player, "Publish"), "Full, with {x} and 2 on n1.");
}

#[test]
fn events_and_before_count_from_the_last_press() {
    let mut player = open(
        "caption: {event stored} new.|when: stream ORDERS last == before + 1|caption: Nothing new.",
    );
    assert_eq!(player.caption(), "Nothing new.");
    for _ in 0..2 {
        start_press(&mut player, "Publish");
        assert_eq!(player.caption(), "Nothing new.");
        player.watch();
        assert_eq!(player.caption(), "1 new.");
    }
}

#[test]
fn a_caption_that_names_controls_applies_only_after_one_of_them() {
    let mut player = open("caption: Mine.|after: Publish|after: Start|caption: Other.");
    assert_eq!(player.caption(), "Other.");
    assert_eq!(press(&mut player, "Publish"), "Mine.");
    let after_publish = player.world().position();
    player.run_ok("nats stream ls");
    assert_eq!(player.caption(), "Other.");
    player.complete(PlayerCommand::SeekPosition(after_publish));
    assert_eq!(player.caption(), "Mine.");
}

#[test]
fn a_caption_cannot_name_a_control_that_does_not_exist() {
    let text = format!("{WORLD}\n```captions\ncaption: A.\nafter: Publsh\n```\n");
    let error = format!("{:?}", Lesson::parse("figure.md", &text).unwrap_err());
    assert_contains(&error, "from Publish, Miss, Start and Revive");
}

#[test]
fn events_are_still_counted_when_the_trace_has_forgotten_them() {
    let playground = with_captions("caption: {event stored}");
    let mut player = Player::new(playground.initial_world().unwrap());
    player.playback.timeline = Timeline::with_interval(player.world().clone(), 20);
    player.set_playground(playground);
    start_press(&mut player, "Start");
    let first = player.world().sim().trace().len();
    for _ in 0..10_000 {
        if player.world().sim().trace().first().0 > first + 200 {
            break;
        }
        player.tick(100.0);
    }
    assert!(player.world().sim().trace().first().0 > first + 200);
    player.complete(PlayerCommand::Pause);
    assert_eq!(player.caption(), store_of(player.world(), US, "ORDERS").last_seq().to_string());
}

#[test]
fn a_state_that_comes_and_goes_does_not_make_the_caption_flicker() {
    let mut player =
        open("caption: Busy.|when: consumer ORDERS/packing ack-pending > 0|caption: Idle.");
    start_press(&mut player, "Start");
    let mut captions = Vec::new();
    for _ in 0..100 {
        player.tick(100.0);
        captions.push(player.caption());
    }
    captions.dedup();
    assert!(captions.len() <= 3, "{captions:#?}");
    // A picture that stands still has the right caption at once.
    let mut seen = BTreeSet::new();
    for _ in 0..10 {
        player.dispatch(PlayerCommand::Play);
        player.tick(100.0);
        player.complete(PlayerCommand::Pause);
        let world = player.world();
        let pending = Condition::parse("consumer ORDERS/packing ack-pending", 1);
        let is_busy = pending.unwrap().holds(world, &Context::now(world));
        assert_eq!(player.caption(), if is_busy { "Busy." } else { "Idle." });
        seen.insert(is_busy);
    }
    assert_eq!(seen.len(), 2);
}

#[test]
fn a_failed_press_comes_first_unless_the_conditions_have_found_it() {
    let mut player = open("caption: All is well.|when: not event no-responders other");
    assert_contains(&press(&mut player, "Miss"), "no responders");
    assert_eq!(press(&mut player, "Publish"), "All is well.");

    let mut player = open("caption: No stream wants it.|when: event no-responders");
    assert_eq!(press(&mut player, "Miss"), "No stream wants it.");
    assert_eq!(press(&mut player, "Revive"), "No server is down.");
}

#[test]
fn new_harm_comes_first_unless_the_conditions_mention_it() {
    let third_caption = |captions: &str| {
        let mut player = open(captions);
        press(&mut player, "Publish");
        assert_eq!(press(&mut player, "Publish"), "All is well.");
        start_press(&mut player, "Publish");
        let mut seen = BTreeSet::new();
        while player.tick(16.0) {
            seen.insert(player.caption());
        }
        seen.remove("All is well.");
        Vec::from_iter(seen)
    };
    let automatic = third_caption("caption: All is well.");
    assert!(automatic.len() == 1 && automatic[0].contains("removed"), "{automatic:?}");
    let own = "caption: Gone: {which removed-unread}.|when: results removed-unread > before";
    assert_eq!(third_caption(&format!("{own}|caption: All is well.")), ["Gone: hello."]);
}

#[test]
fn a_link_without_its_presses_shows_no_caption_that_would_need_a_guess() {
    let playground = with_captions(
        "caption: One.|when: stream ORDERS messages == 1|\
         caption: New.|when: event stored|caption: Nothing new.",
    );
    let mut player = open_lesson(&playground);
    let reopened = |player: &Player| {
        let mut link = SavedRun::decode(&player.playback.link().shareable().unwrap()).unwrap();
        link.presses.clear();
        Player::open(SessionSource::Lesson(Arc::clone(&playground), LessonStart::Link(link)))
            .unwrap()
    };
    press(&mut player, "Publish");
    assert_eq!(reopened(&player).caption(), "One.");
    assert_eq!(press(&mut player, "Publish"), "New.");
    assert_contains(&reopened(&player).caption(), "gets the ack");
}

#[test]
fn a_moment_has_the_same_caption_in_the_past() {
    let mut player = open(
        "caption: {event stored} new, of {stream ORDERS last}.|when: event stored|\
         caption: Waiting.|when: app shop open > 0",
    );
    let mut seen = Vec::new();
    for label in ["Publish", "Miss", "Publish", "Revive", "Publish", "Start"] {
        start_press(&mut player, label);
        for _ in 0..12 {
            player.dispatch(PlayerCommand::Play);
            player.tick(100.0);
            player.complete(PlayerCommand::Pause);
            seen.push((player.playback.timeline.cursor(), player.caption_kind(), player.caption()));
        }
        // The next press belongs to this moment, so it must be another one.
        player.dispatch(PlayerCommand::Play);
        player.tick(100.0);
    }
    let is_authors = |kind: &CaptionKind| matches!(kind, CaptionKind::Author { .. });
    assert!(seen.iter().any(|(_, kind, _)| is_authors(kind)));
    assert!(seen.iter().any(|(_, kind, _)| *kind == CaptionKind::FailedPress));
    player.complete(PlayerCommand::Pause);
    for (cursor, kind, caption) in seen.into_iter().rev() {
        let branch = player.playback.timeline.branch();
        player.playback.timeline.go_to(branch, Destination::Cursor(cursor));
        assert_eq!((player.caption(), player.caption_kind()), (caption, kind), "{cursor:?}");
    }
}

#[test]
fn a_press_in_the_past_counts_from_there() {
    let mut player =
        open("caption: {event stored} new, of {stream ORDERS last}.|when: event stored");
    press(&mut player, "Publish");
    let after_first = player.world().position();
    press(&mut player, "Publish");
    player.complete(PlayerCommand::SeekPosition(after_first));
    assert_eq!(player.caption(), "1 new, of 1.");
    assert_eq!(press(&mut player, "Publish"), "1 new, of 2.");
}

#[test]
fn a_report_gives_way_to_a_caption_that_has_become_true_since_and_a_state_does_not() {
    let later = "caption: Later.|when: elapsed > 5s|caption: Always.";
    for (first, expected) in [("event stored 1", "Later."), ("stream ORDERS last > 0", "First.")] {
        let mut player = open(&format!("caption: First.|when: {first}|{later}"));
        start_press(&mut player, "Start");
        player.watch_seconds(4);
        assert_eq!(player.caption(), "First.");
        player.watch_seconds(3);
        assert_eq!(player.caption(), expected);
    }
}

#[test]
fn a_failure_that_a_report_has_told_does_not_come_back_when_the_report_gives_way() {
    let mut player =
        open("caption: Missed.|when: event no-responders|caption: Later.|when: elapsed > 2s");
    assert_eq!(press(&mut player, "Miss"), "Missed.");
    player.complete(PlayerCommand::SeekTime(player.world().now() + Span::secs(3)));
    assert_eq!(player.caption(), "Later.");
}

#[test]
fn a_report_ends_when_steady_traffic_has_moved_on() {
    let mut player = open("caption: The first one.|when: event stored 1|caption: Always.");
    start_press(&mut player, "Start");
    player.watch_seconds(10);
    assert_eq!(player.caption(), "The first one.");
    player.watch_seconds(5);
    assert_eq!(player.caption(), "Always.");
}

#[test]
fn a_count_of_trouble_does_not_answer_the_next_press_and_neither_does_its_opposite() {
    let mut player =
        open("caption: Some gone.|when: results removed-unread > 0|caption: None gone.");
    let captions = ["Publish"; 3].map(|label| press(&mut player, label));
    assert_eq!(captions, ["None gone.", "None gone.", "Some gone."]);
    player.run_ok("nats stream edit ORDERS --max-msgs 9 -f");
    assert_contains(&press(&mut player, "Publish"), "gets the ack");
}

#[test]
fn beside_an_authors_captions_routine_events_get_none() {
    let captions_of = |mut player: Player| {
        player.run_ok("nats consumer add ORDERS idle --pull --inactive-threshold 20s --defaults");
        press(&mut player, "Publish");
        player.dispatch(PlayerCommand::Play);
        player.watch_seconds(30).into_iter().map(|(text, _)| text).collect::<String>()
    };
    assert_contains(&captions_of(open_lesson(&parse_lesson(WORLD))), "has been inactive");
    let directed = captions_of(open("caption: Never.|when: stream ORDERS last > 99"));
    assert!(!directed.contains("has been inactive"), "{directed}");
}
