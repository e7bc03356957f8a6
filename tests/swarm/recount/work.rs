//! The deliveries that clients have got from consumers, and what the clients have done with them.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::{self, Answer, Delivery};
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::{EventKind, Note, World};

use super::assets::{Assets, StreamIndex};
use super::publishes::{MessageIndex, Publishes};

/// One step in the work on a message.
#[derive(Debug, Clone)]
pub(super) struct Step {
    pub(super) event: EventId,
    pub(super) kind: StepKind,
    pub(super) message: MessageIndex,
    pub(super) stream: StreamIndex,
    /// The delivery that the step concerns.
    pub(super) delivery: Delivery,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StepKind {
    Sent,
    Received,
    /// A worker has reported the end of its work, or another client has sent an ack.
    Finished,
    /// A worker has crashed at the end of its work.
    Crashed,
    Terminated,
    AckDropped,
}

/// Returns all steps, oldest first.
pub(super) fn steps(world: &World, assets: &Assets, publishes: &Publishes) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut in_flight: BTreeMap<EventId, Step> = BTreeMap::new();
    let mut held = BTreeMap::new();
    let mut workers = BTreeSet::new();
    for event in world.sim().trace().iter() {
        let client = event.place;
        let mut add =
            |kind, step: &Step| steps.push(Step { event: event.id, kind, ..step.clone() });
        match &event.kind {
            EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. }
                if let Some(delivery) = Delivery::from_message(message) =>
            {
                let jetstream = world.jetstream_of(event.place);
                let step = Step {
                    event: event.id,
                    kind: StepKind::Sent,
                    message: publishes.identify(message),
                    stream: assets.stream_at(jetstream, &delivery.stream, event.id).unwrap(),
                    delivery,
                };
                add(StepKind::Sent, &step);
                in_flight.insert(event.id, step);
            }
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(ack)), .. }
                if !workers.contains(&client)
                    && let Some(delivery) = Delivery::parse(&ack.subject)
                    && let Some(step) = held.remove(&(client, delivery.stream_seq)) =>
            {
                match &*ack.payload {
                    b"" | b"+ACK" => add(StepKind::Finished, &step),
                    b"+TERM" => add(StepKind::Terminated, &step),
                    _ => continue,
                }
                in_flight.insert(event.id, Step { kind: StepKind::Finished, ..step });
            }
            EventKind::Arrived { sent, .. }
                if let Some(step) = in_flight.remove(sent)
                    && step.kind == StepKind::Sent =>
            {
                add(StepKind::Received, &step);
                held.insert((client, step.delivery.stream_seq), step);
            }
            EventKind::Dropped { sent, .. }
                if let Some(step) = in_flight.remove(sent)
                    && step.kind == StepKind::Finished =>
            {
                add(StepKind::AckDropped, &step);
            }
            EventKind::Note(Note::Client(note)) => match note {
                client::Note::WorkStarted { .. } => _ = workers.insert(client),
                client::Note::WorkEnded { task, answer: Answer::Ack } => {
                    add(StepKind::Finished, &held[&(client, task.seq)]);
                }
                client::Note::WorkerCrashes { tasks } => {
                    add(StepKind::Crashed, &held[&(client, tasks[0].seq)]);
                }
                _ => {}
            },
            _ => {}
        }
    }
    steps
}
