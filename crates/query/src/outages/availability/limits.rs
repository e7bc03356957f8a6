//! Asks a stream or consumer whether its settings let a request through. One that is sealed, full or paused
//! is reachable, but does not work.

use windtunnel_engine::jetstream::consumer::{Consumer, DeliveryKind, Hold};
use windtunnel_engine::jetstream::stream::{Arrival, Leader, PublishDecision};
use windtunnel_engine::kernel::{Rng, Time};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::world::{Replica, StreamView, World};
use windtunnel_lesson::status_table::RequestKind;

use super::table::Availability;

/// Returns the availability of a request that has reached a stream; `None` if its receiver has no replica.
pub(super) fn admission(
    world: &World,
    stream: &StreamView<'_>,
    kind: &RequestKind,
) -> Option<Availability> {
    match kind {
        RequestKind::Publish(subject) => publish(stream, subject, world.now()),
        RequestKind::Pull { consumer, .. } => {
            let consumer = world.consumer(stream.cluster, stream.name, consumer)?;
            Some(pull(consumer.best()?.consumer, world.now()))
        }
        RequestKind::Get(_) | RequestKind::DirectGet(_) => Some(Availability::Works),
    }
}

/// A cell names no payload, so this tries an empty one, and that of the stream's latest message.
fn publish(stream: &StreamView<'_>, subject: &str, now: Time) -> Option<Availability> {
    let replica = stream.best()?;
    let rejects = |message| refusal(replica, &message, now).is_some();
    if rejects(Message::new(subject, "")) {
        return Some(Availability::Fails);
    }
    if let Some(latest) = replica.stream.store().last()
        && rejects(Message::new(subject, latest.payload.clone()))
    {
        return Some(Availability::Unstable);
    }
    Some(Availability::Works)
}

/// Returns the error with which a replica would reject a message, if it would.
pub(super) fn refusal(replica: &Replica<'_>, message: &Message, now: Time) -> Option<ApiError> {
    let arrival =
        Arrival { now, replicated: replica.raft.is_some(), domain: None, wanted: &|_| true };
    let leader = &mut Leader::default();
    match replica.stream.check_publish(leader, message, arrival, &mut Rng::new(0)) {
        PublishDecision::Refused { error, .. } => Some(error),
        _ => None,
    }
}

/// Returns whether a consumer would deliver to a pull request.
pub(super) fn pull(consumer: &Consumer, now: Time) -> Availability {
    match consumer.hold(now, DeliveryKind::First) {
        Some(Hold::Paused(_)) => Availability::Fails,
        // It still redelivers, and each ack makes room for another message.
        Some(Hold::MaxAckPending(_)) => Availability::Unstable,
        _ => Availability::Works,
    }
}
