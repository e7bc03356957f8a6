//! The leadership of a stream: its beginning, its end, and what changes with the configuration.

use std::sync::Arc;

use crate::jetstream::api::Endpoint;
use crate::jetstream::stream::Leader;
use crate::kernel::Time;
use crate::nats::Subject;
use crate::nats::api::{StreamAdvisory, StreamConfig};
use crate::server::answer::answer;
use crate::server::cluster::{Cluster, without_status};
use crate::server::meta::Requester;
use crate::server::router::{InterestChange, RouteTarget, resubscribe};
use crate::server::{Context, Note};

use super::{Effect, Effects, HostedStream, LedStream};

impl HostedStream {
    /// Makes this server the leader. Returns the subscriptions that it needs for that.
    pub(crate) fn lead(&mut self) -> Vec<InterestChange> {
        self.leading = true;
        self.is_readable = true;
        self.leader = Leader::default();
        self.subscribe()
    }

    /// Ends this server's leadership.
    pub(crate) fn stop_leading(&mut self, cx: &mut Context<'_>, effects: &mut Effects) {
        self.leading = false;
        self.leader = Leader::default();
        // No expiry timer is set while proposed removals are pending. As a follower, the replica needs that
        // timer again.
        if self.expiring.take().is_some() {
            effects.push(Effect::ArmExpiry(Arc::clone(&self.name)));
        }
        self.waiting.clear();
        let had = std::mem::take(&mut self.subscribed);
        effects.push(Effect::Interest(resubscribe(&had, &[], None, &self.target())));
        let for_good = false;
        self.sourcings.end(cx, for_good, effects);
    }

    /// Ends everything that this server does for the stream, before its replica is removed. `for_good`: no
    /// other server continues it.
    pub(crate) fn end(&mut self, cx: &mut Context<'_>, for_good: bool, effects: &mut Effects) {
        self.sourcings.end(cx, for_good, effects);
        self.stop_leading(cx, effects);
        effects.push(self.offer(Vec::new()));
        let group = self.group.as_mut().and_then(|(_, member)| member.timer.take());
        let timers = self.expiry.take().into_iter().chain(group).map(|(_, id)| id);
        let ids = timers.chain(self.abandoning.take()).chain(self.caught_up_timer.take());
        for id in ids {
            cx.cancel_timer(id);
        }
    }

    fn target(&self) -> RouteTarget {
        RouteTarget::Stream(Arc::clone(&self.name))
    }

    /// Subscribes to the subjects of the stream, and unsubscribes from those it no longer has.
    pub(crate) fn subscribe(&mut self) -> Vec<InterestChange> {
        let subjects = self.stream.config().subjects.iter();
        let wanted: Vec<Subject> = subjects.map(|subject| subject.as_str().into()).collect();
        let had = std::mem::replace(&mut self.subscribed, wanted);
        resubscribe(&had, &self.subscribed, None, &self.target())
    }

    /// Applies a new configuration to the replica.
    pub(crate) fn reconfigure(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        config: &Arc<StreamConfig>,
        effects: &mut Effects,
    ) {
        let server_time = cluster.clock_time(cx.now());
        let before = Arc::clone(self.stream.config());
        // Direct gets that are newly allowed are answered by every replica, however far behind it is.
        self.is_readable |= config.allow_direct && !before.allow_direct;
        self.stream.forget_old_ids(server_time);
        let removed = self.stream.reconfigure(Arc::clone(config));
        self.stream.forget_old_ids(server_time);
        self.leader.drop_forbidden_batches(config);
        self.previous_config = Some(before);
        cx.note(Note::StreamUpdated { stream: Arc::clone(&self.name) });
        self.record_evicted(&removed, None, effects);
    }

    /// Returns the advisory that the group has not heard from a quorum for too long.
    pub(crate) fn quorum_lost(&self, now: Time, cluster: &Cluster) -> Effect {
        let replicas = cluster.all_replicas(now, self.group.as_ref());
        Effect::AdviseStream(Arc::clone(&self.name), StreamAdvisory::QuorumLost { replicas })
    }
}

impl LedStream<'_> {
    /// Returns the advisory that this server is the new leader of a replicated stream.
    pub(crate) fn elected(&self, now: Time, cluster: &Cluster) -> Effect {
        let leader = Arc::clone(&cluster.config.name);
        let replicas = cluster.all_replicas(now, self.group.as_ref());
        Effect::AdviseStream(
            Arc::clone(&self.name),
            StreamAdvisory::LeaderElected { leader, replicas },
        )
    }

    /// Publishes that the stream was updated, and answers the request for that.
    pub(crate) fn report_update(
        &self,
        now: Time,
        cluster: &Cluster,
        requester: Option<&Requester>,
        effects: &mut Effects,
    ) {
        effects.push(Effect::AdviseStream(Arc::clone(&self.name), StreamAdvisory::Updated));
        let Some(requester) = requester else { return };
        let mut info = self.info(now, cluster);
        let clustered = cluster.config.is_clustered();
        info.cluster = if clustered { info.cluster.map(without_status) } else { None };
        let answer = answer(Endpoint::StreamUpdate(&self.name), info);
        effects.push(Effect::Respond(requester.clone(), answer));
    }
}
