//! The endpoints of the consumer API.

use std::sync::Arc;

use crate::jetstream::api::ConsumerCall;
use crate::jetstream::consumer::{AdmissionContext, admit, check_create_request, with_pause};
use crate::kernel::{ProcId, Rng};
use crate::nats::api::response::NAMES_LIMIT;
use crate::nats::api::{
    ApiError, ConsumerConfig, ConsumerCreateRequest, ConsumerListRequest, ConsumerNamesResponse,
    PauseRequest, UnpinRequest,
};
use crate::server::answer::page;
use crate::server::cluster::Placement;
use crate::server::hosted::{ConsumerId, Effect, HostedConsumer, has_subscribers};
use crate::server::meta::{Assignment, ConsumerAssignment, MetaCommand};

use super::{ApiAction, Call, Result};

/// The length of generated names.
pub(super) const GENERATED_NAME_LEN: usize = 8;

impl Call<'_> {
    /// Executes a request to the consumer API of a stream.
    pub(super) fn consumer_call(
        &self,
        rng: &mut Rng,
        stream: &str,
        call: ConsumerCall<'_>,
    ) -> Result<ApiAction> {
        let id = |name: &str| ConsumerId { stream: stream.into(), name: name.into() };
        let requester = || self.requester.clone();
        let effects = match call {
            ConsumerCall::List => return self.consumer_list(stream),
            ConsumerCall::Create { .. } | ConsumerCall::CreateDurable(_) => {
                self.create_consumer(rng, stream, call)
            }
            ConsumerCall::Names => self.consumer_names(stream),
            ConsumerCall::Info(name) => {
                self.consumer_assignment(stream, name)?;
                Ok(vec![Effect::ConsumerInfo(id(name), requester())])
            }
            ConsumerCall::Delete(name) => self.delete_consumer(stream, name),
            ConsumerCall::Pause(name) => self.pause_consumer(stream, name),
            ConsumerCall::Unpin(name) => {
                let request = UnpinRequest::decode(self.body)?;
                self.consumer_assignment(stream, name)?;
                Ok(vec![Effect::Unpin(id(name), request.group, requester())])
            }
            ConsumerCall::LeaderStepDown(name) => self.step_down(|| {
                self.consumer_assignment(stream, name)?;
                Ok(self.hosted_here(stream, name).and_then(|hosted| hosted.group.as_ref()))
            }),
            ConsumerCall::PeerRemove(name) | ConsumerCall::PeerEvacuate(name) => {
                let keeps_state = matches!(call, ConsumerCall::PeerEvacuate(_));
                let Self { cluster, now, body, .. } = *self;
                let command =
                    cluster.move_consumer_away(now, rng, stream, name, body, keeps_state)?;
                Ok(vec![Effect::ProposeMeta(command), self.done()])
            }
        };
        effects.map(ApiAction::Effects)
    }

    /// Returns a consumer that has a replica here.
    pub(super) fn hosted_here(&self, stream: &str, name: &str) -> Option<&HostedConsumer> {
        self.stream(stream).ok()?.consumers.get(name)
    }

    pub(super) fn assignment(&self, stream: &str) -> Result<&Assignment> {
        self.cluster.assignments.get(stream).ok_or(ApiError::STREAM_NOT_FOUND)
    }

    /// Returns the assignment of a consumer.
    ///
    /// # Errors
    /// 10059 without such a stream, 10014 without such a consumer.
    fn consumer_assignment(&self, stream: &str, consumer: &str) -> Result<&ConsumerAssignment> {
        let known = self.assignment(stream)?.consumers.get(consumer);
        known.ok_or(ApiError::CONSUMER_NOT_FOUND)
    }

    fn consumer_names(&self, stream: &str) -> Result {
        let request = ConsumerListRequest::decode(self.body)?;
        let names = self.assignment(stream)?.listed_consumers();
        let names: Vec<String> = names.map(ToString::to_string).collect();
        let total = names.len() as u64;
        let (consumers, offset) = page(names, request.offset, NAMES_LIMIT);
        let names = ConsumerNamesResponse { total, offset, limit: NAMES_LIMIT, consumers };
        Ok(vec![self.answer(names)])
    }

    fn create_consumer(&self, rng: &mut Rng, stream: &str, call: ConsumerCall<'_>) -> Result {
        let mut request = ConsumerCreateRequest::decode(self.body)?;
        let clustered = self.cluster.config.is_clustered();
        let name = check_create_request(call, stream, clustered, &mut request)?;
        let assignment = self.assignment(stream)?;
        if request.config.direct && request.config.sourcing {
            return self.create_sourcing(rng, stream, &name, request);
        }
        let existing = match self.hosted_here(stream, &name) {
            // A server without a cluster compares with the configuration that is in effect.
            Some(hosted) if !clustered => Some(hosted.consumer.config()),
            _ => assignment.consumers.get(&*name).map(|known| &known.config),
        };
        let others = assignment.consumers.iter().filter(|(other, _)| ***other != *name);
        let others: Vec<&ConsumerConfig> = others.map(|(_, known)| &*known.config).collect();
        let context = AdmissionContext {
            stream: &assignment.config,
            existing: existing.map(|existing| &**existing),
            others: &others,
            is_bound: existing.is_some_and(|existing| has_subscribers(self.cluster, existing)),
            max_consumers: self.cluster.config.jetstream().default_max_consumers,
        };
        let requester = self.requester.clone();
        let config = admit(request, context)?;
        let stream: Arc<str> = stream.into();
        let command = if existing.is_none() {
            let name = if name.is_empty() { rng.base62(GENERATED_NAME_LEN) } else { name };
            let consumer = name.into();
            let (assignment, preferred) = self.place_consumer(rng, config, assignment)?;
            MetaCommand::CreateConsumer { stream, consumer, assignment, preferred, requester }
        } else if self.cluster.is_consumer_offline(&stream, &name, self.now) {
            return Err(ApiError::CONSUMER_OFFLINE);
        } else {
            let moved = self.cluster.move_of_consumer(self.now, rng, assignment, &name, &config);
            let consumer = name.into();
            let config = config.into();
            MetaCommand::UpdateConsumer { stream, consumer, config, moved, pause: false, requester }
        };
        Ok(vec![Effect::ProposeMeta(command)])
    }

    /// Returns a new consumer with its servers, and its preferred first leader.
    pub(super) fn place_consumer(
        &self,
        rng: &mut Rng,
        config: ConsumerConfig,
        stream: &Assignment,
    ) -> Result<(ConsumerAssignment, ProcId)> {
        self.cluster.check_room_for_consumers(1)?;
        let place = self.cluster.place_consumer(self.now, rng, &config, stream)?;
        let Placement { peers, group, preferred } = place;
        let config = Arc::new(config);
        let created = self.now;
        Ok((ConsumerAssignment { config, created, peers, group, desired: None }, preferred))
    }

    fn delete_consumer(&self, stream: &str, name: &str) -> Result {
        let id = ConsumerId { stream: stream.into(), name: name.into() };
        let is_hidden = self.hosted_here(stream, name).is_some_and(HostedConsumer::is_hidden);
        let is_assigned = self.consumer_assignment(stream, name).is_ok();
        if is_hidden && !is_assigned && !self.cluster.config.is_clustered() {
            return Ok(vec![Effect::RemoveConsumer(id), self.done()]);
        }
        self.consumer_assignment(stream, name)?;
        let (ConsumerId { stream, name: consumer }, requester) = (id, Some(self.requester.clone()));
        let command = MetaCommand::DeleteConsumer { stream, consumer, requester };
        Ok(vec![Effect::ProposeMeta(command)])
    }

    fn pause_consumer(&self, stream: &str, name: &str) -> Result {
        let request = PauseRequest::decode(self.body)?;
        let known = self.consumer_assignment(stream, name)?;
        let command = MetaCommand::UpdateConsumer {
            stream: stream.into(),
            consumer: name.into(),
            config: Arc::new(with_pause(&known.config, request.pause_until.as_ref())),
            moved: None,
            pause: true,
            requester: self.requester.clone(),
        };
        Ok(vec![Effect::ProposeMeta(command)])
    }
}
