//! A server is shut down in an orderly way: it transfers its leaderships, then ends.

use crate::world::NodeInput;
use crate::world::input::apply::for_each_process;

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{
    Example, Experiments, Fault, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, WayDown,
};

/// A server is shut down in an orderly way.
pub static STOP: FaultKind = FaultKind {
    notes: &[LEADER_HELP_LINE_1, LEADER_HELP_LINE_2],
    icon: FaultIcon::Stop,
    sentence: "{} is shut down",
    menu_entries: &[FaultMenuTarget::Server.entry("Shut down gracefully")],
    examples: &[Example {
        command: "stop us-east/n1",
        json: r#"{"input":"stop","process":"us-east/n1"}"#,
        state: "",
    }],
    ..FaultKind::new(
        "stop",
        "stop",
        FaultTarget::Server,
        "Shut a server down gracefully: it first hands over leadership",
        EXPERIMENTS,
        |world, fault| {
            for_each_process(world, fault.target_name(), |world, process| {
                world.sim.input(process, NodeInput::Stop)
            })
        },
    )
};

const EXPERIMENTS: Experiments = Experiments {
    ways_down: &[WayDown {
        index: 1,
        name: "shutdown",
        noun: "the shutdown of",
        value: Fault::NO_VALUE,
    }],
    ..Experiments::NONE
};
