//! Lost updates: a client reads a key, and then puts a value over one that it has not seen.
//!
//! Each put builds on a revision: the one that its client has just read, or else the one before it. The
//! revisions that the newest one does not build on, directly or not, have left no trace in the value.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::nats::api::MsgGetRequest;
use crate::nats::api::response::MsgGetResponse;
use crate::nats::{LAST_SUBJECT_SEQUENCE, Message, Subject};

use super::messages::{MessageId, Messages};
use super::{HistoryPoint, Placement, StreamKey};

/// The number of a key's latest revisions that are compared.
const MAX_REVISIONS: usize = 64;

/// A client's last get of a key.
#[derive(Debug, Clone)]
struct Get {
    subject: Subject,
    reply: Subject,
    /// The revision in the answer, 0 for a missing key; `None` until the answer is sent.
    revision: Option<u64>,
}

/// A revision of a key, with the revision that its writer had seen.
#[derive(Debug, Clone, Copy)]
struct Revision {
    number: u64,
    message: MessageId,
    builds_on: u64,
}

/// The gets of clients, and the latest revisions of the keys that were written after a get.
#[derive(Debug, Clone, Default)]
pub(super) struct LostUpdates {
    /// By the name of the client.
    gets: BTreeMap<Arc<str>, Get>,
    keys: CowMap<(StreamKey, Subject), Arc<Vec<Revision>>>,
}

/// Returns the subject of the key whose latest value a request asks for.
fn requested_key(request: &Message) -> Option<Subject> {
    let (_, endpoint) = request.subject.strip_prefix("$JS")?.split_once(".API.")?;
    let rest =
        endpoint.strip_prefix("DIRECT.GET.KV_").or(endpoint.strip_prefix("STREAM.MSG.GET.KV_"))?;
    match rest.split_once('.') {
        Some((_, subject)) => Some(subject.into()),
        None => Some(MsgGetRequest::decode_direct(&request.payload).ok()?.last_by_subj.into()),
    }
}

/// Returns the revision in the answer to a get; 0 if it has none.
fn revision_in(answer: &Message) -> u64 {
    let direct = answer.header("Nats-Sequence").and_then(|seq| seq.parse().ok());
    let of_api =
        || Some(serde_json::from_slice::<MsgGetResponse>(&answer.payload).ok()?.message?.seq);
    direct.or_else(of_api).unwrap_or(0)
}

impl LostUpdates {
    /// Reads a message that a client sends, in case it gets a key.
    pub(super) fn read_request(&mut self, client: &str, request: &Message) {
        if let Some((subject, reply)) = requested_key(request).zip(request.reply.clone()) {
            self.gets.insert(client.into(), Get { subject, reply, revision: None });
        }
    }

    /// Reads a message that a server sends to a client, in case it answers a get.
    pub(super) fn read_answer(&mut self, answer: &Message) {
        let mut open = self.gets.values_mut().filter(|get| get.revision.is_none());
        if let Some(get) = open.find(|get| get.reply == answer.subject) {
            get.revision = Some(revision_in(answer));
        }
    }

    /// Records that a stream has stored a client's message.
    pub(super) fn record_stored(
        &mut self,
        messages: &mut Messages,
        id: MessageId,
        placement: &Placement,
        message: &Message,
    ) {
        let number = placement.id.seq;
        if !message.subject.starts_with("$KV.") {
            return;
        }
        let key = (placement.stream.clone(), Arc::clone(&message.subject));
        let is_of_key = |get: &Get| get.subject == message.subject;
        if self.keys.get(&key).is_none() && !self.gets.values().any(is_of_key) {
            return;
        }
        let client = messages.get(id).and_then(|tracked| tracked.client.clone());
        let client = client.filter(|client| self.gets.get(client).is_some_and(is_of_key));
        let read_revision = client.and_then(|client| self.gets.remove(&client)?.revision);
        // The stream has checked an update's revision itself, and a delete is meant for any value.
        let is_unconditional_put =
            [LAST_SUBJECT_SEQUENCE, "KV-Operation"].iter().all(|it| message.header(it).is_none());
        let mut revisions = self.keys.remove(&key).map(Arc::unwrap_or_clone).unwrap_or_default();
        // A bucket that has lost messages, uses their numbers again.
        revisions.retain(|old| old.number < number);
        let previous = revisions.last().map_or(0, |last| last.number);
        let builds_on =
            if is_unconditional_put { read_revision.unwrap_or(previous) } else { previous };
        revisions.drain(..revisions.len().saturating_sub(MAX_REVISIONS));
        revisions.push(Revision { number, message: id, builds_on });
        if builds_on < previous {
            mark_lost_revisions(messages, &revisions, placement.moment);
        }
        self.keys.insert(key, Arc::new(revisions));
    }
}

/// Marks the revisions that the last one does not build on as overwritten, and clears the mark of the others.
fn mark_lost_revisions(messages: &mut Messages, revisions: &[Revision], moment: HistoryPoint) {
    let mut newest_kept = u64::MAX;
    for revision in revisions.iter().rev() {
        let is_lost = revision.number > newest_kept;
        if !is_lost {
            newest_kept = revision.builds_on;
        }
        if messages.get(revision.message).is_some_and(|it| it.overwritten.is_some() != is_lost) {
            messages.update(revision.message, |it| it.overwritten = is_lost.then_some(moment));
        }
    }
}
