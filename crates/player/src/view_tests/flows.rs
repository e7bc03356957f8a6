//! Mirrors and sources on the stage and in the inspector.

use windtunnel_engine::world::faults::CUT;
use windtunnel_model::{CellKind, Token};
use windtunnel_query::flow::FlowState;

use super::*;

fn publish(player: &mut Player) {
    player.publish_order();
    // It is acknowledged before it has crossed the ocean.
    player.wait(1);
}

fn mirror() -> Entity {
    Entity::Flow { cluster: EU, stream: "ORDERS".into(), source: 0 }
}

/// Returns the row of ORDERS in a region: the origin in us-east, or its mirror in eu-west.
fn orders_in(player: &mut Player, region: ClusterId) -> StreamRow {
    let stream = stream_in(region, "ORDERS");
    player.stage().stream_rows.iter().find(|row| row.entity == stream).unwrap().clone()
}

#[test]
fn a_mirror_is_a_line_from_its_origin_that_says_how_it_is() {
    let mut player = open_still_playground("mirror");
    publish(&mut player);
    let model = player.view_model();
    let [line] = &model.stage.flows[..] else { panic!("{:?}", model.stage.flows) };
    assert_eq!((line.entity.clone(), line.state), (mirror(), FlowState::InStep));
    let [origin, copy] = [US, EU].map(|region| orders_in(&mut player, region).rect);
    assert_eq!((line.path.point(0.0).y, line.path.point(1.0).y), (origin.bottom(), copy.y));
    assert_eq!(line.a11y, "mirror ORDERS in eu-west of ORDERS in us-east: up to date");
}

#[test]
fn a_flow_stands_out_when_it_or_its_origin_is_selected() {
    let mut player = open_still_playground("mirror");
    player.click(mirror());
    assert!(player.stage().flows[0].selected);
    player.click(stream_in(US, "ORDERS"));
    assert!(player.stage().flows[0].highlighted);
}

#[test]
fn a_mirror_that_is_cut_off_is_stalled_at_first_and_unreachable_later() {
    let mut player = open_still_playground("mirror");
    publish(&mut player);
    player.apply(CUT.between("us-east", "eu-west"));
    player.wait(5);
    assert_eq!(player.stage().flows[0].state, FlowState::Stalled);
    let badge = orders_in(&mut player, EU).badge.unwrap();
    assert_eq!(badge.label.tone, Token::Deliver, "a readable copy is not a fault");
    assert_contains(&player.stage().summary, "no contact");
    player.wait(50);
    assert_eq!(player.stage().flows[0].state, FlowState::Unreachable);
}

#[test]
fn what_is_deleted_at_the_origin_is_seen_to_stay_in_the_mirror() {
    let mut player = open_still_playground("mirror");
    let kept = |player: &mut Player| -> Vec<u64> {
        assert!(orders_in(player, US).cells.iter().all(|it| it.kind != CellKind::Retained));
        let cells = orders_in(player, EU).cells;
        cells.iter().filter(|cell| cell.kind == CellKind::Retained).map(|cell| cell.seq).collect()
    };
    assert_eq!(kept(&mut player), [0; 0]);
    player.play_line("nats stream rmm ORDERS 2 -f");
    assert_eq!(kept(&mut player), [2]);
    player.play_line("nats stream purge ORDERS -f");
    assert_eq!(kept(&mut player), [1, 2, 3]);
}

#[test]
fn badges_are_on_their_stream_rows_and_nothing_is_written_over_anything() {
    for (width, height) in [(792.0, 500.0), (820.0, 360.0), (390.0, 420.0)] {
        let mut player = open_still_playground("mirror");
        publish(&mut player);
        player.resize(width, height);
        let row = orders_in(&mut player, EU);
        let badge = row.badge.as_ref().unwrap();
        let panel = player.stage().clusters[1].rect;
        assert!(panel.contains(&badge.rect), "{width}: {badge:?}");
        assert!(badge.rect.contains(&badge.label.rect()), "{width}: {badge:?}");
        assert!(!badge.rect.overlaps(&row.name.rect()), "{width}: {badge:?}");
        assert!(row.cells.iter().all(|cell| !cell.rect.overlaps(&badge.rect)), "{width}");
        for kind in &row.kind {
            assert!(!badge.rect.overlaps(&kind.rect()), "{width}: {kind:?}");
        }
    }
}

#[test]
fn many_arrows_between_regions_are_reduced_to_those_of_the_selection() {
    let mut player = open_whole_picture();
    assert_eq!(player.stage().flows.len(), 1, "that within analytics");
    let orders = Some(stream_in(US, "ORDERS"));
    player.dispatch(PlayerCommand::Select(orders.clone()));
    let arrows = player.stage().flows.iter().filter(|line| line.origin == orders).count();
    assert_eq!(arrows, 3, "two mirrors and the aggregate");
}
