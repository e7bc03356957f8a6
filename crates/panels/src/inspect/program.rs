//! A user's program: its state and connections for the inspector, and the model of its tab.

use windtunnel_diagnosis::{Facts, offers};
use windtunnel_engine::client::Note as ClientNote;
use windtunnel_engine::client::user_program::{ProgramNote, Source, UserProgram};
use windtunnel_engine::kernel::{EventId, EventKind, ProcId, ProcState};
use windtunnel_engine::server;
use windtunnel_engine::world::{ClusterId, Event, Note, Workers, World};
use windtunnel_model::{ProgramState, ProgramView, Programs, Stat, Tab};
use windtunnel_query::Entity;
use windtunnel_query::events::causes::causes;
use windtunnel_query::events::notes::server_note;
use windtunnel_query::names::Names;

use super::parts::{fact, facts, process_fact, stat};

/// Returns the programs of a world, for their tab.
pub fn programs(
    world: &World,
    facts: &Facts,
    workers: &Workers,
    selection: Option<&Entity>,
) -> Programs {
    let view = |(process, state, program): (ProcId, ProcState, &UserProgram)| {
        let diagnosis = windtunnel_query::diagnosis::diagnose_program(world, facts, process);
        ProgramView {
            name: world.name(process).to_owned(),
            process,
            language: program.language(),
            region: world.cluster_name(process),
            state: match ProgramState::new(program, state) {
                state if state.is_alive() && !workers.may_run(program) => ProgramState::Dormant,
                state => state,
            },
            fragments: program.fragments().to_vec(),
            output: program.output().clone(),
            waits: program.waiting_line(),
            offers: diagnosis.iter().flat_map(|it| offers(world, process, it)).collect(),
            diagnosis,
        }
    };
    let all: Vec<ProgramView> = world.programs().map(view).collect();
    let selection = if all.is_empty() { None } else { selection };
    Programs {
        all,
        regions: world.topology().clusters.iter().map(|cluster| cluster.name.clone()).collect(),
        sender: selection.and_then(|entity| sender(Names::new(world), entity)),
        rerun: None,
    }
}

/// Returns the program and the line that sent a packet or a stored message, or the request that it answers.
fn sender(names: Names<'_>, entity: &Entity) -> Option<(ProcId, Source)> {
    let event = match entity {
        Entity::Event(event) => *event,
        Entity::Message { cluster, stream, seq } => publish_event(names, *cluster, stream, *seq)?,
        _ => return None,
    };
    let is_sent_by_program = |event: &&Event| {
        matches!(event.kind, EventKind::Sent { .. }) && names.world().program(event.place).is_some()
    };
    let sent = causes(names, event).find(is_sent_by_program)?;
    match names.event(sent.cause?)?.kind {
        EventKind::Note(Note::Client(ClientNote::Program(ProgramNote::Sends {
            fragment,
            line,
        }))) => Some((sent.place, Source { fragment, line })),
        _ => None,
    }
}

/// Returns the event in which a program published a stored message. The causes of its storing do not lead
/// there: one frame may commit several messages.
fn publish_event(names: Names<'_>, cluster: ClusterId, stream: &str, seq: u64) -> Option<EventId> {
    let world = names.world();
    let trace = names.trace();
    let jetstream = world.topology().jetstream_of(cluster);
    let mut newest_first = (0..trace.len()).rev().map_while(|id| trace.get(EventId(id)));
    let publication = newest_first.find_map(|event| match server_note(event) {
        Some(server::Note::Stored { stream: stored_in, seq: stored_seq, publication, .. })
            if **stored_in == *stream
                && *stored_seq == seq
                && world.jetstream_of(event.place) == jetstream =>
        {
            Some(publication)
        }
        _ => None,
    })?;
    let sent = &publication.message;
    let found = newest_first.find(|event| match &event.kind {
        // A payload keeps its buffer all the way, which tells equal messages apart.
        EventKind::Sent { frame, .. } if world.program(event.place).is_some() => {
            frame.message().is_some_and(|message| {
                message.subject == sent.subject && message.payload.as_ptr() == sent.payload.as_ptr()
            })
        }
        _ => false,
    });
    found.map(|event| event.id)
}

/// Returns the numbers of a program, for the inspector.
pub(super) fn stats(program: &UserProgram) -> Vec<Stat> {
    vec![
        stat("language", program.language().label()),
        stat("fragments", program.fragments().len()),
        stat("connections", program.servers().count()),
    ]
}

/// Returns the inspector's tab for a program.
pub(super) fn tab(names: Names<'_>, program: &UserProgram, state: ProcState) -> Tab {
    let mut list = vec![fact("now", ProgramState::new(program, state).label())];
    list.extend(program.waiting_line().map(|Source { fragment, line }| {
        fact("waiting at", format!("line {line} of fragment {fragment}"))
    }));
    let connected = |server| process_fact(names, "connected to", server);
    list.extend(program.servers().map(connected));
    Tab { name: "Now", sections: vec![facts("", list)] }
}
