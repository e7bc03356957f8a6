//! Replays cases that were recorded from the real nats-server against the engine, in virtual time.
//!
//! `tests/conformance/FORMAT.md` describes the cases. The conformance test and the `replay` program use this.

mod case;
mod clients;
mod matching;
mod runner;
mod values;

pub use case::Case;
pub use runner::replay;
