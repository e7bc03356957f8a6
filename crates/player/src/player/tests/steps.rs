//! Stepping from moment to moment, in the scenes that people demonstrate.

use windtunnel_engine::client::Activity;
use windtunnel_engine::world::faults::{CRASH, LOSE_ACK, PAUSE};
use windtunnel_engine::world::{ClusterId, faults};
use windtunnel_view::query::stream_content;

use super::*;

/// The most presses from a fault, or its end, to its effect.
const MAX_STEPS_TO_EFFECT: usize = 3;

fn player(scene: &str) -> Player {
    Player::for_scene(scene).unwrap()
}

/// Steps forward, and returns the caption there.
fn step(player: &mut Player) -> String {
    player.dispatch(PlayerCommand::StepForward);
    settle(player);
    player.view_model().caption.text()
}

fn settle(player: &mut Player) {
    for _ in 0..2_000 {
        player.runner.plays_on = false;
        if !player.runner.is_showing() {
            return;
        }
        player.tick(16.0);
    }
    panic!("it never rests: {:?}", player.runner.mode);
}

/// Steps until a caption has one of these words. Returns the captions on the way.
fn steps_to(player: &mut Player, wanted: &[&str]) -> Vec<String> {
    let mut seen = Vec::new();
    while seen.len() < 20 {
        let caption = step(player);
        seen.push(caption);
        if wanted.iter().any(|wanted| seen.last().unwrap().contains(wanted)) {
            return seen;
        }
    }
    panic!("none of {wanted:?} in {seen:#?}");
}

fn apply_input(player: &mut Player, input: Input) {
    player.dispatch(PlayerCommand::ApplyInput(input));
}

fn publish(player: &mut Player) {
    let checkout = player.world().process("checkout").unwrap();
    player.dispatch(PlayerCommand::Publish(checkout));
}

#[test]
fn a_dead_workers_task_is_redelivered_a_few_steps_later() {
    let mut player = player("work-queue");
    let worker = player.world().process("worker-1").unwrap();
    let works = |player: &Player| {
        let client = player.world().client(worker).unwrap();
        matches!(client.activity(), Some(Activity::Working { .. }))
    };
    for _ in 0..40 {
        if works(&player) {
            break;
        }
        step(&mut player);
    }
    assert!(works(&player));
    apply_input(&mut player, CRASH.at("worker-1"));
    let seen = steps_to(&mut player, &["delivery attempt 2"]);
    assert!(seen.len() <= MAX_STEPS_TO_EFFECT, "{seen:#?}");
    let next = step(&mut player);
    assert!(next.contains("finishes task"), "{next}");
}

#[test]
fn a_mirror_is_in_step_when_its_region_has_returned() {
    let mut player = player("two-regions");
    apply_input(&mut player, CRASH.at("eu-west"));
    settle(&mut player);
    for _ in 0..3 {
        publish(&mut player);
        settle(&mut player);
    }
    apply_input(&mut player, Input::Restart { process: "eu-west".to_owned() });
    settle(&mut player);
    let behind: Vec<u64> = player.world().sourcings().iter().map(|one| one.behind).collect();
    assert_eq!(behind, [0]);
}

#[test]
fn an_order_is_stored_acknowledged_and_copied() {
    let mut player = player("two-regions");
    step(&mut player);
    publish(&mut player);
    let seen = steps_to(&mut player, &["ORDERS_MIRROR"]);
    assert_eq!(seen.len(), 3, "{seen:#?}");
    assert!(seen[1].contains("gets the ack"), "{seen:#?}");
    let mut back = Vec::new();
    for _ in 0..2 {
        player.dispatch(PlayerCommand::StepBack);
        back.push(player.view_model().caption.text());
    }
    assert_eq!(back, [seen[1].clone(), seen[0].clone()]);
}

/// The leader is killed at the moment that is shown, although the events after it were run ahead.
#[test]
fn an_action_happens_at_the_moment_that_the_user_sees() {
    let mut player = player("one-order");
    publish(&mut player);
    steps_to(&mut player, &["so it is stored"]);
    let seen = (player.world().position(), player.world().now());
    apply_input(&mut player, CRASH.at("us-east/n2"));
    let crash = player.playback.inputs().last().unwrap();
    assert_eq!((crash.position, crash.at), seen);
    let seen = steps_to(&mut player, &["leads ORDERS"]);
    assert!(seen.len() <= 2 * MAX_STEPS_TO_EFFECT, "{seen:#?}");
}

#[test]
fn nothing_starts_the_clock_while_the_user_goes_from_hop_to_hop() {
    let mut player = player("one-order");
    player.dispatch(PlayerCommand::HopForward);
    let sides = [vec!["us-east/n1".to_owned()], vec!["us-east/n2".to_owned()]];
    let partition = Input::Fault(faults::partition(&sides, false));
    for input in [partition, PAUSE.at("us-east/n3"), Input::HealAll] {
        let now = player.world().now();
        apply_input(&mut player, input);
        for _ in 0..100 {
            player.tick(16.0);
        }
        assert_eq!(player.world().now(), now);
    }
    // A typed command runs until it is answered.
    player.enter("nats stream info ORDERS");
    settle(&mut player);
    let now = player.world().now();
    let printed = player.playback.console_output();
    assert_eq!(printed.last().unwrap().1.state, windtunnel_console::CommandState::Done);
    for _ in 0..100 {
        player.tick(16.0);
    }
    assert_eq!(player.world().now(), now);
    player.dispatch(PlayerCommand::Play);
    publish(&mut player);
    assert!(player.view_model().playback.playing, "after Play, time passes again");
}

#[test]
fn page_down_steps_after_typing_too() {
    let mut player = player("one-order");
    player.enter("nats pub -J orders.new mine");
    player.tick(16.0);
    assert!(player.view_model().playback.playing);
    player.dispatch(PlayerCommand::NextPart);
    settle(&mut player);
    let now = player.world().now();
    for _ in 0..100 {
        player.tick(16.0);
    }
    assert_eq!(player.world().now(), now);
}

/// Nothing is awaited that no application or server can do.
#[test]
fn without_any_worker_or_quorum_a_step_is_still_short() {
    let apart = [1, 2, 3].map(|n| vec![format!("us-east/n{n}"), format!("worker-{n}")]);
    let workers = [1, 2, 3].map(|n| CRASH.at(format!("worker-{n}")));
    for faults in [workers.to_vec(), vec![Input::Fault(faults::partition(&apart, false))]] {
        let mut player = player("work-queue");
        player.dispatch(PlayerCommand::SeekTime(player.world().now() + Span::secs(4)));
        settle(&mut player);
        player.dispatch(PlayerCommand::StepForward);
        for fault in faults {
            apply_input(&mut player, fault);
        }
        for _ in 0..6 {
            let before = player.world().now();
            let caption = step(&mut player);
            let passed = player.world().now().since(before);
            assert!(passed < Span::secs(15), "{passed} until: {caption}");
        }
    }
}

/// The clicks: add a publisher, set its retries, lose its next ack.
#[test]
fn three_clicks_lead_to_a_duplicate_after_a_timeout() {
    for (ids, duplicates) in [("no", 1), ("yes", 0)] {
        let mut player = player("one-order");
        let run = |player: &mut Player| {
            player.dispatch(PlayerCommand::SeekTime(player.world().now() + Span::secs(12)));
            settle(player);
        };
        step(&mut player);
        player.dispatch(PlayerCommand::AddApp("publisher"));
        player.enter("app set publisher-1 retries 1");
        player.enter(&format!("app set publisher-1 message-ids {ids}"));
        run(&mut player);
        apply_input(&mut player, LOSE_ACK.at("publisher-1"));
        run(&mut player);
        player.enter("app set publisher-1 running no");
        run(&mut player);
        let app = player.world().client(player.world().process("publisher-1").unwrap()).unwrap();
        let published = app.app().unwrap().counters().published;
        let stream = player.world().stream(ClusterId(0), "ORDERS").unwrap();
        let messages = stream_content::state(stream.best().unwrap().stream).messages;
        assert_eq!(messages - published, duplicates, "message IDs: {ids}");
    }
}

#[test]
fn a_typed_command_ends_the_wait_for_a_condition() {
    let mut player = player("one-order");
    // Its heartbeats make the wait longer than a slice.
    player.enter("nats consumer add ORDERS idle --pull --defaults");
    settle(&mut player);
    player.enter("until event redelivered");
    assert!(matches!(player.runner.mode, Mode::Run(_)));
    player.enter("nats pub -J orders.new mine");
    settle(&mut player);
    assert_eq!(player.view_model().notice, None);
    let printed = player.playback.console_output();
    assert_eq!(printed.last().unwrap().0.line, "nats pub -J orders.new mine");
}

#[test]
fn the_player_runs_until_a_condition_holds() {
    let mut player = player("one-order");
    let leader = player.world().stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
    let name = player.world().name(leader).to_owned();
    player.dispatch(PlayerCommand::StepForward);
    apply_input(&mut player, CRASH.at(name));
    player.enter("until stream us-east/ORDERS leader != none");
    settle(&mut player);
    assert!(player.world().stream(ClusterId(0), "ORDERS").unwrap().leader().is_some());
    assert_eq!(player.view_model().notice, None);
    // What does not happen is told, and no time is lost with it.
    let now = player.world().now();
    player.enter("until event redelivered");
    settle(&mut player);
    assert!(
        player.view_model().notice.is_some_and(|notice| notice.contains("a task is redelivered"))
    );
    assert_eq!(player.world().now(), now);
    player.enter("until stream ORDERS");
    let printed = player.playback.console_output();
    let said = &printed.last().unwrap().1;
    assert_eq!(said.state, windtunnel_console::CommandState::Failed, "{said:?}");
}

/// With motion, the effects of an action are played, and playing skips what is idle.
#[test]
fn time_waits_for_an_answer_by_hand() {
    let mut player = player("one-order");
    for line in [
        "nats consumer add ORDERS hand --pull --wait 30s --replicas 1 --defaults",
        "nats pub -J orders.new mine",
        "nats consumer next ORDERS hand --no-ack",
    ] {
        player.enter(line);
        for _ in 0..2_000 {
            player.tick(16.0);
        }
    }
    let cli = player.world().client(player.world().process("cli").unwrap()).unwrap();
    assert_eq!(cli.unanswered().len(), 1);
    let (_, receive) = cli.ops().next_back().unwrap();
    let passed = player.world().now().since(receive.started);
    assert!(passed < Span::secs(1), "{passed} of the ack wait have passed");
    assert!(player.runner.mode.is_paused());
    let received = player.world().now();
    // While one steps, time stops when the answer has arrived.
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player.enter("answer ack");
    assert!(player.world().now().since(received) < Span::secs(5), "before the end of the ack wait");
    assert!(player.world().consumers()[0].pending().is_empty());
}

/// The current values are sent before a command listens for new ones.
#[test]
fn a_watch_prints_the_current_values_at_once() {
    for reduced in [true, false] {
        let mut player = player("config-bucket");
        player.dispatch(PlayerCommand::SetReducedMotion(reduced));
        player.enter("nats kv watch config");
        settle(&mut player);
        let printed = player.playback.console_output();
        let (_, output) = printed.last().unwrap();
        assert_eq!(output.lines.len(), 3, "reduced motion: {reduced}, {output:?}");
    }
}

/// The CLI asks for the state of the consumer before and after, which is not what a program does.
#[test]
fn the_code_for_a_message_that_did_not_come_still_takes_one() {
    let mut player = player("one-order");
    for line in [
        "nats consumer add ORDERS hand --pull --defaults",
        "nats consumer next ORDERS hand --timeout 1s",
    ] {
        player.enter(line);
        settle(&mut player);
    }
    let code = windtunnel_samples::latest(player.world()).unwrap();
    assert_eq!(code.title(), "Fetch a message and respond", "{code:?}");
}
