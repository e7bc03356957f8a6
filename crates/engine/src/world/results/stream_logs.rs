//! What each stream has removed and refused, and the logs of its mirror or sources. The state of a stream
//! says only what it has.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::store::StoredId;
use crate::jetstream::stream::Stream;
use crate::kernel::{EventId, ProcId, Span, Time};
use crate::nats::api::StreamSource;
use crate::nats::protocol::ClientOp;
use crate::server::Frame;
use crate::world::{EventKind, World};

use super::messages::{Messages, RemovalCause, StreamKey};
use super::placements::Placements;
use super::request::MAX_CAUSES;
use super::{CopyLog, HistoryPoint};

/// The history of a stream, since it was last created.
#[derive(Debug, Clone, Default)]
pub struct StreamLog {
    /// The time of that creation.
    pub created: Time,
    /// The moment at which its first replica was created.
    pub(crate) since: HistoryPoint,
    /// The event that has deleted it.
    pub deletion: Option<EventId>,
    /// The number of messages that it has removed, by cause.
    pub removed: BTreeMap<RemovalCause, u64>,
    /// The last message that it has removed.
    pub last_removed: Option<StoredId>,
    /// The last publish that it has not stored because it knew its ID.
    pub last_duplicate: Option<KnownId>,
    /// True if it has stored a message with a TTL of its own.
    pub has_had_ttl: bool,
    /// The history of its mirror, or of each of its sources.
    pub(super) copies: Vec<CopyLog>,
}

/// A publish whose ID a stream knew.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownId {
    /// The sequence of the message that had the ID.
    pub seq: u64,
    /// The last sequence of the stream at that time.
    pub last_seq: u64,
    /// Its `duplicate_window` at that time.
    pub window: Span,
    /// The event of the decision.
    pub event: EventId,
}

/// The logs of all streams.
#[derive(Debug, Clone, Default)]
pub(super) struct StreamLogs {
    all: Arc<BTreeMap<StreamKey, Arc<StreamLog>>>,
    /// True if a stream has ever had a mirror or source.
    has_copies: bool,
}

impl StreamLog {
    /// Returns the history of its mirror, or of one of its sources.
    pub fn copy(&self, source: &StreamSource) -> Option<&CopyLog> {
        self.copies.iter().find(|it| it.source == *source)
    }

    /// Returns the histories of its mirror or sources that have this origin.
    pub(super) fn copies_of(&mut self, origin: &StreamKey) -> impl Iterator<Item = &mut CopyLog> {
        self.copies.iter_mut().filter(move |log| log.origin.as_ref() == Some(origin))
    }
}

impl StreamLogs {
    pub(super) fn get(&self, stream: &StreamKey) -> Option<&StreamLog> {
        self.all.get(stream).map(Arc::as_ref)
    }

    pub(super) fn get_mut(&mut self, stream: &StreamKey) -> Option<&mut StreamLog> {
        Arc::make_mut(&mut self.all).get_mut(stream).map(Arc::make_mut)
    }

    pub(super) const fn has_copies(&self) -> bool {
        self.has_copies
    }

    /// Returns the histories of all mirrors and sources, each with the stream that gets the copies.
    pub(super) fn copies(&self) -> impl Iterator<Item = (&StreamKey, &CopyLog)> {
        let existing = self.all.iter().filter(|(_, log)| log.deletion.is_none());
        existing.flat_map(|(key, log)| log.copies.iter().map(move |copy| (key, copy)))
    }

    /// Returns each stream that has a mirror or source, with the origin of that.
    pub(super) fn feeds(&self) -> impl Iterator<Item = (&StreamKey, &StreamKey)> {
        self.copies().filter_map(|(copy, log)| Some((copy, log.origin.as_ref()?)))
    }

    /// Returns the history of a mirror or source.
    pub(super) fn copy_mut(
        &mut self,
        world: &World,
        stream: &StreamKey,
        source: &StreamSource,
    ) -> Option<&mut CopyLog> {
        let log = self.get_mut(stream)?.copies.iter_mut().find(|it| it.source == *source)?;
        log.find_origin(world, stream);
        Some(log)
    }

    /// Reads a replica of a stream that was created, restored or updated.
    pub(super) fn read_config(
        &mut self,
        world: &World,
        messages: &Messages,
        placements: &Placements,
        key: &StreamKey,
        stream: &Stream,
    ) {
        let logs = Arc::make_mut(&mut self.all);
        if logs.get(key).is_none_or(|log| log.created < stream.created()) {
            let since = HistoryPoint::now(world);
            let log = StreamLog { created: stream.created(), since, ..StreamLog::default() };
            logs.insert(key.clone(), Arc::new(log));
            // Unlike a mirror, a source notices that its origin is another stream, and begins again.
            for copy in logs.values_mut().flat_map(|log| &mut Arc::make_mut(log).copies) {
                if !copy.is_mirror && copy.origin.as_ref() == Some(key) {
                    copy.start = None;
                }
            }
        }
        let config = stream.config();
        let sources = || config.mirror.iter().chain(&config.sources);
        self.has_copies |= sources().next().is_some();
        let Some(log) = self.get_mut(key).filter(|log| log.created == stream.created()) else {
            return;
        };
        log.copies.retain(|copy| sources().any(|source| *source == copy.source));
        for source in sources() {
            if log.copy(source).is_none() {
                let is_mirror = config.mirror.is_some();
                let mut copy = CopyLog::new(source.clone(), is_mirror, HistoryPoint::now(world));
                copy.find_origin(world, key);
                copy.read_losses(world, messages, placements);
                log.copies.push(copy);
            }
        }
    }
}

/// Returns the application whose request has led to an event, if its subject contains one of the `verbs`.
pub(super) fn requester(world: &World, event: EventId, verbs: &[&str]) -> Option<ProcId> {
    let mut causes = world.sim().trace().causes(event).take(MAX_CAUSES);
    let (app, message) = causes.find_map(|cause| match &cause.kind {
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
            Some((cause.place, message))
        }
        _ => None,
    })?;
    verbs.iter().any(|verb| message.subject.contains(verb)).then_some(app)
}
