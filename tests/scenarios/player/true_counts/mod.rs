//! After random controls, faults and changed limits in a playground or a talk, the page agrees with the
//! results, and a miss is final. `tests/swarm` holds the results themselves against a recount.
//!
//! `cargo xtask search misses` tries other seeds.

mod examples;

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

use windtunnel_console::console_for;
use windtunnel_diagnosis::diagnose_source;
use windtunnel_engine::kernel::{Machine, Rng};
use windtunnel_engine::world::results::{HistoryPoint, Results, StreamKey};
use windtunnel_lesson::playground::{self, PublishedPlayground};
use windtunnel_player_testing::visitor::{Visitor, random_fault, visit_all};
use windtunnel_query::copies::feed::{Feed, FeedState};

use super::true_picture::check_cells_and_badges;
use super::*;

/// The most things that a visitor does.
const MAX_ACTIONS: usize = 22;
/// The time within which a mirror or source finds its origin again: it pauses for up to two minutes.
const MAX_RECOVERY: Span = Span::secs(160);

/// The playgrounds with mirrors or sources across slow links, which are chosen more often than the others.
const WITH_COPIES: [&str; 2] = ["playgrounds/mirror.md", "playgrounds/sources.md"];
/// The line with which every visit begins, and which follows the deletion of a copy.
const ADD_COPY: &str = "stream add {stream}-COPY <--mirror|--source> {stream} <||--replicas 3|--storage memory> --defaults";
/// Lines for a random stream, with `<alternatives|in|brackets>`. Some fail, as a publish to a mirror does.
const STREAM_LINES: [&str; 15] = [
    "pub -J {subject} '{text}-{{Count}}' --count <1|3|6>",
    "pub -J {subject} '{text}-{{Count}}' --count <1|3|6>",
    "pub -J {subject} {text} -H Nats-Msg-Id:{stream}-<1|2>",
    "pub {subject} '{text}-{{Count}}' --count <1|4>",
    "stream edit {stream} -f <--max-msgs <1|3>|--max-msgs-per-subject 1|--discard new --max-msgs 4>",
    "stream edit {stream} -f --max-age <1s|5s> --dupe-window 1s",
    "stream <purge {stream}|purge {stream}|rmm {stream} <1|2|4>|rm {stream}> -f",
    "stream add {stream} --subjects {subject} --defaults",
    ADD_COPY,
    "stream rm {stream}-COPY -f",
    r#"stream edit {stream}-COPY -f --source '{"name":"{stream}","filter_subject":"<{subject}|*.*>"}'"#,
    "fault <crash {server} lose-disk|power-cut {server}|corrupt-message {server} {stream}>",
    "fault <dark {region}|pause {server}|<cut|black-hole> {region} {other region}>",
    "fault <duplicate {console}|lose-ack {console}|slow-disk {server} 500ms|crash-after-append {server}>",
    "fault heal all",
];

/// The worlds in which the talks rest, by file. Each is played when it is first needed.
#[derive(Default)]
struct Talks(BTreeMap<String, Vec<World>>);

impl Talks {
    fn stops(&mut self, file: &str) -> &[World] {
        self.0.entry(file.to_owned()).or_insert_with(|| {
            let mut stops = Vec::new();
            play_to_end(open_lesson(&read_lesson(file)), |player| {
                stops.push(player.world().clone())
            });
            stops
        })
    }
}

/// A visitor whose world is checked after each action.
struct Visit {
    visitor: Visitor,
    has_controls: bool,
    rng: Rng,
    /// The counts that were not zero at some time.
    seen: BTreeSet<Count>,
}

impl Borrow<Visitor> for Visit {
    fn borrow(&self) -> &Visitor {
        &self.visitor
    }
}

impl Visit {
    /// Begins in a playground or, for every third seed, at a random stop of a talk.
    fn new(seed: u64, talks: &mut Talks) -> Self {
        let mut rng = Rng::new(seed).fork("lines");
        let published = match seed % 3 {
            1 => PublishedPlayground::find(WITH_COPIES[rng.below(2) as usize]).unwrap(),
            _ => playground::ALL[rng.below(playground::ALL.len() as u64) as usize],
        };
        let mut visitor = Visitor::new(published, seed);
        let has_controls = !seed.is_multiple_of(3);
        if !has_controls {
            let mut files = lesson_files();
            files.retain(|file| file.starts_with("talks/"));
            files.sort();
            let file = &files[visitor.below(files.len())];
            let stops = talks.stops(file);
            let stop = visitor.below(stops.len());
            visitor.player = Player::new(stops[stop].clone());
            visitor.log = vec![format!("stop {stop} of {file} with seed {seed}")];
        }
        visitor.player.dispatch(PlayerCommand::SetPace(Pace::Clock { factor: 1.0 }));
        Self { visitor, has_controls, rng, seen: BTreeSet::new() }
    }

    /// Fills in a line for a random stream. An origin is chosen more often, because copies depend on it.
    fn stream_line(&mut self, pattern: &str) -> Option<String> {
        let world = self.visitor.player.world().clone();
        let mut streams = world.streams();
        streams.extend(world.sourcings().iter().filter_map(|it| it.origin(&world)));
        let stream = streams.get(self.visitor.below(streams.len().max(1)))?;
        let server = stream.replicas[self.visitor.below(stream.replicas.len())].server;
        let subjects = &stream.config()?.subjects;
        let subject =
            subjects.first().map_or("orders.new", String::as_str).replace(['*', '>'], "a");
        let regions = &world.topology().clusters;
        let console = console_for(&world, stream.cluster, "cli");
        let line = choose_alternatives(pattern, &mut self.rng)
            .replace("{stream}", stream.name)
            .replace("{subject}", &subject)
            .replace("{text}", &format!("line{}", self.visitor.log.len()))
            .replace("{server}", world.name(server))
            .replace("{region}", &world.cluster_name(server))
            .replace("{other region}", &regions[self.visitor.below(regions.len())].name)
            .replace("{console}", &console);
        Some(if line.starts_with("fault") { line } else { format!("{console}> nats {line}") })
    }

    /// Returns a random line; none for a random control.
    fn choose_line(&mut self) -> Option<String> {
        let pattern = STREAM_LINES[self.visitor.below(STREAM_LINES.len())];
        match self.visitor.below(8) {
            0 => Some(random_fault(&mut self.visitor)),
            1 | 2 if self.has_controls => None,
            _ => self.stream_line(pattern),
        }
    }

    /// Enters a line or uses a random control, and lets some time pass.
    fn act(&mut self, line: Option<String>) {
        let visitor = &mut self.visitor;
        if line.is_some() || self.has_controls {
            visitor.enter_or_press(line);
        }
        let pause = Span::millis([20, 300, 300, 2_000, 6_000][visitor.below(5)]);
        visitor.log.push(format!("({pause})"));
        visitor.player.complete(PlayerCommand::SeekTime(visitor.player.world().now() + pause));
    }

    /// Checks that each message has exactly one outcome, and notes the counts that are not zero.
    fn check_outcomes(&mut self, results: &Results) -> Result<(), String> {
        self.seen.extend(Count::ALL.into_iter().filter(|it| results.count(*it) > 0));
        let outcomes: u64 = Count::OUTCOMES.into_iter().map(|it| results.count(it)).sum();
        let published = results.count(Count::Published);
        if outcomes != published {
            return Err(format!("{published} are published, but {outcomes} have an outcome"));
        }
        Ok(())
    }

    fn run(&mut self) -> Result<(), String> {
        self.check_outcomes(&self.visitor.player.world().results())?;
        for action in 0..MAX_ACTIONS - self.visitor.below(MAX_ACTIONS / 2) {
            let needs_copy = action == 0
                || self.visitor.log.iter().nth_back(1).is_some_and(|it| it.ends_with("-COPY -f"));
            let line = if needs_copy { self.stream_line(ADD_COPY) } else { self.choose_line() };
            self.act(line);
            self.check_outcomes(&self.visitor.player.world().results())?;
        }
        check_page(&mut self.visitor.player)?;

        self.visitor.log.push("heal a clone".to_owned());
        let mut world = self.visitor.player.world().clone();
        let misses = final_misses(&world);
        recover(&mut world);
        self.check_outcomes(&world.results())?;
        if let Some(miss) = misses.difference(&final_misses(&world)).next() {
            return Err(format!("{miss:?} is no longer missed"));
        }
        check_page(&mut Player::new(world))
    }
}

/// Returns each miss as the moment of its publish and the stream that lacks the message. A message without an
/// ack is left out, because its publisher may try again.
fn final_misses(world: &World) -> BTreeSet<(HistoryPoint, StreamKey)> {
    let mut misses = BTreeSet::new();
    for entry in world.results().entries(Count::Acknowledged) {
        let message = entry.message;
        misses.extend(message.missed.iter().map(|it| (message.published, it.copy.clone())));
    }
    misses
}

/// Ends all faults, and lets time pass until all mirrors and sources have caught up, if they can.
fn recover(world: &mut World) {
    world.apply_input(&Input::HealAll);
    let end = world.now() + MAX_RECOVERY;
    let is_recovering = |feed: &Feed<'_>| {
        !matches!(feed.state, FeedState::InStep | FeedState::Incomplete | FeedState::Orphaned)
    };
    loop {
        world.run_until(world.now() + Span::secs(3));
        if world.now() >= end || !Feed::all(world).iter().any(is_recovering) {
            return;
        }
    }
}

/// Checks that the stage shows the counts of the results, and that a stream which has missed messages is
/// nowhere called up to date.
fn check_page(player: &mut Player) -> Result<(), String> {
    let stage = player.stage();
    let world = player.world().clone();
    check_cells_and_badges(&world, &stage)?;
    let results = world.results();
    for copy in world.streams() {
        let mut misses = results.entries(Count::Missed).flat_map(|it| &it.message.missed);
        if !misses.any(|it| it.copy == copy.key()) {
            continue;
        }
        let entity = Entity::Stream { cluster: copy.cluster, name: copy.name.clone() };
        let row = stage.stream_rows.iter().find(|row| row.entity == entity);
        if format!("{row:?}").contains("up to date") {
            return Err(format!("{} has missed messages, but is drawn as up to date", copy.name));
        }
        let config = copy.config().unwrap();
        let sources: Vec<_> = config.mirror.iter().chain(&config.sources).collect();
        let is_diagnosed = sources.iter().any(|it| diagnose_source(&world, &copy, it).is_some());
        let is_incomplete = stage.feeds.iter().any(|feed| {
            feed.state == FeedState::Incomplete
                && matches!(&feed.entity, Entity::Feed { cluster, stream, .. }
                    if *cluster == copy.cluster && stream == copy.name)
        });
        if is_incomplete && !is_diagnosed {
            return Err(format!("{} has missed messages, but no diagnosis", copy.name));
        }
    }
    Ok(())
}

/// Checks some seeds, and returns the counts that were not always zero.
fn check_visits(seeds: Range<u64>) -> Vec<Count> {
    let mut talks = Talks::default();
    let visits = seeds.map(|seed| Visit::new(seed, &mut talks));
    visit_all(visits, |visit| visit.run().map(|()| Vec::from_iter(visit.seen.clone()))).concat()
}

#[test]
fn the_page_agrees_with_the_counts() {
    assert!(check_visits(0..8).contains(&Count::Missed));
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_page_agrees_with_the_counts_for_many_more_visitors() {
    let seen = check_visits(seeds::chosen_or(8..60));
    if seeds::are_default() {
        // To agree on zero proves little.
        for count in
            Count::OUTCOMES.into_iter().chain([Count::Lost, Count::Missed, Count::StoredTwice])
        {
            assert!(seen.contains(&count), "no visitor has seen {count:?}");
        }
    }
}
