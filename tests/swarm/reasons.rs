//! Checks that every failed request has a reason, and that the status of every message for every reader
//! agrees with a recount. The recount knows only the frames of the clients and the contents of the streams.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use windtunnel_engine::jetstream::sourcing::{parse_source_header, source_id};
use windtunnel_engine::kernel::{EventId, ProcId, Time};
use windtunnel_engine::nats::api::{ApiError, StreamSource};
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::nats::{Delivery, NO_RESPONDERS};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::results::{OutcomeReason, Request};
use windtunnel_engine::world::{
    ConsumerView, EventKind, MessageRef, MessageStatus, StreamReader, StreamView, World,
};
use windtunnel_testing::seeds::are_default;

/// A message at a consumer, as the subject of its ack names it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Delivered {
    stream: Arc<str>,
    consumer: Arc<str>,
    seq: u64,
    stored: Time,
}

impl From<Delivery> for Delivered {
    fn from(delivery: Delivery) -> Self {
        let Delivery { stream, consumer, stream_seq: seq, stored, .. } = delivery;
        Self { stream, consumer, seq, stored }
    }
}

/// What the clients of a world have been sent, and have answered.
#[derive(Default)]
pub(crate) struct Reasons {
    next_event: u64,
    /// The time of the last delivery of each message.
    delivered: BTreeMap<Delivered, Time>,
    /// The clients that have sent an ack or a term for each message.
    answered: BTreeMap<Delivered, BTreeSet<ProcId>>,
    /// The failed requests, each with whether its reason names a cause, and not just the place where the
    /// request ended.
    failures: BTreeMap<EventId, bool>,
    /// The names of the statuses that were checked.
    statuses: BTreeSet<String>,
}

fn has_failed(request: &Request) -> bool {
    let first = request.answers.first().map(|(_, answer)| answer);
    request.given_up.is_some()
        || first.is_some_and(|answer| {
            answer.status().is_some_and(|(code, _)| code == NO_RESPONDERS)
                || ApiError::in_response(&answer.payload).is_some()
        })
}

/// Checks that many worlds had failures and statuses of several kinds, and that nearly every failure has a
/// cause.
pub(crate) fn assert_explained(worlds: &[Reasons], statuses: &[&str]) {
    let failures: Vec<bool> = worlds.iter().flat_map(|it| it.failures.values().copied()).collect();
    let stranded = failures.iter().filter(|has_cause| !**has_cause).count();
    let seen: BTreeSet<&str> =
        worlds.iter().flat_map(|it| &it.statuses).map(String::as_str).collect();
    eprintln!(
        "{} failed requests, {stranded} only with the place of their end; {seen:?}",
        failures.len()
    );
    // Under 5 % may lack a cause. That share depends on the seeds too.
    if are_default() {
        assert!(failures.len() > worlds.len() && stranded * 20 < failures.len());
        assert!(statuses.iter().all(|status| seen.contains(status)));
    }
}

impl Reasons {
    /// Reads the new events of a world, and checks its requests and statuses.
    pub(crate) fn check(&mut self, world: &World) {
        self.read(world);
        for app in world.apps() {
            let requests = world.traffic_of(app).into_iter().flat_map(|it| &it.requests);
            for request in requests.filter(|it| has_failed(it)) {
                assert!(request.reason.is_some(), "{} has no reason: {request:?}", world.name(app));
                let has_cause = !matches!(
                    request.reason,
                    Some(OutcomeReason::Stranded { slow_disk: None, .. })
                );
                self.failures.insert(request.event, has_cause);
            }
        }
        for stream in world.streams() {
            for consumer in world.consumers_of(stream.cluster, stream.name) {
                if consumer.serves().is_none() {
                    self.check_consumer(world, &stream, &consumer);
                }
            }
            let Some(config) = stream.config() else { continue };
            for source in config.mirror.iter().chain(&config.sources) {
                self.check_copy(world, &stream, source);
            }
        }
    }

    fn read(&mut self, world: &World) {
        let trace = world.sim().trace();
        for event in trace.since(EventId(std::mem::replace(&mut self.next_event, trace.len()))) {
            match &event.kind {
                EventKind::Sent { frame: Frame::Server(ServerOp::Msg { message, .. }), .. } => {
                    self.delivered
                        .extend(Delivery::from_message(message).map(|it| (it.into(), event.at)));
                }
                EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
                    let is_final =
                        !message.payload.starts_with(b"-NAK") && message.payload != "+WPI";
                    if is_final && let Some(delivery) = Delivery::parse(&message.subject) {
                        self.answered.entry(delivery.into()).or_default().insert(event.place);
                    }
                }
                _ => {}
            }
        }
    }

    fn record_status(&mut self, status: MessageStatus) {
        let name = format!("{status:?}");
        self.statuses.extend(name.split(['(', ' ']).next().map(str::to_owned));
    }

    fn check_consumer(&mut self, world: &World, stream: &StreamView<'_>, view: &ConsumerView<'_>) {
        let (Some(best), Some(own)) = (stream.best(), view.best()) else { return };
        let consumer = own.consumer;
        let filters: Vec<&str> = consumer.config().filters().collect();
        let statuses = world.statuses();
        let key = stream.key();
        let stored = best.stream.store().iter_from(0).map(MessageRef::from);
        let removed =
            world.placements(&key).filter(|it| it.removal.is_some()).map(MessageRef::from);
        for message in stored.chain(removed) {
            let status = statuses.status(message, StreamReader::Consumer(view));
            self.record_status(status);
            let seq = message.id.seq;
            let id = Delivered {
                stream: Arc::clone(view.stream),
                consumer: Arc::clone(view.name),
                seq,
                stored: message.id.at,
            };
            let is_wanted =
                filters.is_empty() || filters.iter().any(|it| matches(it, message.subject));
            let was_delivered = self.delivered.get(&id).is_some_and(|at| *at >= consumer.created());
            let answered = |by, seq| {
                let first = Delivered { seq, stored: Time::ZERO, ..id.clone() };
                let last = Delivered { stored: Time::MAX, ..first.clone() };
                self.answered.range(first..=last).any(|(_, apps)| apps.contains(&by))
            };
            let is_pending =
                message.removal.is_none() && view.pending().iter().any(|it| it.sseq == seq);
            let agrees = match status {
                MessageStatus::AckPending { .. } => is_pending,
                MessageStatus::GivenUp => consumer.config().max_deliver > 0,
                _ if is_pending => false,
                MessageStatus::FilteredOut => !is_wanted,
                MessageStatus::BeforeStart => {
                    let was_gone =
                        message.removal.is_some_and(|it| it.moment.at <= consumer.created());
                    (is_wanted || was_gone) && !was_delivered
                }
                MessageStatus::NotLast => is_wanted && !was_delivered && seq >= consumer.start(),
                MessageStatus::Waiting(_) => is_wanted && seq >= consumer.next_sequence(),
                MessageStatus::Acknowledged(ack) => {
                    ack.by.is_some_and(|by| answered(by, ack.for_later.unwrap_or(seq)))
                }
                MessageStatus::Delivered | MessageStatus::Done => is_wanted,
                MessageStatus::Missed(_) => {
                    is_wanted && (message.removal.is_some() || !was_delivered)
                }
                MessageStatus::Copied(_) | MessageStatus::Duplicate => false,
            };
            assert!(agrees, "{message:?} of {} is not {status:?} for {}", view.stream, view.name);
        }
    }

    fn check_copy(&mut self, world: &World, copy: &StreamView<'_>, source: &StreamSource) {
        let origin = world
            .origin_cluster(copy.cluster, source)
            .and_then(|it| world.stream(it, &source.name));
        let (Some(origin), Some(own)) = (origin.as_ref().and_then(StreamView::best), copy.best())
        else {
            return;
        };
        let store = own.stream.store();
        let has_all = store.last_seq() == store.len();
        let is_mirror = own.stream.config().mirror.is_some();
        // The origin's sequences of the copies, with their payloads.
        let mut copies = BTreeSet::new();
        for message in store.iter_from(0) {
            let position = message.header("Nats-Stream-Source").and_then(parse_source_header);
            let from_here =
                position.filter(|(id, _)| *id == source_id(source)).map(|(_, it)| it.seq);
            let seq = if is_mirror { Some(message.seq) } else { from_here };
            copies.extend(seq.map(|seq| (seq, &message.payload)));
        }
        let statuses = world.statuses();
        for message in origin.stream.store().iter_from(0) {
            let status =
                statuses.status(message.into(), StreamReader::Copy { stream: copy, source });
            self.record_status(status);
            let is_wanted = source.filters().next().is_none()
                || source.filters().any(|it| matches(it, &message.subject));
            let agrees = match status {
                MessageStatus::Copied(Some(seq)) => {
                    store.get(seq).map_or(!has_all, |copy| copy.payload == message.payload)
                }
                _ if copies.contains(&(message.seq, &message.payload)) => false,
                MessageStatus::FilteredOut => !is_wanted,
                MessageStatus::Duplicate => is_wanted && message.header("Nats-Msg-Id").is_some(),
                MessageStatus::Waiting(_)
                | MessageStatus::Missed(_)
                | MessageStatus::BeforeStart => is_wanted,
                _ => false,
            };
            assert!(
                agrees,
                "message {} of {} is not {status:?} for {}",
                message.seq, source.name, copy.name
            );
        }
    }
}
