//! The timeline of a figure: its track, its steps, and presses in the past.

use windtunnel_model::traffic_class::Class;

use super::tokens::{as_figure, pictures};
use super::*;

fn figure(name: &str) -> Player {
    let mut player = as_figure(open_figure(name), 640.0);
    player.view_model();
    player
}

/// Executes a command to its end, and returns the picture.
fn after(player: &mut Player, command: PlayerCommand) -> ViewModel {
    player.dispatch(command);
    while player.runner().is_working() {
        player.tick(0.0);
    }
    player.view_model()
}

/// Returns the pictures of the steps from the cursor to the end.
fn steps_forward(player: &mut Player) -> Vec<ViewModel> {
    let mut all = vec![after(player, PlayerCommand::StepForward)];
    while all.last().unwrap().playback.can_forward {
        assert!(all.len() < 60, "the steps do not end");
        all.push(after(player, PlayerCommand::StepForward));
    }
    all
}

fn labels(model: &ViewModel) -> Vec<&str> {
    model.playback.events.iter().filter_map(|it| Some(it.label.as_ref()?.text.as_str())).collect()
}

fn has_packet(model: &ViewModel, class: Class) -> bool {
    model.motion.packets.iter().any(|packet| packet.class == class)
}

#[test]
fn it_is_quiet_until_something_has_happened() {
    let mut player = figure("streams-store");
    assert!(!player.view_model().playback.has_past());
    press(&mut player, "Publish an order", &[]);
    pictures(&mut player, 4);
    let bar = player.view_model().playback;
    assert!(bar.has_past() && bar.can_back && !bar.can_forward);
}

#[test]
fn the_votes_of_an_election_are_steps_in_both_directions() {
    let mut player = figure("replicas-election");
    press(&mut player, "Kill the leader", &[]);
    player.dispatch(PlayerCommand::Pause);
    let forward = steps_forward(&mut player);
    let tags = forward.iter().flat_map(|it| &it.motion.packets).flat_map(|it| &it.tag);
    let tags: Vec<&str> = tags.map(|tag| tag.label.text.as_str()).collect();
    assert!(tags.contains(&"vote for me?") && tags.contains(&"vote: yes"), "{tags:?}");
    assert!(forward.last().unwrap().caption.text().contains("has a leader again"));
    for expected in forward.iter().rev().skip(1) {
        let model = after(&mut player, PlayerCommand::StepBack);
        assert_eq!(model.playback.now, expected.playback.now);
        assert_eq!(model.caption, expected.caption);
        assert!(model.playback.step.is_some(), "a screen reader is told nothing");
    }
}

#[test]
fn a_drag_moves_a_message_along_its_arrow_and_leaves_the_track_alone() {
    let mut player = figure("streams-store");
    press(&mut player, "Publish an order", &[]);
    let end = pictures(&mut player, 4).pop().unwrap();
    let mut progress = Vec::new();
    for step in 0..=40 {
        let model = after(&mut player, PlayerCommand::SeekFraction(f64::from(step) / 40.0));
        assert_eq!(labels(&model), labels(&end));
        let publishes = model.motion.packets.iter().filter(|it| it.class == Class::Publish);
        progress.extend(publishes.map(|it| it.progress));
    }
    assert!(progress.len() > 5 && progress.is_sorted(), "{progress:?}");
    assert_eq!(player.view_model().playback.now, end.playback.now);
}

#[test]
fn steady_traffic_has_its_last_minute_and_a_cursor_in_its_chart() {
    let mut player = figure("retention-backlog");
    player.dispatch(PlayerCommand::Play);
    let end = pictures(&mut player, 90).pop().unwrap();
    assert_eq!(end.chart.unwrap().cursor, None);
    let model = after(&mut player, PlayerCommand::SeekFraction(0.0));
    assert_eq!(end.playback.now.since(model.playback.now), Span::secs(60));
    assert!(!model.playback.can_back);
    let chart = after(&mut player, PlayerCommand::SeekFraction(0.5)).chart.unwrap();
    assert!((0.48..0.52).contains(&chart.place(chart.cursor.unwrap())));
}

#[test]
fn play_shows_a_finished_press_again() {
    let mut player = figure("streams-store");
    press(&mut player, "Publish an order", &[]);
    let end = pictures(&mut player, 4).pop().unwrap();
    player.dispatch(PlayerCommand::Toggle);
    let again = pictures(&mut player, 4);
    assert!(has_packet(&again[0], Class::Ack));
    assert_eq!(again.last().unwrap().stage.stream_rows, end.stage.stream_rows);
}

#[test]
fn a_press_of_several_commands_is_completed_from_any_moment() {
    let finish = |then: &dyn Fn(&mut Player)| {
        let mut player = figure("objects-digest");
        press(&mut player, "Delete a chunk", &[]);
        pictures(&mut player, 8);
        let past = after(&mut player, PlayerCommand::SeekFraction(0.3));
        assert!(past.controls.unwrap().is_running, "the press was under way then");
        then(&mut player);
        pictures(&mut player, 8);
        let shop = player.world().client(player.world().process("shop").unwrap()).unwrap();
        shop.ops().count()
    };
    let played_on = finish(&|player| player.dispatch(PlayerCommand::Play));
    let forked = finish(&|player| player.enter("fault slow-disk n1 1ms"));
    assert_eq!(played_on, forked);
}

#[test]
fn a_press_in_the_middle_of_an_earlier_one_follows_that_one() {
    let mut player = figure("key-value-history");
    press(&mut player, "Raise the mug price", &[]);
    pictures(&mut player, 4);
    let past = after(&mut player, PlayerCommand::SeekFraction(0.3)).controls.unwrap();
    assert!(past.is_running && past.busy.is_empty());
    press(&mut player, "Raise the teapot price", &[]);
    pictures(&mut player, 8);
    let store = store_of(player.world(), US, "KV_prices");
    assert_eq!([4, 5].map(|seq| store.get(seq).unwrap().payload.clone()), ["13", "31"]);
}

#[test]
fn a_press_in_the_past_goes_on_from_there() {
    let mut player = figure("streams-store");
    press(&mut player, "Publish an order", &[]);
    pictures(&mut player, 4);
    after(&mut player, PlayerCommand::SeekFraction(0.0));
    press(&mut player, "Publish a payment", &[]);
    let model = pictures(&mut player, 4).pop().unwrap();
    assert!(model.caption.text().contains("#3, on orders.paid"), "{}", model.caption.text());
}

#[test]
fn the_first_steps_of_a_press_do_not_have_the_caption_of_the_press_before() {
    let mut player = figures::figure("objects-digest");
    press(&mut player, "Download the video", &[]);
    player.watch();
    let (of_download, end) = (player.caption(), player.world().position());
    press(&mut player, "Delete a chunk", &[]);
    player.watch();
    for position in end + 1..player.world().position() {
        player.complete(PlayerCommand::SeekPosition(position));
        assert_ne!(player.caption(), of_download, "at {position}");
    }
}
