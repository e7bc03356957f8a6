//! A server wins the next election, if its log allows that.

use crate::jetstream::raft::ElectionBias;

use super::{
    Example, Experiments, FaultIcon, FaultKind, FaultMenuTarget, FaultTarget, ValueKind, election,
};

/// A server wins the next election.
pub static WIN: FaultKind = FaultKind {
    value_kind: ValueKind::Stream,
    notes: &[
        "It waits 4 s for a leader, and the others wait 9 s. This can also happen by chance. It does",
        "not start an election; crash the leader for that.",
    ],
    icon: FaultIcon::Crown,
    sentence: "{} is favoured in the next election {of}",
    badge: "favoured",
    menu_entries: &[FaultMenuTarget::Member.entry("Favour it in the next election")],
    limit: election::check_has_voters,
    active: |kind, world| {
        election::active(kind, world, ElectionBias::First, |server| world.name(server).to_owned())
    },
    examples: &[
        Example {
            command: "win us-east/n1",
            json: r#"{"input":"favour","process":"us-east/n1","stream":null}"#,
            state: "us-east/n1 is favoured in the next election in us-east",
        },
        Example {
            command: "win us-east/n3 ORDERS",
            json: r#"{"input":"favour","process":"us-east/n3","stream":"ORDERS"}"#,
            state: "us-east/n3 is favoured in the next election of ORDERS",
        },
    ],
    ..FaultKind::new(
        "win",
        "favour",
        FaultTarget::SingleServer,
        "Give a server a head start in the next election",
        Experiments::NONE,
        |world, fault| {
            let winner = world.find("process", fault.target_name())?;
            let cluster = world.cluster_name(winner);
            let bias =
                |server| if server == winner { ElectionBias::First } else { ElectionBias::Last };
            election::apply(world, &cluster, fault, bias)
        },
    )
};
