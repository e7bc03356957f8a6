//! Writes `setup.sh`, which creates the streams and consumers: with the real CLI, and in the console.

use windtunnel_console::{LineBuilder, SCRIPT_DIRECTIVE, command_for};
use windtunnel_engine::world::{ClusterLink, Growth, Input, LinkKind, World};

use crate::assets::Asset;
use crate::servers::client_url;

const HEADER: &str = r#"#!/bin/sh
# Creates the streams and consumers, each in its region. Start the servers first: sh servers.sh start
# The name at the end of an address only says which region it is.
set -e
cd "$(dirname "$0")"
"#;

/// Returns the script for the assets of a world.
pub(crate) fn script(world: &World, assets: &[Asset], first_port: u16) -> String {
    let mut script = format!("{HEADER}\n");
    let nats = |asset: &Asset, command: &str| {
        let region = world.topology().cluster(asset.cluster).map_or("", |it| &it.name);
        // The user's selected context may be that of a real system, with its own domain.
        let mut line = LineBuilder::new("nats --no-context");
        line.flag("--server", &client_url(world, region, first_port));
        for word in command.split(' ') {
            line.add(word);
        }
        line
    };
    for asset in assets {
        let mut line =
            nats(asset, if asset.consumer.is_some() { "consumer add" } else { "stream add" });
        script += &line.arg(&asset.stream).flag("--config", &asset.path).build();
        script.push('\n');
    }
    for asset in assets.iter().filter(|asset| asset.is_sealed) {
        script += &nats(asset, "stream seal --force").arg(&asset.stream).build();
        script.push('\n');
    }
    let regions = growths(world).into_iter().filter_map(|it| command_for(&Input::Grow(it), world));
    let directives: String = regions.map(|line| format!("{SCRIPT_DIRECTIVE}{line}\n")).collect();
    format!(
        "{script}\n# In Windtunnel's console, these first add the regions and links that are missing.\n{directives}"
    )
}

/// Returns the changes that give another world the regions and links of this one.
fn growths(world: &World) -> Vec<Growth> {
    let topology = world.topology();
    let mut growths = Vec::new();
    for (id, cluster) in topology.clusters_with_ids() {
        // A region that has run its own JetStream can no longer join a super-cluster.
        let first = &topology.clusters[topology.jetstream_of(id).first_cluster()].name;
        let gateway = topology.gateways_of(&cluster.name).into_iter().find(|(it, _)| it == first);
        let link = gateway.map(|(_, link)| ClusterLink {
            from: cluster.name.clone(),
            to: first.clone(),
            ..link.clone()
        });
        let servers = cluster.servers.len();
        growths.push(Growth::AddRegion { name: cluster.name.clone(), servers, link });
    }
    for link in topology.links.iter().filter(|link| link.kind == LinkKind::Leaf) {
        growths.push(Growth::AddLink { link: link.clone() });
        // The other world may have the link already, and `region deny` can only set both lists alike.
        if !link.deny_imports.is_empty() && link.deny_imports == link.deny_exports {
            let (a, b) = (link.from.clone(), link.to.clone());
            growths.push(Growth::Deny { a, b, subjects: link.deny_imports.clone() });
        }
    }
    growths
}
