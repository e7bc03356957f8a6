//! The commands that add regions, servers and links to a running world. The real CLI lacks them, because
//! operators edit configuration files for that.

use super::{Arg, Command, Flag, Kind, Verb};

pub(super) const REGION: Command = Command {
    subs: &[ADD, ADD_SERVER, LINK, DENY],
    is_console_only: true,
    ..Command::new(
        "region",
        "Add regions, servers and links to the running simulation",
        &[
            "If real servers would need a restart, the simulated servers restart too, one at a time.",
            "To retire a dead server: nats server cluster peer-remove SERVER",
        ],
    )
};

/// The flag that confirms a loss of data.
pub(super) const FORCE: Flag =
    Flag::new("force", Kind::Switch, "Do it even if stored messages are lost").short('f');

const LATENCY: Flag =
    Flag::new("latency", Kind::Duration, "How long a packet takes between the regions")
        .default("40ms");

/// The difference between the two kinds of links.
pub const LEAF_OR_GATEWAY: &str =
    "With a leaf link, each region keeps its own JetStream; with a gateway, they share one.";

const LINK_KIND_HELP: &str = "Leaf link or gateway";

const ADD: Command = Command {
    verb: Verb::AddRegion,
    args: &[Arg::required("name", Kind::Text, "Its name")],
    flags: &[&[
        Flag::new("servers", Kind::Number, "The number of servers, 1 to 5").default("3"),
        Flag::new("link", Kind::OneOf(&["leaf", "gateway", "none"]), LINK_KIND_HELP)
            .default("leaf"),
        Flag::new("to", Kind::Cluster, "The region to link to (default: the first)"),
        LATENCY,
        FORCE,
    ]],
    ..Command::new(
        "add",
        "Add a region",
        &[LEAF_OR_GATEWAY, "It has a console of its own: 'cli-NAME> nats stream ls'."],
    )
};

const ADD_SERVER: Command = Command {
    verb: Verb::AddServer,
    args: &[Arg::required("region", Kind::Cluster, "The region whose cluster it joins")],
    flags: &[&[FORCE]],
    ..Command::new(
        "add-server",
        "Add a server to a region",
        &["Existing streams stay on their current servers."],
    )
};

const LINK: Command = Command {
    verb: Verb::AddLink,
    args: &[
        Arg::required(
            "from",
            Kind::Cluster,
            "The region whose servers open the connections: the leaf",
        ),
        Arg::required("to", Kind::Cluster, "The region that they connect to: the hub"),
    ],
    flags: &[&[
        Flag::new("link", Kind::OneOf(&["leaf", "gateway"]), LINK_KIND_HELP).default("leaf"),
        LATENCY,
    ]],
    ..Command::new("link", "Link two regions", &[])
};

const DENY: Command = Command {
    verb: Verb::Deny,
    args: &[
        Arg::required("a", Kind::Cluster, "The region at one end"),
        Arg::required("b", Kind::Cluster, "The region at the other end"),
        Arg::new(
            "subjects",
            Kind::Pattern,
            "Subjects, separated by commas. If you give none, the link carries all subjects",
        ),
    ],
    ..Command::new(
        "deny",
        "Set the subjects that a leaf link does not carry",
        &[
            "They are the leaf's deny_imports and deny_exports.",
            "Mirrors and sources still copy such messages.",
        ],
    )
};
