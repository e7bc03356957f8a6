//! A cluster: its servers, streams and apps.

use std::sync::Arc;

use windtunnel_engine::world::ClusterId;
use windtunnel_model::{Inspection, Row, Tab, Tone};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_query::streams::stream_content;
use windtunnel_text::grouped;

use super::gateway;
use super::parts::{fact, facts, is_meta_leader, row, stat, table};

pub(super) fn inspect(names: Names<'_>, index: ClusterId) -> Option<Inspection> {
    let world = names.world();
    let cluster = world.topology().cluster(index)?;
    let streams: Vec<_> =
        world.streams().into_iter().filter(|stream| stream.cluster == index).collect();
    let members = world.servers().filter(|(id, ..)| world.cluster_of(*id) == Some(index));
    let servers: Vec<Row> = members
        .map(|(process, state, server)| Row {
            entity: Some(names.entity(process)),
            ..row(vec![
                server.config().name.to_string(),
                super::parts::state_badge(Some(state)).text,
                if is_meta_leader(server, Some(state)) { "leader" } else { "–" }.to_owned(),
                server.router().clients().len().to_string(),
            ])
        })
        .collect();
    let rows = streams.iter().map(|stream| {
        let best = stream.best().map(|best| stream_content::state(best.stream));
        Row {
            entity: Some(Entity::Stream { cluster: index, name: Arc::clone(stream.name) }),
            tone: stream.leader().is_none().then_some(Tone::Fault),
            ..row(vec![
                stream.name.to_string(),
                stream.leader().map_or_else(|| "none".to_owned(), |leader| names.name(leader)),
                format!("R{}", stream.replicas.len()),
                best.map_or_else(String::new, |state| grouped(state.messages)),
            ])
        }
    });
    let rows: Vec<Row> = rows.collect();
    let apps = world.apps().filter(|app| world.cluster_of(*app) == Some(index)).map(|app| Row {
        entity: Some(Entity::App(app)),
        ..row(vec![names.name(app), super::parts::state_badge(world.sim().state(app)).text])
    });
    let stats = vec![stat("servers", servers.len()), stat("streams", streams.len())];
    let overview = vec![
        fact("JetStream domain", cluster.domain.as_deref().unwrap_or("none")),
        fact("latency between servers", cluster.route.latency),
        fact("latency to apps", cluster.access.latency),
    ];
    let mut sections = vec![
        facts("", overview),
        table("Servers", vec!["Server", "Status", "Meta", "Apps"], servers, "No servers."),
        table("Streams", vec!["Stream", "Leader", "Replicas", "Messages"], rows, "No streams."),
        table("Apps", vec!["App", "Status"], apps.collect(), "No apps."),
    ];
    sections.extend(gateway::cluster_section(names, index));
    let tabs = vec![Tab { name: "Cluster", sections }];
    let heading = Inspection::new(Entity::Cluster(index), "cluster", cluster.name.clone());
    Some(Inspection { stats, tabs, ..heading })
}
