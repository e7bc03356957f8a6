//! The chunks of an object in their order, with those that its stream no longer has.

use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::bucket::Object;
use windtunnel_engine::world::{StreamView, World};

/// The most sequences before a meta message that are searched for its missing chunks.
const MAX_SEARCHED: usize = 2_000;

/// Returns the sequence of each chunk of an object; none for one that is missing. A missing chunk that the
/// world no longer remembers comes first, as limits remove the oldest messages.
pub fn chunk_sequences(world: &World, store: &StreamView<'_>, object: &Object) -> Vec<Option<u64>> {
    let existing = object.chunks.iter().copied();
    if !object.is_broken() {
        return existing.map(Some).collect();
    }
    let stream = store.key();
    let was_chunk = |seq: &u64| {
        let tracked = world.tracked_at(&stream, *seq, Time::MAX);
        tracked.is_some_and(|(_, message)| message.subject.ends_with(&object.info.nuid))
    };
    let missing = object.info.chunks.saturating_sub(object.chunks.len() as u64);
    let missing = missing.min(MAX_SEARCHED as u64) as usize;
    let earlier = (1..object.meta.seq).rev().take(MAX_SEARCHED);
    let gone = earlier.filter(|seq| object.chunks.binary_search(seq).is_err()).filter(was_chunk);
    let mut known: Vec<(u64, bool)> = gone.take(missing).map(|seq| (seq, false)).collect();
    let forgotten = missing - known.len();
    known.extend(existing.map(|seq| (seq, true)));
    known.sort_unstable();
    let known = known.into_iter().map(|(seq, exists)| exists.then_some(seq));
    std::iter::repeat_n(None, forgotten).chain(known).collect()
}
