//! The playgrounds as a visitor uses them, and the controls in the tasks of *Start here*.

use std::sync::Arc;

use windtunnel_lesson::controls::{ControlKind, ControlState, Values};
use windtunnel_lesson::link::SceneRef;
use windtunnel_lesson::playground::{self, Published};
use windtunnel_lesson::{Lesson, WaitReason, index};
use windtunnel_view::model::LayoutHints;
use windtunnel_view::model::controls::ControlsView;
use windtunnel_view::query::last_call::Answer;

use super::actions::{ShownCaptions, outlook, watch, watch_seconds};
use super::legibility::illegible;
use super::*;
use crate::LessonCommand;
use crate::host::{Report, Reporter};

fn lesson(name: &str) -> Arc<Lesson> {
    let Published { file, text } = Published::find(&format!("playgrounds/{name}.md")).unwrap();
    Arc::new(Lesson::parse(file, text).unwrap())
}

fn open(name: &str) -> Player {
    let mut player = Player::for_lesson(lesson(name)).unwrap();
    player.dispatch(PlayerCommand::Resume);
    player
}

fn controls(player: &mut Player) -> Arc<ControlsView> {
    player.view_model().controls.unwrap()
}

fn index_of(player: &mut Player, label: &str) -> usize {
    controls(player).controls.all.iter().position(|control| control.label == label).unwrap()
}

/// Uses the control with this label, with these values in the fields and sliders.
fn press(player: &mut Player, label: &str, values: &[(&str, &str)]) {
    let values = values.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
    let index = index_of(player, label);
    player.dispatch(PlayerCommand::UseControl { index, values });
}

/// Uses a control, and returns the caption once the playground rests.
fn outcome(player: &mut Player, label: &str, values: &[(&str, &str)]) -> String {
    press(player, label, values);
    watch(player).pop().unwrap().0
}

fn answer(player: &mut Player) -> Answer {
    controls(player).last_call.clone().unwrap().answer
}

fn state(player: &mut Player, label: &str) -> ControlState {
    let index = index_of(player, label);
    controls(player).states[index].clone()
}

fn value(text: &str) -> ControlState {
    ControlState::Value(text.to_owned())
}

#[track_caller]
fn assert_contains_all(text: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| text.contains(part)), "{text}");
}

#[track_caller]
fn assert_any_caption_has(captions: &ShownCaptions, words: &str) {
    assert!(captions.iter().any(|(text, _)| text.contains(words)), "no {words:?} in {captions:#?}");
}

#[test]
fn a_put_shows_at_once_and_one_caption_tells_its_outcome_within_two_seconds() {
    let mut player = open("key-value");
    assert_eq!(controls(&mut player).last_call, None, "the setup is not the user's");
    press(&mut player, "Put", &[]);
    assert_eq!(player.view_model().caption.text(), "web puts db2 into db.host.");
    assert_eq!(answer(&mut player), Answer::Waiting);
    let captions = watch_seconds(&mut player, 2);
    assert!(!player.runner.is_showing());
    let summary = player.view_model().caption.text();
    assert_contains_all(&summary, &["db.host is db2 now", "api gets the change"]);
    assert!(captions.iter().all(|(text, _)| !text.contains("servers")), "{captions:#?}");
    assert_eq!(answer(&mut player), Answer::Value("revision 4".to_owned()));

    let mut steps = Vec::new();
    for _ in 0..4 {
        player.dispatch(PlayerCommand::StepBack);
        finish_work(&mut player);
        steps.push(player.view_model().caption.text());
    }
    assert!(steps.iter().any(|step| step.contains("Two of three servers")), "{steps:#?}");
    for _ in 0..4 {
        player.dispatch(PlayerCommand::StepForward);
        finish_work(&mut player);
    }
    assert_eq!(player.view_model().caption.text(), summary);
}

#[test]
fn play_lets_the_time_pass_even_if_nothing_is_under_way() {
    let mut player = open("key-value");
    player.dispatch(PlayerCommand::Play);
    watch_seconds(&mut player, 3);
    assert!(player.runner.is_showing());
    outcome(&mut player, "Put", &[]);
}

#[test]
fn presses_do_not_wait_for_each_other() {
    let mut player = open("mirror");
    for _ in 0..5 {
        press(&mut player, "Publish an order", &[]);
        player.tick(30.0);
    }
    watch_seconds(&mut player, 2);
    assert!(!player.runner.is_showing());
    assert_eq!(answer(&mut player), Answer::Value("sequence 8 in ORDERS of us-east".to_owned()));
}

#[test]
fn key_value_tells_delete_from_purge_and_a_late_update_from_one_in_time() {
    let mut player = open("key-value");
    outcome(&mut player, "Put", &[]);
    assert_contains_all(&outcome(&mut player, "Update", &[("revision", "1")]), &["rejected"]);
    assert_eq!(
        answer(&mut player),
        Answer::Error("nats: wrong last sequence: 4 (10071)".to_owned())
    );
    assert_eq!(controls(&mut player).refusal, None, "the error is shown once");
    assert_contains_all(&outcome(&mut player, "Delete", &[]), &["its old values stay", "api"]);
    outcome(&mut player, "History", &[]);
    assert!(matches!(answer(&mut player), Answer::Value(text) if text.lines().count() == 3));
    assert_contains_all(&outcome(&mut player, "Purge", &[]), &["its old values are deleted"]);
}

#[test]
fn a_countdown_runs_evenly_says_what_it_is_for_and_can_be_skipped() {
    let mut player = open("key-value");
    press(&mut player, "Values expire after (TTL)", &[("ttl", "1m")]);
    let began = player.world().now();
    watch_seconds(&mut player, 5);
    assert_eq!(player.world().now().since(began), Span::secs(5));
    assert_contains_all(&outlook(&mut player), &["Waiting: the key db.host expires in"]);
    assert!(player.view_model().playback.can_skip);
    player.dispatch(PlayerCommand::Skip);
    assert_any_caption_has(&watch_seconds(&mut player, 2), "db.host");
    assert!(player.world().now().since(began) > Span::secs(45));
    player.dispatch(PlayerCommand::Undo);
    finish_work(&mut player);
    assert_eq!(outlook(&mut player), "Undone: web changes bucket config.");
}

#[test]
fn objects_break_and_are_repaired() {
    let mut player = open("objects");
    assert_contains_all(
        &outcome(&mut player, "Interrupt a put", &[]),
        &["crashes", "1 of 5 chunks"],
    );
    outcome(&mut player, "Put", &[("size", "100KiB"), ("chunk", "32KiB")]);
    assert_eq!(answer(&mut player), Answer::Value("100 KiB in 4 chunks".to_owned()));
    outcome(&mut player, "Delete a chunk", &[]);
    assert_contains_all(&outcome(&mut player, "Get", &[]), &["does not match"]);
    assert_contains_all(&outcome(&mut player, "Put", &[]), &["complete", "old chunks"]);
    assert_contains_all(&outcome(&mut player, "Get", &[]), &["the digest matches"]);
    assert_contains_all(&outcome(&mut player, "Delete", &[]), &["model.pkl is deleted"]);
}

#[test]
fn the_queue_runs_until_it_is_paused_and_delivers_a_lost_task_again() {
    let mut player = open("work-queue");
    assert_eq!(watch_seconds(&mut player, 5), [], "routine has no captions");
    press(&mut player, "Crash a busy worker", &[]);
    let captions = watch_seconds(&mut player, 20);
    assert_any_caption_has(&captions, "without an ack");
    assert_any_caption_has(&captions, "second delivery");
    press(&mut player, "Restart a worker", &[]);
    press(&mut player, "Lose a worker's ack", &[]);
    let captions = watch_seconds(&mut player, 20);
    assert_any_caption_has(&captions, "is lost on its way");
    assert_any_caption_has(&captions, "done twice");
    assert!(player.runner.is_showing());

    press(&mut player, "Time for a task", &[("work", "1s")]);
    press(&mut player, "Add a worker", &[]);
    let apps = player.world().clients().filter_map(|(.., client)| client.app());
    let times: Vec<String> =
        apps.filter_map(|app| app.behaviour().get("processing").ok()).collect();
    assert_eq!(times, ["1s"; 3]);
    player.dispatch(PlayerCommand::Pause);
    assert!(!player.runner.is_showing());
}

#[test]
fn with_reduced_motion_the_queue_waits_for_the_user() {
    let mut player = Player::for_lesson(lesson("work-queue")).unwrap();
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player.dispatch(PlayerCommand::Resume);
    assert!(!player.runner.is_showing());
}

#[test]
fn the_mirror_is_late_by_the_latency_takes_no_writes_and_catches_up() {
    let mut player = open("mirror");
    outcome(&mut player, "Latency", &[("latency", "1.5s")]);
    assert_contains_all(&outcome(&mut player, "Publish an order", &[]), &["1.5 s later"]);
    assert_contains_all(
        &outcome(&mut player, "Try to write to the mirror", &[]),
        &["A mirror accepts no writes"],
    );
    outcome(&mut player, "Latency", &[("latency", "500ms")]);
    outcome(&mut player, "Kill us-east", &[]);
    press(&mut player, "Kill us-east", &[]);
    let began = player.world().now();
    let mut waits = Vec::new();
    while player.runner.is_showing() {
        player.tick(50.0);
        if player.view_model().playback.can_skip {
            waits.push(outlook(&mut player));
            player.dispatch(PlayerCommand::Skip);
        }
    }
    assert!(
        waits.contains(
            &"Waiting: ORDERS is trying to reach its origin, and pauses between attempts."
                .to_owned()
        ),
        "{waits:?}"
    );
    assert!(player.world().now().since(began) > Span::secs(5));
    assert_contains_all(&outcome(&mut player, "Publish an order", &[]), &["copies"]);
}

#[test]
fn a_changed_source_copies_again_and_the_caption_says_so() {
    let mut player = open("sources");
    assert_contains_all(&outcome(&mut player, "Publish in us", &[]), &["as us.orders.premium"]);
    let label = "New subject for us-east orders";
    let caption = outcome(&mut player, label, &[("transform", "america.orders.>")]);
    assert_contains_all(&caption, &["A changed source starts over", "again"]);
    outcome(&mut player, label, &[("transform", "america.*")]);
    let refusal = controls(&mut player).refusal.clone().unwrap();
    assert_eq!(refusal.control, Some(index_of(&mut player, label)));
    assert_contains_all(&refusal.why, &["invalid subject"]);
    assert_eq!(state(&mut player, label), value("america.orders.>"));
}

#[test]
fn controls_follow_undo_the_console_and_a_reload() {
    let mut player = open("mirror");
    outcome(&mut player, "Latency", &[("latency", "1s")]);
    outcome(&mut player, "Cut the link", &[]);
    player.enter("link us-east eu-west --latency 45ms");
    watch(&mut player);
    let start = LessonStart::Saved(player.save_lesson().unwrap(), 0);
    let reloaded = Player::open(Source::Lesson(lesson("mirror"), start)).unwrap();
    for mut player in [player, reloaded] {
        assert_eq!(state(&mut player, "Latency"), value("45ms"));
        for (latency, is_cut) in [("1s", true), ("1s", false), ("500ms", false)] {
            player.dispatch(PlayerCommand::Undo);
            finish_work(&mut player);
            assert_eq!(state(&mut player, "Latency"), value(latency));
            assert_eq!(state(&mut player, "Cut the link"), ControlState::Switch(is_cut));
        }
        assert!(!player.view_model().playback.can_undo);
    }
}

#[test]
fn a_host_hears_that_the_first_action_completes_a_playground_and_can_restore_it() {
    let mut player = open("key-value");
    let mut reporter = Reporter::default();
    let is_completed = |report: &Report| matches!(report, Report::Completed { .. });
    assert!(!reporter.poll(&player).iter().any(is_completed));
    press(&mut player, "Put", &[]);
    let mut reports = reporter.poll(&player);
    watch(&mut player);
    reports.extend(reporter.poll(&player));
    assert_eq!(reports.iter().filter(|report| is_completed(report)).count(), 1);
    let Some(Report::State { state }) = reports.last() else { panic!("{reports:?}") };
    let (source, _) = Reporter::restore(&SceneRef::default(), &open("key-value"), state).unwrap();
    assert_eq!(Player::open(source).unwrap().world().digest(), player.world().digest());
}

#[test]
fn each_playground_is_legible_beside_its_controls_and_names_lessons_that_exist() {
    let lessons = index::read(include_str!("../../../../../lessons/index.json")).unwrap();
    for Published { file, text } in playground::ALL {
        let playground = Arc::new(Lesson::parse(file, text).unwrap());
        assert!(!playground.lessons.is_empty());
        for name in &playground.lessons {
            assert!(lessons.iter().any(|it| it.file == format!("{name}.md")), "{name}");
        }
        for (width, height) in [(998.0, 522.0), (1123.0, 700.0), (700.0, 370.0), (390.0, 500.0)] {
            let mut player = Player::for_lesson(Arc::clone(&playground)).unwrap();
            player.dispatch(PlayerCommand::SetHints(LayoutHints {
                width,
                height,
                ..player.view.hints()
            }));
            assert_eq!(illegible(&player.view_model()), [""; 0], "{file} in {width}");
        }
    }
}

#[test]
fn every_task_of_start_here_is_done_by_its_first_button_without_the_console() {
    let lessons = index::read(include_str!("../../../../../lessons/index.json")).unwrap();
    for entry in lessons.iter().filter(|entry| entry.topic == index::FIRST_TOPIC) {
        let path = format!("{}/../../lessons/{}", env!("CARGO_MANIFEST_DIR"), entry.file);
        let lesson = Lesson::parse(&entry.file, &std::fs::read_to_string(path).unwrap()).unwrap();
        let mut player = Player::for_lesson(Arc::new(lesson)).unwrap();
        player.dispatch(PlayerCommand::SetReducedMotion(true));
        loop {
            watch(&mut player);
            let view = player.view_model().lesson.unwrap();
            assert!(!view.panels.console && view.changed_world.is_none(), "{}", entry.file);
            let place = player.playback.playthrough().unwrap().place();
            match player.playback.playthrough().unwrap().waiting().unwrap() {
                WaitReason::End => break,
                WaitReason::Goal(_) => {
                    let all = &controls(&mut player).controls.all.clone();
                    let index = all.iter().position(|it| it.kind != ControlKind::Field).unwrap();
                    player.dispatch(PlayerCommand::UseControl { index, values: Values::new() });
                    watch(&mut player);
                    assert_ne!(
                        player.playback.playthrough().unwrap().place(),
                        place,
                        "{}",
                        entry.file
                    );
                }
                WaitReason::Choice(item) => {
                    player.dispatch(PlayerCommand::Lesson(LessonCommand::Choose(item, None)));
                }
                _ => player.dispatch(PlayerCommand::Lesson(LessonCommand::Next)),
            }
        }
    }
}
