//! Read-only views of a consumer, for its host, the page and tests.

use std::ops::RangeInclusive;

use crate::jetstream::cow::CowMap;
use crate::jetstream::store::{MessageStore, StoredId};
use crate::kernel::Time;
use crate::nats::api::{AckPolicy, DeliverPolicy, limit};
use crate::nats::{Subject, hash8};

use super::pull_request::PullRequest;
use super::sequence::{Pending, SequencePair};
use super::settings::Settings;
use super::{Consumer, DeliveryKind, Hold};

/// A waiting pull request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WaitingView {
    /// Its reply subject.
    pub reply: Subject,
    /// The number of messages it still wants.
    pub batch: u64,
    /// The time at which it arrived.
    pub since: Time,
    /// The time at which it expires, if ever.
    pub expires: Option<Time>,
    /// True if it ends when there is nothing to deliver.
    pub no_wait: bool,
}

/// A message pending acknowledgement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PendingView {
    /// Its sequence in the stream.
    pub sseq: u64,
    /// The number of its first delivery.
    pub dseq: u64,
    /// The number of its deliveries.
    pub deliveries: u64,
    /// The start of its ack wait.
    pub since: Time,
    /// The end of its ack wait; none if it never ends.
    pub deadline: Option<Time>,
    /// True if it is queued for redelivery.
    pub queued: bool,
}

impl Consumer {
    /// Returns the sequences that were delivered more than once and are not acknowledged, each with the
    /// number of its deliveries. Those given up after `max_deliver` are among them.
    pub fn redelivered(&self) -> impl Iterator<Item = (u64, u64)> {
        let max_deliver = limit(self.settings.config.max_deliver);
        self.redelivery_counts()
            .iter()
            .map(move |(sseq, times)| (*sseq, (times + 1).min(max_deliver.unwrap_or(u64::MAX))))
            .filter(|(_, times)| *times > 1)
    }

    /// Returns the subjects that the leader subscribes to, in an account and an optional JetStream domain.
    pub fn subscriptions(&self, account: &str, domain: Option<&str>) -> Vec<Subject> {
        let Settings { stream, name, config, .. } = &self.settings;
        let scope = format!("{}.{}", domain.unwrap_or("_"), hash8(account));
        let mut subjects = Vec::new();
        // Clients do not use the consumer of a mirror or source, except for flow control.
        if !config.direct {
            subjects.push(format!("$JS.API.CONSUMER.MSG.NEXT.{stream}.{name}"));
            subjects.push(format!("$JS.API.CONSUMER.RESET.{stream}.{name}"));
        }
        if !matches!(config.ack_policy, AckPolicy::None | AckPolicy::FlowControl) {
            subjects.push(format!("$JS.ACK.{stream}.{name}.*.*.*.*.*"));
            subjects.push(format!("$JS.ACK.{scope}.{stream}.{name}.*.*.*.*.>"));
        }
        if config.flow_control {
            subjects.push(format!("$JS.FC.{stream}.{name}.*"));
            subjects.push(format!("$JS.FC.{scope}.{stream}.{name}.*"));
        }
        subjects.into_iter().map(Subject::from).collect()
    }

    /// Returns why the consumer cannot make a delivery of this kind now. `None` on a follower.
    pub fn hold(&self, now: Time, kind: DeliveryKind) -> Option<Hold> {
        self.lead.as_ref()?.hold(&self.settings, now, kind)
    }

    /// Returns the first sequence that it has considered, since its creation or its last reset.
    pub fn start(&self) -> u64 {
        self.record.start().unwrap_or_else(|| self.next_sequence())
    }

    /// Returns the first sequence that it had not passed when its backup was made; 0 if it is not restored.
    pub(crate) fn restored_until(&self) -> u64 {
        self.record.restored_until()
    }

    /// Returns whether the consumer has moved past a sequence, whether it delivered the message or skipped
    /// it.
    pub fn has_passed(&self, sseq: u64) -> bool {
        sseq < self.next_sequence()
            && self.lead.as_ref().is_none_or(|lead| lead.delayed() != Some(sseq))
    }

    /// Returns whether the consumer starts with the last message of every subject, and skips this sequence
    /// because it is not one of those.
    pub fn is_unlisted(&self, sseq: u64) -> bool {
        self.lead.as_ref().is_some_and(|lead| lead.cursor().is_unlisted(sseq))
    }

    /// Returns whether a message that it has not delivered lies before its start.
    pub fn starts_after(&self, message: StoredId) -> bool {
        // The list of the last messages is dropped once it is delivered.
        let was_unlisted = self.config().deliver_policy == DeliverPolicy::LastPerSubject
            && message.at <= self.created()
            && self.has_passed(message.seq)
            && self.delivered().dseq > 0;
        message.seq < self.start() || self.is_unlisted(message.seq) || was_unlisted
    }

    /// Returns whether it delivers messages on this subject.
    pub fn matches(&self, subject: &str) -> bool {
        self.settings.matches(subject)
    }

    /// Returns whether it still needs a message, for interest retention: it was not delivered yet, is
    /// pending, or was given up. Based on what is committed, on every replica.
    pub fn needs(&self, sseq: u64, subject: &str) -> bool {
        if !self.matches(subject) {
            return false;
        }
        let record = &self.record;
        let is_above_floor = sseq > record.floor().sseq;
        let is_unacked = match self.config().ack_policy {
            AckPolicy::Explicit => {
                is_above_floor
                    && (sseq > record.delivered().sseq || record.pending().get(&sseq).is_some())
            }
            _ => is_above_floor,
        };
        is_unacked || record.redelivered().get(&sseq).is_some()
    }

    /// Returns whether two replicas have the same record, except for what only the leader records: the time
    /// of the last ack, the waiting requests, and the effect of a purge. A purge moves the leader's ack
    /// floor, and removes pending messages below it.
    pub fn agrees_with(&self, other: &Self) -> bool {
        let a = &self.record;
        let b = &other.record;
        if (a.floor(), a.delivered()) == (b.floor(), b.delivered()) {
            return a.pending() == b.pending()
                && a.redelivered() == b.redelivered()
                && a.last_delivered() == b.last_delivered();
        }
        let from = a.floor().sseq.max(b.floor().sseq).saturating_add(1);
        a.delivered().dseq == b.delivered().dseq
            && a.pending().iter_from(&from).eq(b.pending().iter_from(&from))
    }

    /// Returns the ack floor, as reported to clients.
    pub fn ack_floor(&self) -> SequencePair {
        self.record.floor()
    }

    /// Returns the last delivery, as reported to clients; the start if there was none.
    pub fn delivered(&self) -> SequencePair {
        let record = &self.record;
        self.lead.as_ref().map_or(record.delivered(), |lead| lead.reported_delivery(record))
    }

    /// Returns the next stream sequence that it considers.
    pub fn next_sequence(&self) -> u64 {
        let next = self.record.delivered().sseq.saturating_add(1);
        self.lead.as_ref().map_or(next, |lead| lead.cursor().next().sseq)
    }

    /// Returns the sequence that it will deliver next, unless an ack wait ends first: a redelivery that is
    /// due, or else a new message. `None` if it has nothing to deliver, and on a follower.
    pub fn next_delivery(&self, store: &MessageStore) -> Option<u64> {
        let lead = self.lead.as_ref()?;
        let may_repeat = |sseq: &u64| {
            self.pending_ack(*sseq).is_some_and(|it| !self.is_last_delivery(it.deliveries))
        };
        let (listed, from) = lead.cursor().ahead();
        let due = lead.delayed().into_iter().chain(lead.acks().queue().iter().filter(may_repeat));
        let first = due.chain(listed.iter().copied()).find(|sseq| store.read(*sseq).is_some());
        first.or_else(|| Some(store.next_of_any(&self.settings.filters, from)?.seq))
    }

    /// Returns the number of stored messages among some sequences that it has yet to deliver for the first
    /// time.
    pub fn undelivered_within(&self, store: &MessageStore, sseqs: &RangeInclusive<u64>) -> u64 {
        let (listed, from) = match &self.lead {
            Some(lead) => lead.cursor().ahead(),
            None => (&[][..], self.next_sequence()),
        };
        let delayed = self.lead.as_ref().and_then(|lead| lead.delayed());
        let single =
            listed.iter().copied().chain(delayed.filter(|it| self.pending_ack(*it).is_none()));
        let single = single.filter(|sseq| sseqs.contains(sseq) && store.get(*sseq).is_some());
        let matching_from =
            |sseq: u64| store.pending_of_any(&self.settings.filters, sseq.max(from));
        let beyond = sseqs.end().checked_add(1).map_or(0, matching_from);
        single.count() as u64 + matching_from(*sseqs.start()).saturating_sub(beyond)
    }

    /// Returns the messages among some sequences that are pending acknowledgement, in stream order.
    pub fn pending_within(&self, sseqs: &RangeInclusive<u64>) -> impl Iterator<Item = PendingView> {
        let pending = self.pending_map().iter_from(sseqs.start());
        let within = pending.take_while(|(sseq, _)| sseqs.contains(sseq));
        within.map(|(sseq, pending)| self.pending_view(*sseq, *pending))
    }

    /// Returns the sequences that it has stopped delivering because of `max_deliver`.
    pub fn given_up(&self) -> impl Iterator<Item = u64> {
        self.redelivery_counts()
            .keys()
            .copied()
            .filter(|sseq| self.pending_map().get(sseq).is_none())
    }

    /// Returns the waiting pull requests, next first. Empty on a follower.
    pub fn waiting(&self) -> impl Iterator<Item = WaitingView> {
        self.requests().map(|request| WaitingView {
            reply: request.reply.clone(),
            batch: request.wanted(),
            since: request.since,
            expires: request.expires,
            no_wait: request.no_wait,
        })
    }

    pub(super) fn requests(&self) -> impl Iterator<Item = &PullRequest> {
        self.lead.iter().flat_map(|lead| lead.pulls().iter())
    }

    /// Returns the messages pending acknowledgement, in stream order.
    pub fn pending(&self) -> impl Iterator<Item = PendingView> {
        self.pending_map().iter().map(|(sseq, pending)| self.pending_view(*sseq, *pending))
    }

    /// Returns the message with a stream sequence, if it is pending acknowledgement.
    pub fn pending_ack(&self, sseq: u64) -> Option<PendingView> {
        self.pending_map().get(&sseq).map(|pending| self.pending_view(sseq, *pending))
    }

    /// Returns whether a message that was delivered this often has reached `max_deliver`.
    pub fn is_last_delivery(&self, deliveries: u64) -> bool {
        self.settings.is_last_delivery(deliveries)
    }

    /// Returns whether it has stopped delivering a message because of `max_deliver`.
    pub fn has_given_up(&self, sseq: u64) -> bool {
        self.redelivery_counts().get(&sseq).is_some() && self.pending_map().get(&sseq).is_none()
    }

    /// Returns the pending messages: the leader's own, which are ahead of the record.
    fn pending_map(&self) -> &CowMap<u64, Pending> {
        self.lead.as_ref().map_or(self.record.pending(), |lead| lead.acks().pending())
    }

    fn redelivery_counts(&self) -> &CowMap<u64, u64> {
        self.lead.as_ref().map_or(self.record.redelivered(), |lead| lead.acks().redelivered())
    }

    fn pending_view(&self, sseq: u64, pending: Pending) -> PendingView {
        let redeliveries = self.redelivery_counts().get(&sseq).copied().unwrap_or(0);
        PendingView {
            sseq,
            dseq: pending.dseq,
            deliveries: redeliveries.saturating_add(1),
            since: Time(u64::try_from(pending.at).unwrap_or(0)),
            deadline: self.settings.deadline(pending, redeliveries),
            queued: self.lead.as_ref().is_some_and(|lead| lead.acks().queue().contains(sseq)),
        }
    }
}
