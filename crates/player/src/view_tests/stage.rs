//! The picture matches the world, and its parts can be told apart.

use windtunnel_engine::client::{Call, Draft, kv};
use windtunnel_engine::world::faults::CRASH;
use windtunnel_engine::world::scenes::two_regions;
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_engine::kernel::{ProcState};
use windtunnel_view::actions::add_app::new_app;
use windtunnel_view::actions::add_menu::GROUPS;
use windtunnel_view::actions::quick_faults::quick_faults;
use windtunnel_view::model::{LayoutHints, Rect, ReplicaRow, ServerHex, StreamRow};
use windtunnel_view::{Class, Entity, Symbol, Token};

use crate::{Player, PlayerCommand};

fn player(scene: &str) -> Player {
    let mut player = Player::for_scene(scene).unwrap();
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

fn run(player: &mut Player, input: Input) {
    player.dispatch(PlayerCommand::ApplyInput(input));
    player.dispatch(PlayerCommand::RunToIdle);
    while player.is_active() {
        player.tick(50.0);
    }
}

fn create(player: &mut Player, name: &str) {
    let subject = format!("$JS.API.STREAM.CREATE.{name}");
    let call = Call::Api { subject, body: format!(r#"{{"name":"{name}"}}"#) };
    run(player, Input::Call { client: "cli".to_owned(), call });
}

/// Checks that none of these covers another.
fn assert_no_overlap(parts: &[(&str, Rect)]) {
    for (n, (name, part)) in parts.iter().enumerate() {
        for (other, rect) in &parts[n + 1..] {
            assert!(!part.overlaps(rect), "{name} {part:?} over {other} {rect:?}");
        }
    }
}

#[test]
fn name_cross_and_words_of_a_dead_server_are_apart() {
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (360.0, 420.0)] {
        let mut player = player("one-order");
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        player.dispatch(PlayerCommand::SetHints(hints));
        let process = "us-east/n1".to_owned();
        player.dispatch(PlayerCommand::ApplyInput(CRASH.at(process)));
        let stage = player.view_model().stage;
        let dead = |hex: &&ServerHex| hex.state == ProcState::Down;
        let hex = stage.servers.iter().find(dead).unwrap();
        let mut parts = vec![("name", hex.name.rect()), ("cross", hex.sign)];
        parts.extend(hex.words.iter().map(|word| (word.text.as_str(), word.rect())));
        assert_no_overlap(&parts);
        assert_eq!(parts.iter().any(|(text, _)| *text == "down"), width > 400.0);
    }
}

#[test]
fn consumers_at_the_same_message_are_all_named() {
    let mut player = player("three-retentions");
    let stage = player.view_model().stage;
    let named = |stream_row: &&StreamRow| stream_row.name.text == "INTEREST";
    let stream_row = stage.stream_rows.iter().find(named).unwrap();
    let labels: Vec<_> = stream_row.consumers.iter().flat_map(|c| &c.labels).collect();
    let said = labels.iter().map(|label| label.text.as_str()).collect::<Vec<_>>().join(" | ");
    assert!(said.contains("billing") && said.contains("mail"), "{said}");
    assert_no_overlap(
        &labels.iter().map(|label| (label.text.as_str(), label.rect())).collect::<Vec<_>>(),
    );
}

#[test]
fn a_server_has_what_is_in_its_log() {
    let mut player = player("one-order");
    let checkout = player.world().process("checkout").unwrap();
    player.dispatch(PlayerCommand::Publish(checkout));
    // The order is safe as soon as checkout has its ack: by then two servers have it, whether others know or
    // not.
    let acked = |player: &Player| {
        let ops = player.world().client(checkout).unwrap().ops().last();
        ops.is_some_and(|(_, op)| op.outcome.is_some())
    };
    for _ in 0..60 {
        if acked(&player) {
            break;
        }
        player.dispatch(PlayerCommand::HopForward);
        while player.is_active() {
            player.tick(16.0);
        }
    }
    assert!(acked(&player));
    let stage = player.view_model().stage;
    let rows = &stage.stream_rows[0].replicas;
    let has_it = |row: &&ReplicaRow| row.cells.iter().any(|cell| cell.kind.is_held());
    assert!(rows.iter().filter(has_it).count() >= 2, "{rows:?}");
}

/// Returns the consumers that are drawn below a bucket or store.
fn watchers(player: &mut Player) -> Vec<Entity> {
    let stage = player.view_model().stage;
    let consumers = stage.stream_rows.iter().flat_map(|stream_row| &stream_row.consumers);
    consumers.map(|mark| mark.entity.clone()).collect()
}

#[test]
fn a_client_that_has_read_a_key_is_not_shown_as_a_watcher() {
    let mut player = player("config-bucket");
    let before = watchers(&mut player);
    let history = kv::Op {
        act: kv::OpKind::History,
        bucket: "config".to_owned(),
        key: "db.host".to_owned(),
        ..kv::Op::default()
    };
    let call = Call::Kv(Box::new(history));
    run(&mut player, Input::Call { client: "admin".to_owned(), call });
    assert_eq!(watchers(&mut player), before);
}

#[test]
fn what_another_branch_made_is_not_on_the_stage() {
    use windtunnel_engine::client::object::{Content, Op};
    let mut player = player("object-store");
    let put = |player: &mut Player, name: &str| {
        let call = Call::Object(Op::put("assets", name, Content::Text("Hello".into())).into());
        run(player, Input::Call { client: "cli".to_owned(), call });
    };
    let names = |player: &mut Player| -> Vec<String> {
        let stage = player.view_model().stage;
        let rows = &stage.stream_rows[0].card.as_ref().unwrap().rows;
        rows.iter().map(|row| row.words[0].text.clone()).collect()
    };
    let start = player.world().position();
    let before = names(&mut player);
    put(&mut player, "one.txt");
    assert!(names(&mut player).contains(&"one.txt".to_owned()));
    player.dispatch(PlayerCommand::SeekPosition(start));
    assert_eq!(names(&mut player), before, "it is still to come");
    put(&mut player, "two.txt");
    let after = names(&mut player);
    assert!(after.contains(&"two.txt".to_owned()), "{after:?}");
    assert_eq!(after.len(), before.len() + 1, "{after:?}");
}

#[test]
fn streams_and_apps_of_another_branch_keep_no_place() {
    let mut player = player("one-order");
    let place = |player: &mut Player, name: &str| {
        let stage = player.view_model().stage;
        stage
            .stream_rows
            .iter()
            .find(|stream_row| stream_row.name.text == name)
            .map(|stream_row| stream_row.rect)
    };
    assert!(place(&mut player, "ORDERS").is_some());
    let start = player.world().position();
    create(&mut player, "FIRST");
    let first = place(&mut player, "FIRST");
    player.dispatch(PlayerCommand::SeekPosition(start));
    create(&mut player, "OTHER");
    assert_eq!(place(&mut player, "OTHER"), first);
}

#[test]
fn a_message_that_is_rejected_is_red_and_a_cross() {
    let mut player = player("config-bucket");
    let message = Draft {
        subject: "$KV.config.db.host".to_owned(),
        headers: vec![("Nats-Expected-Last-Subject-Sequence".to_owned(), "1".to_owned())],
        text: "stale".to_owned(),
        ..Draft::default()
    };
    let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
    // After a step by one hop, an action waits for more steps.
    player.dispatch(PlayerCommand::HopForward);
    player.dispatch(PlayerCommand::ApplyInput(Input::Call { client: "admin".to_owned(), call }));
    let mut rejection = None;
    for _ in 0..40 {
        player.dispatch(PlayerCommand::HopForward);
        while player.is_active() {
            player.tick(16.0);
        }
        let motion = player.view_model().motion;
        rejection = rejection.or_else(|| {
            let rejected = |tag: &windtunnel_view::model::Pill| tag.label.text == "rejected";
            motion.packets.into_iter().find(|packet| packet.tag.as_ref().is_some_and(rejected))
        });
    }
    let rejection = rejection.unwrap();
    assert_eq!((rejection.class, rejection.shape), (Class::Rejection, Symbol::Cross));
    assert_eq!(rejection.tag.unwrap().label.tone, Token::Fault);
}

/// The leader that is left does not know yet that it has no majority.
#[test]
fn a_stream_that_has_just_lost_its_quorum_is_labelled() {
    let mut player = player("one-order");
    let leader = player.world().stream(ClusterId(0), "ORDERS").unwrap().leader();
    let followers: Vec<String> = player
        .world()
        .servers()
        .filter(|(id, ..)| Some(*id) != leader)
        .map(|(id, ..)| player.world().name(id).to_owned())
        .collect();
    player.dispatch(PlayerCommand::HopForward);
    for follower in followers {
        player.dispatch(PlayerCommand::ApplyInput(CRASH.at(follower)));
    }
    assert_eq!(player.world().stream(ClusterId(0), "ORDERS").unwrap().leader(), leader);
    let stage = player.view_model().stage;
    let badge = stage.stream_rows[0].badge.as_ref().unwrap();
    assert!(badge.label.text.starts_with("no majority"), "{}", badge.label.text);
}

#[test]
fn in_a_folded_region_an_order_travels_on_the_arrows_and_hops_unfold_it() {
    let mut player = Player::new(World::new(two_regions()).unwrap());
    let stage = player.view_model().stage;
    assert!(
        stage.apps.iter().all(|app| !app.name.text.starts_with("cli")),
        "idle consoles take no room"
    );
    player.dispatch(PlayerCommand::Publish(player.world().process("checkout").unwrap()));
    let mut packets = Vec::new();
    while player.tick(50.0) {
        packets.extend(player.view_model().motion.packets);
    }
    let checkout = player.world().process("checkout");
    let publish = &stage.arrows.iter().find(|it| Some(it.app) == checkout).unwrap().path;
    for (class, path) in
        [(Class::Publish, publish), (Class::Ack, publish), (Class::Mirror, &stage.flows[0].path)]
    {
        assert!(
            packets.iter().any(|it| it.class == class && path.crosses(&Rect::around(it.at, 5.0))),
            "{class:?}"
        );
    }
    player.dispatch(PlayerCommand::HopBack);
    assert!(player.view_model().stage.clusters.iter().all(|it| !it.fold.folded));
}

#[test]
fn the_menus_mean_the_streams_that_are_in_use() {
    let mut player = player("one-order");
    player.enter("nats stream add A --subjects a --retention work --defaults");
    while player.tick(100.0) {}
    player.enter("nats pub -J orders.new tea");
    while player.tick(100.0) {}
    let stage = player.view_model().stage;
    assert!(quick_faults(&stage)[0].label.ends_with(" of ORDERS"));
    let [(_, on_servers), _] = GROUPS;
    let mirror = on_servers.iter().find(|item| item.name == "Mirror").unwrap();
    let (action, origin) = mirror.adds.action(&stage).unwrap();
    assert!(player.playback().form(action, &origin).unwrap().line().contains("ORDERS-COPY"));
    player.dispatch(PlayerCommand::AddApp("worker"));
    let publisher = new_app(player.world(), "publisher", None).unwrap();
    assert!(serde_json::to_string(&publisher).unwrap().contains(r#""subject":"a""#));
}
