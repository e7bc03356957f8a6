//! The messages that clients have published, and the outcomes that their calls have reported.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::kv::KvResult;
use windtunnel_engine::client::{self, Call, CallOutcome, Draft};
use windtunnel_engine::kernel::EventId;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::nats::{Headers, Message};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::results::Count;
use windtunnel_engine::world::{EventKind, Note, World};

use super::assets::{Assets, StreamIndex};

/// The header that tells apart publishes with equal payloads. Mirrors and sources copy it.
pub(crate) const SERIAL: &str = "Serial";
/// The outcomes of a publish. Of a message's publishes, the one that is last in this list counts.
const OUTCOMES: [Count; 4] =
    [Count::NoAckRequested, Count::Rejected, Count::Unanswered, Count::Acknowledged];

/// An index into [`Publishes::messages`].
pub(super) type MessageIndex = usize;
/// Identifies a publish and its retries: its payload and its [`SERIAL`].
type Tag = (String, Option<String>);

/// A message, which one or more publishes have carried.
#[derive(PartialEq, Eq)]
pub(super) struct Published {
    pub(super) payload: String,
    pub(super) subject: String,
    pub(super) id: Option<String>,
    /// The latest stream for its subject at the time of the publish.
    pub(super) stream: Option<StreamIndex>,
}

struct Publish {
    message: MessageIndex,
    last_sent: Option<EventId>,
    /// True if a fault has sent its last frame twice. Its call reports only the first answer.
    is_doubled: bool,
    /// `None` if its call has not said, because the client crashed, for example.
    outcome: Option<Count>,
}

#[derive(Default)]
pub(super) struct Publishes {
    pub(super) messages: Vec<Published>,
    by_tag: BTreeMap<Tag, Publish>,
}

fn tag(message: &Message) -> Tag {
    (message.text().into_owned(), message.header(SERIAL).map(str::to_owned))
}

/// Returns the message with this number in a call, counted from 1.
fn numbered(draft: &Draft, number: usize) -> Message {
    let text = draft.text.replace("{{Count}}", &number.to_string());
    Message::new(draft.subject.as_str(), text).with_headers(Headers::new(draft.headers.clone()))
}

/// Returns the publishes of a call for which its outcome has an answer.
fn answers(call: &Call, outcome: &CallOutcome) -> Vec<(Tag, Count)> {
    match (call, outcome) {
        (Call::Kv(op), CallOutcome::Kv(Ok(KvResult::Revision(_)))) => {
            vec![((op.value.clone(), None), Count::Acknowledged)]
        }
        (Call::Kv(op), CallOutcome::TimedOut { .. }) => {
            vec![((op.value.clone(), None), Count::Unanswered)]
        }
        (Call::JsPublish { message, count, .. }, _) => {
            let (acks, last) = match outcome {
                CallOutcome::Acked { acks, .. } => (&acks[..], None),
                CallOutcome::TimedOut { replies, .. } => (&replies[..], Some(Count::Unanswered)),
                // The outcome does not say how many acks came before.
                CallOutcome::NoResponders if *count == 1 => (&[][..], Some(Count::Rejected)),
                _ => return Vec::new(),
            };
            let answer = |ack| match PubAck::in_answer(ack).unwrap().error {
                Some(_) => Count::Rejected,
                None => Count::Acknowledged,
            };
            let tags = (1..).map(|number| tag(&numbered(message, number)));
            tags.zip(acks.iter().map(answer).chain(last)).collect()
        }
        _ => Vec::new(),
    }
}

fn rank(outcome: Option<Count>) -> Option<usize> {
    OUTCOMES.into_iter().position(|it| Some(it) == outcome)
}

impl Publishes {
    pub(super) fn new(world: &World, assets: &Assets) -> Self {
        let mut publishes = Self::default();
        let mut calls = BTreeMap::new();
        let mut replies = BTreeSet::new();
        let mut last_retries = BTreeMap::new();
        for event in world.sim().trace().iter() {
            match &event.kind {
                EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. }
                    if !message.subject.starts_with("$JS.") =>
                {
                    let publish = publishes.add(assets, message, event.id);
                    publish.last_sent = Some(event.id);
                    publish.is_doubled = !replies.insert(&message.reply);
                    if message.reply.is_none() {
                        publish.outcome = Some(Count::NoAckRequested);
                    }
                }
                EventKind::Note(Note::Client(client::Note::OpStarted { op, call })) => {
                    calls.insert((event.place, *op), call);
                    // The first message counts as published while it waits for a connection.
                    if let Call::JsPublish { message, .. } = &**call {
                        publishes.add(assets, &numbered(message, 1), event.id);
                    }
                }
                EventKind::Note(Note::Client(client::Note::Retried { op, .. })) => {
                    last_retries.insert((event.place, *op), event.id);
                }
                EventKind::Note(Note::Client(client::Note::OpEnded { op, outcome })) => {
                    let key = (event.place, *op);
                    for (tag, mut answer) in answers(calls[&key], outcome) {
                        let Some(publish) = publishes.by_tag.get_mut(&tag) else { continue };
                        if answer == Count::Rejected && publish.is_doubled {
                            continue;
                        }
                        // A try that has never left the client cannot have been stored.
                        if answer == Count::Unanswered
                            && publish.last_sent <= last_retries.get(&key).copied()
                        {
                            answer = Count::Rejected;
                        }
                        if rank(Some(answer)) > rank(publish.outcome) {
                            publish.outcome = Some(answer);
                        }
                    }
                }
                _ => {}
            }
        }
        publishes
    }

    /// Returns the publish of a message, and adds both if they are new.
    fn add(&mut self, assets: &Assets, sent: &Message, event: EventId) -> &mut Publish {
        self.by_tag.entry(tag(sent)).or_insert_with(|| {
            let new = Published {
                payload: sent.text().into_owned(),
                subject: sent.subject.to_string(),
                id: sent.header("Nats-Msg-Id").map(str::to_owned),
                stream: assets.streams.iter().rposition(|stream| {
                    stream.creation.requested < event
                        && stream.config.subjects.iter().any(|it| matches(it, &sent.subject))
                }),
            };
            let known = self.messages.iter().position(|it| it.id.is_some() && *it == new);
            let message = known.unwrap_or(self.messages.len());
            if known.is_none() {
                self.messages.push(new);
            }
            Publish { message, last_sent: None, is_doubled: false, outcome: None }
        })
    }

    /// Returns the published message of which this is the original, a copy or a delivery.
    pub(super) fn identify(&self, message: &Message) -> MessageIndex {
        let publish = self.by_tag.get(&tag(message));
        publish.unwrap_or_else(|| panic!("no client has published {message:?}")).message
    }

    /// Returns the outcome of a message, if the calls of its publishers decide it.
    pub(super) fn outcome(&self, message: MessageIndex) -> Option<Count> {
        let publishes = self.by_tag.values().filter(|it| it.message == message);
        let mut outcomes = publishes.map(|it| it.outcome);
        let best = outcomes.clone().max_by_key(|it| rank(*it))??;
        if best != Count::Acknowledged && outcomes.any(|it| it.is_none()) {
            return None;
        }
        Some(best)
    }
}
