//! Mirrors, sources and links that no fault blocks any more, but that have no contact yet. They can wait for
//! minutes, which would look like a fault. The times come from the servers' own timers.

use windtunnel_engine::jetstream::sourcing::{Phase, Sourcing};
use windtunnel_engine::kernel::{EventKind, ProcId, ProcState, Span};
use windtunnel_engine::nats::Delivery;
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::server::{Frame, LeafOp, Uplink};
use windtunnel_engine::world::MAX_NORMAL_SILENCE;
use windtunnel_engine::world::{ClusterId, NodeTimer, Outage, SourcingView, StreamView, World};

use super::partition::is_region_down;
use crate::events::causes::causes;
use crate::format::time_left;

/// The shortest wait that is worth a caption, or a skip.
const MIN_LONG_WAIT: Span = Span::secs(3);
/// The time within which a healed link connects and passes on interest, at a latency of up to 2 s.
const MAX_CONNECTING_TIME: Span = Span::secs(14);

/// The retry state of a mirror, source or link, from the closest to reconnecting to the furthest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Retry {
    /// An attempt is under way.
    Connecting,
    /// None of its own timers decides: a link is still connecting, or its old consumer can still deliver.
    AwaitsContact,
    /// The next attempt comes after this time.
    In(Span),
}

impl Retry {
    /// Returns the state of a mirror or source; none if it has contact, or if something still blocks it.
    pub fn for_copy(world: &World, view: &SourcingView<'_>) -> Option<Self> {
        let sourcing = view.sourcing;
        if !may_lack_contact(world, sourcing) {
            return None;
        }
        let route = world.route(view.cluster, view.origin_cluster?)?;
        let is_only_slow =
            sourcing.fails() == 0 && !view.is_silent(world) && is_connected(world, &route);
        if is_only_slow || has_fault(world, &route) {
            return None;
        }
        let origin = working_origin(world, view)?;
        if is_misconfigured(world, sourcing, &origin) || is_denied(world, sourcing, &route) {
            return None;
        }
        // A leaf link that connects cuts any wait short, unless a request is open at that moment.
        let may_end_early = match sourcing.phase() {
            Phase::Asking { .. } if may_get_reply(world, view) => {
                return Some(Self::Connecting);
            }
            Phase::Asking { until, .. } => *until <= world.now() + MAX_CONNECTING_TIME,
            _ => true,
        };
        if may_deliver(world, view, &origin)
            || servers_in(world, &route).any(|server| world.sim().has_backlog(server))
            || (may_end_early && is_connecting(world, sourcing, &route))
        {
            return Some(Self::AwaitsContact);
        }
        Some(Self::In(sourcing.next_request_at().since(world.now())))
    }

    /// Returns the state of the leaf link or gateway between two clusters; none if it has a connection, or if
    /// a fault still blocks it.
    pub fn for_link(world: &World, ends: [ClusterId; 2]) -> Option<Self> {
        if diallers(world, ends).any(|it| it.uplink.peer.is_some()) || has_fault(world, &ends) {
            return None;
        }
        let timers: Vec<_> = world.sim().timers().collect();
        let state = |dialler: Dialler| {
            let set = timers.iter().find(|(process, _, timer)| {
                *process == dialler.server
                    && matches!(timer, NodeTimer::Server(timer) if *timer == dialler.uplink.retry_timer)
            });
            set.map_or(Self::Connecting, |(_, at, _)| Self::In(at.since(world.now())))
        };
        diallers(world, ends).map(state).min()
    }

    /// Describes the state in texts of several lengths, the longest first.
    pub fn texts(self) -> Vec<String> {
        match self {
            Self::Connecting => vec!["connecting".to_owned()],
            Self::AwaitsContact => vec!["waiting for contact".to_owned(), "waiting".to_owned()],
            Self::In(left) => vec![format!("retry in {}", time_left(left)), "waiting".to_owned()],
        }
    }
}

/// A mirror or source whose next attempt is several seconds away.
#[derive(Debug, Clone, Copy)]
pub struct LongWait<'a> {
    /// The mirror or source that waits to contact its origin again.
    pub copy: SourcingView<'a>,
    /// The time until that attempt.
    pub left: Span,
}

/// Returns the long waits, by server and stream. This is cheap while all copies have contact.
pub fn long_waits(world: &World) -> Vec<LongWait<'_>> {
    let streams = world.servers().flat_map(|(.., server)| server.streams());
    let mut hosted = streams.flat_map(|(_, stream)| stream.sourcings.iter());
    let mut waits = Vec::new();
    if !hosted.any(|it| may_lack_contact(world, &it.sourcing)) {
        return waits;
    }
    for copy in world.sourcings() {
        if let Some(Retry::In(left)) = Retry::for_copy(world, &copy)
            && left >= MIN_LONG_WAIT
        {
            waits.push(LongWait { copy, left });
        }
    }
    waits
}

/// Returns whether a link between regions has no connection yet, although no fault blocks it.
pub(crate) fn has_reconnecting_link(world: &World) -> bool {
    let links = world.topology().links.iter();
    let mut ends =
        links.filter_map(|it| Some([world.cluster_id(&it.from)?, world.cluster_id(&it.to)?]));
    ends.any(|ends| Retry::for_link(world, ends).is_some())
}

/// Returns whether a link on the route between two clusters has no connection yet, although no fault blocks
/// it.
pub(crate) fn is_reconnecting(world: &World, from: ClusterId, to: ClusterId) -> bool {
    let route = if from == to { None } else { world.route(from, to) };
    route.is_some_and(|it| it.array_windows().any(|ends| Retry::for_link(world, *ends).is_some()))
}

/// Returns whether a mirror or source lacks contact, unless a slow link explains its silence.
fn may_lack_contact(world: &World, sourcing: &Sourcing) -> bool {
    sourcing.fails() > 0 || sourcing.is_silent_beyond(MAX_NORMAL_SILENCE, world.now())
}

fn servers_in(world: &World, clusters: &[ClusterId]) -> impl Iterator<Item = ProcId> {
    clusters.iter().flat_map(|it| world.processes_of(*it)).filter(|it| !world.is_removed(*it))
}

/// Returns whether one of these clusters is down, or whether traffic among them can be lost or held up. A
/// single dead server does not count, because the others connect around it.
fn has_fault(world: &World, clusters: &[ClusterId]) -> bool {
    let sim = world.sim();
    let is_broken =
        |a, b| sim.link(a, b).is_some_and(|link| link.is_faulty() || !link.spec.loss.is_zero());
    let servers: Vec<ProcId> = servers_in(world, clusters).collect();
    let is_faulty = |&server: &ProcId| {
        sim.state(server) == Some(ProcState::Paused)
            || servers.iter().any(|&other| is_broken(server, other))
    };
    clusters.iter().any(|it| is_region_down(world, *it)) || servers.iter().any(is_faulty)
}

/// Returns the origin, if both it and the copy work, and its JetStream has or is electing a meta leader.
fn working_origin<'a>(world: &'a World, view: &SourcingView<'_>) -> Option<StreamView<'a>> {
    let copy = world.stream(view.cluster, view.stream)?;
    if copy.leader() != Some(view.server) || world.stream_outage(&copy).is_some() {
        return None;
    }
    let origin = view.origin(world)?;
    if world.stream_outage(&origin).is_some() {
        return None;
    }
    match world.meta_outage(origin.leader()?) {
        None | Some(Outage::Electing { .. } | Outage::NotConnected { .. }) => Some(origin),
        Some(_) => None,
    }
}

/// Returns whether the configuration makes every attempt fail.
fn is_misconfigured(world: &World, sourcing: &Sourcing, origin: &StreamView<'_>) -> bool {
    let source = sourcing.source();
    // Errors about an outage or a missing origin stay until the next attempt, although their cause is gone.
    let is_refused = sourcing.error().is_some_and(|error| {
        error.code < 500 && error.err_code != ApiError::STREAM_NOT_FOUND.err_code
    });
    let has_unknown_api = sourcing.api() != "$JS.API"
        && source.external.as_ref().is_some_and(|external| external.domain().is_none());
    let lacks_consumer = source
        .consumer
        .as_ref()
        .is_some_and(|it| world.consumer(origin.cluster, origin.name, &it.name).is_none());
    is_refused || has_unknown_api || lacks_consumer
}

/// Returns whether a leaf link on the route to the origin denies the request, its reply or the deliveries.
fn is_denied(world: &World, sourcing: &Sourcing, route: &[ClusterId]) -> bool {
    // No deny list names a random token, so any other will do.
    const TOKEN: &str = "x";
    let back: Vec<ClusterId> = route.iter().rev().copied().collect();
    !world.carries(route, &sourcing.request_subject())
        || !world.carries(&back, &Sourcing::reply_subject(TOKEN))
        || !world.carries(&back, &sourcing.deliver_subject(|| TOKEN.to_owned()))
}

pub(crate) fn frames_in_flight(world: &World) -> impl Iterator<Item = &Frame> {
    world.sim().arriving().filter_map(|sent| match &world.sim().trace().get(sent)?.kind {
        EventKind::Sent { frame, .. } => Some(frame),
        _ => None,
    })
}

/// Returns whether the open request is not known to be lost.
fn may_get_reply(world: &World, view: &SourcingView<'_>) -> bool {
    let Some(asked_at) = view.sourcing.asked_at() else { return false };
    // While the origin works on the request, neither it nor the reply is in flight.
    if world.now() <= asked_at + MAX_NORMAL_SILENCE + view.latency(world) {
        return true;
    }
    // Servers rewrite the subjects on the way, so the frames are recognised by their cause.
    world.sim().arriving().any(|sent| {
        causes(world.past(), sent).any(|it| it.place == view.server && it.at == asked_at)
    })
}

/// Returns whether the origin still has the copy's consumer, or something from it is in flight.
fn may_deliver(world: &World, view: &SourcingView<'_>, origin: &StreamView<'_>) -> bool {
    let Phase::Following { consumer, deliver, .. } = view.sourcing.phase() else { return false };
    let can_elect_leader = || {
        world
            .consumer(origin.cluster, origin.name, consumer)
            .is_some_and(|it| it.replicas.len() > 1)
    };
    if view.origin_server.is_some() || can_elect_leader() {
        return true;
    }
    frames_in_flight(world).filter_map(Frame::message).any(|message| {
        *message.subject == **deliver
            || Delivery::from_message(message).is_some_and(|it| *it.consumer == **consumer)
    })
}

fn is_connected(world: &World, route: &[ClusterId]) -> bool {
    route.array_windows().flat_map(|ends| diallers(world, *ends)).all(|it| it.uplink.peer.is_some())
}

/// Returns whether a link on the route lacks a connection, or has yet to pass on the origin's interest.
fn is_connecting(world: &World, sourcing: &Sourcing, route: &[ClusterId]) -> bool {
    if !is_connected(world, route) {
        return true;
    }
    frames_in_flight(world).any(|frame| match frame {
        Frame::Leaf(LeafOp::Connect(_)) => route.len() > 1,
        Frame::Leaf(LeafOp::Sub { subject, .. }) => sourcing.awaits_interest(subject),
        _ => false,
    })
}

/// A running server that keeps a leaf or gateway connection to another cluster.
struct Dialler {
    server: ProcId,
    uplink: Uplink,
}

/// Returns the servers of either cluster that dial the other.
fn diallers(world: &World, [a, b]: [ClusterId; 2]) -> impl Iterator<Item = Dialler> {
    [[a, b], [b, a]].into_iter().flat_map(move |[from, to]| {
        world.processes_of(from).filter(|it| world.is_up(*it)).filter_map(move |server| {
            let uplink =
                world.server(server)?.router().uplink(&world.topology().cluster(to)?.name)?;
            Some(Dialler { server, uplink })
        })
    })
}
