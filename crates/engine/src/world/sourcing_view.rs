//! A read-only view of mirrors and sources: their progress, and the consumers of their origins, which the
//! API does not show.

use std::sync::Arc;

use crate::jetstream::sourcing::{Phase, Sourcing, SourcingKind};
use crate::kernel::{ProcId, Span};
use crate::nats::api::StreamSource;

use super::{ClusterId, JetStreamId, StreamView, World};

/// The longest silence of an origin that is normal on a fast link. It sends a heartbeat every second.
pub const MAX_NORMAL_SILENCE: Span = Span::secs(2);

/// A mirror or source of a stream, as the stream's leader knows it.
#[derive(Debug, Clone, Copy)]
pub struct SourcingView<'a> {
    /// The stream's cluster.
    pub cluster: ClusterId,
    /// The name of the stream that receives the copies.
    pub stream: &'a Arc<str>,
    /// The server that leads the stream, as far as that server knows.
    pub server: ProcId,
    /// The cluster of the origin; `None` if no cluster has the domain.
    pub origin_cluster: Option<ClusterId>,
    /// The server that leads the origin's consumer, if there is one.
    pub origin_server: Option<ProcId>,
    /// The state machine of the mirror or source.
    pub sourcing: &'a Sourcing,
    /// The origin's sequence of the last message that was copied; 0 if there is none.
    pub seq: u64,
    /// The number of the origin's messages that it wants and does not have yet. Unlike the lag in the API,
    /// this is exact even if the origin cannot be reached. A dropped duplicate does not count.
    pub behind: u64,
}

impl SourcingView<'_> {
    /// Returns whether it is the stream's mirror; otherwise it is one of its sources.
    pub fn is_mirror(&self) -> bool {
        self.sourcing.kind() == SourcingKind::Mirror
    }

    /// Returns the consumer of the origin that delivers to it, if there is one.
    pub fn consumer(&self) -> Option<&Arc<str>> {
        match self.sourcing.phase() {
            Phase::Following { consumer, .. } => Some(consumer),
            _ => None,
        }
    }

    /// Returns the origin, if it exists.
    pub fn origin<'w>(&self, world: &'w World) -> Option<StreamView<'w>> {
        world.stream(self.origin_cluster?, &self.sourcing.source().name)
    }

    /// Returns whether the origin has a leader, and working links lead to its cluster.
    pub fn can_reach_origin(&self, world: &World) -> bool {
        self.origin(world).is_some_and(|origin| {
            origin.leader().is_some() && world.are_joined(self.cluster, origin.cluster)
        })
    }

    /// Returns the time since the origin was last heard from.
    pub fn silent_for(&self, world: &World) -> Option<Span> {
        self.sourcing.heard_at().map(|at| world.now().since(at))
    }

    /// Returns whether the origin has been silent for longer than the latency explains.
    pub fn is_silent(&self, world: &World) -> bool {
        // The latency takes a search, and is rarely needed.
        if !self.sourcing.is_silent_beyond(MAX_NORMAL_SILENCE, world.now()) {
            return false;
        }
        let latency = self.latency(world);
        // A request has to get there, and its answer back.
        let delay = if self.consumer().is_some() { latency } else { latency + latency };
        self.sourcing.is_silent_beyond(MAX_NORMAL_SILENCE + delay, world.now())
    }

    /// Returns the latency of the links between it and its origin, in one direction.
    pub fn latency(&self, world: &World) -> Span {
        let route = self.origin_cluster.and_then(|origin| world.route(self.cluster, origin));
        let of_link = |&[a, b]: &[ClusterId; 2]| {
            let link =
                world.sim().link(world.processes_of(a).next()?, world.processes_of(b).next()?)?;
            Some(link.spec.latency)
        };
        route.unwrap_or_default().array_windows().filter_map(of_link).fold(Span::ZERO, |a, b| a + b)
    }
}

impl World {
    /// Returns the mirrors and sources of all streams, by server and stream.
    pub fn sourcings(&self) -> Vec<SourcingView<'_>> {
        self.sourcings_of(|_| true)
    }

    /// Returns the mirrors and sources of the streams with a wanted name. Each costs a search for its origin.
    pub(super) fn sourcings_of(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<SourcingView<'_>> {
        let mut views = Vec::new();
        for (server, _, node) in self.servers() {
            let cluster = self.cluster_of(server).unwrap_or(ClusterId::FIRST);
            for (stream, hosted) in
                node.streams().filter(|(name, it)| it.leading && is_wanted(name))
            {
                for hosted_sourcing in hosted.sourcings.iter() {
                    let sourcing = &hosted_sourcing.sourcing;
                    let seq = hosted.stream.last_copied(sourcing.kind(), sourcing.id());
                    let seq = seq.saturating_add(sourcing.shift());
                    let origin_cluster = self.origin_cluster(cluster, sourcing.source());
                    let mut view = SourcingView {
                        cluster,
                        stream,
                        server,
                        origin_cluster,
                        origin_server: None,
                        sourcing,
                        seq,
                        behind: 0,
                    };
                    self.fill_in_origin_state(&mut view);
                    views.push(view);
                }
            }
        }
        views
    }

    /// Returns the cluster of an origin of a stream in a cluster; `None` if no cluster has its domain. For an
    /// origin that does not exist, it is a cluster of the JetStream in which it is missing.
    pub fn origin_cluster(&self, cluster: ClusterId, source: &StreamSource) -> Option<ClusterId> {
        let first = self.origin_jetstream(cluster, source)?.first_cluster();
        if self.topology.gateways_of(&self.topology.cluster(first)?.name).is_empty() {
            return Some(first);
        }
        Some(self.stream(first, &source.name).map_or(first, |origin| origin.cluster))
    }

    /// Returns the JetStream of an origin of a stream in a cluster; `None` if no cluster has its domain.
    pub fn origin_jetstream(
        &self,
        cluster: ClusterId,
        source: &StreamSource,
    ) -> Option<JetStreamId> {
        let external = source.external.as_ref();
        match external.and_then(|external| external.domain()) {
            None => Some(self.topology.jetstream_of(cluster)),
            Some(domain) => self.cluster_with_domain(domain).map(JetStreamId::from_first_cluster),
        }
    }

    /// Sets `origin_server` and `behind` from the origin's replicas; `behind` from the furthest one, unless
    /// that has diverged from its leader.
    fn fill_in_origin_state(&self, view: &mut SourcingView<'_>) {
        let name = &view.sourcing.source().name;
        let consumer = view.consumer().cloned();
        let jetstream = self.origin_jetstream(view.cluster, view.sourcing.source());
        let mut last_seq = 0;
        let replicas = || {
            let own = self.servers().filter(|(id, ..)| Some(self.jetstream_of(*id)) == jetstream);
            own.filter_map(|(server, _, node)| Some((server, node.stream(name)?)))
        };
        let leaders = replicas().filter(|(_, hosted)| hosted.leading);
        let leader_term =
            leaders.filter_map(|(_, it)| Some(it.group.as_ref()?.1.raft.term())).max();
        for (server, hosted) in replicas() {
            let known = consumer.as_ref().and_then(|consumer| hosted.consumers.get(consumer));
            if known.is_some_and(|it| it.leading) {
                view.origin_server = Some(server);
            }
            let store = hosted.stream.store();
            let follows = !hosted.leading
                && hosted
                    .group
                    .as_ref()
                    .is_some_and(|(_, it)| Some(it.raft.last_term()) <= leader_term);
            if store.last_seq() > last_seq && !follows {
                last_seq = store.last_seq();
                let next = view.seq.max(view.sourcing.duplicate_seq()).saturating_add(1);
                view.behind = store.pending_of_any(&view.sourcing.filters(), next);
            }
        }
    }
}
