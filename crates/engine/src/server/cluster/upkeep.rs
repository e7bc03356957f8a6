//! The meta leader's work when servers come and go: it changes the members of its group, replaces the
//! replicas that were on retired servers, and adds those that a stream lacks as soon as there is a server
//! for them.

use std::sync::Arc;

use crate::jetstream::raft::PeerId;
use crate::kernel::{ProcId, Rng, Time};
use crate::server::meta::{Assignment, MetaCommand, Move};

use super::Cluster;
use super::move_step::is_peer_caught_up;
use super::placement::{new_consumer_group, new_stream_group};

impl Cluster {
    /// Returns the next members of the meta group, if they are to change: without a retired server, or with a
    /// new one that has caught up.
    pub(crate) fn next_meta_members(&self, now: Time) -> Option<Vec<PeerId>> {
        let raft = self.meta_raft()?;
        let members = raft.peers().iter().copied();
        if let Some(gone) = self.config.retired.keys().find(|gone| raft.is_member(gone.0)) {
            return Some(members.filter(|member| *member != gone.0).collect());
        }
        let mut servers = self.config.peers().map(|(id, _)| id.0);
        let new = servers.find(|id| !raft.is_member(*id) && is_peer_caught_up(raft, *id, now))?;
        Some(members.chain([new]).collect())
    }

    /// Returns the changes that take all streams off retired servers, and give them the replicas they lack.
    pub(crate) fn repairs(&self, now: Time, rng: &mut Rng) -> Vec<MetaCommand> {
        let mut commands = Vec::new();
        for (name, stream) in self.assignments.streams() {
            commands.extend(self.repair_stream(now, rng, name, stream));
            commands.extend(self.repair_consumers(now, rng, name, stream));
        }
        commands
    }

    /// Returns these servers in two parts: the retired ones, and the others.
    fn partition_retired(&self, servers: &[ProcId]) -> (Vec<ProcId>, Vec<ProcId>) {
        servers.iter().copied().partition(|server| self.config.retired.contains_key(server))
    }

    /// Returns the changes that take one stream off retired servers, and give it the replicas it lacks.
    fn repair_stream(
        &self,
        now: Time,
        rng: &mut Rng,
        name: &Arc<str>,
        stream: &Assignment,
    ) -> Vec<MetaCommand> {
        let replicas = usize::try_from(stream.config.num_replicas).unwrap_or(1);
        let (removed, remaining) = self.partition_retired(&stream.peers);
        let desired = stream.desired.as_ref();
        let (desired_retired, desired_remaining) =
            self.partition_retired(desired.map_or(&[][..], |to| &to.peers));
        let is_being_repaired = desired.is_some_and(|to| {
            desired_retired.is_empty() && removed.iter().all(|server| to.removed.contains(server))
        });
        let is_intact = desired.is_none() && removed.is_empty() && remaining.len() >= replicas;
        if is_intact || (is_being_repaired && !remaining.is_empty()) {
            return Vec::new();
        }
        let mut peers = if desired_remaining.is_empty() || remaining.is_empty() {
            remaining.clone()
        } else {
            desired_remaining
        };
        peers.truncate(replicas);
        let kept = peers.len();
        while peers.len() < replicas {
            let Some(spare) = self.spare_server(stream, &peers) else { break };
            peers.push(spare);
        }
        let has_nothing_to_do = desired.is_none() && removed.is_empty() && peers.len() == kept;
        if peers.is_empty() || has_nothing_to_do {
            return Vec::new();
        }
        let group = new_stream_group(rng, &stream.config);
        let to = Move { peers, created: now, origin: None, removed, group };
        if remaining.is_empty() {
            return recreate_empty(name, None, to);
        }
        vec![MetaCommand::Move { stream: Arc::clone(name), consumer: None, to }]
    }

    /// Returns a server that is up and could have a replica of a stream, besides these.
    fn spare_server(&self, stream: &Assignment, besides: &[ProcId]) -> Option<ProcId> {
        let spare = self
            .choose_more_servers(&stream.config, &[besides, &stream.peers].concat(), 1)
            .ok()?
            .pop()?;
        self.router.routes.is_online(spare).then_some(spare)
    }

    /// Returns the changes for the consumers of a stream that were on retired servers only. The others move
    /// with their stream.
    fn repair_consumers(
        &self,
        now: Time,
        rng: &mut Rng,
        name: &Arc<str>,
        stream: &Assignment,
    ) -> Vec<MetaCommand> {
        let (retired, remaining) = self.partition_retired(&stream.peers);
        if retired.is_empty() {
            return Vec::new();
        }
        let Some(home) = remaining.first() else { return Vec::new() };
        let mut commands = Vec::new();
        for (consumer, known) in &*stream.consumers {
            if known.peers.iter().all(|server| retired.contains(server)) {
                let group = new_consumer_group(rng, &known.config, stream, 1);
                let removed = known.peers.clone();
                let to = Move { peers: vec![*home], created: now, origin: None, removed, group };
                commands.extend(recreate_empty(name, Some(consumer), to));
            }
        }
        commands
    }
}

/// Returns the changes that let a stream or consumer whose servers are all removed start again, without its
/// state, on the first server that it moves to.
fn recreate_empty(stream: &Arc<str>, consumer: Option<&Arc<str>>, moved: Move) -> Vec<MetaCommand> {
    let (Some(&from), Some(&to)) = (moved.removed.first(), moved.peers.first()) else {
        return Vec::new();
    };
    let stream = Arc::clone(stream);
    let consumer = consumer.cloned();
    let mut commands = Vec::new();
    // `Replace` only applies if all servers but `from` count as removed; the move marks them so.
    if moved.removed.len() > 1 {
        let stream = Arc::clone(&stream);
        commands.push(MetaCommand::Move { stream, consumer: consumer.clone(), to: moved });
    }
    commands.push(MetaCommand::Replace { stream, consumer, from, to });
    commands
}
