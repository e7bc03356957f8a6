//! A newcomer loses an update and stores an object with metadata, and sees both.

use windtunnel_engine::world::ClusterId;
use windtunnel_view::model::{CardRow, Section};

use super::actions::{player, run, watch_seconds};
use super::*;

/// Adds a watched bucket and two counters from the menu, then switches their safe updates off.
fn player_with_racing_counters() -> Player {
    let mut player = player();
    run(&mut player, &["nats kv add stock --ttl 10s --history 5", "nats kv watch stock"]);
    for _ in 0..2 {
        player.dispatch(PlayerCommand::AddApp("counter"));
        watch_seconds(&mut player, 3);
    }
    for name in ["counter-1", "counter-2"] {
        player.enter(&format!("app set {name} safe off"));
        watch_seconds(&mut player, 3);
    }
    player
}

fn first_row(player: &mut Player) -> CardRow {
    let stage = player.view_model().stage;
    stage
        .stream_rows
        .iter()
        .find_map(|stream_row| stream_row.card.as_ref()?.rows.first().cloned())
        .unwrap()
}

fn words(row: &CardRow) -> Vec<&str> {
    row.words.iter().map(|word| word.text.as_str()).collect()
}

#[test]
fn two_new_counters_lose_updates_whenever_the_second_one_starts() {
    for apart in [0, 250, 500, 750].map(Span::millis) {
        let mut player = player();
        run(&mut player, &["nats kv add stock"]);
        let mut world = player.world().clone();
        for wait in [apart, Span::secs(6)] {
            let mut spec =
                windtunnel_console::new_app(&world, "counter", ClusterId(0), None).unwrap();
            spec.behaviour.as_mut().unwrap().set("safe", "off").unwrap();
            world.try_apply_input(&Input::AddClient(spec)).unwrap();
            world.run_until(world.now() + wait);
        }
        let stream = world.stream(ClusterId(0), "KV_stock").unwrap().best().unwrap().stream;
        let last = stream.store().last_of("$KV.stock.count").unwrap();
        let value: u64 = String::from_utf8_lossy(&last.payload).parse().unwrap();
        assert!(value + 3 < last.seq, "{apart} apart: {value} after {} writes", last.seq);
    }
}

#[test]
fn a_lost_update_is_marked_and_a_watch_does_not_replace_its_caption() {
    let mut player = player_with_racing_counters();
    let captions = watch_seconds(&mut player, 30);
    let ms = |words: &str| -> f64 {
        captions.iter().filter(|(text, _)| text.contains(words)).map(|(_, ms)| ms).sum()
    };
    assert!(ms("That update is lost") > 10_000.0, "{captions:#?}");
    assert!(ms("That update is lost") > 3.0 * ms("watcher sees"), "{captions:#?}");
    let moments = player.playback.timeline.moments().all();
    assert!(moments.iter().any(|moment| moment.label() == "update lost" && moment.is_fault()));
    let row = first_row(&mut player);
    assert!(matches!(words(&row)[..], ["count", value, ..] if value.starts_with("= ")), "{row:?}");
}

#[test]
fn a_click_on_an_object_shows_its_metadata_first() {
    let mut player = player();
    let put =
        "nats object put files --name a.bin --size 1KiB --description '' --metadata owner=ana";
    let captions = run(&mut player, &["nats object add files", put]);
    assert!(captions.last().unwrap().0.ends_with("a.bin is stored."), "{captions:#?}");
    player.dispatch(PlayerCommand::Fold(ClusterId(0)));
    let row = first_row(&mut player);
    assert_eq!(words(&row), ["a.bin", "1 KiB", "SHA-256 ebhXY…", "1 chunk · owner=ana"]);
    let chunk = Entity::Message { cluster: ClusterId(0), stream: "OBJ_files".into(), seq: 1 };
    for clicked in [row.meta.unwrap(), chunk] {
        player.dispatch(PlayerCommand::Select(Some(clicked)));
        let inspection = player.view_model().inspection.unwrap();
        let Section::Facts { title, facts } = &inspection.tabs[0].sections[0] else { panic!() };
        assert_eq!(title.as_deref(), Some("Object a.bin"));
        assert_eq!((&*facts[0].name, &*facts[0].value, &*facts[1].name), ("owner", "ana", "size"));
    }
}
