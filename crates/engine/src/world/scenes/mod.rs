//! Ready-made worlds. Playgrounds have taken their place in the menus, but lessons, addresses and links still
//! name them, so they never change.

mod config_bucket;
mod empty;
mod object_store;
mod one_order;
mod super_cluster;
mod three_retentions;
mod two_regions;
mod whole_picture;
mod work_queue;

use serde::Serialize;

use super::{ClientSpec, Role, Setup, Topology};
use crate::client::{Behaviour, Call};
use crate::kernel::Span;
use crate::nats::api::AckPolicy;

pub use config_bucket::config_bucket;
pub use empty::{empty, empty_regions};
pub use object_store::object_store;
pub use one_order::one_order;
pub use super_cluster::super_cluster;
pub use three_retentions::three_retentions;
pub use two_regions::two_regions;
pub use whole_picture::whole_picture;
pub use work_queue::work_queue;

/// A built-in world to start from.
#[derive(Debug, Clone, Copy)]
pub struct Scene {
    /// Its name in URLs.
    pub name: &'static str,
    /// Its name as users see it.
    pub title: &'static str,
    /// Its topology.
    pub topology: fn() -> Topology,
}

/// All scenes; the first is the default.
pub const ALL: &[Scene] = &[
    Scene { name: "one-order", title: "One order, made visible", topology: one_order },
    Scene { name: "work-queue", title: "A work queue", topology: work_queue },
    Scene {
        name: "three-retentions",
        title: "Limits, interest, work queue",
        topology: three_retentions,
    },
    Scene { name: "config-bucket", title: "A configuration bucket", topology: config_bucket },
    Scene { name: "object-store", title: "An object store", topology: object_store },
    Scene { name: "two-regions", title: "Two regions, one ocean", topology: two_regions },
    Scene { name: "super-cluster", title: "A super-cluster", topology: super_cluster },
    Scene { name: "whole-picture", title: "The whole picture", topology: whole_picture },
    Scene { name: "empty", title: "An empty cluster", topology: empty },
    Scene { name: "empty-regions", title: "Two empty regions", topology: empty_regions },
];

/// Returns the scene of this name.
pub fn find(name: &str) -> Option<&'static Scene> {
    ALL.iter().find(|scene| scene.name == name)
}

/// Returns the topology of the scene of this name.
pub fn named(name: &str) -> Option<Topology> {
    find(name).map(|scene| (scene.topology)())
}

/// Returns the error for a name that no scene has.
pub fn unknown(name: &str) -> String {
    let known: Vec<&str> = ALL.iter().map(|scene| scene.name).collect();
    format!("There is no scene called {name:?}. The scenes are: {}.", known.join(", "))
}

/// Returns a client of a scene's cluster.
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
    fn every_scene_is_valid_and_has_a_unique_name() {
        for (n, scene) in ALL.iter().enumerate() {
            let topology = (scene.topology)();
            assert_eq!(topology.validate(), Ok(()), "{}", scene.name);
            assert!(topology.clients.iter().any(|client| client.name == "cli"), "{}", scene.name);
            assert!(ALL[..n].iter().all(|other| other.name != scene.name));
            let written = serde_json::to_string(&topology).unwrap();
            assert_eq!(Topology::from_json(&written), Ok(topology), "{}", scene.name);
        }
        assert!(find("no-such-scene").is_none());
    }
}
