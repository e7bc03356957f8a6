//! Finds why a mirror or source does not copy from a reachable origin, or has itself as its origin.

use windtunnel_engine::nats::api::{ApiError, StreamConfig, StreamSource};
use windtunnel_engine::world::{ClusterId, MessageStatus, StreamReader, StreamView, World};

use crate::cause::sourcing::SourcingCause;
use crate::status::tally;
use crate::stream_ref::StreamRef;

/// Returns the mirror and the sources of a configuration.
pub(crate) fn origins(config: &StreamConfig) -> impl Iterator<Item = &StreamSource> {
    config.mirror.iter().chain(&config.sources)
}

/// Returns the filters of a mirror or source. The list is empty if it copies all subjects.
pub(crate) fn filters(source: &StreamSource) -> Vec<String> {
    source.filters().map(str::to_owned).collect()
}

/// Returns whether a mirror in the cluster `from` has the stream `name` of `cluster` as its origin.
fn has_origin_at(
    world: &World,
    from: ClusterId,
    mirror: &StreamSource,
    cluster: ClusterId,
    name: &str,
) -> bool {
    mirror.name == name
        && world.origin_jetstream(from, mirror) == Some(world.topology().jetstream_of(cluster))
}

/// Returns whether a configuration for a cluster has itself as the origin of its mirror.
pub(crate) fn is_own_origin(world: &World, cluster: ClusterId, config: &StreamConfig) -> bool {
    config
        .mirror
        .as_ref()
        .is_some_and(|mirror| has_origin_at(world, cluster, mirror, cluster, &config.name))
}

/// Returns a mirror of the stream `name` in `cluster` that is itself called `name`.
pub(crate) fn namesake_mirror<'a>(
    world: &'a World,
    cluster: ClusterId,
    name: &str,
) -> Option<StreamView<'a>> {
    world.streams().into_iter().find(|view| {
        let mirror = view.mirror();
        **view.name == *name
            && mirror.is_some_and(|it| has_origin_at(world, view.cluster, it, cluster, name))
    })
}

/// Returns what a refused request for a mirror of itself has got wrong.
pub(crate) fn refused_self_mirror(world: &World, cluster: ClusterId, name: &str) -> SourcingCause {
    let stream = StreamRef::new(world, cluster, name);
    let has_origin = world.stream(cluster, name).is_some();
    if !has_origin
        && let Some(origin) = world.streams().iter().find(|view| **view.name == *name)
        && let Some(domain) =
            world.topology().cluster(origin.cluster).and_then(|it| it.domain.clone())
    {
        return SourcingCause::DomainMissing {
            stream,
            origin: StreamRef::from_view(world, origin),
            domain,
        };
    }
    let namesake = namesake_mirror(world, cluster, name)
        .and_then(|view| Some((StreamRef::from_view(world, &view), view.best()?.stream.created())));
    SourcingCause::WouldMirrorItself { stream, has_origin, namesake }
}

/// Returns a cluster of another JetStream that can mirror a stream under the same name.
pub(crate) fn region_for_mirror(
    world: &World,
    cluster: ClusterId,
    name: &str,
) -> Option<ClusterId> {
    let topology = world.topology();
    topology.cluster(cluster)?.domain.as_ref()?;
    topology.cluster_ids().find(|at| {
        topology.jetstream_of(*at) != topology.jetstream_of(cluster)
            && world.stream(*at, name).is_none()
    })
}

/// Returns why a stream lacks some or all messages of a working origin.
pub(crate) fn no_copy(
    world: &World,
    view: &StreamView<'_>,
    source: &StreamSource,
    origin_view: &StreamView<'_>,
) -> Option<SourcingCause> {
    let stream = StreamRef::from_view(world, view);
    let origin = StreamRef::from_view(world, origin_view);
    let sourcings = world.sourcings();
    let sourcing_view = sourcings.iter().find(|it| {
        it.cluster == view.cluster && it.stream == view.name && it.sourcing.source() == source
    });
    // Ignores errors about an outage or a missing origin: they stay until the next try, so may be stale.
    let refusal = sourcing_view
        .and_then(|it| it.sourcing.error())
        .filter(|error| error.code < 500 && error.err_code != ApiError::STREAM_NOT_FOUND.err_code);
    let lacks_consumer = sourcing_view.is_some_and(|it| it.origin_server.is_none());
    if lacks_consumer && let Some(error) = refusal {
        return Some(SourcingCause::Refused {
            stream,
            origin,
            error: error.description.to_string(),
        });
    }
    let log = world.stream_log(&view.key()).and_then(|log| log.copy(source));
    let is_trouble =
        world.missed_from(&view.key(), source) > 0 || log.is_some_and(|log| log.rejected.is_some());
    let has_copied = sourcing_view.is_some_and(|it| it.seq > 0 && it.seq >= source.opt_start_seq)
        && !view.best()?.stream.store().is_empty();
    if has_copied && !is_trouble {
        return None;
    }
    let filters = filters(source);
    let tally = Box::new(tally(world, origin_view, StreamReader::Copy { stream: view, source }));
    if !is_trouble && tally.total == 0 {
        return Some(SourcingCause::OriginEmpty { stream, origin, filters });
    }
    let status = tally.notable.as_ref().map(|it| it.status);
    let is_unwanted =
        matches!(status, Some(MessageStatus::FilteredOut | MessageStatus::BeforeStart));
    (is_trouble || is_unwanted).then_some(SourcingCause::Counted {
        origin,
        tally,
        is_trouble,
        filters,
    })
}
