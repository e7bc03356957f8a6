//! The power of a server fails: writes that were not flushed to its disk are lost.

use crate::kernel::Loss;
use crate::world::input::apply::for_each_process;

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{Example, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget};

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
        |world, fault| {
            for_each_process(world, fault.target_name(), |world, process| {
                world.sim.crash(process, Loss::Unsynced)
            })
        },
    )
};
