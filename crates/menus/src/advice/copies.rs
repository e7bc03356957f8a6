//! The other streams that mirror or source a former origin: a promotion does not redirect them.

use windtunnel_engine::world::{StreamView, World};
use windtunnel_query::copies::promotion::{FormerOrigin, Promoted, is_same};

use super::step::{Advice, named};

/// Returns the other streams that copy from the old origin.
fn copies<'a>(world: &'a World, promoted: &Promoted<'_>) -> Vec<StreamView<'a>> {
    let mut streams = world.streams();
    streams.retain(|stream| {
        !is_same(stream, &promoted.stream)
            && stream.origins().any(|source| {
                let cluster = world.origin_cluster(stream.cluster, source);
                cluster.is_some_and(|cluster| promoted.was_mirror_of(cluster, &source.name))
            })
    });
    streams
}

/// Names the streams that still copy from the old origin, and not from the promoted stream.
pub(super) fn advise(world: &World, promoted: &Promoted<'_>, advice: &mut Advice) {
    let FormerOrigin::Old(origin) = &promoted.origin else { return };
    let old = named(world, origin);
    let new = named(world, &promoted.stream);
    for copy in copies(world, promoted).iter().filter(|copy| !promoted.feeds(world, copy)) {
        advice
            .notes
            .push(format!("{} still copies from {old}, not from {new}.", named(world, copy)));
    }
}

/// Returns a warning for each stream that copies from the origin, about what happens when the origin is
/// created again. Each warning begins with a space.
pub(super) fn warnings(world: &World, promoted: &Promoted<'_>) -> String {
    let origin = &promoted.source.name;
    let warning = |stream: &StreamView<'_>| {
        let copy = named(world, stream);
        // Only a source notices that its origin is another stream of the same name.
        if stream.mirror().is_some() {
            format!(
                " {copy} mirrors {origin}. It will resume copying from the new {origin} after its own last \
                 sequence number, so the two streams can differ. Create the mirror again afterwards."
            )
        } else {
            format!(
                " {copy} sources {origin}. It will copy the new {origin} from the start, so the messages \
                 it already has will be stored a second time."
            )
        }
    };
    copies(world, promoted).iter().map(warning).collect()
}
