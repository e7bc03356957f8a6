//! A run that is too long to be remembered: old moments are computed again, and look as they did.

use windtunnel_console::Drive;
use windtunnel_engine::kernel::{BranchId, EventId};
use windtunnel_engine::world::KEYFRAME_INTERVAL;
use windtunnel_engine::world::faults::BLACK_HOLE;

use super::*;

/// A keyframe interval so short that history forgets the beginning of even a short run.
const SHORT_KEYFRAME_INTERVAL: u64 = 350;
const STEPS: u64 = 30_000;

pub(super) fn with_keyframes(name: &str, interval: u64) -> Player {
    let timeline = Timeline::with_interval(open_world(name).world().clone(), interval);
    Player::with_playback(Playback::new(timeline, LessonRunner::default()))
}

/// Returns a player after a run with a crash early in it.
fn player(interval: u64) -> Player {
    let mut player = with_keyframes("work-queue", interval);
    let hints = LayoutHints { diagram_width: 900.0, diagram_height: 300.0, ..player.view.hints() };
    player.dispatch(PlayerCommand::SetHints(hints));
    advance(&mut player, 5_000);
    player.playback.apply_input(CRASH.at("us-east/n3"));
    advance(&mut player, STEPS - 5_000);
    player
}

fn advance(player: &mut Player, steps: u64) {
    for _ in 0..steps {
        player.playback.advance().unwrap();
    }
}

/// Jumps, and returns the picture there.
fn jump(player: &mut Player, command: PlayerCommand) -> ViewModel {
    player.dispatch(command);
    while player.runner.is_working() {
        assert!(player.view_model().playback.busy.is_some_and(|busy| busy.done.is_some()));
        player.tick(0.0);
    }
    player.view_model()
}

#[test]
fn a_forgotten_moment_looks_as_in_a_player_that_forgets_nothing() {
    let mut forgets = player(SHORT_KEYFRAME_INTERVAL);
    let mut remembers = player(KEYFRAME_INTERVAL);
    assert!(forgets.world().sim().trace().first() > EventId(0));
    // Colours are handed out in the order in which a player shows their subjects.
    forgets.view_model();
    remembers.view_model();
    let early = remembers.playback.inputs()[0].clone();
    for command in [
        PlayerCommand::SeekPosition(early.position + 1),
        PlayerCommand::Last,
        PlayerCommand::SeekTime(early.at + Span::secs(20)),
        PlayerCommand::ToggleInner,
        PlayerCommand::First,
        PlayerCommand::SeekEvent(EventId(25_000)),
        PlayerCommand::StepBack,
        PlayerCommand::HopBack,
        PlayerCommand::Last,
    ] {
        let again = jump(&mut forgets, command.clone());
        let kept = jump(&mut remembers, command.clone());
        assert_eq!(again.status, kept.status, "{command:?}");
        assert_eq!(again.caption, kept.caption, "{command:?}");
        assert_eq!(again.stage, kept.stage, "{command:?}");
        assert_eq!(again.wire, kept.wire, "{command:?}");
        assert_eq!(again.diagram.arrows, kept.diagram.arrows, "{command:?}");
        assert_eq!(again.diagram.marks, kept.diagram.marks, "{command:?}");
        assert!(!again.diagram.arrows.is_empty() || command == PlayerCommand::First);
    }
}

#[test]
fn the_index_drops_forgotten_events_but_keeps_their_faults() {
    let forgets = player(SHORT_KEYFRAME_INTERVAL);
    let remembers = player(KEYFRAME_INTERVAL);
    let [few, all] = [&forgets, &remembers].map(|player| player.playback.timeline.index());
    assert!(few.items().len() < all.items().len() * 2 / 3 && all.items().ends_with(few.items()));
    let [few, all] =
        [few, all].map(|index| Vec::from_iter(index.hops().iter().filter(|h| h.fault)));
    assert!(!few.is_empty() && few == all);
}

#[test]
fn a_jump_can_be_given_up() {
    let mut player = player(SHORT_KEYFRAME_INTERVAL);
    let before = player.view_model().status;
    player.dispatch(PlayerCommand::SeekPosition(STEPS / 2));
    assert!(matches!(player.runner.mode, Mode::Seek(_)));
    player.dispatch(PlayerCommand::Cancel);
    player.tick(16.0);
    let model = player.view_model();
    assert_eq!((model.status, model.playback.busy), (before, None));
}

#[test]
fn undo_leads_back_to_a_forgotten_moment_of_another_branch() {
    let mut player = player(SHORT_KEYFRAME_INTERVAL);
    let before = jump(&mut player, PlayerCommand::SeekEvent(EventId(20_000))).status;
    player.playback.prepare_for_input();
    player.playback.apply_input(CRASH.at("us-east/n1"));
    let end = jump(&mut player, PlayerCommand::SwitchBranch(BranchId(0))).playback.end;
    assert_eq!(jump(&mut player, PlayerCommand::Last).playback.position, end);
    jump(&mut player, PlayerCommand::Undo);
    assert_eq!(player.playback.timeline.branch(), BranchId(1));
    assert_eq!(jump(&mut player, PlayerCommand::Undo).status, before);
}

#[test]
fn a_fast_clock_draws_the_stage_a_few_times_a_second_and_exactly_when_it_stops() {
    for (mut player, drawings) in
        [(open_world("work-queue"), 10..=11), (open_busy_whole_picture(), 5..=6)]
    {
        // The first picture tells the player whether its stage is an overview.
        player.view_model();
        player.dispatch(PlayerCommand::SetPace(Pace::Clock { factor: 1.0 }));
        player.dispatch(PlayerCommand::Play);
        let mut stages = Vec::from_iter((0..100).map(|_| {
            player.tick(10.0);
            player.stage()
        }));
        stages.dedup_by(|a, b| Arc::ptr_eq(a, b));
        assert!(drawings.contains(&stages.len()), "{}", stages.len());
        player.dispatch(PlayerCommand::Pause);
        assert!(!Arc::ptr_eq(&player.stage(), stages.last().unwrap()));
    }
}

#[test]
fn a_frame_that_is_held_up_is_not_forgotten() {
    let mut player = with_keyframes("work-queue", 2);
    player.playback.apply_input(BLACK_HOLE.between("us-east/n1", "us-east/n2"));
    advance(&mut player, 1_000);
    let sim = player.world().sim();
    assert!(sim.in_flight().iter().any(|(sent, _)| sent.0 + 1_000 < sim.trace().len()));
    assert!(sim.in_flight().iter().all(|(sent, _)| sim.trace().get(*sent).is_some()));
}
