//! A whole multi-cluster NATS JetStream, simulated deterministically. Start at [`world::World`].
//!
//! ```
//! use windtunnel_engine::client::{Call, Draft};
//! use windtunnel_engine::kernel::Span;
//! use windtunnel_engine::world::{ClientSpec, Input, Role, Setup, Topology, World};
//!
//! // Three servers, the application checkout, and the replicated stream ORDERS.
//! let mut topology = Topology::single("us-east", &["n1", "n2", "n3"]);
//! topology.clients.push(ClientSpec::new("checkout", "us-east", Role::Publisher));
//! let body = r#"{"name":"ORDERS","subjects":["orders.>"],"num_replicas":3}"#.into();
//! let call = Call::Api { subject: "$JS.API.STREAM.CREATE.ORDERS".into(), body };
//! topology.setup.push(Setup { client: "checkout".into(), call });
//! let mut world = World::new(topology)?;
//!
//! let message = Draft { subject: "orders.new".into(), text: "hi".into(), ..Draft::default() };
//! let call = Call::JsPublish { message, count: 1, retries: 0, timeout: None };
//! world.try_apply_input(&Input::Call { client: "checkout".into(), call })?;
//!
//! // Time is virtual: this returns at once, and does the same on every run.
//! world.run_until(world.now() + Span::secs(2));
//!
//! let cluster = world.cluster_id("us-east").ok_or("no such cluster")?;
//! let orders = world.stream(cluster, "ORDERS").ok_or("no such stream")?;
//! let stored: Vec<u64> = orders.replicas.iter().map(|replica| replica.stream.store().len()).collect();
//! assert_eq!(stored, [1, 1, 1]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The engine knows nothing of commands, lessons or the page, and has no clock, thread, file or socket.
//!
//! Its modules are layers, lowest first. Each uses only those before it, which `tests/tidy` checks:
//!
//! 1. [`kernel`]: virtual time, the event queue, randomness, links, crashes, the trace. Knows no NATS.
//! 2. [`nats`]: plain values: subjects, headers, the wire codec, transforms, config and API types.
//! 3. [`jetstream`]: streams, message stores, Raft: state machines without a network of their own.
//! 4. [`server`]: a simulated nats-server: connections, interest, routes, the `$JS.API` front.
//! 5. [`client`]: a simulated application: connection, requests, JetStream calls.
//! 6. [`world`]: puts it together: topology, inputs, step, seek, fork, read-only views.

pub mod client;
pub mod jetstream;
pub mod kernel;
pub mod nats;
pub mod server;
pub mod world;

// The unit tests are a second copy of this crate, so they cannot take its types from `windtunnel-testing`.
#[cfg(test)]
extern crate self as windtunnel_engine;
#[cfg(test)]
#[path = "../../testing/src/worlds/mod.rs"]
pub mod worlds;
