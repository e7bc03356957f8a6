//! The world in which a run began, as the front matter of a lesson: a scene's name, or else all its parts.

use windtunnel_console::{command_for, quote};
use windtunnel_engine::client::Behaviour;
use windtunnel_engine::kernel::Meter;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::{
    ClientSpec, Cluster, ClusterLink, Input, LinkKind, Role, Topology, TopologyError, World, scenes,
};
use windtunnel_lesson::Lesson;
use windtunnel_view::query::calls::is_lookup;
use windtunnel_view::text::caption::describe_input;

use crate::player::UNFOLDED_SCENE;

/// The front matter that describes a world.
#[derive(Debug, Clone, Default)]
pub(super) struct FrontMatter {
    /// The keys before `setup`, each line with its line break.
    pub(super) keys: String,
    /// The commands of its setup.
    pub(super) setup: Vec<String>,
    /// The parts that the text lacks, a sentence each.
    pub(super) left_out: Vec<String>,
}

/// Returns the front matter that describes a topology.
pub(super) async fn from_topology(
    topology: &Topology,
    meter: &Meter,
) -> Result<FrontMatter, TopologyError> {
    let seed = topology.seed;
    if let Some(scene) =
        scenes::ALL.iter().find(|it| Topology { seed, ..(it.topology)() } == *topology)
    {
        // This scene opens unfolded, and a lesson only if it says so.
        let servers = if scene.name == UNFOLDED_SCENE { "servers: yes\n" } else { "" };
        return Ok(FrontMatter {
            keys: format!("scene: {}\nseed: {seed}\n{servers}", scene.name),
            ..FrontMatter::default()
        });
    }
    let clusters =
        topology.clusters.iter().map(|it| format!("{}: {}", it.name, it.servers.join(" ")));
    let mut keys = [
        format!("seed: {seed}\n"),
        section("topology", clusters),
        section("links", topology.links.iter().map(link)),
        section("apps", topology.clients.iter().filter(|it| it.role != Role::Console).map(app)),
    ]
    .concat();
    if let Some(usual) = parse_topology(&keys) {
        let pairs = topology.clusters.iter().zip(&usual.clusters);
        keys += &section("latency", pairs.flat_map(|(own, usual)| latencies(own, usual)));
    }
    // Parse the keys back, to find out whether they describe the topology completely.
    let parsed = parse_topology(&keys);
    let mut front = FrontMatter { keys, ..FrontMatter::default() };
    if !parsed.is_some_and(|it| it.clusters == topology.clusters && it.links == topology.links) {
        front.left_out.push(
            "Some server and link settings from your run are reset to their defaults.".to_owned(),
        );
    }
    let world_without_setup =
        World::build(Topology { setup: Vec::new(), ..topology.clone() }, meter, World::MAX_SETUP)
            .await?;
    let calls = topology
        .setup
        .iter()
        .map(|it| Input::Call { client: it.client.clone(), call: it.call.clone() });
    for input in calls.filter(|it| !is_lookup(it)) {
        match command_for(&input, &world_without_setup) {
            Some(line) => front.setup.push(line),
            None => front
                .left_out
                .push(format!("A setup has no command for this: {}.", describe_input(&input))),
        }
    }
    Ok(front)
}

/// Returns the topology that some keys of a front matter describe.
fn parse_topology(keys: &str) -> Option<Topology> {
    let lesson = Lesson::parse("", &format!("---\ntitle: a\nsummary: a\n{keys}---\n## a\na"));
    Some(lesson.ok()?.topology)
}

/// Returns a line for each kind of link in a cluster that differs from the usual one.
fn latencies(cluster: &Cluster, usual: &Cluster) -> Vec<String> {
    let mut lines = Vec::new();
    for (kind, own, usual) in
        [("", cluster.route, usual.route), (" apps", cluster.access, usual.access)]
    {
        if own == usual {
            continue;
        }
        let mut line = format!("{}{kind}: {}", cluster.name, go_duration(own.latency.as_nanos()));
        if own.bandwidth > 0 {
            line += &format!(" bandwidth={}", own.bandwidth);
        }
        lines.push(line);
    }
    lines
}

/// Returns a key with lines below it; nothing if there are none.
pub(super) fn section(key: &str, lines: impl Iterator<Item = String>) -> String {
    let lines: String = lines.map(|line| format!("  {line}\n")).collect();
    if lines.is_empty() { lines } else { format!("{key}:\n{lines}") }
}

fn link(link: &ClusterLink) -> String {
    let mut line =
        format!("{} {}: {}", link.from, link.to, go_duration(link.link.latency.as_nanos()));
    if link.kind == LinkKind::Gateway {
        line += " gateway";
    }
    for (key, subjects) in
        [("deny-imports", &link.deny_imports), ("deny-exports", &link.deny_exports)]
    {
        if !subjects.is_empty() {
            line += &format!(" {key}={}", subjects.join(","));
        }
    }
    line
}

fn app(spec: &ClientSpec) -> String {
    let assignment = |name: &str, value: &str| format!(" {name}={}", quote(value));
    let description = match (&spec.behaviour, &spec.publishes) {
        (Some(behaviour), _) => {
            let default = Behaviour::from_kind(behaviour.kind()).ok();
            let changed = behaviour.settings().into_iter().filter_map(|setting| {
                let value = behaviour.get(setting.name).ok()?;
                let is_default =
                    default.as_ref().is_some_and(|it| it.get(setting.name).as_ref() == Ok(&value));
                // Without its rate, a publisher would get a button instead.
                (setting.name == "every" || !is_default).then(|| assignment(setting.name, &value))
            });
            format!("{}{}", behaviour.kind(), changed.collect::<String>())
        }
        (None, Some((subject, text))) => {
            format!("publisher{}{}", assignment("subject", subject), assignment("text", text))
        }
        (None, None) => "client".to_owned(),
    };
    let server = spec.server.as_ref().map(|name| format!("/{name}")).unwrap_or_default();
    format!("{}: {}{server} {description}", spec.name, spec.cluster)
}
