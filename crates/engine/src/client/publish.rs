//! Publishing to a stream, with acknowledgements: one message after the other, or content in chunks.

use std::ops::Range;
use std::sync::Arc;

use crate::kernel::{Span, Time};
use crate::nats::api::ApiError;
use crate::nats::{Message, NO_RESPONDERS, Subject};

use super::open_op::{Next, OpProgress, OpenOp};
use super::{
    API_TIMEOUT, Behaviour, Call, CallOutcome, Client, Draft, OpId, OpRecord, RETRY_WAIT, Timer,
    Upload,
};

/// Returns whether this is the answer of a server to a message that nobody receives.
pub(super) fn is_no_responders(reply: &Message) -> bool {
    reply.status().is_some_and(|(status, _)| status == NO_RESPONDERS)
}

/// Returns whether an acknowledgement says that the message was not stored.
pub(super) fn is_error(ack: &Message) -> bool {
    ApiError::in_response(&ack.payload).is_some()
}

/// Returns the n-th message of a publish. A step of another operation sends the caller's data, such as the
/// value of a key, in which nothing is a placeholder.
fn nth_message(draft: &Draft, n: u32, now: Time, is_step: bool) -> Message {
    if is_step { draft.clone() } else { draft.nth(n, now) }.into_message()
}

impl OpRecord {
    /// Returns when it began to wait for the ack of a publish, and when it will time out; none unless it
    /// waits for one.
    pub fn ack_wait(&self) -> Option<Range<Time>> {
        if self.outcome.is_some() {
            return None;
        }
        self.progress.ack_wait.clone()
    }

    /// Returns, for an upload, the number of acknowledged messages, and of all messages.
    pub fn upload_progress(&self) -> Option<(u64, u64)> {
        let Call::Upload(upload) = &*self.call else { return None };
        let done = self.upload_acks().into_iter().filter(|has_ack| *has_ack).count();
        Some((done as u64, upload.messages()))
    }

    /// Returns, for the first messages of an upload, whether each has got an ack that is no error. A stream
    /// can reject one chunk and accept the next.
    pub fn upload_acks(&self) -> Vec<bool> {
        let (replies, awaited) = match self.outcome.as_deref() {
            Some(CallOutcome::Acked { acks, .. }) => (&acks[..], None),
            Some(CallOutcome::TimedOut { replies, .. }) => (&replies[..], None),
            _ => (&self.progress.replies[..], Some(&self.progress.awaited)),
        };
        let later = awaited.into_iter().flatten().map(|(_, arrived)| arrived.as_ref());
        replies
            .iter()
            .map(Some)
            .chain(later)
            .map(|ack| ack.is_some_and(|it| !is_error(it)))
            .collect()
    }

    /// Returns the number of messages that a series of publishes leaves out if it ends with this outcome.
    pub(super) fn abandoned_messages(&self, outcome: &CallOutcome) -> u64 {
        let Call::JsPublish { count, .. } = *self.call else { return 0 };
        let has_failed_try = !matches!(outcome, CallOutcome::Acked { .. });
        count.saturating_sub(self.progress.done + u32::from(has_failed_try)).into()
    }
}

impl Client {
    /// Returns the number of messages that it was meant to publish, but has not sent: those after the first
    /// failure of a series, those that its publisher has skipped, and the rest up to that publisher's limit.
    pub fn messages_not_sent(&self) -> u64 {
        let Some(app) = self.app() else { return self.abandoned_messages };
        let remaining = match &**app.behaviour() {
            Behaviour::Publisher(publisher) if publisher.running => {
                publisher.limit.unwrap_or(0).saturating_sub(app.counters().published)
            }
            _ => 0,
        };
        remaining.saturating_add(self.abandoned_messages + app.counters().skipped)
    }

    /// Returns whether it waits for a stream's acknowledgement on this subject.
    pub(crate) fn awaits_ack(&self, reply: &Subject) -> bool {
        self.pending.iter().filter_map(|op| self.ops.get(op)).any(|record| {
            let OpProgress { reply: own, awaited, .. } = &record.progress;
            let publishes = matches!(*record.call, Call::JsPublish { .. } | Call::Upload(_));
            // Searched from the end, as callers ask about a message that was just sent.
            publishes
                && (own.as_ref() == Some(reply) || awaited.iter().rev().any(|(it, _)| it == reply))
        })
    }

    /// Returns the timeout of the publish with this reply subject, if it is one that waits for its ack alone.
    pub(crate) fn own_ack_timeout(&self, reply: &Subject) -> Option<Span> {
        let mut records = self.pending.iter().filter_map(|op| self.ops.get(op));
        records.find_map(|record| match *record.call {
            Call::JsPublish { .. } if record.progress.reply.as_ref() == Some(reply) => {
                Some(record.call.timeout())
            }
            _ => None,
        })
    }

    /// Returns the message of a JetStream publish that waits for a connection before its first try.
    pub(crate) fn unsent_message(&self, op: OpId) -> Option<Message> {
        let record = self.ops.get(&op).filter(|record| record.progress.waits_for_connection)?;
        let Call::JsPublish { message, .. } = &*record.call else { return None };
        Some(nth_message(message, 1, record.started, record.part_of.is_some()))
    }
}

impl OpenOp<'_> {
    /// Publishes the current message, and waits for its acknowledgement.
    pub(super) fn publish_next(&mut self, message: &Draft) {
        let message = nth_message(message, self.progress.done + 1, self.cx.now(), self.is_step);
        self.progress.ack_wait = Some(self.cx.now()..self.cx.now() + self.call.timeout());
        self.request(message, self.call.timeout());
    }

    /// Handles the acknowledgement of the current message.
    pub(super) fn on_ack(&mut self, ack: Message) -> Next {
        let Call::JsPublish { message, count, retries, .. } = self.call else { return Next::Wait };
        self.progress.ack_wait = None;
        if is_no_responders(&ack) {
            if self.progress.tries >= *retries {
                return Next::End(CallOutcome::NoResponders);
            }
            self.progress.tries += 1;
            self.progress.retries += 1;
            self.set_timer(RETRY_WAIT, Timer::Retry);
            return Next::Wait;
        }
        let refused = is_error(&ack);
        self.progress.replies.push(ack);
        self.progress.done += 1;
        self.progress.tries = 0;
        if self.progress.done < *count && !refused {
            self.publish_next(message);
            return Next::Wait;
        }
        let acks = std::mem::take(&mut self.progress.replies);
        Next::End(CallOutcome::Acked { acks, retries: self.progress.retries })
    }

    /// Gives a message its own reply subject, on which an acknowledgement is awaited from now on.
    pub(super) fn expect_ack(&mut self, message: Message) -> Message {
        let reply = self.connection.new_reply(self.cx);
        self.progress.awaited.push((Arc::clone(&reply), None));
        message.with_reply(reply)
    }

    /// Handles the acknowledgement of one of many messages.
    fn on_async_ack(&mut self, ack: Message) -> Next {
        let has_unsent = self.has_unsent();
        let progress = &mut *self.progress;
        let Some(index) = progress.find_awaited(&ack.subject) else { return Next::Wait };
        progress.done += u32::from(progress.awaited[index].1.replace(ack).is_none());
        if has_unsent || (progress.done as usize) < progress.awaited.len() {
            return Next::Wait;
        }
        let acks =
            std::mem::take(&mut progress.awaited).into_iter().filter_map(|(_, arrived)| arrived);
        Next::End(CallOutcome::Acked { acks: acks.collect(), retries: 0 })
    }

    /// Publishes the first chunk, as nats-py does, or all, as nats.go does.
    pub(super) fn begin_upload(&mut self, upload: &Upload) -> Next {
        let size = u64::from(upload.piece).min(upload.content.size());
        let max_payload = self.connection.max_payload;
        if size > max_payload {
            let why = format!(
                "maximum payload exceeded: a chunk has {size} bytes of at most {max_payload}"
            );
            return Next::End(CallOutcome::Invalid(why.into()));
        }
        if upload.messages() == 0 {
            return Next::End(CallOutcome::Acked { acks: Vec::new(), retries: 0 });
        }
        if upload.at_once {
            return self.send_more();
        }
        self.upload_next(upload);
        Next::Wait
    }

    fn upload_next(&mut self, upload: &Upload) {
        let n = self.progress.replies.len() as u64;
        let message = upload.message(n, self.progress.hasher.get_or_insert_default());
        self.request(message, API_TIMEOUT);
    }

    /// Handles the acknowledgement of a chunk.
    pub(super) fn on_chunk_ack(&mut self, upload: &Upload, ack: Message) -> Next {
        if upload.at_once {
            // Every acknowledgement restarts the timeout, which begins when all chunks are sent.
            if !self.has_unsent() {
                self.wait_for(API_TIMEOUT);
            }
            return self.on_async_ack(ack);
        }
        let refused = is_error(&ack);
        self.progress.replies.push(ack);
        if !refused && (self.progress.replies.len() as u64) < upload.messages() {
            self.upload_next(upload);
            return Next::Wait;
        }
        let acks = std::mem::take(&mut self.progress.replies);
        Next::End(CallOutcome::Acked { acks, retries: 0 })
    }
}
