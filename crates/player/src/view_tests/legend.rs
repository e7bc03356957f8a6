//! The legend explains what is on the stage.

use windtunnel_engine::world::World;
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::scenes::{object_store, work_queue};
use windtunnel_view::model::Sign;

use crate::{Player, PlayerCommand};

#[test]
fn the_legend_explains_what_is_on_the_stage() {
    let mut player = Player::for_scene("one-order").unwrap();
    let legend = player.view_model().stage.legend.clone();
    for sign in [Sign::Leader, Sign::MetaLeader] {
        assert!(legend.signs.contains(&sign), "{sign:?}");
    }
    assert!(!legend.signs.contains(&Sign::Dead) && !legend.signs.contains(&Sign::Marker));
    let process = "us-east/n1".to_owned();
    player.dispatch(PlayerCommand::ApplyInput(CRASH.at(process)));
    assert!(player.view_model().stage.legend.signs.contains(&Sign::Dead));

    let mut store = Player::new(World::new(object_store()).unwrap());
    let legend = store.view_model().stage.legend.clone();
    assert!(legend.signs.contains(&Sign::Orphan), "{legend:?}");
    assert!(legend.subjects.is_empty(), "chunks have the colour of their store");
}

#[test]
fn a_colour_is_named_after_its_subjects() {
    let mut player = Player::new(World::new(work_queue()).unwrap());
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    for _ in 0..40 {
        player.dispatch(PlayerCommand::HopForward);
        while player.is_active() {
            player.tick(16.0);
        }
    }
    let stage = player.view_model().stage;
    let cells = stage.stream_rows.iter().flat_map(|stream_row| stream_row.message_cells());
    for cell in cells {
        let Some(topic) = cell.topic.as_deref() else { continue };
        let found = stage.legend.subjects.iter().find(|(tone, _)| *tone == cell.tone);
        let (_, subjects) = found.unwrap();
        assert!(subjects.contains(topic) || subjects.ends_with('…'), "{subjects}");
    }
    assert!(!stage.legend.subjects.is_empty());
}
