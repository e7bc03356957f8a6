//! A key-value bucket: keys, each with the revisions that are still in the stream.

use std::sync::Arc;

use crate::client::kv::Operation;
use crate::jetstream::store::{StoredMessage, Ttl};
use crate::jetstream::stream::Stream;
use crate::kernel::{Span, Time};
use crate::nats::api::StreamConfig;

use super::{MAX_LISTED_SUBJECTS, SubjectKind, last_messages};

/// The most revisions that are listed of a key. Only a stream that was configured by hand keeps more than 64.
const MAX_LISTED_REVISIONS: usize = 2_000;
/// The header with the reason why a server wrote a marker by itself.
const MARKER_REASON: &str = "Nats-Marker-Reason";

/// A bucket at one moment.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Bucket {
    /// Its keys by name, without those that have no revision left.
    pub keys: Vec<Key>,
    /// The number of keys that are not in `keys`, because others have changed more recently.
    pub left_out: u64,
    /// The number of keys that have a value, including those that are left out.
    pub live: u64,
}

/// A key, and its revisions in the stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Key {
    /// The part of the subject after `$KV.<bucket>.`.
    pub name: String,
    /// Its revisions, oldest first; at least one.
    pub revisions: Vec<Revision>,
}

/// A revision of a key: a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Revision {
    /// The message. Its sequence is the revision.
    pub message: Arc<StoredMessage>,
    /// Whether it puts, deletes or purges the key.
    pub operation: Operation,
}

impl Key {
    /// Returns its newest revision.
    pub fn last(&self) -> Option<&Revision> {
        self.revisions.last()
    }

    /// Returns whether it has a value.
    pub fn is_live(&self) -> bool {
        self.last().is_some_and(|last| last.operation == Operation::Put)
    }
}

impl Revision {
    /// Returns a message of a bucket as a revision.
    pub fn from_message(message: &Arc<StoredMessage>) -> Self {
        let operation_header = message.header("KV-Operation");
        let reason = message.header(MARKER_REASON);
        Self { message: Arc::clone(message), operation: Operation::read(operation_header, reason) }
    }

    /// Returns why the server wrote this marker by itself, if it did: for example `MaxAge`.
    pub fn reason(&self) -> Option<&str> {
        self.message.header(MARKER_REASON)
    }

    /// Returns its sequence in the bucket's stream.
    pub fn number(&self) -> u64 {
        self.message.seq
    }

    /// Returns the time at which it expires, and its total lifetime.
    pub fn expires(&self, config: &StreamConfig) -> Option<(Time, Span)> {
        let span = lifetime(&self.message, config)?;
        Some((self.message.at + span, span))
    }
}

/// Returns the lifetime of a message in its stream, if it is limited.
fn lifetime(message: &StoredMessage, config: &StreamConfig) -> Option<Span> {
    let max_age = config.max_age();
    match message.ttl {
        Ttl::Never => None,
        Ttl::Unset => max_age,
        Ttl::After(own) => Some(max_age.map_or(own, |max_age| own.min(max_age))),
    }
}

impl Bucket {
    /// Reads a bucket from its stream.
    pub fn from_stream(stream: &Stream) -> Self {
        let mut bucket = Self::default();
        for last in last_messages(stream) {
            let Some(SubjectKind::Key { key, .. }) = SubjectKind::parse(&last.subject) else {
                continue;
            };
            bucket.live += u64::from(Revision::from_message(last).operation == Operation::Put);
            if bucket.keys.len() == MAX_LISTED_SUBJECTS {
                bucket.left_out += 1;
                continue;
            }
            let messages = stream.store().iter_back_of(&last.subject).take(MAX_LISTED_REVISIONS);
            let mut revisions: Vec<Revision> = messages.map(Revision::from_message).collect();
            revisions.reverse();
            bucket.keys.push(Key { name: key.to_owned(), revisions });
        }
        bucket.keys.sort_by(|a, b| a.name.cmp(&b.name));
        bucket
    }

    /// Returns a key.
    pub fn key(&self, name: &str) -> Option<&Key> {
        self.keys.iter().find(|key| key.name == name)
    }
}
