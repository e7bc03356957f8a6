//! The cards of buckets, before and after changes.

use windtunnel_console::CommandState;
use windtunnel_model::{CellKind, Label};

use super::*;
use crate::parts::countdowns::countdowns;

#[test]
fn a_key_with_a_ttl_has_a_countdown_and_a_purge_leaves_a_tombstone() {
    let mut scene = Scene::named("config-bucket");
    assert_eq!(scene.enter("nats kv purge config db.host -f"), CommandState::Done);
    assert_eq!(scene.stream_row("KV_config").cells.last().unwrap().kind, CellKind::Tombstone);
    scene.enter("nats pub -J '$KV.config.lease' mine -H Nats-TTL:8s");
    let timers = countdowns(scene.world.now(), &scene.stage(), true);
    let [running] = timers.as_slice() else { panic!("{timers:?}") };
    assert!(running.filled > 0.8, "{running:?}");
    assert_eq!(running.label.as_ref().unwrap().text, "8 s");
}

#[test]
fn an_update_that_lost_is_marked_until_the_key_changes() {
    let mut scene = Scene::playground("key-value");
    let marks = |row: &StreamRow| -> Vec<_> {
        row.card.as_ref().unwrap().rows.iter().filter_map(|key| key.lost).collect()
    };
    scene.enter("web> nats kv update config db.port stale 1");
    let row = scene.stream_row("KV_config");
    let [at] = marks(&row)[..] else { panic!("{row:?}") };
    assert!(row.cells.iter().all(|cell| !cell.rect.grow(4.0).contains(&Rect::around(at, 0.0))));
    assert_contains(&row.a11y, "web rejected");
    scene.run("web> nats kv update config db.port fresh 2");
    assert_eq!(marks(&scene.stream_row("KV_config")), []);
}

#[test]
fn a_key_keeps_its_row_when_others_come() {
    let mut scene = Scene::playground("key-value");
    let row_of = |scene: &mut Scene, key: &str| {
        let stage = scene.stage();
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        let name = rows.iter().map(|row| &row.words[0]).find(|name| name.text == key).unwrap();
        (name.at.x, name.at.y.round(), (name.at.y - stage.stream_rows[0].rect.y).round())
    };
    let before = row_of(&mut scene, "db.port");
    scene.run("web> nats kv put config a.first.by.name x");
    assert_eq!(row_of(&mut scene, "db.port"), before);
    // Then the rows get lower, and at last those keys that changed longest ago give up their rows.
    let mut all = ["db.host", "db.port", "debug", "a.first.by.name"].map(String::from).to_vec();
    for n in 0..30 {
        all.push(format!("many.{n:02}"));
        scene.run(&format!("web> nats kv put config many.{n:02} x"));
        let stage = scene.stage();
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        let names: Vec<&Label> = rows.iter().map(|row| &row.words[0]).collect();
        let order = names.iter().map(|name| all.iter().position(|it| *it == name.text));
        assert!(order.is_sorted(), "{names:?}");
        assert_eq!(names.last().map(|name| &name.text), all.last());
        assert!(names.iter().all(|name| name.at.x == before.0), "{n}: there is one column");
        assert!(n > 7 || names.len() == all.len(), "{n}: twelve keys all have a row");
    }
    let stage = scene.stage();
    let card = stage.stream_rows[0].card.clone().unwrap();
    let more = card.more.unwrap().text;
    assert_eq!(more, format!("+{} more keys", 34 - card.rows.len()));
}

/// Returns the consumers that are drawn below a bucket or store.
fn watchers(scene: &mut Scene) -> Vec<Entity> {
    let stage = scene.stage();
    let consumers = stage.stream_rows.iter().flat_map(|row| &row.consumers);
    consumers.map(|mark| mark.entity.clone()).collect()
}

#[test]
fn a_client_that_has_read_a_key_is_not_shown_as_a_watcher() {
    let mut scene = Scene::playground("key-value");
    let before = watchers(&mut scene);
    scene.run("web> nats kv history config db.host");
    assert_eq!(watchers(&mut scene), before);
}
