//! Fast batches: messages that are stored as they arrive, and acknowledged only now and then. A message's
//! reply subject says which batch it belongs to, its number, and what to do with it:
//! `<inbox>.<batch>.<flow>.<ok|fail>.<number>.<operation>.$FI`.
//!
//! `flow` is the number of messages between acknowledgements, and `ok` lets the batch continue after a gap.
//! The limits are those of nats-server.

use std::sync::Arc;

use bytes::Bytes;

use crate::kernel::{Span, Time};
use crate::nats::api::{ApiError, FlowReply, PubAck};
use crate::nats::{Message, Subject};

use super::Stream;
use super::atomic_batch::Abandoned;
use super::headers::KnownHeaders;
use super::leader::Leader;
use super::publish::{Arrival, Checked, PublishDecision};

const REPLY_SUFFIX: &str = ".$FI";
/// The time without a message after which a batch is dropped.
const TIMEOUT: Span = Span::secs(10);
const MAX_ID_BYTES: usize = 64;
const MAX_OPEN_BATCHES: usize = 1_000;
/// The number of messages between acknowledgements if the publisher asks for an invalid one.
const DEFAULT_FLOW: u64 = 10;
/// The maximum number of messages between acknowledgements at the start of a batch.
const FIRST_FLOW: u64 = 500;
/// The maximum number of messages between acknowledgements that a publisher can ask for.
const MAX_FLOW: u64 = 65_535;

/// The replies to the publisher of a fast batch, with their subjects.
pub type FastReplies = Vec<(Subject, Bytes)>;

#[derive(Debug, Clone, Default)]
pub(super) struct FastBatch {
    /// The number of messages between two acknowledgements.
    flow: u64,
    /// True if the batch continues when messages are missing or refused.
    allows_gaps: bool,
    /// The number of the last message that arrived.
    last_number: u64,
    /// The number of the last message that was stored.
    stored: u64,
    /// The number of the last message that was acknowledged.
    acknowledged: u64,
    /// The sequence of the last message that was stored.
    seq: u64,
    /// The number of messages that are proposed and not stored yet.
    inflight: u64,
    last_message_at: Time,
    /// Set when the batch has ended.
    end: Option<BatchEnd>,
}

/// The end of a fast batch.
#[derive(Debug, Clone)]
struct BatchEnd {
    /// The subject for the final acknowledgement, which is sent once everything is stored.
    reply: Subject,
    /// The number of the last message, which the acknowledgement reports as the count.
    last_number: u64,
}

/// The content of a reply subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ReplySubject<'a> {
    id: &'a str,
    flow: u64,
    allows_gaps: bool,
    number: u64,
    operation: Operation,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Operation {
    Start,
    Append,
    /// Store the message and end.
    Commit,
    /// End without this message.
    End,
    Ping,
}

/// Returns whether a reply subject belongs to a fast batch.
pub(crate) fn is_fast(reply: &str) -> bool {
    reply.ends_with(REPLY_SUFFIX)
}

/// What a reply subject says about its message in a fast batch.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FastMessage<'a> {
    /// The ID that the publisher gave the batch.
    pub(crate) batch_id: &'a str,
    /// False if the message only ends the batch or is a ping.
    pub(crate) is_stored: bool,
}

/// Parses the reply subject of a message in a fast batch; `None` for any other subject.
pub(crate) fn parse_fast_batch_reply(reply: &str) -> Option<FastMessage<'_>> {
    let ReplySubject { id, operation, .. } = ReplySubject::parse(reply)?;
    let is_stored = !matches!(operation, Operation::End | Operation::Ping);
    Some(FastMessage { batch_id: id, is_stored })
}

impl<'a> ReplySubject<'a> {
    fn parse(reply: &'a str) -> Option<Self> {
        let mut tokens = reply.strip_suffix(REPLY_SUFFIX)?.rsplit('.');
        let operation = match tokens.next()? {
            "0" => Operation::Start,
            "1" => Operation::Append,
            "2" => Operation::Commit,
            "3" => Operation::End,
            "4" => Operation::Ping,
            _ => return None,
        };
        let number = tokens.next()?.parse().ok()?;
        let allows_gaps = match tokens.next()? {
            "ok" => true,
            "fail" => false,
            _ => return None,
        };
        let flow: i64 = tokens.next()?.parse().ok()?;
        let flow = u64::try_from(flow).ok().filter(|&flow| flow > 0).unwrap_or(DEFAULT_FLOW);
        let id = tokens.next()?;
        // The inbox precedes all this.
        tokens.next().filter(|inbox| !inbox.is_empty())?;
        Some(Self { id, flow: flow.min(MAX_FLOW), allows_gaps, number, operation })
    }
}

fn flow_reply(reply: &Subject, content: &FlowReply) -> (Subject, Bytes) {
    (Arc::clone(reply), content.to_json())
}

impl Leader {
    /// Handles a stored message of a fast batch. `ack` would be its acknowledgement outside a batch; returns
    /// the replies to send instead.
    pub(crate) fn ack_fast_message(&mut self, reply: &Subject, ack: &PubAck) -> FastReplies {
        let Some(parsed) = ReplySubject::parse(reply) else { return Vec::new() };
        let Some(batch) = self.fast.get_mut(parsed.id) else { return Vec::new() };
        batch.inflight = batch.inflight.saturating_sub(1);
        batch.stored = batch.stored.max(parsed.number);
        batch.seq = ack.seq;
        let mut replies = Vec::new();
        let is_complete = batch.end.as_ref().is_some_and(|end| batch.stored >= end.last_number);
        if !is_complete && batch.stored.saturating_sub(batch.acknowledged) >= batch.flow {
            batch.acknowledged = batch.stored;
            replies
                .push(flow_reply(reply, &FlowReply::Ack { seq: batch.stored, msgs: batch.flow }));
        }
        replies.extend(self.finish_fast_batch(parsed.id, ack));
        replies
    }

    /// Returns the acknowledgement of a batch that has ended and whose messages are all stored.
    fn finish_fast_batch(&mut self, id: &str, ack: &PubAck) -> Option<(Subject, Bytes)> {
        let batch = self.fast.get(id)?;
        if batch.inflight > 0 {
            return None;
        }
        let BatchEnd { reply, last_number } = batch.end.clone()?;
        let ack = PubAck {
            stream: ack.stream.clone(),
            domain: ack.domain.clone(),
            seq: batch.seq,
            batch: Some(id.to_owned()),
            count: Some(last_number),
            ..PubAck::default()
        };
        self.fast.remove(id);
        Some((reply, ack.to_json()))
    }

    /// Returns the time at which the next fast batch times out.
    pub(super) fn next_fast_batch_timeout(&self) -> Option<Time> {
        self.fast.values().map(|batch| batch.last_message_at + TIMEOUT).min()
    }

    /// Drops the fast batches that have had no message for too long, and returns them.
    pub(super) fn abandon_timed_out_fast_batches(&mut self, now: Time) -> Vec<Abandoned> {
        let mut timed_out = Vec::new();
        self.fast.retain(|id, batch| {
            let has_timed_out = batch.last_message_at + TIMEOUT <= now;
            if has_timed_out {
                timed_out.push(Abandoned { id: Arc::clone(id), reason: "timeout" });
            }
            !has_timed_out
        });
        timed_out
    }
}

impl Stream {
    /// Checks a message of a fast batch, and returns what to do with it.
    pub(super) fn check_fast_message(
        &self,
        leader: &mut Leader,
        message: &Message,
        known: KnownHeaders<'_>,
        arrival: Arrival<'_>,
    ) -> Result<PublishDecision, ApiError> {
        let reply = message.reply.as_ref().ok_or(ApiError::FAST_PATTERN)?;
        self.check_batchable(message)?;
        if !self.config.allow_batched {
            return Err(ApiError::FAST_DISABLED);
        }
        let parsed = ReplySubject::parse(reply).ok_or(ApiError::FAST_PATTERN)?;
        let ReplySubject { id, number, operation, .. } = parsed;
        // Only its stream and domain are used.
        let ack_template = PubAck::stored(&self.config.name, arrival.domain, 0);
        if id.len() > MAX_ID_BYTES {
            return Err(ApiError::FAST_INVALID_ID);
        }
        let mut replies = Vec::new();
        // A message that is its whole batch starts and ends it.
        let is_only_message = operation == Operation::Commit && number == 1;
        if operation == Operation::Start || (is_only_message && !leader.fast.contains_key(id)) {
            let flow = Self::start_fast_batch(leader, &parsed, arrival.now)?;
            if !is_only_message {
                replies.push(flow_reply(reply, &FlowReply::Ack { seq: 0, msgs: flow }));
            }
        }
        let Some(batch) = leader.fast.get_mut(id) else {
            return Err(match (operation, number) {
                // Ending at number 1 would be an empty batch.
                (Operation::End, 1) => ApiError::FAST_PATTERN,
                _ => ApiError::FAST_UNKNOWN_ID,
            });
        };
        batch.last_message_at = arrival.now;
        if operation == Operation::Ping {
            replies
                .push(flow_reply(reply, &FlowReply::Ack { seq: batch.stored, msgs: batch.flow }));
            return Ok(PublishDecision::Fast { replies, command: None });
        }
        // A repeated message, or one after the end, is ignored.
        if batch.end.is_some() || number <= batch.last_number {
            return Ok(PublishDecision::Fast { replies, command: None });
        }
        let expected = batch.last_number + 1;
        if number > expected {
            replies.push(flow_reply(reply, &FlowReply::Gap { last_seq: expected, seq: number }));
            if !batch.allows_gaps {
                batch.end =
                    Some(BatchEnd { reply: Arc::clone(reply), last_number: batch.last_number });
                replies.extend(leader.finish_fast_batch(id, &ack_template));
                return Ok(PublishDecision::Fast { replies, command: None });
            }
        }
        batch.last_number = number;
        if operation == Operation::End {
            batch.last_number = number - 1;
            batch.end = Some(BatchEnd { reply: Arc::clone(reply), last_number: batch.last_number });
            replies.extend(leader.finish_fast_batch(id, &ack_template));
            return Ok(PublishDecision::Fast { replies, command: None });
        }
        let result = self.check_single(leader, message, known, arrival);
        continue_batch(leader, reply, &parsed, result, replies, &ack_template)
    }

    /// Opens a batch, and returns the number of messages between its acknowledgements.
    fn start_fast_batch(
        leader: &mut Leader,
        parsed: &ReplySubject<'_>,
        now: Time,
    ) -> Result<u64, ApiError> {
        let ReplySubject { id, flow, allows_gaps, number, .. } = *parsed;
        let open_batches = &mut leader.fast;
        if number != 1 || open_batches.contains_key(id) {
            return Err(ApiError::FAST_PATTERN);
        }
        if open_batches.len() >= MAX_OPEN_BATCHES {
            return Err(ApiError::FAST_TOO_MANY_INFLIGHT);
        }
        // If other batches are open, a new one starts slowly.
        let flow = if open_batches.is_empty() { flow.min(FIRST_FLOW) } else { 1 };
        let batch = FastBatch { flow, allows_gaps, last_message_at: now, ..FastBatch::default() };
        open_batches.insert(id.into(), batch);
        Ok(flow)
    }
}

/// Continues or ends a batch after the checks of one message.
fn continue_batch(
    leader: &mut Leader,
    reply: &Subject,
    parsed: &ReplySubject<'_>,
    result: Result<Checked, ApiError>,
    mut replies: FastReplies,
    ack_template: &PubAck,
) -> Result<PublishDecision, ApiError> {
    let ReplySubject { id, number, operation, .. } = *parsed;
    let batch = leader.fast.get_mut(id).ok_or(ApiError::FAST_UNKNOWN_ID)?;
    if operation == Operation::Commit {
        batch.end = Some(BatchEnd { reply: Arc::clone(reply), last_number: number });
    }
    match result {
        Ok(Checked::Store(command)) => {
            batch.inflight += 1;
            return Ok(PublishDecision::Fast { replies, command: Some(command) });
        }
        // It was stored before, so nothing more needs to be done.
        Ok(Checked::Duplicate(_)) => batch.stored = batch.stored.max(number),
        Err(error) => {
            if number == 1 && !batch.allows_gaps {
                leader.fast.remove(id);
                // A batch of one message has no flow reply, and is refused like an ordinary publish.
                // Otherwise the refusal must follow the flow reply for the start.
                let has_flow_reply = !replies.is_empty();
                if !has_flow_reply {
                    return Err(error);
                }
                let refused = PubAck::refused(&ack_template.stream, error).to_json();
                replies.push((Arc::clone(reply), refused));
                return Ok(PublishDecision::Fast { replies, command: None });
            }
            replies.push(flow_reply(reply, &FlowReply::Err { seq: number, error }));
            // The batch ends before this message.
            if !batch.allows_gaps || operation == Operation::Commit {
                batch.end = Some(BatchEnd { reply: Arc::clone(reply), last_number: number - 1 });
            }
        }
    }
    replies.extend(leader.finish_fast_batch(id, ack_template));
    Ok(PublishDecision::Fast { replies, command: None })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fast_batch_reply_subjects_are_parsed() {
        let parsed = ReplySubject::parse("_INBOX.a.b.17.fail.3.2.$FI").unwrap();
        let operation = Operation::Commit;
        let expected = ReplySubject { id: "b", flow: 17, allows_gaps: false, number: 3, operation };
        assert_eq!(parsed, expected);
        assert_eq!(ReplySubject::parse("in.b.-1.ok.1.0.$FI").unwrap().flow, DEFAULT_FLOW);
        assert_eq!(ReplySubject::parse("in.b.99999.ok.1.0.$FI").unwrap().flow, MAX_FLOW);
        for wrong in
            ["b.1.ok.1.0.$FI", "in.b.1.ok.1.5.$FI", "in.b.1.no.1.0.$FI", "in.b.1.ok.x.0.$FI", "$FI"]
        {
            assert_eq!(ReplySubject::parse(wrong), None, "{wrong}");
        }
    }
}
