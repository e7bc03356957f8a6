//! Milestones: the steps that matter to a user who follows the order, the task or the key. A message is
//! stored, acknowledged, rejected, redelivered or lost; a leader is elected; a mirror is in step again.
//!
//! The table of events says which kinds can be one. Here it is decided for each: heartbeats, followers'
//! copies and Raft bookkeeping never are. What applications do by themselves, again and again, only counts
//! while nothing else is awaited. So the next milestone after a worker's death is not another worker's ack.

use crate::client::{self, Behaviour, Call, KvAppEvent, OpId, OpRecord, Outcome};
use crate::kernel::{EventId, EventKind, ProcId, ProcState};
use crate::server::{self, ConsumerNote, SourcingNote};
use crate::world::bucket::SubjectKind;
use crate::world::{ConsumerView, Event, Note, World};

use super::kinds;
use crate::view::base::names::Names;
use crate::view::base::traffic_class::Class;
use crate::view::query::causes::causes;

/// The number of a client's latest calls that are searched for one that has not ended.
const RECENT: usize = 20;

/// The importance of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Rank {
    /// None: it is a copy, or a part of something else.
    None,
    /// It matters while nothing else is awaited.
    Routine,
    /// It matters.
    News,
}

/// Returns whether the events from `first` to before `end` are a milestone. They are the last ones of this
/// world. In a talk (`scripted`), what applications do by themselves is no milestone.
pub(crate) fn is_milestone(world: &World, first: EventId, end: EventId, scripted: bool) -> bool {
    let names = Names::new(world);
    let events = names.trace().since(first).take_while(|event| event.id < end);
    let mut can_be = events.filter(|event| kinds::of(event).milestone);
    let mut routine = false;
    can_be.any(|event| {
        let rank = rank(names, event);
        routine |= rank == Rank::Routine;
        rank == Rank::News
    }) || routine && !scripted && !awaits_something(world)
}

fn rank(names: Names<'_>, event: &Event) -> Rank {
    let news = |is: bool| if is { Rank::News } else { Rank::None };
    match &event.kind {
        // A supervisor starts it again: that follows from the crash.
        EventKind::Started => news(event.cause.is_none()),
        EventKind::Dropped { sent, .. } => {
            let class = names.event(*sent).and_then(|sent| Class::of(names.trace(), sent));
            match class {
                Some(Class::Publish | Class::Ack) if is_by_app(names, event.id) => Rank::Routine,
                Some(Class::Publish | Class::Ack) => Rank::News,
                _ => Rank::None,
            }
        }
        EventKind::Note(Note::Server(note)) => of_server(names, event, note),
        EventKind::Note(Note::Client(note)) => of_client(names, event, note),
        _ => Rank::News,
    }
}

fn of_server(names: Names<'_>, event: &Event, note: &server::Note) -> Rank {
    use server::Note;
    let world = names.world();
    let leads = |stream: &str| {
        let hosted = world.server(event.place).and_then(|server| server.stream(stream));
        hosted.is_some_and(|hosted| hosted.leading)
    };
    let told = || if is_by_app(names, event.id) { Rank::Routine } else { Rank::News };
    match note {
        Note::Stored { stream, subject, .. } => {
            if !leads(stream) || matches!(SubjectKind::of(subject), Some(SubjectKind::Chunk { .. }))
            {
                return Rank::None;
            }
            match (is_in_step(world, event.place, stream), told()) {
                (None, rank) => rank,
                (Some(true), Rank::News) => Rank::News,
                // Of the copies, only the last one matters.
                _ => Rank::None,
            }
        }
        Note::Elected { group, .. } => match stream_of(world, event.place, group) {
            // Of several streams that lost the same leader, the last one.
            Some(cluster) if !lacks_leader(world, Some((cluster, group))) => Rank::News,
            _ => Rank::None,
        },
        Note::QuorumLost { group } => {
            let server = world.server(event.place);
            let mut led = server.into_iter().flat_map(|server| server.streams());
            let is_last = !led.any(|(_, hosted)| hosted.leading && hosted.group.is_some());
            match stream_of(world, event.place, group) {
                Some(_) if is_last => Rank::News,
                _ => Rank::None,
            }
        }
        Note::Removed { stream, .. } if !leads(stream) => Rank::None,
        Note::Removed { .. } => Rank::Routine,
        Note::Consumer { what, .. } => match what {
            ConsumerNote::Acked { .. } | ConsumerNote::Nak { .. } => Rank::Routine,
            ConsumerNote::Terminated { .. } => Rank::Routine,
            _ => Rank::News,
        },
        Note::Sourcing { stream, what: SourcingNote::Following { .. }, .. } => {
            match is_in_step(world, event.place, stream) {
                Some(true) => Rank::News,
                _ => Rank::None,
            }
        }
        _ => told(),
    }
}

fn of_client(names: Names<'_>, event: &Event, note: &client::Note) -> Rank {
    use client::Note;
    match note {
        Note::OpEnded { op, outcome } => {
            let client = names.world().client(event.place);
            let Some(record) = client.and_then(|client| client.op(*op)) else { return Rank::None };
            match (record.part_of, record.own, &*record.call, &**outcome) {
                (Some(_), ..) | (.., Outcome::Sent { .. }) => Rank::None,
                (_, false, ..) => Rank::News,
                (_, true, Call::JsPublish { .. }, _) => Rank::Routine,
                _ => Rank::None,
            }
        }
        Note::KvAppEvent { event: KvAppEvent::Loses, .. } => Rank::Routine,
        _ => Rank::News,
    }
}

/// Returns whether an application's behaviour made the call that caused an event.
fn is_by_app(names: Names<'_>, event: EventId) -> bool {
    let call = causes(names, event).find_map(|cause| match &cause.kind {
        EventKind::Note(Note::Client(client::Note::OpStarted { op, .. })) => {
            Some((cause.place, *op))
        }
        _ => None,
    });
    call.and_then(|(by, op)| outermost(names.world(), by, op)).is_some_and(|record| record.own)
}

/// Returns the outermost call that this one is part of.
fn outermost(world: &World, by: ProcId, op: OpId) -> Option<&OpRecord> {
    let record = world.client(by)?.op(op)?;
    record.part_of.map_or(Some(record), |of| outermost(world, by, of))
}

/// Returns the cluster of the stream to which a Raft group of this server belongs; none for other groups.
fn stream_of(world: &World, server: ProcId, group: &str) -> Option<usize> {
    let mut streams = world.server(server)?.streams();
    let is = |of: &str| of == group;
    streams.find(|(_, hosted)| hosted.group.as_ref().is_some_and(|(name, _)| is(name)))?;
    world.cluster_of(server)
}

/// Returns whether a mirror or a stream with sources has all messages of its origins; none for other streams.
fn is_in_step(world: &World, server: ProcId, stream: &str) -> Option<bool> {
    let hosted = world.server(server)?.stream(stream)?;
    if hosted.sourcings.is_empty() {
        return None;
    }
    let all = world.sourcings();
    let mut own = all.iter().filter(|about| about.server == server && **about.stream == *stream);
    Some(own.all(|one| one.behind == 0 && one.consumer().is_some()))
}

/// Returns whether a stream will get a leader soon: it has none, but a majority of its servers runs. With a
/// cluster and a Raft group, only the other streams of that cluster count.
fn lacks_leader(world: &World, besides: Option<(usize, &str)>) -> bool {
    world.streams().iter().any(|stream| {
        let up = stream.replicas.iter().filter(|replica| replica.state == ProcState::Up).count();
        let counts = besides.is_none_or(|(cluster, group)| {
            stream.cluster == cluster && stream.group.is_some_and(|of| **of != *group)
        });
        counts && up * 2 > stream.replicas.len() && stream.leader().is_none()
    })
}

/// Returns whether something else is awaited: the answer to a user's call, a leader, a redelivery, or a
/// mirror that is about to connect.
fn awaits_something(world: &World) -> bool {
    let asked = |record: &OpRecord| {
        record.outcome.is_none()
            && !record.own
            && record.part_of.is_none()
            && !record.runs_until_cancelled()
    };
    let mut clients = world.clients();
    clients.any(|(.., client)| client.ops().rev().take(RECENT).any(|(_, record)| asked(record)))
        || holds_tasks(world)
        // Behind a faulty link, it may never happen.
        || !world.sim().links().any(|(_, link)| link.is_faulty())
            && (lacks_leader(world, None) || connects(world))
}

/// Returns whether a dead worker holds a task that was not redelivered yet, and another one can get it.
fn holds_tasks(world: &World) -> bool {
    let held = world.clients().filter_map(|(.., client)| match client.activity() {
        Some(client::Activity::Crashed { tasks }) => Some(tasks),
        _ => None,
    });
    held.flatten().any(|task| {
        world.consumers().iter().any(|consumer| {
            let is_same = **consumer.stream == *task.stream && **consumer.name == *task.consumer;
            is_same
                && has_worker(world, consumer)
                && consumer.pending().iter().any(|pending| {
                    pending.sseq == task.seq && pending.deliveries <= task.deliveries
                })
        })
    })
}

/// Returns whether a worker that runs gets the messages of a consumer.
fn has_worker(world: &World, consumer: &ConsumerView<'_>) -> bool {
    world.clients().any(|(process, state, client)| {
        let behaviour = client.program().map(|program| &**program.behaviour());
        let Some(Behaviour::Worker(worker)) = behaviour else { return false };
        state == ProcState::Up
            && worker.running
            && world.cluster_of(process) == Some(consumer.cluster)
            && *worker.stream == **consumer.stream
            && *worker.consumer == **consumer.name
    })
}

/// Returns whether a mirror or source without contact to its origin can connect to it.
fn connects(world: &World) -> bool {
    let sourcings = world.sourcings();
    let mut apart = sourcings.iter().filter(|one| one.consumer().is_none());
    apart.any(|one| {
        let name = &*one.sourcing.source().name;
        let origin = one.origin_cluster.and_then(|cluster| world.stream(cluster, name));
        origin.is_some_and(|origin| origin.leader().is_some())
    })
}
