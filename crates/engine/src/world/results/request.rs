//! A request of an application, and the reason for what came of it.
//!
//! The reason is recorded when it arises: a server's decision comes with its answer, a lost frame when it is
//! dropped, and an outage is judged while the request is open. Nothing is worked out afterwards.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::jetstream::consumer::PullRefusal;
use crate::kernel::{DropReason, EventId, ProcId, Span, Time};
use crate::nats::api::ApiError;
use crate::nats::{Message, NO_RESPONDERS, Subject};
use crate::server::{self, ConsumerNote};
use crate::world::{Addressee, ClusterId, Event, EventKind, Note, Obstacle, StreamName, World};

use super::{CallId, HistoryPoint};

/// The number of answers to a request that are kept.
const MAX_ANSWERS: usize = 2;
/// The number of events after a request in which its end is looked for.
const MAX_FOLLOWED_EVENTS: usize = 20_000;
/// The length of a chain of causes that is followed from an event back to a request or a decision.
pub(super) const MAX_CAUSES: usize = 40;

/// A message with a reply subject, and what came of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request {
    /// The message as it was sent.
    pub message: Message,
    /// The call that it belongs to, if that is known.
    pub call: Option<CallId>,
    /// The event that sent it.
    pub event: EventId,
    /// The moment of that event.
    pub sent: HistoryPoint,
    /// The first two answers that have arrived, each with its time.
    pub answers: Vec<(Time, Message)>,
    /// For a pull request: the number of messages that its consumer has delivered since.
    pub deliveries: u64,
    /// The time at which its application timed out or failed, if there was no answer until then.
    pub given_up: Option<Time>,
    /// Why the request has failed or had an unusual effect. While it is open, the best reason so far.
    pub reason: Option<OutcomeReason>,
    /// The event that shows that reason, if there is a single one.
    pub shown_by: Option<EventId>,
    /// True once later obstacles no longer count: it has met its end, or the streams have changed since.
    pub(super) is_judged: bool,
    /// The reason why a leaf link has withheld it. That matters only if it has no other receiver.
    pub(super) denied: Option<OutcomeReason>,
}

/// The reason for the outcome of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variants explain their fields")]
pub enum OutcomeReason {
    /// The API has answered with an error.
    Refused(ApiError),
    /// A stream has rejected the message.
    Rejected { stream: StreamName, error: ApiError },
    /// A stream knows the message's ID from its message `seq`.
    Duplicate { stream: StreamName, seq: u64 },
    /// A stream with interest retention has no consumer for the message.
    Unwanted { stream: StreamName },
    /// A consumer has ended the pull request with this status.
    PullEnded { code: u16, text: Arc<str>, refusal: Option<PullRefusal> },
    /// It has not reached a receiver that answers.
    Obstacle(Obstacle),
    /// It has a receiver, but its application's `server` had not heard of that yet.
    NoInterestYet { server: ProcId },
    /// It was dropped on its way, or its answer was.
    Dropped { is_answer: bool, reason: DropReason },
    /// The leaf link between two servers denies its subject.
    Denied { pattern: Subject, from: ProcId, to: ProcId },
    /// The connection of its application has closed before an answer came.
    Disconnected,
    /// Its application has given up after `waited`. If the answer has come since, it `took` this long.
    Late { waited: Span, took: Option<Span> },
    /// Nothing was in its way, but it has made only this `progress`, at this process. It may have come to
    /// a server with a slow disk.
    Stranded { progress: RequestProgress, at: ProcId, slow_disk: Option<ProcId> },
}

/// A server's decision about a request.
pub(super) struct Decision {
    pub(super) reason: Option<OutcomeReason>,
    pub(super) shown_by: Option<EventId>,
}

/// How far a request has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestProgress {
    /// It has arrived there, and has led to nothing.
    Arrived,
    /// The leader of a Raft group has proposed it.
    Proposed,
    /// It was carried out.
    Done,
}

impl OutcomeReason {
    /// Returns how informative the reason is. Of two reasons for one request, the higher rank is kept.
    const fn rank(&self) -> u8 {
        match self {
            Self::Stranded { .. } | Self::NoInterestYet { .. } => 0,
            Self::Obstacle(Obstacle::NoStreamForSubject) => 1,
            Self::Late { .. } => 2,
            Self::Disconnected => 3,
            Self::Dropped { is_answer: false, .. } | Self::Denied { .. } => 4,
            Self::Obstacle(_) => 5,
            Self::Dropped { is_answer: true, .. } => 6,
            Self::Refused(_)
            | Self::Rejected { .. }
            | Self::Duplicate { .. }
            | Self::Unwanted { .. }
            | Self::PullEnded { .. } => 7,
        }
    }

    /// Returns the decision that a note of a server records, if that is about an answer.
    fn from_note(world: &World, server: ProcId, note: &server::Note) -> Option<Self> {
        let named = |name: &Arc<str>| {
            Some(StreamName { cluster: world.cluster_of(server)?, name: Arc::clone(name) })
        };
        Some(match note {
            server::Note::ApiHandled { error, .. } => Self::Refused(error.clone()?),
            server::Note::Rejected { stream, error } => {
                Self::Rejected { stream: named(stream)?, error: error.clone() }
            }
            server::Note::Duplicate { stream, seq } => {
                Self::Duplicate { stream: named(stream)?, seq: *seq }
            }
            server::Note::Unwanted { stream, .. } => Self::Unwanted { stream: named(stream)? },
            server::Note::Consumer {
                what: ConsumerNote::PullEnded { code, text, refusal, .. },
                ..
            } => Self::PullEnded { code: *code, text: Arc::clone(text), refusal: refusal.clone() },
            _ => return None,
        })
    }
}

/// Returns the last note of a server among the causes of an event, with the event of that note.
pub(super) fn last_note(world: &World, event: EventId) -> Option<(&Event, &server::Note)> {
    world.sim().trace().causes(event).take(MAX_CAUSES).find_map(|cause| match &cause.kind {
        EventKind::Note(Note::Server(note)) => Some((cause, note)),
        _ => None,
    })
}

/// Returns whether an error only says that JetStream, a stream or a consumer is not available.
fn is_unavailable(error: &ApiError) -> bool {
    [ApiError::CLUSTER_NOT_AVAILABLE, ApiError::STREAM_OFFLINE, ApiError::CONSUMER_OFFLINE]
        .contains(error)
}

impl Request {
    pub(super) const fn new(
        message: Message,
        call: Option<CallId>,
        event: EventId,
        sent: HistoryPoint,
    ) -> Self {
        Self {
            message,
            call,
            event,
            sent,
            answers: Vec::new(),
            deliveries: 0,
            given_up: None,
            reason: None,
            shown_by: None,
            is_judged: false,
            denied: None,
        }
    }

    /// Returns whether its application has neither got anything for it, nor given up.
    pub const fn is_open(&self) -> bool {
        self.answers.is_empty() && self.given_up.is_none() && self.deliveries == 0
    }

    /// Returns its answer, unless that only says that there are no responders, or came too late.
    pub fn answer(&self) -> Option<&Message> {
        if self.given_up.is_some() {
            return None;
        }
        let (_, answer) = self.answers.first()?;
        if answer.status().is_some_and(|(code, _)| code == NO_RESPONDERS) {
            return None;
        }
        Some(answer)
    }

    /// Records a reason, unless the request already has one of at least the same rank.
    pub(super) fn add_reason(&mut self, reason: OutcomeReason, shown_by: Option<EventId>) {
        if self.reason.as_ref().is_none_or(|known| known.rank() < reason.rank()) {
            self.reason = Some(reason);
            self.shown_by = shown_by;
        }
    }

    /// Records the obstacle that currently keeps the request from its receiver, if there is one.
    pub(super) fn judge(&mut self, world: &World, app: ProcId) {
        if !self.is_judged
            && let Some(obstacle) = world.obstacle(app, &self.message.subject)
        {
            self.add_reason(OutcomeReason::Obstacle(obstacle), None);
        }
    }

    /// Records what has kept a failed request from its receiver.
    fn judge_failure(&mut self, world: &World, app: ProcId) {
        self.judge(world, app);
        let Some(denied) = self.denied.take() else { return };
        let cluster = world.cluster_of(app).unwrap_or(ClusterId::FIRST);
        let stream = world.stream_for_subject(cluster, &self.message.subject);
        if stream.is_none_or(|it| it.jetstream != world.jetstream_of(app)) {
            self.add_reason(denied, None);
        }
    }

    /// Records why a server finds no responders for it now. The answer may take a while.
    pub(super) fn judge_no_responders(&mut self, world: &World, app: ProcId, note: &Event) {
        self.reason.take_if(|it| !matches!(it, OutcomeReason::Obstacle(Obstacle::Outage(_))));
        self.is_judged = false;
        self.judge_failure(world, app);
        self.add_reason(OutcomeReason::NoInterestYet { server: note.place }, Some(note.id));
        self.is_judged = true;
    }

    /// Returns the decision behind an answer that a server sends in the event `sent`, with the event of its
    /// note.
    pub(super) fn decision(&self, world: &World, sent: EventId, answer: &Message) -> Decision {
        let note = last_note(world, sent).filter(|(event, _)| event.id > self.event);
        if matches!(note, Some((_, server::Note::NoResponders { .. }))) {
            return Decision { reason: self.reason.clone(), shown_by: self.shown_by };
        }
        // Some errors have no note, such as that of a server which finds no meta leader.
        let is_noted = matches!(note, Some((_, server::Note::ApiHandled { .. })));
        if !is_noted && matches!(Addressee::parse(&self.message.subject), (_, Addressee::Api(_))) {
            let reason = ApiError::in_response(&answer.payload).map(OutcomeReason::Refused);
            return Decision { reason, shown_by: None };
        }
        Decision {
            reason: note
                .and_then(|(event, note)| OutcomeReason::from_note(world, event.place, note)),
            shown_by: note.map(|(event, _)| event.id),
        }
    }

    /// Records an answer, which a server has sent to its application in the event `sent`.
    pub(super) fn add_answer(
        &mut self,
        world: &World,
        app: ProcId,
        sent: EventId,
        answer: &Message,
    ) {
        if self.answers.len() == MAX_ANSWERS {
            return;
        }
        self.answers.push((world.now(), answer.clone()));
        if self.answers.len() > 1 {
            return;
        }
        if answer.status().is_some_and(|(code, _)| code == NO_RESPONDERS) {
            // The server's note was read for another request if the two share their reply subject.
            if self.reason.is_none()
                && let Some((note, _)) = last_note(world, sent)
            {
                self.judge_no_responders(world, app, note);
            }
            return;
        }
        if let Some(given_up) = self.given_up {
            if !matches!(self.reason, Some(OutcomeReason::Obstacle(Obstacle::Outage(_)))) {
                let took = Some(world.now().since(self.sent.at));
                self.reason =
                    Some(OutcomeReason::Late { waited: given_up.since(self.sent.at), took });
            }
            return;
        }
        let Decision { reason, shown_by } = self.decision(world, sent, answer);
        let earlier_reason = std::mem::replace(&mut self.reason, reason);
        self.shown_by = shown_by;
        if matches!(&self.reason, Some(OutcomeReason::Refused(error)) if is_unavailable(error)) {
            let current_obstacle =
                || world.obstacle(app, &self.message.subject).map(OutcomeReason::Obstacle);
            let outage = earlier_reason
                .filter(|it| matches!(it, OutcomeReason::Obstacle(_)))
                .or_else(current_obstacle);
            self.reason = outage.or(self.reason.take());
        }
    }

    /// Records that its application waits no longer.
    pub(super) fn give_up(&mut self, world: &World, app: ProcId) {
        self.given_up = Some(world.now());
        self.judge_failure(world, app);
        // Only a vague reason is worth improving: none, or at most that no stream has the subject.
        if self.reason.as_ref().is_some_and(|it| it.rank() > 1) {
            return;
        }
        // Follow the effects of the request once, while the trace still has them.
        let mut caused = BTreeSet::from([self.event]);
        let mut slow_disk = None;
        let mut furthest = (RequestProgress::Arrived, app);
        for event in world.sim().trace().since(self.event).take(MAX_FOLLOWED_EVENTS) {
            if event.place == app || !event.cause.is_some_and(|cause| caused.contains(&cause)) {
                continue;
            }
            caused.insert(event.id);
            if world.server(event.place).is_some_and(|it| it.disk_latency() > Span::ZERO) {
                slow_disk.get_or_insert(event.place);
            }
            let progress = match &event.kind {
                EventKind::Arrived { .. } => RequestProgress::Arrived,
                EventKind::Note(Note::Server(server::Note::Proposed { .. })) => {
                    RequestProgress::Proposed
                }
                EventKind::Note(Note::Server(
                    server::Note::Stored { .. } | server::Note::ApiHandled { .. },
                )) => RequestProgress::Done,
                _ => continue,
            };
            if progress > furthest.0 || furthest.0 == RequestProgress::Arrived {
                furthest = (progress, event.place);
            }
        }
        let reason = if world.sim().in_flight().iter().any(|(sent, _)| caused.contains(sent)) {
            OutcomeReason::Late { waited: world.now().since(self.sent.at), took: None }
        } else {
            OutcomeReason::Stranded { progress: furthest.0, at: furthest.1, slow_disk }
        };
        self.add_reason(reason, None);
    }
}
