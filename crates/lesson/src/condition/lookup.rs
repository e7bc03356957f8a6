//! Reads attributes from the world: the only place where conditions use its views.

use windtunnel_console::describe_failed_call;
use windtunnel_engine::client::app_config::Activity;
use windtunnel_engine::client::{Call, CallOutcome, Client, kv};
use windtunnel_engine::jetstream::store::MessageStore;
use windtunnel_engine::kernel::{ProcId, ProcState};
use windtunnel_engine::world::{ClusterId, SourcingView, StreamView, World};

use super::selector::{MessagePosition, Property, name_matches};
use super::{Value, settings};

/// Returns the name of a cluster of the topology.
pub(super) fn cluster(world: &World, index: ClusterId) -> String {
    world.topology().cluster(index).map_or_else(String::new, |cluster| cluster.name.clone())
}

/// Returns the streams that match these names, each with its cluster's name.
pub(super) fn streams<'a>(
    world: &'a World,
    in_cluster: &'a str,
    name: &'a str,
) -> impl Iterator<Item = (String, StreamView<'a>)> {
    let matching = world.streams().into_iter().filter(move |view| name_matches(name, view.name));
    let named = matching.map(|view| (cluster(world, view.cluster), view));
    named.filter(move |(cluster, _)| name_matches(in_cluster, cluster))
}

/// Returns a stream by its cluster's name and its own.
fn find<'a>(world: &'a World, cluster: &str, name: &str) -> Option<StreamView<'a>> {
    world.stream(world.cluster_id(cluster)?, name)
}

/// Returns the messages of a stream, as its best replica has them.
pub(super) fn store<'a>(world: &'a World, cluster: &str, name: &str) -> Option<&'a MessageStore> {
    Some(find(world, cluster, name)?.best()?.stream.store())
}

pub(super) fn stream(world: &World, cluster: &str, name: &str, property: &Property) -> Value {
    let view = find(world, cluster, name);
    if property.attribute.name == "exists" {
        return Value::Flag(view.is_some());
    }
    view.and_then(|view| stream_attribute(world, &view, property)).unwrap_or(Value::None)
}

fn stream_attribute(world: &World, view: &StreamView<'_>, property: &Property) -> Option<Value> {
    let attribute = property.attribute.name;
    let best = view.best()?;
    let state = best.stream.store().state();
    Some(Value::Number(match attribute {
        "messages" => state.messages,
        "bytes" => state.bytes,
        "first" => state.first_seq,
        "last" => state.last_seq,
        "subjects" => state.num_subjects,
        "deleted" => state.num_deleted,
        "consumers" => {
            let consumers = world.consumers_of(view.cluster, view.name);
            consumers.iter().filter(|consumer| !consumer.is_hidden()).count() as u64
        }
        "follows" | "lag" | "behind" | "silent" => return origins(world, view, attribute),
        "outage" => return Some(Value::Span(world.longest_outage(view.name))),
        "cluster" => return Some(Value::Text(cluster(world, view.cluster))),
        "replicas" => view.replicas.len() as u64,
        "offline" => {
            view.replicas.iter().filter(|copy| copy.state == ProcState::Down).count() as u64
        }
        "complete" => {
            let running = view.replicas.iter().filter(|copy| copy.state != ProcState::Down);
            running.filter(|copy| copy.stream.store().last_seq() == state.last_seq).count() as u64
        }
        "leader" => return Some(Value::Text(world.name(view.leader()?).to_owned())),
        _ => return settings::stream(world, view, property),
    }))
}

/// Returns an attribute of a stream's mirror and sources together; nothing if it has none.
fn origins(world: &World, view: &StreamView<'_>, attribute: &str) -> Option<Value> {
    let belongs_to_leader = |sourcing: &SourcingView<'_>| {
        (sourcing.cluster, sourcing.stream) == (view.cluster, view.name)
            && Some(sourcing.server) == view.leader()
    };
    let sourcings: Vec<SourcingView<'_>> =
        world.sourcings().into_iter().filter(belongs_to_leader).collect();
    if sourcings.is_empty() {
        return None;
    }
    let sum = |part: fn(&SourcingView<'_>) -> u64| sourcings.iter().map(part).sum::<u64>();
    Some(match attribute {
        "follows" => Value::Number(sum(|sourcing| u64::from(sourcing.consumer().is_some()))),
        "lag" => Value::Number(sum(|sourcing| sourcing.sourcing.lag())),
        "behind" => Value::Number(sum(|sourcing| sourcing.behind)),
        _ => Value::Span(sourcings.iter().filter_map(|sourcing| sourcing.silent_for(world)).max()?),
    })
}

pub(super) fn message(
    world: &World,
    cluster: &str,
    stream: &str,
    place: MessagePosition,
    attribute: &str,
) -> Value {
    let found = store(world, cluster, stream).and_then(|store| match place {
        MessagePosition::First => store.get(store.first_seq()),
        MessagePosition::Last => store.get(store.last_seq()),
        MessagePosition::Sequence(sequence) => store.get(sequence),
        MessagePosition::Any => None,
    });
    match (attribute, found) {
        ("exists", found) => Value::Flag(found.is_some()),
        ("subject", Some(found)) => Value::Text(found.subject.to_string()),
        ("text", Some(found)) => Value::Text(String::from_utf8_lossy(&found.payload).into_owned()),
        ("sequence", Some(found)) => Value::Number(found.seq),
        _ => Value::None,
    }
}

pub(super) fn consumer(
    world: &World,
    cluster: &str,
    stream: &str,
    name: &str,
    property: &Property,
) -> Value {
    let attribute = property.attribute.name;
    let index = world.cluster_id(cluster);
    let view = index.and_then(|index| world.consumer(index, stream, name));
    if attribute == "exists" {
        return Value::Flag(view.is_some());
    }
    let Some((view, index)) = view.zip(index) else { return Value::None };
    if attribute == "leader" {
        let leader = view.leader().map(|leader| Value::Text(world.name(leader).to_owned()));
        return leader.unwrap_or(Value::None);
    }
    let Some(info) = world.consumer_info(index, stream, name) else { return Value::None };
    Value::Number(match attribute {
        "pending" => info.num_pending,
        "ack-pending" => info.num_ack_pending,
        "redelivered" => info.num_redelivered,
        "waiting" => info.num_waiting,
        "delivered" => info.delivered.stream_seq,
        "deliveries" => info.delivered.consumer_seq,
        "floor" => info.ack_floor.stream_seq,
        _ => return view.config().map_or(Value::None, |it| settings::consumer(it, property)),
    })
}

pub(super) fn server(world: &World, name: &str, attribute: &str) -> Value {
    let process = world.process(name).filter(|process| world.server(*process).is_some());
    match (attribute, process) {
        ("state", Some(process)) => state(world, process),
        ("meta-leader", Some(process)) => {
            let leader = world.cluster_of(process).and_then(|at| world.meta_group(at)?.leader);
            leader.map_or(Value::None, |leader| Value::Text(world.name(leader).to_owned()))
        }
        _ => Value::None,
    }
}

/// Returns an attribute of the links between two servers, apps or clusters.
pub(super) fn link(world: &World, a: &str, b: &str, attribute: &str) -> Value {
    let (Ok(a), Ok(b)) = (world.full_name(a), world.full_name(b)) else { return Value::None };
    let pairs = world.between(&a, &b).unwrap_or_default();
    let links: Vec<_> = pairs.iter().filter_map(|(a, b)| world.sim().link(*a, *b)).collect();
    match (attribute, links.first()) {
        (_, None) => Value::None,
        ("latency", Some(link)) => Value::Span(link.spec.latency),
        _ if links.iter().any(|link| link.is_faulty()) => Value::Text("cut".to_owned()),
        _ => Value::Text("up".to_owned()),
    }
}

pub(super) fn app(world: &World, name: &str, property: &Property) -> Value {
    let attribute = property.attribute.name;
    let Some(process) = world.apps().find(|app| world.name(*app) == name) else {
        return if attribute == "exists" { Value::Flag(false) } else { Value::None };
    };
    let server = world.connected_to(process);
    match attribute {
        "exists" => Value::Flag(true),
        "state" => state(world, process),
        "setting" => {
            let app = world.client(process).and_then(Client::app);
            let value = app.and_then(|app| app.behaviour().get(&property.argument).ok());
            value.map_or(Value::None, Value::Text)
        }
        "server" => server.map_or(Value::None, |server| Value::Text(world.name(server).to_owned())),
        "cluster" => server.map_or(Value::None, |server| Value::Text(world.cluster_name(server))),
        _ => {
            world.client(process).map_or(Value::None, |client| client_attribute(client, attribute))
        }
    }
}

/// Returns an attribute that only a built-in application has.
fn client_attribute(client: &Client, attribute: &str) -> Value {
    let counters = client.app().map(|program| *program.counters()).unwrap_or_default();
    match attribute {
        "open" => Value::Number(client.open_ops() as u64),
        "received" => {
            // Skips the steps of a larger operation: what they receive is also counted in that operation.
            let top_level_ops = client.ops().filter(|(_, op)| op.part_of.is_none());
            let subscriptions =
                top_level_ops.filter(|(_, op)| op.runs_until_cancelled() && !op.own);
            let by_subscriptions: u64 = subscriptions.map(|(_, op)| op.received_total).sum();
            Value::Number(by_subscriptions + counters.received)
        }
        "published" => Value::Number(counters.published),
        "says" => match client.activity() {
            Some(Activity::Says { what }) => Value::Text(what.to_string()),
            _ => Value::None,
        },
        "got" => match last_ended_call(client, is_get) {
            Some((_, CallOutcome::Kv(Ok(kv::KvResult::Entry(entry))))) => {
                Value::Text(String::from_utf8_lossy(&entry.value).into_owned())
            }
            _ => Value::None,
        },
        "error" => match last_ended_call(client, is_on_bucket_or_store) {
            Some((call, outcome)) if !is_success(outcome) => {
                Value::Text(describe_failed_call(call, outcome))
            }
            _ => Value::None,
        },
        "in-hand" => {
            Value::Number(client.app().map_or(0, |program| program.held_tasks().len()) as u64)
        }
        "working-on" => match client.activity() {
            Some(Activity::Working { task, .. }) => Value::Number(task.seq),
            _ => Value::None,
        },
        "unanswered" => client
            .unanswered()
            .last()
            .map_or(Value::None, |it| Value::Number(it.delivery.stream_seq)),
        "finished" => Value::Number(counters.finished),
        "given-back" => Value::Number(counters.naks),
        "terminated" => Value::Number(counters.terminated),
        _ => Value::None,
    }
}

/// Returns the app's last finished call of the wanted kind, with its outcome.
fn last_ended_call(client: &Client, is_wanted: fn(&Call) -> bool) -> Option<(&Call, &CallOutcome)> {
    let mut ended =
        client.ops().rev().filter_map(|(_, op)| Some((&*op.call, op.outcome.as_deref()?)));
    ended.find(|(call, _)| is_wanted(call))
}

fn is_get(call: &Call) -> bool {
    matches!(call, Call::Kv(op) if op.act == kv::OpKind::Get)
}

fn is_on_bucket_or_store(call: &Call) -> bool {
    matches!(call, Call::Kv(_) | Call::Object(_))
}

const fn is_success(outcome: &CallOutcome) -> bool {
    matches!(
        outcome,
        CallOutcome::Kv(Ok(_)) | CallOutcome::Object(Ok(_)) | CallOutcome::Ended { .. }
    )
}

fn state(world: &World, process: ProcId) -> Value {
    match world.sim().state(process) {
        Some(ProcState::Up) => Value::Text("up".to_owned()),
        Some(ProcState::Down) => Value::Text("down".to_owned()),
        Some(ProcState::Paused) => Value::Text("paused".to_owned()),
        None => Value::None,
    }
}
