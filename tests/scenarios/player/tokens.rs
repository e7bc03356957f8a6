//! Messages as tokens, and the cells of a figure under steady traffic: a number of messages is a length, and
//! only the messages move.

use windtunnel_model::{CellKind, MarkState, TimerLook};
use windtunnel_shapes::{SLIDE_ATTRIBUTE, Shape, topology};

use super::legibility::{assert_no_findings, crossings, illegible};
use super::true_picture::check_stage;
use super::*;

const TICK_MS: f64 = 100.0;
/// The ticks between two pictures. They do not make a whole second, so the pictures catch every phase.
const TICKS_PER_PICTURE: u32 = 7;

pub(super) fn as_figure(mut player: Player, width: f64) -> Player {
    let height = player.figure_height(width);
    let hints = LayoutHints { is_figure: true, ..player.view().hints() };
    player.dispatch(PlayerCommand::SetHints(hints));
    legibility::resized(&mut player, (width, height));
    player
}

/// Opens a figure with one server, whose front matter has the app `shop`.
fn figure_with(front_matter: &str) -> Player {
    let text = format!(
        "---\ntitle: T\nsummary: S\ntopology:\n  east: n1\n{front_matter}\n---\nText.\n\
         ```controls\nbutton: Go\ndo: shop> nats pub -J orders.eu tea\n```\n"
    );
    as_figure(open_lesson(&parse_lesson(&text)), 680.0)
}

/// Lets the clock run, and returns pictures after checking that each is true and legible.
pub(super) fn pictures(player: &mut Player, seconds: u32) -> Vec<ViewModel> {
    let picture = |_| {
        for _ in 0..TICKS_PER_PICTURE {
            player.tick(TICK_MS);
        }
        let model = player.view_model();
        check_stage(player.world(), &model.stage).unwrap();
        assert_no_findings([illegible(&model), crossings(&model.stage)].concat());
        model
    };
    (0..seconds * 10 / TICKS_PER_PICTURE).map(picture).collect()
}

/// Returns the pictures of a packer that falls behind, in a stream with room for `limit` orders.
fn slow_packer(width: f64, limit: u32) -> Vec<ViewModel> {
    let text = windtunnel_testing::read_content("figures/retention-backlog.md");
    let text = text.replace("--max-msgs 8", &format!("--max-msgs {limit}"));
    let mut player = as_figure(open_lesson(&parse_lesson(&text)), width);
    press(&mut player, "Packing time", &[("time", "5s")]);
    pictures(&mut player, 40)
}

#[test]
fn a_backlog_is_a_row_of_equal_tokens_even_on_a_phone() {
    for (width, limit) in [(680.0, 16), (680.0, 8), (360.0, 8)] {
        let all = slow_packer(width, limit);
        let side = all[0].stage.stream_rows[0].token_side.unwrap();
        for model in &all {
            let orders = &model.stage.stream_rows[0];
            let is_token = |rect: Rect| (rect.w - side).abs() < 0.01;
            assert!(orders.cells.iter().all(|it| is_token(it.rect)));
            assert!(orders.cells.iter().all(|it| it.label.text == it.seq.to_string()));
            let stored = orders.cells.iter().filter(|it| it.kind.is_held());
            assert_eq!(stored.count() as u64, orders.messages);
            assert_eq!(orders.inlet_x, all[0].stage.stream_rows[0].inlet_x);
            assert!(orders.consumers[0].lane.as_ref().unwrap().pointer.is_some());
            let mut chips = model.motion.packets.iter().flat_map(|it| &it.chip);
            assert!(chips.all(|chip| chip.rect.w <= side));
        }
        let orders = &all.last().unwrap().stage.stream_rows[0];
        let lane = orders.consumers[0].lane.as_ref().unwrap();
        let gone = orders.cells.iter().find(|it| it.is_gone_by_harm()).unwrap();
        assert_eq!(lane.mark(gone.seq).unwrap().state, MarkState::Missed);
    }
}

#[test]
fn a_worker_stands_below_its_message_and_its_ring() {
    let all = slow_packer(680.0, 16);
    let mut places = Vec::new();
    let mut rings = 0;
    for model in &all {
        let stage = &model.stage;
        let packer = stage.apps.iter().find(|app| app.name.text == "packer").unwrap();
        let arrow = stage.arrows.iter().find(|it| it.app == packer.process).unwrap();
        let x = arrow.path.point(0.0).x;
        assert!((packer.rect.x..packer.rect.right()).contains(&x));
        places.push(packer.rect.x);
        let Some(task) = packer.chips.first().and_then(|chip| chip.label.as_ref()) else {
            continue;
        };
        let orders = &stage.stream_rows[0];
        let Some(token) = orders.cells.iter().find(|it| it.label.text == task.text) else {
            continue;
        };
        assert!((token.rect.centre().x - x).abs() < 0.01);
        if token.kind.is_held() {
            let ring = orders.timers.iter().find(|it| it.look == TimerLook::Ring).unwrap();
            assert!((ring.bar.centre().x - x).abs() < 0.01);
            rings += 1;
        }
    }
    places.dedup();
    assert!(rings > 0 && places.len() > 3, "{rings}, {places:?}");
    assert!(places.is_sorted_by(|a, b| a > b), "it falls behind without trembling: {places:?}");
}

#[test]
fn a_token_stays_the_same_element_when_the_stream_moves_on() {
    fn position(shapes: &[Shape], key: &str) -> Option<String> {
        shapes.iter().find_map(|shape| match &shape.key {
            Some(own) if own == key => {
                let (_, value) = shape.attributes.iter().find(|it| it.0 == SLIDE_ATTRIBUTE)?;
                Some(value.to_string())
            }
            _ => position(&shape.children, key),
        })
    }
    let mut player = as_figure(open_figure("retention-backlog"), 680.0);
    let mut after = |seconds| {
        let stage = pictures(&mut player, seconds).pop().unwrap().stage;
        let newest = stage.stream_rows[0].last_seq;
        (topology(&stage, "", ""), newest.to_string())
    };
    let (before, key) = after(3);
    let (later, _) = after(2);
    assert_ne!(position(&before, &key).unwrap(), position(&later, &key).unwrap());
}

#[test]
fn a_lag_and_a_gap_keep_their_columns_in_a_mirror() {
    let mut player = as_figure(open_figure("mirror-link"), 360.0);
    player.run(&[
        "fault cut us-east head-office",
        "shop> nats pub -J order tea --count 5",
        "shop> nats stream rmm ORDERS 11 -f",
    ]);
    let [origin, mirror] = ["ORDERS", "BACKUP"].map(|name| player.stream_row(name));
    let of = |seq: u64| origin.cells.iter().find(|it| it.seq == seq).unwrap();
    assert_eq!(of(11).kind, CellKind::Gap);
    let expected = mirror.cells.iter().filter(|it| it.kind == CellKind::Expected);
    assert_eq!(Vec::from_iter(expected.map(|it| it.seq)), [9, 10, 12, 13]);
    for token in &mirror.cells {
        assert_eq!(token.rect.x, of(token.seq).rect.x);
    }
}

#[test]
fn under_steady_traffic_the_cells_of_a_figure_keep_their_width() {
    let mut player = figure_with(
        "apps:\n  shop: east publisher subject=orders.eu every=1s\n  \
         packer: east worker stream=ORDERS consumer=packing processing=3s\n\
         setup:\n  nats stream add ORDERS --subjects 'orders.*' --max-msgs 8 --defaults",
    );
    player.dispatch(PlayerCommand::Play);
    let all = pictures(&mut player, 30);
    let rows = all[4..].iter().map(|model| &model.stage.stream_rows[0]);
    let mut widths: Vec<f64> = rows.flat_map(|row| &row.cells).map(|it| it.rect.w).collect();
    widths.dedup();
    assert_eq!(widths.len(), 1, "{widths:?}");
    let orders = &all.last().unwrap().stage.stream_rows[0];
    assert!(orders.first_seq > 10);
    assert_eq!(orders.cells.iter().filter(|it| it.kind.is_held()).count(), 8);
}

#[test]
fn the_only_message_shows_its_subject_if_a_filter_or_transform_looks_at_it() {
    let source = |settings: &str| {
        format!(r#"nats stream add COPY --source '{{"name":"ORDERS"{settings}}}' --defaults"#)
    };
    let transform = r#","subject_transforms":[{"src":"orders.*","dest":"all.{{wildcard(1)}}"}]"#;
    let consumer = "nats consumer add ORDERS europe --filter orders.eu --pull --defaults";
    for (setup, has_subject) in [
        (source(r#","filter_subject":"orders.eu""#), true),
        (source(transform), true),
        (consumer.to_owned(), true),
        (source(""), false),
    ] {
        let mut player = figure_with(&format!(
            "apps:\n  shop: east client\n\
             setup:\n  nats stream add ORDERS --subjects 'orders.*' --defaults\n  {setup}"
        ));
        press(&mut player, "Go", &[]);
        player.watch_seconds(3);
        let cell = &player.stream_row("ORDERS").cells[0];
        assert_eq!(cell.content.iter().any(|it| it.text == "orders.eu"), has_subject, "{setup}");
    }
}
