//! Routine: the events that happen all the time while applications run and nothing goes wrong. They never
//! replace the result of the user's action in the caption.

use windtunnel_engine::client::user_program::{ProgramInput, ProgramNote};
use windtunnel_engine::client::{self, Answer, Call, KvAppEvent, OpId};
use windtunnel_engine::kernel::{EventKind, ProcId};
use windtunnel_engine::server::{self, ConsumerNote, Removal, SourcingNote};
use windtunnel_engine::world::{Event, NodeInput, Note, World};

use super::kinds::went_wrong;

/// Returns whether a publisher's call repeats the one before it, which has failed.
pub fn is_retry(world: &World, by: ProcId, op: OpId) -> bool {
    let Some(client) = world.client(by) else { return false };
    let mut publishes = client.ops().rev().skip_while(|(id, _)| *id > op).map(|(_, record)| record);
    let (Some(current), Some(previous)) = (publishes.next(), publishes.next()) else {
        return false;
    };
    current.own
        && matches!(*current.call, Call::JsPublish { .. })
        && previous.outcome.as_deref().is_some_and(went_wrong)
        && current.call == previous.call
}

/// Returns whether an event is of a kind that happens all the time.
pub fn is_routine(world: &World, event: &Event) -> bool {
    match &event.kind {
        EventKind::Sent { .. } | EventKind::Arrived { .. } | EventKind::Timer(_) => true,
        EventKind::Input(NodeInput::Program(ProgramInput::Reply(_))) => true,
        EventKind::Note(Note::Server(note)) => is_routine_server_note(note),
        EventKind::Note(Note::Client(note)) => is_routine_client_note(world, event.place, note),
        _ => false,
    }
}

const fn is_routine_server_note(note: &server::Note) -> bool {
    use server::Note;
    match note {
        Note::Proposed { .. }
        | Note::Appended { .. }
        | Note::Committed { .. }
        | Note::Stored { .. }
        | Note::ApiHandled { .. }
        | Note::Withheld { .. } => true,
        Note::Removed { reason, .. } => !matches!(reason, Removal::Age),
        Note::Sourcing { what, .. } => matches!(what, SourcingNote::Accepted { .. }),
        Note::Consumer { what, .. } => matches!(
            what,
            ConsumerNote::Delivered(_)
                | ConsumerNote::Acked { .. }
                | ConsumerNote::InProgress { .. }
                | ConsumerNote::PullWaits { .. }
                | ConsumerNote::PullEnded { .. }
                | ConsumerNote::Stalled { .. }
        ),
        _ => false,
    }
}

fn is_routine_client_note(world: &World, by: ProcId, note: &client::Note) -> bool {
    use client::Note;
    match note {
        Note::OpEnded { op, outcome } => {
            let record = world.client(by).and_then(|client| client.op(*op));
            record.is_none_or(|record| record.own) && !went_wrong(outcome)
        }
        Note::OpStarted { op, .. } => !is_retry(world, by, *op),
        Note::Received { .. } | Note::StillWorking { .. } => true,
        Note::Program(note) => !matches!(note, ProgramNote::Done { .. }),
        Note::WorkStarted { task, .. } => task.deliveries <= 1,
        Note::WorkEnded { answer, .. } => matches!(answer, Answer::Ack),
        Note::KvAppEvent(event) => {
            matches!(event, KvAppEvent::Loaded { .. } | KvAppEvent::Changed { .. })
        }
        _ => false,
    }
}
