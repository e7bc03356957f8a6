//! Follows a request from its app to its receiver, by the connections and the interest that the servers have
//! now. After a fault, these return later than the links and servers do.

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::world::{ClusterId, World};
use windtunnel_lesson::status_table::{RequestKind, StatusCell};

use super::network::{can_talk, connection, interested_servers, uplink};
use super::receiver::Receiver;
use super::table::Availability;

/// The way of a request.
pub(super) struct Path<'a> {
    world: &'a World,
    app: ProcId,
    cell: &'a StatusCell,
    receiver: &'a Receiver<'a>,
    /// The clusters from the app's to the receiver's.
    clusters: Vec<ClusterId>,
}

impl<'a> Path<'a> {
    /// Returns the way of a cell's request; `None` if no working links carry its subject to the receiver.
    pub(super) fn new(
        world: &'a World,
        app: ProcId,
        cell: &'a StatusCell,
        receiver: &'a Receiver<'a>,
    ) -> Option<Self> {
        let from = world.cluster_of(app)?;
        let to = receiver.stream.cluster;
        let clusters = world.route(from, to)?;
        if !world.carries(&clusters, &cell.subject) || (from != to && !world.are_joined(from, to)) {
            return None;
        }
        Some(Self { world, app, cell, receiver, clusters })
    }

    /// Returns whether the request reaches its receiver, and the reply comes back.
    pub(super) fn availability(&self) -> Availability {
        let state = match self.world.connected_to(self.app) {
            _ if self.world.server(self.app).is_some() => self.onward(self.app, 0),
            Some(server) if connection(self.world, self.app, server) == Availability::Works => {
                self.onward(server, 0)
            }
            _ => Availability::Reconnect,
        };
        // The search ends at the first connection that is not ready, but waiting for it may be in vain.
        if state == Availability::Reconnect && self.loses_reply() {
            return Availability::Fails;
        }
        state
    }

    /// Returns whether the reply has to leave from the leader, and a fault blocks its way back.
    fn loses_reply(&self) -> bool {
        let Self { world, cell, receiver, .. } = *self;
        if self.is_api_request() || receiver.is_electing || receiver.serves_direct_get(world, cell)
        {
            return false;
        }
        receiver.leader.is_some_and(|leader| self.way_back(leader) == Availability::Fails)
    }

    /// Follows the request from a server of the cluster with this index.
    fn onward(&self, server: ProcId, index: usize) -> Availability {
        let world = self.world;
        let Some(&next) = self.clusters.get(index + 1) else { return self.last_hop(server) };
        let dialled = uplink(world, server, next);
        if let Some(state) = dialled
            && state != Availability::Works
        {
            return state;
        }
        // The servers of a super-cluster relay API requests regardless of interest.
        if self.is_api_request() && world.jetstream_of(server) == self.receiver.stream.jetstream {
            return if self.receiver.is_electing {
                Availability::Election
            } else {
                Availability::Works
            };
        }
        let mut exits = vec![server];
        if dialled.is_none() {
            // The leaf may be connected to another server of this hub.
            exits.extend(self.interested_in(self.clusters[index], server));
        }
        let mut ways = Vec::new();
        for exit in exits {
            for peer in self.interested_in(next, exit) {
                let hop = connection(world, server, exit).max(connection(world, exit, peer));
                ways.push(hop.max(self.onward(peer, index + 1)));
            }
        }
        any_of(&ways)
    }

    /// Follows the request from a server of the receiver's cluster.
    fn last_hop(&self, server: ProcId) -> Availability {
        let Self { world, cell, receiver, .. } = *self;
        let known = self.interested_in(receiver.stream.cluster, server);
        let round_trip = |to: ProcId| connection(world, server, to).max(self.way_back(to));
        if receiver.serves_direct_get(world, cell) && !known.is_empty() {
            return any_of(&known.into_iter().map(round_trip).collect::<Vec<_>>());
        }
        if receiver.is_electing {
            if receiver.reaches_candidate(world, server) {
                return Availability::Election;
            }
            // The election is on the other side of a partition.
            return match receiver.leader {
                Some(leader) if can_talk(world, server, leader) => {
                    receiver.without_quorum(world, cell)
                }
                _ => Availability::Fails,
            };
        }
        if let Some(answer) = receiver.at_old_leader(world, cell, server) {
            return answer;
        }
        let Some(leader) = receiver.leader else { return Availability::Fails };
        if self.is_api_request() {
            // The reply returns through the server that took the request.
            connection(world, server, leader)
        } else if known.contains(&leader) {
            round_trip(leader)
        } else {
            round_trip(leader).max(Availability::Reconnect)
        }
    }

    /// Returns the state of the connection over which a server's reply leaves its cluster, if it has to.
    fn way_back(&self, server: ProcId) -> Availability {
        let [.., previous, _] = self.clusters[..] else { return Availability::Works };
        uplink(self.world, server, previous).unwrap_or(Availability::Works)
    }

    /// Returns the servers of a cluster to which a server may pass the request.
    fn interested_in(&self, cluster: ClusterId, server: ProcId) -> Vec<ProcId> {
        let mut servers = interested_servers(self.world, server, &self.cell.subject);
        servers.retain(|it| self.world.cluster_of(*it) == Some(cluster));
        servers
    }

    const fn is_api_request(&self) -> bool {
        matches!(self.cell.kind, RequestKind::Get(_))
    }
}

/// Returns the availability of a request that takes one of these ways at random. If there is none, the
/// interest has yet to arrive.
fn any_of(ways: &[Availability]) -> Availability {
    let Some(&first) = ways.first() else { return Availability::Reconnect };
    if ways.iter().all(|way| *way == first) {
        return first;
    }
    let open = ways.iter().copied().filter(|way| *way != Availability::Fails);
    open.fold(Availability::Unstable, Ord::max)
}
