//! Changes of a stream with time: messages expire, batches are abandoned.

use std::sync::Arc;

use crate::jetstream::stream::Expired;
use crate::kernel::Time;
use crate::server::cluster::Cluster;
use crate::server::timer::{arm, disarm};
use crate::server::{Context, Removal, Timer};

use super::retention::may_be_wanted;
use super::{Effect, Effects, HostedStream, LedStream};

impl HostedStream {
    /// Returns when the next message expires or is due by a schedule. Only the leader handles schedules, and
    /// expiry if the stream has delete markers.
    fn next_due(&self) -> Option<Time> {
        if !self.leading && self.stream.has_delete_markers() {
            return None;
        }
        let schedule = if self.leading { self.stream.next_schedule() } else { None };
        self.stream.next_expiry().into_iter().chain(schedule).min()
    }

    /// Returns whether a message expires or is due by a schedule, and no timer is set for then or earlier.
    pub(super) fn needs_expiry_timer(&self) -> bool {
        if self.expiring.is_some() {
            return false;
        }
        let Some(due) = self.next_due() else { return false };
        self.expiry.is_none_or(|(set, _)| due < set)
    }

    /// Sets the timer for the next message that expires or is due by a schedule.
    pub(crate) fn arm_expiry(&mut self, cx: &mut Context<'_>, cluster: &Cluster) {
        if self.expiring.is_some() {
            return;
        }
        let Some(due) = self.next_due() else { return };
        // A timer that was set before the clock changed does not end at its deadline any more.
        if std::mem::replace(&mut self.expiry_ahead, cluster.ahead) != cluster.ahead {
            disarm(cx, &mut self.expiry);
        }
        let now = cluster.clock_time(cx.now());
        arm(cx, &mut self.expiry, now, due, || Timer::Expire(Arc::clone(&self.name)));
    }

    /// Removes expired messages, and executes the schedules that are due.
    pub(crate) fn expire(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        effects: &mut Effects,
    ) {
        self.expiry = None;
        let Self { name, stream, consumers, leading, .. } = self;
        let now = cx.now();
        let Expired { gone, commands } = stream.due(
            cluster.clock_time(now),
            *leading,
            &may_be_wanted(cluster, now, name, consumers),
        );
        if !commands.is_empty() {
            // No timer is set until these commands are applied, or they would be proposed again.
            self.expiring = self.next_index().map(|next| next + commands.len() as u64 - 1);
        }
        self.record_expired(gone, Removal::Age, effects);
        for command in commands {
            effects.push(Effect::ProposeStream(Arc::clone(&self.name), command));
        }
        effects.push(Effect::ArmExpiry(Arc::clone(&self.name)));
    }

    /// Removes the messages that have expired by now without waiting for the timer.
    pub(crate) fn expire_at_once(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        effects: &mut Effects,
    ) {
        let now = cluster.clock_time(cx.now());
        if self.expiring.is_some() || self.next_due().is_none_or(|due| due > now) {
            return self.arm_expiry(cx, cluster);
        }
        disarm(cx, &mut self.expiry);
        self.expire(cx, cluster, effects);
    }

    /// Continues after an entry was applied: it may be the last one that expiry proposed, or one that replies
    /// to an origin have waited for.
    pub(crate) fn applied(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        index: u64,
        is_copy: bool,
        effects: &mut Effects,
    ) {
        if self.expiring.is_some_and(|last| last <= index) {
            self.expiring = None;
            self.arm_expiry(cx, cluster);
        }
        self.sourcings.release_flow_replies(index, effects);
        if is_copy && self.may_offer_origin_gets() {
            effects.push(Effect::OfferDirect(Arc::clone(&self.name)));
        }
    }

    /// Abandons the batches that have waited for too long.
    pub(crate) fn abandon_batches(
        &mut self,
        cx: &mut Context<'_>,
        cluster: &Cluster,
        effects: &mut Effects,
    ) {
        self.abandoning = None;
        let Some(mut led) = self.led() else { return };
        for batch in led.leader.abandon(cluster.clock_time(cx.now())) {
            effects.push(led.abandon(batch));
        }
        led.arm_batches(cx, cluster);
    }
}

impl LedStream<'_> {
    /// Sets the timer for the next batch that is abandoned.
    pub(crate) fn arm_batches(&mut self, cx: &mut Context<'_>, cluster: &Cluster) {
        if self.abandoning.is_some() {
            return;
        }
        let Some(due) = self.leader.next_abandoned() else { return };
        let after = due.since(cluster.clock_time(cx.now()));
        let timer = Timer::Abandon(Arc::clone(&self.name));
        self.abandoning = Some(cx.set_timer(after, timer));
    }
}
