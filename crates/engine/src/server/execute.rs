//! Calls the parts of a server, and executes the effects that they return, in order.

use std::sync::Arc;

use crate::jetstream::consumer::StoreEvent;
use crate::jetstream::stream::StreamCommand;

use super::answer::ApiAnswer;
use super::cluster::Cluster;
use super::front::Front;
use super::hosted::{
    ConsumerId, Effect, Effects, LedStream, LocalConsumer, PlaceInBurst, ReplicaRemoval,
    ServerParts,
};
use super::meta::Requester;
use super::raft_member::GroupEntry;
use super::{Context, HostedStream, Note, Server};

impl Server {
    /// Calls a stream that has a replica here, and executes its effects.
    pub(super) fn with_stream(
        &mut self,
        cx: &mut Context<'_>,
        name: &str,
        call: impl FnOnce(&mut HostedStream, &mut Context<'_>, &Cluster, &mut Effects),
    ) {
        let Some(stream) = self.streams.get_mut(name) else { return };
        let mut effects = Effects::new();
        call(stream, cx, &self.cluster, &mut effects);
        self.execute(cx, effects);
    }

    /// Calls a stream that is led here, and executes its effects.
    pub(super) fn with_led_stream(
        &mut self,
        cx: &mut Context<'_>,
        name: &str,
        call: impl FnOnce(&mut LedStream<'_>, &mut Context<'_>, &Cluster, &mut Effects),
    ) {
        let Some(mut stream) = self.streams.led(name) else { return };
        let mut effects = Effects::new();
        call(&mut stream, cx, &self.cluster, &mut effects);
        self.execute(cx, effects);
    }

    /// Calls a consumer that has a replica here, and executes its effects.
    pub(super) fn with_consumer(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        call: impl FnOnce(&mut LocalConsumer<'_>, &mut Context<'_>, &Cluster, &mut Effects),
    ) {
        let Some(mut consumer) = self.streams.consumer(id) else { return };
        let mut effects = Effects::new();
        call(&mut consumer, cx, &self.cluster, &mut effects);
        self.execute(cx, effects);
    }

    /// Calls the front end of the API, and executes its effects.
    pub(super) fn with_front<R>(
        &mut self,
        cx: &mut Context<'_>,
        call: impl FnOnce(&mut Front, &mut ServerParts<'_>) -> R,
    ) -> R {
        let Self { cluster, streams, front, .. } = self;
        let mut effects = Effects::new();
        let result = call(front, &mut ServerParts { cx, cluster, streams, effects: &mut effects });
        self.execute(cx, effects);
        result
    }

    /// Answers an API request.
    pub(super) fn respond(
        &mut self,
        cx: &mut Context<'_>,
        requester: &Requester,
        answer: ApiAnswer,
    ) {
        self.with_front(cx, |front, server| front.respond(server, requester, answer));
    }

    /// Records an event in the trace, if there is one, as the cause of only what `then` does.
    pub(super) fn caused_by(
        &mut self,
        cx: &mut Context<'_>,
        note: Option<Note>,
        then: impl FnOnce(&mut Self, &mut Context<'_>),
    ) {
        let Some(note) = note else { return then(self, cx) };
        let before = cx.note_as_cause(note);
        then(self, cx);
        cx.because(before);
    }

    /// Executes effects in order. The effects of an effect come before the next one.
    pub(super) fn execute(&mut self, cx: &mut Context<'_>, mut effects: Effects) {
        // The list is used as a stack: the next effect is on top, and its own effects are pushed there.
        effects.reverse();
        while let Some(effect) = effects.pop() {
            let remaining = effects.len();
            self.execute_one(cx, effect, &mut effects);
            if let Some(added) = effects.get_mut(remaining..) {
                added.reverse();
            }
        }
    }

    /// Executes an effect, and adds its own effects to `follow_ups`.
    fn execute_one(&mut self, cx: &mut Context<'_>, effect: Effect, follow_ups: &mut Effects) {
        let cluster = &self.cluster;
        match effect {
            Effect::Note(note) => {
                cx.note_as_cause(note);
            }
            Effect::Record(note) => {
                cx.note(note);
            }
            Effect::Within(note, effects) => {
                self.caused_by(cx, Some(note), |server, cx| server.execute(cx, effects))
            }
            Effect::Under(event, effects) => {
                let before = cx.because(event);
                self.execute(cx, effects);
                cx.because(before);
            }
            Effect::Publish(message) => self.publish(cx, &message),
            Effect::AdviseStream(stream, advisory) => {
                cluster.advise_stream(cx, &stream, &advisory, follow_ups);
            }
            Effect::AdviseConsumer(consumer, advisory) => {
                cluster.advise_consumer(cx, &consumer, &advisory, follow_ups);
            }
            Effect::AdviseTransfer(stream, asker, advisory) => {
                cluster.advise_transfer(cx, &stream, asker, &advisory, follow_ups);
            }
            Effect::Audit(entry) => cluster.audit(cx, &entry, follow_ups),
            Effect::Interest(changes) => self.change_interest(cx, changes),
            Effect::Respond(requester, answer) => self.respond(cx, &requester, answer),
            Effect::ProposeMeta(command) => self.propose_meta(cx, command),
            Effect::ForwardMeta(command) => self.forward_meta(cx, command),
            Effect::Group(group, call) => self.with_group(cx, &group, call),
            Effect::ProposeStream(stream, command) => self.propose_stream(cx, &stream, command),
            Effect::NotifyConsumers(stream, event) => {
                self.with_consumers_led(cx, &stream, |consumer, cx| {
                    consumer.store_changed(cx, &event)
                });
            }
            Effect::Outputs(consumer, outputs) => {
                self.execute_consumer_outputs(cx, &consumer, outputs)
            }
            Effect::ResumeTransfer(key) => {
                self.with_front(cx, |front, server| front.transfers.resume(server, &key))
            }
            Effect::HostConsumer(hosted) => self.host_consumer(cx, *hosted),
            Effect::RemoveConsumer(id) => {
                self.remove_consumer(cx, &id, ReplicaRemoval::Deleted);
                if let Some(led) = self.streams.led(&id.stream) {
                    led.sweep_after_hidden_consumer(cx);
                }
            }
            Effect::ChangeStream(name, command, requester) => {
                if let Some(mut led) = self.streams.led(&name) {
                    follow_ups.push(led.change(command, requester));
                }
            }
            Effect::ConsumerInfo(id, requester) => {
                if let Some(mut local) = self.streams.consumer(&id) {
                    local.answer_info(cx, cluster, false, requester, follow_ups);
                }
            }
            Effect::Unpin(id, group, requester) => {
                if let Some(mut local) = self.streams.consumer(&id) {
                    local.unpin(cx, cluster, &group, requester, follow_ups);
                }
            }
            Effect::ArmExpiry(name) => self.arm_expiry(cx, &name),
            Effect::OfferDirect(name) => self.offer_direct(cx, &name),
            Effect::TickSourcing(name, id) => self.tick_sourcing(cx, &name, &id),
            Effect::ArmSourcings(name) => self.arm_sourcings(cx, &name),
        }
    }

    /// Applies a command to a stream led here, or proposes it if there are other replicas.
    pub(super) fn propose_stream(
        &mut self,
        cx: &mut Context<'_>,
        name: &Arc<str>,
        mut command: StreamCommand,
    ) {
        let Some(hosted) = self.streams.get_mut(name) else { return };
        let HostedStream { stream, group, leader, .. } = hosted;
        let Some((group, _)) = group else { return self.apply_stream(cx, name, &command, 0) };
        let group = Arc::clone(group);
        leader.assign_seqs(stream, &mut command);
        leader.proposed(stream, &command);
        let before = cx.cause();
        self.propose(cx, &group, GroupEntry::Stream(Arc::new(command)));
        cx.because(before);
    }

    /// Applies a command that a stream's group has committed, or that a stream without other replicas has
    /// accepted. `index` is that of the log entry, and 0 without a group.
    pub(super) fn apply_stream(
        &mut self,
        cx: &mut Context<'_>,
        name: &Arc<str>,
        command: &StreamCommand,
        index: u64,
    ) {
        let before = cx.cause();
        let Some(stream) = self.streams.get_mut(name) else { return };
        let mut effects = Effects::with_capacity(4);
        let later = &self.deliveries.later;
        let place = stream.place_in_burst(cx, &self.cluster.router, later, command, index);
        if place != PlaceInBurst::None {
            effects.push(Effect::NotifyConsumers(Arc::clone(name), StoreEvent::Burst));
        }
        stream.begin_write(cx, command, index);
        stream.apply(command, index, self.cluster.domain(), &mut effects);
        // An armed crash happens between storing and acknowledging. This is the place only without a group
        // (index 0); a replicated stream has appended the message when it sends it to its followers.
        let is_stored = |effect: &Effect| matches!(effect, Effect::Note(Note::Stored { .. }));
        if index == 0 && effects.iter().any(is_stored) && cx.crash_if_armed() {
            // The store has changed, so the trace also gets the notes of what the message has replaced.
            let notes = effects.into_iter().filter_map(|effect| match effect {
                Effect::Note(_) | Effect::Record(_) => Some(effect),
                Effect::Within(note, _) => Some(Effect::Record(note)),
                _ => None,
            });
            return self.execute(cx, notes.collect());
        }
        self.execute(cx, effects);
        if place == PlaceInBurst::Last {
            self.end_burst(cx, name);
        }
        let trace = self.cluster.router.traces.applied(name, index);
        if let Some(trace) = trace
            && self.streams.led(name).is_some()
        {
            self.publish_trace(cx, &trace);
        }
        let is_copy = matches!(command, StreamCommand::Copy { .. });
        self.with_stream(cx, name, |stream, cx, cluster, effects| {
            stream.applied(cx, cluster, index, is_copy, effects);
        });
        cx.because(before);
    }
}
