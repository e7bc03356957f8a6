//! Finds the copies that still answer reads, but are behind an origin with which they have no contact.

use windtunnel_engine::jetstream::sourcing::{Phase, Sourcing, SourcingKind, source_id};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::server::HostedStream;
use windtunnel_engine::world::MAX_NORMAL_SILENCE;
use windtunnel_engine::world::{SourcingView, StreamView, World};

use crate::copies::promotion::wanted_after;

/// Returns whether a stream is a stale copy. `sourcings` are all those of the world.
pub(super) fn is_stale(
    world: &World,
    sourcings: &[SourcingView<'_>],
    stream: &StreamView<'_>,
) -> bool {
    let Some(leader) = stream.leader() else { return lacks_messages(world, stream) };
    let mut own = sourcings.iter().filter(|it| it.server == leader && it.stream == stream.name);
    own.any(|it| it.behind > 0 && !(hears_origin(world, it.sourcing) && it.can_reach_origin(world)))
}

/// Returns whether no copy can be stale: all links and servers work, each stream has a leader, and each copy
/// hears from its origins.
pub(super) fn all_have_contact(world: &World) -> bool {
    let has_contact = |name: &str, hosted: &HostedStream| {
        if hosted.leading {
            return hosted.sourcings.iter().all(|it| hears_origin(world, &it.sourcing));
        }
        let leader = hosted.group.as_ref().and_then(|(_, member)| member.raft.leader());
        leader.and_then(|id| world.server(ProcId(id))?.stream(name)).is_some_and(|it| it.leading)
    };
    let mut replicas = world.servers().flat_map(|(.., server)| server.streams());
    world.sim().links().all(|(_, link)| !link.is_faulty())
        && world.servers().all(|(_, state, _)| state == ProcState::Up)
        && replicas.all(|(name, hosted)| has_contact(name, hosted))
}

/// Returns whether a mirror or source has a consumer at its origin, and has heard from it recently.
pub(super) fn hears_origin(world: &World, sourcing: &Sourcing) -> bool {
    matches!(sourcing.phase(), Phase::Following { .. })
        && !sourcing.is_silent_beyond(MAX_NORMAL_SILENCE, world.now())
}

/// Returns whether a stream is behind one of its origins, by their stores. Without a leader, it has no mirror
/// or source to ask.
fn lacks_messages(world: &World, stream: &StreamView<'_>) -> bool {
    let Some(copy) = stream.best().map(|best| best.stream) else { return false };
    let has_more = |kind: SourcingKind, source: &StreamSource| {
        let seq = copy.last_copied(kind, &source_id(source));
        let cluster = world.origin_cluster(stream.cluster, source);
        let origin = cluster.and_then(|cluster| world.stream(cluster, &source.name));
        let mut replicas = origin.iter().flat_map(|origin| &origin.replicas);
        replicas.any(|replica| wanted_after(replica.stream, source, seq) > 0)
    };
    if let Some(mirror) = &copy.config().mirror {
        return has_more(SourcingKind::Mirror, mirror);
    }
    copy.config().sources.iter().any(|source| has_more(SourcingKind::Source, source))
}
