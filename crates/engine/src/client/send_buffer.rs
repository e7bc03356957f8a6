//! Sends many messages a few at a time, as the buffer of a socket would. So the steps are short, the first
//! messages are stored while others still wait, and a call can be cancelled in between.

use crate::kernel::Span;
use crate::nats::Message;
use crate::nats::protocol::ClientOp;

use super::open_op::{Next, OpenOp};
use super::{API_TIMEOUT, Call, CallOutcome, Client, OpId, Timer};

/// The most messages that are written at once.
pub(super) const BUFFER_MESSAGES: usize = 100;
/// The number of bytes in the buffer after which no further message is written.
const BUFFER_BYTES: usize = 1 << 20;
/// The time until the buffer is empty again. That makes 100,000 messages or a gigabyte a second.
pub(super) const DRAIN_TIME: Span = Span::millis(1);

impl Call {
    /// Returns the number of messages that it sends without waiting for an answer in between.
    fn messages_at_once(&self) -> u32 {
        match self {
            Self::Publish { count, .. } => *count,
            Self::Upload(upload) if upload.at_once => {
                u32::try_from(upload.messages()).unwrap_or(u32::MAX)
            }
            _ => 0,
        }
    }
}

impl OpenOp<'_> {
    /// Returns whether some of the messages that the call sends at once still wait for room in the buffer.
    pub(super) fn has_unsent(&self) -> bool {
        self.progress.sent < self.call.messages_at_once()
    }

    /// Fills the buffer. After the last message, a plain publish ends, and others wait for their answers.
    pub(super) fn send_more(&mut self) -> Next {
        let mut bytes = 0;
        for _ in 0..BUFFER_MESSAGES {
            let has_room = self.has_unsent() && bytes < BUFFER_BYTES;
            if !has_room {
                break;
            }
            let Some(message) = self.next_message() else { break };
            bytes += message.subject.len() + message.size();
            self.connection.send(self.cx, ClientOp::Pub(message));
        }
        match self.call {
            _ if self.has_unsent() => self.set_timer(DRAIN_TIME, Timer::Retry),
            Call::Publish { count, .. } => {
                return Next::End(CallOutcome::Sent { messages: u64::from(*count) });
            }
            _ => self.wait_for(API_TIMEOUT),
        }
        Next::Wait
    }

    /// Makes the next message. None is made before its turn, so those that wait take no memory.
    fn next_message(&mut self) -> Option<Message> {
        let index = self.progress.sent;
        self.progress.sent += 1;
        Some(match self.call {
            Call::Publish { message, .. } => message.nth(index + 1, self.cx.now()).into_message(),
            Call::Upload(upload) => {
                let hasher = self.progress.hasher.get_or_insert_default();
                let message = upload.message(u64::from(index), hasher);
                self.expect_ack(message)
            }
            _ => return None,
        })
    }
}

/// A call with more messages than fit into the buffer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BurstCall {
    /// The number by which it can be cancelled.
    pub op: OpId,
    /// The number of messages that were sent so far.
    pub done: u64,
    /// The total number of messages to send.
    pub all: u64,
}

impl Client {
    /// Returns the first call with more messages than fit into the buffer, if one is under way.
    pub fn burst(&self) -> Option<BurstCall> {
        self.pending.iter().find_map(|op| {
            let record = self.ops.get(op).filter(|it| !it.progress.waits_for_connection)?;
            let (done, all) = match *record.call {
                Call::JsPublish { count, .. } => (record.progress.done, count),
                Call::Publish { count, .. } => (record.progress.sent, count),
                _ => return None,
            };
            let call = BurstCall { op: *op, done: done.into(), all: all.into() };
            (call.all > BUFFER_MESSAGES as u64).then_some(call)
        })
    }
}
