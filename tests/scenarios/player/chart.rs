//! The chart of a playground shows the same values however a moment is reached.

use windtunnel_model::ChartView;
use windtunnel_shapes as shapes;

use super::*;

fn chart(player: &mut Player) -> Arc<ChartView> {
    player.view_model().chart.unwrap()
}

fn marks(player: &mut Player) -> Vec<String> {
    chart(player).marks.iter().map(|mark| mark.text.clone()).collect()
}

/// Returns the backlog's playground just after its packer was slowed down.
fn slowed_down() -> Player {
    let mut player = open_figure("retention-backlog");
    player.wait(3);
    press(&mut player, "Packing time", &[("time", "2s")]);
    player
}

/// Opens a playground with a stream, a publisher, and these blocks.
fn open_with(blocks: &str) -> Player {
    open_lesson(&parse_lesson(&format!(
        "---\ntitle: T\nsummary: S\ntopology:\n  east: n1\napps:\n  \
         shop: east publisher subject=order every=1s\nsetup:\n  \
         nats stream add ORDERS --subjects order --defaults\n---\n{blocks}"
    )))
}

#[test]
fn the_clock_a_skip_and_a_reload_give_the_values_that_the_world_had() {
    let mut watched = slowed_down();
    let mut world = watched.world().clone();
    watched.watch_seconds(12);
    watched.dispatch(PlayerCommand::Pause);
    let view = chart(&mut watched);
    let mut skipped = slowed_down();
    skipped.wait(12);
    assert_eq!(chart(&mut skipped), view);
    let reloaded = chart(&mut watched.reloaded());
    assert!(view.samples.starts_with(&reloaded.samples) && reloaded.value == view.value);

    let mut compared = Vec::new();
    for (index, sample) in (0..).zip(&view.samples) {
        let at = view.first_at + ChartView::INTERVAL * index;
        if at > world.now() {
            world.run_until(at - Span::nanos(1));
            assert_eq!(*sample, view.chart.value(&world), "{at:?}");
            compared.extend(*sample);
        }
    }
    assert!(compared.len() == 48 && compared.last() > compared.first(), "{compared:?}");
}

#[test]
fn going_back_shows_the_chart_of_that_moment_and_a_new_branch_has_its_own() {
    let mut player = slowed_down();
    player.wait(5);
    let earlier = chart(&mut player);
    let then = player.world().now();
    press(&mut player, "Packing time", &[("time", "5s")]);
    player.wait(70);
    assert!(marks(&mut player).is_empty(), "they are older than a minute");
    assert_eq!(chart(&mut player).samples.len(), 241);

    player.complete(PlayerCommand::SeekTime(then - Span::secs(1)));
    assert!(earlier.samples.starts_with(&chart(&mut player).samples));
    assert_eq!(marks(&mut player), ["2 s"]);
    press(&mut player, "Packing time", &[("time", "200ms")]);
    player.wait(50);
    assert_eq!(marks(&mut player), ["2 s", "200 ms"]);
    let view = chart(&mut player);
    assert!(view.samples.iter().flatten().all(|waiting| *waiting < 6), "{:?}", view.samples);
}

#[test]
fn marks_name_their_control_and_a_refused_change_has_none() {
    let mut player = open_with(
        "```chart\nlabel: Published\nvalue: results published\n```\n```controls\n\
         slider max: Limit, 5 10\nvalue: stream ORDERS max-messages\n\
         do: nats stream edit ORDERS --max-msgs {max}\n\
         slider copies: Replicas, 1 3\nvalue: stream ORDERS num-replicas\n\
         do: nats stream edit ORDERS --replicas {copies}\n```\n",
    );
    press(&mut player, "Limit", &[("max", "10")]);
    player.wait(3);
    press(&mut player, "Replicas", &[("copies", "3")]);
    player.wait(3);
    assert!(controls_view(&mut player).refusal.is_some());
    assert_eq!(marks(&mut player), ["Limit: 10"]);
    assert_eq!(chart(&mut player).value, Some(player.world().results().count(Count::Published)));
}

#[test]
fn a_duration_has_its_unit_and_a_missing_thing_leaves_a_gap() {
    let mut player = open_with(
        "```chart\nlabel: Window\nvalue: stream ORDERS duplicate-window\n```\n```controls\n\
         button: Delete\ndo: nats stream rm ORDERS\n```\n",
    );
    player.wait(1);
    assert_eq!(chart(&mut player).value_text(), "2 min");
    press(&mut player, "Delete", &[]);
    player.wait(3);
    let view = chart(&mut player);
    assert_eq!((view.value_text().as_str(), view.samples.last()), ("none", Some(&None)));
}

#[test]
fn of_two_close_marks_at_the_right_edge_only_the_later_has_a_label() {
    let mut player = open_figure("retention-backlog");
    // By then, the line has reached that edge.
    player.wait(30);
    press(&mut player, "Packing time", &[("time", "2s")]);
    player.wait(1);
    press(&mut player, "Packing time", &[("time", "3s")]);
    let drawn = shapes::chart(&chart(&mut player)).pop().unwrap().children;
    let texts: Vec<&str> = drawn.iter().map(|shape| shape.text.as_str()).collect();
    assert_eq!(texts, ["", "3 s", ""]);
}
