//! The writes to a key: messages to its subject, whose headers tell the kind of change.

use serde_json::json;

use crate::client::kv::{KvError, KvResult, Op, OpKind, Operation};
use crate::client::{Deliver, Dialect, Draft};
use crate::kernel::Span;
use crate::nats::LAST_SUBJECT_SEQUENCE;
use crate::nats::api::response::EmptyResponse;
use crate::nats::api::{ApiError, PubAck};
use crate::nats::time::go_duration;

use super::bucket::{
    BoundBucket, Result, WATCH_INFOS, answer, bind, entries, entry, ordered, to_end,
};
use crate::client::operations::{Script, StepResult};

/// The default age from which markers are removed (nats-py, Go: 30 min).
const DEFAULT_MARKER_AGE: Span = Span::secs(30 * 60);

/// The headers of a message, in order.
type Headers = Vec<(String, String)>;

fn header(name: &str, value: impl ToString) -> (String, String) {
    (name.to_owned(), value.to_string())
}

/// Returns the TTL header: nats-py writes whole seconds, Go's client a duration.
fn ttl(op: &Op) -> Option<(String, String)> {
    let ttl = op.ttl?;
    Some(match op.dialect {
        Dialect::Python => header("Nats-TTL", ttl.as_nanos() / 1_000_000_000),
        Dialect::Go => header("Nats-TTL", go_duration(ttl.as_nanos())),
    })
}

/// Publishes a message to the key's subject, and returns the new revision or the error.
fn send(
    op: &Op,
    script: &mut Script<'_>,
    bucket: &BoundBucket,
    headers: Headers,
    text: &str,
) -> StepResult<Result<u64>> {
    let subject = format!("{}{}", bucket.writes, op.key);
    let message = Draft { subject, headers, text: text.to_owned(), ..Draft::default() };
    let PubAck { error, seq, .. } = script.publish(message)?;
    Ok(match error {
        Some(error) if is_conflict(&error) => Err(KvError::WrongLast(error)),
        Some(error) => Err(KvError::Api(error)),
        None if seq == 0 => Err(KvError::Unreadable),
        None => Ok(seq),
    })
}

/// Returns whether another client was first: the last message has changed, or another write is in progress.
fn is_conflict(error: &ApiError) -> bool {
    [ApiError::WRONG_LAST_SEQUENCE_CODE, ApiError::WRONG_LAST_SEQUENCE_UNKNOWN.err_code]
        .contains(&error.err_code)
}

/// Writes a value; an update requires that the last revision is the expected one.
pub(super) fn put(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let mut headers = Headers::new();
    if op.act == OpKind::Update {
        headers.push(header(LAST_SUBJECT_SEQUENCE, op.revision.unwrap_or(0)));
        headers.extend(ttl(op));
    }
    Ok(KvResult::Revision(send(op, script, &bucket, headers, &op.value)??))
}

/// Writes a value if the key has none. The server only checks that there is no message, so a marker is in the
/// way: the client reads the marker, and then requires that it is still the last message.
pub(super) fn create(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let headers = |last: u64| {
        let mut headers = vec![header(LAST_SUBJECT_SEQUENCE, last)];
        headers.extend(ttl(op));
        headers
    };
    let refusal = match send(op, script, &bucket, headers(0), &op.value)? {
        Ok(revision) => return Ok(KvResult::Revision(revision)),
        Err(KvError::WrongLast(error)) => error,
        Err(why) => return Err(why.into()),
    };
    match entry(op, script, &bucket, &op.key, None)? {
        Ok(entry) if entry.operation != Operation::Put => {
            let headers = headers(entry.revision);
            Ok(KvResult::Revision(send(op, script, &bucket, headers, &op.value)??))
        }
        // nats-py reports why the read failed, Go's client always that the key exists.
        Err(why) if op.dialect == Dialect::Python => Err(why.into()),
        Ok(_) | Err(_) => Err(KvError::Exists(refusal).into()),
    }
}

/// Marks a key as deleted; a purge also removes its history.
pub(super) fn delete(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let mut headers = match op.act {
        OpKind::Purge => vec![header("KV-Operation", "PURGE"), header("Nats-Rollup", "sub")],
        _ => vec![header("KV-Operation", "DEL")],
    };
    // Both clients treat 0 as no condition; nats-py has no condition for a purge.
    let supports_condition = op.act == OpKind::Delete || op.dialect == Dialect::Go;
    if let Some(last) = op.revision.filter(|last| supports_condition && *last > 0) {
        headers.push(header(LAST_SUBJECT_SEQUENCE, last));
    }
    if op.act == OpKind::Purge {
        headers.extend(ttl(op));
    }
    Ok(KvResult::Revision(send(op, script, &bucket, headers, "")??))
}

/// Removes deleted keys: old ones completely, younger ones except for their marker.
pub(super) fn purge_deletes(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let headers_only = false;
    let call =
        ordered(op, &bucket, &[], Deliver::LastPerSubject, to_end(headers_only, WATCH_INFOS));
    let older_than = op.older_than.unwrap_or(DEFAULT_MARKER_AGE);
    let mut purged = 0;
    for entry in entries(op, script.read(call)?) {
        if entry.operation == Operation::Put {
            continue;
        }
        let age = entry.created.map(|created| script.now.since(created));
        let is_old = older_than == Span::ZERO || age.is_some_and(|age| age > older_than);
        let filter = format!("{}{}", bucket.reads, entry.key);
        let body = if is_old {
            json!({ "filter": filter })
        } else {
            json!({ "filter": filter, "keep": 1 })
        };
        let body = body.to_string();
        let answered = script.api(&format!("STREAM.PURGE.{}", op.stream()), body)?;
        answer::<EmptyResponse>(answered)?;
        purged += 1;
    }
    Ok(KvResult::Purged(purged))
}
