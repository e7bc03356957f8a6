//! The placement of streams and consumers: the servers they live on, and the one that leads first.

use std::sync::Arc;

use crate::kernel::{ProcId, Rng, Time};
use crate::nats::api::{ApiError, ConsumerConfig, Storage, StreamConfig};
use crate::server::meta::{Assignment, replicas_of};

use super::Cluster;
use super::candidates::Rejections;

/// The placement of a stream or consumer.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Placement {
    /// Its servers.
    pub peers: Vec<ProcId>,
    /// Its Raft group, if it has more than one server.
    pub group: Option<Arc<str>>,
    /// Its preferred first leader.
    pub preferred: ProcId,
}

impl Cluster {
    /// Returns these servers in two parts: those that are online, and the others.
    fn partition_online(
        &self,
        servers: impl Iterator<Item = ProcId>,
    ) -> (Vec<ProcId>, Vec<ProcId>) {
        servers.partition(|server| self.router.routes.is_online(*server))
    }

    /// Chooses the servers for a new stream. `asker`: the server that got the request.
    ///
    /// # Errors
    /// 10005 if too few servers are up, or none fits.
    pub(crate) fn place(
        &self,
        now: Time,
        rng: &mut Rng,
        config: &StreamConfig,
        asker: ProcId,
    ) -> Result<Placement, ApiError> {
        let me = self.config.me;
        if !self.config.is_clustered() {
            return Ok(Placement { peers: vec![me], group: None, preferred: me });
        }
        let peers = self.choose_servers(now, config, asker, &[])?;
        let (online, away) = self.partition_online(peers.iter().copied());
        let candidates = if online.is_empty() { away } else { online };
        let drawn = candidates[rng.below(candidates.len() as u64) as usize];
        let preferred =
            self.first_leader(config).filter(|it| candidates.contains(it)).unwrap_or(drawn);
        let group = (peers.len() > 1).then(|| new_stream_group(rng, config));
        Ok(Placement { peers, group, preferred })
    }

    /// Returns the server whose settings ask that it leads a new stream, if it is online.
    fn first_leader(&self, config: &StreamConfig) -> Option<ProcId> {
        let server = self.config.first_leaders.get(&config.name).copied();
        server.filter(|server| self.router.routes.is_online(*server))
    }

    /// Chooses the servers for a stream in the first cluster that has enough, sorted. `home` is where the
    /// stream lives now; if all those servers fit the placement, it stays there.
    ///
    /// # Errors
    /// 10005 if no cluster has enough.
    pub(super) fn choose_servers(
        &self,
        now: Time,
        config: &StreamConfig,
        asker: ProcId,
        home: &[ProcId],
    ) -> Result<Vec<ProcId>, ApiError> {
        let replicas = usize::try_from(config.num_replicas).unwrap_or(1);
        let mut rejections = Rejections::default();
        for cluster in self.clusters_for(config, asker) {
            let mut candidates = self.candidates(cluster, config, &mut rejections);
            if !home.is_empty() && home.iter().all(|server| candidates.contains(server)) {
                return Ok(home.to_vec());
            }
            let leader = self.first_leader(config).filter(|it| candidates.contains(it));
            let is_gone = |server: &ProcId| self.router.routes.is_gone(*server, now);
            candidates.sort_by_key(is_gone);
            let Some(mut chosen) = self.least_used(candidates, replicas) else { continue };
            if let Some(leader) = leader.filter(|leader| !chosen.contains(leader)) {
                chosen.pop();
                chosen.push(leader);
            }
            // A server that crashed is not known to be offline. The stream waits there for its return.
            if chosen.iter().filter(|server| !is_gone(server)).count() > replicas / 2 {
                chosen.sort();
                return Ok(chosen);
            }
            rejections.offline = true;
        }
        Err(rejections.error(config))
    }

    /// Returns this many servers for a stream besides the given ones, in their cluster.
    ///
    /// # Errors
    /// 10005 if there are too few.
    pub(super) fn choose_more_servers(
        &self,
        config: &StreamConfig,
        beside: &[ProcId],
        count: usize,
    ) -> Result<Vec<ProcId>, ApiError> {
        let mut rejections = Rejections::default();
        let mut others = self.candidates(self.cluster_of(beside), config, &mut rejections);
        others.retain(|server| !beside.contains(server));
        self.least_used(others, count).ok_or_else(|| rejections.error(config))
    }

    /// Returns the cluster of a stream or consumer on these servers; while it moves, the one that it leaves.
    pub(super) fn cluster_of(&self, servers: &[ProcId]) -> &Arc<str> {
        self.config.cluster_of(servers.first().copied().unwrap_or(self.config.me))
    }

    /// Returns this many of the servers: those that are up, with the fewest streams, and then the others.
    fn least_used(&self, servers: Vec<ProcId>, count: usize) -> Option<Vec<ProcId>> {
        let (online, offline) = self.partition_online(servers.into_iter());
        let mut chosen = self.assignments.place(count.min(online.len()), &online)?;
        chosen.extend(offline.iter().take(count - chosen.len()));
        (chosen.len() == count).then_some(chosen)
    }

    /// Chooses the servers for a new consumer: all servers of its stream, or some of them.
    ///
    /// # Errors
    /// 10023 if too few of its stream's servers are up.
    pub(crate) fn place_consumer(
        &self,
        now: Time,
        rng: &mut Rng,
        config: &ConsumerConfig,
        stream: &Assignment,
    ) -> Result<Placement, ApiError> {
        let me = self.config.me;
        if !self.config.is_clustered() {
            return Ok(Placement { peers: vec![me], group: None, preferred: me });
        }
        let home = servers_before_move(stream);
        let replicas = replicas_of(config, stream, home);
        let (mut online, mut offline) = self.partition_online(home.iter().copied());
        // A server that crashed is not known to be offline. The consumer waits there for its return.
        while online.len() < replicas / 2 + 1 {
            let away = offline.iter().position(|server| !self.router.routes.is_gone(*server, now));
            online.push(offline.remove(away.ok_or(ApiError::INSUFFICIENT_RESOURCES)?));
        }
        // Chosen at random among the servers that are up; the others only if there are too few.
        while online.len() > replicas {
            let dropped = rng.below(online.len() as u64) as usize;
            online.remove(dropped);
        }
        let preferred = online[rng.below(online.len() as u64) as usize];
        let mut peers = online;
        peers.extend(offline.iter().take(replicas.saturating_sub(peers.len())));
        peers.sort();
        let group = (replicas > 1).then(|| new_consumer_group(rng, config, stream, replicas));
        Ok(Placement { peers, group, preferred })
    }
}

/// Returns the servers of a stream without those that it is moving to, which may never answer. A new consumer
/// begins there, and moves like the others.
fn servers_before_move(stream: &Assignment) -> &[ProcId] {
    let replicas = stream.config.num_replicas;
    let keeps_replica_count = stream.desired.as_ref().is_some_and(|to| to.origin == Some(replicas));
    if !keeps_replica_count {
        return &stream.peers;
    }
    let before = usize::try_from(replicas).ok();
    before.and_then(|count| stream.peers.get(..count)).unwrap_or(&stream.peers)
}

/// Returns a new name for the Raft group of a stream.
pub(super) fn new_stream_group(rng: &mut Rng, config: &StreamConfig) -> Arc<str> {
    let storage = if config.storage == Storage::File { 'F' } else { 'M' };
    format!("S-R{}{storage}-{}", config.num_replicas, rng.base62(8)).into()
}

/// Returns a new name for the Raft group of a consumer.
pub(crate) fn new_consumer_group(
    rng: &mut Rng,
    config: &ConsumerConfig,
    stream: &Assignment,
    replicas: usize,
) -> Arc<str> {
    let in_memory = config.mem_storage || stream.config.storage == Storage::Memory;
    let storage = if in_memory { 'M' } else { 'F' };
    format!("C-R{replicas}{storage}-{}", rng.base62(8)).into()
}
