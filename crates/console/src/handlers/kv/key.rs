//! `nats kv put`, `create`, `update`, `del`, `purge` and `revert`: commands that change a key.

use windtunnel_engine::client::kv::{KvResult, Op, OpKind};
use windtunnel_engine::kernel::Span;

use super::read::{print_history, shortened, value};
use super::{entries, execute, key_op, op};
use crate::echo::LineBuilder;
use crate::handlers::{HandlerResult, HandlerRun, Invocation};

/// Stores the value in a line of this command; if there is none, the real CLI reads it from its input.
fn store(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    command: &str,
    op: Op,
) -> HandlerResult {
    let Some(value) = invocation.arg(2) else {
        let stop = run.fail("there is no input to read a value from");
        let line = LineBuilder::new(command).arg(&op.bucket).arg(&op.key).arg("VALUE").build();
        run.hint(format!("Add the value: {line}"));
        return Err(stop);
    };
    execute(run, op.value(value))?;
    run.print(value);
    Ok(())
}

/// Returns the TTL of a key or marker; to the CLI, 0 means none.
fn ttl(invocation: &Invocation) -> Option<Span> {
    invocation.span("ttl").filter(|ttl| *ttl > Span::ZERO)
}

/// Returns the key or the bucket that a line names, for a question.
fn target_text(invocation: &Invocation) -> String {
    let bucket = invocation.word(0);
    invocation
        .arg(1)
        .map_or_else(|| format!("bucket {bucket}"), |key| format!("key {bucket} > {key}"))
}

/// `nats kv put`
pub(crate) fn put(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    store(run, invocation, "nats kv put", key_op(OpKind::Put, invocation))
}

/// `nats kv create`
pub(crate) fn create(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let create = Op { ttl: ttl(invocation), ..key_op(OpKind::Create, invocation) };
    store(run, invocation, "nats kv create", create)
}

/// `nats kv update`
pub(crate) fn update(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let revision = invocation.word(3).parse().unwrap_or(0);
    store(run, invocation, "nats kv update", key_op(OpKind::Update, invocation).revision(revision))
}

/// `nats kv del`: deletes a key, or the bucket if no key is given.
pub(crate) fn del(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    run.confirm("", &format!("Delete {}", target_text(invocation)))?;
    let bucket = invocation.word(0);
    match invocation.arg(1) {
        Some(key) => {
            execute(run, key_op(OpKind::Delete, invocation))?;
            run.hint(format!(
                "Key {key} of {bucket} was marked as deleted. (The real CLI prints nothing.)"
            ));
        }
        None => {
            execute(run, op(OpKind::Remove, invocation))?;
            run.hint(format!("Bucket {bucket} was removed. (The real CLI prints nothing.)"));
        }
    }
    Ok(())
}

/// `nats kv purge`
pub(crate) fn purge(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    run.confirm("", &format!("Purge {}", target_text(invocation)))?;
    execute(run, Op { ttl: ttl(invocation), ..key_op(OpKind::Purge, invocation) })?;
    let bucket = invocation.word(0);
    let key = invocation.word(1);
    run.hint(format!(
        "The history of key {key} of {bucket} was removed. (The real CLI prints nothing.)"
    ));
    Ok(())
}

/// `nats kv revert`: writes the value of an old revision again, unless the key has changed meanwhile.
pub(crate) fn revert(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let history = entries(run, key_op(OpKind::History, invocation))?;
    let [_, .., last] = history else {
        return Err(run.fail("cannot revert key in a bucket where history=1"));
    };
    let revision = invocation.word(2).parse().unwrap_or(0);
    let KvResult::Entry(old) = execute(run, key_op(OpKind::Get, invocation).revision(revision))?
    else {
        return Err(run.fail("nats: unexpected answer"));
    };
    if !invocation.is_on("force") {
        run.print(format!("Revision: {revision}"));
        run.print("");
        run.print(shortened(&value(old)));
        run.print("");
    }
    run.confirm("", &format!("Really revert {} to revision {revision}", target_text(invocation)))?;
    execute(run, key_op(OpKind::Update, invocation).value(&old.text()).revision(last.revision))?;
    let now = entries(run, key_op(OpKind::History, invocation))?;
    print_history(run, invocation, now);
    Ok(())
}
