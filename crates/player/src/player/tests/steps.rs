//! Stepping from moment to moment, in the worlds that people demonstrate.

use windtunnel_engine::kernel::EventId;
use windtunnel_engine::world::faults::{self, PAUSE};
use windtunnel_model::Section;

use super::*;

/// Steps forward, and returns the caption there.
fn step(player: &mut Player) -> String {
    player.play_out(PlayerCommand::StepForward);
    player.caption()
}

#[test]
fn a_mirror_is_in_step_when_its_region_has_returned() {
    let mut player = open_playground("mirror");
    player.apply(CRASH.at("eu-west"));
    player.watch();
    for _ in 0..3 {
        player.publish_order();
        player.watch();
    }
    player.apply(Input::Restart { process: "eu-west".to_owned() });
    player.watch();
    let behind: Vec<u64> = player.world().sourcings().iter().map(|one| one.behind).collect();
    assert_eq!(behind, [0]);
}

/// The leader is killed at the moment that is shown, although the events after it were run ahead.
#[test]
fn an_action_happens_at_the_moment_that_the_user_sees() {
    let mut player = open_playground("replicas");
    player.publish_order();
    assert!((0..20).any(|_| step(&mut player).contains("so it is stored")));
    let seen = (player.world().position(), player.world().now());
    player.apply(CRASH.at("us-east/n2"));
    let crash = player.playback.inputs().last().unwrap();
    assert_eq!((crash.position, crash.at), seen);
    assert!((0..6).any(|_| step(&mut player).contains("leads ORDERS")));
}

#[test]
fn nothing_starts_the_clock_while_the_user_goes_from_hop_to_hop() {
    let mut player = open_playground("replicas");
    player.dispatch(PlayerCommand::HopForward);
    let sides = [vec!["us-east/n1".to_owned()], vec!["us-east/n2".to_owned()]];
    let partition = Input::Fault(faults::partition(&sides, false));
    for input in [partition, PAUSE.at("us-east/n3"), Input::HealAll] {
        let now = player.world().now();
        player.apply(input);
        player.watch_seconds(2);
        assert_eq!(player.world().now(), now);
    }
    // A typed command runs until it is answered.
    player.run_ok("nats stream info ORDERS");
    assert!(!player.runner.is_showing());
    player.dispatch(PlayerCommand::Play);
    player.publish_order();
    assert!(player.view_model().playback.playing, "after Play, time passes again");
}

#[test]
fn page_down_steps_after_typing_too() {
    let mut player = open_playground("replicas");
    player.enter("nats pub -J orders.new mine");
    player.tick(16.0);
    assert!(player.view_model().playback.playing);
    player.complete(PlayerCommand::NextPart);
    assert!(!player.runner.is_showing());
}

/// Nothing is awaited that no application or server can do.
#[test]
fn without_any_worker_or_quorum_a_step_is_still_short() {
    let apart = [1, 2, 3].map(|n| vec![format!("us-east/n{n}"), format!("worker-{n}")]);
    let workers = [1, 2, 3].map(|n| CRASH.at(format!("worker-{n}")));
    for faults in [workers.to_vec(), vec![Input::Fault(faults::partition(&apart, false))]] {
        let mut player = open_world("work-queue");
        player.wait(4);
        player.dispatch(PlayerCommand::StepForward);
        for fault in faults {
            player.apply(fault);
        }
        for _ in 0..6 {
            let before = player.world().now();
            let caption = step(&mut player);
            let passed = player.world().now().since(before);
            assert!(passed < Span::secs(15), "{passed} until: {caption}");
        }
    }
}

#[test]
fn a_typed_command_ends_the_wait_for_a_condition() {
    let mut player = open_playground("replicas");
    // Its heartbeats make the wait longer than a slice.
    player.play_line("nats consumer add ORDERS idle --pull --defaults");
    player.enter("until event redelivered");
    assert!(matches!(player.runner.mode, Mode::Run(_)));
    player.play_line("nats pub -J orders.new mine");
    assert_eq!(player.view_model().notice, None);
    let printed = player.playback.console_output();
    assert_eq!(printed.last().unwrap().0.line, "nats pub -J orders.new mine");
}

#[test]
fn the_player_runs_until_a_condition_holds() {
    let mut player = open_playground("replicas");
    player.dispatch(PlayerCommand::StepForward);
    player.apply(leader_crash(player.world()));
    player.play_line("until stream us-east/ORDERS leader != none");
    assert!(player.world().stream(ClusterId(0), "ORDERS").unwrap().leader().is_some());
    assert_eq!(player.view_model().notice, None);
    // What does not happen is told, and no time is lost with it.
    let now = player.world().now();
    player.play_line("until event redelivered");
    assert!(
        player.view_model().notice.is_some_and(|notice| notice.contains("a task is redelivered"))
    );
    assert_eq!(player.world().now(), now);
    player.enter("until stream ORDERS");
    assert_eq!(player.last_output().state, CommandState::Failed);
}

/// With motion, the effects of an action are played, and playing skips what is idle.
#[test]
fn time_waits_for_an_answer_by_hand() {
    let mut player = open_world("one-order");
    player.run(&[
        "nats consumer add ORDERS hand --pull --wait 30s --replicas 1 --defaults",
        "nats pub -J orders.new mine",
        "nats consumer next ORDERS hand --no-ack",
    ]);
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
        let mut player = open_playground("key-value");
        player.dispatch(PlayerCommand::SetReducedMotion(reduced));
        player.play_line("nats kv watch config");
        let output = player.last_output();
        assert_eq!(output.lines.len(), 3, "reduced motion: {reduced}, {output:?}");
    }
}

/// The CLI asks for the state of the consumer before and after, which is not what a program does.
#[test]
fn the_code_for_a_message_that_did_not_come_still_takes_one() {
    let mut player = open_world("one-order");
    player.run(&[
        "nats consumer add ORDERS hand --pull --defaults",
        "nats consumer next ORDERS hand --timeout 1s",
    ]);
    let code = windtunnel_samples::latest(player.world()).unwrap();
    assert_eq!(code.title(), "Fetch a message and respond", "{code:?}");
}

#[test]
fn why_leads_from_an_acknowledgement_back_to_the_press() {
    let mut player = open_still("one-order");
    // From now on, an action waits for the user's steps.
    player.dispatch(PlayerCommand::HopForward);
    player.publish("checkout");
    player.play_out(PlayerCommand::StepOver);
    let hop = player.playback.timeline.hop().unwrap();
    let ended = hop.end.0 - 1;
    player.click(Entity::Event(EventId(ended)));
    let inspection = player.view_model().inspection.unwrap();
    let mut sections = inspection.tabs.iter().flat_map(|tab| &tab.sections);
    let Some(Section::Why(why)) = sections.find(|it| matches!(it, Section::Why(_))) else {
        panic!("{inspection:?}")
    };
    let text: Vec<&str> = why.iter().map(|reason| reason.text.as_str()).collect();
    assert!(text.len() >= 5, "{text:#?}");
    assert!(text.last().unwrap().contains("checkout publishes orders.new"), "{text:#?}");
    assert!(text.iter().any(|reason| reason.contains("quorum")), "{text:#?}");
}
