//! After random faults, each cell of our status tables tells the truth. The judge is a clone of the world, in
//! which the cell's app makes the real call.
//!
//! `cargo xtask search status` tries other seeds.

use std::collections::BTreeSet;

use windtunnel_console::Session;
use windtunnel_engine::client::{Call, CallOutcome, Draft};
use windtunnel_engine::kernel::Rng;
use windtunnel_engine::nats::api::{ApiError, Discard, StreamConfig};
use windtunnel_engine::world::Addressee;
use windtunnel_lesson::status_table::{RequestKind, StatusCell, StatusTable};
use windtunnel_query::availability::{Availability, evaluate, state_digest};

use super::*;

const PLAYGROUND: &str = include_str!("../../../../../content/playgrounds/whole-picture.md");
const LESSON: &str = include_str!("../../../../../content/lessons/putting-it-all-together.md");

const REGIONS: [&str; 3] = ["us-east", "eu-west", "ap-south"];

/// The number of faults and repairs in one run.
const ROUNDS: usize = 6;

/// The timeout of a call, which is longer than any round trip.
const TIMEOUT: Span = Span::secs(4);

/// A world with a table.
#[derive(Clone)]
struct Run {
    world: World,
    table: Arc<StatusTable>,
    /// The actions so far, for the failure message.
    log: Vec<String>,
}

impl Run {
    fn new(text: &str) -> Self {
        let lesson = Lesson::parse("a.md", text).unwrap();
        let (_, table) = lesson.status_tables().next().unwrap();
        let world = lesson.initial_world().unwrap();
        Self { world, table: Arc::clone(table), log: vec![lesson.title.clone()] }
    }

    fn answers(&self) -> Vec<Availability> {
        evaluate(&self.world, &self.table).rows.concat()
    }

    /// Runs a line of the console. A fault that does not apply, such as killing a dead server, does nothing.
    fn enter(&mut self, line: &str) {
        let mut console = Session::new("cli");
        let mut inputs = console.enter(line, &self.world);
        while !inputs.is_empty() {
            for input in &inputs {
                let _ = self.world.try_apply_input(input);
            }
            inputs = console.poll(&self.world);
        }
        self.log.push(line.to_owned());
    }

    /// Lets time pass, and checks on the way that no answer changes unless the digest does.
    fn pass(&mut self, span: Span) {
        const SAMPLES: u64 = 12;
        self.log.push(span.to_string());
        let mut before = (state_digest(&self.world), self.answers());
        for _ in 0..SAMPLES {
            self.world.run_until(self.world.now() + Span(span.0 / SAMPLES));
            let after = (state_digest(&self.world), self.answers());
            assert!(before.0 != after.0 || before == after, "{before:?} {after:?} {:?}", self.log);
            before = after;
        }
    }

    /// Sends a request to the JetStream API of eu-west, and waits for its effects.
    fn call_api(&mut self, endpoint: &str, body: String) {
        let call = Call::Api { subject: format!("$JS.API.{endpoint}"), body };
        self.world.try_apply_input(&Input::Call { client: "shop-eu".to_owned(), call }).unwrap();
        self.pass(Span::secs(2));
    }

    /// Makes every publish of the table, so that copies can fall behind.
    fn publish(&mut self) {
        for cell in self.table.cells() {
            if matches!(cell.kind, RequestKind::Publish(_)) {
                let _ = self.world.try_apply_input(&request(cell));
            }
        }
        self.log.push("publish".to_owned());
    }

    /// Returns a description of each cell that is wrong.
    fn wrong_cells(&self) -> Vec<String> {
        let mut wrong = Vec::new();
        for (index, (cell, shown)) in self.table.cells().zip(self.answers()).enumerate() {
            let is_true = match shown {
                Availability::Works => succeeds(&self.world, cell) && !self.is_left_behind(cell),
                Availability::Stale => succeeds(&self.world, cell) && self.is_behind(cell),
                Availability::Fails => !succeeds(&self.world, cell),
                Availability::Election | Availability::Reconnect => self.is_decided_later(index),
                Availability::Unstable => !self.world.faults().is_empty(),
            };
            if !is_true {
                let log = self.log.join("; ");
                wrong.push(format!("{} {} is not {shown:?} after {log}", cell.app, cell.subject));
            }
        }
        wrong
    }

    /// Returns whether the cell with this index gets another answer without any repair.
    fn is_decided_later(&self, index: usize) -> bool {
        let mut later = self.clone();
        let shown = self.answers()[index];
        (0..60).any(|_| {
            later.world.run_until(later.world.now() + Span::secs(1));
            later.answers()[index] != shown
        })
    }

    /// Returns whether a cell reads a copy that has stored fewer messages than its origins.
    fn is_behind(&self, cell: &StatusCell) -> bool {
        progress(&self.world, cell).is_some_and(|it| it.copied < it.published)
    }

    /// Returns whether a cell reads a copy that is behind, and that no link connects with any origin.
    fn is_left_behind(&self, cell: &StatusCell) -> bool {
        self.is_behind(cell) && progress(&self.world, cell).is_some_and(|it| it.is_cut_off)
    }
}

/// The progress of a copy. None of ours has a filter, so sequences can be compared.
struct Progress {
    copied: u64,
    published: u64,
    is_cut_off: bool,
}

fn progress(world: &World, cell: &StatusCell) -> Option<Progress> {
    let (RequestKind::Get(name) | RequestKind::DirectGet(name)) = &cell.kind else { return None };
    let cluster = match Addressee::parse(&cell.subject) {
        (Some(domain), _) => world.cluster_with_domain(domain)?,
        (None, _) => world.cluster_of(world.process(&cell.app)?)?,
    };
    let copy = world.stream(cluster, name)?.best()?.stream;
    let mut progress = Progress { copied: copy.store().last_seq(), published: 0, is_cut_off: true };
    for source in copy.config().mirror.iter().chain(&copy.config().sources) {
        let origin = world.stream(world.origin_cluster(cluster, source)?, &source.name)?;
        progress.published +=
            origin.replicas.iter().map(|it| it.stream.store().last_seq()).max()?;
        progress.is_cut_off &= !world.are_joined(cluster, origin.cluster);
    }
    Some(progress)
}

/// Returns the call that a cell stands for.
fn request(cell: &StatusCell) -> Input {
    let text = match Addressee::parse(&cell.subject) {
        (_, Addressee::Subject(_)) => "hello",
        (_, Addressee::Pull { .. }) => r#"{"batch":1,"no_wait":true}"#,
        (_, Addressee::DirectGet { subject: Some(_), .. }) => "",
        (_, Addressee::DirectGet { .. } | Addressee::Api(_)) => r#"{"seq":1}"#,
    };
    let message =
        Draft { subject: cell.subject.clone(), text: text.to_owned(), ..Draft::default() };
    let call = Call::Request { message, timeout: TIMEOUT, replies: 1 };
    Input::Call { client: cell.app.clone(), call }
}

/// Makes the call of a cell on a clone, and returns whether it succeeds. Finding no message is a success.
fn succeeds(world: &World, cell: &StatusCell) -> bool {
    let mut world = world.clone();
    let app = world.process(&cell.app).unwrap();
    let op = world.client(app).unwrap().next_op();
    if world.try_apply_input(&request(cell)).is_err() {
        return false;
    }
    let deadline = world.now() + TIMEOUT;
    while world.now() <= deadline && world.step() {
        let record = world.client(app).unwrap().op(op);
        if let Some(outcome) = record.and_then(|it| it.outcome.as_deref()) {
            return matches!(outcome, CallOutcome::Replies(_))
                && outcome
                    .error()
                    .is_none_or(|it| it.err_code == ApiError::NO_MESSAGE_FOUND.err_code);
        }
    }
    false
}

fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u64) as usize]
}

fn random_fault(rng: &mut Rng) -> String {
    let region = pick(rng, &REGIONS);
    let [server, second, third] =
        pick(rng, &[[1, 2, 3], [2, 3, 1], [3, 1, 2]]).map(|n| format!("{region}/n{n}"));
    match rng.below(16) {
        0 | 1 => format!("fault dark {region}"),
        2 => "fault dark analytics".to_owned(),
        3 => format!("fault cut {region} analytics"),
        4 => format!("fault partition {region} analytics --silent"),
        5..=7 => format!("fault crash {server}"),
        8 => format!("fault pause {server}"),
        9 => format!("fault partition {server} {second},{third}"),
        10 => format!("fault cut {server} analytics"),
        11 => format!("fault restart {server}"),
        12 => format!("fault crash {}", pick(rng, &["shop-us", "shop-eu"])),
        _ => "fault heal all".to_owned(),
    }
}

#[test]
fn each_cell_tells_what_the_real_call_gets() {
    let mut wrong = Vec::new();
    let mut met = BTreeSet::new();
    for text in [PLAYGROUND, LESSON] {
        let start = Run::new(text);
        let works = vec![Availability::Works; start.table.cells().count()];
        assert_eq!(start.answers(), works);
        for seed in seeds::chosen_or(0..4) {
            let mut rng = Rng::new(seed);
            let mut run = start.clone();
            run.log.push(format!("seed {seed}"));
            for _ in 0..ROUNDS {
                run.publish();
                run.pass(rng.span(Span::ZERO, Span::secs(1)));
                run.enter(&random_fault(&mut rng));
                let longest = pick(&mut rng, &[0, 1, 4, 10, 30]);
                run.pass(rng.span(Span::ZERO, Span::secs(longest)));
                met.extend(run.answers());
                wrong.extend(run.wrong_cells());
            }
            run.enter("fault heal all");
            run.pass(Span::secs(40));
            let has_recovered = run.answers().iter().all(|it| *it <= Availability::Stale);
            assert!(has_recovered, "{:?} after {:?}", run.answers(), run.log);
        }
    }
    assert!(wrong.is_empty(), "{} wrong cells:\n{}", wrong.len(), wrong.join("\n"));
    if seeds::are_default() {
        let kinds: Vec<&str> = met.into_iter().map(Availability::name).collect();
        assert_eq!(kinds, ["works", "stale", "unstable", "retrying", "electing", "fails"]);
    }
}

#[test]
fn a_copy_that_is_behind_is_stale_only_without_contact() {
    let mut run = Run::new(PLAYGROUND);
    run.publish();
    run.pass(Span::millis(400));
    assert!(run.table.cells().any(|cell| run.is_behind(cell)));
    assert!(run.answers().iter().all(|it| *it == Availability::Works));
    run.enter("fault dark analytics");
    assert!(run.answers().contains(&Availability::Stale));
}

#[test]
fn an_isolated_leader_may_answer_after_it_was_replaced() {
    let mut run = Run::new(PLAYGROUND);
    run.enter("fault partition ap-south/n1 ap-south/n2,ap-south/n3");
    run.pass(Span::millis(9_200));
    assert!(run.answers().contains(&Availability::Unstable));
    assert_eq!(run.wrong_cells(), Vec::<String>::new());
}

#[test]
fn the_stream_of_another_region_does_not_count_if_a_link_denies_the_subject() {
    let mut run = Run::new(PLAYGROUND);
    run.call_api("STREAM.DELETE.ORDERS", String::new());
    assert_eq!(run.answers()[..2], [Availability::Works, Availability::Fails]);
    assert_eq!(run.wrong_cells(), Vec::<String>::new());
}

#[test]
fn a_publish_to_a_sealed_or_full_stream_fails() {
    let start = Run::new(PLAYGROUND);
    let region = start.world.cluster_id("eu-west").unwrap();
    let orders = start.world.stream(region, "ORDERS").unwrap().best().unwrap().stream;
    let config = StreamConfig::clone(orders.config());
    let max_msgs = i64::try_from(orders.store().len()).unwrap() + 1;
    let sealed = StreamConfig { sealed: true, ..config.clone() };
    let nearly_full = StreamConfig { discard: Discard::New, max_msgs, ..config };
    for config in [sealed, nearly_full] {
        let mut run = start.clone();
        run.call_api("STREAM.UPDATE.ORDERS", serde_json::to_string(&config).unwrap());
        assert_eq!(run.wrong_cells(), Vec::<String>::new());
        run.publish();
        run.pass(Span::secs(2));
        assert_eq!(run.answers()[..2], [Availability::Works, Availability::Fails]);
        assert_eq!(run.wrong_cells(), Vec::<String>::new());
    }
}

#[test]
fn a_pull_from_a_paused_consumer_fails() {
    let mut run = Run::new(PLAYGROUND);
    let body = r#"{"pause_until":"2100-01-01T00:00:00Z"}"#;
    run.call_api("CONSUMER.PAUSE.TASKS.workers", body.to_owned());
    assert!(run.answers().ends_with(&[Availability::Fails, Availability::Works]));
}

#[test]
fn the_check_of_a_playground_finds_an_unknown_app() {
    let text = "---\ntitle: T\nsummary: S\ntopology:\n  us-east: n1\n\
                apps:\n  checkout: us-east client\n---\n\
                ```controls\nbutton: List\ndo: nats stream ls\n```\n\
                ```status\ntitle: T\nrow: R\nus: chekout orders.new\n```";
    let lesson = parse_lesson(text);
    let report = windtunnel_lesson::check::play(&lesson).unwrap().report;
    let (line, what) = report.failures().next().unwrap();
    assert!(line == 16 && what.contains("did you mean checkout?"), "{line}: {what}");
}
