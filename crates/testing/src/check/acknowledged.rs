//! Acknowledged messages are stored: a client that was told "stored as 7" finds its message there. This is
//! leader completeness, as clients see it. The acks and the removals are those that the results count.

use std::sync::Arc;

use super::Violation;
use windtunnel_engine::world::World;

/// Checks that every replica of every stream has all acknowledged messages, except for those that the stream
/// removed on purpose. To be called when the replicas had time to catch up.
///
/// # Errors
/// [`Violation::Lost`].
pub fn nothing_is_lost(world: &World) -> Result<(), Violation> {
    let streams = world.streams();
    for acked in world.acked_messages().into_iter().filter(|acked| !acked.is_removed) {
        let acked_streams = streams.iter().filter(|view| view.key() == acked.stream);
        if let Some(replica) = acked_streams
            .flat_map(|view| &view.replicas)
            .find(|replica| !acked.is_in(replica.stream))
        {
            let stream = Arc::clone(&acked.stream.name);
            let seq = acked.seq;
            let server = replica.server;
            return Err(Violation::Lost { stream, seq, text: acked.text, server });
        }
    }
    Ok(())
}
