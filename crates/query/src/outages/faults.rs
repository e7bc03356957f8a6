//! The faults of a process in a word or two, as the stage, the inspector and the menus show them.

use windtunnel_engine::kernel::{ProcId, Span};
use windtunnel_engine::world::Fault;
use windtunnel_engine::world::faults::{CRASH, PAUSE, ValueKind};

use crate::format::brief;
use crate::names::Names;

/// Returns the faults of a process, each in a word or two and with its value: "disk 50 ms".
pub fn describe_faults(names: Names<'_>, faults: &[Fault], process: ProcId) -> Vec<String> {
    let name = names.world().name(process);
    let of_process =
        faults.iter().filter(|fault| fault.at.len() == 1 && fault.target_name() == name);
    let badges = of_process.filter(|fault| !fault.kind.badge.is_empty());
    badges.map(|fault| fault.kind.badge.replace("{value}", &value_text(fault))).collect()
}

/// Describes the faults of a process, except those that its state shows: down and paused.
pub fn faults_besides_state(names: Names<'_>, faults: &[Fault], process: ProcId) -> Vec<String> {
    let mut faults = faults.to_vec();
    faults.retain(|fault| ![&CRASH, &PAUSE].contains(&fault.kind));
    describe_faults(names, &faults, process)
}

/// Returns the value of a fault in a word or two: "50 ms", "+1 h", "−1 min", "correct".
pub fn value_text(fault: &Fault) -> String {
    let span = brief(Span(fault.value.unsigned_abs()));
    match fault.kind.value_kind {
        ValueKind::Duration(dial) | ValueKind::Offset(dial, _) if fault.value == 0 => {
            dial.neutral.to_owned()
        }
        ValueKind::Offset(..) => format!("{}{span}", if fault.value < 0 { '−' } else { '+' }),
        _ => span,
    }
}
