//! A link is cut: its connections close, and both ends notice.

use crate::world::input::apply::for_each_link;

use super::{
    DesignTestRows, DesignTestTargets, Example, Experiments, FaultIcon, FaultKind, FaultTarget,
    link,
};

/// A link is cut.
pub static CUT: FaultKind = FaultKind {
    notes: &[link::ENDS_HELP],
    icon: FaultIcon::Scissors,
    sentence: "the link {} – {} is cut",
    active: |kind, world| link::active(kind, world, |link, ends| link.cut.then_some(ends)),
    heal: link::heal,
    examples: &[Example {
        command: "cut us-east/n1 us-east/n2",
        json: r#"{"input":"cut","a":"us-east/n1","b":"us-east/n2"}"#,
        state: "the link us-east/n1 – us-east/n2 is cut",
    }],
    ..FaultKind::new(
        "cut",
        "cut",
        FaultTarget::Link,
        "Cut a link: its connections are closed",
        EXPERIMENTS,
        |world, fault| {
            for_each_link(world, fault.target_name(), fault.second_end(), |world, a, b| {
                world.sim.cut(a, b)
            })
        },
    )
};

const EXPERIMENTS: Experiments = Experiments {
    design_tests: &[DesignTestRows {
        rank: 2,
        targets: DesignTestTargets::Links,
        label: "The link {} is cut",
    }],
    ..Experiments::WITH_LENGTH
};
