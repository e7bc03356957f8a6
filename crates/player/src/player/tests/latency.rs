//! The link between two regions: its latency can be seen, and it is cut, healed and named as one.

use windtunnel_engine::kernel::LinkSpec;
use windtunnel_engine::world::scenes;
use windtunnel_view::Entity;
use windtunnel_view::model::{LinkKind, LinkState};

use super::actions::{run, watch};
use super::*;

const TICK_MS: f64 = 10.0;

/// The copying of an order to the mirror, as it is shown.
struct SeenCopy {
    /// The screen time for which it is on the link, in milliseconds.
    crossing_ms: f64,
    /// The caption of its arrival.
    caption: String,
}

/// Publishes an order in `two-regions` with this latency, and plays it step by step.
fn copy_with(latency: Span) -> SeenCopy {
    let mut player = Player::new(World::new(scenes::two_regions()).unwrap());
    let spec = LinkSpec::latency(latency);
    let input = Input::Link { a: "eu-west".to_owned(), b: "us-east".to_owned(), spec };
    player.dispatch(PlayerCommand::ApplyInput(input));
    watch(&mut player);
    player.dispatch(PlayerCommand::Publish(player.world().process("checkout").unwrap()));
    finish_work(&mut player);
    let mut times = Vec::new();
    while player.runner.is_showing() {
        player.tick(TICK_MS);
        times.push(player.world().now());
    }
    let mut moments = player.playback.timeline.moments().all().iter();
    let copied = moments.find(|moment| moment.label() == "copied").unwrap();
    let arrives = copied.cursor.at;
    // Its first tenth overlaps the ack for the publisher, at which the picture waits.
    let leaves = arrives - Span(latency.0 / 10 * 9);
    let ticks = times.iter().filter(|at| (leaves..arrives).contains(*at)).count();
    let caption = copied.story.as_ref().unwrap().caption.text();
    SeenCopy { crossing_ms: ticks as f64 * TICK_MS / 0.9, caption }
}

#[test]
fn a_longer_latency_looks_longer_but_never_takes_much_over_two_seconds() {
    let crossings = [45, 250, 1_000, 3_000].map(|ms| copy_with(Span::millis(ms)).crossing_ms);
    assert!(crossings.is_sorted_by(|a, b| a + 200.0 < *b), "{crossings:?}");
    let [near, _, far, farthest] = crossings;
    assert!((450.0..650.0).contains(&near), "{crossings:?}");
    assert!((1_400.0..1_600.0).contains(&far), "{crossings:?}");
    assert!(farthest < 2_200.0, "{crossings:?}");
}

#[test]
fn the_caption_says_how_long_a_copy_took() {
    let near = copy_with(Span::millis(45)).caption;
    assert!(
        near.starts_with("ORDERS_MIRROR copies the order from ORDERS in us-east (message 1), 45"),
        "{near}"
    );
    assert_eq!(
        copy_with(Span::secs(1)).caption,
        "ORDERS_MIRROR copies the order from ORDERS in us-east (message 1), 1 s later."
    );
}

#[test]
fn the_time_of_a_copy_includes_its_wait_for_a_cut_link() {
    let mut player = Player::new(World::new(scenes::two_regions()).unwrap());
    run(&mut player, &["fault cut eu-west us-east", "nats pub -J orders.new 1"]);
    let captions = run(&mut player, &["fault heal all"]);
    let (copied, _) = captions.iter().find(|(text, _)| text.contains("copies the order")).unwrap();
    assert!(copied.contains(" s later"), "{copied}");
}

#[test]
fn captions_name_the_regions_only_when_their_whole_link_changes() {
    for (line, caption) in [
        ("fault block us-east eu-west", "Nothing gets from us-east to eu-west,"),
        ("fault black-hole us-east eu-west", "Nothing gets through between us-east and eu-west,"),
        ("link us-east eu-west --latency 1s", "The link between us-east and eu-west now takes 1 s"),
        ("fault partition us-east/n1,us-east/n2 eu-west/n1,eu-west/n2", "Four links are cut"),
        (
            "fault partition us-east/n1,us-east/n2 eu-west --silent",
            "Nothing gets through between us-east n1 and eu-west n1,",
        ),
        ("fault block us-east/n1 eu-west/n2", "Nothing gets from us-east n1 to eu-west n2,"),
    ] {
        let mut player = Player::new(World::new(scenes::two_regions()).unwrap());
        let captions = run(&mut player, &[line]);
        assert!(captions[0].0.starts_with(caption), "{line}: {captions:#?}");
    }
}

/// Selects the line between the regions, presses its only button, and returns the first caption.
fn press_on_link(player: &mut Player, label: &str) -> String {
    let entity = drawn_link(player).0;
    player.dispatch(PlayerCommand::Select(Some(entity)));
    let inspection = player.view_model().inspection.unwrap();
    assert_eq!(inspection.title, "eu-west – us-east");
    let labels: Vec<&str> = inspection.actions.iter().map(|action| action.label.as_str()).collect();
    assert_eq!(labels, [label]);
    player.dispatch(PlayerCommand::ApplyInput(inspection.actions[0].input.clone()));
    watch(player).remove(0).0
}

fn drawn_link(player: &mut Player) -> (Entity, LinkState) {
    let stage = player.view_model().stage;
    let lines: Vec<_> = stage.links.iter().filter(|line| line.kind == LinkKind::Leaf).collect();
    assert_eq!(lines.len(), 1);
    (lines[0].entity.clone(), lines[0].state)
}

#[test]
fn the_one_line_between_two_regions_is_cut_healed_and_counted_as_one() {
    let mut player = Player::new(World::new(scenes::two_regions()).unwrap());
    let caption = press_on_link(&mut player, "Cut");
    assert_eq!(caption, "The link between eu-west and us-east is cut.");
    assert_eq!(drawn_link(&mut player).1, LinkState::Cut);
    assert_eq!(player.view_model().faults.active.len(), 1);

    let caption = press_on_link(&mut player, "Heal");
    assert_eq!(caption, "The link between eu-west and us-east works again.");
    assert_eq!(drawn_link(&mut player).1, LinkState::Ok);
    assert_eq!(player.view_model().faults.active, []);
}
