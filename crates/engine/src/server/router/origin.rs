//! The origins of messages.

use std::sync::Arc;

use crate::kernel::{ConnId, ProcId};
use crate::nats::Subject;

/// The origin of a message.
#[derive(Debug, Clone, Copy)]
pub(crate) enum MessageOrigin<'a> {
    /// A client of this server.
    Client {
        conn: ConnId,
        /// True if the client wants its own messages back.
        echo: bool,
    },
    /// Another server, which has chosen the recipients here.
    Route {
        /// That server.
        from: ProcId,
        /// The queue groups of which one member here gets it.
        queues: &'a [Subject],
        /// True if plain subscriptions get it.
        plain: bool,
        /// The cluster from which that server got it over a leaf link, if it did.
        leaf: Option<&'a Arc<str>>,
    },
    /// A server of another cluster, over a leaf link.
    Leaf {
        /// The link.
        conn: ConnId,
        /// The other cluster.
        cluster: &'a Arc<str>,
        /// True if that is the hub and this one its leaf.
        from_hub: bool,
        /// The queue groups of which one member here gets it.
        queues: &'a [Subject],
        /// True if plain subscriptions get it.
        plain: bool,
    },
    /// A server of another cluster of the super-cluster.
    Gateway {
        conn: ConnId,
        /// That server.
        from: ProcId,
        /// The queue groups of which one member in this cluster gets it.
        queues: &'a [Subject],
        /// True if plain subscriptions get it.
        plain: bool,
        /// The other cluster, if the reply is awaited there.
        reply_to: Option<&'a Arc<str>>,
    },
    /// This server itself: acknowledgements, answers, messages from streams.
    Internal,
    /// A consumer led by this server.
    Consumer,
}

/// The recipients that the server which forwards a message has chosen for it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Selection<'a> {
    /// The queue groups of which one member gets the message.
    pub(super) queues: &'a [Subject],
    /// True if plain subscriptions get the message.
    pub(super) plain: bool,
}

impl<'a> MessageOrigin<'a> {
    /// Returns the connection of the client, if it is one.
    pub(crate) fn conn(self) -> Option<ConnId> {
        match self {
            Self::Client { conn, .. } => Some(conn),
            _ => None,
        }
    }

    /// Returns the other cluster from which the message came over a leaf link, if it did.
    pub(super) const fn leaf_cluster(self) -> Option<&'a Arc<str>> {
        match self {
            Self::Route { leaf, .. } => leaf,
            Self::Leaf { cluster, .. } => Some(cluster),
            _ => None,
        }
    }

    /// Returns the cluster from which the message came over a gateway, if its reply is awaited there.
    pub(super) const fn reply_to(self) -> Option<&'a Arc<str>> {
        match self {
            Self::Gateway { reply_to, .. } => reply_to,
            _ => None,
        }
    }

    /// Returns the recipients that another server has chosen, if the message comes from one.
    pub(super) const fn selection(self) -> Option<Selection<'a>> {
        match self {
            Self::Route { queues, plain, .. }
            | Self::Leaf { queues, plain, .. }
            | Self::Gateway { queues, plain, .. } => Some(Selection { queues, plain }),
            _ => None,
        }
    }
}
