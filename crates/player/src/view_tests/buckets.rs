//! Buckets and stores, read from the streams of the scenes before and after changes.

use std::sync::Arc;

use windtunnel_engine::client::{Call, Draft};
use windtunnel_engine::world::bucket::{Bucket, BucketKind, ObjectStore, Revision, SubjectKind};
use windtunnel_engine::world::scenes::{config_bucket, object_store};
use windtunnel_engine::world::{ClusterId, Input, Topology, World};
use windtunnel_view::Entity;
use windtunnel_view::base::names::Names;
use windtunnel_view::model::{CellKind, Label, LayoutHints, Rect, Stage};
use windtunnel_view::query::bucket::{Loss, word};

use crate::{Player, PlayerCommand};

fn player(topology: Topology) -> Player {
    let mut player = Player::new(World::new(topology).unwrap());
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

/// Publishes a message and runs until nothing is open.
fn publish(player: &mut Player, subject: &str, headers: &[(&str, &str)], text: &str) {
    let message = Draft {
        subject: subject.to_owned(),
        headers: headers.iter().map(|(n, v)| ((*n).to_owned(), (*v).to_owned())).collect(),
        text: text.to_owned(),
        ..Draft::default()
    };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    player.dispatch(PlayerCommand::ApplyInput(Input::Call { client: "admin".to_owned(), call }));
    player.dispatch(PlayerCommand::RunToIdle);
    while player.is_active() {
        player.tick(16.0);
    }
}

fn bucket(player: &Player) -> Bucket {
    Bucket::from_stream(
        player.world().stream(ClusterId(0), "KV_config").unwrap().best().unwrap().stream,
    )
}

/// Returns the words on the cells of a stream, each with the kind of its cell.
fn cell_kinds(stage: &Stage, stream: &str) -> Vec<(String, CellKind)> {
    let stream_row =
        stage.stream_rows.iter().find(|stream_row| stream_row.stream_name() == stream).unwrap();
    let words =
        stream_row.cells.iter().flat_map(|cell| cell.content.iter().map(|it| (it, cell.kind)));
    words.map(|(label, kind)| (label.text.clone(), kind)).collect()
}

#[test]
fn a_bucket_is_its_keys_with_the_revisions_that_are_there() {
    let mut player = player(config_bucket());
    let numbers = |player: &Player, key: &str| -> Vec<u64> {
        bucket(player).key(key).unwrap().revisions.iter().map(Revision::number).collect()
    };
    let names: Vec<String> = bucket(&player).keys.into_iter().map(|key| key.name).collect();
    assert_eq!(names, ["db.host", "db.port", "log.level"]);
    assert_eq!(numbers(&player, "db.host"), [1, 3]);
    publish(&mut player, "$KV.config.db.host", &[("KV-Operation", "DEL")], "");
    let host = bucket(&player).key("db.host").cloned().unwrap();
    assert!(!host.is_live() && host.revisions.len() == 3, "the history stays: {host:?}");
    assert_eq!(bucket(&player).live(), 2);
    let purge = [("KV-Operation", "PURGE"), ("Nats-Rollup", "sub")];
    publish(&mut player, "$KV.config.db.host", &purge, "");
    assert_eq!(numbers(&player, "db.host"), [6], "a purge leaves its marker only");
    let kinds = cell_kinds(&player.view_model().stage, "KV_config");
    assert!(kinds.contains(&("PURGE".to_owned(), CellKind::Tombstone)), "{kinds:?}");
}

#[test]
fn what_runs_out_is_marked_with_its_reason() {
    let mut player = player(config_bucket());
    publish(&mut player, "$KV.config.lease", &[("Nats-TTL", "8s")], "mine");
    let model = player.view_model();
    let [running] = model.motion.countdowns.as_slice() else { panic!("{:?}", model.motion) };
    assert!(running.filled > 0.8, "{running:?}");
    assert_eq!(running.label.as_ref().unwrap().text, "8 s");
    let marker = [("Nats-Marker-Reason", "MaxAge"), ("Nats-Rollup", "sub")];
    publish(&mut player, "$KV.config.lease", &marker, "");
    let lease = bucket(&player).key("lease").cloned().unwrap();
    assert_eq!(word(lease.last().unwrap()), Some("TTL"));
}

#[test]
fn an_update_that_lost_is_marked_until_the_key_changes() {
    let mut player = player(config_bucket());
    let expected = "Nats-Expected-Last-Subject-Sequence";
    publish(&mut player, "$KV.config.db.host", &[(expected, "1")], "stale");
    let name: Arc<str> = "KV_config".into();
    let losses = |player: &Player| Loss::all(Names::new(player.world()), &name, &bucket(player));
    let [(key, loss)] = &losses(&player)[..] else { panic!("{:?}", losses(&player)) };
    assert_eq!((key.as_str(), loss.expected, loss.found), ("db.host", 1, Some(3)));
    assert_eq!(player.world().short_name(loss.by), "admin");
    let stage = player.view_model().stage;
    let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
    assert_eq!(rows.iter().filter(|row| row.lost.is_some()).count(), 1);
    let at = rows.iter().find_map(|row| row.lost).unwrap();
    let hidden = stage.stream_rows[0]
        .cells
        .iter()
        .any(|cell| cell.rect.grow(4.0).contains(&Rect::new(at.x, at.y, 0.0, 0.0)));
    assert!(!hidden, "the cross hides no number");
    assert!(stage.stream_rows[0].a11y.contains("admin rejected"), "{}", stage.stream_rows[0].a11y);
    publish(&mut player, "$KV.config.db.host", &[(expected, "3")], "fresh");
    assert_eq!(losses(&player), []);
}

#[test]
fn a_key_keeps_its_row_when_others_come() {
    let mut player = player(config_bucket());
    let row_of = |player: &mut Player, key: &str| {
        let stage = player.view_model().stage;
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        let name = rows.iter().map(|row| &row.words[0]).find(|name| name.text == key).unwrap();
        (name.at.x, name.at.y.round(), (name.at.y - stage.stream_rows[0].rect.y).round())
    };
    let before = row_of(&mut player, "db.port");
    publish(&mut player, "$KV.config.a.first.by.name", &[], "x");
    assert_eq!(row_of(&mut player, "db.port"), before);
    // Then the rows get lower, and at last those keys that changed longest ago give up their rows.
    let mut all = ["db.host", "db.port", "log.level", "a.first.by.name"].map(String::from).to_vec();
    for n in 0..30 {
        all.push(format!("many.{n:02}"));
        publish(&mut player, &format!("$KV.config.many.{n:02}"), &[], "x");
        let stage = player.view_model().stage;
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        let names: Vec<&Label> = rows.iter().map(|row| &row.words[0]).collect();
        let order = names.iter().map(|name| all.iter().position(|it| *it == name.text));
        assert!(order.is_sorted(), "{names:?}");
        assert_eq!(names.last().map(|name| &name.text), all.last());
        assert!(names.iter().all(|name| name.at.x == before.0), "{n}: there is one column");
        assert!(n > 7 || names.len() == all.len(), "{n}: twelve keys all have a row");
    }
    let stage = player.view_model().stage;
    let card = stage.stream_rows[0].card.clone().unwrap();
    let more = card.more.unwrap().text;
    assert_eq!(more, format!("+{} more keys", 34 - card.rows.len()));
}

#[test]
fn with_little_height_a_switch_shows_the_plain_stream_and_the_bucket_again() {
    let mut player = player(config_bucket());
    let both = &player.view_model().stage.stream_rows[0];
    assert!(both.switch.is_none() && both.card.is_some() && both.cells.len() == 4);
    player
        .dispatch(PlayerCommand::SetHints(LayoutHints { height: 220.0, ..player.view().hints() }));
    let stream = Entity::Stream { cluster: ClusterId(0), name: "KV_config".into() };
    let as_bucket = player.view_model().stage;
    player.dispatch(PlayerCommand::SwitchView(stream.clone()));
    let as_stream = player.view_model().stage;
    assert!(as_bucket.stream_rows[0].card.is_some() && as_stream.stream_rows[0].card.is_none());
    assert_eq!(as_stream.stream_rows[0].cells.len(), 4);
    assert_eq!(as_bucket.servers, as_stream.servers, "nothing else moves");
    player.dispatch(PlayerCommand::SwitchView(stream));
    assert_eq!(player.view_model().stage, as_bucket);
}

#[test]
fn a_store_is_its_objects_with_their_chunks_and_what_belongs_to_none() {
    let mut player = player(object_store());
    let store = |player: &Player| {
        ObjectStore::from_stream(
            player.world().stream(ClusterId(0), "OBJ_assets").unwrap().best().unwrap().stream,
        )
    };
    let seen = store(&player);
    let names: Vec<_> = seen.objects.iter().map(|o| (o.name.as_str(), &o.chunks[..])).collect();
    assert_eq!(names, [("logo.svg", &[1, 2, 3][..]), ("motd.txt", &[5][..])]);
    assert!(seen.objects.iter().all(|object| !object.is_broken()));
    let [orphan] = seen.orphans.as_slice() else { panic!("{seen:?}") };
    assert_eq!((orphan.chunks.as_slice(), orphan.bytes), (&[7, 8][..], 128));
    let kinds = cell_kinds(&player.view_model().stage, "OBJ_assets");
    assert!(kinds.contains(&("metadata".to_owned(), CellKind::Live)), "{kinds:?}");
    assert!(kinds.contains(&("chunk 3/3".to_owned(), CellKind::Live)), "{kinds:?}");
    assert_eq!(kinds.iter().filter(|it| **it == ("chunk".to_owned(), CellKind::Orphan)).count(), 2);
}

#[test]
fn subjects_are_read_as_what_they_mean() {
    let text = |subject: &str| SubjectKind::parse(subject).map(|place| place.text());
    assert_eq!(text("$KV.config.db.host").as_deref(), Some("config/db.host"));
    assert_eq!(text("$JS.hub.API.$KV.config.db.host").as_deref(), Some("config/db.host"));
    assert_eq!(text("$O.assets.M.bG9nby5zdmc=").as_deref(), Some("assets/logo.svg"));
    assert_eq!(text("$O.assets.C.E7WDYlFbdhxENn1d447E5J").as_deref(), Some("assets"));
    assert_eq!(text("orders.new"), None);
    assert_eq!(BucketKind::from_stream_name("KV_config"), Some(BucketKind::Bucket("config")));
    assert_eq!(BucketKind::from_stream_name("KV_"), None);
    assert_eq!(BucketKind::from_stream_name("ORDERS"), None);
}

#[test]
fn the_inspector_lists_keys_with_their_cells_and_objects_with_their_copies() {
    use windtunnel_view::model::{Section, StoredEntry};
    let holdings = |player: &mut Player, name: &str| -> Vec<StoredEntry> {
        let entity = Entity::Stream { cluster: ClusterId(0), name: name.into() };
        player.dispatch(PlayerCommand::Select(Some(entity)));
        let inspection = player.view_model().inspection.unwrap();
        match &inspection.tabs[0].sections[0] {
            Section::Entries { rows, .. } => rows.clone(),
            other => panic!("{other:?}"),
        }
    };
    let mut bucket = player(config_bucket());
    let rows = holdings(&mut bucket, "KV_config");
    let host = &rows[0];
    assert_eq!(host.name, "db.host");
    assert_eq!(host.value.as_deref(), Some("db-1.internal"));
    let cells: Vec<_> = host.cells.iter().map(|cell| (cell.text.as_str(), cell.kind)).collect();
    assert_eq!(cells, [("1", CellKind::Old), ("3", CellKind::Live)]);
    let mut store = player(object_store());
    let rows = holdings(&mut store, "OBJ_assets");
    let names: Vec<_> = rows.iter().map(|row| row.name.as_str()).collect();
    assert_eq!(names, ["logo.svg", "motd.txt", "no meta message"]);
    let servers: Vec<_> =
        rows[0].copies.iter().map(|copy| (&copy.server[..], copy.has.len())).collect();
    assert_eq!(servers, [("n1", 4), ("n2", 4), ("n3", 4)]);
    assert!(rows[0].copies.iter().all(|copy| copy.has.iter().all(|has| *has)));
}

#[test]
fn an_upload_that_got_its_name_is_not_said_to_be_gone() {
    use windtunnel_engine::client::object::{Content, Op};
    let mut player = player(object_store());
    let content = Content::Generated { size: 300_000, seed: 1 };
    let call = Call::Object(Op::put("assets", "film.mkv", content).into());
    player.dispatch(PlayerCommand::HopForward);
    player.dispatch(PlayerCommand::ApplyInput(Input::Call { client: "cli".to_owned(), call }));
    let notes = |player: &mut Player| -> Vec<String> {
        let stage = player.view_model().stage;
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        rows.iter().map(|row| row.words.last().unwrap().text.clone()).collect()
    };
    let mut seen = false;
    for _ in 0..400 {
        player.dispatch(PlayerCommand::HopForward);
        while player.is_active() {
            player.tick(16.0);
        }
        let notes = notes(&mut player);
        assert!(!notes.contains(&"gone".to_owned()), "{notes:?}");
        seen |= notes.iter().any(|note| note.ends_with("so far"));
    }
    assert!(seen);
}
