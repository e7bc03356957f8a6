//! The file that `--topology` names: clusters of servers, each server with the address at which it listens.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Result, anyhow, bail};
use serde::Deserialize;
use windtunnel_engine::kernel::{LinkSpec, Span};
use windtunnel_engine::server::{JetStreamSettings, ServerSettings};
use windtunnel_engine::world::{Cluster, ClusterLink, LinkKind, Topology};

use super::engine::ServerName;

/// A topology file. Unknown fields are errors, because one could be meant as a security setting.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    clusters: Vec<ClusterEntry>,
    #[serde(default)]
    links: Vec<LinkEntry>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct ClusterEntry {
    name: String,
    domain: Option<String>,
    /// The limit of each server's memory and file storage, in bytes.
    max_store: Option<u64>,
    servers: Vec<ServerEntry>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct LinkEntry {
    kind: String,
    from: String,
    to: String,
    #[serde(default)]
    deny_imports: Vec<String>,
    #[serde(default)]
    deny_exports: Vec<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct ServerEntry {
    name: String,
    host: String,
    port: u16,
    #[serde(default)]
    tags: Vec<String>,
}

/// A server and where its clients find it.
pub(crate) struct Port {
    pub(crate) server_name: ServerName,
    pub(crate) host: String,
    pub(crate) port: u16,
}

/// Simulated links add no latency, because the real network and processor already take time.
const NO_LATENCY: LinkSpec = LinkSpec::latency(Span::ZERO);

/// Returns a cluster whose servers are reached through real ports.
pub(crate) fn cluster(
    name: &str,
    domain: Option<String>,
    settings: BTreeMap<String, ServerSettings>,
) -> Cluster {
    Cluster {
        name: name.to_owned(),
        domain,
        servers: settings.keys().cloned().collect(),
        settings,
        route: NO_LATENCY,
        access: NO_LATENCY,
    }
}

/// Reads a topology file.
///
/// # Errors
/// Fails if the file cannot be read or is invalid.
pub(crate) fn read(path: &Path, seed: u64) -> Result<(Topology, Vec<Port>)> {
    let document: Document =
        serde_json::from_str(&windtunnel_text::decode(&std::fs::read(path)?)?)?;
    let mut topology = Topology { seed, clusters: Vec::new(), ..Topology::single("none", &[]) };
    let mut ports = Vec::new();
    for ClusterEntry { name, domain, max_store, servers } in document.clusters {
        let mut settings = BTreeMap::new();
        for ServerEntry { name: server, host, port, tags } in servers {
            let server_settings = ServerSettings {
                host: host.clone(),
                port,
                tags,
                jetstream: Some(JetStreamSettings {
                    max_memory: max_store.unwrap_or(256 << 20),
                    max_storage: max_store.unwrap_or(1 << 30),
                    strict: true,
                    ..JetStreamSettings::default()
                }),
                ..ServerSettings::default()
            };
            settings.insert(server.clone(), server_settings);
            ports.push(Port {
                server_name: ServerName { cluster: name.clone(), server },
                host,
                port,
            });
        }
        topology.clusters.push(cluster(&name, domain, settings));
    }
    for LinkEntry { kind, from, to, deny_imports, deny_exports } in document.links {
        let kind = match kind.as_str() {
            "leafnode" => LinkKind::Leaf,
            "gateway" => LinkKind::Gateway,
            other => bail!("there is no kind of link {other:?}; there are leafnode and gateway"),
        };
        topology.links.push(ClusterLink {
            kind,
            link: NO_LATENCY,
            deny_imports,
            deny_exports,
            ..ClusterLink::leaf(&from, &to)
        });
    }
    topology.validate().map_err(|why| anyhow!("{why}"))?;
    Ok((topology, ports))
}
