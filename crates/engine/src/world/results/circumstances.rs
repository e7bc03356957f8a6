//! The circumstances of an event, which it does not say: who led, who was down, whose inbox a subject was.
//! Captions need that long afterwards. It is kept as long as the trace keeps the event, and is no part of the
//! digest.

use std::sync::Arc;

use crate::client::{self, Activity, Call, CallOutcome, Task};
use crate::jetstream::cow::CowMap;
use crate::kernel::{EventId, ProcId, ProcState, Time};
use crate::nats::subject::matches;
use crate::nats::{Delivery, Message};
use crate::server::{self, ConsumerNote, Frame, GatewayOp, META, RouteOp, Server};
use crate::world::{Addressee, Event, EventKind, JetStreamId, Note, World};

use super::traffic::AllTraffic;

/// Something that was true at an event.
#[derive(Debug, Clone, PartialEq)]
pub enum Circumstance {
    /// A server passes a message on to the leader of this stream, which has its subject.
    ToStreamLeader(Arc<str>),
    /// A server passes a pull request or an ack on to the leader of its consumer.
    ToConsumerLeader,
    /// A server passes a request of the API on to the meta leader.
    ToMetaLeader,
    /// The inbox in a consumer's note belongs to this application.
    ForApp(ProcId),
    /// The receiver of a lost frame is down.
    ReceiverDown,
    /// An election begins after the last leader has stepped down.
    AfterStepDown,
    /// A worker crashes while it holds these messages.
    HeldTasks(Arc<[Arc<Task>]>),
    /// A call begins while its client has no connection.
    Disconnected,
    /// A request or a subscription ends.
    CallEnded {
        /// The call.
        call: Arc<Call>,
        /// The time at which it began.
        started: Time,
        /// True if the application's behaviour has made it.
        is_automatic: bool,
    },
}

/// The stream or consumer that a Raft group replicates.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupOwner {
    /// The name of the stream.
    pub stream: Arc<str>,
    /// The name of its consumer; `None` for the group of the stream itself.
    pub consumer: Option<Arc<str>>,
}

#[derive(Debug, Clone)]
struct KnownGroup {
    owner: GroupOwner,
    /// The length of the trace when no server had the group any more.
    gone_at: Option<EventId>,
}

/// The circumstances of the events in the trace.
#[derive(Debug, Clone, Default)]
pub(super) struct Circumstances {
    by_event: CowMap<EventId, Circumstance>,
    groups: CowMap<Arc<str>, KnownGroup>,
    /// The groups whose last leader has stepped down. Each JetStream has its own meta group.
    stepped_down: CowMap<(JetStreamId, Arc<str>), ()>,
    /// The first event of the trace when this was last tidied.
    first_event: u64,
}

impl Circumstances {
    pub(super) fn get(&self, event: EventId) -> Option<&Circumstance> {
        self.by_event.get(&event)
    }

    pub(super) fn owner(&self, group: &str) -> Option<&GroupOwner> {
        self.groups.get(group).map(|it| &it.owner)
    }

    /// Reads an event of the latest step.
    pub(super) fn read(&mut self, world: &World, traffic: &AllTraffic, event: &Event) {
        let found = match &event.kind {
            EventKind::Sent { frame: Frame::Client(_) | Frame::Server(_), .. } => None,
            EventKind::Sent { frame, to, .. } => {
                let meant = match frame {
                    Frame::Gateway(GatewayOp::Relayed(relayed))
                    | Frame::Route(RouteOp::Relayed(relayed)) => relayed.to,
                    _ => None,
                };
                frame
                    .message()
                    .and_then(|message| role_of(world.server(meant.unwrap_or(*to))?, message))
            }
            EventKind::Dropped { .. } => {
                let is_down = world.sim().state(event.place) == Some(ProcState::Down);
                is_down.then_some(Circumstance::ReceiverDown)
            }
            EventKind::Crashed { .. } => match world
                .client(event.place)
                .and_then(|it| it.activity())
            {
                Some(Activity::Crashed { tasks }) => Some(Circumstance::HeldTasks(tasks.into())),
                _ => None,
            },
            EventKind::Note(Note::Server(server::Note::Consumer { what, .. })) => inbox_in(what)
                .and_then(|inbox| traffic.inbox_owner(inbox))
                .map(Circumstance::ForApp),
            EventKind::Note(Note::Server(note)) => self.read_election(world, event.place, note),
            EventKind::Note(Note::Client(note)) => call_circumstance(world, event.place, note),
            _ => None,
        };
        if let Some(circumstance) = found {
            self.by_event.insert(event.id, circumstance);
        }
    }

    fn read_election(
        &mut self,
        world: &World,
        server: ProcId,
        note: &server::Note,
    ) -> Option<Circumstance> {
        use server::Note::{Campaigned, Elected, LostLeadership, MembersChanged};
        let (Campaigned { group, .. }
        | Elected { group, .. }
        | LostLeadership { group, .. }
        | MembersChanged { group, .. }) = note
        else {
            return None;
        };
        if let Some(owner) = owner_at(world.server(server)?, group) {
            self.groups.insert(Arc::clone(group), KnownGroup { owner, gone_at: None });
        }
        let key = (world.jetstream_of(server), Arc::clone(group));
        match note {
            Campaigned { .. } => {
                return self.stepped_down.get(&key).map(|()| Circumstance::AfterStepDown);
            }
            LostLeadership { .. } => _ = self.stepped_down.insert(key, ()),
            Elected { .. } => _ = self.stepped_down.remove(&key),
            _ => {}
        }
        None
    }

    /// Forgets what belongs to the events that the trace has forgotten.
    pub(super) fn forget(&mut self, world: &World) {
        let trace = world.sim().trace();
        let first = trace.first();
        if std::mem::replace(&mut self.first_event, first.0) == first.0 {
            return;
        }
        self.by_event.retain(|event, _| *event >= first);
        for (name, group) in self.groups.clone().iter() {
            let exists = || world.servers().any(|(.., server)| owner_at(server, name).is_some());
            if group.gone_at.is_some_and(|gone_at| gone_at < first) {
                self.groups.remove(name);
            } else if group.gone_at.is_none() && !exists() {
                let gone_at = Some(EventId(trace.len()));
                self.groups.insert(Arc::clone(name), KnownGroup { gone_at, ..group.clone() });
            }
        }
        self.stepped_down
            .retain(|(_, group), ()| **group == *META || self.groups.get(group).is_some());
    }
}

fn owner_at(server: &Server, group: &str) -> Option<GroupOwner> {
    server.streams().find_map(|(stream, hosted)| {
        let consumers = hosted.consumers.iter().map(|(name, it)| (Some(name), &it.group));
        let mut groups = [(None, &hosted.group)].into_iter().chain(consumers);
        let (consumer, _) =
            groups.find(|(_, it)| it.as_ref().is_some_and(|(name, _)| **name == *group))?;
        Some(GroupOwner { stream: Arc::clone(stream), consumer: consumer.cloned() })
    })
}

/// Returns the role that a server has for a message on its way to it, as far as that server knows.
fn role_of(server: &Server, message: &Message) -> Option<Circumstance> {
    let subject = &*message.subject;
    let is_delivery = message.reply.as_ref().is_some_and(|it| it.starts_with("$JS.ACK."));
    if is_delivery || subject.starts_with("_INBOX.") {
        return None;
    }
    let leads_consumer = |stream: &str, name: &str| {
        server
            .stream(stream)?
            .consumers
            .get(name)?
            .leading
            .then_some(Circumstance::ToConsumerLeader)
    };
    if let Some(acked) = Delivery::parse(subject) {
        return leads_consumer(&acked.stream, &acked.consumer);
    }
    match Addressee::parse(subject).1 {
        Addressee::Pull { stream, consumer } => leads_consumer(stream, consumer),
        Addressee::Api(_) => server.meta()?.is_leader().then_some(Circumstance::ToMetaLeader),
        Addressee::DirectGet { .. } => None,
        Addressee::Subject(subject) => {
            let mut led = server.streams().filter(|(_, hosted)| hosted.leading);
            let (name, _) = led.find(|(_, it)| {
                it.stream.config().subjects.iter().any(|own| matches(own, subject))
            })?;
            Some(Circumstance::ToStreamLeader(Arc::clone(name)))
        }
    }
}

/// Returns the inbox to which a consumer sends in a note, or is asked to.
fn inbox_in(note: &ConsumerNote) -> Option<&str> {
    let subject = match note {
        ConsumerNote::Delivered(delivery) | ConsumerNote::Redelivered { delivery, .. } => {
            &delivery.to
        }
        ConsumerNote::PullWaits { reply, .. } | ConsumerNote::PullEnded { reply, .. } => reply,
        _ => return None,
    };
    subject.starts_with("_INBOX.").then_some(subject)
}

fn call_circumstance(world: &World, app: ProcId, note: &client::Note) -> Option<Circumstance> {
    match note {
        client::Note::OpStarted { .. } if world.connected_to(app).is_none() => {
            Some(Circumstance::Disconnected)
        }
        client::Note::OpEnded { op, outcome }
            if matches!(
                **outcome,
                CallOutcome::Replies(_) | CallOutcome::Refused(_) | CallOutcome::Ended { .. }
            ) =>
        {
            let op = world.client(app)?.op(*op)?;
            Some(Circumstance::CallEnded {
                call: Arc::clone(&op.call),
                started: op.started,
                is_automatic: op.own,
            })
        }
        _ => None,
    }
}
