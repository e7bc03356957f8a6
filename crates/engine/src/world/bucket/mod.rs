//! Buckets and object stores as their users see them, read from the messages of their streams: keys with
//! their revisions, objects with their chunks. There is no other state.

mod keys;
mod objects;

use std::cmp::Reverse;
use std::sync::Arc;

use crate::client::object;
use crate::jetstream::store::StoredMessage;
use crate::jetstream::stream::Stream;
use crate::nats::api::StreamConfig;

pub use keys::{Bucket, Key, Revision};
pub use objects::{Object, ObjectStore, Upload};

/// The most subjects that are listed of a bucket or an object store. A key has one, and an object two.
pub const MAX_LISTED_SUBJECTS: usize = 2_000;

/// Returns the last message on each subject of a stream, newest first.
fn last_messages(stream: &Stream) -> Vec<&Arc<StoredMessage>> {
    let mut messages: Vec<_> = stream.store().last_per_subject(">", u64::MAX).collect();
    messages.sort_unstable_by_key(|message| Reverse(message.seq));
    messages
}

/// What a stream is used for: a key-value bucket or an object store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BucketKind<'a> {
    /// A key-value bucket of this name.
    Bucket(&'a str),
    /// An object store of this name.
    Store(&'a str),
}

impl<'a> BucketKind<'a> {
    /// Returns the kind that a stream's name indicates, or `None` for a plain stream.
    pub fn from_stream_name(stream: &'a str) -> Option<Self> {
        let named = |prefix| stream.strip_prefix(prefix).filter(|name| !name.is_empty());
        named("KV_").map(Self::Bucket).or_else(|| named("OBJ_").map(Self::Store))
    }

    /// Returns the kind of a stream, or `None` for a plain stream. Both its name and its subjects must fit.
    pub fn from_config(config: &'a StreamConfig) -> Option<Self> {
        let kind = Self::from_stream_name(&config.name)?;
        let prefix = match kind {
            Self::Bucket(_) => "$KV.",
            Self::Store(_) => "$O.",
        };
        let has_only_own_subjects =
            config.subjects.iter().all(|subject| subject.starts_with(prefix));
        has_only_own_subjects.then_some(kind)
    }

    /// Returns the noun for this kind: "bucket" or "object store".
    pub const fn word(self) -> &'static str {
        match self {
            Self::Bucket(_) => "bucket",
            Self::Store(_) => "object store",
        }
    }

    /// Returns the short label for the view switch: "Bucket" or "Store".
    pub const fn short(self) -> &'static str {
        match self {
            Self::Bucket(_) => "Bucket",
            Self::Store(_) => "Store",
        }
    }

    /// Returns the name of the bucket or store, without the prefix of its stream.
    pub const fn name(self) -> &'a str {
        match self {
            Self::Bucket(name) | Self::Store(name) => name,
        }
    }
}

/// The meaning of a subject in a bucket or store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SubjectKind<'a> {
    /// A key of a bucket.
    Key {
        /// The bucket's name, without the `KV_` of its stream.
        bucket: &'a str,
        /// The part of the subject after `$KV.<bucket>.`.
        key: &'a str,
    },
    /// The description of an object.
    Meta {
        /// The object store's name, without the `OBJ_` of its stream.
        store: &'a str,
        /// The object's name.
        object: String,
    },
    /// A chunk of an object.
    Chunk {
        /// The object store's name, without the `OBJ_` of its stream.
        store: &'a str,
        /// The upload it belongs to.
        nuid: &'a str,
    },
}

impl<'a> SubjectKind<'a> {
    /// Parses a subject. Returns `None` if it belongs to no bucket or object store.
    pub fn parse(subject: &'a str) -> Option<Self> {
        // A client in another domain puts `$JS.<domain>.API.` before the subject.
        let subject = subject
            .strip_prefix("$JS.")
            .map_or(subject, |rest| rest.split_once(".API.").map_or(subject, |(_, inner)| inner));
        if let Some((bucket, key)) = subject.strip_prefix("$KV.").and_then(|s| s.split_once('.')) {
            return Some(Self::Key { bucket, key });
        }
        let (store, rest) = subject.strip_prefix("$O.")?.split_once('.')?;
        if let Some(nuid) = rest.strip_prefix("C.") {
            return Some(Self::Chunk { store, nuid });
        }
        Some(Self::Meta { store, object: object::name::decode(rest.strip_prefix("M.")?)? })
    }

    /// Returns the path of the key or object for display: `config/db.host`.
    pub fn text(&self) -> String {
        match self {
            Self::Key { bucket, key } => format!("{bucket}/{key}"),
            Self::Meta { store, object } => format!("{store}/{object}"),
            Self::Chunk { store, .. } => (*store).to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_subjects_of_an_object_store_are_parsed() {
        for name in ["a b/ü.txt", ">", "x"] {
            let meta = SubjectKind::Meta { store: "b", object: name.to_owned() };
            assert_eq!(SubjectKind::parse(&object::name::meta("b", name)), Some(meta));
        }
        let chunk = object::name::chunks("b", "N1");
        assert_eq!(SubjectKind::parse(&chunk), Some(SubjectKind::Chunk { store: "b", nuid: "N1" }));
        for other in ["$O.b", "$O.b.X.y", "$O.b.M.!", "orders.new"] {
            assert_eq!(SubjectKind::parse(other), None, "{other}");
        }
    }

    #[test]
    fn subjects_are_read_as_what_they_mean() {
        let text = |subject: &str| SubjectKind::parse(subject).map(|place| place.text());
        assert_eq!(text("$KV.config.db.host").as_deref(), Some("config/db.host"));
        assert_eq!(text("$JS.hub.API.$KV.config.db.host").as_deref(), Some("config/db.host"));
        assert_eq!(text("$O.assets.M.bG9nby5zdmc=").as_deref(), Some("assets/logo.svg"));
        assert_eq!(text("$O.assets.C.E7WDYlFbdhxENn1d447E5J").as_deref(), Some("assets"));
        assert_eq!(text("orders.new"), None);
        assert_eq!(BucketKind::from_stream_name("KV_config"), Some(BucketKind::Bucket("config")));
        assert_eq!(BucketKind::from_stream_name("KV_"), None);
        assert_eq!(BucketKind::from_stream_name("ORDERS"), None);
    }
}
