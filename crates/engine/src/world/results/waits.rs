//! Publishes that wait because their client has no connection. No frame shows them, but the outage counts
//! from the call on. The calls of a user's program are not known: if it was publishing and is still running,
//! it counts as waiting from the loss of its connection.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::client::{Call, Note, OpId};
use crate::kernel::{ProcId, Time};
use crate::nats::Message;
use crate::world::World;

use super::HistoryPoint;
use super::outages::{MAX_RETRY_PAUSE, Outages, Publisher};
use super::programs::SHORTEST_TIMEOUT;
use super::subjects::Subjects;

/// The operation that stands for all calls of a program. Those of a client count from 1.
const PROGRAM_OP: OpId = OpId(0);

/// The publishes that wait for a connection.
#[derive(Debug, Clone, Default)]
pub(super) struct Waits {
    /// For each client, true if it is connected. One that has just started and still dials its first server
    /// is missing: that wait is no outage.
    is_connected: BTreeMap<ProcId, bool>,
    /// The publishes, each with the moment of its call.
    open: Arc<BTreeMap<(ProcId, OpId), (Publisher, HistoryPoint)>>,
    /// For each program, its last publish that asked for an ack, and the time of that.
    publishing: BTreeMap<ProcId, (Publisher, Time)>,
}

impl Waits {
    /// Reads a message that a program sends.
    pub(super) fn read_publish(
        &mut self,
        world: &World,
        subjects: &Subjects,
        program: ProcId,
        message: &Message,
    ) {
        let receiver = subjects.stream_for(world.jetstream_of(program), &message.subject);
        if let Some((stream, _)) =
            receiver.filter(|(_, config)| message.reply.is_some() && !config.no_ack)
        {
            let publisher =
                Publisher { client: world.name(program).into(), stream: Some(stream.clone()) };
            self.publishing.insert(program, (publisher, world.now()));
        }
    }

    /// Ends the wait of a program that is no longer at work.
    pub(super) fn on_program_idle(&mut self, outages: &mut Outages, program: ProcId, now: Time) {
        if self.publishing.remove(&program).is_some() {
            self.end(outages, now, |(other, _)| other == program);
        }
    }

    /// Reads a note of a client.
    pub(super) fn read_note(
        &mut self,
        world: &World,
        subjects: &Subjects,
        outages: &mut Outages,
        client: ProcId,
        note: &Note,
    ) {
        match note {
            Note::Connected { .. } => {
                self.end(outages, world.now(), |(other, _)| other == client);
                self.is_connected.insert(client, true);
            }
            Note::Disconnected { .. } => {
                self.is_connected.insert(client, false);
                if let Some((publisher, at)) = self.publishing.get(&client)
                    && world.now() <= *at + MAX_RETRY_PAUSE
                    && world.connected_to(client).is_none()
                {
                    let wait = (publisher.clone(), HistoryPoint::now(world));
                    Arc::make_mut(&mut self.open).entry((client, PROGRAM_OP)).or_insert(wait);
                }
            }
            Note::OpStarted { op, .. } | Note::Retried { op, .. }
                if self.is_connected.get(&client) != Some(&true) =>
            {
                if let Some(publisher) = publisher(world, subjects, client, *op) {
                    let wait = (publisher, HistoryPoint::now(world));
                    Arc::make_mut(&mut self.open).insert((client, *op), wait);
                }
            }
            Note::OpEnded { op, .. } if self.open.contains_key(&(client, *op)) => {
                self.end(outages, world.now(), |key| key == (client, *op));
            }
            _ => {}
        }
    }

    /// Ends the waits of a client that has crashed or is removed.
    pub(super) fn on_client_ended(&mut self, outages: &mut Outages, client: ProcId, now: Time) {
        self.end(outages, now, |(other, _)| other == client);
        self.is_connected.remove(&client);
        self.publishing.remove(&client);
    }

    /// Ends all waits, so that the results include those that still last.
    pub(super) fn finish(&mut self, outages: &mut Outages, now: Time) {
        self.end(outages, now, |_| true);
    }

    /// Ends the waits that `should_end` picks. Each counts as a publish that failed from its call until now.
    fn end(
        &mut self,
        outages: &mut Outages,
        now: Time,
        should_end: impl Fn((ProcId, OpId)) -> bool,
    ) {
        Arc::make_mut(&mut self.open).retain(|key, (publisher, called)| {
            // A program that is soon connected again may not have made a call meanwhile.
            let counts_as_wait = key.1 != PROGRAM_OP || called.at + SHORTEST_TIMEOUT <= now;
            if should_end(*key)
                && counts_as_wait
                && called.at < now
                && self.is_connected.contains_key(&key.0)
            {
                outages.record_failure(publisher.clone(), *called, now);
            }
            !should_end(*key)
        });
    }
}

/// Returns the client and the stream of an operation, if it is a JetStream publish that can get an answer.
fn publisher(world: &World, subjects: &Subjects, client: ProcId, op: OpId) -> Option<Publisher> {
    let Call::JsPublish { message, .. } = &*world.client(client)?.op(op)?.call else { return None };
    let jetstream = world.jetstream_of(client);
    if subjects.stream_for(jetstream, &message.subject).is_some_and(|(_, config)| config.no_ack) {
        return None;
    }
    let stream = subjects.meant_stream(jetstream, &message.subject);
    Some(Publisher { client: world.name(client).into(), stream })
}
