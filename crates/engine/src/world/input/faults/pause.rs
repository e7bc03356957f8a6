//! A process freezes: its connections stay open, but it does nothing.

use crate::kernel::ProcState;
use crate::world::Input;
use crate::world::input::apply::for_each_process;

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{Example, Experiments, Fault, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget};

/// A process freezes.
pub static PAUSE: FaultKind = FaultKind {
    icon: FaultIcon::Pause,
    sentence: "{} is paused",
    badge: "paused",
    menu_entries: &[FaultMenuTarget::Cluster.entry("Pause all servers")],
    notes: &[LEADER_HELP_LINE_1, LEADER_HELP_LINE_2],
    active: |kind, world| {
        let paused = world.processes().filter(|(_, state)| *state == ProcState::Paused);
        paused.map(|(id, _)| kind.fault(vec![world.name(id).to_owned()], Fault::NO_VALUE)).collect()
    },
    heal: |fault| Some(Input::Resume { process: fault.target_name().to_owned() }),
    examples: &[Example {
        command: "pause checkout",
        json: r#"{"input":"pause","process":"checkout"}"#,
        state: "checkout is paused",
    }],
    ..FaultKind::new(
        "pause",
        "pause",
        FaultTarget::Process,
        "Pause a server or an app",
        Experiments { noun: Some("the pause of"), ..Experiments::WITH_LENGTH },
        |world, fault| {
            for_each_process(world, fault.target_name(), |world, process| world.sim.pause(process))
        },
    )
};
