//! The user's last call as code, and its answer in a few words.

use windtunnel_console::{describe_failed_call, ibytes};
use windtunnel_engine::client::kv::{KvEntry, KvResult, Operation};
use windtunnel_engine::client::object::ObjectResult;
use windtunnel_engine::client::{Call, CallOutcome};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::nats::api::response::{MsgGetResponse, decode_base64};
use windtunnel_engine::nats::{Message, go_json};
use windtunnel_engine::world::World;
use windtunnel_samples::{self as samples, Code};
use windtunnel_text::count;

/// The most characters of a value that an answer quotes.
const MAX_QUOTED: usize = 40;

/// A call that the user has made, with its answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LastCall {
    /// The call.
    pub code: Code,
    /// The answer so far.
    pub answer: CallAnswer,
}

/// The answer to a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallAnswer {
    /// None has come yet.
    Waiting,
    /// The call has succeeded, with this result.
    Value(String),
    /// The call has failed, with this error of the client library or the server.
    Error(String),
}

/// Returns the last call that a person has made at or after a time.
pub fn last_call(world: &World, since: Time) -> Option<LastCall> {
    let call = samples::latest_call(world).filter(|call| call.record.started >= since)?;
    let answer = match call.record.outcome.as_deref() {
        Some(CallOutcome::Sent { .. }) if matches!(*call.record.call, Call::Answer { .. }) => {
            CallAnswer::Value("sent".to_owned())
        }
        Some(outcome) => answer(&call.record.call, outcome),
        None if world.is_down(call.client) => {
            CallAnswer::Error(format!("{} has crashed", world.name(call.client)))
        }
        None => CallAnswer::Waiting,
    };
    Some(LastCall { code: call.code, answer })
}

fn answer(call: &Call, outcome: &CallOutcome) -> CallAnswer {
    if let Some(error) = outcome.error() {
        return CallAnswer::Error(format!("nats: {} ({})", error.description, error.err_code));
    }
    CallAnswer::Value(match outcome {
        CallOutcome::Sent { .. } => "sent without an ack".to_owned(),
        // Of several acks, the code beside it prints this one first.
        CallOutcome::Acked { acks, .. } => acks.first().and_then(ack).unwrap_or_else(done),
        CallOutcome::Fetched { messages, .. } => count(messages.len() as u64, "message"),
        CallOutcome::Kv(Ok(result)) => describe_kv_result(result),
        CallOutcome::Object(Ok(result)) => describe_object_result(result),
        CallOutcome::Replies(replies) => {
            replies.last().and_then(stored_message).unwrap_or_else(done)
        }
        _ => return CallAnswer::Error(describe_failed_call(call, outcome)),
    })
}

fn done() -> String {
    "done".to_owned()
}

fn ack(message: &Message) -> Option<String> {
    let ack = PubAck::in_answer(message)?;
    let duplicate = if ack.duplicate { ", a duplicate" } else { "" };
    let domain = ack.domain.map(|domain| format!(" of {domain}")).unwrap_or_default();
    Some(format!("sequence {} in {}{domain}{duplicate}", ack.seq, ack.stream))
}

/// Returns the subject and the headers of the message in an answer to a request for one.
fn stored_message(answer: &Message) -> Option<String> {
    let message = go_json::from_slice::<MsgGetResponse>(&answer.payload).ok()?.message?;
    let headers = message.hdrs.as_deref().and_then(decode_base64).unwrap_or_default();
    let headers = String::from_utf8_lossy(&headers);
    // The first line only names the protocol.
    let lines = headers.lines().skip(1).filter(|line| !line.is_empty());
    let title = format!("message {} on {}", message.seq, message.subject);
    Some(lines.fold(title, |text, line| format!("{text}\n{line}")))
}

fn describe_kv_result(result: &KvResult) -> String {
    match result {
        KvResult::Revision(revision) => format!("revision {revision}"),
        KvResult::Entry(found) => entry(found),
        KvResult::Entries(entries) => entries.iter().map(entry).collect::<Vec<_>>().join("\n"),
        KvResult::Keys(keys) => count(keys.len() as u64, "key"),
        KvResult::Done | KvResult::Bucket(_) | KvResult::Buckets(_) | KvResult::Purged(_) => done(),
    }
}

fn entry(entry: &KvEntry) -> String {
    let text = String::from_utf8_lossy(&entry.value);
    let value = match entry.operation {
        Operation::Put if text.chars().count() > MAX_QUOTED => {
            format!("\"{}…\"", text.chars().take(MAX_QUOTED).collect::<String>())
        }
        Operation::Put => format!("\"{text}\""),
        Operation::Delete => "DEL".to_owned(),
        Operation::Purge => "PURGE".to_owned(),
    };
    format!("{value} at revision {}", entry.revision)
}

fn describe_object_result(result: &ObjectResult) -> String {
    match result {
        ObjectResult::Stored(info) | ObjectResult::Info(info, _) => {
            format!("{} in {}", ibytes(info.size), count(info.chunks, "chunk"))
        }
        ObjectResult::Downloaded(got) => {
            format!("{}, and the digest matches", ibytes(got.info.size))
        }
        ObjectResult::List(objects) => count(objects.len() as u64, "object"),
        ObjectResult::Bucket(_) | ObjectResult::Gone => done(),
    }
}
