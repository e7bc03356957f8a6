//! Messages for a stream: the leader decides, every replica applies the command, and the leader acknowledges
//! it.

use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::api::Endpoint;
use crate::jetstream::consumer::StoreEvent;
use crate::jetstream::store::Ttl;
use crate::jetstream::stream::{
    Abandoned, Applied, Arrival, Evicted, FastReplies, Leader, Publication, PublishDecision,
    ROLLUP, Removed, Replacement, Stored, StreamCommand, is_expiry_marker, is_fast, is_marker,
};
use crate::kernel::{Rng, Time};
use crate::nats::api::response::{StreamPurgeResponse, SuccessResponse};
use crate::nats::api::{ApiError, Limit, PubAck, StreamAdvisory};
use crate::nats::{Answerer, Message, Subject};
use crate::server::answer::{answer, refusal};
use crate::server::cluster::Cluster;
use crate::server::meta::Requester;
use crate::server::{Note, Removal, RemovedMessage};

use super::retention::may_be_wanted;
use super::{Effect, Effects, HostedStream, LedStream};

impl LedStream<'_> {
    /// Decides on a message. A message that is only traced (`Nats-Trace-Only`) is checked against the stored
    /// state, and changes nothing.
    pub(crate) fn check_publish(
        &mut self,
        message: &Message,
        only_traced: bool,
        now: Time,
        rng: &mut Rng,
        cluster: &Cluster,
    ) -> PublishDecision {
        let replicated = self.group.is_some() && !only_traced;
        let HostedStream { name, stream, leader, consumers, .. } = &mut *self.0;
        let wanted = may_be_wanted(cluster, now, name, consumers);
        let now = cluster.clock_time(now);
        let domain = cluster.domain();
        let arrival = Arrival { now, replicated, domain, wanted: &wanted };
        let mut scratch_leader = only_traced.then(Leader::default);
        stream.check_publish(scratch_leader.as_mut().unwrap_or(leader), message, arrival, rng)
    }

    /// Adds the effects of a decision on a message with this reply subject.
    pub(crate) fn add_effects(
        &self,
        decision: PublishDecision,
        reply: Option<&Subject>,
        domain: Option<&str>,
        effects: &mut Effects,
    ) {
        let stream = Arc::clone(&self.name);
        match decision {
            PublishDecision::Command(command) => {
                effects.push(Effect::ProposeStream(stream, command))
            }
            PublishDecision::Duplicate(seq) => {
                let ack = PubAck { duplicate: true, ..PubAck::stored(&stream, domain, seq) };
                effects.push(Effect::Note(Note::Duplicate { stream, seq }));
                self.acknowledge(reply, &ack, effects);
            }
            PublishDecision::Refused { error, abandoned } => {
                self.reject(reply, error, effects);
                effects.extend(abandoned.map(|batch| self.abandon(batch)));
            }
            PublishDecision::Fast { replies, command } => {
                reply_to_publisher(replies, effects);
                effects.extend(command.map(|command| Effect::ProposeStream(stream, command)));
            }
            PublishDecision::Staged { batch, number } => {
                effects.push(Effect::Note(Note::Staged { stream, batch, number }));
                self.reply(reply, Bytes::new(), effects);
            }
        }
    }

    /// Returns the effect that records that a batch is abandoned, and publishes an advisory.
    pub(super) fn abandon(&self, Abandoned { id, reason }: Abandoned) -> Effect {
        let stream = Arc::clone(&self.name);
        let note = Note::BatchAbandoned { stream, batch: Arc::clone(&id), reason };
        let advisory = StreamAdvisory::BatchAbandoned { batch: id, reason };
        Effect::Within(note, vec![Effect::AdviseStream(Arc::clone(&self.name), advisory)])
    }

    /// Returns the effect that changes the stream. The request is answered when the command is applied.
    pub(crate) fn change(&mut self, command: StreamCommand, requester: Requester) -> Effect {
        // The request is registered before the proposal: if this server alone is a quorum, the entry is
        // applied at once. Without a group, commands are applied with index 0.
        let index = self.next_index().unwrap_or(0);
        self.waiting.insert(index, requester);
        Effect::ProposeStream(Arc::clone(&self.name), command)
    }
}

/// Publishes messages to the publisher of a fast batch.
fn reply_to_publisher(replies: FastReplies, effects: &mut Effects) {
    for (reply, text) in replies {
        effects.push(Effect::Publish(Message::answer(Answerer::Stream, reply, text)));
    }
}

impl HostedStream {
    fn reject(&self, reply: Option<&Subject>, error: ApiError, effects: &mut Effects) {
        let note = Note::Rejected { stream: Arc::clone(&self.name), error: error.clone() };
        effects.push(Effect::Note(note));
        self.acknowledge(reply, &PubAck::refused(&self.name, error), effects);
    }

    /// Acknowledges a published message, if its sender waits and the stream acknowledges at all.
    fn acknowledge(&self, reply: Option<&Subject>, ack: &PubAck, effects: &mut Effects) {
        if reply.is_some() {
            self.reply(reply, ack.to_json(), effects);
        }
    }

    fn reply(&self, reply: Option<&Subject>, answer: Bytes, effects: &mut Effects) {
        if let Some(reply) = reply
            && !self.stream.config().no_ack
        {
            let answer = Message::answer(Answerer::Stream, Arc::clone(reply), answer);
            effects.push(Effect::Publish(answer));
        }
    }

    /// Applies a command that the stream's group has committed, or that a stream without other replicas has
    /// accepted.
    pub(crate) fn apply(
        &mut self,
        command: &StreamCommand,
        index: u64,
        domain: Option<&str>,
        effects: &mut Effects,
    ) {
        let applied = self.stream.apply(command);
        let leading = self.leading;
        if leading && self.group.is_some() {
            self.leader.applied(&self.stream, command);
        }
        let requester = self.waiting.remove(&index);
        let reply = match command {
            StreamCommand::Publish(publication) => publication.message.reply.as_ref(),
            StreamCommand::Batch(batch) => batch.reply.as_ref(),
            _ => None,
        };
        // Only the leader answers. A new one also does for the messages that it commits from earlier terms,
        // before it takes up its other duties.
        let is_elected = self.group.as_ref().is_some_and(|(_, member)| member.raft.is_leader());
        let reply = if leading || is_elected { reply } else { None };
        match applied {
            Applied::Stored(stored) => {
                if let [publication] = command.publications() {
                    self.record_stored(&stored, publication, effects);
                }
                if let Some(reply) = reply {
                    let ack = self.ack(&stored, domain);
                    self.confirm(reply, &ack, effects);
                }
                self.notify_stored(&[stored], effects);
            }
            Applied::Skipped { seq, replaced } => {
                if let [publication] = command.publications() {
                    self.record_skipped(seq, publication, &replaced, effects);
                }
                if let StreamCommand::Publish(publication) = command {
                    let message = &publication.message;
                    self.notify_rollup(&message.subject, message.header(ROLLUP), effects);
                    self.finish_single_purged(&replaced, effects);
                }
                if let Some(reply) = reply {
                    self.confirm(reply, &PubAck::stored(&self.name, domain, seq), effects);
                }
                self.notify_stored(&[], effects);
            }
            Applied::Batch(results) => self.finish_batch(command, results, reply, domain, effects),
            Applied::Refused(error) if leading => self.reject(reply, error, effects),
            Applied::Refused(_) | Applied::Passed => {}
            Applied::Deleted(result) => {
                let endpoint = Endpoint::MsgDelete(&self.name);
                let answer = match result {
                    Ok(message) => {
                        self.record_removed(vec![message], Removal::Deleted, effects);
                        answer(endpoint, SuccessResponse::DONE)
                    }
                    Err(error) => refusal(endpoint, error),
                };
                effects.extend(requester.map(|requester| Effect::Respond(requester, answer)));
            }
            Applied::Purged(messages) => self.finish_purge(command, &messages, requester, effects),
            Applied::Unneeded(messages) => {
                self.record_removed(messages, Removal::Consumed, effects)
            }
            Applied::Expired(messages) => self.record_expired(messages, Removal::Age, effects),
        }
    }

    /// Tells the consumers and the requester what a purge has removed.
    fn finish_purge(
        &self,
        command: &StreamCommand,
        messages: &Removed,
        requester: Option<Requester>,
        effects: &mut Effects,
    ) {
        let purged = messages.len() as u64;
        self.record_removed(messages.clone(), Removal::Purged, effects);
        if let StreamCommand::Purge(purge) = command {
            // Only a purge with `keep` or a filter looks at single messages; otherwise the real
            // server just cuts off the stream's beginning.
            let is_selective = purge.keep > 0 || !matches!(&*purge.filter, "" | ">");
            if is_selective {
                self.notify_single_purged(messages, effects);
            }
            effects.push(self.notify(StoreEvent::Purged(purge.filter.clone())));
            if is_selective {
                self.finish_single_purged(messages, effects);
            }
        }
        if let Some(requester) = requester {
            let purged = StreamPurgeResponse { success: true, purged };
            let answer = answer(Endpoint::StreamPurge(&self.name), purged);
            effects.push(Effect::Respond(requester, answer));
        }
    }

    fn notify(&self, event: StoreEvent) -> Effect {
        Effect::NotifyConsumers(Arc::clone(&self.name), event)
    }

    /// Tells consumers which message a purge has removed, if it was only one.
    fn notify_single_purged(&self, purged: &Removed, effects: &mut Effects) {
        if let [message] = purged.as_slice() {
            effects.push(self.notify(StoreEvent::PurgedAlone(Arc::clone(message))));
        }
    }

    /// Tells consumers that a purge is over, if it has removed only one message.
    fn finish_single_purged(&self, purged: &Removed, effects: &mut Effects) {
        if let [message] = purged.as_slice() {
            effects.push(self.notify(StoreEvent::AfterPurgedAlone(Arc::clone(message))));
        }
    }

    /// Records in the trace that a message was stored and which ones it replaced, and republishes it if the
    /// stream is configured so.
    fn record_stored(&self, stored: &Stored, publication: &Publication, effects: &mut Effects) {
        let Stored { message, removed, replaced, republished } = stored;
        let stream = Arc::clone(&self.name);
        let seq = message.seq;
        let subject = Arc::clone(&message.subject);
        let note = Note::Stored { stream, seq, subject, publication: publication.clone() };
        effects.push(Effect::Note(note));
        self.record_evicted(removed, Some(&publication.message), effects);
        self.record_replaced(replaced, &publication.message, effects);
        if self.leading
            && let Some(message) = republished.as_ref()
        {
            effects.push(Effect::Publish(message.clone()));
        }
    }

    /// Records that a message used up a sequence without being stored, as no consumer wants it.
    fn record_skipped(
        &self,
        seq: u64,
        publication: &Publication,
        replaced: &Removed,
        effects: &mut Effects,
    ) {
        effects.push(Effect::Note(Note::Unwanted {
            stream: Arc::clone(&self.name),
            seq,
            publication: publication.clone(),
        }));
        self.record_replaced(replaced, &publication.message, effects);
    }

    /// Records the messages that a new one has replaced. Without a `Nats-Rollup` header, the new message has
    /// ended a schedule; consumers see that as a purge, too.
    fn record_replaced(&self, replaced: &Removed, by: &Message, effects: &mut Effects) {
        let Some(first_replaced) = replaced.first() else { return };
        if is_expiry_marker(by) {
            self.record_expired(replaced.clone(), Removal::Rollup, effects);
        } else {
            let limits = std::iter::repeat(None);
            let replacement = Replacement::from_message(by);
            self.record_removal(replaced.clone(), Removal::Rollup, limits, replacement, effects);
        }
        self.notify_single_purged(replaced, effects);
        if by.header(ROLLUP).is_none() {
            effects.push(self.notify(StoreEvent::Purged(first_replaced.subject.to_string())));
        }
    }

    /// Returns the acknowledgement of a stored message.
    fn ack(&self, Stored { message, .. }: &Stored, domain: Option<&str>) -> PubAck {
        let val = self.stream.counter_total(message);
        PubAck { val, ..PubAck::stored(&self.name, domain, message.seq) }
    }

    /// Acknowledges stored messages to their publisher.
    fn confirm(&mut self, reply: &Subject, ack: &PubAck, effects: &mut Effects) {
        if is_fast(reply) {
            reply_to_publisher(self.leader.ack_fast_message(reply, ack), effects);
        } else {
            self.acknowledge(Some(reply), ack, effects);
        }
    }

    /// Passes stored messages to the consumers.
    fn notify_stored(&self, stored: &[Stored], effects: &mut Effects) {
        for Stored { message, replaced, .. } in stored {
            self.notify_rollup(&message.subject, message.header(ROLLUP), effects);
            effects.push(self.notify(StoreEvent::Stored(Arc::clone(message))));
            self.finish_single_purged(replaced, effects);
        }
        // As in nats-server's `storeRawMsg`, only a message with a deadline of its own makes the timer follow
        // a clock that was changed.
        let has_deadline = |Stored { message, .. }: &Stored| {
            message.ttl != Ttl::Unset || self.stream.is_schedule(message)
        };
        if stored.iter().any(has_deadline) || self.needs_expiry_timer() {
            effects.push(Effect::ArmExpiry(Arc::clone(&self.name)));
        }
    }

    /// Tells consumers about a message that replaces others: for them it is a purge.
    fn notify_rollup(&self, subject: &str, rollup: Option<&str>, effects: &mut Effects) {
        if let Some(filter) = self.stream.rolled_up(subject, rollup) {
            effects.push(self.notify(StoreEvent::Purged(filter.to_owned())));
        }
    }

    /// Records the messages of an applied batch, acknowledges it, and passes them to the consumers.
    fn finish_batch(
        &mut self,
        command: &StreamCommand,
        results: Vec<Applied>,
        reply: Option<&Subject>,
        domain: Option<&str>,
        effects: &mut Effects,
    ) {
        let StreamCommand::Batch(batch) = command else { return };
        let mut last_ack = PubAck::default();
        let mut stored = Vec::with_capacity(results.len());
        for (applied, publication) in results.into_iter().zip(&batch.messages) {
            match applied {
                Applied::Stored(message) => {
                    self.record_stored(&message, publication, effects);
                    last_ack = self.ack(&message, domain);
                    stored.push(message);
                }
                Applied::Skipped { seq, replaced } => {
                    self.record_skipped(seq, publication, &replaced, effects);
                    last_ack = PubAck::stored(&self.name, domain, seq);
                }
                _ => {}
            }
        }
        if let Some(reply) = reply {
            let id = Some(batch.id.to_string());
            let count = batch.messages.len() as u64;
            let ack = PubAck { batch: id, count: Some(count), val: None, ..last_ack };
            self.confirm(reply, &ack, effects);
        }
        self.notify_stored(&stored, effects);
    }

    /// Records that messages were removed by something other than a limit.
    fn record_removed(&self, messages: Removed, reason: Removal, effects: &mut Effects) {
        self.record_removal(messages, reason, std::iter::repeat(None), None, effects);
    }

    /// Records that messages were removed by a limit. `for_message` is the new message that needed the room,
    /// if there is one.
    pub(super) fn record_evicted(
        &self,
        evicted: &[Evicted],
        for_message: Option<&Message>,
        effects: &mut Effects,
    ) {
        if evicted.is_empty() {
            return;
        }
        let messages = evicted.iter().map(|it| Arc::clone(&it.message)).collect();
        // With a history of 1, the marker of an expired value pushes that value out.
        let is_expiry = for_message.is_some_and(is_expiry_marker);
        let limits = evicted.iter().map(|it| match it.limit {
            Limit::MessagesPerSubject(_) if is_expiry => {
                self.stream.lifetime(&it.message).or(Some(it.limit))
            }
            limit => Some(limit),
        });
        let replacement = for_message.and_then(Replacement::from_message);
        self.record_removal(messages, Removal::Limit, limits, replacement, effects);
    }

    /// Records that messages were removed at the end of their lifetimes.
    pub(super) fn record_expired(&self, messages: Removed, reason: Removal, effects: &mut Effects) {
        let limits: Vec<_> = messages.iter().map(|it| self.stream.lifetime(it)).collect();
        self.record_removal(messages, reason, limits.into_iter(), None, effects);
    }

    /// Records in the trace that messages were removed, each by its limit, and tells the stream's consumers.
    fn record_removal(
        &self,
        messages: Removed,
        reason: Removal,
        limits: impl Iterator<Item = Option<Limit>>,
        replacement: Option<Replacement>,
        effects: &mut Effects,
    ) {
        let first_seq = messages.iter().map(|message| message.seq).min();
        let Some(first_seq) = first_seq else { return };
        let stream = Arc::clone(&self.name);
        let count = messages.len() as u64;
        let removed = messages.iter().zip(limits);
        let removed = removed
            .map(|(message, limit)| RemovedMessage {
                id: message.id(),
                is_marker: is_marker(message),
                limit,
                replacement,
            })
            .collect();
        let note = Note::Removed { stream, first_seq, count, reason, messages: removed };
        // Consumers notice a purge by themselves, and they treat a rollup as a purge.
        effects.push(match reason {
            Removal::Purged | Removal::Rollup => Effect::Record(note),
            _ => Effect::Within(note, vec![self.notify(StoreEvent::Removed(messages))]),
        });
    }
}
