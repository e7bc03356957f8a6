//! Mirrors before and after their promotion: the messages that they lack, and what became of their origins.

use std::collections::BTreeSet;

use windtunnel_engine::jetstream::sourcing::{origin_id, source_id};
use windtunnel_engine::jetstream::stream::MSG_ID;
use windtunnel_engine::nats::Subject;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::nats::subject::{matches, overlaps};
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::results::TrackedMessage;
use windtunnel_engine::world::{ClusterId, StreamView, World};

use super::fence::is_fenced;
use crate::streams::stream_content::Stream;

/// The number of messages on each side whose IDs are compared.
const MAX_COMPARED: usize = 1_000;

/// A stream that was a mirror.
#[derive(Debug, Clone)]
pub struct Promoted<'a> {
    /// The stream as it is now, after its promotion.
    pub stream: StreamView<'a>,
    /// The origin as its configuration named it.
    pub source: &'a StreamSource,
    /// The last sequence that it had from there.
    pub seq: u64,
    /// The cluster in which `source` looks for the origin.
    pub origin_cluster: ClusterId,
    /// The stream that has the origin's name now.
    pub origin: FormerOrigin<'a>,
}

/// The messages of an old origin that its promoted mirror lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Missing {
    /// Their number, whether they were acknowledged or not.
    pub messages: u64,
    /// Those of them whose publisher got an ack, which the results count as left behind.
    pub acknowledged: u64,
    /// The origin's sequence of the first.
    pub first: Option<u64>,
    /// The number of messages after `first` that both streams have. A source would copy them again.
    pub shared: u64,
}

/// The stream that has the name of a former origin.
#[derive(Debug, Clone)]
pub enum FormerOrigin<'a> {
    /// The origin itself.
    Old(StreamView<'a>),
    /// None: it was deleted.
    Gone,
    /// A mirror of the promoted stream.
    Mirror(StreamView<'a>),
}

impl<'a> Promoted<'a> {
    /// Returns the promoted streams, except those whose origin's name is used for something else now.
    pub fn all(world: &'a World, streams: &[StreamView<'a>]) -> Vec<Self> {
        streams.iter().filter_map(|stream| Self::from_stream(world, streams, stream)).collect()
    }

    fn from_stream(
        world: &'a World,
        streams: &[StreamView<'a>],
        stream: &StreamView<'a>,
    ) -> Option<Self> {
        let mut known: Vec<_> =
            stream.replicas.iter().filter_map(|replica| replica.stream.promotion()).collect();
        // A replica that was away learns of the promotion with fewer or more messages than the majority had,
        // so the median is taken.
        known.sort_by_key(|promotion| promotion.seq);
        let promotion = *known.get(known.len() / 2)?;
        let source = &promotion.origin;
        let origin_cluster = world.origin_cluster(stream.cluster, source)?;
        let origin = match origin_of(world, streams, stream.cluster, source) {
            None => FormerOrigin::Gone,
            Some(view) if view.best()?.stream.created() <= promotion.as_of => {
                FormerOrigin::Old(view.clone())
            }
            Some(view) => {
                let mirror = view.mirror()?;
                let mirrored = origin_of(world, streams, view.cluster, mirror)?;
                if !is_same(mirrored, stream) {
                    return None;
                }
                FormerOrigin::Mirror(view.clone())
            }
        };
        Some(Self { stream: stream.clone(), source, seq: promotion.seq, origin_cluster, origin })
    }

    /// Returns whether a stream is the promoted one, or has the name of its origin.
    pub fn concerns(&self, view: &StreamView<'_>) -> bool {
        is_same(view, &self.stream) || self.was_mirror_of(view.cluster, view.name)
    }

    /// Returns whether its origin had this cluster and name.
    pub fn was_mirror_of(&self, cluster: ClusterId, name: &str) -> bool {
        cluster == self.origin_cluster && name == self.source.name
    }

    /// Returns the old origin, if it is not fenced and still accepts the same writes as the promoted stream.
    pub fn competing_origin(&self, world: &World) -> Option<&StreamView<'a>> {
        let FormerOrigin::Old(origin) = &self.origin else { return None };
        let is_shared = |old: &String| self.stream.subjects().iter().any(|own| overlaps(old, own));
        // Buckets with different names have different subjects.
        let competes = BucketKind::from_stream_name(origin.name).is_some()
            || origin.subjects().iter().any(is_shared);
        (competes && !is_fenced(world, origin)).then_some(origin)
    }

    /// Returns whether it has taken the place of an origin that still exists, and is not just a copy with
    /// another purpose.
    pub(crate) fn supersedes(&self, world: &World) -> bool {
        self.competing_origin(world).is_some()
            || matches!(&self.origin, FormerOrigin::Old(origin) if is_fenced(world, origin))
    }

    /// Returns whether a stream is the promoted one, or has it as a source.
    pub fn feeds(&self, world: &World, stream: &StreamView<'_>) -> bool {
        let only_promoted = std::slice::from_ref(&self.stream);
        let mut sources = stream.sources().iter();
        is_same(stream, &self.stream)
            || sources
                .any(|source| origin_of(world, only_promoted, stream.cluster, source).is_some())
    }

    /// Returns whether its promotion was a fail back.
    pub fn is_home(&self, world: &World) -> bool {
        let origin = world.origin_address(&self.stream.key(), self.source);
        origin.is_some_and(|origin| world.is_home_of(&self.stream.address(), &origin))
    }

    /// Returns whether a source of the promoted stream copies from its former origin.
    pub fn is_origin(&self, source: &StreamSource) -> bool {
        origin_id(source) == origin_id(self.source)
    }

    /// Returns the old origin's messages that the promoted stream has never stored, in whatever way.
    pub fn missing(&self, world: &World) -> Missing {
        let mut missing = Missing::default();
        let FormerOrigin::Old(view) = &self.origin else { return missing };
        let (Some(promoted), Some(origin)) = (self.stream.best(), view.best()) else {
            return missing;
        };
        let recovered = promoted.stream.position(&source_id(self.source)).map_or(0, |at| at.seq);
        // A source drops a message whose ID the stream knows, and does not count that as progress.
        let since_promotion =
            promoted.stream.store().iter_from(self.seq.saturating_add(1)).take(MAX_COMPARED);
        let ids: BTreeSet<&str> =
            since_promotion.filter_map(|message| message.header(MSG_ID)).collect();
        let filters: Vec<Subject> = self.source.filters().map(Subject::from).collect();
        let key = self.stream.key();
        for message in origin.stream.store().iter_from(self.seq.max(recovered).saturating_add(1)) {
            let is_wanted =
                filters.is_empty() || filters.iter().any(|it| matches(it, &message.subject));
            if !is_wanted || message.header(MSG_ID).is_some_and(|id| ids.contains(id)) {
                continue;
            }
            let tracked = world.tracked(view, message);
            if tracked.is_some_and(|it| it.placements.iter().any(|place| place.stream == key)) {
                missing.shared += u64::from(missing.first.is_some());
                continue;
            }
            missing.first.get_or_insert(message.seq);
            missing.messages += 1;
            missing.acknowledged += u64::from(tracked.is_some_and(TrackedMessage::is_acknowledged));
        }
        missing
    }
}

/// Returns the promoted mirror of a stream that was deleted.
pub fn successor<'a>(world: &'a World, cluster: ClusterId, name: &str) -> Option<StreamView<'a>> {
    let mut pairs = Promoted::all(world, &world.streams()).into_iter();
    let pair = pairs.find(|pair| {
        matches!(pair.origin, FormerOrigin::Gone) && pair.was_mirror_of(cluster, name)
    });
    pair.map(|pair| pair.stream)
}

/// Returns the stream that a mirror or source of a stream in a cluster copies from, if it exists.
pub fn origin_of<'s, 'a>(
    world: &World,
    streams: &'s [StreamView<'a>],
    cluster: ClusterId,
    source: &StreamSource,
) -> Option<&'s StreamView<'a>> {
    let cluster = world.origin_cluster(cluster, source)?;
    streams.iter().find(|view| view.cluster == cluster && **view.name == *source.name)
}

/// Returns the number of an origin's messages after a sequence that pass the filters of a mirror or source.
pub fn wanted_after(origin: &Stream, source: &StreamSource, seq: u64) -> u64 {
    let filters: Vec<Subject> = source.filters().map(Subject::from).collect();
    origin.store().pending_of_any(&filters, seq.saturating_add(1))
}

/// Returns whether two views show the same stream.
pub fn is_same(a: &StreamView<'_>, b: &StreamView<'_>) -> bool {
    (a.cluster, a.name) == (b.cluster, b.name)
}
