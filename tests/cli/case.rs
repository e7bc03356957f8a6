//! Runs a line in the console, on healthy servers that store what the line's own world did.

#![allow(clippy::expect_used, reason = "what goes wrong here is to stop the test")]

use std::sync::Arc;

use serde::Serialize;
use serde_json::{Value, json};
use windtunnel_console::testing::TestConsole;
use windtunnel_console::{CommandState, parse_bytes, quote};
use windtunnel_engine::client::Call;
use windtunnel_engine::client::object::{File, digest};
use windtunnel_engine::kernel::{LinkSpec, Machine, Span};
use windtunnel_engine::world::{ClientSpec, Input, Topology, World};

use crate::shown::{Expectation, Shown};
use crate::state::{self, Omissions, Step};

/// The latency of all links, which is about that of the real servers on one machine.
const LATENCY: Span = Span::millis(1);
/// The virtual time in which mirrors, sources and replicas catch up.
const SETTLING_TIME: Span = Span::secs(2);
/// The virtual time in which the others replace a leader that has crashed.
const ELECTION_TIME: Span = Span::secs(15);
/// The size of a file that a line names, unless it gives a size or a text.
const FILE_SIZE: u64 = 1_000;

/// The outcome of a line.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Outcome {
    Done,
    Listening,
    Failed,
}

/// A line with all that the real CLI needs to run it, and with the console's result.
#[derive(Serialize)]
pub(crate) struct Case {
    at: String,
    combination: String,
    /// In the format of the recorded cases.
    topology: Value,
    steps: Vec<Step>,
    before: Vec<Value>,
    region: String,
    words: Vec<String>,
    pub(crate) outcome: Outcome,
    pub(crate) err_code: Option<u16>,
    pub(crate) output: String,
    after: Vec<Value>,
}

impl Case {
    pub(crate) fn run(shown: &Shown) -> Self {
        let region = shown.world.past().cluster_name(shown.region).to_owned();
        let mut steps = state::copy(&shown.world, &omissions(shown));
        let words = add_needs(shown, &region, &mut steps);
        let topology = healthy(&shown.world);
        let mut console: TestConsole = TestConsole::with_topology(topology.clone());
        for step in &steps {
            take(step, &mut console);
        }
        console.wait(SETTLING_TIME);
        let before = state::stored(&console.world);
        let outcome = enter(&region, &words, &mut console);
        let output = console.last_output();
        console.wait(SETTLING_TIME);
        Self {
            at: shown.at.clone(),
            combination: shown.combination(),
            topology: in_case_format(&topology),
            steps,
            before,
            region,
            words,
            outcome,
            err_code: output.err_code,
            output: output.text(),
            after: state::stored(&console.world),
        }
    }
}

fn omissions(shown: &Shown) -> Omissions {
    let command = &shown.command;
    let verb = command.path.last().copied();
    let consumer =
        if command.name() == "consumer add" { Some(command.arg(1).to_owned()) } else { None };
    // Code shows how to create what exists already. A line that fails may fail just because of that.
    let creates = verb == Some("add") && !matches!(shown.expectation, Expectation::Fails(_));
    let created =
        if creates { command.stream().map(|name| (shown.region, name, consumer)) } else { None };
    Omissions { created, keeps_limits: verb == Some("edit") || verb == Some("add") && !creates }
}

/// Adds the steps for what a line needs besides streams, and returns its words. A file replaces the console's
/// own flags for an object's content.
fn add_needs(shown: &Shown, region: &str, steps: &mut Vec<Step>) -> Vec<String> {
    let command = &shown.command;
    let mut words = command.words.clone();
    let run = |words: &[&str]| Step::Run {
        region: region.to_owned(),
        words: words.iter().map(|word| (*word).to_owned()).collect(),
    };
    match &*command.name() {
        "object put" => {
            let size = command.value("size").and_then(parse_bytes).map(i64::unsigned_abs);
            let size = size.or_else(|| Some(command.value("text")?.len() as u64));
            let name = command.args.get(1).cloned().unwrap_or_else(|| {
                words.push("content.bin".to_owned());
                "content.bin".to_owned()
            });
            // Code shows how to put an object that exists already, for which the CLI would ask.
            if command.value("force").is_none() {
                steps.retain(
                    |step| !matches!(step, Step::Run { words, .. } if words.contains(&name)),
                );
            }
            steps.push(Step::File { name, size: size.unwrap_or(FILE_SIZE) });
        }
        "request"
            if !command.arg(0).starts_with('$')
                && !matches!(shown.expectation, Expectation::Fails(_)) =>
        {
            steps.push(run(&["reply", command.arg(0), "an answer"]));
        }
        "consumer next" if !matches!(shown.expectation, Expectation::Fails(_)) => {
            // The world's own workers may have left nothing to do.
            let stream = shown.world.stream(shown.region, command.arg(0));
            if let Some(subject) = stream.and_then(|stream| stream.subjects().first()) {
                steps.push(run(&["pub", "-J", &subject.replace(['*', '>'], "new"), "a task"]));
            }
        }
        // The console retires only a server that is down. Which streams it had is chance, so there are none.
        "server cluster peer-remove" => {
            let server = command.arg(0).rsplit('/').next().unwrap_or_default().to_owned();
            *steps = vec![Step::Crash { region: region.to_owned(), server }];
        }
        "backup restore stream" => steps.extend([
            run(&["stream", "add", "SAVED", "--subjects", "saved", "--defaults"]),
            run(&["pub", "-J", "saved", "a message"]),
            run(&["backup", "stream", "SAVED", command.arg(0)]),
            run(&["stream", "rm", "SAVED", "-f"]),
        ]),
        _ => {}
    }
    words
}

/// Returns the servers of a world with default settings and fast links, and a console in each region.
fn healthy(world: &World) -> Topology {
    let mut topology = world.topology().clone();
    topology.setup.clear();
    topology.clients =
        topology.clusters.iter().map(|it| ClientSpec::console_of(&it.name)).collect();
    for cluster in &mut topology.clusters {
        cluster.settings.clear();
        cluster.route = LinkSpec::latency(LATENCY);
        cluster.access = LinkSpec::latency(LATENCY);
    }
    for link in &mut topology.links {
        link.link = LinkSpec::latency(LATENCY);
    }
    topology
}

fn in_case_format(topology: &Topology) -> Value {
    let clusters = topology.clusters.iter().map(|cluster| {
        json!({ "name": cluster.name, "domain": cluster.domain, "servers": cluster.servers.len() })
    });
    let mut links = json!(topology.links);
    for link in links.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        link.remove("link");
    }
    json!({ "clusters": clusters.collect::<Vec<_>>(), "links": links })
}

fn take(step: &Step, console: &mut TestConsole) {
    match step {
        Step::Request { region, message } => {
            let call =
                Call::Request { message: message.clone(), timeout: Span::secs(2), replies: 1 };
            let client = ClientSpec::console_of(region).name;
            let process = console.world.process(&client).expect("a console in each region");
            let op = console.world.client(process).expect("a client").next_op();
            console.world.apply_input(&Input::Call { client, call });
            let is_open = |world: &World| {
                world
                    .client(process)
                    .and_then(|it| it.op(op))
                    .is_some_and(|it| it.outcome.is_none())
            };
            while is_open(&console.world) {
                console.wait(LATENCY);
            }
        }
        Step::Crash { region, server } => {
            console.enter(&format!("fault crash {region}/{server}"));
            console.wait(ELECTION_TIME);
        }
        Step::Settle => console.wait(SETTLING_TIME),
        Step::File { name, size } => console.session.add_file(file(name, *size)),
        Step::Run { region, words } => drop(enter(region, words, console)),
    }
}

/// Returns a file of letters `x`.
pub(crate) fn file(name: &str, size: u64) -> Arc<File> {
    let pieces = [vec![b'x'; usize::try_from(size).expect("a small file")].into()];
    let digest = digest(&pieces);
    let [bytes] = pieces;
    Arc::new(File::new(name, bytes, digest))
}

fn enter(region: &str, words: &[String], console: &mut TestConsole) -> Outcome {
    console.session.set_client(ClientSpec::console_of(region).name);
    let quoted: Vec<String> = words.iter().map(|word| quote(word)).collect();
    match console.enter(&format!("nats {}", quoted.join(" "))).1 {
        CommandState::Done => Outcome::Done,
        CommandState::Failed => Outcome::Failed,
        CommandState::NotYet | CommandState::Running | CommandState::Listening => {
            Outcome::Listening
        }
    }
}
