//! The commands about servers.

use crate::handlers::mapping;

use super::region::FORCE;
use super::{Arg, ArgumentKind, Command, Flag, JSON, Verb};

pub(super) const SERVER: Command = Command::new("server", "Show the servers")
    .more(&[
        "The real CLI queries the servers through the system account. There is no system",
        "account to log in to here: these commands look at the simulation itself, send nothing",
        "and also show servers that cannot answer.",
        "All clusters are shown, as in a real system account that spans the leaf links.",
    ])
    .aliases(&["srv", "sys", "system"])
    .subs(&[LS, INFO, REPORT, CLUSTER, MAPPINGS]);

const LS: Command = Command::new("ls", "List the servers")
    .aliases(&["list"])
    .verb(Verb::ServerLs)
    .args(&[Arg::new("expect", ArgumentKind::Number, "Ignored: all servers are known")])
    .flag_groups(&[&[JSON]]);

const INFO: Command = Command::new("info", "Show one server")
    .aliases(&["i"])
    .verb(Verb::ServerInfo)
    .args(&[Arg::new(
        "server",
        ArgumentKind::Server,
        "The server's name; without it, the client's server",
    )]);

const CLUSTER: Command = Command::new("cluster", "Manage the meta group")
    .aliases(&["r", "raft"])
    .subs(&[STEP_DOWN, PEER_REMOVE]);

const STEP_DOWN: Command =
    Command::new("step-down", "Make the meta leader step down so that another is elected")
        .aliases(&["stepdown", "sd", "elect", "down", "d"])
        .verb(Verb::MetaStepDown)
        .flag_groups(&[&[
            Flag::new("cluster", ArgumentKind::Cluster, "The cluster of the next leader"),
            Flag::new("tags", ArgumentKind::Text, "A tag of the next leader").many(),
            Flag::new("host", ArgumentKind::Server, "The next leader"),
            Flag::new(
                "force",
                ArgumentKind::Switch,
                "Ignored: without a leader, no server can step down",
            )
            .short('f'),
        ]]);

const MAPPINGS: Command =
    Command::new("mappings", "Try a subject transform without changing any server")
        .aliases(&["mapping"])
        .handler(mapping::mappings)
        .args(&[
            Arg::required(
                "source",
                ArgumentKind::Pattern,
                "The subjects to rewrite, such as orders.*",
            ),
            Arg::required(
                "dest",
                ArgumentKind::Text,
                "What they are rewritten to, such as eu.{{wildcard(1)}}",
            ),
            Arg::required("subject", ArgumentKind::Subject, "The subject to try"),
        ]);

const PEER_REMOVE: Command =
    Command::new("peer-remove", "Retire a dead server: other servers take over its replicas")
        .more(&["This requires a meta leader. The real command can also remove a running server."])
        .aliases(&["rm", "pr"])
        .verb(Verb::Retire)
        .args(&[Arg::required("server", ArgumentKind::Member(&[]), "The server")])
        .flag_groups(&[&[FORCE]]);

const REPORT: Command = Command::new("report", "Compare the servers")
    .aliases(&["rep"])
    .subs(&[JETSTREAM, CONNECTIONS])
    .flag_groups(&[&[Flag::new("reverse", ArgumentKind::Switch, "Reverse the order").short('R')]]);

/// The flags that select servers.
const SERVER_FILTERS: &[Flag] = &[
    Flag::new("host", ArgumentKind::Server, "Only this server"),
    Flag::new("cluster", ArgumentKind::Text, "Only servers in this cluster"),
];

const LIMIT: Arg = Arg::new("limit", ArgumentKind::Number, "Ignored: all servers are known");

const JETSTREAM: Command =
    Command::new("jetstream", "Compare the servers' storage, and show the meta group")
        .aliases(&["jsz", "js"])
        .verb(Verb::ReportJetStream)
        .args(&[LIMIT])
        .flag_groups(&[
            SERVER_FILTERS,
            &[
                Flag::new(
                    "sort",
                    ArgumentKind::OneOf(&[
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
                Flag::new(
                    "compact",
                    ArgumentKind::Negatable,
                    "Ignored: names are always shown in full",
                ),
            ],
        ]);

const CONNECTIONS: Command = Command::new("connections", "List client connections")
    .aliases(&["conn", "connz", "conns"])
    .verb(Verb::ReportConnections)
    .args(&[LIMIT])
    .flag_groups(&[
        SERVER_FILTERS,
        &[
            Flag::new("sort", ArgumentKind::OneOf(&["subs", "cid"]), "Sort by").default("subs"),
            Flag::new("top", ArgumentKind::Number, "Show at most this many").default("1000"),
        ],
    ]);
