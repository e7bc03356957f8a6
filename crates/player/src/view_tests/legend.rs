//! The legend explains what is on the stage.

use windtunnel_model::Sign;

use super::*;

#[test]
fn the_legend_explains_what_is_on_the_stage() {
    let mut player = open_playground("replicas");
    let legend = player.stage().legend.clone();
    for sign in [Sign::Leader, Sign::MetaLeader] {
        assert!(legend.signs.contains(&sign), "{sign:?}");
    }
    assert!(!legend.signs.contains(&Sign::Dead) && !legend.signs.contains(&Sign::Marker));
    player.apply(CRASH.at("us-east/n1"));
    assert!(player.stage().legend.signs.contains(&Sign::Dead));

    let mut store = open_world("object-store");
    let legend = store.stage().legend.clone();
    assert!(legend.signs.contains(&Sign::Orphan), "{legend:?}");
    assert!(legend.subjects.is_empty(), "chunks have the colour of their store");
}

#[test]
fn a_colour_is_named_after_its_subjects() {
    let mut player = open_still("work-queue");
    for _ in 0..40 {
        player.play_out(PlayerCommand::HopForward);
    }
    let stage = player.stage();
    let cells = stage.stream_rows.iter().flat_map(|row| row.message_cells());
    for cell in cells {
        let Some(topic) = cell.topic.as_deref() else { continue };
        let found = stage.legend.subjects.iter().find(|(tone, _)| *tone == cell.tone);
        let (_, subjects) = found.unwrap();
        assert!(subjects.contains(topic) || subjects.ends_with('…'), "{subjects}");
    }
    assert!(!stage.legend.subjects.is_empty());
}
