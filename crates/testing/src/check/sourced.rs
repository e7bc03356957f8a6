//! A stream with sources has the messages of each source once, and in their order; and once it has caught
//! up, it has all that it wants.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Violation;
use super::mirrored::{check_each, starts_at_first_message, wants};
use windtunnel_engine::jetstream::sourcing::{parse_source_header, source_id};
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::nats::api::{StreamConfig, StreamSource};
use windtunnel_engine::world::World;

/// Checks every replica of every stream with sources: the messages of each source must be there once, in
/// order and unchanged.
///
/// # Errors
/// [`Violation::SourceDiffers`].
pub fn sources_agree(world: &World) -> Result<(), Violation> {
    check_each(world, sources, |origin, store, source| {
        let copied = copied_sequences(store, &source_id(source));
        let has_same_payload = |(seq, copy_seq): &(u64, u64)| {
            let original = origin.get(*seq)?;
            let copy = store.get(*copy_seq)?;
            Some(original.payload == copy.payload)
        };
        let altered =
            copied.iter().find(|pair| has_same_payload(pair) == Some(false)).map(|(seq, _)| *seq);
        first_out_of_order(copied.iter().map(|(seq, _)| *seq)).or(altered)
    })
}

/// Checks that every replica of every stream with sources has all of their messages that it wants; with a
/// configured start, from the first one that it has on. For streams from which nothing was removed, when
/// they had time to catch up.
///
/// # Errors
/// [`Violation::SourceDiffers`].
pub fn sources_are_complete(world: &World) -> Result<(), Violation> {
    check_each(world, sources, |origin, store, source| {
        let copied = copied_sequences(store, &source_id(source));
        let first = if starts_at_first_message(source) {
            0
        } else {
            copied.first().map_or(0, |(seq, _)| *seq)
        };
        let copied: BTreeSet<u64> = copied.into_iter().map(|(seq, _)| seq).collect();
        let wanted = origin.iter_from(first).filter(|m| wants(source, &m.subject));
        wanted.map(|message| message.seq).find(|seq| !copied.contains(seq))
    })
}

fn sources(config: &StreamConfig) -> &[StreamSource] {
    &config.sources
}

/// Returns the messages from a source, each as its sequence in the origin and its sequence in `store`.
fn copied_sequences(store: &MessageStore, id: &str) -> Vec<(u64, u64)> {
    let from = |message: &Arc<windtunnel_engine::jetstream::store::StoredMessage>| {
        let header = message.headers.as_ref()?.get("Nats-Stream-Source")?;
        let (source, position) = parse_source_header(header)?;
        (source == id).then_some((position.seq, message.seq))
    };
    store.iter_from(0).filter_map(from).collect()
}

/// Returns the first sequence that is not greater than all before it.
fn first_out_of_order(seqs: impl Iterator<Item = u64>) -> Option<u64> {
    let mut last = 0;
    for seq in seqs {
        if seq <= last {
            return Some(seq);
        }
        last = seq;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_sourced_messages_that_are_repeated_or_out_of_order() {
        assert_eq!(first_out_of_order([1, 2, 5].into_iter()), None);
        assert_eq!(first_out_of_order([1, 2, 2].into_iter()), Some(2));
        assert_eq!(first_out_of_order([1, 5, 3].into_iter()), Some(3));
    }
}
