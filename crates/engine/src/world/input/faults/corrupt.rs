//! A bit flips on the disk of a server: in a stored message, or in a Raft log.
//!
//! The damaged record is always the one in the middle, so that the same inputs damage the same record, and
//! other records follow it.

use std::sync::Arc;

use crate::kernel::EventId;
use crate::nats::api::Storage;
use crate::server::{Condition, Damage, HostedStream, Record, Server};
use crate::world::input::apply::last_event;
use crate::world::{InputError, NodeInput, World};

use super::{
    Example, Experiments, Fault, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget,
    MachineCondition, ValueKind,
};

/// A stored message is damaged.
pub static CORRUPT_MESSAGE: FaultKind = FaultKind {
    notes: &[
        "This damages the middle message, so this server can no longer read it. After a crash, the",
        "server drops it and all later messages, and receives them again from other replicas, if there",
        "are any. 'fault heal all' repairs the disk.",
    ],
    icon: FaultIcon::DamagedDisk,
    sentence: "a stored message {of} is damaged on {}",
    badge: "damaged message",
    menu_entries: &[FaultMenuTarget::Server.entry("Damage a stored message")],
    limit: |world, fault| check_has_record(world, fault, "message", middle_message),
    active: |kind, world| active(kind, world, has_damaged_message),
    examples: &[Example {
        command: "corrupt-message us-east/n2 ORDERS",
        json: r#"{"input":"corrupt_message","process":"us-east/n2","stream":"ORDERS"}"#,
        state: "a stored message of ORDERS is damaged on us-east/n2",
    }],
    ..corrupt(
        "corrupt-message",
        "corrupt_message",
        "Flip a bit in a stored message on a server's disk",
        |world, fault| apply(world, fault, middle_message),
    )
};

/// An entry of a Raft log is damaged.
pub static CORRUPT_LOG: FaultKind = FaultKind {
    notes: &[
        "This damages the middle entry. After a crash, the server drops it and all later entries, and",
        "receives them again from the leader.",
    ],
    icon: FaultIcon::DamagedDisk,
    sentence: "the log {of} is damaged on {}",
    badge: "damaged log",
    menu_entries: &[FaultMenuTarget::Member.entry("Damage its Raft logs")],
    limit: |world, fault| check_has_record(world, fault, "Raft log", middle_entry),
    active: |kind, world| active(kind, world, has_damaged_log),
    examples: &[Example {
        command: "corrupt-log us-east/n2",
        json: r#"{"input":"corrupt_log","process":"us-east/n2","stream":null}"#,
        state: "the log of ORDERS is damaged on us-east/n2",
    }],
    ..corrupt(
        "corrupt-log",
        "corrupt_log",
        "Flip a bit in a stream's Raft log on a server's disk",
        |world, fault| apply(world, fault, middle_entry),
    )
};

/// Returns the fields that both corruption faults share.
const fn corrupt(
    name: &'static str,
    tag: &'static str,
    help: &'static str,
    apply: fn(&mut World, &Fault) -> Result<EventId, InputError>,
) -> FaultKind {
    FaultKind {
        value_kind: ValueKind::Stream,
        machine: Some(MachineCondition {
            change: |_| Condition::Damage(None),
            // The caption names the damaged record instead.
            value: |_| None,
            read: |server| i64::from(is_damaged(server)),
        }),
        ..FaultKind::new(name, tag, FaultTarget::SingleServer, help, Experiments::NONE, apply)
    }
}

fn is_damaged(server: &Server) -> bool {
    server.streams().any(|(_, hosted)| has_damaged_message(hosted) || has_damaged_log(hosted))
}

fn has_damaged_message(hosted: &HostedStream) -> bool {
    !hosted.stream.store().damaged().is_empty()
}

fn has_damaged_log(hosted: &HostedStream) -> bool {
    hosted.group.as_ref().is_some_and(|(_, member)| member.raft.damaged().is_some())
}

/// Returns the undamaged message in the middle.
fn middle_message(hosted: &HostedStream) -> Option<Record> {
    let store = hosted.stream.store();
    let undamaged = || store.iter_from(0).filter(|message| !store.is_damaged(message.seq));
    let middle = undamaged().count().checked_sub(1)? / 2;
    undamaged().nth(middle).map(|message| Record::Message(message.seq))
}

/// Returns the entry in the middle of the Raft log.
fn middle_entry(hosted: &HostedStream) -> Option<Record> {
    let (_, member) = hosted.group.as_ref()?;
    let first_index = member.raft.first_index();
    let last_index = member.raft.last_index();
    (first_index <= last_index).then(|| Record::Entry(first_index + (last_index - first_index) / 2))
}

/// Returns the records that a fault damages, one for each affected stream.
fn records(
    world: &World,
    fault: &Fault,
    record: fn(&HostedStream) -> Option<Record>,
) -> Vec<Damage> {
    let server = world.process(fault.target_name()).and_then(|id| world.server(id));
    let streams = server.into_iter().flat_map(|server| server.streams());
    let affected = streams.filter(|(name, hosted)| {
        let is_file = hosted.stream.config().storage == Storage::File;
        is_file && fault.stream.as_ref().is_none_or(|stream| **stream == ***name)
    });
    let damage = |(name, hosted): (&Arc<str>, _)| {
        Some(Damage { stream: Arc::clone(name), record: record(hosted)? })
    };
    affected.filter_map(damage).collect()
}

/// Checks that the server has a record that can be damaged.
fn check_has_record(
    world: &World,
    fault: &Fault,
    what: &'static str,
    record: fn(&HostedStream) -> Option<Record>,
) -> Result<(), InputError> {
    if records(world, fault, record).is_empty() {
        return Err(InputError::NotOnDisk { what, name: fault.target_name().to_owned() });
    }
    Ok(())
}

fn apply(
    world: &mut World,
    fault: &Fault,
    record: fn(&HostedStream) -> Option<Record>,
) -> Result<EventId, InputError> {
    let server = world.find("server", fault.target_name())?;
    let mut event = last_event(world);
    for damage in records(world, fault, record) {
        let change = Condition::Damage(Some(damage));
        event = world.sim.input(server, NodeInput::Condition(change));
    }
    Ok(event)
}

/// Returns a fault for each stream on each server that is damaged.
fn active(
    kind: &'static FaultKind,
    world: &World,
    is_damaged: fn(&HostedStream) -> bool,
) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (process, _, server) in world.servers() {
        let damaged = server.streams().filter(|(_, hosted)| is_damaged(hosted));
        faults.extend(damaged.map(|(name, _)| Fault {
            stream: Some(name.to_string()),
            ..kind.fault(vec![world.name(process).to_owned()], Fault::NO_VALUE)
        }));
    }
    faults
}
