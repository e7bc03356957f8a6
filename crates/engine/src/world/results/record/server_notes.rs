//! Reads the decisions of servers into the record: what they have stored, removed, copied and delivered.

use std::num::NonZeroU64;
use std::sync::Arc;

use crate::jetstream::store::StoredId;
use crate::jetstream::stream::{Publication, Replacement, Stream};
use crate::kernel::Span;
use crate::nats::api::{Limit, Retention, StreamSource};
use crate::server::{Note, Removal, RemovedMessage, SourcingNote};
use crate::world::bucket::BucketKind;
use crate::world::results::messages::{RemovalCause, Removed};
use crate::world::results::stream_logs::{KnownId, Schedule, requester};
use crate::world::results::{
    ConsumerLog, HistoryPoint, Placement, StreamKey, StreamLog, TrackedMessage,
};
use crate::world::{Event, World};

use super::Record;

/// Parts of the subjects of the requests that remove messages.
const REMOVING_REQUESTS: [&str; 3] = [".STREAM.MSG.DELETE.", ".STREAM.PURGE.", ".STREAM.DELETE."];

/// Returns the replica of a stream on the server of an event.
fn replica<'a>(world: &'a World, event: &Event, stream: &StreamKey) -> Option<&'a Stream> {
    let hosted = world.server(event.place)?.stream(&stream.name)?;
    Some(&hosted.stream).filter(|it| it.created() == stream.created)
}

fn is_work_queue(world: &World, event: &Event, stream: &StreamKey) -> bool {
    replica(world, event, stream).is_some_and(|it| it.config().retention == Retention::WorkQueue)
}

fn removal_cause(message: &RemovedMessage, reason: Removal, is_work_queue: bool) -> RemovalCause {
    match (message.limit, message.replacement, reason) {
        // With a history of 1, the limit removes the old value before the purge does.
        (
            Some(Limit::MessagesPerSubject(_)),
            Some(by @ (Replacement::PurgeMarker | Replacement::Schedule)),
            _,
        )
        | (None, Some(by), _) => RemovalCause::Replaced(by),
        (Some(limit), ..) => RemovalCause::Limit(limit),
        (.., Removal::Deleted) => RemovalCause::Deleted,
        (.., Removal::Purged) => RemovalCause::Purged,
        (.., Removal::Consumed) if is_work_queue => RemovalCause::Dequeued,
        (.., Removal::Consumed) => RemovalCause::Unneeded,
        (.., Removal::Rollup | Removal::Limit | Removal::Age) => {
            RemovalCause::Replaced(Replacement::Rollup)
        }
    }
}

impl Record {
    pub(super) fn read_note(&mut self, world: &World, event: &Event, note: &Note) {
        if note.stream().is_none() {
            match note {
                // A fault that rigs an election is over once the election has happened.
                Note::Elected { .. } => self.faults_changed |= self.faults.is_any_active(),
                Note::SnapshotInstalled { .. } => {}
                _ => return,
            }
            self.changed_at = Some(world.now());
            return;
        }
        self.changed_at = Some(world.now());
        let Some(stream) = self.replica_keys.stream(world, event.place, note) else { return };
        match note {
            Note::StreamCreated { .. }
            | Note::StreamRestored { .. }
            | Note::StreamUpdated { .. } => {
                self.read_config(world, event, &stream);
            }
            Note::Stored { seq, publication, .. } | Note::Unwanted { seq, publication, .. } => {
                self.read_stored(world, event, &stream, *seq, publication);
            }
            Note::Removed { messages, reason, .. } => {
                let is_work_queue = is_work_queue(world, event, &stream);
                // The server reports only `Consumed`, so a consumer's deletion is found among the causes.
                let is_abandoned = *reason == Removal::Consumed
                    && !is_work_queue
                    && requester(world, event.id, &[".CONSUMER.DELETE."]).is_some();
                for message in messages.iter() {
                    let cause = match removal_cause(message, *reason, is_work_queue) {
                        RemovalCause::Unneeded if is_abandoned => RemovalCause::Abandoned,
                        RemovalCause::Unneeded
                            if self
                                .excluding_consumer(world, event.id, &stream, message.id)
                                .is_some() =>
                        {
                            RemovalCause::Excluded
                        }
                        cause => cause,
                    };
                    self.read_removal(world, event, &stream, message.id, cause);
                }
            }
            Note::StreamDeleted { messages, .. } => {
                self.consumer_logs.read_stream_deletion(world, event, &stream);
                self.publishes.subjects.remove(&stream);
                self.misses.check_lacking(&self.stream_logs, |it| stream.is_at(it));
                for id in messages.iter() {
                    self.read_removal(world, event, &stream, *id, RemovalCause::StreamDeleted);
                }
                self.leader_gaps.end_deleted(&self.publishes.subjects, world.now());
                if let Some(log) = self.stream_logs.get_mut(&stream) {
                    log.deletion.get_or_insert(event.id);
                }
            }
            Note::MessagesDropped { seq, .. } => self.placements.read_dropped(&stream, *seq),
            Note::Duplicate { seq, .. } => {
                let Some(replica) = replica(world, event, &stream) else { return };
                if let Some(log) = self.stream_logs.get_mut(&stream) {
                    log.last_duplicate = Some(KnownId {
                        seq: *seq,
                        last_seq: replica.store().last_seq(),
                        window: replica.config().duplicate_window().unwrap_or(Span::ZERO),
                        event: event.id,
                    });
                }
            }
            Note::Consumer { consumer, what, .. } => {
                let key = self.replica_keys.consumer(world, event.place, stream, consumer, what);
                let Some(key) = key else { return };
                self.consumer_logs.read(world, event, &key, what);
                self.read_give_up(world, &key, what);
                self.read_late_delivery(&key, what);
            }
            Note::Sourcing { source, what, .. } => {
                self.read_sourcing(world, event, &stream, source, what)
            }
            _ => {}
        }
    }

    /// Reads a note about the mirror or a source of the stream `copy`.
    fn read_sourcing(
        &mut self,
        world: &World,
        event: &Event,
        copy: &StreamKey,
        source: &StreamSource,
        what: &SourcingNote,
    ) {
        let Some(log) = self.stream_logs.copy_mut(world, copy, source) else { return };
        match what {
            SourcingNote::Asked => {
                let hosted = world.server(event.place).and_then(|it| it.stream(&copy.name));
                let mut all = hosted.iter().flat_map(|hosted| hosted.sourcings.iter());
                if let Some(own) = all.find(|it| it.sourcing.source() == source) {
                    log.consumer = Some(own.sourcing.consumer_prefix().into());
                }
            }
            SourcingNote::Following { after, .. } => {
                log.read_start(after.saturating_add(1), HistoryPoint::now(world));
            }
            SourcingNote::Accepted { .. } => log.rejected = None,
            SourcingNote::NotAccepted { seq, error } => {
                log.read_rejection(&self.placements, *seq, error)
            }
            SourcingNote::Duplicate { seq } => {
                log.read_duplicate(&self.messages, &self.placements, *seq)
            }
            _ => {}
        }
        if let Some(origin) = &log.origin {
            self.misses.check_position(copy, origin);
        }
    }

    fn read_config(&mut self, world: &World, event: &Event, stream: &StreamKey) {
        let Some(replica) = replica(world, event, stream) else { return };
        let Self { messages, placements, stream_logs, failovers, publishes, .. } = self;
        failovers.read_config(world, messages, placements, stream_logs, stream.clone(), replica);
        stream_logs.read_config(world, messages, placements, stream, replica);
        // A server that replays its log creates deleted streams once more.
        if stream_logs.get(stream).is_some_and(StreamLog::is_current) {
            // The replica gets an update later than the assignment.
            let assigned =
                world.server(event.place).and_then(|it| it.assignments().get(&stream.name));
            let assigned = assigned.filter(|it| it.created == stream.created);
            publishes.subjects.set(stream, assigned.map_or(replica.config(), |it| &it.config));
            self.leader_gaps.end_deleted(&publishes.subjects, world.now());
        }
        self.misses.check_lacking(stream_logs, |it| stream.is_at(it));
    }

    /// Records that a replica has removed a message, if it is the first to do so.
    fn read_removal(
        &mut self,
        world: &World,
        event: &Event,
        stream: &StreamKey,
        id: StoredId,
        cause: RemovalCause,
    ) {
        // The last replica's removal matters too: until then, it could supply a copy.
        if self.stream_logs.has_copies() {
            self.misses.check_in_origin(&self.stream_logs, stream, id.seq);
        }
        // To purge or delete a queue that has never had a worker is no harm.
        let was_to_be_done = matches!(cause, RemovalCause::Dequeued | RemovalCause::Limit(_))
            || self.consumer_logs.for_stream(stream).next().is_some();
        let was_task = was_to_be_done && is_work_queue(world, event, stream);
        let mut waiting = self.waiting_for(world, stream, id);
        if cause == RemovalCause::Excluded {
            let edited = self.excluding_consumer(world, event.id, stream, id);
            waiting.extend(edited.filter(|log| log.deliveries(id).is_none()));
        }
        let is_outrun = |log: &ConsumerLog| self.is_outrun(world, stream, id, log);
        // Captions name the first.
        waiting.sort_by_key(|log| !is_outrun(log));
        let is_unread = match cause {
            RemovalCause::Limit(_) if waiting.first().is_some_and(|log| is_outrun(log)) => true,
            // Buckets and object stores remove old values on purpose, and so does a rollup.
            _ if BucketKind::from_stream_name(&stream.name).is_some() => false,
            RemovalCause::Limit(_) | RemovalCause::Purged | RemovalCause::Deleted => {
                waiting.iter().any(|log| log.config.is_durable())
            }
            RemovalCause::Unwanted => true,
            RemovalCause::Abandoned | RemovalCause::Excluded => !self.may_be_read(stream, id),
            // A consumer without acks is done with a message as it delivers it.
            RemovalCause::Unneeded => waiting.is_empty() && !self.may_be_read(stream, id),
            RemovalCause::Dequeued | RemovalCause::Replaced(_) | RemovalCause::StreamDeleted => {
                false
            }
        };
        let missed_by = waiting.iter().map(|log| log.key.clone()).collect();
        let removal = || {
            let is_requested = matches!(
                cause,
                RemovalCause::Deleted | RemovalCause::Purged | RemovalCause::StreamDeleted
            );
            let by =
                if is_requested { requester(world, event.id, &REMOVING_REQUESTS) } else { None };
            Removed {
                cause,
                by,
                event: event.id,
                moment: HistoryPoint::now(world),
                missed_by,
                is_unread,
                was_task,
            }
        };
        if self.placements.remove(&mut self.messages, stream, id, removal)
            && let Some(log) = self.stream_logs.get_mut(stream)
        {
            *log.removed.entry(cause).or_default() += 1;
            log.last_removed = Some(id);
        }
    }

    /// Records that a replica has stored a message, if it is the first to do so.
    fn read_stored(
        &mut self,
        world: &World,
        event: &Event,
        stream: &StreamKey,
        seq: u64,
        publication: &Publication,
    ) {
        let id = StoredId { seq, at: publication.at };
        let moment = HistoryPoint::now(world);
        if self.placements.get(stream, id).is_some() {
            return;
        }
        let replica = replica(world, event, stream);
        let Self { messages, placements, stream_logs, misses, .. } = self;
        let original = replica.and_then(|replica| {
            placements.original_of(world, messages, stream, replica.config(), seq, publication)
        });
        let message = original
            .as_ref()
            .map(|original| original.message)
            .or_else(|| self.publishes.record_stored(stream, &publication.message))
            .unwrap_or_else(|| {
                messages.add(TrackedMessage::new(None, &publication.message, moment))
            });
        if let Some(original) = &original {
            misses.check(stream, &original.origin, original.seq);
            if original.seq != seq
                && let Some(mirror) = replica.and_then(|it| it.config().mirror.as_ref())
                && let Some(log) = stream_logs.copy_mut(world, stream, mirror)
            {
                log.shifted.insert(id, original.seq);
            }
        }
        if replica.is_some_and(|it| it.config().allow_msg_ttl)
            && publication.message.header("Nats-TTL").is_some()
            && let Some(log) = stream_logs.get_mut(stream)
        {
            log.has_had_ttl = true;
        }
        if replica.is_some_and(|it| it.config().allow_msg_schedules)
            && publication.message.header("Nats-Schedule").is_some()
            && let Some(target) = publication.message.header("Nats-Schedule-Target")
            && let Some(log) = stream_logs.get_mut(stream)
        {
            log.add_schedule(Schedule { id, target: target.into() });
        }
        let subject = Arc::clone(&publication.message.subject);
        if publication.wanted {
            self.failovers.record_stored(world, messages, stream, message, &subject);
        }
        let placement = Placement {
            stream: stream.clone(),
            cluster: world.past().cluster_of(event.place),
            id,
            subject,
            moment,
            origin_seq: original.as_ref().and_then(|it| NonZeroU64::new(it.seq)),
            duplicate_window: replica
                .and_then(|it| it.config().duplicate_window())
                .unwrap_or(Span::ZERO),
            removal: None,
        };
        if original.is_none() {
            self.lost_updates.record_stored(messages, message, &placement, &publication.message);
        }
        let is_reused = placements.add(messages, message, placement);
        self.losses.read_progress(message);
        if is_reused || messages.get(message).is_some_and(|it| !it.missed.is_empty()) {
            misses.check_in_origin(stream_logs, stream, seq);
        }
        if !publication.wanted {
            self.read_removal(world, event, stream, id, RemovalCause::Unwanted);
        }
    }
}
