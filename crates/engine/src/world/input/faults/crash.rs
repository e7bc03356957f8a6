//! A process dies without warning. Its disk can be lost with it.

use crate::kernel::{EventId, Loss, ProcState};
use crate::world::input::apply::{for_each_process, is_gone, last_event};
use crate::world::{Input, InputError, World};

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{
    DesignTestRows, DesignTestTargets, Example, Experiments, Fault, FaultIcon, FaultKind,
    FaultMenuTarget, FaultOption, FaultTarget, MenuEntry, ValueKind, WayDown,
};

/// A process dies without warning.
pub static CRASH: FaultKind = FaultKind {
    value_kind: ValueKind::Switch(FaultOption {
        name: "lose-disk",
        field: "lose_disk",
        help: "Wipe its disk as well",
        adds: " and its disk is wiped",
    }),
    icon: FaultIcon::Power,
    sentence: "{} is killed",
    state: "{} is down",
    badge: "down",
    menu_entries: &[
        MenuEntry {
            on: FaultMenuTarget::Server,
            label: "Kill and wipe the disk",
            value: LOSE_DISK,
        },
        FaultMenuTarget::Cluster.entry("Kill all servers"),
    ],
    notes: &[LEADER_HELP_LINE_1, LEADER_HELP_LINE_2],
    active: active_crashes,
    heal: |fault| Some(Input::Restart { process: fault.target_name().to_owned() }),
    examples: &[
        Example {
            command: "crash us-east/n1",
            json: r#"{"input":"crash","process":"us-east/n1","lose_disk":false}"#,
            state: "us-east/n1 is down",
        },
        Example {
            command: "crash us-east/n1 --lose-disk",
            json: r#"{"input":"crash","process":"us-east/n1","lose_disk":true}"#,
            state: "us-east/n1 is down",
        },
    ],
    ..FaultKind::new(
        "crash",
        "crash",
        FaultTarget::Process,
        "Kill a server or an app",
        EXPERIMENTS,
        apply,
    )
};

const EXPERIMENTS: Experiments = Experiments {
    ways_down: &[
        WayDown { index: 0, name: "crash", noun: "the crash of", value: Fault::NO_VALUE },
        WayDown { index: 3, name: "disk loss", noun: "the disk loss of", value: LOSE_DISK },
    ],
    design_tests: &[
        DesignTestRows { rank: 1, targets: DesignTestTargets::Regions, label: "{} goes down" },
        DesignTestRows { rank: 3, targets: DesignTestTargets::Leaders, label: "{} goes down" },
    ],
    ..Experiments::WITH_LENGTH
};

/// The value of a crash with which the disk is lost.
pub const LOSE_DISK: i64 = 1;

fn apply(world: &mut World, fault: &Fault) -> Result<EventId, InputError> {
    let loss = if fault.value == LOSE_DISK { Loss::Disk } else { Loss::Memory };
    // Crashing a cluster skips servers that are already down.
    let skips_dead_servers = world.process(fault.target_name()).is_none() && loss == Loss::Memory;
    for_each_process(world, fault.target_name(), |world, id| {
        if skips_dead_servers && world.sim.state(id) == Some(ProcState::Down) {
            last_event(world)
        } else {
            world.sim.crash(id, loss)
        }
    })
}

/// Returns a fault for each process that is down and does not start again by itself.
fn active_crashes(kind: &'static FaultKind, world: &World) -> Vec<Fault> {
    let needs_no_healing = |process| is_gone(world, process) || world.sim.will_start(process);
    let down =
        world.processes().filter(|(id, state)| *state == ProcState::Down && !needs_no_healing(*id));
    down.map(|(id, _)| kind.fault(vec![world.name(id).to_owned()], Fault::NO_VALUE)).collect()
}
