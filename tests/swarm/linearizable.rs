//! A small linearizability checker for one key of a bucket, by exhaustive search (Wing and Gong): is there
//! one order of all operations, each between its start and its end, that explains every answer?
//!
//! An operation without an answer may have happened at any time after its start, or never. A refused one must
//! never have happened.

use std::collections::BTreeSet;

/// An operation on the key. A revision is the sequence of its message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeyOperation {
    /// Puts a value, whatever the revision.
    Put,
    /// Puts a value if this is still the last revision.
    Update(u64),
    /// Puts a value if there is none.
    Create,
    /// Marks the key as deleted if this is still the last revision.
    Delete(u64),
    /// Gets the value.
    Read,
}

/// The known result of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum KnownResult {
    /// It succeeded, and the key now has this revision; for a read, the key had it (0: no value).
    Done(u64),
    /// It was refused.
    Refused,
    /// The result is unknown. The revision is there if it was seen later.
    Unknown(Option<u64>),
}

/// An operation.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Op {
    /// Its start.
    pub(crate) begin: u64,
    /// Its end; without a meaning if there is no answer.
    pub(crate) end: u64,
    /// The operation.
    pub(crate) kind: KeyOperation,
    /// The result.
    pub(crate) answer: KnownResult,
}

/// The state of the key between two operations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    /// Its last revision: `Some(0)` if it has none, `None` if nobody ever saw it.
    revision: Option<u64>,
    live: bool,
}

/// Returns whether there is an order that explains all answers.
pub(crate) fn is_linearizable(ops: &[Op]) -> bool {
    // Refused operations have no place in the order.
    let ops: Vec<Op> = ops.iter().filter(|op| op.answer != KnownResult::Refused).copied().collect();
    assert!(ops.len() <= 64, "this search is for small histories");
    let nothing = State { revision: Some(0), live: false };
    search(&ops, 0, nothing, &mut BTreeSet::new())
}

/// Tries every order of the remaining operations. Bit `n` of `done` is set if `ops[n]` already has its place.
fn search(ops: &[Op], done: u64, state: State, seen: &mut BTreeSet<(u64, State)>) -> bool {
    let is_remaining = |n: &usize| done & 1 << n == 0;
    let is_certain = |op: &Op| matches!(op.answer, KnownResult::Done(_));
    if !(0..ops.len()).filter(is_remaining).any(|n| is_certain(&ops[n])) {
        return true;
    }
    if !seen.insert((done, state)) {
        return false;
    }
    // The next operation must have started before any remaining one ended.
    let first_end =
        (0..ops.len()).filter(is_remaining).map(|n| &ops[n]).filter(|op| is_certain(op));
    let first_end = first_end.map(|op| op.end).min().unwrap_or(u64::MAX);
    let next = (0..ops.len()).filter(is_remaining).filter(|n| ops[*n].begin <= first_end);
    for n in next {
        if let Some(state) = state_after(state, &ops[n])
            && search(ops, done | 1 << n, state, seen)
        {
            return true;
        }
    }
    false
}

/// Returns the state of the key after an operation, if that is possible now.
fn state_after(state: State, op: &Op) -> Option<State> {
    let is_last_revision = |wanted: u64| state.revision == Some(wanted);
    let revision = match op.answer {
        KnownResult::Done(revision) => Some(revision),
        KnownResult::Unknown(revision) => revision,
        KnownResult::Refused => return None,
    };
    let possible = match op.kind {
        KeyOperation::Put => true,
        KeyOperation::Update(wanted) | KeyOperation::Delete(wanted) => is_last_revision(wanted),
        KeyOperation::Create => !state.live,
        KeyOperation::Read => {
            let seen = if state.live { state.revision } else { Some(0) };
            return (seen == revision).then_some(state);
        }
    };
    // Revisions only grow.
    let grows = match (state.revision, revision) {
        (Some(before), Some(now)) => now > before,
        _ => true,
    };
    let live = !matches!(op.kind, KeyOperation::Delete(_));
    (possible && grows).then_some(State { revision, live })
}
