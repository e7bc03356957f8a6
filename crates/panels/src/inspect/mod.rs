//! The inspector: everything the engine knows of the selected thing, as tabs of facts and tables.
//!
//! One file for each kind of thing; a test makes sure that every kind has one.

mod app;
mod bucket;
mod cluster;
mod cluster_link;
mod consumer;
mod divergence;
mod entries;
mod event;
mod feed;
mod gateway;
mod leaf_link;
mod link;
mod message;
mod objects;
mod origins;
mod parts;
pub mod program;
mod raft_log;
mod server;
mod stream;
#[cfg(test)]
mod tests;

use windtunnel_engine::world::World;
use windtunnel_model::{Inspection, Section, Tone};
use windtunnel_query::Entity;
use windtunnel_query::names::Names;
use windtunnel_query::outages::faults::faults_besides_state;

/// The number of rows that a long list shows at first.
pub const DEFAULT_ROWS: usize = 12;

/// Returns the inspector's contents for an entity, with at most `rows` rows in long lists; `None` if the
/// entity does not exist now. Buckets and object stores listed in `plain` are shown as plain streams.
pub fn inspect(
    world: &World,
    entity: &Entity,
    rows: usize,
    plain: &[Entity],
) -> Option<Inspection> {
    let names = Names::new(world);
    let entity = &names.with_current_cluster(entity);
    let mut inspection = match entity {
        Entity::Cluster(cluster) => cluster::inspect(names, *cluster),
        Entity::Server(process) => server::inspect(names, *process),
        Entity::App(process) => app::inspect(names, *process),
        Entity::Stream { cluster, name } => {
            stream::inspect(names, *cluster, name, rows, plain.contains(entity))
        }
        Entity::Message { cluster, stream, seq } => message::inspect(names, *cluster, stream, *seq),
        Entity::Consumer { cluster, stream, name } => {
            consumer::inspect(names, *cluster, stream, name, rows)
        }
        Entity::Feed { .. } => feed::inspect(names, entity),
        Entity::Link(a, b) => gateway::inspect(names, *a, *b)
            .or_else(|| leaf_link::inspect(names, *a, *b))
            .or_else(|| link::inspect(names, *a, *b)),
        Entity::Event(event) => event::inspect(names, *event),
    }?;
    if let Entity::Server(process) | Entity::App(process) = entity {
        for text in faults_besides_state(names, &world.faults(), *process) {
            inspection.badges.push(parts::badge(text, Tone::Fault));
        }
    }
    Some(inspection)
}

/// Marks the values in an inspection that changed since `before`.
pub fn mark_changes(now: &mut Inspection, before: &Inspection) {
    if now.entity != before.entity {
        return;
    }
    for stat in &mut now.stats {
        // "1 message" may have become "2 messages".
        let name = parts::singular(stat.name);
        let old = before.stats.iter().find(|old| parts::singular(old.name) == name);
        stat.was = old.filter(|old| old.value != stat.value).map(|old| old.value.clone());
    }
    for (tab, old) in now.tabs.iter_mut().zip(&before.tabs) {
        if tab.name != old.name {
            continue;
        }
        for (section, old) in tab.sections.iter_mut().zip(&old.sections) {
            mark_section(section, old);
        }
    }
}

fn mark_section(section: &mut Section, old: &Section) {
    match (section, old) {
        (Section::Facts { facts, .. }, Section::Facts { facts: old, .. }) => {
            for fact in facts {
                let old = old.iter().find(|old| old.name == fact.name);
                fact.was = old.filter(|old| old.value != fact.value).map(|old| old.value.clone());
            }
        }
        (Section::Table { rows, .. }, Section::Table { rows: old, .. }) => {
            for row in rows {
                // Rows are matched by their first cell. The last column is ignored: it often holds an age,
                // which changes by itself.
                let same =
                    |other: &&windtunnel_model::Row| other.cells.first() == row.cells.first();
                row.changed = old.iter().find(same).is_none_or(|old| {
                    let compared_columns = row.cells.len().saturating_sub(1);
                    old.cells.get(..compared_columns) != row.cells.get(..compared_columns)
                });
            }
        }
        (Section::Entries { rows, .. }, Section::Entries { rows: old, .. }) => {
            for row in rows {
                let same = old.iter().find(|old| old.name == row.name);
                row.changed = same.is_none_or(|old| old.cells != row.cells);
            }
        }
        (Section::Log { rows, .. }, Section::Log { rows: old, .. }) => {
            for row in rows {
                let same = old.iter().find(|old| (old.index, old.term) == (row.index, row.term));
                row.changed = same.is_none_or(|old| old.marks != row.marks);
            }
        }
        _ => {}
    }
}
