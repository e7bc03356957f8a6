//! The feeds between streams: mirrors and sources with their origins, their state, and the messages that they
//! keep although the origin removed them.

use std::sync::Arc;

use windtunnel_diagnosis::cause::state::{NO_CONTACT, NO_LEADER};
use windtunnel_engine::jetstream::sourcing::{
    Phase, SourcingKind, origin, parse_source_header, source_id,
};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::world::results::CopyLog;
use windtunnel_engine::world::{ClusterId, SourcingView, StreamView, World};
use windtunnel_text::grouped;

use super::lag;
use super::promotion::{Promoted, origin_of};
use crate::Entity;
use crate::outages::retry::{Retry, is_reconnecting};
use crate::streams::stream_content::Stream;
use crate::streams::stream_content::{self, StoredMessage};

/// The number of newest messages that are compared with the origin's.
const MAX_COMPARED: usize = 1_000;

/// The state of a feed, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FeedState {
    /// It has every message of its origin.
    InStep,
    /// It follows its origin, but has missed some messages for good.
    Incomplete,
    /// The origin has more messages.
    CatchingUp,
    /// It has not requested a consumer from its origin yet, or is waiting for the first answer.
    Starting,
    /// It has given up its consumer, and asks its origin for a new one.
    Resuming,
    /// A mirror has rejected a message, and stores none of the later ones.
    Stuck,
    /// It has no contact with its origin, although no fault blocks it any more.
    Waiting,
    /// It has every message of its origin, but a promoted mirror has taken the origin's place.
    Superseded,
    /// The origin has gone silent.
    Stalled,
    /// The origin refused to create a consumer or did not answer, and is asked again.
    Unreachable,
    /// The origin does not exist.
    Orphaned,
    /// The receiving stream has no leader.
    Leaderless,
}

impl FeedState {
    /// Returns the state's label, in a word or two.
    pub const fn word(self) -> &'static str {
        match self {
            Self::InStep => "up to date",
            Self::Incomplete => "missed some",
            Self::CatchingUp => "catching up",
            Self::Starting => "starting",
            Self::Resuming => "asking again",
            Self::Stuck => "stuck",
            Self::Waiting => "waiting",
            Self::Stalled | Self::Unreachable => NO_CONTACT,
            Self::Superseded => "old origin",
            Self::Orphaned => "no origin",
            Self::Leaderless => NO_LEADER,
        }
    }

    /// Returns a sentence that explains the state.
    pub const fn explanation(self) -> &'static str {
        match self {
            Self::InStep => "It has copied everything it needs from its origin.",
            Self::Incomplete => {
                "It copies from its origin, but has missed messages that will never arrive."
            }
            Self::CatchingUp => "More messages are on their way from its origin.",
            Self::Starting => "It is asking its origin for a consumer to send the messages.",
            Self::Resuming => {
                "It has given up its consumer, and is asking its origin for a new one."
            }
            Self::Stuck => "It has rejected a message, and copies nothing that comes after it.",
            Self::Waiting => {
                "Its origin is reachable, but it has no contact yet. After a failed attempt, it backs off \
                 for up to two minutes."
            }
            Self::Stalled => {
                "It no longer hears from its origin. After 10 s of silence, it asks for a new consumer."
            }
            Self::Unreachable => {
                "It has failed to get a consumer from its origin. It keeps trying, backing off for up to \
                 two minutes."
            }
            Self::Superseded => {
                "A promoted mirror has taken over from its origin, but this stream still copies from the \
                 old origin."
            }
            Self::Orphaned => {
                "Its origin does not exist. It keeps asking for a stream of that name."
            }
            Self::Leaderless => "It has no leader, so it cannot store messages.",
        }
    }

    /// Returns whether something is wrong.
    pub const fn is_bad(self) -> bool {
        matches!(
            self,
            Self::Stalled
                | Self::Unreachable
                | Self::Superseded
                | Self::Orphaned
                | Self::Leaderless
        )
    }
}

/// A mirror or source, with its origin.
#[derive(Debug, Clone)]
pub struct Feed<'a> {
    /// The receiving stream's cluster.
    pub cluster: ClusterId,
    /// The receiving stream's name.
    pub stream: &'a Arc<str>,
    /// The index of the source; 0 for a mirror.
    pub(crate) number: usize,
    /// The kind: mirror or source.
    pub kind: SourcingKind,
    /// The origin in the configuration.
    pub source: &'a StreamSource,
    /// The origin's cluster; none if no cluster has the domain.
    pub origin_cluster: Option<ClusterId>,
    /// The state at the receiving stream's leader, if it has one.
    pub view: Option<SourcingView<'a>>,
    /// How the copying is going.
    pub state: FeedState,
    /// The next attempt, in the state [`FeedState::Waiting`].
    pub retry: Option<Retry>,
    /// The number of the origin's messages that the receiving stream has missed for good.
    pub missed: u64,
    /// The time since the origin was last heard from.
    pub silent: Option<Span>,
    log: Option<&'a CopyLog>,
}

impl<'a> Feed<'a> {
    /// Returns all feeds, ordered by the receiving stream's cluster and name.
    pub fn all(world: &'a World) -> Vec<Self> {
        Self::among(world, &world.streams())
    }

    /// Returns all feeds like [`Self::all`], for a caller that has the world's `streams` already.
    pub fn among(world: &'a World, streams: &[StreamView<'a>]) -> Vec<Self> {
        let mut feeds = Vec::new();
        if streams.iter().all(|stream| stream.origins().next().is_none()) {
            return feeds;
        }
        let sourcings = world.sourcings();
        let mut promoted = Promoted::all(world, streams);
        promoted.retain(|pair| pair.supersedes(world));
        for stream in streams {
            let Some(config) = stream.config() else { continue };
            let mirror = config.mirror.iter().map(|source| (SourcingKind::Mirror, source));
            let sources = config.sources.iter().map(|source| (SourcingKind::Source, source));
            let leader = stream.leader();
            for (number, (kind, source)) in mirror.chain(sources).enumerate() {
                let id = source_id(source);
                let is_this_feed = |view: &&SourcingView<'_>| {
                    (view.cluster, view.stream) == (stream.cluster, stream.name)
                        && Some(view.server) == leader
                        && **view.sourcing.id() == *id
                };
                let view = sourcings.iter().find(is_this_feed).copied();
                let origin = origin_of(world, streams, stream.cluster, source);
                let missed = world.missed_from(&stream.key(), source);
                let retry = view.and_then(|view| Retry::for_copy(world, &view));
                let log = world.stream_log(&stream.key()).and_then(|log| log.copy(source));
                let is_held_up = log.is_some_and(|log| log.rejected.is_some());
                // Corrects the receiver's own state with facts that it notices late, or never.
                let state = match (state(world, view.as_ref(), leader.is_some()), origin) {
                    (FeedState::Leaderless, _) => FeedState::Leaderless,
                    (_, None) => FeedState::Orphaned,
                    _ if retry.is_some() => FeedState::Waiting,
                    (FeedState::InStep, Some(origin)) if origin.leader().is_none() => {
                        FeedState::Stalled
                    }
                    (
                        FeedState::InStep | FeedState::CatchingUp | FeedState::Resuming,
                        Some(origin),
                    ) if !world.are_joined(origin.cluster, stream.cluster)
                        || is_reconnecting(world, origin.cluster, stream.cluster) =>
                    {
                        FeedState::Stalled
                    }
                    (FeedState::InStep, Some(origin))
                        if is_superseded(world, &promoted, stream, origin) =>
                    {
                        FeedState::Superseded
                    }
                    (FeedState::InStep, _) if missed > 0 => FeedState::Incomplete,
                    (FeedState::CatchingUp, _) if is_held_up && kind == SourcingKind::Mirror => {
                        FeedState::Stuck
                    }
                    (state, _) => state,
                };
                feeds.push(Self {
                    cluster: stream.cluster,
                    stream: stream.name,
                    number,
                    kind,
                    source,
                    origin_cluster: world.origin_cluster(stream.cluster, source),
                    state,
                    retry,
                    missed,
                    silent: view.and_then(|view| view.silent_for(world)),
                    view,
                    log,
                });
            }
        }
        feeds
    }

    /// Returns the feed of an entity.
    pub fn find(world: &'a World, entity: &Entity) -> Option<Self> {
        Self::all(world).into_iter().find(|feed| feed.entity() == *entity)
    }

    /// Returns its entity on the page.
    pub fn entity(&self) -> Entity {
        Entity::Feed { cluster: self.cluster, stream: Arc::clone(self.stream), source: self.number }
    }

    /// Returns the origin's entity, if a cluster has its domain.
    pub fn origin_entity(&self) -> Option<Entity> {
        let name = self.source.name.as_str().into();
        self.origin_cluster.map(|cluster| Entity::Stream { cluster, name })
    }

    /// Returns the cluster to show the origin in; `None` if the origin is missing from a super-cluster, where
    /// it could belong to any cluster.
    pub fn origin_place(&self, world: &World) -> Option<ClusterId> {
        self.origin_cluster.filter(|cluster| {
            !world.is_in_super_cluster(*cluster)
                || world.stream(*cluster, &self.source.name).is_some()
        })
    }

    /// Describes the origin: its name, and its domain if that is another one.
    pub fn origin(&self) -> String {
        origin(self.source)
    }

    /// Returns whether the copy is a mirror, which keeps the origin's sequences, rather than a source.
    pub const fn is_mirror(&self) -> bool {
        matches!(self.kind, SourcingKind::Mirror)
    }

    /// Returns "mirror" or "source".
    pub const fn word(&self) -> &'static str {
        if self.is_mirror() { "mirror" } else { "source" }
    }

    /// Describes the filter and the subject transforms, if there are any: "orders.us.>", "orders.> →
    /// us.orders.>".
    pub fn describe_filter(&self) -> Option<String> {
        let transforms = self.source.subject_transforms.iter().map(|transform| {
            let src = if transform.src.is_empty() { ">" } else { &transform.src };
            match transform.dest.as_str() {
                "" => src.to_owned(),
                dest => format!("{src} → {dest}"),
            }
        });
        let filter = Some(self.source.filter_subject.clone()).filter(|filter| !filter.is_empty());
        let parts: Vec<String> = filter.into_iter().chain(transforms).collect();
        (!parts.is_empty()).then(|| parts.join(", "))
    }

    /// Returns the label of its arrow: its filter or transform, or that its origin is missing.
    pub fn label(&self) -> Option<String> {
        if self.state == FeedState::Orphaned {
            return Some(format!("no stream {}", self.origin()));
        }
        match self.describe_filter() {
            Some(filter) if self.has_filter() => Some(format!("only {filter}")),
            transform => transform,
        }
    }

    /// Returns a shorter label for a single transform, with only its destination: "→ us.orders.>".
    pub fn brief_label(&self) -> Option<String> {
        let [transform] = self.source.subject_transforms.as_slice() else { return None };
        if self.state == FeedState::Orphaned || transform.dest.is_empty() {
            return None;
        }
        Some(format!("→ {}", transform.dest))
    }

    /// Returns whether it takes only some subjects, and renames none.
    pub fn has_filter(&self) -> bool {
        let transforms = &self.source.subject_transforms;
        (!self.source.filter_subject.is_empty() || !transforms.is_empty())
            && transforms.iter().all(|transform| transform.dest.is_empty())
    }

    /// Returns whether `stream` is the feed's destination.
    pub fn has_destination(&self, stream: &StreamView<'_>) -> bool {
        (self.cluster, self.stream) == (stream.cluster, stream.name)
    }

    /// Returns whether `stream` is the feed's origin.
    pub fn has_origin(&self, stream: &StreamView<'_>) -> bool {
        self.origin_cluster == Some(stream.cluster) && *self.source.name == **stream.name
    }

    /// Returns the best replica of its origin, if that is among `streams`.
    pub fn origin_content(&self, streams: &[StreamView<'a>]) -> Option<&'a Stream> {
        Some(streams.iter().find(|it| self.has_origin(it))?.best()?.stream)
    }

    /// Returns whether no working link leads from the origin to the destination, even if the servers have not
    /// noticed yet.
    pub fn is_cut_off(&self, world: &World) -> bool {
        self.origin_cluster
            .is_some_and(|origin| origin != self.cluster && !world.are_joined(origin, self.cluster))
    }

    /// Returns the number of messages still to be copied.
    pub fn behind(&self) -> u64 {
        self.view.map_or(0, |view| view.behind)
    }

    /// Describes the state with the lag, in texts of several lengths, the longest first.
    pub fn lag(&self) -> Vec<String> {
        lag::describe(&[self])
    }

    /// Returns the same texts, after some with the lag that the stream reports, if that is too small.
    pub fn lag_with_reported(&self) -> Vec<String> {
        let behind = self.behind();
        let mut texts = self.lag();
        // Without contact, the true lag is known only to the simulator. A client would be told another.
        let reported = self.view.map_or(behind, |view| view.sourcing.lag());
        let lacks_contact = matches!(self.state, FeedState::Stalled | FeedState::Unreachable);
        if lacks_contact && self.retry.is_none() && reported < behind {
            let both = format!("{} behind, but reports {}", grouped(behind), grouped(reported));
            texts.splice(..0, [format!("{} · {both}", self.state.word()), both]);
        }
        texts
    }

    /// Describes the feed for screen readers.
    pub fn a11y(&self, world: &World) -> String {
        let place = |cluster| world.past().region(cluster).map(|region| format!(" in {region}"));
        let own_place = place(self.cluster).unwrap_or_default();
        let origin_place = self.origin_place(world).and_then(place).unwrap_or_default();
        let (stream, origin) = (self.stream, &self.source.name);
        let mut text = match self.kind {
            SourcingKind::Mirror => format!("mirror {stream}{own_place} of {origin}{origin_place}"),
            SourcingKind::Source => {
                format!("{stream}{own_place} copies from {origin}{origin_place}")
            }
        };
        if let Some(takes) = self.describe_filter() {
            text.push_str(&format!(", {takes}"));
        }
        format!("{text}: {}", self.lag().first().map_or("", String::as_str))
    }

    /// Returns whether a mirror has stored messages under lower sequences than they have in the origin.
    pub fn has_shifted_sequences(&self) -> bool {
        self.log.is_some_and(CopyLog::has_shifted)
    }

    /// Returns a message's sequence in the origin; none if it is not from there.
    pub fn origin_seq(&self, message: &StoredMessage) -> Option<u64> {
        if self.kind == SourcingKind::Mirror {
            return Some(self.log.map_or(message.seq, |log| log.origin_seq(message.id())));
        }
        let header = message.headers.as_ref()?.get("Nats-Stream-Source")?;
        let (id, position) = parse_source_header(header)?;
        (id == source_id(self.source)).then_some(position.seq)
    }

    /// Returns whether the origin once had a message that it has removed. `origin` is the replica to look at.
    pub fn is_gone(&self, origin: &Stream, message: &StoredMessage) -> bool {
        self.origin_seq(message).is_some_and(|seq| stream_content::get(origin, seq).is_none())
    }

    /// Returns the messages that the origin has removed and the stream still has, newest first: deletes,
    /// purges and removals by limits are not replicated.
    pub fn removed_at_origin(&self, streams: &[StreamView<'a>]) -> Vec<&'a Arc<StoredMessage>> {
        let copy = streams.iter().find(|it| self.has_destination(it)).and_then(StreamView::best);
        let origin = self.origin_content(streams);
        let (Some(copy), Some(origin)) = (copy, origin) else { return Vec::new() };
        let newest = stream_content::newest(copy.stream).take(MAX_COMPARED);
        // A later origin can have another message under the sequence. A counter stores its own total.
        let is_replaced = |message: &StoredMessage| {
            let present = self.origin_seq(message).and_then(|seq| stream_content::get(origin, seq));
            !copy.stream.config().allow_msg_counter
                && present.is_some_and(|it| it.payload != message.payload)
        };
        newest.filter(|message| self.is_gone(origin, message) || is_replaced(message)).collect()
    }
}

/// Returns whether a promoted mirror has replaced `origin`, and `stream` neither is that mirror nor sources
/// it.
fn is_superseded(
    world: &World,
    promoted: &[Promoted<'_>],
    stream: &StreamView<'_>,
    origin: &StreamView<'_>,
) -> bool {
    let mut pairs = promoted.iter().filter(|pair| pair.was_mirror_of(origin.cluster, origin.name));
    pairs.any(|pair| !pair.feeds(world, stream))
}

fn state(world: &World, view: Option<&SourcingView<'_>>, has_leader: bool) -> FeedState {
    let Some(view) = view else {
        // A leader that has just been elected has not started yet.
        return if has_leader { FeedState::Starting } else { FeedState::Leaderless };
    };
    let is_following = matches!(view.sourcing.phase(), Phase::Following { .. });
    let has_had_contact = view.sourcing.heard_at().is_some();
    match (is_following, has_had_contact && view.is_silent(world)) {
        (false, _) if view.sourcing.fails() > 0 => FeedState::Unreachable,
        (_, true) => FeedState::Stalled,
        (true, false) if view.behind == 0 => FeedState::InStep,
        (true, false) => FeedState::CatchingUp,
        (false, false) if has_had_contact => FeedState::Resuming,
        (false, false) => FeedState::Starting,
    }
}
