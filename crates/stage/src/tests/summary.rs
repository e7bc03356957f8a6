//! The summary tells a screen reader what the picture shows. In a figure, nothing else does.

use super::*;

#[test]
fn the_summary_has_the_position_of_each_consumer() {
    let mut scene = Scene::from_file("figures/streams-bookmarks.md");
    scene.run("app set packer running no");
    let stopped_at = scene.stream_row("ORDERS").last_seq;
    scene.wait(10);
    scene.run("app set shop running no");
    scene.wait(5);
    let last = scene.stream_row("ORDERS").last_seq;
    assert!(last > stopped_at);
    let summary = scene.stage().summary;
    assert_contains(
        &summary,
        &format!("billing has reached number {last} and packing has reached"),
    );
    assert_contains(&summary, "packer (switched off)");
    assert!(!summary.contains(&format!("packing has reached number {last}")), "{summary}");
}

#[test]
fn the_summary_has_the_lag_of_a_mirror() {
    let mut scene = Scene::from_file("figures/mirror-lag.md");
    let has_lag = |_| {
        scene.world.run_until(scene.world.now() + Span::millis(50));
        let summary = scene.stage().summary;
        summary.contains("Copies: mirror ") && summary.contains(" behind")
    };
    assert!((0..100).any(has_lag));
}

#[test]
fn the_summary_has_the_keys_of_a_bucket() {
    let mut scene = Scene::playground("key-value");
    let bucket = scene.stage().stream_rows[0].stream_name().trim_start_matches("KV_").to_owned();
    scene.run(&format!("nats kv put {bucket} colour teal"));
    assert_contains(&scene.stage().summary, "colour: teal");
}
