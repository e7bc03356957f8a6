//! The plain picture of a figure: what it leaves out until the file or a fault asks for it, its arrows, and a
//! bucket by its keys alone.

use windtunnel_model::traffic_class::Class;
use windtunnel_model::{CellKind, Packet, Path};
use windtunnel_shapes::topology;

use super::figures::{draw, figure, findings};
use super::legibility::assert_no_findings;
use super::*;

const ONE_REGION: &str = "  east: n1 n2 n3";
const TWO_REGIONS: &str = "  east: n1 n2 n3\n  west: n1\nlinks:\n  west east: 300ms";

/// Returns a figure with a writer, a replicated stream and a worker.
fn shop(topology: &str, draw_line: &str) -> Player {
    let text = format!(
        "---\ntitle: T\nsummary: S\n{draw_line}topology:\n{topology}\napps:\n  shop: east client\n  \
         biller: east worker stream=ORDERS consumer=billing\nsetup:\n  \
         nats stream add ORDERS --subjects order --replicas 3 --defaults\n---\nText.\n```controls\n\
         button: Go\ndo: shop> nats pub -J order tea\n```\n"
    );
    let mut player = open_lesson(&parse_lesson(&text));
    let height = player.figure_height(640.0);
    draw(&mut player, 640.0, height);
    player.watch_seconds(2);
    player
}

fn svg(player: &mut Player) -> String {
    topology(&player.stage(), "", "").iter().map(ToString::to_string).collect()
}

/// Returns the packets of every tenth of a second.
fn packets_during(player: &mut Player, seconds: usize) -> Vec<Packet> {
    let mut packets = Vec::new();
    for _ in 0..10 * seconds {
        player.tick(100.0);
        packets.extend(player.view_model().motion.packets);
    }
    packets
}

fn texts(packets: &[Packet]) -> Vec<String> {
    let chips = packets.iter().filter_map(|it| it.chip.as_ref()?.label.as_ref());
    let tags = packets.iter().filter_map(|it| Some(&it.tag.as_ref()?.label));
    chips.chain(tags).map(|label| label.text.clone()).collect()
}

#[test]
fn servers_and_routine_statuses_appear_only_if_the_file_asks() {
    for topology in [ONE_REGION, TWO_REGIONS] {
        let mut plain = shop(topology, "");
        let picture = svg(&mut plain);
        assert!(!picture.contains("server__hex") && !picture.contains(">3 replicas<"));
        assert_eq!(picture.contains("cluster__panel"), topology == TWO_REGIONS);
        assert!(plain.stage().apps.iter().all(|app| app.activity.is_none()));

        let mut asked = shop(topology, "draw: replicas status\n");
        let picture = svg(&mut asked);
        assert!(picture.contains("server up crowned") && picture.contains(">3 replicas<"));
        assert!(asked.stage().apps.iter().all(|app| app.activity.is_some()));
    }
}

#[test]
fn a_fault_of_a_server_is_seen_and_moves_nothing() {
    for (fault, words) in [("crash", "n2 is down"), ("pause", "n2 is paused")] {
        for topology in [ONE_REGION, TWO_REGIONS] {
            let mut player = shop(topology, "");
            let frame = player.stream_row("ORDERS").rect;
            player.enter(&format!("fault {fault} east/n2"));
            player.watch_seconds(1);
            let stage = player.stage();
            if topology == ONE_REGION {
                assert_contains(&stage.clusters[0].warning.as_ref().unwrap().label.text, words);
            } else {
                let hidden: Vec<bool> = stage.servers.iter().map(|it| it.is_hidden).collect();
                assert_eq!(hidden, [false, false, false, true]);
            }
            assert_eq!(player.stream_row("ORDERS").rect, frame);
            for width in [358.0, 640.0] {
                let height = player.figure_height(width);
                assert_no_findings(findings(&mut player, width, height));
            }
        }
    }
}

#[test]
fn a_pull_request_travels_only_if_the_file_asks() {
    for (draw_line, has_api) in [("", false), ("draw: api\n", true)] {
        let mut player = shop(ONE_REGION, draw_line);
        press(&mut player, "Go", &[]);
        let classes: Vec<Class> =
            packets_during(&mut player, 4).iter().map(|it| it.class).collect();
        assert!(classes.contains(&Class::Publish) && classes.contains(&Class::Deliver));
        assert_eq!(classes.contains(&Class::Control), has_api);
    }
}

/// Returns the arrows that lead down into a stream from an app.
fn writer_arrows(stage: &Stage) -> Vec<Path> {
    let ends_at_stream = |path: &&Path| {
        stage.stream_rows.iter().any(|it| (it.rect.y - path.point(1.0).y).abs() < 0.5)
    };
    stage.arrows.iter().map(|arrow| &arrow.path).filter(ends_at_stream).cloned().collect()
}

#[test]
fn the_arrow_of_a_writer_is_there_from_the_start_and_stays_in_place() {
    let cases = [
        (figure("streams-store"), "Publish an order", 1),
        (figure("key-value-race"), "Both change the price", 2),
        (figure("sources-order"), "Publish in Europe", 2),
        (open_playground("mirror"), "Publish an order", 1),
    ];
    for (mut player, button, writers) in cases {
        let arrows = writer_arrows(&player.stage());
        assert_eq!(arrows.len(), writers, "{button}");
        press(&mut player, button, &[]);
        for _ in 0..20 {
            player.tick(200.0);
            assert_eq!(writer_arrows(&player.stage()), arrows, "{button}");
        }
    }
}

#[test]
fn the_arrows_of_writers_in_our_figures_are_long() {
    // In these, no app writes to a stream of its own region.
    let without_writer = ["figures/mirror-read-only.md", "figures/objects-info.md"];
    let mut found = Vec::new();
    for file in figure_files() {
        let has_writer = !without_writer.contains(&file.as_str());
        let mut player = open_lesson(&read_lesson(&file));
        for width in [358.0, 680.0] {
            let height = player.figure_height(width);
            let stage = draw(&mut player, width, height).stage;
            let arrows = writer_arrows(&stage);
            if has_writer && arrows.is_empty() && stage.clusters[0].fold.folded {
                found.push(format!("{file} at {width}: no arrow"));
            }
            for arrow in arrows {
                let length = arrow.point(1.0).y - arrow.point(0.0).y;
                if length < 50.0 {
                    found.push(format!("{file} at {width}: {length}"));
                }
            }
        }
    }
    assert_no_findings(found);
}

#[test]
fn a_race_shows_conditions_in_flight_and_results_on_the_cards() {
    let mut player = figure("key-value-race");
    let results = |player: &mut Player| -> Vec<String> {
        player.stage().apps.iter().map(|app| app.activity.clone().unwrap().text).collect()
    };
    press(&mut player, "Both change the price", &[]);
    let seen = texts(&packets_during(&mut player, 5));
    for text in ["mug = 14 if rev 1", "mug = 9 if rev 1", "rev 2", "rejected"] {
        assert!(seen.iter().any(|it| it == text), "{text}: {seen:?}");
    }
    assert_eq!(results(&mut player), ["revision 2", "wrong revision"]);

    press(&mut player, "Bob reads and retries", &[]);
    let seen = texts(&packets_during(&mut player, 5));
    for text in ["get mug", "#2 mug = 14", "mug = 9 if rev 2"] {
        assert!(seen.iter().any(|it| it == text), "{text}: {seen:?}");
    }
    assert_eq!(results(&mut player), ["revision 2", "revision 3"]);
}

#[test]
fn a_press_that_waits_for_a_time_goes_on_without_an_event() {
    let mut player = figure("key-value-race");
    press(&mut player, "Both change the price", &[]);
    let began = player.world().now();
    packets_during(&mut player, 3);
    let bob = player.world().client(player.world().process("bob").unwrap()).unwrap();
    let (_, update) = bob.ops().rfind(|(_, op)| op.part_of.is_none()).unwrap();
    let waited = update.started.since(began);
    assert!(Span::millis(2_700) <= waited && waited <= Span::millis(2_800), "{waited}");
}

#[test]
fn a_bucket_shows_its_keys_alone_in_a_figure_and_on_a_full_page() {
    for mut player in [figure("key-value-race"), open_figure("key-value-race")] {
        press(&mut player, "Both change the price", &[]);
        player.watch_seconds(5);
        let row = player.stage().stream_rows[0].clone();
        assert!(row.cells.is_empty() && row.switch.is_none());
        let kinds: Vec<CellKind> = row.all_cells().map(|cell| cell.kind).collect();
        assert_eq!(kinds, [CellKind::Old, CellKind::Current]);
    }
}
