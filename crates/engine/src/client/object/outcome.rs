//! The results and errors of operations on object stores.

use bytes::Bytes;

use crate::kernel::{Digest, Fold, Time};
use crate::nats::api::{ApiError, StreamInfo};

use super::ObjectInfo;

/// The result of an operation on an object store.
#[derive(Debug, Clone, PartialEq)]
pub enum ObjectResult {
    /// A bucket that was created, changed or requested, as its stream.
    Bucket(Box<StreamInfo>),
    /// An object was put, linked or changed: its meta as the library returns it.
    Stored(Box<ObjectInfo>),
    /// The meta of an object, and the time at which it was stored.
    Info(Box<ObjectInfo>, Time),
    /// An object with its content.
    Downloaded(Box<Download>),
    /// All metas with the times at which they were stored, in the order of the stream.
    List(Vec<(ObjectInfo, Time)>),
    /// An object was deleted, or a bucket removed.
    Gone,
}

/// An object with its content.
#[derive(Debug, Clone, PartialEq)]
pub struct Download {
    /// Its meta.
    pub info: ObjectInfo,
    /// The time at which the meta was stored.
    pub at: Time,
    /// Its content, in the chunks of the stream, whose memory it shares.
    pub chunks: Vec<Bytes>,
}

/// An error of an operation on an object store, in the words of nats.go. In nats-py the same errors have
/// names such as `ObjectNotFoundError`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ObjectError {
    /// The bucket does not exist.
    #[error("nats: bucket not found")]
    BucketNotFound,
    /// Another bucket has this name.
    #[error("nats: bucket name already in use")]
    BucketExists,
    /// The object does not exist, or is deleted.
    #[error("nats: object not found")]
    NotFound,
    /// The bucket has no objects.
    #[error("nats: no objects found")]
    NoObjects,
    /// The message on the meta subject cannot be read.
    #[error("nats: object-store meta information invalid")]
    BadMeta,
    /// nats.go cannot read the newest meta, and waits for a readable one until its deadline.
    #[error("context deadline exceeded")]
    Unreadable,
    /// The object is a link to a bucket.
    #[error("nats: invalid Get, object is a link to a bucket")]
    LinkToBucket,
    /// The links form a circle, or a chain of more than 16.
    #[error("nats: the links of this object lead in a circle")]
    EndlessLink,
    /// The content received is not the one that was put.
    #[error("nats: received a corrupt object, digests do not match")]
    DigestMismatch {
        /// The digest in the meta.
        expected: String,
        /// The digest of the received content.
        found: String,
    },
    /// Another object has this name.
    #[error("nats: an object already exists with that name")]
    AlreadyExists,
    /// The target of the link is deleted.
    #[error("nats: not allowed to link to a deleted object")]
    LinkToDeleted,
    /// The target of the link is itself a link.
    #[error("nats: not allowed to link to another link")]
    LinkToLink,
    /// A deleted object cannot be changed.
    #[error("nats: cannot update meta for a deleted object")]
    UpdateDeleted,
    /// The answer could not be read.
    #[error("nats: the answer could not be read")]
    BadAnswer,
    /// The stream rejected a meta; nats.go repeats its prefix in this error.
    #[error("nats: nats: API error: code={} err_code={} description={}", .0.code, .0.err_code, .0.description)]
    Refused(ApiError),
    /// The server rejected the request.
    #[error("nats: API error: code={} err_code={} description={}", .0.code, .0.err_code, .0.description)]
    Api(ApiError),
}

impl Fold for ObjectResult {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        digest.word(match self {
            Self::Bucket(info) => info.state.last_seq,
            Self::Stored(info) | Self::Info(info, _) => info.size,
            Self::Downloaded(got) => got.info.size,
            Self::List(metas) => metas.len() as u64,
            Self::Gone => 0,
        });
    }
}

impl Fold for ObjectError {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        if let Self::Api(error) | Self::Refused(error) = self {
            digest.word(u64::from(error.err_code));
        }
    }
}
