//! Changes from outside: another configuration, a reset, and changes of the stream.

use std::sync::Arc;

use crate::jetstream::store::{MessageStore, StoredMessage};
use crate::kernel::{Span, Time};
use crate::nats::Subject;
use crate::nats::api::{
    AckPolicy, ApiError, ConsumerConfig, ConsumerInfo, DeliverPolicy, ReplayPolicy,
};
use crate::nats::subject::is_subset;

use super::ack::DELETED;
use super::ack_subject::AckSubject;
use super::leader::Leader;
use super::leader_state::{LeaderState, after, nanos};
use super::rate::Bucket;
use super::record::Pair;
use super::settings::{Settings, unix};
use super::start::count;
use super::view::sequence;
use super::{ConsumerCommand, Cx};

/// The time until the next check of the ack waits after their configuration changed.
const SOON: Span = Span::millis(100);
/// The burst of a rate limit if the stream does not limit the message size: the largest message a server
/// takes.
const MAX_PAYLOAD: u64 = 1 << 20;
/// The number of deliveries without a receiver after which a pull request is dropped. There may seem to be
/// interest behind a leaf link that does not carry the subject: messages would be sent there again and again.
const MISSES: u32 = 100;

impl Leader<'_, '_> {
    pub(super) fn stored(&mut self, message: &StoredMessage) {
        if !self.settings.matches(&message.subject) {
            return;
        }
        let state = &mut *self.state;
        // As in the real server, this also counts messages below a start sequence in the future.
        if message.seq > state.counted_to {
            state.num_pending += 1;
            state.stored_since += i64::from(state.postponed == Some(self.cx.now));
        }
        if message.seq < state.next_sseq {
            return;
        }
        let push = self.settings.config.is_push();
        state.needs_delivery |= if push { state.active } else { !state.waiting.is_empty() };
        self.deliver();
    }

    /// Handles the removal of messages. The real server tells only the consumers whose current filters match:
    /// a message delivered before an update of the filter stays pending until its ack wait is over.
    pub(super) fn removed(&mut self, messages: &[Arc<StoredMessage>]) {
        for message in messages {
            let (sseq, state) = (message.seq, &mut *self.state);
            if !self.settings.matches(&message.subject) {
                continue;
            }
            if sseq >= state.next_sseq {
                state.num_pending -= 1;
            }
            if let Some(pending) = state.pending.get(&sseq) {
                let deliveries = state.redeliveries(sseq).max(1);
                let ack = AckSubject { deliveries, sseq, dseq: pending.dseq };
                self.terminate(ack, DELETED, None);
            } else if state.redelivered.remove(&sseq).is_some() {
                let at = self.cx.now;
                self.commit(ConsumerCommand::Acked { dseq: 0, sseq, reply: None, at });
            }
        }
        self.deliver();
    }

    pub(super) fn purged(&mut self, filter: &str) {
        let (store, filters) = (self.cx.store, &self.settings.filters);
        let all = filter.is_empty();
        let within = |mine: &Subject| is_subset(mine, filter);
        let touched = |mine: &Subject| within(mine) || is_subset(filter, mine);
        if all || (!filters.is_empty() && filters.iter().all(within)) {
            // The first message left of those that match, or the next sequence.
            let left = if all { None } else { store.next_matching(filter, 0) };
            let gone = store.last_seq().saturating_add(1);
            let first = if all { store.first_seq().max(1) } else { left.map_or(gone, |m| m.seq) };
            self.purged_below(first, false);
        } else if filters.is_empty() || filters.iter().any(touched) {
            self.purged_below(store.first_seq().max(1), true);
        }
        self.state.recount(self.settings, store);
    }

    fn purged_below(&mut self, first: u64, wider: bool) {
        let store = self.cx.store;
        self.state.next_sseq = self.state.next_sseq.max(first);
        if self.state.floor.sseq < first {
            self.state.floor.sseq = first.saturating_sub(1);
            let pending = self.state.pending.iter();
            let gone: Vec<(u64, u64)> = pending
                .filter(|(sseq, _)| **sseq < first || (wider && store.get(**sseq).is_none()))
                .map(|(sseq, pending)| (*sseq, pending.dseq))
                .collect();
            for (sseq, dseq) in gone {
                let state = &mut *self.state;
                state.floor.dseq = state.floor.dseq.max(dseq);
                state.next_dseq = state.next_dseq.max(state.floor.dseq);
                state.pending.remove(&sseq);
                state.redelivered.remove(&sseq);
                if self.settings.config.ack_policy == AckPolicy::All {
                    // The stream keeps earlier messages that are still pending.
                    self.record.pass(Pair { dseq, sseq }, self.cx.now);
                } else {
                    let at = self.cx.now;
                    self.commit(ConsumerCommand::Acked { dseq, sseq, reply: None, at });
                }
            }
        }
        if self.state.pending.is_empty() {
            self.state.redelivered = Default::default();
            self.state.floor = self.state.delivered();
        }
        self.state.queue.clear();
        self.record_purge();
    }

    /// Records the effect of a purge. As in the real server, the other replicas do not get the command: the
    /// next leader finds out by itself which messages are gone.
    pub(super) fn record_purge(&mut self) {
        let (delivered, floor) = (self.state.delivered(), self.state.floor);
        self.apply(&ConsumerCommand::Purged { delivered, floor });
    }

    pub(super) fn not_delivered(&mut self, to: &Subject, sseq: u64) {
        self.state.take_back(sseq);
        if self.settings.config.is_push() {
            self.state.active = false;
            return;
        }
        self.check_waiting(false);
        let state = &mut *self.state;
        let mut given_up = false;
        if let Some(request) = state.waiting.find(to) {
            request.batch = request.batch.wrapping_add(1);
            request.delivered = request.delivered.saturating_sub(1);
            request.missed += 1;
            given_up = request.missed >= MISSES;
        }
        if given_up {
            state.waiting.retain(|request| request.reply != *to);
            self.cx.forget_pull(to);
        }
        if state.pending.get(&sseq).is_some() && !state.queue.contains(sseq) {
            state.queue.push(sseq);
            state.needs_delivery |= !state.waiting.is_empty();
        }
        if given_up {
            self.pull_ended(to);
        }
        self.deliver();
    }

    /// Continues with another configuration. Returns the info as it is before deliveries continue.
    pub(super) fn reconfigure(
        &mut self,
        old: &ConsumerConfig,
        threshold_changed: bool,
    ) -> ConsumerInfo {
        let (now, config) = (self.cx.now, &self.settings.config);
        let mut restarted = None;
        if config.deliver_subject != old.deliver_subject {
            if config.sourcing {
                restarted = Some(self.restart());
            } else {
                self.state.expire_all(now, config.ack_wait);
            }
        }
        let state = &mut *self.state;
        state.needs_delivery |= config.max_ack_pending != old.max_ack_pending;
        if config.ack_wait != old.ack_wait && state.check_at.is_some() {
            state.check_at = Some(now + SOON);
        }
        if config.rate_limit_bps != old.rate_limit_bps {
            state.rate = bucket(config, self.cx);
        }
        if threshold_changed {
            state.inactive_at = self.settings.inactive_at(now);
        }
        let until = |config: &ConsumerConfig| config.pause_until.as_ref().map(|m| m.unix_ns());
        if until(old) != until(config) {
            state.pause_end = pause_end(config, now);
            self.cx.advise(self.settings.pause_advisory(now));
        }
        if !same_filters(old, config) {
            self.state.recount(self.settings, self.cx.store);
        }
        let mut info = self.info();
        // Its group has not applied that yet, but the requester continues from here.
        if let Some(start) = restarted {
            (info.delivered, info.ack_floor) = (sequence(start, None), sequence(start, None));
            info.num_ack_pending = 0;
        }
        self.deliver();
        info
    }

    /// Restarts the consumer of a mirror or source with the first message not confirmed as stored. Its
    /// configured start does not count: messages before it would stay for ever. Returns the new start.
    fn restart(&mut self) -> Pair {
        let start = Pair { dseq: 0, sseq: self.state.floor.sseq };
        self.state.active = false;
        let sseq = start.sseq.saturating_add(1);
        self.begin_again(sseq);
        self.commit(ConsumerCommand::Restarted { sseq });
        start
    }

    /// Resets the consumer to a sequence, or with 0 to the first that is not acknowledged.
    pub(super) fn reset(&mut self, sseq: u64, reply: Option<&Subject>) -> Result<(), ApiError> {
        let (config, store) = (&self.settings.config, self.cx.store);
        let wrong = |why: &str| Err(ApiError::invalid_reset(why));
        let first = || {
            let at = config.opt_start_time.as_ref().map_or(Time::ZERO, |moment| moment.at());
            store.first_since(at).map_or(store.last_seq().saturating_add(1), |message| message.seq)
        };
        let sseq = match config.deliver_policy {
            _ if sseq == 0 => self.state.floor.sseq.saturating_add(1),
            DeliverPolicy::All => sseq,
            DeliverPolicy::ByStartSequence if sseq < config.opt_start_seq => {
                return wrong("below start seq");
            }
            DeliverPolicy::ByStartTime if sseq < first() => return wrong("below start time"),
            DeliverPolicy::ByStartSequence | DeliverPolicy::ByStartTime => sseq,
            _ => return wrong("not allowed"),
        };
        self.commit(ConsumerCommand::Reset { sseq, reply: reply.cloned() });
        self.deliver();
        Ok(())
    }

    /// Begins again at a sequence. Waiting pull requests stay.
    pub(super) fn begin_again(&mut self, sseq: u64) {
        let state = &mut *self.state;
        state.pending = Default::default();
        state.redelivered = Default::default();
        state.queue.clear();
        state.held.clear();
        if let Some(flow) = &mut state.flow {
            flow.reset();
        }
        state.delayed = None;
        state.next_sseq = sseq;
        state.next_dseq = 1;
        state.floor = Pair { dseq: 0, sseq: sseq.saturating_sub(1) };
        state.needs_delivery = true;
        self.state.recount(self.settings, self.cx.store);
    }
}

impl LeaderState {
    /// Counts the messages that were never delivered again from scratch.
    pub(super) fn recount(&mut self, settings: &Settings, store: &MessageStore) {
        let number = count(settings, store, self.next_sseq);
        self.num_pending = i64::try_from(number).unwrap_or(i64::MAX);
        self.counted_to = store.last_seq();
    }

    /// Queues all pending messages for redelivery, as to a new subscriber.
    fn expire_all(&mut self, now: Time, ack_wait: i64) {
        if self.pending.is_empty() {
            return;
        }
        let pending: Vec<u64> = self.pending.iter().map(|(sseq, _)| *sseq).collect();
        for sseq in pending {
            self.queue.push(sseq);
            if let Some(pending) = self.pending.get_mut(&sseq) {
                pending.at = nanos(now);
            }
        }
        self.check_at = Some(after(now, ack_wait));
        self.needs_delivery = true;
    }
}

/// Returns the end of a pause that is not over.
pub(super) fn pause_end(config: &ConsumerConfig, now: Time) -> Option<Time> {
    let until = config.pause_until.as_ref()?;
    (until.unix_ns() > unix(now)).then(|| until.at())
}

/// Returns the token bucket of the rate limit, if there is one.
pub(super) fn bucket(config: &ConsumerConfig, cx: &Cx<'_>) -> Option<Bucket> {
    let burst = u64::try_from(cx.stream.max_msg_size).unwrap_or(0);
    let burst = if burst == 0 { MAX_PAYLOAD } else { burst };
    Bucket::new(config.rate_limit_bps, burst, cx.now)
}

/// Returns whether two configurations have the same filters, in any order.
pub fn same_filters(a: &ConsumerConfig, b: &ConsumerConfig) -> bool {
    a.filters().count() == b.filters().count() && a.filters().all(|x| b.filters().any(|y| x == y))
}

/// Returns whether messages are replayed at their original rate.
pub(super) fn replays(config: &ConsumerConfig) -> bool {
    config.replay_policy == ReplayPolicy::Original
}
