//! The other servers of the cluster or super-cluster: connected, disconnected, or known to be offline.
//!
//! A server that stops announces it; one that crashed only counts as offline after minutes. Until then no
//! server answers for what lived on it alone: requests time out.

use crate::kernel::{ProcId, Span, Time};

use super::routes::Routes;

/// The time after which a server that did not announce its stop counts as offline. nats-server's
/// `checkRemoteServers` misses five heartbeats of 30 s, and checks every 90 s.
const OFFLINE_AFTER: Span = Span::secs(195);

/// The time since when a server is disconnected, and whether it announced that.
#[derive(Debug, Clone, Copy)]
pub(super) struct Disconnection {
    since: Time,
    was_announced: bool,
    /// True if it is in lame duck mode, in which its route stays.
    is_lame_duck: bool,
}

impl Routes {
    /// Handles another server's announcement that it stops.
    pub(super) fn on_peer_shutdown(&mut self, now: Time, peer: ProcId, is_lame_duck: bool) {
        self.away.insert(peer, Disconnection { since: now, was_announced: true, is_lame_duck });
    }

    pub(super) fn disconnected(&mut self, now: Time, peer: ProcId) {
        let silent = Disconnection { since: now, was_announced: false, is_lame_duck: false };
        self.away.entry(peer).or_insert(silent);
    }

    /// Records the state of another cluster's servers, as a gateway reports it. `before`: those that were
    /// connected until now.
    pub(super) fn replace_remote(
        &mut self,
        now: Time,
        before: &[ProcId],
        connected: &[ProcId],
        stopped: &[ProcId],
    ) {
        for server in before {
            self.disconnected(now, *server);
        }
        self.away.retain(|server, _| !connected.contains(server));
        // A server that has stopped and is still connected runs no JetStream, like a lame duck.
        for server in stopped {
            self.on_peer_shutdown(now, *server, connected.contains(server));
        }
    }

    pub(super) fn has_announced_shutdown(&self, peer: ProcId) -> bool {
        self.away.get(&peer).is_some_and(|away| away.was_announced)
    }

    /// Returns whether a server counts as offline: one that stopped does at once, one that
    /// merely disconnected only after some minutes.
    pub(crate) fn is_offline(&self, peer: ProcId, now: Time) -> bool {
        let away = self.away.get(&peer);
        away.is_some_and(|away| away.was_announced || now.since(away.since) >= OFFLINE_AFTER)
    }

    /// Returns whether a server is known to be offline, or was never connected.
    pub(crate) fn is_gone(&self, peer: ProcId, now: Time) -> bool {
        let was_here = self.is_online(peer) || self.away.contains_key(&peer);
        peer != self.me && (self.is_offline(peer, now) || !was_here)
    }

    /// Returns whether all these servers are known to be offline, or were never connected.
    pub(crate) fn are_gone(&self, peers: &[ProcId], now: Time) -> bool {
        peers.iter().all(|peer| self.is_gone(*peer, now))
    }

    /// Returns whether a server is this one, or is reached over a route or a gateway.
    pub(super) fn is_reachable(&self, peer: ProcId) -> bool {
        peer == self.me
            || self.all.contains_key(&peer)
            || self.gateways.connection_to(peer).is_some()
    }

    /// Returns whether a server is this one, or is reachable and not in lame duck mode.
    pub(crate) fn is_online(&self, peer: ProcId) -> bool {
        self.is_reachable(peer) && !self.away.get(&peer).is_some_and(|away| away.is_lame_duck)
    }

    /// Returns whether one of these servers is online.
    pub(crate) fn is_any_online(&self, peers: &[ProcId]) -> bool {
        peers.iter().any(|peer| self.is_online(*peer))
    }
}
