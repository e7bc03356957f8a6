//! Buckets and stores, read from the streams of the worlds before and after changes.

use windtunnel_engine::client::Call;
use windtunnel_engine::world::bucket::{BucketKind, SubjectKind};
use windtunnel_model::{CellKind, Label, Section, StoredEntry};

use super::*;

#[test]
fn a_key_with_a_ttl_has_a_countdown_and_a_purge_leaves_a_tombstone() {
    let mut player = open_still("config-bucket");
    player.play_line("nats kv purge config db.host -f");
    assert_eq!(player.stream_row("KV_config").cells.last().unwrap().kind, CellKind::Tombstone);
    player.play_line("nats pub -J '$KV.config.lease' mine -H Nats-TTL:8s");
    let model = player.view_model();
    let [running] = model.motion.countdowns.as_slice() else { panic!("{:?}", model.motion) };
    assert!(running.filled > 0.8, "{running:?}");
    assert_eq!(running.label.as_ref().unwrap().text, "8 s");
}

#[test]
fn an_update_that_lost_is_marked_until_the_key_changes() {
    let mut player = open_still_playground("key-value");
    let marks = |row: &StreamRow| -> Vec<_> {
        row.card.as_ref().unwrap().rows.iter().filter_map(|key| key.lost).collect()
    };
    player.play_line("web> nats kv update config db.port stale 1");
    let row = player.stream_row("KV_config");
    let [at] = marks(&row)[..] else { panic!("{row:?}") };
    assert!(row.cells.iter().all(|cell| !cell.rect.grow(4.0).contains(&Rect::around(at, 0.0))));
    assert_contains(&row.a11y, "web rejected");
    player.play_line("web> nats kv update config db.port fresh 2");
    assert_eq!(marks(&player.stream_row("KV_config")), []);
}

#[test]
fn a_key_keeps_its_row_when_others_come() {
    let mut player = open_still_playground("key-value");
    let row_of = |player: &mut Player, key: &str| {
        let stage = player.stage();
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        let name = rows.iter().map(|row| &row.words[0]).find(|name| name.text == key).unwrap();
        (name.at.x, name.at.y.round(), (name.at.y - stage.stream_rows[0].rect.y).round())
    };
    let before = row_of(&mut player, "db.port");
    player.play_line("web> nats kv put config a.first.by.name x");
    assert_eq!(row_of(&mut player, "db.port"), before);
    // Then the rows get lower, and at last those keys that changed longest ago give up their rows.
    let mut all = ["db.host", "db.port", "debug", "a.first.by.name"].map(String::from).to_vec();
    for n in 0..30 {
        all.push(format!("many.{n:02}"));
        player.play_line(&format!("web> nats kv put config many.{n:02} x"));
        let stage = player.stage();
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        let names: Vec<&Label> = rows.iter().map(|row| &row.words[0]).collect();
        let order = names.iter().map(|name| all.iter().position(|it| *it == name.text));
        assert!(order.is_sorted(), "{names:?}");
        assert_eq!(names.last().map(|name| &name.text), all.last());
        assert!(names.iter().all(|name| name.at.x == before.0), "{n}: there is one column");
        assert!(n > 7 || names.len() == all.len(), "{n}: twelve keys all have a row");
    }
    let stage = player.stage();
    let card = stage.stream_rows[0].card.clone().unwrap();
    let more = card.more.unwrap().text;
    assert_eq!(more, format!("+{} more keys", 34 - card.rows.len()));
}

#[test]
fn with_little_height_a_switch_shows_the_plain_stream_and_the_bucket_again() {
    let mut player = open_still_playground("key-value");
    let both = &player.stage().stream_rows[0];
    assert!(both.switch.is_none() && both.card.is_some() && both.cells.len() == 3);
    player
        .dispatch(PlayerCommand::SetHints(LayoutHints { height: 220.0, ..player.view().hints() }));
    let stream = stream_in(US, "KV_config");
    let as_bucket = player.stage();
    player.dispatch(PlayerCommand::SwitchView(stream.clone()));
    let as_stream = player.stage();
    assert!(as_bucket.stream_rows[0].card.is_some() && as_stream.stream_rows[0].card.is_none());
    assert_eq!(as_stream.stream_rows[0].cells.len(), 3);
    assert_eq!(as_bucket.servers, as_stream.servers, "nothing else moves");
    player.dispatch(PlayerCommand::SwitchView(stream));
    assert_eq!(player.stage(), as_bucket);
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
    let holdings = |player: &mut Player, name: &str| -> Vec<StoredEntry> {
        player.click(stream_in(US, name));
        let inspection = player.view_model().inspection.unwrap();
        match &inspection.tabs[0].sections[0] {
            Section::Entries { rows, .. } => rows.clone(),
            other => panic!("{other:?}"),
        }
    };
    let mut bucket = open_still("config-bucket");
    let rows = holdings(&mut bucket, "KV_config");
    let host = &rows[0];
    assert_eq!(host.name, "db.host");
    assert_eq!(host.value.as_deref(), Some("db-1.internal"));
    let cells: Vec<_> = host.cells.iter().map(|cell| (cell.text.as_str(), cell.kind)).collect();
    assert_eq!(cells, [("1", CellKind::Old), ("3", CellKind::Live)]);
    let mut store = open_still("object-store");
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
    let mut player = open_still_playground("objects");
    let content = Content::Generated { size: 300_000, seed: 1 };
    let call = Call::Object(Op::put("assets", "film.mkv", content).into());
    player.dispatch(PlayerCommand::HopForward);
    player.apply(Input::Call { client: "trainer".to_owned(), call });
    let mut seen = false;
    for _ in 0..400 {
        player.play_out(PlayerCommand::HopForward);
        let rows = player.stream_row("OBJ_assets").card.unwrap().rows;
        let notes: Vec<_> = rows.iter().map(|row| row.words.last().unwrap().text.clone()).collect();
        assert!(!notes.contains(&"gone".to_owned()), "{notes:?}");
        seen |= notes.iter().any(|note| note.ends_with("so far"));
    }
    assert!(seen);
}
