//! The diagnosis of a request to the JetStream API: of its answer, its error, or the lack of both.

use serde::Deserialize;
use windtunnel_engine::jetstream::api::{ConsumerCall, Endpoint};
use windtunnel_engine::nats::api::{
    AckPolicy, ApiError, ConsumerCreateRequest, ConsumerInfo, StreamConfig,
};

use super::{Asked, Ending};
use crate::assets::{lacks, of_stream};
use crate::cause::{Cause, Diagnosis};
use crate::explanation::Found;
use crate::message::Wanted;
use crate::outage::{self, Outage};
use crate::stream_ref::{StreamRef, is_taken};
use crate::{consumer, publish, sourcing, stream, subscription};

/// The part that all answers of the API have.
#[derive(Deserialize)]
struct ApiAnswer {
    error: Option<ApiError>,
}

/// A request for the names of the streams that have a subject.
#[derive(Deserialize)]
struct Lookup {
    subject: String,
}

impl Asked<'_> {
    pub(super) fn api(&self, cluster: usize, endpoint: Endpoint<'_>) -> Option<Diagnosis> {
        let Some(answer) = self.answer() else {
            return self.unavailable(cluster, endpoint);
        };
        let world = self.world;
        if let Endpoint::StreamCreate(_) = endpoint
            && let Ok(sent) = serde_json::from_slice::<StreamConfig>(&self.request.message.payload)
            && sourcing::names_itself(world, cluster, &sent)
        {
            // Whether it was refused or not, what was meant is a mirror in another region.
            let itself = sourcing::mirrors_itself(world, cluster, &sent);
            let meant =
                || of_stream(world, &sourcing::namesake_mirror(world, cluster, &sent.name)?);
            return itself.map(|it| Found::now(Cause::Sourcing(it))).or_else(meant);
        }
        let Some(error) = serde_json::from_slice::<ApiAnswer>(&answer.payload).ok()?.error else {
            return match endpoint {
                Endpoint::StreamCreate(name) | Endpoint::StreamUpdate(name) => {
                    of_stream(world, &world.stream(cluster, name)?)
                        .filter(|it| !matches!(it.cause, Cause::Outage(Outage::Electing { .. })))
                }
                Endpoint::MsgGet(name) => self.message(&world.stream(cluster, name)?, None),
                Endpoint::Consumer { stream, .. } => {
                    self.reader(cluster, stream, &serde_json::from_slice(&answer.payload).ok()?)
                }
                Endpoint::StreamNames if self.ending == Ending::Failed => self.lookup(cluster),
                _ => None,
            };
        };
        // Clients look for things that they are about to create.
        self.refused(cluster, endpoint, &error).filter(|_| self.ending == Ending::Failed)
    }

    /// Explains why the application gets nothing, or only a marker, from a consumer that it has just got.
    fn reader(&self, cluster: usize, stream: &str, info: &ConsumerInfo) -> Option<Diagnosis> {
        let ConsumerInfo { name, config, num_pending, .. } = info;
        if *num_pending == 0
            && let Some(cause) = config.filters().find_map(subscription::partial_wildcard)
        {
            return Some(Found::now(Cause::Subscription(cause)));
        }
        if !config.is_push() {
            return None;
        }
        // A client that has read what it wanted leaves its consumer to the server.
        if self.ending == Ending::Done && config.ack_policy == AckPolicy::None {
            let view = self.world.stream(cluster, stream)?;
            let store = view.best()?.stream.store();
            let key = config.filters().find(|key| store.count_of(key) == 1)?;
            return lacks(self.world, &view, Wanted::Subject(key.to_owned()));
        }
        let is_in_use =
            self.ending != Ending::Done || self.world.consumer(cluster, stream, name).is_some();
        self.consumer(cluster, stream, name, false).filter(|_| is_in_use)
    }

    /// Explains why a client has found no stream for the subject that it is to consume.
    fn lookup(&self, cluster: usize) -> Option<Diagnosis> {
        let world = self.world;
        let Lookup { subject } = serde_json::from_slice(&self.request.message.payload).ok()?;
        let jetstream = world.topology().jetstream_of(cluster);
        if subject.is_empty() || is_taken(world, jetstream, &subject) {
            return None;
        }
        if let Some(cause) = stream::only_copies(world, jetstream, &subject) {
            return Some(Found::now(Cause::Stream(cause)));
        }
        Some(match publish::taker(world, jetstream, &subject) {
            Some(elsewhere) => {
                stream::missing(world, cluster, elsewhere.name, Vec::new()).map(Cause::Stream)
            }
            None => Found::now(Cause::Publish(publish::no_taker(
                world,
                cluster,
                &subject,
                publish::Expected::Ack,
                None,
            ))),
        })
    }

    /// Explains an error of the API, unless it says what to change.
    fn refused(
        &self,
        cluster: usize,
        endpoint: Endpoint<'_>,
        error: &ApiError,
    ) -> Option<Diagnosis> {
        let world = self.world;
        let is = |errors: &[ApiError]| errors.iter().any(|it| it.err_code == error.err_code);
        if is(&[
            ApiError::CLUSTER_NOT_AVAILABLE,
            ApiError::STREAM_OFFLINE,
            ApiError::CONSUMER_OFFLINE,
        ]) {
            return self.unavailable(cluster, endpoint);
        }
        let name = endpoint.stream()?;
        if is(&[ApiError::STREAM_NOT_FOUND]) {
            return self.reach(cluster, name).err().map(|found| *found);
        }
        let body = &self.request.message.payload;
        let view = world.stream(cluster, name);
        match endpoint {
            Endpoint::MsgGet(_) if is(&[ApiError::NO_MESSAGE_FOUND]) => self.message(&view?, None),
            Endpoint::Consumer { call, .. } if is(&[ApiError::CONSUMER_NOT_FOUND]) => {
                let consumer =
                    call.consumer().filter(|it| world.consumer(cluster, name, it).is_none())?;
                Some(consumer::missing(world, &view?, consumer).map(Cause::Consumer))
            }
            Endpoint::Consumer {
                call: ConsumerCall::Create { .. } | ConsumerCall::CreateDurable(_),
                ..
            } if is(&[
                ApiError::WORK_QUEUE_MULTIPLE_UNFILTERED,
                ApiError::WORK_QUEUE_NOT_UNIQUE,
            ]) =>
            {
                let wanted = serde_json::from_slice::<ConsumerCreateRequest>(body).ok()?.config;
                consumer::rival(world, &view?, &wanted).map(|it| Found::now(Cause::Consumer(it)))
            }
            Endpoint::StreamCreate(_) | Endpoint::StreamUpdate(_) => {
                let wanted = stream::requested(world, cluster, body)?;
                let cause = if is(&[ApiError::STREAM_SUBJECT_OVERLAP]) {
                    stream::subject_taken(world, cluster, &wanted)
                } else if is(&[ApiError::no_peers(""), ApiError::REPLICAS_NOT_SUPPORTED]) {
                    stream::too_few_servers(world, cluster, &wanted)
                } else if is(&[ApiError::STREAM_NAME_EXISTS]) {
                    let view = view?;
                    let Some(differs) = stream::differs(world, &view, wanted, body) else {
                        return of_stream(world, &view);
                    };
                    Some(differs)
                } else {
                    None
                };
                cause.map(|it| Found::now(Cause::Stream(it)))
            }
            _ => None,
        }
    }

    /// Explains a request to the API that has got no answer, or only that JetStream is not available.
    fn unavailable(&self, cluster: usize, endpoint: Endpoint<'_>) -> Option<Diagnosis> {
        let world = self.world;
        let name = endpoint.stream();
        let reached = name.map(|name| self.reach(cluster, name));
        let is_own = world.jetstream_of(self.server) == world.topology().jetstream_of(cluster);
        let asked = if is_own { Some(self.server) } else { world.processes_of(cluster).next() };
        let way = || {
            let stream = StreamRef::new(world, cluster, name?);
            outage::on_the_way(world, self.server, Some(stream), cluster, None).filter(|_| !is_own)
        };
        match reached {
            Some(Err(found)) if matches!(found.cause, Cause::Outage(_)) => Some(*found),
            reached => {
                let found = way().or_else(|| outage::of_meta_group(world, asked?));
                found
                    .map(|it| it.map(Cause::Outage))
                    .or_else(|| self.unanswered(reached.and_then(Result::ok).as_ref()))
            }
        }
    }
}
