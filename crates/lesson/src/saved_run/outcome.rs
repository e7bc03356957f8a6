//! The digest of a run's outcome: what its streams hold, and how far its consumers have come.
//!
//! Saved runs hold this digest, so its definition must not change. It has no times, no leaders and no events,
//! which differ in a corrected engine even if a user would see the same result.

use windtunnel_engine::kernel::Digest;
use windtunnel_engine::world::World;

/// The number of a stream's newest sequences whose messages count. Every save computes the digest.
const MAX_MESSAGES: u64 = 1_000;
/// The number of bytes of a payload that count, besides its length.
const MAX_PAYLOAD_BYTES: usize = 256;

/// Returns the digest of the outcome that a world shows.
pub fn digest(world: &World) -> u64 {
    let mut parts = Vec::new();
    for stream in world.streams() {
        let Some(replica) = stream.best() else { continue };
        let store = replica.stream.store();
        let mut part = Digest::new(0);
        part.bytes(stream.name.as_bytes());
        part.word(store.len());
        part.word(store.last_seq());
        let newest = store.last_seq().saturating_sub(MAX_MESSAGES - 1)..=store.last_seq();
        for message in newest.filter_map(|seq| store.get(seq)) {
            part.word(message.seq);
            part.bytes(message.subject.as_bytes());
            part.word(message.payload.len() as u64);
            part.bytes(&message.payload[..message.payload.len().min(MAX_PAYLOAD_BYTES)]);
        }
        parts.push(part.value());
    }
    // The name of a consumer may be random, so only that of its stream counts.
    for consumer in world.consumers().iter().filter(|consumer| !consumer.is_hidden()) {
        let Some(info) = world.consumer_info(consumer.cluster, consumer.stream, consumer.name)
        else {
            continue;
        };
        let mut part = Digest::new(1);
        part.bytes(consumer.stream.as_bytes());
        part.word(info.delivered.stream_seq);
        part.word(info.ack_floor.stream_seq);
        parts.push(part.value());
    }
    parts.sort_unstable();
    let mut digest = Digest::new(0);
    for part in parts {
        digest.word(part);
    }
    digest.value()
}
