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

/// Returns the number of seeds for a sweep: all of `seeds` in `cargo xtask test --full`, and otherwise a
/// quarter of them, rounded up.
pub fn sweep_size(seeds: u64) -> u64 {
    let is_full = std::env::var("FULL").is_ok_and(|value| value == "1");
    if is_full { seeds } else { seeds.div_ceil(4) }
}
