//! The work that is under way in a world. Its state shows what has begun, but not whether that will end: only
//! a [`super::Forecast`] knows that.

use std::sync::Arc;

use crate::client::{Activity, App, Client, OpId, OpRecord, Task};
use crate::kernel::{ProcId, ProcState, Time};
use crate::nats::api::AckPolicy;
use crate::server::GroupRaft;
use crate::world::{ClusterId, ConsumerView, SourcingView, StreamName, StreamView, World};

/// The number of a client's latest calls that are searched for one that has not ended.
const RECENT_CALLS: usize = 20;

/// Identifies a consumer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsumerName {
    /// The stream that it reads.
    pub stream: StreamName,
    /// Unique within that stream.
    pub name: Arc<str>,
}

/// Identifies a mirror or source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourcingName {
    /// The stream that receives the copies.
    pub stream: StreamName,
    /// Unique within that stream.
    id: Arc<str>,
}

/// Work that has begun and has not ended. The value stays the same for as long as the work lasts.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variants explain their fields")]
pub enum Unfinished {
    /// An app is down, and will start again.
    Restart(ProcId),
    /// An app has no connection.
    Connection(ProcId),
    /// An app waits for the answer to a user's call.
    Call { app: ProcId, op: OpId },
    /// A worker works on a task.
    Task { worker: ProcId, task: Arc<Task>, until: Time },
    /// An app lacks its consumer or its bucket.
    Setup(ProcId),
    /// A stream has no running leader with a running majority.
    Election(StreamName),
    /// A stream or one of its consumers moves to other servers.
    Move(StreamName),
    /// A running replica of a stream is behind its leader.
    Replica { stream: StreamName, server: ProcId },
    /// A mirror or source has no contact with its origin.
    Contact(SourcingName),
    /// A mirror or source has contact, and lacks messages of its origin.
    Copies(SourcingName),
    /// A consumer has no running leader.
    ConsumerElection(ConsumerName),
    /// A consumer is paused.
    Pause { consumer: ConsumerName, until: Time },
    /// A consumer waits for the ack of a message that no worker holds. Of several, this one is due first.
    AckWait { consumer: ConsumerName, seq: u64, deliveries: u64, until: Time },
    /// A consumer has queued a message for redelivery. Of several, this one is the first.
    Redelivery { consumer: ConsumerName, seq: u64 },
    /// The servers of a cluster restart with a new configuration.
    Reload(ClusterId),
    /// A server of a cluster is no member of the meta group yet.
    Join(ClusterId),
    /// Running servers of a cluster have no route to each other.
    Routes(ClusterId),
    /// A cluster has no meta leader with a running majority.
    MetaElection(ClusterId),
}

impl Unfinished {
    /// Returns the time at which it ends at the latest, if a timer decides that.
    pub const fn deadline(&self) -> Option<Time> {
        match self {
            Self::Task { until, .. } | Self::Pause { until, .. } | Self::AckWait { until, .. } => {
                Some(*until)
            }
            _ => None,
        }
    }
}

impl ConsumerName {
    /// Returns the consumer, if it exists.
    pub fn find<'a>(&self, world: &'a World) -> Option<ConsumerView<'a>> {
        world.consumer(self.stream.cluster, &self.stream.name, &self.name)
    }
}

impl SourcingName {
    /// Returns the mirror or source, if its stream has a leader.
    pub fn find<'a>(&self, world: &'a World) -> Option<SourcingView<'a>> {
        let views = world.sourcings_of(|name| name == &*self.stream.name);
        views.into_iter().find(|view| Self::from_view(view) == *self && is_current(world, view))
    }

    fn from_view(view: &SourcingView<'_>) -> Self {
        let stream = StreamName { cluster: view.cluster, name: Arc::clone(view.stream) };
        Self { stream, id: Arc::clone(view.sourcing.id()) }
    }
}

impl World {
    /// Returns the work that is under way: that of apps, streams, consumers and clusters, in this order.
    pub fn unfinished(&self) -> Vec<Unfinished> {
        let mut work = Vec::new();
        work.extend(self.clients().filter_map(|(app, state, it)| app_work(self, app, state, it)));
        work.extend(self.streams().iter().filter_map(|stream| stream_work(self, stream)));
        let sourcings = self.sourcings().into_iter().filter(|view| is_current(self, view));
        work.extend(sourcings.filter_map(|sourcing| sourcing_work(self, &sourcing)));
        for consumer in self.consumers().iter().filter(|consumer| !consumer.is_hidden()) {
            add_of_consumer(self, consumer, &mut work);
        }
        work.extend(
            self.topology().cluster_ids().filter_map(|cluster| cluster_work(self, cluster)),
        );
        work
    }
}

/// Returns whether a mirror or source runs on its stream's leader, and not on one that has been replaced.
fn is_current(world: &World, view: &SourcingView<'_>) -> bool {
    world.stream(view.cluster, view.stream).and_then(|it| it.leader()) == Some(view.server)
}

fn app_work(world: &World, app: ProcId, state: ProcState, client: &Client) -> Option<Unfinished> {
    if state != ProcState::Up {
        return world.sim().will_start(app).then_some(Unfinished::Restart(app));
    }
    if client.connection().connected_to().is_none() {
        return Some(Unfinished::Connection(app));
    }
    let is_awaited = |op: &OpRecord| {
        op.outcome.is_none() && !op.own && op.part_of.is_none() && !op.runs_until_cancelled()
    };
    if let Some((op, _)) = client.ops().rev().take(RECENT_CALLS).find(|(_, op)| is_awaited(op)) {
        return Some(Unfinished::Call { app, op });
    }
    match client.activity()? {
        Activity::Working { task, until, .. } => {
            Some(Unfinished::Task { worker: app, task, until })
        }
        Activity::Preparing { .. } => Some(Unfinished::Setup(app)),
        _ => None,
    }
}

fn stream_work(world: &World, stream: &StreamView<'_>) -> Option<Unfinished> {
    let name = stream.stream_name();
    let running = || stream.replicas.iter().filter(|replica| replica.state == ProcState::Up);
    let has_leader = stream.leader().is_some_and(|leader| world.is_up(leader));
    if !has_leader || running().count() * 2 <= stream.replicas.len() {
        return Some(Unfinished::Election(name));
    }
    if stream.is_moving(world) {
        return Some(Unfinished::Move(name));
    }
    let leader = stream.best()?;
    let commit = leader.raft.map_or(0, |raft| raft.commit());
    let behind = running().find(|replica| {
        replica.stream.store().last_seq() < leader.stream.store().last_seq()
            || replica.raft.is_some_and(|raft| raft.applied() < commit)
    })?;
    Some(Unfinished::Replica { stream: name, server: behind.server })
}

fn sourcing_work(world: &World, view: &SourcingView<'_>) -> Option<Unfinished> {
    let is_heard = view.sourcing.heard_at().is_some() && !view.is_silent(world);
    if !is_heard || view.origin_server.is_none() || !view.can_reach_origin(world) {
        return Some(Unfinished::Contact(SourcingName::from_view(view)));
    }
    (view.behind > 0).then(|| Unfinished::Copies(SourcingName::from_view(view)))
}

fn add_of_consumer(world: &World, view: &ConsumerView<'_>, work: &mut Vec<Unfinished>) {
    let Some(best) = view.best() else { return };
    let config = best.consumer.config();
    let stream = StreamName { cluster: view.cluster, name: Arc::clone(view.stream) };
    let consumer = ConsumerName { stream, name: Arc::clone(view.name) };
    if view.leader().is_none_or(|leader| !world.is_up(leader)) {
        return work.push(Unfinished::ConsumerElection(consumer));
    }
    if let Some(until) = config.pause_until.as_ref().map(|until| until.at())
        && until > world.now()
    {
        work.push(Unfinished::Pause { consumer: consumer.clone(), until });
    }
    // The consumer of a mirror or source gets reports, not acks.
    if config.ack_policy == AckPolicy::FlowControl {
        return;
    }
    let running = world.clients().filter(|(_, state, _)| *state == ProcState::Up);
    let mut held: Vec<_> =
        running.filter_map(|(.., client)| client.app()).flat_map(App::held_tasks).collect();
    held.retain(|task| task.stream == *view.stream && task.consumer == *view.name);
    let pending = best.consumer.pending().filter(|pending| {
        // The server notices only at the next pull that it has given such a message up.
        let is_given_up = pending.queued && best.consumer.is_last_delivery(pending.deliveries);
        !is_given_up && held.iter().all(|task| task.seq != pending.sseq)
    });
    let Some(first) = pending.min_by_key(|it| (it.queued, it.deadline)) else { return };
    let seq = first.sseq;
    if first.queued {
        work.push(Unfinished::Redelivery { consumer, seq });
    } else if let Some(until) = first.deadline {
        work.push(Unfinished::AckWait { consumer, seq, deliveries: first.deliveries, until });
    }
}

fn cluster_work(world: &World, cluster: ClusterId) -> Option<Unfinished> {
    let servers = world.servers().filter(|(id, ..)| world.cluster_of(*id) == Some(cluster));
    let running: Vec<_> = servers.filter(|(_, state, _)| *state == ProcState::Up).collect();
    if running.iter().any(|(.., server)| server.awaits_restart())
        || world.processes_of(cluster).any(|id| world.sim().will_start(id))
    {
        return Some(Unfinished::Reload(cluster));
    }
    let are_apart = running.iter().any(|(one, ..)| {
        let mut others = running.iter().filter(|(other, ..)| other != one);
        others.any(|(.., server)| !server.router().peers().any(|route| route == *one))
    });
    if are_apart {
        return Some(Unfinished::Routes(cluster));
    }
    let is_joining = |meta: &GroupRaft| meta.leader().is_some() && !meta.is_member(meta.id());
    if running.iter().filter_map(|(.., server)| server.meta()).any(is_joining) {
        return Some(Unfinished::Join(cluster));
    }
    let meta = world.meta_group(cluster)?;
    let is_led = meta.leader.is_some() && meta.has_quorum();
    (!running.is_empty() && !is_led).then_some(Unfinished::MetaElection(cluster))
}
