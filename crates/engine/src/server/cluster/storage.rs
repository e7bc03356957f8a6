//! The storage that streams reserve: each takes its `max_bytes` on every server that has a replica of it.

use crate::kernel::ProcId;
use crate::nats::api::{ApiError, Storage, StreamConfig};
use crate::server::meta::{Assignment, MetaState};

use super::Cluster;

impl Cluster {
    /// Returns whether the other streams leave a server enough storage for a stream. One without a limit
    /// reserves nothing, but some storage must be left.
    pub(super) fn has_storage(
        &self,
        server: ProcId,
        config: &StreamConfig,
        assignments: &MetaState,
    ) -> bool {
        let limit = self.config.jetstream_of(server).limit(config.storage);
        let mut left = i64::try_from(limit).unwrap_or(i64::MAX);
        for (name, other) in assignments.streams() {
            let competes = **name != *config.name && other.config.storage == config.storage;
            if competes && reserves_on(other, server) {
                left = left.saturating_sub(other.config.max_bytes.max(0));
            }
        }
        left > 0 && config.max_bytes <= left
    }

    /// Checks that each of these servers has the storage that a stream reserves.
    ///
    /// # Errors
    /// 10047 for file storage, and 10028 for memory.
    pub(in crate::server) fn check_storage(
        &self,
        config: &StreamConfig,
        servers: &[ProcId],
    ) -> Result<(), ApiError> {
        let assignments = self.proposed_assignments();
        if servers.iter().all(|server| self.has_storage(*server, config, &assignments)) {
            return Ok(());
        }
        Err(match config.storage {
            Storage::File => ApiError::STORAGE_RESOURCES_EXCEEDED,
            Storage::Memory => ApiError::MEMORY_RESOURCES_EXCEEDED,
        })
    }
}

/// Returns whether a stream is on a server, or is moving there.
fn reserves_on(stream: &Assignment, server: ProcId) -> bool {
    stream.peers.contains(&server)
        || stream.desired.as_ref().is_some_and(|desired| desired.peers.contains(&server))
}
