//! The commands about servers.

use crate::handlers::mapping;

use super::region::FORCE;
use super::{Arg, Command, Flag, Kind, Verb};

pub(super) const SERVER: Command = Command {
    aliases: &["srv", "sys", "system"],
    subs: &[LS, INFO, REPORT, CLUSTER, MAPPINGS],
    ..Command::new(
        "server",
        "Show the servers",
        &[
            "The real CLI queries the servers through the system account. There is no system",
            "account to log in to here: these commands look at the simulation itself, send nothing",
            "and also show servers that cannot answer.",
            "All clusters are shown, as in a real system account that spans the leaf links.",
        ],
    )
};

const LS: Command = Command {
    aliases: &["list"],
    verb: Verb::ServerLs,
    args: &[Arg::new("expect", Kind::Number, "Ignored: all servers are known")],
    flags: &[&[Flag::new("json", Kind::Switch, "Print JSON").short('j')]],
    ..Command::new("ls", "List the servers", &[])
};

const INFO: Command = Command {
    aliases: &["i"],
    verb: Verb::ServerInfo,
    args: &[Arg::new("server", Kind::Server, "The server's name; without it, the client's server")],
    ..Command::new("info", "Show one server", &[])
};

const CLUSTER: Command = Command {
    aliases: &["r", "raft"],
    subs: &[STEP_DOWN, PEER_REMOVE],
    ..Command::new("cluster", "Manage the meta group", &[])
};

const STEP_DOWN: Command = Command {
    aliases: &["stepdown", "sd", "elect", "down", "d"],
    verb: Verb::MetaStepDown,
    flags: &[&[
        Flag::new("cluster", Kind::Cluster, "The cluster of the next leader"),
        Flag::new("tags", Kind::Text, "A tag of the next leader").many(),
        Flag::new("host", Kind::Server, "The next leader"),
        Flag::new("force", Kind::Switch, "Ignored: without a leader, no server can step down")
            .short('f'),
    ]],
    ..Command::new("step-down", "Make the meta leader step down so that another is elected", &[])
};

const MAPPINGS: Command = Command {
    aliases: &["mapping"],
    handler: Some(mapping::mappings),
    args: &[
        Arg::required("source", Kind::Pattern, "The subjects to rewrite, such as orders.*"),
        Arg::required("dest", Kind::Text, "What they are rewritten to, such as eu.{{wildcard(1)}}"),
        Arg::required("subject", Kind::Subject, "The subject to try"),
    ],
    ..Command::new("mappings", "Try a subject transform without changing any server", &[])
};

const PEER_REMOVE: Command = Command {
    aliases: &["rm", "pr"],
    verb: Verb::Retire,
    args: &[Arg::required("server", Kind::Member(&[]), "The server")],
    flags: &[&[FORCE]],
    ..Command::new(
        "peer-remove",
        "Retire a dead server: other servers take over its replicas",
        &["This requires a meta leader. The real command can also remove a running server."],
    )
};

const REPORT: Command = Command {
    aliases: &["rep"],
    subs: &[JETSTREAM, CONNECTIONS],
    flags: &[&[Flag::new("reverse", Kind::Switch, "Reverse the order").short('R')]],
    ..Command::new("report", "Compare the servers", &[])
};

/// The flags that select servers.
const SERVER_FILTERS: &[Flag] = &[
    Flag::new("host", Kind::Server, "Only this server"),
    Flag::new("cluster", Kind::Text, "Only servers in this cluster"),
];

const LIMIT: Arg = Arg::new("limit", Kind::Number, "Ignored: all servers are known");

const JETSTREAM: Command = Command {
    aliases: &["jsz", "js"],
    verb: Verb::ReportJetStream,
    args: &[LIMIT],
    flags: &[
        SERVER_FILTERS,
        &[
            Flag::new(
                "sort",
                Kind::OneOf(&[
                    "name",
                    "cluster",
                    "streams",
                    "consumers",
                    "msgs",
                    "mbytes",
                    "bytes",
                    "mem",
                    "file",
                    "store",
                ]),
                "Sort by",
            )
            .default("cluster"),
            Flag::new("compact", Kind::Negatable, "Ignored: names are always shown in full"),
        ],
    ],
    ..Command::new("jetstream", "Compare the servers' storage, and show the meta group", &[])
};

const CONNECTIONS: Command = Command {
    aliases: &["conn", "connz", "conns"],
    verb: Verb::ReportConnections,
    args: &[LIMIT],
    flags: &[
        SERVER_FILTERS,
        &[
            Flag::new("sort", Kind::OneOf(&["subs", "cid"]), "Sort by").default("subs"),
            Flag::new("top", Kind::Number, "Show at most this many").default("1000"),
        ],
    ],
    ..Command::new("connections", "List client connections", &[])
};
