//! The link between two regions: its latency can be seen, and it is cut, healed and named as one.

use windtunnel_engine::kernel::LinkSpec;
use windtunnel_model::{LinkLineKind, LinkState};

use super::*;

const TICK_MS: f64 = 10.0;

/// Publishes an order in `two-regions` with this latency. Returns the screen time for which its copy is on
/// the link, in milliseconds.
fn crossing_ms(latency: Span) -> f64 {
    let mut player = open_world("two-regions");
    let spec = LinkSpec::latency(latency);
    let input = Input::Link { a: "eu-west".to_owned(), b: "us-east".to_owned(), spec };
    player.apply(input);
    player.watch();
    player.publish("checkout");
    player.finish_work();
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
    ticks as f64 * TICK_MS / 0.9
}

#[test]
fn a_longer_latency_looks_longer_but_never_takes_much_over_two_seconds() {
    let crossings = [45, 250, 1_000, 3_000].map(|ms| crossing_ms(Span::millis(ms)));
    assert!(crossings.is_sorted_by(|a, b| a + 200.0 < *b), "{crossings:?}");
    let [near, _, far, farthest] = crossings;
    assert!((450.0..650.0).contains(&near), "{crossings:?}");
    assert!((1_400.0..1_600.0).contains(&far), "{crossings:?}");
    assert!(farthest < 2_200.0, "{crossings:?}");
}

/// Selects the line between the regions, presses its only button, and returns the first caption.
fn press_on_link(player: &mut Player, label: &str) -> String {
    let entity = drawn_link(player).0;
    player.click(entity);
    let inspection = player.view_model().inspection.unwrap();
    assert_eq!(inspection.title, "eu-west – us-east");
    let labels: Vec<&str> = inspection.actions.iter().map(|action| action.label.as_str()).collect();
    assert_eq!(labels, [label]);
    player.apply(inspection.actions[0].input.clone());
    player.watch().remove(0).0
}

fn drawn_link(player: &mut Player) -> (Entity, LinkState) {
    let stage = player.stage();
    let lines: Vec<_> = stage.links.iter().filter(|line| line.kind == LinkLineKind::Leaf).collect();
    assert_eq!(lines.len(), 1);
    (lines[0].entity.clone(), lines[0].state)
}

#[test]
fn the_one_line_between_two_regions_is_cut_healed_and_counted_as_one() {
    let mut player = open_playground("mirror");
    let caption = press_on_link(&mut player, "Cut");
    assert_eq!(caption, "The link between eu-west and us-east is cut.");
    assert_eq!(drawn_link(&mut player).1, LinkState::Cut);
    assert_eq!(player.view_model().faults.active.len(), 1);

    let caption = press_on_link(&mut player, "Heal");
    assert_eq!(caption, "The link between eu-west and us-east is restored.");
    assert_eq!(drawn_link(&mut player).1, LinkState::Ok);
    assert_eq!(player.view_model().faults.active, []);
}
