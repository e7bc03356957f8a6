//! Notices when streams lose acknowledged messages, and names the fault. No event says so: a loss is found by
//! a search of the replicas, which is repeated after each event that can change its result.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::kernel::{EventId, ProcId, Span, Time};
use crate::nats::api::Storage;
use crate::server::Note as ServerNote;
use crate::world::{Event, EventKind, JetStreamId, Note, StreamView, World};

use super::harm_log::{Eraser, HarmCause, HarmKind, Mark};
use super::message_locations::{LostMessage, LostSearch};
use super::messages::{MessageId, Messages};
use super::placements::Placements;
use super::{Count, StreamAddress, StreamKey};

/// The most messages at risk for which a search follows each change at once.
const MAX_QUICK_SEARCH: usize = 100;
/// The time between two searches among more messages, unless a server fails or a leader changes.
const LONG_SEARCH_INTERVAL: Span = Span::secs(1);

/// The need for another search.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
enum Urgency {
    #[default]
    None,
    /// A single message has changed.
    Soon,
    /// Whole replicas may have changed.
    Now,
}

/// The state of the search for lost messages.
#[derive(Debug, Clone, Default)]
pub(super) struct Losses {
    /// The latest event of each kind of fault, in each JetStream.
    faults: BTreeMap<(JetStreamId, Eraser), EventId>,
    urgency: Urgency,
    at_risk: Arc<AtRisk>,
    searched_at: Time,
}

/// The messages that the last search has examined. Later traffic in their streams cannot change its result.
#[derive(Debug, Default)]
struct AtRisk {
    messages: BTreeSet<MessageId>,
    /// For each stream that has stored one of `messages`, the highest sequence that it has given to them.
    last_seqs: BTreeMap<StreamAddress, u64>,
}

impl AtRisk {
    fn add(&mut self, messages: &Messages, id: MessageId) {
        self.messages.insert(id);
        for placement in messages.get(id).into_iter().flat_map(|it| &it.placements) {
            self.include(&placement.stream, placement.id.seq);
        }
    }

    fn include(&mut self, stream: &StreamKey, seq: u64) {
        let last = self.last_seqs.entry(stream.address()).or_default();
        *last = seq.max(*last);
    }

    /// Returns whether a server's note can be about one of the messages, or about its sequence.
    fn is_affected_by(&self, world: &World, server: ProcId, note: &ServerNote) -> bool {
        let is_here = |address: &StreamAddress| address.jetstream == world.jetstream_of(server);
        self.last_seqs.iter().any(|(address, last)| match note {
            ServerNote::Stored { stream, seq, .. } | ServerNote::Unwanted { stream, seq, .. } => {
                seq <= last && *stream == address.name && is_here(address)
            }
            ServerNote::Removed { stream, messages, .. } => {
                *stream == address.name
                    && is_here(address)
                    && messages.iter().any(|it| it.id.seq <= *last)
            }
            ServerNote::Appended { group, .. } if is_here(address) => {
                let hosted = world.server(server).and_then(|it| it.stream(&address.name));
                hosted.is_some_and(|it| {
                    it.stream.store().last_seq() <= *last
                        && it.group.as_ref().is_some_and(|(own, _)| own == group)
                })
            }
            _ => false,
        })
    }
}

impl Losses {
    /// Reads an event that can erase messages, or show that they are gone.
    pub(super) fn read_event(&mut self, world: &World, event: &Event) {
        let is_at_server = || world.server(event.place).is_some();
        let eraser = match &event.kind {
            EventKind::Crashed { loss } if is_at_server() => Some(Eraser::from(*loss)),
            EventKind::Note(Note::Server(
                ServerNote::MessagesDropped { .. } | ServerNote::EntriesDropped { .. },
            )) => Some(Eraser::DamagedDisk),
            _ => None,
        };
        if let Some(eraser) = eraser {
            self.faults.insert((world.jetstream_of(event.place), eraser), event.id);
        }
        if self.faults.is_empty() {
            return;
        }
        let urgency = match &event.kind {
            _ if eraser.is_some() => Urgency::Now,
            EventKind::Started if is_at_server() => Urgency::Now,
            EventKind::Removed
            | EventKind::Note(Note::Server(
                ServerNote::Elected { .. }
                | ServerNote::LostLeadership { .. }
                | ServerNote::SnapshotInstalled { .. }
                | ServerNote::StreamCreated { .. }
                | ServerNote::StreamRestored { .. }
                | ServerNote::StreamUpdated { .. }
                | ServerNote::StreamDeleted { .. }
                | ServerNote::CopyRemoved { .. }
                | ServerNote::Orphaned { .. },
            )) => Urgency::Now,
            EventKind::Note(Note::Server(note))
                if self.at_risk.is_affected_by(world, event.place, note) =>
            {
                Urgency::Soon
            }
            _ => Urgency::None,
        };
        self.urgency = self.urgency.max(urgency);
    }

    /// Reads that a message has got its first ack, or a new place in a stream. Either may have been on its
    /// way during the fault.
    pub(super) fn read_progress(&mut self, message: MessageId) {
        if self.at_risk.messages.contains(&message) {
            self.urgency = self.urgency.max(Urgency::Soon);
        }
    }

    /// Brings the log of harm up to date if that is due, at the end of the step that began with `step`.
    pub(super) fn search_if_due(
        &mut self,
        world: &World,
        messages: &mut Messages,
        placements: &mut Placements,
        step: EventId,
    ) {
        let may_wait = self.at_risk.messages.len() > MAX_QUICK_SEARCH
            && world.now() < self.searched_at + LONG_SEARCH_INTERVAL;
        if self.urgency == Urgency::None || (self.urgency == Urgency::Soon && may_wait) {
            return;
        }
        self.urgency = Urgency::None;
        self.searched_at = world.now();
        let mut at_risk = AtRisk::default();
        let views: BTreeMap<_, _> =
            world.streams().into_iter().map(|it| (it.address(), it)).collect();
        let mut streams = Vec::new();
        for key in placements.streams() {
            let view = views.get(&key.address()).and_then(|it| it.clone().created_at(key.created));
            let best = view.as_ref().and_then(StreamView::best).cloned();
            let last_seq = best.as_ref().map_or(0, |it| it.stream.store().last_seq());
            for (place, id) in placements.at_risk(key, last_seq) {
                at_risk.include(key, place.seq);
                at_risk.add(messages, id);
            }
            streams.push((key.clone(), last_seq, best));
        }
        self.at_risk = Arc::new(at_risk);
        let ends = streams.iter().map(|(key, last_seq, _)| (key, *last_seq));
        let all_lost = LostSearch { world, messages, placements }.in_streams(ends);
        for ((key, last_seq, best), lost) in streams.iter().zip(all_lost) {
            let (last_seq, best) = (*last_seq, best.as_ref());
            if best.is_some_and(|it| it.is_leader) {
                let stranded = lost.iter().filter(|it| it.holder.is_some());
                placements.set_stranded(key, &stranded.map(LostMessage::place).collect());
            }
            flag_lost(messages, key, placements.at_risk(key, last_seq).map(|(_, id)| id), &lost);
            let is_in_memory = best.is_some_and(|it| it.stream.config().storage == Storage::Memory);
            record(messages, key, &lost, &self.cause(key.jetstream, is_in_memory, step));
        }
    }

    /// Returns the fault behind a loss that is found in a step. A loss can show long after its fault, and is
    /// then blamed on it only if no other kind of fault can be the cause.
    fn cause(&self, jetstream: JetStreamId, is_in_memory: bool, step: EventId) -> HarmCause {
        let faults = self.faults.iter().filter(|((at, _), _)| *at == jetstream);
        let mut faults: Vec<_> = faults.map(|((_, by), event)| (*by, *event)).collect();
        if faults.iter().any(|(_, event)| *event >= step) {
            faults.retain(|(_, event)| *event >= step);
        } else if !is_in_memory {
            faults.retain(|(by, _)| *by != Eraser::Crash);
        }
        match faults[..] {
            [(by, event)] => HarmCause::Erased { by, event },
            _ => HarmCause::Unspecified,
        }
    }
}

/// Records which of a stream's messages at risk count as lost, and so neither as missed nor as left behind.
fn flag_lost(
    messages: &mut Messages,
    stream: &StreamKey,
    at_risk: impl Iterator<Item = MessageId>,
    lost: &[LostMessage],
) {
    let nowhere: BTreeSet<MessageId> =
        lost.iter().filter(|it| it.count == Count::Lost).map(|it| it.id).collect();
    for id in at_risk {
        let Some(message) = messages.get(id) else { continue };
        let is_lost = nowhere.contains(&id);
        let first = message.originals().next().or(message.placements.first());
        if first.is_some_and(|it| it.stream == *stream)
            && (message.is_lost != is_lost || (is_lost && message.left_behind.is_some()))
        {
            messages.update(id, |message| {
                message.is_lost = is_lost;
                message.left_behind.take_if(|_| is_lost);
            });
        }
    }
}

/// Changes the log of harm so that it has these lost messages of a stream. New ones get this cause.
fn record(messages: &mut Messages, stream: &StreamKey, lost: &[LostMessage], cause: &HarmCause) {
    let mut without_copy = 0;
    for count in [Count::LostButCopied, Count::Lost] {
        let found = lost.iter().filter(|it| it.count == count);
        let now = found.clone().count() as u64;
        let before = messages.harm_log.total(count, stream);
        if now < before {
            messages.harm_log.withdraw(count, stream, before - now);
            without_copy = before - now;
            continue;
        }
        let Some(last) = found.max_by_key(|it| it.id) else { continue };
        let Some(subject) = messages.get(last.id).map(|it| Arc::clone(&it.subject)) else {
            continue;
        };
        let lost_again = without_copy.min(now - before);
        let parts = [(&HarmCause::LastCopyGone, lost_again), (cause, now - before - lost_again)];
        for (cause, number) in parts {
            if number > 0 {
                let kind = HarmKind { count, stream: stream.clone(), cause: cause.clone() };
                messages.harm_log.add(
                    &Mark { kind, cell: None, consumer: None },
                    (last.id, &subject),
                    number,
                );
            }
        }
    }
}
