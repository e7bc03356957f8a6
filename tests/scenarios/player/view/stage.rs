//! The stage across branches, hop by hop and while messages travel.

use windtunnel_engine::client::{Call, Draft};
use windtunnel_menus::add_app::new_app;
use windtunnel_menus::add_menu::GROUPS;
use windtunnel_menus::quick_faults::quick_faults;
use windtunnel_model::{Symbol, Tone};

use super::*;

#[test]
fn what_another_branch_made_is_not_on_the_stage() {
    let mut player = open_still_playground("objects");
    let names = |player: &mut Player| -> Vec<String> {
        let stage = player.stage();
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        rows.iter().map(|row| row.words[0].text.clone()).collect()
    };
    let start = player.world().position();
    let before = names(&mut player);
    player.run_ok("nats object put assets --name one.txt --size 5");
    assert!(names(&mut player).contains(&"one.txt".to_owned()));
    player.dispatch(PlayerCommand::SeekPosition(start));
    assert_eq!(names(&mut player), before, "it is still to come");
    player.run_ok("nats object put assets --name two.txt --size 5");
    let after = names(&mut player);
    assert!(after.contains(&"two.txt".to_owned()), "{after:?}");
    assert_eq!(after.len(), before.len() + 1, "{after:?}");
}

#[test]
fn streams_and_apps_of_another_branch_keep_no_place() {
    let mut player = open_still_playground("replicas");
    // ORDERS gets its place when it is first drawn.
    player.stage();
    let start = player.world().position();
    player.run_ok("nats stream add FIRST");
    let first = player.stream_row("FIRST").rect;
    player.dispatch(PlayerCommand::SeekPosition(start));
    player.run_ok("nats stream add OTHER");
    assert_eq!(player.stream_row("OTHER").rect, first);
}

#[test]
fn a_message_that_is_rejected_is_red_and_a_cross() {
    let mut player = open_still_playground("key-value");
    let message = Draft {
        subject: "$KV.config.db.port".to_owned(),
        headers: vec![("Nats-Expected-Last-Subject-Sequence".to_owned(), "1".to_owned())],
        text: "stale".to_owned(),
        ..Draft::default()
    };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    // After a step by one hop, an action waits for more steps.
    player.dispatch(PlayerCommand::HopForward);
    player.apply(Input::Call { client: "web".to_owned(), call });
    let mut packets = (0..40).flat_map(|_| {
        player.play_out(PlayerCommand::HopForward);
        player.view_model().motion.packets
    });
    let rejection =
        packets.find(|it| it.tag.iter().any(|tag| tag.label.text == "rejected")).unwrap();
    assert_eq!((rejection.class, rejection.class.shape()), (Class::Rejection, Symbol::Cross));
    assert_eq!(rejection.tag.unwrap().label.tone, Tone::Fault);
}

#[test]
fn in_a_folded_region_an_order_travels_on_the_arrows_and_hops_unfold_it() {
    let mut player = open_world("two-regions");
    let stage = player.stage();
    assert!(
        stage.apps.iter().all(|app| !app.name.text.starts_with("cli")),
        "idle consoles take no room"
    );
    player.publish("checkout");
    let mut packets = Vec::new();
    while player.tick(50.0) {
        packets.extend(player.view_model().motion.packets);
    }
    let checkout = player.world().process("checkout");
    let publish = &stage.arrows.iter().find(|it| Some(it.app) == checkout).unwrap().path;
    for (class, path) in
        [(Class::Publish, publish), (Class::Ack, publish), (Class::Mirror, &stage.feeds[0].path)]
    {
        assert!(
            packets.iter().any(|it| it.class == class && path.crosses(&Rect::around(it.at, 5.0))),
            "{class:?}"
        );
    }
    player.dispatch(PlayerCommand::HopBack);
    assert!(player.stage().clusters.iter().all(|it| !it.fold.folded));
}

#[test]
fn the_menus_mean_the_streams_that_are_in_use() {
    let mut player = open_still_playground("replicas");
    player.play_line("nats stream add A --subjects a --retention work --defaults");
    player.play_line("nats pub -J orders.new tea");
    let stage = player.stage();
    assert!(quick_faults(&stage)[0].label.ends_with(" of ORDERS"));
    let [(_, on_servers), _] = GROUPS;
    let mirror = on_servers.iter().find(|item| item.name == "Mirror").unwrap();
    let (action, origin) = mirror.adds.action(&stage).unwrap();
    assert!(player.playback().form(action, &origin).unwrap().line().contains("ORDERS-COPY"));
    player.dispatch(PlayerCommand::AddApp("worker"));
    let publisher = new_app(player.world(), "publisher", None).unwrap();
    assert!(serde_json::to_string(&publisher).unwrap().contains(r#""subject":"a""#));
}

#[test]
fn a_colour_is_named_after_its_subjects() {
    let mut player = open_still("work-queue");
    for _ in 0..40 {
        player.play_out(PlayerCommand::HopForward);
    }
    let stage = player.stage();
    let cells = stage.stream_rows.iter().flat_map(|row| row.message_cells());
    for cell in cells {
        let Some(topic) = cell.topic.as_deref() else { continue };
        let found = stage.legend.subjects.iter().find(|(tone, _)| *tone == cell.tone);
        let (_, subjects) = found.unwrap();
        assert!(subjects.contains(topic) || subjects.ends_with('…'), "{subjects}");
    }
    assert!(!stage.legend.subjects.is_empty());
}
