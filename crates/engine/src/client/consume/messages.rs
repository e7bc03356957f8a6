//! The messages that a consumer delivers to an operation that receives continuously: messages in order,
//! heartbeats, and the ends of pull requests, which are sent again.

use serde_json::json;

use crate::client::consumer::ORDERED_HEARTBEAT;
use crate::client::fetch::pull_request;
use crate::client::open_op::{Next, OpenOp};
use crate::client::{Call, CallOutcome, Delivery, Timer};
use crate::kernel::Span;
use crate::nats::{Message, Subject};

use super::{ConsumeState, RETRY_DELAY};

/// The time after which a request of a continuous pull expires (nats.go, nats.js, nats.rs: 30 s).
pub(in crate::client) const PULL_EXPIRES: Span = Span::secs(30);
/// The interval of the heartbeats for a pull request (nats.js, nats.rs: half of its expiry).
pub(in crate::client) const PULL_HEARTBEAT: Span = Span::secs(15);
/// The number of messages requested from an ordered pull consumer (nats.js: 100).
const ORDERED_BATCH: u32 = 100;

impl ConsumeState {
    /// Handles a message or status from the consumer. Returns `None` for a message that the caller is to
    /// record.
    pub(in crate::client) fn on_message(
        &mut self,
        op: &mut OpenOp<'_>,
        message: &Message,
    ) -> Option<Next> {
        if let Some((code, text)) = message.status() {
            return Some(match code {
                100 => self.on_heartbeat(op, message),
                _ if self.inbox.is_some() => self.on_pull_ended(op, code, text, message),
                _ => Next::Wait,
            });
        }
        if matches!(op.call, Call::Ordered { .. }) {
            let next = self.consumer_seq + 1;
            match Delivery::from_message(message) {
                Some(delivery) if delivery.consumer_seq == next => {
                    self.consumer_seq = next;
                    self.stream_seq = delivery.stream_seq;
                    self.pending = delivery.pending;
                }
                // A message is missing: the next consumer delivers this one again, in order.
                _ => return Some(self.replace_ordered(op, "a message is missing")),
            }
        }
        self.requested = self.requested.saturating_sub(1);
        op.restart_timeout();
        None
    }

    /// Answers a message from the consumer, and requests more.
    pub(in crate::client) fn acknowledge(
        &mut self,
        op: &mut OpenOp<'_>,
        reply: Option<Subject>,
    ) -> Next {
        if let Call::Consume { answer, .. } = op.call {
            op.connection.answer(op.cx, reply, answer.as_ref());
        }
        if self.inbox.is_some() {
            self.pull(op);
        }
        match op.call {
            Call::Ordered { .. } if self.pending == 0 => Next::CaughtUp,
            _ => Next::Wait,
        }
    }

    /// Handles a heartbeat, or a flow control request, which it answers.
    fn on_heartbeat(&mut self, op: &mut OpenOp<'_>, message: &Message) -> Next {
        let stalled = message.header("Nats-Consumer-Stalled").map(Subject::from);
        if let Some(reply) = message.reply.clone().or(stalled) {
            op.connection.publish(op.cx, Message::new(reply, ""));
        }
        let last_delivered =
            message.header("Nats-Last-Consumer").and_then(|seq| seq.parse::<u64>().ok());
        let is_missing =
            last_delivered.is_some_and(|last_delivered| last_delivered != self.consumer_seq);
        if is_missing && matches!(op.call, Call::Ordered { .. }) {
            return self.replace_ordered(op, "a message is missing");
        }
        if self.inbox.is_some() {
            op.wait_for(PULL_HEARTBEAT * 2);
        } else {
            op.restart_timeout();
        }
        Next::Wait
    }

    /// Handles the end of a pull request before all its messages arrived.
    fn on_pull_ended(
        &mut self,
        op: &mut OpenOp<'_>,
        code: u16,
        text: &str,
        message: &Message,
    ) -> Next {
        let can_pull_again =
            matches!(code, 404 | 408) || matches!(text, "Leadership Change" | "Batch Completed");
        if !can_pull_again && matches!(op.call, Call::Ordered { .. }) {
            return self.replace_ordered(op, "the old one cannot be used any more");
        }
        let is_fatal = code == 400 || matches!(text, "Consumer Deleted" | "Consumer is push based");
        if is_fatal {
            let status = Some((code, text.into()));
            return Next::End(CallOutcome::Fetched { messages: Vec::new(), status });
        }
        let undelivered =
            message.header("Nats-Pending-Messages").and_then(|n| n.parse::<u32>().ok());
        self.requested =
            undelivered.map_or(0, |undelivered| self.requested.saturating_sub(undelivered));
        if can_pull_again {
            self.pull(op);
        } else {
            // No leader, or too many requests: don't retry immediately.
            op.unsubscribe();
            op.set_timer(RETRY_DELAY, Timer::Retry);
        }
        Next::Wait
    }

    /// Requests more from a pull consumer, if at most half of the wanted messages are still to come.
    pub(super) fn pull(&mut self, op: &mut OpenOp<'_>) {
        let (stream, consumer, batch) = match op.call {
            Call::Consume { stream, consumer: Some(consumer), batch, .. } => {
                (stream, consumer.clone(), *batch)
            }
            Call::Ordered { stream, .. } => (stream, self.pull_name(), ORDERED_BATCH),
            _ => return,
        };
        let Some(inbox) = self.inbox.clone() else { return };
        if self.requested <= batch / 2 {
            let body = json!({
                "batch": batch - self.requested,
                "expires": PULL_EXPIRES.as_nanos(),
                "idle_heartbeat": PULL_HEARTBEAT.as_nanos(),
            });
            self.requested = batch;
            op.send_to_api(pull_request(stream, &consumer, &body), inbox);
        }
        op.wait_for(PULL_HEARTBEAT * 2);
    }
}

impl OpenOp<'_> {
    /// Restarts the timeout of an ordered consumer, which counts as failed after two missed heartbeats. For
    /// other consumers it cancels the timeout; the next pull sets it again.
    pub(super) fn restart_timeout(&mut self) {
        if matches!(self.call, Call::Ordered { .. }) {
            self.wait_for(ORDERED_HEARTBEAT * 2);
        } else if let Some(timer) = self.progress.timer.take() {
            self.cx.cancel_timer(timer);
        }
    }
}
