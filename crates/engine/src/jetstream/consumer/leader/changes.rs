//! Changes from outside: another configuration, a reset, and changes of the stream.

use std::sync::Arc;

use crate::jetstream::consumer::ack_subject::AckSubject;
use crate::jetstream::consumer::command::ConsumerCommand;
use crate::jetstream::consumer::note::ConsumerNote;
use crate::jetstream::consumer::output::ConsumerEvent;
use crate::jetstream::consumer::sequence::SequencePair;
use crate::jetstream::consumer::settings::same_filters;
use crate::jetstream::store::StoredMessage;
use crate::kernel::{Span, Time};
use crate::nats::Subject;
use crate::nats::api::{AckPolicy, ApiError, ConsumerConfig, ConsumerInfo, DeliverPolicy};
use crate::nats::subject::is_subset;

use super::Leader;
use super::ack::AckKind;

/// The time until the next check of the ack waits after their configuration changed.
const CHECK_DELAY_AFTER_UPDATE: Span = Span::millis(100);

/// A change of a stream's messages, for its consumers.
#[derive(Debug, Clone)]
pub(crate) enum StoreEvent {
    /// Several messages are stored at this time. It precedes the events of each.
    Burst,
    /// The last of these messages is stored.
    BurstEnd,
    /// A message was stored.
    Stored(Arc<StoredMessage>),
    /// Messages were removed, for any reason but a purge.
    Removed(Vec<Arc<StoredMessage>>),
    /// The messages that match this filter were purged. It is empty if the request had none.
    Purged(String),
    /// A purge has removed only this message. [`Self::Purged`] follows.
    PurgedAlone(Arc<StoredMessage>),
    /// The purge that has removed only this message is over. It follows [`Self::Purged`].
    AfterPurgedAlone(Arc<StoredMessage>),
    /// The replica of the stream was replaced by another one.
    Replaced,
}

impl Leader<'_, '_> {
    pub(crate) fn store_changed(&mut self, event: &StoreEvent) {
        match event {
            StoreEvent::Burst => self.state.wakeup.set_burst(Some(self.cx.now)),
            StoreEvent::BurstEnd => {
                self.state.wakeup.set_burst(None);
                self.deliver();
            }
            StoreEvent::Stored(message) => self.stored(message),
            StoreEvent::Removed(messages) => self.removed(messages),
            StoreEvent::Purged(filter) => self.purged(filter),
            StoreEvent::PurgedAlone(message) => self.on_single_message_purged(message),
            StoreEvent::AfterPurgedAlone(message) => self.after_single_message_purged(message),
            StoreEvent::Replaced => {
                self.purged("");
                if let Some(last) = self.cx.store.last() {
                    self.stored(last);
                }
            }
        }
    }

    fn stored(&mut self, message: &StoredMessage) {
        if !self.settings.matches(&message.subject) {
            return;
        }
        if self.state.cursor.count_stored(message.seq) {
            self.state.wakeup.count_stored(self.cx.now);
        }
        if message.seq >= self.state.cursor.next().sseq {
            let has_receiver = self.state.has_receiver();
            self.state.wakeup.signal_if(has_receiver);
            if has_receiver && self.state.wakeup.is_in_burst(self.cx.now) {
                self.cx.report(ConsumerEvent::StoredInBurst { sseq: message.seq });
            }
            self.deliver();
        }
    }

    /// Handles the removal of messages. nats-server's `storeUpdates` tells only the consumers whose current
    /// filters match: a message delivered before an update of the filter stays pending until its ack wait is
    /// over.
    fn removed(&mut self, messages: &[Arc<StoredMessage>]) {
        for message in messages.iter().filter(|message| self.settings.matches(&message.subject)) {
            let sseq = message.seq;
            self.state.cursor.uncount(sseq);
            let deliveries = self.state.acks.redeliveries(sseq).max(1);
            if !self.terminate_deleted(sseq, deliveries) {
                self.forget_given_up(sseq);
            }
        }
        self.deliver();
    }

    /// Forgets the redeliveries of a removed message that is not pending.
    fn forget_given_up(&mut self, sseq: u64) {
        if self.state.acks.forget_redeliveries(sseq) {
            self.commit(ConsumerCommand::Acked { dseq: 0, sseq, reply: None, at: self.cx.now });
        }
    }

    /// Handles a purge that removed only this message. A pending message gets its termination advisory but
    /// stays pending: nats-server's `decStreamPending` terminates it only after the purge.
    fn on_single_message_purged(&mut self, message: &StoredMessage) {
        if !self.settings.matches(&message.subject) {
            return;
        }
        if self.state.acks.pending().get(&message.seq).is_some() {
            let deliveries = self.state.acks.redeliveries(message.seq).max(1);
            self.advise_deleted(message.seq, deliveries);
        } else {
            self.forget_given_up(message.seq);
        }
    }

    /// Terminates the only message of a purge if it is still pending. A purge drops no pending messages once
    /// the ack floor has reached the first message of the stream.
    fn after_single_message_purged(&mut self, message: &StoredMessage) {
        let sseq = message.seq;
        if self.settings.matches(&message.subject)
            && let Some(pending) = self.state.acks.pending().get(&sseq)
        {
            let deliveries = self.state.acks.redeliveries(sseq).max(1);
            let ack = AckSubject { deliveries, sseq, dseq: pending.dseq };
            self.acknowledge(ack, None, AckKind::Implied);
            self.cx.note(ConsumerNote::Terminated { seq: sseq });
            self.deliver();
        }
    }

    fn purged(&mut self, filter: &str) {
        let store = self.cx.store;
        self.state.acks.forget_redeliveries_below(store.first_seq());
        let filters = &self.settings.filters;
        let is_unfiltered = filter.is_empty();
        let is_within_purge = |own_filter: &Subject| is_subset(own_filter, filter);
        let is_touched_by_purge =
            |own_filter: &Subject| is_within_purge(own_filter) || is_subset(filter, own_filter);
        if is_unfiltered || (!filters.is_empty() && filters.iter().all(is_within_purge)) {
            // The first message left of those that match, or the next sequence.
            let first_left = if is_unfiltered { None } else { store.next_matching(filter, 0) };
            let next_seq = store.last_seq().saturating_add(1);
            let first_seq = if is_unfiltered {
                store.first_seq().max(1)
            } else {
                first_left.map_or(next_seq, |m| m.seq)
            };
            let has_gaps = false;
            self.purged_below(first_seq, has_gaps);
        } else if filters.is_empty() || filters.iter().any(is_touched_by_purge) {
            // The purge covers only some of the consumer's subjects.
            let has_gaps = true;
            self.purged_below(store.first_seq().max(1), has_gaps);
        }
        self.recount();
    }

    /// Moves the cursor to at least `first_seq`, and drops the pending messages before it. With `has_gaps`,
    /// also drops later ones that are no longer in the store.
    fn purged_below(&mut self, first_seq: u64, has_gaps: bool) {
        let store = self.cx.store;
        let state = &mut *self.state;
        let gone = state.acks.purge(first_seq, |sseq| has_gaps && store.get(sseq).is_none());
        let dseq = if gone.is_empty() { 0 } else { state.acks.floor().dseq };
        state.cursor.raise_to(SequencePair { dseq, sseq: first_seq });
        state.acks.end_purge(state.cursor.delivered());
        let at = self.cx.now;
        for SequencePair { dseq, sseq } in gone {
            if self.settings.config.ack_policy == AckPolicy::All {
                // The stream keeps earlier messages that are still pending.
                self.record.pass(SequencePair { dseq, sseq }, at);
            } else {
                self.commit(ConsumerCommand::Acked { dseq, sseq, reply: None, at });
            }
        }
        self.record_purge();
    }

    /// Records the effect of a purge. As in nats-server's `consumer.purge`, the other replicas do not get the
    /// command: the next leader finds out by itself which messages are gone.
    pub(super) fn record_purge(&mut self) {
        let delivered = self.state.cursor.delivered();
        let floor = self.state.acks.floor();
        self.apply(&ConsumerCommand::Purged { delivered, floor });
    }

    /// Continues with another configuration. Returns the info as it is before deliveries continue.
    pub(crate) fn reconfigure(
        &mut self,
        old: &ConsumerConfig,
        threshold_changed: bool,
    ) -> ConsumerInfo {
        let now = self.cx.now;
        let config = &self.settings.config;
        let mut new_start = None;
        if config.deliver_subject != old.deliver_subject {
            if config.sourcing {
                new_start = Some(self.restart());
            } else {
                let has_expired_any = self.state.acks.expire_all(now, config.ack_wait);
                self.state.wakeup.signal_if(has_expired_any);
            }
        }
        let state = &mut *self.state;
        state.wakeup.signal_if(config.max_ack_pending != old.max_ack_pending);
        if config.ack_wait != old.ack_wait {
            state.acks.move_timer(Some(now + CHECK_DELAY_AFTER_UPDATE));
        }
        if config.rate_limit_bps != old.rate_limit_bps {
            state.pacer.set_rate(self.settings.rate_limit(self.cx.stream, now));
        }
        if threshold_changed {
            state.activity.set_deadline(self.settings.threshold.map(|threshold| now + threshold));
        }
        let paused_until =
            |config: &ConsumerConfig| config.pause_until.as_ref().map(|m| m.unix_ns());
        if paused_until(old) != paused_until(config) {
            state.pause_end = self.settings.pause_end(now);
            self.cx.advise(self.settings.pause_advisory(now));
        }
        if !same_filters(old, config) {
            self.recount();
        }
        let mut info = self.info();
        // The Raft group has not applied the restart yet, but the requester continues from here.
        if let Some(start) = new_start {
            info.delivered = start.info(None);
            info.ack_floor = start.info(None);
            info.num_ack_pending = 0;
        }
        self.deliver();
        info
    }

    /// Restarts the consumer of a mirror or source with the first message not confirmed as stored. Its
    /// configured start does not count: unconfirmed messages before that start would never be released.
    /// Returns the new start.
    fn restart(&mut self) -> SequencePair {
        let start = SequencePair { dseq: 0, sseq: self.state.acks.floor().sseq };
        self.state.activity.unbind();
        let sseq = start.sseq.saturating_add(1);
        self.reset_parts(sseq);
        self.commit(ConsumerCommand::Restarted { sseq });
        start
    }

    /// Resets the consumer to a sequence, or with 0 to the first that is not acknowledged.
    pub(crate) fn reset(&mut self, sseq: u64, reply: Option<&Subject>) -> Result<(), ApiError> {
        let config = &self.settings.config;
        let store = self.cx.store;
        let refuse = |why: &str| Err(ApiError::invalid_reset(why));
        let first_since_start_time = || {
            let at = config.opt_start_time.as_ref().map_or(Time::ZERO, |moment| moment.at());
            store.first_since(at).map_or(store.last_seq().saturating_add(1), |message| message.seq)
        };
        let sseq = match config.deliver_policy {
            _ if sseq == 0 => self.state.acks.floor().sseq.saturating_add(1),
            DeliverPolicy::All => sseq,
            DeliverPolicy::ByStartSequence if sseq < config.opt_start_seq => {
                return refuse("below start seq");
            }
            DeliverPolicy::ByStartTime if sseq < first_since_start_time() => {
                return refuse("below start time");
            }
            DeliverPolicy::ByStartSequence | DeliverPolicy::ByStartTime => sseq,
            _ => return refuse("not allowed"),
        };
        self.commit(ConsumerCommand::Reset { sseq, reply: reply.cloned() });
        self.deliver();
        Ok(())
    }

    /// Begins again at a sequence. Waiting pull requests stay.
    pub(super) fn reset_parts(&mut self, sseq: u64) {
        let state = &mut *self.state;
        state.cursor.reset(sseq);
        state.acks.reset(sseq);
        state.replication.reset();
        state.pacer.reset();
        if let Some(flow) = &mut state.flow {
            flow.reset();
        }
        state.wakeup.signal();
        self.recount();
    }
}
