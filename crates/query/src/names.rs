//! Names and entities of the processes, streams and consumers in events.

use windtunnel_engine::kernel::{EventId, EventKind, ProcId, Trace};
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::server::{ClientConn, Frame};
use windtunnel_engine::world::bucket::BucketKind;
use windtunnel_engine::world::results::Past;
use windtunnel_engine::world::{ClientSpec, ClusterId, Event, Node, ServedStream, World};

use super::entity::Entity;

/// Looks up names, entities and events in the present world. Code that words a past event gets a [`Past`].
#[derive(Debug, Clone, Copy)]
pub struct Names<'a> {
    world: &'a World,
}

/// A frame, with the event in which it was sent.
#[derive(Clone, Copy)]
pub struct SentFrame<'a> {
    /// The event of its sending, which has the sender and the time.
    pub event: &'a Event,
    /// The process at the other end of the link.
    pub to: ProcId,
    /// The data on the link.
    pub frame: &'a Frame,
}

/// The application for which a consumer delivers.
#[derive(Clone, Copy)]
pub(crate) struct Reader {
    pub(crate) app: ProcId,
    /// True for a watch or subscription; false for a read that ends by itself.
    pub(crate) keeps_reading: bool,
}

impl<'a> SentFrame<'a> {
    /// Returns the frame that an event has sent, if the trace still has it.
    pub fn from_event(past: Past<'a>, id: EventId) -> Option<Self> {
        let event = past.event(id)?;
        match &event.kind {
            EventKind::Sent { to, frame, .. } => Some(Self { event, to: *to, frame }),
            _ => None,
        }
    }
}

/// Returns the entity of a process on the page.
pub fn process_entity(past: Past<'_>, process: ProcId) -> Entity {
    if past.is_server(process) { Entity::Server(process) } else { Entity::App(process) }
}

/// Returns the name of a process. A server has its short name, with its cluster if there are several.
pub fn process_name(past: Past<'_>, process: ProcId) -> String {
    let short = past.short_name(process);
    match past.region(past.cluster_of(process)) {
        Some(region) if past.is_server(process) => format!("{region} {short}"),
        _ => short.to_owned(),
    }
}

/// Returns the name of the stream for which a consumer reads its origin: "mirror COPY in eu".
pub fn served_stream_name(served: ServedStream<'_>) -> String {
    let kind = if served.is_mirror { "mirror " } else { "" };
    match served.domain {
        Some(domain) => format!("{kind}{} in {domain}", served.name),
        None => format!("{kind}{}", served.name),
    }
}

/// Returns the name of a stream or its bucket, with its region if another JetStream has one of that name.
pub fn stream_name(world: &World, cluster: ClusterId, stream: &str) -> String {
    let name = BucketKind::from_stream_name(stream).map_or(stream, BucketKind::name);
    let jetstream = world.topology().jetstream_of(cluster);
    if world.streams().iter().any(|it| it.jetstream != jetstream && **it.name == *stream) {
        return format!("{name} in {}", Names::new(world).cluster(cluster));
    }
    name.to_owned()
}

/// Returns the name of a stream, with its region if there are several.
pub fn with_region<'a>(past: impl Into<Past<'a>>, cluster: ClusterId, name: &str) -> String {
    match past.into().region(cluster) {
        Some(region) => format!("{name} in {region}"),
        None => name.to_owned(),
    }
}

impl<'a> From<Names<'a>> for Past<'a> {
    fn from(names: Names<'a>) -> Self {
        names.world.past()
    }
}

impl<'a> Names<'a> {
    /// Creates a lookup in this world.
    pub fn new(world: &'a World) -> Self {
        Self { world }
    }

    /// Returns the world in which names are looked up.
    pub fn world(&self) -> &'a World {
        self.world
    }

    /// Returns the world's events.
    pub fn trace(&self) -> &'a Trace<Node> {
        self.world.sim().trace()
    }

    /// Returns an event, if the trace still has it.
    pub fn event(&self, id: EventId) -> Option<&'a Event> {
        self.trace().get(id)
    }

    /// Returns whether a process is a server rather than an application.
    pub fn is_server(&self, process: ProcId) -> bool {
        self.world.server(process).is_some()
    }

    /// Returns the application that subscribes to a subject, for instance to its consumer's inbox.
    pub fn listener(&self, subject: &str) -> Option<ProcId> {
        if subject.is_empty() {
            return None;
        }
        let servers = self.world.servers();
        let mut clients = servers.flat_map(|(_, _, server)| server.router().clients().values());
        let listens =
            |client: &ClientConn| client.subs.values().any(|s| matches(&s.subject, subject));
        clients.find(|client| listens(client)).map(|client| client.peer)
    }

    /// Returns the application for which a consumer delivers to a subject, and whether it keeps reading. An
    /// application that has stopped reading does not count, even if its server does not know it yet.
    pub(crate) fn reader(&self, subject: &str) -> Option<Reader> {
        let reader_with_op = |app| {
            self.world
                .client(app)?
                .op_receiving_on(subject)
                .map(|op| Reader { app, keeps_reading: op.runs_until_cancelled() })
        };
        let reader = self.world.apps().find_map(reader_with_op);
        // Without such an operation, fall back to the subscriptions that the servers know. A simulated client
        // must still have the subscription itself.
        let still_subscribes = |app: &ProcId| {
            let client = self.world.client(*app);
            client.is_none_or(|client| {
                client.subscriptions().any(|(_, pattern)| matches(pattern, subject))
            })
        };
        reader.or_else(|| {
            self.listener(subject)
                .filter(still_subscribes)
                .map(|app| Reader { app, keeps_reading: true })
        })
    }

    /// Returns the entity of a process on the page.
    pub fn entity(&self, process: ProcId) -> Entity {
        process_entity(self.world.past(), process)
    }

    /// Returns the name of a process. A server has its short name, with its cluster if there are several.
    pub fn name(&self, process: ProcId) -> String {
        process_name(self.world.past(), process)
    }

    /// Returns the specification with which an app was created.
    pub fn spec(&self, process: ProcId) -> Option<&'a ClientSpec> {
        self.world.client_spec(process)
    }

    /// Returns the name of a cluster.
    pub fn cluster(&self, cluster: ClusterId) -> &'a str {
        self.world.past().cluster_name(cluster)
    }

    /// Returns the event in which a frame was sent, with the receiver and the frame.
    pub fn sent(&self, id: EventId) -> Option<SentFrame<'a>> {
        SentFrame::from_event(self.world.past(), id)
    }

    /// Returns the entity with its cluster set to the one that hosts its stream now. In a super-cluster, the
    /// stream may have been addressed through another cluster, or may have moved.
    pub fn with_current_cluster(&self, entity: &Entity) -> Entity {
        let mut entity = entity.clone();
        if let Entity::Stream { cluster, name: stream }
        | Entity::Message { cluster, stream, .. }
        | Entity::Consumer { cluster, stream, .. }
        | Entity::Feed { cluster, stream, .. } = &mut entity
            && self.world.is_in_super_cluster(*cluster)
            && let Some(view) = self.world.stream(*cluster, stream)
        {
            *cluster = view.cluster;
        }
        entity
    }
}
