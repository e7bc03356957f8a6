//! Messages on their way through a server: from where they come to their recipients here, which may react
//! with messages of their own.

use std::sync::Arc;

use crate::jetstream::stream::PublishDecision;
use crate::kernel::{ConnId, ProcId, Span};
use crate::nats::api::ApiError;
use crate::nats::protocol::ClientOp;
use crate::nats::{Message, Subject};
use crate::server::hosted::ConsumerId;

use super::disk::Write;
use super::frame::{Account, LeafOp, RouteOp};
use super::hosted::{Effect, Effects};
use super::raft_member::GroupCall;
use super::router::{Accepted, Address, InterestChange, MessageOrigin, RouteTarget, Trace, Traced};
use super::{Context, Note, Server, Timer};

/// The delay of a message from a consumer to a stream on the same server.
const LOCAL_DELIVERY_DELAY: Span = Span::micros(10);
/// The maximum depth of messages that cause each other and are handled at once; deeper ones are delayed.
/// Otherwise streams that republish to each other, or messages that acknowledge themselves, would recurse for
/// ever.
const MAX_NESTING_DEPTH: u32 = 16;

impl Server {
    pub(super) fn handle_client_op(&mut self, cx: &mut Context<'_>, conn: ConnId, op: ClientOp) {
        let clients = &mut self.cluster.router.clients;
        let ClientOp::Pub(message) = op else {
            let changes = clients.handle_op(cx, conn, op);
            return self.change_interest(cx, changes);
        };
        match clients.accept(cx, conn, &message) {
            Ok(Accepted { no_responders, echo }) => {
                let origin = MessageOrigin::Client { conn, echo };
                let delivered = self.route(cx, &message.subject, &message, origin);
                if delivered == 0 && no_responders {
                    self.cluster.router.clients.send_no_responders(cx, conn, &message);
                }
            }
            Err(violation) => {
                let server_time = self.cluster.clock_time(cx.now());
                let origin = MessageOrigin::Client { conn, echo: true };
                if let Some(why) = &violation.traced
                    && let Ok(Some(trace)) =
                        self.cluster.router.begin_trace(server_time, &message, origin, Some(why))
                {
                    self.publish_trace(cx, &trace);
                }
                let changes = self.cluster.router.clients.reject(cx, conn, &violation);
                self.change_interest(cx, changes);
            }
        }
    }

    /// Handles a frame of another server of the cluster.
    pub(super) fn handle_route_op(&mut self, cx: &mut Context<'_>, conn: ConnId, op: RouteOp) {
        let Some(peer) = self.cluster.router.routes.record_activity(conn) else { return };
        self.handle_peer_op(cx, peer, op);
    }

    /// Handles an operation of another server of the cluster, or one that is relayed from another cluster.
    pub(super) fn handle_peer_op(&mut self, cx: &mut Context<'_>, peer: ProcId, op: RouteOp) {
        match op {
            RouteOp::Relayed(relayed) => self.handle_peer_op(cx, relayed.from, relayed.op.clone()),
            RouteOp::Proposal(command) => {
                if self.cluster.leads_meta() {
                    self.propose_meta(cx, (*command).clone());
                }
            }
            RouteOp::Message {
                account: Account::Global,
                message,
                to,
                queues,
                plain,
                origin,
                reply_to,
            } => {
                self.expect_reply(cx, &message, reply_to.as_ref());
                let to = to.as_ref().unwrap_or(&message.subject);
                let queues = &*queues;
                let leaf = origin.as_ref();
                self.route(
                    cx,
                    to,
                    &message,
                    MessageOrigin::Route { from: peer, queues, plain, leaf },
                );
            }
            RouteOp::Message { account: Account::System, message, .. } => {
                self.handle_system_message(cx, peer, &message);
            }
            RouteOp::Raft(frame) if !self.disk.is_slow() => {
                self.handle_group_message(cx, peer, &frame)
            }
            RouteOp::Raft(frame) => {
                let incoming = self.disk.put(cx, Write::Incoming(peer, frame), &self.streams);
                self.written(cx, incoming);
            }
            op => {
                let changes = self.cluster.router.routes.handle_op(cx, peer, op);
                self.change_interest(cx, changes);
            }
        }
    }

    /// Handles a frame of a server of another cluster.
    pub(super) fn handle_leaf_op(&mut self, cx: &mut Context<'_>, conn: ConnId, op: LeafOp) {
        let Some((cluster, from_hub)) = self.cluster.router.record_leaf_activity(conn) else {
            return;
        };
        if let LeafOp::Message { message, to, queues, plain } = op {
            let to = to.as_ref().unwrap_or(&message.subject);
            let queues = &*queues;
            let origin = MessageOrigin::Leaf { conn, cluster: &cluster, from_hub, queues, plain };
            self.route(cx, to, &message, origin);
        } else {
            let changes = self.cluster.router.handle_leaf_op(cx, conn, op);
            self.change_interest(cx, changes);
        }
    }

    /// Applies changes of the interest, and tells streams and consumers of each.
    pub(super) fn change_interest(&mut self, cx: &mut Context<'_>, changes: Vec<InterestChange>) {
        for change in changes {
            let Some((subject, has_grown_at_leaf)) = self.cluster.router.apply(cx, change) else {
                continue;
            };
            self.with_front(cx, |front, server| front.transfers.interest_changed(server));
            let mut effects = Effects::new();
            self.streams.interest_changed(cx, &subject, has_grown_at_leaf, &mut effects);
            for id in self.streams.delivering_to(&subject) {
                self.notify_interest(cx, &id);
            }
            self.execute(cx, effects);
        }
    }

    /// Publishes a message of this server itself.
    pub(super) fn publish(&mut self, cx: &mut Context<'_>, message: &Message) {
        self.route(cx, &message.subject, message, MessageOrigin::Internal);
    }

    /// Receives an API request of a client.
    fn handle_api_request(
        &mut self,
        cx: &mut Context<'_>,
        message: &Message,
        subject: &Subject,
        by: Option<ConnId>,
    ) {
        let request = self.with_front(cx, |front, server| {
            let request = front.receive(server, message, subject, by);
            front.handle(server, server.cluster.config.me, &request);
            request
        });
        self.front.await_leader(cx, &self.cluster, request.reply);
    }

    /// Handles a message in the system account from another server.
    fn handle_system_message(&mut self, cx: &mut Context<'_>, from: ProcId, message: &Message) {
        let Self { cluster, streams, .. } = self;
        if message.subject.starts_with("$SYS.SERVER.") {
            cluster.router.on_peer_shutdown(cx, from, &message.subject);
            let groups = streams.members().map(|(_, member)| member);
            for member in cluster.meta.iter_mut().chain(groups) {
                member.raft.mark_stopped(from.0);
            }
            return;
        }
        self.with_front(cx, |front, server| front.handle_system_message(server, from, message));
    }

    /// Routes a message in the clients' account to the subscribers of `to`, which see the message's own
    /// subject. Returns the number of recipients; a stream, an endpoint of the API and another server count
    /// as one each.
    pub(super) fn route(
        &mut self,
        cx: &mut Context<'_>,
        to: &Subject,
        message: &Message,
        origin: MessageOrigin<'_>,
    ) -> usize {
        let server_time = self.cluster.clock_time(cx.now());
        let Ok(mut trace) = self.cluster.router.begin_trace(server_time, message, origin, None)
        else {
            // A message that is only to be traced, and cannot be, is dropped. It counts as delivered, so that
            // its sender gets no 503.
            return 1;
        };
        let delivered = self.route_to_targets(cx, to, message, origin, &mut trace);
        if let Some(trace) = trace {
            self.end_trace(cx, *trace, &message.subject, origin, delivered);
        }
        delivered
    }

    /// Maps the subject, delivers the message to the recipients here, and forwards it to other servers.
    fn route_to_targets(
        &mut self,
        cx: &mut Context<'_>,
        to: &Subject,
        message: &Message,
        origin: MessageOrigin<'_>,
        trace: &mut Traced,
    ) -> usize {
        let server_time = self.cluster.clock_time(cx.now());
        let address = self.cluster.router.address(to, origin);
        let Address { subject, had_domain_prefix, is_api } = &address;
        let only_traced = match trace {
            Some(trace) => trace.record_mapping(server_time, subject, *had_domain_prefix, *is_api),
            None => false,
        };
        // Only the server that a client is connected to receives its request.
        if *is_api
            && !only_traced
            && !matches!(origin, MessageOrigin::Route { .. } | MessageOrigin::Gateway { .. })
        {
            self.handle_api_request(cx, message, subject, origin.conn());
        }
        let mut delivered = usize::from(*is_api);
        let routing = self.cluster.router.begin_routing(cx, server_time, &address, origin, trace);
        let Some(mut routing) = routing else { return delivered };
        let renamed;
        let (to, message) = if *had_domain_prefix && !subject.starts_with("$JS.") {
            renamed = Message { subject: Arc::clone(subject), ..message.clone() };
            (subject, &renamed)
        } else {
            (to, message)
        };
        while let Some(target) = routing.next(&self.cluster.router, cx.rng()) {
            delivered += usize::from(self.deliver(cx, target, message, origin, trace));
        }
        delivered + self.cluster.router.forward(cx, server_time, routing, to, message, trace)
    }

    /// Publishes the trace of a message that has been routed. If a stream is to get the message, it does so
    /// now.
    fn end_trace(
        &mut self,
        cx: &mut Context<'_>,
        mut trace: Trace,
        subject: &Subject,
        origin: MessageOrigin<'_>,
        delivered: usize,
    ) {
        let to = std::mem::take(&mut trace.to);
        let stream = trace.stream.take();
        // No note for a request that only this server itself has handled: it went to no other process.
        if !to.is_empty() || stream.is_some() || delivered == 0 {
            let stream = stream.as_ref().map(|(stream, _)| Arc::clone(stream));
            cx.note(Note::Traced { subject: Arc::clone(subject), to: to.into(), stream });
        }
        let Some((stream, message)) = stream else { return self.publish_trace(cx, &trace) };
        self.cluster.router.traces.wait(trace, &stream);
        self.deliver(cx, &RouteTarget::Stream(stream), &message, origin, &mut None);
    }

    pub(super) fn publish_trace(&mut self, cx: &mut Context<'_>, trace: &Trace) {
        let message = self.cluster.router.trace_message(self.cluster.clock_time(cx.now()), trace);
        self.publish(cx, &message);
    }

    /// Delivers a message to a recipient on this server, now or in a moment. Returns false if it was not
    /// delivered.
    fn deliver(
        &mut self,
        cx: &mut Context<'_>,
        target: &RouteTarget,
        message: &Message,
        origin: MessageOrigin<'_>,
        trace: &mut Traced,
    ) -> bool {
        let is_own_echo = target.is_own_echo(origin);
        if let Some(trace) = trace
            && self.cluster.router.trace_target(
                self.cluster.clock_time(cx.now()),
                trace,
                target,
                message,
                is_own_echo,
            )
        {
            return !is_own_echo;
        }
        if is_own_echo {
            return false;
        }
        let nested = self.deliveries.nested;
        let is_too_deep = nested >= MAX_NESTING_DEPTH;
        let is_delayed = match target {
            RouteTarget::Stream(_) => is_too_deep || matches!(origin, MessageOrigin::Consumer),
            RouteTarget::Consumer(..) => is_too_deep,
            RouteTarget::Sourcing(..) => !matches!(
                origin,
                MessageOrigin::Route { .. }
                    | MessageOrigin::Leaf { .. }
                    | MessageOrigin::Gateway { .. }
            ),
            _ => false,
        };
        if is_delayed {
            // Two streams that deliver to each other never stop; without a delay, virtual time would stand
            // still. The same holds for a mirror or source whose origin is on the same server.
            self.deliveries.later.push_back((target.clone(), message.clone()));
            cx.set_timer(LOCAL_DELIVERY_DELAY, Timer::Later);
            return true;
        }
        self.deliveries.nested = nested + 1;
        let delivered = self.deliver_now(cx, target, message);
        self.deliveries.nested = nested;
        delivered
    }

    /// Delivers a message to a recipient on this server, now. Returns false if there is no such recipient.
    pub(super) fn deliver_now(
        &mut self,
        cx: &mut Context<'_>,
        target: &RouteTarget,
        message: &Message,
    ) -> bool {
        match target {
            RouteTarget::Client(conn, sid) => {
                let Some(changes) = self.cluster.router.clients.deliver(cx, *conn, sid, message)
                else {
                    return false;
                };
                self.change_interest(cx, changes);
            }
            RouteTarget::Stream(_) | RouteTarget::Sourcing(..) if self.disk.is_slow() => {
                let write = Write::Message(target.clone(), message.clone());
                let write = self.disk.put(cx, write, &self.streams);
                self.written(cx, write);
            }
            RouteTarget::Stream(_) | RouteTarget::Sourcing(..) => {
                self.deliver_to_stream(cx, target, message)
            }
            RouteTarget::Direct(name) => {
                self.with_stream(cx, name, |stream, cx, cluster, effects| {
                    stream.direct_get(cx.now(), message, cluster.domain(), effects);
                })
            }
            RouteTarget::Consumer(stream, consumer) => {
                let id = ConsumerId::new(stream, consumer);
                let before = cx.cause();
                self.with_consumer(cx, &id, |local, cx, cluster, effects| {
                    local.handle_message(cx, cluster, message, effects)
                });
                cx.because(before);
            }
            RouteTarget::Transfer(_) if self.has_stopped_jetstream() => return false,
            RouteTarget::Transfer(key) => self.with_front(cx, |front, server| {
                front.handle_transfer_message(server, key, message)
            }),
            RouteTarget::Route(_)
            | RouteTarget::RouteLeaf(..)
            | RouteTarget::Leaf(_)
            | RouteTarget::Gateway(_) => {
                return false;
            }
        }
        true
    }

    /// Delivers a message to a stream led here, or to its mirror or source.
    pub(super) fn deliver_to_stream(
        &mut self,
        cx: &mut Context<'_>,
        target: &RouteTarget,
        message: &Message,
    ) {
        match target {
            RouteTarget::Stream(stream) => self.check_and_propose(cx, stream, message),
            RouteTarget::Sourcing(name, id) => {
                let is_server_full = self.streams.exceed_storage_of(name, &self.cluster);
                self.with_led_stream(cx, name, |led, cx, cluster, effects| {
                    led.sourcing_message(cx, cluster, id, message, is_server_full, effects);
                })
            }
            _ => {}
        }
    }

    /// Lets a stream led here check a message, and proposes it or answers why it is not stored.
    fn check_and_propose(&mut self, cx: &mut Context<'_>, name: &Arc<str>, message: &Message) {
        let before = cx.cause();
        let now = cx.now();
        let Self { cluster, streams, .. } = self;
        let traced = cluster.router.traces.find(name, message);
        let (message, only_traced) =
            traced.as_ref().map_or((message, false), |traced| (&traced.message, traced.only));
        let is_server_full = streams.exceed_storage_of(name, cluster);
        let Some(mut stream) = streams.led(name) else { return };
        // The leader of a replicated stream looks at its storage first, and makes way for another server.
        let makes_way = is_server_full && !only_traced && !stream.stream.config().sealed;
        let left_group = stream.group.as_ref().filter(|_| makes_way).map(|it| Arc::clone(&it.0));
        let mut decision = match left_group {
            Some(_) => PublishDecision::refused(ApiError::INSUFFICIENT_RESOURCES),
            None => stream.check_publish(message, only_traced, now, cx.rng(), cluster),
        };
        if is_server_full && matches!(decision, PublishDecision::Command(_)) {
            decision = PublishDecision::refused(ApiError::INSUFFICIENT_RESOURCES);
        }
        // The usual case needs no list of effects.
        if traced.is_none()
            && let PublishDecision::Command(command) = decision
        {
            self.propose_stream(cx, name, command);
            cx.because(before);
            return;
        }
        let mut trace = None;
        let mut proceeds = true;
        if let Some(traced) = &traced {
            let server_time = cluster.clock_time(now);
            let next_index = stream.next_index();
            (trace, proceeds) =
                cluster.router.traces.record_decision(server_time, traced, &decision, next_index);
        }
        let belongs_to_batch =
            matches!(decision, PublishDecision::Fast { .. } | PublishDecision::Staged { .. });
        let mut effects = Effects::new();
        stream.add_effects(decision, message.reply.as_ref(), cluster.domain(), &mut effects);
        effects.extend(left_group.map(|group| Effect::Group(group, GroupCall::StepDown(None))));
        if let Some(trace) = trace {
            self.publish_trace(cx, &trace);
        }
        if proceeds {
            self.execute(cx, effects);
            if belongs_to_batch && let Some(mut led) = self.streams.led(name) {
                led.arm_batches(cx, &self.cluster);
            }
        }
        cx.because(before);
    }
}
