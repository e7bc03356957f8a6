//! A leader dies in the middle of a publish: it has appended the message and sent it to any followers, but
//! has not replied yet. It can be set in advance, because no user can click at that moment.

use crate::kernel::OneShotFault;
use crate::world::input::apply::for_each_process;

use super::target::{LEADER_HELP_LINE_1, LEADER_HELP_LINE_2};
use super::{Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, one_shot};

/// A leader dies after it appends its next message, before it replies.
pub static CRASH_AFTER_APPEND: FaultKind = FaultKind {
    notes: &[
        "The message is stored or replicated, but the app receives no ack. This happens once, with the",
        "next message in a stream that the server leads.",
        LEADER_HELP_LINE_1,
        LEADER_HELP_LINE_2,
    ],
    icon: FaultIcon::Power,
    sentence: "{} will be killed between appending the next message and replying",
    badge: "dies after append",
    menu_entries: &[FaultMenuTarget::Leader.entry("Kill after it appends, before it replies")],
    active: |kind, world| one_shot::active(kind, world, OneShotFault::Crash),
    examples: &[Example {
        command: "crash-after-append us-east/n1",
        json: r#"{"input":"crash_after_append","process":"us-east/n1"}"#,
        state: "us-east/n1 will be killed between appending the next message and replying",
    }],
    ..FaultKind::new(
        "crash-after-append",
        "crash_after_append",
        FaultTarget::Server,
        "Kill a leader after it appends the next message, before it replies",
        Experiments::NONE,
        |world, fault| {
            for_each_process(world, fault.target_name(), |world, process| {
                world.sim.set_one_shot(process, OneShotFault::Crash)
            })
        },
    )
};
