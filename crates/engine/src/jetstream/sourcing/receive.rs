//! Deliveries of an origin's consumer: messages, heartbeats and flow control requests.

use crate::kernel::{Rng, Time};
use crate::nats::api::{ApiError, Refusal};
use crate::nats::limits::LimitError;
use crate::nats::subject::matches;
use crate::nats::{Delivery, Headers, Message, Subject};

use super::name::source_header;
use super::{Phase, Sourcing, SourcingKind};

/// The result of a message from the origin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Received {
    /// Nothing needs to be done.
    Nothing,
    /// The consumer waits for this response before it continues.
    Flow(Message),
    /// Messages are missing: the consumer must be replaced.
    Lost,
    /// A message must be stored.
    Accept(Incoming),
}

/// A message of the origin, ready to be stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Incoming {
    /// Its sequence in the origin.
    pub seq: u64,
    /// The origin's sequence of the message that was received before it.
    pub previous_seq: u64,
    /// The time at which the origin stored it.
    pub at: Time,
    message: Result<Message, LimitError>,
}

impl Incoming {
    /// Returns the message, with the subject and the headers that it gets here.
    ///
    /// # Errors
    /// A transform makes its subject too long or too deep.
    pub(crate) fn message(&self) -> Result<&Message, LimitError> {
        self.message.as_ref().map_err(LimitError::clone)
    }
}

impl Sourcing {
    /// Handles a message on the consumer's deliver subject.
    pub fn receive(&mut self, now: Time, message: &Message, rng: &mut Rng) -> Received {
        let Phase::Following { consumer, deliver, .. } = &self.phase else {
            return Received::Nothing;
        };
        if let Some(delivery) = Delivery::from_message(message) {
            if delivery.consumer != *consumer {
                return Received::Nothing;
            }
            self.heard_at = Some(now);
            return self.handle_delivery(&delivery, message, rng);
        }
        // Anything else counts only if it has status 100: a heartbeat or a flow control request.
        if message.subject != *deliver || message.status().is_none_or(|(code, _)| code != 100) {
            return Received::Nothing;
        }
        self.heard_at = Some(now);
        if let Some(reply) = &message.reply {
            return Received::Flow(self.flow_response(reply));
        }
        let last_dseq = message
            .header("Nats-Last-Consumer")
            .and_then(|last_dseq| last_dseq.parse::<u64>().ok());
        if last_dseq.is_some_and(|last_dseq| last_dseq > 0 && last_dseq != self.dseq) {
            return Received::Lost;
        }
        match message.header("Nats-Consumer-Stalled") {
            // As in nats-server's `processInboundMirrorMsg`, this response acknowledges nothing; the consumer
            // sends another flow control request for that.
            Some(subject) => Received::Flow(Message::new(subject, "")),
            None => Received::Nothing,
        }
    }

    /// Returns the flow control response. For a consumer that expects acknowledgements it has the last stored
    /// message.
    fn flow_response(&self, to: &Subject) -> Message {
        let response = Message::new(to.clone(), "");
        if !self.acknowledges() {
            return response;
        }
        let seq = self.seq.to_string();
        let dseq = self.dseq.to_string();
        let pairs = [("Nats-Last-Stream", seq), ("Nats-Last-Consumer", dseq)];
        response.with_headers(Headers::new(pairs))
    }

    fn handle_delivery(
        &mut self,
        delivery: &Delivery,
        message: &Message,
        rng: &mut Rng,
    ) -> Received {
        let Delivery { deliveries, stream_seq: seq, consumer_seq: dseq, pending, .. } = *delivery;
        if deliveries > 1 {
            return Received::Nothing;
        }
        let contiguous = self.dseq.checked_add(1) == Some(dseq);
        if seq <= self.seq {
            // It was accepted before.
            if contiguous {
                self.dseq = dseq;
            }
            return Received::Nothing;
        }
        match self.kind {
            SourcingKind::Source if dseq <= self.dseq => return Received::Nothing,
            SourcingKind::Mirror if self.seq.checked_add(1) == Some(seq) => {}
            // If no delivery is missing, the origin has no matching messages in between.
            _ if !contiguous => return Received::Lost,
            _ => {}
        }
        self.dseq = dseq;
        let previous_seq = std::mem::replace(&mut self.seq, seq);
        self.is_recreated = false;
        self.origin_pending = pending;
        self.lag = pending.saturating_sub(1);
        let message = self.incoming(seq, message, rng);
        Received::Accept(Incoming { seq, previous_seq, at: delivery.stored, message })
    }

    /// Handles a message that could not be stored. Returns whether to ask another consumer for it, as a
    /// source does. A mirror with one replica just goes on if a limit is the reason (observed; see
    /// nats-server's `processInboundMirrorMsg`).
    pub fn reject(&mut self, seq: u64, error: &ApiError, replicated: bool) -> bool {
        if self.kind == SourcingKind::Mirror && !replicated {
            if let Some(Refusal::Full(_)) = error.reason.as_deref() {
                self.shift += 1;
                return false;
            }
            let limits = [
                ApiError::MESSAGE_TOO_LARGE,
                ApiError::STREAM_HEADER_TOO_LARGE,
                ApiError::INSUFFICIENT_RESOURCES,
            ];
            if limits.iter().any(|limit| limit.err_code == error.err_code) {
                return false;
            }
        }
        self.seq = self.seq.min(seq.saturating_sub(1));
        true
    }

    /// Returns the number by which the sequences of a mirror are below those of its origin: it gives the
    /// sequence of a message for which it had no room to the next one. A restart forgets that.
    pub const fn shift(&self) -> u64 {
        self.shift
    }

    /// Lets a mirror use the sequences of its origin again, because it has got more replicas.
    pub(crate) const fn end_shift(&mut self) {
        self.shift = 0;
    }

    /// Notes that a message was dropped, because its stream knew its ID.
    pub const fn drop_duplicate(&mut self, seq: u64) {
        self.duplicate_seq = seq;
    }

    /// Returns the origin's sequence of the last message that was dropped as a duplicate; 0 if there is none,
    /// or if it is to be received again.
    pub const fn duplicate_seq(&self) -> u64 {
        if self.duplicate_seq <= self.seq { self.duplicate_seq } else { 0 }
    }

    /// Returns the message as it is to be stored.
    fn incoming(&self, seq: u64, message: &Message, rng: &mut Rng) -> Result<Message, LimitError> {
        let is_source = self.kind == SourcingKind::Source;
        let is_dropped = |name: &str| {
            name.starts_with("Nats-Expected-")
                || name.starts_with("Nats-Batch-")
                || (is_source && name == "Nats-Stream-Source")
        };
        let mut headers = message.headers.as_ref().and_then(|headers| headers.without(is_dropped));
        if is_source {
            let source_value = source_header(&self.id, seq, &message.subject, &self.identity);
            headers =
                Some(Headers::appended(headers.as_ref(), &[("Nats-Stream-Source", source_value)]));
        }
        let matching = self.transforms.iter().find(|(src, _)| matches(src, &message.subject));
        let subject = match matching {
            Some((_, Some(transform))) => transform.apply(&message.subject, rng)?,
            _ => None,
        };
        let subject = subject.map_or_else(|| message.subject.clone(), Subject::from);
        Ok(Message { headers, ..Message::new(subject, message.payload.clone()) })
    }
}
