//! A server enters lame duck mode, as nats-server does on SIGUSR2.

use crate::world::input::apply::for_each_process;
use crate::world::{Input, NodeInput};

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{Example, Experiments, Fault, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget};

/// A server enters lame duck mode.
pub static LAME_DUCK: FaultKind = FaultKind {
    notes: &[
        "It refuses new clients, hands over leadership and stops JetStream. After 10 s it",
        "disconnects its clients one by one, and exits. 'fault restart' does not wait for that.",
        LEADER_HELP_LINE_1,
        LEADER_HELP_LINE_2,
    ],
    icon: FaultIcon::Exit,
    sentence: "{} enters lame duck mode",
    state: "{} is in lame duck mode",
    badge: "lame duck",
    menu_entries: &[FaultMenuTarget::Server.entry("Enter lame duck mode")],
    active: |kind, world| {
        let lame = world.servers().filter(|(_, _, server)| server.is_lame_duck());
        lame.map(|(id, ..)| kind.fault(vec![world.name(id).to_owned()], Fault::NO_VALUE)).collect()
    },
    heal: |fault| Some(Input::Restart { process: fault.target_name().to_owned() }),
    examples: &[Example {
        command: "lame-duck us-east/n1",
        json: r#"{"input":"lame_duck","process":"us-east/n1"}"#,
        state: "us-east/n1 is in lame duck mode",
    }],
    ..FaultKind::new(
        "lame-duck",
        "lame_duck",
        FaultTarget::Server,
        "Shut a server down slowly, as SIGUSR2 does: its clients are warned first",
        Experiments { noun: Some("the graceful shutdown of"), ..Experiments::NONE },
        |world, fault| {
            for_each_process(world, fault.target_name(), |world, process| {
                world.sim.input(process, NodeInput::LameDuck)
            })
        },
    )
};
