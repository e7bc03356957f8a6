//! The lanes of consumers: their marks, the way of a delivery and its ack, and lanes that do not all fit.

use windtunnel_model::{ConsumerLane, ConsumerMark, MarkCount, MarkState, Point};

use super::legibility::{illegible, resized};
use super::true_picture::check_stage;
use super::*;

fn consumer<'a>(stage: &'a Stage, wanted: &str) -> Option<&'a ConsumerMark> {
    let mut all = stage.stream_rows.iter().flat_map(|row| &row.consumers);
    all.find(|it| matches!(&it.entity, Entity::Consumer { name, .. } if **name == *wanted))
}

fn lane(player: &mut Player, name: &str) -> ConsumerLane {
    consumer(&player.stage(), name).unwrap().lane.as_ref().unwrap().clone()
}

/// Uses a control, and returns the places of the packets of a class in the next second.
fn track(player: &mut Player, label: &str, class: Class) -> Vec<Point> {
    press(player, label, &[]);
    let mut places = Vec::new();
    for _ in 0..200 {
        player.tick(5.0);
        let motion = player.view_model().motion;
        places.extend(motion.packets.iter().filter(|it| it.class == class).map(|it| it.at));
    }
    places
}

#[test]
fn the_pointer_is_at_the_message_that_the_next_fetch_gets() {
    let mut player = open_playground("streams");
    let app = player.world().process("your-app").unwrap();
    let mut pointers = Vec::new();
    for label in ["Fetch next", "Fetch next", "Nak", "Nak", "Fetch next", "Fetch next"] {
        let next = lane(&mut player, "billing").next;
        press(&mut player, label, &[]);
        player.watch_seconds(1);
        if label != "Nak" {
            let fetched = player.world().client(app).unwrap().unanswered().pop().unwrap();
            assert_eq!(next, Some(fetched.delivery.stream_seq));
            pointers.extend(next);
        }
    }
    assert_eq!(pointers, [2, 3, 3, 2], "redeliveries come in the order of their NAKs");
}

#[test]
fn a_delivery_goes_from_its_message_through_the_lane_and_its_ack_returns_to_the_mark() {
    let mut player = open_playground("streams");
    let stage = resized(&mut player, (1066.0, 580.0)).stage;
    let cell = stage.stream_rows[0].cells[1].rect;
    let mark = lane(&mut player, "billing").mark(2).unwrap().rect;
    let card = stage.apps.iter().find(|app| app.name.text == "your-app").unwrap().rect.grow(30.0);
    let is_in = |rect: Rect, at: &Point| rect.contains(&Rect::around(*at, 0.0));

    let delivery = track(&mut player, "Fetch next", Class::Deliver);
    assert!(is_in(cell, &delivery[0]) && is_in(card, delivery.last().unwrap()), "{delivery:?}");
    assert!(delivery.iter().any(|at| is_in(mark, at)), "{delivery:?}");
    let ack = track(&mut player, "Ack", Class::Ack);
    assert!(is_in(card, &ack[0]) && is_in(mark, ack.last().unwrap()), "{ack:?}");
}

#[test]
fn compared_streams_stand_in_the_order_of_their_creation_and_share_their_columns() {
    let stage = resized(&mut open_playground("retention"), (1066.0, 580.0)).stage;
    let rows = ["LIMITS", "INTEREST", "WORK"]
        .map(|name| stage.stream_rows.iter().find(|row| row.stream_name() == name).unwrap());
    for [upper, lower] in rows.array_windows() {
        assert!(upper.rect.bottom() < lower.rect.y);
        assert!(upper.cells.iter().map(|it| it.rect.x).eq(lower.cells.iter().map(|it| it.rect.x)));
    }
    let shop = stage.apps.iter().find(|app| app.name.text == "shop").unwrap();
    assert!(shop.rect.right() < rows[0].rect.x);
    assert_eq!(stage.arrows.iter().filter(|arrow| arrow.app == shop.process).count(), 3);
}

#[test]
fn twelve_consumers_on_ten_thousand_messages_are_true_and_the_selected_one_keeps_its_lane() {
    let mut player = open_playground("empty");
    player.dispatch(PlayerCommand::SetReducedMotion(true));
    player.run(&["nats stream add S --subjects s --defaults"]);
    player.run(&["nats pub s x --count 10000"]);
    for n in 0..12 {
        let start = 1 + 900 * n;
        player.run(&[&format!("nats consumer add S c{n} --pull --deliver {start} --defaults")]);
    }
    resized(&mut player, (1066.0, 580.0));
    let last = consumer(&player.stage(), "c11").unwrap().entity.clone();
    let far_behind = lane(&mut player, "c1");
    let range = far_behind.mark(far_behind.next.unwrap()).unwrap();
    assert_eq!(
        (range.state, range.count),
        (MarkState::Undelivered, Some(MarkCount::Exact(range.seqs.end() - 900)))
    );

    player.click(last);
    for (width, height, lanes) in [(1066.0, 580.0, 12), (700.0, 370.0, 8), (390.0, 380.0, 4)] {
        let model = resized(&mut player, (width, height));
        assert_eq!(model.stage.stream_rows[0].messages, 10_000);
        assert_eq!(model.stage.stream_rows[0].consumers.len(), lanes);
        assert!(consumer(&model.stage, "c11").is_some());
        assert_eq!(check_stage(player.world(), &model.stage), Ok(Vec::new()));
        assert_eq!(illegible(&model), [""; 0]);
    }
}
