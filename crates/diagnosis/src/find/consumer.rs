//! Finds why a consumer is missing, or has nothing to deliver.

use windtunnel_console::nearest;
use windtunnel_engine::jetstream::consumer::{DeliveryKind, Hold};
use windtunnel_engine::nats::api::ConsumerInfo;
use windtunnel_engine::world::results::{Miss, Request};
use windtunnel_engine::world::{ConsumerView, MessageStatus, StreamReader, StreamView, World};

use super::{absence, message};
use crate::cause::Cause;
use crate::cause::consumer::{ConsumerCause, ConsumerReason};
use crate::explanation::Found;
use crate::status::tally;
use crate::stream_ref::StreamRef;

/// Returns why a stream has no consumer with this name.
pub(crate) fn missing(world: &World, view: &StreamView<'_>, name: &str) -> Found<ConsumerCause> {
    let log_on = |stream| world.consumer_log(world.latest_consumer(stream, name)?);
    let key = view.key();
    let earlier_log = || {
        let mut streams = world.streams_ever_at(&view.address()).into_iter().rev();
        streams.find_map(|(stream, _)| log_on(stream)).filter(|log| log.is_deleted_with_stream)
    };
    let log = log_on(&key).or_else(earlier_log);
    let deletion = log.and_then(|log| log.deletion);
    let reason = if log.is_some_and(|log| log.key.stream != key) {
        ConsumerReason::DeletedWithStream
    } else if let Some(threshold) = log.and_then(|log| log.expired_after) {
        ConsumerReason::Expired { threshold }
    } else {
        let others = world.consumers_of(view.cluster, view.name);
        // A name that a consumer has had before is not a typing error.
        let others = others.iter().filter(|it| !it.is_hidden() && log.is_none());
        let similar = nearest(name, others.map(|it| &**it.name)).map(str::to_owned);
        ConsumerReason::Missing { similar, was_deleted: deletion.is_some() }
    };
    let cause =
        ConsumerCause { stream: StreamRef::from_view(world, view), name: name.to_owned(), reason };
    Found { cause, moment: deletion }
}

/// Returns the cause with this reason for a consumer.
pub(crate) fn cause_for(
    world: &World,
    consumer: &ConsumerView<'_>,
    reason: ConsumerReason,
) -> Cause {
    let stream = StreamRef::new(world, consumer.cluster, consumer.stream);
    Cause::Consumer(ConsumerCause { stream, name: consumer.name.to_string(), reason })
}

/// Returns why a consumer delivers nothing, or `None` if it has a message ready for the next pull.
pub(crate) fn no_delivery(
    world: &World,
    view: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
) -> Option<Found<Cause>> {
    let tally = Box::new(tally(world, view, StreamReader::Consumer(consumer)));
    let notable = tally.notable.as_ref();
    if matches!(
        notable.map(|it| it.status),
        Some(MessageStatus::Waiting(None | Some(Hold::NoPull)))
    ) {
        return None;
    }
    if !tally.has_open_messages()
        && let Some(found) = absence::for_consumer(world, view, consumer)
    {
        return Some(found.map(Cause::Absence));
    }
    if notable.is_none() && tally.total == 0 {
        return Some(Found::in_state(cause_for(world, consumer, ConsumerReason::Empty)));
    }
    // A removal before the delivery is no trouble: it can be the very purpose of a limit or a purge.
    let is_trouble = notable
        .is_some_and(|it| it.is_trouble && it.status != MessageStatus::Missed(Miss::Removed));
    let moment = notable.and_then(|it| it.moment);
    Some(Found {
        cause: cause_for(world, consumer, ConsumerReason::Counted { tally, is_trouble }),
        moment,
    })
}

/// Returns why a call has waited in vain for a message of a consumer up to now, if its state shows that.
pub(crate) fn empty_wait(world: &World, view: &ConsumerView<'_>) -> Option<Found<Cause>> {
    view.leader()?;
    let stream = world.stream(view.cluster, view.stream)?;
    let consumer = view.best()?.consumer;
    let found = |reason| Some(Found::in_state(cause_for(world, view, reason)));
    // `num_pending` would overlook a message that the replay policy or the rate limit is delaying.
    if let Some(seq) = consumer.next_delivery(stream.best()?.stream.store()) {
        let is_new = consumer.pending_ack(seq).is_none();
        let kind = if is_new { DeliveryKind::First } else { DeliveryKind::Redelivery };
        let hold = consumer.hold(world.now(), kind).filter(|hold| *hold != Hold::NoPull)?;
        return found(ConsumerReason::Held { hold });
    }
    let redeliveries = consumer.pending().filter(|it| !consumer.is_last_delivery(it.deliveries));
    if let Some(next) = redeliveries.min_by_key(|it| it.deadline) {
        let message = stream.best()?.stream.store().get(next.sseq)?;
        let deliveries = world.consumer_log(&view.key())?.deliveries(message.id())?;
        let has_nak = deliveries.nak().is_some();
        let crashed = deliveries.receiver.filter(|app| !has_nak && world.is_down(*app));
        let crashed = crashed.map(|app| world.name(app).to_owned());
        let left = next.deadline?.since(world.now());
        return found(ConsumerReason::NotDueYet { seq: next.sseq, left, has_nak, crashed });
    }
    let tally = Box::new(tally(world, &stream, StreamReader::Consumer(view)));
    if !tally.has_open_messages()
        && let Some(found) = absence::for_consumer(world, &stream, view)
    {
        return Some(found.map(Cause::Absence));
    }
    let moment = match &tally.notable {
        None if tally.total == 0 => {
            return found(match message::not_copied(world, &stream, None) {
                Some(message) => ConsumerReason::NothingCopied(Box::new(message)),
                None => ConsumerReason::Empty,
            });
        }
        Some(it) if !matches!(it.status, MessageStatus::Waiting(_)) => it.moment,
        _ => return None,
    };
    let reason = ConsumerReason::NothingLeft { tally };
    Some(Found { cause: cause_for(world, view, reason), moment })
}

/// Returns the info of a push consumer, if that is the answer to a request.
pub(crate) fn push_consumer_in(request: &Request) -> Option<ConsumerInfo> {
    if !request.message.subject.contains(".API.CONSUMER.") {
        return None;
    }
    let info: ConsumerInfo = serde_json::from_slice(&request.answer()?.payload).ok()?;
    info.config.is_push().then_some(info)
}
