//! The endpoints of the `$JS.API`: which server answers a request, and how.
//!
//! An endpoint reads what its server knows and returns effects. It changes nothing itself.

mod consumers;
mod gather;
mod responsible;
mod sourcing;
mod streams;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use serde::Serialize;

use crate::jetstream::api::Endpoint;
use crate::jetstream::consumer::SavedConsumer;
use crate::kernel::{Rng, Time};
use crate::nats::api::{ApiError, ApiStats, StreamConfig};

use super::answer::answer;
use super::cluster::Cluster;
use super::hosted::{Effect, Effects, HostedStream, Streams};
use super::meta::Requester;

pub(super) use gather::{Gather, info_response};
pub(super) use responsible::{Responder, check_body};

type Result<T = Effects> = std::result::Result<T, ApiError>;

/// A request, with everything that its endpoint may read.
pub(super) struct Call<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) streams: &'a Streams,
    pub(super) stats: &'a ApiStats,
    pub(super) now: Time,
    pub(super) endpoint: Endpoint<'a>,
    pub(super) body: &'a [u8],
    pub(super) requester: &'a Requester,
}

/// The server's reaction to a request.
pub(super) enum ApiAction {
    /// The server executes these effects. Without an answer among them, it answers when a change is applied,
    /// or not at all.
    Effects(Effects),
    /// The server answers when other servers have responded.
    Gather(Box<Gather>),
    /// The server sends a backup of the stream, with these consumers.
    Send(Vec<SavedConsumer>),
    /// The server receives the backup of a stream with this configuration.
    Receive(Arc<StreamConfig>),
}

impl Call<'_> {
    /// Executes the request.
    ///
    /// # Errors
    /// The error for the answer.
    pub(super) fn execute(&self, rng: &mut Rng) -> Result<ApiAction> {
        let effects = match self.endpoint {
            Endpoint::AccountInfo => return Ok(self.account_info()),
            Endpoint::StreamList => return self.stream_list(),
            Endpoint::StreamSnapshot(name) => return self.send_stream(name),
            Endpoint::StreamRestore(name) => return self.receive_stream(name),
            Endpoint::StreamNames => self.stream_names(),
            Endpoint::StreamCreate(name) => return self.create_stream(rng, name),
            Endpoint::StreamUpdate(name) => self.update_stream(rng, name),
            Endpoint::StreamInfo(name) => self.stream_info(name),
            Endpoint::StreamDelete(name) => self.delete_stream(name),
            Endpoint::StreamPurge(name) => self.purge_stream(name),
            Endpoint::MsgGet(name) => self.get_message(name),
            Endpoint::MsgDelete(name) => self.delete_message(name),
            Endpoint::LeaderStepDown(name) => {
                self.step_down(|| Ok(self.stream(name)?.group.as_ref()))
            }
            Endpoint::StreamPeerRemove(name) => {
                let commands = self.cluster.remove_peer(self.now, rng, name, self.body)?;
                Ok(commands.into_iter().map(Effect::ProposeMeta).chain([self.done()]).collect())
            }
            Endpoint::StreamPeerEvacuate(name) => {
                let command = self.cluster.evacuate_peer(self.now, rng, name, self.body)?;
                Ok(vec![Effect::ProposeMeta(command), self.done()])
            }
            Endpoint::Consumer { stream, call } => {
                return self.consumer_call(rng, stream, call);
            }
        };
        effects.map(ApiAction::Effects)
    }

    /// Returns a stream that has a replica here.
    fn stream(&self, name: &str) -> Result<&HostedStream> {
        self.streams.get(name).ok_or(ApiError::STREAM_NOT_FOUND)
    }

    /// Returns the effect that answers with this body.
    fn answer<T: Serialize>(&self, body: T) -> Effect {
        Effect::Respond(self.requester.clone(), answer(self.endpoint, body))
    }
}
