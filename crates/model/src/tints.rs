//! The colours of messages. A message keeps its colour in every copy, even if its subject is transformed.
//!
//! Messages are coloured by origin if a stream has several sources, and otherwise by subject, key or object.
//! Colours are assigned in order of appearance, so that the first few differ. A file can choose colours and
//! icons itself, and those colours are then not handed out.

use std::collections::BTreeMap;
use std::sync::Arc;

use strum::VariantArray;
use windtunnel_engine::client::Dialect;
use windtunnel_engine::client::object::ObjectInfo;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::World;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::results::StreamAddress;

use windtunnel_lesson::{Colour, Look, LookOf, Looks, Motif};

use super::face::Picture;
use super::palette::{TINTS, Tone};

/// The number of topics after which colours are reassigned, so that the table stays small.
const MAX_TOPICS: usize = 1_000;

/// One of several sources of a stream. All messages that come from it have the same colour.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TintedSource {
    /// The stream from which the messages are copied.
    pub stream: StreamAddress,
    /// Its name with its region.
    pub name: Arc<str>,
}

/// The thing that a message's colour stands for: an origin, a subject, a key or an upload.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topic {
    /// Its name, or the id of the upload.
    pub name: Arc<str>,
    /// The icon and the colour that the file gives the message.
    pub look: Look,
}

impl Topic {
    /// Returns the topic of the chunks and the metadata of an upload.
    pub fn upload(nuid: &str) -> Self {
        Self { name: nuid.into(), look: Look::default() }
    }
}

/// The colours that have been handed out, each for a topic: an origin, a subject, a key or an upload.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tints {
    origins: Vec<TintedSource>,
    by_topic: Arc<BTreeMap<Arc<str>, Tone>>,
    looks: Arc<Looks>,
    /// The pictures by the id of their upload. A chunk names no object, so they outlast their metadata.
    pictures: Arc<BTreeMap<String, Picture>>,
}

impl Tints {
    /// Sets the origins and the file's looks. If they have changed, all colours are reset, and the origins
    /// get the first ones.
    pub fn prepare(&mut self, origins: Vec<TintedSource>, looks: &Arc<Looks>) {
        if origins == self.origins && *looks == self.looks {
            return;
        }
        *self = Self { looks: Arc::clone(looks), ..Self::default() };
        for origin in &origins {
            self.assign(&Topic { name: Arc::clone(&origin.name), look: Look::default() });
        }
        self.origins = origins;
    }

    /// Notes the picture of an upload, if the file gives its object an icon.
    pub fn add_picture(&mut self, nuid: &str, object: &str, chunks: usize) {
        let motif: Option<Motif> = self.looks.find(LookOf::Object, object).motif;
        let Some(picture) = motif.and_then(|motif| Picture::new(motif, chunks)) else { return };
        if self.pictures.len() >= MAX_TOPICS {
            self.pictures = Arc::default();
        }
        if !self.pictures.contains_key(nuid) {
            Arc::make_mut(&mut self.pictures).insert(nuid.to_owned(), picture);
        }
    }

    /// Returns the picture of an upload.
    pub fn picture(&self, nuid: &str) -> Option<Picture> {
        self.pictures.get(nuid).copied()
    }

    /// Returns the topic of the revisions of a key.
    pub fn key(&self, key: &str) -> Topic {
        Topic { name: key.into(), look: self.looks.find(LookOf::Key, key) }
    }

    /// Returns the topic that determines a message's colour: its key, upload, origin or subject.
    /// A message that `stream` has not stored yet has no `seq`.
    pub fn topic(
        &self,
        world: &World,
        stream: &StreamAddress,
        seq: Option<u64>,
        subject: &str,
        payload: &[u8],
    ) -> Topic {
        match SubjectKind::parse(subject) {
            Some(SubjectKind::Key { key, .. }) => return self.key(key),
            // Chunks carry the upload's id, but not the object's name, which comes last.
            Some(SubjectKind::Chunk { nuid, .. }) => return Topic::upload(nuid),
            Some(SubjectKind::Meta { object, .. }) => {
                let info = ObjectInfo::read(payload, Dialect::Python);
                return Topic::upload(&info.map_or(object, |info| info.nuid));
            }
            None => {}
        }
        let tracked =
            seq.and_then(|seq| world.tracked_at(world.latest_stream(stream)?, seq, Time::MAX));
        let tracked = tracked.map(|(_, tracked)| tracked);
        let places =
            tracked.iter().flat_map(|it| &it.placements).map(|place| place.stream.address());
        let mut streams = places.chain([stream.clone()]);
        let subject = tracked.map_or_else(|| subject.into(), |it| Arc::clone(&it.subject));
        let look = self.looks.find(LookOf::Subject, &subject);
        match streams.find_map(|stream| self.origins.iter().find(|it| it.stream == stream)) {
            Some(origin) if look.colour.is_none() => Topic { name: Arc::clone(&origin.name), look },
            _ => Topic { name: subject, look },
        }
    }

    /// Returns the colour of a topic, or the one that it would get now.
    pub fn get(&self, topic: &Topic) -> Tone {
        let chosen = topic.look.colour.map(|colour| Tone::Tint(colour as u8));
        chosen.or_else(|| self.by_topic.get(&topic.name).copied()).unwrap_or_else(|| self.next())
    }

    /// Returns the colour of a topic, and hands one out if it has none.
    pub fn assign(&mut self, topic: &Topic) -> Tone {
        if topic.look.colour.is_none() && !self.by_topic.contains_key(&topic.name) {
            if self.by_topic.len() >= MAX_TOPICS {
                self.by_topic = Arc::default();
            }
            let tint = self.next();
            Arc::make_mut(&mut self.by_topic).insert(Arc::clone(&topic.name), tint);
        }
        self.get(topic)
    }

    /// Returns the colour that is handed out next.
    fn next(&self) -> Tone {
        let free = Colour::VARIANTS.iter().filter(|it| !self.looks.uses(**it));
        let free: Vec<u8> = free.map(|it| *it as u8).collect();
        let used = self.by_topic.len();
        let any = (used % usize::from(TINTS)) as u8;
        Tone::Tint(used.checked_rem(free.len()).map_or(any, |index| free[index]))
    }
}
