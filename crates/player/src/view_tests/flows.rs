//! Mirrors and sources on the stage and in the inspector.

use windtunnel_engine::client::Call;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::faults::CUT;
use windtunnel_engine::world::scenes::{two_regions, whole_picture};
use windtunnel_engine::world::{ClusterId, Input, World};
use windtunnel_view::LayoutHints;
use windtunnel_view::Token;
use windtunnel_view::base::entity::Entity;
use windtunnel_view::model::{CellKind, ViewModel};
use windtunnel_view::query::flow::FlowState;

use crate::{Player, PlayerCommand};

fn player() -> Player {
    let mut player = Player::new(World::new(two_regions()).unwrap());
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player
}

fn run_to_idle(player: &mut Player) {
    player.dispatch(PlayerCommand::RunToIdle);
    while player.is_active() {
        player.tick(50.0);
    }
}

fn wait(player: &mut Player, secs: u64) {
    let until = player.world().now() + Span::secs(secs);
    player.dispatch(PlayerCommand::SetPace(windtunnel_view::Pace::Clock { factor: 10.0 }));
    player.dispatch(PlayerCommand::Play);
    for _ in 0..4_000 {
        if player.world().now() >= until {
            break;
        }
        player.tick(100.0);
    }
    player.dispatch(PlayerCommand::Pause);
    assert!(player.world().now() >= until);
}

fn apply_input(player: &mut Player, input: Input) {
    player.dispatch(PlayerCommand::ApplyInput(input));
}

fn publish(player: &mut Player) {
    let checkout = player.world().process("checkout").unwrap();
    player.dispatch(PlayerCommand::Publish(checkout));
    run_to_idle(player);
    // It is acknowledged before it has crossed the ocean.
    wait(player, 1);
}

fn api(player: &mut Player, subject: &str, body: &str) {
    let call = Call::Api { subject: format!("$JS.API.{subject}"), body: body.to_owned() };
    apply_input(player, Input::Call { client: "cli".to_owned(), call });
    run_to_idle(player);
}

fn mirror() -> Entity {
    Entity::Flow { cluster: ClusterId(1), stream: "ORDERS_MIRROR".into(), source: 0 }
}

fn badge(model: &ViewModel) -> String {
    let stream_row =
        model.stage.stream_rows.iter().find(|stream_row| stream_row.badge.is_some()).unwrap();
    stream_row.badge.as_ref().unwrap().label.text.clone()
}

#[test]
fn a_mirror_is_a_line_from_its_origin_that_says_how_it_is() {
    let mut player = player();
    publish(&mut player);
    let model = player.view_model();
    let [line] = &model.stage.flows[..] else { panic!("{:?}", model.stage.flows) };
    assert_eq!((line.entity.clone(), line.state), (mirror(), FlowState::InStep));
    let stream_row = |cluster: ClusterId| {
        let mut stream_rows = model.stage.stream_rows.iter();
        stream_rows
            .find(|t| matches!(&t.entity, Entity::Stream { cluster: c, .. } if *c == cluster))
            .unwrap()
            .rect
    };
    let first = line.path.point(0.0);
    let last = line.path.point(1.0);
    assert_eq!(
        (first.y, last.y),
        (stream_row(ClusterId(0)).bottom(), stream_row(ClusterId(1)).y),
        "from the origin down to the mirror"
    );
    assert_eq!(line.a11y, "mirror ORDERS_MIRROR in eu-west of ORDERS in us-east: up to date");
    assert_eq!(badge(&model), "up to date");
    let words = model.stage.stream_rows.iter().flat_map(|stream_row| &stream_row.kind);
    assert!(
        words.map(|kind| kind.text.as_str()).any(|text| text == "mirror, read-only · 3 replicas")
    );
}

#[test]
fn a_flow_stands_out_when_it_or_its_origin_is_selected() {
    let mut player = player();
    player.dispatch(PlayerCommand::Select(Some(mirror())));
    assert!(player.view_model().stage.flows[0].selected);
    let origin = Entity::Stream { cluster: ClusterId(0), name: "ORDERS".into() };
    player.dispatch(PlayerCommand::Select(Some(origin)));
    assert!(player.view_model().stage.flows[0].highlighted);
}

#[test]
fn a_mirror_that_is_cut_off_has_no_contact_until_it_catches_up() {
    let mut player = player();
    publish(&mut player);
    let a = "us-east".to_owned();
    let b = "eu-west".to_owned();
    apply_input(&mut player, CUT.between(a.clone(), b.clone()));
    let checkout = player.world().process("checkout").unwrap();
    player.dispatch(PlayerCommand::Publish(checkout));
    wait(&mut player, 5);
    let model = player.view_model();
    assert_eq!(model.stage.flows[0].state, FlowState::Stalled);
    assert_eq!(badge(&model), "no contact · 1 behind");
    let mut badges = model.stage.stream_rows.iter().flat_map(|row| &row.badge);
    assert!(badges.all(|it| it.label.tone == Token::Deliver), "a readable copy is not a fault");
    assert!(model.stage.summary.contains("no contact"), "{}", model.stage.summary);
    wait(&mut player, 50);
    let model = player.view_model();
    assert_eq!(model.stage.flows[0].state, FlowState::Unreachable, "{}", badge(&model));
    apply_input(&mut player, Input::Heal { a, b });
    wait(&mut player, 5);
    assert_eq!(badge(&player.view_model()), "up to date");
}

#[test]
fn what_is_deleted_at_the_origin_is_seen_to_stay_in_the_mirror() {
    let mut player = player();
    for _ in 0..3 {
        publish(&mut player);
    }
    let kept = |player: &mut Player| -> Vec<(usize, u64)> {
        let model = player.view_model();
        let stream_rows = model.stage.stream_rows.iter().enumerate();
        stream_rows
            .flat_map(|(n, stream_row)| {
                let kept = stream_row.cells.iter().filter(|cell| cell.kind == CellKind::Retained);
                kept.map(move |cell| (n, cell.seq))
            })
            .collect()
    };
    assert_eq!(kept(&mut player), []);
    api(&mut player, "STREAM.MSG.DELETE.ORDERS", r#"{"seq":2}"#);
    assert_eq!(kept(&mut player), [(1, 2)]);
    api(&mut player, "STREAM.PURGE.ORDERS", "");
    assert_eq!(kept(&mut player), [(1, 1), (1, 2), (1, 3)]);
}

#[test]
fn badges_are_on_their_stream_rows_and_nothing_is_written_over_anything() {
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (390.0, 420.0)] {
        let mut player = player();
        publish(&mut player);
        let hints = LayoutHints { width, height, ..LayoutHints::default() };
        player.dispatch(PlayerCommand::SetHints(hints));
        let model = player.view_model();
        let stream_row =
            model.stage.stream_rows.iter().find(|stream_row| stream_row.badge.is_some()).unwrap();
        let badge = stream_row.badge.as_ref().unwrap();
        let panel = &model.stage.clusters[1].rect;
        assert!(panel.contains(&badge.rect), "{width}: {badge:?}");
        assert!(badge.rect.contains(&badge.label.rect()), "{width}: {badge:?}");
        assert!(!badge.rect.overlaps(&stream_row.name.rect()), "{width}: {badge:?}");
        assert!(stream_row.cells.iter().all(|cell| !cell.rect.overlaps(&badge.rect)), "{width}");
        for kind in &stream_row.kind {
            assert!(!badge.rect.overlaps(&kind.rect()), "{width}: {kind:?}");
        }
    }
}

#[test]
fn of_many_arrows_between_regions_only_those_of_the_selection_are_drawn() {
    let mut player = Player::new(World::new(whole_picture()).unwrap());
    assert_eq!(player.view_model().stage.flows.len(), 1, "that within analytics");
    let orders = Some(Entity::Stream { cluster: ClusterId(0), name: "ORDERS".into() });
    player.dispatch(PlayerCommand::Select(orders.clone()));
    let stage = player.view_model().stage;
    assert_eq!(
        stage.flows.iter().filter(|line| line.origin == orders).count(),
        3,
        "two mirrors and the aggregate"
    );
}
