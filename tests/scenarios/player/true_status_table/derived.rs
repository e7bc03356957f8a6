//! Each cell of a derived table tells the truth, in designs that no author has prepared a table for.

use windtunnel_engine::client::{CallOutcome, Draft};
use windtunnel_engine::kernel::Machine;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::{ClientSpec, StreamName};
use windtunnel_query::focus::flows::flows;
use windtunnel_query::outages::availability::derived::{self, DerivedRow, Question};
use windtunnel_query::outages::availability::probes;
use windtunnel_testing::designs::Design;

use super::*;

/// The time in which a copy that is fed gets a message. After a short fault, it first has to notice a gap.
const COPY_TIME: Span = Span::secs(15);
/// The time in which a copy gets a message after an election, or with its next retry.
const RETRY_TIME: Span = Span::secs(120);

fn run_of(name: &str, world: World) -> Run {
    let table = StatusTable { title: String::new(), columns: Vec::new(), rows: Vec::new() };
    Run { world, table: Arc::new(table), log: vec![name.to_owned()] }
}

fn own_design() -> Run {
    let link = include_str!("../../../compatibility/own-design.link");
    run_of("own design", open_link(SavedRun::decode(link.trim()).unwrap()).world().clone())
}

fn random_design(seed: u64) -> Run {
    let mut world = playground_world("empty");
    type_lines(&mut world, &Vec::from_iter(Design::random(seed).lines()));
    pass(&mut world, 10);
    run_of(&format!("design {seed}"), world)
}

impl Run {
    /// Returns a clone with a new console in a region, and that console's name.
    fn with_console(&self, region: ClusterId) -> (Self, String) {
        let mut run = self.clone();
        let cluster = &self.world.topology().clusters[region].name;
        let spec = ClientSpec { name: "judge".to_owned(), ..ClientSpec::console_of(cluster) };
        run.world.try_apply_input(&Input::AddClient(spec)).unwrap();
        (run, "judge".to_owned())
    }

    fn is_call_true(&self, region: ClusterId, cell: &StatusCell, shown: Availability) -> bool {
        let is_console = self.world.server(self.world.process(&cell.app).unwrap()).is_none();
        let (run, app) =
            if is_console { (self.clone(), cell.app.clone()) } else { self.with_console(region) };
        let cell = StatusCell { app, ..cell.clone() };
        match shown {
            // Whether a copy with filters is behind is for the row of its feed to say.
            Works | Stale => succeeds(&run.world, &cell),
            _ => run.is_true(&cell, shown),
        }
    }

    /// Returns whether a stream stores and acknowledges a publish from a region, or answers a get.
    fn can_use(&self, region: ClusterId, name: &StreamName, is_write: bool) -> bool {
        let stream = self.world.stream(name.cluster, &name.name).unwrap();
        let domain = self.world.topology().clusters[name.cluster].domain.as_ref();
        let api = domain.map_or_else(|| "$JS.API".to_owned(), |it| format!("$JS.{it}.API"));
        let mut subjects = vec![format!("{api}.STREAM.MSG.GET.{}", name.name)];
        if is_write {
            // A copy without subjects is tried with those of all other streams.
            let all = self.world.streams();
            let own = stream.subjects().iter();
            let patterns = own.chain(all.iter().flat_map(|it| it.subjects()));
            subjects = patterns.map(|it| it.replace(['*', '>'], "x")).collect();
        }
        let (mut run, client) = self.with_console(region);
        for subject in subjects {
            let message = Draft { subject, text: r#"{"seq":1}"#.to_owned(), ..Draft::default() };
            let call = Call::Request { message, timeout: Span::secs(4), replies: 1 };
            run.world.apply_input(&Input::Call { client: client.clone(), call });
        }
        pass(&mut run.world, 4);
        let console = run.world.client(run.world.process(&client).unwrap()).unwrap();
        console.ops().any(|(_, op)| {
            let Some(CallOutcome::Replies(replies)) = op.outcome.as_deref() else { return false };
            let reply: serde_json::Value = serde_json::from_slice(&replies[0].payload).unwrap();
            let is_own = reply["stream"] == *name.name
                && reply["domain"].as_str() == domain.map(String::as_str);
            !is_write || (is_own && reply["error"].is_null())
        })
    }

    /// Returns whether a copy gets a new message of each of some origins in time, while every stream is
    /// written to. Returns `None` if an origin that it wants something of gets nothing, though it works.
    fn is_fed(&self, copy: &StreamName, origins: &[StreamSource], time: Span) -> Option<bool> {
        let mut run = self.clone();
        let mut calls = Vec::new();
        for (region, cluster) in self.world.topology().clusters_with_ids() {
            let name = format!("judge-{}", cluster.name);
            let spec = ClientSpec { name: name.clone(), ..ClientSpec::console_of(&cluster.name) };
            run.world.try_apply_input(&Input::AddClient(spec)).unwrap();
            for stream in self.world.streams().iter().filter(|it| it.cluster == region) {
                calls.extend(probes::write(&self.world, &name, region, stream));
            }
        }
        let last_seq = |world: &World, source: &StreamSource| {
            let origin = world.stream(world.origin_cluster(copy.cluster, source)?, &source.name)?;
            origin.replicas.iter().map(|it| it.stream.store().last_seq()).max()
        };
        let end = run.world.now() + time;
        while run.world.now() < end {
            for cell in &calls {
                run.world.apply_input(&request(cell, "hello"));
            }
            pass(&mut run.world, 3);
            let sourcings = run.world.sourcings();
            let is_copied = |source: &StreamSource| {
                let own = sourcings
                    .iter()
                    .filter(|it| it.cluster == copy.cluster && *it.stream == copy.name);
                let mut own = own.filter(|it| it.sourcing.source() == source);
                own.any(|it| it.seq > last_seq(&self.world, source).unwrap_or(0))
            };
            if origins.iter().all(is_copied) {
                return Some(true);
            }
        }
        let gets_nothing = |source: &StreamSource| {
            let cluster = self.world.origin_cluster(copy.cluster, source);
            let origin = cluster.and_then(|it| run.world.stream(it, &source.name));
            let is_idle =
                origin.is_some_and(|it| it.leader().is_some() && it.subjects().is_empty());
            source.filters().next().is_some()
                || (is_idle && last_seq(&run.world, source) == last_seq(&self.world, source))
        };
        if origins.iter().any(gets_nothing) { None } else { Some(false) }
    }

    /// Judges the table of a flow. Returns its answers, and a description of each cell that is wrong.
    fn judge(
        &self,
        streams: &[StreamName],
        judges_dashes: bool,
    ) -> (Vec<Availability>, Vec<String>) {
        let table = derived::table(&self.world, streams).unwrap();
        let mut wrong = Vec::new();
        for (row, answers) in derived::rows(&self.world, streams).iter().zip(&table.rows) {
            let DerivedRow { label, stream, cells } = row;
            for (region, (question, &shown)) in ClusterId::enumerate(cells.iter().zip(answers)) {
                let is_true = match question {
                    None if !judges_dashes || label.starts_with("Copy") => shown == Never,
                    None => {
                        shown == Never && !self.can_use(region, stream, label.starts_with("Write"))
                    }
                    Some(Question::Call(cell)) => self.is_call_true(region, cell, shown),
                    Some(Question::Feed(origins)) => {
                        let time =
                            if matches!(shown, Works | Fails) { COPY_TIME } else { RETRY_TIME };
                        self.is_fed(stream, origins, time).is_none_or(|it| it == (shown != Fails))
                    }
                };
                if !is_true {
                    wrong.push(format!(
                        "{label} in {region:?} is not {shown:?} after {}",
                        self.log.join("; ")
                    ));
                }
            }
        }
        let answers = table.rows.concat();
        if answers.contains(&Fails) && table.remarks.iter().all(|it| it.starts_with("Not listed")) {
            wrong.push(format!("no reason in {table:?} after {}", self.log.join("; ")));
        }
        (answers, wrong)
    }

    fn random_fault_in_design(&self, rng: &mut Rng) -> String {
        let topology = self.world.topology();
        let region = &pick(rng, &Vec::from_iter(&topology.clusters)).name;
        let link = pick(rng, &Vec::from_iter(&topology.links));
        let leaders: Vec<_> = self.world.streams().iter().filter_map(|it| it.leader()).collect();
        match rng.below(6) {
            0 => format!("fault dark {region}"),
            1 => format!("fault cut {} {}", link.from, link.to),
            2 | 3 if !leaders.is_empty() => {
                format!("fault crash {}", self.world.name(pick(rng, &leaders)))
            }
            4 => format!("region unlink {} {}", link.from, link.to),
            _ => "fault heal all".to_owned(),
        }
    }

    /// Judges all flows while nothing is broken, and a random one after each of some random faults.
    fn judge_with_faults(&self, seed: u64, rounds: usize) -> (BTreeSet<Availability>, Vec<String>) {
        let (mut met, mut wrong) = (BTreeSet::new(), Vec::new());
        for flow in flows(&self.world) {
            let (answers, found) = self.judge(&flow.streams, true);
            assert!(answers.iter().all(|it| *it <= Works), "{flow:?} {answers:?} {:?}", self.log);
            met.extend(answers);
            wrong.extend(found);
        }
        let mut rng = Rng::new(seed);
        let mut run = self.clone();
        for _ in 0..rounds {
            if run.world.topology().links.is_empty() {
                run = self.clone();
            }
            run.enter(&run.random_fault_in_design(&mut rng));
            let longest = pick(&mut rng, &[0, 1, 4, 10, 30]);
            run.pass(rng.span(Span::ZERO, Span::secs(longest)));
            let all = flows(&run.world);
            let (answers, found) = run.judge(&pick(&mut rng, &Vec::from_iter(&all)).streams, false);
            met.extend(answers);
            wrong.extend(found);
        }
        (met, wrong)
    }
}

#[test]
#[ignore = "a sweep: run it with --ignored"]
fn each_cell_tells_what_the_real_call_gets_in_a_design() {
    let mut runs = Vec::new();
    if seeds::are_default() {
        runs.push((0, own_design()));
        runs.extend(
            ["whole-picture", "super-cluster"].map(|it| (1, run_of(it, playground_world(it)))),
        );
    }
    runs.extend(seeds::chosen_or(2..4).map(|seed| (seed, random_design(seed))));
    let (mut met, mut wrong) = (BTreeSet::new(), Vec::new());
    for (seed, run) in runs {
        let (answers, found) = run.judge_with_faults(seed, ROUNDS);
        met.extend(answers);
        wrong.extend(found);
    }
    assert!(wrong.is_empty(), "{} wrong cells:\n{}", wrong.len(), wrong.join("\n"));
    if seeds::are_default() {
        assert!(met.is_superset(&BTreeSet::from([Never, Works, Election, Fails])), "{met:?}");
    }
}

#[test]
fn a_mirror_takes_no_writes_and_a_cut_link_is_the_reason_of_what_fails() {
    let mut run = own_design();
    let flow = flows(&run.world).into_iter().find(|it| it.name == "KV_flags").unwrap();
    let healthy = derived::table(&run.world, &flow.streams).unwrap();
    assert_eq!(healthy.labels[2], "Write KV_flags in eu-west");
    assert_eq!(
        healthy.rows,
        [[Works, Works], [Works, Works], [Never, Never], [Works, Works], [Never, Works]]
    );
    run.enter("fault cut eu-west us-east");
    run.pass(Span::secs(1));
    let cut = derived::table(&run.world, &flow.streams).unwrap();
    assert_eq!(
        cut.rows,
        [[Works, Fails], [Works, Fails], [Never, Never], [Fails, Works], [Never, Fails]]
    );
    assert!(!cut.remarks.is_empty() && cut.remarks.iter().all(|it| it.contains("link between")));
    assert_eq!(run.judge(&flow.streams, false).1, Vec::<String>::new());
}

#[test]
fn a_full_stream_gives_its_limit_as_the_reason() {
    let mut player = open_playground("empty");
    assert_eq!(player.view_model().status_table, None);
    player.run_ok("nats stream add A --subjects a --max-msgs 1 --discard new --defaults");
    assert_eq!(player.view_model().status_table.unwrap().rows, [[Works], [Works]]);
    player.run_ok("nats pub -J a one");
    let table = player.view_model().status_table.unwrap();
    assert_eq!(table.rows, [[Fails], [Works]]);
    assert_contains(&table.remarks[0], "max_msgs");
}
