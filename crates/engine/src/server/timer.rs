//! The timers of a server, and their part in a world's digest.

use std::sync::Arc;

use crate::kernel::{ConnId, Digest, Fold, ProcId, Time, TimerId};
use crate::nats::Subject;

use super::Context;

/// The purpose of a server's timer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Timer {
    /// The next deadline of a Raft group.
    Raft(Arc<str>),
    /// The next message of a stream that expires or is due by a schedule.
    Expire(Arc<str>),
    /// The next batch of a stream that is abandoned.
    Abandon(Arc<str>),
    /// The next ping on a connection.
    Ping(ConnId),
    /// The next attempt to open a route.
    Dial(ProcId),
    /// The next dial to a hub, by its index in the configuration.
    DialLeaf(usize),
    /// The timeout of a dial to a hub's server: the hub's index in the configuration, and the dialled
    /// connection.
    LeafDialTimeout(usize, ConnId),
    /// The error answer to an API request that no server could answer.
    Refuse(Subject),
    /// The timeout for other servers' responses about streams.
    Gather(u64),
    /// The timeout for other servers' responses about consumers.
    GatherConsumers(u64),
    /// The delayed delivery of a message to a stream or consumer.
    Later,
    /// The next search of a stream for messages that no consumer needs any more.
    Sweep(Arc<str>),
    /// The next deadline of a consumer of a stream.
    Consumer(Arc<str>, Arc<str>),
    /// The next deadline of a stream's mirror and sources.
    Sourcing(Arc<str>),
    /// The next step of streams and consumers that move to other servers.
    Move,
    /// The timeout of a transfer.
    Transfer(Subject),
    /// The end of a disk write.
    Written,
    /// The moment at which the server leaves its groups.
    Leave,
    /// The end of the server's process.
    Exit,
    /// The delayed error answer to a request about something offline.
    RefuseOffline,
    /// The next check whether a replica of a stream has caught up and can answer direct gets.
    Direct(Arc<str>),
    /// The next dial to another cluster of the super-cluster.
    DialGateway(Arc<str>),
    /// The timeout of a dial to a server of another cluster of the super-cluster.
    GatewayDialTimeout(ConnId),
    /// The end of the time in which a reply goes to another cluster whose interest is not known.
    ReplyWindow,
    /// The moment at which a server in lame duck mode stops JetStream.
    StopJetStream,
    /// The moment at which a server in lame duck mode closes its next client.
    CloseClient,
    /// The server's turn to restart for its new configuration.
    Restart,
    /// The end of a stream's burst, if its last message does not end it.
    Burst(Arc<str>),
}

/// A deadline with the timer that is set for it.
pub(super) type DeadlineTimer = Option<(Time, TimerId)>;

/// Sets the timer for a deadline, unless `current` is set and ends no later. `now` is the time on the clock
/// by which the deadline is measured.
pub(super) fn arm(
    cx: &mut Context<'_>,
    current: &mut DeadlineTimer,
    now: Time,
    due: Time,
    timer: impl FnOnce() -> Timer,
) {
    if let Some((earlier, id)) = *current {
        if earlier <= due {
            return;
        }
        cx.cancel_timer(id);
    }
    *current = Some((due, cx.set_timer(due.since(now), timer())));
}

/// Cancels a timer, if it is set.
pub(super) fn disarm(cx: &mut Context<'_>, timer: &mut DeadlineTimer) {
    if let Some((_, id)) = timer.take() {
        cx.cancel_timer(id);
    }
}

impl Fold for Timer {
    fn fold(&self, digest: &mut Digest) {
        digest.variant(self);
        match self {
            Self::Raft(name)
            | Self::Expire(name)
            | Self::Abandon(name)
            | Self::Sourcing(name)
            | Self::Refuse(name)
            | Self::Direct(name)
            | Self::DialGateway(name)
            | Self::Transfer(name)
            | Self::Burst(name)
            | Self::Sweep(name) => digest.bytes(name.as_bytes()),
            Self::Consumer(stream, consumer) => {
                digest.bytes(stream.as_bytes());
                digest.bytes(consumer.as_bytes());
            }
            Self::Ping(conn) | Self::LeafDialTimeout(_, conn) | Self::GatewayDialTimeout(conn) => {
                digest.word(conn.0)
            }
            Self::Dial(peer) => digest.word(u64::from(peer.0)),
            Self::DialLeaf(remote) => digest.word(*remote as u64),
            Self::Gather(id) | Self::GatherConsumers(id) => digest.word(*id),
            Self::Later
            | Self::Move
            | Self::ReplyWindow
            | Self::Written
            | Self::Restart
            | Self::Leave
            | Self::Exit
            | Self::StopJetStream
            | Self::CloseClient
            | Self::RefuseOffline => {}
        }
    }
}
