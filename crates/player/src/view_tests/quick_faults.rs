//! The faults that the menu offers first.

use windtunnel_engine::world::{World, scenes};
use windtunnel_view::actions::quick_faults::quick_faults;

use crate::Player;

#[test]
fn every_scene_has_quick_faults_that_are_possible() {
    for scene in scenes::ALL {
        let mut player = Player::new(World::new((scene.topology)()).unwrap());
        let quick = quick_faults(&player.view_model().stage);
        assert!(!quick.is_empty(), "{}", scene.name);
        for action in quick {
            assert_eq!(player.world().check(&action.input), Ok(()), "{}", action.label);
        }
    }
}
