//! The messages that servers have said they stored and removed. No client can tell a message that a limit has
//! removed from one that a fault has erased.

use std::collections::BTreeMap;

use windtunnel_engine::jetstream::store::StoredId;
use windtunnel_engine::kernel::{EventId, Loss};
use windtunnel_engine::nats::Subject;
use windtunnel_engine::server::{self, Removal};
use windtunnel_engine::world::{EventKind, JetStreamId, Note, World};

use super::assets::{Assets, StreamIndex};
use super::publishes::{MessageIndex, Publishes};

/// A message under a sequence of a stream.
pub(super) struct Entry {
    pub(super) message: MessageIndex,
    pub(super) stream: StreamIndex,
    pub(super) seq: u64,
    pub(super) subject: Subject,
    pub(super) stored: EventId,
    pub(super) removal: Option<(EventId, Reason)>,
}

/// The reason for a removal on purpose.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reason {
    /// An interest stream had no consumer for the message.
    Unwanted,
    Removed(Removal),
    StreamDeleted,
}

#[derive(Default)]
pub(super) struct Journal {
    /// Oldest first. The first replica to store or remove a message stands for all.
    pub(super) entries: Vec<Entry>,
    pub(super) crashes: Vec<(EventId, JetStreamId, Loss)>,
    by_id: BTreeMap<(StreamIndex, StoredId), usize>,
}

impl Journal {
    pub(super) fn new(world: &World, assets: &Assets, publishes: &Publishes) -> Self {
        let mut journal = Self::default();
        // A server that was away has the earlier stream of a name until it creates the later one.
        let mut hosted = BTreeMap::new();
        for event in world.sim().trace().iter() {
            let jetstream = || world.jetstream_of(event.place);
            if let EventKind::Crashed { loss } = event.kind
                && world.server(event.place).is_some()
            {
                journal.crashes.push((event.id, jetstream(), loss));
            }
            let EventKind::Note(Note::Server(note)) = &event.kind else { continue };
            let Some(name) = note.stream() else { continue };
            let Some(latest) = assets.stream_at(jetstream(), name, event.id) else { continue };
            let stream = *hosted.entry((event.place, name)).or_insert(latest);
            match note {
                server::Note::StreamCreated { .. } => {
                    _ = hosted.insert((event.place, name), latest)
                }
                server::Note::Stored { seq, publication, .. }
                | server::Note::Unwanted { seq, publication, .. } => {
                    let id = StoredId { seq: *seq, at: publication.at };
                    journal.by_id.entry((stream, id)).or_insert_with(|| {
                        journal.entries.push(Entry {
                            message: publishes.identify(&publication.message),
                            stream,
                            seq: *seq,
                            subject: Subject::clone(&publication.message.subject),
                            stored: event.id,
                            removal: None,
                        });
                        journal.entries.len() - 1
                    });
                    if !publication.wanted {
                        journal.remove(stream, id, event.id, Reason::Unwanted);
                    }
                }
                server::Note::Removed { messages, reason, .. } => {
                    for message in messages.iter() {
                        journal.remove(stream, message.id, event.id, Reason::Removed(*reason));
                    }
                }
                server::Note::StreamDeleted { messages, .. } => {
                    for id in messages.iter() {
                        journal.remove(stream, *id, event.id, Reason::StreamDeleted);
                    }
                }
                _ => {}
            }
        }
        journal
    }

    fn remove(&mut self, stream: StreamIndex, id: StoredId, event: EventId, reason: Reason) {
        if let Some(index) = self.by_id.get(&(stream, id)) {
            self.entries[*index].removal.get_or_insert((event, reason));
        }
    }
}
