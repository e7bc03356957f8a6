//! An app sends the next message that it publishes twice, as if it tried again.

use crate::kernel::OneShotFault;

use super::{Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, one_shot};

/// An app sends its next message twice.
pub static DUPLICATE: FaultKind = FaultKind {
    notes: &["TCP never duplicates data, but apps do when they retry."],
    icon: FaultIcon::LostMail,
    sentence: "{} will send its next message twice",
    badge: "sends twice",
    menu_entries: &[FaultMenuTarget::App.entry("Send its next message twice")],
    active: |kind, world| one_shot::active(kind, world, OneShotFault::Twice),
    examples: &[Example {
        command: "duplicate checkout",
        json: r#"{"input":"duplicate","client":"checkout"}"#,
        state: "checkout will send its next message twice",
    }],
    ..FaultKind::new(
        "duplicate",
        "duplicate",
        FaultTarget::App,
        "Make an app send its next message twice",
        Experiments::NONE,
        |world, fault| one_shot::apply(world, fault, OneShotFault::Twice),
    )
};
