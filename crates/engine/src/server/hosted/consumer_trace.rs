//! The events of a consumer in the trace, with their causes.
//!
//! The effects of an event follow it in the trace. The events of an unacknowledged message form one chain: it
//! was delivered, so its ack wait ran out, so it is redelivered.

use crate::jetstream::consumer::{ConsumerCommand, ConsumerEvent};
use crate::kernel::EventId;
use crate::nats::api::AckPolicy;
use crate::server::{ConsumerNote, Context, Delivery, Redelivery};

use super::HostedConsumer;
use super::consumer::LastEvent;

impl HostedConsumer {
    /// Records a delivery, which becomes the cause of what follows.
    pub(crate) fn record_delivery(&mut self, cx: &mut Context<'_>, delivery: Delivery) {
        let seq = delivery.seq;
        let last = self.last_events.get(&seq).copied();
        // In a replicated consumer, the proposal of the delivery already has the cause.
        if self.group.is_none()
            && let Some(cause) = last.map(|last| last.event).or_else(|| self.stored_in_burst(seq))
        {
            cx.because(cause);
        }
        let what = if delivery.deliveries > 1 {
            let why = last.map_or(Redelivery::Unknown, |last| last.again);
            ConsumerNote::Redelivered { delivery, why }
        } else {
            ConsumerNote::Delivered(delivery)
        };
        let event = cx.note(self.note(what));
        if self.consumer.config().ack_policy != AckPolicy::None {
            self.last_events.insert(seq, LastEvent { event, again: Redelivery::Unknown });
        }
        cx.because(event);
    }

    /// Returns the event that causes the proposal of a command: for a redelivery, the last event of its
    /// message; for a delivery after a burst, the event that stored it.
    pub(crate) fn cause_of(&self, command: &ConsumerCommand) -> Option<EventId> {
        match command {
            ConsumerCommand::Delivered { sseq, deliveries: 2.., .. } => {
                self.last_events.get(sseq).map(|last| last.event)
            }
            ConsumerCommand::Delivered { sseq, .. } => self.stored_in_burst(*sseq),
            _ => None,
        }
    }

    fn stored_in_burst(&self, seq: u64) -> Option<EventId> {
        let index = self.burst.binary_search_by_key(&seq, |(seq, _)| *seq).ok()?;
        self.burst.get(index).map(|(_, event)| *event)
    }

    /// Records what a consumer reports as `Output::Event`, mostly as a note in the trace. Returns the event
    /// that the caller is to set as the cause of the consumer's following outputs.
    pub(crate) fn record_event(
        &mut self,
        cx: &mut Context<'_>,
        consumer_event: ConsumerEvent,
    ) -> EventId {
        let outer_cause = cx.cause();
        match consumer_event {
            ConsumerEvent::Note(what) => return self.record_note(cx, what),
            // Deliveries to the subject `to` wait for the other events of this time. Keep their cause, so
            // that they get it back when they resume.
            ConsumerEvent::Postponed { to } => self.postponed.push((to, outer_cause)),
            ConsumerEvent::StoredInBurst { sseq } => self.burst.push((sseq, outer_cause)),
            ConsumerEvent::Resumed { to } => {
                let postponed = self.postponed.iter().find(|(subject, _)| *subject == to);
                return postponed.map_or(outer_cause, |(_, cause)| *cause);
            }
            ConsumerEvent::AckWaitOver { sseqs } => {
                for &seq in sseqs.iter() {
                    let last = self.last_events.get(&seq).copied();
                    // The delay of a negative acknowledgement ends as an ack wait does.
                    if last.is_some_and(|last| last.again == Redelivery::Nak) {
                        continue;
                    }
                    cx.because(last.map_or(outer_cause, |last| last.event));
                    let event = cx.note(self.note(ConsumerNote::AckWaitOver { seq }));
                    self.last_events.insert(seq, LastEvent { event, again: Redelivery::AckWait });
                    cx.because(outer_cause);
                }
            }
        }
        outer_cause
    }

    /// Records a note, and continues or ends the chain of its message's events.
    fn record_note(&mut self, cx: &mut Context<'_>, what: ConsumerNote) -> EventId {
        let outer_cause = cx.cause();
        if let ConsumerNote::GaveUp { seq, .. } = what
            && let Some(last) = self.last_events.remove(&seq)
        {
            cx.because(last.event);
        }
        let event = cx.note(self.note(what.clone()));
        cx.because(outer_cause);
        match what {
            ConsumerNote::Acked { seq, all: true } => {
                while let Some((&first, _)) = self.last_events.first().filter(|(it, _)| **it <= seq)
                {
                    self.last_events.remove(&first);
                }
            }
            ConsumerNote::Acked { seq, .. } | ConsumerNote::Terminated { seq } => {
                self.last_events.remove(&seq);
            }
            ConsumerNote::Nak { seq, .. } => {
                self.last_events.insert(seq, LastEvent { event, again: Redelivery::Nak });
            }
            ConsumerNote::InProgress { seq } => {
                self.last_events.insert(seq, LastEvent { event, again: Redelivery::Unknown });
            }
            _ => {}
        }
        event
    }
}
