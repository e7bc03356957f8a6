//! Finds in a stream's record why it has no new message.

use windtunnel_engine::jetstream::stream::Replacement;
use windtunnel_engine::nats::api::Limit;
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::results::{RemovalCause, Schedule};
use windtunnel_engine::world::{ConsumerView, StreamView, World};

use crate::cause::absence::AbsenceCause;
use crate::explanation::Found;
use crate::stream_ref::StreamRef;

/// Returns the cause for the latest loss, duplicate or unannounced expiry in a working stream, if there is
/// one.
pub(crate) fn latest_event(world: &World, view: &StreamView<'_>) -> Option<Found<AbsenceCause>> {
    let config = view.config()?;
    let stream = StreamRef::from_view(world, view);
    let key = view.key();
    let log = world.stream_log(&key)?;
    let last_seq = view.replicas.iter().map(|replica| replica.stream.store().last_seq()).max()?;
    // A restarted replica gets its messages back from its log, so nothing is lost until it has caught up.
    if let Some(highest) = world.placements(&key).next()
        && highest.id.seq > last_seq
        && view.is_caught_up()
    {
        let cause = AbsenceCause::Lost {
            stream,
            storage: config.storage,
            was: highest.id.seq,
            is: last_seq,
        };
        return Some(Found::in_state(cause));
    }
    if let Some(duplicate) = log.last_duplicate.filter(|it| it.last_seq == last_seq) {
        let cause = AbsenceCause::KnownId { stream, seq: duplicate.seq, window: duplicate.window };
        return Some(Found { cause, moment: Some(duplicate.event) });
    }
    let id = log.last_removed?;
    // A marker that has expired in its turn has no publisher.
    let placement =
        world.tracked_as(&key, id).filter(|it| it.client.is_some())?.placement(&key, id)?;
    let removal = placement.removal.as_ref()?;
    let is_unannounced =
        matches!(removal.cause, RemovalCause::Limit(Limit::Age(_) | Limit::Ttl(_)))
            && view.best()?.stream.store().last_of(&placement.subject).is_none()
            && config.delete_marker_ttl().is_none();
    if !is_unannounced || !is_watched(world, view) {
        return None;
    }
    Some(Found { cause: AbsenceCause::NoMarker { stream }, moment: Some(removal.event) })
}

/// Returns the cause in a stream's past for which one of its consumers has nothing new, if there is one.
pub(crate) fn for_consumer(
    world: &World,
    view: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
) -> Option<Found<AbsenceCause>> {
    let config = consumer.config()?;
    latest_event(world, view).or_else(|| removed_schedule(world, view, |it| config.matches(it)))
}

/// Returns the cause if a stream has removed its latest schedule for a wanted subject before that schedule
/// had ended, and has stored no wanted message since.
pub(crate) fn removed_schedule(
    world: &World,
    view: &StreamView<'_>,
    is_wanted: impl Fn(&str) -> bool,
) -> Option<Found<AbsenceCause>> {
    let key = view.key();
    let Schedule { id, target } =
        world.stream_log(&key)?.schedules.iter().rfind(|it| is_wanted(&it.target))?;
    let placement = world.tracked_as(&key, *id)?.placement(&key, *id)?;
    let removal = placement.removal.as_deref()?;
    let mut later = world.placements(&key).take_while(|it| it.moment > removal.moment);
    if removal.cause == RemovalCause::Replaced(Replacement::ScheduleEnd)
        || later.any(|it| is_wanted(&it.subject))
    {
        return None;
    }
    let cause = AbsenceCause::ScheduleRemoved {
        seq: id.seq,
        subject: placement.subject.clone(),
        target: target.clone(),
        removal: removal.clone(),
    };
    Some(Found { cause, moment: Some(removal.event) })
}

/// Returns whether a stream is a bucket that an application watches.
pub fn is_watched(world: &World, view: &StreamView<'_>) -> bool {
    matches!(BucketKind::from_stream_name(view.name), Some(BucketKind::Bucket(_)))
        && world.consumers_of(view.cluster, view.name).iter().any(|consumer| {
            !consumer.is_hidden()
                && world
                    .consumer_info(view.cluster, view.name, consumer.name)
                    .is_some_and(|info| info.push_bound)
        })
}
