//! Showing one flow of a large world. Only `Playback::shown_names` says what is shown, so the controls, the
//! stage and the captions cannot disagree.

use windtunnel_engine::kernel::EventKind;
use windtunnel_engine::server;
use windtunnel_engine::world::forecast::Unfinished;
use windtunnel_engine::world::{Input, Note, Role, SourcingView, StreamName, World};
use windtunnel_lesson::ShownNames;
use windtunnel_model::Caption;
use windtunnel_query::Entity;
use windtunnel_query::focus::shown::Shown;
use windtunnel_query::pending::{Pending, PendingThing};

use crate::player::timeline::Timeline;
use crate::player::timeline::moments::{Moment, MomentReason};

/// Returns the streams and apps to which these names limit the stage; none if it shows all.
pub(crate) fn entities(names: Option<&ShownNames>, world: &World) -> Vec<Entity> {
    let Some(names) = names else { return Vec::new() };
    let streams = names.streams(world);
    streams.iter().map(stream_entity).chain(names.apps(world).map(Entity::App)).collect()
}

/// Returns whether a caption is about a stream or an app that the stage hides.
pub(crate) fn hides_caption(shown: &[Entity], world: &World, caption: &Caption) -> bool {
    if shown.is_empty() {
        return false;
    }
    let shown = Shown::new(world, shown);
    let origin = told_origin(world, caption);
    caption.entities().chain(&origin).any(|entity| shown.hides(entity))
}

/// If `caption` is about a mirror or source, returns the origin stream. The caption names the origin only as
/// text, so `Caption::entities` does not include it.
fn told_origin(world: &World, caption: &Caption) -> Option<Entity> {
    let event = world.past().event(caption.event?)?;
    let EventKind::Note(Note::Server(server::Note::Sourcing { source, .. })) = &event.kind else {
        return None;
    };
    let cluster = world.origin_cluster(world.cluster_of(event.place)?, source)?;
    Some(Entity::Stream { cluster, name: source.name.as_str().into() })
}

/// Returns whether these names hide the origin of a mirror or source. All copies of a shown stream are shown.
pub(super) fn hides_copy(
    names: Option<&ShownNames>,
    world: &World,
    copy: &SourcingView<'_>,
) -> bool {
    let (Some(names), Some(origin)) = (names, copy.origin(world)) else { return false };
    !names
        .streams(world)
        .contains(&StreamName { cluster: origin.cluster, name: origin.name.clone() })
}

/// Returns whether `moment` gets a caption even if the stage hides its stream or app.
///
/// If the last input is not a call (a fault, for example), this holds for the moments at the time of that
/// input. Otherwise it holds for the moments that follow from a console's command.
pub(crate) fn is_always_told(timeline: &Timeline, moment: &Moment) -> bool {
    if let Some(last) = timeline.inputs().last()
        && !matches!(last.input, Input::Call { .. })
    {
        return moment.cursor.at == last.at;
    }
    let actor = || timeline.world().client_spec(timeline.actor()?);
    moment.reason == MomentReason::Action && actor().is_some_and(|spec| spec.role == Role::Console)
}

/// Removes what is pending in the streams and apps that the stage hides.
pub(crate) fn remove_hidden(shown: &[Entity], world: &World, pending: &mut Vec<Pending>) {
    if shown.is_empty() || pending.is_empty() {
        return;
    }
    let shown = Shown::new(world, shown);
    pending.retain(|it| !owners(world, &it.awaited).iter().any(|owner| shown.hides(owner)));
}

/// Returns the streams and apps that something pending is about.
fn owners(world: &World, awaited: &PendingThing) -> Vec<Entity> {
    let work = match awaited {
        PendingThing::Work(work) => work,
        PendingThing::Expiry { stream, .. } => return vec![stream_entity(stream)],
        _ => return Vec::new(),
    };
    match work {
        Unfinished::Restart(app)
        | Unfinished::Connection(app)
        | Unfinished::Setup(app)
        | Unfinished::Task { worker: app, .. } => vec![Entity::App(*app)],
        Unfinished::Election(stream)
        | Unfinished::Move(stream)
        | Unfinished::Replica { stream, .. } => {
            vec![stream_entity(stream)]
        }
        Unfinished::Contact(copy) | Unfinished::Copies(copy) => {
            let mut ends = vec![stream_entity(&copy.stream)];
            if let Some(origin) = copy.find(world).and_then(|it| it.origin(world)) {
                ends.push(Entity::Stream { cluster: origin.cluster, name: origin.name.clone() });
            }
            ends
        }
        Unfinished::ConsumerElection(consumer)
        | Unfinished::Pause { consumer, .. }
        | Unfinished::AckWait { consumer, .. }
        | Unfinished::Redelivery { consumer, .. } => vec![stream_entity(&consumer.stream)],
        // The user waits for their own call, whichever app makes it.
        Unfinished::Call { .. }
        | Unfinished::Reload(_)
        | Unfinished::Join(_)
        | Unfinished::Routes(_)
        | Unfinished::MetaElection(_) => Vec::new(),
    }
}

fn stream_entity(stream: &StreamName) -> Entity {
    Entity::Stream { cluster: stream.cluster, name: stream.name.clone() }
}
