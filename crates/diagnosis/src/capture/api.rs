//! Captures what came of a request to the JetStream API.

use serde::Deserialize;
use serde::de::DeserializeOwned;
use windtunnel_engine::jetstream::api::{ConsumerCall, Endpoint};
use windtunnel_engine::nats::api::{ApiError, ConsumerConfig, ConsumerInfo, Refusal, StreamConfig};
use windtunnel_engine::nats::{Message, go_json};
use windtunnel_engine::world::results::{Answered, OutcomeReason};

use super::adjusted::adjusted;
use super::asked::{Asked, Finding};
use crate::cause::Cause;
use crate::cause::consumer::ConsumerReason;
use crate::cause::publish::{Expected, PublishCause};
use crate::cause::stream::StreamCause;
use crate::cause::surprise::Surprise;
use crate::explanation::Found;
use crate::find::{self, consumer, sourcing, stream};
use crate::stream_ref::{StreamRef, is_subject_taken};

/// A request for the names of the streams that have a subject.
#[derive(Deserialize)]
struct SubjectLookup {
    subject: String,
}

/// A request or an answer with a configuration.
#[derive(Deserialize)]
struct Configured<T> {
    config: T,
}

fn body_of<T: DeserializeOwned>(message: &Message) -> Option<T> {
    go_json::from_slice(&message.payload).ok()
}

/// Returns the rule for consumers that an error is about.
fn broken_rule(error: &ApiError) -> Option<ConsumerReason> {
    if [ApiError::WORK_QUEUE_NOT_DELIVER_ALL, ApiError::WORK_QUEUE_REQUIRES_ACK].contains(error) {
        return Some(ConsumerReason::WorkQueueRule);
    }
    // The server gives these errors no code of their own.
    error.description.ends_with("can not be updated").then_some(ConsumerReason::FixedSetting)
}

impl Asked<'_> {
    pub(super) fn api(self, answered: &Answered<'_>, endpoint: Endpoint<'_>) -> Option<Finding> {
        if let Some(OutcomeReason::Refused(error)) = &answered.reason {
            return self.api_error(answered, endpoint, error);
        }
        let request = &self.request.message;
        let surprise =
            |it| Finding::surprise(Found { cause: Cause::Surprise(it), moment: answered.shown_by });
        match endpoint {
            Endpoint::StreamCreate(_) | Endpoint::StreamUpdate(_) => {
                let applied: Configured<StreamConfig> = body_of(answered.answer)?;
                adjusted(&body_of(request)?, &applied.config).map(surprise)
            }
            Endpoint::StreamInfo(name) => {
                // The info of a mirror is about the mirror itself.
                let finding = self.stale(self.answering_server(answered), name, None)?;
                let is_replica =
                    matches!(finding.found.cause, Cause::Surprise(Surprise::StaleReplica { .. }));
                is_replica.then(|| Finding::surprise(finding.found))
            }
            Endpoint::MsgGet(name) => self.get(answered, name, None),
            Endpoint::Consumer { call: ConsumerCall::Info(_), .. } => None,
            Endpoint::Consumer { .. } => {
                let requested: Configured<ConsumerConfig> = body_of(request)?;
                let info: ConsumerInfo = serde_json::from_slice(&answered.answer.payload).ok()?;
                let changed = adjusted(&requested.config, &info.config)
                    .or_else(|| self.moved_start(&info))
                    .or_else(|| self.kept_position(&info));
                self.new_reader(&info).or(changed.map(surprise))
            }
            Endpoint::StreamNames => self.subject_lookup().map(Finding::not_found),
            _ => None,
        }
    }

    fn moved_start(self, info: &ConsumerInfo) -> Option<Surprise> {
        let world = self.world();
        let view = world.consumer(self.cluster, &info.stream_name, &info.name)?;
        let consumer = view.best()?.consumer;
        let requested = info.config.opt_start_seq;
        let first = consumer.start();
        let is_new = consumer.created() >= self.request.sent.at;
        let stream = StreamRef::new(world, view.cluster, view.stream);
        let is_moved = is_new && (1..first).contains(&requested);
        is_moved.then_some(Surprise::StartMoved { stream, requested, first })
    }

    fn kept_position(self, info: &ConsumerInfo) -> Option<Surprise> {
        let consumer = self.world().consumer(self.cluster, &info.stream_name, &info.name)?;
        let log = self.world().consumer_log(&consumer.key())?;
        let is_unchanged = log.configured < self.request.sent.at;
        (is_unchanged && info.delivered.consumer_seq > 0).then(|| Surprise::ConsumerExisted {
            name: info.name.clone(),
            position: info.delivered.stream_seq,
        })
    }

    /// Returns why a client finds no stream for the subject that it is to consume.
    fn subject_lookup(self) -> Option<Found<Cause>> {
        let world = self.world();
        let cluster = self.cluster;
        let SubjectLookup { subject } = body_of(&self.request.message)?;
        let jetstream = world.topology().jetstream_of(cluster);
        if subject.is_empty() || is_subject_taken(world, jetstream, &subject) {
            return None;
        }
        if let Some(cause) = stream::only_copies(world, jetstream, &subject) {
            return Some(Found::in_state(Cause::Stream(cause)));
        }
        if let Some(elsewhere) = world.stream_for_subject(cluster, &subject) {
            return Some(
                stream::missing(world, cluster, elsewhere.name, Vec::new()).map(Cause::Stream),
            );
        }
        let similar = stream::with_similar_subject(world, &subject);
        let cause = PublishCause::NoTaker {
            subject,
            expected: Expected::Ack,
            subscriber: None,
            similar,
            cluster,
        };
        Some(Found::in_state(Cause::Publish(cause)))
    }

    /// Returns the cause of an error; `None` if the error explains itself.
    fn api_error(
        self,
        answered: &Answered<'_>,
        endpoint: Endpoint<'_>,
        error: &ApiError,
    ) -> Option<Finding> {
        let world = self.world();
        let cluster = self.cluster;
        let name = endpoint.stream()?;
        let failure = |cause| Some(Finding::failure(Found { cause, moment: answered.shown_by }));
        if let Endpoint::StreamCreate(_) = endpoint
            && body_of(&self.request.message)
                .is_some_and(|it| sourcing::is_own_origin(world, cluster, &it))
        {
            // Whatever the error says, the user meant a mirror in another region.
            return failure(Cause::Sourcing(sourcing::refused_self_mirror(world, cluster, name)));
        }
        if let Some(refusal) = &error.reason {
            return failure(self.refusal(name, refusal)?);
        }
        if *error == ApiError::STREAM_NOT_FOUND {
            let obstacle = world.reach(self.place(), cluster, name).err()?;
            return find::obstacle(world, cluster, obstacle).map(Finding::not_found);
        }
        match endpoint {
            Endpoint::MsgGet(_) if *error == ApiError::NO_MESSAGE_FOUND => {
                self.get(answered, name, None)
            }
            Endpoint::Consumer { call, .. } if *error == ApiError::CONSUMER_NOT_FOUND => {
                let found =
                    consumer::missing(world, &world.stream(cluster, name)?, call.consumer()?);
                Some(Finding::not_found(found.map(Cause::Consumer)))
            }
            Endpoint::Consumer { call, .. } => {
                failure(self.consumer_cause(name, call.consumer()?, broken_rule(error)?))
            }
            _ => None,
        }
    }

    fn refusal(self, name: &str, refusal: &Refusal) -> Option<Cause> {
        let world = self.world();
        let cluster = self.cluster;
        let of_consumer =
            |consumer: &str, reason| Some(self.consumer_cause(name, consumer, reason));
        Some(Cause::Stream(match refusal.clone() {
            Refusal::SubjectOverlap { subject, other, other_subject } => {
                let other = StreamRef::from_view(world, &world.stream(cluster, &other)?);
                StreamCause::SubjectOverlap { subject, other, other_subject }
            }
            Refusal::ReservedSubject { subject, reserved } => {
                StreamCause::ReservedSubject { subject, reserved }
            }
            Refusal::StreamDiffers { existing, requested } => {
                let view = world.stream(cluster, name)?;
                stream::conflict(world, &view, &existing, &requested, &self.request.message.payload)
            }
            Refusal::TooFewServers { servers, replicas, .. } => {
                StreamCause::TooFewServers { servers, replicas }
            }
            Refusal::ConsumerDiffers { existing, requested } => {
                let differences = stream::differences(&existing, &requested);
                return of_consumer(&existing.name, ConsumerReason::Differs { differences });
            }
            Refusal::WorkQueueOverlap { other, .. } => {
                let filters = other.filters().map(str::to_owned).collect();
                // The configuration of an ephemeral consumer need not have its name, but filters are unique.
                let consumers = world.consumers_of(cluster, name);
                let existing = consumers.iter().find(|it| {
                    it.serves().is_none()
                        && it.config().is_some_and(|config| config.filters().eq(other.filters()))
                })?;
                let reason = ConsumerReason::WorkQueueOverlap { filters, is_push: other.is_push() };
                return of_consumer(existing.name, reason);
            }
            // These refuse a publish: see `publish.rs`.
            Refusal::Full(_)
            | Refusal::TooLarge { .. }
            | Refusal::WrongLastSequence { .. }
            | Refusal::WrongLastMsgId { .. } => return None,
        }))
    }
}
