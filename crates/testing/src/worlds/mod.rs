//! Starting worlds for tests, benches and examples. Those that users see are Markdown, in `content`.

mod config_bucket;
mod empty;
mod gateway_mesh;
mod object_store;
mod one_order;
mod super_cluster;
mod three_retentions;
mod two_regions;
mod whole_picture;
mod work_queue;

use serde::Serialize;

use windtunnel_engine::client::{Behaviour, Call};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::world::{ClientSpec, Role, Setup, Topology};

pub use config_bucket::config_bucket;
pub use empty::{empty, empty_regions};
pub use gateway_mesh::gateway_mesh;
pub use object_store::object_store;
pub use one_order::one_order;
pub use super_cluster::super_cluster;
pub use three_retentions::three_retentions;
pub use two_regions::two_regions;
pub use whole_picture::whole_picture;
pub use work_queue::work_queue;

/// A starting world with a name, by which transcripts and scripts open it.
#[derive(Debug, Clone, Copy)]
pub struct NamedWorld {
    /// Its name.
    pub name: &'static str,
    /// Its topology.
    pub topology: fn() -> Topology,
}

/// All worlds of this module that take no arguments.
pub const ALL: &[NamedWorld] = &[
    NamedWorld { name: "one-order", topology: one_order },
    NamedWorld { name: "work-queue", topology: work_queue },
    NamedWorld { name: "three-retentions", topology: three_retentions },
    NamedWorld { name: "config-bucket", topology: config_bucket },
    NamedWorld { name: "object-store", topology: object_store },
    NamedWorld { name: "two-regions", topology: two_regions },
    NamedWorld { name: "super-cluster", topology: super_cluster },
    NamedWorld { name: "whole-picture", topology: whole_picture },
    NamedWorld { name: "empty", topology: empty },
    NamedWorld { name: "empty-regions", topology: empty_regions },
];

/// Returns the topology of the world with this name.
pub fn named(name: &str) -> Option<Topology> {
    ALL.iter().find(|world| world.name == name).map(|world| (world.topology)())
}

/// Returns a client of a cluster.
fn client(name: &str, cluster: &str, server: &str, role: Role) -> ClientSpec {
    ClientSpec { server: Some(server.to_owned()), ..ClientSpec::new(name, cluster, role) }
}

/// Returns an application with a behaviour.
fn app(name: &str, cluster: &str, server: &str, behaviour: Behaviour) -> ClientSpec {
    ClientSpec { behaviour: Some(behaviour), ..client(name, cluster, server, Role::Publisher) }
}

/// Returns a setup step: a call by the person at the console.
fn console_call(call: Call) -> Setup {
    Setup { client: "cli".to_owned(), call }
}

/// Returns a setup step: a call to the JetStream API by the person at the console.
fn api(subject: &str, body: &str) -> Setup {
    console_call(Call::Api { subject: format!("$JS.API.{subject}"), body: body.to_owned() })
}

/// Returns the body that creates a durable pull consumer with an ack wait of 5 s.
fn consumer_request(stream_name: &str, name: &str) -> String {
    #[derive(Serialize)]
    struct Request<'a> {
        stream_name: &'a str,
        config: Config<'a>,
    }
    #[derive(Serialize)]
    struct Config<'a> {
        name: &'a str,
        durable_name: &'a str,
        ack_policy: AckPolicy,
        ack_wait: Span,
    }
    let ack_policy = AckPolicy::Explicit;
    let ack_wait = Span::secs(5);
    let config = Config { name, durable_name: name, ack_policy, ack_wait };
    serde_json::to_string(&Request { stream_name, config }).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_world_is_valid_and_has_a_unique_name() {
        for (n, world) in ALL.iter().enumerate() {
            let topology = (world.topology)();
            assert_eq!(topology.validate(), Ok(()), "{}", world.name);
            assert!(topology.clients.iter().any(|client| client.name == "cli"), "{}", world.name);
            assert!(ALL[..n].iter().all(|other| other.name != world.name));
            let written = serde_json::to_string(&topology).unwrap();
            assert_eq!(Topology::from_json(&written), Ok(topology), "{}", world.name);
        }
    }
}
