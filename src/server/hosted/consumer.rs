//! A consumer as a server hosts it: led or followed, subscribed to what its leader needs, with one timer.

use std::sync::Arc;

use crate::jetstream::api::{ConsumerCall, Endpoint};
use crate::jetstream::consumer::{Consumer, Cx, Output, same_filters};
use crate::jetstream::cow::CowMap;
use crate::jetstream::stream::Stream;
use crate::kernel::{EventId, Rng, Time};
use crate::nats::api::response::{Response, Success};
use crate::nats::api::{
    ConsumerAdvisory, ConsumerBody, ConsumerConfig, ConsumerInfo, ConsumerReset, ResetRequest,
    Storage,
};
use crate::nats::{Message, Subject};
use crate::server::answer::{Answer, answer, refusal};
use crate::server::cluster::{Cluster, without_status};
use crate::server::group::{GroupCall, Member};
use crate::server::meta::Requester;
use crate::server::note::Redelivery;
use crate::server::router::{Target, domain_free, resubscribe};
use crate::server::timer::{DeadlineTimer, arm};
use crate::server::{Account, ConsumerNote, Context, Note, Timer};

use super::effect::{ConsumerStep, LeaderStep};
use super::{ConsumerId, Effect, Effects, GroupEvent, HostedStream};

/// A consumer that has a replica on this server.
#[derive(Debug, Clone)]
pub struct HostedConsumer {
    /// The consumer.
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
}

/// The last event of a message that awaits acknowledgement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LastEvent {
    pub(super) event: EventId,
    /// The reason if it were redelivered now.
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
        }
    }

    /// Returns its stream and its name.
    pub(crate) fn id(&self) -> ConsumerId {
        (Arc::clone(self.consumer.stream()), Arc::clone(self.consumer.name()))
    }

    /// Returns the record of an event of the consumer.
    pub(crate) fn note(&self, what: ConsumerNote) -> Note {
        let (stream, consumer) = self.id();
        Note::Consumer { stream, consumer, what }
    }

    /// Returns whether it serves a mirror or source from this server's memory, hidden from the API.
    pub(crate) fn is_hidden(&self) -> bool {
        self.consumer.config().direct
    }

    /// Returns whether its state survives a crash of the process.
    pub(crate) fn is_on_disk(&self, stream: Storage) -> bool {
        stream == Storage::File && !self.consumer.config().mem_storage
    }

    /// Resets the state that is lost when the process crashes.
    pub(super) fn crash(&mut self, stream: Storage) {
        self.consumer.unlead();
        if !self.is_on_disk(stream) {
            let old = &self.consumer;
            let (stream, name) = self.id();
            self.consumer = Consumer::new(stream, name, Arc::clone(old.config()), old.created());
        }
        let group = self.group.take().map(|(name, member)| (name, Member::new(member.raft)));
        *self = Self::new(self.consumer.clone(), group);
    }

    fn advise(&self, advisory: ConsumerAdvisory, effects: &mut Effects) {
        if !self.is_hidden() {
            effects.push(Effect::AdviseConsumer(self.id(), advisory));
        }
    }

    /// Subscribes to the subjects that the consumer's leader needs, and unsubscribes from those it no longer
    /// needs.
    fn subscribe(&mut self, cluster: &Cluster) -> Effect {
        self.resubscribe(self.consumer.subscriptions(Account::Global.name(), cluster.domain()))
    }

    fn resubscribe(&mut self, wanted: Vec<Subject>) -> Effect {
        let had = std::mem::replace(&mut self.subscribed, wanted);
        let (stream, consumer) = self.id();
        let target = Target::Consumer(stream, consumer);
        Effect::Interest(resubscribe(&had, &self.subscribed, None, &target))
    }

    fn then(&self, step: ConsumerStep) -> Effect {
        Effect::Consumer(self.id(), step)
    }

    /// Starts a new replica: alone, or as a member of its group.
    pub(crate) fn begin(&self) -> Effect {
        match &self.group {
            None => self.then(ConsumerStep::Lead),
            Some((group, _)) => Effect::Group(Arc::clone(group), GroupCall::Start),
        }
    }

    /// Adds the effects of an event in the consumer's group.
    pub(super) fn group_event(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        event: GroupEvent,
        effects: &mut Effects,
    ) {
        match event {
            GroupEvent::Elected => self.lead(cluster, effects),
            GroupEvent::Deposed => effects.push(self.unlead(cx)),
            GroupEvent::QuorumLost => {
                let replicas = cluster.all_replicas(cx.now(), self.group.as_ref());
                self.advise(ConsumerAdvisory::QuorumLost { replicas }, effects);
            }
            GroupEvent::MembersChanged => {}
            GroupEvent::Follows => self.created_for = None,
        }
    }

    /// Makes this server the leader.
    pub(super) fn lead(&mut self, cluster: &Cluster, effects: &mut Effects) {
        if self.leading {
            // It had no other replicas and has a group now.
            return effects.push(self.then(ConsumerStep::AdviseElected));
        }
        self.leading = true;
        effects.push(self.subscribe(cluster));
        effects.push(self.then(ConsumerStep::Begin));
        if self.group.is_some() {
            effects.push(self.then(ConsumerStep::AdviseElected));
        }
        effects.push(self.then(ConsumerStep::TellInterest));
        effects.push(Effect::ArmMoves);
    }

    /// Ends this server's leadership.
    pub(crate) fn unlead(&mut self, cx: &mut Context<'_>) -> Effect {
        self.leading = false;
        self.consumer.unlead();
        self.last_events = CowMap::default();
        if let Some((_, id)) = self.timer.take() {
            cx.cancel_timer(id);
        }
        self.resubscribe(Vec::new())
    }

    /// Sets the timer for the next deadline, if that is earlier than the one set.
    pub(crate) fn arm(&mut self, cx: &mut Context<'_>) {
        let Some(due) = self.consumer.next_deadline() else { return };
        let (times, consumer) = ((cx.now(), due), &self.consumer);
        arm(cx, &mut self.timer, times, || {
            Timer::Consumer(Arc::clone(consumer.stream()), Arc::clone(consumer.name()))
        });
    }

    /// Returns whether it delivers to this subject.
    pub(crate) fn delivers_to(&self, subject: &str) -> bool {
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
        let (stream, name) = self.id();
        let mut info = self.complete(now, cluster, info);
        info.cluster = info.cluster.map(without_status);
        let call = ConsumerCall::Create { name: Some(&name), filter: None };
        let endpoint = Endpoint::Consumer { stream: &stream, call };
        let headers = cluster.identity_of(&stream, &info.config);
        let answer = Answer { headers, ..answer(endpoint, ConsumerBody { info: Some(info) }) };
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
        let info = hosted.consumer.clone().info(&mut Cx {
            now,
            store: self.stream.store(),
            stream: self.stream.config(),
            // Reading needs no randomness.
            rng: &mut Rng::new(0),
            interest: &|subject| cluster.interest().has_interest(subject),
            linked: false,
            more: false,
            out: &mut Vec::new(),
        });
        Some(hosted.complete(now, cluster, info))
    }
}

/// Returns what a consumer of this stream may use. Not generic, so that there is only one copy of it.
fn surroundings<'a>(
    cx: &'a mut Context<'_>,
    stream: &'a Stream,
    interest: &'a dyn Fn(&str) -> bool,
    out: &'a mut Vec<Output>,
) -> Cx<'a> {
    Cx {
        now: cx.now(),
        more: cx.has_more_now(),
        store: stream.store(),
        stream: stream.config(),
        rng: cx.rng(),
        interest,
        linked: false,
        out,
    }
}

impl LocalConsumer<'_> {
    /// Calls the consumer. Returns the result of the call and the consumer's outputs.
    pub(crate) fn call<R>(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        act: impl FnOnce(&mut Consumer, &mut Cx<'_>) -> R,
    ) -> (R, Vec<Output>) {
        let interest = |subject: &str| cluster.interest().has_interest(subject);
        let mut out = Vec::new();
        let mut with = surroundings(cx, self.stream, &interest, &mut out);
        let result = act(&mut self.hosted.consumer, &mut with);
        (result, out)
    }

    /// Continues with a step.
    pub(crate) fn step(
        &mut self,
        step: ConsumerStep,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        effects: &mut Effects,
    ) {
        match step {
            ConsumerStep::Lead => self.hosted.lead(cluster, effects),
            ConsumerStep::Begin => self.begin(cx, cluster, effects),
            ConsumerStep::Tick => self.tick(cx, cluster, effects),
            ConsumerStep::MomentOver => self.hosted.postponed.clear(),
            ConsumerStep::Reconfigure(config, waits) => {
                self.reconfigure(cx, cluster, &config, waits.as_ref(), effects);
            }
            ConsumerStep::Adopt(config) => {
                if *self.hosted.consumer.config() != config {
                    self.reconfigure(cx, cluster, &config, None, effects);
                }
            }
            ConsumerStep::Inform(created, requester) => {
                self.inform(cx, cluster, created, requester, effects);
            }
            ConsumerStep::Unpin(group, requester) => {
                let (unpinned, out) =
                    self.call(cx, cluster, |consumer, cx| consumer.unpin(cx, &group));
                let id = self.hosted.id();
                let call = ConsumerCall::Unpin(&id.1);
                let endpoint = Endpoint::Consumer { stream: &id.0, call };
                let answer = match unpinned {
                    Ok(()) => answer(endpoint, Success::default()),
                    Err(error) => refusal(endpoint, error),
                };
                effects.push(Effect::Outputs(id, out));
                effects.push(Effect::Respond(requester, answer));
            }
            ConsumerStep::AdviseElected => {
                let leader = Arc::clone(&cluster.config.name);
                let replicas = cluster.all_replicas(cx.now(), self.hosted.group.as_ref());
                let advisory = ConsumerAdvisory::LeaderElected { leader, replicas };
                self.hosted.advise(advisory, effects);
            }
            ConsumerStep::TellInterest => {
                let config = self.hosted.consumer.config();
                if !config.is_push() {
                    return;
                }
                let active = has_subscribers(cluster, config);
                let tell = |consumer: &mut Consumer, cx: &mut Cx<'_>| {
                    consumer.interest_changed(cx, active);
                };
                let ((), out) = self.call(cx, cluster, tell);
                effects.push(Effect::Outputs(self.hosted.id(), out));
            }
        }
    }

    /// Answers a request with the consumer's state. As on the real server, this drops waiting pull requests
    /// whose reply subject has no more subscribers.
    fn inform(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        created: bool,
        requester: Requester,
        effects: &mut Effects,
    ) {
        let (info, out) = self.call(cx, cluster, |consumer, cx| consumer.info(cx));
        let (id, info) = (self.hosted.id(), self.hosted.complete(cx.now(), cluster, info));
        let call = match created {
            true => ConsumerCall::Create { name: Some(&id.1), filter: None },
            false => ConsumerCall::Info(&id.1),
        };
        let endpoint = Endpoint::Consumer { stream: &id.0, call };
        let answer = answer(endpoint, ConsumerBody { info: Some(info) });
        effects.push(Effect::Outputs(id, out));
        effects.push(Effect::Respond(requester, answer));
    }

    fn begin(&mut self, cx: &mut Context<'_>, cluster: &Cluster, effects: &mut Effects) {
        let replicated = self.hosted.group.is_some();
        let (info, out) =
            self.call(cx, cluster, |consumer, cx| consumer.lead(cx, replicated, false));
        // Nothing is delivered before the answer to the request that created the consumer.
        if let Some(requester) = self.hosted.created_for.take() {
            self.hosted.advise(ConsumerAdvisory::Created, effects);
            // The consumer becomes leader before it learns of its subscribers.
            let push_bound = has_subscribers(cluster, self.hosted.consumer.config());
            let info = ConsumerInfo { push_bound, ..info };
            effects.push(self.hosted.answer_created(cx.now(), cluster, info, &requester));
        }
        effects.push(Effect::Outputs(self.hosted.id(), out));
    }

    /// Applies a new configuration. `waits`: the request to answer, if the consumer is led here.
    fn reconfigure(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        config: &Arc<ConsumerConfig>,
        waits: Option<&Requester>,
        effects: &mut Effects,
    ) {
        let leading = self.hosted.leading;
        let before = self.hosted.consumer.config();
        let wants_others = !same_filters(before, config);
        let note = (before != config).then(|| self.hosted.note(ConsumerNote::Updated));
        let floor = self.hosted.consumer.ack_floor().sseq;
        let (info, out) =
            self.call(cx, cluster, |consumer, cx| consumer.reconfigure(cx, Arc::clone(config)));
        let id = self.hosted.id();
        let mut caused = Effects::new();
        if let Some(requester) = waits.filter(|_| leading) {
            caused.push(self.hosted.answer_created(cx.now(), cluster, info, requester));
        }
        caused.push(Effect::Outputs(id, out));
        if leading {
            caused.push(self.hosted.subscribe(cluster));
            caused.push(self.hosted.then(ConsumerStep::TellInterest));
        }
        if wants_others {
            let stream = Arc::clone(self.hosted.consumer.stream());
            caused.push(Effect::Leader(stream, LeaderStep::SweepUnwanted(floor)));
        }
        match note {
            Some(note) => effects.push(Effect::Within(note, caused)),
            None => effects.append(&mut caused),
        }
    }

    /// Handles the timer for the consumer's deadlines.
    fn tick(&mut self, cx: &mut Context<'_>, cluster: &Cluster, effects: &mut Effects) {
        self.hosted.timer = None;
        let now = cx.now();
        let due = self.hosted.consumer.next_deadline().is_some_and(|due| due <= now);
        if !due {
            self.hosted.arm(cx);
            return;
        }
        // The cause is the request for messages, not that it had to wait.
        let cause = self.hosted.postponed.last().map_or(cx.cause(), |(_, reason)| *reason);
        let ((), out) = self.call(cx, cluster, |consumer, cx| consumer.tick(cx));
        let outputs = Effect::Outputs(self.hosted.id(), out);
        effects.push(Effect::Under(cause, vec![outputs]));
        effects.push(self.hosted.then(ConsumerStep::MomentOver));
    }

    /// Handles a message for the consumer: a pull request, an acknowledgement, a response to flow control, or
    /// a request to reset it.
    pub(crate) fn message(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        message: &Message,
        effects: &mut Effects,
    ) {
        let subject = domain_free(&message.subject, cluster.domain());
        let Message { reply, headers, payload, .. } = message;
        let headers = headers.as_ref();
        let (done, out) = self.call(cx, cluster, |consumer, cx| {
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
        effects.push(Effect::Outputs(self.hosted.id(), out));
        if let (Err(error), Some(reply)) = (done, reply) {
            let answer = Response::<ConsumerReset>::error("consumer_reset", error).to_json();
            effects.push(Effect::Publish(Message::new(Arc::clone(reply), answer)));
        }
    }
}
