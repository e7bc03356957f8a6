//! Recounts redeliveries and repeated work from what the workers received and what they report as finished.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::{self, Answer, Delivery};
use windtunnel_engine::nats::protocol::ServerOp;
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::{EventKind, Note, World};

use super::text;

/// A consumer, and the payload of a task.
type Job = (String, String);

/// What the workers of a world did.
#[derive(Default)]
pub(super) struct Work {
    /// The payloads that a worker received as a redelivery.
    received_again: BTreeSet<String>,
    /// The payloads that a server sent as a redelivery. Not all of them arrive.
    sent_again: BTreeSet<String>,
    /// The number of times that each job was finished, whether or not its ack was sent.
    finished: BTreeMap<Job, usize>,
    /// The jobs at whose end a worker has crashed.
    crashed: BTreeSet<Job>,
}

impl Work {
    pub(super) fn new(world: &World) -> Self {
        let mut work = Self::default();
        let mut in_flight = BTreeMap::new();
        let mut held = BTreeMap::new();
        for event in world.sim().trace().iter() {
            match &event.kind {
                EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. } => {
                    let Some(delivery) = Delivery::from_message(message) else { continue };
                    let payload = text(&message.payload);
                    work.sent_again.extend((delivery.deliveries > 1).then(|| payload.clone()));
                    in_flight.insert(event.id, (delivery, payload));
                }
                EventKind::Arrived { sent, .. } => {
                    let Some((delivery, payload)) = in_flight.remove(sent) else { continue };
                    work.received_again.extend((delivery.deliveries > 1).then(|| payload.clone()));
                    held.insert((event.place, delivery.stream_seq), payload);
                }
                EventKind::Note(Note::Client(client::Note::WorkEnded {
                    task,
                    answer: Answer::Ack,
                })) => {
                    let job = (task.consumer.to_string(), held[&(event.place, task.seq)].clone());
                    *work.finished.entry(job).or_default() += 1;
                }
                EventKind::Note(Note::Client(client::Note::WorkerCrashes { tasks })) => {
                    let task = &tasks[0];
                    work.crashed.insert((
                        task.consumer.to_string(),
                        held[&(event.place, task.seq)].clone(),
                    ));
                }
                _ => {}
            }
        }
        work
    }

    /// Returns whether a message was delivered again; none if the workers cannot know.
    pub(super) fn is_delivered_again(&self, payload: &str) -> Option<bool> {
        let is_received = self.received_again.contains(payload);
        (is_received || !self.sent_again.contains(payload)).then_some(is_received)
    }

    /// Returns whether the workers of a consumer finished a message twice.
    pub(super) fn is_done_twice(&self, payload: &str) -> bool {
        let mut jobs = self.finished.iter().filter(|((_, own), _)| own == payload);
        jobs.any(|(job, times)| *times > 1 || self.crashed.contains(job))
    }
}
