//! The endpoints of the stream API.

use std::sync::Arc;

use crate::jetstream::store::StoredMessage;
use crate::jetstream::stream::{
    StreamCommand, check_consumer_limits, check_filters, check_update, normalise, normalise_update,
};
use crate::kernel::Rng;
use crate::nats::api::response::{
    MsgGetResponse, NAMES_LIMIT, RawMessage, StreamCreateResponse, StreamNamesResponse,
    SuccessResponse, encode_base64,
};
use crate::nats::api::{
    ApiError, MsgDeleteRequest, MsgGetRequest, PurgeRequest, Refusal, RestoreRequest,
    StepdownRequest, StreamConfig, StreamCreateRequest, StreamInfo, StreamInfoRequest,
    StreamListRequest,
};
use crate::server::answer::page;
use crate::server::cluster::Placement;
use crate::server::hosted::{Effect, Effects};
use crate::server::meta::{Assignment, MetaCommand};
use crate::server::raft_member::{GroupCall, Member};

use super::{ApiAction, Call, Result};

impl Call<'_> {
    /// Returns the effect that answers that the request has succeeded.
    pub(super) fn done(&self) -> Effect {
        self.answer(SuccessResponse::DONE)
    }

    fn change_stream(&self, name: &str, command: StreamCommand) -> Effect {
        Effect::ChangeStream(name.into(), command, self.requester.clone())
    }

    fn config_of(&self, name: &str) -> Option<Arc<StreamConfig>> {
        self.cluster.assignments.get(name).map(|known| Arc::clone(&known.config))
    }

    fn normalised(&self, request: StreamCreateRequest) -> Result<StreamConfig> {
        let is_clustered = self.cluster.config.is_clustered();
        let config = normalise(request, is_clustered, &|name| self.config_of(name))?;
        // In a cluster, the placement checks the storage. If the name is taken, the caller reports that.
        if !is_clustered && self.config_of(&config.name).is_none() {
            self.cluster.check_storage(&config, &[self.cluster.config.me])?;
        }
        Ok(config)
    }

    pub(super) fn create_stream(&self, rng: &mut Rng, name: &str) -> Result<ApiAction> {
        let request = StreamCreateRequest::decode(self.body)?;
        if request.config.name != name {
            return Err(ApiError::STREAM_MISMATCH);
        }
        if name.contains(['/', '\\']) {
            return Err(ApiError::STREAM_NAME_PATH_SEPARATORS);
        }
        if request.config.sealed {
            let why = "stream configuration for create can not be sealed";
            return Err(ApiError::invalid_config(why));
        }
        // Only checked at creation: an update that promotes a mirror may leave `mirror_direct` set.
        if request.config.mirror_direct && request.config.mirror.is_none() {
            let why = "stream has no mirror but does have mirror direct";
            return Err(ApiError::invalid_config(why));
        }
        let config = self.normalised(request)?;
        if let Some(existing) = self.cluster.assignments.get(name) {
            if *existing.config != config {
                let existing = Arc::clone(&existing.config);
                return Err(Refusal::StreamDiffers { existing, requested: config.into() }.into());
            }
            return Ok(self.answer_existing_stream(name, existing));
        }
        check_filters(&config)?;
        self.cluster.check_room_for_stream(&config)?;
        self.cluster.assignments.check_subjects(&config)?;
        let Placement { peers, group, preferred } =
            self.cluster.place(self.now, rng, &config, self.requester.server)?;
        let config = self.as_assigned(config);
        let created = self.cluster.clock_time(self.now);
        let consumers = Arc::default();
        let assignment = Assignment { config, created, peers, group, desired: None, consumers };
        let requester = self.requester.clone();
        let command = MetaCommand::Create { assignment, preferred, requester };
        Ok(ApiAction::Effects(vec![Effect::ProposeMeta(command)]))
    }

    /// Returns a configuration as the meta group keeps it. In a cluster, a mirror loses its duplicate window
    /// (`fixCfgMirrorWithDedupWindow`).
    fn as_assigned(&self, mut config: StreamConfig) -> Arc<StreamConfig> {
        if config.mirror.is_some() && self.cluster.config.is_clustered() {
            config.duplicate_window = 0;
        }
        Arc::new(config)
    }

    /// Answers a request to create a stream that exists with the same configuration.
    fn answer_existing_stream(&self, name: &str, existing: &Assignment) -> ApiAction {
        let (info, did_create) = match self.stream(name) {
            Ok(stream) => {
                let clustered = self.cluster.config.is_clustered();
                (stream.created_info(self.now, self.cluster), !clustered)
            }
            // The stream's leader would have to answer, but all its servers are offline.
            Err(_) if !self.cluster.router.routes.is_any_online(&existing.peers) => {
                return ApiAction::Effects(Effects::new());
            }
            // The server that leads the stream knows more. Within a cluster, what the meta leader knows has
            // to be enough; in a super-cluster, the answer has to say where the stream is.
            Err(_) => {
                let info = StreamInfo {
                    config: Arc::clone(&existing.config),
                    created: existing.created.into(),
                    ts: self.cluster.clock_time(self.now).into(),
                    ..StreamInfo::default()
                };
                if !self.cluster.config.gateways.is_empty() {
                    return self.gather_existing(info);
                }
                (info, false)
            }
        };
        ApiAction::Effects(vec![self.answer(StreamCreateResponse { info: Some(info), did_create })])
    }

    pub(super) fn update_stream(&self, rng: &mut Rng, name: &str) -> Result {
        let request = StreamCreateRequest::decode(self.body)?;
        let name_in_body = request.config.name.clone();
        let config = normalise_update(request, &|name| self.config_of(name))?;
        if name_in_body != name {
            return Err(ApiError::STREAM_MISMATCH);
        }
        let cluster = self.cluster;
        let existing = self.assignment(name)?;
        if cluster.is_stream_offline(name, self.now) {
            return Err(ApiError::STREAM_OFFLINE);
        }
        let config = check_update(&existing.config, config, cluster.config.is_clustered())?;
        if config.max_bytes > existing.config.max_bytes {
            cluster.check_storage(&config, &existing.peers)?;
        }
        cluster.check_room_for_stream(&config)?;
        // In a cluster, the meta leader checks the subjects first.
        if cluster.config.is_clustered() {
            cluster.assignments.check_subjects(&config)?;
        }
        let consumers = existing.consumers.iter().map(|(name, known)| (&**name, &*known.config));
        check_consumer_limits(
            &existing.config.consumer_limits,
            &config.consumer_limits,
            consumers,
        )?;
        cluster.assignments.check_subjects(&config)?;
        let moved =
            cluster.move_of_stream(self.now, rng, existing, &config, self.requester.server)?;
        let config = self.as_assigned(config);
        let requester = self.requester.clone();
        Ok(vec![Effect::ProposeMeta(MetaCommand::Update { config, moved, requester })])
    }

    pub(super) fn stream_info(&self, name: &str) -> Result {
        let request = StreamInfoRequest::decode(self.body)?;
        let stream = self.stream(name)?;
        let asker = self.requester.server;
        let answer = stream.answer_info(self.now, self.cluster, self.endpoint, &request, asker);
        Ok(vec![Effect::Respond(self.requester.clone(), answer)])
    }

    pub(super) fn delete_stream(&self, name: &str) -> Result {
        self.assignment(name)?;
        let requester = self.requester.clone();
        Ok(vec![Effect::ProposeMeta(MetaCommand::Delete { stream: name.into(), requester })])
    }

    pub(super) fn stream_names(&self) -> Result {
        let request = StreamListRequest::decode(self.body)?;
        let names = self.cluster.assignments.names_matching(&request.subject);
        let total = names.len() as u64;
        let (page, offset) = page(names, request.offset, NAMES_LIMIT);
        let streams = (!page.is_empty()).then(|| page.iter().map(ToString::to_string).collect());
        let names = StreamNamesResponse { total, offset, limit: NAMES_LIMIT, streams };
        Ok(vec![self.answer(names)])
    }

    pub(super) fn purge_stream(&self, name: &str) -> Result {
        let mut request = PurgeRequest::decode(self.body)?;
        let hosted = self.stream(name)?;
        let config = hosted.stream.config();
        if config.sealed {
            return Err(ApiError::STREAM_SEALED);
        }
        if config.deny_purge {
            return Err(ApiError::purge_failed("stream purge not permitted"));
        }
        if hosted.group.is_some() && request.seq == 0 && request.keep == 0 {
            // The replicas get an upper limit, so that one that purges late does not remove newer messages.
            request.seq = hosted.stream.store().last_seq().saturating_add(1);
        }
        Ok(vec![self.change_stream(name, StreamCommand::Purge(request))])
    }

    pub(super) fn get_message(&self, name: &str) -> Result {
        let request = MsgGetRequest::decode(self.body)?;
        request.check()?;
        let message = self.stream(name)?.stream.find(&request)?;
        let StoredMessage { seq, at, subject, headers, payload, .. } = &**message;
        let hdrs = if request.no_hdr { None } else { headers.as_ref() };
        let message = RawMessage {
            subject: subject.to_string(),
            seq: *seq,
            hdrs: hdrs.and_then(|headers| encode_base64(headers.block())),
            data: encode_base64(payload),
            time: (*at).into(),
        };
        Ok(vec![self.answer(MsgGetResponse { message: Some(message) })])
    }

    pub(super) fn delete_message(&self, name: &str) -> Result {
        let request = MsgDeleteRequest::decode(self.body)?;
        let config = self.stream(name)?.stream.config();
        if config.sealed {
            return Err(ApiError::STREAM_SEALED);
        }
        if config.deny_delete {
            return Err(ApiError::message_delete_failed("message delete not permitted"));
        }
        Ok(vec![self.change_stream(name, StreamCommand::Delete { seq: request.seq })])
    }

    /// Transfers the leadership of a group. `group` looks it up, after the request is decoded; without a
    /// group, the request succeeds and does nothing.
    pub(super) fn step_down<'b>(
        &'b self,
        group: impl FnOnce() -> Result<Option<&'b (Arc<str>, Member)>>,
    ) -> Result {
        let request = StepdownRequest::decode(self.body)?;
        let mut effects = Effects::new();
        if let Some((group, member)) = group()? {
            let preferred = self.cluster.successor(&member.raft, &request)?;
            effects.push(Effect::Group(Arc::clone(group), GroupCall::StepDown(preferred)));
        }
        effects.push(self.done());
        Ok(effects)
    }

    /// Prepares to receive a stream.
    pub(super) fn receive_stream(&self, name: &str) -> Result<ApiAction> {
        let RestoreRequest { config, .. } = RestoreRequest::decode(self.body)?;
        let mut request = StreamCreateRequest { config, pedantic: false };
        if request.config.name.is_empty() {
            name.clone_into(&mut request.config.name);
        }
        if request.config.name != name {
            return Err(ApiError::STREAM_MISMATCH);
        }
        let config = self.normalised(request)?;
        if self.cluster.assignments.get(name).is_some() {
            return Err(ApiError::STREAM_NAME_EXISTS_RESTORE);
        }
        Ok(ApiAction::Receive(config.into()))
    }
}
