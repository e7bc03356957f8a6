//! Sends many messages a few at a time, as the buffer of a socket would. So the steps are short, the first
//! messages are stored while others still wait, and a call can be cancelled in between.

use crate::kernel::Span;
use crate::nats::Message;
use crate::nats::protocol::ClientOp;

use super::open_op::{Next, OpenOp};
use super::{API_TIMEOUT, Call, Client, Outcome, Timer};

/// The most messages that are written at once …
pub(super) const BUFFER_MESSAGES: usize = 100;
/// … and the bytes after which no further one is.
const BUFFER_BYTES: usize = 1 << 20;
/// The time until the buffer is empty again. That makes 100,000 messages or a gigabyte a second.
pub(super) const DRAIN: Span = Span::millis(1);

impl OpenOp<'_> {
    /// Begins to send these messages.
    pub(super) fn send_all(&mut self, messages: impl IntoIterator<Item = Message>) -> Next {
        self.progress.unsent = messages.into_iter().collect();
        self.send_more()
    }

    /// Fills the buffer. After the last message, a plain publish ends, and others wait for their answers.
    pub(super) fn send_more(&mut self) -> Next {
        let mut bytes = 0;
        for _ in 0..BUFFER_MESSAGES {
            let Some(message) = self.progress.unsent.pop_front_if(|_| bytes < BUFFER_BYTES) else {
                break;
            };
            bytes += message.size();
            let is_last = self.progress.unsent.is_empty();
            if is_last && matches!(self.call, Call::JsPublishAll { atomic: true, .. }) {
                // It commits the batch, and only it is acknowledged.
                self.request(message, API_TIMEOUT);
                return Next::Wait;
            }
            self.connection.send(self.cx, ClientOp::Pub(message));
        }
        match self.call {
            _ if !self.progress.unsent.is_empty() => self.set_timer(DRAIN, Timer::Retry),
            Call::Publish { count, .. } => {
                return Next::End(Outcome::Sent { messages: u64::from(*count) });
            }
            _ => self.wait_for(API_TIMEOUT),
        }
        Next::Wait
    }
}

impl Client {
    /// Returns how many messages it has sent for a call with more than fit into the buffer, and how many
    /// that has in all.
    pub fn burst(&self) -> Option<(u64, u64)> {
        let open = self.pending.iter().filter_map(|op| self.ops.get(op));
        let mut counts = open.filter(|it| !it.progress.waits_for_connection).filter_map(|record| {
            let progress = &record.progress;
            match *record.call {
                Call::JsPublish { count, .. } => Some((u64::from(progress.done), u64::from(count))),
                Call::Publish { count, .. } | Call::JsPublishAll { count, .. } => {
                    let all = u64::from(count);
                    Some((all.saturating_sub(progress.unsent.len() as u64), all))
                }
                _ => None,
            }
        });
        counts.find(|(_, all)| *all > BUFFER_MESSAGES as u64)
    }
}
