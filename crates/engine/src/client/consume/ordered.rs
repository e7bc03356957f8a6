//! Reading a bucket or an object in order as the libraries do: with ADR-17's ordered consumer, in each
//! library's variant.

use serde_json::json;

use crate::client::connection::{Connection, new_inbox};
use crate::client::consumer::{CreateRequest, ORDERED_ACK_WAIT, ORDERED_HEARTBEAT};
use crate::client::open_op::{Next, OpenOp};
use crate::client::{
    API_TIMEOUT, Call, CallOutcome, ConsumerDraft, Context, Deliver, Delivery, Dialect, OpRecord,
    ReadOptions,
};
use crate::nats::Message;
use crate::nats::protocol::ClientOp;

use super::ConsumeState;

impl ReadOptions {
    /// Returns the request that creates the consumer. Only Go's client uses `name`.
    pub(super) fn request(
        &self,
        draft: &ConsumerDraft,
        stream: &str,
        deliver_subject: &str,
        name: &str,
    ) -> CreateRequest {
        let mut config = draft.config("none");
        config["ack_wait"] = ORDERED_ACK_WAIT.as_nanos().into();
        config["max_deliver"] = 1.into();
        config["replay_policy"] = "instant".into();
        config["flow_control"] = true.into();
        config["idle_heartbeat"] = ORDERED_HEARTBEAT.as_nanos().into();
        if self.headers_only || self.infos > 0 {
            config["headers_only"] = self.headers_only.into();
        }
        config["deliver_subject"] = deliver_subject.into();
        if let Some(threshold) = self.inactive_threshold {
            config["inactive_threshold"] = threshold.as_nanos().into();
        }
        config["num_replicas"] = 1.into();
        config["mem_storage"] = true.into();
        let subject = match self.dialect {
            Dialect::Python => format!("$JS.API.CONSUMER.CREATE.{stream}"),
            Dialect::Go => {
                config["name"] = name.into();
                draft.create_subject(stream, name)
            }
        };
        let body = json!({ "stream_name": stream, "config": config });
        CreateRequest { subject, body: body.to_string() }
    }
}

impl OpRecord {
    /// Returns, for an operation that reads to the end, the number of messages received, and of all messages;
    /// `None` before the first.
    pub fn read_progress(&self) -> Option<(u64, u64)> {
        self.call.read_options().filter(|read_options| read_options.to_end)?;
        let received = match self.outcome.as_deref() {
            Some(CallOutcome::Fetched { messages, .. }) => messages,
            _ => &self.progress.replies,
        };
        let count = received.len() as u64;
        Some((count, count.saturating_add(Delivery::from_message(received.last()?)?.pending)))
    }
}

impl ConsumeState {
    /// Creates an ordered consumer in the way of the library that `how` names.
    pub(super) fn create_reader(
        &mut self,
        op: &mut OpenOp<'_>,
        stream: &str,
        draft: &ConsumerDraft,
        how: &ReadOptions,
    ) {
        let inbox = new_inbox(op.cx);
        let name = op.cx.rng().base62(8);
        let request = how.request(draft, stream, &inbox, &name);
        // nats-py creates its first consumer before it subscribes.
        if self.begin_creating() && how.dialect == Dialect::Python {
            return op.request(Message::new(request.subject, request.body), API_TIMEOUT);
        }
        self.create(op, request, inbox, None);
    }

    /// Returns whether a reader still waits for its first consumer. Then a missing answer ends the operation;
    /// later it causes a retry.
    pub(super) fn awaits_first_reader(&self, op: &OpenOp<'_>) -> bool {
        op.call.read_options().is_some() && self.is_first()
    }

    /// Continues after the consumer is created and subscribed to, with this number of pending messages.
    pub(super) fn on_reader_created(&mut self, op: &mut OpenOp<'_>, pending: u64) -> Next {
        let Call::Ordered { how: Some(how), deliver, .. } = op.call else { return Next::Wait };
        let is_first = self.is_first();
        self.serial += 1;
        match how.dialect {
            Dialect::Python if how.infos > 0 && is_first => {
                self.infos = how.infos;
                self.request_info(op);
                Next::Wait
            }
            // Go's client does not report the end of the initial values to a watch of updates only.
            Dialect::Go if pending == 0 && *deliver != Deliver::New => Next::CaughtUp,
            Dialect::Go | Dialect::Python => Next::Wait,
        }
    }

    fn request_info(&self, op: &mut OpenOp<'_>) {
        let Call::Ordered { stream, .. } = op.call else { return };
        let subject = format!("$JS.API.CONSUMER.INFO.{stream}.{}", self.name);
        op.request(Message::new(subject, ""), ORDERED_HEARTBEAT * 2);
    }

    /// Handles the consumer's info that nats-py requested: the reader has caught up if nothing is pending
    /// and nothing has arrived.
    pub(super) fn on_info(&mut self, op: &mut OpenOp<'_>, pending: u64) -> Next {
        op.wait_for(ORDERED_HEARTBEAT * 2);
        if self.infos > 0 {
            self.request_info(op);
        } else if self.at_end || (pending == 0 && self.stream_seq == 0) {
            return Next::CaughtUp;
        }
        Next::Wait
    }

    /// Deletes the consumer of a reader that ends, as Go's client does without waiting for the answer.
    pub(in crate::client) fn delete_reader(
        &self,
        cx: &mut Context<'_>,
        call: &Call,
        connection: &Connection,
    ) {
        let Call::Ordered { stream, how: Some(how), .. } = call else { return };
        if how.dialect == Dialect::Go {
            let subject = format!("$JS.API.CONSUMER.DELETE.{stream}.{}", self.name);
            let reply = new_inbox(cx);
            let delete = call.api(Message::new(subject, "")).with_reply(reply);
            connection.send(cx, ClientOp::Pub(delete));
        }
    }
}
