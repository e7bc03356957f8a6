//! The rows for what has stopped, or is still unfinished, when a run has settled.

use std::collections::BTreeSet;

use windtunnel_engine::client::{Activity, Behaviour};
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::world::forecast::Unfinished;
use windtunnel_engine::world::results::{StreamAddress, StreamKey, StreamLog};
use windtunnel_engine::world::{ClusterId, ConsumerView, World};

use super::reading::{Readings, RowSubject, flags, sums};
use crate::settled::SettledRun;

/// In a run that has not settled, an unacknowledged message with at least this many deliveries counts as
/// still being redelivered, rather than as waiting for an ack.
const MANY_DELIVERIES: u64 = 3;

pub(super) fn programs(run: &SettledRun) -> Readings {
    flags(run.running_program.map(|program| app(&run.world, program)))
}

/// Returns the streams that have had messages and have no replica left, although no one has deleted them.
pub(super) fn gone_streams(run: &SettledRun) -> Readings {
    let places = run.messages().flat_map(|message| &message.placements);
    let mut streams: BTreeSet<&StreamKey> = places.map(|place| &place.stream).collect();
    streams.retain(|stream| {
        run.world.stream_log(stream).is_some_and(StreamLog::is_current)
            && run.world.stream_by_key(stream).is_none()
    });
    flags(streams.into_iter().map(|stream| RowSubject::Stream(stream.address())))
}

/// Returns the streams that have no running leader with a majority.
pub(super) fn streams(run: &SettledRun) -> Readings {
    flags(run.world.unfinished().into_iter().filter_map(|work| match work {
        Unfinished::Election(it) => Some(stream(&run.world, it.cluster, &it.name)),
        _ => None,
    }))
}

/// Returns the durable consumers that have no leader, although their stream has one.
pub(super) fn consumers(run: &SettledRun) -> Readings {
    let stopped_streams = streams(run);
    let mut stopped = Vec::new();
    for work in run.world.unfinished() {
        if let Unfinished::ConsumerElection(it) = work
            && let Some(view) = run.world.consumer(it.stream.cluster, &it.stream.name, &it.name)
            && is_durable_for_apps(&view)
            && !stopped_streams.contains_key(&stream(&run.world, view.cluster, view.stream))
        {
            stopped.push(RowSubject::consumer(&view));
        }
    }
    flags(stopped)
}

/// Returns the consumers that have messages to deliver, but have reached their `max_ack_pending`.
pub(super) fn blocked_consumers(run: &SettledRun) -> Readings {
    let is_blocked = |view: &&ConsumerView<'_>| {
        let limit = view.config().and_then(|config| usize::try_from(config.max_ack_pending).ok());
        let is_full = limit.is_some_and(|limit| limit > 0 && unacked(view).len() >= limit);
        is_full && undelivered(&run.world, view) > 0
    };
    flags(run.world.consumers().iter().filter(is_blocked).map(RowSubject::consumer))
}

/// Returns the apps that lack their consumer or bucket.
pub(super) fn apps(run: &SettledRun) -> Readings {
    flags(run.world.unfinished().into_iter().filter_map(|work| match work {
        Unfinished::Setup(process) => Some(app(&run.world, process)),
        _ => None,
    }))
}

/// Returns the publishers that have a message left to send, or to get an answer for.
pub(super) fn publishers(run: &SettledRun) -> Readings {
    let mut publishers = Vec::new();
    for (process, state, client) in run.world.clients() {
        let behaviour = client.app().map(|app| &**app.behaviour());
        if state == ProcState::Up
            && matches!(behaviour, Some(Behaviour::Publisher(_)))
            && !matches!(client.activity(), Some(Activity::Off | Activity::Done))
        {
            publishers.push(app(&run.world, process));
        }
    }
    flags(publishers)
}

/// Flags `Subject::Run` if the run has not settled in time, unless `publishers` or `redeliveries` already
/// shows the reason.
pub(super) fn run(run: &SettledRun) -> Readings {
    let is_explained = !publishers(run).is_empty() || !redeliveries(run).is_empty();
    flags((run.has_reached_limit && !is_explained).then_some(RowSubject::Run))
}

pub(super) fn redeliveries(run: &SettledRun) -> Readings {
    count_unacked(run, |deliveries| run.has_reached_limit && deliveries >= MANY_DELIVERIES)
}

pub(super) fn acks(run: &SettledRun) -> Readings {
    count_unacked(run, |deliveries| !run.has_reached_limit || deliveries < MANY_DELIVERIES)
}

pub(super) fn backlog(run: &SettledRun) -> Readings {
    let consumers = run.world.consumers();
    sums(consumers.iter().map(|view| (RowSubject::consumer(view), undelivered(&run.world, view))))
}

pub(super) fn copies(run: &SettledRun) -> Readings {
    let sourcings = run.world.sourcings();
    sums(sourcings.iter().map(|it| (stream(&run.world, it.cluster, it.stream), it.behind)))
}

/// Counts each consumer's unacknowledged messages whose number of deliveries satisfies `is_wanted`.
fn count_unacked(run: &SettledRun, is_wanted: impl Fn(u64) -> bool) -> Readings {
    let mut messages = Vec::new();
    for view in run.world.consumers().iter().filter(|view| !view.is_hidden()) {
        let wanted = unacked(view).into_iter().filter(|deliveries| is_wanted(*deliveries));
        messages.extend(wanted.map(|_| (RowSubject::consumer(view), 1)));
    }
    sums(messages)
}

/// Returns the number of deliveries of each message whose ack a consumer still expects.
pub(super) fn unacked(view: &ConsumerView<'_>) -> Vec<u64> {
    let Some(consumer) = view.best().map(|best| best.consumer) else { return Vec::new() };
    // The consumer of a mirror or source gets reports, not acks.
    if consumer.config().ack_policy == AckPolicy::FlowControl {
        return Vec::new();
    }
    // The server notices only at the next pull that it has given a message up.
    let expected =
        consumer.pending().filter(|it| !(it.queued && consumer.is_last_delivery(it.deliveries)));
    expected.map(|it| it.deliveries).collect()
}

/// Returns the number of messages that the durable consumer of an app has yet to deliver.
fn undelivered(world: &World, view: &ConsumerView<'_>) -> u64 {
    if !is_durable_for_apps(view) {
        return 0;
    }
    world.consumer_info(view.cluster, view.stream, view.name).map_or(0, |info| info.num_pending)
}

/// Returns whether apps depend on a consumer. A watcher or a mirror replaces its own by itself.
fn is_durable_for_apps(view: &ConsumerView<'_>) -> bool {
    view.serves().is_none() && view.config().is_some_and(|config| config.is_durable())
}

fn app(world: &World, process: ProcId) -> RowSubject {
    RowSubject::App(world.name(process).into())
}

fn stream(world: &World, cluster: ClusterId, name: &str) -> RowSubject {
    let jetstream = world.topology().jetstream_of(cluster);
    RowSubject::Stream(StreamAddress { jetstream, name: name.into() })
}
