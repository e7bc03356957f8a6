//! The protocol between servers of two clusters over a leaf link.

use std::sync::Arc;

use crate::kernel::Digest;
use crate::nats::{Message, Subject};

use super::fold_message;

/// An operation on a leaf connection.
#[derive(Debug, Clone)]
pub enum LeafOp {
    /// `INFO`: the hub's server introduces itself; first on every leaf connection.
    Info(Arc<LeafInfo>),
    /// `CONNECT`: the leaf's server introduces itself in response.
    Connect(Arc<LeafInfo>),
    /// `LS+`: interest in these subjects on the sender's side.
    Sub {
        /// May contain wildcards.
        subject: Subject,
        /// The queue group, if it is one.
        queue: Option<Subject>,
        /// The number of members of the group there; 1 for plain subscriptions.
        weight: u32,
    },
    /// `LS-`: the interest has ended.
    Unsub {
        /// The same pattern as in the subscription that ends.
        subject: Subject,
        /// The queue group, if it is one.
        queue: Option<Subject>,
    },
    /// `LMSG`: a message for subscribers on the other side.
    Message {
        /// Subject, reply subject, headers and payload.
        message: Message,
        /// The subject whose subscribers get it, if that is not its own.
        to: Option<Subject>,
        /// The queue groups of which one member there gets it.
        queues: Vec<Subject>,
        /// True if plain subscribers there get it as well.
        plain: bool,
    },
    /// `-ERR`: the reason why the connection is closed.
    Err(&'static str),
    /// `PING`: checks that the other side is alive.
    Ping,
    /// `PONG`: the response to a ping.
    Pong,
}

/// The properties of a server that it sends when a leaf connection begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeafInfo {
    /// The name of the server that sends it.
    pub name: Arc<str>,
    /// The name of the sender's cluster.
    pub cluster: Arc<str>,
    /// Its JetStream domain.
    pub domain: Option<Arc<str>>,
    /// True if it has JetStream.
    pub jetstream: bool,
    /// The subjects that the leaf does not accept over the link.
    pub deny_imports: Vec<Subject>,
    /// The subjects that the leaf does not send over the link.
    pub deny_exports: Vec<Subject>,
}

impl LeafOp {
    /// Returns its protocol verb.
    pub fn verb(&self) -> &'static str {
        match self {
            Self::Info(_) => "INFO",
            Self::Connect(_) => "CONNECT",
            Self::Sub { .. } => "LS+",
            Self::Unsub { .. } => "LS-",
            Self::Message { message, .. } if message.headers.is_some() => "HMSG",
            Self::Message { .. } => "LMSG",
            Self::Err(_) => "-ERR",
            Self::Ping => "PING",
            Self::Pong => "PONG",
        }
    }

    pub(crate) fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Info(info) | Self::Connect(info) => digest.bytes(info.name.as_bytes()),
            Self::Sub { subject, queue, weight } => {
                digest.bytes(subject.as_bytes());
                digest.bytes(queue.as_deref().unwrap_or_default().as_bytes());
                digest.word(u64::from(*weight));
            }
            Self::Unsub { subject, queue } => {
                digest.bytes(subject.as_bytes());
                digest.bytes(queue.as_deref().unwrap_or_default().as_bytes());
            }
            Self::Message { message, to, queues, plain } => {
                digest.word(u64::from(*plain) ^ (queues.len() as u64) << 1);
                digest.bytes(to.as_deref().unwrap_or_default().as_bytes());
                fold_message(message, digest);
            }
            Self::Err(text) => digest.bytes(text.as_bytes()),
            Self::Ping | Self::Pong => {}
        }
    }
}
