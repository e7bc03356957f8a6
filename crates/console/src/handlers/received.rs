//! The messages that a command receives until it is interrupted, or has enough of them.

use windtunnel_engine::client::CallOutcome;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::time::go_duration;

use super::message::print_received;
use super::run::describe_failure;
use super::{HandlerResult, HandlerRun, Invocation, OpView, Stop};
use crate::format::stamp_micro;

/// Returns the number of messages after which to end; `None` without `--count`, or if it is 0.
pub(super) fn limit(invocation: &Invocation) -> Option<u64> {
    invocation.unsigned("count").filter(|n| *n > 0)
}

/// A message with its number and the time it was received.
pub(super) struct NumberedMessage<'a> {
    /// Counted from 1.
    pub(super) number: u64,
    pub(super) at: Time,
    pub(super) message: &'a Message,
}

impl NumberedMessage<'_> {
    /// Prints it as `nats sub` does, whose subscription began at `start`.
    pub(super) fn print(
        &self,
        run: &mut HandlerRun<'_>,
        invocation: &Invocation,
        start: Time,
        heading: &str,
    ) {
        if invocation.is_on("raw") {
            return run.print(self.message.text());
        }
        let time = match (invocation.is_on("timestamp"), invocation.is_on("delta-time")) {
            (true, _) => format!(" @ {}", stamp_micro(self.at)),
            (_, true) => format!(" @ {}", go_duration(self.at.since(start).as_nanos())),
            _ => String::new(),
        };
        run.print(format!("[#{}]{time} {heading}", self.number));
        if !invocation.is_on("subjects-only") {
            print_received(run, self.message, invocation.is_on("headers-only"));
        }
    }
}

/// Returns the messages with their numbers; adds a hint if the first ones are no longer kept.
pub(super) fn numbered_messages<'a>(
    run: &mut HandlerRun<'_>,
    view: &'a OpView<'a>,
) -> Vec<NumberedMessage<'a>> {
    (dropped_count(run, view) + 1..)
        .zip(&view.received)
        .map(|(number, &(at, message))| NumberedMessage { number, at, message })
        .collect()
}

/// Returns the number of the first messages that are no longer kept; adds a hint if there are any.
pub(super) fn dropped_count(run: &mut HandlerRun<'_>, view: &OpView<'_>) -> u64 {
    let dropped = view.received_total.saturating_sub(view.received.len() as u64);
    match dropped {
        0 => {}
        1 => run.hint("The first message is not shown."),
        dropped => run.hint(format!("The first {dropped} messages are not shown.")),
    }
    dropped
}

/// Ends the handler of a subscription when the subscription has ended.
pub(super) fn end_with_subscription(run: &mut HandlerRun<'_>, view: &OpView<'_>) -> HandlerResult {
    match view.outcome {
        None => Err(Stop::Waiting),
        Some(CallOutcome::Ended { .. } | CallOutcome::Sent { .. }) => Ok(()),
        Some(other) => Err(run.fail(describe_failure(other))),
    }
}
