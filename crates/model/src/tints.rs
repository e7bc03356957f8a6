//! The colours of messages. A message keeps its colour in every copy, even if its subject is transformed.
//!
//! Messages are coloured by origin if a stream has several sources, and otherwise by subject, key or object.
//! Colours are assigned in order of appearance, so that the first few differ.

use std::collections::BTreeMap;
use std::sync::Arc;

use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::object::ObjectInfo;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamKey;

use super::palette::{TINTS, Tone};

/// The number of topics after which colours are reassigned, so that the table stays small.
const MAX_TOPICS: usize = 1_000;

/// One of several sources of a stream. All messages that come from it have the same colour.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TintedSource {
    /// The stream from which the messages are copied.
    pub stream: StreamKey,
    /// Its name with its region.
    pub name: Arc<str>,
}

/// The colours that have been handed out, each for a topic: an origin, a subject, a key or an upload.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tints {
    origins: Vec<TintedSource>,
    by_topic: Arc<BTreeMap<Arc<str>, Tone>>,
}

impl Tints {
    /// Sets the origins. If they have changed, all colours are reset, and the origins get the first ones.
    pub fn set_origins(&mut self, origins: Vec<TintedSource>) {
        if origins == self.origins {
            return;
        }
        self.by_topic = Arc::default();
        for origin in &origins {
            self.assign(&origin.name);
        }
        self.origins = origins;
    }

    /// Returns the topic that determines a message's colour: its key, upload, origin or subject.
    /// A message that `stream` has not stored yet has no `seq`.
    pub fn topic(
        &self,
        world: &World,
        stream: &StreamKey,
        seq: Option<u64>,
        subject: &str,
        payload: &[u8],
    ) -> Arc<str> {
        match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { key, .. }) => return key.into(),
            // Chunks carry the upload's id, but not the object's name, which comes last.
            Some(SubjectKind::Chunk { nuid, .. }) => return nuid.into(),
            Some(SubjectKind::Meta { object, .. }) => {
                let info = ObjectInfo::read(payload, Dialect::Python);
                return info.map_or(object, |info| info.nuid).into();
            }
            None => {}
        }
        let tracked = seq.and_then(|seq| world.tracked_at(stream, seq, Time::MAX));
        let tracked = tracked.map(|(_, tracked)| tracked);
        let places = tracked.iter().flat_map(|it| &it.placements).map(|place| &place.stream);
        let mut streams = places.chain([stream]);
        match streams.find_map(|stream| self.origins.iter().find(|it| it.stream == *stream)) {
            Some(origin) => Arc::clone(&origin.name),
            None => tracked.map_or_else(|| subject.into(), |it| Arc::clone(&it.subject)),
        }
    }

    /// Returns the colour of a topic, or the one that it would get now.
    pub fn get(&self, topic: &str) -> Tone {
        let next = Tone::Tint((self.by_topic.len() % usize::from(TINTS)) as u8);
        self.by_topic.get(topic).copied().unwrap_or(next)
    }

    /// Returns the colour of a topic, and hands one out if it has none.
    pub fn assign(&mut self, topic: &str) -> Tone {
        if let Some(tint) = self.by_topic.get(topic) {
            return *tint;
        }
        if self.by_topic.len() >= MAX_TOPICS {
            self.by_topic = Arc::default();
        }
        let tint = self.get(topic);
        Arc::make_mut(&mut self.by_topic).insert(topic.into(), tint);
        tint
    }
}
