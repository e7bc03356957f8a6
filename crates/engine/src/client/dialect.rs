//! The differences between the official client libraries: which of them a client behaves like, and how it
//! reads a stream.

use serde::{Deserialize, Serialize};

use crate::kernel::Span;
use crate::nats::go_json::{self, is_default};

/// The official library that a client behaves like where the libraries differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Dialect {
    /// nats-py 2.17, which the simulated applications use.
    #[default]
    Python,
    /// nats.go 1.55, which the `nats` CLI uses.
    Go,
}

impl Dialect {
    /// Returns a value as the library writes it: Go escapes HTML characters.
    pub(super) fn to_json(self, value: &impl Serialize) -> String {
        match self {
            Self::Python => serde_json::to_string(value).unwrap_or_default(),
            Self::Go => go_json::to_json_text(value),
        }
    }
}

/// The details of reading a stream in order.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ReadOptions {
    /// The library to behave like. nats-py creates the consumer without a name and then subscribes; Go's
    /// client subscribes first, gives a name, and deletes the consumer in the end.
    #[serde(skip_serializing_if = "is_default")]
    pub dialect: Dialect,
    /// True if messages arrive without their payloads.
    #[serde(skip_serializing_if = "is_default")]
    pub headers_only: bool,
    /// True if it ends when no more messages are pending: the messages are the outcome.
    #[serde(skip_serializing_if = "is_default")]
    pub to_end: bool,
    /// The number of `CONSUMER.INFO` requests after the consumer is created: nats-py's `watch` sends one, its
    /// `keys` two, to learn whether there are any messages. (Go's client reads that from the answer to the
    /// creation.) With 0, nats-py waits for a first message forever.
    #[serde(skip_serializing_if = "is_default")]
    pub infos: u32,
    /// The time without interest after which the consumer is deleted, if the request sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inactive_threshold: Option<Span>,
}
