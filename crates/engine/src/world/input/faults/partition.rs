//! Processes on different sides cannot reach each other. Either they notice, or everything is silently
//! dropped. An active partition is shown as the faults of its links.

use crate::kernel::EventId;
use crate::world::input::apply::last_event;
use crate::world::{InputError, World};

use super::{
    BLACK_HOLE, Example, Experiments, Fault, FaultIcon, FaultKind, FaultOption, FaultTarget,
    ValueKind, link,
};

/// The links between two or more sides are cut or blocked.
pub(crate) static PARTITION: FaultKind = FaultKind {
    value_kind: ValueKind::Switch(FaultOption {
        name: "silent",
        field: "silent",
        help: "Drop silently (no TCP reset)",
        adds: "",
    }),
    notes: &["Servers and apps that you do not name keep all their links.", link::ENDS_HELP],
    icon: FaultIcon::Scissors,
    sentence: "{sides} are isolated from each other",
    examples: &[
        Example {
            command: "partition us-east/n1 us-east/n2,us-east/n3",
            json: r#"{"input":"partition","sides":[["us-east/n1"],["us-east/n2","us-east/n3"]],"silent":false}"#,
            state: "the link us-east/n1 – us-east/n3 is cut",
        },
        Example {
            command: "partition us-east/n1 us-east/n2 us-east/n3",
            json: r#"{"input":"partition","sides":[["us-east/n1"],["us-east/n2"],["us-east/n3"]],"silent":false}"#,
            state: "the link us-east/n2 – us-east/n3 is cut",
        },
        Example {
            command: "partition us-east/n1,checkout us-east/n2,us-east/n3 --silent",
            json: r#"{"input":"partition","sides":[["us-east/n1","checkout"],["us-east/n2","us-east/n3"]],"silent":true}"#,
            state: "the link us-east/n1 – us-east/n3 is blocked both ways",
        },
    ],
    ..FaultKind::new(
        "partition",
        "partition",
        FaultTarget::Sides,
        "Cut all links between two sides, such as n1 and n2,n3",
        Experiments::WITH_LENGTH,
        |world, fault| separate(world, fault, fault.value != 0),
    )
};

/// Returns the fault that separates sides. For two single ends that are silently separated, it is a black
/// hole.
pub fn partition(sides: &[Vec<String>], silent: bool) -> Fault {
    let is_black_hole = silent && sides.len() == 2 && sides.iter().all(|side| side.len() == 1);
    let kind = if is_black_hole { &BLACK_HOLE } else { &PARTITION };
    kind.fault(
        sides.iter().map(|side| side.join(",")).collect(),
        i64::from(silent && !is_black_hole),
    )
}

/// Cuts or blocks all links between the sides.
pub(super) fn separate(
    world: &mut World,
    fault: &Fault,
    silent: bool,
) -> Result<EventId, InputError> {
    for (a, b) in world.across(&fault.sides())? {
        if silent {
            world.sim.block(a, b);
            world.sim.block(b, a);
        } else {
            world.sim.cut(a, b);
        }
    }
    Ok(last_event(world))
}
