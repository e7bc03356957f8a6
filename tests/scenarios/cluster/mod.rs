//! The cluster of a test, with its clients, in methods that read like the scenario. Whenever time passes,
//! the properties that always hold of a cluster are checked.
//!
//! ```text
//! let mut cluster = Cluster::with_servers(3).stream("S", R3);
//! cluster.client("app").publish(4);
//! cluster.server("n1").crash();
//! cluster.run_for(Span::secs(10));
//! assert_eq!(cluster.last_seqs("S"), [4, 4, 4]);
//! ```

mod client;
mod connection;
mod server;

use std::collections::BTreeMap;

use windtunnel_console::Session;
use windtunnel_engine::client::{Call, Client};
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::kernel::{EventId, EventKind, Span};
use windtunnel_engine::server::{ConsumerNote, Note as ServerNote};
use windtunnel_engine::world::{
    self, ClientSpec, ClusterId, Event, Fault, Input, Note, Role, Topology, World,
};
use windtunnel_testing::check::{
    ConfirmedAcks, Leaders, Violation, logs_match, replicas_agree, time_has_not_overshot,
};

pub(crate) use client::{App, Operation, body};
use connection::WireState;
pub(crate) use connection::{HELLO, Received, Wire};
use server::Server;

/// The application that every cluster has.
pub(crate) const APP: &str = "app";

/// The configuration of a stream with three replicas.
pub(crate) const R3: &str = r#""num_replicas":3"#;

/// A cluster `c` of the servers `n1`, `n2` …, or several joined clusters.
pub(crate) struct Cluster {
    pub(crate) world: World,
    leaders: Leaders,
    /// The messages whose acknowledgement was confirmed to a client.
    pub(crate) settled: ConfirmedAcks,
    /// The connections from outside.
    wires: Vec<WireState>,
    /// For each application the event up to which its operations were read.
    sent: BTreeMap<String, EventId>,
    /// The number of subscriptions of all connections from outside.
    subscriptions: usize,
    /// The number of acknowledgements with a requested confirmation.
    confirmations: usize,
}

impl Cluster {
    /// Starts this many servers, and the application `app`.
    pub(crate) fn with_servers(servers: usize) -> Self {
        Self::seeded(servers, 1)
    }

    /// Starts this many servers and the application `app`, with this seed.
    pub(crate) fn seeded(servers: usize, seed: u64) -> Self {
        Self::start(one_cluster(seed, servers, &[APP]))
    }

    /// Starts the clusters and the applications of a topology.
    pub(crate) fn start(topology: Topology) -> Self {
        Self {
            world: World::new(topology).unwrap(),
            leaders: Leaders::default(),
            settled: ConfirmedAcks::default(),
            wires: Vec::new(),
            sent: BTreeMap::new(),
            subscriptions: 0,
            confirmations: 0,
        }
    }

    /// Creates a stream, such as `S` with the subjects `s.>`, with further configuration.
    pub(crate) fn stream(mut self, name: &str, extra_config: &str) -> Self {
        let comma = if extra_config.is_empty() { "" } else { "," };
        let subjects = format!("{}.>", name.to_ascii_lowercase());
        let config =
            format!(r#"{{"name":"{name}","subjects":["{subjects}"]{comma}{extra_config}}}"#);
        self.client(APP).create_stream(&config);
        self.run_for(Span::secs(2));
        self
    }

    /// Returns an application to act with.
    pub(crate) fn client(&mut self, name: &str) -> App<'_> {
        App::new(self, name)
    }

    /// Returns the state of an application.
    pub(crate) fn state_of(&self, client: &str) -> &Client {
        self.world.client(self.world.process(client).unwrap()).unwrap()
    }

    /// Returns a server to act on: `n1` of the first cluster, `c/n1`, or `c` for all servers of `c`.
    pub(crate) fn server(&mut self, name: &str) -> Server<'_> {
        Server::new(self, name)
    }

    pub(crate) fn apply_input(&mut self, input: &Input) {
        self.world.try_apply_input(input).unwrap();
    }

    /// Types a line at the console `cli`, waits for its end, and returns its output.
    pub(crate) fn enter(&mut self, line: &str) -> String {
        let mut session = Session::new("cli");
        for input in session.enter(line, &self.world) {
            self.apply_input(&input);
        }
        session.run(&mut self.world, Span::secs(20));
        let output = session.render(session.entries().last().unwrap(), &self.world);
        output.lines.iter().map(|line| format!("{}\n", line.text)).collect()
    }

    /// Ends all faults.
    pub(crate) fn heal(&mut self) {
        self.apply_input(&Input::HealAll);
    }

    /// Lets time pass.
    pub(crate) fn run_for(&mut self, span: Span) {
        self.try_run_for(span).unwrap();
    }

    /// Lets time pass; the error is a property that does not hold.
    pub(crate) fn try_run_for(&mut self, span: Span) -> Result<(), Violation> {
        let end = self.world.now() + span;
        self.world.run_until(end);
        time_has_not_overshot(end, self.world.now())?;
        self.leaders.watch(&self.world)?;
        self.settled.watch(&self.world)?;
        logs_match(&self.world)?;
        replicas_agree(&self.world)
    }

    /// Returns the server that leads a stream of the first cluster.
    pub(crate) fn leader(&self, stream: &str) -> String {
        let leader = self.world.stream(ClusterId(0), stream).unwrap().leader().unwrap();
        self.world.short_name(leader).to_owned()
    }

    /// Returns the server that leads a consumer of the first cluster.
    pub(crate) fn consumer_leader(&self, stream: &str, consumer: &str) -> Option<String> {
        let leader = self.world.consumer(ClusterId(0), stream, consumer)?.leader()?;
        Some(self.world.short_name(leader).to_owned())
    }

    /// Returns the servers of the first cluster that do not lead this stream.
    pub(crate) fn followers(&self, stream: &str) -> Vec<String> {
        let leader = self.leader(stream);
        let servers = self.world.topology().clusters[0].servers.iter();
        servers.filter(|name| **name != leader).cloned().collect()
    }

    /// Returns the last sequence of each replica of a stream.
    pub(crate) fn last_seqs(&self, stream: &str) -> Vec<u64> {
        let view = self.world.stream(ClusterId(0), stream).unwrap();
        view.replicas.iter().map(|replica| replica.stream.store().last_seq()).collect()
    }

    /// Returns the number of messages in a stream.
    pub(crate) fn messages(&self, stream: &str) -> u64 {
        store(&self.world, ClusterId(0), stream).len()
    }

    /// Returns the number of messages, the first and the last sequence from the stream's info.
    pub(crate) fn state(&mut self, stream: &str) -> (u64, u64, u64) {
        let info = self.client(APP).stream_info(stream);
        let number = |key: &str| info["state"][key].as_u64().unwrap();
        (number("messages"), number("first_seq"), number("last_seq"))
    }

    /// Counts notes of servers in the trace.
    pub(crate) fn count_notes(&self, is_counted: impl Fn(&ServerNote) -> bool) -> usize {
        self.count_events(
            |kind| matches!(kind, EventKind::Note(Note::Server(note)) if is_counted(note)),
        )
    }

    /// Counts events in the trace.
    pub(crate) fn count_events(&self, is_counted: impl Fn(&world::EventKind) -> bool) -> usize {
        self.world.sim().trace().iter().filter(|event| is_counted(&event.kind)).count()
    }

    /// Describes the faults that are active.
    pub(crate) fn faults(&self) -> Vec<String> {
        self.world.faults().iter().map(Fault::state).collect()
    }
}

/// Returns a cluster `c` of the servers `n1`, `n2` …, with these applications.
pub(crate) fn one_cluster(seed: u64, servers: usize, apps: &[&str]) -> Topology {
    let names: Vec<String> = (1..=servers).map(|n| format!("n{n}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let app = |name: &&str| ClientSpec::new(name, "c", Role::Publisher);
    Topology { seed, clients: apps.iter().map(app).collect(), ..Topology::single("c", &names) }
}

/// Returns the messages of a stream, as its best replica has them.
pub(crate) fn store<'a>(world: &'a World, cluster: ClusterId, stream: &str) -> &'a MessageStore {
    world.stream(cluster, stream).unwrap().best().unwrap().stream.store()
}

/// Returns an event's note about a consumer.
pub(crate) fn consumer_note(event: &Event) -> Option<&ConsumerNote> {
    match &event.kind {
        EventKind::Note(Note::Server(ServerNote::Consumer { what, .. })) => Some(what),
        _ => None,
    }
}

/// Makes a call of the JetStream API, for example `STREAM.INFO.S`.
pub(crate) fn api(what: &str, body: &str) -> Call {
    Call::Api { subject: format!("$JS.API.{what}"), body: body.to_owned() }
}
