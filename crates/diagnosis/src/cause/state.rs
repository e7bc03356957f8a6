//! The wording of each state, shared by the stage, its tooltips and legend, captions, the inspector and
//! statuses. The states of harm have theirs in `Count::state`, and those of a process in
//! `ProcState::name`.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::MessageStatus;
use windtunnel_engine::world::results::Count;

use crate::explanation::rounded_span;

/// A message that its reader has yet to deliver or copy.
pub const WAITING: &str = "waiting";
/// A delivered message whose ack is pending.
pub const ACK_PENDING: &str = "awaiting an ack";
/// A message that has got a nak, or no ack in time.
pub const REDELIVERY: &str = "due for redelivery";
/// A message for which its consumer has got an ack.
pub const ACKNOWLEDGED: &str = Count::Acknowledged.state();
/// A message for which its consumer has got a term.
pub const TERMINATED: &str = "terminated";
/// A message of a consumer that expects no acks.
pub const DELIVERED: &str = "delivered";
/// A message that a mirror or source has stored.
pub const COPIED: &str = "copied";
/// A message whose subject matches none of its reader's filters.
pub const FILTERED_OUT: &str = "filtered out";
/// A message after which its reader began.
pub const BEFORE_START: &str = "before the start";
/// The state of a message that a `last_per_subject` consumer has left out after its start.
pub const NOT_LAST: &str = "not the last on its subject";
/// A message that its consumer will not deliver, for an unknown reason.
pub const PASSED: &str = "passed";
/// A message that its reader wanted, and will never get.
pub const MISSED: &str = "missed";
/// A message that was stored since the last flush.
pub const UNFLUSHED: &str = "not on disk";
/// A stream or consumer without a leader.
pub const NO_LEADER: &str = "no leader";
/// A server that cannot reach a majority, or an app that cannot reach a working server.
pub const CUT_OFF: &str = "cut off";
/// A mirror or source that does not hear from its origin.
pub const NO_CONTACT: &str = "no contact";
/// A replica that has other messages than its stream.
pub const DIVERGED: &str = "diverged";
/// An app that the user has stopped.
pub const SWITCHED_OFF: &str = "switched off";

/// Returns the words for a status, to follow a number: "filtered out".
pub(crate) const fn label(status: MessageStatus, was_redelivered: bool) -> &'static str {
    match status {
        MessageStatus::FilteredOut => FILTERED_OUT,
        MessageStatus::BeforeStart => BEFORE_START,
        MessageStatus::NotLast => NOT_LAST,
        MessageStatus::Waiting(_) => WAITING,
        MessageStatus::AckPending { .. } => ACK_PENDING,
        MessageStatus::GivenUp => Count::GivenUp.state(),
        MessageStatus::Acknowledged(ack) if ack.is_term => TERMINATED,
        MessageStatus::Acknowledged(_) if was_redelivered => "acknowledged after a redelivery",
        MessageStatus::Acknowledged(_) => ACKNOWLEDGED,
        MessageStatus::Delivered => DELIVERED,
        MessageStatus::Done => PASSED,
        MessageStatus::Copied(_) => COPIED,
        MessageStatus::Duplicate => "dropped as a duplicate",
        MessageStatus::Missed(_) => MISSED,
    }
}

/// Returns the sentence about a message's ack wait or nak delay. `left` is `None` if that never ends.
pub fn describe_wait(has_nak: bool, left: Option<Span>) -> String {
    let timer = if has_nak { "nak delay" } else { "ack wait" };
    match left {
        Some(left) => format!("Its {timer} ends in {}.", rounded_span(left)),
        None => format!("Its {timer} never ends."),
    }
}
