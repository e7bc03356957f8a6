//! The journey of one message: its publish, its copies in all regions, its deliveries and its removal.
//!
//! Nothing is kept for this. The record of *Results* knows which sequences are the same message, and the
//! trace has the rest, as far as history remembers it.

mod steps;
mod words;

use std::sync::Arc;

use windtunnel_diagnosis::{of_copy, of_delivery};
use windtunnel_engine::jetstream::store::{StoredId, StoredMessage};
use windtunnel_engine::kernel::{ProcId, Time};
use windtunnel_engine::world::results::{Placement, StreamKey, TrackedMessage};
use windtunnel_engine::world::{StreamView, World};
use windtunnel_lesson::link::FollowedMessage;

use crate::base::entity::Entity;
use crate::base::names::Names;
use crate::model::Miss;
use crate::query::bucket::Watcher;
use crate::query::flow::Flow;

pub use steps::Journey;

/// Identifies a message at any moment of its branch, by one of the places where it is stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageKey {
    stream: StreamKey,
    id: StoredId,
}

impl MessageKey {
    /// Returns the key of a thing, if that is a message which this world has stored.
    pub fn of(world: &World, entity: &Entity) -> Option<Self> {
        let Entity::Message { cluster, stream, seq } = entity else { return None };
        let stream = StreamKey {
            jetstream: world.topology().jetstream_of(*cluster),
            name: Arc::clone(stream),
        };
        let (id, _) = world.tracked_at(&stream, *seq, Time::MAX)?;
        Some(Self { stream, id })
    }

    /// Returns the key of the only message that an application has published after a position.
    pub fn only_one_of(world: &World, app: ProcId, after: u64) -> Option<Self> {
        let mut published =
            world.latest_messages_of(app).take_while(|it| it.published.position > after);
        let first = published.next().filter(|_| published.next().is_none())?.placements.first()?;
        Some(Self { stream: first.stream.clone(), id: first.id })
    }

    /// Returns the key of the message that a link follows, if this world has stored it.
    pub fn linked(world: &World, link: &FollowedMessage) -> Option<Self> {
        let stream = StreamKey { jetstream: link.jetstream, name: link.stream.as_str().into() };
        let (id, _) = world.tracked_at(&stream, link.seq, link.stored)?;
        Some(Self { stream, id })
    }

    /// Returns it for a link that shows a position.
    pub fn for_link(&self, position: u64) -> FollowedMessage {
        FollowedMessage {
            jetstream: self.stream.jetstream,
            stream: self.stream.name.to_string(),
            seq: self.id.seq,
            stored: self.id.at,
            position,
        }
    }

    /// Returns the copy by which it knows the message.
    pub fn entity(&self) -> Entity {
        Entity::Message {
            cluster: self.stream.jetstream,
            stream: Arc::clone(&self.stream.name),
            seq: self.id.seq,
        }
    }

    /// Returns what a world knows about the message.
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
    let view = world.stream(placement.stream.jetstream, &placement.stream.name)?;
    let message = view.best()?.stream.store().get(placement.id.seq)?;
    (message.id() == placement.id).then_some((view, message))
}

/// Returns the readers of these copies that have not got the message, each with the reason.
pub fn misses(world: &World, tracked: &TrackedMessage) -> Vec<Miss> {
    let names = Names::new(world);
    let flows = Flow::all(world);
    let mut misses = Vec::new();
    for (origin, message) in copies(world, tracked) {
        let leaving = flows.iter().filter(|flow| {
            flow.origin_cluster == Some(origin.cluster) && *flow.source.name == **origin.name
        });
        misses.extend(leaving.filter_map(|flow| {
            let view = world
                .stream(flow.cluster, flow.stream)
                .filter(|view| tracked.placements_in(view).next().is_none())?;
            let title = format!("Not in {}", words::stream_name(names, view.cluster, view.name));
            Some(Miss { title, diagnosis: of_copy(world, &view, flow.source, message)? })
        }));
        let consumers = world.consumers_of(origin.cluster, origin.name);
        misses.extend(consumers.iter().filter(|it| it.serves().is_none()).filter_map(|consumer| {
            // The name of a watch's consumer is random.
            let title = match Watcher::of(names, consumer) {
                Some(watcher) => {
                    format!("Not delivered to the watch of {}", world.name(watcher.app?))
                }
                None => format!("Not delivered by {}", consumer.name),
            };
            Some(Miss { title, diagnosis: of_delivery(world, consumer, message)? })
        }));
    }
    misses
}
