//! A server: its streams, connections, interest and Raft groups.

use std::sync::Arc;

use windtunnel_engine::kernel::{ProcId, ProcState, Span, Time};
use windtunnel_engine::server::Server;
use windtunnel_engine::world::results::GroupOwner;
use windtunnel_engine::world::{ClusterId, LinkKind};
use windtunnel_model::{Inspection, Row, Section, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::format::{brief, format_delay};
use windtunnel_query::names::Names;
use windtunnel_query::streams::stream_content;
use windtunnel_text::grouped;

use super::gateway;
use super::parts::{
    badge, fact, facts, is_meta_leader, or_dash, process_actions, role, row, server_fact, stat,
    state_badge, table,
};

pub(super) fn inspect(names: Names<'_>, process: ProcId) -> Option<Inspection> {
    let world = names.world();
    if world.is_removed(process) {
        return None;
    }
    let server = world.server(process)?;
    let state = world.sim().state(process);
    let cluster = world.cluster_of(process).unwrap_or(ClusterId::FIRST);
    let mut badges = vec![state_badge(state)];
    if is_meta_leader(server, state) {
        badges.push(badge("meta leader", Tone::Replicate));
    }
    let is_down = state == Some(ProcState::Down);
    let leads = server.streams().filter(|(_, hosted)| hosted.leading && !is_down).count();
    let clients = server.router().clients().len();
    let mut connections = vec![connections(names, server), routes(names, server, process)];
    connections.extend(leafs(names, server, process));
    connections.extend(gateway::server_section(names, process));
    Some(Inspection {
        place: format!("in {}", names.cluster(cluster)),
        badges,
        stats: vec![
            stat("streams", server.streams().count()),
            stat("leader of", leads),
            stat("clients", clients),
            stat("routes", server.router().peers().count()),
        ],
        tabs: vec![
            Tab {
                name: "State",
                sections: vec![overview(names, server), streams(names, server, cluster)],
            },
            Tab { name: "Raft", sections: vec![groups(names, server, process)] },
            Tab { name: "Connections", sections: connections },
            Tab { name: "Interest", sections: vec![interest(server)] },
        ],
        actions: process_actions(world.name(process), world.short_name(process), state),
        ..Inspection::new(Entity::Server(process), "server", world.short_name(process).to_owned())
    })
}

fn overview(names: Names<'_>, server: &Server) -> Section {
    let mut list = vec![
        fact("name", &server.config().name),
        fact("id", server.router().id()),
        fact("cluster", &server.config().cluster),
        fact("domain", server.config().domain.as_deref().unwrap_or("none")),
    ];
    list.push(match server.meta() {
        Some(meta) => server_fact(names, "meta leader", meta.leader().map(ProcId), "unknown"),
        None => fact("meta group", "not needed on a single server"),
    });
    let now = names.world().now();
    list.push(fact("disk write time", format_delay(server.disk_latency())));
    list.push(fact(
        "disk flush",
        match (server.config().sync_interval(), server.next_sync(now)) {
            (Span::ZERO, _) => "after every write".to_owned(),
            (_, Time::MAX) => "none: the server is down".to_owned(),
            (every, next) => format!("every {}, next in {}", brief(every), brief(next.since(now))),
        },
    ));
    if server.clock_ahead() != 0 {
        let direction = if server.clock_ahead() < 0 { "behind" } else { "ahead" };
        let span = brief(Span(server.clock_ahead().unsigned_abs()));
        list.push(fact("clock", format!("{span} {direction}")));
    }
    facts("", list)
}

fn streams(names: Names<'_>, server: &Server, cluster: ClusterId) -> Section {
    let now = names.world().now();
    let rows = server.streams().map(|(name, hosted)| {
        let state = stream_content::state(&hosted.stream);
        Row {
            entity: Some(Entity::Stream { cluster, name: Arc::clone(name) }),
            tone: hosted.leading.then_some(Tone::Deliver),
            ..row(vec![
                name.to_string(),
                if hosted.leading { "leader" } else { "follower" }.to_owned(),
                grouped(state.messages),
                grouped(state.last_seq),
                grouped(server.unsynced(now, hosted)),
            ])
        }
    });
    let columns = vec!["Stream", "Role", "Messages", "Last", "Unflushed"];
    table("Streams", columns, rows.collect(), "No streams on this server.")
}

fn groups(names: Names<'_>, server: &Server, process: ProcId) -> Section {
    let state = names.world().sim().state(process);
    let rows = server.groups().map(|(name, raft)| {
        let owner = match names.world().past().group_owner(name) {
            Some(GroupOwner { stream, consumer: None }) => stream.to_string(),
            Some(GroupOwner { stream, consumer: Some(name) }) => format!("{stream} > {name}"),
            None if name == windtunnel_engine::server::META => "meta".to_owned(),
            None => name.to_string(),
        };
        Row {
            tone: (raft.is_leader() && state != Some(ProcState::Down)).then_some(Tone::Deliver),
            ..row(vec![
                owner,
                role(raft, state).to_owned(),
                raft.term().to_string(),
                or_dash(raft.leader().map(|id| names.name(ProcId(id)))),
                match raft.first_index() {
                    first if first > raft.last_index() => "–".to_owned(),
                    first => format!("{first}–{}", raft.last_index()),
                },
                raft.commit().to_string(),
                raft.applied().to_string(),
            ])
        }
    });
    let columns = vec!["Group", "Role", "Term", "Leader", "Log", "Commit", "Applied"];
    table("", columns, rows.collect(), "This server is not in any Raft group.")
}

fn connections(names: Names<'_>, server: &Server) -> Section {
    let rows = server.router().clients().values().map(|client| Row {
        entity: Some(names.entity(client.peer)),
        ..row(vec![
            client.id.to_string(),
            client.options.name.clone().unwrap_or_else(|| names.name(client.peer)),
            client.subs.values().map(|sub| sub.subject.to_string()).collect::<Vec<_>>().join(", "),
            client.subs.values().map(|sub| sub.delivered).sum::<u64>().to_string(),
        ])
    });
    let columns = vec!["Id", "Client", "Subscriptions", "Delivered"];
    table("Clients", columns, rows.collect(), "No clients connected.")
}

fn routes(names: Names<'_>, server: &Server, process: ProcId) -> Section {
    let rows = server.router().peers().map(|other| Row {
        entity: Some(Entity::link(process, other)),
        ..row(vec![names.name(other)])
    });
    table("Routes", vec!["Server"], rows.collect(), "No routes to other servers.")
}

fn leafs(names: Names<'_>, server: &Server, process: ProcId) -> Option<Section> {
    let rows = server.router().leafs().map(|leaf| {
        let denied: Vec<&str> = leaf.deny_out.iter().map(|pattern| &**pattern).collect();
        Row {
            entity: Some(Entity::link(process, leaf.peer)),
            ..row(vec![
                names.name(leaf.peer),
                if leaf.is_spoke { "hub" } else { "leaf" }.to_owned(),
                leaf.wanted.to_string(),
                if denied.is_empty() { "–".to_owned() } else { denied.join(", ") },
            ])
        }
    });
    let columns = vec!["Server", "Role", "Subject interest", "Not sent to it"];
    let empty_text = "No leaf links to other clusters.";
    let has_leaf_links =
        names.world().topology().links.iter().any(|link| link.kind == LinkKind::Leaf);
    has_leaf_links.then(|| table("Leaf links", columns, rows.collect(), empty_text))
}

fn interest(server: &Server) -> Section {
    let rows = server.router().local_interest().map(|(subject, queue, count)| {
        row(vec![subject.to_string(), or_dash(queue), count.to_string()])
    });
    let columns = vec!["Subject", "Queue group", "Count"];
    table("Subscriptions of its clients and streams", columns, rows.collect(), "No subscriptions.")
}
