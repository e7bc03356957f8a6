//! The server that is responsible for a request. All others stay silent, so a request for which no server is
//! responsible is never answered.

use crate::jetstream::api::{Body, ConsumerCall, Endpoint};
use crate::nats::api::{ApiError, ConsumerCreateRequest};
use crate::server::raft_member::Member;

use super::Call;

/// The server that is responsible for a request.
#[derive(Debug, PartialEq)]
pub(crate) enum Responder {
    /// This server.
    This,
    /// Another server, or none.
    Other,
    /// This server, which can only answer with an error.
    Refuses(ApiError),
}

impl Call<'_> {
    /// Returns which server is responsible for the request.
    pub(crate) fn responsible(&self) -> Responder {
        let this_if = |is_this| {
            if is_this { Responder::This } else { Responder::Other }
        };
        let (name, call) = match self.endpoint {
            Endpoint::Consumer { stream, call } => (stream, Some(call)),
            endpoint => (endpoint.stream().unwrap_or_default(), None),
        };
        if !self.cluster.config.is_clustered() {
            // A standalone server is responsible even if the stream does not exist, so that the body of the
            // request is checked first.
            let needs_cluster = matches!(
                self.endpoint,
                Endpoint::LeaderStepDown(_)
                    | Endpoint::StreamPeerRemove(_)
                    | Endpoint::StreamPeerEvacuate(_)
            ) || matches!(
                call,
                Some(
                    ConsumerCall::LeaderStepDown(_)
                        | ConsumerCall::PeerRemove(_)
                        | ConsumerCall::PeerEvacuate(_)
                )
            );
            return if needs_cluster {
                Responder::Refuses(ApiError::CLUSTER_REQUIRED)
            } else {
                Responder::This
            };
        }
        if self.is_for_sourcing() {
            return this_if(self.streams.leads(name, None));
        }
        let consumer = call.and_then(|call| call.consumer()).unwrap_or_default();
        let is_assigned = match call {
            Some(_) => self.cluster.assignments.consumer(name, consumer).is_some(),
            None => self.cluster.assignments.get(name).is_some(),
        };
        let lacks_meta_leader = self.cluster.lacks_meta_leader(self.now);
        if lacks_meta_leader && self.needs_meta_leader() {
            return Responder::Refuses(ApiError::CLUSTER_NOT_AVAILABLE);
        }
        if !self.is_for_leader() {
            return this_if(self.cluster.leads_meta());
        }
        if !is_assigned {
            let is_unpin = matches!(call, Some(ConsumerCall::Unpin(_)));
            let answers = self.cluster.leads_meta() || (is_unpin && lacks_meta_leader);
            return match self.cluster.assignments.get(name) {
                // Unlike a lone server, a cluster looks for the stream before it reads the request.
                None if answers => Responder::Refuses(ApiError::STREAM_NOT_FOUND),
                _ => this_if(answers),
            };
        }
        self.responsible_replica(name, call)
    }

    /// Decides for a request to the leader of an existing stream, or with a `call`, of one of its consumers.
    fn responsible_replica(&self, name: &str, call: Option<ConsumerCall<'_>>) -> Responder {
        let consumer = call.and_then(|call| call.consumer()).unwrap_or_default();
        let is_info = matches!(self.endpoint, Endpoint::StreamInfo(_));
        let group = match call {
            Some(ConsumerCall::Info(_))
                if self.cluster.is_consumer_offline(name, consumer, self.now) =>
            {
                return Responder::Refuses(ApiError::CONSUMER_OFFLINE);
            }
            Some(_) => {
                let Some(hosted) = self.hosted_here(name, consumer) else {
                    return Responder::Other;
                };
                hosted.group.as_ref()
            }
            None if is_info && self.cluster.is_stream_offline(name, self.now) => {
                return Responder::Refuses(ApiError::STREAM_OFFLINE);
            }
            None => {
                let Ok(hosted) = self.stream(name) else { return Responder::Other };
                hosted.group.as_ref()
            }
        };
        let leaderless =
            |(_, member): &(_, Member)| self.cluster.is_leaderless(&member.raft, self.now);
        if self.streams.leads(name, call.map(|_| consumer)) {
            Responder::This
        } else if !group.is_some_and(leaderless) {
            Responder::Other
        } else if is_info {
            Responder::This
        } else {
            Responder::Refuses(ApiError::CLUSTER_NOT_AVAILABLE)
        }
    }

    /// Returns whether the leader of the stream or consumer executes the request, and not the meta leader.
    fn is_for_leader(&self) -> bool {
        match self.endpoint {
            Endpoint::Consumer { call, .. } => matches!(
                call,
                ConsumerCall::Info(_) | ConsumerCall::Unpin(_) | ConsumerCall::LeaderStepDown(_)
            ),
            endpoint => matches!(
                endpoint,
                Endpoint::StreamInfo(_)
                    | Endpoint::StreamPurge(_)
                    | Endpoint::MsgGet(_)
                    | Endpoint::MsgDelete(_)
                    | Endpoint::LeaderStepDown(_)
                    | Endpoint::StreamSnapshot(_)
            ),
        }
    }

    /// Returns whether the request is refused without a meta leader, although the leader of its stream or
    /// consumer could execute it. Recorded in `outage-api-without-meta-leader`.
    fn needs_meta_leader(&self) -> bool {
        matches!(
            self.endpoint,
            Endpoint::MsgGet(_)
                | Endpoint::MsgDelete(_)
                | Endpoint::LeaderStepDown(_)
                | Endpoint::Consumer { call: ConsumerCall::LeaderStepDown(_), .. }
        )
    }

    /// Returns whether the request is for a consumer that serves a mirror or source.
    fn is_for_sourcing(&self) -> bool {
        let Endpoint::Consumer { call: ConsumerCall::Create { .. }, .. } = self.endpoint else {
            return false;
        };
        let request = ConsumerCreateRequest::decode(self.body);
        request.is_ok_and(|request| request.config.direct && request.config.sourcing)
    }
}

/// Checks that a request has a body if its endpoint needs one, and none otherwise.
///
/// # Errors
/// 10038 for a body that must be empty, 10003 for a missing one.
pub(crate) fn check_body(endpoint: Endpoint<'_>, body: &[u8]) -> Result<(), ApiError> {
    let trimmed = body.trim_ascii();
    let is_empty = trimmed.is_empty() || trimmed == b"{}";
    match endpoint.body() {
        Body::Empty if !is_empty => Err(ApiError::NOT_EMPTY_REQUEST),
        Body::Required if is_empty => Err(ApiError::BAD_REQUEST),
        _ => Ok(()),
    }
}
