//! The state of the world that the console needs: names to complete, captured subjects, servers to list. A
//! plain value, gathered from the world when a line is typed.

use windtunnel_engine::kernel::{Span, Time};

/// The state of a world.
#[derive(Debug, Clone, Default)]
pub struct Facts {
    /// The virtual time.
    pub now: Time,
    /// The applications by name.
    pub clients: Vec<String>,
    /// The servers, as `cluster/server`, and the apps.
    pub processes: Vec<String>,
    /// The clusters by name.
    pub clusters: Vec<String>,
    /// The servers.
    pub servers: Vec<ServerFacts>,
    /// The meta groups that have a leader, one for each JetStream.
    pub metas: Vec<MetaFacts>,
    /// The streams.
    pub streams: Vec<StreamFacts>,
    /// The objects in object stores: bucket and name.
    pub objects: Vec<(String, String)>,
    /// The files that were given to the console.
    pub files: Vec<String>,
    /// The consumers.
    pub consumers: Vec<ConsumerFacts>,
    /// The subjects on which applications of this world publish.
    pub subjects: Vec<String>,
}

/// A stream.
#[derive(Debug, Clone, Default)]
pub struct StreamFacts {
    /// Its name.
    pub name: String,
    /// The subjects it captures.
    pub subjects: Vec<String>,
    /// True if it acknowledges publishes.
    pub acknowledges: bool,
    /// The first keys, for a key-value bucket.
    pub keys: Vec<String>,
    /// Its name for those who copy it: after its domain and a slash if the world has several domains.
    pub origin: String,
}

/// A consumer.
#[derive(Debug, Clone, Default)]
pub struct ConsumerFacts {
    /// The stream it belongs to.
    pub stream: String,
    /// Its name.
    pub name: String,
}

/// A server.
#[derive(Debug, Clone, Default)]
pub struct ServerFacts {
    /// Its name within its cluster.
    pub name: String,
    /// Its ID.
    pub id: String,
    /// Its cluster; empty for a single server.
    pub cluster: String,
    /// The maximum size of a message, in bytes.
    pub max_payload: u64,
    /// True if JetStream is enabled.
    pub jetstream: bool,
    /// Its JetStream domain, if it has one.
    pub domain: Option<String>,
    /// The reason why it cannot answer, if it cannot, in words that follow its name.
    pub silent: Option<&'static str>,
    /// The number of clients connected to it.
    pub connections: u64,
    /// The number of their subscriptions.
    pub subscriptions: u64,
    /// The number of its routes, to other servers of its cluster.
    pub routes: u64,
    /// The number of gateway connections that it has dialled.
    pub gateways_out: u64,
    /// The number of gateway connections that it has accepted.
    pub gateways_in: u64,
    /// Its meta group, as the index of that group's first cluster.
    pub meta_group: usize,
    /// The time since it started.
    pub uptime: Span,
    /// The streams of which it has a replica, with a star after those it leads.
    pub streams: Vec<String>,
    /// The number of consumers of which it has a replica.
    pub consumers: u64,
    /// The number of messages it stores.
    pub messages: u64,
    /// The number of bytes it stores in memory.
    pub memory: u64,
    /// The number of bytes it stores in files.
    pub file: u64,
    /// The clients connected to it.
    pub clients: Vec<ConnectionFacts>,
}

/// A connection of a client to a server.
#[derive(Debug, Clone, Default)]
pub struct ConnectionFacts {
    /// Its ID on the server.
    pub id: u64,
    /// The name the client gave.
    pub name: String,
    /// The number of its subscriptions.
    pub subscriptions: u64,
}

/// The servers of a cluster or super-cluster as the leader of their meta group sees them.
#[derive(Debug, Clone, Default)]
pub struct MetaFacts {
    /// The group, as the index of its first cluster.
    pub group: usize,
    /// The cluster of the leader.
    pub cluster: String,
    /// Its servers.
    pub peers: Vec<MetaPeerFacts>,
}

/// A member of a meta group.
#[derive(Debug, Clone, Default)]
pub struct MetaPeerFacts {
    /// The server's name.
    pub name: String,
    /// Its ID in the group.
    pub id: String,
    /// True if it is the leader.
    pub leads: bool,
    /// True if it has everything the leader has.
    pub current: bool,
    /// True if the leader heard from it recently.
    pub online: bool,
    /// The time since the leader heard from it, if ever.
    pub active: Option<Span>,
    /// The number of entries it is behind.
    pub lag: u64,
}
