//! The events that a consumer's host passes on.
//!
//! Only the leader handles them, so each method checks that this server leads, and passes the event on to the
//! [`Leader`].

use crate::kernel::Time;
use crate::nats::api::{ApiError, ConsumerAdvisory};
use crate::nats::{Headers, Subject};

use super::leader::{Leader, StoreEvent};
use super::status::status;
use super::validate::is_group_name;
use super::{Consumer, ConsumerContext};

impl Consumer {
    /// Lets the leader handle an event. Does nothing if another server leads.
    fn with_leader(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        handle: impl FnOnce(&mut Leader<'_, '_>),
    ) {
        if let Some(mut leader) = self.leader(cx) {
            handle(&mut leader);
        }
    }

    /// Handles a pull request. The host must not pass on requests without a reply subject.
    pub fn pull(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        reply: &Subject,
        headers: Option<&Headers>,
        body: &[u8],
    ) {
        self.with_leader(cx, |leader| leader.pull(reply, headers, body));
    }

    /// Handles a message on an ack subject.
    pub fn ack(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        subject: &str,
        reply: Option<&Subject>,
        body: &[u8],
    ) {
        self.with_leader(cx, |leader| leader.ack(subject, reply, body));
    }

    /// Handles a flow control response.
    pub(crate) fn flow_response(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        subject: &str,
        headers: Option<&Headers>,
    ) {
        self.with_leader(cx, |leader| leader.flow_response(subject, headers));
    }

    /// Sets whether a push consumer has a subscriber: a subscription on literally the deliver subject, in its
    /// deliver group if it has one, in no group otherwise.
    pub(crate) fn interest_changed(&mut self, cx: &mut ConsumerContext<'_>, is_bound: bool) {
        self.with_leader(cx, |leader| leader.interest_changed(is_bound));
    }

    /// Handles a delivery without a receiver: it does not count, and is repeated.
    pub(crate) fn on_delivery_failed(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        to: &Subject,
        sseq: u64,
    ) {
        self.with_leader(cx, |leader| leader.on_delivery_failed(to, sseq));
    }

    /// Handles a change of the stream, which `cx.store` shows already.
    pub(crate) fn store_changed(&mut self, cx: &mut ConsumerContext<'_>, event: &StoreEvent) {
        self.with_leader(cx, |leader| leader.store_changed(event));
    }

    /// Returns the advisory about its pause, if it is paused.
    pub(crate) fn pause_advisory(&self, now: Time) -> Option<ConsumerAdvisory> {
        self.settings.is_paused(now).then(|| self.settings.pause_advisory(now))
    }

    /// Returns the time of the next [`Consumer::tick`]. Only a leader has deadlines.
    pub(crate) fn next_deadline(&self) -> Option<Time> {
        self.lead.as_ref()?.next_deadline()
    }

    /// Does everything that is due.
    pub fn tick(&mut self, cx: &mut ConsumerContext<'_>) {
        self.with_leader(cx, |leader| leader.tick());
    }

    /// Unpins the pinned client.
    ///
    /// # Errors
    /// An invalid name, or a group that the consumer does not have.
    pub fn unpin(&mut self, cx: &mut ConsumerContext<'_>, group: &str) -> Result<(), ApiError> {
        if !is_group_name(group) {
            return Err(ApiError::INVALID_GROUP_NAME);
        }
        if !self.config().priority_groups.iter().any(|known| known == group) {
            return Err(ApiError::INVALID_PRIORITY_GROUP);
        }
        cx.advise(ConsumerAdvisory::Unpinned { group: group.into(), reason: "admin" });
        self.with_leader(cx, |leader| leader.unpin());
        Ok(())
    }

    /// Resets the consumer to a sequence, or with 0 to the first unacknowledged one. The response is sent
    /// with [`super::Output::WasReset`].
    ///
    /// # Errors
    /// The reason why the consumer may not be reset to that sequence.
    pub fn reset(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        sseq: u64,
        reply: Option<&Subject>,
    ) -> Result<(), ApiError> {
        let Some(mut leader) = self.leader(cx) else { return Ok(()) };
        leader.reset(sseq, reply)
    }

    /// Tells waiting pull requests that the leader's server shuts down. Returns whether there are any. A
    /// consumer configured with several replicas sends nothing, as in nats-server's `signalPullConsumers`:
    /// its next leader will tell them.
    pub(crate) fn shut_down(&self, cx: &mut ConsumerContext<'_>) -> bool {
        if self.config().num_replicas > 1 {
            return false;
        }
        for request in self.requests() {
            cx.out.push(request.unserved(409, "Server Shutdown"));
        }
        self.requests().next().is_some()
    }

    /// Handles its deletion: answers the waiting pull requests. Only does something on the leader.
    pub fn deleted(&mut self, cx: &mut ConsumerContext<'_>) {
        let Some(lead) = self.lead.take() else { return };
        cx.advise(ConsumerAdvisory::Deleted);
        for request in lead.pulls().iter() {
            cx.out.push(status(&request.reply, 409, "Consumer Deleted"));
        }
    }
}
