//! Message IDs. A stream takes two publishes with one ID for one message. The record does so only if their
//! subjects and payloads match too, and otherwise counts the second as dropped.

use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::jetstream::stream::MSG_ID;
use crate::kernel::Time;
use crate::nats::Message;

use super::failovers::Failovers;
use super::messages::{Dropped, MessageId, Messages, digest};
use super::placements::Placements;
use super::{APP_MSG_ID, HistoryPoint, StreamKey, TrackedMessage};

/// The messages that have an ID, by the digest of their ID, subject and payload, and by the stream that they
/// were sent to. The stream is `None` if none took their subject.
#[derive(Debug, Clone, Default)]
pub(super) struct MessageIds(CowMap<(u64, Option<StreamKey>), MessageId>);

/// Returns the ID that the publisher has given a message, if any.
fn id_of(message: &Message) -> Option<&str> {
    message.header(MSG_ID).or_else(|| message.header(APP_MSG_ID)).filter(|id| !id.is_empty())
}

/// Returns the digest of a message's ID, subject and payload, if the message has an ID.
fn identity(message: &Message) -> Option<u64> {
    Some(digest(&[id_of(message)?.as_bytes(), message.subject.as_bytes(), &message.payload]))
}

impl MessageIds {
    pub(super) fn has_id(message: &Message) -> bool {
        id_of(message).is_some()
    }

    /// Returns the message of which a publish to `stream` is another try, judging by its ID.
    pub(super) fn find(
        &self,
        messages: &Messages,
        failovers: &Failovers,
        stream: Option<&StreamKey>,
        publish: &Message,
    ) -> Option<MessageId> {
        let identity = identity(publish)?;
        if let Some(id) = self.0.get(&(identity, stream.cloned())) {
            return Some(*id);
        }
        let stream = stream?;
        let equals = self.0.iter_from(&(identity, None));
        for ((_, first_stream), id) in equals.take_while(|((other, _), _)| *other == identity) {
            let is_copied = messages
                .get(*id)
                .is_some_and(|message| message.placements.iter().any(|it| it.stream == *stream));
            if is_copied || first_stream.as_ref().is_some_and(|it| failovers.connects(it, stream)) {
                return Some(*id);
            }
        }
        None
    }

    /// Records the message that a publish to `stream` belongs to, if the publish has an ID.
    pub(super) fn insert(&mut self, stream: Option<&StreamKey>, publish: &Message, id: MessageId) {
        if let Some(identity) = identity(publish) {
            self.0.insert((identity, stream.cloned()), id);
        }
    }

    /// Forgets the IDs of messages that are forgotten.
    pub(super) fn forget(&mut self, messages: &Messages) {
        self.0.retain(|_, id| messages.get(*id).is_some());
    }
}

/// Reads the ack with which `stream` says that it knows `msg_id` from its message `seq`. If that message has
/// other content than the message `id`, records the drop and returns true.
pub(super) fn record_if_dropped(
    messages: &mut Messages,
    placements: &Placements,
    id: MessageId,
    stream: &StreamKey,
    (msg_id, seq): (&Arc<str>, u64),
    moment: HistoryPoint,
) -> bool {
    let Some((earlier, earlier_id)) = placements.latest(stream, seq, Time::MAX) else {
        return false;
    };
    let content = |message: &TrackedMessage| (Arc::clone(&message.subject), message.payload);
    let Some(earlier_content) = messages.get(earlier_id).map(content) else { return false };
    if messages.get(id).is_none_or(|message| content(message) == earlier_content) {
        return false;
    }
    let dropped = Dropped { stream: stream.clone(), id: Arc::clone(msg_id), earlier, moment };
    messages.update(id, |message| _ = message.mistaken.get_or_insert(Box::new(dropped)));
    true
}
