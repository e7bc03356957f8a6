//! Every kind of event, as the page describes it: a row with its name, its weight and its mark.
//!
//! A new event gets a row here and a sentence in `caption`. The matches have no `_` arm, so that none is
//! forgotten.

use windtunnel_engine::client::user_program::{ProgramInput, ProgramNote};
use windtunnel_engine::client::{self, Answer, CallOutcome, KvAppEvent};
use windtunnel_engine::kernel::EventKind;
use windtunnel_engine::server::{self, ConsumerNote, Removal, SourcingNote};
use windtunnel_engine::world::{Event, NodeInput, Note};
use windtunnel_model::MarkKind;
use windtunnel_model::traffic_class::is_error;

/// The description of a kind of event.
#[derive(Debug, Clone, Copy)]
pub struct KindInfo {
    /// Its name, in one to three words, for lists of events.
    pub name: &'static str,
    /// Its weight, from 0 to 100: the event with the highest weight describes the step it is in.
    pub weight: u8,
    /// Its mark in the diagram.
    pub mark: Option<EventMark>,
}

/// How the diagram marks a kind of event.
#[derive(Debug, Clone, Copy)]
pub struct EventMark {
    /// The symbol that stands for the event on its lane.
    pub kind: MarkKind,
    /// True if the event is a step of its own.
    pub(crate) is_step: bool,
}

/// Returns the mark of an event that is a step of its own.
const fn step(kind: MarkKind) -> Option<EventMark> {
    Some(EventMark { kind, is_step: true })
}

/// Returns the mark of an event that belongs to another step.
const fn part(kind: MarkKind) -> Option<EventMark> {
    Some(EventMark { kind, is_step: false })
}

/// A row of the table: name, weight, mark.
macro_rules! row {
    ($name:literal, $weight:literal, $mark:expr) => {
        const { &KindInfo { name: $name, weight: $weight, mark: $mark } }
    };
}

/// Returns the name, weight and mark of an event's kind. A sent frame has no mark, because it is drawn as an
/// arrow.
pub fn kind_info(event: &Event) -> &'static KindInfo {
    use MarkKind::{Fault, Healed, Input};
    match &event.kind {
        EventKind::Started => row!("started", 66, step(Healed)),
        EventKind::Dialled { .. } => row!("connecting", 0, None),
        EventKind::Opened { .. } => row!("opened", 0, None),
        EventKind::Closed { .. } => row!("closed", 0, None),
        EventKind::Sent { .. } => row!("sent", 0, None),
        EventKind::Arrived { .. } => row!("arrived", 35, None),
        EventKind::Dropped { .. } => row!("lost", 40, None),
        EventKind::Retransmitted { .. } => row!("sent again", 10, None),
        EventKind::Timer(_) => row!("timer", 0, None),
        EventKind::Input(NodeInput::Program(ProgramInput::Reply(_))) => row!("turn", 0, None),
        EventKind::Input(_) => row!("input", 20, step(Input)),
        EventKind::Crashed { .. } => row!("crash", 100, step(Fault)),
        EventKind::Removed => row!("removed", 100, step(Input)),
        EventKind::Paused => row!("paused", 100, step(Fault)),
        EventKind::Resumed => row!("resumed", 100, step(Healed)),
        EventKind::OneShotSet { .. } => row!("fault set", 100, step(Fault)),
        EventKind::OneShotsCleared => row!("faults cleared", 100, step(Healed)),
        EventKind::LinkCut { .. } => row!("link cut", 100, step(Fault)),
        EventKind::LinkBlocked { .. } => row!("link blocked", 100, step(Fault)),
        EventKind::LinkHealed { .. } => row!("link healed", 100, step(Healed)),
        EventKind::LinkChanged { .. } => row!("link changed", 100, step(Healed)),
        EventKind::Endless => row!("endless loop", 100, step(Fault)),
        EventKind::Note(Note::Server(note)) => server_kind_info(note),
        EventKind::Note(Note::Client(note)) => client_kind_info(note),
    }
}

fn server_kind_info(note: &server::Note) -> &'static KindInfo {
    use MarkKind::{Committed, Elected, Election, Fault, Refused, Stored, Stream};
    use server::Note;
    match note {
        Note::Proposed { .. } => row!("proposed", 76, None),
        Note::Appended { .. } => row!("appended", 70, None),
        Note::Committed { .. } => row!("committed", 74, part(Committed)),
        Note::Campaigned { .. } => row!("campaign", 90, step(Election)),
        Note::Voted { .. } => row!("vote", 73, part(Election)),
        Note::Elected { .. } => row!("elected", 95, step(Elected)),
        Note::LostLeadership { .. } => row!("leadership lost", 92, step(Election)),
        Note::QuorumLost { .. } => row!("quorum lost", 92, step(Election)),
        Note::SnapshotInstalled { .. } => row!("snapshot installed", 80, part(Stream)),
        Note::StreamCreated { .. } => row!("stream created", 78, part(Stream)),
        Note::StreamRestored { .. } => row!("stream restored", 78, part(Stream)),
        Note::StreamUpdated { .. } => row!("stream updated", 86, part(Stream)),
        Note::StreamDeleted { .. } => row!("stream deleted", 86, part(Stream)),
        Note::CopyRemoved { .. } => row!("replica removed", 86, part(Stream)),
        Note::MembersChanged { .. } => row!("members changed", 88, part(Stream)),
        Note::Stored { .. } => row!("stored", 72, part(Stored)),
        Note::Unwanted { .. } => row!("not stored", 84, part(Refused)),
        Note::Staged { .. } => row!("held in batch", 71, None),
        Note::BatchAbandoned { .. } => row!("batch abandoned", 84, part(Refused)),
        Note::Duplicate { .. } => row!("duplicate", 84, part(Refused)),
        Note::Rejected { .. } => row!("rejected", 84, part(Refused)),
        // A removal by a limit belongs to the message that was stored; one by age is a step of its own.
        Note::Removed { reason: Removal::Age, .. } => row!("removed", 60, step(Stream)),
        Note::Removed { .. } => row!("removed", 60, part(Stream)),
        Note::NoResponders { .. } => row!("no responders", 84, part(Refused)),
        Note::Traced { .. } => row!("traced", 83, None),
        Note::Withheld { .. } => row!("not forwarded", 36, part(Refused)),
        Note::Gateway { is_up: true, .. } => row!("gateway up", 36, None),
        Note::Gateway { is_up: false, .. } => row!("gateway lost", 36, None),
        Note::LoopFound { .. } => row!("loop found", 84, step(Refused)),
        Note::ApiHandled { .. } => row!("API request", 30, None),
        Note::Consumer { what, .. } => consumer_kind_info(what),
        Note::Sourcing { what, .. } => sourcing_kind_info(what),
        Note::MessagesDropped { .. } => row!("messages dropped", 96, step(Fault)),
        Note::JetStreamStopped { .. } => row!("JetStream stopped", 90, step(Fault)),
        Note::Orphaned { .. } => row!("stream orphaned", 96, step(Fault)),
        Note::EntriesDropped { .. } => row!("log truncated", 96, step(Fault)),
    }
}

const fn consumer_kind_info(what: &ConsumerNote) -> &'static KindInfo {
    use MarkKind::{Refused, Stream};
    match what {
        ConsumerNote::Created => row!("consumer created", 79, part(Stream)),
        ConsumerNote::Updated => row!("consumer updated", 83, part(Stream)),
        ConsumerNote::Inactive { .. } => row!("consumer inactive", 84, part(Stream)),
        ConsumerNote::Deleted => row!("consumer deleted", 83, part(Stream)),
        ConsumerNote::CopyRemoved => row!("replica removed", 83, part(Stream)),
        ConsumerNote::Delivered(_) => row!("delivered", 77, None),
        ConsumerNote::Redelivered { .. } => row!("redelivered", 82, None),
        ConsumerNote::Acked { .. } => row!("acknowledged", 75, None),
        ConsumerNote::Nak { .. } => row!("nak", 81, None),
        ConsumerNote::InProgress { .. } => row!("in progress", 75, None),
        ConsumerNote::Terminated { .. } => row!("terminated", 81, None),
        ConsumerNote::AckWaitOver { .. } => row!("ack wait expired", 85, step(Refused)),
        ConsumerNote::GaveUp { .. } => row!("max deliver", 85, step(Refused)),
        ConsumerNote::PullWaits { .. } => row!("pull waits", 69, None),
        ConsumerNote::PullEnded { .. } => row!("pull ended", 71, None),
        ConsumerNote::PullForgotten { .. } => row!("pull forgotten", 71, None),
        ConsumerNote::Stalled { .. } => row!("consumer waits", 69, None),
    }
}

const fn sourcing_kind_info(what: &SourcingNote) -> &'static KindInfo {
    use MarkKind::{Refused, Stream};
    match what {
        SourcingNote::Asked => row!("asks its origin", 77, None),
        SourcingNote::Following { .. } => row!("follows its origin", 77, step(Stream)),
        SourcingNote::Refused { .. } => row!("origin rejects", 84, step(Refused)),
        SourcingNote::NoAnswer | SourcingNote::Stalled => row!("no contact", 84, step(Refused)),
        SourcingNote::Lost => row!("messages lost", 84, step(Refused)),
        SourcingNote::Accepted { .. } => row!("copied", 71, None),
        SourcingNote::Duplicate { .. } => row!("duplicate", 84, None),
        SourcingNote::NotAccepted { .. } => row!("not copied", 84, step(Refused)),
        SourcingNote::Ended => row!("not followed", 77, step(Stream)),
    }
}

fn client_kind_info(note: &client::Note) -> &'static KindInfo {
    use MarkKind::{Done, Fault, Healed, Refused};
    use client::Note;
    match note {
        Note::Connected { .. } => row!("connected", 64, step(Healed)),
        Note::Disconnected { .. } => row!("disconnected", 87, step(Fault)),
        // The steps of a composite call matter less than the call itself.
        Note::OpStarted { call, .. } if call.is_composite() => row!("started", 69, None),
        Note::OpStarted { .. } => row!("started", 68, None),
        Note::Received { .. } => row!("received", 62, None),
        Note::Retried { .. } => row!("retried", 85, step(Refused)),
        Note::OpEnded { outcome, .. } => match &**outcome {
            // The call's caption has already said what was sent.
            CallOutcome::Sent { .. } => row!("ended", 0, part(Done)),
            // The result of a whole operation says more than its last step.
            CallOutcome::Kv(Ok(_)) | CallOutcome::Object(Ok(_)) => row!("ended", 90, part(Done)),
            CallOutcome::Kv(Err(_)) | CallOutcome::Object(Err(_)) => {
                row!("ended", 90, step(Refused))
            }
            outcome if failed(outcome) => row!("ended", 88, step(Refused)),
            outcome if is_answered_by_error(outcome) => row!("ended", 88, part(Refused)),
            _ => row!("ended", 88, part(Done)),
        },
        Note::OrderLost { .. } => row!("out of order", 91, step(Refused)),
        Note::CaughtUp { .. } => row!("caught up", 67, None),
        Note::KvAppEvent(event) => match event {
            KvAppEvent::Leads { .. } => row!("leader", 93, step(Done)),
            KvAppEvent::StepsDown(_) => row!("steps down", 93, step(Refused)),
            KvAppEvent::Loaded { .. } | KvAppEvent::Changed { .. } => {
                row!("reloads", 93, step(Done))
            }
            KvAppEvent::Loses(_) => row!("rejected", 93, step(Refused)),
        },
        Note::BehaviourChanged { .. } => row!("acts", 70, None),
        Note::WorkStarted { .. } => row!("working", 89, part(Done)),
        // The end of the work weighs more than the end of the fetch that brought the message.
        Note::WorkEnded { answer: Answer::Ack | Answer::InProgress, .. } => {
            row!("finished", 91, step(Done))
        }
        Note::WorkEnded { .. } => row!("finished", 91, step(Refused)),
        Note::StillWorking { .. } => row!("in progress", 89, step(Done)),
        Note::WorkerCrashes { .. } => row!("crashed", 92, step(Fault)),
        Note::Program(ProgramNote::Sends { .. }) => row!("line of code", 0, None),
        Note::Program(ProgramNote::Prints(_)) => row!("printed", 30, None),
        Note::Program(ProgramNote::Done { failed: false, .. }) => {
            row!("code ended", 88, step(Done))
        }
        Note::Program(ProgramNote::Done { failed: true, .. }) => {
            row!("code failed", 88, step(Refused))
        }
    }
}

/// Returns whether an operation failed, or got an error for an answer.
pub fn went_wrong(outcome: &CallOutcome) -> bool {
    failed(outcome) || is_answered_by_error(outcome)
}

fn is_answered_by_error(outcome: &CallOutcome) -> bool {
    match outcome {
        CallOutcome::Acked { acks: answers, .. } | CallOutcome::Replies(answers) => {
            answers.iter().any(is_error)
        }
        _ => false,
    }
}

fn failed(outcome: &CallOutcome) -> bool {
    matches!(
        outcome,
        CallOutcome::NoResponders
            | CallOutcome::TimedOut { .. }
            | CallOutcome::Invalid(_)
            | CallOutcome::ConnectionLost
            | CallOutcome::Refused(_)
            | CallOutcome::Kv(Err(_))
            | CallOutcome::Object(Err(_))
    )
}
