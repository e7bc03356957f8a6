//! At the next election all members campaign at once, so that nobody wins at first.

use crate::jetstream::raft::ElectionBias;

use super::{
    Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, ValueKind, election,
};

/// The next vote is split.
pub static SPLIT_VOTE: FaultKind = FaultKind {
    value_kind: ValueKind::Stream,
    notes: &[
        "All servers ask for votes at once. This does not start an election; crash the leader for that.",
    ],
    icon: FaultIcon::Crown,
    sentence: "the next vote {of} will be split",
    menu_entries: &[
        FaultMenuTarget::Stream.entry("Split its next vote"),
        FaultMenuTarget::Voters.entry("Split the next vote"),
    ],
    active: |kind, world| {
        election::active(kind, world, ElectionBias::Together, |server| world.cluster_name(server))
    },
    examples: &[
        Example {
            command: "split-vote us-east",
            json: r#"{"input":"split_vote","cluster":"us-east","stream":null}"#,
            state: "the next vote in us-east will be split",
        },
        Example {
            command: "split-vote us-east ORDERS",
            json: r#"{"input":"split_vote","cluster":"us-east","stream":"ORDERS"}"#,
            state: "the next vote of ORDERS will be split",
        },
    ],
    ..FaultKind::new(
        "split-vote",
        "split_vote",
        FaultTarget::Cluster,
        "Make the first round of the next election end without a winner",
        Experiments::NONE,
        |world, fault| {
            election::apply(world, fault.target_name(), fault, |_| ElectionBias::Together)
        },
    )
};
