//! Frames between processes: the client protocol, and the protocols between servers.
//!
//! Frames are typed; `nats::codec` turns the client protocol into the exact bytes where bytes are needed.
//! Between servers a real cluster sends `RMSG`, `RS+`, `RS-`, and Raft's messages as binary payloads on
//! `$NRG.…` subjects of the system account; here those are typed as well.

mod gateway;
mod leaf;

use std::sync::Arc;

use crate::jetstream::raft::{self, EntryData};
use crate::jetstream::stream::StreamCommand;
use crate::kernel::{Digest, Fold, Port};
use crate::nats::protocol::{ClientOp, ServerOp};
use crate::nats::{Message, Subject};

use super::meta::MetaCommand;
use super::raft_member::{GroupEntry, GroupState};

pub use gateway::{GatewayOp, Relayed};
pub use leaf::{LeafInfo, LeafOp};

/// The port on which servers listen for clients.
pub(crate) const CLIENT_PORT: Port = Port(4222);
/// The port on which servers listen for the other servers of their cluster.
pub(crate) const ROUTE_PORT: Port = Port(6222);
/// The port on which servers listen for leaf nodes, which are servers of other clusters.
pub(crate) const LEAF_PORT: Port = Port(7422);
/// The port on which servers listen for the other clusters of their super-cluster.
pub(crate) const GATEWAY_PORT: Port = Port(7222);

/// One frame on a connection.
#[derive(Debug, Clone)]
pub enum Frame {
    /// From a client to its server.
    Client(ClientOp),
    /// From a server to its client.
    Server(ServerOp),
    /// From a server to another of its cluster.
    Route(RouteOp),
    /// Between servers of two clusters, over a leaf link.
    Leaf(LeafOp),
    /// Between servers of two clusters of a super-cluster.
    Gateway(GatewayOp),
}

/// The account of a subject: everything a client sees is in the one global account, messages between
/// servers are in the system account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Account {
    /// `$G`, the account of all clients.
    Global,
    /// `$SYS`, the account of the servers.
    System,
}

impl Account {
    /// Returns its name on the wire.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Global => "$G",
            Self::System => "$SYS",
        }
    }
}

/// An operation between two servers of a cluster.
#[derive(Debug, Clone)]
pub enum RouteOp {
    /// `INFO`: the sender introduces itself; first on every route.
    Info {
        /// The server's name.
        name: Arc<str>,
    },
    /// `RS+`: interest in these subjects on the sender's side.
    Sub {
        /// The account to which the subject belongs.
        account: Account,
        /// May contain wildcards.
        subject: Subject,
        /// The queue group, if it is one.
        queue: Option<Subject>,
        /// The number of members of the group here; 1 for plain subscriptions.
        weight: u32,
        /// The cluster whose leaf nodes have the interest, if it is theirs (`LS+`).
        origin: Option<Arc<str>>,
    },
    /// `RS-`: the interest has ended.
    Unsub {
        /// The account to which the subject belongs.
        account: Account,
        /// The same pattern as in the subscription that ends.
        subject: Subject,
        /// The queue group, if it is one.
        queue: Option<Subject>,
        /// The cluster whose leaf nodes had the interest, if it was theirs (`LS-`).
        origin: Option<Arc<str>>,
    },
    /// `RMSG`: a message for subscribers on the other server.
    Message {
        /// The account to which the subject belongs.
        account: Account,
        /// Subject, reply subject, headers and payload.
        message: Message,
        /// The subject whose subscribers get it, if that is not its own: messages from a consumer reach its
        /// subscribers under the subject they were stored with.
        to: Option<Subject>,
        /// The queue groups of which one member there gets it.
        queues: Vec<Subject>,
        /// True if plain subscribers there get it as well.
        plain: bool,
        /// The cluster from which it came over a leaf link, if it did (`LMSG`). It is not sent back there.
        origin: Option<Arc<str>>,
        /// The cluster from which it came over a gateway, if its reply is awaited there.
        reply_to: Option<Arc<str>>,
    },
    /// A message of a Raft group.
    Raft(Arc<RaftFrame>),
    /// `$NRG.P._meta_`: a change that the meta leader is asked to propose.
    Proposal(Arc<MetaCommand>),
    /// `PING`: checks that the other side is alive.
    Ping,
    /// `PONG`: the response to a ping.
    Pong,
    /// An operation of a server in another cluster, which has come over a gateway.
    Relayed(Arc<Relayed>),
}

impl RouteOp {
    /// Returns the announcement of an interest; with weight 0, that of its end.
    pub fn interest(
        subject: Subject,
        queue: Option<Subject>,
        weight: u32,
        origin: Option<Arc<str>>,
    ) -> Self {
        let account = Account::Global;
        match weight {
            0 => Self::Unsub { account, subject, queue, origin },
            _ => Self::Sub { account, subject, queue, weight, origin },
        }
    }

    /// Returns a message in the system account.
    pub(super) fn system(message: Message) -> Self {
        let account = Account::System;
        Self::Message {
            account,
            message,
            to: None,
            queues: Vec::new(),
            plain: true,
            origin: None,
            reply_to: None,
        }
    }
}

/// A message of a Raft group.
#[derive(Debug, Clone)]
pub struct RaftFrame {
    /// The name of the Raft group that it is for.
    pub group: Arc<str>,
    /// The Raft message.
    pub message: raft::Message<GroupEntry, GroupState>,
}

impl Fold for Frame {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Client(op) => {
                digest.bytes(op.verb().as_bytes());
                match op {
                    ClientOp::Pub(message) => fold_message(message, digest),
                    ClientOp::Sub { subject, sid, .. } => {
                        digest.bytes(subject.as_bytes());
                        digest.bytes(sid.as_bytes());
                    }
                    ClientOp::Unsub { sid, max } => {
                        digest.bytes(sid.as_bytes());
                        digest.word(max.unwrap_or(0));
                    }
                    ClientOp::Connect(_) | ClientOp::Ping | ClientOp::Pong => {}
                }
            }
            Self::Server(op) => {
                digest.bytes(op.verb().as_bytes());
                match op {
                    ServerOp::Msg { sid, message } => {
                        digest.bytes(sid.as_bytes());
                        fold_message(message, digest);
                    }
                    ServerOp::Err(text) => digest.bytes(text.as_bytes()),
                    ServerOp::Info(_) | ServerOp::Ok | ServerOp::Ping | ServerOp::Pong => {}
                }
            }
            Self::Route(op) => fold_route(op, digest),
            Self::Leaf(op) => op.fold(digest),
            Self::Gateway(op) => op.fold(digest),
        }
    }
}

pub(super) fn fold_message(message: &Message, digest: &mut Digest) {
    digest.bytes(message.subject.as_bytes());
    fold_if_present(message.reply.as_deref(), digest);
    if let Some(headers) = &message.headers {
        digest.bytes(headers.block());
    }
    digest.bytes(&message.payload);
}

fn fold_if_present(text: Option<&str>, digest: &mut Digest) {
    if let Some(text) = text {
        digest.bytes(text.as_bytes());
    }
}

fn fold_route(op: &RouteOp, digest: &mut Digest) {
    digest.variant(op);
    match op {
        RouteOp::Info { name } => digest.bytes(name.as_bytes()),
        RouteOp::Sub { subject, weight, origin, .. } => {
            digest.bytes(subject.as_bytes());
            digest.word(u64::from(*weight));
            fold_if_present(origin.as_deref(), digest);
        }
        RouteOp::Unsub { subject, origin, .. } => {
            digest.bytes(subject.as_bytes());
            fold_if_present(origin.as_deref(), digest);
        }
        RouteOp::Message { message, to, plain, origin, .. } => {
            fold_if_present(origin.as_deref(), digest);
            digest.word(u64::from(*plain));
            fold_if_present(to.as_deref(), digest);
            fold_message(message, digest);
        }
        RouteOp::Raft(frame) => {
            digest.bytes(frame.group.as_bytes());
            digest.word(frame.message.term());
            digest.variant(&frame.message);
            let (a, b) = match &frame.message {
                raft::Message::VoteRequest { last_term, last_index, .. }
                | raft::Message::InstallSnapshot { last_index, last_term, .. } => {
                    (*last_term, *last_index)
                }
                raft::Message::VoteResponse { granted, empty, .. } => {
                    (u64::from(*granted), u64::from(*empty))
                }
                raft::Message::Append { commit, prev_index, entries, .. } => {
                    digest.word(entries.len() as u64);
                    (*commit, *prev_index)
                }
                raft::Message::AppendResponse { index, success, .. } => {
                    (*index, u64::from(*success))
                }
            };
            digest.word(a);
            digest.word(b);
        }
        RouteOp::Relayed(relayed) => relayed.fold(digest),
        RouteOp::Proposal(_) | RouteOp::Ping | RouteOp::Pong => {}
    }
}

impl Frame {
    /// Returns the operation between two clusters that it carries over a gateway or the route behind it.
    pub fn relayed(&self) -> Option<&Relayed> {
        match self {
            Self::Route(RouteOp::Relayed(relayed)) | Self::Gateway(GatewayOp::Relayed(relayed)) => {
                Some(relayed)
            }
            _ => None,
        }
    }

    /// Returns the operation that it carries over a route, or relays between two clusters.
    pub fn route_op(&self) -> Option<&RouteOp> {
        match (self.relayed(), self) {
            (Some(relayed), _) => Some(&relayed.op),
            (None, Self::Route(op)) => Some(op),
            (None, _) => None,
        }
    }

    /// Returns the Raft message that it carries, within a cluster or between two.
    pub fn raft(&self) -> Option<&RaftFrame> {
        match self.route_op()? {
            RouteOp::Raft(frame) => Some(frame),
            _ => None,
        }
    }

    /// Returns the message that it carries, if it carries one.
    pub fn message(&self) -> Option<&Message> {
        match self {
            Self::Client(ClientOp::Pub(message))
            | Self::Server(ServerOp::Msg { message, .. })
            | Self::Leaf(LeafOp::Message { message, .. })
            | Self::Gateway(GatewayOp::Message { message, .. }) => Some(message),
            _ => match self.route_op()? {
                RouteOp::Message { message, .. } => Some(message),
                _ => None,
            },
        }
    }

    /// Returns its message, with the subject whose subscribers are to get it.
    pub(crate) fn addressed_message(&self) -> Option<(&Subject, &Message)> {
        let message = self.message()?;
        let to = match self {
            Self::Leaf(LeafOp::Message { to, .. })
            | Self::Gateway(GatewayOp::Message { to, .. })
            | Self::Route(RouteOp::Message { to, .. }) => to.as_ref(),
            _ => None,
        };
        Some((to.unwrap_or(&message.subject), message))
    }

    /// Returns the subject of the first message that a stream's leader copies to a follower with it.
    pub fn copied_subject(&self) -> Option<&str> {
        let raft::Message::Append { entries, .. } = &self.raft()?.message else { return None };
        entries.iter().find_map(|entry| match &entry.data {
            EntryData::Normal(GroupEntry::Stream(command)) => match &**command {
                StreamCommand::Publish(publication) => Some(&*publication.message.subject),
                _ => None,
            },
            _ => None,
        })
    }

    /// Returns its size on the wire in bytes, as far as a link's bandwidth is concerned.
    pub fn wire_len(&self) -> u64 {
        const CONTROL_LINE_BYTES: usize = 40;
        if let Some(message) = self.message() {
            let subjects = message.subject.len() + message.reply.as_ref().map_or(0, |it| it.len());
            return (CONTROL_LINE_BYTES.max(subjects) + message.size()) as u64;
        }
        let body = match self.raft().map(|frame| &frame.message) {
            Some(raft::Message::Append { entries, .. }) => {
                entries.iter().map(|entry| GroupEntry::wire_len(&entry.data)).sum()
            }
            Some(raft::Message::InstallSnapshot { snapshot, .. }) => snapshot.wire_len(),
            _ => 0,
        };
        (CONTROL_LINE_BYTES + body) as u64
    }
}
