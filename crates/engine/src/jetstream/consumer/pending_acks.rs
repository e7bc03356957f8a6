//! The leader's bookkeeping of messages that await acknowledgement: ack floor, ack waits and redeliveries.
//!
//! As in nats-server's `checkPending`, there is one timer. When it fires, all pending messages are checked,
//! and it is set to the earliest end of the remaining ack waits. An acknowledgement does not change it.

use crate::jetstream::cow::CowMap;
use crate::kernel::{Span, Time};

use super::nanos::{after, nanos};
use super::record::Record;
use super::redelivery_queue::RedeliveryQueue;
use super::sequence::{Pending, SequencePair, floor_after};
use super::settings::Settings;

/// The delay of the timer, so that messages that were delivered together are checked together.
const SLACK: Span = Span::millis(1);

/// The messages that await acknowledgement. It begins as a copy of the record and is ahead of it from then
/// on.
#[derive(Debug, Clone, Default)]
pub(super) struct PendingAcks {
    /// The ack floor. Unlike that of the record, it passes messages that were given up.
    floor: SequencePair,
    pending: CowMap<u64, Pending>,
    /// The number of redeliveries, by sequence.
    redelivered: CowMap<u64, u64>,
    queue: RedeliveryQueue,
    /// The time of the next check of the ack waits.
    check_at: Option<Time>,
}

impl PendingAcks {
    /// Returns the empty state of a consumer that starts at a sequence.
    pub(super) fn starting_at(sseq: u64) -> Self {
        Self { floor: SequencePair { dseq: 0, sseq: sseq.saturating_sub(1) }, ..Self::default() }
    }

    /// Returns the state that continues a record, in a stream whose first sequence is `first_seq`.
    pub(super) fn resume(record: &Record, first_seq: u64) -> Self {
        let mut acks = Self {
            floor: record.floor(),
            pending: record.pending().clone(),
            redelivered: record.redelivered().clone(),
            ..Self::default()
        };
        acks.forget_redeliveries_below(first_seq);
        acks
    }

    /// Forgets all messages, and begins again at a sequence. The timer stays.
    pub(super) fn reset(&mut self, sseq: u64) {
        *self = Self { check_at: self.check_at, ..Self::starting_at(sseq) };
    }

    pub(super) fn floor(&self) -> SequencePair {
        self.floor
    }

    pub(super) fn pending(&self) -> &CowMap<u64, Pending> {
        &self.pending
    }

    pub(super) fn redelivered(&self) -> &CowMap<u64, u64> {
        &self.redelivered
    }

    pub(super) fn queue(&self) -> &RedeliveryQueue {
        &self.queue
    }

    /// Returns the time of the next check of the ack waits.
    pub(super) fn deadline(&self) -> Option<Time> {
        self.check_at
    }

    /// Returns whether `max_ack_pending` is reached.
    pub(super) fn is_full(&self, max_ack_pending: i64) -> bool {
        let max = usize::try_from(max_ack_pending).unwrap_or(0);
        max > 0 && self.pending.len() >= max
    }

    /// Returns how often a message was redelivered.
    pub(super) fn redeliveries(&self, sseq: u64) -> u64 {
        self.redelivered.get(&sseq).copied().unwrap_or(0)
    }

    /// Returns the time at which the last ack wait ends.
    pub(super) fn last_ack_wait_end(&self, settings: &Settings) -> Option<Time> {
        let pending = self.pending.iter();
        pending
            .filter_map(|(sseq, entry)| settings.deadline(*entry, self.redeliveries(*sseq)))
            .max()
    }

    /// Starts the ack wait of a delivered message.
    pub(super) fn track(
        &mut self,
        settings: &Settings,
        now: Time,
        SequencePair { dseq, sseq }: SequencePair,
    ) {
        // A redelivered message keeps the `dseq` of its first delivery.
        if !self.touch(sseq, nanos(now)) {
            self.pending.insert(sseq, Pending { dseq, at: nanos(now) });
        }
        let wait = settings.ack_wait(self.redeliveries(sseq));
        if wait > 0 {
            let due = after(now, wait) + SLACK;
            self.check_at = Some(self.check_at.map_or(due, |at| at.min(due)));
        }
    }

    /// Moves the ack floor to a delivery that needs no acknowledgement.
    pub(super) fn pass(&mut self, delivery: SequencePair) {
        self.floor = delivery;
    }

    /// Sets the start of a message's ack wait, in nanoseconds. Returns false if it is not pending.
    pub(super) fn touch(&mut self, sseq: u64, from: i64) -> bool {
        self.pending.get_mut(&sseq).map(|pending| pending.at = from).is_some()
    }

    /// Acknowledges one message, and returns it if it was pending. `delivered` is the consumer's last
    /// delivery.
    pub(super) fn ack(&mut self, sseq: u64, delivered: SequencePair) -> Option<Pending> {
        self.forget(sseq);
        self.give_up(sseq, delivered)
    }

    /// Acknowledges everything up to a delivery. Returns false if that is not above the ack floor.
    pub(super) fn ack_up_to(&mut self, last: SequencePair) -> bool {
        if last.dseq <= self.floor.dseq || last.sseq <= self.floor.sseq {
            return false;
        }
        self.floor = last;
        while let Some((&sseq, _)) = self.pending.first().filter(|(sseq, _)| **sseq <= last.sseq) {
            self.pending.remove(&sseq);
            self.forget(sseq);
        }
        self.forget(last.sseq);
        true
    }

    /// Stops waiting for a message but keeps its count of redeliveries. Returns it if it was pending.
    pub(super) fn give_up(&mut self, sseq: u64, delivered: SequencePair) -> Option<Pending> {
        let pending = self.pending.remove(&sseq)?;
        let done = SequencePair { dseq: pending.dseq, sseq };
        self.floor = floor_after(self.floor, done, delivered, &self.pending);
        Some(pending)
    }

    /// Removes a message from the redelivery counts and from the queue.
    fn forget(&mut self, sseq: u64) {
        self.redelivered.remove(&sseq);
        self.queue.remove(sseq);
    }

    /// Queues a message for redelivery.
    pub(super) fn enqueue(&mut self, sseq: u64) {
        self.queue.push(sseq);
    }

    /// Takes a message out of the queue, and lets its ack wait start at another time, in nanoseconds.
    pub(super) fn delay(&mut self, sseq: u64, from: i64) {
        self.queue.remove(sseq);
        self.touch(sseq, from);
    }

    /// Takes the next message out of the queue and counts its redelivery. Returns it with that count.
    pub(super) fn next_redelivery(&mut self) -> Option<(u64, u64)> {
        let sseq = self.queue.pop()?;
        debug_assert!(
            self.pending.get(&sseq).is_some(),
            "only a pending message is redelivered: an ack, a term or max_deliver is final"
        );
        let count = self.redeliveries(sseq).saturating_add(1);
        self.redelivered.insert(sseq, count);
        Some((sseq, count))
    }

    /// Uncounts a redelivery that did not happen.
    pub(super) fn undo_redelivery(&mut self, sseq: u64) {
        match self.redelivered.get_mut(&sseq) {
            Some(count) if *count > 1 => *count -= 1,
            _ => {
                self.redelivered.remove(&sseq);
            }
        }
    }

    /// Forgets the redeliveries of a message that is not pending. Returns whether there were any.
    pub(super) fn forget_redeliveries(&mut self, sseq: u64) -> bool {
        self.redelivered.remove(&sseq).is_some()
    }

    /// Forgets the redeliveries of the messages before the stream's first one.
    pub(super) fn forget_redeliveries_below(&mut self, first_seq: u64) {
        while let Some((&sseq, _)) = self.redelivered.first().filter(|(sseq, _)| **sseq < first_seq)
        {
            self.forget(sseq);
        }
    }

    /// Returns the number of a message's deliveries if it is given up as soon as its ack wait is over, and
    /// records that number as its count of redeliveries. nats-server's `hasMaxDeliveries` compares the
    /// redeliveries with the limit, so this happens only if `max_deliver` is 1 or was lowered.
    pub(super) fn exhaust(&mut self, sseq: u64, settings: &Settings) -> Option<u64> {
        let redeliveries = self.redeliveries(sseq);
        if !settings.is_last_delivery(redeliveries.max(1)) {
            return None;
        }
        let deliveries = redeliveries.saturating_add(1);
        self.redelivered.insert(sseq, deliveries);
        Some(deliveries)
    }

    /// Returns the messages whose ack wait is over and that are not yet queued for redelivery, in order; and
    /// the nanoseconds until the next check.
    pub(super) fn overdue(&self, settings: &Settings, now: Time) -> (Vec<u64>, i64) {
        let mut overdue = Vec::new();
        let backoff = &settings.config.backoff;
        let slack = nanos(Time::ZERO + SLACK);
        // The lower bound keeps a tiny backoff from flooding the simulation with timers.
        let last_backoff = backoff.last().map(|last_backoff| (*last_backoff).max(slack));
        let mut until_next_check =
            last_backoff.unwrap_or(settings.config.ack_wait.saturating_add(slack));
        for (sseq, pending) in self.pending.iter() {
            let redeliveries = self.redeliveries(*sseq);
            let wait = settings.ack_wait(redeliveries);
            if !backoff.is_empty() {
                until_next_check = until_next_check
                    .min(settings.ack_wait(redeliveries.saturating_add(1)).max(slack));
            }
            let elapsed = nanos(now).saturating_sub(pending.at);
            if elapsed < wait {
                until_next_check = until_next_check.min(wait.saturating_sub(elapsed));
            } else if !self.queue.contains(*sseq) {
                overdue.push(*sseq);
            }
        }
        (overdue, until_next_check)
    }

    /// Queues overdue messages for redelivery. Their ack waits begin again as if they had all been
    /// redelivered by now, with the same intervals between them. Returns false if there are none.
    pub(super) fn expire(&mut self, overdue: &[u64], now: Time) -> bool {
        let Some(first) = overdue.first().and_then(|sseq| self.pending.get(sseq)) else {
            return false;
        };
        let shift = nanos(now).saturating_sub(first.at);
        for sseq in overdue {
            self.queue.push(*sseq);
            if let Some(pending) = self.pending.get_mut(sseq) {
                pending.at = pending.at.saturating_add(shift);
            }
        }
        true
    }

    /// Queues all pending messages for redelivery, as to a new subscriber. Returns false if there are none.
    pub(super) fn expire_all(&mut self, now: Time, ack_wait: i64) -> bool {
        let sseqs: Vec<u64> = self.pending.iter().map(|(sseq, _)| *sseq).collect();
        for &sseq in &sseqs {
            self.queue.push(sseq);
            self.touch(sseq, nanos(now));
            self.check_at = Some(after(now, ack_wait));
        }
        !sseqs.is_empty()
    }

    /// Ends a check: sets the timer for the next one or, if nothing is pending, moves the ack floor to the
    /// last delivery.
    pub(super) fn end_check(&mut self, next_check: Time, delivered: SequencePair) {
        self.check_at = (!self.pending.is_empty()).then_some(next_check);
        if self.pending.is_empty() {
            self.queue.clear();
            self.floor = delivered;
        }
    }

    /// Moves the timer, if it is set; `None` stops it.
    pub(super) fn move_timer(&mut self, to: Option<Time>) {
        self.check_at = self.check_at.and(to);
    }

    /// Removes the messages before the stream's first one or up to the ack floor. Returns whether there were
    /// any.
    pub(super) fn remove_gone(&mut self, first_seq: u64) -> bool {
        let len_before = self.pending.len();
        while let Some((&sseq, &Pending { dseq, .. })) = self.pending.first()
            && (sseq < first_seq || sseq <= self.floor.sseq)
        {
            self.pending.remove(&sseq);
            self.forget(sseq);
            self.floor =
                SequencePair { dseq: self.floor.dseq.max(dseq), sseq: self.floor.sseq.max(sseq) };
        }
        self.pending.len() < len_before
    }

    /// Removes and returns the messages that a purge has taken: those before `first_seq`, and the others for
    /// which `is_gone` holds.
    pub(super) fn purge(
        &mut self,
        first_seq: u64,
        is_gone: impl Fn(u64) -> bool,
    ) -> Vec<SequencePair> {
        self.queue.clear();
        if self.floor.sseq >= first_seq {
            return Vec::new();
        }
        self.floor.sseq = first_seq.saturating_sub(1);
        let deliveries =
            self.pending.iter().map(|(&sseq, pending)| SequencePair { dseq: pending.dseq, sseq });
        let gone: Vec<SequencePair> = deliveries
            .filter(|delivery| delivery.sseq < first_seq || is_gone(delivery.sseq))
            .collect();
        for SequencePair { dseq, sseq } in &gone {
            self.floor.dseq = self.floor.dseq.max(*dseq);
            self.pending.remove(sseq);
            self.redelivered.remove(sseq);
        }
        gone
    }

    /// Ends a purge: if nothing is pending, the ack floor moves to the last delivery.
    pub(super) fn end_purge(&mut self, delivered: SequencePair) {
        if self.pending.is_empty() {
            self.redelivered = CowMap::default();
            self.floor = delivered;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nats::api::ConsumerConfig;

    const LAST: SequencePair = SequencePair { dseq: 3, sseq: 13 };

    /// Returns the pending messages 11 to 13, delivered a second apart, with an ack wait of 10 s.
    fn three_pending() -> (PendingAcks, Settings) {
        let config = ConsumerConfig { ack_wait: 10_000_000_000, ..ConsumerConfig::default() };
        let settings = Settings::new("S".into(), "C".into(), config.into(), Time::ZERO);
        let mut acks = PendingAcks::starting_at(11);
        for dseq in 1..=3 {
            acks.track(
                &settings,
                Time::ZERO + Span::secs(dseq),
                SequencePair { dseq, sseq: 10 + dseq },
            );
        }
        (acks, settings)
    }

    #[test]
    fn the_floor_waits_for_the_oldest_message() {
        let (mut acks, _) = three_pending();
        assert!(acks.is_full(3) && !acks.is_full(4) && !acks.is_full(-1));
        acks.ack(12, LAST);
        assert_eq!(acks.floor(), SequencePair { dseq: 0, sseq: 10 });
        acks.ack(11, LAST);
        assert_eq!(acks.floor(), SequencePair { dseq: 2, sseq: 12 });
        assert!(!acks.ack_up_to(SequencePair { dseq: 2, sseq: 12 }));
        assert!(acks.ack_up_to(LAST) && acks.pending().is_empty());
    }

    #[test]
    fn overdue_messages_are_redelivered_in_order_and_counted() {
        let (mut acks, settings) = three_pending();
        assert_eq!(acks.deadline(), Some(Time::ZERO + Span::millis(11_001)));
        let now = Time::ZERO + Span::secs(12);
        assert_eq!(acks.overdue(&settings, now), (vec![11, 12], 1_000_000_000));
        assert!(acks.expire(&[11, 12], now));
        assert_eq!(acks.next_redelivery(), Some((11, 1)));
        assert_eq!(acks.next_redelivery(), Some((12, 1)));
        acks.undo_redelivery(12);
        assert_eq!([acks.redeliveries(11), acks.redeliveries(12)], [1, 0]);
        assert_eq!(acks.next_redelivery(), None);
    }

    #[test]
    fn a_purge_moves_the_floor() {
        let (mut acks, _) = three_pending();
        let gone = acks.purge(12, |sseq| sseq == 13);
        assert_eq!(gone, [SequencePair { dseq: 1, sseq: 11 }, LAST]);
        assert_eq!((acks.floor(), acks.pending().len()), (SequencePair { dseq: 3, sseq: 11 }, 1));
    }
}
