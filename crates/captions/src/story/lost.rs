//! The story of an update that is lost although it was acknowledged, because another one overwrites it.

use windtunnel_engine::client::kv::{KvError, KvResult, OpKind};
use windtunnel_engine::client::{Call, CallOutcome, Client, OpRecord};

use super::call::AppCall;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};

/// The number of a client's latest calls that are searched.
const MAX_CALLS_SEARCHED: usize = 20;

/// Returns the story of a counter's put, if another client has written the key since the counter read it.
pub(super) fn update<'a>(cx: &Context<'a>, app_call: AppCall<'a>) -> Option<Template<'a>> {
    let Call::Kv(put) = &*app_call.op.call else { return None };
    let world = cx.world();
    let counter = world.client(app_call.by).filter(|client| is_counter(client))?;
    if !app_call.op.own || put.act != OpKind::Put {
        return None;
    }
    let written = revision(app_call.op)?;
    let read = counter.ops().rev().take(MAX_CALLS_SEARCHED).find_map(|(_, op)| {
        match op.outcome.as_deref()? {
            CallOutcome::Kv(Ok(KvResult::Entry(entry))) => Some(entry.revision),
            CallOutcome::Kv(Err(KvError::KeyNotFound)) => Some(0),
            _ => None,
        }
    })?;
    let is_overwritten = |op: &OpRecord| {
        matches!(&*op.call, Call::Kv(other) if other.bucket == put.bucket && other.key == put.key)
            && revision(op).is_some_and(|revision| read < revision && revision < written)
    };
    let (other, ..) = world.clients().find(|(id, _, client)| {
        *id != app_call.by
            && client.ops().rev().take(MAX_CALLS_SEARCHED).any(|(_, op)| is_overwritten(op))
    })?;
    let key = Word::Code(&put.key);
    let value = Word::Value(put.value.as_bytes());
    tell!(
        Topic::UpdateLost,
        "{me} writes {} to {}, overwriting what {} has just written. That update is lost",
        value,
        key,
        Word::Who(other)
    )
}

fn is_counter(client: &Client) -> bool {
    client.app().is_some_and(|program| program.behaviour().kind() == "counter")
}

/// Returns the revision that a call has written.
fn revision(op: &OpRecord) -> Option<u64> {
    match op.outcome.as_deref()? {
        CallOutcome::Kv(Ok(KvResult::Revision(revision))) => Some(*revision),
        _ => None,
    }
}
