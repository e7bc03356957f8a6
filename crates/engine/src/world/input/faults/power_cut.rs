//! The power of a server fails: writes that were not flushed to its disk are lost.

use crate::kernel::Loss;
use crate::world::input::apply::for_each_process;

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{
    DesignTestRows, DesignTestTargets, Example, Experiments, Fault, FaultIcon, FaultKind,
    FaultMenuTarget, FaultTarget, WayDown,
};

/// The power of a server fails.
pub static POWER_CUT: FaultKind = FaultKind {
    notes: &[
        "A server writes before it acknowledges, but flushes its disk only every two minutes. After",
        "'fault crash', nothing is lost. The list of streams is never lost.",
        LEADER_HELP_LINE_1,
        LEADER_HELP_LINE_2,
    ],
    icon: FaultIcon::Bolt,
    sentence: "{} loses power",
    menu_entries: &[
        FaultMenuTarget::Server.entry("Cut the power"),
        FaultMenuTarget::Cluster.entry("Cut the power to all servers"),
    ],
    examples: &[Example {
        command: "power-cut us-east/n1",
        json: r#"{"input":"power_cut","process":"us-east/n1"}"#,
        state: "us-east/n1 is down",
    }],
    ..FaultKind::new(
        "power-cut",
        "power_cut",
        FaultTarget::Server,
        "Cut the power: a server dies and loses what was not flushed to its disk",
        EXPERIMENTS,
        |world, fault| {
            for_each_process(world, fault.target_name(), |world, process| {
                world.sim.crash(process, Loss::Unsynced)
            })
        },
    )
};

const EXPERIMENTS: Experiments = Experiments {
    ways_down: &[WayDown {
        index: 2,
        name: "power cut",
        noun: "the power cut in",
        value: Fault::NO_VALUE,
    }],
    design_tests: &[DesignTestRows {
        rank: 4,
        targets: DesignTestTargets::Regions,
        label: "{} loses power",
    }],
    ..Experiments::WITH_LENGTH
};
