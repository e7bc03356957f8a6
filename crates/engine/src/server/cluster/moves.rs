//! Moves of streams and consumers to other servers: which ones a new configuration or a request needs, and
//! the next step of each.

use std::sync::Arc;

use crate::kernel::{ProcId, Rng, Time};
use crate::nats::api::{
    ApiError, ConsumerConfig, PeerRequest, Retention, StepdownRequest, StreamConfig,
};
use crate::nats::hash8;
use crate::server::meta::{Assignment, Desired, MetaCommand, Move, home_of_consumer, replicas_of};
use crate::server::raft_member::GroupRaft;

use super::Cluster;
use super::move_step::{NextMoveStep, next};
use super::placement::{new_consumer_group, new_stream_group};

/// A stream, or a consumer of it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Asset {
    pub(crate) stream: Arc<str>,
    /// `None` for the stream itself.
    pub(crate) consumer: Option<Arc<str>>,
}

impl Asset {
    pub(crate) fn new(stream: &Arc<str>, consumer: Option<&Arc<str>>) -> Self {
        Self { stream: Arc::clone(stream), consumer: consumer.cloned() }
    }
}

/// The time when a stream or consumer was created, its servers and its group.
type Home<'a> = (Time, &'a [ProcId], Option<&'a Arc<str>>);

impl Cluster {
    /// Returns the move that a new configuration of a stream needs, if it needs one. `asker`: the server that
    /// got the request.
    ///
    /// # Errors
    /// 10005 if there are too few servers, 10123 if both its placement and its replicas change, 10124 or
    /// 10226 if an earlier change has to end first.
    pub(crate) fn move_of_stream(
        &self,
        now: Time,
        rng: &mut Rng,
        existing: &Assignment,
        config: &StreamConfig,
        asker: ProcId,
    ) -> Result<Option<Move>, ApiError> {
        let old_replicas = existing.config.num_replicas;
        let changes_placement =
            config.placement.is_some() && config.placement != existing.config.placement;
        let changes_replicas = config.num_replicas != old_replicas;
        // With interest or work queue retention, every server of the stream needs a replica of each consumer.
        // Consumers only spread when their stream moves, so it moves even if its servers stay the same.
        let must_spread_consumers = config.retention != Retention::Limits
            && config.retention != existing.config.retention
            && existing.consumers.values().any(|known| known.peers.len() < existing.peers.len());
        if !self.config.is_clustered()
            || !(changes_placement || changes_replicas || must_spread_consumers)
        {
            return Ok(None);
        }
        if changes_placement && changes_replicas {
            return Err(ApiError::STREAM_MOVE_AND_SCALE);
        }
        self.check_stays_in_cluster(existing)?;
        let new_move = |rng: &mut Rng, peers| {
            let group = new_stream_group(rng, config);
            Move { peers, created: now, origin: Some(old_replicas), removed: Vec::new(), group }
        };
        if changes_placement {
            if existing.desired.is_some() {
                return Err(ApiError::STREAM_RECONFIGURATION);
            }
            let peers = self.choose_servers(now, config, asker, &existing.peers)?;
            let needs_move = must_spread_consumers || peers != existing.peers;
            return Ok(needs_move.then(|| new_move(rng, peers)));
        }
        let replicas = usize::try_from(config.num_replicas).unwrap_or(1);
        let to = existing.desired.as_ref().map_or(&existing.peers, |to| &to.peers);
        let to = if to.is_empty() { &existing.peers } else { to };
        // With fewer replicas the list stays empty: the leader chooses the servers that stay.
        let peers = if config.num_replicas < old_replicas {
            Vec::new()
        } else {
            let added = self.choose_more_servers(config, to, replicas.saturating_sub(to.len()))?;
            let mut peers = to.clone();
            peers.truncate(replicas);
            peers.extend(added);
            peers
        };
        Ok(Some(new_move(rng, peers)))
    }

    /// Checks that a stream is not on its way to another cluster. Another move would leave it with replicas
    /// in both.
    ///
    /// # Errors
    /// 10124 if it is.
    fn check_stays_in_cluster(&self, stream: &Assignment) -> Result<(), ApiError> {
        let home = self.cluster_of(&stream.peers);
        let mut desired = stream.desired.iter().flat_map(|to| &to.peers);
        if desired.any(|server| self.config.cluster_of(*server) != home) {
            return Err(ApiError::STREAM_MOVE_IN_PROGRESS);
        }
        Ok(())
    }

    /// Returns the move that a new configuration of a consumer needs, if it needs one.
    pub(crate) fn move_of_consumer(
        &self,
        now: Time,
        rng: &mut Rng,
        stream: &Assignment,
        name: &str,
        config: &ConsumerConfig,
    ) -> Option<Move> {
        let known = stream.consumers.get(name)?;
        let to = known.desired.as_ref().map_or(&known.peers, |to| &to.peers);
        let replicas = replicas_of(config, stream, &stream.peers);
        if !self.config.is_clustered() || replicas == to.len() {
            return None;
        }
        // With fewer replicas the list stays empty: the leader chooses the servers that stay.
        let peers = if replicas < known.peers.len() {
            Vec::new()
        } else {
            home_of_consumer(config, stream, &known.peers, &stream.peers)
        };
        let group = new_consumer_group(rng, config, stream, replicas);
        Some(Move { peers, created: now, origin: None, removed: Vec::new(), group })
    }

    /// Returns the changes that remove a stream from a server at once and assign it to another one. Consumers
    /// that live only there start again elsewhere, without their state.
    ///
    /// # Errors
    /// 10059 without such a stream, 10040 if it does not live there, 10075 without another server, 10124
    /// while it moves to another cluster.
    pub(crate) fn remove_peer(
        &self,
        now: Time,
        rng: &mut Rng,
        name: &str,
        body: &[u8],
    ) -> Result<Vec<MetaCommand>, ApiError> {
        let (assignment, from, to) = self.plan_replacement(name, body)?;
        let replace =
            |consumer, to| MetaCommand::Replace { stream: name.into(), consumer, from, to };
        let Some(other) = assignment.peers.iter().copied().find(|peer| *peer != from) else {
            return Ok(vec![replace(None, to)]);
        };
        let stranded_consumers =
            assignment.consumers.iter().filter(|(_, known)| known.peers == [from]);
        let stranded_consumers =
            stranded_consumers.map(|(consumer, _)| replace(Some(Arc::clone(consumer)), other));
        let removed = self.unreachable_peer(from);
        let moved = Move { removed, ..move_away(now, rng, assignment, from, to) };
        let moved = MetaCommand::Move { stream: name.into(), consumer: None, to: moved };
        Ok([moved].into_iter().chain(stranded_consumers).collect())
    }

    /// Returns the change that moves a stream from a server to another one, with all its messages.
    ///
    /// # Errors
    /// Those of [`Self::remove_peer`].
    pub(crate) fn evacuate_peer(
        &self,
        now: Time,
        rng: &mut Rng,
        name: &str,
        body: &[u8],
    ) -> Result<MetaCommand, ApiError> {
        let (assignment, from, to) = self.plan_replacement(name, body)?;
        let to = move_away(now, rng, assignment, from, to);
        Ok(MetaCommand::Move { stream: name.into(), consumer: None, to })
    }

    /// Returns the change that moves a consumer from a server to another one that has its stream. Without
    /// `keeps_state`, a consumer that had only that server starts again without its state.
    ///
    /// # Errors
    /// 10059 without such a stream, 10014 without such a consumer, 10040 if it does not live there,
    /// 10075 without another server.
    pub(crate) fn move_consumer_away(
        &self,
        now: Time,
        rng: &mut Rng,
        stream: &str,
        name: &str,
        body: &[u8],
        keeps_state: bool,
    ) -> Result<MetaCommand, ApiError> {
        let request = PeerRequest::decode(body)?;
        let assignment = self.assignments.get(stream).ok_or(ApiError::STREAM_NOT_FOUND)?;
        let known = assignment.consumers.get(name).ok_or(ApiError::CONSUMER_NOT_FOUND)?;
        let from = self.find_server(&request.peer, &known.peers)?;
        let is_spare =
            |peer: &&ProcId| !known.peers.contains(peer) && self.router.routes.is_online(**peer);
        let to = *assignment.peers.iter().find(is_spare).ok_or(ApiError::PEER_REMAP)?;
        let stream = stream.into();
        let consumer = Some(name.into());
        if !keeps_state && known.peers.len() == 1 {
            return Ok(MetaCommand::Replace { stream, consumer, from, to });
        }
        let stay = known.peers.iter().copied().filter(|peer| *peer != from);
        let peers: Vec<ProcId> = stay.chain([to]).collect();
        let group = new_consumer_group(rng, &known.config, assignment, peers.len());
        let removed = if keeps_state { Vec::new() } else { self.unreachable_peer(from) };
        let to = Move { peers, created: now, origin: None, removed, group };
        Ok(MetaCommand::Move { stream, consumer, to })
    }

    /// Returns a stream, the server it leaves, and the one that replaces it.
    fn plan_replacement(
        &self,
        name: &str,
        body: &[u8],
    ) -> Result<(&Assignment, ProcId, ProcId), ApiError> {
        let request = PeerRequest::decode(body)?;
        let assignment = self.assignments.get(name).ok_or(ApiError::STREAM_NOT_FOUND)?;
        self.check_stays_in_cluster(assignment)?;
        let servers = servers_of(assignment);
        let leaving = self.find_server(&request.peer, servers)?;
        let replacement = self
            .choose_more_servers(&assignment.config, &[&assignment.peers, servers].concat(), 1)
            .unwrap_or_default();
        let replacement =
            replacement.into_iter().find(|replacement| self.router.routes.is_online(*replacement));
        Ok((assignment, leaving, replacement.ok_or(ApiError::PEER_REMAP)?))
    }

    /// Returns the server that an operator removes, if it cannot be reached; otherwise an empty list. A
    /// reachable server takes part in its own replacement, so nothing is lost.
    fn unreachable_peer(&self, server: ProcId) -> Vec<ProcId> {
        if self.router.routes.is_online(server) { Vec::new() } else { vec![server] }
    }

    /// Finds the server with this name or id among the given ones.
    fn find_server(&self, peer: &str, among: &[ProcId]) -> Result<ProcId, ApiError> {
        let mut members = self.config.peers().filter(|(id, _)| among.contains(id));
        let found = members.find(|(_, name)| **name == *peer || hash8(name) == peer);
        found.map(|(id, _)| *id).ok_or(ApiError::PEER_NOT_MEMBER)
    }

    /// Returns the preferred next leader of a group, if the request to step down names one.
    ///
    /// # Errors
    /// 10005 if that is not another member of the group.
    pub(crate) fn successor(
        &self,
        raft: &GroupRaft,
        request: &StepdownRequest,
    ) -> Result<Option<u32>, ApiError> {
        let wanted = request.placement.as_ref().map_or("", |placement| &placement.preferred);
        if wanted.is_empty() {
            return Ok(None);
        }
        let found = self.config.peers().find(|(_, name)| **name == *wanted);
        let why = match found.filter(|(id, _)| raft.peers().contains(&id.0)) {
            Some((id, _)) if *id != self.config.me => return Ok(Some(id.0)),
            Some(_) => "is already leader",
            None => "not known",
        };
        Err(ApiError::no_peers(format!("preferred server \"{wanted}\" {why}")))
    }

    /// Returns when a stream or consumer was created, its servers and its group.
    pub(crate) fn home_of(&self, Asset { stream, consumer }: &Asset) -> Option<Home<'_>> {
        let stream = self.assignments.get(stream)?;
        let Some(consumer) = consumer else {
            return Some((stream.created, &stream.peers, stream.group.as_ref()));
        };
        let known = stream.consumers.get(consumer)?;
        Some((known.created, &known.peers, known.group.as_ref()))
    }

    /// Returns the current servers of a stream or consumer that moves, and the desired ones.
    pub(crate) fn current_move(
        &self,
        Asset { stream, consumer }: &Asset,
    ) -> Option<(&[ProcId], &Desired)> {
        let stream = self.assignments.get(stream)?;
        let Some(consumer) = consumer else {
            return Some((&stream.peers, stream.desired.as_ref()?));
        };
        let known = stream.consumers.get(consumer)?;
        Some((&known.peers, known.desired.as_ref()?))
    }

    /// Returns the next step of a move, as the group's member here sees it, and the number of the move.
    pub(crate) fn next_step(
        &self,
        now: Time,
        asset: &Asset,
        raft: &GroupRaft,
    ) -> Option<(NextMoveStep, u64)> {
        let (home, desired) = self.current_move(asset)?;
        let is_offline = |peer| self.router.routes.is_offline(peer, now);
        Some((next(home, desired, raft, now, &is_offline), desired.number))
    }

    /// Returns the servers that keep a stream or consumer when it is scaled down: this server, which leads
    /// it, and then the others in their order, healthy ones first.
    pub(crate) fn remaining_servers(&self, asset: &Asset, raft: &GroupRaft) -> Vec<ProcId> {
        let Asset { stream, consumer } = asset;
        let Some(assignment) = self.assignments.get(stream) else { return Vec::new() };
        let (home, count) = match consumer.as_ref().and_then(|name| assignment.consumers.get(name))
        {
            Some(known) => {
                (&known.peers, replicas_of(&known.config, assignment, &assignment.peers))
            }
            None => {
                (&assignment.peers, usize::try_from(assignment.config.num_replicas).unwrap_or(1))
            }
        };
        let me = self.config.me;
        let others = home.iter().copied().filter(|peer| *peer != me);
        let (healthy, others): (Vec<ProcId>, Vec<ProcId>) =
            others.partition(|peer| raft.is_member(peer.0) && self.router.routes.is_online(*peer));
        let mut servers: Vec<ProcId> = [vec![me], healthy, others].concat();
        servers.truncate(count.max(1));
        servers
    }
}

/// Returns the servers of a stream. A server that an operator has removed counts as replaced already.
fn servers_of(assignment: &Assignment) -> &[ProcId] {
    let replaces = |to: &&Desired| !to.removed.is_empty() && !to.peers.is_empty();
    assignment.desired.as_ref().filter(replaces).map_or(&assignment.peers, |to| &to.peers)
}

/// Returns the move of a stream that replaces one of its servers.
fn move_away(
    now: Time,
    rng: &mut Rng,
    assignment: &Assignment,
    leaving: ProcId,
    replacement: ProcId,
) -> Move {
    let stay = servers_of(assignment).iter().copied().filter(|peer| *peer != leaving);
    let peers = stay.chain([replacement]).collect();
    let group = new_stream_group(rng, &assignment.config);
    Move { peers, created: now, origin: None, removed: Vec::new(), group }
}
