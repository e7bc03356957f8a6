//! Present-day additions to a recorded fact: that its cause is resolved, or what would resolve it. They
//! cannot change the fact's words.

mod remedies;

use windtunnel_engine::kernel::ProcState;
use windtunnel_engine::nats::api::limit;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::results::OutcomeReason;
use windtunnel_engine::world::{Obstacle, Outage, World};

use crate::cause::Cause;
use crate::cause::consumer::{ConsumerCause, ConsumerReason};
use crate::cause::message::{Fate, MessageCause, Wanted};
use crate::cause::outage::{OutageCause, describe_outage};
use crate::cause::publish::{Expected, PublishCause};
use crate::cause::sourcing::SourcingCause;
use crate::cause::stream::StreamCause;
use crate::explanation::{Remedy, Tense};
use crate::facts::Fact;
use crate::find::{outage, sourcing, stream, subscription};
use crate::stream_ref::StreamRef;

pub(crate) use remedies::remedies;

/// The current update and remedies for a fact.
#[derive(Debug, Default)]
pub(crate) struct Advice {
    /// A sentence about what has happened since.
    pub(crate) update: Option<String>,
    pub(crate) remedies: Vec<Remedy>,
}

/// Returns the advice for a fact; `None` if its cause is resolved.
pub(crate) fn advise(fact: &Fact, now: &World) -> Option<Advice> {
    match &fact.cause {
        Cause::Outage(OutageCause::Fault { outage, .. }) => Some(after_outage(fact, outage, now)),
        Cause::Outage(_) => Some(Advice { update: late_answer(fact, now), remedies: Vec::new() }),
        // This ends by itself, often before anyone could read the explanation.
        Cause::Consumer(ConsumerCause {
            stream,
            name,
            reason: ConsumerReason::WorkQueueOverlap { .. },
        }) if has_expired(now, stream, name) => {
            let update = format!("The server has since deleted {name} for inactivity.");
            Some(Advice { update: Some(update), remedies: Vec::new() })
        }
        cause if is_resolved(cause, now) => None,
        cause => Some(Advice { update: None, remedies: remedies(cause, now) }),
    }
}

fn has_expired(now: &World, stream: &StreamRef, consumer: &str) -> bool {
    let log = stream
        .find(now)
        .and_then(|view| now.consumer_log(now.latest_consumer(&view.key(), consumer)?));
    log.is_some_and(|log| log.expired_after.is_some())
}

fn after_outage(fact: &Fact, recorded: &Outage, now: &World) -> Advice {
    let obstacle = match &fact.request {
        Some(request) => now.obstacle(fact.app, &request.subject),
        None => now.app_outage(fact.app).map(Obstacle::Outage),
    };
    // A frozen server keeps its connections, so it can still hold up other requests.
    let has_frozen_server = now.servers().any(|(_, state, _)| state == ProcState::Paused);
    match obstacle {
        Some(Obstacle::Outage(current)) => {
            let dark_region = outage::dark_region(now, &current);
            let words = describe_outage(now.past(), &current, dark_region, Tense::Present);
            let update = (current != *recorded).then(|| format!("Now {words}"));
            Advice { update, remedies: remedies(&outage::cause_of(now, current).cause, now) }
        }
        None if fact.request.is_some() && !has_frozen_server => Advice {
            update: Some("This has since been resolved.".to_owned()),
            remedies: Vec::new(),
        },
        _ => Advice::default(),
    }
}

/// Returns the sentence about an answer that has come after its caller gave up.
fn late_answer(fact: &Fact, now: &World) -> Option<String> {
    let event = fact.request.as_ref()?.event;
    match now.traffic_of(fact.app)?.requests.iter().find(|it| it.event == event)?.reason {
        Some(OutcomeReason::Late { took: Some(took), .. }) => {
            Some(format!("The reply arrived after {took}."))
        }
        _ => None,
    }
}

/// Returns whether the same request would no longer meet a cause. Most causes are history, and stay.
fn is_resolved(cause: &Cause, now: &World) -> bool {
    let config_of = |stream: &StreamRef| stream.find(now)?.config();
    let store_of = |stream: &StreamRef| Some(stream.find(now)?.best()?.stream.store());
    match cause {
        Cause::Publish(PublishCause::NoTaker {
            subject, expected, subscriber, cluster, ..
        }) => {
            let has_stream = now.stream_for_subject(*cluster, subject).is_some();
            let subscriptions = subscription::all_subscriptions(now)
                .filter(|(_, it)| matches(&it.subject, subject));
            let has_new_service = subscriptions.count() > usize::from(subscriber.is_some());
            has_stream || (has_new_service && *expected != Expected::Ack)
        }
        Cause::Publish(PublishCause::NoAck { stream, .. }) => {
            config_of(stream).is_some_and(|it| !it.no_ack)
        }
        Cause::Publish(PublishCause::TooLarge { stream, size, .. }) => config_of(stream)
            .is_some_and(|it| limit(it.max_msg_size.into()).is_none_or(|max| max >= *size)),
        Cause::Stream(StreamCause::UnknownDomain { domain, .. }) => {
            now.cluster_with_domain(domain).is_some()
        }
        Cause::Stream(
            StreamCause::Missing { stream, .. } | StreamCause::Elsewhere { stream, .. },
        ) => stream.find(now).is_some(),
        Cause::Stream(StreamCause::Differs { stream, requested, .. }) => {
            config_of(stream).is_none_or(|it| stream::differences(&**it, requested).is_empty())
        }
        Cause::Stream(StreamCause::SubjectOverlap { other, other_subject, .. }) => {
            config_of(other).is_none_or(|it| !it.subjects.contains(other_subject))
        }
        Cause::Stream(StreamCause::NoDirectGets { stream }) => {
            config_of(stream).is_some_and(|it| it.allow_direct)
        }
        Cause::Consumer(ConsumerCause { stream, name, reason }) => {
            let exists =
                stream.cluster.and_then(|it| now.consumer(it, &stream.name, name)).is_some();
            match reason {
                ConsumerReason::Missing { .. }
                | ConsumerReason::DeletedWithStream
                | ConsumerReason::Expired { .. } => exists,
                ConsumerReason::WorkQueueOverlap { .. } | ConsumerReason::Differs { .. } => !exists,
                ConsumerReason::Empty | ConsumerReason::NothingCopied(_) => {
                    store_of(stream).is_some_and(|store| !store.is_empty())
                }
                _ => false,
            }
        }
        Cause::Message(MessageCause {
            stream,
            wanted: Wanted::Subject(subject),
            fate: Fate::NotSeen,
        }) => store_of(stream).is_some_and(|store| store.last_of(subject).is_some()),
        Cause::Sourcing(SourcingCause::DomainMissing { stream, .. }) => stream.find(now).is_some(),
        Cause::Sourcing(SourcingCause::WouldMirrorItself { stream, namesake, .. }) => {
            let mirror =
                stream.cluster.and_then(|it| sourcing::namesake_mirror(now, it, &stream.name));
            let created = mirror.and_then(|view| Some(view.best()?.stream.created()));
            // A mirror that was there before the request is not the one that the user wanted to create.
            config_of(stream).is_some_and(|it| it.mirror.is_some())
                || created > namesake.as_ref().map(|(_, created)| *created)
        }
        _ => false,
    }
}
