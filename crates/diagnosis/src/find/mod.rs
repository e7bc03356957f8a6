//! Finds causes in the state of one world. That is either the present, or the world of an event whose fact is
//! being captured.

pub(crate) mod absence;
pub(crate) mod consumer;
pub(crate) mod message;
pub(crate) mod outage;
pub(crate) mod sourcing;
pub(crate) mod stream;
pub(crate) mod subscription;

use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::{Addressee, ClusterId, Obstacle, StreamView, World};

use crate::cause::Cause;
use crate::cause::absence::AbsenceCause;
use crate::cause::message::{Fate, Wanted};
use crate::cause::stream::StreamCause;
use crate::explanation::Found;
use crate::stream_ref::StreamRef;

/// Returns the cause for an obstacle of a request from a cluster. Those of a publish need the request itself,
/// and give `None`.
pub(crate) fn obstacle(
    world: &World,
    cluster: ClusterId,
    obstacle: Obstacle,
) -> Option<Found<Cause>> {
    Some(match obstacle {
        Obstacle::Outage(fault) => outage::cause_of(world, fault),
        Obstacle::NoStream(it) => {
            stream::missing(world, it.cluster, &it.name, Vec::new()).map(Cause::Stream)
        }
        Obstacle::NoConsumer(it, name) => {
            consumer::missing(world, &world.stream(it.cluster, &it.name)?, &name)
                .map(Cause::Consumer)
        }
        Obstacle::UnknownDomain(domain) => {
            Found::in_state(Cause::Stream(stream::unknown_domain(world, cluster, &domain)))
        }
        Obstacle::NoDirectGets(it) => Found::in_state(Cause::Stream(StreamCause::NoDirectGets {
            stream: StreamRef::from_name(world, &it),
        })),
        Obstacle::NoAck(_) | Obstacle::NoStreamForSubject => return None,
    })
}

/// Returns why a stream lacks a message, or `None` if it has the message.
pub(crate) fn missing_message(
    world: &World,
    view: &StreamView<'_>,
    wanted: Wanted,
) -> Option<Found<Cause>> {
    let found = message::missing(world, view, wanted)?;
    if matches!(found.cause.fate, Fate::NotYet { .. } | Fate::NotSeen | Fate::NotCopied(_))
        && let Some(absence) = absence::latest_event(world, view)
        && let AbsenceCause::Lost { was, .. } = absence.cause
        && !matches!(found.cause.wanted, Wanted::Seq(seq) if seq > was)
    {
        return Some(absence.map(Cause::Absence));
    }
    if let (Fate::NotSeen, Wanted::Subject(subject)) = (&found.cause.fate, &found.cause.wanted)
        && let Some(schedule) = absence::removed_schedule(world, view, |it| matches(subject, it))
    {
        return Some(schedule.map(Cause::Absence));
    }
    Some(found.map(Cause::Message))
}

/// Returns the cluster whose JetStream an application addresses with a subject.
pub(crate) fn addressed_cluster(world: &World, app: ProcId, subject: &str) -> Option<ClusterId> {
    let (domain, _) = Addressee::parse(subject);
    domain.and_then(|domain| world.cluster_with_domain(domain)).or_else(|| world.cluster_of(app))
}
