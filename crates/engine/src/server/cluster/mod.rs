//! A server's knowledge of its cluster: its configuration and its connections, and the list of streams that
//! the meta group replicates. Streams and consumers read it and do not change it.

mod candidates;
mod identity;
mod info;
mod move_step;
mod moves;
mod offline;
mod placement;
mod reconcile;
mod storage;
#[cfg(test)]
mod tests;
mod totals;
mod upkeep;

use std::sync::Arc;

use crate::kernel::{Span, Time};
use crate::nats::interest::Interest;

use super::config::ServerConfig;
use super::meta::MetaState;
use super::raft_member::{GroupRaft, Member};
use super::router::{RouteTarget, Router};

pub(super) use info::without_status;
pub(super) use move_step::NextMoveStep;
pub(super) use moves::Asset;
pub(super) use placement::{Placement, new_consumer_group};
pub(super) use reconcile::ReconcileAction;

/// The time a server must have run before it reports that a group has no leader (nats-server: 10 s).
const MIN_UPTIME_FOR_LEADERLESS: Span = Span::secs(10);

/// A server's knowledge of its cluster.
#[derive(Debug, Clone)]
pub(crate) struct Cluster {
    pub(super) config: Arc<ServerConfig>,
    pub(super) router: Router,
    /// The member of the meta group, in a cluster.
    pub(super) meta: Option<Member>,
    /// The streams of the cluster as the meta group has told this server; without a cluster, its own
    /// streams.
    pub(super) assignments: MetaState,
    /// The time the process started.
    pub(super) started: Time,
    /// The nanoseconds by which the server's clock is ahead.
    pub(super) ahead: i64,
}

impl Cluster {
    pub(super) fn new(config: Arc<ServerConfig>) -> Self {
        Self {
            router: Router::new(Arc::clone(&config)),
            config,
            meta: None,
            assignments: MetaState::default(),
            started: Time::ZERO,
            ahead: 0,
        }
    }

    /// Returns the time that the server's clock shows: the virtual time `now`, plus the clock's skew.
    pub(super) const fn clock_time(&self, now: Time) -> Time {
        now.shifted(self.ahead)
    }

    /// Returns the server's JetStream domain.
    pub(super) fn domain(&self) -> Option<&str> {
        self.config.domain.as_deref()
    }

    /// Returns the interest of everybody the server knows.
    pub(super) fn interest(&self) -> &Interest<RouteTarget> {
        self.router.interest()
    }

    /// Returns the Raft of the server's member of the meta group.
    pub(super) fn meta_raft(&self) -> Option<&GroupRaft> {
        self.meta.as_ref().map(|member| &member.raft)
    }

    /// Returns whether the server leads the meta group and may act for it.
    pub(super) fn leads_meta(&self) -> bool {
        self.meta_raft().is_some_and(GroupRaft::is_established)
    }

    /// Returns whether the server knows all consumers that exist. After it was offline for a while it does
    /// not, until the meta leader has brought it up to date.
    pub(super) fn knows_consumers(&self, now: Time) -> bool {
        self.meta_raft().is_none_or(|meta| meta.is_current(meta.id(), now))
    }

    /// Returns whether the meta group has no leader, as far as the server can tell.
    pub(super) fn lacks_meta_leader(&self, now: Time) -> bool {
        self.meta_raft().is_some_and(|meta| self.is_leaderless(meta, now))
    }

    /// Returns whether a group has no leader, as far as the server can tell. Always false in the first
    /// seconds after the server's start.
    pub(super) fn is_leaderless(&self, raft: &GroupRaft, now: Time) -> bool {
        raft.leader().is_none() && now.since(self.started) > MIN_UPTIME_FOR_LEADERLESS
    }
}
