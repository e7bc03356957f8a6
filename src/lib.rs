//! Windtunnel: a whole multi-cluster NATS JetStream, simulated deterministically.
//!
//! The modules are the layers of the code, lowest first. A module uses the layers below its own,
//! never one above it (`tests/tidy` holds this):
//!
//! 1. [`kernel`]: virtual time, the event queue, randomness, links, crashes, the trace. Knows no NATS.
//! 2. [`nats`]: plain values: subjects, headers, the wire codec, transforms, config and API types.
//! 3. [`jetstream`]: streams, message stores, Raft: state machines without a network of their own.
//! 4. [`server`]: a simulated nats-server: connections, interest, routes, the `$JS.API` front.
//! 5. [`client`]: a simulated application: connection, requests, JetStream calls.
//! 6. [`world`]: puts it together: topology, inputs, step, seek, fork, read-only views.
//! 7. [`samples`]: calls as code, in the languages of the official clients.
//! 8. [`console`]: the `nats` command language.
//! 9. [`lesson`]: lessons (parse, play, check) and share links.
//! 10. [`view`]: the pure presentation model of the page.
//! 11. `app`: the Leptos page (only with the feature `page`).
//!
//! Beside them, `conformance` replays recordings of the real nats-server against a [`world`].

#[cfg(feature = "page")]
pub mod app;
pub mod client;
#[cfg(not(target_arch = "wasm32"))]
pub mod conformance;
pub mod console;
pub mod jetstream;
pub mod kernel;
pub mod lesson;
pub mod nats;
pub mod samples;
pub mod server;
pub mod view;
pub mod world;
