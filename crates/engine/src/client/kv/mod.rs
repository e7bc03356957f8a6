//! Key-value buckets as client libraries build them on a stream (ADR-8): a bucket is a stream `KV_<bucket>`
//! on `$KV.<bucket>.>`, a key is a subject, a revision is a sequence of the stream.
//!
//! A client sends the same messages as an official client. Applications behave like nats-py 2.17, the console
//! like Go's client, which the CLI uses; [`Dialect`] says which. They differ as the originals do: Go's client
//! looks up the bucket before every command, retries writes twice, and names and deletes the consumers of its
//! watches. Where nats-py lacks a call (a watch of updates only, from a revision or of several patterns, the
//! list of buckets), Go's messages are sent. One thing is better than in nats-py: `purge_deletes`
//! unsubscribes its watch.

mod config;
mod entry;
pub(in crate::client) mod names;
mod outcome;

use serde::{Deserialize, Serialize};

use crate::kernel::Span;
use crate::nats::Message;
use crate::nats::go_json::is_default;

use super::{Dialect, InvalidCall};

pub use config::Bucket;
pub use entry::{KvEntry, Operation};
pub use names::check_key;
pub use outcome::{KvError, KvResult};

pub(super) use config::check_go_only_options;

/// The operations on buckets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OpKind {
    /// Create a bucket.
    Add,
    /// Change a bucket's configuration (Go's `UpdateKeyValue`).
    Edit,
    /// Delete a bucket.
    Remove,
    /// Get a bucket's configuration and state.
    #[default]
    Status,
    /// List all buckets.
    Buckets,
    /// Set a key's value.
    Put,
    /// Get a key's value, the current one or that of a revision.
    Get,
    /// Set a key's value if it has none.
    Create,
    /// Set a key's value if its last revision is the expected one.
    Update,
    /// Mark a key as deleted.
    Delete,
    /// Mark a key as deleted and remove its history.
    Purge,
    /// Remove the markers of deleted keys.
    PurgeDeletes,
    /// List the keys.
    Keys,
    /// Get the values of all keys: the keys first, then each value (as the CLI does).
    Entries,
    /// Get all stored values of a key.
    History,
    /// Get the values of keys, now and whenever they change.
    Watch,
}

impl OpKind {
    /// Returns whether it publishes a message to a key.
    pub fn writes(self) -> bool {
        matches!(self, Self::Put | Self::Create | Self::Update | Self::Delete | Self::Purge)
    }
}

/// An operation on a bucket. Fields that its kind does not need are ignored.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Op {
    /// The kind of operation.
    pub act: OpKind,
    /// The bucket's name, without the `KV_` of its stream.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub bucket: String,
    /// The key, or the pattern of a history.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub key: String,
    /// The payload, if the operation writes one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub value: String,
    /// The revision to get, to update (`None` counts as 0: the key must have no message), to delete or purge
    /// (purge in Go's client only), or to watch from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<u64>,
    /// The TTL of a created or updated value, or of the marker of a purged key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ttl: Option<Span>,
    /// The age from which markers are removed (default: 30 min); younger ones stay, without their history.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub older_than: Option<Span>,
    /// The patterns to watch; empty for all. For a list of keys: patterns (Go), or texts that the keys
    /// contain (nats-py).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<String>,
    /// True if a watch starts with all stored values, not only with the last of each key.
    #[serde(default, skip_serializing_if = "is_default")]
    pub history: bool,
    /// True if a watch delivers new changes only.
    #[serde(default, skip_serializing_if = "is_default")]
    pub updates: bool,
    /// True if a watch leaves out deletions.
    #[serde(default, skip_serializing_if = "is_default")]
    pub ignore_deletes: bool,
    /// True if a watch, or `history`, delivers entries without their values.
    #[serde(default, skip_serializing_if = "is_default")]
    pub meta_only: bool,
    /// The configuration of a bucket to create or change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config: Option<Box<Bucket>>,
    /// The library to behave like.
    #[serde(default, skip_serializing_if = "is_default")]
    pub dialect: Dialect,
    /// The JetStream domain of the bucket.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
}

impl Op {
    /// Creates an operation on a bucket.
    pub fn new(act: OpKind, bucket: &str) -> Self {
        Self { act, bucket: bucket.to_owned(), ..Self::default() }
    }

    /// Creates an operation on a key.
    pub fn key(act: OpKind, bucket: &str, key: &str) -> Self {
        Self { key: key.to_owned(), ..Self::new(act, bucket) }
    }

    /// Returns it with this value.
    #[must_use]
    pub fn value(self, value: &str) -> Self {
        Self { value: value.to_owned(), ..self }
    }

    /// Returns it with this revision.
    #[must_use]
    pub fn revision(self, revision: u64) -> Self {
        Self { revision: Some(revision), ..self }
    }

    /// Returns whether it runs until it is cancelled.
    pub fn runs_until_cancelled(&self) -> bool {
        self.act == OpKind::Watch
    }

    /// Returns the name of the stream.
    pub fn stream(&self) -> String {
        format!("KV_{}", self.bucket)
    }

    /// Checks whether it is valid.
    ///
    /// # Errors
    /// The text says what is wrong, and what would be right.
    pub(super) fn check(&self) -> Result<(), InvalidCall> {
        if self.act != OpKind::Buckets {
            names::bucket(&self.bucket)?;
        }
        match self.act {
            OpKind::Put | OpKind::Get | OpKind::Create | OpKind::Update | OpKind::Delete => {
                names::key(&self.key, self.dialect)
            }
            // nats-py does not check the key of a purge: a pattern purges all keys that match it.
            OpKind::Purge if self.dialect == Dialect::Go => names::key(&self.key, self.dialect),
            OpKind::History if self.dialect == Dialect::Go => names::pattern(&self.key),
            OpKind::Watch | OpKind::Keys | OpKind::Entries if self.dialect == Dialect::Go => {
                self.keys.iter().try_for_each(|key| names::pattern(key))
            }
            OpKind::Add | OpKind::Edit if let Some(config) = &self.config => {
                Ok(config.check(self.act, self.dialect)?)
            }
            _ => Ok(()),
        }
    }
}

/// Returns whether a watch wants this message.
pub(super) fn is_watched(op: &Op, message: &Message) -> bool {
    !(op.ignore_deletes && Operation::from_message(message) != Operation::Put)
}
