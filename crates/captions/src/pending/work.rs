//! The words for unfinished work. Only work that a forecast has seen end is said to be in progress; the rest
//! is described by its state, and by what blocks it.

use std::sync::Arc;

use windtunnel_diagnosis::cause::state::{CUT_OFF, NO_CONTACT};
use windtunnel_engine::client::{Activity, Call, object};
use windtunnel_engine::kernel::{ProcId, ProcState, Time};
use windtunnel_engine::world::forecast::{SourcingName, Unfinished};
use windtunnel_engine::world::{ClusterId, Outage, Role, SourcingView, StreamName, World};
use windtunnel_query::Entity;
use windtunnel_query::format::time_left;
use windtunnel_query::names::{Names, stream_name};
use windtunnel_query::outages::partition::is_region_down;
use windtunnel_query::outages::retry::Retry;
use windtunnel_query::pending::{Due, Pending, PendingThing};
use windtunnel_query::streams::stream_move::Move;
use windtunnel_text::count;

use super::reachability::{describe_broken_gateway, describe_cut};
use super::{Words, display_name};

/// Returns the words for work that will end; none if its subject is gone.
pub(super) fn in_progress(world: &World, work: &Unfinished) -> Option<Words> {
    let cluster = |id: &ClusterId| Names::new(world).cluster(*id);
    let left = |until: &Time| time_left(until.since(world.now()));
    Some(match work {
        Unfinished::Restart(app) => describe_app(world, *app, "is about to restart"),
        Unfinished::Connection(app) => describe_app(world, *app, "is looking for a server"),
        Unfinished::Call { app, op } => {
            describe_app(world, *app, describe_open_call(&world.client(*app)?.op(*op)?.call))
        }
        Unfinished::Task { worker, task, .. } => {
            describe_app(world, *worker, format!("is working on task {}", task.seq))
        }
        Unfinished::Setup(app) => match world.client(*app)?.activity()? {
            Activity::Preparing { why } => {
                describe_app(world, *app, format!("is not ready ({why})"))
            }
            _ => return None,
        },
        Unfinished::Election(stream) => without_majority(world, stream)
            .unwrap_or_else(|| describe_stream(world, stream, "is electing a leader")),
        Unfinished::Move(stream) => {
            describe_stream(world, stream, format!("is moving to {}", goal(world, stream)?))
        }
        Unfinished::Replica { stream, server } => Words::named(format!(
            "{} is catching up on {}",
            world.short_name(*server),
            display_name(&stream.name)
        )),
        Unfinished::Contact(name) => {
            let view = name.find(world)?;
            let origin = origin_name(world, &view);
            let state = match Retry::for_copy(world, &view) {
                Some(Retry::In(_)) => "is waiting to retry".to_owned(),
                _ => format!("has {NO_CONTACT} with {origin} yet"),
            };
            describe_copy(world, &view, &state)
        }
        Unfinished::Copies(name) => behind(world, name)?,
        Unfinished::ConsumerElection(consumer) => {
            Words::plain(format!("the consumer {} is electing a leader", consumer.name))
        }
        Unfinished::Pause { consumer, until } => {
            Words::plain(format!("the consumer {} is paused for {}", consumer.name, left(until)))
        }
        Unfinished::AckWait { consumer, seq, until, .. } => {
            let view =
                world.consumer(consumer.stream.cluster, &consumer.stream.name, &consumer.name)?;
            let log = world.consumer_log(&view.key());
            let has_nak = log.is_some_and(|log| log.nak_delay(*seq).is_some());
            Words::plain(format!(
                "the {} for message {seq} in {} ends in {}",
                if has_nak { "nak delay" } else { "ack wait" },
                display_name(&consumer.stream.name),
                left(until)
            ))
        }
        Unfinished::Redelivery { consumer, seq } => Words::plain(format!(
            "message {seq} in {} is queued for redelivery",
            display_name(&consumer.stream.name)
        )),
        Unfinished::Reload(id) => {
            Words::named(format!("{} is restarting with its new configuration", cluster(id)))
        }
        Unfinished::Join(id) => {
            Words::plain(format!("a server in {} is joining the meta group", cluster(id)))
        }
        Unfinished::Routes(id) => {
            Words::plain(format!("the servers in {} are connecting", cluster(id)))
        }
        Unfinished::MetaElection(id) if world.is_in_super_cluster(*id) => {
            Words::plain("the super-cluster is electing a meta leader".to_owned())
        }
        Unfinished::MetaElection(id) => {
            Words::named(format!("{} is electing a meta leader", cluster(id)))
        }
    })
}

/// Returns the words for work whose end is not in sight; none if other work tells the same.
pub(super) fn blocked(world: &World, work: &Unfinished) -> Option<Words> {
    let cluster = |id: &ClusterId| Names::new(world).cluster(*id);
    Some(match work {
        Unfinished::Restart(app) => describe_app(world, *app, "is down"),
        Unfinished::Connection(app) => match world.app_outage(*app) {
            Some(Outage::LinkDown { b: server, .. }) => {
                Words::named(describe_cut(world, *app, server))
            }
            _ => describe_app(world, *app, "has no server to connect to"),
        },
        Unfinished::Call { app, .. } => {
            describe_app(world, *app, "still expects a reply").about(Entity::App(*app))
        }
        Unfinished::Setup(app) => in_progress(world, work)?.about(Entity::App(*app)),
        Unfinished::Election(stream) => without_majority(world, stream).unwrap_or_else(|| {
            describe_stream(world, stream, "has no working leader").about(entity(stream))
        }),
        Unfinished::Move(stream) => {
            let state = format!("has not finished its move to {}", goal(world, stream)?);
            describe_stream(world, stream, state).about(entity(stream))
        }
        Unfinished::Replica { stream, server } => {
            let leader = world.stream(stream.cluster, &stream.name)?.leader()?;
            let why = if world.is_cut_off(*server, leader) {
                format!(": it is {CUT_OFF} from the leader")
            } else {
                String::new()
            };
            let name = display_name(&stream.name);
            Words::named(format!("{} is behind on {name}{why}", world.short_name(*server)))
        }
        Unfinished::Contact(name) => without_contact(world, name)?,
        Unfinished::Copies(name) => behind(world, name)?.about(entity(&name.stream)),
        Unfinished::ConsumerElection(consumer) => {
            let stream = world.stream(consumer.stream.cluster, &consumer.stream.name)?;
            if world.stream_outage(&stream).is_some() {
                return None;
            }
            let about = Entity::consumer(stream.cluster, stream.name, &consumer.name);
            Words::plain(format!("the consumer {} has no working leader", consumer.name))
                .about(about)
        }
        Unfinished::Redelivery { consumer, seq } => Words::plain(format!(
            "the consumer {} has queued message {seq} in {} for redelivery",
            consumer.name,
            display_name(&consumer.stream.name)
        )),
        Unfinished::Reload(id) => {
            Words::plain(format!("not all servers in {} have the new configuration", cluster(id)))
        }
        Unfinished::Join(id) => {
            Words::plain(format!("a server in {} is not in the meta group", cluster(id)))
        }
        Unfinished::Routes(id) => {
            Words::plain(format!("the servers in {} cannot all reach each other", cluster(id)))
        }
        Unfinished::MetaElection(id) if world.is_in_super_cluster(*id) => {
            let meta = world.meta_group(*id)?;
            Words::plain(if meta.has_quorum() {
                "not all clusters can reach a meta leader".to_owned()
            } else {
                let [needed, servers] = [meta.quorum(), meta.servers];
                format!(
                    "the super-cluster needs {needed} of its {servers} servers to elect a meta leader"
                )
            })
        }
        Unfinished::MetaElection(_) => return None,
        // These have a deadline.
        Unfinished::Task { .. } | Unfinished::Pause { .. } | Unfinished::AckWait { .. } => {
            in_progress(world, work)?
        }
    })
}

/// Returns whether work belongs to an idle console or an ephemeral consumer, which the stage may not name.
pub(super) fn is_in_background(world: &World, work: &Unfinished) -> bool {
    match work {
        Unfinished::Connection(app) => {
            world.client_spec(*app).is_some_and(|spec| spec.shown_role() == Role::Console)
                && world.program(*app).is_none()
                && world.client(*app).is_some_and(|client| client.open_ops() == 0)
        }
        Unfinished::ConsumerElection(consumer) => {
            consumer.find(world).and_then(|view| view.config()).is_some_and(|it| !it.is_durable())
        }
        _ => false,
    }
}

/// Returns whether something is the connection of an app that is cut off from its running servers.
pub(super) fn is_cut_off(world: &World, pending: &Pending) -> bool {
    let PendingThing::Work(Unfinished::Connection(app)) = pending.awaited else { return false };
    pending.due == Due::Blocked && matches!(world.app_outage(app), Some(Outage::LinkDown { .. }))
}

/// Returns the dead region that blocks something, if that is a mirror or source.
pub(super) fn stopped_by(world: &World, pending: &Pending) -> Option<ClusterId> {
    match &pending.awaited {
        PendingThing::Work(Unfinished::Contact(name)) if pending.due == Due::Blocked => {
            dead_region_on_route(world, &name.find(world)?)
        }
        _ => None,
    }
}

fn dead_region_on_route(world: &World, view: &SourcingView<'_>) -> Option<ClusterId> {
    let route = world.route(view.cluster, view.origin_cluster?)?;
    route.into_iter().skip(1).find(|region| is_region_down(world, *region))
}

/// Returns whether the sentence for `one` also tells `other`: a dead region stops all that is in it, a
/// super-cluster has one meta leader, and one gateway can stop several sources of a stream.
pub(super) fn have_same_obstacle(world: &World, one: &Pending, other: &Pending) -> bool {
    if let Some(dead) = stopped_by(world, one) {
        return match &other.awaited {
            PendingThing::Work(Unfinished::Connection(app) | Unfinished::Setup(app)) => {
                world.cluster_of(*app) == Some(dead)
            }
            PendingThing::Work(Unfinished::Election(stream)) => stream.cluster == dead,
            _ => stopped_by(world, other) == Some(dead),
        };
    }
    let (PendingThing::Work(one), PendingThing::Work(other)) = (&one.awaited, &other.awaited)
    else {
        return false;
    };
    match (one, other) {
        (Unfinished::MetaElection(one), Unfinished::MetaElection(other)) => {
            world.topology().jetstream_of(*one) == world.topology().jetstream_of(*other)
        }
        (Unfinished::Contact(one), Unfinished::Contact(other)) => {
            let behind_gateway =
                |name: &SourcingName| unreachable_cluster(world, &name.find(world)?);
            one.stream == other.stream
                && behind_gateway(one).is_some_and(|it| behind_gateway(other) == Some(it))
        }
        _ => false,
    }
}

fn describe_app(world: &World, app: ProcId, state: impl AsRef<str>) -> Words {
    Words::named(format!("{} {}", world.name(app), state.as_ref()))
}

fn describe_stream(world: &World, stream: &StreamName, state: impl AsRef<str>) -> Words {
    Words::named(format!("{} {}", stream_name(world, stream.cluster, &stream.name), state.as_ref()))
}

/// Returns the words for a stream that copies another. A mirror with its origin's name is called a mirror.
fn describe_copy(world: &World, view: &SourcingView<'_>, state: &str) -> Words {
    let name = stream_name(world, view.cluster, view.stream);
    if view.is_mirror() && display_name(view.stream) == display_name(&view.sourcing.source().name) {
        return Words::plain(format!("the mirror {name} {state}"));
    }
    Words::named(format!("{name} {state}"))
}

fn entity(stream: &StreamName) -> Entity {
    Entity::Stream { cluster: stream.cluster, name: Arc::clone(&stream.name) }
}

/// Returns the words for a stream of which too few servers run; none if enough do.
fn without_majority(world: &World, stream: &StreamName) -> Option<Words> {
    let replicas = world.stream(stream.cluster, &stream.name)?.replicas;
    let running = replicas.iter().filter(|replica| replica.state == ProcState::Up).count();
    match replicas.len() {
        total if running * 2 > total => None,
        1 => Some(describe_stream(world, stream, "is offline until its server is back")),
        _ if is_region_down(world, stream.cluster) => {
            Some(describe_stream(world, stream, "is offline until its servers are back"))
        }
        _ => {
            Some(describe_stream(world, stream, "is unavailable without a majority of its servers"))
        }
    }
}

/// Returns the goal of a stream's move.
fn goal(world: &World, stream: &StreamName) -> Option<String> {
    Some(match Move::from_stream(world, &world.stream(stream.cluster, &stream.name)?)? {
        Move::Cluster(cluster) => cluster.to_owned(),
        Move::Replicas(replicas) => count(replicas, "replica"),
    })
}

/// Returns the name of an origin, with its region if that is needed. A mirror has only one, so "its origin"
/// is then clear, and shorter.
fn origin_name(world: &World, view: &SourcingView<'_>) -> String {
    let origin = &view.sourcing.source().name;
    let plain = display_name(origin);
    let name =
        view.origin_cluster.map_or_else(|| plain.to_owned(), |it| stream_name(world, it, origin));
    let is_ambiguous = name != plain || plain == display_name(view.stream);
    if view.is_mirror() && is_ambiguous { "its origin".to_owned() } else { name }
}

fn behind(world: &World, name: &SourcingName) -> Option<Words> {
    let view = name.find(world)?;
    let state =
        format!("is {} behind {}", count(view.behind, "message"), origin_name(world, &view));
    Some(describe_copy(world, &view, &state))
}

/// Returns the cluster of an origin that works, if no working links lead there.
fn unreachable_cluster(world: &World, view: &SourcingView<'_>) -> Option<ClusterId> {
    let origin = view.origin(world).filter(|origin| origin.leader().is_some())?;
    (!world.are_joined(view.cluster, origin.cluster)).then_some(origin.cluster)
}

fn without_contact(world: &World, name: &SourcingName) -> Option<Words> {
    let view = name.find(world)?;
    if let Some(dead) = dead_region_on_route(world, &view) {
        let way = if view.origin_cluster == Some(dead) { "from" } else { "through" };
        let region = Names::new(world).cluster(dead);
        return Some(Words::named(format!("{region} is down, so copying {way} it has stopped")));
    }
    if let Some(there) = unreachable_cluster(world, &view)
        && let Some(text) =
            describe_broken_gateway(world, display_name(view.stream), view.cluster, there)
    {
        return Some(Words::named(text));
    }
    // A source is named, because the other sources of the stream may work.
    let origin = if view.is_mirror() { "its origin".to_owned() } else { origin_name(world, &view) };
    Some(
        describe_copy(world, &view, &format!("is receiving nothing from {origin}"))
            .about(entity(&name.stream)),
    )
}

/// Returns the words for a call that has not ended, to follow the name of its app.
fn describe_open_call(call: &Call) -> String {
    match call {
        Call::Object(op) if op.act == object::OpKind::Put => format!("is uploading {}", op.name),
        Call::Object(op) if op.act == object::OpKind::Get => format!("is downloading {}", op.name),
        _ => "still expects a reply".to_owned(),
    }
}
