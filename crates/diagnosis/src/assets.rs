//! Diagnoses the present state of streams, consumers and stored messages, independently of any call. Each
//! function checks servers and links first, then names, then settings.

use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::{ClusterId, ConsumerView, Obstacle, StreamView, World};

use crate::cause::Cause;
use crate::cause::message::Wanted;
use crate::cause::publish::{Expected, PublishCause};
use crate::cause::sourcing::SourcingCause;
use crate::cause::stream::StreamCause;
use crate::diagnosis::Diagnosis;
use crate::explanation::Found;
use crate::find::{self, absence, consumer, message, outage, sourcing, stream};
use crate::stream_ref::StreamRef;

/// Returns why a stream does not work or has nothing new, or why one of its mirrors and sources copies
/// nothing.
pub fn diagnose_stream(world: &World, view: &StreamView<'_>) -> Option<Diagnosis> {
    if let Some(fault) = world.stream_outage(view) {
        return Some(Diagnosis::for_present(world, outage::cause_of(world, fault)));
    }
    let absence = absence::latest_event(world, view)
        .map(|it| Diagnosis::for_present(world, it.map(Cause::Absence)));
    // Prefers a real problem to "there is nothing to do".
    diagnose_sources(world, view).into_iter().chain(absence).min_by_key(|it| it.cause.is_idle())
}

/// Returns why one of the mirrors and sources of a stream copies nothing.
pub(crate) fn diagnose_sources(world: &World, view: &StreamView<'_>) -> Option<Diagnosis> {
    let all = view.origins().filter_map(|source| diagnose_source(world, view, source));
    all.min_by_key(|it| it.cause.is_idle())
}

/// Returns why a stream copies nothing from one of its origins.
pub fn diagnose_source(
    world: &World,
    view: &StreamView<'_>,
    source: &StreamSource,
) -> Option<Diagnosis> {
    Some(Diagnosis::for_present(world, find_in_source(world, view, source)?))
}

fn find_in_source(
    world: &World,
    view: &StreamView<'_>,
    source: &StreamSource,
) -> Option<Found<Cause>> {
    let config = view.config()?;
    let found = |cause| Some(Found::in_state(Cause::Sourcing(cause)));
    if sourcing::is_own_origin(world, view.cluster, config) {
        return found(SourcingCause::MirrorsItself { stream: StreamRef::from_view(world, view) });
    }
    let Some(cluster) = world.origin_cluster(view.cluster, source) else {
        let domain = source.external.as_ref()?.domain()?;
        return find::obstacle(world, view.cluster, Obstacle::UnknownDomain(domain.into()));
    };
    let origin = match world.reach(view.leader()?, cluster, &source.name) {
        Ok(origin) => origin,
        Err(Obstacle::Outage(fault)) => return Some(outage::cause_of(world, fault)),
        Err(_) => {
            let mut missing =
                stream::missing(world, cluster, &source.name, sourcing::filters(source));
            // A similar stream that is also an origin is no typing error.
            if let StreamCause::Missing { similar, .. } = &mut missing.cause {
                similar.take_if(|similar| view.origins().any(|it| it.name == similar.name));
            }
            return Some(missing.map(Cause::Stream));
        }
    };
    if let Some(consumer) = &source.consumer
        && world.consumer(origin.cluster, origin.name, &consumer.name).is_none()
    {
        let origin = StreamRef::from_view(world, &origin);
        let stream = StreamRef::from_view(world, view);
        return found(SourcingCause::NoConsumer { stream, origin, name: consumer.name.clone() });
    }
    found(sourcing::no_copy(world, view, source, &origin)?)
}

/// Returns the cause of an obstacle that a request from a cluster would meet, such as a missing stream.
pub fn diagnose_obstacle(
    world: &World,
    cluster: ClusterId,
    obstacle: Obstacle,
) -> Option<Diagnosis> {
    Some(Diagnosis::for_present(world, find::obstacle(world, cluster, obstacle)?))
}

/// Returns why a publish from a cluster gets no ack, given that no stream has its subject.
pub fn diagnose_subject(world: &World, cluster: ClusterId, subject: &str) -> Diagnosis {
    let cause = PublishCause::NoTaker {
        subject: subject.to_owned(),
        expected: Expected::Ack,
        subscriber: None,
        similar: stream::with_similar_subject(world, subject),
        cluster,
    };
    Diagnosis::for_present(world, Found::in_state(Cause::Publish(cause)))
}

/// Returns why a consumer delivers nothing, or `None` if it has a message ready for the next pull.
pub fn diagnose_consumer(world: &World, consumer: &ConsumerView<'_>) -> Option<Diagnosis> {
    let view = world.stream(consumer.cluster, consumer.stream)?;
    let found = match world.stream_outage(&view).or_else(|| world.consumer_outage(consumer)) {
        Some(fault) => outage::cause_of(world, fault),
        None => consumer::no_delivery(world, &view, consumer)?,
    };
    Some(Diagnosis::for_present(world, found))
}

/// Returns why a stream has lost the message with a sequence, or has stored it more than once.
pub fn diagnose_message(world: &World, view: &StreamView<'_>, seq: u64) -> Option<Diagnosis> {
    let found = match message::duplicate(world, view, seq) {
        Some(duplicate) => Found::in_state(Cause::Message(duplicate)),
        None => find::missing_message(world, view, Wanted::Seq(seq))
            .filter(|it| matches!(it.cause, Cause::Absence(_)))?,
    };
    Some(Diagnosis::for_present(world, found))
}
