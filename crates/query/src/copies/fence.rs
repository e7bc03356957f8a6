//! Fenced streams: they have subjects that no application uses, so that another stream can take their place.

use windtunnel_console::shares_jetstream;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::server::Server;
use windtunnel_engine::world::{StreamView, World};

/// The subject prefix of a fenced stream. Removing all subjects would not work, because the server then uses
/// the stream's name as its subject.
pub const FENCED: &str = "fenced.";

/// Returns whether all subjects have the prefix of a fenced stream.
pub fn are_fenced(subjects: &[String]) -> bool {
    subjects.iter().all(|subject| subject.split('.').next() == FENCED.strip_suffix('.'))
}

/// Returns whether a stream has no subjects that applications publish on.
pub fn is_fenced(world: &World, stream: &StreamView<'_>) -> bool {
    // Replicas that are down have not heard of a fence, but the other servers of their JetStream have.
    let knows_of_fence = |(id, _, server): (ProcId, ProcState, &Server)| {
        world.cluster_of(id).is_some_and(|at| shares_jetstream(world, at, stream.cluster))
            && server
                .assignments()
                .get(stream.name)
                .is_some_and(|it| are_fenced(&it.config.subjects))
    };
    let mut running = world.servers().filter(|(_, state, _)| *state == ProcState::Up);
    are_fenced(stream.subjects()) || (stream.leader().is_none() && running.any(knows_of_fence))
}
