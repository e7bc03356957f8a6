//! The playback without a player: pausing, seeking, branches and undo.

use super::*;
use crate::actions::buttons;
use windtunnel_engine::kernel::{BranchId, Span};
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::scenes::one_order;

/// Returns a playback in which a message was published and acknowledged.
fn published() -> Playback {
    let world = World::new(one_order()).unwrap();
    let publish = buttons::publish(&world, world.process("checkout").unwrap()).unwrap();
    let mut playback = Playback::new(world);
    playback.apply_input(publish);
    playback.run_to_idle();
    assert_eq!((playback.mode(), playback.timeline().world().open_ops()), (Mode::Paused, 0));
    playback
}

#[test]
fn undo_returns_to_the_branch_and_moment_before_an_input() {
    let mut playback = published();
    playback.hop_back();
    playback.hop_back();
    let before = (playback.timeline().cursor(), playback.timeline().world().digest());
    playback.prepare_for_input();
    playback.apply_input(CRASH.at("us-east/n3"));
    assert_eq!(playback.timeline().branch(), BranchId(1));
    playback.undo();
    let timeline = playback.timeline();
    assert_eq!(timeline.branch(), BranchId(0));
    assert_eq!((timeline.cursor(), timeline.world().digest()), before);
}

#[test]
fn a_seek_pauses_and_a_recording_shows_nothing() {
    let mut playback = published();
    playback.seek(0);
    playback.play_by_clock();
    playback.seek(u64::MAX);
    assert_eq!(playback.mode(), Mode::Paused);
    playback.pass_screen_time(10_000.0);
    playback.fade_feedback();
    playback.start_recording();
    playback.apply_input(CRASH.at("us-east/n3"));
    assert!(!playback.feedback().is_active(false));
    assert!(playback.stop_recording().iter().any(|moment| moment.label() == "n3 crashes"));
}

#[test]
fn it_is_not_at_rest_before_the_console_wakes() {
    let mut playback = Playback::new(World::new(one_order()).unwrap());
    assert!(playback.is_at_rest());
    playback.wake_at = Some(playback.timeline().world().now() + Span::secs(2));
    assert!(!playback.is_at_rest());
}
