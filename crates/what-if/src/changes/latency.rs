//! The latency of a link: between two clusters, between the servers of one, or from an app to its cluster.
//!
//! It changes when the run begins, not in the topology. Both runs then begin at the same time with the same
//! leaders, and a setup that would time out over a slow link does not get in the way.

use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::world::{ClientSpec, Growth, Input, Role};

use super::kind::{ChangeKind, Scope, Visitor, Wording};
use super::plan::Plan;
use super::regions::Regions;
use super::thing::Thing;
use super::value::ValueType;

/// Its target is the names of the two ends, with a space between; its value is in nanoseconds.
pub static LATENCY: ChangeKind = ChangeKind {
    name: "latency",
    title: "Latency",
    value_type: ValueType::Time { range: Span::micros(10)..=Span::secs(10), zero: None },
    ready: &["5 ms", "50 ms", "500 ms"],
    label: Wording::Text("with a latency of {}"),
    question: Wording::Text("a message took {} {thing}"),
    note: "A publish goes to the stream's leader, which acknowledges it once a majority of the replicas \
        has it. Mirrors and sources copy it later, so no publish waits for them.",
    scope: Scope::Run { thing: Thing::Link, visit },
};

/// Returns a link in words, given its ends.
pub(super) fn subject(target: &str) -> String {
    match target.split_once(' ') {
        Some((a, b)) if a == b => format!("between the servers of {a}"),
        Some((a, b)) => format!("between {a} and {b}"),
        None => target.to_owned(),
    }
}

fn visit(plan: &mut Plan, visitor: &mut Visitor<'_>) {
    let Plan { topology, opening, inputs, regions, .. } = plan;
    for link in &topology.links {
        if let Some(spec) = visit_link(visitor, &link.from, &link.to, None, link.link) {
            opening.push(Input::Link { a: link.from.clone(), b: link.to.clone(), spec });
        }
    }
    for cluster in topology.clusters.iter().filter(|cluster| cluster.servers.len() > 1) {
        let Some(spec) = visit_link(visitor, &cluster.name, &cluster.name, None, cluster.route)
        else {
            continue;
        };
        let name = |server: &String| format!("{}/{server}", cluster.name);
        for (n, a) in cluster.servers.iter().enumerate() {
            let others = cluster.servers.iter().skip(n + 1);
            opening.extend(others.map(|b| Input::Link { a: name(a), b: name(b), spec }));
        }
    }
    opening
        .extend(topology.clients.iter().filter_map(|app| visit_client_link(regions, visitor, app)));
    for (action, inputs) in inputs.iter_mut().enumerate() {
        match inputs.first_mut() {
            Some(Input::AddClient(app)) => {
                let link = visit_client_link(regions, visitor, app);
                inputs.extend(link);
            }
            Some(Input::MoveClient { client, cluster, .. }) => {
                let known = topology.clients.iter().find(|app| app.name == *client);
                let app =
                    ClientSpec::new(client, cluster, known.map(|app| app.role).unwrap_or_default());
                inputs.extend(visit_client_link(regions, visitor, &app));
            }
            Some(Input::Grow(
                Growth::AddRegion { link: Some(link), .. } | Growth::AddLink { link },
            )) => {
                let new = visit_link(visitor, &link.from, &link.to, None, link.link);
                link.link = new.unwrap_or(link.link);
            }
            Some(Input::Link { a, b, spec }) => {
                let (from, to) = link_ends(regions, a, b);
                if let Some(new) = visit_link(visitor, from, to, Some(action), *spec) {
                    *spec = new;
                }
            }
            _ => {}
        }
    }
}

/// Visits the links of an app to its cluster, and returns the input that changes them.
fn visit_client_link(
    regions: &Regions,
    visitor: &mut Visitor<'_>,
    app: &ClientSpec,
) -> Option<Input> {
    if app.role == Role::Console {
        return None;
    }
    let cluster = regions.cluster(&app.cluster)?;
    let spec = visit_link(visitor, &app.name, &cluster.name, None, cluster.access)?;
    Some(Input::Link { a: app.name.clone(), b: cluster.name.clone(), spec })
}

/// Visits a link, and returns its new properties if it has to change.
fn visit_link(
    visitor: &mut Visitor<'_>,
    a: &str,
    b: &str,
    action: Option<usize>,
    spec: LinkSpec,
) -> Option<LinkSpec> {
    let latency = Span(visitor.visit(&format!("{a} {b}"), action, spec.latency.0)?);
    Some(LinkSpec { latency, ..spec })
}

/// Returns the ends of the link that an input changes, as the topology names them: the clusters of two
/// servers in different regions, or an app and its cluster.
fn link_ends<'a>(regions: &Regions, a: &'a str, b: &'a str) -> (&'a str, &'a str) {
    let cluster = |name: &'a str| name.split('/').next().unwrap_or(name);
    let is_app = |name| regions.cluster(cluster(name)).is_none();
    match (cluster(a), cluster(b)) {
        (one, other) if is_app(a) || regions.has_link(one, other) => (one, other),
        (one, other) if is_app(b) || regions.has_link(other, one) => (other, one),
        _ => (a.min(b), a.max(b)),
    }
}
