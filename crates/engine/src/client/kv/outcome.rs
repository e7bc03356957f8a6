//! The results and errors of operations on key-value buckets.

use crate::kernel::{Digest, Fold};
use crate::nats::api::{ApiError, StreamInfo};

use super::KvEntry;

/// The result of an operation on a key-value bucket.
#[derive(Debug, Clone, PartialEq)]
pub enum KvResult {
    /// The operation succeeded, without a result.
    Done,
    /// The new revision of the key.
    Revision(u64),
    /// A value.
    Entry(KvEntry),
    /// Values, in the order of their revisions.
    Entries(Vec<KvEntry>),
    /// The names of the keys that have a value.
    Keys(Vec<String>),
    /// A bucket, as its stream.
    Bucket(Box<StreamInfo>),
    /// All buckets.
    Buckets(Vec<StreamInfo>),
    /// The number of deleted keys that were cleaned up.
    Purged(u64),
}

/// An error of an operation on a key-value bucket, in the words of the clients.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KvError {
    /// The key has no value: it never had one, was deleted, or has expired.
    #[error("nats: key not found")]
    KeyNotFound,
    /// The revision belongs to another key.
    #[error("nats: expected '{expected}', but got '{found}'")]
    OtherKey {
        /// The requested subject.
        expected: String,
        /// The message's subject.
        found: String,
    },
    /// The key does not have the expected revision: another client changed it first.
    #[error("nats: {}", .0.description)]
    WrongLast(ApiError),
    /// The key already has a value.
    #[error("nats: {}", .0.description)]
    Exists(ApiError),
    /// The server rejected the request for another reason.
    #[error("nats: {}", .0.description)]
    Api(ApiError),
    /// No keys, or no history of the key.
    #[error("nats: no keys found")]
    NoKeys,
    /// The bucket does not exist.
    #[error("nats: bucket not found")]
    BucketNotFound,
    /// The stream exists, but it is not a bucket: it has no limit of messages per subject.
    #[error("nats: bucket not valid key-value store")]
    BadBucket,
    /// The answer could not be read.
    #[error("nats: the answer could not be read")]
    Unreadable,
}

impl Fold for KvResult {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        digest.word(match self {
            Self::Done => 0,
            Self::Revision(revision) => *revision,
            Self::Entry(entry) => entry.revision,
            Self::Entries(entries) => entries.len() as u64,
            Self::Keys(keys) => keys.len() as u64,
            Self::Bucket(info) => info.state.last_seq,
            Self::Buckets(buckets) => buckets.len() as u64,
            Self::Purged(keys) => *keys,
        });
    }
}

impl Fold for KvError {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        if let Self::WrongLast(error) | Self::Exists(error) | Self::Api(error) = self {
            digest.word(u64::from(error.err_code));
        }
    }
}
