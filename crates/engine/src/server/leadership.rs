//! Handles gaining and losing the leadership of a stream or consumer, and a leader's duties.

use std::sync::Arc;

use crate::nats::api::StreamAdvisory;
use crate::server::cluster::Asset;

use super::hosted::{ConsumerId, Effect, Effects, has_subscribers};
use super::{Context, Server};

/// An event in a Raft group that concerns what it replicates.
#[derive(Debug, Clone, Copy)]
pub(super) enum GroupEvent {
    /// This server has become the leader.
    Elected,
    /// This server is no longer the leader.
    Deposed,
    /// This server is the leader, and has not heard from a quorum for too long.
    QuorumLost,
    /// Another server is the leader.
    Follows,
    /// The group's members have changed.
    MembersChanged,
}

impl Server {
    /// Passes an event in a group to the stream or consumer that it replicates.
    pub(super) fn handle_group_event(
        &mut self,
        cx: &mut Context<'_>,
        group: &str,
        event: GroupEvent,
    ) {
        match self.streams.owner_of(group) {
            Some(Asset { stream, consumer: None }) => {
                self.handle_stream_group_event(cx, &stream, event)
            }
            Some(Asset { stream, consumer: Some(name) }) => {
                self.handle_consumer_group_event(cx, &ConsumerId { stream, name }, event)
            }
            None => {}
        }
    }

    fn handle_stream_group_event(
        &mut self,
        cx: &mut Context<'_>,
        name: &Arc<str>,
        event: GroupEvent,
    ) {
        let Some(stream) = self.streams.get_mut(name) else { return };
        let mut effects = Effects::new();
        match event {
            GroupEvent::Elected => self.lead_stream(cx, name),
            GroupEvent::Deposed => stream.stop_leading(cx, &mut effects),
            GroupEvent::QuorumLost => effects.push(stream.quorum_lost(cx.now(), &self.cluster)),
            GroupEvent::MembersChanged => self.offer_direct(cx, name),
            GroupEvent::Follows => {
                stream.created_for = None;
                stream.arm_caught_up_check(cx);
            }
        }
        self.execute(cx, effects);
    }

    fn handle_consumer_group_event(
        &mut self,
        cx: &mut Context<'_>,
        id: &ConsumerId,
        event: GroupEvent,
    ) {
        let Some(local) = self.streams.consumer(id) else { return };
        let mut effects = Effects::new();
        match event {
            GroupEvent::Elected => self.lead_consumer(cx, id),
            GroupEvent::Deposed => effects.push(Effect::Interest(local.hosted.stop_leading(cx))),
            GroupEvent::QuorumLost => {
                local.hosted.quorum_lost(cx.now(), &self.cluster, &mut effects)
            }
            GroupEvent::MembersChanged => {}
            GroupEvent::Follows => local.hosted.created_for = None,
        }
        self.execute(cx, effects);
    }

    /// Makes this server the leader of a stream.
    pub(super) fn lead_stream(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        let advise_elected = |server: &mut Self, cx: &mut Context<'_>| {
            server.with_led_stream(cx, name, |led, cx, cluster, effects| {
                effects.push(led.elected(cx.now(), cluster));
            });
        };
        let Some(stream) = self.streams.get_mut(name) else { return };
        if stream.leading {
            // This server already led the stream as its only replica, and now leads its new group.
            return advise_elected(self, cx);
        }
        let is_new = stream.created_for.is_some();
        let replicated = stream.group.is_some();
        let has_consumers = !stream.consumers.is_empty();
        let changes = stream.lead();
        self.change_interest(cx, changes);
        self.start_sourcings(cx, name);
        self.offer_direct(cx, name);
        if replicated {
            advise_elected(self, cx);
        }
        if is_new {
            self.answer_created(cx, name);
        }
        // A single server removes a message as soon as it is released, so a restart leaves nothing to catch
        // up on. A sweep would take messages that a consumer has skipped under an earlier filter (recorded as
        // `worker-widened-restart`). A backup may come from a cluster, though.
        let may_be_behind = is_new || self.cluster.config.is_clustered();
        // An unreplicated stream without consumers is not swept. Its consumers may have been in memory and
        // ended by a restart; the messages that they had not received stay.
        if replicated || (has_consumers && may_be_behind) {
            self.sweep(cx, name);
        }
        self.arm_expiry(cx, name);
        self.streams.arm_moves(cx, &self.cluster);
    }

    /// Makes this server the leader of a consumer.
    pub(super) fn lead_consumer(&mut self, cx: &mut Context<'_>, id: &ConsumerId) {
        let advise_elected = |server: &mut Self, cx: &mut Context<'_>| {
            server.with_consumer(cx, id, |local, cx, cluster, effects| {
                local.hosted.elected(cx.now(), cluster, effects);
            });
        };
        let Some(local) = self.streams.consumer(id) else { return };
        if std::mem::replace(&mut local.hosted.leading, true) {
            // This server already led the consumer as its only replica, and now leads its new group.
            return advise_elected(self, cx);
        }
        let replicated = local.hosted.group.is_some();
        let changes = local.hosted.subscribe(&self.cluster);
        self.change_interest(cx, changes);
        self.with_consumer(cx, id, |local, cx, cluster, effects| local.lead(cx, cluster, effects));
        if replicated {
            advise_elected(self, cx);
        }
        self.notify_interest(cx, id);
        self.streams.arm_moves(cx, &self.cluster);
    }

    /// Lets a push consumer know whether its deliver subject has subscribers.
    pub(super) fn notify_interest(&mut self, cx: &mut Context<'_>, id: &ConsumerId) {
        let Some(local) = self.streams.consumer(id) else { return };
        let config = local.hosted.consumer.config();
        if config.is_push() {
            let is_bound = has_subscribers(&self.cluster, config);
            self.call_consumer(cx, id, |consumer, cx| consumer.interest_changed(cx, is_bound));
        }
    }

    /// Answers the request that created a stream, if the stream is led here.
    pub(super) fn answer_created(&mut self, cx: &mut Context<'_>, name: &Arc<str>) {
        let Some(mut led) = self.streams.led(name) else { return };
        let Some(requester) = led.created_for.take() else { return };
        let info = led.created_info(cx.now(), &self.cluster);
        self.execute(cx, vec![Effect::AdviseStream(Arc::clone(name), StreamAdvisory::Created)]);
        self.with_front(cx, |front, server| front.answer_created(server, &requester, info));
    }

    /// Starts the mirror or sources that a stream led here is configured with, and ends those that it is no
    /// longer configured with.
    pub(super) fn start_sourcings(&mut self, cx: &mut Context<'_>, name: &str) {
        self.with_led_stream(cx, name, |led, _, _, effects| {
            let hosted = &mut **led;
            hosted.sourcings.end_unconfigured(&hosted.stream, effects);
        });
        let Some(mut led) = self.streams.led(name) else { return };
        let hosted = &mut *led;
        let domain = self.cluster.config.domain.as_ref();
        hosted.sourcings.start(cx, &hosted.stream, hosted.group.is_some(), domain);
    }

    /// Handles the timer for the deadlines of a stream's mirror or sources.
    pub(super) fn tick_sourcings(&mut self, cx: &mut Context<'_>, name: &str) {
        let Some(stream) = self.streams.get_mut(name) else { return };
        for id in stream.sourcings.timer_fired() {
            self.tick_sourcing(cx, name, &id);
        }
        self.arm_sourcings(cx, name);
    }

    /// Handles the deadline of a mirror or source, if it has come.
    pub(super) fn tick_sourcing(&mut self, cx: &mut Context<'_>, name: &str, id: &Arc<str>) {
        self.with_led_stream(cx, name, |led, cx, _, effects| {
            let hosted = &mut **led;
            hosted.sourcings.tick(cx, &hosted.stream, id, effects);
        });
    }

    /// Sets the timer for the next deadline of a stream's mirror or sources.
    pub(super) fn arm_sourcings(&mut self, cx: &mut Context<'_>, name: &str) {
        if let Some(mut led) = self.streams.led(name) {
            led.sourcings.arm(cx);
        }
    }

    /// Removes all messages of a stream led here that no consumer needs any more.
    pub(super) fn sweep(&mut self, cx: &mut Context<'_>, name: &str) {
        self.with_led_stream(cx, name, |led, cx, cluster, effects| led.sweep(cx, cluster, effects));
    }

    /// Subscribes to the direct gets that the replica of a stream may answer.
    pub(super) fn offer_direct(&mut self, cx: &mut Context<'_>, name: &str) {
        self.with_stream(cx, name, |stream, _, _, effects| effects.push(stream.offer_direct()));
    }

    /// Sets the timer for the next message of a stream that expires or is due by a schedule.
    pub(super) fn arm_expiry(&mut self, cx: &mut Context<'_>, name: &str) {
        if let Some(stream) = self.streams.get_mut(name) {
            stream.arm_expiry(cx, &self.cluster);
        }
    }

    /// Executes the next step of every stream and consumer that is led here and moves to other servers.
    pub(super) fn advance_moves(&mut self, cx: &mut Context<'_>) {
        for asset in self.streams.move_timer_fired(&self.cluster) {
            let mut effects = Effects::new();
            self.streams.advance_move(cx, &self.cluster, &asset, &mut effects);
            self.execute(cx, effects);
        }
        self.streams.arm_moves(cx, &self.cluster);
    }
}
