//! Code that the tests of several crates share. Neither the page nor the bridge links it.
//!
//! * [`check`]: the properties that must hold of every world.
//! * [`conformance`]: replays recordings of the real nats-server.
//! * [`fuzzer`]: tries almost valid inputs.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    reason = "what goes wrong here is to stop the test"
)]

pub mod check;
pub mod conformance;
pub mod fuzzer;
