//! The playgrounds as a visitor uses them, and the controls in the tasks of lessons.

use windtunnel_lesson::controls::{ControlState, Values};
use windtunnel_lesson::course::{self, CourseTopic};
use windtunnel_lesson::playground::{self, PublishedPlayground};
use windtunnel_player::host::{HostReport, Reporter, restore};
use windtunnel_query::apps::last_call::CallAnswer;

use super::legibility::illegible;
use super::*;

/// Uses a control, and returns the caption once the playground rests.
fn outcome(player: &mut Player, label: &str, values: &[(&str, &str)]) -> String {
    press(player, label, values);
    player.watch().pop().unwrap().0
}

pub(super) fn answer(player: &mut Player) -> CallAnswer {
    controls_view(player).last_call.clone().unwrap().answer
}

fn state(player: &mut Player, label: &str) -> ControlState {
    let index = control_index(player, label);
    controls_view(player).states[index].clone()
}

fn value(text: &str) -> ControlState {
    ControlState::Value(text.to_owned())
}

#[test]
fn a_put_is_told_at_once_and_its_steps_can_be_seen_again() {
    let mut player = open_playground("key-value");
    assert_eq!(controls_view(&mut player).last_call, None, "the setup is not the user's");
    press(&mut player, "Put", &[]);
    assert!(player.story().is_some());
    assert_eq!(answer(&mut player), CallAnswer::Waiting);
    player.watch_seconds(2);
    assert!(!player.runner().is_showing());
    let summary = player.caption();

    let mut steps = Vec::new();
    for _ in 0..4 {
        player.complete(PlayerCommand::StepBack);
        steps.push(player.caption());
    }
    assert!(steps.iter().any(|step| step.contains("two of three servers")), "{steps:#?}");
    for _ in 0..4 {
        player.complete(PlayerCommand::StepForward);
    }
    assert_eq!(player.caption(), summary);
}

#[test]
fn play_lets_the_time_pass_even_if_nothing_is_under_way() {
    let mut player = open_playground("key-value");
    player.dispatch(PlayerCommand::Play);
    player.watch_seconds(3);
    assert!(player.runner().is_showing());
    outcome(&mut player, "Put", &[]);
}

#[test]
fn presses_do_not_wait_for_each_other() {
    let mut player = open_playground("mirror");
    for _ in 0..5 {
        press(&mut player, "Publish an order", &[]);
        player.tick(30.0);
    }
    player.watch_seconds(2);
    assert!(!player.runner().is_showing());
    assert_eq!(
        answer(&mut player),
        CallAnswer::Value("sequence 8 in ORDERS of us-east".to_owned())
    );
}

#[test]
fn a_countdown_runs_evenly_and_can_be_skipped() {
    let mut player = open_playground("key-value");
    press(&mut player, "TTL", &[("ttl", "1m")]);
    let began = player.world().now();
    player.watch_seconds(5);
    assert_eq!(player.world().now().since(began), Span::secs(5));
    assert!(player.view_model().playback.can_skip);
    player.dispatch(PlayerCommand::Skip);
    player.watch_seconds(2);
    assert!(player.world().now().since(began) > Span::secs(45));
}

#[test]
fn the_time_for_a_task_applies_to_all_workers_and_to_a_new_one() {
    let mut player = open_playground("work-queue");
    press(&mut player, "Processing time", &[("work", "1s")]);
    press(&mut player, "Add a worker", &[]);
    let apps = player.world().clients().filter_map(|(.., client)| client.app());
    let times: Vec<String> =
        apps.filter_map(|app| app.behaviour().get("processing").ok()).collect();
    assert_eq!(times, ["1s"; 3]);
}

#[test]
fn with_reduced_motion_the_queue_waits_for_the_user() {
    let mut player = open_lesson(&read_lesson("playgrounds/work-queue.md"));
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player.dispatch(PlayerCommand::Resume);
    assert!(!player.runner().is_showing());
}

#[test]
fn an_error_is_shown_at_its_control_which_keeps_its_value() {
    let mut player = open_playground("sources");
    let label = "Subject transform (US)";
    outcome(&mut player, label, &[("transform", "america.*")]);
    let refusal = controls_view(&mut player).refusal.clone().unwrap();
    assert_eq!(refusal.control, Some(control_index(&mut player, label)));
    assert_eq!(state(&mut player, label), value("us.orders.>"));
}

#[test]
fn controls_follow_undo_the_console_and_a_reload() {
    let mut player = open_playground("mirror");
    outcome(&mut player, "Latency", &[("latency", "1s")]);
    outcome(&mut player, "Cut the link", &[]);
    player.enter("link us-east eu-west --latency 45ms");
    player.watch();
    let reloaded = player.reloaded();
    for mut player in [player, reloaded] {
        assert_eq!(state(&mut player, "Latency"), value("45ms"));
        for (latency, is_cut) in [("1s", true), ("1s", false), ("500ms", false)] {
            player.complete(PlayerCommand::Undo);
            assert_eq!(state(&mut player, "Latency"), value(latency));
            assert_eq!(state(&mut player, "Cut the link"), ControlState::Switch(is_cut));
        }
        assert!(!player.view_model().playback.can_undo);
    }
}

#[test]
fn undo_after_a_reload_takes_back_one_of_two_commands_without_a_pause_between_them() {
    let mut player = open_playground("empty");
    player.enter("nats stream add MINE --subjects a --defaults");
    player.complete(PlayerCommand::RunToIdle);
    let last_event = player.world().sim().trace().iter().next_back().unwrap().at;
    player.enter("nats stream rm MINE -f");
    player.complete(PlayerCommand::RunToIdle);
    assert_eq!(player.playback().inputs()[1].at, last_event);
    assert!(player.world().streams().is_empty());
    let reloaded = player.reloaded();
    for mut player in [player, reloaded] {
        player.complete(PlayerCommand::Undo);
        assert_eq!(player.world().streams().len(), 1);
    }
}

#[test]
fn a_host_hears_that_the_first_action_completes_a_playground_and_can_restore_it() {
    let mut player = open_playground("key-value");
    let mut reporter = Reporter::default();
    let is_completed = |report: &HostReport| matches!(report, HostReport::Completed { .. });
    assert!(!reporter.poll(&player).iter().any(is_completed));
    press(&mut player, "Put", &[]);
    let mut reports = reporter.poll(&player);
    player.watch();
    reports.extend(reporter.poll(&player));
    assert_eq!(reports.iter().filter(|report| is_completed(report)).count(), 1);
    let Some(HostReport::State { state, .. }) = reports.last() else { panic!("{reports:?}") };
    let source = restore(&open_playground("key-value"), state).unwrap();
    assert_eq!(Player::open(source).unwrap().world().digest(), player.world().digest());
}

#[test]
fn each_playground_is_legible_beside_its_controls() {
    for PublishedPlayground { file, text } in playground::ALL {
        let playground = Arc::new(Lesson::parse(file, text).unwrap());
        for (width, height) in [(998.0, 522.0), (1123.0, 700.0), (700.0, 370.0), (390.0, 500.0)] {
            let mut player = open_lesson(&playground);
            player.resize(width, height);
            assert_eq!(illegible(&player.view_model()), [""; 0], "{file} in {width}");
        }
    }
}

/// Returns the index of the first control that runs a command, if any is shown.
fn first_button(player: &mut Player) -> Option<usize> {
    let controls = player.view_model().controls?;
    let first = controls.shown().find(|(_, control)| !control.actions.is_empty());
    first.map(|(index, _)| index)
}

/// Plays a lesson with reduced motion, and calls `check` wherever it waits. `check` is told whether it waits
/// for a task.
fn at_each_stop(name: &str, mut check: impl FnMut(&mut Player, bool)) {
    let mut player = open_lesson(&read_lesson(&format!("lessons/{name}.md")));
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    loop {
        player.watch();
        let command = next_command(&player);
        check(&mut player, command == Some(LessonCommand::DoIt));
        let Some(command) = command else { return };
        player.play_lesson(command);
    }
}

#[test]
fn no_task_is_done_by_its_first_button_with_the_initial_values() {
    let mut pressed = 0;
    for name in course::topics().flat_map(CourseTopic::lessons) {
        at_each_stop(name, |player, is_task| {
            if is_task && let Some(index) = first_button(player) {
                let place = player.playback().playthrough().unwrap().place();
                let mut copy = player.reloaded();
                assert_eq!(first_button(&mut copy), Some(index), "{name}");
                copy.play_out(PlayerCommand::UseControl { index, values: Values::new() });
                assert_eq!(copy.playback().playthrough().unwrap().place(), place, "{name}");
                pressed += 1;
            }
        });
    }
    assert!(pressed >= course::topics().count(), "only {pressed} tasks have controls");
}

#[test]
fn the_first_lesson_of_each_topic_has_controls_for_its_tasks_and_needs_no_console() {
    for topic in course::topics() {
        let name = topic.lessons().next().unwrap();
        at_each_stop(name, |player, is_task| {
            let view = player.panel();
            assert!(!view.panels.console && view.changed_world.is_none(), "{name}");
            assert!(!is_task || first_button(player).is_some(), "{name}");
        });
    }
}

#[test]
fn a_reload_still_tells_the_election_that_followed_a_crash() {
    let mut player = open_playground("replicas");
    player.play_line("fault crash leader ORDERS");
    assert_eq!(player.reloaded().caption(), player.caption());
}

#[test]
fn between_its_pictures_a_running_overview_needs_only_its_motion() {
    let mut player = open_playground("whole-picture");
    press(&mut player, "Open all shops", &[("flow", "All")]);
    let mut pictures = 0;
    let mut moving_frames = 0;
    for _ in 0..300 {
        let since = player.world().now();
        player.tick(20.0);
        let motion = player.motion_only(since);
        let whole = player.view_model();
        match motion {
            Some(motion) => {
                assert_eq!(motion, whole.motion);
                moving_frames += usize::from(!motion.packets.is_empty());
            }
            None => pictures += 1,
        }
    }
    assert!((29..=32).contains(&pictures), "{pictures} pictures in six seconds");
    assert!(moving_frames > 0);

    let since = player.world().now();
    assert_eq!(player.motion_only(since), None, "time stands still");
    player.tick(1.0);
    player.dispatch(PlayerCommand::Pause);
    assert_eq!(player.motion_only(since), None, "a paused picture is exact");
}
