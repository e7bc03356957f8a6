//! Finds the stored message that an event is about, so that the stage can show the message named in the
//! caption.

use std::sync::Arc;

use windtunnel_engine::client::{self, CallOutcome, Delivery};
use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::server::{self, SourcingNote};
use windtunnel_engine::world::{Event, Note};

use crate::Entity;
use crate::names::Names;

/// The number of events before or after an event that are searched for others of the same step.
const MAX_EVENTS_IN_STEP: u64 = 6;

/// Returns the message that an event is about, in one of the streams that have it.
pub fn told_message(names: Names<'_>, event: EventId) -> Option<Entity> {
    let event = names.event(event)?;
    let cluster = names.world().cluster_of(event.place)?;
    let in_step = |other: &&Event| (other.place, other.at) == (event.place, event.at);
    let mut later = (1..=MAX_EVENTS_IN_STEP)
        .filter_map(|n| names.event(EventId(event.id.0 + n)))
        .take_while(in_step);
    let mut earlier = names
        .trace()
        .causes(event.id)
        .skip(1)
        .take(MAX_EVENTS_IN_STEP as usize)
        .take_while(in_step);
    let (stream, seq) = match &event.kind {
        // The message that is committed or accepted gets its sequence just afterwards.
        EventKind::Note(Note::Server(
            server::Note::Committed { .. }
            | server::Note::Sourcing { what: SourcingNote::Accepted { .. }, .. },
        )) => later.find_map(|it| stream_and_seq(names, it)).or_else(|| accepted(names, event)),
        EventKind::Note(Note::Client(_)) => stream_and_seq(names, event)
            .or_else(|| earlier.find_map(|it| stream_and_seq(names, it))),
        _ => stream_and_seq(names, event),
    }?;
    Some(names.with_current_cluster(&Entity::Message { cluster, stream, seq }))
}

/// Returns the stream and the sequence that an event names.
fn stream_and_seq(names: Names<'_>, event: &Event) -> Option<(Arc<str>, u64)> {
    match &event.kind {
        EventKind::Note(Note::Server(note)) => {
            let seq = match note {
                server::Note::Stored { seq, .. } | server::Note::Duplicate { seq, .. } => *seq,
                server::Note::Consumer { what, .. } => what.seq()?,
                _ => return None,
            };
            Some((Arc::clone(note.stream()?), seq))
        }
        EventKind::Note(Note::Client(note)) => match note {
            client::Note::WorkStarted { task, .. }
            | client::Note::WorkEnded { task, .. }
            | client::Note::StillWorking { task } => Some((Arc::clone(&task.stream), task.seq)),
            client::Note::WorkerCrashes { tasks } => {
                tasks.first().map(|task| (Arc::clone(&task.stream), task.seq))
            }
            client::Note::OpEnded { outcome, .. } => match &**outcome {
                CallOutcome::Acked { acks, .. } => named_by_message(acks.last()?),
                _ => None,
            },
            _ => None,
        },
        EventKind::Arrived { sent, .. } => named_by_message(names.sent(*sent)?.frame.message()?),
        _ => None,
    }
}

/// Returns the stream and sequence of a message that a mirror has accepted, but not stored yet.
fn accepted(names: Names<'_>, event: &Event) -> Option<(Arc<str>, u64)> {
    let EventKind::Note(Note::Server(server::Note::Sourcing { stream, what, .. })) = &event.kind
    else {
        return None;
    };
    let view = names.world().stream(names.world().cluster_of(event.place)?, stream)?;
    view.mirror()?;
    Some((Arc::clone(stream), what.seq()?))
}

/// Returns the message that a delivery carries, or that an ack of a stream names.
fn named_by_message(message: &Message) -> Option<(Arc<str>, u64)> {
    if let Some(delivery) = Delivery::from_message(message) {
        return Some((delivery.stream, delivery.stream_seq));
    }
    let ack = PubAck::in_answer(message).filter(|ack| ack.seq > 0)?;
    Some((ack.stream.into(), ack.seq))
}
