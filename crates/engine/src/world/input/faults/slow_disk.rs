//! The disk of a server takes long for every write.

use crate::kernel::Span;
use crate::server::Condition;
use crate::world::{InputError, limits};

use super::{
    Example, Experiments, FaultIcon, FaultKind, FaultTarget, Levels, MachineCondition, ValueKind,
    machine,
};

/// One millisecond, in nanoseconds.
const MILLISECOND: i64 = 1_000_000;

/// The disk of a server is slow.
pub static SLOW_DISK: FaultKind = FaultKind {
    value_kind: ValueKind::Duration(Levels {
        name: "latency",
        field: "latency",
        help: "How long a write takes (0s resets it)",
        label: "Disk write time",
        // A good hard disk, a bad one, one that is failing.
        steps: &[0, 5 * MILLISECOND, 50 * MILLISECOND, 500 * MILLISECOND],
        neutral: "0 ms",
    }),
    notes: &["Every write to a stream with file storage takes longer, so the acks arrive later."],
    icon: FaultIcon::Disk,
    sentence: "each disk write on {} takes {value}",
    healed: "{}'s disk is fast again",
    badge: "disk {value}",
    machine: Some(MachineCondition {
        change: |nanos| Condition::Disk(Span(nanos.unsigned_abs())),
        value: |change| match change {
            Condition::Disk(latency) => latency.0.try_into().ok(),
            _ => None,
        },
        read: |server| server.disk_latency().0.try_into().unwrap_or(i64::MAX),
    }),
    limit: |_, fault| {
        let latency = Span(fault.value.unsigned_abs());
        limits::check_at_most("a write", latency, limits::MAX_DELAY).map_err(InputError::Number)
    },
    active: machine::active,
    heal: machine::heal,
    examples: &[Example {
        command: "slow-disk us-east/n2 50ms",
        json: r#"{"input":"slow_disk","process":"us-east/n2","latency":50000000}"#,
        state: "each disk write on us-east/n2 takes 50 ms",
    }],
    ..FaultKind::new(
        "slow-disk",
        "slow_disk",
        FaultTarget::Machine,
        "Make a server's disk slow",
        Experiments::NONE,
        machine::apply,
    )
};
