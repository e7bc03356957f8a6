//! The limits on all streams and consumers of a JetStream together. They act like the limits of an account in
//! nats-server's `jsClusteredStreamLimitsCheck` and `jsClusteredConsumerRequest`, with their error codes.

use crate::jetstream::raft::EntryData;
use crate::nats::api::{ApiError, StreamConfig};
use crate::nats::limits::{
    MAX_CONSUMERS, MAX_ORIGINS, MAX_STREAM_SUBJECTS, MAX_STREAMS, check_count,
};
use crate::server::meta::MetaState;
use crate::server::raft_member::GroupEntry;

use super::Cluster;

impl Cluster {
    /// Checks that there is room for a stream, in place of any that has its name.
    pub(in crate::server) fn check_room_for_stream(
        &self,
        config: &StreamConfig,
    ) -> Result<(), ApiError> {
        let proposed = self.proposed_assignments();
        let others = proposed.streams().filter(|(name, _)| ***name != *config.name);
        let all: Vec<&StreamConfig> =
            others.map(|(_, other)| &*other.config).chain([config]).collect();
        let subjects = all.iter().map(|one| one.subjects.len()).sum();
        let origins = all.iter().map(|one| one.mirror.iter().len() + one.sources.len()).sum();
        check_count("JetStream", all.len(), MAX_STREAMS, "streams")
            .map_err(|limit| ApiError::MAXIMUM_STREAMS.with_limit(&limit))?;
        for (found, max, unit) in [
            (subjects, MAX_STREAM_SUBJECTS, "subjects"),
            (origins, MAX_ORIGINS, "mirrors and sources"),
        ] {
            check_count("all streams together", found, max, unit)
                .map_err(|limit| ApiError::ACCOUNT_RESOURCES_EXCEEDED.with_limit(&limit))?;
        }
        Ok(())
    }

    /// Checks that there is room for this many consumers beside those that the meta group knows.
    pub(in crate::server) fn check_room_for_consumers(&self, count: usize) -> Result<(), ApiError> {
        let proposed = self.proposed_assignments();
        let known: usize = proposed.streams().map(|(_, stream)| stream.consumers.len()).sum();
        check_count("JetStream", known + count, MAX_CONSUMERS, "consumers")
            .map_err(|limit| ApiError::MAXIMUM_CONSUMERS.with_limit(&limit))
    }

    /// Returns the streams as they are once all proposed changes are committed. Without those, any number of
    /// simultaneous requests would find room.
    pub(super) fn proposed_assignments(&self) -> MetaState {
        let mut state = self.assignments.clone();
        let Some(raft) = self.meta_raft() else { return state };
        for index in raft.applied() + 1..=raft.last_index() {
            if let Some(entry) = raft.entry(index)
                && let EntryData::Normal(GroupEntry::Meta(command)) = &entry.data
            {
                state.apply(command);
            }
        }
        state
    }
}
