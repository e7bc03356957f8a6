//! Reads the facts that the console needs from a world.

use windtunnel_engine::client::object::{ObjectInfo, name};
use windtunnel_engine::client::{CallOutcome, Client, Delivery, Dialect, OpRecord, Unanswered};
use windtunnel_engine::kernel::{ProcId, ProcState, Time};
use windtunnel_engine::nats::Subject;
use windtunnel_engine::world::{ClusterId, EventKind, Note, Role, StreamView, World};

use super::entry::IssuedOp;
use super::facts::{ConsumerFacts, StreamFacts, WorldNames};
use super::handlers::{ConnectedServer, Invocation, OpView, Verb};
use super::line::Line;

/// Gathers the facts about a world.
pub fn facts(world: &World) -> WorldNames {
    let streams = world.streams();
    let mut consumers = world.consumers();
    // nats-server hides the consumers that serve mirrors and sources (`getPublicConsumers`).
    consumers.retain(|consumer| !consumer.is_hidden());
    let configs = || world.servers().map(|(.., server)| server.config());
    WorldNames {
        clients: world.apps().map(|app| world.name(app).to_owned()).collect(),
        processes: world
            .servers()
            .map(|(process, ..)| process)
            .chain(world.apps())
            .map(|process| world.name(process).to_owned())
            .collect(),
        clusters: world.topology().clusters.iter().map(|cluster| cluster.name.clone()).collect(),
        servers: configs().map(|config| config.name.to_string()).collect(),
        domains: configs().filter_map(|config| Some(config.domain.as_ref()?.to_string())).collect(),
        streams: streams
            .iter()
            .filter_map(|view| {
                let config = view.config()?;
                Some(StreamFacts {
                    name: config.name.clone(),
                    subjects: config.subjects.clone(),
                    keys: keys(view),
                    origin: origin(world, view.cluster, view.name),
                })
            })
            .collect(),
        objects: streams.iter().flat_map(objects).collect(),
        files: Vec::new(),
        consumers: consumers
            .iter()
            .map(|view| ConsumerFacts {
                stream: view.stream.to_string(),
                name: view.name.to_string(),
            })
            .collect(),
        subjects: world
            .topology()
            .clients
            .iter()
            .filter_map(|spec| Some(spec.publishes.as_ref()?.0.clone()))
            .collect(),
    }
}

/// Returns the domain of a cluster if the world has several; an empty text if not.
pub fn domain(world: &World, cluster: ClusterId) -> String {
    let topology = world.topology();
    let own = topology.cluster(cluster).and_then(|cluster| cluster.domain.as_ref());
    let several = topology.clusters.iter().any(|other| other.domain.as_ref() != own);
    if several { own.cloned().unwrap_or_default() } else { String::new() }
}

/// Returns the name of a stream as the origin of a mirror or source: `DOMAIN/NAME` if the world has several
/// domains.
pub fn origin(world: &World, cluster: ClusterId, name: &str) -> String {
    let domain = domain(world, cluster);
    if domain.is_empty() { name.to_owned() } else { format!("{domain}/{name}") }
}

/// Returns the first keys of a key-value bucket that have messages.
fn keys(view: &StreamView<'_>) -> Vec<String> {
    const MAX_KEYS: usize = 200;
    let (true, Some(replica)) = (view.name.starts_with("KV_"), view.best()) else {
        return Vec::new();
    };
    let subjects = replica.stream.store().subjects(">").take(MAX_KEYS);
    let key = |(subject, _): (&Subject, u64)| Some(subject.splitn(3, '.').nth(2)?.to_owned());
    subjects.filter_map(key).collect()
}

/// Returns the objects in a stream, if it is an object store.
fn objects(view: &StreamView<'_>) -> Vec<(String, String)> {
    let (Some(bucket), Some(best)) = (name::bucket_of(view.name), view.best()) else {
        return Vec::new();
    };
    let store = best.stream.store();
    let meta_subjects = name::metas(bucket);
    let live = |subject: &Subject| {
        let meta = store.last_of(subject)?;
        let info = ObjectInfo::read(&meta.payload, Dialect::Python).ok()?;
        (!info.deleted).then(|| (bucket.to_owned(), info.name))
    };
    store.subjects(&meta_subjects).filter_map(|(subject, _)| live(subject)).collect()
}

/// Records the client's backups, its unanswered message or its connection, depending on the command.
pub(super) fn add_client_state(world: &World, client: &Client, invocation: &mut Invocation) {
    match invocation.verb {
        Verb::StreamRestore => add_backups(client, invocation),
        Verb::Answer => invocation.circumstances.unanswered = message_to_answer(client, invocation),
        Verb::AccountInfo | Verb::Rtt => {
            invocation.circumstances.server = connected_server(world, client);
        }
        _ => {}
    }
}

fn connected_server(world: &World, client: &Client) -> Option<ConnectedServer> {
    let server = world.server(client.connection().connected_to()?)?;
    let config = server.config();
    Some(ConnectedServer {
        name: config.name.to_string(),
        id: server.router().id().to_string(),
        port: config.settings.port,
        max_payload: config.settings.max_payload,
        cluster: config.is_clustered().then(|| config.cluster.to_string()),
    })
}

/// Returns the message that a line answers: the one it names, or the last one that has no answer yet.
fn message_to_answer(client: &Client, invocation: &Invocation) -> Option<Unanswered> {
    // A sequence that cannot be parsed becomes 0, which no message has.
    let wanted = invocation.arg(1).map(|seq| seq.parse().unwrap_or(0));
    let mut newest_first = client.unanswered().into_iter().rev();
    newest_first.find(|one| {
        let Delivery { stream, consumer, stream_seq, .. } = &one.delivery;
        wanted.is_none_or(|seq| seq == *stream_seq)
            && invocation.text("stream").is_none_or(|name| *name == **stream)
            && invocation.text("consumer").is_none_or(|name| *name == **consumer)
    })
}

/// Adds the backups that a client keeps to a line that restores one.
fn add_backups(client: &Client, invocation: &mut Invocation) {
    for (name, files) in client.backups() {
        if **name == *invocation.word(0) {
            invocation.circumstances.stream_in_backup = Some(files.stream());
        }
        invocation.circumstances.backups.push(name.to_string());
    }
}

/// Returns a client by its name.
pub(super) fn client<'a>(world: &'a World, name: &str) -> Option<(ProcId, &'a Client)> {
    let process = world.process(name)?;
    Some((process, world.client(process)?))
}

/// Returns the error for a client that has no connection and no server to connect to; `None` if it can run a
/// line. The hint names a console that is connected.
pub(super) fn disconnected(world: &World, process: ProcId, client: &Client) -> Option<Vec<Line>> {
    let is_up = |process: &ProcId| world.sim().state(*process) == Some(ProcState::Up);
    let is_open =
        |server: &ProcId| world.sim().link(process, *server).is_none_or(|link| !link.is_faulty());
    let connected =
        |client: &Client| client.connection().connected_to().is_some_and(|server| is_up(&server));
    let is_down = |server| world.sim().state(server) == Some(ProcState::Down);
    if !is_up(&process)
        || client.connection().connected_to().is_some_and(|server| !is_down(server))
        || client.connection().servers().iter().any(|server| is_up(server) && is_open(server))
    {
        return None;
    }
    let name = client.name();
    let consoles = world.topology().clients.iter().filter(|spec| spec.role == Role::Console);
    let other = consoles
        .map(|spec| spec.name.as_str())
        .find(|other| self::client(world, other).is_some_and(|(_, client)| connected(client)));
    let hint = match other {
        Some(other) => format!("{name} has no connection, but {other} does. Type: {other}> nats …"),
        None => format!("{name} has no connection. Heal its servers or links first."),
    };
    Some(vec![Line::error("nats: no servers available for connection"), Line::hint(hint)])
}

/// Returns an operation as handlers see it. Its end time is searched for in the trace unless `issued` has it.
pub(super) fn view<'a>(
    world: &'a World,
    process: ProcId,
    issued: &IssuedOp,
    record: &'a OpRecord,
) -> OpView<'a> {
    let ended =
        || issued.ended.unwrap_or_else(|| end_time(world, process, issued.op.0, record.started));
    let outcome: Option<&CallOutcome> = record.outcome.as_deref();
    OpView {
        id: issued.op,
        started: record.started,
        ended: outcome.map(|_| ended()),
        outcome,
        received: record.received.iter().map(|(at, message)| (*at, message)).collect(),
        received_total: record.received_total,
        reply_times: &record.reply_times,
    }
}

/// Returns the time when an operation ended, from the client's note in the trace.
fn end_time(world: &World, process: ProcId, op: u64, started: Time) -> Time {
    let trace = world.sim().trace();
    // A binary search for the first event at or after the start.
    let mut low = trace.first().0;
    let mut high = trace.len();
    while low < high {
        let middle = low + (high - low) / 2;
        match trace.get(windtunnel_engine::kernel::EventId(middle)) {
            Some(event) if event.at < started => low = middle + 1,
            _ => high = middle,
        }
    }
    let end = trace.since(windtunnel_engine::kernel::EventId(low)).find(|event| {
        let EventKind::Note(Note::Client(note)) = &event.kind else { return false };
        event.place == process
            && matches!(note, windtunnel_engine::client::Note::OpEnded { op: ended, .. } if ended.0 == op)
    });
    end.map_or(started, |event| event.at)
}
