//! The test of a design, as the page uses it. Its numbers are counted again from the runs that *Watch* shows.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::{self, Call, CallOutcome};
use windtunnel_engine::kernel::{InputReplayer, Machine, Replayed, Time};
use windtunnel_engine::world::{Addressee, EventKind, Note};
use windtunnel_player_testing::*;

use super::{StopEnding, TestReport, TestRow};
use crate::WhatIf;
use crate::tests::page::Page;

const SMALL_DESIGN: &[&str] = &[
    "nats stream add ORDERS --subjects 'orders.>' --replicas 3 --defaults",
    "nats consumer add ORDERS billing --pull --defaults",
    "cli-eu-west> nats stream add COPY --mirror '{\"name\":\"ORDERS\",\"domain\":\"us-east\"}' --defaults",
    "nats pub -J orders.new x --count 3",
];

impl Page {
    fn with_design(playground: &str, lines: &[&str]) -> Self {
        let mut player = open_playground(playground);
        for line in lines {
            player.run_ok(line);
        }
        Self { player, what_if: WhatIf::default() }
    }

    fn finish(&mut self) {
        while self.call("the test", WhatIf::work) {}
        self.player.finish_work();
    }

    fn test(&mut self) -> TestReport {
        self.call("the button", WhatIf::test_design);
        self.finish();
        self.what_if.model().test
    }

    fn watch_row(&mut self, index: usize) {
        self.call("Watch", |what_if, stage| what_if.watch(stage, index));
        self.finish();
    }
}

fn row<'a>(report: &'a TestReport, label: &str) -> &'a TestRow {
    report.rows.iter().find(|row| row.label == label).expect(label)
}

fn damage(row: &TestRow, count: Count) -> u64 {
    let parts = row.damage.iter().filter(|it| it.label == count.label()).flat_map(|it| &it.parts);
    parts.map(|(_, number)| number).sum()
}

/// Returns the seconds of each stop in the groups whose words begin so.
fn seconds(row: &TestRow, start: &str) -> Vec<u64> {
    let groups = row.stops.iter().filter(|group| group.what.starts_with(start));
    let mut all: Vec<u64> = groups.flat_map(|it| &it.stops).map(|stop| stop.seconds).collect();
    all.sort_unstable();
    all
}

/// What an onlooker counts in the run on the stage. It uses nothing of the code that made the report.
#[derive(Default)]
struct Recount {
    /// The times of the calls that succeeded, by client, subject and whether it is a write.
    successes: BTreeMap<(String, String, bool), BTreeSet<Time>>,
    /// The times of the first and the last call.
    span: Option<(Time, Time)>,
    /// For each second, the copies that hear nothing from a working origin.
    silent_copies: BTreeMap<String, u64>,
    /// For each second, the durable consumers without a leader.
    leaderless: BTreeMap<String, u64>,
    unreachable: u64,
    harm: BTreeMap<Count, u64>,
}

impl Recount {
    fn new(player: &Player) -> Self {
        let playback = player.playback();
        let is_tests_call = |input: &Input| matches!(input, Input::Call { client, .. } if client.starts_with("test-"));
        let first = playback.inputs().iter().find(|it| is_tests_call(&it.input)).unwrap().position;
        let mut world = World::new(playback.start_topology().clone()).unwrap();
        let mut before = world.results();
        let inputs = playback.inputs().iter().cloned();
        let mut replayer = InputReplayer::new(inputs, playback.last_world().position());
        let mut recount = Self::default();
        let mut started = BTreeMap::new();
        loop {
            match replayer.advance(&mut world) {
                Replayed::End => break,
                Replayed::Step => {}
                Replayed::Input(logged) => {
                    world.idle_until(logged.at);
                    if logged.position == first {
                        // The run is watched from before its fault.
                        assert!(player.world().now() < logged.at + Span::secs(1));
                        before = world.results();
                    }
                    match logged.input {
                        _ if logged.position < first => {}
                        Input::HealAll => {
                            recount.unreachable = world.results().count(Count::Unreachable)
                        }
                        Input::Call { .. } => recount.note_round(&world),
                        _ => {}
                    }
                    world.apply_input(&logged.input);
                }
            }
            for event in world.latest_events().map(|at| at.event()) {
                let app = world.name(event.place);
                let (true, EventKind::Note(Note::Client(note))) =
                    (app.starts_with("test-"), &event.kind)
                else {
                    continue;
                };
                match note {
                    client::Note::OpStarted { op, call, .. } => {
                        let (Call::JsPublish { message, .. } | Call::Request { message, .. }) =
                            &**call
                        else {
                            panic!("{call:?}")
                        };
                        let is_write =
                            matches!(Addressee::parse(&message.subject).1, Addressee::Subject(_));
                        let key = (app.to_owned(), message.subject.clone(), is_write);
                        recount.successes.entry(key.clone()).or_default();
                        started.insert((event.place, *op), (key, event.at));
                    }
                    client::Note::OpEnded { op, outcome } => {
                        let (key, at) = started.remove(&(event.place, *op)).unwrap();
                        let is_answered = matches!(
                            **outcome,
                            CallOutcome::Acked { .. } | CallOutcome::Replies(_)
                        );
                        let is_good =
                            outcome.error().is_none_or(|error| error.code == 404 && !key.2);
                        if is_answered && is_good && event.at <= at + Span::secs(5) {
                            recount.successes.entry(key).or_default().insert(at);
                        }
                    }
                    _ => {}
                }
            }
        }
        assert_eq!(world.digest(), playback.last_world().digest());
        let after = world.results();
        for count in Count::HARM {
            recount.harm.insert(count, after.count(count) - before.count(count));
        }
        recount
    }

    fn note_round(&mut self, world: &World) {
        if self.span.is_some_and(|(_, last)| last == world.now()) {
            return;
        }
        self.span = Some((self.span.map_or(world.now(), |(first, _)| first), world.now()));
        let sourcings = world.sourcings();
        for copy in world.streams().iter().filter(|it| it.origins().next().is_some()) {
            let own = sourcings
                .iter()
                .filter(|it| Some(it.server) == copy.leader() && it.stream == copy.name);
            let fed = own.filter(|it| {
                it.can_reach_origin(world) && it.origin_server.is_some() && !it.is_silent(world)
            });
            if fed.count() < copy.origins().count() {
                *self.silent_copies.entry(format!("{:?}", copy.key())).or_default() += 1;
            }
        }
        for consumer in world.consumers() {
            if consumer.serves().is_none()
                && consumer.config().unwrap().is_durable()
                && consumer.leader().is_none()
            {
                *self.leaderless.entry(consumer.name.to_string()).or_default() += 1;
            }
        }
    }

    /// Returns the seconds without a successful call, for each writer or reader that has any.
    fn failed_seconds(&self, of_writes: bool) -> Vec<u64> {
        let (first, last) = self.span.unwrap();
        let rounds = last.since(first).0 / Span::secs(1).0 + 1;
        let own = self.successes.iter().filter(|((.., is_write), _)| *is_write == of_writes);
        sorted(own.map(|(_, times)| rounds - times.len() as u64).filter(|failed| *failed > 0))
    }
}

fn sorted(numbers: impl Iterator<Item = u64>) -> Vec<u64> {
    let mut all: Vec<u64> = numbers.collect();
    all.sort_unstable();
    all
}

/// Watches a row, and compares its numbers with a recount.
fn assert_recounted(page: &mut Page, index: usize, row: &TestRow) {
    page.watch_row(index);
    assert_eq!(page.what_if.model().watched.as_ref(), Some(&row.label));
    assert_eq!(page.player.view_model().notice, None);
    let recount = Recount::new(&page.player);
    assert_eq!(seconds(row, "Writes"), recount.failed_seconds(true), "{row:#?}");
    assert_eq!(seconds(row, "Reads"), recount.failed_seconds(false), "{row:#?}");
    assert_eq!(seconds(row, "Copying"), sorted(recount.silent_copies.into_values()), "{row:#?}");
    assert_eq!(seconds(row, "The consumer"), sorted(recount.leaderless.into_values()), "{row:#?}");
    assert_eq!(row.unreachable, recount.unreachable);
    // A message that several copies miss counts once for each.
    for (count, grown) in recount.harm {
        let reported = damage(row, count);
        assert!(
            reported == grown || (count == Count::Missed && (1..reported).contains(&grown)),
            "{row:#?}"
        );
    }
}

#[test]
fn each_row_has_the_numbers_of_the_run_that_is_watched() {
    let mut page = Page::with_design("empty-regions", SMALL_DESIGN);
    let own = page.player.playback().link();
    let report = page.test();
    assert_eq!((&report.notes, &report.progress), (&Vec::new(), &None));

    let calm = row(&report, "No fault");
    assert!(calm.stops.is_empty() && calm.damage.is_empty(), "{calm:#?}");
    let cut = row(&report, "The link eu-west – us-east is cut");
    let stopped: Vec<_> = cut.stops.iter().map(|it| (it.what.as_str(), it.ending)).collect();
    let after_repair = StopEnding::AfterRepair;
    assert_eq!(
        stopped,
        [("Writes from eu-west to ORDERS", after_repair), ("Copying to COPY", after_repair)]
    );
    assert!(
        cut.stops.iter().flat_map(|it| &it.stops).all(|it| it.why.is_some() && it.seconds >= 30)
    );
    let mut leaders = report.rows.iter().filter(|it| it.detail.is_some());
    let leader = leaders.find(|it| it.detail.as_ref().unwrap().contains("ORDERS")).unwrap();
    assert!(leader.stops.iter().all(|it| it.ending == StopEnding::ByItself), "{leader:#?}");
    assert_eq!(seconds(leader, "Writes").len(), 2);
    assert_eq!(row(&report, "us-east goes down").damage, []);
    assert_eq!(
        report.findings(),
        ["Something was lost, missed or repeated in 1 run: us-east loses power."]
    );
    let power_cut = row(&report, "us-east loses power");
    assert!(
        damage(power_cut, Count::Lost) + damage(power_cut, Count::LostButCopied) >= 3,
        "{power_cut:#?}"
    );

    for (index, row) in report.rows.iter().enumerate() {
        assert_recounted(&mut page, index, row);
        assert_eq!(page.what_if.parked_session().unwrap().playback().link(), own);
    }
    page.call("Back to your design", WhatIf::end);
    assert_eq!(page.player.playback().link(), own);
    assert_eq!(page.what_if.model().test, report);
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn the_rows_of_a_large_design_and_of_a_super_cluster_are_recounted() {
    let link = include_str!("../../../../tests/compatibility/own-design.link");
    let own_design = Page::open(SessionSource::Link(SavedRun::decode(link.trim()).unwrap()));
    for mut page in [own_design, Page::with_design("super-cluster", &[])] {
        let before = page.player.world().meter().total();
        let report = page.test();
        // A few seconds in a browser.
        let work = page.player.world().meter().total() - before;
        assert!(work.events < 1_000_000, "{work:?}");
        assert_eq!((&report.notes, &report.rows[0].stops), (&Vec::new(), &Vec::new()));
        for index in [1, report.rows.len() / 2, report.rows.len() - 2] {
            assert_recounted(&mut page, index, &report.rows[index]);
        }
    }
}

#[test]
fn a_stopped_test_goes_on_and_a_changed_design_is_tested_anew() {
    let mut page = Page::with_design("empty-regions", &[]);
    assert_contains(&page.test().notes[0], "no stream");
    page.player.run_ok(SMALL_DESIGN[0]);
    page.call("the button", WhatIf::test_design);
    while page.what_if.model().test.rows.is_empty() {
        assert!(page.call("the test", WhatIf::work));
    }
    page.what_if.stop_test();
    assert!(!page.call("the test", WhatIf::work));
    let stopped = page.what_if.model().test;
    assert!(stopped.is_stopped && stopped.progress.is_none());
    let complete = page.test();
    assert!(complete.rows.len() > stopped.rows.len() && !complete.is_stopped);
    assert!(Arc::ptr_eq(&complete.rows[0], &stopped.rows[0]));
}

#[test]
fn an_action_in_a_watched_run_leaves_the_own_one_to_be_saved() {
    let mut page = Page::with_design("empty", &["nats stream add A --subjects a --defaults"]);
    let own = page.player.playback().link();
    let report = page.test();
    page.watch_row(1);
    assert!(!page.what_if.model().is_unsaved);
    page.call("a line", |_, stage| stage.player.run_ok("nats stream rm A -f"));
    assert!(page.what_if.model().is_unsaved && page.player.view_model().notice.is_some());
    assert_eq!(page.what_if.parked_session().unwrap().playback().link(), own);
    assert_eq!(page.test(), report);
    page.call("Back to your design", WhatIf::end);
    assert_eq!(page.player.playback().link(), own);
}

#[test]
fn active_faults_are_healed_and_what_never_works_is_reported_once() {
    let lines = [
        "nats stream add A --subjects a --storage memory --defaults",
        "nats stream add ORPHAN --mirror MISSING --defaults",
        "fault pause us-east",
    ];
    let mut page = Page::with_design("empty", &lines);
    let report = page.test();
    assert_eq!(report.notes.len(), 2, "{:?}", report.notes);
    let [orphan] = &report.rows[0].stops[..] else { panic!("{:#?}", report.rows[0]) };
    assert_eq!((orphan.what.as_str(), orphan.ending), ("Copying to ORPHAN", StopEnding::Never));
    assert_contains(orphan.stops[0].why.as_ref().unwrap(), "MISSING");
    let down = row(&report, "us-east goes down");
    assert!(seconds(down, "Copying").is_empty() && damage(down, Count::Lost) > 0, "{down:#?}");
    assert!(!page.player.world().faults().is_empty());
}

#[test]
fn a_watched_run_shows_and_tells_of_the_flow_that_has_lost_messages() {
    let lines = [
        "nats kv add PRICES --replicas 3",
        "cli-eu-west> nats kv add PRICES_EU --mirror PRICES --mirror-domain us-east",
        "cli-eu-west> nats stream add VANS --subjects 'van.>' --storage memory --replicas 3 --defaults",
        "app add publisher shop --set subject=$KV.PRICES.rose --set every=1s",
    ];
    let mut page = Page::with_design("empty-regions", &lines);
    let report = page.test();
    let index = report.rows.iter().position(|row| row.label == "eu-west goes down").unwrap();
    assert_eq!(report.rows[index].worst_hit.as_deref(), Some("eu-west/VANS"));
    page.watch_row(index);
    let mut captions = BTreeSet::new();
    for _ in 0..100 {
        page.player.tick(100.0);
        captions.insert(page.player.caption());
        assert_eq!(page.player.playback().shown_flow().unwrap().name, "VANS");
    }
    assert!(captions.iter().any(|it| it.contains("VANS") && it.contains("lost")), "{captions:#?}");
    assert!(captions.iter().all(|it| !it.contains("PRICES")), "{captions:#?}");
}

#[test]
fn a_watched_run_tells_of_its_fault_and_the_repair_instead_of_each_call() {
    let mut page = Page::with_design("empty-regions", SMALL_DESIGN);
    let report = page.test();
    page.watch_row(report.rows.iter().position(|it| it.label == "us-east goes down").unwrap());
    let mut topics = Vec::new();
    for _ in 0..400 {
        page.player.tick(100.0);
        assert_ne!(page.player.caption(), "");
        topics.extend(page.player.story().map(|story| story.topic));
    }
    topics.dedup();
    assert_eq!(topics[1..4], [Topic::ClusterCrashes, Topic::NoContact, Topic::ClusterBack]);
    assert!(topics.len() < 10, "{topics:?}");
}
