//! A link is blocked in one direction: nothing passes, and neither end notices.

use crate::world::input::apply::for_each_link;

use super::{Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, link};

/// A link is blocked in one direction.
pub static BLOCK: FaultKind = FaultKind {
    notes: &[link::ENDS_HELP],
    icon: FaultIcon::Ban,
    sentence: "the link from {} to {} is blocked",
    menu_entries: &[FaultMenuTarget::Direction.entry("Block traffic to {}")],
    active: |kind, world| {
        link::active(kind, world, |link, [a, b]| match (link.cut, link.blocked) {
            (false, [true, false]) => Some([a, b]),
            (false, [false, true]) => Some([b, a]),
            _ => None,
        })
    },
    heal: link::heal,
    examples: &[Example {
        command: "block us-east/n2 us-east/n1",
        json: r#"{"input":"block","from":"us-east/n2","to":"us-east/n1"}"#,
        state: "the link from us-east/n2 to us-east/n1 is blocked",
    }],
    ..FaultKind::new(
        "block",
        "block",
        FaultTarget::Direction,
        "Silently drop everything in one direction",
        Experiments::WITH_LENGTH,
        |world, fault| {
            for_each_link(world, fault.target_name(), fault.second_end(), |world, from, to| {
                world.sim.block(from, to)
            })
        },
    )
};
