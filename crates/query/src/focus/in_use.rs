//! Finds the entities that the user's own program or command works with, so that they stay in view when the
//! stage is too small for everything.

use std::sync::Arc;

use windtunnel_engine::client::user_program::ProgramInput;
use windtunnel_engine::kernel::{EventKind, ProcId};
use windtunnel_engine::nats::protocol::ClientOp;
use windtunnel_engine::nats::subject;
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::{JetStreamId, NodeInput, Role, StreamView, World};

use crate::Entity;

/// The number of events among which the last message of a program or console is searched.
const LOOK_BACK: usize = 2_000;

/// Returns the stream that a program or console has last used, followed by that application; nothing if the
/// current moment is about something else. `in_caption` has the entities in the moment's caption. `actor` got
/// the user's last input, and `is_at_work` says whether it is still carrying that out.
pub fn in_use(
    world: &World,
    in_caption: &[Entity],
    actor: Option<ProcId>,
    is_at_work: bool,
) -> Vec<Entity> {
    let belongs_to_user = |app: &ProcId| {
        let spec = world.client_spec(*app);
        spec.is_some_and(|spec| matches!(spec.role, Role::Console | Role::Program))
    };
    let apps = in_caption.iter().filter_map(|entity| match entity {
        Entity::App(app) => Some(*app),
        _ => None,
    });
    let Some(app) = apps.chain(actor).find(belongs_to_user) else { return Vec::new() };
    let things: Vec<Entity> =
        last_stream(world, app).into_iter().chain([Entity::App(app)]).collect();
    let is_in_caption = in_caption.iter().any(|entity| things.contains(entity));
    if is_in_caption || is_at_work { things } else { Vec::new() }
}

/// Returns the last stream to which an application has sent something since its last input from the user.
pub fn last_stream(world: &World, app: ProcId) -> Option<Entity> {
    let streams = world.streams();
    let events = world.sim().trace().iter().rev().take(LOOK_BACK);
    let mut since_last_input =
        events.filter(|event| event.place == app).take_while(|event| match &event.kind {
            EventKind::Input(input) => matches!(input, NodeInput::Program(ProgramInput::Reply(_))),
            _ => true,
        });
    let stream = since_last_input.find_map(|event| match &event.kind {
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => {
            addressed_stream(world, &streams, app, &message.subject)
        }
        _ => None,
    })?;
    Some(Entity::Stream { cluster: stream.cluster, name: Arc::clone(stream.name) })
}

/// Returns the stream that a subject of JetStream names, or that stores any other subject.
pub(super) fn addressed_stream<'a, 'w>(
    world: &World,
    streams: &'a [StreamView<'w>],
    app: ProcId,
    subject: &str,
) -> Option<&'a StreamView<'w>> {
    let api = subject.strip_prefix("$JS.").and_then(|rest| rest.split_once('.'));
    let jetstream = jetstream_for(world, app, api.map(|(domain, _)| domain));
    let is_meant = |stream: &&StreamView<'_>| match api {
        Some((_, rest)) => subject::tokens(rest).any(|token| token == &**stream.name),
        None => stream.subjects().iter().any(|pattern| subject::matches(pattern, subject)),
    };
    streams.iter().filter(is_meant).min_by_key(|stream| stream.jetstream != jetstream)
}

/// Returns the JetStream that has a domain, or else that of an application.
pub(super) fn jetstream_for(world: &World, app: ProcId, domain: Option<&str>) -> JetStreamId {
    let cluster = domain.and_then(|domain| world.cluster_with_domain(domain));
    cluster.map_or_else(|| world.jetstream_of(app), |at| world.topology().jetstream_of(at))
}
