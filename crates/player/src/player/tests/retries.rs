//! Countdowns to a retry, compared with a clone that runs on; and the ways to skip them.

use windtunnel_engine::kernel::{EventId, EventKind, Rng};
use windtunnel_engine::server::{self, SourcingNote};
use windtunnel_engine::world::faults::{BLACK_HOLE, BLOCK, CUT, PAUSE};
use windtunnel_engine::world::{Event, Note, SourcingView, Topology};
use windtunnel_model::Tone;
use windtunnel_query::copies::feed::{Feed, FeedState};
use windtunnel_query::outages::retry::Retry;
use windtunnel_stage::layout::Slots;
use windtunnel_stage::parts::{Attention, build};

use super::*;
use crate::start_page;

/// The range of the jitter that a server has not drawn yet.
const JITTER: Span = Span::millis(100);
/// The regions us-east and eu-west.
const ENDS: [ClusterId; 2] = [ClusterId(0), ClusterId(1)];

/// Returns the time of the next such event in a clone of the world.
fn time_of_next(world: &World, is_wanted: impl Fn(&Event) -> bool) -> Option<Time> {
    let mut clone = world.clone();
    while clone.now() < world.now() + Span::secs(160) {
        let first = EventId(clone.sim().trace().len());
        clone.step();
        if clone.sim().trace().since(first).any(&is_wanted) {
            return Some(clone.now());
        }
    }
    None
}

/// Returns the mirror or source that copies between the two regions, if its stream has a leader.
fn copy(world: &World) -> Option<SourcingView<'_>> {
    world.sourcings().into_iter().find(|it| {
        it.origin_cluster.is_some_and(|origin| origin != it.cluster && ENDS.contains(&origin))
            && world.stream(it.cluster, it.stream).and_then(|it| it.leader()) == Some(it.server)
    })
}

fn is_request(event: &Event, copy: &SourcingView<'_>) -> bool {
    let EventKind::Note(Note::Server(server::Note::Sourcing { origin, what, .. })) = &event.kind
    else {
        return false;
    };
    matches!(what, SourcingNote::Asked) && origin == copy.sourcing.origin()
}

fn is_dial(event: &Event, world: &World) -> bool {
    let EventKind::Dialled { to, .. } = event.kind else { return false };
    let clusters = [event.place, to].map(|it| world.cluster_of(it));
    ENDS.iter().all(|end| clusters.contains(&Some(*end)))
}

/// The numbers of countdowns that were checked.
#[derive(Debug, Default)]
struct Checked {
    copies: u32,
    links: u32,
}

/// Checks every countdown of a healed world, until the copy has contact again.
fn check_recovery(world: &mut World, may_elect: bool, checked: &mut Checked, case: &str) {
    let healed_at = world.now();
    let mut next_request = None;
    loop {
        let now = world.now();
        let case = format!("{case}, {} after the repair", now.since(healed_at));
        assert!(now < healed_at + Span::secs(200), "{case}");
        if let Some(Retry::In(left)) = Retry::for_link(world, ENDS) {
            assert_eq!(time_of_next(world, |it| is_dial(it, world)), Some(now + left), "{case}");
            checked.links += 1;
        }
        assert!(may_elect || Feed::all(world).iter().all(|it| !it.state.is_bad()), "{case}");
        if let Some(copy) = copy(world) {
            if let Some(Retry::In(left)) = Retry::for_copy(world, &copy) {
                if next_request.is_none_or(|at| at <= now) {
                    next_request = time_of_next(world, |it| is_request(it, &copy));
                    checked.copies += 1;
                }
                let real = next_request.expect(&case).since(now);
                assert!(real.0.abs_diff(left.0) <= JITTER.0, "{case}: in {real}, not {left}");
            }
            if copy.sourcing.heard_at().is_some_and(|at| at > healed_at + Span::secs(3)) {
                return;
            }
        }
        world.run_until(now + Span::millis(130));
    }
}

#[test]
fn a_countdown_begins_after_the_fault_and_ends_with_the_attempt() {
    let faults = [
        CUT.between("us-east", "eu-west"),
        BLACK_HOLE.between("us-east", "eu-west"),
        BLOCK.between("us-east", "eu-west"),
        CRASH.at("us-east"),
        CRASH.at("eu-west"),
        PAUSE.at("us-east"),
        PAUSE.at("eu-west"),
    ];
    let mut checked = Checked::default();
    let super_cluster = playground_world("super-cluster");
    // With seed 427, a request times out while the link connects.
    for seed in seeds::chosen_or(0..42).chain([427]) {
        let mut rng = Rng::new(seed);
        let has_gateways = seed % 3 == 0;
        let mut topology =
            if has_gateways { super_cluster.topology().clone() } else { worlds::two_regions() };
        if seed % 3 == 1 {
            topology.links[0].link.latency = Span::millis(500);
        }
        let mut world = World::new(Topology { seed, ..topology }).unwrap();
        world.run_until(world.now() + rng.span(Span::secs(5), Span::secs(15)));
        let fault = &faults[seed as usize % faults.len()];
        let seconds = 1 + rng.below(if seed % 2 == 0 { 25 } else { 130 });
        let case = format!("seed {seed}: {fault:?} for {seconds} s");
        world.try_apply_input(fault).unwrap();
        for _ in 0..seconds {
            world.run_until(world.now() + Span::secs(1));
            assert_eq!(Retry::for_link(&world, ENDS), None, "{case}");
            assert_eq!(copy(&world).and_then(|it| Retry::for_copy(&world, &it)), None, "{case}");
        }
        world.try_apply_input(&Input::HealAll).unwrap();
        let may_elect = matches!(fault, Input::Fault(it) if [&CRASH, &PAUSE].contains(&it.kind));
        check_recovery(&mut world, may_elect, &mut checked, &case);
    }
    if seeds::are_default() {
        assert!(checked.copies > 0 && checked.links > 0, "{checked:?}");
    }
}

#[test]
fn a_deny_list_hides_the_countdown_only_if_the_copy_does_not_recover() {
    // The mirror is in the leaf: it exports its request, and imports the reply and the deliveries.
    let cases = [("$JS.M.>", true), ("$JS.*.API.CONSUMER.>", false)];
    for (denied, recovers) in cases {
        let mut topology = worlds::two_regions();
        topology.links[0].deny_exports = vec![denied.to_owned()];
        let mut world = World::new(topology).unwrap();
        world.try_apply_input(&CUT.between("us-east", "eu-west")).unwrap();
        world.run_until(world.now() + Span::secs(24));
        world.try_apply_input(&Input::HealAll).unwrap();
        let healed_at = world.now();
        let is_shown = Retry::for_copy(&world, &copy(&world).unwrap()).is_some();
        world.run_until(healed_at + Span::secs(90));
        let is_heard = copy(&world).unwrap().sourcing.heard_at().is_some_and(|at| at > healed_at);
        assert_eq!([is_shown, is_heard], [recovers; 2], "{denied}");
    }
}

fn tick_seconds(player: &mut Player, seconds: u32) {
    for _ in 0..10 * seconds {
        player.tick(100.0);
        player.finish_work();
    }
}

/// Returns the start page just after a cut in which the mirror has lost a request.
fn healed_start_page() -> Player {
    let mut player = open_lesson(&start_page::playground().unwrap());
    player.enter("fault cut us-east head-office");
    tick_seconds(&mut player, 24);
    assert!(!player.view_model().playback.can_skip);
    player.enter("fault heal us-east head-office");
    player.finish_work();
    player
}

fn has_contact(player: &Player) -> bool {
    Feed::all(player.world())[0].state <= FeedState::CatchingUp
}

#[test]
fn one_press_skips_the_wait_while_playing_or_paused() {
    for is_paused in [false, true] {
        let mut player = healed_start_page();
        tick_seconds(&mut player, 10);
        if is_paused {
            player.dispatch(PlayerCommand::Pause);
        }
        assert!(player.view_model().playback.can_skip && !has_contact(&player));
        player.dispatch(PlayerCommand::Skip);
        tick_seconds(&mut player, 4);
        assert!(has_contact(&player));
        let moments = player.playback.timeline.moments().all().iter();
        assert_eq!(moments.filter(|it| it.topic() == Some(Topic::WaitsToRetry)).count(), 1);
    }
}

#[test]
fn the_start_page_tells_of_the_wait_then_skips_it_and_says_so() {
    let mut player = healed_start_page();
    player.enable_auto_skip();
    tick_seconds(&mut player, 4);
    assert_eq!(player.story().map(|it| it.topic), Some(Topic::WaitsToRetry));
    assert_eq!(player.view_model().playback.skipped, None);
    tick_seconds(&mut player, 6);
    assert!(has_contact(&player) && player.view_model().playback.skipped.is_some());
    tick_seconds(&mut player, 6);
    assert_eq!(player.view_model().playback.skipped, None);
}

#[test]
fn a_stage_of_any_size_shows_the_countdown_in_amber() {
    let player = healed_start_page();
    for (width, height) in [(1100.0, 600.0), (700.0, 220.0), (324.0, 380.0), (324.0, 200.0)] {
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        let stage = build(player.world(), &mut Slots::default(), hints, Attention::default());
        let mut labels = stage.stream_rows.iter().flat_map(|row| {
            row.badge.iter().map(|badge| &badge.label).chain(row.line.iter().flatten())
        });
        let is_shown = labels.any(|it| it.tone == Tone::Deliver && it.text.starts_with("retry in"));
        assert!(is_shown, "{width} x {height}");
    }
}
