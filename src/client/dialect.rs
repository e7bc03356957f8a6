//! The differences between the official client libraries: which of them a client behaves like, and how it
//! reads a stream.

use crate::kernel::Span;
use crate::nats::json::{as_json, words};

/// The official library that a client behaves like where the libraries differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Dialect {
    /// nats-py 2.16, which the simulated applications use.
    #[default]
    Python,
    /// nats.go 1.53, which the `nats` CLI uses.
    Go,
}

words! { Dialect: "python" Python, "go" Go }

/// The details of reading a stream in order.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ReadOptions {
    /// The library to behave like. nats-py creates the consumer without a name and then subscribes; Go's
    /// client subscribes first, gives a name, and deletes the consumer in the end.
    pub dialect: Dialect,
    /// True if messages arrive without their payloads.
    pub headers_only: bool,
    /// True if it ends when no more messages are pending: the messages are the outcome.
    pub to_end: bool,
    /// The number of `CONSUMER.INFO` requests after the consumer is created: nats-py's `watch` sends one, its
    /// `keys` two, to learn whether there are any messages. (Go's client reads that from the answer to the
    /// creation.) With 0, nats-py waits for a first message forever.
    pub infos: u32,
    /// The time without interest after which the consumer is deleted, if the request sets it.
    pub inactive_threshold: Option<Span>,
}

as_json! {
    strict ReadOptions;
    dialect omitempty, headers_only omitempty, to_end omitempty, infos omitempty,
    inactive_threshold omitempty
}
