//! The reasons why a run lacks a harm that the other run, or another try, has. Each is a clause.

use windtunnel_engine::client::object::OpKind;
use windtunnel_engine::client::{Call, CallOutcome};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::world::Input;
use windtunnel_engine::world::results::{
    ConsumerLog, Count, Placement, RemovalCause, TrackedMessage,
};

use crate::settled::SettledRun;

/// Explains a run in which nothing is stored twice.
pub(super) fn stored_once(run: &SettledRun) -> Option<&'static str> {
    if run.results.count(Count::StoredTwice) > 0 || run.has_forgotten_messages() {
        return None;
    }
    let mut messages = run.messages().peekable();
    if messages.peek().is_some() && messages.all(|it| it.tries == 1 && it.is_acknowledged()) {
        return Some("the ack arrives in time, so the sender does not retry");
    }
    recognised_retry(run)
}

/// Explains a run without duplicates, if its streams have recognised a retry.
pub(super) fn recognised_retry(run: &SettledRun) -> Option<&'static str> {
    let is_recognised =
        |it: &TrackedMessage| it.tries > 1 && it.is_deduplicated && it.dropped().is_none();
    if run.results.count(Count::StoredTwice) > 0 || !run.messages().any(is_recognised) {
        return None;
    }
    Some("the stream recognises the retry by its ID, and does not store it again")
}

/// Explains a run in which nothing is processed twice, if its only consumer has delivered nothing again.
pub(super) fn delivered_once(run: &SettledRun) -> Option<&'static str> {
    let streams = run.world.streams();
    let logs: Vec<&ConsumerLog> =
        streams.iter().flat_map(|it| run.world.consumer_logs(&it.key())).collect();
    let [log] = logs[..] else { return None };
    let deliveries: Vec<_> = log.deliveries_from(0).map(|(_, it)| it).collect();
    if run.results.count(Count::DoneTwice) + run.results.count(Count::DeliveredAgain) > 0
        || deliveries.is_empty()
    {
        return None;
    }
    if log.config.ack_policy == AckPolicy::None {
        return Some("the consumer waits for no ack, so it never delivers a message again");
    }
    if log.config.max_deliver == 1 {
        return Some("the consumer never delivers a message again, even if no ack comes");
    }
    // A message that a limit has removed is not delivered again either, however late its ack is.
    let removed = &run.world.stream_log(&log.key.stream)?.removed;
    if removed.keys().any(|it| matches!(it, RemovalCause::Limit(_))) {
        let wait = Span(log.config.ack_wait.unsigned_abs());
        let goes_in_time = |place: &Placement| {
            let removal =
                place.removal.as_ref().filter(|it| matches!(it.cause, RemovalCause::Limit(_)));
            removal.is_some_and(|it| it.moment.at.since(place.moment.at) <= wait)
        };
        let are_all_gone = run.world.placements(&log.key.stream).all(goes_in_time);
        return are_all_gone
            .then_some("the stream removes each message before its ack wait is over");
    }
    if deliveries.iter().any(|it| it.end.is_none()) {
        return None;
    }
    Some("each ack arrives before the consumer would deliver its message again")
}

/// Explains a run without orphaned chunks, if every upload that the user has begun has stored its object.
pub(super) fn complete_uploads(run: &SettledRun) -> Option<&'static str> {
    let is_put = |call: &Call| matches!(call, Call::Object(it) if it.act == OpKind::Put);
    let inputs = run.source.run.inputs.iter();
    let begun = inputs.filter(|it| matches!(&it.input, Input::Call { call, .. } if is_put(call)));
    let ops = run.world.clients().flat_map(|(.., client)| client.ops()).map(|(_, op)| op);
    let ended = ops.filter(|op| {
        op.started >= run.results.start
            && is_put(&op.call)
            && matches!(op.outcome.as_deref(), Some(CallOutcome::Object(Ok(_))))
    });
    let begun = begun.count();
    (begun > 0 && ended.count() == begun).then_some("the upload is completed")
}

/// Explains a run that has lost nothing although a server has failed, if every stream has kept its majority.
pub(super) fn kept_by_majority(run: &SettledRun) -> Option<&'static str> {
    let world = &run.world;
    world.last_fault(|a, b| a == b && world.server(a).is_some())?;
    let streams = world.streams();
    let is_kept = run.results.count(Count::Lost) + run.results.count(Count::LostButCopied) == 0
        && run.setbacks.lost_majorities.is_empty()
        && !streams.is_empty()
        && streams.iter().all(|it| it.replicas.len() > 1);
    is_kept.then_some("a majority of the replicas keeps running, and still has the messages")
}
