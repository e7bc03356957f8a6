//! Makes the real calls of a cell on a clone of the world, and observes what they wait for. It uses nothing
//! of the code that answers the cells, so that it can judge that code.

use std::collections::BTreeSet;

use windtunnel_engine::client::{Call, CallOutcome, Draft, OpId};
use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Span, Time};
use windtunnel_engine::nats::api::ApiError;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::{Frame, GroupRaft, LeafOp, META};
use windtunnel_engine::world::{Addressee, Event, Input, StreamView, World};
use windtunnel_lesson::status_table::{RequestKind, StatusCell};

/// The timeout of a call, which is longer than any round trip.
const TIMEOUT: Span = Span::secs(4);

/// The time between two calls of a series.
const INTERVAL: Span = Span::millis(250);

/// The length of a series, in which a leader can lose its quorum, and several elections can fail.
const SERIES: Span = Span::secs(45);

/// Returns the stream that a cell's call is for.
pub(super) fn stream_of<'a>(world: &'a World, cell: &StatusCell) -> Option<StreamView<'a>> {
    let (domain, _) = Addressee::parse(&cell.subject);
    let cluster = world.addressed_cluster(world.process(&cell.app)?, domain)?;
    match &cell.kind {
        RequestKind::Publish(subject) => world.stream_for_subject(cluster, subject),
        RequestKind::Get(stream)
        | RequestKind::DirectGet(stream)
        | RequestKind::Pull { stream, .. } => world.stream(cluster, stream),
    }
}

/// Returns the call that a cell stands for. Only a publish has the `payload`.
pub(super) fn request(cell: &StatusCell, payload: &str) -> Input {
    let text = match Addressee::parse(&cell.subject) {
        (_, Addressee::Subject(_)) => payload,
        (_, Addressee::Pull { .. }) => r#"{"batch":1,"no_wait":true}"#,
        (_, Addressee::DirectGet { subject: Some(_), .. }) => "",
        (_, Addressee::DirectGet { .. } | Addressee::Api(_)) => r#"{"seq":1}"#,
    };
    let message =
        Draft { subject: cell.subject.clone(), text: text.to_owned(), ..Draft::default() };
    let call = Call::Request { message, timeout: TIMEOUT, replies: 1 };
    Input::Call { client: cell.app.clone(), call }
}

/// A real call.
struct Attempt {
    op: OpId,
    made_at: Time,
    /// True for a pull from a consumer that has messages to deliver. Otherwise, finding none is a success.
    needs_message: bool,
    end: Option<End>,
}

#[derive(Clone, Copy)]
struct End {
    /// The time at which the outcome was seen.
    at: Time,
    is_success: bool,
}

impl Attempt {
    fn make(world: &mut World, cell: &StatusCell, payload: &str) -> Self {
        let op = world.client(world.process(&cell.app).unwrap()).unwrap().next_op();
        let needs_message = has_backlog(world, cell) == Some(true);
        let is_refused = world.try_apply_input(&request(cell, payload)).is_err();
        let end = is_refused.then_some(End { at: world.now(), is_success: false });
        Self { op, made_at: world.now(), needs_message, end }
    }

    /// Looks for the outcome, unless it is known.
    fn poll(&mut self, world: &World, cell: &StatusCell) {
        if self.end.is_some() {
            return;
        }
        let record = world.client(world.process(&cell.app).unwrap()).unwrap().op(self.op);
        let is_success = match record.and_then(|it| it.outcome.as_deref()) {
            Some(outcome @ CallOutcome::Replies(replies)) => {
                let is_empty = replies.iter().all(|it| it.payload.is_empty());
                let error = outcome.error();
                error.is_none_or(|it| it.err_code == ApiError::NO_MESSAGE_FOUND.err_code)
                    && !(self.needs_message && is_empty)
            }
            None if world.now() <= self.made_at + TIMEOUT => return,
            _ => false,
        };
        self.end = Some(End { at: world.now(), is_success });
    }

    fn has_succeeded(&self) -> bool {
        self.end.is_some_and(|it| it.is_success)
    }

    fn has_failed(&self) -> bool {
        self.end.is_some_and(|it| !it.is_success)
    }
}

/// Returns whether the consumer of a cell has messages that it has not delivered; `None` if there is none.
fn has_backlog(world: &World, cell: &StatusCell) -> Option<bool> {
    let RequestKind::Pull { stream, consumer } = &cell.kind else { return None };
    let server = world.consumer(stream_of(world, cell)?.cluster, stream, consumer)?.best()?.server;
    Some(world.server(server)?.consumer_info(world.now(), stream, consumer)?.num_pending > 0)
}

/// Makes the call of a cell on a clone, and returns whether it succeeds.
pub(super) fn succeeds(world: &World, cell: &StatusCell) -> bool {
    let mut world = world.clone();
    let mut attempt = Attempt::make(&mut world, cell, "hello");
    while attempt.end.is_none() && world.step() {
        attempt.poll(&world, cell);
    }
    attempt.has_succeeded()
}

/// The calls of a cell that its app repeats on a clone, in which no fault is repaired.
#[derive(Default)]
pub(super) struct Series {
    attempts: Vec<Attempt>,
    /// The time at which a server of the receiver first had a new leader.
    pub(super) elected_at: Option<Time>,
    /// The time at which a connection on the call's way first opened, or passed on interest in its subject.
    pub(super) connected_at: Option<Time>,
    /// The time at which a server on the way first dropped its path to a crashed one. A table shows the paths
    /// as they are, but a call can be slower than that news.
    pub(super) closed_at: Option<Time>,
    /// True if chance gave the app a new server, or the receiver a new leader, that has a broken link.
    is_unlucky: bool,
}

impl Series {
    /// Returns whether the series comes to satisfy a condition.
    pub(super) fn shows(
        world: &World,
        cell: &StatusCell,
        condition: impl Fn(&Self) -> bool,
    ) -> bool {
        let old_leaders = known_leaders(world, cell);
        let deadline = world.now() + SERIES;
        let mut world = world.clone();
        let mut series = Self::default();
        while world.now() < deadline && !condition(&series) {
            let first = EventId(world.sim().trace().len());
            // A broken path may soon be forgotten, so many calls try the paths at the start.
            let count = if series.attempts.is_empty() { 24 } else { 2 };
            // A cell names no payload. The order lets a limit refuse the second call after the first.
            for payload in ["", "hello"].into_iter().cycle().take(count) {
                series.attempts.push(Attempt::make(&mut world, cell, payload));
            }
            world.run_until(world.now() + INTERVAL);
            for attempt in &mut series.attempts {
                attempt.poll(&world, cell);
            }
            for known in known_leaders(&world, cell).difference(&old_leaders) {
                series.elected_at.get_or_insert(world.now());
                series.is_unlucky |= known.is_itself && has_broken_link(&world, known.server);
            }
            for event in world.sim().trace().since(first) {
                series.note(&world, cell, event);
            }
        }
        condition(&series)
    }

    /// Records an event if it changes the connections on the way of a cell's call.
    fn note(&mut self, world: &World, cell: &StatusCell, event: &Event) {
        let (peer, time) = match event.kind {
            EventKind::Opened { peer, .. } => (peer, &mut self.connected_at),
            EventKind::Closed { peer, .. } if world.is_down(peer) => (peer, &mut self.closed_at),
            EventKind::Arrived { sent, .. } if offers_subject(world, sent, &cell.subject) => {
                (event.place, &mut self.connected_at)
            }
            _ => return,
        };
        let app = world.process(&cell.app).unwrap();
        let Some(stream) = stream_of(world, cell) else { return };
        let route = world.route(world.cluster_of(app).unwrap(), stream.cluster).unwrap();
        let way: Vec<_> =
            route.iter().flat_map(|it| world.processes_of(*it)).chain([app]).collect();
        if way.contains(&event.place) && way.contains(&peer) {
            time.get_or_insert(world.now());
        }
        if matches!(event.kind, EventKind::Opened { .. }) && event.place == app {
            self.is_unlucky |= has_broken_link(world, peer);
        }
    }

    /// Returns whether an event came before the first call had ended.
    pub(super) fn is_overtaken(&self, event: Option<Time>) -> bool {
        event.is_some_and(|event| self.attempts[0].end.is_some_and(|end| end.at >= event))
    }

    /// Returns whether a call fails although an earlier one succeeded. A mere recovery has the other order.
    pub(super) fn fails_after_success(&self) -> bool {
        self.attempts.iter().skip_while(|it| !it.has_succeeded()).any(Attempt::has_failed)
    }

    /// Returns whether calls wait for an event: one that is made before it fails or ends only after it, and
    /// one that is made after it succeeds, unless the event has put another fault in its way.
    pub(super) fn waits_for(&self, event: Option<Time>) -> bool {
        let Some(event) = event else { return false };
        let (before, after) =
            self.attempts.split_at(self.attempts.partition_point(|it| it.made_at < event));
        let is_held_up = self.is_overtaken(Some(event)) || before.iter().any(Attempt::has_failed);
        is_held_up && (self.is_unlucky || after.iter().any(Attempt::has_succeeded))
    }
}

/// Returns whether a fault separates a server from another one that runs.
fn has_broken_link(world: &World, server: ProcId) -> bool {
    world.servers().any(|(other, _, _)| world.is_up(other) && world.is_cut_off(server, other))
}

/// Returns whether an event sends interest in a subject over a leaf link.
fn offers_subject(world: &World, sent: EventId, subject: &str) -> bool {
    let Some(EventKind::Sent { frame, .. }) = world.sim().trace().get(sent).map(|it| &it.kind)
    else {
        return false;
    };
    matches!(frame, Frame::Leaf(LeafOp::Sub { subject: interest, .. }) if matches(interest, subject))
}

/// A server's knowledge that a Raft group has a leader.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct KnownLeader {
    server: ProcId,
    group: String,
    term: u64,
    /// True if the server is that leader.
    is_itself: bool,
}

/// Returns the leaders that the servers of a cell's stream know, of the groups that its call needs.
fn known_leaders(world: &World, cell: &StatusCell) -> BTreeSet<KnownLeader> {
    let mut known = BTreeSet::new();
    let Some(stream) = stream_of(world, cell) else { return known };
    let mut add = |server, group: &str, raft: Option<&GroupRaft>| {
        let Some(raft) = raft else { return };
        if raft.leader().is_some() && (!raft.is_leader() || raft.is_established()) {
            let (term, is_itself) = (raft.term(), raft.is_leader());
            known.insert(KnownLeader { server, group: group.to_owned(), term, is_itself });
        }
    };
    for replica in &stream.replicas {
        add(replica.server, stream.name, replica.raft);
        if matches!(cell.kind, RequestKind::Get(_)) {
            add(replica.server, META, world.server(replica.server).unwrap().meta());
        }
    }
    if let RequestKind::Pull { consumer, .. } = &cell.kind
        && let Some(view) = world.consumer(stream.cluster, stream.name, consumer)
    {
        for replica in &view.replicas {
            add(replica.server, consumer, replica.raft);
        }
    }
    known
}
