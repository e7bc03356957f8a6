//! The player over the first world, from end to end.

use windtunnel_engine::kernel::{BranchId, EventKind, ProcState};
use windtunnel_model::ArrowState;
use windtunnel_panels::inspect::{DEFAULT_ROWS, inspect};
use windtunnel_query::events::causes::causes;

use super::*;

fn player() -> Player {
    let mut player = open_still("one-order");
    // From now on, an action waits for the user's steps.
    player.dispatch(PlayerCommand::HopForward);
    player
}

/// Hops to the end. Returns the position, digest and caption at every hop.
fn hop_to_end(player: &mut Player) -> Vec<(u64, u64, String)> {
    let mut seen = Vec::new();
    for _ in 0..400 {
        let before = player.world().position();
        player.play_out(PlayerCommand::HopForward);
        if player.world().position() == before {
            return seen;
        }
        let details = player.view_model().details.unwrap().text();
        seen.push((player.world().position(), player.world().digest(), details));
    }
    panic!("it never comes to rest: {seen:#?}");
}

fn messages(player: &Player) -> u64 {
    store_of(player.world(), US, "ORDERS").len()
}

#[test]
fn a_click_prints_the_result_that_a_typed_line_has() {
    let mut player = player();
    player.publish("checkout");
    player.play_out(PlayerCommand::RunToIdle);
    player.enter("checkout> nats pub -J orders.new hello");
    player.play_out(PlayerCommand::RunToIdle);
    let printed = player.playback().console_output();
    let [(click, pressed), (_, typed)] = printed.as_slice() else { panic!("{printed:#?}") };
    assert_eq!(click.prompt().0, "checkout");
    assert_eq!(pressed.state, CommandState::Done);
    assert_eq!(pressed.lines.len(), typed.lines.len(), "{pressed:?} {typed:?}");
    assert_contains(&pressed.lines.last().unwrap().text, "Sequence: 1");
}

#[test]
fn lines_are_typed_at_the_console_that_was_selected_last() {
    let mut player = open_whole_picture();
    assert_eq!(player.playback().console_client(), "cli");
    for (selected, console_client) in
        [("cli-eu-west", "cli-eu-west"), ("shop-us", "cli-eu-west"), ("cli", "cli")]
    {
        let process = player.world().process(selected).unwrap();
        player.click(Entity::App(process));
        assert_eq!(player.playback().console_client(), console_client);
    }
}

#[test]
fn an_order_is_followed_hop_by_hop_and_back() {
    let mut player = player();
    let start = player.world().digest();
    player.publish("checkout");
    let pressed = player.world().digest();
    let hops_seen = hop_to_end(&mut player);
    assert!(hops_seen.len() >= 6, "{hops_seen:#?}");
    assert_eq!(messages(&player), 1);
    for (.., caption) in &hops_seen {
        assert!(caption.len() > 10 && caption.ends_with('.'), "{caption:?}");
    }
    let all: String = hops_seen.iter().map(|(.., caption)| format!("{caption}\n")).collect();
    for wanted in ["quorum", "audit receives orders.new", "gets the ack", "routes"] {
        assert!(all.contains(wanted), "no {wanted:?} in\n{all}");
    }
    // And back, hop by hop, to exactly the same states.
    for (position, digest, _) in hops_seen.iter().rev().skip(1) {
        player.dispatch(PlayerCommand::HopBack);
        assert_eq!((player.world().position(), player.world().digest()), (*position, *digest));
    }
    player.dispatch(PlayerCommand::HopBack);
    assert_eq!(player.world().digest(), pressed, "the press is a hop of its own");
    player.dispatch(PlayerCommand::HopBack);
    assert_eq!(player.world().digest(), start);
    assert!(!player.view_model().playback.can_back);
    assert_eq!(messages(&player), 0);
}

#[test]
fn any_hop_can_be_sought_in_any_order() {
    let mut player = player();
    player.publish("checkout");
    let mut hops_seen = hop_to_end(&mut player);
    player.publish("checkout");
    hops_seen.extend(hop_to_end(&mut player));
    let mut rng = windtunnel_engine::kernel::Rng::new(7);
    for _ in 0..100 {
        let (position, digest, caption) = &hops_seen[rng.below(hops_seen.len() as u64) as usize];
        player.dispatch(PlayerCommand::SeekPosition(*position));
        assert_eq!(player.world().digest(), *digest);
        assert_eq!(player.view_model().details.unwrap().text(), *caption);
    }
    player.dispatch(PlayerCommand::SeekFraction(1.0));
    assert!(player.view_model().playback.at_head);
    player.dispatch(PlayerCommand::SeekFraction(0.0));
    assert_eq!(player.view_model().playback.fraction, 0.0);
    let model = player.view_model();
    assert!(
        model.diagram.arrows.iter().all(|arrow| arrow.future),
        "what is known to come is shown"
    );
    assert!(!model.diagram.arrows.is_empty());
}

#[test]
fn playing_shows_a_few_moments_slowly_and_comes_to_rest() {
    let mut player = open_world("one-order");
    player.publish("checkout");
    assert!(player.view_model().playback.playing, "what was asked for plays by itself");
    let mut ms = 0.0;
    let mut most_packets = 0;
    while player.tick(16.0) {
        ms += 16.0;
        assert!(ms < 60_000.0, "it never comes to rest");
        let model = player.view_model();
        most_packets = most_packets.max(model.motion.packets.len());
        for packet in &model.motion.packets {
            assert!((0.0..=1.0).contains(&packet.progress));
            let view = model.stage.bounds;
            assert!(view.contains(&Rect::new(packet.at.x, packet.at.y, 0.0, 0.0)));
        }
    }
    assert!(most_packets >= 2, "{most_packets}");
    assert!(ms > 2_000.0, "{ms} ms are too short to follow");
    let playback = player.view_model().playback;
    assert!(!playback.playing && playback.at_rest && playback.at_head);
    assert!(!player.is_active(), "no animation frames at rest");
}

#[test]
fn acting_in_the_past_keeps_both_branches() {
    let mut player = player();
    player.publish("checkout");
    hop_to_end(&mut player);
    player.publish("checkout");
    hop_to_end(&mut player);
    assert_eq!(messages(&player), 2);
    player.dispatch(PlayerCommand::Last);
    let end = player.world().digest();
    player.dispatch(PlayerCommand::SeekFraction(0.5));
    let half = player.world().digest();
    player.publish("checkout");
    hop_to_end(&mut player);
    let branches = player.view_model().playback.branches;
    assert_eq!(branches.len(), 2);
    assert!(branches[1].current && branches[1].from.is_some());
    assert_contains(&branches[1].name, "checkout publishes orders.new");
    player.dispatch(PlayerCommand::Last);
    let other = player.world().digest();
    player.dispatch(PlayerCommand::SwitchBranch(BranchId(0)));
    player.dispatch(PlayerCommand::Last);
    assert_eq!(player.world().digest(), end);
    player.dispatch(PlayerCommand::Undo);
    assert_eq!(player.world().digest(), other, "undo goes back to the other branch");
    player.dispatch(PlayerCommand::Undo);
    assert_eq!(player.world().digest(), half, "and then to before the press");
    assert_eq!(player.playback().branch(), BranchId(0));
}

#[test]
fn step_over_ends_with_one_operation_and_run_to_idle_with_all_of_them() {
    let mut player = player();
    player.publish("checkout");
    player.play_out(PlayerCommand::StepOver);
    assert!(player.caption().contains("gets the ack"));
    assert_eq!(player.world().open_ops(), 0);
    player.publish("checkout");
    player.play_out(PlayerCommand::RunToIdle);
    assert_eq!((player.world().open_ops(), messages(&player)), (0, 2));
}

#[test]
fn a_killed_leader_is_told_and_drawn() {
    let mut player = player();
    player.publish("checkout");
    hop_to_end(&mut player);
    let leader = player.world().stream(ClusterId(0), "ORDERS").unwrap().leader().unwrap();
    player.apply(leader_crash(player.world()));
    assert!(player.view_model().caption.fault);
    let captions: Vec<String> = hop_to_end(&mut player).into_iter().map(|(.., c)| c).collect();
    assert!(captions.iter().any(|caption| caption.contains("has a majority")), "{captions:#?}");
    let model = player.view_model();
    let dead = model.stage.servers.iter().find(|hex| hex.process == leader).unwrap();
    assert_eq!(dead.state, ProcState::Down);
    assert!(!dead.crowned && model.stage.servers.iter().any(|hex| hex.crowned));
    let lane = model.diagram.lanes.iter().find(|lane| lane.process == Some(leader)).unwrap();
    assert_eq!(lane.down.len(), 1);
    assert_contains(&model.stage.summary, "down");
}

#[test]
fn wrong_inputs_are_told_and_change_nothing() {
    let mut player = player();
    let before = player.world().digest();
    player.apply(CRASH.at("us-east/n9"));
    assert!(player.view_model().notice.is_some_and(|notice| notice.contains("n9")));
    assert_eq!(player.world().digest(), before);
    assert!(!player.view_model().playback.can_undo);
}

#[test]
fn shown_heartbeats_are_steps_and_hidden_ones_are_not() {
    let mut player = player();
    player.publish("checkout");
    let few = hop_to_end(&mut player).len();
    let hops = player.view_model().playback.hops;
    player.dispatch(PlayerCommand::ShowClass(Class::Heartbeat, true));
    assert!(player.view_model().playback.hops > hops);
    player.dispatch(PlayerCommand::ShowClass(Class::Heartbeat, false));
    assert_eq!(player.view_model().playback.hops, hops);
    // After the last hop, only hidden events may be left.
    assert!((hops - 1..=hops).contains(&few), "{few} of {hops}");
    player.dispatch(PlayerCommand::ShowClass(Class::Replicate, false));
    assert!(player.view_model().playback.hops < hops);
}

#[test]
fn raft_and_heartbeats_are_shown_or_hidden_together_on_stage_diagram_and_wire() {
    let mut player = open_still_playground("mirror");
    player.publish_order();
    player.play_out(PlayerCommand::RunToIdle);
    let inner = |class: Class| Class::INNER.contains(&class);
    // The number of such frames in flight, in the diagram and on the wire, over the last hops.
    let seen = |player: &mut Player| {
        let mut seen = [0; 3];
        player.dispatch(PlayerCommand::Last);
        for _ in 0..40 {
            let model = player.view_model();
            seen[0] += model.motion.packets.iter().filter(|packet| inner(packet.class)).count();
            seen[1] += model.diagram.arrows.iter().filter(|arrow| inner(arrow.class)).count();
            seen[2] += model.wire.iter().filter(|line| inner(line.class)).count();
            player.dispatch(PlayerCommand::HopBack);
        }
        seen
    };
    assert!(!player.view_model().inner, "hidden where there are several clusters");
    assert_eq!(seen(&mut player), [0; 3]);
    player.dispatch(PlayerCommand::ToggleInner);
    assert!(player.view_model().inner);
    assert!(seen(&mut player).iter().all(|n| *n > 0));
    player.dispatch(PlayerCommand::ShowClass(Class::Vote, false));
    assert!(!player.view_model().inner);
    // If only some of the classes are shown, the first toggle shows all of them.
    player.dispatch(PlayerCommand::ToggleInner);
    assert!(player.view_model().inner);
    player.dispatch(PlayerCommand::ToggleInner);
    assert_eq!(seen(&mut player), [0; 3]);
}

#[test]
fn the_diagram_stays_small_and_its_arrows_on_their_lanes() {
    let mut player = player();
    for _ in 0..20 {
        player.publish("checkout");
        player.play_out(PlayerCommand::RunToIdle);
    }
    let diagram = player.view_model().diagram;
    let nodes = diagram.arrows.len() * 4 + diagram.marks.len() * 2 + diagram.lanes.len() * 2;
    assert!(nodes + diagram.ticks.len() * 2 <= 1_500, "{nodes} nodes");
    assert!(diagram.truncated.is_some(), "what is left out is told");
    for arrow in &diagram.arrows {
        assert_eq!(arrow.a.y, diagram.lanes[arrow.from_lane].y);
        assert!(arrow.b.x >= arrow.a.x, "{arrow:?}");
        if arrow.state == ArrowState::Arrived {
            assert_eq!(arrow.b.y, diagram.lanes[arrow.to_lane].y);
        }
        assert!(diagram.view.grow(41.0).contains(&Rect::new(arrow.b.x, arrow.b.y, 0.0, 0.0)));
    }
    assert!(diagram.cursor_x <= diagram.view.right());
}

#[test]
fn every_event_has_a_sentence_a_cause_and_an_inspection() {
    let mut player = player();
    player.publish("checkout");
    hop_to_end(&mut player);
    let world = player.world();
    let names = windtunnel_query::names::Names::new(world);
    for event in world.sim().trace().iter() {
        let text = windtunnel_captions::event(names.into(), event).text();
        let is_described = !text.starts_with(windtunnel_captions::UNDESCRIBED_EVENT);
        assert!(text.len() > 8 && is_described, "{text:?} for {event:?}");
        assert!(inspect(world, &Entity::Event(event.id), DEFAULT_ROWS, &[]).is_some());
        if !matches!(event.kind, EventKind::Input(_) | EventKind::Started | EventKind::Timer(_)) {
            assert!(causes(names, event.id).count() > 1, "{event:?}");
        }
    }
}
