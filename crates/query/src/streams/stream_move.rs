//! The move of a stream to other servers.

use windtunnel_engine::world::{StreamView, World};

/// The goal of a move.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Move<'a> {
    /// The cluster of this name.
    Cluster(&'a str),
    /// This number of replicas.
    Replicas(u64),
}

impl<'a> Move<'a> {
    /// Returns the move that a stream or one of its consumers has not completed yet.
    pub fn from_stream(world: &'a World, stream: &StreamView<'_>) -> Option<Self> {
        if !stream.is_moving(world) {
            return None;
        }
        let assigned = world.server(stream.best()?.server)?.assignments().get(stream.name)?;
        let placed = assigned.config.placement.as_ref().map(|placement| &*placement.cluster);
        let mut clusters = stream.replicas.iter().map(|replica| world.cluster_name(replica.server));
        let to = placed.filter(|to| !to.is_empty() && clusters.any(|at| at != *to));
        Some(to.map_or(Self::Replicas(assigned.config.num_replicas.unsigned_abs()), Self::Cluster))
    }
}
