//! A newcomer loses an update and stores an object with metadata, and sees both.

use windtunnel_model::{CardRow, Section};

use super::*;

/// Adds a watched bucket and two counters from the menu, and switches their safe updates on or off.
fn racing_counters(safe: &str) -> Player {
    let mut player = open_world("one-order");
    player.run(&["nats kv add stock --ttl 10s --history 5", "nats kv watch stock"]);
    for _ in 0..2 {
        player.dispatch(PlayerCommand::AddApp("counter"));
        player.watch_seconds(3);
    }
    for name in ["counter-1", "counter-2"] {
        player.enter(&format!("app set {name} safe {safe}"));
        player.watch_seconds(3);
    }
    player
}

fn words(row: &CardRow) -> Vec<&str> {
    row.words.iter().map(|word| word.text.as_str()).collect()
}

#[test]
fn a_lost_update_is_marked_and_a_watch_does_not_replace_its_caption() {
    let safe = racing_counters("on").watch_seconds(30);
    assert!(safe.iter().all(|(text, _)| !text.contains("That update is lost")), "{safe:#?}");
    let mut player = racing_counters("off");
    let captions = player.watch_seconds(30);
    let ms = |words: &str| -> f64 {
        captions.iter().filter(|(text, _)| text.contains(words)).map(|(_, ms)| ms).sum()
    };
    assert!(ms("That update is lost") > 10_000.0, "{captions:#?}");
    assert!(ms("That update is lost") > 3.0 * ms("watcher sees"), "{captions:#?}");
    let moments = player.playback.timeline.moments().all();
    assert!(moments.iter().any(|moment| moment.label() == "update lost" && moment.is_fault()));
    let row = player.stream_row("KV_stock").card.unwrap().rows.remove(0);
    assert!(matches!(words(&row)[..], ["count", value, ..] if value.starts_with("= ")), "{row:?}");
}

#[test]
fn a_click_on_an_object_shows_its_metadata_first() {
    let mut player = open_world("one-order");
    let put =
        "nats object put files --name a.bin --size 1KiB --description '' --metadata owner=ana";
    let captions = player.run(&["nats object add files", put]);
    assert!(captions.last().unwrap().0.ends_with("a.bin is stored."), "{captions:#?}");
    let row = player.stream_row("OBJ_files").card.unwrap().rows.remove(0);
    assert_eq!(words(&row), ["a.bin", "1 KiB", "SHA-256 ebhXY…", "1 chunk · owner=ana"]);
    let chunk = Entity::Message { cluster: US, stream: "OBJ_files".into(), seq: 1 };
    for clicked in [row.meta.unwrap(), chunk] {
        player.click(clicked);
        let inspection = player.view_model().inspection.unwrap();
        let Section::Facts { title, facts } = &inspection.tabs[0].sections[0] else { panic!() };
        assert_eq!(title.as_deref(), Some("Object a.bin"));
        assert_eq!((&*facts[0].name, &*facts[0].value, &*facts[1].name), ("owner", "ana", "size"));
    }
}
