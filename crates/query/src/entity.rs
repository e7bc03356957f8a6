//! The things that can be pointed at, selected and inspected.

use std::sync::Arc;

use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_engine::world::ClusterId;

/// Something on the page that can be selected.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entity {
    /// A cluster.
    Cluster(ClusterId),
    /// A nats-server process.
    Server(ProcId),
    /// A process with a NATS client.
    App(ProcId),
    /// A stream of a cluster.
    Stream {
        /// The cluster.
        cluster: ClusterId,
        /// The stream's name.
        name: Arc<str>,
    },
    /// A message in a stream.
    Message {
        /// The cluster.
        cluster: ClusterId,
        /// The stream's name.
        stream: Arc<str>,
        /// The message's sequence.
        seq: u64,
    },
    /// A consumer of a stream.
    Consumer {
        /// The cluster.
        cluster: ClusterId,
        /// The stream's name.
        stream: Arc<str>,
        /// The consumer's name.
        name: Arc<str>,
    },
    /// The feed of messages into a mirror or an aggregate from one of its origins.
    Feed {
        /// The cluster of the receiving stream.
        cluster: ClusterId,
        /// The receiving stream's name.
        stream: Arc<str>,
        /// The index of the source; 0 for a mirror.
        source: usize,
    },
    /// The link between two processes, the lower one first.
    Link(ProcId, ProcId),
    /// An event of the trace. A packet in flight is the event of its sending.
    Event(EventId),
}

impl Entity {
    /// Returns the message that a stream has at this sequence. The message need not exist.
    pub fn message(cluster: ClusterId, stream: &Arc<str>, seq: u64) -> Self {
        Self::Message { cluster, stream: Arc::clone(stream), seq }
    }

    /// Returns the consumer of a stream that has this name. The consumer need not exist.
    pub fn consumer(cluster: ClusterId, stream: &Arc<str>, name: &Arc<str>) -> Self {
        Self::Consumer { cluster, stream: Arc::clone(stream), name: Arc::clone(name) }
    }

    /// Returns whether it is a stream, or belongs to one.
    pub const fn is_data(&self) -> bool {
        self.stream().is_some()
    }

    /// Returns the cluster and the name of the stream that it is, or belongs to.
    pub const fn stream(&self) -> Option<(ClusterId, &Arc<str>)> {
        match self {
            Self::Stream { cluster, name: stream }
            | Self::Message { cluster, stream, .. }
            | Self::Consumer { cluster, stream, .. }
            | Self::Feed { cluster, stream, .. } => Some((*cluster, stream)),
            _ => None,
        }
    }

    /// Returns the link between two processes, in either order.
    pub fn link(a: ProcId, b: ProcId) -> Self {
        Self::Link(a.min(b), a.max(b))
    }
}
