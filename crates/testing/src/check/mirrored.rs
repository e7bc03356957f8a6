//! A mirror equals its origin: if both have a message at a sequence, it is the same, with the same time;
//! and once the mirror has caught up, it has all of the origin's messages that it wants.

use std::sync::Arc;

use bytes::Bytes;

use super::Violation;
use super::replicas::{first_difference, range};
use windtunnel_engine::jetstream::store::{MessageStore, StoredMessage};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::api::{StreamConfig, StreamSource};
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::{ClusterId, Replica, StreamView, World};

/// The parts of a message that a mirror keeps with any configuration.
type Content<'a> = (Time, &'a Bytes);

/// Compares every replica of every mirror with its origin.
///
/// # Errors
/// [`Violation::MirrorDiffers`].
pub fn mirrors_agree(world: &World) -> Result<(), Violation> {
    check_each(world, mirror, |origin, replica, _| {
        let both = |seq| Some((content(origin.get(seq)?), content(replica.get(seq)?)));
        first_difference(range(origin), range(replica), both)
    })
}

/// Checks that every replica of every mirror has all messages of its origin that it wants; with a
/// configured start, from its own first message on. For mirrors from which nothing was removed, when they
/// had time to catch up.
///
/// # Errors
/// [`Violation::MirrorDiffers`].
pub fn mirrors_are_complete(world: &World) -> Result<(), Violation> {
    check_each(world, mirror, |origin, replica, mirror| {
        let first = if starts_at_first_message(mirror) { 0 } else { replica.first_seq() };
        let wanted = origin.iter_from(first).filter(|m| wants(mirror, &m.subject));
        wanted.map(|message| message.seq).find(|seq| replica.get(*seq).is_none())
    })
}

/// Calls `find_wrong_seq` with the origin's store, the replica's store and the origin's configuration, for
/// every origin of every stream, and every replica of that stream.
pub(super) fn check_each(
    world: &World,
    origins: fn(&StreamConfig) -> &[StreamSource],
    find_wrong_seq: impl Fn(&MessageStore, &MessageStore, &StreamSource) -> Option<u64>,
) -> Result<(), Violation> {
    let streams = world.streams();
    for view in &streams {
        for source in view.config().map_or(&[][..], |config| origins(config)) {
            let Some(origin) = origin_of(world, &streams, view.cluster, source) else { continue };
            for &Replica { stream, server, .. } in &view.replicas {
                if let Some(seq) = find_wrong_seq(origin.stream.store(), stream.store(), source) {
                    let is_mirror = stream.config().mirror.is_some();
                    let stream = Arc::clone(view.name);
                    if is_mirror {
                        return Err(Violation::MirrorDiffers { stream, server, seq });
                    }
                    let origin = source.name.as_str().into();
                    return Err(Violation::SourceDiffers { stream, origin, server, seq });
                }
            }
        }
    }
    Ok(())
}

fn mirror(config: &StreamConfig) -> &[StreamSource] {
    config.mirror.as_slice()
}

/// Returns the replica of the origin that has the most messages.
pub(super) fn origin_of<'a, 'b>(
    world: &World,
    streams: &'a [StreamView<'b>],
    cluster: ClusterId,
    source: &StreamSource,
) -> Option<&'a Replica<'b>> {
    let jetstream = world.origin_jetstream(cluster, source)?;
    let is_origin =
        |view: &&StreamView<'_>| view.jetstream == jetstream && **view.name == *source.name;
    let replicas = &streams.iter().find(is_origin)?.replicas;
    replicas.iter().max_by_key(|replica| replica.stream.store().last_seq())
}

/// Returns whether a mirror or source starts with the origin's first message.
pub(super) const fn starts_at_first_message(source: &StreamSource) -> bool {
    source.opt_start_seq == 0 && source.opt_start_time.is_none()
}

/// Returns whether a mirror or source wants messages on this subject.
pub(super) fn wants(source: &StreamSource, subject: &str) -> bool {
    let filters = source.subject_transforms.iter().map(|transform| transform.src.as_str());
    let mut filters = filters.chain([source.filter_subject.as_str()]);
    let is_unfiltered = source.subject_transforms.is_empty() && source.filter_subject.is_empty();
    is_unfiltered || filters.any(|filter| !filter.is_empty() && matches(filter, subject))
}

fn content(message: &StoredMessage) -> Content<'_> {
    (message.at, &message.payload)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mirror_wants_what_its_filters_match() {
        let mut source = StreamSource::default();
        assert!(wants(&source, "a.b"));
        source.filter_subject = "a.*".to_owned();
        assert!(wants(&source, "a.b") && !wants(&source, "b"));
    }
}
