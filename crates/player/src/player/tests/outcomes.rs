//! After a fault, the last caption says what came of it.

use windtunnel_engine::world::scenes::whole_picture;

use super::actions::{player, run, watch_seconds};
use super::*;

#[test]
fn only_an_overwritten_update_is_called_lost() {
    for safe in [true, false] {
        let mut player = player();
        run(&mut player, &["nats kv add stock"]);
        for name in ["counter-1", "counter-2"] {
            player.dispatch(PlayerCommand::AddApp("counter"));
            player.enter(&format!("app set {name} safe {safe}"));
        }
        player.enter("app set counter-2 think 900ms");
        let captions = watch_seconds(&mut player, 30);
        let is_lost = captions.iter().any(|(text, _)| text.contains("That update is lost"));
        assert_eq!(is_lost, !safe, "{captions:#?}");
    }
}

#[test]
fn a_fault_that_takes_long_is_shown_at_once_with_progress_and_can_be_stopped() {
    let mut world = World::new(whole_picture()).unwrap();
    failover::type_lines(&mut world, &["app add publisher busy", "app set busy every 50ms"]);
    let mut player = Player::new(world);
    player.enter("fault dark ap-south");
    assert!(player.view_model().caption.text().contains("ap-south"));
    // Progress appears after 200 ms of waiting, which takes two ticks of the greatest length.
    player.tick(MAX_TICK_MS);
    player.tick(MAX_TICK_MS);
    assert!(player.view_model().playback.busy.is_some());
    player.dispatch(PlayerCommand::Cancel);
    let model = player.view_model();
    assert!(model.playback.at_head && model.playback.busy.is_none() && !player.runner.is_showing());
    assert!(!model.faults.active.is_empty());
}
