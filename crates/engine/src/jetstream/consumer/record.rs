//! The part of a consumer that its group replicates: deliveries, acknowledgements, pending messages.
//!
//! It changes by [`ConsumerCommand`]s only, on every replica in the same order. The leader works with a copy
//! of its own (see [`super::pending_acks`]), which is ahead of the record until its commands are committed,
//! and copies the record when its leadership begins.

use crate::jetstream::cow::CowMap;
use crate::kernel::Time;
use crate::nats::Subject;
use crate::nats::api::AckPolicy;

use super::command::ConsumerCommand;
use super::output::Output;
use super::sequence::{Pending, SequencePair, floor_after};

/// The state that every replica of a consumer has.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Record {
    /// True if the start of the consumer is saved, so that it need never be determined again. Only a consumer
    /// that is not replicated and has a file saves it.
    is_start_saved: bool,
    /// True if a leader has replicated the start of the consumer. The next leader must keep that start:
    /// determining it again could give a later one.
    is_start_replicated: bool,
    /// The first sequence that the consumer has considered, once that is determined.
    start: Option<u64>,
    /// The first sequence that it had not passed when its backup was made; 0 if it is not restored.
    restored_until: u64,
    delivered: SequencePair,
    floor: SequencePair,
    pending: CowMap<u64, Pending>,
    /// The number of redeliveries, by sequence.
    redelivered: CowMap<u64, u64>,
    /// The reply subjects of pull requests that wait with the leader.
    pulls: CowMap<Subject, ()>,
    last_delivered: Option<Time>,
    last_acked: Option<Time>,
}

impl Record {
    /// Returns the record of a consumer that continues where a backup ends.
    pub(super) fn restored(
        delivered: SequencePair,
        floor: SequencePair,
        pending: CowMap<u64, Pending>,
        redelivered: CowMap<u64, u64>,
    ) -> Self {
        let restored_until = delivered.sseq.saturating_add(1);
        Self {
            is_start_saved: true,
            start: Some(1),
            restored_until,
            delivered,
            floor,
            pending,
            redelivered,
            ..Self::default()
        }
    }

    pub(super) fn delivered(&self) -> SequencePair {
        self.delivered
    }

    pub(super) fn start(&self) -> Option<u64> {
        self.start
    }

    pub(super) fn restored_until(&self) -> u64 {
        self.restored_until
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

    pub(super) fn last_delivered(&self) -> Option<Time> {
        self.last_delivered
    }

    pub(super) fn last_acked(&self) -> Option<Time> {
        self.last_acked
    }

    /// Returns whether a leader has replicated the start of the consumer.
    pub(super) fn has_begun(&self) -> bool {
        self.is_start_replicated
    }

    /// Sets whether the start of the consumer is saved in a file.
    pub(super) fn set_start_saved(&mut self, is_saved: bool) {
        self.is_start_saved = is_saved;
    }

    /// Removes and returns the reply subjects of the pull requests that waited with the leader.
    pub(super) fn take_pulls(&mut self) -> CowMap<Subject, ()> {
        std::mem::take(&mut self.pulls)
    }

    /// Returns whether it has any state. A consumer without one determines its start when it gets a leader.
    pub(super) fn has_state(&self) -> bool {
        self.is_start_saved || self.delivered != SequencePair::default()
    }

    /// Applies a command.
    pub(super) fn apply(
        &mut self,
        command: &ConsumerCommand,
        policy: AckPolicy,
        out: &mut Vec<Output>,
    ) {
        match command {
            ConsumerCommand::Started { sseq } => {
                self.start = Some(*sseq);
                self.delivered.sseq = sseq.saturating_sub(1);
                self.floor.sseq = self.delivered.sseq;
            }
            ConsumerCommand::Skipped { sseq } => {
                self.is_start_replicated = true;
                self.start.get_or_insert(*sseq);
                let previous_sseq = sseq.saturating_sub(1);
                if previous_sseq > self.delivered.sseq {
                    self.delivered.sseq = previous_sseq;
                    if policy == AckPolicy::None {
                        self.floor.sseq = previous_sseq;
                    }
                }
            }
            ConsumerCommand::Delivered { dseq, sseq, deliveries, stored, at } => {
                self.last_delivered = Some(*at);
                let delivery = SequencePair { dseq: *dseq, sseq: *sseq };
                self.delivered.dseq = self.delivered.dseq.max(delivery.dseq);
                self.delivered.sseq = self.delivered.sseq.max(delivery.sseq);
                if policy == AckPolicy::None {
                    self.floor = self.delivered;
                    out.push(Output::Released { first: *sseq, last: *sseq });
                    return;
                }
                match self.pending.get_mut(sseq) {
                    Some(pending) => pending.at = *stored,
                    None => {
                        self.pending.insert(*sseq, Pending { dseq: *dseq, at: *stored });
                    }
                }
                self.count_redelivery(*sseq, deliveries.saturating_sub(1));
            }
            ConsumerCommand::Touched { sseq, from, at } => {
                self.last_delivered = Some(*at);
                if let Some(pending) = self.pending.get_mut(sseq) {
                    pending.at = *from;
                }
            }
            ConsumerCommand::Exceeded { sseq, deliveries, at } => {
                self.last_delivered = Some(*at);
                self.pending.remove(sseq);
                self.count_redelivery(*sseq, *deliveries);
            }
            ConsumerCommand::Acked { dseq, sseq, at, .. } => {
                self.last_acked = Some(*at);
                self.apply_ack(SequencePair { dseq: *dseq, sseq: *sseq }, policy, out);
            }
            ConsumerCommand::Purged { delivered, floor } => {
                // An older purge changes nothing.
                if delivered.dseq < self.delivered.dseq || floor.sseq < self.floor.sseq {
                    return;
                }
                self.delivered = *delivered;
                self.floor = *floor;
                while let Some((&sseq, _)) = self.pending.first().filter(|(s, _)| **s <= floor.sseq)
                {
                    self.pending.remove(&sseq);
                    self.redelivered.remove(&sseq);
                }
                if self.pending.is_empty() {
                    self.redelivered = CowMap::default();
                }
            }
            ConsumerCommand::PullWaits { reply } => {
                self.pulls.insert(reply.clone(), ());
            }
            ConsumerCommand::PullEnded { reply } => {
                self.pulls.remove(&**reply);
            }
            ConsumerCommand::Reset { sseq, .. } | ConsumerCommand::Restarted { sseq } => {
                let previous_sseq = sseq.saturating_sub(1);
                let pulls = std::mem::take(&mut self.pulls);
                let start = SequencePair { dseq: 0, sseq: previous_sseq };
                let kept = Self {
                    is_start_saved: self.is_start_saved,
                    is_start_replicated: self.is_start_replicated,
                    ..Self::default()
                };
                *self = Self { delivered: start, floor: start, pulls, start: Some(*sseq), ..kept };
            }
        }
    }

    /// Moves the ack floor to a purged message, if that is further on, without telling the stream.
    pub(super) fn pass(&mut self, purged: SequencePair, at: Time) {
        self.last_acked = Some(at);
        if purged.dseq > self.floor.dseq && purged.sseq > self.floor.sseq {
            self.floor = purged;
            while let Some((&sseq, _)) = self.pending.first().filter(|(s, _)| **s <= purged.sseq) {
                self.pending.remove(&sseq);
            }
        }
    }

    /// Raises a message's count of redeliveries to `times`, if it is lower.
    fn count_redelivery(&mut self, sseq: u64, times: u64) {
        if times > self.redelivered.get(&sseq).copied().unwrap_or(0) {
            self.redelivered.insert(sseq, times);
        }
    }

    fn apply_ack(&mut self, acked: SequencePair, policy: AckPolicy, out: &mut Vec<Output>) {
        if policy == AckPolicy::None {
            return;
        }
        if policy == AckPolicy::Explicit {
            let pending = self.pending.remove(&acked.sseq);
            self.redelivered.remove(&acked.sseq);
            out.push(Output::Released { first: acked.sseq, last: acked.sseq });
            // A purge may have put the floor above messages that are still pending. Their acks do not move
            // the floor.
            if let Some(pending) = pending.filter(|pending| pending.dseq > self.floor.dseq) {
                let first_delivery = SequencePair { dseq: pending.dseq, sseq: acked.sseq };
                self.floor = floor_after(self.floor, first_delivery, self.delivered, &self.pending);
            }
            return;
        }
        if acked.dseq <= self.floor.dseq || acked.sseq <= self.floor.sseq {
            self.redelivered.remove(&acked.sseq);
            return;
        }
        self.floor = acked;
        while let Some((&sseq, _)) = self.pending.first().filter(|(sseq, _)| **sseq <= acked.sseq) {
            self.pending.remove(&sseq);
            self.redelivered.remove(&sseq);
            release(out, sseq);
        }
        release(out, acked.sseq);
    }
}

/// Adds an [`Output::Released`] for a sequence, or extends the last output if its range ends right before.
fn release(out: &mut Vec<Output>, sseq: u64) {
    match out.last_mut() {
        Some(Output::Released { last, .. }) if *last == sseq => {}
        Some(Output::Released { last, .. }) if last.checked_add(1) == Some(sseq) => *last = sseq,
        _ => out.push(Output::Released { first: sseq, last: sseq }),
    }
}
