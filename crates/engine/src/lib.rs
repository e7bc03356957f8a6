//! A whole multi-cluster NATS JetStream, simulated deterministically. Start at [`world::World`].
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
