//! Finds the stream or consumer that a note of a server is about. A note has only names, and is read at the
//! end of its step, when the server may have removed the replica or replaced it.

use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::kernel::{ProcId, Time};
use crate::server::{ConsumerNote, Note};
use crate::world::World;
use crate::world::results::{ConsumerKey, StreamKey};

/// A server, the name of a stream on it, and the name of a consumer unless the stream itself is meant.
type Slot = (ProcId, Arc<str>, Option<Arc<str>>);

/// What a note says about a replica.
#[derive(Debug, Clone, Copy)]
enum Change {
    Created,
    Removed,
    /// The note is about the removal of a consumer, whose stream may be removed in the same step.
    ConsumerRemoved,
    Other,
}

/// The creation times of the replicas that servers have created and not removed.
#[derive(Debug, Clone, Default)]
pub(super) struct ReplicaKeys(CowMap<Slot, Time>);

impl ReplicaKeys {
    /// Returns the stream of a note; `None` if the server has created and removed its replica in one step.
    pub(super) fn stream(
        &mut self,
        world: &World,
        server: ProcId,
        note: &Note,
    ) -> Option<StreamKey> {
        let name = note.stream()?;
        let change = match note {
            Note::StreamCreated { .. } | Note::StreamRestored { .. } => Change::Created,
            Note::StreamDeleted { .. } => Change::Removed,
            Note::Consumer { what: ConsumerNote::Deleted, .. } => Change::ConsumerRemoved,
            _ => Change::Other,
        };
        let present = world.server(server)?.stream(name).map(|hosted| hosted.stream.created());
        let created = self.created((server, Arc::clone(name), None), present, change)?;
        Some(StreamKey { jetstream: world.jetstream_of(server), name: Arc::clone(name), created })
    }

    /// Returns the consumer of a note; `None` if the server has created and removed its replica in one step.
    pub(super) fn consumer(
        &mut self,
        world: &World,
        server: ProcId,
        stream: StreamKey,
        name: &Arc<str>,
        note: &ConsumerNote,
    ) -> Option<ConsumerKey> {
        let change = match note {
            ConsumerNote::Created => Change::Created,
            ConsumerNote::Deleted => Change::Removed,
            _ => Change::Other,
        };
        let hosted =
            world.server(server)?.stream(&stream.name).and_then(|it| it.consumers.get(name));
        let slot = (server, Arc::clone(&stream.name), Some(Arc::clone(name)));
        let created = self.created(slot, hosted.map(|it| it.consumer.created()), change)?;
        Some(ConsumerKey { stream, name: Arc::clone(name), created })
    }

    /// Returns the creation time of a note's replica. `present` is that of the replica at the end of the step.
    fn created(&mut self, slot: Slot, present: Option<Time>, change: Change) -> Option<Time> {
        match (change, present) {
            (Change::Created, Some(created)) => {
                self.0.insert(slot, created);
                present
            }
            (Change::Created, None) => {
                self.0.remove(&slot);
                None
            }
            // A server that replays its log has removed an earlier replica than the one that it has now.
            (Change::Removed, _) => {
                self.0.remove(&slot).filter(|created| Some(*created) != present)
            }
            (Change::ConsumerRemoved, _) => self.0.get(&slot).copied().or(present),
            (Change::Other, _) => present.or_else(|| self.0.get(&slot).copied()),
        }
    }
}
