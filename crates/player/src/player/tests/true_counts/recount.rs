//! Finds out again where each message is, from the trace and from the stores, logs and links of a world.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::jetstream::raft::EntryData;
use windtunnel_engine::jetstream::sourcing::parse_source_header;
use windtunnel_engine::jetstream::store::StoredId;
use windtunnel_engine::jetstream::stream::{Publication, StreamCommand};
use windtunnel_engine::kernel::{EventId, ProcState, Span};
use windtunnel_engine::nats::api::{Limit, StreamSource};
use windtunnel_engine::nats::{Delivery, Message};
use windtunnel_engine::server::{self, GroupEntry, Removal, SourcingNote};
use windtunnel_engine::world::results::StreamKey;
use windtunnel_engine::world::{Event, EventKind, Note, Replica, StreamView, World};

use super::publishes::{MessageId, Publishes};

/// A sequence under which a stream has stored a message.
#[derive(Debug)]
pub(super) struct Place {
    pub(super) stream: StreamKey,
    pub(super) id: StoredId,
    pub(super) message: MessageId,
    pub(super) content: Message,
    pub(super) is_copy: bool,
    pub(super) stored: EventId,
    pub(super) removed: Option<EventId>,
    /// True if it was removed for a later revision of its key, or by a rollup.
    pub(super) is_superseded: bool,
    /// True if another stream has taken the name of its stream since.
    is_of_earlier_stream: bool,
}

/// A mirror or source that has been seen at work.
struct Follower {
    copy: StreamKey,
    source: StreamSource,
    origin: Option<StreamKey>,
    first_seen: EventId,
}

#[derive(Default)]
pub(super) struct Recount {
    pub(super) publishes: Publishes,
    pub(super) places: Vec<Place>,
    /// The indices of the places.
    by_id: BTreeMap<(StoredId, StreamKey), usize>,
    by_message: BTreeMap<MessageId, Vec<usize>>,
    followers: Vec<Follower>,
    /// The event that first created a stream of each name.
    pub(super) created: BTreeMap<StreamKey, EventId>,
    deleted: BTreeSet<StreamKey>,
    next_event: u64,
}

/// Returns the messages in a replica's Raft log that it has not applied yet.
fn unapplied<'a>(replica: &Replica<'a>) -> Vec<&'a Publication> {
    let Some(raft) = replica.raft else { return Vec::new() };
    let mut found = Vec::new();
    for entry in (raft.applied() + 1..=raft.last_index()).filter_map(|index| raft.entry(index)) {
        let EntryData::Normal(GroupEntry::Stream(command)) = &entry.data else { continue };
        match &**command {
            StreamCommand::Publish(publication) | StreamCommand::Copy { publication, .. } => {
                found.push(publication);
            }
            StreamCommand::Batch(batch) => found.extend(&batch.messages),
            _ => {}
        }
    }
    found
}

impl Place {
    pub(super) fn is_in(&self, replica: &Replica<'_>) -> bool {
        replica.stream.store().get(self.id.seq).is_some_and(|it| it.id() == self.id)
    }

    /// Returns whether a replica has it in its store or its log.
    pub(super) fn is_on_a_server(&self, stream: &StreamView<'_>) -> bool {
        let is_it =
            |it: &&Publication| it.at == self.id.at && it.message.payload == self.content.payload;
        stream
            .replicas
            .iter()
            .any(|replica| self.is_in(replica) || unapplied(replica).iter().any(is_it))
    }

    /// Returns whether a link, a frozen server, or the log, the queue or the slow disk of a copy may have it.
    pub(super) fn may_be_on_its_way(&self, world: &World, copy: &StreamView<'_>) -> bool {
        let is_carried = |(sent, _): &(EventId, _)| {
            let EventKind::Sent { frame, .. } = &world.sim().trace().get(*sent).unwrap().kind
            else {
                return false;
            };
            let delivery = frame.message().and_then(Delivery::from_message);
            delivery.is_some_and(|it| it.stream_seq == self.id.seq && it.stored == self.id.at)
        };
        let has_slow_disk =
            |it: &Replica<'_>| world.server(it.server).unwrap().disk_latency() > Span::ZERO;
        // Within a server, a message takes 10 µs from its origin to a copy.
        let is_queued = world.now().since(self.id.at) < Span::micros(10);
        let mut logged = copy.replicas.iter().flat_map(unapplied);
        logged.any(|it| it.message.payload == self.content.payload)
            || world.servers().any(|(_, state, _)| state == ProcState::Paused)
            || is_queued
            || copy.replicas.iter().any(has_slow_disk)
            || world.sim().in_flight().iter().any(is_carried)
    }
}

impl Recount {
    /// Reads the events since the last call.
    pub(super) fn read(&mut self, world: &World) {
        let trace = world.sim().trace();
        assert!(trace.first().0 <= self.next_event, "the trace has forgotten events");
        self.publishes.read_subjects(world);
        for event in trace.since(EventId(self.next_event)) {
            self.publishes.read(world, event);
            if let EventKind::Note(Note::Server(note)) = &event.kind {
                self.read_note(world, event, note);
            }
        }
        self.next_event = trace.len();
        self.publishes.time_out(world.now());
        self.followers.retain(|follower| {
            let config = world.stream_by_key(&follower.copy).and_then(|it| it.config());
            config.is_some_and(|it| {
                it.mirror.iter().chain(&it.sources).any(|it| *it == follower.source)
            })
        });
    }

    pub(super) fn place(&self, stream: &StreamKey, id: StoredId) -> Option<&Place> {
        Some(&self.places[*self.by_id.get(&(id, stream.clone()))?])
    }

    pub(super) fn places_of(&self, message: MessageId) -> impl Iterator<Item = &Place> + Clone {
        self.by_message.get(&message).into_iter().flatten().map(|index| &self.places[*index])
    }

    /// Returns the messages of an origin that a mirror or source must copy, and has never stored. Those from
    /// before it began are left out, unless it is a mirror and they were still there.
    pub(super) fn uncopied(
        &self,
        copy: &StreamView<'_>,
        source: &StreamSource,
        origin: &StreamKey,
    ) -> BTreeSet<MessageId> {
        let key = copy.key();
        let mut uncopied = BTreeSet::new();
        let follower = self.followers.iter().find(|it| it.copy == key && it.source == *source);
        let Some(Follower { first_seen, .. }) = follower else { return uncopied };
        let is_mirror = copy.config().unwrap().mirror.is_some();
        for place in &self.places {
            let is_in_time =
                place.stored > *first_seen || (is_mirror && place.removed > Some(*first_seen));
            if place.stream == *origin
                && is_in_time
                && !place.is_superseded
                && source.matches(&place.content.subject)
                && !source.starts_after(place.id.seq, place.id.at)
                && self
                    .places_of(place.message)
                    .all(|it| it.stream != key || it.is_of_earlier_stream)
            {
                uncopied.insert(place.message);
            }
        }
        uncopied
    }

    fn read_note(&mut self, world: &World, event: &Event, note: &server::Note) {
        let Some(name) = note.stream() else { return };
        let stream = StreamKey { jetstream: world.jetstream_of(event.place), name: name.clone() };
        match note {
            server::Note::StreamCreated { .. } => {
                if self.deleted.remove(&stream) {
                    for place in &mut self.places {
                        place.is_of_earlier_stream |= place.stream == stream;
                    }
                }
                self.created.entry(stream).or_insert(event.id);
            }
            server::Note::Stored { seq, publication, .. } => {
                self.read_stored(event, stream, *seq, publication);
            }
            server::Note::Unwanted { seq, publication, .. } => {
                self.read_stored(event, stream.clone(), *seq, publication);
                self.read_removal(event, &stream, StoredId { seq: *seq, at: publication.at });
            }
            server::Note::Removed { messages, reason, .. } => {
                for removed in messages.iter() {
                    let Some(place) = self.read_removal(event, &stream, removed.id) else {
                        continue;
                    };
                    place.is_superseded = match removed.limit {
                        Some(Limit::MessagesPerSubject(_)) => {
                            place.content.subject.starts_with("$KV.")
                        }
                        Some(_) => false,
                        None => *reason == Removal::Rollup,
                    };
                }
            }
            server::Note::StreamDeleted { messages, .. } => {
                for id in messages.iter() {
                    self.read_removal(event, &stream, *id);
                }
                self.followers.retain(|it| it.copy != stream);
                self.deleted.insert(stream);
            }
            server::Note::Sourcing { source, what: SourcingNote::Asked, .. }
                if !self.followers.iter().any(|it| it.copy == stream && it.source == **source) =>
            {
                let source = StreamSource::clone(source);
                let jetstream = world.origin_jetstream(stream.jetstream.first_cluster(), &source);
                let origin = jetstream
                    .map(|jetstream| StreamKey { jetstream, name: source.name.as_str().into() });
                self.followers.push(Follower {
                    copy: stream,
                    source,
                    origin,
                    first_seen: event.id,
                });
            }
            _ => {}
        }
    }

    /// Records a removal, and returns its place unless another replica was first.
    fn read_removal(
        &mut self,
        event: &Event,
        stream: &StreamKey,
        id: StoredId,
    ) -> Option<&mut Place> {
        let place = &mut self.places[*self.by_id.get(&(id, stream.clone()))?];
        if place.removed.is_some() {
            return None;
        }
        place.removed = Some(event.id);
        Some(place)
    }

    fn read_stored(
        &mut self,
        event: &Event,
        stream: StreamKey,
        seq: u64,
        publication: &Publication,
    ) {
        let id = StoredId { seq, at: publication.at };
        // A mirror can store again what an earlier stream of its name had, with the same sequence and time.
        let is_copying = self.followers.iter().any(|it| it.copy == stream);
        if self.place(&stream, id).is_some_and(|it| !(it.is_of_earlier_stream && is_copying)) {
            return;
        }
        let content = Message::clone(&publication.message);
        let original = self.original_of(&stream, id, &content);
        let message = original
            .or_else(|| self.publishes.take_stored(&content))
            .unwrap_or(MessageId::Stored(event.id));
        self.by_id.insert((id, stream.clone()), self.places.len());
        self.by_message.entry(message).or_default().push(self.places.len());
        self.places.push(Place {
            stream,
            id,
            message,
            content,
            is_copy: original.is_some(),
            stored: event.id,
            removed: None,
            is_superseded: false,
            is_of_earlier_stream: false,
        });
    }

    /// Returns the message of which a stream has stored a copy. A mirror keeps its sequence and time, and a
    /// source names its origin in a header.
    fn original_of(&self, stream: &StreamKey, id: StoredId, copy: &Message) -> Option<MessageId> {
        if copy.reply.is_some() {
            return None;
        }
        let source = copy.header("Nats-Stream-Source").and_then(parse_source_header);
        let is_named = |place: &Place| {
            source.as_ref().is_some_and(|(name, position)| {
                position.seq == place.id.seq
                    && name.split([' ', ':']).next() == Some(&place.stream.name)
            })
        };
        let is_original = |place: &&Place| {
            place.stream != *stream
                && place.content.payload == copy.payload
                && (place.id == id || is_named(place))
        };
        // Unrelated streams can store equal payloads under the same sequence at the same time.
        let is_in_origin = |place: &&Place| {
            self.followers
                .iter()
                .any(|it| it.copy == *stream && it.origin.as_ref() == Some(&place.stream))
        };
        Some(self.places.iter().filter(is_original).max_by_key(is_in_origin)?.message)
    }
}
