//! A consumer as a server hosts it: led or followed, subscribed to what its leader needs, with one timer.

use std::sync::Arc;

use crate::jetstream::api::{ConsumerCall, Endpoint};
use crate::jetstream::consumer::{Consumer, ConsumerContext, Output};
use crate::jetstream::cow::CowMap;
use crate::jetstream::stream::Stream;
use crate::kernel::{EventId, Rng, Time};
use crate::nats::api::response::{Response, SuccessResponse};
use crate::nats::api::{
    ConsumerAdvisory, ConsumerConfig, ConsumerInfo, ConsumerResetResponse, ResetRequest, Storage,
};
use crate::nats::{Answerer, Message, Subject};
use crate::server::answer::{ApiAnswer, answer, refusal};
use crate::server::cluster::{Cluster, without_status};
use crate::server::meta::Requester;
use crate::server::note::Redelivery;
use crate::server::raft_member::Member;
use crate::server::router::{InterestChange, RouteTarget, resubscribe, subject_without_domain};
use crate::server::timer::{DeadlineTimer, arm, disarm};
use crate::server::{Account, ConsumerNote, Context, Note, Timer};

use super::{ConsumerId, Effect, Effects, HostedStream};

/// A consumer that has a replica on this server.
#[derive(Debug, Clone)]
pub struct HostedConsumer {
    /// This replica's state, which may lag behind the leader's.
    pub consumer: Consumer,
    /// Its Raft group and this server's member, if it is replicated.
    pub group: Option<(Arc<str>, Member)>,
    /// True if this server leads the consumer.
    pub leading: bool,
    /// The request that created the consumer, until the consumer has its first leader.
    pub(crate) created_for: Option<Requester>,
    timer: DeadlineTimer,
    /// The subjects that this server subscribes to for the consumer.
    subscribed: Vec<Subject>,
    /// The last event of every message that awaits acknowledgement, for the trace.
    pub(super) last_events: CowMap<u64, LastEvent>,
    /// Subjects that get their messages after all other events of this moment, each with the event that
    /// caused it.
    pub(super) postponed: Vec<(Subject, EventId)>,
    /// The messages of a burst, in order, each with the event that stored it.
    pub(super) burst: Vec<(u64, EventId)>,
}

/// The last event of a message that awaits acknowledgement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LastEvent {
    pub(super) event: EventId,
    /// The reason to record if the message is redelivered next.
    pub(super) again: Redelivery,
}

/// A consumer that has a replica here, with its stream.
pub(crate) struct LocalConsumer<'a> {
    pub(crate) stream: &'a Stream,
    pub(crate) hosted: &'a mut HostedConsumer,
}

/// Returns whether somebody subscribes to exactly the deliver subject, in the consumer's deliver group if it
/// has one, otherwise in no group.
pub(crate) fn has_subscribers(cluster: &Cluster, config: &ConsumerConfig) -> bool {
    let group = Some(config.deliver_group.as_str()).filter(|group| !group.is_empty());
    config.is_push() && cluster.interest().has_exactly(&config.deliver_subject, group)
}

impl HostedConsumer {
    pub(crate) fn new(consumer: Consumer, group: Option<(Arc<str>, Member)>) -> Self {
        Self {
            consumer,
            group,
            leading: false,
            created_for: None,
            timer: None,
            subscribed: Vec::new(),
            last_events: CowMap::default(),
            postponed: Vec::new(),
            burst: Vec::new(),
        }
    }

    /// Returns its stream and its name.
    pub(crate) fn id(&self) -> ConsumerId {
        ConsumerId::new(self.consumer.stream(), self.consumer.name())
    }

    /// Returns the note for an event of the consumer.
    pub(crate) fn note(&self, what: ConsumerNote) -> Note {
        let ConsumerId { stream, name: consumer } = self.id();
        Note::Consumer { stream, consumer, what }
    }

    /// Returns whether it serves a mirror or source from this server's memory, hidden from the API.
    pub(crate) fn is_hidden(&self) -> bool {
        self.consumer.config().direct
    }

    /// Returns whether its state survives a crash of the process, given its stream's storage.
    pub(crate) fn is_on_disk(&self, stream_storage: Storage) -> bool {
        stream_storage == Storage::File && !self.consumer.config().mem_storage
    }

    /// Resets the state that is lost when the process crashes.
    pub(super) fn crash(&mut self, stream: Storage) {
        self.consumer.stop_leading();
        if !self.is_on_disk(stream) {
            self.consumer.clear();
        }
        let group = self.group.take().map(|(name, member)| (name, Member::new(member.raft)));
        *self = Self::new(self.consumer.clone(), group);
    }

    fn advise(&self, advisory: ConsumerAdvisory, effects: &mut Effects) {
        if !self.is_hidden() {
            effects.push(Effect::AdviseConsumer(self.id(), advisory));
        }
    }

    /// Publishes that the consumer is paused, if it is.
    pub(crate) fn advise_if_paused(&self, now: Time, effects: &mut Effects) {
        if let Some(advisory) = self.consumer.pause_advisory(now) {
            self.advise(advisory, effects);
        }
    }

    /// Subscribes to the subjects that the consumer's leader needs, and unsubscribes from those it no longer
    /// needs.
    pub(crate) fn subscribe(&mut self, cluster: &Cluster) -> Vec<InterestChange> {
        self.resubscribe(self.consumer.subscriptions(Account::Global.name(), cluster.domain()))
    }

    fn resubscribe(&mut self, wanted: Vec<Subject>) -> Vec<InterestChange> {
        let had = std::mem::replace(&mut self.subscribed, wanted);
        let ConsumerId { stream, name: consumer } = self.id();
        let target = RouteTarget::Consumer(stream, consumer);
        resubscribe(&had, &self.subscribed, None, &target)
    }

    /// Publishes that this server is the new leader of a replicated consumer.
    pub(crate) fn elected(&self, now: Time, cluster: &Cluster, effects: &mut Effects) {
        let leader = Arc::clone(&cluster.config.name);
        let replicas = cluster.all_replicas(now, self.group.as_ref());
        self.advise(ConsumerAdvisory::LeaderElected { leader, replicas }, effects);
    }

    /// Publishes that the group has not heard from a quorum for too long.
    pub(crate) fn quorum_lost(&self, now: Time, cluster: &Cluster, effects: &mut Effects) {
        let replicas = cluster.all_replicas(now, self.group.as_ref());
        self.advise(ConsumerAdvisory::QuorumLost { replicas }, effects);
    }

    /// Forgets the causes of postponed deliveries, as all events of this moment are handled.
    pub(crate) fn end_tick(&mut self, now: Time) {
        self.postponed.clear();
        self.forget_burst(now);
    }

    /// Forgets the causes of a burst's deliveries, unless more of them follow in a tick of this moment.
    pub(crate) fn forget_burst(&mut self, now: Time) {
        if self.consumer.next_deadline() != Some(now) {
            self.burst = Vec::new();
        }
    }

    /// Ends this server's leadership. Returns the subscriptions to end.
    pub(crate) fn stop_leading(&mut self, cx: &mut Context<'_>) -> Vec<InterestChange> {
        self.leading = false;
        self.consumer.stop_leading();
        self.last_events = CowMap::default();
        self.burst = Vec::new();
        disarm(cx, &mut self.timer);
        self.resubscribe(Vec::new())
    }

    /// Sets the timer for the next deadline, if that is earlier than the one set.
    pub(crate) fn arm(&mut self, cx: &mut Context<'_>) {
        let Some(due) = self.consumer.next_deadline() else { return };
        let consumer = &self.consumer;
        let now = cx.now();
        arm(cx, &mut self.timer, now, due, || {
            Timer::Consumer(Arc::clone(consumer.stream()), Arc::clone(consumer.name()))
        });
    }

    /// Returns whether it delivers to this subject.
    pub fn delivers_to(&self, subject: &str) -> bool {
        let config = self.consumer.config();
        config.is_push() && *config.deliver_subject == *subject
    }

    /// Answers a request to create or change the consumer with its state before it delivered anything more.
    pub(crate) fn answer_created(
        &self,
        now: Time,
        cluster: &Cluster,
        info: ConsumerInfo,
        requester: &Requester,
    ) -> Effect {
        let ConsumerId { stream, name } = self.id();
        let mut info = self.complete(now, cluster, info);
        info.cluster = info.cluster.map(without_status);
        let call = ConsumerCall::Create { name: Some(&name), filter: None };
        let endpoint = Endpoint::Consumer { stream: &stream, call };
        let headers = cluster.identity_of(&stream, &info.config);
        let answer = ApiAnswer { headers, ..answer(endpoint, info) };
        Effect::Respond(requester.clone(), answer)
    }
}

impl HostedStream {
    /// Returns the API's information about a consumer, as the replica here knows it.
    pub(crate) fn consumer_info(
        &self,
        now: Time,
        cluster: &Cluster,
        name: &str,
    ) -> Option<ConsumerInfo> {
        let hosted = self.consumers.get(name)?;
        let info = hosted.consumer.clone().info(&mut ConsumerContext {
            now,
            store: self.stream.store(),
            stream: self.stream.config(),
            // Reading needs no randomness.
            rng: &mut Rng::new(0),
            interest: &|subject| cluster.interest().has_interest(subject),
            more: false,
            out: &mut Vec::new(),
        });
        Some(hosted.complete(now, cluster, info))
    }
}

impl LocalConsumer<'_> {
    /// Calls the consumer. Returns the result of the call and the consumer's outputs.
    pub(crate) fn call<R>(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        call: impl FnOnce(&mut Consumer, &mut ConsumerContext<'_>) -> R,
    ) -> (R, Vec<Output>) {
        let mut outputs = Vec::new();
        let mut context = ConsumerContext {
            now: cx.now(),
            more: cx.has_more_events_now(),
            store: self.stream.store(),
            stream: self.stream.config(),
            rng: cx.rng(),
            interest: &|subject| cluster.interest().has_interest(subject),
            out: &mut outputs,
        };
        let result = call(&mut self.hosted.consumer, &mut context);
        (result, outputs)
    }

    /// Unpins the client of a priority group, and answers the request for that.
    pub(crate) fn unpin(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        group: &str,
        requester: Requester,
        effects: &mut Effects,
    ) {
        let (unpinned, outputs) = self.call(cx, cluster, |consumer, cx| consumer.unpin(cx, group));
        let id = self.hosted.id();
        let endpoint =
            Endpoint::Consumer { stream: &id.stream, call: ConsumerCall::Unpin(&id.name) };
        let answer = match unpinned {
            Ok(()) => answer(endpoint, SuccessResponse::default()),
            Err(error) => refusal(endpoint, error),
        };
        effects.push(Effect::Outputs(id, outputs));
        effects.push(Effect::Respond(requester, answer));
    }

    /// Answers a request with the consumer's state. As in nats-server's `infoWithSnapAndReply`, this drops
    /// waiting pull requests whose reply subject has no more subscribers. `created`: whether the request was
    /// to create it.
    pub(crate) fn answer_info(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        created: bool,
        requester: Requester,
        effects: &mut Effects,
    ) {
        let (info, outputs) = self.call(cx, cluster, |consumer, cx| consumer.info(cx));
        let id = self.hosted.id();
        let info = self.hosted.complete(cx.now(), cluster, info);
        let call = if created {
            ConsumerCall::Create { name: Some(&id.name), filter: None }
        } else {
            ConsumerCall::Info(&id.name)
        };
        let endpoint = Endpoint::Consumer { stream: &id.stream, call };
        let answer = answer(endpoint, info);
        effects.push(Effect::Outputs(id, outputs));
        effects.push(Effect::Respond(requester, answer));
    }

    /// Makes the consumer begin to lead. The server must have subscribed to its subjects before.
    pub(crate) fn lead(&mut self, cx: &mut Context<'_>, cluster: &Cluster, effects: &mut Effects) {
        let replicated = self.hosted.group.is_some();
        let (info, outputs) =
            self.call(cx, cluster, |consumer, cx| consumer.lead(cx, replicated, false));
        // Nothing is delivered before the answer to the request that created the consumer.
        if let Some(requester) = self.hosted.created_for.take() {
            // A cluster announces only the consumers that its meta group has assigned.
            if !self.hosted.is_hidden() || !cluster.config.is_clustered() {
                effects.push(Effect::AdviseConsumer(self.hosted.id(), ConsumerAdvisory::Created));
            }
            // The consumer becomes leader before it learns of its subscribers.
            let push_bound = has_subscribers(cluster, self.hosted.consumer.config());
            let info = ConsumerInfo { push_bound, ..info };
            effects.push(self.hosted.answer_created(cx.now(), cluster, info, &requester));
            self.hosted.advise_if_paused(cx.now(), effects);
        }
        effects.push(Effect::Outputs(self.hosted.id(), outputs));
    }

    /// Handles the timer for the consumer's deadlines. Returns its outputs and their cause, if one is due.
    pub(crate) fn tick(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
    ) -> Option<(EventId, Vec<Output>)> {
        self.hosted.timer = None;
        let now = cx.now();
        let is_due = self.hosted.consumer.next_deadline().is_some_and(|due| due <= now);
        if !is_due {
            self.hosted.arm(cx);
            return None;
        }
        // For a postponed delivery, the cause is the request for messages, not this timer.
        let cause = self.hosted.postponed.last().map_or(cx.cause(), |(_, reason)| *reason);
        let ((), outputs) = self.call(cx, cluster, |consumer, cx| consumer.tick(cx));
        Some((cause, outputs))
    }

    /// Handles a message for the consumer: a pull request, an acknowledgement, a response to flow control, or
    /// a request to reset it.
    pub(crate) fn handle_message(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        message: &Message,
        effects: &mut Effects,
    ) {
        let subject = subject_without_domain(&message.subject, cluster.domain());
        let Message { reply, headers, payload, .. } = message;
        let headers = headers.as_ref();
        let (result, outputs) = self.call(cx, cluster, |consumer, cx| {
            if subject.starts_with("$JS.ACK.") {
                consumer.ack(cx, &subject, reply.as_ref(), payload);
            } else if subject.starts_with("$JS.FC.") {
                consumer.flow_response(cx, &subject, headers);
            } else if subject.starts_with("$JS.API.CONSUMER.RESET.") {
                let request = ResetRequest::decode(payload)?;
                return consumer.reset(cx, request.seq, reply.as_ref());
            } else if let Some(reply) = reply {
                consumer.pull(cx, reply, headers, payload);
            }
            Ok(())
        });
        effects.push(Effect::Outputs(self.hosted.id(), outputs));
        if let (Err(error), Some(reply)) = (result, reply) {
            let answer =
                Response::<ConsumerResetResponse>::error("consumer_reset", error).to_json();
            let answer = Message::answer(Answerer::Api, Arc::clone(reply), answer);
            effects.push(Effect::Publish(answer));
        }
    }
}
