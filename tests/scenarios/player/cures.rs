//! The stage draws what leads to harm and what prevents it, and the looks that a file gives to things.

use windtunnel_lesson::Motif;
use windtunnel_model::{CellKind, ChipLook, Icon, IdState, TimerKind, Tone};

use super::tokens::{as_figure, pictures};
use super::*;

fn figure(name: &str) -> Player {
    as_figure(open_figure(name), 640.0)
}

#[test]
fn a_publisher_holds_its_message_until_the_stream_recognises_the_retry() {
    let mut player = figure("streams-retry");
    press(&mut player, "Message IDs", &[]);
    pictures(&mut player, 5);
    press(&mut player, "Lose an ack", &[]);
    let all = pictures(&mut player, 14);
    let rings = all.iter().flat_map(|it| &it.motion.countdowns);
    let mut rings = rings.filter(|it| it.kind == TimerKind::LateAck);
    assert!(
        rings
            .any(|it| it.filled < 0.3 && it.label.as_ref().unwrap().text.starts_with("retries in"))
    );
    for model in &all {
        let shop = &model.stage.apps[0];
        assert_eq!(shop.held.is_some(), shop.timer.is_some());
    }
    let mut marks = all.iter().flat_map(|it| &it.stage.apps[0].mark);
    assert!(marks.any(|it| it.label.text == "ack lost"));
    let ids = || all.iter().flat_map(|it| &it.stage.stream_rows[0].ids);
    assert!(ids().any(|it| it.state == IdState::Recognised));
    assert!(ids().all(|it| it.state != IdState::Forgotten));
}

#[test]
fn an_id_is_forgotten_when_its_window_has_passed() {
    let mut player = figure("streams-window");
    player.run_ok("nats stream edit ORDERS --dupe-window 3s -f");
    player.dispatch(PlayerCommand::Play);
    let model = pictures(&mut player, 10).pop().unwrap();
    let states: Vec<IdState> = model.stage.stream_rows[0].ids.iter().map(|it| it.state).collect();
    let remembered = states.iter().filter(|it| **it == IdState::Remembered).count();
    assert_eq!((states[0], remembered), (IdState::Forgotten, 3), "{states:?}");
}

#[test]
fn only_an_in_progress_signal_refills_a_ring() {
    let mut player = figure("work-queue-ack-wait");
    player.dispatch(PlayerCommand::Play);
    let has_refilled = |all: Vec<ViewModel>| {
        all.iter().flat_map(|it| &it.motion.countdowns).any(|it| it.kind == TimerKind::Refilled)
    };
    assert!(!has_refilled(pictures(&mut player, 8)));
    press(&mut player, "In-progress signals", &[]);
    assert!(has_refilled(pictures(&mut player, 8)));
}

#[test]
fn a_partition_unfolds_its_region_once() {
    let mut player = open_playground("key-value");
    let is_folded = |player: &mut Player| player.stage().clusters[0].fold.folded;
    assert!(is_folded(&mut player));
    player.run(&["fault cut us-east/n3 us-east/n1", "fault cut us-east/n3 us-east/n2"]);
    assert!(!is_folded(&mut player));
    assert_contains(&player.stage().clusters[0].a11y, "n3 cut off");
    player.dispatch(PlayerCommand::Fold(ClusterId(0)));
    player.wait(2);
    assert!(is_folded(&mut player));
}

#[test]
fn a_missing_chunk_is_a_hole_in_the_stream_and_in_the_reader_s_picture() {
    let mut player = figure("objects-digest");
    for label in ["Delete a chunk", "Download the video"] {
        press(&mut player, label, &[]);
        pictures(&mut player, 8);
    }
    let stage = player.stage();
    let chunks = &stage.stream_rows[0].cells[..3];
    assert_eq!(
        Vec::from_iter(chunks.iter().map(|it| it.kind == CellKind::Hole)),
        [false, true, false]
    );
    let shop = stage.apps.iter().find(|app| app.name.text == "shop").unwrap();
    assert_eq!(shop.icon, Icon::Motif(Motif::Shop));
    let [left, hole, right] = &shop.chips[..] else { panic!("{:?}", shop.chips) };
    assert_eq!((hole.look, hole.tone), (ChipLook::Dashed, Tone::Fault));
    assert!(left.face.unwrap().centre.distance(right.face.unwrap().centre) < 0.01);
}

#[test]
fn a_colour_that_the_file_gives_is_not_handed_out() {
    let cells = figure("streams-store").stream_row("ORDERS").cells;
    let looks = cells.iter().map(|it| (it.face.unwrap().motif, it.tone));
    assert_eq!(Vec::from_iter(looks), [(Motif::Mug, Tone::Tint(0)), (Motif::Card, Tone::Tint(1))]);
}
