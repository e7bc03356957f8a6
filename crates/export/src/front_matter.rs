//! Writes a topology as the keys of a lesson's front matter.

use windtunnel_engine::client::Behaviour;
use windtunnel_engine::kernel::LinkSpec;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::{ClientSpec, Cluster, ClusterLink, LinkKind, Role, Topology};
use windtunnel_samples::shell;

/// Returns the keys with which a lesson or talk begins in a topology, down to its seed and its latencies. The
/// lines of `setup` take the place of the topology's own calls.
pub fn starting_world(topology: &Topology, setup: &[String]) -> String {
    let latencies: Vec<String> = topology.clusters.iter().flat_map(latency_lines).collect();
    format!(
        "seed: {}\n{}{}",
        topology.seed,
        section("latency", &latencies),
        design(topology, setup)
    )
}

/// Returns the keys for the regions, links and apps of a topology, and for a setup.
pub(crate) fn design(topology: &Topology, setup: &[String]) -> String {
    let region = |it: &Cluster| format!("{}: {}", it.name, it.servers.join(" "));
    let regions: Vec<String> = topology.clusters.iter().map(region).collect();
    let links: Vec<String> = topology.links.iter().map(link_line).collect();
    let app = |spec: &ClientSpec| Some(format!("{}: {}", spec.name, app_definition(spec)?));
    let apps: Vec<String> = topology.clients.iter().filter_map(app).collect();
    let sections =
        [("topology", &*regions), ("links", &*links), ("apps", &*apps), ("setup", setup)];
    sections.map(|(key, lines)| section(key, lines)).concat()
}

/// Returns a key with its lines below it, or nothing if there are no lines.
fn section(key: &str, lines: &[String]) -> String {
    if lines.is_empty() { String::new() } else { format!("{key}:\n  {}\n", lines.join("\n  ")) }
}

/// Returns the lines for those links inside a cluster that differ from a lesson's defaults.
fn latency_lines(cluster: &Cluster) -> Vec<String> {
    let defaults = Cluster::new(String::new(), Vec::new());
    let links = [("", cluster.route, defaults.route), (" apps", cluster.access, defaults.access)];
    let mut lines = Vec::new();
    for (suffix, link, default) in links {
        if link != default {
            let LinkSpec { latency, bandwidth, .. } = link;
            let limit =
                if bandwidth > 0 { format!(" bandwidth={bandwidth}") } else { String::new() };
            lines.push(format!(
                "{}{suffix}: {}{limit}",
                cluster.name,
                go_duration(latency.as_nanos())
            ));
        }
    }
    lines
}

fn link_line(link: &ClusterLink) -> String {
    let latency = go_duration(link.link.latency.as_nanos());
    let mut line = format!("{} {}: {latency}", link.from, link.to);
    if link.kind == LinkKind::Gateway {
        line += " gateway";
    }
    for (key, subjects) in
        [("deny-exports", &link.deny_exports), ("deny-imports", &link.deny_imports)]
    {
        if !subjects.is_empty() {
            line += &format!(" {key}={}", subjects.join(","));
        }
    }
    line
}

/// Returns the words after the name of a built-in app in a file: its place, its kind, and the settings that
/// differ from the defaults of that kind. Returns `None` for consoles, programs and outside clients.
pub fn app_definition(spec: &ClientSpec) -> Option<String> {
    if matches!(spec.role, Role::Console | Role::Wire | Role::Program) {
        return None;
    }
    let mut settings = Vec::new();
    let kind = if let Some(behaviour) = &spec.behaviour {
        let defaults = Behaviour::from_kind(behaviour.kind()).ok()?;
        for name in behaviour.settings().iter().map(|setting| setting.name) {
            let value = behaviour.get(name).ok()?;
            // Without `every`, a publisher would have a button instead of a timer.
            if name == "every" || defaults.get(name).as_ref() != Ok(&value) {
                settings.push((name, value));
            }
        }
        // A worker that creates no consumer has no values for the settings of one.
        if matches!(behaviour, Behaviour::Worker(worker) if worker.create.is_none()) {
            settings.retain(|(_, value)| !value.is_empty());
        }
        behaviour.kind()
    } else if let Some((subject, text)) = spec.publishes.clone() {
        settings.extend([("subject", subject), ("text", text)]);
        "publisher"
    } else {
        "client"
    };
    let words = settings.iter().map(|(name, value)| format!(" {name}={}", shell::quote(value)));
    let server = spec.server.as_ref().map(|server| format!("/{server}")).unwrap_or_default();
    Some(format!("{}{server} {kind}{}", spec.cluster, words.collect::<String>()))
}
