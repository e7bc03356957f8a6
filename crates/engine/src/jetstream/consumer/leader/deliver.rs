//! The delivery loop: picks the next message, finds its receiver, waits for its time, and sends it.
//!
//! It runs whenever there may be something to deliver, delivers one message per iteration, and stops when it
//! must wait for something. A long run of deliveries is split over several simulation steps, all at the same
//! virtual time.

use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::consumer::ack_subject::AckSubject;
use crate::jetstream::consumer::command::ConsumerCommand;
use crate::jetstream::consumer::cursor::Lookup;
use crate::jetstream::consumer::nanos::{after, nanos};
use crate::jetstream::consumer::note::ConsumerNote;
use crate::jetstream::consumer::output::{ConsumerEvent, Output};
use crate::jetstream::consumer::sequence::SequencePair;
use crate::jetstream::consumer::status::unserved;
use crate::jetstream::consumer::waiting_pulls::{Receiver, Unused};
use crate::jetstream::store::StoredMessage;
use crate::kernel::Time;
use crate::nats::api::{AckPolicy, PriorityPolicy, limit};
use crate::nats::{Message, Subject};

use super::{DeliveryKind, Hold, Leader, ReadState};

/// The maximum number of messages that are delivered or given up in one step.
const STEP_MESSAGES: usize = 100;
/// The number of delivered bytes after which a step delivers no further message.
const STEP_BYTES: u64 = 1 << 20;

/// A message with everything that is needed to send it.
#[derive(Debug, Clone)]
pub(super) struct Delivery {
    receiver: Receiver,
    message: Message,
    pub(super) sseq: u64,
    stored: Time,
    deliveries: u64,
}

/// The result of looking for the next message.
enum Next {
    /// A message, and the number of its deliveries, this one included.
    Message {
        message: Arc<StoredMessage>,
        deliveries: u64,
    },
    /// A message was queued for redelivery, but is given up, deleted or unreadable.
    Skipped,
    EndOfStream,
    TooManyPending,
}

impl Leader<'_, '_> {
    /// Asks for deliveries to a new request or subscription, after all other events of this time.
    pub(super) fn deliver_later(&mut self, to: &Subject) {
        self.state.wakeup.signal();
        if self.cx.more {
            self.state.wakeup.postpone(self.cx.now);
            self.cx.report(ConsumerEvent::Postponed { to: to.clone() });
        }
    }

    /// Runs the delivery loop, if there may be something to deliver.
    pub(crate) fn deliver(&mut self) {
        while self.state.wakeup.take(self.cx.now) {
            self.deliver_all();
        }
    }

    /// Delivers messages until there are no more, or it must wait for something.
    fn deliver_all(&mut self) {
        let mut messages = 0;
        let mut bytes = 0;
        // The loop yields whether it stopped because `max_ack_pending` is reached.
        let is_stalled = loop {
            if messages == STEP_MESSAGES || bytes >= STEP_BYTES {
                self.state.wakeup.signal();
                return self.state.wakeup.postpone(self.cx.now);
            }
            messages += 1;
            let ready = match self.state.pacer.deadline() {
                Some(due) if due > self.cx.now => return,
                Some(_) => self.state.pacer.release(self.cx.now),
                None if !self.may_deliver() => break false,
                None => match self.next_message() {
                    Next::Message { message, deliveries } => {
                        let Some(delivery) = self.assign_receiver(&message, deliveries) else {
                            break false;
                        };
                        let size = size(&delivery.message);
                        bytes += size;
                        self.state.pacer.admit(delivery, size, message.at, self.cx.now)
                    }
                    Next::Skipped => None,
                    Next::EndOfStream => break false,
                    Next::TooManyPending => break true,
                },
            };
            if let Some(delivery) = ready {
                self.send(delivery);
            }
        };
        let state = &mut *self.state;
        state.pacer.end_replay(state.cursor.next().sseq);
        let was_stalled = std::mem::replace(&mut state.is_stalled, is_stalled);
        if is_stalled && !was_stalled {
            self.cx.note(ConsumerNote::Stalled { pending: state.acks.pending().len() as u64 });
        }
        self.check_pulls(if is_stalled { ReadState::MayHaveMore } else { ReadState::EndOfStream });
    }

    /// Returns whether a message may be offered to a receiver. Pull requests on standby are asked again.
    fn may_deliver(&self) -> bool {
        // `max_ack_pending` holds back only new messages, and `next_message` checks it.
        matches!(
            self.state.hold(self.settings, self.cx.now, DeliveryKind::Redelivery),
            None | Some(Hold::Standby)
        )
    }

    /// Returns the next message: first those to be redelivered, then new ones.
    fn next_message(&mut self) -> Next {
        if let Some(next) = self.next_redelivery() {
            return next;
        }
        if self.is_full() {
            return Next::TooManyPending;
        }
        let store = self.cx.store;
        while let Some(sseq) = self.state.cursor.next_listed() {
            if let Some(message) = store.read(sseq) {
                return Next::Message { message: Arc::clone(message), deliveries: 1 };
            }
            self.pass(sseq);
        }
        match self.state.cursor.seek(store, &self.settings.filters) {
            Lookup::Found(message) => Next::Message { message: Arc::clone(message), deliveries: 1 },
            Lookup::End { skipped } => {
                if skipped {
                    self.propose_skip();
                }
                Next::EndOfStream
            }
        }
    }

    /// Returns the next message to be redelivered. Messages that reached `max_deliver` are given up, deleted
    /// ones are terminated. If this server's copy of the stream is behind the consumer, a message that it
    /// does not have yet waits for another ack wait, and so does one that cannot be read from disk.
    fn next_redelivery(&mut self) -> Option<Next> {
        let store = self.cx.store;
        let (sseq, redeliveries) = self.state.acks.next_redelivery()?;
        if self.settings.is_last_delivery(redeliveries) {
            self.give_up(sseq, redeliveries);
            return Some(Next::Skipped);
        }
        if let Some(message) = store.read(sseq) {
            let deliveries = redeliveries.saturating_add(1);
            return Some(Next::Message { message: Arc::clone(message), deliveries });
        }
        self.state.acks.undo_redelivery(sseq);
        if sseq <= store.last_seq() && !store.is_damaged(sseq) {
            self.terminate_deleted(sseq, redeliveries);
        }
        Some(Next::Skipped)
    }

    /// Moves the cursor past a message.
    fn pass(&mut self, sseq: u64) {
        if self.state.cursor.pass(sseq) {
            self.propose_skip();
        }
    }

    /// Lets the other replicas know that the leader passed messages without delivering them.
    fn propose_skip(&mut self) {
        let sseq = self.state.cursor.next().sseq;
        self.state.replication.propose(self.cx.out, || ConsumerCommand::Skipped { sseq });
    }

    /// Finds a receiver for a message. If there is none now, a new message stays next, and a redelivered one
    /// goes to the end of the queue.
    fn assign_receiver(&mut self, stored: &StoredMessage, deliveries: u64) -> Option<Delivery> {
        self.assert_may_deliver(stored.seq, deliveries);
        let sseq = stored.seq;
        let settings = self.settings;
        let is_new = deliveries == 1;
        let remaining = self.state.cursor.remaining().saturating_sub(i64::from(is_new));
        // Messages stored right after the request do not count yet: watchers of a bucket take a pending count
        // of 0 for the end of its initial values. In the real server, the two race; of 40 watches of
        // async-nats that were followed by a put at once, 39 got these numbers.
        let pending = u64::try_from(remaining.saturating_sub(self.state.wakeup.stored_since()));
        let ack = AckSubject { deliveries, sseq, dseq: self.state.cursor.next().dseq };
        let ack = ack.format(&settings.ack_prefix, stored.at, pending.unwrap_or(0));
        let mut message = as_sent(stored, ack, settings.config.headers_only);
        let receiver = if settings.config.is_push() {
            Some(Receiver { to: settings.deliver_to.clone(), completed: None })
        } else {
            self.choose_pull(size(&message), remaining.saturating_add(1))
        };
        self.state.is_standing_by = receiver.is_none() && !self.state.pulls.is_empty();
        let Some(receiver) = receiver else {
            if !is_new {
                self.state.acks.undo_redelivery(sseq);
                self.state.acks.enqueue(sseq);
            }
            return None;
        };
        if settings.config.priority_policy == PriorityPolicy::PinnedClient {
            message = message.with_header("Nats-Pin-Id", self.state.priority.pinned_id());
        }
        if is_new {
            self.state.cursor.count_delivered();
            self.pass(sseq);
        }
        Some(Delivery { receiver, message, sseq, stored: stored.at, deliveries })
    }

    /// Asserts, in debug builds, that the configuration allows a delivery. It can change while the pacer
    /// holds the message, so this is true only when the receiver is chosen.
    fn assert_may_deliver(&self, sseq: u64, deliveries: u64) {
        let config = &self.settings.config;
        debug_assert!(!self.settings.is_paused(self.cx.now), "a paused consumer delivers nothing");
        debug_assert!(
            deliveries > 1 || !self.is_full(),
            "at max_ack_pending, only redeliveries are sent, because they add nothing to it"
        );
        debug_assert!(
            limit(config.max_deliver).is_none_or(|max| deliveries <= max),
            "a message is given up after max_deliver deliveries, or it could block its worker forever"
        );
        debug_assert!(
            !self.state.acks.queue().contains(sseq),
            "a message leaves the redelivery queue before it is sent, or it would be sent twice"
        );
    }

    fn send(&mut self, delivery: Delivery) {
        let Delivery { receiver: Receiver { to, completed }, message, sseq, stored, deliveries } =
            delivery;
        let now = self.cx.now;
        let config = &self.settings.config;
        let state = &mut *self.state;
        let dseq = state.cursor.take_dseq();
        let needs_ack = config.ack_policy != AckPolicy::None;
        // Flow control counts the subject that the message is sent to, not the stored one.
        let bytes = to.len() as u64 + size(&message) - message.subject.len() as u64;
        if state.wakeup.is_resuming() {
            self.cx.report(ConsumerEvent::Resumed { to: to.clone() });
        }
        let output = Output::Deliver { to: to.clone(), message, sseq, stored, dseq, deliveries };
        if state.replication.is_on() && needs_ack && !config.flow_control {
            state.replication.hold(dseq, &to, output);
        } else {
            self.cx.out.push(output);
        }
        if needs_ack {
            state.acks.track(self.settings, now, SequencePair { dseq, sseq });
        } else {
            state.acks.pass(SequencePair { dseq, sseq });
        }
        let stored = nanos(stored);
        self.commit(ConsumerCommand::Delivered { dseq, sseq, deliveries, stored, at: now });
        self.count_flow(bytes);
        self.state.activity.touch(now);
        if let Some(Unused { batch, bytes }) = completed {
            // In a replicated consumer, this overtakes the messages that wait to be committed.
            self.cx.out.push(unserved(&to, 409, "Batch Completed", batch, bytes));
        }
        if config.idle_heartbeat > 0 {
            self.state.heartbeat_at = Some(after(now, config.idle_heartbeat));
        }
    }

    /// Takes back a delivery that had no receiver.
    pub(crate) fn on_delivery_failed(&mut self, to: &Subject, sseq: u64) {
        self.state.acks.undo_redelivery(sseq);
        if self.settings.config.is_push() {
            return self.state.activity.unbind();
        }
        self.check_pulls(ReadState::MayHaveMore);
        let state = &mut *self.state;
        state.pulls.undo_delivery(self.cx, &state.replication, to);
        if state.acks.pending().get(&sseq).is_some() && !state.acks.queue().contains(sseq) {
            state.acks.enqueue(sseq);
            state.wakeup.signal_if(!state.pulls.is_empty());
        }
        self.deliver();
    }
}

/// Returns a message as clients get it.
fn as_sent(stored: &StoredMessage, ack: Subject, headers_only: bool) -> Message {
    let mut message = Message {
        subject: stored.subject.clone(),
        reply: Some(ack),
        headers: stored.headers.clone(),
        payload: stored.payload.clone(),
        answered_by: None,
        program_get: None,
    };
    if headers_only {
        message.payload = Bytes::new();
        message = message.with_header("Nats-Msg-Size", &stored.payload.len().to_string());
    }
    message
}

/// Returns the size of a message as it counts against byte limits.
fn size(message: &Message) -> u64 {
    let reply = message.reply.as_ref().map_or(0, |reply| reply.len());
    (message.subject.len() + reply + message.size()) as u64
}
