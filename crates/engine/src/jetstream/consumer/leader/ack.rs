//! Acknowledgements by clients: ack, nak, in progress, term, and ack with the next request.

use serde::Deserialize;

use crate::jetstream::consumer::ack_subject::AckSubject;
use crate::jetstream::consumer::command::ConsumerCommand;
use crate::jetstream::consumer::nanos::nanos;
use crate::jetstream::consumer::note::ConsumerNote;
use crate::jetstream::consumer::output::Output;
use crate::jetstream::consumer::sequence::SequencePair;
use crate::kernel::Span;
use crate::nats::Subject;
use crate::nats::api::{AckPolicy, ConsumerAdvisory};
use crate::nats::go_json;
use crate::nats::time::parse_go_duration;

use super::Leader;

/// The reason for terminating a message that is no longer in the stream.
const DELETED_REASON: &str = "Unacknowledged message was deleted";
/// The time until the next check of the ack waits after a nak with a delay.
const CHECK_DELAY_AFTER_NAK: Span = Span::millis(10);

/// The way in which a message is acknowledged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AckKind {
    /// By an ack message, which may be sampled for the ack metric.
    Message,
    /// By a termination or a flow control response, which is never sampled.
    Implied,
}

impl Leader<'_, '_> {
    /// Handles a message on an ack subject; its body says which kind of acknowledgement it is.
    pub(crate) fn ack(&mut self, subject: &str, reply: Option<&Subject>, body: &[u8]) {
        let config = &self.settings.config;
        if matches!(config.ack_policy, AckPolicy::None | AckPolicy::FlowControl) {
            return;
        }
        if config.inactive_threshold > 0 {
            self.state.activity.restart(self.cx.now, self.settings.threshold);
        }
        let Some(ack) = AckSubject::parse(subject) else { return };
        let mut confirms_now = true;
        match body {
            b"" | b"+ACK" | b"+OK" => confirms_now = self.acknowledge(ack, reply, AckKind::Message),
            body if body.starts_with(b"+NXT") => {
                self.acknowledge(ack, None, AckKind::Message);
                if let Some(reply) = reply {
                    self.next_request(reply, &body[b"+NXT".len()..]);
                }
                confirms_now = false;
            }
            body if body.starts_with(b"-NAK") => self.nak(ack, &body[b"-NAK".len()..]),
            b"+WPI" => self.restart_ack_wait(ack.sseq),
            body if body.starts_with(b"+TERM") => {
                let reason = String::from_utf8_lossy(body[b"+TERM".len()..].trim_ascii());
                confirms_now = self.terminate(ack, &reason, reply);
            }
            _ => {}
        }
        if confirms_now && let Some(to) = reply {
            self.cx.out.push(Output::Answer { to: to.clone() });
        }
        self.deliver();
    }

    /// Marks a message as acknowledged or terminated. Returns true if the sender may be answered at once;
    /// otherwise it is answered when the command is applied, or not at all.
    pub(super) fn acknowledge(
        &mut self,
        ack: AckSubject,
        reply: Option<&Subject>,
        kind: AckKind,
    ) -> bool {
        let AckSubject { sseq, mut dseq, .. } = ack;
        let config = &self.settings.config;
        let state = &mut *self.state;
        if sseq >= state.cursor.next().sseq && !config.flow_control {
            return false;
        }
        let was_full = state.acks.is_full(config.max_ack_pending);
        let all = config.ack_policy != AckPolicy::Explicit;
        if all {
            if !state.acks.ack_up_to(SequencePair { dseq, sseq }) {
                return true;
            }
            state.wakeup.signal_if(was_full);
            self.cx.note(ConsumerNote::Acked { seq: sseq, all });
        } else if let Some(pending) = state.acks.ack(sseq, state.cursor.delivered()) {
            dseq = pending.dseq;
            state.wakeup.signal_if(was_full);
            if kind == AckKind::Message {
                if self.settings.is_sampled(self.cx.rng) {
                    let AckSubject { deliveries, dseq, .. } = ack;
                    let delay = nanos(self.cx.now).saturating_sub(pending.at);
                    self.cx.advise(ConsumerAdvisory::Acked { dseq, sseq, delay, deliveries });
                }
                self.cx.note(ConsumerNote::Acked { seq: sseq, all });
            }
        }
        self.commit(ConsumerCommand::Acked { dseq, sseq, reply: reply.cloned(), at: self.cx.now });
        false
    }

    /// Negatively acknowledges a message, to be redelivered at once or after a delay.
    fn nak(&mut self, ack: AckSubject, argument: &[u8]) {
        let AckSubject { deliveries, sseq, dseq } = ack;
        let now = self.cx.now;
        let state = &mut *self.state;
        let is_current = dseq > state.acks.floor().dseq && dseq <= state.cursor.next().dseq;
        if !is_current || state.acks.pending().get(&sseq).is_none() {
            return;
        }
        self.cx.advise(ConsumerAdvisory::Nak { dseq, sseq, deliveries });
        let Some(delay) = parse_nak_delay(argument) else {
            self.cx.note(ConsumerNote::Nak { seq: sseq, delay: Span::ZERO });
            state.acks.enqueue(sseq);
            state.wakeup.signal();
            return;
        };
        let span = Span(u64::try_from(delay).unwrap_or(0));
        self.cx.note(ConsumerNote::Nak { seq: sseq, delay: span });
        // Moves the start of the ack wait so that the wait ends with the delay. With backoff, later
        // deliveries wait longer than that.
        let ack_wait = self.settings.config.ack_wait;
        let from = nanos(now).saturating_sub(ack_wait).saturating_add(delay);
        state.acks.delay(sseq, from);
        state.acks.move_timer(Some(now + CHECK_DELAY_AFTER_NAK));
        self.commit(ConsumerCommand::Touched { sseq, from, at: now });
    }

    /// Restarts the ack wait of a message, because a client needs more time.
    fn restart_ack_wait(&mut self, sseq: u64) {
        let at = self.cx.now;
        let from = nanos(self.cx.now);
        if !self.state.acks.touch(sseq, from) {
            return;
        }
        self.cx.note(ConsumerNote::InProgress { seq: sseq });
        self.commit(ConsumerCommand::Touched { sseq, from, at });
    }

    /// Ends the delivery of a message. Returns true if the sender may be answered at once.
    fn terminate(&mut self, ack: AckSubject, reason: &str, reply: Option<&Subject>) -> bool {
        let confirms_now = self.acknowledge(ack, reply, AckKind::Implied);
        let AckSubject { deliveries, sseq, dseq } = ack;
        self.cx.note(ConsumerNote::Terminated { seq: sseq });
        let reason = reason.into();
        self.cx.advise(ConsumerAdvisory::Terminated { dseq, sseq, deliveries, reason });
        confirms_now
    }

    /// Terminates a message that is no longer in the stream. Returns false if it was not pending.
    pub(super) fn terminate_deleted(&mut self, sseq: u64, deliveries: u64) -> bool {
        let Some(pending) = self.state.acks.pending().get(&sseq) else { return false };
        self.terminate(AckSubject { deliveries, sseq, dseq: pending.dseq }, DELETED_REASON, None);
        true
    }

    /// Publishes the advisory of [`Self::terminate_deleted`], and changes nothing.
    pub(super) fn advise_deleted(&mut self, sseq: u64, deliveries: u64) {
        let Some(pending) = self.state.acks.pending().get(&sseq) else { return };
        let dseq = pending.dseq;
        let reason = DELETED_REASON.into();
        self.cx.advise(ConsumerAdvisory::Terminated { dseq, sseq, deliveries, reason });
    }

    /// Gives up a message that was delivered `max_deliver` times or, after the limit was lowered, more often.
    pub(super) fn give_up(&mut self, sseq: u64, deliveries: u64) {
        if self.state.acks.give_up(sseq, self.state.cursor.delivered()).is_some() {
            self.cx.advise(ConsumerAdvisory::MaxDeliver { sseq, deliveries });
            self.cx.note(ConsumerNote::GaveUp { seq: sseq, deliveries });
            self.commit(ConsumerCommand::Exceeded { sseq, deliveries, at: self.cx.now });
        }
    }
}

/// Returns the delay in a negative acknowledgement, in nanoseconds. None if there is none or it cannot be
/// read, which has the same effect.
fn parse_nak_delay(argument: &[u8]) -> Option<i64> {
    #[derive(Deserialize)]
    struct Options {
        #[serde(default)]
        delay: i64,
    }
    let argument = argument.trim_ascii();
    match argument.first()? {
        b'{' => go_json::from_slice(argument).ok().map(|Options { delay }| delay),
        _ => parse_go_duration(std::str::from_utf8(argument).ok()?).ok(),
    }
}
