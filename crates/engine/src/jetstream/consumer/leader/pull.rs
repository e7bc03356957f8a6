//! Pull requests: which are refused at once, and which wait.

use crate::jetstream::api::check_api_level;
use crate::jetstream::consumer::command::ConsumerCommand;
use crate::jetstream::consumer::flow_control::FlowControl;
use crate::jetstream::consumer::nanos::after;
use crate::jetstream::consumer::note::ConsumerNote;
use crate::jetstream::consumer::output::PullRefusal;
use crate::jetstream::consumer::priority_group::Backlog;
use crate::jetstream::consumer::pull_request::PullRequest;
use crate::jetstream::consumer::status::{idle_heartbeat, status};
use crate::jetstream::consumer::waiting_pulls::Receiver;
use crate::nats::{Headers, Subject};

use super::{Leader, LeaderState, ReadState};

impl Leader<'_, '_> {
    pub(crate) fn pull(&mut self, reply: &Subject, headers: Option<&Headers>, body: &[u8]) {
        if !self.settings.config.is_push() && check_api_level(headers).is_err() {
            self.cx.out.push(status(reply, 412, "Required Api Level"));
            return;
        }
        self.next_request(reply, body);
        self.deliver();
    }

    /// Handles the body of a pull request, also one that came with an acknowledgement.
    pub(super) fn next_request(&mut self, reply: &Subject, body: &[u8]) {
        let request = PullRequest::parse(&self.settings.config, reply, body, self.cx.now);
        if let Err(refusal) = request.and_then(|request| self.enqueue(request)) {
            self.cx.out.push(refusal.status(reply));
        }
    }

    /// Queues a pull request, or returns why the consumer's state does not allow that.
    fn enqueue(&mut self, request: PullRequest) -> Result<(), PullRefusal> {
        let now = self.cx.now;
        let config = &self.settings.config;
        if let Some(priority) = &request.priority
            && !self.state.priority.renew(&priority.id, after(now, config.priority_timeout))
        {
            return Err(PullRefusal::WrongPin);
        }
        if self.state.pulls.needs_check(now) {
            self.check_pulls(ReadState::MayHaveMore);
        }
        if request.no_wait {
            self.check_no_wait(&request).inspect_err(|_| self.state.activity.touch(now))?;
        }
        if self.state.pulls.is_full() {
            // A client that expects heartbeats notices their absence; a response would only make it ask
            // again.
            let expects_heartbeats = request.heartbeat != 0;
            return if expects_heartbeats {
                Ok(())
            } else {
                Err(PullRefusal::MaxWaiting(config.max_waiting))
            };
        }
        let reply = request.reply.clone();
        let batch = request.wanted();
        self.state.activity.touch(now);
        self.state.pulls.push(request, config.priority_policy);
        self.cx.note(ConsumerNote::PullWaits { reply: reply.clone(), batch });
        self.deliver_later(&reply);
        self.state.replication.propose(self.cx.out, || ConsumerCommand::PullWaits { reply });
        Ok(())
    }

    /// Refuses a `no_wait` request if there are no messages, or not enough.
    fn check_no_wait(&mut self, request: &PullRequest) -> Result<(), PullRefusal> {
        let queued = self.state.acks.queue().len() as u64;
        let pending = self.state.cursor.num_pending().saturating_add(queued);
        if pending == 0 && request.expires.is_none() {
            return Err(PullRefusal::NoMessages);
        }
        if pending > 0 && pending < self.check_pulls(ReadState::MayHaveMore).cast_unsigned() {
            return Err(PullRefusal::RequestsPending);
        }
        Ok(())
    }

    /// Chooses a request for a message of this size. `pending` is the number of messages never delivered,
    /// this one included.
    pub(super) fn choose_pull(&mut self, size: u64, pending: i64) -> Option<Receiver> {
        let LeaderState { pulls, replication, priority, acks, .. } = &mut *self.state;
        let size = i64::try_from(size).unwrap_or(i64::MAX);
        let ack_pending = i64::try_from(acks.pending().len()).unwrap_or(i64::MAX);
        let backlog = Backlog { pending, ack_pending };
        pulls.choose(self.cx, &self.settings.config, replication, priority, size, backlog)
    }

    /// Ends the requests that are over, and sends heartbeats to the others. Returns the number of messages
    /// that these wait for.
    pub(super) fn check_pulls(&mut self, read_state: ReadState) -> i64 {
        // The inactive threshold counts from the expiry of a request, not from the loss of its subscriber.
        let now = self.cx.now;
        if self.state.pulls.iter().any(|request| request.is_expired(now)) {
            self.state.activity.touch(now);
        }
        let end_of_stream = read_state == ReadState::EndOfStream;
        let LeaderState { pulls, replication, cursor, flow, .. } = &mut *self.state;
        let stalled = flow.as_ref().and_then(FlowControl::open_request);
        let heartbeat = |to: &Subject| idle_heartbeat(to, cursor.delivered(), stalled);
        pulls.check(self.cx, replication, end_of_stream, heartbeat)
    }

    pub(crate) fn unpin(&mut self) {
        self.state.priority.unpin();
        self.state.wakeup.signal();
        self.deliver();
    }
}
