//! The streams of its own region that an application writes and reads.

use std::sync::Arc;

use windtunnel_engine::client::app_config::{Job, Source};
use windtunnel_engine::client::{Behaviour, Call, Client, kv, object};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{ClusterId, ConsumerView, Input, StreamView};

use crate::names::Names;
use crate::streams::overlap::reached_clusters;

/// The number of an application's latest calls or messages that are looked at.
const MAX_LOOK_BACK: usize = 12;
/// The number of messages after which the subjects of a publisher usually repeat.
const SUBJECT_CYCLE: u64 = 6;

/// The stream that an application reads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reading {
    /// The stream's name, without its cluster.
    pub stream: Arc<str>,
    /// The consumer, if the application has named one.
    pub consumer: Option<Arc<str>>,
}

/// The streams that an application writes and reads.
#[derive(Debug, Clone, Default)]
pub struct Uses {
    /// The streams that it writes, or whose keys it gets.
    pub writes: Vec<Arc<str>>,
    /// The streams of its latest writes by hand, of which `writes` has only the last.
    pub recent_writes: Vec<Arc<str>>,
    /// The stream from which it gets messages, if there is one.
    pub reads: Option<Reading>,
}

impl Uses {
    /// Returns the streams that an application is configured to use, or else those of its latest calls.
    pub fn new(
        names: Names<'_>,
        app: ProcId,
        streams: &[StreamView<'_>],
        consumers: &[ConsumerView<'_>],
    ) -> Self {
        let cluster = names.world().cluster_of(app);
        Self::find(names, app, consumers, |wanted| stream_storing(streams, cluster, wanted))
    }

    /// Does what [`Self::new`] does, but also finds the streams of other regions that store its messages.
    pub fn anywhere(names: Names<'_>, app: ProcId, streams: &[StreamView<'_>]) -> Self {
        let own = names.world().cluster_of(app);
        Self::find(names, app, &[], |wanted| {
            let all = names.world().topology().cluster_ids();
            own.into_iter().chain(all).find_map(|at| stream_storing(streams, Some(at), wanted))
        })
    }

    /// Returns the streams of other regions that an application with these local uses writes or reads: by
    /// name in a super-cluster, or by a subject that the links between them carry.
    pub fn remote<'a, 'w>(
        &self,
        names: Names<'_>,
        app: ProcId,
        streams: &'a [StreamView<'w>],
    ) -> Vec<&'a StreamView<'w>> {
        let world = names.world();
        let Some(own) = world.cluster_of(app) else { return Vec::new() };
        let mut by_subject = Self::anywhere(names, app, streams).writes;
        by_subject.retain(|name| !self.writes.contains(name));
        let is_used = |stream: &&StreamView<'_>| {
            let is_reached = |subject: &String| {
                reached_clusters(world, subject, own).iter().any(|(at, _)| *at == stream.cluster)
            };
            let is_named = self.names().any(|name| name == stream.name);
            (is_named && stream.jetstream == world.jetstream_of(app))
                || (by_subject.contains(stream.name) && stream.subjects().iter().any(is_reached))
        };
        streams.iter().filter(|it| it.cluster != own).filter(is_used).collect()
    }

    /// Returns the names of all its streams.
    pub fn names(&self) -> impl Iterator<Item = &Arc<str>> {
        self.writes.iter().chain(self.reads.iter().map(|it| &it.stream))
    }

    fn find(
        names: Names<'_>,
        app: ProcId,
        consumers: &[ConsumerView<'_>],
        stream_storing: impl Fn(&str) -> Option<Arc<str>> + Copy,
    ) -> Self {
        let world = names.world();
        let cluster = world.cluster_of(app);
        let Some(client) = world.client(app) else {
            // A program or an outside connection has no configuration here, so its traffic is used.
            let mut latest = world.latest_messages_of(app).take(MAX_LOOK_BACK);
            let mut local_consumers = consumers.iter().filter(|it| Some(it.cluster) == cluster);
            let read = local_consumers.find(|it| delivers_to(names, it, app));
            let mut uses =
                read.map(|it| Self::reading(it.stream, Some(it.name))).unwrap_or_default();
            uses.writes.extend(latest.find_map(|message| stream_storing(&message.subject)));
            return uses;
        };
        let mut uses = match client.app().map(|it| &**it.behaviour()) {
            Some(Behaviour::Publisher(it)) => {
                let count = if it.subject.contains("{{") { SUBJECT_CYCLE } else { 1 };
                let subjects = it.first_subjects(world.name(app), count);
                let writes = subjects.filter_map(|it| stream_storing(&it)).collect();
                Self { writes, ..Self::default() }
            }
            Some(Behaviour::Worker(it)) => Self::reading(&it.stream, Some(&it.consumer)),
            Some(Behaviour::Subscriber(it)) => match &it.source {
                Source::Ordered { stream, .. } | Source::Ephemeral { stream, .. } => {
                    Self::reading(stream, None)
                }
                Source::Core { .. } => Self::default(),
            },
            Some(Behaviour::Kv(it)) if it.job == Job::Config => {
                Self::reading(&format!("KV_{}", it.bucket), None)
            }
            Some(Behaviour::Kv(it)) => Self::writing(format!("KV_{}", it.bucket).into()),
            None => Self::for_calls(client, stream_storing),
        };
        let button = names.spec(app).and_then(|spec| spec.publishes.as_ref());
        uses.add_writes(button.and_then(|(subject, _)| stream_storing(subject)));
        uses
    }

    /// Returns the streams that an application uses when those of these inputs are applied that are its
    /// calls.
    pub fn offered(
        names: Names<'_>,
        app: ProcId,
        streams: &[StreamView<'_>],
        inputs: &[Input],
    ) -> Self {
        let world = names.world();
        let cluster = world.cluster_of(app);
        let mut offered = Self::default();
        for input in inputs {
            if let Input::Call { client, call } = input
                && client == world.name(app)
                && let Some(uses) = Self::for_call(call, |it| stream_storing(streams, cluster, it))
            {
                offered.writes.extend(uses.writes);
                offered.reads = offered.reads.or(uses.reads);
            }
        }
        offered
    }

    /// Adds streams to those that it writes.
    pub fn add_writes(&mut self, streams: impl IntoIterator<Item = Arc<str>>) {
        self.writes.extend(streams);
        self.writes.sort_by(Ord::cmp);
        self.writes.dedup();
    }

    fn for_call(call: &Call, stream_storing: impl Fn(&str) -> Option<Arc<str>>) -> Option<Self> {
        match call {
            Call::Publish { message, .. }
            | Call::JsPublish { message, .. }
            | Call::Request { message, .. } => stream_storing(&message.subject).map(Self::writing),
            Call::Next { stream, consumer, .. } => Some(Self::reading(stream, Some(consumer))),
            Call::Consume { stream, consumer, .. } => {
                Some(Self::reading(stream, consumer.as_deref()))
            }
            Call::Ordered { stream, .. } => Some(Self::reading(stream, None)),
            Call::Kv(op) => match (op.act, format!("KV_{}", op.bucket)) {
                (kv::OpKind::Add, _) => None,
                (kv::OpKind::Watch, stream) => Some(Self::reading(&stream, None)),
                (_, stream) => Some(Self::writing(stream.into())),
            },
            Call::Object(op) => match (op.act, format!("OBJ_{}", op.bucket)) {
                (object::OpKind::Get | object::OpKind::Watch, stream) => {
                    Some(Self::reading(&stream, None))
                }
                (object::OpKind::Put, stream) => Some(Self::writing(stream.into())),
                _ => None,
            },
            _ => None,
        }
    }

    fn for_calls(client: &Client, stream_storing: impl Fn(&str) -> Option<Arc<str>>) -> Self {
        let of_call = |call: &Call| Self::for_call(call, &stream_storing);
        let calls = client.ops().rev().filter(|(_, op)| op.part_of.is_none());
        let mut uses = calls.filter_map(|(_, op)| of_call(&op.call)).take(MAX_LOOK_BACK);
        let last = uses.next().unwrap_or_default();
        Self { recent_writes: uses.flat_map(|it| it.writes).collect(), ..last }
    }

    fn writing(stream: Arc<str>) -> Self {
        Self { writes: vec![stream], ..Self::default() }
    }

    fn reading(stream: &str, consumer: Option<&str>) -> Self {
        let reads = Reading { stream: stream.into(), consumer: consumer.map(Arc::from) };
        Self { reads: Some(reads), ..Self::default() }
    }
}

/// Returns the stream of a region that stores a subject.
fn stream_storing(
    streams: &[StreamView<'_>],
    cluster: Option<ClusterId>,
    wanted: &str,
) -> Option<Arc<str>> {
    let stores = |stream: &&StreamView<'_>| {
        let mut subjects = stream.subjects().iter();
        Some(stream.cluster) == cluster && subjects.any(|it| subject::matches(it, wanted))
    };
    streams.iter().find(stores).map(|stream| Arc::clone(stream.name))
}

/// Returns whether a consumer pushes to an application, or has a pull request of it.
fn delivers_to(names: Names<'_>, consumer: &ConsumerView<'_>, app: ProcId) -> bool {
    if consumer.serves().is_some() {
        return false;
    }
    let Some(best) = consumer.best() else { return false };
    let is_own = |subject: &str| names.listener(subject) == Some(app);
    is_own(&best.consumer.config().deliver_subject)
        || best.consumer.waiting().take(MAX_LOOK_BACK).any(|pull| is_own(&pull.reply))
}
