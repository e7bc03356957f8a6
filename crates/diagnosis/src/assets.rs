//! The diagnoses of streams, consumers and stored messages, whoever asks. Each looks from the outside in:
//! first at servers and links, then at names, then at settings.

use windtunnel_engine::jetstream::store::StoredMessage;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::results::Subscribed;
use windtunnel_engine::world::{ConsumerView, StreamView, World};

use super::cause::{Cause, Diagnosis};
use super::explanation::Found;
use super::sourcing::Sourcing;
use super::stream_ref::StreamRef;
use super::{absence, arrival, consumer, message, outage, sourcing, stream, subscription};

/// Returns why a stream does not work or has nothing new, or why one of its mirrors and sources copies
/// nothing.
pub fn of_stream(world: &World, view: &StreamView<'_>) -> Option<Diagnosis> {
    if let Some(found) = outage::of_stream(world, view) {
        return Some(found.map(Cause::Outage));
    }
    let all = sourcing::origins(view.config()?).filter_map(|source| of_source(world, view, source));
    all.min_by_key(|found| found.cause.is_idle())
        .or_else(|| Some(absence::latest(world, view)?.map(Cause::Absence)))
}

/// Returns why a stream copies nothing from one of its origins.
pub fn of_source(world: &World, view: &StreamView<'_>, source: &StreamSource) -> Option<Diagnosis> {
    if let Some(cause) = sourcing::mirrors_itself(world, view.cluster, view.config()?) {
        return Some(Found::now(Cause::Sourcing(cause)));
    }
    let Some(cluster) = world.origin_cluster(view.cluster, source) else {
        let domain = source.external.as_ref()?.domain()?;
        return Some(Found::now(Cause::Stream(stream::unknown_domain(
            world,
            view.cluster,
            domain,
        ))));
    };
    let origin =
        match reach(world, view.leader()?, cluster, &source.name, sourcing::filters(source)) {
            Ok(origin) => origin,
            Err(mut found) => {
                // The name of another of its origins is no typing error.
                if let Cause::Stream(stream::Stream::Missing { similar, .. }) = &mut found.cause {
                    let mut origins = sourcing::origins(view.config()?);
                    similar.take_if(|similar| origins.any(|it| it.name == similar.name));
                }
                return Some(*found);
            }
        };
    if let Some(made) = &source.consumer
        && world.consumer(origin.cluster, origin.name, &made.name).is_none()
    {
        let cause =
            Sourcing::NoConsumer { origin: StreamRef::of(world, &origin), name: made.name.clone() };
        return Some(Found::now(Cause::Sourcing(cause)));
    }
    sourcing::silent(world, view, source, &origin).map(|it| Found::now(Cause::Sourcing(it)))
}

/// Returns why a consumer delivers nothing; none if it has a message for whoever asks.
pub fn of_consumer(world: &World, consumer: &ConsumerView<'_>) -> Option<Diagnosis> {
    let view = world.stream(consumer.cluster, consumer.stream)?;
    let outage = outage::of_stream(world, &view).map(|found| found.map(Cause::Outage));
    outage.or_else(|| of_working_consumer(world, &view, consumer, false))
}

/// Does the same for a consumer whose stream works. `is_pulled`: it was asked with a pull request.
pub(super) fn of_working_consumer(
    world: &World,
    view: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    is_pulled: bool,
) -> Option<Diagnosis> {
    let found = consumer::silent(world, view, consumer, is_pulled)?;
    if matches!(found.cause.state, consumer::State::NothingNew { .. })
        && let Some(deeper) = absence::latest(world, view)
    {
        return Some(deeper.map(Cause::Absence));
    }
    Some(found.map(Cause::Consumer))
}

/// Returns why a stream has no copy of a message of one of its origins; none if that is on its way.
pub fn of_copy(
    world: &World,
    view: &StreamView<'_>,
    source: &StreamSource,
    message: &StoredMessage,
) -> Option<Diagnosis> {
    if let Some(cause) = arrival::unwanted_by_source(source, message) {
        return Some(Found::now(Cause::Arrival(cause)));
    }
    let outage = outage::of_stream(world, view).map(|found| found.map(Cause::Outage));
    outage.or_else(|| of_source(world, view, source))
}

/// Returns why a consumer has not delivered a message of its stream; none if it has, or is about to.
pub fn of_delivery(
    world: &World,
    consumer: &ConsumerView<'_>,
    message: &StoredMessage,
) -> Option<Diagnosis> {
    let found = |cause| Found::now(Cause::Arrival(cause));
    if let Some(cause) = arrival::unwanted_by_consumer(consumer, message) {
        return Some(found(cause));
    }
    if consumer.best()?.consumer.next_sequence() > message.seq {
        return None;
    }
    of_consumer(world, consumer).or_else(|| arrival::not_pulled(consumer).map(found))
}

/// Returns why a plain subscription of an application gets nothing.
pub(super) fn of_subscription(
    world: &World,
    app: ProcId,
    subscribed: &Subscribed,
) -> Option<Diagnosis> {
    let mut meant = subscription::published_since(world, subscribed)
        .filter(|(_, published)| matches(&subscribed.subject, &published.subject));
    let outage = meant
        .find_map(|(publisher, published)| outage::between_apps(world, publisher, app, published));
    match outage {
        Some(found) => Some(found.map(Cause::Outage)),
        None => {
            Some(Found::now(Cause::Subscription(subscription::silent(world, app, subscribed)?)))
        }
    }
}

/// Returns why a stream lacks the message with a sequence, or has it under another one too.
pub fn of_message(world: &World, view: &StreamView<'_>, seq: u64) -> Option<Diagnosis> {
    lacks(world, view, message::Wanted::Seq(seq)).or_else(|| {
        let twice = message::twice(world, view, seq)
            .or_else(|| message::processed_twice(world, view, seq))?;
        Some(Found::now(Cause::Message(twice)))
    })
}

/// Returns why a stream lacks a message; none if it has it.
pub(super) fn lacks(
    world: &World,
    view: &StreamView<'_>,
    wanted: message::Wanted,
) -> Option<Diagnosis> {
    let found = message::missing(world, view, wanted)?;
    if matches!(found.cause.fate, message::Fate::NotYet { .. } | message::Fate::NotSeen)
        && let Some(deeper) = absence::latest(world, view)
        && matches!(deeper.cause, absence::Absence::Lost { .. })
    {
        return Some(deeper.map(Cause::Absence));
    }
    Some(found.map(Cause::Message))
}

/// Returns the stream that a name means in a cluster, if it works and a server reaches it. `subjects` are
/// those that it would need if it is missing.
pub(super) fn reach<'a>(
    world: &'a World,
    from: ProcId,
    cluster: usize,
    name: &str,
    subjects: Vec<String>,
) -> Result<StreamView<'a>, Box<Diagnosis>> {
    let failed = |found: Found<outage::Outage>| Box::new(found.map(Cause::Outage));
    let Some(view) = world.stream(cluster, name) else {
        // All of its servers may have been away since its creation, or have lost it with their memory.
        let jetstream = world.topology().jetstream_of(cluster);
        let servers = world.servers().filter(|(id, ..)| world.jetstream_of(*id) == jetstream);
        let knowing = servers.min_by_key(|(_, state, _)| *state != ProcState::Up);
        let assigned = knowing.and_then(|(.., server)| server.assignments().get(name));
        let absent = assigned.and_then(|it| {
            outage::of_servers(world, StreamRef::new(world, cluster, name), &it.peers)
        });
        return Err(absent.map_or_else(
            || Box::new(stream::missing(world, cluster, name, subjects).map(Cause::Stream)),
            failed,
        ));
    };
    let way = || {
        outage::on_the_way(
            world,
            from,
            Some(StreamRef::of(world, &view)),
            view.cluster,
            view.leader(),
        )
    };
    match outage::of_stream(world, &view).or_else(way) {
        Some(found) => Err(failed(found)),
        None => Ok(view),
    }
}
