//! Effects: the events that count as something that happens. Heartbeats, renewals, expiry and attempts that
//! keep failing are none, because they go on for ever.

use std::collections::BTreeMap;

use crate::client::app_config::Job;
use crate::client::{self, Behaviour, Call, CallOutcome, OpId};
use crate::kernel::ProcId;
use crate::server::{self, ConsumerNote, Removal, SourcingNote};
use crate::world::bucket::SubjectKind;
use crate::world::results::HistoryPoint;
use crate::world::{Event, EventKind, NodeTimer, Note, World};

/// The number of an event's causes that are searched for the timer from which it follows.
const MAX_CAUSES: usize = 64;
/// The beginnings of the subjects on which servers and clients talk to each other.
const PROTOCOL_PREFIXES: [&str; 3] = ["$JS.", "$SYS.", "_INBOX."];

/// Something that happens in a world.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Effect {
    /// Its kind.
    pub kind: EffectKind,
    /// The moment just after it.
    pub moment: HistoryPoint,
}

/// The kind of an effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EffectKind {
    /// The leader of a stream stores a message, or a copy of one.
    Store,
    /// A message is sent to a reader, or reaches it.
    Delivery,
    /// The leader of a stream removes a message.
    Removal,
    /// A delivery ends: it is answered, or its ack wait is over.
    DeliveryEnd,
    /// A call succeeds or fails.
    CallEnd,
    /// A group gains or loses its leader.
    Election,
    /// An app connects to a server, or a mirror or source to its origin.
    Connection,
    /// A process stops or starts.
    Restart,
    /// A stream gets other replicas, or is created, changed or deleted.
    StreamChange,
}

/// Finds the effects among the events of a world that gets no inputs.
#[derive(Debug, Clone)]
pub(super) struct EffectFinder {
    /// The keys that apps renew.
    renewed_keys: Vec<String>,
    /// For each publisher, the number of the last message that has got no ack.
    failed_messages: BTreeMap<ProcId, u64>,
}

impl EffectFinder {
    pub(super) fn new(world: &World) -> Self {
        let mut renewed_keys = Vec::new();
        for (_, _, client) in world.clients() {
            if let Some(app) = client.app()
                && let Behaviour::Kv(settings) = &**app.behaviour()
                && settings.running
                && matches!(settings.job, Job::Service | Job::Elector)
            {
                renewed_keys.push(settings.own_key(client.name()));
            }
        }
        Self { renewed_keys, failed_messages: BTreeMap::new() }
    }

    /// Reads an event of the world's last step, and returns its kind if it is an effect.
    pub(super) fn read(&mut self, world: &World, event: &Event) -> Option<EffectKind> {
        let kind = match &event.kind {
            EventKind::Started | EventKind::Crashed { .. } => EffectKind::Restart,
            EventKind::Note(Note::Server(note)) => self.server_effect(world, event.place, note)?,
            EventKind::Note(Note::Client(note)) => self.client_effect(world, event.place, note)?,
            _ => return None,
        };
        if follows_from_expiry(world, event) { None } else { Some(kind) }
    }

    fn server_effect(
        &self,
        world: &World,
        server: ProcId,
        note: &server::Note,
    ) -> Option<EffectKind> {
        use server::Note;
        let leads = |stream: &str| {
            world.server(server).and_then(|it| it.stream(stream)).is_some_and(|it| it.leading)
        };
        Some(match note {
            Note::Stored { stream, subject, .. } if leads(stream) && self.matters(subject) => {
                EffectKind::Store
            }
            // A limit or a rollup removes a message only when another one is stored, or on request.
            Note::Removed {
                stream,
                reason: Removal::Deleted | Removal::Purged | Removal::Consumed,
                ..
            } if leads(stream) => EffectKind::Removal,
            Note::Consumer { what, .. } => match what {
                ConsumerNote::Delivered(delivery) | ConsumerNote::Redelivered { delivery, .. }
                    if self.matters(&delivery.subject) =>
                {
                    EffectKind::Delivery
                }
                ConsumerNote::Acked { .. }
                | ConsumerNote::Nak { .. }
                | ConsumerNote::Terminated { .. }
                | ConsumerNote::AckWaitOver { .. }
                | ConsumerNote::GaveUp { .. } => EffectKind::DeliveryEnd,
                _ => return None,
            },
            Note::Sourcing { what: SourcingNote::Following { .. }, .. } => EffectKind::Connection,
            Note::Sourcing { what: SourcingNote::Duplicate { .. }, .. } => EffectKind::Delivery,
            Note::Elected { .. } | Note::LostLeadership { .. } => EffectKind::Election,
            Note::StreamCreated { .. }
            | Note::StreamUpdated { .. }
            | Note::StreamDeleted { .. }
            | Note::MembersChanged { .. } => EffectKind::StreamChange,
            _ => return None,
        })
    }

    fn client_effect(
        &mut self,
        world: &World,
        app: ProcId,
        note: &client::Note,
    ) -> Option<EffectKind> {
        use client::Note;
        Some(match note {
            Note::Received { subject, .. } if self.matters(subject) => EffectKind::Delivery,
            Note::WorkEnded { .. } => EffectKind::DeliveryEnd,
            Note::Connected { .. } => EffectKind::Connection,
            Note::OpEnded { op, outcome } if self.read_call_end(world, app, *op, outcome)? => {
                EffectKind::CallEnd
            }
            _ => return None,
        })
    }

    /// Returns whether the end of a call counts: that of a user, or a publish unless it fails once more.
    fn read_call_end(
        &mut self,
        world: &World,
        app: ProcId,
        op: OpId,
        outcome: &CallOutcome,
    ) -> Option<bool> {
        let client = world.client(app)?;
        let record = client.op(op)?;
        if !record.own {
            return Some(record.part_of.is_none());
        }
        if record.part_of.is_some() || !matches!(*record.call, Call::JsPublish { .. }) {
            return Some(false);
        }
        if matches!(outcome, CallOutcome::Acked { .. }) {
            return Some(true);
        }
        let message = client.app()?.counters().published;
        Some(self.failed_messages.insert(app, message) != Some(message))
    }

    /// Returns whether a message on this subject counts: it is neither a renewal nor part of the protocol.
    fn matters(&self, subject: &str) -> bool {
        match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { key, .. }) => self.renewed_keys.iter().all(|it| it != key),
            _ => !PROTOCOL_PREFIXES.iter().any(|prefix| subject.starts_with(prefix)),
        }
    }
}

/// Returns whether the latest timer among the causes of an event is the one that removes old messages.
fn follows_from_expiry(world: &World, event: &Event) -> bool {
    let mut causes = world.sim().trace().causes(event.id).take(MAX_CAUSES);
    let timer = causes.find_map(|cause| match &cause.kind {
        EventKind::Timer(timer) => Some(timer),
        _ => None,
    });
    matches!(timer, Some(NodeTimer::Server(server::Timer::Expire(_))))
}
