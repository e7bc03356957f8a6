//! The next acknowledgement to or from an app gets lost.

use crate::kernel::OneShotFault;

use super::{Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, one_shot};

/// The next acknowledgement to or from an app gets lost.
pub static LOSE_ACK: FaultKind = FaultKind {
    notes: &[
        "This applies to a publish ack or a worker's ack. On a real network, the connection",
        "would break as well. Here, only the ack is lost.",
    ],
    icon: FaultIcon::LostMail,
    sentence: "the next ack to or from {} will be dropped",
    badge: "loses an ack",
    menu_entries: &[FaultMenuTarget::App.entry("Drop its next ack")],
    active: |kind, world| one_shot::active(kind, world, OneShotFault::Lose),
    examples: &[Example {
        command: "lose-ack checkout",
        json: r#"{"input":"lose_ack","client":"checkout"}"#,
        state: "the next ack to or from checkout will be dropped",
    }],
    ..FaultKind::new(
        "lose-ack",
        "lose_ack",
        FaultTarget::App,
        "Drop the next ack to or from an app",
        Experiments { noun: Some("the lost ack of"), ..Experiments::NONE },
        |world, fault| one_shot::apply(world, fault, OneShotFault::Lose),
    )
};
