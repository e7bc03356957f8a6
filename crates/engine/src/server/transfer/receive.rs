//! Receiving a stream: its chunks are acknowledged; the empty message after them creates the stream, and is
//! answered like a request to create one.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::api::Endpoint;
use crate::jetstream::backup::{Backup, BackupError};
use crate::jetstream::consumer::{AdmissionContext, admit};
use crate::kernel::{ConnId, ProcId, Time, TimerId};
use crate::nats::api::response::RestoreResponse;
use crate::nats::api::{
    ApiError, ConsumerConfig, ConsumerCreateRequest, StreamConfig, TransferAdvisory,
};
use crate::nats::{Message, Subject};
use crate::server::Timer;
use crate::server::answer::answer;
use crate::server::cluster::Placement;
use crate::server::hosted::{Effect, ServerParts};
use crate::server::meta::{Assignment, ConsumerAssignment, MetaCommand, Requester};
use crate::server::router::{InterestChange, InterestKey, RouteTarget};

use super::{IDLE_TIMEOUT, Transfers};

/// A stream that is being received.
#[derive(Debug, Clone)]
pub(in crate::server) struct Receiving {
    config: Arc<StreamConfig>,
    chunks: Vec<Bytes>,
    pub(in crate::server) bytes: u64,
    pub(in crate::server) began: Time,
    pub(in crate::server) asker: Option<ConnId>,
    /// The server that got the request; its cluster is the default for the stream.
    asked_at: ProcId,
    timer: TimerId,
}

impl Transfers {
    /// Prepares to receive a stream. The answer has the subject for its chunks.
    pub(in crate::server) fn receive(
        &mut self,
        server: &mut ServerParts<'_>,
        config: Arc<StreamConfig>,
        requester: &Requester,
        asker: Option<ConnId>,
    ) {
        let name: Arc<str> = config.name.as_str().into();
        let key: Subject =
            format!("$JS.SNAPSHOT.RESTORE.{name}.{}", server.cx.rng().base62(22)).into();
        let timer = server.cx.set_timer(IDLE_TIMEOUT, Timer::Transfer(Arc::clone(&key)));
        let chunks = Vec::new();
        let bytes = 0;
        let began = server.cx.now();
        let receiving =
            Receiving { config, chunks, bytes, began, asker, asked_at: requester.server, timer };
        self.receivings.insert(Arc::clone(&key), receiving);
        let body = RestoreResponse { deliver_subject: key.to_string() };
        let answer = answer(Endpoint::StreamRestore(&name), body);
        let subscribe = InterestChange::Subscribe(
            InterestKey::plain(Arc::clone(&key)),
            RouteTarget::Transfer(key),
        );
        server.effects.push(Effect::AdviseTransfer(name, asker, TransferAdvisory::RestoreBegun));
        server.effects.push(Effect::Interest(vec![subscribe]));
        server.effects.push(Effect::Respond(requester.clone(), answer));
    }

    /// Handles a chunk.
    pub(in crate::server) fn receive_chunk(
        &mut self,
        server: &mut ServerParts<'_>,
        key: &Subject,
        message: &Message,
    ) {
        let Some(receiving) = self.receivings.get_mut(key) else { return };
        // Without a reply subject the transfer cannot continue.
        let Some(reply) = message.reply.clone() else {
            let Some(receiving) = self.stop_receiving(server, key) else { return };
            let start = receiving.began.into();
            let end = server.cx.now().into();
            let done = TransferAdvisory::RestoreDone { start, end, bytes: receiving.bytes };
            let name = receiving.config.name.as_str().into();
            return server.effects.push(Effect::AdviseTransfer(name, receiving.asker, done));
        };
        receiving.bytes += message.payload.len() as u64;
        receiving.chunks.push(message.payload.clone());
        server.cx.cancel_timer(receiving.timer);
        receiving.timer = server.cx.set_timer(IDLE_TIMEOUT, Timer::Transfer(Arc::clone(key)));
        server.effects.push(Effect::Publish(Message::new(reply, Bytes::new())));
    }

    /// Stops receiving a stream. Returns what has been received.
    pub(in crate::server) fn stop_receiving(
        &mut self,
        server: &mut ServerParts<'_>,
        key: &Subject,
    ) -> Option<Receiving> {
        let receiving = self.receivings.remove(key)?;
        server.cx.cancel_timer(receiving.timer);
        let target = RouteTarget::Transfer(Arc::clone(key));
        let unsubscribe = InterestChange::Unsubscribe(InterestKey::plain(Arc::clone(key)), target);
        server.effects.push(Effect::Interest(vec![unsubscribe]));
        Some(receiving)
    }
}

impl Receiving {
    /// Returns the command that creates the stream.
    ///
    /// # Errors
    /// The reason why it cannot be restored.
    pub(in crate::server) fn restore_command(
        &self,
        server: &mut ServerParts<'_>,
        requester: Requester,
    ) -> Result<MetaCommand, ApiError> {
        let ServerParts { cx, cluster, .. } = server;
        let backup_error = |why: BackupError| ApiError::restore_failed(why);
        let config = Arc::clone(&self.config);
        let content = Backup::unpack(&self.chunks.concat()).map_err(backup_error)?;
        let max_payload = cluster.config.settings.max_payload as u64;
        content.check(&config, max_payload).map_err(backup_error)?;
        if cluster.assignments.get(&config.name).is_some() {
            return Err(ApiError::STREAM_NAME_EXISTS_RESTORE);
        }
        cluster.check_room_for_stream(&config)?;
        cluster.check_room_for_consumers(content.consumers.len())?;
        if cluster.assignments.check_subjects(&config).is_err() {
            let why = "error adding stream: subjects overlap with an existing stream (10065)";
            return Err(ApiError::restore_failed(why));
        }
        let restore_error = |why: ApiError| ApiError::restore_failed(&why.description);
        let place =
            cluster.place(cx.now(), cx.rng(), &config, self.asked_at).map_err(restore_error)?;
        let Placement { peers, group, preferred } = place;
        let created = cx.now();
        let consumers = Arc::default();
        let mut assignment = Assignment { config, created, peers, group, desired: None, consumers };
        let mut consumers = BTreeMap::new();
        for saved in &content.consumers {
            let config = admit_consumer_config(&assignment.config, &saved.config, &consumers)
                .map_err(restore_error)?;
            let place = cluster.place_consumer(cx.now(), cx.rng(), &config, &assignment);
            let Placement { peers, group, .. } = place.map_err(restore_error)?;
            let config = Arc::new(config);
            let consumer = ConsumerAssignment { config, created, peers, group, desired: None };
            consumers.insert(saved.config.name.as_str().into(), consumer);
        }
        assignment.consumers = Arc::new(consumers);
        let content = Arc::new(content);
        Ok(MetaCommand::Restore { assignment, preferred, content, requester })
    }
}

/// Returns the configuration of a consumer as a server accepts it.
fn admit_consumer_config(
    stream: &StreamConfig,
    config: &ConsumerConfig,
    others: &BTreeMap<Arc<str>, ConsumerAssignment>,
) -> Result<ConsumerConfig, ApiError> {
    let others: Vec<&ConsumerConfig> = others.values().map(|other| &*other.config).collect();
    let context = AdmissionContext {
        stream,
        existing: None,
        others: &others,
        is_bound: false,
        max_consumers: -1,
    };
    let request = ConsumerCreateRequest { config: config.clone(), ..Default::default() };
    admit(request, context)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::cluster::Cluster;
    use crate::server::config::ServerConfig;
    use crate::server::hosted::{Effects, Streams};
    use crate::server::test_host::TestHost;

    #[test]
    fn each_chunk_is_acknowledged_until_one_comes_without_a_reply_subject() {
        let mut transfers = Transfers::default();
        let mut cx = TestHost::new();
        let cluster = &Cluster::new(Arc::new(ServerConfig::for_first_server(1)));
        let streams = &Streams::default();
        let mut effects = Effects::new();
        let requester = Requester { server: ProcId(0), reply: "r".into() };
        let server = &mut ServerParts { cx: &mut cx, cluster, streams, effects: &mut effects };
        transfers.receive(server, Arc::default(), &requester, None);
        let key = transfers.receivings.keys().next().cloned().expect("a transfer");
        let chunk = Message::new(Arc::clone(&key), "abc");
        let acknowledged = chunk.clone().with_reply("ack");
        effects.clear();
        let server = &mut ServerParts { cx: &mut cx, cluster, streams, effects: &mut effects };
        transfers.receive_chunk(server, &key, &acknowledged);
        assert!(matches!(&effects[..], [Effect::Publish(ack)] if *ack.subject == *"ack"));
        assert_eq!(cx.timers.len(), 1);
        effects.clear();
        let server = &mut ServerParts { cx: &mut cx, cluster, streams, effects: &mut effects };
        transfers.receive_chunk(server, &key, &chunk);
        assert!(matches!(&effects[..], [Effect::Interest(_), Effect::AdviseTransfer(..)]));
        assert!(transfers.receivings.is_empty() && cx.timers.is_empty());
    }
}
