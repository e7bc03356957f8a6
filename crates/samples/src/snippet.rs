//! The calls that can be shown as code for a part of a world. Lessons name them in their `code` blocks, the
//! inspector chooses them for the selected thing.

use serde::Serialize;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::{AmbiguousName, World};

/// A worker's answer to a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub enum WorkAnswer {
    /// The work is done.
    Ack,
    /// The message is to be delivered again.
    Nak,
    /// The message is to be delivered again after this time.
    NakLater(Span),
    /// The message is never to be delivered again.
    Term,
    /// The work continues; later it is done.
    InProgress,
}

impl WorkAnswer {
    /// All answers, as lessons write them.
    pub const ALL: [(&'static str, Self); 4] = [
        ("ack", Self::Ack),
        ("nak", Self::Nak),
        ("term", Self::Term),
        ("in-progress", Self::InProgress),
    ];
}

/// A call to show as code, with the real names and values of the world.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "kind")]
pub enum Snippet {
    /// The creation of a stream, as it is configured now.
    Stream {
        /// The cluster's name.
        cluster: String,
        /// The stream's name.
        name: String,
    },
    /// The creation of a consumer, as it is configured now.
    Consumer {
        /// The cluster's name.
        cluster: String,
        /// The stream's name.
        stream: String,
        /// The consumer's name.
        name: String,
    },
    /// A worker's code: it takes a message from a consumer and answers it.
    Work {
        /// The stream's name.
        stream: String,
        /// The consumer's name.
        consumer: String,
        /// What the worker replies to each message.
        answer: WorkAnswer,
    },
    /// The last message published on a matching subject.
    Publish {
        /// The subject, wildcards allowed.
        subject: String,
    },
    /// An app's subscription.
    Subscribe {
        /// The subject, which may have wildcards.
        subject: String,
    },
    /// A read of a message by its sequence.
    Get {
        /// The cluster's name.
        cluster: String,
        /// The stream's name.
        stream: String,
        /// The message's sequence in the stream, from 1.
        sequence: u64,
    },
    /// A request for a stream's state.
    Info {
        /// The cluster's name.
        cluster: String,
        /// The stream's name.
        stream: String,
    },
    /// The creation of a key-value bucket, as it is configured now.
    Bucket {
        /// The cluster's name.
        cluster: String,
        /// The bucket's name.
        bucket: String,
    },
    /// An operation on a key of a bucket, with the value and the revision it has now.
    Key {
        /// The cluster's name.
        cluster: String,
        /// The bucket's name.
        bucket: String,
        /// The key; for `watch` and `keys` also a pattern of keys.
        key: String,
        /// What is done with the key.
        call: KeyCall,
    },
    /// The creation of an object store, as it is configured now.
    Store {
        /// The cluster's name.
        cluster: String,
        /// The store's name.
        store: String,
    },
    /// An operation on an object of a store, as it is now.
    Object {
        /// The cluster's name.
        cluster: String,
        /// The store's name.
        store: String,
        /// The object's name.
        name: String,
        /// What is done with the object.
        call: ObjectCall,
    },
}

impl Snippet {
    /// Returns the snippet with its cluster filled in, if it names none and one cluster has its stream,
    /// bucket or store.
    ///
    /// # Errors
    /// Several clusters have one of that name.
    pub fn located(&self, world: &World) -> Result<Self, AmbiguousName> {
        let mut located = self.clone();
        let (cluster, prefix, name) = match &mut located {
            Self::Stream { cluster, name: stream }
            | Self::Consumer { cluster, stream, .. }
            | Self::Get { cluster, stream, .. }
            | Self::Info { cluster, stream } => (cluster, "", stream),
            Self::Bucket { cluster, bucket } | Self::Key { cluster, bucket, .. } => {
                (cluster, "KV_", bucket)
            }
            Self::Store { cluster, store } | Self::Object { cluster, store, .. } => {
                (cluster, "OBJ_", store)
            }
            Self::Work { .. } | Self::Publish { .. } | Self::Subscribe { .. } => {
                return Ok(located);
            }
        };
        if cluster.is_empty() {
            cluster.push_str(world.cluster_with_stream(prefix, name)?.unwrap_or_default());
        }
        Ok(located)
    }

    /// Returns the name of the cluster of the thing, if the call is about one.
    pub(super) fn cluster(&self) -> Option<&str> {
        match self {
            Self::Stream { cluster, .. }
            | Self::Consumer { cluster, .. }
            | Self::Get { cluster, .. }
            | Self::Info { cluster, .. }
            | Self::Bucket { cluster, .. }
            | Self::Key { cluster, .. }
            | Self::Store { cluster, .. }
            | Self::Object { cluster, .. } => Some(cluster),
            Self::Work { .. } | Self::Publish { .. } | Self::Subscribe { .. } => None,
        }
    }
}

/// An operation on a bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub enum KeyCall {
    /// Puts the current value.
    Put,
    /// Gets the value.
    Get,
    /// Gets the value of this revision.
    GetRevision(u64),
    /// Puts the value if the key has none.
    Create,
    /// Puts the value if the key has not changed since it was read.
    Update,
    /// Deletes the key: adds a marker and keeps the history.
    Delete,
    /// Deletes the key and its history.
    Purge,
    /// Gets all stored values.
    History,
    /// Watches all changes.
    Watch,
    /// Lists the keys.
    Keys,
}

impl KeyCall {
    /// All operations, as lessons write them.
    pub const ALL: [(&'static str, Self); 9] = [
        ("put", Self::Put),
        ("get", Self::Get),
        ("create", Self::Create),
        ("update", Self::Update),
        ("delete", Self::Delete),
        ("purge", Self::Purge),
        ("history", Self::History),
        ("watch", Self::Watch),
        ("keys", Self::Keys),
    ];
}

/// An operation on an object store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub enum ObjectCall {
    /// Puts a file of that name.
    Put,
    /// Gets the object and checks its digest.
    Get,
    /// Gets the object's info, without its data.
    Info,
    /// Lists all objects.
    List,
    /// Deletes the object.
    Delete,
}

impl ObjectCall {
    /// All operations, as lessons write them.
    pub const ALL: [(&'static str, Self); 5] = [
        ("put", Self::Put),
        ("get", Self::Get),
        ("info", Self::Info),
        ("list", Self::List),
        ("delete", Self::Delete),
    ];
}
