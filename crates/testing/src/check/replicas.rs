//! The replicas of a stream agree: if two servers have a message at the same sequence, it is the same. This
//! is Raft's state machine safety, seen where it matters.

use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;

use super::Violation;
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::nats::{Headers, Subject};
use windtunnel_engine::world::World;

/// Compares the replicas of every stream.
///
/// # Errors
/// [`Violation::CopiesDiffer`].
pub fn replicas_agree(world: &World) -> Result<(), Violation> {
    for stream in world.streams() {
        for (i, first) in stream.replicas.iter().enumerate() {
            for second in &stream.replicas[i + 1..] {
                let [a, b] = [first, second].map(|replica| replica.stream.store());
                let both = |seq| Some((message(a, seq)?, message(b, seq)?));
                if let Some(seq) = first_difference(range(a), range(b), both) {
                    return Err(Violation::CopiesDiffer {
                        stream: Arc::clone(stream.name),
                        first: first.server,
                        second: second.server,
                        seq,
                    });
                }
            }
        }
    }
    Ok(())
}

/// The parts of a message that are compared.
type Content<'a> = (&'a Subject, Option<&'a Headers>, &'a Bytes);

pub(super) fn range(store: &MessageStore) -> RangeInclusive<u64> {
    store.first_seq()..=store.last_seq()
}

fn message(store: &MessageStore, seq: u64) -> Option<Content<'_>> {
    let stored = store.get(seq)?;
    Some((&stored.subject, stored.headers.as_ref(), &stored.payload))
}

/// Returns the first sequence in both ranges at which both have a message, but not the same.
pub(super) fn first_difference<M: PartialEq>(
    a: RangeInclusive<u64>,
    b: RangeInclusive<u64>,
    both: impl Fn(u64) -> Option<(M, M)>,
) -> Option<u64> {
    (*a.start().max(b.start())..=*a.end().min(b.end()))
        .find(|seq| both(*seq).is_some_and(|(a, b)| a != b))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_different_messages_at_one_sequence() {
        let left = ["", "a", "b", "c"];
        let compare = |right: [&'static str; 4]| {
            first_difference(1..=3, 1..=3, |seq| Some((left[seq as usize], right[seq as usize])))
        };
        assert_eq!(compare(left), None);
        assert_eq!(compare(["", "a", "x", "c"]), Some(2));
        assert_eq!(compare(["", "a", "b", "x"]), Some(3));
        // Where one of them has nothing, or not yet, there is nothing to compare.
        assert_eq!(first_difference(1..=3, 1..=3, |seq| (seq != 2).then_some((seq, seq))), None);
        assert_eq!(first_difference(3..=9, 1..=2, |seq| Some((seq, seq + 1))), None);
    }
}
