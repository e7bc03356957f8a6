//! Counts the publishes of a run again, from the frames between clients and servers, by the rules under
//! *Counts* in `docs/lessons.md`.

use std::collections::{BTreeMap, BTreeSet};

use windtunnel_engine::client::{self, Call, OpId};
use windtunnel_engine::kernel::{EventId, OneShotFault, ProcId, Span, Time};
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::nats::{Message, Subject};
use windtunnel_engine::server::{self, Frame};
use windtunnel_engine::world::results::StreamKey;
use windtunnel_engine::world::{Event, EventKind, Note, World};

/// The time for which a client waits for an ack, unless its call says otherwise.
const TIMEOUT: Span = Span::secs(5);

/// Identifies a message by the index of its first publish, or else by the event that stored it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum MessageId {
    Published(usize),
    Stored(EventId),
}

/// What a publisher knows. Of the tries of a message, the greatest counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Knowledge {
    NoAckRequested,
    Open,
    NoResponders,
    Rejected,
    Unanswered,
    Acknowledged,
}

struct Publish {
    message: MessageId,
    client: ProcId,
    frame: Message,
    sent: Time,
    deadline: Time,
    knowledge: Knowledge,
    is_stored: bool,
}

/// A call that began without a connection, and has sent nothing since.
struct UnsentCall {
    client: ProcId,
    op: OpId,
    text: String,
    has_ended: bool,
}

#[derive(Default)]
pub(super) struct Publishes {
    all: Vec<Publish>,
    open: BTreeSet<usize>,
    /// The answers on their way to clients.
    answers: BTreeMap<EventId, Message>,
    subjects: BTreeMap<StreamKey, Vec<String>>,
    /// The servers that have created each stream since it was last deleted.
    creators: BTreeMap<StreamKey, BTreeSet<ProcId>>,
    /// The time of each stream's last deletion.
    deleted: BTreeMap<StreamKey, Time>,
    ids: BTreeMap<(String, String), MessageId>,
    /// The timeout of each client's last JetStream publish.
    timeouts: BTreeMap<ProcId, Span>,
    connected: BTreeSet<ProcId>,
    unsent: Vec<UnsentCall>,
    /// The messages whose first call has ended without a connection, and that were sent later.
    sent_late: BTreeSet<MessageId>,
    duplicate_faults: BTreeSet<EventId>,
}

fn has_same_content(one: &Message, other: &Message) -> bool {
    one.subject == other.subject && one.headers == other.headers && one.payload == other.payload
}

impl Publishes {
    /// Returns what the publisher of each message knows.
    pub(super) fn knowledge(&self) -> BTreeMap<MessageId, Knowledge> {
        let mut all = BTreeMap::new();
        for publish in &self.all {
            let known = all.entry(publish.message).or_insert(publish.knowledge);
            *known = publish.knowledge.max(*known);
            if self.sent_late.contains(&publish.message) {
                *known = Knowledge::Rejected.max(*known);
            }
        }
        all
    }

    /// Returns the number of calls whose message has never left its client. Some of them may be retries.
    pub(super) fn unsent_calls(&self) -> u64 {
        self.unsent.len() as u64
    }

    /// Returns the message of a publish that a stream has stored.
    pub(super) fn take_stored(&mut self, stored: &Message) -> Option<MessageId> {
        if stored.reply.is_some() {
            return Some(self.all.iter().rfind(|it| it.frame.reply == stored.reply)?.message);
        }
        let is_it = |it: &&mut Publish| {
            !it.is_stored && it.frame.reply.is_none() && it.frame.payload == stored.payload
        };
        let publish = self.all.iter_mut().find(is_it)?;
        publish.is_stored = true;
        Some(publish.message)
    }

    pub(super) fn read_subjects(&mut self, world: &World) {
        for stream in world.streams() {
            // A server that is away still has a stream that was deleted.
            let deleted = self.deleted.get(&stream.key()).copied();
            let replicas = stream.replicas.iter().map(|it| it.stream);
            let best = stream.best().map(|it| it.stream);
            if let Some(current) =
                best.into_iter().chain(replicas).find(|it| Some(it.created()) > deleted)
            {
                self.subjects.insert(stream.key(), current.config().subjects.clone());
            }
        }
    }

    pub(super) fn time_out(&mut self, now: Time) {
        self.give_up(|publish| publish.deadline <= now);
    }

    fn give_up(&mut self, is_over: impl Fn(&Publish) -> bool) {
        let over: Vec<usize> = self.open.extract_if(.., |it| is_over(&self.all[*it])).collect();
        for index in over {
            self.all[index].knowledge = Knowledge::Unanswered;
        }
    }

    pub(super) fn read(&mut self, world: &World, event: &Event) {
        self.time_out(event.at);
        let place = event.place;
        match &event.kind {
            EventKind::Sent { frame: Frame::Client(ClientOp::Pub(frame)), .. } => {
                self.read_publish(world, event, frame);
            }
            EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. } => {
                self.answers.insert(event.id, message.clone());
            }
            EventKind::Arrived { sent, .. } => {
                if let Some(answer) = self.answers.remove(sent) {
                    self.read_answer(event, &answer);
                }
            }
            EventKind::Crashed { .. } | EventKind::Removed => {
                self.connected.remove(&place);
                self.give_up(|publish| publish.client == place);
                for call in &mut self.unsent {
                    call.has_ended |= call.client == place;
                }
            }
            EventKind::OneShotSet { one_shot: OneShotFault::Twice } => {
                self.duplicate_faults.insert(event.id);
            }
            EventKind::Note(Note::Client(note)) => self.read_note(place, note),
            EventKind::Note(Note::Server(server::Note::StreamCreated { stream })) => {
                let key = StreamKey { jetstream: world.jetstream_of(place), name: stream.clone() };
                self.creators.entry(key).or_default().insert(place);
            }
            EventKind::Note(Note::Server(server::Note::StreamDeleted { stream, .. })) => {
                let key = StreamKey { jetstream: world.jetstream_of(place), name: stream.clone() };
                if self.creators.get(&key).is_some_and(|it| it.contains(&place)) {
                    self.creators.remove(&key);
                    self.subjects.remove(&key);
                    self.deleted.insert(key, event.at);
                }
                if !self.subjects.iter().any(|(key, own)| key.name == *stream && !own.is_empty()) {
                    self.ids.retain(|(name, _), _| **name != **stream);
                }
            }
            _ => {}
        }
    }

    fn read_note(&mut self, client: ProcId, note: &client::Note) {
        match note {
            client::Note::Connected { .. } => {
                self.connected.insert(client);
                self.unsent.retain(|call| call.client != client || call.has_ended);
            }
            client::Note::Disconnected { .. } => {
                self.connected.remove(&client);
            }
            client::Note::OpStarted { op, call } => {
                let timeout = match **call {
                    Call::JsPublish { timeout, .. } => timeout,
                    Call::Upload(_) | Call::Kv(_) => None,
                    _ => return,
                };
                self.timeouts.insert(client, timeout.unwrap_or(TIMEOUT));
                if let Call::JsPublish { message, .. } = &**call
                    && !self.connected.contains(&client)
                {
                    let text = message.text.replace("{{Count}}", "1");
                    self.unsent.push(UnsentCall { client, op: *op, text, has_ended: false });
                }
            }
            client::Note::OpEnded { op, .. } => {
                for call in &mut self.unsent {
                    call.has_ended |= call.client == client && call.op == *op;
                }
            }
            _ => {}
        }
    }

    /// Returns the name of the stream that takes a subject; that of the client's JetStream if several do.
    fn stream_for(&self, world: &World, client: ProcId, subject: &Subject) -> Option<String> {
        let subject = subject
            .split_once(".API.$")
            .map_or(&**subject, |(prefix, _)| &subject[prefix.len() + ".API.".len()..]);
        if ["$JS.", "$SYS.", "_INBOX."].iter().any(|prefix| subject.starts_with(prefix)) {
            return None;
        }
        let takers =
            self.subjects.iter().filter(|(_, own)| own.iter().any(|it| matches(it, subject)));
        let (key, _) = takers.min_by_key(|(key, _)| key.jetstream != world.jetstream_of(client))?;
        Some(key.name.to_string())
    }

    fn read_publish(&mut self, world: &World, event: &Event, frame: &Message) {
        let client = event.place;
        let is_duplicate = event.cause.is_some_and(|cause| self.duplicate_faults.remove(&cause));
        let stream = self.stream_for(world, client, &frame.subject);
        let is_internal =
            ["$JS.", "$SYS.", "_INBOX."].iter().any(|it| frame.subject.starts_with(it));
        let awaits_ack =
            frame.reply.is_some() && !is_internal && self.timeouts.contains_key(&client);
        if stream.is_none() && !awaits_ack {
            return;
        }
        let index = self.all.len();
        let earlier =
            self.all.iter().rfind(|it| it.client == client && has_same_content(&it.frame, frame));
        let has_failed =
            |it: &Publish| matches!(it.knowledge, Knowledge::NoResponders | Knowledge::Unanswered);
        let repeated = earlier.filter(|it| is_duplicate || has_failed(it));
        let mut message = repeated.map_or(MessageId::Published(index), |it| it.message);
        if let Some(id) = frame.header("Nats-Msg-Id") {
            message =
                *self.ids.entry((stream.unwrap_or_default(), id.to_owned())).or_insert(message);
        }
        let is_failed_call = |call: &UnsentCall| {
            call.has_ended && call.client == client && call.text == frame.text()
        };
        if let Some(call) = self.unsent.iter().position(is_failed_call) {
            self.unsent.remove(call);
            self.sent_late.insert(message);
        }
        let mut knowledge = Knowledge::NoAckRequested;
        if frame.reply.is_some() {
            knowledge = Knowledge::Open;
            self.open.insert(index);
        }
        self.all.push(Publish {
            message,
            client,
            frame: frame.clone(),
            sent: event.at,
            deadline: event.at + self.timeouts.get(&client).copied().unwrap_or(TIMEOUT),
            knowledge,
            is_stored: false,
        });
    }

    fn read_answer(&mut self, event: &Event, answer: &Message) {
        let is_asked = |index: &&usize| {
            let publish = &self.all[**index];
            publish.client == event.place && publish.frame.reply.as_ref() == Some(&answer.subject)
        };
        let Some(&index) = self.open.iter().find(is_asked) else { return };
        let knowledge = match PubAck::in_answer(answer) {
            Some(PubAck { error: None, .. }) => Knowledge::Acknowledged,
            Some(_) => Knowledge::Rejected,
            None if answer.status().is_some() => Knowledge::NoResponders,
            None => return,
        };
        self.open.remove(&index);
        self.all[index].knowledge = knowledge;
        if knowledge != Knowledge::Acknowledged {
            return;
        }
        // A client that sends the chunks of an object at once waits as long as acks keep coming.
        let sent = self.all[index].sent;
        for other in &self.open {
            let other = &mut self.all[*other];
            if other.client == event.place && other.sent == sent {
                other.deadline = other.deadline.max(event.at + TIMEOUT);
            }
        }
    }
}
