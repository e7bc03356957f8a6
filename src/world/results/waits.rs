//! Publishes that wait because their client has no connection. No frame shows them, but their publisher
//! feels the outage from the call on.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::client::{Call, Note, OpId};
use crate::kernel::{ProcId, Time};
use crate::world::World;

use super::Moment;
use super::outages::{Outages, Publisher};
use super::subjects::Subjects;

/// The publishes that wait for a connection.
#[derive(Debug, Clone, Default)]
pub(super) struct Waits {
    /// For each client, true if it is connected. One that has just started and still dials its first server
    /// is missing: that wait is no outage.
    is_connected: BTreeMap<ProcId, bool>,
    /// The publishes, each with the moment of its call.
    open: Arc<BTreeMap<(ProcId, OpId), (Publisher, Moment)>>,
}

impl Waits {
    /// Reads a note of a client.
    pub(super) fn read_note(
        &mut self,
        (world, subjects, outages): (&World, &Subjects, &mut Outages),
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
            }
            Note::OpStarted { op, .. } | Note::Retried { op, .. }
                if self.is_connected.get(&client) != Some(&true) =>
            {
                if let Some(publisher) = publisher(world, subjects, client, *op) {
                    let wait = (publisher, Moment::of(world));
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
    pub(super) fn client_ended(&mut self, outages: &mut Outages, client: ProcId, now: Time) {
        self.end(outages, now, |(other, _)| other == client);
        self.is_connected.remove(&client);
    }

    /// Ends all waits, so that the results include those that still last.
    pub(super) fn finish(&mut self, outages: &mut Outages, now: Time) {
        self.end(outages, now, |_| true);
    }

    /// Ends some waits. Each counts as a publish that has failed from its call until now.
    fn end(&mut self, outages: &mut Outages, now: Time, ends: impl Fn((ProcId, OpId)) -> bool) {
        Arc::make_mut(&mut self.open).retain(|key, (publisher, called)| {
            if ends(*key) && called.at < now && self.is_connected.contains_key(&key.0) {
                outages.failed(publisher.clone(), *called, now);
            }
            !ends(*key)
        });
    }
}

/// Returns the client and the stream of an operation, if it publishes to a stream that answers.
fn publisher(world: &World, subjects: &Subjects, client: ProcId, op: OpId) -> Option<Publisher> {
    let (Call::JsPublish { message, .. } | Call::JsPublishAll { message, .. }) =
        &*world.client(client)?.op(op)?.call
    else {
        return None;
    };
    let (stream, config) = subjects.stream_for(world.jetstream_of(client), &message.subject)?;
    (!config.no_ack).then(|| (world.name(client).into(), Arc::clone(stream)))
}
