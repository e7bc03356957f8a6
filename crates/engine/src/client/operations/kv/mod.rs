//! The scripts of key-value operations, one for each kind.

mod bucket;
mod writes;

use super::{Script, StepResult};
use crate::client::kv::{Op, OpKind};
use crate::client::{CallOutcome, Dialect};

/// Runs the script of an operation.
pub(in crate::client) fn run(op: &Op, script: &mut Script<'_>) -> StepResult<CallOutcome> {
    script.retries = match op.dialect {
        Dialect::Python => 0,
        Dialect::Go => 2,
    };
    let result = match op.act {
        OpKind::Add | OpKind::Edit => bucket::create_or_edit(op, script),
        OpKind::Remove => bucket::remove(op, script),
        OpKind::Status => bucket::status(op, script),
        OpKind::Buckets => bucket::buckets(script),
        OpKind::Get => bucket::get(op, script),
        OpKind::Keys => bucket::keys(op, script),
        OpKind::Entries => bucket::latest_values(op, script),
        OpKind::History => bucket::history(op, script),
        OpKind::Watch => bucket::watch(op, script),
        OpKind::Put | OpKind::Update => writes::put(op, script),
        OpKind::Create => writes::create(op, script),
        OpKind::Delete | OpKind::Purge => writes::delete(op, script),
        OpKind::PurgeDeletes => writes::purge_deletes(op, script),
    };
    Ok(CallOutcome::Kv(Ok(result?)))
}
