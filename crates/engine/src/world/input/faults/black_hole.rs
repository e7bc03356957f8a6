//! A link is blocked in both directions: nothing passes, and neither end notices.

use super::{
    Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, PARTITION, link,
    partition,
};

/// A link is blocked in both directions. In share links it is a partition.
pub static BLACK_HOLE: FaultKind = FaultKind {
    notes: &[
        "Connections stay open, unlike with 'cut'. The data arrives when the link is healed.",
        link::ENDS_HELP,
    ],
    icon: FaultIcon::Ban,
    sentence: "the link {} – {} is blocked both ways",
    menu_entries: &[FaultMenuTarget::Link.entry("Block traffic both ways")],
    limit: |world, fault| world.across(&fault.sides()).map(|_| ()),
    active: |kind, world| {
        link::active(kind, world, |link, ends| {
            (!link.cut && link.blocked == [true; 2]).then_some(ends)
        })
    },
    heal: link::heal,
    examples: &[Example {
        command: "black-hole us-east/n1 us-east/n2",
        json: r#"{"input":"partition","sides":[["us-east/n1"],["us-east/n2"]],"silent":true}"#,
        state: "the link us-east/n1 – us-east/n2 is blocked both ways",
    }],
    ..FaultKind::new(
        "black-hole",
        PARTITION.tag,
        FaultTarget::Link,
        "Silently drop everything between two endpoints",
        Experiments::WITH_LENGTH,
        |world, fault| {
            let is_silent = true;
            partition::separate(world, fault, is_silent)
        },
    )
};
