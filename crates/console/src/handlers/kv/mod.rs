//! `nats kv`: buckets and keys, with the operations and errors of Go's client, which the CLI uses.

pub(crate) mod bucket;
pub(crate) mod key;
pub(crate) mod read;

use windtunnel_engine::client::kv::{KvEntry, KvError, KvResult, Op, OpKind};
use windtunnel_engine::client::{Call, CallOutcome, InvalidCall};
use windtunnel_engine::nats::api::{ApiError, ServerTime, StreamInfo};
use windtunnel_text::capitalized;

use super::run::describe_failure;
use super::show::date;
use super::{HandlerResult, HandlerRun, Invocation, Stop};
use crate::echo::LineBuilder;

/// Returns an operation on the bucket named by a line's first argument.
fn op(act: OpKind, invocation: &Invocation) -> Op {
    Op::new(act, invocation.word(0))
}

/// Returns an operation on the key named by a line's second argument.
fn key_op(act: OpKind, invocation: &Invocation) -> Op {
    Op { key: invocation.word(1).to_owned(), ..op(act, invocation) }
}

/// Runs an operation. Errors have the same text as in Go's client.
fn execute<'a>(run: &mut HandlerRun<'a>, op: Op) -> HandlerResult<&'a KvResult> {
    let act = op.act;
    let dialect = run.dialect();
    let bucket = op.bucket.clone();
    match run.await_op(Call::Kv(Box::new(Op { dialect, ..op })))? {
        CallOutcome::Kv(Ok(result)) => Ok(result),
        outcome => Err(print_failure(run, act, &bucket, outcome)),
    }
}

/// Prints why an operation failed, and a hint if there is one.
fn print_failure(
    run: &mut HandlerRun<'_>,
    act: OpKind,
    bucket: &str,
    outcome: &CallOutcome,
) -> Stop {
    let stop = run.fail(match outcome {
        CallOutcome::Kv(Err(KvError::Api(error)))
            if act == OpKind::Add && error.err_code == ApiError::STREAM_NAME_EXISTS.err_code =>
        {
            name_in_use_error(bucket)
        }
        // Go's client prints its own error, then the server's.
        CallOutcome::Kv(Err(KvError::Api(error)))
            if act == OpKind::Remove && error.err_code == ApiError::STREAM_NOT_FOUND.err_code =>
        {
            format!("nats: bucket not found: {bucket}\n{}", error_text(act, outcome))
        }
        _ => error_text(act, outcome),
    });
    match outcome {
        CallOutcome::Kv(Err(KvError::BucketNotFound)) => {
            let line = LineBuilder::new("nats kv add").arg(bucket).build();
            run.hint(format!("`nats kv ls` lists all buckets. `{line}` creates this one."));
        }
        CallOutcome::Invalid(InvalidCall { rule: Some(rule), .. }) => {
            run.hint(format!("{}.", capitalized(rule)))
        }
        _ => {}
    }
    stop
}

/// Returns the error of Go's client if a bucket exists with another configuration.
pub(super) fn name_in_use_error(bucket: &str) -> String {
    format!(
        "nats: bucket name already in use: {bucket}\n\
         nats: API error: code=400 err_code=10058 description=stream name already in use"
    )
}

/// Returns the error text of Go's client for a failed operation.
fn error_text(act: OpKind, outcome: &CallOutcome) -> String {
    let writes = act.writes();
    let api = |error: &ApiError| {
        let ApiError { code, err_code, description, .. } = error;
        let text =
            format!("nats: API error: code={code} err_code={err_code} description={description}");
        // A failed publish is wrapped in a second error.
        if writes { format!("nats: {text}") } else { text }
    };
    match outcome {
        CallOutcome::Kv(Err(KvError::Exists(error))) => format!("{}: key exists", api(error)),
        CallOutcome::Kv(Err(KvError::WrongLast(error))) if act == OpKind::Update => {
            format!("{}: nats: key revision mismatch", api(error))
        }
        CallOutcome::Kv(Err(KvError::WrongLast(error) | KvError::Api(error))) => api(error),
        // Go's client does not state the rule; this console prints it as a hint.
        CallOutcome::Invalid(why) => format!("nats: {}", why.problem),
        CallOutcome::NoResponders if writes => "nats: no response from stream".to_owned(),
        other => describe_failure(other),
    }
}

/// Returns the entries that an operation returns.
fn entries<'a>(run: &mut HandlerRun<'a>, op: Op) -> HandlerResult<&'a [KvEntry]> {
    match execute(run, op)? {
        KvResult::Entries(entries) => Ok(entries),
        _ => Ok(&[]),
    }
}

/// Returns the info of the bucket's stream.
fn status<'a>(run: &mut HandlerRun<'a>, invocation: &Invocation) -> HandlerResult<&'a StreamInfo> {
    match execute(run, op(OpKind::Status, invocation))? {
        KvResult::Bucket(info) => Ok(info),
        _ => Err(run.fail("nats: unexpected answer")),
    }
}

/// Returns the time when an entry was stored.
fn created(entry: &KvEntry) -> String {
    date(ServerTime(entry.created))
}
