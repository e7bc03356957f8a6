//! Checks whether a world is at rest: nothing visible happens by itself any more.

use crate::client::{Activity, Client};
use crate::kernel::{EventKind, ProcState, Time};
use crate::nats::api::AckPolicy;
use crate::view::base::names::Names;
use crate::view::base::traffic_class::Class;
use crate::view::events::filter::Filter;
use crate::view::query::causes::causes;
use crate::view::query::flow::RECENT;
use crate::view::query::stream_content::{self, last_seq};
use crate::world::World;

/// Returns whether nothing shown will happen without an input. It may return false for a world at rest,
/// but never true for another.
pub(super) fn is_idle(world: &World, filter: &Filter) -> bool {
    if filter.shows(Class::Heartbeat) || filter.shows(Class::Protocol) {
        return false;
    }
    world.open_ops() == 0
        && are_clients_idle(world)
        && are_apps_idle(world)
        && are_servers_idle(world)
        && are_streams_idle(world)
        && are_consumers_idle(world)
        && are_sourcings_idle(world)
        && !is_spreading(world, Time(0))
}

/// Returns whether messages are on their way because of an input since then, and not of a timer. One that is
/// not shown can have effects that are.
pub(super) fn is_spreading(world: &World, since: Time) -> bool {
    let names = Names::new(world);
    world.sim().in_flight().into_iter().any(|(sent, arrives)| {
        let root = causes(names, sent).last().filter(|_| arrives < Time::MAX);
        root.is_some_and(|root| root.at >= since && !matches!(root.kind, EventKind::Timer(_)))
    })
}

/// Returns whether a server is down or a link faulty: then a mirror may wait for as long as that is so.
pub(super) fn has_faults(world: &World) -> bool {
    world.servers().any(|(_, state, _)| state != ProcState::Up)
        || world.sim().links().any(|(_, link)| link.is_faulty())
}

/// Returns whether every mirror and source is in contact with its origin and up to date.
pub(super) fn are_sourcings_idle(world: &World) -> bool {
    world.sourcings().iter().all(|sourcing| {
        let heard = sourcing.silent_for(world).is_some_and(|silent| silent <= RECENT);
        heard && sourcing.origin_server.is_some() && sourcing.behind == 0
    })
}

/// Returns whether all applications only wait for messages, and none will be restarted.
fn are_apps_idle(world: &World) -> bool {
    let kind = |client: &Client| client.program().map(|program| program.behaviour().kind());
    world.clients().all(|(process, state, client)| match client.activity() {
        None | Some(Activity::Off | Activity::Done) => true,
        _ if state == ProcState::Paused => true,
        Some(Activity::Crashed { .. }) => !world.sim().will_start(process),
        Some(Activity::Idle) => kind(client) != Some("publisher"),
        Some(Activity::Says { .. }) => kind(client) == Some("config"),
        Some(
            Activity::Preparing { .. } | Activity::Publishing { .. } | Activity::Working { .. },
        ) => false,
    })
}

/// Returns whether every running client is connected.
fn are_clients_idle(world: &World) -> bool {
    world.clients().all(|(_, state, client)| {
        state == ProcState::Down || client.connection().connected_to().is_some()
    })
}

/// Returns whether every consumer has a leader, and no ack wait, pause or pull request will end by
/// itself.
fn are_consumers_idle(world: &World) -> bool {
    world.consumers().iter().all(|consumer| {
        let pauses = consumer.config().is_some_and(|config| config.pause_until.is_some());
        // The consumer of a mirror or source soon gets a report of the stored messages.
        let reported = consumer.config().is_some_and(|c| c.ack_policy == AckPolicy::FlowControl);
        let waits = consumer.pending().iter().any(|p| reported || p.queued || p.deadline.is_some())
            || consumer.waiting().iter().any(|waiting| waiting.expires.is_some());
        let dead = consumer.replicas.iter().all(|replica| replica.state == ProcState::Down);
        dead || !pauses && !waits && consumer.leader().is_some()
    })
}

/// Returns whether every cluster with a meta group has a meta leader, its running servers are connected
/// with each other, no server is paused and no link is faulty.
fn are_servers_idle(world: &World) -> bool {
    let clusters = 0..world.topology().clusters.len();
    clusters.into_iter().all(|cluster| {
        let own = || world.servers().filter(move |(id, ..)| world.cluster_of(*id) == Some(cluster));
        let frozen = own().any(|(_, state, _)| state == ProcState::Paused);
        let alone = own().all(|(_, _, server)| server.meta().is_none());
        let led = own().any(|(_, state, server)| {
            state == ProcState::Up && server.meta().is_some_and(|meta| meta.is_leader())
        });
        let up: Vec<_> = own().filter(|(_, state, _)| *state == ProcState::Up).collect();
        let apart = up.iter().any(|(one, ..)| {
            let mut others = up.iter().filter(|(other, ..)| other != one);
            others.any(|(_, _, server)| !server.router().peers().any(|route| route == *one))
        });
        let links = world.sim().links().any(|(_, link)| link.is_faulty());
        !frozen && !links && !apart && (alone || led)
    })
}

/// Returns whether every stream has a leader, all running replicas are up to date, and no message will
/// expire.
fn are_streams_idle(world: &World) -> bool {
    world.streams().iter().all(|stream| {
        let Some(best) = stream.best() else { return true };
        let complete = stream.replicas.iter().all(|replica| {
            replica.state == ProcState::Down || last_seq(replica.stream) == last_seq(best.stream)
        });
        let aging = stream.config().is_some_and(|config| {
            config.max_age > 0 && stream_content::state(best.stream).messages > 0
        });
        stream.leader().is_some()
            && complete
            && !aging
            && !stream_content::has_message_ttl(best.stream)
    })
}
