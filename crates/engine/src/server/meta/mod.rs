//! The list of a cluster's streams and consumers, which the meta group replicates, and their placement.

mod home;
mod moves;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::backup::Backup;
use crate::kernel::{ProcId, Time};
use crate::nats::Subject;
use crate::nats::api::{ConsumerConfig, Refusal, StreamConfig};
use crate::nats::subject::{Patterns, overlaps};

pub(super) use home::{home_of_consumer, replicas_of};
pub use moves::{Desired, Move, MoveStep};

/// A stream and the servers it lives on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Assignment {
    /// With the server's defaults filled in.
    pub config: Arc<StreamConfig>,
    /// The time it was created.
    pub created: Time,
    /// Its servers.
    pub peers: Vec<ProcId>,
    /// Its Raft group, if it has more than one server.
    pub group: Option<Arc<str>>,
    /// The servers it moves to, until the move is done.
    pub desired: Option<Desired>,
    /// Its consumers, by name.
    pub consumers: Arc<BTreeMap<Arc<str>, ConsumerAssignment>>,
}

impl Assignment {
    /// Returns its consumers without those that serve mirrors and sources, which the API does not show.
    pub(crate) fn listed_consumers(&self) -> impl Iterator<Item = &Arc<str>> {
        self.consumers.iter().filter(|(_, consumer)| !consumer.config.direct).map(|(name, _)| name)
    }
}

/// A consumer and the servers it lives on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsumerAssignment {
    /// With the server's defaults filled in.
    pub config: Arc<ConsumerConfig>,
    /// The time it was created.
    pub created: Time,
    /// Its servers: all or some of its stream's.
    pub peers: Vec<ProcId>,
    /// Its Raft group, if it has more than one server.
    pub group: Option<Arc<str>>,
    /// The servers it moves to, until the move is done.
    pub desired: Option<Desired>,
}

/// The recipient of the answer to an API request: the server that the client is connected to, and the
/// subject under which that server knows the request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Requester {
    /// The server that received the request.
    pub server: ProcId,
    /// The subject of the answer, in the system account.
    pub reply: Subject,
}

/// A change to the list of streams and consumers.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variants explain their fields")]
pub enum MetaCommand {
    /// A new stream.
    Create {
        /// The stream and its servers.
        assignment: Assignment,
        /// Its preferred first leader.
        preferred: ProcId,
        /// The recipient of the answer.
        requester: Requester,
    },
    /// A stream restored from a backup, with its consumers.
    Restore {
        /// The stream and its servers.
        assignment: Assignment,
        /// Its preferred first leader.
        preferred: ProcId,
        /// Its initial messages and the state of its consumers.
        content: Arc<Backup>,
        /// The recipient of the answer.
        requester: Requester,
    },
    /// A new configuration of a stream.
    Update {
        /// The configuration, with the name of the stream.
        config: Arc<StreamConfig>,
        /// The servers it moves to, if that changes.
        moved: Option<Move>,
        /// The recipient of the answer.
        requester: Requester,
    },
    /// The deletion of a stream.
    Delete {
        /// Its name.
        stream: Arc<str>,
        /// The recipient of the answer.
        requester: Requester,
    },
    /// The move of a stream or consumer to other servers.
    Move {
        stream: Arc<str>,
        /// The consumer, if it is one.
        consumer: Option<Arc<str>>,
        /// The servers it moves to.
        to: Move,
    },
    /// The next step of a move.
    Step {
        stream: Arc<str>,
        /// The consumer, if it is one.
        consumer: Option<Arc<str>>,
        /// The number of the move; no effect if another one has begun.
        number: u64,
        step: MoveStep,
    },
    /// Another server for a stream or consumer that loses its only one, and starts again without its state.
    Replace {
        /// The stream. Its consumers go with it.
        stream: Arc<str>,
        /// The consumer, if it is one.
        consumer: Option<Arc<str>>,
        /// The server it lives on.
        from: ProcId,
        /// The new server.
        to: ProcId,
    },
    /// A new consumer.
    CreateConsumer {
        stream: Arc<str>,
        /// Its name.
        consumer: Arc<str>,
        /// The consumer and its servers.
        assignment: ConsumerAssignment,
        /// Its preferred first leader.
        preferred: ProcId,
        /// The recipient of the answer.
        requester: Requester,
    },
    /// A new configuration of a consumer.
    UpdateConsumer {
        stream: Arc<str>,
        /// Its name.
        consumer: Arc<str>,
        config: Arc<ConsumerConfig>,
        /// The servers it moves to, if that changes.
        moved: Option<Move>,
        /// True if the request was only to pause or resume the consumer.
        pause: bool,
        /// The recipient of the answer.
        requester: Requester,
    },
    /// The deletion of a consumer.
    DeleteConsumer {
        stream: Arc<str>,
        /// Its name.
        consumer: Arc<str>,
        /// The recipient of the answer; `None` if the consumer was inactive for too long.
        requester: Option<Requester>,
    },
}

/// The streams of a cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MetaState {
    pub(super) streams: Arc<BTreeMap<Arc<str>, Assignment>>,
    /// The number of moves that have begun.
    pub(super) moves: u64,
}

impl MetaState {
    /// Returns all streams, by name.
    pub fn streams(&self) -> impl Iterator<Item = (&Arc<str>, &Assignment)> {
        self.streams.iter()
    }

    /// Returns a stream.
    pub fn get(&self, stream: &str) -> Option<&Assignment> {
        self.streams.get(stream)
    }

    /// Returns the streams whose subjects overlap the filter; all for an empty filter.
    pub(super) fn names_matching(&self, filter: &str) -> Vec<Arc<str>> {
        let matches = |assignment: &Assignment| {
            filter.is_empty() || assignment.config.subjects.iter().any(|s| overlaps(s, filter))
        };
        let found = self.streams().filter(|(_, assignment)| matches(assignment));
        found.map(|(name, _)| Arc::clone(name)).collect()
    }

    /// Checks that no other stream stores some of these subjects already.
    pub(crate) fn check_subjects(&self, config: &StreamConfig) -> Result<(), Refusal> {
        let patterns = Patterns::new(&config.subjects);
        for (name, other) in self.streams.iter().filter(|(name, _)| ***name != *config.name) {
            for other_subject in &other.config.subjects {
                if let Some((_, subject)) = patterns.overlapping(other_subject).next() {
                    return Err(Refusal::SubjectOverlap {
                        subject: subject.to_owned(),
                        other: Arc::clone(name),
                        other_subject: other_subject.clone(),
                    });
                }
            }
        }
        Ok(())
    }

    /// Applies a change. Returns false if it has no effect, for example because its stream or consumer does
    /// not exist, or the name of a new one is taken.
    pub(super) fn apply(&mut self, command: &MetaCommand) -> bool {
        match command {
            MetaCommand::Create { assignment, .. } | MetaCommand::Restore { assignment, .. } => {
                let name = assignment.config.name.as_str();
                let is_new = !self.streams.contains_key(name);
                if is_new {
                    Arc::make_mut(&mut self.streams).insert(name.into(), assignment.clone());
                }
                is_new
            }
            MetaCommand::Update { config, moved, .. } => {
                let name = config.name.as_str();
                let Some(known) = Arc::make_mut(&mut self.streams).get_mut(name) else {
                    return false;
                };
                known.config = Arc::clone(config);
                if let Some(to) = moved {
                    self.begin_move(name, None, to);
                    self.fit_replicas_of_consumers(name);
                }
                true
            }
            MetaCommand::Delete { stream, .. } => {
                Arc::make_mut(&mut self.streams).remove(stream).is_some()
            }
            MetaCommand::Move { stream, consumer, to } => {
                self.begin_move(stream, consumer.as_ref(), to)
            }
            MetaCommand::Step { stream, consumer, number, step } => {
                self.apply_move_step(stream, consumer.as_ref(), *number, step)
            }
            MetaCommand::Replace { stream, consumer, from, to } => {
                self.replace_only_server(stream, consumer.as_ref(), *from, *to)
            }
            MetaCommand::CreateConsumer { stream, consumer, assignment, .. } => {
                let Some(known) = self.streams.get(stream) else { return false };
                let mut assignment = assignment.clone();
                // The stream may have left some of its servers meanwhile.
                if assignment.peers.iter().any(|peer| !known.peers.contains(peer)) {
                    let config = &assignment.config;
                    let home = &assignment.peers;
                    assignment.peers = home_of_consumer(config, known, home, &known.peers);
                    if assignment.peers.len() <= 1 {
                        assignment.group = None;
                    }
                }
                let Some(consumers) = self.consumers_mut(stream) else { return false };
                let is_new = !consumers.contains_key(consumer);
                if is_new {
                    consumers.insert(Arc::clone(consumer), assignment);
                }
                is_new
            }
            MetaCommand::UpdateConsumer { stream, consumer, config, moved, .. } => {
                let consumers = self.consumers_mut(stream);
                let Some(known) = consumers.and_then(|all| all.get_mut(consumer)) else {
                    return false;
                };
                known.config = Arc::clone(config);
                if let Some(to) = moved {
                    self.begin_move(stream, Some(consumer), to);
                }
                true
            }
            MetaCommand::DeleteConsumer { stream, consumer, .. } => {
                self.consumers_mut(stream).and_then(|all| all.remove(consumer)).is_some()
            }
        }
    }

    /// Removes a stream that a server without a cluster has lost.
    pub(super) fn forget(&mut self, stream: &str) {
        Arc::make_mut(&mut self.streams).remove(stream);
    }

    /// Returns a consumer.
    pub fn consumer(&self, stream: &str, consumer: &str) -> Option<&ConsumerAssignment> {
        self.streams.get(stream)?.consumers.get(consumer)
    }

    /// Returns the consumers of a stream, for modification.
    pub(super) fn consumers_mut(
        &mut self,
        stream: &str,
    ) -> Option<&mut BTreeMap<Arc<str>, ConsumerAssignment>> {
        let assignment = Arc::make_mut(&mut self.streams).get_mut(stream)?;
        Some(Arc::make_mut(&mut assignment.consumers))
    }

    /// Chooses the servers for a new stream among the given ones: those with the fewest streams, lowest ids
    /// first.
    pub(super) fn place(&self, replicas: usize, servers: &[ProcId]) -> Option<Vec<ProcId>> {
        let load = |server: &ProcId| {
            self.streams.values().filter(|assignment| assignment.peers.contains(server)).count()
        };
        let mut servers = servers.to_vec();
        servers.sort_by_key(|server| (load(server), *server));
        servers.truncate(replicas);
        servers.sort();
        (servers.len() == replicas).then_some(servers)
    }
}
