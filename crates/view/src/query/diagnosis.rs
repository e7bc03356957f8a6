//! The diagnoses that the page shows for a selected thing, for a caption, and for a user's program.

use windtunnel_diagnosis::{self as diagnosis, Diagnosis, Ending};
use windtunnel_engine::client::user_program::ProgramNote;
use windtunnel_engine::client::{self, Activity, Client, OpId, Outcome};
use windtunnel_engine::kernel::{EventId, ProcId, ProcState};
use windtunnel_engine::server;
use windtunnel_engine::world::results::Request;
use windtunnel_engine::world::{EventKind, Note, World};

use super::causes::causes;
use crate::base::entity::Entity;
use crate::base::names::Names;

/// All positions of a run.
const ALL_POSITIONS: std::ops::Range<u64> = 0..u64::MAX;

/// Returns what is wrong with an entity; `None` if nothing is, or if it is merely idle.
pub fn of_entity(world: &World, entity: &Entity) -> Option<Diagnosis> {
    let found = match entity {
        Entity::Stream { cluster, name } => {
            return diagnosis::diagnose_stream(world, &world.stream(*cluster, name)?);
        }
        Entity::Flow { cluster, stream, source } => {
            let view = world.stream(*cluster, stream)?;
            let config = view.config()?;
            return diagnosis::diagnose_source(
                world,
                &view,
                config.mirror.iter().chain(&config.sources).nth(*source)?,
            );
        }
        Entity::Message { cluster, stream, seq } => {
            diagnosis::diagnose_message(world, &world.stream(*cluster, stream)?, *seq)
        }
        Entity::Consumer { cluster, stream, name } => {
            diagnosis::diagnose_consumer(world, &world.consumer(*cluster, stream, name)?)
        }
        Entity::App(app) if world.program(*app).is_some() => of_program(world, *app),
        Entity::App(app) if world.sim().state(*app) == Some(ProcState::Up) => {
            let ending = match world.client(*app).and_then(Client::activity)? {
                Activity::Off | Activity::Done => return None,
                Activity::Preparing { .. } => Ending::Failed,
                _ => Ending::Listening,
            };
            diagnosis::diagnose_call(world, *app, ALL_POSITIONS, ending)
        }
        _ => None,
    };
    found.filter(|found| !found.cause.is_idle())
}

/// Returns the diagnosis for a caption's event, while that diagnosis still applies. Only requests before the
/// position `until` count.
pub fn of_event(world: &World, event: EventId, until: u64, ending: Ending) -> Option<Diagnosis> {
    let names = Names::new(world);
    let event = names.event(event)?;
    let EventKind::Note(note) = &event.kind else { return None };
    let found = match note {
        Note::Client(client::Note::Program(ProgramNote::Done { .. })) => {
            of_program(world, event.place)
        }
        Note::Client(client::Note::OpEnded { outcome, op }) => {
            let is_own = world.client(event.place)?.op(*op).is_some_and(|op| op.own);
            let is_empty =
                matches!(&**outcome, Outcome::Fetched { messages, .. } if messages.is_empty());
            let ending = if is_empty && !is_own { Ending::Failed } else { ending };
            let first = first_position_of_call(world, event.place, *op).unwrap_or(until);
            diagnosis::diagnose_call(world, event.place, first..until, ending)
        }
        Note::Server(server::Note::Rejected { .. }) => {
            let sender = causes(names, event.id).find(|it| world.server(it.place).is_none())?;
            let last = world.traffic_of(sender.place)?.requests.back()?;
            // A client that has sent further requests has handled the rejection. A program may have too.
            if last.shown_by != Some(event.id) || world.program(sender.place).is_some() {
                return None;
            }
            diagnosis::diagnose_call(world, sender.place, 0..until, Ending::Failed)
        }
        _ => None,
    };
    found.filter(|found| !found.cause.is_idle())
}

/// Returns the position of the first request or subscription of the call that an operation belongs to. What
/// the app has sent before must not explain that call.
fn first_position_of_call(world: &World, app: ProcId, op: OpId) -> Option<u64> {
    let client = world.client(app)?;
    let outermost = std::iter::successors(client.op(op), |op| client.op(op.part_of?)).last()?;
    let traffic = world.traffic_of(app)?;
    let requests = traffic.requests.iter().map(|it| it.sent);
    let subscriptions = traffic.subscriptions.iter().map(|it| it.since);
    let sent = requests.chain(subscriptions).chain(traffic.published.as_ref().map(|it| it.sent));
    sent.filter(|moment| moment.at >= outermost.started).map(|moment| moment.position).min()
}

/// Returns why a program's last fragment has failed, is waiting, or has ended without the intended effect.
pub(crate) fn of_program(world: &World, app: ProcId) -> Option<Diagnosis> {
    let program = world.program(app).filter(|it| !it.has_ended())?;
    let last = program.fragments().last()?;
    let ending = match &last.error {
        Some(error) if error.is_from_client => Ending::Failed,
        Some(_) => return None,
        None if last.is_done => Ending::Done,
        None => Ending::Listening,
    };
    // Only the requests of the last fragment count: earlier fragments and the library send others meanwhile.
    let requests = world.traffic_of(app).into_iter().flat_map(|traffic| &traffic.requests);
    let of_last_fragment =
        requests.filter(|request| fragment_of(world, request) == Some(program.fragments().len()));
    let of_last_fragment: Vec<u64> =
        of_last_fragment.map(|request| request.sent.position).collect();
    let positions = match of_last_fragment.first().zip(of_last_fragment.last()) {
        Some((first, last)) if ending == Ending::Done => *first..last + 1,
        Some((first, _)) => *first..u64::MAX,
        None if ending == Ending::Done => return None,
        // The fragment has sent nothing, but may wait on a subscription of an earlier fragment.
        None => ALL_POSITIONS,
    };
    // A busy program is not reported as idle: it may be about to publish.
    let is_busy = ending == Ending::Listening && program.is_busy(world.now());
    diagnosis::diagnose_call(world, app, positions, ending)
        .filter(|found| !(is_busy && found.cause.is_idle()))
}

/// Returns the number of the fragment whose line has sent a request, if that is known.
fn fragment_of(world: &World, request: &Request) -> Option<usize> {
    let trace = world.sim().trace();
    match trace.get(trace.get(request.event)?.cause?)?.kind {
        EventKind::Note(Note::Client(client::Note::Program(ProgramNote::Sends {
            fragment,
            ..
        }))) => Some(fragment as usize),
        _ => None,
    }
}
