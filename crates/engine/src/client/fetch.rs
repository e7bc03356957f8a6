//! Fetching from a pull consumer: one request, which the server ends with a status.

use std::sync::Arc;

use serde_json::Value;

use crate::kernel::Span;
use crate::nats::{Message, NO_RESPONDERS};

use super::connection::new_inbox;
use super::open_op::{Next, OpenOp};
use super::{API_TIMEOUT, Call, CallOutcome};

/// The time that a client waits for the end of a fetch after it expired on the server (nats.go: 1 s).
const GRACE: Span = Span::secs(1);

/// Builds a pull request for a consumer.
pub(super) fn pull_request(stream: &str, consumer: &str, body: &Value) -> Message {
    Message::new(format!("$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}"), body.to_string())
}

impl OpenOp<'_> {
    /// Starts a fetch, with an inbox of its own.
    pub(super) fn begin_fetch(&mut self) {
        let Call::Next {
            stream,
            consumer,
            batch,
            expires,
            no_wait,
            heartbeat,
            max_bytes,
            more,
            ..
        } = self.call
        else {
            return;
        };
        let inbox = new_inbox(self.cx);
        self.subscribe(&inbox, None);
        let mut body = Value::Object(more.clone());
        for (name, number) in [
            ("batch", Some(u64::from(*batch))),
            ("expires", expires.map(Span::as_nanos)),
            ("idle_heartbeat", heartbeat.map(Span::as_nanos)),
            ("max_bytes", *max_bytes),
        ] {
            if let Some(number) = number {
                body[name] = number.into();
            }
        }
        if *no_wait {
            body["no_wait"] = true.into();
        }
        self.send_to_api(pull_request(stream, consumer, &body), inbox);
        let limit = match expires {
            Some(expires) => Some(*expires + GRACE),
            None => no_wait.then_some(API_TIMEOUT),
        };
        self.progress.deadline = limit.map(|limit| self.cx.now() + limit);
        self.wait_for_server(*heartbeat);
    }

    /// Waits for the next message or heartbeat: two heartbeat intervals, but not beyond the end of the fetch.
    fn wait_for_server(&mut self, heartbeat: Option<Span>) {
        let left = self.progress.deadline.map(|deadline| deadline.since(self.cx.now()));
        let silence = heartbeat.map(|heartbeat| heartbeat * 2);
        if let Some(span) = [left, silence].into_iter().flatten().min() {
            self.wait_for(span);
        }
    }

    /// Handles a message or status for a fetch. Returns `None` for a message that the caller is to record.
    pub(super) fn on_fetched(&mut self, message: &Message) -> Option<Next> {
        let Call::Next { heartbeat, .. } = self.call else { return None };
        let status = message.status();
        if status.is_none() {
            self.progress.replies.push(message.clone());
        }
        match status {
            None | Some((100, _)) => self.wait_for_server(*heartbeat),
            Some((NO_RESPONDERS, _)) => return Some(Next::End(CallOutcome::NoResponders)),
            Some((code, text)) => return Some(self.end_fetch(Some((code, text.into())))),
        }
        status.map(|_| Next::Wait)
    }

    /// Ends the fetch with the messages it has.
    pub(super) fn end_fetch(&mut self, status: Option<(u16, Arc<str>)>) -> Next {
        let messages = std::mem::take(&mut self.progress.replies);
        Next::End(CallOutcome::Fetched { messages, status })
    }
}
