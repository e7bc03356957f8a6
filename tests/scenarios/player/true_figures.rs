//! What the picture of a figure must say, even on a phone: no count is wrong, and nothing that the figure is
//! about is left out or cut short.

use windtunnel_model::{CellKind, Label};

use super::figures::draw;
use super::*;

const PHONE: f64 = 358.0;
const COLUMN: f64 = 640.0;

fn open(name: &str, width: f64) -> Player {
    sized(open_figure(name), width)
}

fn sized(mut player: Player, width: f64) -> Player {
    let height = player.figure_height(width);
    draw(&mut player, width, height);
    player
}

/// Presses each control, and watches for some seconds after it.
fn press_all(player: &mut Player, labels: &[&str], seconds: u32) {
    for label in labels {
        press(player, label, &[]);
        player.watch_seconds(seconds);
    }
}

fn joined<'a>(labels: impl IntoIterator<Item = &'a Label>) -> String {
    labels.into_iter().map(|label| label.text.as_str()).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_lower_max_deliver_does_not_lower_the_count_of_deliveries() {
    let mut player = open("work-queue-poison", COLUMN);
    press_all(&mut player, &["Start the packers"], 15);
    let deliveries = |player: &mut Player| -> u64 {
        let cell = player.stream_row("TASKS").cells.remove(0);
        let words = joined(cell.content.iter().chain(&cell.note));
        let (_, count) = words.split_once("delivered ").expect(&words);
        count.split('×').next().unwrap().parse().unwrap()
    };
    let before = deliveries(&mut player);
    press_all(&mut player, &["Set max deliver to 3"], 10);
    assert!(before > 3 && deliveries(&mut player) >= before, "{before}");
}

#[test]
fn a_mirror_has_red_cells_for_what_it_will_never_get_and_plain_ones_for_the_rest() {
    let mut player = open("mirror-archive", PHONE);
    press_all(&mut player, &["Cut the link"], 2);
    // The second press of the switch heals the link.
    for label in ["Publish five orders", "Cut the link"] {
        press_all(&mut player, &[label], 20);
        let cells = player.stream_row("BACKUP").cells;
        let gone = cells.iter().filter(|it| it.is_gone_by_harm());
        assert_eq!(Vec::from_iter(gone.map(|it| it.seq)), [4, 5], "{label}");
        assert_eq!(cells[0].kind, CellKind::Live);
    }
}

#[test]
fn an_emptied_row_accounts_for_all_its_messages() {
    let mut player = open("replicas-backup", PHONE);
    press_all(&mut player, &["Purge the stream"], 10);
    for row in player.stream_row("ORDERS").replicas {
        let words = joined(row.range_labels.iter().chain(row.cells.iter().map(|it| &it.label)));
        assert!(words.starts_with("#1") && words.contains('2'), "{words}");
    }
}

#[test]
fn removed_messages_stand_before_the_stored_ones() {
    let text = windtunnel_testing::read_content("figures/retention-limits.md");
    let text = text.replace("--max-msgs 3", "--max-msgs 4");
    let mut player = sized(open_lesson(&parse_lesson(&text)), PHONE);
    press_all(&mut player, &["Publish an order"; 3], 3);
    for seq in 2..=4 {
        player.run_ok(&format!("nats stream rmm ORDERS {seq} -f"));
        let row = player.stream_row("ORDERS");
        assert_eq!(row.remark, None);
        assert!(row.range_labels.iter().all(|it| it.at.x < row.cells[0].rect.x));
    }
}

#[test]
fn a_copy_between_two_spokes_passes_the_hub() {
    for width in [PHONE, COLUMN] {
        let stage = open("regions-orders", width).stage();
        assert!(stage.has_hub && stage.hidden_streams == 0);
    }
}

#[test]
fn a_number_of_two_digits_has_room_in_its_token() {
    let mut player = open("replicas-quorum", PHONE);
    player.dispatch(PlayerCommand::Play);
    player.watch_seconds(12);
    let tokens = &player.stream_row("ORDERS").replicas[0].cells;
    assert!(tokens.iter().any(|token| token.label.text.len() == 2), "{tokens:?}");
    for token in tokens {
        assert!(token.label.rect().w + 4.0 <= token.rect.w, "{token:?}");
    }
}

#[test]
fn a_command_of_the_console_moves_nothing() {
    let mut player = open("work-queue-poison", COLUMN);
    let cards = |player: &mut Player| Vec::from_iter(player.stage().apps.iter().map(|it| it.rect));
    let before = cards(&mut player);
    press(&mut player, "Start the packers", &[]);
    press(&mut player, "Set max deliver to 3", &[]);
    for _ in 0..20 {
        assert_eq!(cards(&mut player), before);
        player.tick(100.0);
    }
}

#[test]
fn the_words_of_harm_are_whole_under_steady_traffic() {
    for width in [PHONE, COLUMN] {
        let mut player = open("streams-retry", width);
        press(&mut player, "Lose an ack", &[]);
        let mut words = String::new();
        for _ in 0..12 {
            player.watch_seconds(1);
            let cells = player.stream_row("ORDERS").cells;
            words += &joined(cells.iter().flat_map(|it| it.content.iter().chain(&it.note)));
        }
        assert!(words.contains("stored twice") && !words.contains('…'), "{words}");
    }
}

#[test]
fn an_empty_hub_keeps_no_room_for_a_stream() {
    let height = open_figure("regions-tasks").figure_height(COLUMN);
    assert!(height < 500.0, "{height}");
}

#[test]
fn a_card_shows_the_info_of_an_object() {
    let mut player = open("objects-info", PHONE);
    press_all(&mut player, &["Get the info"], 5);
    assert_contains(&joined(player.stage().apps.iter().flat_map(|it| &it.activity)), "3 chunks");
}

#[test]
fn healthy_steady_traffic_has_nothing_to_skip() {
    for name in ["regions-hub", "sources-outage"] {
        let mut player = open(name, COLUMN);
        player.dispatch(PlayerCommand::Play);
        for tick in 0..150 {
            player.tick(100.0);
            assert!(!player.view_model().playback.can_skip, "{name} at {tick}");
        }
    }
}

#[test]
fn a_lane_beside_tokens_keeps_its_status_while_tasks_wait() {
    let mut player = open("work-queue-crash", COLUMN);
    player.run_ok("nats pub -J tasks.pack parcel --count 40");
    assert_contains(&joined(&player.stream_row("TASKS").consumers[0].labels), "to deliver");
}

#[test]
fn a_phone_shows_the_room_of_a_store_and_the_history_of_a_key() {
    assert_contains(&joined(&open("objects-room", PHONE).stage().stream_rows[0].kind), "of 1 MiB");
    let mut player = open("key-value-delete", PHONE);
    press_all(&mut player, &["Delete the key"], 5);
    assert_eq!(player.stage().stream_rows[0].all_cells().count(), 3);
}
