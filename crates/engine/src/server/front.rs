//! The front end of the `$JS.API`: the server that a client is connected to receives its request and forwards
//! it to every server of the cluster or super-cluster; the one that is responsible answers it.
//!
//! All others stay silent, so a request for which no server is responsible is never answered.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;

use crate::jetstream::api::{Endpoint, check_api_level};
use crate::kernel::{ConnId, ProcId, Span, Time};
use crate::nats::api::response::{Response, StreamCreateResponse};
use crate::nats::api::{
    ApiAudit, ApiError, ApiStats, SnapshotRequest, StreamInfo, TransferAdvisory,
};
use crate::nats::{Answerer, Message, Subject};

use super::answer::{ApiAnswer, AuditEntry, answer, refusal};
use super::api::{ApiAction, Call, Gather, Responder, check_body, info_response};
use super::cluster::Cluster;
use super::hosted::{Effect, ServerParts};
use super::meta::Requester;
use super::transfer::{Receiving, Transfers};
use super::{Context, Note, RouteOp, Timer};

/// The time after which a server answers that no leader is available (nats-server waits this long so that a
/// leader can be elected).
const REFUSE_AFTER: Span = Span::millis(500);
/// The time other servers have to respond about streams and consumers (nats-server: 4 s).
const GATHER_TIMEOUT: Span = Span::secs(4);
/// The number of unanswered requests that are remembered; older ones are unlikely to get an answer.
const MAX_REQUESTS: usize = 1_000;

/// A client's API request that this server received.
#[derive(Debug, Clone)]
struct Request {
    /// The subject on which its client expects the answer.
    reply: Option<Subject>,
    /// The subject of the request.
    subject: Subject,
    /// The body of the request.
    body: Bytes,
    /// The connection of the client, or `None` if a server sent the request.
    by: Option<ConnId>,
}

/// The front end of a server's API.
#[derive(Debug, Clone, Default)]
pub(super) struct Front {
    pub(super) stats: ApiStats,
    pub(super) transfers: Transfers,
    /// Unanswered requests that this server received from its clients.
    requests: BTreeMap<Subject, Request>,
    /// Answers that wait for other servers.
    gathers: BTreeMap<u64, Gather>,
    /// Restored streams that have no leader yet, by the request that waits for it: the time the restore
    /// began, and the number of bytes received.
    restores: BTreeMap<Subject, (Time, u64)>,
    /// The counter from which reply subjects and the ids of gathers are made.
    next_reply: u64,
    /// Error answers that are delayed so that a server that knows better can answer first.
    refusals: VecDeque<(Requester, ApiAnswer)>,
}

impl Front {
    /// Handles a timer of the front end.
    pub(super) fn handle_timer(&mut self, server: &mut ServerParts<'_>, timer: Timer) {
        match timer {
            Timer::Refuse(reply) => self.refuse_if_leaderless(server, &reply),
            Timer::Gather(id) | Timer::GatherConsumers(id) => self.finish_gather(server, id),
            Timer::Transfer(key) => self.transfers.time_out(server, &key),
            // `Timer::RefuseOffline`: sends the oldest delayed error answer.
            _ => {
                if let Some((requester, answer)) = self.refusals.pop_front() {
                    self.respond(server, &requester, answer);
                }
            }
        }
    }

    /// Receives an API request of a client, and forwards it to all servers of the cluster. Returns the
    /// request as it is forwarded.
    pub(super) fn receive(
        &mut self,
        server: &mut ServerParts<'_>,
        message: &Message,
        subject: &Subject,
        by: Option<ConnId>,
    ) -> Message {
        let reply = message.reply.clone();
        let body = message.payload.clone();
        let request = Request { reply, subject: Arc::clone(subject), body, by };
        let Requester { reply, .. } = self.remember(server.cluster, request);
        let request = Message::new(Arc::clone(subject), message.payload.clone()).with_reply(reply);
        let request = Message { headers: message.headers.clone(), ..request };
        server.cluster.router.routes.announce(server.cx, RouteOp::system(request.clone()));
        request
    }

    /// Remembers a request until it is answered.
    fn remember(&mut self, cluster: &Cluster, request: Request) -> Requester {
        self.next_reply += 1;
        let id = cluster.router.id();
        let number = self.next_reply;
        let reply: Subject = format!("_R_.{}.{number:08}", &id[1..9]).into();
        self.requests.insert(Arc::clone(&reply), request);
        if self.requests.len() > MAX_REQUESTS {
            self.requests.pop_first();
        }
        Requester { server: cluster.config.me, reply }
    }

    /// Sets the timer for an error answer, if a request is unanswered and the meta group has no leader.
    pub(super) fn await_leader(
        &self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        reply: Option<Subject>,
    ) {
        let leaderless = cluster.lacks_meta_leader(cx.now());
        if let Some(reply) = reply.filter(|reply| leaderless && self.requests.contains_key(reply)) {
            cx.set_timer(REFUSE_AFTER, Timer::Refuse(reply));
        }
    }

    /// Handles a request, an answer or a response of another server.
    pub(super) fn handle_system_message(
        &mut self,
        server: &mut ServerParts<'_>,
        from: ProcId,
        message: &Message,
    ) {
        if message.subject.starts_with("_R_.") {
            // `Gather::requests` puts one of these letters into its reply subjects.
            let is_for_gather = [".G.", ".C."].iter().any(|kind| message.subject.contains(kind));
            return if is_for_gather {
                self.handle_gather_response(server, message)
            } else {
                self.forward_answer(server, message, from)
            };
        }
        if !message.subject.starts_with("$JSC.") {
            return self.handle(server, from, message);
        }
        let Some(reply) = message.reply.clone() else { return };
        if let Some(text) =
            info_response(server.streams, server.cluster, server.cx.now(), &message.subject)
        {
            let requester = Requester { server: from, reply };
            self.respond_raw(server, &requester, text);
        }
    }

    /// Forwards the answer to a request that this server received from a client.
    fn forward_answer(&mut self, server: &mut ServerParts<'_>, answer: &Message, by: ProcId) {
        // A second answer finds no request that waits for it.
        let Some(request) = self.requests.remove(&answer.subject) else { return };
        if let Some(reply) = &request.reply {
            let message = Message::answer(Answerer::Api, Arc::clone(reply), answer.payload.clone());
            server
                .effects
                .push(Effect::Publish(Message { headers: answer.headers.clone(), ..message }));
        }
        if Endpoint::parse(&request.subject).is_some() {
            if server.cluster.interest().has_interest(ApiAudit::SUBJECT) {
                let Request { subject, body: request, by: asker, .. } = request;
                let answer = answer.payload.clone();
                let answered = AuditEntry { subject, request, asker, answer, by };
                server.effects.push(Effect::Audit(Box::new(answered)));
            }
        } else if let Some((start, bytes)) = self.restores.remove(&answer.subject) {
            // This answer ends a restore, whose subject is `$JS.SNAPSHOT.RESTORE.<stream>.<id>`.
            let stream = request.subject.split('.').nth(3).unwrap_or_default().into();
            let start = start.into();
            let end = server.cx.now().into();
            let done = TransferAdvisory::RestoreDone { start, end, bytes };
            server.effects.push(Effect::AdviseTransfer(stream, request.by, done));
        }
    }

    /// Answers that JetStream is not available, if a request is still unanswered and the meta group has no
    /// leader.
    fn refuse_if_leaderless(&mut self, server: &mut ServerParts<'_>, reply: &Subject) {
        let request = self.requests.get(reply);
        let endpoint = request.and_then(|request| Endpoint::parse(&request.subject));
        // Only the leader of a stream ever answers a request for its snapshot.
        let endpoint = endpoint.filter(|it| !matches!(it, Endpoint::StreamSnapshot(_)));
        let has_leader = server.cluster.meta_raft().is_some_and(|meta| meta.leader().is_some());
        if has_leader {
            return;
        }
        let Some(endpoint) = endpoint else { return };
        let answer = refusal(endpoint, ApiError::CLUSTER_NOT_AVAILABLE);
        let message = Message::new(Arc::clone(reply), answer.json);
        self.forward_answer(server, &message, server.cluster.config.me);
    }

    /// Sends an answer to the server that received the request.
    pub(super) fn respond(
        &mut self,
        server: &mut ServerParts<'_>,
        requester: &Requester,
        answer: ApiAnswer,
    ) {
        let error = answer.error;
        if !answer.is_read {
            self.stats.total += 1;
            self.stats.errors += u64::from(error.is_some());
        }
        let note = server.cx.note(Note::ApiHandled { subject: answer.endpoint, error });
        let before = server.cx.because(note);
        let message = Message::new(Arc::clone(&requester.reply), answer.json);
        let message = Message { headers: answer.headers, ..message };
        let earlier_effects = std::mem::take(server.effects);
        self.send(server, requester, message);
        server.cx.because(before);
        let caused_effects = std::mem::replace(server.effects, earlier_effects);
        server.effects.push(Effect::Under(note, caused_effects));
    }

    /// Sends raw text to the server that received the request.
    fn respond_raw(&mut self, server: &mut ServerParts<'_>, requester: &Requester, text: Bytes) {
        let message = Message::new(Arc::clone(&requester.reply), text);
        self.send(server, requester, message);
    }

    fn send(&mut self, server: &mut ServerParts<'_>, requester: &Requester, message: Message) {
        if requester.server == server.cluster.config.me {
            return self.forward_answer(server, &message, requester.server);
        }
        server.cluster.router.routes.send(server.cx, requester.server, RouteOp::system(message));
    }

    /// Answers the request that created or restored a stream.
    pub(super) fn answer_created(
        &mut self,
        server: &mut ServerParts<'_>,
        requester: &Requester,
        info: StreamInfo,
    ) {
        // A restore is answered like a creation, but without `did_create`, and it does not count as an API
        // request.
        let restored = self.restores.contains_key(&requester.reply);
        let config = Arc::clone(&info.config);
        let created = StreamCreateResponse { info: Some(info), did_create: !restored };
        let answer = answer(Endpoint::StreamCreate(&config.name), created);
        if restored {
            self.respond_raw(server, requester, answer.json);
        } else {
            self.respond(server, requester, answer);
        }
    }

    /// Handles a request that reached this server, if this server is responsible for it.
    pub(super) fn handle(&mut self, server: &mut ServerParts<'_>, from: ProcId, request: &Message) {
        if server.cluster.router.has_left {
            return;
        }
        let endpoint = Endpoint::parse(&request.subject);
        let (Some(endpoint), Some(reply)) = (endpoint, request.reply.clone()) else {
            return;
        };
        let headers = request.headers.as_ref();
        let body = &request.payload[..];
        let requester = Requester { server: from, reply };
        let call = Call {
            cluster: server.cluster,
            streams: server.streams,
            stats: &self.stats,
            now: server.cx.now(),
            endpoint,
            body,
            requester: &requester,
        };
        let action = match call.responsible() {
            Responder::Other => return,
            Responder::Refuses(error) => Err(error),
            Responder::This => check_api_level(headers)
                .and_then(|()| check_body(endpoint, body))
                .and_then(|()| server.cluster.check_identity(endpoint, headers))
                .and_then(|()| call.execute(server.cx.rng())),
        };
        let result = action
            .and_then(|action| self.handle_action(server, action, endpoint, body, &requester));
        let Err(error) = result else { return };
        let offline_codes =
            [ApiError::STREAM_OFFLINE.err_code, ApiError::CONSUMER_OFFLINE.err_code];
        if offline_codes.contains(&error.err_code) {
            self.refusals.push_back((requester, refusal(endpoint, error)));
            server.cx.set_timer(REFUSE_AFTER, Timer::RefuseOffline);
        } else {
            self.respond(server, &requester, refusal(endpoint, error));
        }
    }

    /// Carries out the reaction to a request.
    fn handle_action(
        &mut self,
        server: &mut ServerParts<'_>,
        action: ApiAction,
        endpoint: Endpoint<'_>,
        body: &[u8],
        requester: &Requester,
    ) -> Result<(), ApiError> {
        let asker = self.requests.get(&requester.reply).and_then(|request| request.by);
        match action {
            ApiAction::Effects(effects) => server.effects.extend(effects),
            ApiAction::Gather(gather) => self.gather(server, *gather),
            ApiAction::Receive(config) => {
                self.transfers.receive(server, config, requester, asker);
            }
            ApiAction::Send(consumers) => {
                let request = SnapshotRequest::decode(body)?;
                let name = endpoint.stream().unwrap_or_default();
                let stream = server.streams.get(name).ok_or(ApiError::STREAM_NOT_FOUND)?;
                self.transfers.send(server, stream, &consumers[..], &request, requester, asker);
            }
        }
        Ok(())
    }

    /// Asks other servers for what is missing in an answer.
    fn gather(&mut self, server: &mut ServerParts<'_>, gather: Gather) {
        self.next_reply += 1;
        let id = self.next_reply;
        let (requests, timer) = gather.requests(server.cluster, id);
        for (peer, request) in requests {
            server.cluster.router.routes.send(server.cx, peer, RouteOp::system(request));
        }
        self.gathers.insert(id, gather);
        server.cx.set_timer(GATHER_TIMEOUT, timer);
    }

    /// Handles another server's response for an answer that is being gathered.
    fn handle_gather_response(&mut self, server: &mut ServerParts<'_>, response: &Message) {
        let id = response.subject.rsplit('.').next().and_then(|id| id.parse().ok());
        let gather = id.and_then(|id| self.gathers.get_mut(&id));
        let is_complete = gather.is_some_and(|gather| gather.add_response(&response.payload));
        if is_complete && let Some(id) = id {
            self.finish_gather(server, id);
        }
    }

    /// Answers the request, when all servers have responded or at the timeout.
    fn finish_gather(&mut self, server: &mut ServerParts<'_>, id: u64) {
        let Some(gather) = self.gathers.remove(&id) else { return };
        let requester = gather.requester.clone();
        let Some((name, body)) = gather.snapshot() else {
            let answer = gather.answer(server.cluster, &self.stats);
            return self.respond(server, &requester, answer);
        };
        let last_seq =
            server.streams.get(&name).map_or(0, |stream| stream.stream.store().last_seq());
        let action = ApiAction::Send(gather.saved_consumers(last_seq));
        let endpoint = Endpoint::StreamSnapshot(&name);
        let result = self.handle_action(server, action, endpoint, &body[..], &requester);
        if let Err(error) = result {
            self.respond(server, &requester, refusal(endpoint, error));
        }
    }

    /// Handles a message for a transfer.
    pub(super) fn handle_transfer_message(
        &mut self,
        server: &mut ServerParts<'_>,
        key: &Subject,
        message: &Message,
    ) {
        if self.transfers.acknowledged(server, key) {
            return;
        }
        // An empty request ends the transfer.
        if message.payload.is_empty()
            && let Some(reply) = &message.reply
        {
            if let Some(receiving) = self.transfers.stop_receiving(server, key) {
                self.restore(server, &receiving, key, reply);
            }
        } else {
            self.transfers.receive_chunk(server, key, message);
        }
    }

    /// Creates a stream whose chunks have all been received.
    fn restore(
        &mut self,
        server: &mut ServerParts<'_>,
        receiving: &Receiving,
        key: &Subject,
        reply: &Subject,
    ) {
        // The last, empty message is answered when the stream has a leader, like a request to create a
        // stream.
        let reply = Some(Arc::clone(reply));
        let body = Bytes::new();
        let request = Request { reply, subject: Arc::clone(key), body, by: receiving.asker };
        let requester = self.remember(server.cluster, request);
        self.restores.insert(Arc::clone(&requester.reply), (receiving.began, receiving.bytes));
        match receiving.restore_command(server, requester.clone()) {
            Ok(command) => server.effects.push(Effect::ProposeMeta(command)),
            Err(error) => {
                let text =
                    Response::<StreamCreateResponse>::error("stream_create", error).to_json();
                self.respond_raw(server, &requester, text);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::config::ServerConfig;
    use crate::server::hosted::{Effects, Streams};
    use crate::server::test_host::TestHost;

    /// Returns the subjects of the messages that these effects publish.
    fn published<'a>(effects: &'a [Effect]) -> Vec<&'a str> {
        let publishes = |effect: &'a Effect| match effect {
            Effect::Under(_, inner) => published(inner),
            Effect::Publish(message) => vec![&*message.subject],
            _ => Vec::new(),
        };
        effects.iter().flat_map(publishes).collect()
    }

    fn parts<'a>(
        cx: &'a mut TestHost,
        cluster: &'a Cluster,
        streams: &'a Streams,
        effects: &'a mut Effects,
    ) -> ServerParts<'a> {
        ServerParts { cx, cluster, streams, effects }
    }

    #[test]
    fn a_request_is_forwarded_and_its_client_gets_one_answer() {
        let mut front = Front::default();
        let streams = Streams::default();
        let mut cx = TestHost::new();
        let mut cluster = Cluster::new(Arc::new(ServerConfig::for_first_server(3)));
        cluster.router = cluster.router.with_routes(1..3);
        let asked = Message::new("$JS.API.STREAM.NAMES", "").with_reply("inbox");
        let mut effects = Effects::new();
        let server = &mut parts(&mut cx, &cluster, &streams, &mut effects);
        let request = front.receive(server, &asked, &asked.subject, None);
        assert_eq!(cx.sent.len(), 2, "every other server gets it");
        // Without a meta leader, this server is not responsible.
        front.handle(&mut parts(&mut cx, &cluster, &streams, &mut effects), ProcId(0), &request);
        assert!(effects.is_empty());
        let answer = Message::new(request.reply.expect("a reply subject"), "{}");
        for expected in [&["inbox"][..], &[]] {
            let mut effects = Effects::new();
            let server = &mut parts(&mut cx, &cluster, &streams, &mut effects);
            front.handle_system_message(server, ProcId(1), &answer);
            assert_eq!(published(&effects), expected);
        }
    }
}
