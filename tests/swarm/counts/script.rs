//! A world of three regions, and the console lines that run in it.

use std::fmt::Write;

use windtunnel_console::{CommandState, Session};
use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{
    ClientSpec, Cluster, ClusterLink, Input, StreamView, Topology, World,
};

/// The hub, which has three servers, and its leaves, which have one each. Each region is a JetStream domain,
/// and has a console such as `cli-eu`.
pub(super) const REGIONS: [&str; 3] = ["us", "eu", "ap"];

pub(super) struct Script {
    pub(super) world: World,
    /// The lines so far, with the errors of those that failed.
    pub(super) log: String,
}

/// Returns the [`REGIONS`].
pub(super) fn regions(seed: u64) -> Topology {
    let [hub, leaves @ ..] = REGIONS;
    let cluster = |name: &str| {
        let servers: &[&str] = if name == hub { &["n1", "n2", "n3"] } else { &["n1"] };
        Cluster {
            domain: Some(name.to_owned()),
            ..Topology::single(name, servers).clusters.remove(0)
        }
    };
    let link = LinkSpec::latency(Span::millis(40));
    Topology {
        seed,
        clusters: REGIONS.map(cluster).into_iter().collect(),
        links: leaves.map(|leaf| ClusterLink { link, ..ClusterLink::leaf(leaf, hub) }).into(),
        clients: REGIONS.map(ClientSpec::console_of).into(),
        ..Topology::single(hub, &[])
    }
}

impl Script {
    pub(super) fn new(topology: Topology) -> Self {
        Self { world: World::new(topology).unwrap(), log: String::new() }
    }

    /// Runs lines that must succeed in the [`REGIONS`].
    #[track_caller]
    pub(super) fn after(lines: &str) -> Self {
        let mut script = Self::new(regions(1));
        script.run(lines);
        script
    }

    /// Runs lines that must succeed. A backslash at the end of a line continues it.
    #[track_caller]
    pub(super) fn run(&mut self, lines: &str) {
        for line in lines.replace("\\\n", "").lines().map(str::trim).filter(|line| !line.is_empty())
        {
            assert!(self.try_line(line), "{}", self.log);
        }
    }

    /// Runs a line until it ends, by default at the hub's console. Returns whether it has succeeded.
    pub(super) fn try_line(&mut self, line: &str) -> bool {
        let _ = writeln!(self.log, "{line}");
        // Only the page's terminal knows `sleep`.
        if let Some(seconds) = line.strip_prefix("sleep ") {
            self.world.run_until(self.world.now() + Span::secs(seconds.parse().unwrap()));
            return true;
        }
        let mut session = Session::new("cli-us");
        for input in session.enter(line, &self.world) {
            let _ = self.world.try_apply_input(&input);
        }
        session.run(&mut self.world, Span::secs(30));
        let output = session.render(session.entries().last().unwrap(), &self.world);
        // An ack that the command has sent last must arrive before the next line's fault.
        self.world.run_until(self.world.now() + Span::millis(10));
        if output.state == CommandState::Failed {
            let _ = writeln!(self.log, "# {}", output.text().lines().last().unwrap_or_default());
        }
        output.state != CommandState::Failed
    }

    /// Adds a console at a server of the hub.
    pub(super) fn add_console(&mut self, name: &str, server: &str) {
        let server = server.strip_prefix("us/").map(str::to_owned);
        let spec = ClientSpec { name: name.to_owned(), server, ..ClientSpec::console_of("us") };
        self.world.try_apply_input(&Input::AddClient(spec)).unwrap();
        self.run("sleep 1");
    }

    pub(super) fn stream(&self, region: &str, name: &str) -> StreamView<'_> {
        self.world.stream(self.world.cluster_id(region).unwrap(), name).unwrap()
    }

    /// Returns the payloads in a stream.
    pub(super) fn payloads(&self, region: &str, name: &str) -> Vec<String> {
        let messages = self.stream(region, name).best().unwrap().stream.store().iter_from(0);
        messages.map(|it| String::from_utf8_lossy(&it.payload).into_owned()).collect()
    }

    pub(super) fn count(&self, count: Count) -> u64 {
        self.world.results().count(count)
    }
}
