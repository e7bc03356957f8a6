//! Gateways: all connections between two clusters of a super-cluster, those of one server, and the meta group
//! that they share.

use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Inspection, Row, Section};
use windtunnel_query::Entity;
use windtunnel_query::format::loss;
use windtunnel_query::names::Names;

use super::cluster_link::ClusterPair;
use super::parts::{fact, facts, linked_fact, row, server_fact, table};

/// Inspects the gateway between the clusters of two servers; none if these have none.
pub(super) fn inspect(names: Names<'_>, a: ProcId, b: ProcId) -> Option<Inspection> {
    let world = names.world();
    let clusters = world.gateway_between(a, b)?;
    let spec = world.sim().link(a, b)?.spec;
    let [one, other] = clusters.map(|cluster| names.cluster(cluster));
    let pair = ClusterPair { names, clusters };
    let running = world.servers().filter(|(_, state, _)| *state != ProcState::Down);
    let connections = running.flat_map(|(id, _, server)| {
        let dialled =
            server.router().gateways().filter(move |to| to.is_outbound && pair.joins(id, to.peer));
        dialled.map(move |to| Row {
            entity: Some(names.entity(id)),
            ..row(vec![names.name(id), names.name(to.peer), to.wanted.to_string()])
        })
    });
    let list = vec![
        linked_fact("one end", one, Entity::Cluster(clusters[0])),
        linked_fact("other end", other, Entity::Cluster(clusters[1])),
        fact("latency", spec.latency),
        fact("loss", loss(&spec)),
    ];
    let explanation = "Each server connects to one server in the other cluster and sends only over that \
        connection. A message crosses only if the other cluster has a subscriber for it.";
    pair.inspect([a, b], list, connections.collect(), explanation)
}

/// Returns the gateway connections of a server; none outside a super-cluster.
pub(super) fn server_section(names: Names<'_>, process: ProcId) -> Option<Section> {
    let world = names.world();
    if !world.is_in_super_cluster(world.cluster_of(process)?) {
        return None;
    }
    let rows = world.server(process)?.router().gateways().map(|gateway| Row {
        entity: Some(Entity::link(process, gateway.peer)),
        ..row(vec![
            names.name(gateway.peer),
            if gateway.is_outbound { "outbound" } else { "inbound" }.to_owned(),
            gateway.wanted.to_string(),
        ])
    });
    let heads = vec!["Server", "Direction", "Subject interest"];
    Some(table("Gateways", heads, rows.collect(), "No gateway connections."))
}

/// Returns the meta group of a cluster's super-cluster; none if it is in none.
pub(super) fn cluster_section(names: Names<'_>, cluster: ClusterId) -> Option<Section> {
    let world = names.world();
    if !world.is_in_super_cluster(cluster) {
        return None;
    }
    let meta = world.meta_group(cluster)?;
    let others = world.topology().gateways_of(names.cluster(cluster));
    let others: Vec<&str> = others.into_iter().map(|(name, _)| name).collect();
    let leader = server_fact(names, "meta leader", meta.leader, "none");
    let votes =
        format!("{} of {}; a meta leader needs {}", meta.running, meta.servers, meta.quorum());
    Some(facts(
        "Super-cluster",
        vec![fact("gateways to", others.join(", ")), leader, fact("servers up", votes)],
    ))
}
