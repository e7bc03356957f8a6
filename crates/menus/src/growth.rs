//! The values for the placeholders of the actions that grow a world.

use windtunnel_engine::world::{ClusterLink, LinkKind, World};
use windtunnel_query::Entity;

use super::add_app::cluster_of;

/// The names that are offered for new regions, in order: one more than a world can have.
const REGIONS: [&str; 9] = [
    "eu-west", "ap-south", "us-west", "eu-north", "ap-east", "sa-east", "af-south", "us-east",
    "me-west",
];

/// Returns the leaf link that a thing is a part of.
pub(crate) fn leaf_link<'a>(world: &'a World, entity: &Entity) -> Option<&'a ClusterLink> {
    let Entity::Link(a, b) = *entity else { return None };
    let joins_servers = world.server(a).is_some() && world.server(b).is_some();
    world.cluster_link(a, b).filter(|link| joins_servers && link.kind == LinkKind::Leaf)
}

/// Returns the value for a placeholder.
pub(crate) fn value(world: &World, entity: &Entity, placeholder: &str) -> Option<String> {
    let topology = world.topology();
    match (placeholder, entity) {
        ("new-region", _) => {
            REGIONS.into_iter().find(|name| world.cluster_id(name).is_none()).map(str::to_owned)
        }
        ("link", _) => {
            let has_gateways = world.is_in_super_cluster(cluster_of(world, entity)?);
            Some(if has_gateways { "gateway" } else { "leaf" }.to_owned())
        }
        ("regions", _) => (topology.clusters.len() > 1).then(String::new),
        ("unlinked", _) => {
            let own = &topology.cluster(cluster_of(world, entity)?)?.name;
            let is_linked = |other: &String| {
                topology
                    .links
                    .iter()
                    .any(|link| [(own, other), (other, own)].contains(&(&link.from, &link.to)))
            };
            let others =
                topology.clusters.iter().map(|cluster| &cluster.name).filter(|name| *name != own);
            others.min_by_key(|other| is_linked(other)).cloned()
        }
        ("leaf", _) => Some(leaf_link(world, entity)?.from.clone()),
        ("hub", _) => Some(leaf_link(world, entity)?.to.clone()),
        ("denied", _) => {
            let link = leaf_link(world, entity)?;
            let only_exports =
                link.deny_exports.iter().filter(|subject| !link.deny_imports.contains(subject));
            Some(
                link.deny_imports.iter().chain(only_exports).cloned().collect::<Vec<_>>().join(","),
            )
        }
        // An empty value means that the action is offered: here, for a server that stays down.
        ("dead", Entity::Server(server)) => {
            let is_dead = world.is_down(*server) && !world.sim().will_start(*server);
            (is_dead && world.processes_of(world.cluster_of(*server)?).count() > 1)
                .then(String::new)
        }
        _ => None,
    }
}
