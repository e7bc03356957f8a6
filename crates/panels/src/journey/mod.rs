//! The journey of one message: its publish, its copies in all regions, its deliveries and its removal.
//!
//! A journey has no record of its own. The run's results say where the message was stored and what removed
//! it. The trace has its deliveries, as far as history remembers them.

mod steps;
mod words;

use std::sync::Arc;

use windtunnel_engine::jetstream::store::{StoredId, StoredMessage};
use windtunnel_engine::kernel::{ProcId, RecordedMoment, Time};
use windtunnel_engine::world::results::{Placement, StreamAddress, StreamKey, TrackedMessage};
use windtunnel_engine::world::{StreamView, World};
use windtunnel_lesson::saved_run::FollowedMessage;
use windtunnel_query::Entity;

pub use steps::Journey;

/// Identifies a message at any moment of its branch, by one of the places where it is stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageKey {
    stream: StreamKey,
    id: StoredId,
}

impl MessageKey {
    /// Returns the key of an entity, if it is a message that this world has stored.
    pub fn from_entity(world: &World, entity: &Entity) -> Option<Self> {
        let Entity::Message { cluster, stream, seq } = entity else { return None };
        let jetstream = world.topology().jetstream_of(*cluster);
        let address = StreamAddress { jetstream, name: Arc::clone(stream) };
        let stream = world.latest_stream(&address)?.clone();
        let (id, _) = world.tracked_at(&stream, *seq, Time::MAX)?;
        Some(Self { stream, id })
    }

    /// Returns the key of the only message that an application has published after a position.
    pub fn from_only_publish(world: &World, app: ProcId, after: u64) -> Option<Self> {
        let mut published =
            world.latest_messages_of(app).take_while(|it| it.published.position > after);
        let (Some(only), None) = (published.next(), published.next()) else { return None };
        let first = only.placements.first()?;
        Some(Self { stream: first.stream.clone(), id: first.id })
    }

    /// Returns the key of the message that a link follows, if this world has stored it.
    pub fn linked(world: &World, link: &FollowedMessage) -> Option<Self> {
        let address =
            StreamAddress { jetstream: link.jetstream, name: link.stream.as_str().into() };
        let streams = world.streams_ever_at(&address);
        let stored_by = |until| {
            streams.iter().rev().find_map(|(stream, _)| {
                let (id, _) = world.tracked_at(stream, link.seq, until)?;
                Some(Self { stream: (*stream).clone(), id })
            })
        };
        // Another engine may store the message a little later.
        stored_by(link.stored).or_else(|| stored_by(Time::MAX))
    }

    /// Returns the message's identity for a shared link that opens at the moment `shown`.
    pub fn for_link(&self, shown: RecordedMoment) -> FollowedMessage {
        FollowedMessage {
            jetstream: self.stream.jetstream,
            stream: self.stream.name.to_string(),
            seq: self.id.seq,
            stored: self.id.at,
            shown,
        }
    }

    /// Returns the entity of the stored copy that this key refers to.
    pub fn entity(&self) -> Entity {
        Entity::message(self.stream.jetstream.first_cluster(), &self.stream.name, self.id.seq)
    }

    /// Returns the record that a world keeps of the message.
    pub fn tracked<'a>(&self, world: &'a World) -> Option<&'a TrackedMessage> {
        let (id, tracked) = world.tracked_at(&self.stream, self.id.seq, self.id.at)?;
        (id == self.id).then_some(tracked)
    }
}

/// Returns the copies of a message that the streams of a world have now. `tracked` may know later ones.
pub fn copies<'a>(
    world: &'a World,
    tracked: &TrackedMessage,
) -> Vec<(StreamView<'a>, &'a StoredMessage)> {
    tracked.placements.iter().filter_map(|placement| stored(world, placement)).collect()
}

fn stored<'a>(
    world: &'a World,
    placement: &Placement,
) -> Option<(StreamView<'a>, &'a StoredMessage)> {
    let view = world.stream_by_key(&placement.stream)?;
    let message = view.best()?.stream.store().get(placement.id.seq)?;
    (message.id() == placement.id).then_some((view, message))
}
