//! The protocol between servers of two clusters of a super-cluster.
//!
//! Messages go only from the server that dialled to the one that accepted; interest goes the other way.

use std::sync::Arc;

use crate::kernel::{Digest, ProcId};
use crate::nats::{Message, Subject};

use super::{RouteOp, fold_message, fold_route};

/// An operation on a gateway connection.
#[derive(Debug, Clone)]
pub enum GatewayOp {
    /// `INFO`: the server that accepted the connection introduces itself.
    Info {
        /// The name of the server that sends it.
        name: Arc<str>,
        /// The name of the sender's cluster.
        cluster: Arc<str>,
    },
    /// `CONNECT`: the server that dialled introduces itself.
    Connect {
        /// The name of the server that sends it.
        name: Arc<str>,
        /// The name of the sender's cluster.
        cluster: Arc<str>,
    },
    /// The state of the servers in the sender's cluster. nats-server's `remoteServerUpdate` learns it from
    /// the heartbeats that each one publishes in the system account.
    Servers {
        /// The sender, and the servers that it has routes to.
        connected: Vec<ProcId>,
        /// The servers that have announced their stop.
        stopped: Vec<ProcId>,
    },
    /// `RS+`: interest in these subjects anywhere in the sender's cluster, or at its leaves.
    Sub {
        /// May contain wildcards.
        subject: Subject,
        /// The queue group, if it is one.
        queue: Option<Subject>,
    },
    /// `RS-`: the interest has ended.
    Unsub {
        /// The same pattern as in the subscription that ends.
        subject: Subject,
        /// The queue group, if it is one.
        queue: Option<Subject>,
    },
    /// `RMSG`: a message for subscribers in the other cluster.
    Message {
        /// Subject, reply subject, headers and payload.
        message: Message,
        /// The subject whose subscribers get it, if that is not its own.
        to: Option<Subject>,
        /// The queue groups of which one member there gets it.
        queues: Vec<Subject>,
        /// True if plain subscribers there get it as well.
        plain: bool,
        /// True if its reply subject has a subscriber in the sender's cluster. The reply then finds its way
        /// even before that interest is known; nats-server's `sendMsgToGateways` prefixes the subject with
        /// `_GR_` for that.
        awaits_reply: bool,
    },
    /// `RMSG` in the system account, for servers of the other cluster.
    Relayed(Arc<Relayed>),
    /// `PING`: checks that the other side is alive.
    Ping,
    /// `PONG`: the response to a ping.
    Pong,
}

/// An operation of the system account between servers of two clusters. It crosses the sender's gateway, and
/// then a route unless that gateway ends at its recipient.
#[derive(Debug, Clone)]
pub struct Relayed {
    /// The sender.
    pub from: ProcId,
    /// The recipient; `None` for all servers of the cluster.
    pub to: Option<ProcId>,
    /// The operation, as it would be sent within a cluster: a message, a Raft message or a proposal.
    pub op: RouteOp,
}

impl Relayed {
    pub(super) fn fold(&self, digest: &mut Digest) {
        digest.word(u64::from(self.from.0));
        digest.word(self.to.map_or(u64::MAX, |to| u64::from(to.0)));
        fold_route(&self.op, digest);
    }
}

impl GatewayOp {
    pub(super) fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Info { name, .. } | Self::Connect { name, .. } => digest.bytes(name.as_bytes()),
            Self::Servers { connected, stopped } => {
                digest.word(connected.len() as u64);
                for server in connected.iter().chain(stopped) {
                    digest.word(u64::from(server.0));
                }
            }
            Self::Sub { subject, queue } | Self::Unsub { subject, queue } => {
                digest.bytes(subject.as_bytes());
                digest.bytes(queue.as_deref().unwrap_or_default().as_bytes());
            }
            Self::Message { message, to, queues, plain, .. } => {
                digest.word(u64::from(*plain) ^ (queues.len() as u64) << 1);
                digest.bytes(to.as_deref().unwrap_or_default().as_bytes());
                fold_message(message, digest);
            }
            Self::Relayed(relayed) => relayed.fold(digest),
            Self::Ping | Self::Pong => {}
        }
    }
}
