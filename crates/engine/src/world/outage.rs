//! Outages: the faults of servers and links that keep a stream, a consumer or the meta group from working.
//!
//! No single server knows them, so they are determined from the whole world. `results` does that for each
//! request while it is open.

use std::sync::Arc;

use crate::jetstream::raft::quorum;
use crate::kernel::{ProcId, ProcState};

use super::{ClusterId, ConsumerView, StreamView, World};

/// A stream that may or may not exist, as it is called in a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamName {
    /// The cluster.
    pub cluster: ClusterId,
    /// The name of the stream.
    pub name: Arc<str>,
}

/// A server that does not run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Absent {
    /// Its process.
    pub server: ProcId,
    /// True if it is frozen, and not down.
    pub is_paused: bool,
}

/// A Raft group, or a stream or consumer with a single replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Group {
    /// The meta group.
    Meta,
    /// The group of a stream.
    Stream(StreamName),
    /// The group of the consumer with this name.
    Consumer(StreamName, Arc<str>),
}

/// A fault that keeps a request from the server that would answer it.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variants explain their fields")]
pub enum Outage {
    /// No server of an application runs, or the one that it is connected to is frozen.
    NoServer { app: ProcId, absent: Vec<Absent> },
    /// The link between two processes is cut or blocked.
    LinkDown { a: ProcId, b: ProcId, affected: Option<StreamName> },
    /// Two servers of a cluster have a working link, but no route over it yet.
    NotConnected { a: ProcId, b: ProcId },
    /// The link between two regions is cut or blocked.
    RegionsApart { a: ClusterId, b: ClusterId, affected: Option<StreamName> },
    /// No server of a region on the way runs.
    RegionDown { region: ClusterId, affected: Option<StreamName> },
    /// No links lead from one region to another.
    NotLinked { from: ClusterId, to: ClusterId },
    /// Too few of the `servers` of a group run.
    NoQuorum { group: Group, servers: usize, absent: Vec<Absent> },
    /// The leader of a group is frozen, and the others have not replaced it yet.
    LeaderPaused { group: Group, leader: Absent },
    /// A group has enough servers, but no leader yet.
    Electing { group: Group },
}

impl StreamView<'_> {
    /// Returns its cluster and its name.
    pub fn stream_name(&self) -> StreamName {
        StreamName { cluster: self.cluster, name: Arc::clone(self.name) }
    }
}

impl World {
    fn absent(&self, servers: &[ProcId]) -> Vec<Absent> {
        let mut absent = Vec::new();
        for &server in servers {
            let state = self.sim.state(server);
            if state != Some(ProcState::Up) {
                absent.push(Absent { server, is_paused: state == Some(ProcState::Paused) });
            }
        }
        absent
    }

    fn running(&self, servers: &[ProcId]) -> Vec<ProcId> {
        servers.iter().copied().filter(|it| self.is_up(*it)).collect()
    }

    /// Returns the outage of the direct link or route from one server to a running one, if there is one.
    /// `a` may be the dead server of an app that is reconnecting, and needs no route then.
    fn outage_of_link(&self, a: ProcId, b: ProcId, affected: Option<StreamName>) -> Option<Outage> {
        if self.is_cut_off(a, b) {
            return Some(Outage::LinkDown { a, b, affected });
        }
        let needs_route = a != b && !self.is_down(a) && self.home_of(a) == self.home_of(b);
        let has_route = self.server(a)?.router().peers().any(|peer| peer == b);
        (needs_route && !has_route).then_some(Outage::NotConnected { a, b })
    }

    /// Returns what keeps an application from its servers.
    pub fn app_outage(&self, app: ProcId) -> Option<Outage> {
        let known = match self.client(app) {
            Some(client) => client.connection().servers(),
            None => self.program(app)?.known_servers(),
        };
        let connected = self.connected_to(app);
        let servers = if connected.is_some() { connected.as_slice() } else { known };
        if servers.is_empty() {
            return None;
        }
        let running = self.running(servers);
        let Some(&first) = running.first() else {
            return Some(Outage::NoServer { app, absent: self.absent(servers) });
        };
        let is_cut = running.iter().all(|server| self.is_cut_off(app, *server));
        is_cut.then_some(Outage::LinkDown { a: app, b: first, affected: None })
    }

    /// Returns what keeps a group on these servers from working, given its leader.
    pub(super) fn group_outage(
        &self,
        group: Group,
        servers: &[ProcId],
        leader: Option<ProcId>,
    ) -> Option<Outage> {
        let running = self.running(servers);
        if running.len() < quorum(servers.len()) {
            return Some(Outage::NoQuorum {
                group,
                servers: servers.len(),
                absent: self.absent(servers),
            });
        }
        let reaches_majority = |server: ProcId| {
            let reachable =
                running.iter().filter(|other| self.outage_of_link(server, **other, None).is_none());
            reachable.count() >= quorum(servers.len())
        };
        if let Some(&leader) = self.absent(leader.as_slice()).first() {
            return Some(Outage::LeaderPaused { group, leader });
        }
        match leader {
            Some(leader) if reaches_majority(leader) => return None,
            None if running.iter().any(|server| reaches_majority(*server)) => {
                return Some(Outage::Electing { group });
            }
            _ => {}
        }
        let affected = match group {
            Group::Meta => None,
            Group::Stream(stream) | Group::Consumer(stream, _) => Some(stream),
        };
        let pairs = running.iter().flat_map(|a| running.iter().map(move |b| (*a, *b)));
        let outages = pairs.filter_map(|(a, b)| self.outage_of_link(a, b, affected.clone()));
        // Prefers a broken link to a route that is only not connected yet.
        outages.min_by_key(|outage| matches!(outage, Outage::NotConnected { .. }))
    }

    /// Returns the servers that are to have a replica of a stream. Unlike its replicas, they include a server
    /// that has lost its own, as a crash loses that of a memory stream.
    pub fn stream_peers(&self, view: &StreamView<'_>) -> Vec<ProcId> {
        let server = view.best().and_then(|best| self.server(best.server));
        match server.and_then(|it| it.assignments().get(view.name)) {
            Some(assigned) if assigned.desired.is_none() => assigned.peers.clone(),
            _ => view.replicas.iter().map(|replica| replica.server).collect(),
        }
    }

    /// Returns the outage that keeps a stream from working, regardless of where a request comes from.
    pub fn stream_outage(&self, view: &StreamView<'_>) -> Option<Outage> {
        view.best()?;
        self.group_outage(
            Group::Stream(view.stream_name()),
            &self.stream_peers(view),
            view.leader(),
        )
    }

    /// Returns what keeps the group of a consumer from working.
    pub fn consumer_outage(&self, view: &ConsumerView<'_>) -> Option<Outage> {
        let stream = StreamName { cluster: view.cluster, name: Arc::clone(view.stream) };
        let servers: Vec<ProcId> = view.replicas.iter().map(|replica| replica.server).collect();
        self.group_outage(Group::Consumer(stream, Arc::clone(view.name)), &servers, view.leader())
    }

    /// Returns why a server has no meta leader, if it has none.
    pub fn meta_outage(&self, server: ProcId) -> Option<Outage> {
        let meta = self.server(server)?.meta()?;
        let members: Vec<ProcId> = meta.peers().iter().map(|id| ProcId(*id)).collect();
        let leads = |id: &ProcId| {
            self.sim.state(*id) != Some(ProcState::Down)
                && self.server(*id).and_then(|it| it.meta()).is_some_and(|it| it.is_leader())
        };
        let leader = meta.leader().map(ProcId).filter(leads);
        let cut = members.iter().find(|other| {
            self.is_cut_off(server, **other) && leader.is_none_or(|leader| leader == **other)
        });
        match (self.group_outage(Group::Meta, &members, leader), cut) {
            (None | Some(Outage::Electing { .. }), Some(&other)) => {
                Some(Outage::LinkDown { a: server, b: other, affected: None })
            }
            (outage, _) => outage,
        }
    }

    /// Returns the outage on the path from a server to another cluster, or to the server `to` in its own.
    pub fn outage_between(
        &self,
        from: ProcId,
        cluster: ClusterId,
        to: Option<ProcId>,
        affected: Option<StreamName>,
    ) -> Option<Outage> {
        let here = self.cluster_of(from)?;
        if here == cluster {
            return self.outage_of_link(from, to?, affected);
        }
        if self.are_joined(here, cluster) {
            return None;
        }
        let Some(route) = self.route(here, cluster) else {
            return Some(Outage::NotLinked { from: here, to: cluster });
        };
        let is_down = |region: &&ClusterId| self.processes_of(**region).all(|id| !self.is_up(id));
        if let Some(&region) = route.iter().find(is_down) {
            return Some(Outage::RegionDown { region, affected });
        }
        let mut hops = route.iter().zip(route.iter().skip(1));
        let (&a, &b) = hops.find(|(a, b)| !self.are_joined(**a, **b))?;
        Some(Outage::RegionsApart { a, b, affected })
    }
}
