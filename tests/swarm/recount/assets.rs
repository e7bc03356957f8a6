//! The streams and consumers that clients have created, from their API requests and the answers.

use std::collections::BTreeMap;

use serde_json::Value;
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::{ConsumerConfig, ConsumerCreateRequest, StreamConfig};
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::{EventKind, JetStreamId, World};

/// An index into [`Assets::streams`]. A stream that is created again gets another index.
pub(super) type StreamIndex = usize;

pub(super) struct Stream {
    pub(super) jetstream: JetStreamId,
    pub(super) config: StreamConfig,
    pub(super) creation: Change,
}

pub(super) struct Consumer {
    pub(super) stream: StreamIndex,
    pub(super) name: String,
    pub(super) config: ConsumerConfig,
    pub(super) creation: Change,
    pub(super) deletion: Option<Change>,
}

/// A request that no server has refused. It took effect between its two events.
#[derive(Clone, Copy)]
pub(super) struct Change {
    pub(super) requested: EventId,
    /// `None` if no answer came, so that the request may have had no effect.
    pub(super) confirmed: Option<EventId>,
}

/// All streams and consumers that ever existed, in the order of their creation.
#[derive(Default)]
pub(super) struct Assets {
    pub(super) streams: Vec<Stream>,
    pub(super) consumers: Vec<Consumer>,
}

struct Request<'a> {
    jetstream: JetStreamId,
    message: &'a Message,
    change: Change,
    answer: Value,
}

/// Returns the API requests of all clients, oldest first.
fn requests(world: &World) -> Vec<Request<'_>> {
    let mut by_reply = BTreeMap::new();
    for event in world.sim().trace().iter() {
        match &event.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), to, .. }
                if message.subject.starts_with("$JS.API.")
                    && !message.subject.contains(".MSG.")
                    && let Some(reply) = &message.reply =>
            {
                by_reply.entry(reply).or_insert_with(|| Request {
                    jetstream: world.jetstream_of(*to),
                    message,
                    change: Change { requested: event.id, confirmed: None },
                    answer: Value::Null,
                });
            }
            EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. }
                if let Some(request) = by_reply.get_mut(&message.subject)
                    && request.change.confirmed.is_none() =>
            {
                request.change.confirmed = Some(event.id);
                request.answer = serde_json::from_slice(&message.payload).unwrap_or_default();
            }
            _ => {}
        }
    }
    let mut requests: Vec<Request<'_>> = by_reply.into_values().collect();
    requests.sort_by_key(|request| request.change.requested);
    requests
}

impl Assets {
    pub(super) fn new(world: &World) -> Self {
        let mut assets = Self::default();
        let mut creation_times = BTreeMap::new();
        for Request { jetstream, message, change, answer } in requests(world) {
            if change.confirmed.is_some() && (answer.is_null() || answer["error"].is_object()) {
                continue;
            }
            let subject = message.subject.replace(".DURABLE.", ".");
            // To create what exists already succeeds, with the original time of creation.
            if let Some(time) = answer["created"].as_str().map(str::to_owned)
                && creation_times.insert((jetstream, subject.clone()), time.clone()) == Some(time)
            {
                continue;
            }
            let find = |name| assets.stream_at(jetstream, name, change.requested);
            match subject.split('.').skip(2).collect::<Vec<_>>()[..] {
                ["STREAM", "CREATE", _] => {
                    let config = serde_json::from_slice(&message.payload).unwrap();
                    assets.streams.push(Stream { jetstream, config, creation: change });
                }
                ["CONSUMER", "CREATE", stream, name, ..] if let Some(stream) = find(stream) => {
                    let request: ConsumerCreateRequest =
                        serde_json::from_slice(&message.payload).unwrap();
                    assets.consumers.push(Consumer {
                        stream,
                        name: name.to_owned(),
                        config: request.config,
                        creation: change,
                        deletion: None,
                    });
                }
                ["CONSUMER", "DELETE", stream, name] if let Some(stream) = find(stream) => {
                    for consumer in &mut assets.consumers {
                        if consumer.stream == stream && consumer.name == name {
                            consumer.deletion.get_or_insert(change);
                        }
                    }
                }
                _ => {}
            }
        }
        assets
    }

    /// Returns the latest stream that was created under a name before an event.
    pub(super) fn stream_at(
        &self,
        jetstream: JetStreamId,
        name: &str,
        event: EventId,
    ) -> Option<StreamIndex> {
        self.streams.iter().rposition(|it| {
            it.jetstream == jetstream && it.config.name == name && it.creation.requested < event
        })
    }

    pub(super) fn consumers_of(&self, stream: StreamIndex) -> impl Iterator<Item = &Consumer> {
        self.consumers.iter().filter(move |it| it.stream == stream)
    }
}
