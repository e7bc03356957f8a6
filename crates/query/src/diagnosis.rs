//! The diagnoses that the page shows for a selected thing, for a caption, and for a user's program.

use windtunnel_diagnosis::{self as diagnosis, Caller, Diagnosis, Ending, Facts};
use windtunnel_engine::client::user_program::ProgramNote;
use windtunnel_engine::client::{self, Activity, CallOutcome, Client};
use windtunnel_engine::kernel::{EventId, ProcId};
use windtunnel_engine::server;
use windtunnel_engine::world::results::CallId;
use windtunnel_engine::world::{EventKind, Note, World};

use crate::Entity;
use crate::events::causes::causes;

/// Returns what is wrong with an entity; `None` if nothing is, or if it is merely idle.
pub fn diagnose_entity(world: &World, facts: &Facts, entity: &Entity) -> Option<Diagnosis> {
    let found = match entity {
        Entity::Stream { cluster, name } => {
            return diagnosis::diagnose_stream(world, &world.stream(*cluster, name)?);
        }
        Entity::Feed { cluster, stream, source } => {
            let view = world.stream(*cluster, stream)?;
            return diagnosis::diagnose_source(world, &view, view.origins().nth(*source)?);
        }
        Entity::Message { cluster, stream, seq } => {
            diagnosis::diagnose_message(world, &world.stream(*cluster, stream)?, *seq)
        }
        Entity::Consumer { cluster, stream, name } => {
            diagnosis::diagnose_consumer(world, &world.consumer(*cluster, stream, name)?)
        }
        Entity::App(app) if world.program(*app).is_some() => diagnose_program(world, facts, *app),
        Entity::App(app) if world.is_up(*app) => {
            let ending = match world.client(*app).and_then(Client::activity)? {
                Activity::Off | Activity::Done => return None,
                Activity::Preparing { .. } if world.app_outage(*app).is_none() => Ending::Failed,
                _ => Ending::Listening,
            };
            let caller = Caller { world, facts, app: *app };
            caller.diagnose(caller.latest_call().as_slice(), ending)
        }
        _ => None,
    };
    found.filter(|found| !found.cause.is_idle())
}

/// Returns the diagnosis of the call that a caption's event belongs to, unless its cause is resolved.
pub fn diagnose_event(
    world: &World,
    facts: &Facts,
    event: EventId,
    ending: Ending,
) -> Option<Diagnosis> {
    let event = world.past().event(event)?;
    let app = event.place;
    let EventKind::Note(note) = &event.kind else { return None };
    let found = match note {
        Note::Client(client::Note::Program(ProgramNote::Done { fragment, .. })) => {
            diagnose_fragment(Caller { world, facts, app }, *fragment)
        }
        Note::Client(client::Note::OpEnded { outcome, op }) => {
            let call = CallId::Op(world.client(app)?.outermost(*op));
            let is_empty =
                matches!(&**outcome, CallOutcome::Fetched { messages, .. } if messages.is_empty());
            let ending =
                if is_empty && !call.is_automatic(world, app) { Ending::Failed } else { ending };
            Caller { world, facts, app }.diagnose(&[call], ending)
        }
        Note::Server(server::Note::Rejected { .. }) => {
            let sent =
                causes(world.past(), event.id).find(|it| world.server(it.place).is_none())?;
            let request =
                world.traffic_of(sent.place)?.requests.iter().find(|it| it.event == sent.id)?;
            let caller = Caller { world, facts, app: sent.place };
            // Its call may have handled the rejection, and failed with another request.
            caller
                .diagnose(&[request.call?], Ending::Failed)
                .filter(|it| it.moment == Some(event.id))
        }
        _ => None,
    };
    found.filter(|found| !found.cause.is_idle())
}

/// Returns why a program's last fragment has failed, is waiting, or has ended without the intended effect.
pub fn diagnose_program(world: &World, facts: &Facts, app: ProcId) -> Option<Diagnosis> {
    let last = u32::try_from(world.program(app)?.fragments().len()).ok()?;
    diagnose_fragment(Caller { world, facts, app }, last)
}

fn diagnose_fragment(caller: Caller<'_>, number: u32) -> Option<Diagnosis> {
    let program = caller.world.program(caller.app).filter(|it| !it.has_ended())?;
    let fragment = program.fragments().get((number as usize).checked_sub(1)?)?;
    let ending = match &fragment.error {
        Some(error) if error.is_from_client => Ending::Failed,
        Some(_) => return None,
        None if fragment.is_done => Ending::Done,
        None => Ending::Listening,
    };
    // A busy program is not reported as idle: it may be about to publish.
    let is_busy = ending == Ending::Listening && program.is_busy(caller.world.now());
    caller
        .diagnose(&[CallId::Fragment(number)], ending)
        .filter(|found| !(is_busy && found.cause.is_idle()))
}
