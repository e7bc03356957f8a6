//! A saved run opens whole in an engine that takes other steps than the one that saved it.
//!
//! Two changes stand for such an engine: every saved count of steps is altered, or the world gets an app that
//! takes steps all the time and affects nothing else.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::results::Count;
use windtunnel_lesson::playground;
use windtunnel_player::LessonCommand::{Choose, Next};
use windtunnel_player_testing::other_engine::*;
use windtunnel_player_testing::programs::Page;
use windtunnel_player_testing::visitor::Visitor;
use windtunnel_testing::sweep_size;

use super::*;

/// The percentages to which the counts of steps are scaled.
const PERCENTAGES: [u64; 4] = [80, 95, 105, 120];

/// Returns what a user sees of a world: its streams, its consumers and *Results*.
fn outcome(world: &World) -> Vec<String> {
    let mut lines = Vec::new();
    for stream in world.streams() {
        let Some(store) = stream.best().map(|replica| replica.stream.store()) else { continue };
        for message in (store.first_seq()..=store.last_seq()).filter_map(|seq| store.get(seq)) {
            let (seq, size) = (message.seq, message.payload.len());
            lines.push(format!("{} #{seq} {} {size}", stream.name, message.subject));
        }
    }
    for consumer in world.consumers().iter().filter(|consumer| !consumer.is_hidden()) {
        let info = world.consumer_info(consumer.cluster, consumer.stream, consumer.name);
        let seqs = info.map(|info| (info.delivered.stream_seq, info.ack_floor.stream_seq));
        lines.push(format!("{}/{} {seqs:?}", consumer.stream, consumer.name));
    }
    let results = world.results();
    lines.extend(Count::ALL.map(|count| format!("{count:?} {}", results.count(count))));
    lines
}

fn open_saved(run: SavedRun) -> Player {
    Player::open(SessionSource::Saved(run)).unwrap()
}

/// Returns each input with its time, except the one that adds the idle app.
fn actions(player: &Player) -> Vec<(Time, Input)> {
    let is_idle = |input: &Input| matches!(input, Input::AddClient(app) if app.name == IDLE_APP);
    let inputs = player.playback().inputs().iter().filter(|logged| !is_idle(&logged.input));
    inputs.map(|logged| (logged.at, logged.input.clone())).collect()
}

fn check_random_runs(seeds: Range<u64>) {
    for seed in seeds {
        for published in &playground::ALL[..7] {
            let mut visitor = Visitor::new(*published, seed);
            for _ in 0..8 {
                visitor.enter_or_press(None);
                let ms = [0, 300, 1_000, 3_000][visitor.below(4)];
                visitor.pass(ms);
            }
            let Visitor { player, log, .. } = visitor;
            let run = player.save(Limits::SAVED);
            assert_eq!(
                open_saved(run.clone()).world().digest(),
                player.world().digest(),
                "{log:#?}"
            );
            let scaled = PERCENTAGES.map(|percent| with_scaled_steps(&run, percent));
            for (change, other) in scaled.into_iter().chain([with_idle_steps(&run)]).enumerate() {
                let mut other = open_saved(other);
                assert_eq!(actions(&other), actions(&player), "change {change}: {log:#?}");
                assert_eq!(
                    outcome(other.world()),
                    outcome(player.world()),
                    "change {change}: {log:#?}"
                );
                let notice = other.view_model().notice.unwrap_or_default();
                assert!(!notice.contains("another version"), "change {change}: {log:#?}");
                if change == PERCENTAGES.len() {
                    assert!(other.world().position() > player.world().position(), "{log:#?}");
                }
            }
        }
    }
}

#[test]
fn a_random_run_has_the_same_outcome_in_another_engine() {
    check_random_runs(0..1);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn many_random_runs_have_the_same_outcome_in_another_engine() {
    check_random_runs(seeds::chosen_or(1..1 + sweep_size(4)));
}

#[test]
fn the_shown_moment_keeps_its_time() {
    let mut player = open_playground("replicas");
    for _ in 0..3 {
        player.play_line("nats pub -J orders.new x");
    }
    for _ in 0..3 {
        player.complete(PlayerCommand::StepBack);
    }
    let run = player.save(Limits::SAVED);
    assert!(run.shown.unwrap().position < run.end.position);
    for other in [with_scaled_steps(&run, 80), with_scaled_steps(&run, 120), with_idle_steps(&run)]
    {
        let other = open_saved(other);
        assert_eq!(other.world().now(), player.world().now());
        assert_eq!(actions(&other), actions(&player));
    }
}

#[test]
fn a_followed_message_keeps_its_moment() {
    let mut player = open_playground("replicas");
    player.play_line("nats pub -J orders.new x");
    player.wait(1);
    player.play_line("nats pub -J orders.new y");
    let seq = store_of(player.world(), US, "ORDERS").last_seq();
    player.click(Entity::Message { cluster: US, stream: "ORDERS".into(), seq });
    player.play_out(PlayerCommand::Follow);
    player.play_out(PlayerCommand::StepForward);
    let run = player.playback().link();
    assert!(run.followed.as_ref().unwrap().shown.position < run.end.position);
    for other in [with_scaled_steps(&run, 80), with_scaled_steps(&run, 120), with_idle_steps(&run)]
    {
        let mut other = open_link(other);
        assert!(other.playback().link().followed.is_some());
        assert_eq!(
            (other.world().now(), other.caption()),
            (player.world().now(), player.caption())
        );
    }
}

#[test]
fn a_presentation_says_when_its_outcome_has_changed() {
    let mut player = open_playground("replicas");
    player.play_line("nats pub -J orders.new x");
    player.play_line("nats pub -J orders.new y");
    let link = player.playback().link_from_start().unwrap();
    let mut speaker = open_link(link.clone());
    speaker.play_out(PlayerCommand::StepForward);
    speaker.play_out(PlayerCommand::ApplyInput(CRASH.at("us-east/n3")));
    let interrupted = speaker.save(Limits::SAVED);
    for run in [link, interrupted] {
        assert!(run.is_presented);
        for same in [with_scaled_steps(&run, 80), with_idle_steps(&run), run.clone()] {
            assert_eq!(open_link(same).view_model().notice, None);
        }
        let notice = open_link(with_other_digest(&run, "/e/1")).view_model().notice;
        assert_contains(&notice.unwrap(), "another version");
    }
}

#[test]
fn a_longer_setup_delays_all_actions_alike() {
    let mut player = open_playground("objects");
    player.play_line("nats stream add A --subjects a --defaults");
    player.play_line("nats pub -J a x --count 3");
    let mut run = player.save(Limits::SAVED);
    // A world with an app waits for that app before it begins.
    let app = idle_app(&run);
    run.start.as_mut().unwrap().clients.push(app);
    let other = open_saved(run);
    let pairs = actions(&other).into_iter().zip(actions(&player));
    let delays: BTreeSet<Span> = pairs.map(|((now, _), (then, _))| now.since(then)).collect();
    assert!(delays.len() == 1 && !delays.contains(&Span::ZERO), "{delays:?}");
    assert_eq!(store_of(other.world(), US, "A").len(), 3);
}

#[test]
fn a_learner_keeps_their_place_and_their_actions() {
    let mut player = open_lesson(&small_lesson());
    player.play_lesson(Choose(1, Some(0)));
    player.play_lesson(Next);
    let first_own = player.playback().inputs().len();
    player.play_line("nats kv add mine");
    player.wait(1);
    player.play_line("nats pub orders.new x");
    let run = player.save(Limits::SAVED);
    let scaled = PERCENTAGES.map(|percent| with_scaled_steps(&run, percent));
    let changed = scaled.into_iter().chain([with_idle_steps_from(first_own, &run), run.clone()]);
    for (change, other) in changed.enumerate() {
        let start = LessonStart::Saved(other);
        let mut other = Player::open(SessionSource::Lesson(small_lesson(), start)).unwrap();
        while other.tick(100.0) {}
        assert_eq!(other.view_model().notice, None, "{change}");
        assert_eq!(actions(&other), actions(&player), "{change}");
        assert_eq!(outcome(other.world()), outcome(player.world()), "{change}");
        assert_eq!(
            (other.panel().step, other.panel().next),
            (player.panel().step, player.panel().next),
            "{change}"
        );
    }
}

#[test]
fn a_saved_lesson_says_when_its_outcome_has_changed() {
    let mut player = open_lesson(&small_lesson());
    player.play_lesson(Choose(1, Some(0)));
    let start = LessonStart::Saved(with_other_digest(&player.save(Limits::SAVED), "/r"));
    let mut other = Player::open(SessionSource::Lesson(small_lesson(), start)).unwrap();
    assert_contains(&other.view_model().notice.unwrap(), "another version");
}

#[test]
fn a_run_of_format_6_keeps_its_last_messages_whatever_its_counts() {
    let open = |text: &str| open_link(SavedRun::decode(text.trim()).unwrap());
    // Its mirrors have had no duplicate window since 2.2, so even this link has other events now.
    let same = open(include_str!("../../compatibility/own-design.link"));
    let expected = actions(&same);
    let more = open(include_str!("../../compatibility/own-design-more-steps.link"));
    let run = SavedRun::decode(include_str!("../../compatibility/own-design.link").trim());
    let fewer = open_link(with_scaled_steps(&run.unwrap(), 80));
    for mut other in [same, more, fewer] {
        assert_contains(&other.view_model().notice.unwrap_or_default(), "another version");
        let messages = |player: &Player, name| store_of(player.world(), US, name).len();
        assert_eq!(["ORDERS_US", "JOBS"].map(|name| messages(&other, name)), [3, 2]);
        assert_eq!(actions(&other), expected);
    }
}

#[test]
fn a_program_whose_replies_no_longer_fit_keeps_its_code_and_the_other_actions() {
    let mut page = Page::new();
    page.run_new("connect\norder\nsleep 500\norder");
    page.apply(CRASH.at("us-east/n3"));
    let mut inputs = page.player.playback().inputs().to_vec();
    let reply = inputs.iter().rposition(|logged| logged.input.is_reply()).unwrap();
    // The program gets one turn fewer than it has answered.
    inputs.insert(reply, inputs[reply].clone());
    let topology = page.player.playback().start_topology();
    let mut other =
        open_saved(SavedRun::new(topology, &inputs, page.player.playback().last_world()));
    assert_contains(&other.view_model().notice.unwrap(), "no longer fits");
    let (.., program) = other.world().programs().next().unwrap();
    assert_contains(&program.fragments()[0].code, "sleep 500");
    assert!(other.playback().inputs().iter().all(|logged| !logged.input.is_reply()));
    assert_eq!(actions(&other).last(), actions(&page.player).last());
}
