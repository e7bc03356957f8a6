//! The clock of a server is wrong.

use crate::kernel::Span;
use crate::server::Condition;
use crate::world::{InputError, World, limits};

use super::{
    Example, Experiments, Fault, FaultIcon, FaultKind, FaultOption, FaultTarget, Levels,
    MachineCondition, ValueKind, machine,
};

/// One second, in nanoseconds.
const SECOND: i64 = 1_000_000_000;
/// The most that a clock can be ahead: ten years.
const MAX_AHEAD: Span = Span::secs(10 * 365 * 86_400);

/// The clock of a server is wrong.
pub static CLOCK: FaultKind = FaultKind {
    value_kind: ValueKind::Offset(
        Levels {
            name: "offset",
            field: "ahead",
            help: "How far the clock is ahead (0s resets it)",
            label: "Clock offset",
            // A difference that is small enough to pass unnoticed, and a wrong time zone.
            steps: &[-3_600 * SECOND, -60 * SECOND, 0, 60 * SECOND, 3_600 * SECOND],
            neutral: "correct",
        },
        FaultOption { name: "behind", field: "", help: "Put the clock back instead", adds: "" },
    ),
    notes: &[
        "Streams use the clock for message timestamps and for max_age. Elections are not",
        "affected: they use another clock.",
    ],
    icon: FaultIcon::Clock,
    sentence: "{}'s clock is {value}",
    healed: "{}'s clock is correct again",
    badge: "clock {value}",
    machine: Some(MachineCondition {
        change: Condition::Clock,
        value: |change| match change {
            Condition::Clock(ahead) => Some(*ahead),
            _ => None,
        },
        read: |server| server.clock_ahead(),
    }),
    limit: check_offset,
    active: machine::active,
    heal: machine::heal,
    examples: &[
        Example {
            command: "clock us-east/n2 1h0m0s",
            json: r#"{"input":"clock","process":"us-east/n2","ahead":3600000000000}"#,
            state: "us-east/n2's clock is 1h0m0s ahead",
        },
        Example {
            command: "clock us-east/n3 500ms --behind",
            json: r#"{"input":"clock","process":"us-east/n3","ahead":-500000000}"#,
            state: "us-east/n3's clock is 500ms behind",
        },
    ],
    ..FaultKind::new(
        "clock",
        "clock",
        FaultTarget::Machine,
        "Put a server's clock forward or back",
        Experiments::NONE,
        machine::apply,
    )
};

/// Checks that the clock goes neither back before the simulation began, nor too far ahead.
fn check_offset(world: &World, fault: &Fault) -> Result<(), InputError> {
    let max = Span(world.now().0);
    if fault.value < 0 && fault.value.unsigned_abs() > max.0 {
        return Err(InputError::TooEarly { name: fault.target_name().to_owned(), max });
    }
    let ahead = Span(u64::try_from(fault.value).unwrap_or(0));
    let what = "a clock offset";
    limits::check_at_most(what, ahead, MAX_AHEAD).map_err(InputError::Number)
}
