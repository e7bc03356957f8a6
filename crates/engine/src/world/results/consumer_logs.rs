//! What each consumer has done with its latest messages: how often it delivered them and why, and who
//! acknowledged them. The state of a consumer says only what is still open.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::consumer::{Consumer, PullRefusal};
use crate::jetstream::cow::CowMap;
use crate::jetstream::store::StoredId;
use crate::kernel::{EventId, ProcId, Span, Time};
use crate::nats::api::ConsumerConfig;
use crate::nats::protocol::ClientOp;
use crate::server::{self, ConsumerNote, Frame, Redelivery};
use crate::world::{Event, EventKind, World};

use super::deliveries::{Acknowledgement, Deliveries, RedeliveryReason};
use super::messages::{HistoryPoint, Removed};
use super::request::{MAX_CAUSES, last_note};
use super::{ConsumerKey, StreamKey};

/// The minimum number of a consumer's latest deliveries whose details are kept.
pub const DETAILED_MESSAGES: usize = 1_000;
/// The number of deleted consumers whose logs are kept.
const MAX_DELETED_LOGS: usize = 32;
/// The number of a consumer's earlier filters that are kept.
const MAX_EARLIER_FILTERS: usize = 32;
/// The number of the latest deliveries among which an application is looked for.
const MAX_SEARCHED_DELIVERIES: usize = 100;

/// The history of a consumer, which outlives it for a while.
#[derive(Debug, Clone)]
pub struct ConsumerLog {
    /// The consumer.
    pub key: ConsumerKey,
    /// The time since which it has had its configuration.
    pub configured: Time,
    /// Its latest configuration.
    pub config: Arc<ConsumerConfig>,
    /// Its configurations before the latest changes of its filters, oldest first.
    earlier_filters: Vec<EarlierFilters>,
    /// Its `inactive_threshold`, if that has passed.
    pub expired_after: Option<Span>,
    /// The event that has deleted it.
    pub deletion: Option<EventId>,
    /// True if the deletion of its stream has deleted it.
    pub is_deleted_with_stream: bool,
    /// The sequence from which on it has the details of every delivery.
    pub detailed_from: u64,
    /// The reason why it has refused its latest pull request, if it has.
    pub refused_pull: Option<PullRefusal>,
    /// The log of the consumer that had its name before.
    pub predecessor: Option<Arc<Self>>,
    /// The log of the last consumer of its name that a request has deleted. Others may have expired since.
    last_deleted: Option<Arc<Self>>,
    deliveries: CowMap<u64, Deliveries>,
}

/// A configuration whose filters an update has replaced.
#[derive(Debug, Clone)]
struct EarlierFilters {
    config: Arc<ConsumerConfig>,
    /// The moment of that update.
    until: HistoryPoint,
    /// The first sequence that the consumer had not passed then.
    next_seq: u64,
}

/// The logs of all consumers, except those of mirrors and sources. A consumer that was replaced is the
/// `predecessor` of its successor.
#[derive(Debug, Clone, Default)]
pub(super) struct ConsumerLogs(Arc<BTreeMap<ConsumerKey, Arc<ConsumerLog>>>);

impl ConsumerLog {
    /// Returns whether an application has got one of its latest deliveries.
    pub fn has_delivered_to(&self, app: ProcId) -> bool {
        let mut latest = self.deliveries.iter_back_from(&u64::MAX).take(MAX_SEARCHED_DELIVERIES);
        latest.any(|(_, it)| it.receiver == Some(app))
    }

    /// Returns its deliveries of a message, if there were any and their details are kept.
    pub fn deliveries(&self, id: StoredId) -> Option<&Deliveries> {
        self.deliveries.get(&id.seq).filter(|it| it.stored == id.at)
    }

    /// Returns the deliveries whose details are kept, from a sequence on.
    pub fn deliveries_from(&self, seq: u64) -> impl Iterator<Item = (StoredId, &Deliveries)> {
        self.deliveries.iter_from(&seq).map(|(seq, it)| (StoredId { seq: *seq, at: it.stored }, it))
    }

    /// Returns the last consumer of its name that was deleted on request, unless that one still waited for an
    /// ack of the message. To deliver again what that consumer or an earlier one has done is a replay on
    /// purpose.
    pub(super) fn replayed_consumer(&self, id: StoredId) -> Option<&ConsumerKey> {
        let deleted = self.last_deleted.as_ref()?;
        if deleted.deliveries(id).is_some_and(|it| it.end.is_none()) {
            return None;
        }
        Some(&deleted.key)
    }

    /// Returns whether it has delivered an earlier message that had the same sequence.
    pub fn has_delivered_earlier(&self, id: StoredId) -> bool {
        self.deliveries.get(&id.seq).is_some_and(|it| it.stored < id.at)
    }

    /// Returns whether the deliveries of a message may be forgotten, for their age or because a later message
    /// with the same sequence has taken their place.
    pub fn may_have_forgotten(&self, id: StoredId) -> bool {
        id.seq < self.detailed_from
            || self.deliveries.get(&id.seq).is_some_and(|it| it.stored > id.at)
    }

    /// Returns the delay of the NAK that has answered the last delivery of a sequence, if one has.
    pub fn nak_delay(&self, seq: u64) -> Option<Span> {
        self.deliveries.get(&seq)?.nak()
    }

    /// Returns the configuration under which it passed a message, or the stream removed that, whichever came
    /// first. Returns `None` if that is forgotten.
    pub fn config_for(
        &self,
        id: StoredId,
        removal: Option<&Removed>,
    ) -> Option<&Arc<ConsumerConfig>> {
        let was_decided = |it: &EarlierFilters| {
            (id.seq < it.next_seq && id.at <= it.until.at)
                || removal.is_some_and(|gone| gone.moment < it.until)
        };
        match self.earlier_filters.iter().position(was_decided) {
            // The oldest entry of a full list stands for all that were dropped.
            Some(0) if self.earlier_filters.len() == MAX_EARLIER_FILTERS => None,
            Some(index) => Some(&self.earlier_filters[index].config),
            None => Some(&self.config),
        }
    }

    /// Records the configuration of the replica that decides.
    fn update(&mut self, consumer: &Consumer, now: HistoryPoint) {
        let config = std::mem::replace(&mut self.config, Arc::clone(consumer.config()));
        if config.filters().eq(self.config.filters()) {
            return;
        }
        if self.earlier_filters.len() == MAX_EARLIER_FILTERS {
            self.earlier_filters.remove(0);
        }
        self.earlier_filters.push(EarlierFilters {
            config,
            until: now,
            next_seq: consumer.next_sequence(),
        });
    }

    fn add_delivery(
        &mut self,
        id: StoredId,
        count: u64,
        again: Option<Redelivery>,
        event: EventId,
    ) {
        let new = Deliveries::after(self.deliveries(id), id.at, count, again, event);
        self.deliveries.insert(id.seq, new);
        self.refused_pull = None;
        if self.deliveries.len() >= 2 * DETAILED_MESSAGES {
            let first = self.deliveries.iter().nth(DETAILED_MESSAGES).map_or(0, |(seq, _)| *seq);
            self.deliveries.retain(|seq, _| *seq >= first);
            self.detailed_from = self.detailed_from.max(first);
        }
    }

    /// Ends the deliveries of a message and, if `covers_earlier`, the open deliveries before it.
    fn add_ack(&mut self, seq: u64, covers_earlier: bool, ack: Acknowledgement, event: EventId) {
        let mut covered = Vec::new();
        if covers_earlier {
            let earlier = self.deliveries.iter_back_from(&seq.saturating_sub(1));
            covered.extend(earlier.take_while(|(_, it)| it.end.is_none()).map(|(seq, _)| *seq));
        }
        for acked_seq in covered.into_iter().chain([seq]) {
            if let Some(deliveries) =
                self.deliveries.get_mut(&acked_seq).filter(|it| it.end.is_none())
            {
                let for_later = (acked_seq != seq).then_some(seq);
                deliveries.end = Some(Acknowledgement { for_later, ..ack });
                deliveries.event = event;
            }
        }
    }
}

impl ConsumerLogs {
    /// Returns the logs of the consumers of a stream, by name.
    pub(super) fn for_stream<'a>(
        &'a self,
        stream: &StreamKey,
    ) -> impl Iterator<Item = &'a ConsumerLog> + use<'a> {
        let first = ConsumerKey { stream: stream.clone(), name: "".into(), created: Time::ZERO };
        let logs = self.0.range(first.clone()..);
        logs.take_while(move |(key, _)| key.stream == first.stream).map(|(_, log)| &**log)
    }

    /// Returns the log of the last consumer that has had a name on a stream.
    pub(super) fn latest(&self, stream: &StreamKey, name: &Arc<str>) -> Option<&ConsumerLog> {
        let last =
            ConsumerKey { stream: stream.clone(), name: Arc::clone(name), created: Time::MAX };
        let (key, log) = self.0.range(..=&last).next_back()?;
        key.shares_address(&last).then_some(log)
    }

    pub(super) fn get(&self, key: &ConsumerKey) -> Option<&ConsumerLog> {
        let latest = self.latest(&key.stream, &key.name)?;
        [Some(latest), latest.predecessor.as_deref()]
            .into_iter()
            .flatten()
            .find(|it| it.key == *key)
    }

    /// Returns the consumer with a name that has last delivered a message. A delivery has only the name, and
    /// a client may answer after the consumer was replaced.
    pub(super) fn deliverer(
        &self,
        stream: &StreamKey,
        name: &Arc<str>,
        id: StoredId,
    ) -> ConsumerKey {
        let Some(latest) = self.latest(stream, name) else {
            return ConsumerKey {
                stream: stream.clone(),
                name: Arc::clone(name),
                created: Time::ZERO,
            };
        };
        match latest.predecessor.as_deref() {
            Some(earlier)
                if latest.deliveries(id).is_none() && earlier.deliveries(id).is_some() =>
            {
                earlier.key.clone()
            }
            _ => latest.key.clone(),
        }
    }

    fn get_mut(&mut self, key: &ConsumerKey) -> Option<&mut ConsumerLog> {
        Arc::make_mut(&mut self.0).get_mut(key).map(Arc::make_mut)
    }

    /// Reads a note about a consumer.
    pub(super) fn read(
        &mut self,
        world: &World,
        event: &Event,
        key: &ConsumerKey,
        note: &ConsumerNote,
    ) {
        let (delivery, again) = match note {
            ConsumerNote::Delivered(delivery) => (delivery, None),
            ConsumerNote::Redelivered { delivery, why } => (delivery, Some(*why)),
            ConsumerNote::Acked { seq, .. } | ConsumerNote::Terminated { seq } => {
                return self.read_ack(world, event, key, *seq, note);
            }
            ConsumerNote::Created | ConsumerNote::Updated => {
                return self.read_config(world, event.place, key);
            }
            ConsumerNote::Nak { .. }
            | ConsumerNote::AckWaitOver { .. }
            | ConsumerNote::GaveUp { .. }
            | ConsumerNote::Inactive { .. }
            | ConsumerNote::PullEnded { .. }
            | ConsumerNote::Deleted => return self.read_change(event.id, key, note),
            _ => return,
        };
        let Some(log) = self.get_mut(key) else { return };
        let id = StoredId { seq: delivery.seq, at: delivery.stored };
        log.add_delivery(id, delivery.deliveries, again, event.id);
    }

    fn read_change(&mut self, event: EventId, key: &ConsumerKey, note: &ConsumerNote) {
        let Some(log) = self.get_mut(key) else { return };
        let open = note.seq().and_then(|seq| log.deliveries.get_mut(&seq));
        if let Some(deliveries) = open.filter(|it| it.end.is_none() && it.given_up_at.is_none()) {
            match *note {
                ConsumerNote::Nak { delay, .. } => {
                    let has_backoff = !log.config.backoff.is_empty();
                    deliveries.due_for = Some(RedeliveryReason::Nak { delay, has_backoff });
                }
                ConsumerNote::GaveUp { .. } => {
                    deliveries.given_up_at = Some(log.config.max_deliver.unsigned_abs())
                }
                _ => deliveries.time_out(&log.config),
            }
            deliveries.event = event;
        }
        match note {
            ConsumerNote::Inactive { threshold } => log.expired_after = Some(*threshold),
            ConsumerNote::PullEnded { refusal, .. } => {
                log.refused_pull = refusal.clone().filter(|it| *it != PullRefusal::NoMessages);
            }
            ConsumerNote::Deleted => {
                log.deletion.get_or_insert(event);
                self.forget_old();
            }
            _ => {}
        }
    }

    /// Reads the deletion of a replica of a stream. Its server has deleted the consumers just before.
    pub(super) fn read_stream_deletion(
        &mut self,
        world: &World,
        event: &Event,
        stream: &StreamKey,
    ) {
        for (key, log) in Arc::make_mut(&mut self.0) {
            if key.stream == *stream
                && let Some(deletion) = log.deletion.and_then(|id| world.past().event(id))
                && (deletion.place, deletion.at) == (event.place, event.at)
            {
                Arc::make_mut(log).is_deleted_with_stream = true;
            }
        }
    }

    fn forget_old(&mut self) {
        let deletions = || self.0.values().filter_map(|log| log.deletion);
        if deletions().count() > MAX_DELETED_LOGS {
            let oldest = deletions().min();
            Arc::make_mut(&mut self.0).retain(|_, log| log.deletion != oldest);
        }
    }

    fn read_config(&mut self, world: &World, server: ProcId, key: &ConsumerKey) {
        let stream = world.server(server).and_then(|server| server.stream(&key.stream.name));
        let Some(hosted) = stream.and_then(|it| it.consumers.get(&key.name)) else { return };
        let consumer = &hosted.consumer;
        let config = Arc::clone(consumer.config());
        if config.direct || config.sourcing {
            return;
        }
        if let Some(log) = self.get_mut(key) {
            // The server may be a follower, or replay an old update.
            if let Some(best) = world.consumer_by_key(key).as_ref().and_then(|it| it.best()) {
                if log.config != *best.consumer.config() {
                    log.configured = world.now();
                }
                log.update(best.consumer, HistoryPoint::now(world));
            }
            return;
        }
        let latest = self.latest(&key.stream, &key.name);
        // A server that replays its log creates earlier consumers once more.
        if latest.is_some_and(|it| it.key.created > key.created) {
            return;
        }
        let predecessor = latest.map(|old| {
            Arc::new(ConsumerLog { predecessor: None, last_deleted: None, ..old.clone() })
        });
        let last_deleted = match latest {
            Some(old) if old.deletion.is_some() && old.expired_after.is_none() => {
                predecessor.clone()
            }
            old => old.and_then(|it| it.last_deleted.clone()),
        };
        if let Some(old) = &predecessor {
            Arc::make_mut(&mut self.0).remove(&old.key);
        }
        let log = ConsumerLog {
            key: key.clone(),
            configured: world.now(),
            config,
            earlier_filters: Vec::new(),
            expired_after: None,
            deletion: None,
            is_deleted_with_stream: false,
            detailed_from: consumer.restored_until(),
            refused_pull: None,
            predecessor,
            last_deleted,
            deliveries: CowMap::default(),
        };
        Arc::make_mut(&mut self.0).insert(key.clone(), Arc::new(log));
    }

    fn read_ack(
        &mut self,
        world: &World,
        event: &Event,
        key: &ConsumerKey,
        seq: u64,
        note: &ConsumerNote,
    ) {
        let Some(log) = self.get(key) else { return };
        let sent = sent_ack(world, event.id);
        let by = sent.map(|(app, _)| app);
        // With the ack policy `all`, a server handles a term as an ack first.
        let is_term = matches!(note, ConsumerNote::Terminated { .. })
            || sent.is_some_and(|(_, payload)| payload.starts_with(b"+TERM"));
        // The server itself terminates a message that was removed.
        if is_term && by.is_none() {
            return;
        }
        let receiver = log.deliveries.get(&seq).and_then(|it| it.receiver);
        let is_foreign = by != receiver
            && by.is_some_and(|app| {
                let jetstream = world.jetstream_of(app);
                jetstream != key.stream.jetstream
                    && self.0.keys().any(|it| {
                        (it.stream.jetstream, &it.stream.name, &it.name)
                            == (jetstream, &key.stream.name, &key.name)
                    })
            });
        let meant_for = if is_foreign { by.and_then(|app| world.cluster_of(app)) } else { None };
        let ack = Acknowledgement { by, is_term, for_later: None, meant_for };
        if let Some(log) = self.get_mut(key) {
            log.add_ack(seq, matches!(note, ConsumerNote::Acked { all: true, .. }), ack, event.id);
        }
    }

    /// Reads an event in which a server sends a message to an application, in case it is a delivery.
    pub(super) fn read_receiver(&mut self, world: &World, sent: EventId, app: ProcId) {
        let Some((event, server::Note::Consumer { stream, consumer, what })) =
            last_note(world, sent)
        else {
            return;
        };
        let Some(hosted) = world.server(event.place).and_then(|it| it.stream(stream)) else {
            return;
        };
        let jetstream = world.jetstream_of(event.place);
        let stream =
            StreamKey { jetstream, name: Arc::clone(stream), created: hosted.stream.created() };
        let key = self.latest(&stream, consumer).map(|log| log.key.clone());
        let log = key.and_then(|key| self.get_mut(&key));
        let Some((log, seq)) = log.zip(what.seq()) else { return };
        let previous = log.deliveries.iter_back_from(&seq.saturating_sub(1)).next();
        let is_busy =
            previous.is_some_and(|(_, it)| it.receiver == Some(app) && it.is_unanswered());
        if let Some(deliveries) = log.deliveries.get_mut(&seq).filter(|it| it.event == event.id) {
            deliveries.has_other_receivers |= deliveries.receiver.is_some_and(|other| other != app);
            deliveries.receiver = Some(app);
            deliveries.was_prefetched |= is_busy && deliveries.count == 1;
        }
    }
}

/// Returns the application whose answer to a delivery has directly caused an event, and its payload.
fn sent_ack(world: &World, event: EventId) -> Option<(ProcId, &[u8])> {
    for cause in world.sim().trace().causes(event).skip(1).take(MAX_CAUSES) {
        match &cause.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
                return message
                    .subject
                    .starts_with("$JS.ACK.")
                    .then_some((cause.place, &message.payload));
            }
            EventKind::Sent { .. } | EventKind::Arrived { .. } => {}
            _ => return None,
        }
    }
    None
}
