//! Operations that have not ended, with the connection they use.
//!
//! The client looks an operation up once for each event. Code that gets an [`OpenOp`] need not check again
//! that it exists and has not ended.

use std::ops::Range;
use std::sync::Arc;

use crate::kernel::{Span, Time, TimerId};
use crate::nats::protocol::{ClientOp, Sid};
use crate::nats::{Message, Subject};

use super::connection::Connection;
use super::object::Hasher;
use super::{Call, CallOutcome, Context, OpId, Timer};

/// The requests of an operation, and the replies so far.
#[derive(Debug, Clone, Default)]
pub(super) struct OpProgress {
    /// The subscription it receives on.
    pub(super) sid: Option<Sid>,
    /// The subject on which it waits for a reply.
    pub(super) reply: Option<Subject>,
    /// Counts the timers set, to recognise outdated ones.
    pub(super) attempt: u64,
    /// The number of messages published and answered.
    pub(super) done: u32,
    /// The retries of the current message.
    pub(super) tries: u32,
    /// The retries of all messages.
    pub(super) retries: u32,
    /// The replies so far.
    pub(super) replies: Vec<Message>,
    /// The expected acknowledgements, if there are several: their subjects, and those that have arrived.
    pub(super) awaited: Vec<(Subject, Option<Message>)>,
    /// The number of messages that were written to the connection, of a call that sends many at once.
    pub(super) sent: u32,
    /// The digest of the chunks that it has sent.
    pub(super) hasher: Option<Box<Hasher>>,
    pub(super) timer: Option<TimerId>,
    /// The time at which it gives up, if it has a limit.
    pub(super) deadline: Option<Time>,
    /// The start and the end of its wait for the ack of a publish.
    pub(super) ack_wait: Option<Range<Time>>,
    /// True if it waits for a connection before it can continue.
    pub(super) waits_for_connection: bool,
}

impl OpProgress {
    /// Returns the index of the expected acknowledgement with this subject. Most come in order, so the search
    /// begins after those that have arrived.
    pub(super) fn find_awaited(&self, subject: &Subject) -> Option<usize> {
        let arrived = self.awaited.len().min(self.done as usize);
        (arrived..self.awaited.len()).chain(0..arrived).find(|n| self.awaited[*n].0 == *subject)
    }
}

/// An operation that has not ended.
pub(super) struct OpenOp<'a> {
    pub(super) id: OpId,
    pub(super) call: &'a Call,
    /// True if it is a step of another operation.
    pub(super) is_step: bool,
    pub(super) progress: &'a mut OpProgress,
    pub(super) connection: &'a mut Connection,
    pub(super) cx: &'a mut Context<'a>,
}

/// The next state of an operation after an event.
#[derive(Debug)]
pub(super) enum Next {
    /// It waits for the next event.
    Wait,
    /// It begins again, now or after the reconnect.
    Restart,
    /// It has received all messages that existed when it started.
    CaughtUp,
    End(CallOutcome),
}

impl OpenOp<'_> {
    /// Sends a request, and waits for the reply.
    pub(super) fn request(&mut self, message: Message, timeout: Span) {
        let reply = self.connection.new_reply(self.cx);
        self.progress.reply = Some(Arc::clone(&reply));
        self.wait_for(timeout);
        self.send_to_api(message, reply);
    }

    /// Sends a request. If it is for the JetStream API, it goes to the domain of the call.
    pub(super) fn send_to_api(&mut self, request: Message, reply: Subject) {
        self.connection.send(self.cx, ClientOp::Pub(self.call.api(request).with_reply(reply)));
    }

    /// Sets the timeout for the next reply, in place of the previous timeout.
    pub(super) fn wait_for(&mut self, span: Span) {
        self.set_timer(span, Timer::Late);
    }

    /// Sets its timer, in place of the previous one.
    pub(super) fn set_timer(&mut self, span: Span, timer: fn(OpId, u64) -> Timer) {
        self.progress.attempt += 1;
        let timer = self.cx.set_timer(span, timer(self.id, self.progress.attempt));
        if let Some(old) = self.progress.timer.replace(timer) {
            self.cx.cancel_timer(old);
        }
    }

    pub(super) fn subscribe(&mut self, subject: &str, queue: Option<&str>) -> Sid {
        let sid = self.connection.subscribe(self.cx, self.id, subject, queue);
        self.progress.sid = Some(Arc::clone(&sid));
        sid
    }

    pub(super) fn unsubscribe(&mut self) {
        if let Some(sid) = self.progress.sid.take() {
            let by_server = false;
            self.connection.unsubscribe(self.cx, sid, by_server);
        }
    }
}
