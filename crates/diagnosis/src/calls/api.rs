//! Diagnoses a request to the JetStream API from its response or error.

use serde::Deserialize;
use windtunnel_engine::jetstream::api::Endpoint;
use windtunnel_engine::nats::api::{AckPolicy, ApiError, ConsumerInfo, Refusal, StreamConfig};
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::Reason;
use windtunnel_engine::world::{ClusterId, Outage};

use super::{Ending, RequestContext};
use crate::assets::{diagnose_consumer, diagnose_missing_message, diagnose_stream, reach};
use crate::cause::{Cause, Diagnosis};
use crate::explanation::Found;
use crate::message::{self, Wanted};
use crate::stream_ref::{StreamRef, is_subject_taken};
use crate::{consumer, publish, sourcing, stream, subscription};

/// A request for the names of the streams that have a subject.
#[derive(Deserialize)]
struct SubjectLookup {
    subject: String,
}

impl RequestContext<'_> {
    pub(super) fn diagnose_api(
        &self,
        cluster: ClusterId,
        endpoint: Endpoint<'_>,
    ) -> Option<Diagnosis> {
        let answer = self.request.answer()?;
        let world = self.world;
        if let Endpoint::StreamCreate(_) = endpoint
            && let Ok(requested) =
                serde_json::from_slice::<StreamConfig>(&self.request.message.payload)
            && sourcing::is_own_origin(world, cluster, &requested)
        {
            // Whether the request was refused or not, the user meant a mirror in another region.
            let self_mirror = sourcing::explain_self_mirror(world, cluster, &requested);
            let diagnose_intended_mirror = || {
                diagnose_stream(world, &sourcing::namesake_mirror(world, cluster, &requested.name)?)
            };
            return self_mirror
                .map(|it| Found::now(Cause::Sourcing(it)))
                .or_else(diagnose_intended_mirror);
        }
        let Some(Reason::Refused(error)) = &self.request.reason else {
            return match endpoint {
                Endpoint::StreamCreate(name) | Endpoint::StreamUpdate(name) => {
                    let view = world.stream(cluster, name)?;
                    if matches!(world.stream_outage(&view), Some(Outage::Electing { .. })) {
                        return None;
                    }
                    diagnose_stream(world, &view)
                }
                Endpoint::MsgGet(name) => {
                    self.diagnose_message(&world.stream(cluster, name)?, None)
                }
                Endpoint::Consumer { stream, .. } => self.diagnose_reader(
                    cluster,
                    stream,
                    &serde_json::from_slice(&answer.payload).ok()?,
                ),
                Endpoint::StreamNames if self.ending == Ending::Failed => {
                    self.diagnose_lookup(cluster)
                }
                _ => None,
            };
        };
        // An error need not fail the call: clients look up things that they are about to create.
        let is_refused_command = error.reason.is_some() && world.program(self.app).is_none();
        let needs_diagnosis = self.ending == Ending::Failed || is_refused_command;
        if needs_diagnosis { self.diagnose_refused(cluster, endpoint, error) } else { None }
    }

    /// Explains why the application gets nothing, or only a marker, from a consumer whose info it has just
    /// received.
    fn diagnose_reader(
        &self,
        cluster: ClusterId,
        stream: &str,
        info: &ConsumerInfo,
    ) -> Option<Diagnosis> {
        let ConsumerInfo { name, config, num_pending, .. } = info;
        if *num_pending == 0
            && let Some(cause) = config.filters().find_map(subscription::explain_partial_wildcard)
        {
            return Some(Found::now(Cause::Subscription(cause)));
        }
        if !config.is_push() {
            return None;
        }
        if self.ending == Ending::Failed
            && let Some(filter) = config.filters().next()
            && let Some(SubjectKind::Chunk { .. }) = SubjectKind::parse(filter)
        {
            let view = self.world.stream(cluster, stream)?;
            return Some(
                message::explain_removal_on(self.world, &view, filter)?.map(Cause::Message),
            );
        }
        // A client that has finished reading abandons its consumer, so diagnose the key that it read instead.
        if self.ending == Ending::Done && config.ack_policy == AckPolicy::None {
            let view = self.world.stream(cluster, stream)?;
            let store = view.best()?.stream.store();
            let key = config.filters().find(|key| store.count_of(key) == 1)?;
            return diagnose_missing_message(self.world, &view, Wanted::Subject(key.to_owned()));
        }
        match self.world.consumer(cluster, stream, name) {
            Some(consumer) => diagnose_consumer(self.world, &consumer),
            None if self.ending == Ending::Done => None,
            None => {
                let view = self.world.stream(cluster, stream)?;
                Some(consumer::explain_missing(self.world, &view, name).map(Cause::Consumer))
            }
        }
    }

    /// Explains why a client has found no stream for the subject that it is to consume.
    fn diagnose_lookup(&self, cluster: ClusterId) -> Option<Diagnosis> {
        let world = self.world;
        let SubjectLookup { subject } =
            serde_json::from_slice(&self.request.message.payload).ok()?;
        let jetstream = world.topology().jetstream_of(cluster);
        if subject.is_empty() || is_subject_taken(world, jetstream, &subject) {
            return None;
        }
        if let Some(cause) = stream::explain_only_copies(world, jetstream, &subject) {
            return Some(Found::now(Cause::Stream(cause)));
        }
        Some(match world.stream_for_subject(cluster, &subject) {
            Some(elsewhere) => stream::explain_missing(world, cluster, elsewhere.name, Vec::new())
                .map(Cause::Stream),
            None => Found::now(Cause::Publish(publish::explain_no_receiver(
                world,
                cluster,
                &subject,
                publish::Expected::Ack,
                None,
            ))),
        })
    }

    /// Explains an API error. Returns `None` if the error explains itself, or no longer applies.
    fn diagnose_refused(
        &self,
        cluster: ClusterId,
        endpoint: Endpoint<'_>,
        error: &ApiError,
    ) -> Option<Diagnosis> {
        let world = self.world;
        let name = endpoint.stream()?;
        if let Some(refusal) = &error.reason {
            return self.explain_refusal(cluster, name, refusal);
        }
        if *error == ApiError::STREAM_NOT_FOUND {
            return reach(world, self.server, cluster, name, Vec::new()).err().map(|found| *found);
        }
        let view = world.stream(cluster, name)?;
        match endpoint {
            Endpoint::MsgGet(_) if *error == ApiError::NO_MESSAGE_FOUND => {
                self.diagnose_message(&view, None)
            }
            Endpoint::Consumer { call, .. } if *error == ApiError::CONSUMER_NOT_FOUND => {
                let consumer =
                    call.consumer().filter(|it| world.consumer(cluster, name, it).is_none())?;
                Some(consumer::explain_missing(world, &view, consumer).map(Cause::Consumer))
            }
            _ => None,
        }
    }

    fn explain_refusal(
        &self,
        cluster: ClusterId,
        name: &str,
        refusal: &Refusal,
    ) -> Option<Diagnosis> {
        let world = self.world;
        let consumer_cause = |consumer: &str, reason| {
            let stream = StreamRef::new(world, cluster, name);
            Cause::Consumer(consumer::ConsumerCause { stream, name: consumer.to_owned(), reason })
        };
        let cause = match refusal {
            Refusal::SubjectOverlap { subject, other, other_subject } => {
                let other = world.stream(cluster, other)?;
                if !other.config()?.subjects.contains(other_subject) {
                    // The overlap has been removed since the request.
                    return None;
                }
                Cause::Stream(stream::StreamCause::SubjectOverlap {
                    subject: subject.clone(),
                    other: StreamRef::from_view(world, &other),
                    other_subject: other_subject.clone(),
                })
            }
            Refusal::ReservedSubject { subject, reserved } => {
                Cause::Stream(stream::StreamCause::ReservedSubject {
                    subject: subject.clone(),
                    reserved,
                })
            }
            Refusal::StreamDiffers { existing, requested } => {
                let view = world.stream(cluster, name)?;
                if view.config()? != existing {
                    return diagnose_stream(world, &view);
                }
                let body = &self.request.message.payload;
                Cause::Stream(stream::explain_conflict(world, &view, existing, requested, body))
            }
            Refusal::TooFewServers { servers, replicas, .. } => {
                Cause::Stream(stream::StreamCause::TooFewServers {
                    servers: *servers,
                    replicas: *replicas,
                })
            }
            Refusal::ConsumerDiffers { existing, requested } => {
                let differences = stream::differences(existing, requested);
                consumer_cause(&existing.name, consumer::ConsumerReason::Differs { differences })
            }
            Refusal::WorkQueueOverlap { other, .. } => {
                let filters = other.filters().map(str::to_owned).collect();
                // The configuration of an ephemeral consumer need not have its name.
                let consumers = world.consumers_of(cluster, name);
                let existing = consumers
                    .iter()
                    .find(|it| it.config().is_some_and(|config| **config == **other))?;
                let is_push = other.is_push();
                consumer_cause(
                    existing.name,
                    consumer::ConsumerReason::WorkQueueOverlap { filters, is_push },
                )
            }
            // These refuse a publish, and are explained by `publish::explain_answer`.
            Refusal::Full(_)
            | Refusal::TooLarge { .. }
            | Refusal::WrongLastSequence { .. }
            | Refusal::WrongLastMsgId { .. } => {
                return None;
            }
        };
        Some(Found { cause, moment: self.request.shown_by })
    }
}
