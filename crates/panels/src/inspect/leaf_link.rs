//! A leaf link: all connections between the servers of a leaf cluster and those of its hub. They are shown,
//! cut and healed as one, because a leaf node that loses one of them uses another.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::{ClusterLink, LinkKind};
use windtunnel_model::{Fact, Inspection, Row};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;

use super::cluster_link::ClusterPair;
use super::link::properties;
use super::parts::{fact, linked_fact, row};

/// Inspects the leaf link between the clusters of two servers; none if these have none.
pub(super) fn inspect(names: Names<'_>, a: ProcId, b: ProcId) -> Option<Inspection> {
    let world = names.world();
    world.server(a).and(world.server(b))?;
    let link_config = world.cluster_link(a, b).filter(|link| link.kind == LinkKind::Leaf)?;
    let leaf = world.cluster_id(&link_config.from)?;
    let hub = world.cluster_id(&link_config.to)?;
    let pair = ClusterPair { names, clusters: [leaf, hub] };
    let spec = world.sim().link(a, b)?.spec;

    let mut list = vec![
        linked_fact("leaf", &link_config.from, Entity::Cluster(leaf)),
        linked_fact("hub", &link_config.to, Entity::Cluster(hub)),
    ];
    list.extend(properties(&spec));
    list.extend(denied_subjects(link_config));
    let explanation = "Each leaf server connects to one hub server. If that connection fails, it \
        tries another server.";
    pair.inspect([a, b], list, connections(pair), explanation)
}

/// Returns a row for each connection that a running server of the leaf has to the hub.
fn connections(pair: ClusterPair<'_>) -> Vec<Row> {
    let names = pair.names;
    let mut rows = Vec::new();
    for (id, state, server) in names.world().servers() {
        for leaf in server.router().leafs() {
            if state != ProcState::Down && leaf.is_spoke && pair.joins(id, leaf.peer) {
                let cells = vec![names.name(id), names.name(leaf.peer), leaf.wanted.to_string()];
                rows.push(Row { entity: Some(names.entity(id)), ..row(cells) });
            }
        }
    }
    rows
}

/// Returns a fact for each direction in which the link denies subjects.
fn denied_subjects(link: &ClusterLink) -> Vec<Fact> {
    let ClusterLink { from: leaf, to: hub, deny_exports, deny_imports, .. } = link;
    // Denied imports are not exported either.
    let mut outbound = deny_exports.clone();
    outbound.extend(deny_imports.iter().filter(|it| !deny_exports.contains(it)).cloned());
    let mut denied = Vec::new();
    for (patterns, from, to) in [(&outbound, leaf, hub), (deny_imports, hub, leaf)] {
        if !patterns.is_empty() {
            denied.push(fact(&format!("not sent from {from} to {to}"), patterns.join(", ")));
        }
    }
    denied
}
