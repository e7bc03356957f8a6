//! The queue of waiting pull requests: which one gets the next message, and when each ends.

use std::collections::VecDeque;

use crate::kernel::{Span, Time};
use crate::nats::Subject;
use crate::nats::api::{ConsumerConfig, PriorityPolicy};

use super::command::ConsumerCommand;
use super::context::ConsumerContext;
use super::output::{Output, PullRefusal};
use super::priority_group::{Backlog, Eligibility, PriorityGroup};
use super::pull_request::PullRequest;
use super::replication::Replication;
use super::status::status;

/// The shortest time between two checks of a full queue.
const CHECK_INTERVAL: Span = Span::secs(1);
/// The number of deliveries without a receiver after which a pull request is dropped. There may seem to be
/// interest behind a leaf link that does not carry the subject: messages would be sent there again and again.
const MAX_MISSED_DELIVERIES: u32 = 100;

/// The waiting pull requests, next first.
#[derive(Debug, Clone)]
pub(super) struct WaitingPulls {
    requests: VecDeque<PullRequest>,
    max: usize,
    /// The time at which the next of them expires or needs a heartbeat.
    check_at: Option<Time>,
    /// The time at which they were last checked.
    checked_at: Option<Time>,
}

/// The receiver of a message.
#[derive(Debug, Clone)]
pub(super) struct Receiver {
    pub(super) to: Subject,
    /// Set if this message completes a request that has `max_bytes` and has bytes left.
    pub(super) completed: Option<Unused>,
}

/// What a completed pull request has not used of its limits.
#[derive(Debug, Clone, Copy)]
pub(super) struct Unused {
    pub(super) batch: i64,
    pub(super) bytes: i64,
}

impl WaitingPulls {
    pub(super) fn new(max_waiting: i64) -> Self {
        let max = usize::try_from(max_waiting).unwrap_or(0);
        Self { requests: VecDeque::new(), max, check_at: None, checked_at: None }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    pub(super) fn is_full(&self) -> bool {
        self.requests.len() >= self.max
    }

    /// Returns whether it is full, and was not checked for ended requests lately.
    pub(super) fn needs_check(&self, now: Time) -> bool {
        self.is_full() && self.checked_at.is_none_or(|at| now.since(at) > CHECK_INTERVAL)
    }

    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = &PullRequest> {
        self.requests.iter()
    }

    /// Returns the time at which the next request expires or needs a heartbeat, as of the last check.
    pub(super) fn deadline(&self) -> Option<Time> {
        self.check_at
    }

    /// Adds a request at the end; under the policy `prioritized`, at the end of those with its priority.
    /// There, requests that are not in JSON come last.
    pub(super) fn push(&mut self, request: PullRequest, policy: PriorityPolicy) {
        let priority =
            |pull: &PullRequest| pull.priority.as_ref().map_or(i64::MAX, |fields| fields.priority);
        let index = match policy {
            PriorityPolicy::Prioritized => {
                self.iter().position(|other| priority(other) > priority(&request))
            }
            _ => None,
        };
        self.requests.insert(index.unwrap_or(self.requests.len()), request);
        debug_assert!(
            self.requests.len() <= self.max,
            "at most max_waiting requests wait, which bounds what clients can make a server keep"
        );
    }

    /// Chooses a request for a message of `size` bytes, and subtracts the message from it. Ends the requests
    /// before it that have expired, are too small or have no subscriber.
    pub(super) fn choose(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        config: &ConsumerConfig,
        replication: &mut Replication,
        group: &mut PriorityGroup,
        size: i64,
        backlog: Backlog,
    ) -> Option<Receiver> {
        let mut standby_count = 0;
        loop {
            let mut request = self.requests.pop_front()?;
            if request.is_expired(cx.now) {
                time_out(cx, replication, &request, request.unserved(408, "Request Timeout"));
                propose_pull_ended(cx, replication, &request.reply);
                continue;
            }
            match group.check(cx, config, request.priority.as_mut(), backlog) {
                Eligibility::Standby => {
                    self.requests.push_back(request);
                    standby_count += 1;
                    if standby_count >= self.requests.len() {
                        return None;
                    }
                    continue;
                }
                Eligibility::WrongPin => cx.out.push(request.unserved(423, "Nats-Wrong-Pin-Id")),
                eligibility if request.bytes > 0 && size > request.bytes => {
                    let refusal = PullRefusal::MessageTooLarge {
                        size,
                        batch: request.batch,
                        room: request.bytes,
                    };
                    cx.out.push(refusal.status(&request.reply));
                    if eligibility == Eligibility::NewlyPinned {
                        group.unpin();
                    }
                }
                _ if !(cx.interest)(&request.reply) => {
                    cx.forget_pull(&request.reply);
                }
                _ => return Some(self.serve(cx, config, replication, request, size)),
            }
            propose_pull_ended(cx, replication, &request.reply);
        }
    }

    /// Subtracts a message from a request, which waits again if it wants more.
    fn serve(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        config: &ConsumerConfig,
        replication: &Replication,
        mut request: PullRequest,
        size: i64,
    ) -> Receiver {
        debug_assert!(
            !request.is_expired(cx.now),
            "an expired request gets no message, because its client has stopped waiting"
        );
        debug_assert!(
            request.bytes <= 0 || size <= request.bytes,
            "a request gets at most its max_bytes, because its client has sized a buffer by that"
        );
        if request.bytes > 0 {
            request.bytes = request.bytes.saturating_sub(size);
            if request.bytes == 0 {
                // This is its last message.
                request.batch = 1;
            }
        }
        // Wraps as in Go: a batch of `i64::MIN` becomes `i64::MAX`, so such a request gets everything.
        request.batch = request.batch.wrapping_sub(1);
        request.delivered += 1;
        let to = request.reply.clone();
        if request.batch > 0 {
            request.restart_heartbeat(cx.now);
            self.push(request, config.priority_policy);
            return Receiver { to, completed: None };
        }
        propose_pull_ended(cx, replication, &to);
        let unused = Unused { batch: request.batch, bytes: request.bytes };
        Receiver { to, completed: (request.bytes > 0).then_some(unused) }
    }

    /// Credits an undelivered message back to its pull request, or drops the request if that happened too
    /// often.
    pub(super) fn undo_delivery(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        replication: &Replication,
        to: &Subject,
    ) {
        let Some(request) = self.requests.iter_mut().find(|request| request.reply == *to) else {
            return;
        };
        request.batch = request.batch.wrapping_add(1);
        request.delivered = request.delivered.saturating_sub(1);
        request.missed += 1;
        if request.missed >= MAX_MISSED_DELIVERIES {
            self.requests.retain(|request| request.reply != *to);
            cx.forget_pull(to);
            propose_pull_ended(cx, replication, to);
        }
    }

    /// Ends the requests that expired and, at the end of the stream, those with `no_wait`; drops those
    /// without a subscriber; sends heartbeats. Returns the number of messages that the others wait for.
    pub(super) fn check(
        &mut self,
        cx: &mut ConsumerContext<'_>,
        replication: &mut Replication,
        end_of_stream: bool,
        heartbeat: impl Fn(&Subject) -> Output,
    ) -> i64 {
        if !self.is_empty() {
            self.checked_at = Some(cx.now);
        }
        let mut wanted = 0i64;
        let mut next_check = None;
        self.requests.retain_mut(|request| {
            if end_if_over(cx, replication, request, end_of_stream) {
                propose_pull_ended(cx, replication, &request.reply);
                return false;
            }
            // The sum wraps on overflow, as in nats-server's `processWaiting`.
            wanted = wanted.wrapping_add(request.batch);
            if request.heartbeat_at.is_some_and(|due| due <= cx.now) {
                cx.out.push(heartbeat(&request.reply));
                request.restart_heartbeat(cx.now);
            }
            next_check =
                [next_check, request.heartbeat_at, request.expires].into_iter().flatten().min();
            true
        });
        self.check_at = next_check;
        wanted
    }
}

/// Ends a waiting request if it is over, and returns whether it was. The request gets a status, unless it
/// ends because its reply subject has no subscriber.
fn end_if_over(
    cx: &mut ConsumerContext<'_>,
    replication: &mut Replication,
    request: &PullRequest,
    end_of_stream: bool,
) -> bool {
    let reply = &request.reply;
    if request.is_expired(cx.now) {
        time_out(cx, replication, request, request.unserved(408, "Request Timeout"));
    } else if end_of_stream
        && request.no_wait
        && (request.expires.is_none() || request.delivered > 0 || replication.holds(reply))
    {
        time_out(cx, replication, request, status(reply, 404, "No Messages"));
    } else if !(cx.interest)(reply) {
        cx.forget_pull(reply);
    } else {
        return false;
    }
    true
}

/// Answers a request that ended for lack of time or messages. If some of its messages still wait to be
/// committed, a timeout comes after them instead.
fn time_out(
    cx: &mut ConsumerContext<'_>,
    replication: &mut Replication,
    request: &PullRequest,
    status: Output,
) {
    if !replication.holds(&request.reply) {
        cx.out.push(status);
    } else if request.batch > 0 || request.bytes > 0 {
        replication.hold_last(&request.reply, request.unserved(408, "Request Timeout"));
    }
}

/// Lets the other replicas know that a request ended.
fn propose_pull_ended(cx: &mut ConsumerContext<'_>, replication: &Replication, reply: &Subject) {
    replication.propose(cx.out, || ConsumerCommand::PullEnded { reply: reply.clone() });
}

#[cfg(test)]
mod tests {
    use super::super::status::unserved;
    use super::super::tests::with_context;
    use super::*;

    fn queue(requests: &[(&str, &str)]) -> WaitingPulls {
        let mut pulls = WaitingPulls::new(2);
        for (reply, body) in requests {
            let config = ConsumerConfig::default();
            let request = PullRequest::parse(&config, &(*reply).into(), body.as_bytes(), Time(0));
            pulls.push(request.unwrap(), PriorityPolicy::None);
        }
        pulls
    }

    /// Returns the receiver of a message of 100 bytes, and the outputs.
    fn choose(pulls: &mut WaitingPulls) -> (Option<String>, Vec<Output>) {
        let config = ConsumerConfig::default();
        let backlog = Backlog { pending: 1, ack_pending: 0 };
        let replication = &mut Replication::new(false);
        let group = &mut PriorityGroup::default();
        with_context(Time(0), |cx| {
            let receiver = pulls.choose(cx, &config, replication, group, 100, backlog)?;
            Some(receiver.to.to_string())
        })
    }

    #[test]
    fn requests_take_turns_until_their_batches_are_full() {
        let mut pulls = queue(&[("a", "3"), ("b", "1")]);
        assert!(pulls.is_full());
        let receivers: Vec<String> = std::iter::from_fn(|| choose(&mut pulls).0).collect();
        assert_eq!(receivers, ["a", "b", "a", "a"]);
    }

    #[test]
    fn a_request_that_is_too_small_ends_and_the_next_one_is_served() {
        let mut pulls = queue(&[("a", r#"{"batch":2,"max_bytes":99}"#), ("b", "1")]);
        let refused =
            PullRefusal::MessageTooLarge { size: 100, batch: 2, room: 99 }.status(&"a".into());
        assert_eq!(choose(&mut pulls), (Some("b".to_owned()), vec![refused]));
    }

    #[test]
    fn a_check_ends_expired_requests_and_finds_the_next_deadline() {
        let mut pulls =
            queue(&[("a", r#"{"batch":2,"expires":5}"#), ("b", r#"{"batch":3,"expires":9}"#)]);
        let heartbeat = |to: &Subject| status(to, 100, "Idle Heartbeat");
        let replication = &mut Replication::new(true);
        let (wanted, out) =
            with_context(Time(5), |cx| pulls.check(cx, replication, true, heartbeat));
        let ended = Output::Propose(ConsumerCommand::PullEnded { reply: "a".into() });
        assert_eq!(out, [unserved(&"a".into(), 408, "Request Timeout", 2, 0), ended]);
        assert_eq!((wanted, pulls.deadline()), (3, Some(Time(9))));
    }
}
