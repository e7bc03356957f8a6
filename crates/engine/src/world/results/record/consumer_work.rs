//! Reads into the record what a consumer's messages come to: a worker finishes one, the consumer gives one
//! up, or the stream removes one that the consumer was still to get.

use std::sync::Arc;

use crate::client::{self, Answer};
use crate::jetstream::store::StoredId;
use crate::kernel::{ProcId, Time};
use crate::server::ConsumerNote;
use crate::world::World;
use crate::world::bucket::BucketKind;
use crate::world::results::messages::ConsumerKey;
use crate::world::results::work::{AckState, Finish, GiveUp};
use crate::world::results::{ConsumerLog, FinishedTask, HistoryPoint, RemovalCause, StreamKey};

use super::Record;

impl Record {
    /// Reads a note of a client, in case it is a built-in worker at the end of its work on a message.
    pub(super) fn read_finish(&mut self, world: &World, worker: ProcId, note: &client::Note) {
        let (task, ack) = match note {
            client::Note::WorkEnded { task, answer: Answer::Ack } => {
                (task, AckState::Unsent(worker))
            }
            client::Note::WorkerCrashes { tasks } if let Some(task) = tasks.first() => {
                (task, AckState::Crashed)
            }
            _ => return,
        };
        let id = StoredId { seq: task.seq, at: task.stored };
        let found = self.placements.delivered(&task.stream, id, world.jetstream_of(worker));
        let Some((stream, message)) = found else { return };
        let has_crashed = ack == AckState::Crashed;
        self.finished_tasks.add(worker, FinishedTask { stream: stream.clone(), id, has_crashed });
        let consumer = ConsumerKey { stream: stream.clone(), name: Arc::clone(&task.consumer) };
        let membership = self.lineages.membership(&consumer);
        let moment = HistoryPoint::now(world);
        self.messages.update(message, |message| {
            message.finishes.reserve_exact(1);
            message.finishes.push(Finish { consumer, seq: id.seq, membership, ack, moment });
        });
    }

    /// Reads a note about a consumer, in case it gives a message up. The server does so only when the next
    /// delivery is due, but it is certain at the end of the last ack wait.
    pub(super) fn read_give_up(&mut self, world: &World, key: &ConsumerKey, note: &ConsumerNote) {
        let (ConsumerNote::GaveUp { seq, .. } | ConsumerNote::AckWaitOver { seq }) = *note else {
            return;
        };
        let Some(log) = self.consumer_logs.get(key) else { return };
        let Some((id, message)) = self.placements.latest(&key.stream, seq, Time::MAX) else {
            return;
        };
        let max_deliver = u64::try_from(log.config.max_deliver).ok().filter(|max| *max > 0);
        let was_last = log.deliveries(id).zip(max_deliver).is_some_and(|(it, max)| it.count >= max);
        if !was_last && !matches!(note, ConsumerNote::GaveUp { .. }) {
            return;
        }
        self.messages.update(message, |message| {
            if message.give_ups.iter().all(|it| it.consumer != *key) {
                let moment = HistoryPoint::now(world);
                message.give_ups.push(GiveUp { consumer: key.clone(), seq, moment });
            }
        });
    }

    /// Returns whether a removal takes a message that a durable consumer was still to get. Buckets and
    /// object stores remove old values on purpose, and so does a rollup.
    pub(super) fn is_unread(
        &self,
        world: &World,
        stream: &StreamKey,
        id: StoredId,
        cause: RemovalCause,
    ) -> bool {
        let can_harm =
            matches!(cause, RemovalCause::Limit(_) | RemovalCause::Purged | RemovalCause::Deleted);
        if !can_harm || BucketKind::from_stream_name(&stream.name).is_some() {
            return false;
        }
        let message = self.placements.get(stream, id).and_then(|it| self.messages.get(it));
        let Some(placement) = message.and_then(|it| it.placement(stream, id)) else { return false };
        let wants_it = |log: &ConsumerLog| {
            let view = world.consumer(stream.jetstream.first_cluster(), &stream.name, &log.name);
            view.as_ref().and_then(|it| it.best()).is_some_and(|best| {
                let consumer = best.consumer;
                // A purge has moved the consumer on by now, so its position counts only after new filters.
                let was_filtered_out = log.has_changed_filters && consumer.has_passed(id.seq);
                consumer.matches(&placement.subject)
                    && id.seq >= consumer.start()
                    && !consumer.is_unlisted(id.seq)
                    && !was_filtered_out
            })
        };
        // Only the first replica's removal counts.
        placement.removal.is_none()
            && self.consumer_logs.for_stream(stream).any(|log| {
                log.config.is_durable()
                    && id.seq >= log.detailed_from
                    && log.deliveries(id).is_none()
                    && wants_it(log)
            })
    }
}
