//! Holds each tooltip against its part, and the part's facts against the world: in figures, playgrounds and
//! random designs, after random presses and faults.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::{Replica, StreamView};
use windtunnel_model::{Bar, Cell, CellKind, Explanation, LinkLineKind, Rect};
use windtunnel_panels::explain::explain_all;
use windtunnel_player_testing::visitor::Action::{Fault, Press};
use windtunnel_player_testing::visitor::{HARM, Visitor, visit_all, visitors};
use windtunnel_query::copies::feed::Feed;
use windtunnel_query::outages::partition::is_region_down;
use windtunnel_testing::designs::Design;

use super::figures::draw;
use super::*;

/// The number of things that a visitor does.
const ACTIONS: usize = 5;
/// The screen times between two looks after an action, in milliseconds.
const LOOKS: [usize; 3] = [300, 900, 2_500];
/// The widths of a figure, in pixels.
const PHONE: f64 = 358.0;
const WIDE: f64 = 640.0;

/// The tooltips of one picture.
struct Check<'a> {
    world: &'a World,
    stage: &'a Stage,
    tooltips: Vec<Explanation>,
    found: Vec<String>,
}

impl Check<'_> {
    /// Returns the title and the text of the tooltip at a place.
    fn words_at(&self, rect: Rect) -> String {
        let all = self.tooltips.iter().filter(|it| it.rect == rect);
        all.map(|it| format!("{} | {}", it.title, it.text)).collect()
    }

    fn require(&mut self, is_true: bool, rule: &str, words: &str) {
        if !is_true {
            self.found.push(format!("{rule}: {words}"));
        }
    }

    fn cell(&mut self, cell: &Cell, replica: &Replica<'_>, has_own_row: bool) {
        let words = self.words_at(cell.rect);
        let stored = replica.stream.store().get(cell.seq);
        let says = |text: &str| words.contains(text);
        self.require(!words.is_empty(), "a cell has a tooltip", &format!("{cell:?}"));
        let subject = stored.map(|it| &it.subject);
        self.require(cell.facts.subject.as_ref() == subject, "it has its message", &words);
        let is_absent = ["was removed", "not stored here", "missing here", "not copied", "is lost"];
        self.require(is_absent.into_iter().any(says) == stored.is_none(), "it is stored", &words);
        if let (Some(value), Some(stored)) = (&cell.facts.value, stored) {
            let own = windtunnel_text::escaped(&stored.payload, 48);
            self.require(*value == own && says(value), "it has its value", &words);
            let is_last = replica.stream.store().last_of(&stored.subject).unwrap().seq == cell.seq;
            let is_wrong = says(if is_last { "an earlier value" } else { "current value" });
            self.require(!is_wrong, "it is current", &words);
        }
        let server = self.world.short_name(replica.server);
        let names_server = says(&format!(" on {server}")) || says(&format!("log of {server}"));
        self.require(!has_own_row || names_server, "it names its server", &words);
        let is_down = replica.state == ProcState::Down && cell.kind.is_held();
        self.require((says("is down.") || says("are down.")) == is_down, "it is down", &words);
        self.require(cell.harm.is_none_or(|it| says(it.state())), "it names its harm", &words);
    }

    fn bar(&mut self, bar: &Bar, replica: &Replica<'_>) {
        let words = self.words_at(bar.rect);
        let later = replica.stream.store().iter_from(*bar.seqs.start());
        let stored = later.take_while(|it| bar.seqs.contains(&it.seq)).count();
        let length = bar.seqs.clone().count();
        let alike = if bar.kind == CellKind::Live { stored } else { length - stored };
        let is_true = if words.contains("Some of them are") { alike > 0 } else { alike == length };
        self.require(is_true, "it covers all its messages", &words);
    }

    fn stream(&mut self, row: &StreamRow, view: &StreamView<'_>) {
        let best = view.best().unwrap();
        self.lag(row, view);
        for cell in
            row.cells.iter().chain(row.card.iter().flat_map(|it| &it.rows).flat_map(|it| &it.cells))
        {
            // The log of a leader without a majority follows the stream's own cells.
            if cell.kind != CellKind::Appended {
                self.cell(cell, best, false);
            }
        }
        for bar in &row.bars {
            self.bar(bar, best);
        }
        for own in &row.replicas {
            let Some(replica) = view.replicas.iter().find(|it| it.server == own.server) else {
                continue;
            };
            for cell in &own.cells {
                self.cell(cell, replica, true);
            }
            for bar in &own.bars {
                self.bar(bar, replica);
            }
            let hex = self.stage.servers.iter().find(|it| it.process == own.server).unwrap();
            let told =
                hex.a11y.split_once("at sequence ").map(|(_, rest)| rest.split([' ', ',']).next());
            let last = replica.stream.store().last_seq().to_string();
            self.require(told.is_none_or(|it| it == Some(&last)), "it has its sequence", &hex.a11y);
        }
        for drawn in &row.consumers {
            let Entity::Consumer { cluster, stream, name } = &drawn.entity else { continue };
            let view = self.world.consumer(*cluster, stream, name).unwrap();
            let consumer = view.best().unwrap().consumer;
            for mark in drawn.lane.iter().flat_map(|lane| &lane.marks) {
                let words = self.words_at(mark.rect);
                let state = mark.state.style().words;
                self.require(words.to_lowercase().contains(state), "it has its state", &words);
                let (first, last) = (*mark.seqs.start(), *mark.seqs.end());
                let covers = first == last || words.contains(&format!("{first} to {last}"));
                self.require(covers, "it names its range", &words);
                let is_pending = consumer.pending_ack(first).is_some();
                self.require(
                    is_pending || !words.contains("ends in"),
                    "its ack is pending",
                    &words,
                );
            }
        }
    }

    /// Checks that a copy's lag is that of its feeds, and that it says so if it leaves out missed messages.
    fn lag(&mut self, row: &StreamRow, view: &StreamView<'_>) {
        let feeds = Feed::all(self.world);
        let own = Vec::from_iter(feeds.iter().filter(|it| it.has_destination(view)));
        let state = row.state.as_deref().unwrap_or_default();
        let Some((before, after)) = state.split_once(" behind") else { return };
        let behind: u64 = own.iter().map(|it| it.behind()).sum();
        if own.is_empty() || after.contains("reports") {
            return;
        }
        let shown = before.rsplit(' ').next().unwrap();
        self.require(shown == windtunnel_text::grouped(behind), "it has its lag", state);
        let has_missed = own.iter().any(|it| it.missed > 0);
        self.require(after.contains("missed") == has_missed, "it says what it counts", state);
    }

    /// Checks that no tooltip names an app that has no card, or a server in a picture without servers.
    fn names(&mut self) {
        let servers = self.stage.servers.iter().filter(|it| !it.is_hidden).map(|it| it.process);
        let drawn = self.stage.apps.iter().map(|it| it.process).chain(servers);
        let drawn: Vec<&str> = drawn.map(|it| self.world.short_name(it)).collect();
        let all = self.world.servers().map(|(id, ..)| id).chain(self.world.apps());
        let all = all.map(|id| self.world.short_name(id));
        let left_out: Vec<&str> = all.filter(|name| !drawn.contains(name)).collect();
        for Explanation { title, text, .. } in self.tooltips.clone() {
            let words = format!("{title} | {text}");
            let names = |name: &&str| {
                let is_named = |before: &&str| {
                    [" ", ".", ","]
                        .iter()
                        .any(|after| words.contains(&format!("{before} {name}{after}")))
                };
                ["from", "to", "by", "on", "of", "."].iter().any(is_named)
            };
            self.require(!left_out.iter().any(names), "it names only what is drawn", &words);
        }
    }

    fn processes_and_links(&mut self) {
        let servers = self.stage.servers.iter().map(|it| (it.process, &it.details));
        for (process, details) in
            servers.chain(self.stage.apps.iter().map(|it| (it.process, &it.details)))
        {
            let own = self.world.sim().state(process).unwrap();
            for state in [ProcState::Down, ProcState::Paused] {
                let is_told = details.iter().any(|it| it == state.name());
                self.require(is_told == (own == state), "it has its state", &details.join(", "));
            }
        }
        let is_dark =
            |end: &ProcId| is_region_down(self.world, self.world.cluster_of(*end).unwrap());
        let between_regions = [LinkLineKind::Leaf, LinkLineKind::Gateway];
        let links = self.stage.links.iter().filter(|it| between_regions.contains(&it.kind));
        for link in Vec::from_iter(links.filter(|it| it.ends.iter().any(is_dark))) {
            let is_told = link.a11y.ends_with(link.state.fault_word().unwrap_or("down"));
            self.require(!link.connected && is_told, "it leads to a dead region", &link.a11y);
        }
    }
}

/// Returns the number of tooltips in the current picture, and what is false in them.
fn check(player: &mut Player) -> (usize, Vec<String>) {
    let model = player.view_model();
    let (world, stage) = (player.world(), &*model.stage);
    let tooltips = explain_all(stage, &model.motion, world.now());
    let mut check = Check { world, stage, tooltips, found: Vec::new() };
    for row in &stage.stream_rows {
        let (cluster, name) = row.entity.stream().unwrap();
        check.stream(row, &world.stream(cluster, name).unwrap());
    }
    check.names();
    check.processes_and_links();
    let packets = if stage.is_figure { &model.motion.packets[..] } else { &[] };
    for packet in packets {
        let chip = packet.chip.iter().flat_map(|it| &it.label);
        for label in chip.chain(packet.tag.iter().map(|it| &it.label)) {
            check.require(!label.text.contains("_INBOX"), "it has plain words", &label.text);
        }
    }
    (check.tooltips.len(), check.found)
}

/// Checks the current picture, and returns the number of its tooltips.
fn check_picture(player: &mut Player) -> Result<usize, String> {
    // In an overview, the picture of a running clock lags behind the world.
    player.dispatch(PlayerCommand::Pause);
    let (tooltips, found) = check(player);
    player.dispatch(PlayerCommand::Play);
    found.into_iter().next().map_or(Ok(tooltips), Err)
}

/// Returns the number of tooltips that were checked.
fn check_visit(visitor: &mut Visitor) -> Result<usize, String> {
    if visitor.playground.file.starts_with("figures/") {
        let width = if visitor.below(2) == 0 { PHONE } else { WIDE };
        let height = visitor.player.figure_height(width);
        draw(&mut visitor.player, width, height);
    } else if visitor.below(2) == 0 {
        visitor.player.dispatch(PlayerCommand::Fold(ClusterId::FIRST));
    }
    let mut tooltips = 0;
    for _ in 0..ACTIONS {
        visitor.do_one_of(&[Fault, Fault, HARM, Press, Press, Press]);
        for ms in LOOKS {
            visitor.pass(ms);
            tooltips += check_picture(&mut visitor.player)?;
        }
    }
    Ok(tooltips)
}

/// Builds a random design and breaks it. Returns the number of tooltips that were checked.
fn check_design(visitor: &mut Visitor) -> Result<usize, String> {
    let design = Design::random(visitor.seed);
    let mut world = playground_world("empty");
    type_lines(&mut world, &Vec::from_iter(design.lines()));
    visitor.player = Player::new(world);
    let mut tooltips = 0;
    for _ in 0..2 * ACTIONS {
        let region = design.regions[visitor.below(design.regions.len())];
        let server = format!("{region}/n{}", 1 + visitor.below(3));
        let line = match visitor.below(8) {
            0 => format!("fault dark {region}"),
            1 => format!("fault power-cut {server}"),
            2 => format!("fault pause {server}"),
            3 => "fault heal all".to_owned(),
            _ => design.writes[visitor.below(design.writes.len())].clone(),
        };
        visitor.player.enter(&line);
        visitor.log.push(line);
        if visitor.below(4) == 0 {
            let region = ClusterId(visitor.below(design.regions.len()));
            visitor.player.dispatch(PlayerCommand::Fold(region));
        }
        let ms = 100 * (1 + visitor.below(20));
        visitor.pass(ms);
        tooltips += check_picture(&mut visitor.player)?;
    }
    Ok(tooltips)
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn tooltips_are_true_of_their_parts_in_figures_and_playgrounds() {
    let files = playground_and_figure_files();
    let visitors = visitors(&files, seeds::chosen_or(0..2 * files.len() as u64));
    assert!(visit_all(visitors, check_visit).iter().any(|tooltips| *tooltips > 0));
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn tooltips_are_true_of_their_parts_in_random_designs() {
    let visitors = visitors(&["playgrounds/empty.md"], seeds::chosen_or(0..8));
    assert!(visit_all(visitors, check_design).iter().any(|tooltips| *tooltips > 0));
}

fn on_phone(figure: &str) -> Player {
    let mut player = open_figure(figure);
    let height = player.figure_height(PHONE);
    draw(&mut player, PHONE, height);
    player
}

fn words_on(cell: &Cell) -> Vec<&str> {
    cell.content.iter().map(|label| label.text.as_str()).collect()
}

#[test]
fn a_replica_that_is_behind_shows_and_explains_its_old_value() {
    let mut player = on_phone("key-value-stale");
    press(&mut player, "Raise the price", &[]);
    let mut seen = 0;
    for _ in 0..150 {
        player.tick(100.0);
        assert_eq!(check(&mut player).1, [""; 0]);
        let row = player.stream_row("KV_prices");
        let old = row.replicas[0].cells.iter().find(|it| it.seq == 1 && it.kind.is_held());
        let is_behind =
            row.replicas[0].cells.iter().all(|it| it.facts.value.as_deref() != Some("14"));
        if row.last_seq == 2 && is_behind {
            assert!(old.is_some_and(|it| words_on(it).contains(&"12")), "{:?}", row.replicas[0]);
            seen += 1;
        }
    }
    assert!(seen > 0);
    let stage = player.stage();
    let lines = Vec::from_iter(stage.apps.iter().flat_map(|it| &it.activity).map(|it| &it.text));
    for answer in ["12 from n1", "14 from n2"] {
        assert!(lines.iter().any(|it| it.ends_with(answer)), "{lines:?}");
    }
}

#[test]
fn a_renamed_subject_is_shown_on_a_phone() {
    let mut player = on_phone("sources-transform");
    for (control, subject) in
        [("Publish in Europe", "eu.orders.new"), ("Publish in the US", "us.orders.new")]
    {
        press(&mut player, control, &[]);
        player.watch_seconds(10);
        let cells = player.stream_row("GLOBAL").cells;
        assert!(words_on(cells.last().unwrap()).contains(&subject), "{cells:?}");
    }
}

/// Plays a press, and returns each tooltip that it has shown on the way.
fn tooltips_after(player: &mut Player, control: &str) -> BTreeSet<String> {
    press(player, control, &[]);
    let mut all = BTreeSet::new();
    for _ in 0..150 {
        player.tick(100.0);
        assert_eq!(check(player).1, [""; 0]);
        let model = player.view_model();
        all.extend(player.explanations(&model).iter().map(Explanation::spoken));
    }
    all
}

#[test]
fn a_leader_that_has_lost_orders_claims_only_what_it_has() {
    let mut player = on_phone("replicas-flush");
    let unflushed = player.stream_row("ORDERS").replicas[0].cells.clone();
    assert_eq!(unflushed.iter().filter(|it| it.kind == CellKind::Unflushed).count(), 2);
    let all = tooltips_after(&mut player, "Cut all power");
    for words in ["leader of ORDERS, its replica is at sequence 2.", "This server is down."] {
        assert!(all.iter().any(|it| it.ends_with(words)), "{all:#?}");
    }
}

#[test]
fn an_ack_from_an_app_without_a_card_names_no_app() {
    let mut player = open_figure("work-queue-crash");
    let height = player.figure_height(WIDE);
    draw(&mut player, WIDE, height);
    let model = player.view_model();
    let all = player.explanations(&model);
    let tick = all.iter().find(|it| it.title.starts_with("Message 1, for")).unwrap();
    assert_eq!(tick.text, "Acknowledged.");
}

#[test]
fn the_answer_to_a_direct_get_is_called_a_reply() {
    let all = tooltips_after(&mut on_phone("key-value-stale"), "Raise the price");
    assert!(all.iter().any(|it| it.starts_with("Reply from n1 to product-page")), "{all:#?}");
    assert!(!all.iter().any(|it| it.starts_with("Delivery")), "{all:#?}");
}

#[test]
fn an_app_that_crashes_during_its_upload_is_marked_inside_the_picture() {
    let mut player = on_phone("objects-broken");
    tooltips_after(&mut player, "Upload and crash");
    let stage = player.stage();
    let admin = stage.apps.iter().find(|it| it.name.text == "admin").unwrap();
    assert_eq!(admin.state, ProcState::Down);
    assert!(stage.bounds.contains(&admin.mark.as_ref().unwrap().rect), "{admin:?}");
}

#[test]
fn the_links_to_a_dead_region_are_down() {
    let mut world = playground_world("empty-regions");
    type_lines(&mut world, &["region add ap-south", "sleep 5", "fault dark us-east"]);
    let stage = Player::new(world).stage();
    let labels = stage.links.iter().flat_map(|it| &it.pill).map(|it| it.label.text.as_str());
    assert_eq!(Vec::from_iter(labels), ["down", "down"]);
}

#[test]
fn a_dead_server_has_nothing_of_a_stream_in_memory() {
    let mut world = playground_world("empty");
    let add = "nats stream add M --subjects m --storage memory --replicas 3 --defaults";
    type_lines(&mut world, &[add, "nats pub -J m one --count 3", "fault crash us-east"]);
    let mut player = Player::new(world);
    player.stage();
    player.dispatch(PlayerCommand::Fold(ClusterId::FIRST));
    let row = player.stream_row("M");
    assert!(row.message_cells().all(|it| !it.kind.is_held()), "{row:?}");
    assert!(row.kind[0].text.starts_with("in memory"), "the reason comes first: {:?}", row.kind);
    let stream = player.world().stream(ClusterId::FIRST, "M").unwrap();
    let with_log = windtunnel_query::streams::stream_content::last_seq_with_log;
    assert!(stream.replicas.iter().all(|it| with_log(it) == 0));
}

#[test]
fn an_app_no_longer_holds_a_message_that_its_consumer_is_done_with() {
    let mut world = playground_world("empty");
    let holds = |world: &mut World, lines: &[&str]| {
        type_lines(world, lines);
        Player::new(world.clone()).stage().apps.iter().any(|app| app.a11y.contains("holds #1"))
    };
    let setup = [
        "nats stream add S --subjects s --defaults",
        "nats consumer add S c --pull --wait 5s --defaults",
        "nats pub -J s one",
        "nats consumer next S c --no-ack",
    ];
    assert!(holds(&mut world, &setup));
    assert!(!holds(&mut world, &["sleep 6", "nats consumer next S c --ack", "sleep 1"]));
}
