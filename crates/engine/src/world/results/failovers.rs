//! Promoted mirrors: the acknowledged messages that they lack, and the sequences under which they and their
//! origins have different messages.

use std::sync::Arc;

use crate::jetstream::store::StoredId;
use crate::jetstream::stream::{Promotion, Stream};
use crate::nats::api::StreamSource;
use crate::nats::subject::matches;
use crate::world::{ClusterId, World};

use super::messages::{LeftBehind, MessageId, Messages};
use super::placements::Placements;
use super::stream_logs::StreamLogs;
use super::{HistoryPoint, StreamAddress, StreamKey};

/// The promotion of a mirror.
#[derive(Debug, Clone)]
struct Failover {
    origin: StreamKey,
    promoted: StreamKey,
    /// The last sequence that the mirror copied.
    last_shared_seq: u64,
}

/// The promotions of a run, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct Failovers(Arc<Vec<Failover>>);

/// One of the two streams of a [`Divergence`].
#[derive(Debug, Clone)]
pub struct DivergedStream<'a> {
    /// Its cluster.
    pub cluster: ClusterId,
    /// Unique within its JetStream.
    pub name: &'a Arc<str>,
    /// Its identity.
    pub key: &'a StreamKey,
    /// Its best replica.
    pub stream: &'a Stream,
}

/// A promoted mirror and its former origin, which assign their sequences independently.
#[derive(Debug, Clone)]
pub struct Divergence<'a> {
    /// The former origin.
    pub origin: DivergedStream<'a>,
    /// The promoted mirror.
    pub promoted: DivergedStream<'a>,
    last_shared_seq: u64,
    placements: &'a Placements,
}

impl<'a> Divergence<'a> {
    /// Returns the other one of the two streams, if this is one of them.
    pub fn other(&self, cluster: ClusterId, stream: &str) -> Option<&DivergedStream<'a>> {
        let is_named =
            |side: &DivergedStream<'_>| side.cluster == cluster && **side.name == *stream;
        let mut pairs =
            [(&self.origin, &self.promoted), (&self.promoted, &self.origin)].into_iter();
        pairs.find(|(own, _)| is_named(own)).map(|(_, other)| other)
    }

    /// Returns whether both streams have a message under a sequence, and not the same one.
    pub fn differs(&self, seq: u64) -> bool {
        let sides = [&self.origin, &self.promoted];
        // Until the origin is fenced, both store the same publish, and each has its own record of it.
        if let [Some(one), Some(other)] = sides.map(|side| side.stream.store().get(seq))
            && one.subject == other.subject
            && one.payload == other.payload
        {
            return false;
        }
        let [origin, promoted] = sides.map(|side| self.message(side, seq));
        seq > self.last_shared_seq && origin.zip(promoted).is_some_and(|(one, other)| one != other)
    }

    /// Returns the sequences that differ, in order.
    pub fn seqs(&self) -> impl Iterator<Item = u64> {
        let last = self.promoted.stream.store().last_seq();
        let later = self.origin.stream.store().iter_from(self.last_shared_seq.saturating_add(1));
        let seqs = later.map(|message| message.seq).take_while(move |seq| *seq <= last);
        seqs.filter(|seq| self.differs(*seq))
    }

    /// Returns the messages that the origin has under the sequences that differ.
    pub(super) fn messages(&self) -> impl Iterator<Item = MessageId> {
        self.seqs().filter_map(|seq| self.message(&self.origin, seq))
    }

    fn message(&self, side: &DivergedStream<'_>, seq: u64) -> Option<MessageId> {
        self.placements.get(side.key, StoredId { seq, at: side.stream.store().get(seq)?.at })
    }
}

/// Returns the best replica of a stream.
pub(super) fn replica<'a>(world: &'a World, key: &StreamKey) -> Option<&'a Stream> {
    Some(world.stream_by_key(key)?.best()?.stream)
}

/// Returns whether a mirror with this configuration copies a message.
fn is_wanted(mirror: &StreamSource, seq: u64, subject: &str) -> bool {
    let transforms = mirror.subject_transforms.iter().map(|transform| &transform.src);
    let filters: Vec<&String> =
        transforms.chain([&mirror.filter_subject]).filter(|filter| !filter.is_empty()).collect();
    seq >= mirror.opt_start_seq
        && (filters.is_empty() || filters.iter().any(|filter| matches(filter, subject)))
}

/// Records that a promoted stream lacks a message, unless it has stored it.
fn leave_behind(
    messages: &mut Messages,
    id: MessageId,
    origin: &StreamKey,
    promoted: &StreamKey,
    since: HistoryPoint,
) {
    messages.update(id, |message| {
        if message.placements.iter().all(|placement| placement.stream != *promoted) {
            let left = LeftBehind { origin: origin.clone(), promoted: promoted.clone(), since };
            message.left_behind = Some(Box::new(left));
        }
    });
}

impl Failovers {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the streams that a stream mirrored before it was promoted.
    pub(super) fn origins_of(&self, stream: &StreamKey) -> impl Iterator<Item = &StreamKey> {
        let own = self.0.iter().filter(move |failover| failover.promoted == *stream);
        own.map(|failover| &failover.origin)
    }

    /// Returns whether one of two streams has taken over from the other.
    pub(super) fn connects(&self, one: &StreamKey, other: &StreamKey) -> bool {
        self.origins_of(one).any(|it| it == other) || self.origins_of(other).any(|it| it == one)
    }

    /// Returns whether the first failover between two addresses went from `home` to `other`.
    pub(super) fn began_at(&self, home: &StreamAddress, other: &StreamAddress) -> bool {
        let goes = |failover: &Failover, from, to| {
            failover.origin.is_at(from) && failover.promoted.is_at(to)
        };
        let first = self.0.iter().find(|it| goes(it, home, other) || goes(it, other, home));
        first.is_some_and(|it| goes(it, home, other))
    }

    /// Records a promotion, if this replica with a new configuration is the first of its mirror to show one.
    pub(super) fn read_config(
        &mut self,
        world: &World,
        messages: &mut Messages,
        placements: &Placements,
        logs: &StreamLogs,
        promoted: StreamKey,
        stream: &Stream,
    ) {
        let Some(Promotion { origin: mirror, seq: last_shared_seq, .. }) = stream.promotion()
        else {
            return;
        };
        if self.0.iter().any(|one| one.promoted == promoted) {
            return;
        }
        let address = world.origin_address(&promoted, mirror);
        let Some(origin) = address.and_then(|it| logs.latest(&it)).cloned() else { return };
        let last_shared_seq = *last_shared_seq;
        let moment = HistoryPoint::now(world);
        // The record, not the origin, says what is missing: the origin's disks may be lost.
        for (id, message) in placements.after(&origin, last_shared_seq) {
            let is_missing = messages.get(message).is_some_and(|message| {
                let mut places = message.placements.iter();
                is_wanted(mirror, id.seq, &message.subject)
                    && places.any(|at| at.stream == origin && at.id == id && at.removal.is_none())
            });
            if is_missing {
                leave_behind(messages, message, &origin, &promoted, moment);
            }
        }
        Arc::make_mut(&mut self.0).push(Failover { origin, promoted, last_shared_seq });
    }

    /// Records that a replica has stored a publish. If it belongs to a former origin that was not fenced, a
    /// promoted stream that takes the same subject may never get the message.
    pub(super) fn record_stored(
        &self,
        world: &World,
        messages: &mut Messages,
        key: &StreamKey,
        id: MessageId,
        subject: &str,
    ) {
        for failover in self.0.iter().filter(|one| one.origin == *key) {
            let promoted_takes_subject =
                replica(world, &failover.promoted).is_some_and(|promoted| {
                    promoted.config().subjects.iter().any(|own| matches(own, subject))
                });
            if promoted_takes_subject {
                leave_behind(messages, id, key, &failover.promoted, HistoryPoint::now(world));
            }
        }
    }

    /// Returns the failovers whose two streams still exist.
    pub(super) fn divergences<'a>(
        &'a self,
        world: &'a World,
        placements: &'a Placements,
    ) -> Vec<Divergence<'a>> {
        let side = |key: &'a StreamKey| {
            let view = world.stream_by_key(key)?;
            let stream = view.best()?.stream;
            Some(DivergedStream { cluster: view.cluster, name: view.name, key, stream })
        };
        let divergence = |failover: &'a Failover| {
            let origin = side(&failover.origin)?;
            let promoted = side(&failover.promoted)?;
            Some(Divergence {
                origin,
                promoted,
                last_shared_seq: failover.last_shared_seq,
                placements,
            })
        };
        self.0.iter().filter_map(divergence).collect()
    }
}
