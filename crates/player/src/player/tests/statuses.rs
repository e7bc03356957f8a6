//! The limits of statuses and results. Their sentences are in `tests/transcripts/sessions/statuses.txt`.

use windtunnel_engine::world::results::{Count, DETAILED_MESSAGES, Measure};
use windtunnel_engine::world::{ClusterId, World, scenes};
use windtunnel_view::Entity;
use windtunnel_view::panels::status::status_lines;

use super::failover::{pass, type_lines};

const MIRROR: &str = r#"cli-eu-west> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults"#;

fn world_after(lines: &[&str]) -> World {
    let mut world = World::new(scenes::one_order()).unwrap();
    type_lines(&mut world, lines);
    pass(&mut world, 2);
    world
}

fn two_regions() -> World {
    let mut world = world_after(&["region add eu-west --link leaf --to us-east -f"]);
    pass(&mut world, 20);
    world
}

#[test]
fn older_messages_are_only_counted() {
    let total = DETAILED_MESSAGES + 5;
    let world = world_after(&[
        "stream add S --subjects s --defaults",
        "consumer add S c --pull --defaults",
        &format!("pub s x --count {total}"),
    ]);
    let stream = Entity::Stream { cluster: ClusterId(0), name: "S".into() };
    let status = format!("{:?}", status_lines(&world, &stream, None));
    assert!(status.contains("1,005 messages (5 too old to check, 1,000 waiting)."), "{status}");
}

#[test]
fn the_highest_lag_is_what_a_promotion_leaves_behind() {
    let mut world = two_regions();
    type_lines(&mut world, &[MIRROR]);
    pass(&mut world, 3);
    type_lines(
        &mut world,
        &["fault cut us-east eu-west", "pub -J orders.a x --count 3", "fault dark us-east"],
    );
    type_lines(
        &mut world,
        &["cli-eu-west> nats stream edit COPY --no-mirror --subjects orders.> -f"],
    );
    pass(&mut world, 3);
    let results = world.results();
    assert_eq!((results.count(Count::LeftBehind), results.peak(Measure::TrueLag)), (3, Some(3.0)));
}
