//! `nats object`: one handler per command, built on the operations of nats.go.

pub(crate) mod bucket;
pub(crate) mod change;
mod content;
pub(crate) mod list;
mod show;
pub(crate) mod transfer;

use windtunnel_engine::client::object::{ObjectError, ObjectResult, Op, hex};
use windtunnel_engine::client::{Call, CallOutcome};

use super::run::describe_failure;
use super::{HandlerResult, HandlerRun, Stop};

/// Runs an operation and returns its result; the inner error is one of the store.
fn try_execute(
    run: &mut HandlerRun<'_>,
    op: Op,
) -> HandlerResult<Result<ObjectResult, ObjectError>> {
    let op = Op { dialect: run.dialect(), ..op };
    match run.await_op(Call::Object(op.into()))? {
        CallOutcome::Object(result) => Ok(result.clone()),
        other => Err(run.fail(describe_failure(other))),
    }
}

/// Runs an operation and returns its result; an error ends the handler.
fn execute(run: &mut HandlerRun<'_>, op: Op) -> HandlerResult<ObjectResult> {
    let result = try_execute(run, op)?;
    result.map_err(|why| print_failure(run, &why))
}

/// Prints why an operation failed.
fn print_failure(run: &mut HandlerRun<'_>, why: &ObjectError) -> Stop {
    let stop = run.fail(why);
    match why {
        ObjectError::DigestMismatch { expected, found } => {
            let digits = |digest: &str| hex(digest).unwrap_or_else(|| digest.to_owned());
            run.hint(format!("Expected  SHA-256 {}", digits(expected)));
            run.hint(format!("Received  SHA-256 {}", digits(found)));
        }
        ObjectError::Unreadable => {
            run.hint(
                "The Go client cannot read the newest meta message, so it waits for another one.",
            );
        }
        ObjectError::BucketNotFound => {
            run.hint(
                "To create it, use 'nats object add'. To list all buckets, use 'nats object ls'.",
            );
        }
        _ => {}
    }
    stop
}
