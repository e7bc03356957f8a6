//! Publishes and their answers, as a client sees them on the wire: decides which message a publish belongs
//! to, and what its publisher knows.

use std::cell::LazyCell;
use std::sync::Arc;

use crate::jetstream::cow::CowMap;
use crate::jetstream::stream::{MSG_ID, parse_fast_batch_reply};
use crate::kernel::{EventId, ProcId, ProcState, SortedMap, Span, Time};
use crate::nats::api::PubAck;
use crate::nats::{LAST_SUBJECT_SEQUENCE, Message, NO_RESPONDERS, Subject};
use crate::world::{Event, World};

use super::failovers::Failovers;
use super::message_ids::{MessageIds, record_if_dropped};
use super::messages::{AckedPosition, MessageId, Messages, digest};
use super::outages::{Outages, Publisher};
use super::placements::Placements;
use super::programs::{OpenPublishes, SHORTEST_TIMEOUT, earliest_timeout};
use super::request::last_note;
use super::subjects::Subjects;
use super::{HistoryPoint, PublishOutcome, StreamAddress, StreamKey, TrackedMessage};

/// The time for which a client waits for an ack. Frames do not show when it gives up; this is the default of
/// nats.go, nats-py and the simulated clients.
const ACK_TIMEOUT: Span = Span::secs(5);

/// What connects a publish with its answer and with the message that a stream stores.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Correlation {
    Reply(Subject),
    /// Without a reply subject, the digest of the payload. A stream may change the subject and the headers.
    Payload(u64),
}

/// The correlation of a publish, and the event that sent it: a client may use a reply subject more than once.
type AttemptKey = (Correlation, EventId);

/// One publish of a message.
#[derive(Debug, Clone)]
struct Attempt {
    /// `None` for a frame that only ends a batch.
    message: Option<MessageId>,
    client: ProcId,
    client_name: Arc<str>,
    /// The stream that the publish is meant for; `None` if no stream has had its subject.
    stream: Option<StreamKey>,
    sent: HistoryPoint,
    subject: Subject,
    /// Its `Nats-Msg-Id`.
    msg_id: Option<Arc<str>>,
    /// The digest of its payload.
    payload: u64,
    /// The digest of its subject, headers and payload together.
    content: u64,
    /// The digest of a [`conditional_put`], if it creates its key.
    create: Option<u64>,
    /// The digest of its batch's ID.
    batch: Option<u64>,
    /// True while the client waits for an answer.
    is_awaited: bool,
    /// True if it is known to have a timeout of its own, which the acks of other publishes do not extend.
    has_own_timeout: bool,
    /// True if the streams of several clusters take its subject: another may store it after the first ack.
    is_shared: bool,
    /// The stream that has stored it.
    stored_in: Option<StreamKey>,
    /// An equal message that the client sent next, while it waited: a retry, if no answer comes.
    repeated_as: Option<MessageId>,
}

/// An answer to a publish.
#[derive(Debug, Clone)]
enum Answer {
    /// An ack or an error, with the stream that has sent it if that is known.
    Stream(Box<PubAck>, Option<StreamKey>),
    NoResponders,
}

/// The publishes whose answer or storing may still come.
#[derive(Debug, Clone, Default)]
pub(super) struct Publishes {
    attempts: CowMap<AttemptKey, Attempt>,
    deadlines: CowMap<(Time, EventId), Correlation>,
    /// The answers on their way to clients, by the events that sent them.
    answers: CowMap<EventId, (Subject, Answer)>,
    ids: MessageIds,
    /// The messages that a client may try again, by their content.
    failed: CowMap<(ProcId, u64), MessageId>,
    /// The messages of open batches, which all get the answer to the last one.
    batches: CowMap<(u64, MessageId), ()>,
    /// The last publish of each client.
    last: SortedMap<ProcId, AttemptKey>,
    /// For each client, the time and the subject of the last publish that got an ack, and the ack's time.
    last_acks: SortedMap<ProcId, ((Time, Subject), Time)>,
    awaited: OpenPublishes,
    pub subjects: Subjects,
    pub outages: Outages,
}

impl Attempt {
    fn publisher(&self) -> Publisher {
        Publisher { client: Arc::clone(&self.client_name), stream: self.stream.clone() }
    }
}

impl Correlation {
    fn from_message(message: &Message) -> Self {
        message
            .reply
            .clone()
            .map_or_else(|| Self::Payload(digest(&[&message.payload])), Self::Reply)
    }
}

/// Returns the digest of a message's subject and headers, together with that of its payload.
fn content_digest(message: &Message, payload: u64) -> u64 {
    let headers = message.headers.as_ref().map_or(&[][..], |headers| headers.block());
    digest(&[message.subject.as_bytes(), headers, &payload.to_le_bytes()])
}

/// Returns the revision that a conditional put of a key expects, and a digest that ignores the revision.
/// The create of a deleted key is rejected at first, and its client tries again with the marker's revision.
fn conditional_put(message: &Message, payload: u64) -> Option<(u64, u64)> {
    let revision = message.header(LAST_SUBJECT_SEQUENCE)?.parse().ok()?;
    let is_put = message.subject.starts_with("$KV.") && message.header("KV-Operation").is_none();
    is_put.then(|| {
        (revision, digest(&[message.subject.as_bytes(), b"create", &payload.to_le_bytes()]))
    })
}

/// Returns whether a frozen server or a blocked link may hold frames back.
fn are_frames_held(world: &World) -> bool {
    world.servers().any(|(id, state, _)| state == ProcState::Paused || world.sim().has_backlog(id))
        || world.sim().links().any(|(_, link)| link.blocked.contains(&true))
}

impl Publishes {
    /// Counts the message of a client that has no connection to send it. Its first frame is then its first
    /// try.
    pub(super) fn read_unsent(
        &mut self,
        world: &World,
        messages: &mut Messages,
        failovers: &Failovers,
        client: ProcId,
        message: &Message,
    ) -> Option<MessageId> {
        let key = (client, content_digest(message, digest(&[&message.payload])));
        let target = self.subjects.meant_stream(world.jetstream_of(client), &message.subject);
        let existing = target.as_ref().filter(|it| self.subjects.has(it));
        let known = self.ids.find(messages, failovers, existing, message);
        if self.failed.get(&key).is_some() || known.is_some() {
            return None;
        }
        let new =
            TrackedMessage::new(Some(world.name(client).into()), message, HistoryPoint::now(world));
        let id = messages.add(TrackedMessage { target, tries: 0, asks_for_ack: true, ..new });
        self.failed.insert(key, id);
        Some(id)
    }

    /// Reads a message that a client sends. `is_duplicate` is true if a fault repeats the last frame.
    pub(super) fn read_publish(
        &mut self,
        world: &World,
        messages: &mut Messages,
        failovers: &Failovers,
        event: &Event,
        message: &Message,
        is_duplicate: bool,
    ) {
        let (client, event) = (event.place, event.id);
        let jetstream = world.jetstream_of(client);
        let receiver = self.subjects.stream_for(jetstream, &message.subject);
        let is_for_stream = || {
            let call = world.client(client).zip(message.reply.as_ref());
            call.is_some_and(|(client, reply)| client.awaits_ack(reply))
        };
        let (stream, no_ack) = match receiver {
            // A request to a stream without acks is meant for another subscriber, unless it waits for an ack.
            Some((stream, config)) => (Some(stream.clone()), config.no_ack && !is_for_stream()),
            None if is_for_stream() => {
                (self.subjects.meant_stream(jetstream, &message.subject), false)
            }
            None => return,
        };
        let Some(slot) = world.sim().slots().get(client.0 as usize) else { return };
        let payload = digest(&[&message.payload]);
        let fast = message.reply.as_deref().and_then(parse_fast_batch_reply);
        let batch = fast.map(|it| it.batch_id).or_else(|| message.header("Nats-Batch-Id"));
        let commit = message.header("Nats-Batch-Commit");
        let own_timeout =
            message.reply.as_ref().and_then(|reply| world.client(client)?.own_ack_timeout(reply));
        let mut attempt = Attempt {
            message: None,
            client,
            client_name: Arc::clone(&slot.name),
            stream,
            sent: HistoryPoint::now(world),
            subject: Arc::clone(&message.subject),
            msg_id: message.header(MSG_ID).map(Arc::from),
            payload,
            content: content_digest(message, payload),
            create: conditional_put(message, payload).filter(|it| it.0 == 0).map(|it| it.1),
            batch: batch.map(|id| digest(&[id.as_bytes(), &client.0.to_le_bytes()])),
            is_awaited: message.reply.is_some() && !no_ack && (batch.is_none() || commit.is_some()),
            has_own_timeout: own_timeout.is_some(),
            is_shared: self.subjects.is_shared(&message.subject),
            stored_in: None,
            repeated_as: None,
        };
        if fast.is_none_or(|it| it.is_stored) && commit != Some("eob") {
            let id = self.identify(world, messages, failovers, &attempt, message, is_duplicate);
            attempt.message = Some(id);
            if let Some(batch) = attempt.batch {
                self.batches.insert((batch, id), ());
            }
        }
        let correlation = Correlation::from_message(message);
        let mut deadline = world.now() + own_timeout.unwrap_or(ACK_TIMEOUT);
        if let (Some(program), Correlation::Reply(reply), true) =
            (world.program(client), &correlation, attempt.is_awaited)
        {
            deadline = deadline.max(earliest_timeout(program, world.now()).unwrap_or(deadline));
            self.awaited.add(
                client,
                attempt.stream.as_ref(),
                event,
                Arc::clone(reply),
                world.now(),
            );
        }
        self.deadlines.insert((deadline, event), correlation.clone());
        self.last.insert(client, (correlation.clone(), event));
        self.attempts.insert((correlation, event), attempt);
    }

    /// Returns the message that a publish belongs to: an earlier one, or a new one.
    fn identify(
        &mut self,
        world: &World,
        messages: &mut Messages,
        failovers: &Failovers,
        attempt: &Attempt,
        message: &Message,
        is_duplicate: bool,
    ) -> MessageId {
        let last = self.last.get(&attempt.client).and_then(|key| self.attempts.get_mut(key));
        let last = last.filter(|last| last.content == attempt.content);
        // A deleted stream remembers no IDs.
        let stream = attempt.stream.as_ref().filter(|it| self.subjects.has(it));
        let known = if is_duplicate {
            last.as_ref().and_then(|last| last.message)
        } else {
            let failed = self.failed.remove(&(attempt.client, attempt.content)).or_else(|| {
                // A new create ends the earlier one, which a later update must not pass for.
                let (revision, create) = conditional_put(message, attempt.payload)?;
                let rejected = self.failed.remove(&(attempt.client, create));
                if revision == 0 { None } else { rejected }
            });
            self.ids.find(messages, failovers, stream, message).or(failed)
        };
        let id = match known.filter(|id| messages.get(*id).is_some()) {
            Some(id) => {
                messages.update(id, |message| {
                    message.tries = message.tries.saturating_add(1);
                    message.asks_for_ack |= attempt.is_awaited;
                });
                id
            }
            None => {
                let name = Some(Arc::clone(&attempt.client_name));
                let new = TrackedMessage::new(name, message, attempt.sent);
                let (target, asks_for_ack) = (attempt.stream.clone(), attempt.is_awaited);
                let id = messages.add(TrackedMessage { target, asks_for_ack, ..new });
                // The timeout of a built-in client is known, and it does not retry before that.
                if !MessageIds::has_id(message)
                    && world.client(attempt.client).is_none()
                    && let Some(last) = last
                    && last.sent.at + SHORTEST_TIMEOUT <= attempt.sent.at
                {
                    last.repeated_as = Some(id);
                }
                id
            }
        };
        self.ids.insert(stream, message, id);
        id
    }

    /// Returns the publishes with a correlation, oldest first.
    fn attempts_with<'a>(
        &'a self,
        correlation: &'a Correlation,
    ) -> impl Iterator<Item = (&'a AttemptKey, &'a Attempt)> {
        let from = self.attempts.iter_from(&(correlation.clone(), EventId(0)));
        from.take_while(move |((other, _), _)| other == correlation)
    }

    /// Records that a stream has stored a publish. Returns its message, if a client sent it.
    pub(super) fn record_stored(
        &mut self,
        stream: &StreamKey,
        message: &Message,
    ) -> Option<MessageId> {
        let correlation = Correlation::from_message(message);
        let payload = digest(&[&message.payload]);
        let unstored = || {
            self.attempts_with(&correlation)
                .filter(|(_, attempt)| attempt.stored_in.as_ref() != Some(stream))
        };
        let is_plain = matches!(correlation, Correlation::Payload(_));
        // Equal plain publishes cannot be told apart, so one that no stream has stored comes first.
        let new = if is_plain { unstored().find(|(_, it)| it.stored_in.is_none()) } else { None };
        let found = new.or_else(|| unstored().find(|(_, attempt)| attempt.payload == payload));
        // A counter stores its total instead of the payload.
        let key = found.or_else(|| unstored().next())?.0.clone();
        let attempt = self.attempts.get_mut(&key)?;
        let is_first = attempt.stored_in.replace(stream.clone()).is_none();
        let id = attempt.message;
        // No ack ends a plain publish, but a stream of another region may still store it.
        if is_plain && !(attempt.is_shared && is_first) {
            self.attempts.remove(&key);
        }
        id
    }

    /// Reads a message that a server sends to a client, in case it answers a publish.
    pub(super) fn read_answer(&mut self, world: &World, event: EventId, message: &Message) {
        if self.attempts_with(&Correlation::Reply(Arc::clone(&message.subject))).next().is_none() {
            return;
        }
        let answer = match (message.status(), PubAck::in_answer(message)) {
            (Some((NO_RESPONDERS, _)), _) => Answer::NoResponders,
            (_, Some(ack)) => {
                let stream = self.sender_of(world, event, &ack);
                Answer::Stream(Box::new(ack), stream)
            }
            _ => return,
        };
        self.answers.insert(event, (Arc::clone(&message.subject), answer));
    }

    /// Returns the stream whose ack a server sends or passes on in an event. An ack has only a name, so the
    /// JetStream is that of the first server in the ack's chain of hops.
    fn sender_of(&self, world: &World, event: EventId, ack: &PubAck) -> Option<StreamKey> {
        let (note, _) = last_note(world, event)?;
        self.subjects.stream_at(&StreamAddress {
            jetstream: world.jetstream_of(note.place),
            name: ack.stream.as_str().into(),
        })
    }

    /// Handles a frame that will never arrive.
    pub(super) fn on_frame_dropped(&mut self, sent: EventId) {
        self.answers.remove(&sent);
    }

    /// Handles a frame that arrives. Returns the latency of a publish and its messages, if it is their first
    /// ack.
    pub(super) fn on_frame_arrived(
        &mut self,
        messages: &mut Messages,
        placements: &mut Placements,
        failovers: &Failovers,
        client: ProcId,
        sent: EventId,
        moment: HistoryPoint,
    ) -> Option<(Span, Vec<MessageId>)> {
        let (reply, answer) = self.answers.remove(&sent)?;
        let correlation = Correlation::Reply(reply);
        // An answer that comes after its client has given up tells the client nothing.
        let is_waiting = |attempt: &Attempt| attempt.is_awaited || attempt.batch.is_some();
        let key = self
            .attempts_with(&correlation)
            .find(|(_, one)| one.client == client && is_waiting(one))?
            .0
            .clone();
        let attempt = self.attempts.remove(&key)?;
        self.awaited.remove(client, attempt.stream.as_ref(), key.1);
        if attempt.is_shared && attempt.batch.is_none() {
            self.attempts.insert(key, Attempt { is_awaited: false, ..attempt.clone() });
        }
        let Answer::Stream(ack, sender) = answer else {
            self.fail(messages, &attempt, PublishOutcome::Rejected("no responders".into()), moment);
            return None;
        };
        // A stream answers in order, so the program must have given up its earlier overdue publishes.
        for (reply, event) in
            self.awaited.overdue_at(client, attempt.stream.as_ref(), attempt.sent.at)
        {
            self.give_up(messages, placements, &(Correlation::Reply(reply), event), moment);
        }
        // Another stream may answer in place of the one that failed: its successor, or a promoted mirror.
        let origins = attempt.stored_in.iter().flat_map(|stream| failovers.origins_of(stream));
        for stream in self.subjects.takers(&attempt.subject).chain(origins) {
            let client = Arc::clone(&attempt.client_name);
            let publisher = Publisher { client, stream: Some(stream.clone()) };
            self.outages.record_answer(publisher, attempt.sent.at, moment.at);
        }
        let ids = self.take_answered_messages(&attempt);
        if let Some(error) = ack.error {
            let outcome = PublishOutcome::Rejected((*error.description).into());
            for id in ids {
                messages.update(id, |message| message.add_outcome(outcome.clone(), moment));
                if let Some(create) = attempt.create {
                    self.failed.insert((client, create), id);
                }
            }
            return None;
        }
        self.last_acks.insert(client, ((attempt.sent.at, Arc::clone(&attempt.subject)), moment.at));
        self.failed.remove(&(client, attempt.content));
        let promises_sequence = attempt.batch.is_none() && !ack.duplicate && ack.val.is_none();
        let mut newly_acked = Vec::new();
        for id in ids {
            let is_dropped = ack.duplicate
                && attempt.batch.is_none()
                && sender.as_ref().zip(attempt.msg_id.as_ref()).is_some_and(|(stream, msg_id)| {
                    record_if_dropped(messages, placements, id, stream, (msg_id, ack.seq), moment)
                });
            messages.update(id, |message| {
                if !message.is_acknowledged() {
                    newly_acked.push(id);
                }
                message.add_outcome(PublishOutcome::Acknowledged, moment);
                message.is_deduplicated |= ack.duplicate && !is_dropped;
                if promises_sequence && let Some(stream) = sender.clone() {
                    message.acked_as =
                        Some(AckedPosition { stream, seq: ack.seq, payload: attempt.payload });
                }
            });
        }
        if newly_acked.is_empty() {
            None
        } else {
            Some((moment.at.since(attempt.sent.at), newly_acked))
        }
    }

    /// Returns the messages that the answer to a publish is for: its own, or those of its batch.
    fn take_answered_messages(&mut self, attempt: &Attempt) -> Vec<MessageId> {
        let Some(batch) = attempt.batch else { return attempt.message.into_iter().collect() };
        let members =
            self.batches.iter_from(&(batch, 0)).take_while(|((other, _), ())| *other == batch);
        let ids: Vec<MessageId> = members.map(|((_, id), ())| *id).collect();
        for id in &ids {
            self.batches.remove(&(batch, *id));
        }
        ids
    }

    /// Records that no stream answered a publish, so that its client may try again.
    fn fail(
        &mut self,
        messages: &mut Messages,
        attempt: &Attempt,
        outcome: PublishOutcome,
        moment: HistoryPoint,
    ) {
        for id in self.take_answered_messages(attempt) {
            messages.update(id, |message| message.add_outcome(outcome.clone(), moment));
            if messages.get(id).is_some_and(|message| !message.is_acknowledged()) {
                self.outages.record_failure(attempt.publisher(), attempt.sent, moment.at);
                if attempt.repeated_as.is_none() {
                    self.failed.insert((attempt.client, attempt.content), id);
                }
            }
        }
    }

    /// Lets clients give up the publishes that they have waited for long enough.
    pub(super) fn time_out(
        &mut self,
        messages: &mut Messages,
        placements: &mut Placements,
        world: &World,
    ) {
        let now = HistoryPoint::now(world);
        let are_frames_held = LazyCell::new(|| are_frames_held(world));
        while let Some((&(at, event), _)) =
            self.deadlines.first().filter(|((at, _), _)| *at <= now.at)
        {
            let Some(correlation) = self.deadlines.remove(&(at, event)) else { break };
            let key = (correlation, event);
            let Some(attempt) = self.attempts.get(&key) else { continue };
            // A stream may still store a plain publish, and that must not look like another message.
            if matches!(key.0, Correlation::Payload(_)) && *are_frames_held {
                self.deadlines.insert((now.at + ACK_TIMEOUT, event), key.0);
                continue;
            }
            // A client that sends the chunks of an object at once waits as long as acks keep coming.
            let last_ack = self.last_acks.get(&attempt.client);
            let last_ack = last_ack.filter(|(burst, _)| {
                !attempt.has_own_timeout && burst.0 == attempt.sent.at && burst.1 == attempt.subject
            });
            match last_ack.map(|(_, acked)| *acked + ACK_TIMEOUT).filter(|later| *later > at) {
                Some(later) => {
                    self.deadlines.insert((later, event), key.0);
                }
                None => self.give_up(messages, placements, &key, HistoryPoint { at, ..now }),
            }
        }
    }

    /// Gives up all publishes of a client that has ended.
    pub(super) fn on_client_ended(
        &mut self,
        messages: &mut Messages,
        placements: &mut Placements,
        client: ProcId,
        moment: HistoryPoint,
    ) {
        let own = self
            .attempts
            .iter()
            .filter(|(_, attempt)| attempt.client == client && attempt.is_awaited);
        for key in own.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
            self.give_up(messages, placements, &key, moment);
        }
    }

    /// Gives up the overdue publishes of a program that has no timeout left.
    pub(super) fn on_program_idle(
        &mut self,
        messages: &mut Messages,
        placements: &mut Placements,
        program: ProcId,
        moment: HistoryPoint,
    ) {
        for (reply, event) in self.awaited.all_overdue_at(program, moment.at) {
            self.give_up(messages, placements, &(Correlation::Reply(reply), event), moment);
        }
    }

    /// Records that a client no longer waits for the answer to a publish, and merges it with its retry.
    fn give_up(
        &mut self,
        messages: &mut Messages,
        placements: &mut Placements,
        key: &AttemptKey,
        moment: HistoryPoint,
    ) {
        let Some(attempt) = self.attempts.get_mut(key) else { return };
        self.awaited.remove(attempt.client, attempt.stream.as_ref(), key.1);
        if !std::mem::take(&mut attempt.is_awaited) {
            if attempt.batch.is_none() {
                self.attempts.remove(key);
            }
            return;
        }
        // The publish stays, because a stream may still store it.
        let given_up = attempt.clone();
        attempt.message = attempt.repeated_as.or(attempt.message);
        self.fail(messages, &given_up, PublishOutcome::Unanswered, moment);
        if let (Some(id), Some(retry)) = (given_up.message, given_up.repeated_as)
            && let Some(earlier) = messages.take(id)
        {
            for placement in &earlier.placements {
                placements.point_to(retry, placement);
            }
            messages.update(retry, |message| message.merge_earlier(&earlier));
        }
    }

    /// Forgets the publishes of messages that are forgotten.
    pub(super) fn forget(&mut self, messages: &Messages) {
        let is_kept = |id: &MessageId| messages.get(*id).is_some();
        self.attempts.retain(|_, attempt| attempt.message.as_ref().is_none_or(is_kept));
        self.failed.retain(|_, id| is_kept(id));
        self.batches.retain(|(_, id), ()| is_kept(id));
        self.ids.forget(messages);
    }
}
