//! Reads into the record what a consumer's messages come to: a worker finishes one, the consumer gives one
//! up, or the stream removes one that the consumer was still to get.

use std::sync::Arc;

use crate::client::{self, Answer};
use crate::jetstream::consumer::DeliveryKind;
use crate::jetstream::store::StoredId;
use crate::kernel::{EventId, ProcId, Span, Time};
use crate::server::{self, ConsumerNote};
use crate::world::results::request::MAX_CAUSES;
use crate::world::results::work::{AckState, Finish, GiveUp};
use crate::world::results::{ConsumerKey, ConsumerLog, FinishedTask, HistoryPoint, StreamKey};
use crate::world::{EventKind, Note, World};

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
        let consumer = self.consumer_logs.deliverer(stream, &task.consumer, id);
        self.finished_tasks
            .add(worker, FinishedTask { consumer: consumer.clone(), id, has_crashed });
        let membership = self.lineages.membership(&consumer);
        let moment = HistoryPoint::now(world);
        self.messages.update(message, |message| {
            message.finishes.reserve_exact(1);
            message.finishes.push(Finish {
                consumer,
                seq: id.seq,
                is_redelivery: task.deliveries > 1,
                membership,
                ack,
                moment,
                replayed_by: None,
            });
        });
    }

    /// Reads a note about a consumer, in case it gives a message up. The server does so only when the next
    /// delivery is due, but it is certain at the end of the last ack wait, or at a NAK of the last delivery.
    pub(super) fn read_give_up(&mut self, world: &World, key: &ConsumerKey, note: &ConsumerNote) {
        let seq = match *note {
            ConsumerNote::GaveUp { seq, .. } | ConsumerNote::AckWaitOver { seq } => seq,
            ConsumerNote::Nak { seq, delay, .. } if delay == Span::ZERO => seq,
            _ => return,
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

    /// Reads a note about a consumer, in case it delivers a message that another replica has already removed.
    pub(super) fn read_late_delivery(&mut self, key: &ConsumerKey, note: &ConsumerNote) {
        let ConsumerNote::Delivered(delivery) = note else { return };
        let id = StoredId { seq: delivery.seq, at: delivery.stored };
        let Some(message) = self.placements.get(&key.stream, id) else { return };
        let placement = self.messages.get(message).and_then(|it| it.placement(&key.stream, id));
        let removal = placement.and_then(|it| it.removal.as_deref());
        let Some(mut removal) = removal.filter(|it| it.missed_by.contains(key)).cloned() else {
            return;
        };
        removal.missed_by = removal.missed_by.iter().filter(|it| *it != key).cloned().collect();
        removal.is_unread &= !removal.missed_by.is_empty();
        self.messages.update(message, |message| {
            let mut placements = message.placements.iter_mut();
            if let Some(it) = placements.find(|it| it.id == id && it.stream == key.stream) {
                it.removal = Some(Arc::new(removal));
            }
        });
    }

    /// Returns whether a message that is removed now was stored in the same instant, while an application was
    /// ready to get it from this consumer.
    pub(super) fn is_outrun(
        &self,
        world: &World,
        stream: &StreamKey,
        id: StoredId,
        log: &ConsumerLog,
    ) -> bool {
        let message = self.placements.get(stream, id).and_then(|it| self.messages.get(it));
        let placement = message.and_then(|it| it.placement(stream, id));
        let is_ready = || {
            let view = world.consumer_by_key(&log.key);
            view.as_ref().and_then(|it| it.best()).is_some_and(|best| {
                // The step that ends the burst has already delivered what is left.
                best.consumer.has_passed(id.seq)
                    || best.consumer.hold(world.now(), DeliveryKind::First).is_none()
            })
        };
        placement.is_some_and(|it| it.moment.at == world.now())
            && !(log.config.direct || log.config.sourcing)
            && is_ready()
    }

    /// Returns whether a consumer, a mirror or a source may have got a message of a stream.
    pub(super) fn may_be_read(&self, stream: &StreamKey, id: StoredId) -> bool {
        let logs = self.consumer_logs.for_stream(stream);
        let mut logs = logs.flat_map(|log| std::iter::once(log).chain(log.predecessor.as_deref()));
        let message = self.placements.get(stream, id).and_then(|it| self.messages.get(it));
        logs.any(|log| log.deliveries(id).is_some() || log.may_have_forgotten(id))
            || message.is_some_and(|it| it.done_by().iter().any(|by| by.stream == *stream))
            || self.stream_logs.feeds().any(|(_, origin)| stream.is_at(origin))
    }

    /// Returns the consumer whose update has led to a removal, if its new filters exclude the message.
    pub(super) fn excluding_consumer(
        &self,
        world: &World,
        removal: EventId,
        stream: &StreamKey,
        id: StoredId,
    ) -> Option<&ConsumerLog> {
        let mut causes = world.sim().trace().causes(removal).take(MAX_CAUSES);
        let name = causes.find_map(|cause| match &cause.kind {
            EventKind::Note(Note::Server(server::Note::Consumer { consumer, what, .. })) => {
                Some(matches!(what, ConsumerNote::Updated).then_some(consumer))
            }
            _ => None,
        })??;
        let message = self.messages.get(self.placements.get(stream, id)?)?;
        let subject = &message.placement(stream, id)?.subject;
        self.consumer_logs.latest(stream, name).filter(|log| !log.config.matches(subject))
    }

    /// Returns the consumers that were still to get a message that its stream has just removed.
    pub(super) fn waiting_for(
        &self,
        world: &World,
        stream: &StreamKey,
        id: StoredId,
    ) -> Vec<&ConsumerLog> {
        let message = self.placements.get(stream, id).and_then(|it| self.messages.get(it));
        let placement = message.and_then(|it| it.placement(stream, id));
        // Only the first replica's removal counts.
        let Some(placement) = placement.filter(|it| it.removal.is_none()) else {
            return Vec::new();
        };
        let is_after_start = |log: &ConsumerLog| {
            let view = world.consumer_by_key(&log.key);
            view.as_ref()
                .and_then(|it| it.best())
                .is_some_and(|best| !best.consumer.starts_after(id))
        };
        let is_waiting = |log: &&ConsumerLog| {
            id.seq >= log.detailed_from
                && log.deliveries(id).is_none()
                && log.config_for(id, None).is_some_and(|config| config.matches(&placement.subject))
                && is_after_start(log)
        };
        self.consumer_logs.for_stream(stream).filter(is_waiting).collect()
    }
}
