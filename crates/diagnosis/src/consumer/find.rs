//! Finds the cause in the state of a consumer, and in its events.

use std::collections::BTreeSet;

use windtunnel_console::nearest;
use windtunnel_engine::client::Call;
use windtunnel_engine::jetstream::consumer::Hold;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::Subject;
use windtunnel_engine::nats::api::{AckPolicy, ConsumerConfig, DeliverPolicy};
use windtunnel_engine::nats::subject::overlaps;
use windtunnel_engine::server::{self, ConsumerNote};
use windtunnel_engine::world::{ConsumerView, Event, EventKind, Note, StreamView, World};

use super::{Consumer, State};
use crate::explanation::{Found, Remedy, latest_events, notes_of};
use crate::stream_ref::{StreamRef, sample};

/// The length of a chain of causes that is followed back from the deletion of a consumer.
const CAUSES: usize = 60;
/// The number of deliveries of a message after which it is worth saying that no ack has ever come.
const IN_VAIN: u64 = 2;

/// Returns what an event says about a consumer.
fn note_about<'a>(event: &'a Event, stream: &str, name: &str) -> Option<&'a ConsumerNote> {
    match &event.kind {
        EventKind::Note(Note::Server(server::Note::Consumer { stream: of, consumer, what })) => {
            (**of == *stream && **consumer == *name).then_some(what)
        }
        _ => None,
    }
}

/// Explains why a stream has no consumer of a name.
pub(crate) fn missing(world: &World, view: &StreamView<'_>, name: &str) -> Found<Consumer> {
    let deletion = latest_events(world)
        .find(|event| note_about(event, view.name, name) == Some(&ConsumerNote::Deleted));
    let mut causes =
        deletion.into_iter().flat_map(|event| world.sim().trace().causes(event.id).take(CAUSES));
    let unused_for = causes.find_map(|event| match note_about(event, view.name, name)? {
        ConsumerNote::Inactive { threshold } => Some(*threshold),
        _ => None,
    });
    let state = if let Some(threshold) = unused_for {
        State::Expired { threshold }
    } else {
        let others = world.consumers_of(view.cluster, view.name);
        let similar =
            nearest(name, others.iter().filter(|it| !it.is_hidden()).map(|it| &**it.name));
        State::Missing { similar: similar.map(str::to_owned), was_deleted: deletion.is_some() }
    };
    let cause = Consumer { stream: StreamRef::of(world, view), name: name.to_owned(), state };
    Found { cause, moment: deletion.map(|event| event.id) }
}

/// Finds the consumer of a work queue that keeps a new one with this configuration out.
pub(crate) fn rival(
    world: &World,
    view: &StreamView<'_>,
    wanted: &ConsumerConfig,
) -> Option<Consumer> {
    let own = filters(wanted);
    world.consumers_of(view.cluster, view.name).iter().find_map(|other| {
        let filters = filters(other.config().filter(|config| !config.direct)?);
        let competes = own.is_empty()
            || filters.is_empty()
            || own.iter().any(|a| filters.iter().any(|b| overlaps(a, b)));
        let state = State::HasTheWork { filters };
        competes.then(|| Consumer {
            stream: StreamRef::of(world, view),
            name: other.name.to_string(),
            state,
        })
    })
}

/// Returns the remedy that gives a queue group a member which acknowledges, unless it has one.
fn worker(
    world: &World,
    view: &StreamView<'_>,
    name: &str,
    config: &ConsumerConfig,
) -> Option<Remedy> {
    let mut calls = world.clients().flat_map(|(.., client)| client.ops());
    let has_one = calls.any(|(_, op)| match &*op.call {
        Call::Consume { consumer, answer, .. } => {
            op.outcome.is_none() && consumer.as_deref() == Some(name) && answer.is_some()
        }
        _ => false,
    });
    let line = StreamRef::of(world, view).line(&["consumer", "sub", view.name, name]);
    (!config.deliver_group.is_empty() && !has_one)
        .then(|| Remedy { label: "Start a worker that acks".to_owned(), line })
}

fn filters(config: &ConsumerConfig) -> Vec<String> {
    config.filters().map(str::to_owned).collect()
}

fn span(nanos: i64) -> Span {
    Span(u64::try_from(nanos).unwrap_or(0))
}

/// Explains why a consumer delivers nothing; none if it has a message for whoever asks. `is_pulled`: it was
/// asked with a pull request.
pub(crate) fn silent(
    world: &World,
    view: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    is_pulled: bool,
) -> Option<Found<Consumer>> {
    let state = state(world, view, consumer, is_pulled)?;
    let is_shown_by: fn(&ConsumerNote) -> bool = match state {
        State::MaxAckPending { .. } => |note| matches!(note, ConsumerNote::Stalled { .. }),
        State::NeverAcked { .. } => |note| matches!(note, ConsumerNote::Redelivered { .. }),
        State::GaveUp { .. } => |note| matches!(note, ConsumerNote::GaveUp { .. }),
        _ => {
            return Some(Found::now(Consumer {
                stream: StreamRef::of(world, view),
                name: consumer.name.to_string(),
                state,
            }));
        }
    };
    let cause =
        Consumer { stream: StreamRef::of(world, view), name: consumer.name.to_string(), state };
    Some(Found::shown_by(cause, world, |event| {
        note_about(event, view.name, consumer.name).is_some_and(is_shown_by)
    }))
}

fn state(
    world: &World,
    view: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
    is_pulled: bool,
) -> Option<State> {
    let replica = consumer.best()?.consumer;
    let config = replica.config();
    if is_pulled && config.is_push() {
        return Some(State::NotPull);
    }
    if consumer.leader().is_none() {
        return Some(State::Leaderless);
    }
    let info = world.consumer_info(view.cluster, view.name, consumer.name)?;
    let pending = info.num_ack_pending;
    let waiting = info.num_pending;
    match replica.hold(world.now()) {
        Some(Hold::Paused) => return Some(State::Paused { left: span(info.pause_remaining) }),
        Some(Hold::MaxAckPending) if waiting > 0 => {
            return Some(State::MaxAckPending { pending, waiting });
        }
        _ => {}
    }
    let unacked = consumer.pending();
    let worker =
        worker(world, view, consumer.name, config).filter(|_| info.ack_floor.last_active.is_none());
    let repeated =
        unacked.iter().find(|it| it.deliveries >= IN_VAIN && info.ack_floor.last_active.is_none());
    if let Some(first) = repeated.filter(|_| config.is_push()) {
        return Some(State::NeverAcked { seq: first.sseq, deliveries: first.deliveries, worker });
    }
    if waiting > 0 || unacked.iter().any(|it| it.queued) {
        let is_unbound = config.is_push() && !info.push_bound && waiting > 0;
        return unbound(world, view, config, waiting).filter(|_| is_unbound);
    }
    if let Some(again) = unacked.iter().find(|it| it.deliveries > 1)
        && own_notes(world, view, consumer)
            .any(|it| *it == ConsumerNote::AckWaitOver { seq: again.sseq })
    {
        return Some(State::AckTooLate {
            seq: again.sseq,
            wait: span(config.ack_wait),
            has_backoff: !config.backoff.is_empty(),
        });
    }
    if pending > 0 {
        return Some(State::AwaitsAcks { pending, ack_wait: span(config.ack_wait), worker });
    }
    let notes = own_notes(world, view, consumer).take_while(|_| config.max_deliver > 0);
    let given_up = notes.filter(|note| matches!(note, ConsumerNote::GaveUp { .. })).count() as u64;
    if given_up > 0 {
        return Some(State::GaveUp { messages: given_up, max_deliver: config.max_deliver });
    }
    if config.ack_policy == AckPolicy::All
        && let Some(state) = acked_with_later(own_notes(world, view, consumer))
    {
        return Some(state);
    }
    if let Some(seq) = passed_over(world, view, consumer) {
        return Some(State::PassedOver { seq });
    }
    let stream = view.best()?.stream;
    let store = stream.store();
    let filters = filters(config);
    let sample = sample(world, view, &filters);
    let patterns: Vec<Subject> = filters.iter().map(|filter| filter.as_str().into()).collect();
    let matching = store.pending_of_any(&patterns, 0);
    Some(match store.last() {
        _ if info.delivered.consumer_seq > 0 => {
            State::NothingNew { is_empty: store.is_empty(), sample }
        }
        None => State::NothingNew { is_empty: true, sample },
        Some(last) if matching == 0 => State::FilterMatchesNone {
            filters,
            messages: store.len(),
            example: last.subject.to_string(),
            sample,
        },
        Some(_) => State::StartsAfter { policy: config.deliver_policy, skipped: matching, sample },
    })
}

/// Returns the first message that an updated consumer matches and has never delivered, although it has
/// nothing left to do. That is known only while the trace has all its deliveries.
fn passed_over(world: &World, view: &StreamView<'_>, consumer: &ConsumerView<'_>) -> Option<u64> {
    let replica = consumer.best()?.consumer;
    let mut delivered = BTreeSet::new();
    let mut is_updated = false;
    for note in own_notes(world, view, consumer) {
        match note {
            ConsumerNote::Delivered(delivery) => _ = delivered.insert(delivery.seq),
            ConsumerNote::Updated => is_updated = true,

            _ => {}
        }
    }
    let is_whole = delivered.len() as u64 == replica.delivered().dseq;
    if !is_updated || !is_whole || replica.config().deliver_policy != DeliverPolicy::All {
        return None;
    }
    let mut messages = view.best()?.stream.store().iter_from(0);
    Some(messages.find(|it| replica.matches(&it.subject) && !delivered.contains(&it.seq))?.seq)
}

/// Returns the latest notes about a consumer, newest first, without those about an earlier one of its name.
fn own_notes<'a>(
    world: &'a World,
    view: &StreamView<'_>,
    consumer: &ConsumerView<'_>,
) -> impl Iterator<Item = &'a ConsumerNote> {
    let notes = notes_of(world, view).filter_map(|(_, note)| match note {
        server::Note::Consumer { consumer: name, what, .. } if name == consumer.name => Some(what),
        _ => None,
    });
    notes.take_while(|note| **note != ConsumerNote::Deleted)
}

/// Explains a push consumer that knows of no subscriber; none if it has one, and is about to hear of it.
fn unbound(
    world: &World,
    view: &StreamView<'_>,
    config: &ConsumerConfig,
    waiting: u64,
) -> Option<State> {
    let servers = world.processes_of(view.cluster).filter_map(|id| world.server(id));
    let interest = servers.flat_map(|server| server.router().local_interest());
    let mut subscribed = interest.filter(|(subject, ..)| ***subject == *config.deliver_subject);
    let Some((_, queue, _)) = subscribed.next() else {
        return Some(State::NoSubscriber { waiting });
    };
    let own = Some(config.deliver_group.clone()).filter(|group| !group.is_empty());
    let subscriber = queue.map(ToString::to_string);
    (own != subscriber).then_some(State::OtherGroup { own, subscriber })
}

/// Finds, among notes that begin with the newest, a NAK that the last ack has overridden.
fn acked_with_later<'a>(notes: impl Iterator<Item = &'a ConsumerNote>) -> Option<State> {
    let mut answers = notes.filter(|note| {
        matches!(
            note,
            ConsumerNote::Acked { .. }
                | ConsumerNote::Nak { .. }
                | ConsumerNote::Redelivered { .. }
        )
    });
    match (answers.next()?, answers.next()?) {
        (&ConsumerNote::Acked { seq: by, .. }, &ConsumerNote::Nak { seq, .. }) if seq < by => {
            Some(State::AckedWithLater { seq, by })
        }
        _ => None,
    }
}
