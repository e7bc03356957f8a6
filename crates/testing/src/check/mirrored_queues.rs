//! A work queue, or a stream with interest retention, hands its messages on to its mirror: each one is
//! there before it is removed here, and in the end all are there.

use std::sync::Arc;

use super::Violation;
use super::mirrored::origin_of;
use windtunnel_engine::nats::api::Retention;
use windtunnel_engine::world::results::AckedMessage;
use windtunnel_engine::world::{Replica, StreamView, World};

/// Checks that no acknowledged message is removed from such an origin before a replica of its mirror has
/// it.
///
/// # Errors
/// [`Violation::TaskLost`].
pub fn mirrored_before_removal(world: &World) -> Result<(), Violation> {
    check_each(world, |acked, origin, mirror| {
        let store = origin.stream.store();
        let is_removed = store.last_seq() >= acked.seq && store.get(acked.seq).is_none();
        let is_mirrored = mirror.replicas.iter().any(|copy| acked.is_in(copy.stream));
        (is_removed && !is_mirrored).then(|| Violation::TaskLost {
            stream: Arc::clone(&acked.stream.name),
            seq: acked.seq,
            server: origin.server,
        })
    })
}

/// Checks that every replica of such a mirror has all acknowledged messages, and that the origin has none
/// left. To be called when the mirror had time to catch up.
///
/// # Errors
/// [`Violation::MirrorDiffers`], [`Violation::TaskLeft`].
pub fn all_is_mirrored(world: &World) -> Result<(), Violation> {
    check_each(world, |acked, origin, mirror| {
        let seq = acked.seq;
        let lacking = mirror.replicas.iter().find(|copy| !acked.is_in(copy.stream));
        if let Some(copy) = lacking {
            let stream = Arc::clone(mirror.name);
            let server = copy.server;
            return Some(Violation::MirrorDiffers { stream, server, seq });
        }
        let is_left = origin.stream.store().get(seq).is_some();
        let stream = Arc::clone(&acked.stream.name);
        let server = origin.server;
        is_left.then_some(Violation::TaskLeft { stream, seq, server })
    })
}

/// Returns the mirror of a stream that removes acknowledged messages.
pub(super) fn mirror_of<'a, 'b>(
    world: &World,
    streams: &'a [StreamView<'b>],
    origin: &StreamView<'_>,
) -> Option<&'a StreamView<'b>> {
    if origin.config().is_none_or(|config| config.retention == Retention::Limits) {
        return None;
    }
    let follows = |view: &&StreamView<'_>| {
        let mirror = view.config().and_then(|config| config.mirror.as_ref());
        let found = mirror.and_then(|mirror| origin_of(world, streams, view.cluster, mirror));
        found.is_some_and(|found| origin.replicas.iter().any(|copy| copy.server == found.server))
            && mirror.is_some_and(|mirror| *mirror.name == **origin.name)
    };
    streams.iter().find(follows)
}

/// Calls `check` for every acknowledged message of every such origin, with the origin's best replica and its
/// mirror.
fn check_each(
    world: &World,
    check: impl Fn(&AckedMessage, &Replica<'_>, &StreamView<'_>) -> Option<Violation>,
) -> Result<(), Violation> {
    let streams = world.streams();
    let acknowledged = world.acked_messages();
    for view in &streams {
        let Some(mirror) = mirror_of(world, &streams, view) else { continue };
        let Some(origin) = view.best() else { continue };
        // With interest retention, messages from before the mirror existed were dropped, so they are skipped.
        let has_interest_retention =
            view.config().is_some_and(|config| config.retention == Retention::Interest);
        let first = mirror.best().map_or(0, |copy| copy.stream.store().first_seq());
        let first = if has_interest_retention { first.max(1) } else { 0 };
        let is_in_origin = |acked: &&AckedMessage| acked.stream == view.key() && acked.seq >= first;
        for acked in acknowledged.iter().filter(is_in_origin) {
            if has_interest_retention
                && first > mirror.best().map_or(0, |copy| copy.stream.store().last_seq())
            {
                continue;
            }
            if let Some(violation) = check(acked, origin, mirror) {
                return Err(violation);
            }
        }
    }
    Ok(())
}
