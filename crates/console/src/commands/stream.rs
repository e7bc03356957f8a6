//! Streams: create, change, look at, read, empty, remove.

use crate::handlers::{
    cluster, stream_backup, stream_change, stream_find, stream_list, stream_read,
};

use super::{Arg, ArgumentKind, Command, FORCE, Flag, JSON, NO_SELECT, Verb, backup};

pub(super) const STREAM: Command = Command::new("stream", "Work with streams")
    .aliases(&["str", "st", "ms", "s"])
    .subs(&[
        ADD, LS, REPORT, FIND, INFO, STATE, SUBJECTS, EDIT, RM, PURGE, COPY, RMM, VIEW, GET, SEAL,
        GAPS, BACKUP, RESTORE, CLUSTER,
    ])
    .flag_groups(&[&[ALL]]);

const NAME: Arg = Arg::new("stream", ArgumentKind::Stream, "The stream's name");
/// Accepted and ignored: the real CLI needs this flag to list the streams of buckets.
pub(super) const ALL: Flag =
    Flag::new("all", ArgumentKind::Switch, "Ignored: all streams are always shown").short('a');
pub(super) const CONFIG_FILE: Flag =
    Flag::new("config", ArgumentKind::File, "A JSON file with the stream's configuration or info");

/// The flags of `add`, `copy` and `edit`.
const CONFIG: &[Flag] = &[
    Flag::new(
        "subjects",
        ArgumentKind::Subjects,
        "The subjects that the stream stores, separated by commas",
    )
    .many(),
    Flag::new("description", ArgumentKind::Text, "A description"),
    Flag::new(
        "compression",
        ArgumentKind::OneOf(&["none", "s2"]),
        "How the stored data is compressed",
    ),
    Flag::new("replicas", ArgumentKind::Number, "The number of replicas"),
    Flag::new("tag", ArgumentKind::Text, "Place it on servers with this tag").many(),
    Flag::new("tags", ArgumentKind::Text, "Place it on servers with this tag").many(),
    Flag::new("cluster", ArgumentKind::Text, "Place it in this cluster"),
    Flag::new("ack", ArgumentKind::Negatable, "Acknowledge publishes").default("true"),
    Flag::new(
        "retention",
        ArgumentKind::OneOf(&["limits", "interest", "workq", "work"]),
        "When messages are removed",
    ),
    Flag::new(
        "discard",
        ArgumentKind::OneOf(&["new", "old"]),
        "At a limit: reject new messages, or remove old ones",
    ),
    Flag::new(
        "discard-per-subject",
        ArgumentKind::Negatable,
        "Reject new messages when their subject is at its limit",
    ),
    Flag::new("max-age", ArgumentKind::Duration, "The maximum age of a message; -1: no limit"),
    Flag::new("max-bytes", ArgumentKind::Bytes, "The maximum size of the stream; -1: no limit"),
    Flag::new("max-consumers", ArgumentKind::Number, "The maximum number of consumers"),
    Flag::new("max-msg-size", ArgumentKind::Bytes, "The maximum size of a message; -1: no limit"),
    Flag::new("max-msgs", ArgumentKind::Number, "The maximum number of messages; -1: no limit"),
    Flag::new(
        "max-msgs-per-subject",
        ArgumentKind::Number,
        "The maximum number of messages per subject; -1: no limit",
    ),
    Flag::new(
        "dupe-window",
        ArgumentKind::Duration,
        "How long the stream remembers message IDs to detect duplicates",
    ),
    Flag::new(
        "mirror",
        ArgumentKind::Origin,
        "Mirror this stream: its name, or its settings as JSON",
    ),
    Flag::new(
        "source",
        ArgumentKind::Origin,
        "Copy from this stream: its name, or its settings as JSON",
    )
    .many(),
    Flag::new("allow-batch", ArgumentKind::Negatable, "Allow batch publishing"),
    Flag::new("allow-fast", ArgumentKind::Negatable, "Allow fast batch publishing"),
    Flag::new("allow-counter", ArgumentKind::Switch, "Make every subject a counter"),
    Flag::new("allow-schedules", ArgumentKind::Negatable, "Allow scheduled messages"),
    Flag::new(
        "allow-rollup",
        ArgumentKind::Negatable,
        "Allow a message to replace all earlier messages (a rollup)",
    ),
    Flag::new("deny-delete", ArgumentKind::Negatable, "Forbid deleting messages"),
    Flag::new("deny-purge", ArgumentKind::Negatable, "Forbid purging"),
    Flag::new("allow-direct", ArgumentKind::Negatable, "Allow every replica to answer reads")
        .default("true"),
    Flag::new("allow-mirror-direct", ArgumentKind::Negatable, "Allow mirrors to answer reads"),
    Flag::new("allow-msg-ttl", ArgumentKind::Switch, "Allow a TTL for each message"),
    Flag::new(
        "subject-del-markers-ttl",
        ArgumentKind::Duration,
        "How long delete markers are kept",
    ),
    Flag::new(
        "transform-source",
        ArgumentKind::Pattern,
        "Rewrite matching subjects before messages are stored",
    ),
    Flag::new("transform-destination", ArgumentKind::Text, "The subject to rewrite them to"),
    Flag::new("metadata", ArgumentKind::Pair, "Your own metadata, as name=value").many(),
    Flag::new(
        "republish-source",
        ArgumentKind::Pattern,
        "Republish stored messages with matching subjects",
    ),
    Flag::new("republish-destination", ArgumentKind::Text, "The subject to republish to"),
    Flag::new("republish-headers", ArgumentKind::Switch, "Republish only the headers"),
    JSON,
];

/// The flags of `add` and `copy` only.
const CREATE_ONLY: &[Flag] = &[
    Flag::new(
        "storage",
        ArgumentKind::OneOf(&["file", "f", "memory", "m"]),
        "Where its messages are kept",
    ),
    Flag::new(
        "first-sequence",
        ArgumentKind::Number,
        "The sequence number of the stream's first message",
    ),
    Flag::new(
        "persist-mode",
        ArgumentKind::OneOf(&["default", "async"]),
        "When a message counts as stored",
    ),
    Flag::new(
        "limit-consumer-inactive",
        ArgumentKind::Duration,
        "The highest inactive threshold that a consumer may have",
    ),
    Flag::new(
        "limit-consumer-max-pending",
        ArgumentKind::Number,
        "The highest max ack pending that a consumer may have",
    ),
];

const ADD: Command = Command::new("add", "Create a stream")
    .more(&[
        "If the name or the subjects are missing, the console asks for them. The other settings",
        "keep their defaults unless you change them: file storage, one replica, no limits.",
        "The real CLI asks for every setting, unless you add --defaults.",
        "",
        "Give the settings of a mirror or source as JSON. You can use name, domain,",
        "filter_subject, opt_start_seq, opt_start_time, subject_transforms (src and dest of each),",
        "and external (api and deliver). For example:",
        "  nats stream add COPY --mirror '{\"name\":\"ORDERS\",\"domain\":\"eu-west\"}'",
    ])
    .aliases(&["create", "new"])
    .handler(stream_change::add)
    .args(&[NAME])
    .flag_groups(&[
        CONFIG,
        CREATE_ONLY,
        &[
            CONFIG_FILE,
            Flag::new("defaults", ArgumentKind::Switch, "Use the defaults for everything else"),
        ],
    ]);

const EDIT: Command = Command::new("edit", "Change a stream's configuration")
    .more(&[
        "--source replaces all sources. The real CLI refuses --source and --mirror here, and has no",
        "--no-source: there, use --interactive or --config. The request to the server is the same.",
    ])
    .aliases(&["update"])
    .handler(stream_change::edit)
    .args(&[NAME])
    .flag_groups(&[
        CONFIG,
        &[
            CONFIG_FILE,
            FORCE,
            Flag::new("dry-run", ArgumentKind::Switch, "Show the changes without applying them"),
            Flag::new("no-mirror", ArgumentKind::Switch, "Stop mirroring"),
            Flag::new("no-source", ArgumentKind::Switch, "Remove its sources"),
            Flag::new("no-transform", ArgumentKind::Switch, "Stop rewriting subjects"),
            Flag::new("no-republish", ArgumentKind::Switch, "Stop republishing"),
        ],
    ]);

const LS: Command = Command::new("ls", "List the streams")
    .aliases(&["list", "l"])
    .handler(stream_list::ls)
    .flag_groups(&[&[
        Flag::new("subject", ArgumentKind::Pattern, "Only streams with matching subjects"),
        Flag::new("names", ArgumentKind::Switch, "Names only").short('n'),
        JSON,
    ]]);

const REPORT: Command = Command::new("report", "Compare the streams: sizes, replicas, leaders")
    .handler(stream_list::report)
    .flag_groups(&[&[
        Flag::new("subject", ArgumentKind::Pattern, "Only streams with matching subjects"),
        Flag::new("cluster", ArgumentKind::Text, "Only streams in this cluster"),
        Flag::new("consumers", ArgumentKind::Switch, "Sort by the number of consumers").short('o'),
        Flag::new("messages", ArgumentKind::Switch, "Sort by the number of messages").short('m'),
        Flag::new("name", ArgumentKind::Switch, "Sort by name").short('n'),
        Flag::new("storage", ArgumentKind::Switch, "Sort by storage").short('t'),
        Flag::new("raw", ArgumentKind::Switch, "Show plain numbers").short('r'),
        Flag::new("leaders", ArgumentKind::Switch, "Count the streams that each server leads")
            .short('l'),
    ]]);

/// The flags that select streams for `find`.
const QUERY: &[Flag] = &[
    Flag::new(
        "server-name",
        ArgumentKind::Server,
        "Only streams on a server whose name contains this text",
    ),
    Flag::new(
        "cluster",
        ArgumentKind::Text,
        "Only streams in a cluster whose name contains this text",
    ),
    Flag::new("empty", ArgumentKind::Switch, "Only those without messages"),
    Flag::new("idle", ArgumentKind::Duration, "Only those without a new message for this long"),
    Flag::new("created", ArgumentKind::Duration, "Only those older than this"),
    Flag::new("consumers", ArgumentKind::Number, "Only streams with fewer consumers than this"),
    Flag::new("subject", ArgumentKind::Pattern, "Only streams with matching subjects"),
    Flag::new("replicas", ArgumentKind::Number, "Only those with at most this many replicas"),
    Flag::new("sourced", ArgumentKind::Switch, "Only those with sources"),
    Flag::new("mirrored", ArgumentKind::Switch, "Only mirrors"),
    Flag::new("leader", ArgumentKind::Server, "Only those that this server leads"),
    Flag::new("invert", ArgumentKind::Negatable, "Show those that do not match instead"),
];

const FIND: Command = Command::new("find", "List the streams that match")
    .more(&["Names of servers and clusters are plain text, not regular expressions."])
    .aliases(&["query"])
    .handler(stream_find::find)
    .flag_groups(&[
        QUERY,
        &[
            Flag::new(
                "api-level",
                ArgumentKind::Number,
                "Only those that need at least this API level",
            ),
            Flag::new("names", ArgumentKind::Switch, "Names only").short('n'),
        ],
    ]);

const INFO: Command = Command::new("info", "Show a stream's configuration, cluster and state")
    .aliases(&["nfo", "i"])
    .verb(Verb::StreamInfo)
    .handler(stream_read::info)
    .args(&[NAME])
    .flag_groups(&[&[
        JSON,
        Flag::new("state", ArgumentKind::Switch, "Show the state only"),
        NO_SELECT,
    ]]);

const STATE: Command = Command::new("state", "Show a stream's cluster and state")
    .handler(stream_read::state)
    .args(&[NAME])
    .flag_groups(&[&[JSON, NO_SELECT]]);

const SUBJECTS: Command = Command::new("subjects", "List the subjects of a stream's messages")
    .aliases(&["subj"])
    .handler(stream_list::subjects)
    .args(&[NAME, Arg::new("filter", ArgumentKind::Pattern, "Only subjects that match")])
    .flag_groups(&[&[
        JSON,
        Flag::new(
            "sort",
            ArgumentKind::OneOf(&["name", "subjects", "messages", "count"]),
            "Sort by",
        )
        .default("messages"),
        Flag::new("reverse", ArgumentKind::Switch, "Reverse the order").short('R'),
        Flag::new("names", ArgumentKind::Switch, "Names only"),
    ]]);

const RM: Command = Command::new("rm", "Remove a stream with all its messages")
    .aliases(&["delete", "del"])
    .handler(stream_change::rm)
    .args(&[NAME])
    .flag_groups(&[&[FORCE]]);

const PURGE: Command =
    Command::new("purge", "Remove all messages from a stream, or those that the flags select")
        .handler(stream_change::purge)
        .args(&[NAME])
        .flag_groups(&[&[
            JSON,
            FORCE,
            Flag::new("subject", ArgumentKind::Pattern, "Only messages with matching subjects"),
            Flag::new("seq", ArgumentKind::Number, "Only messages before this sequence number"),
            Flag::new("keep", ArgumentKind::Number, "Keep this many of the newest messages"),
        ]]);

const COPY: Command = Command::new(
    "copy",
    "Create a stream with the same settings, without messages",
)
.more(&[
    "Two streams cannot capture the same subject, so give the new stream different --subjects.",
])
.aliases(&["cp"])
.handler(stream_change::copy)
.args(&[
    Arg::required("source", ArgumentKind::Stream, "The stream to copy"),
    Arg::required("destination", ArgumentKind::Text, "The name of the new stream"),
])
.flag_groups(&[CONFIG, CREATE_ONLY]);

const RMM: Command = Command::new("rmm", "Remove one message from a stream")
    .handler(stream_change::rmm)
    .args(&[NAME, Arg::new("id", ArgumentKind::Number, "The message's sequence number")])
    .flag_groups(&[&[FORCE]]);

const VIEW: Command = Command::new("view", "Read a stream's messages, page by page")
    .more(&[
        "The real CLI reads a page through an ephemeral consumer. Here, each message is fetched",
        "with its own request. At the end of a page, the console shows how to get the next",
        "one.",
    ])
    .handler(stream_read::view)
    .args(&[
        NAME,
        Arg::new("size", ArgumentKind::Number, "How many messages, at most 25 (default 10)"),
    ])
    .flag_groups(&[&[
        Flag::new("id", ArgumentKind::Number, "Start at this sequence number"),
        Flag::new("subject", ArgumentKind::Pattern, "Only messages with matching subjects"),
        Flag::new("since", ArgumentKind::Duration, "Start with the messages stored this long ago"),
        Flag::new("raw", ArgumentKind::Switch, "Print the bodies only"),
    ]]);

const GET: Command = Command::new("get", "Read one message from a stream")
    .verb(Verb::StreamGet)
    .handler(stream_read::get)
    .args(&[NAME, Arg::new("id", ArgumentKind::Number, "The message's sequence number")])
    .flag_groups(&[&[
        Flag::new("last-for", ArgumentKind::Pattern, "The last message on this subject").short('S'),
        JSON,
    ]]);

const GAPS: Command = Command::new("gaps", "List the gaps left by removed messages")
    .handler(stream_find::gaps)
    .args(&[NAME])
    .flag_groups(&[&[
        FORCE,
        Flag::new("progress", ArgumentKind::Negatable, "Ignored: there is no progress to show"),
        Flag::new("json", ArgumentKind::Switch, "Print JSON"),
    ]]);

pub(super) const PROGRESS: Flag =
    Flag::new("progress", ArgumentKind::Negatable, "Ignored: you can watch the chunks");

const BACKUP: Command = Command {
    name: "backup",
    aliases: &["snapshot"],
    help: "Deprecated: use 'nats backup stream'",
    handler: Some(stream_backup::deprecated_backup),
    ..backup::STREAM
};

const RESTORE: Command = Command {
    name: "restore",
    help: "Deprecated: use 'nats backup restore stream'",
    handler: Some(stream_backup::deprecated_restore),
    ..backup::RESTORE_STREAM
};

const SEAL: Command = Command::new("seal", "Make a stream read-only, forever")
    .handler(stream_change::seal)
    .args(&[Arg { required: true, ..NAME }])
    .flag_groups(&[&[FORCE]]);

const CLUSTER: Command = Command::new("cluster", "Work with a stream's replicas")
    .aliases(&["c"])
    .subs(&[STEP_DOWN, PEER_REMOVE]);

const STEP_DOWN: Command =
    Command::new("step-down", "Make a stream's leader step down so that another is elected")
        .aliases(&["stepdown", "sd", "elect", "down", "d"])
        .handler(cluster::step_down)
        .args(&[NAME])
        .flag_groups(&[&[
            Flag::new(
                "preferred",
                ArgumentKind::Server,
                "The server that should become the leader",
            ),
            FORCE,
        ]]);

const PEER_REMOVE: Command =
    Command::new("peer-remove", "Replace one of a stream's servers with another")
        .aliases(&["pr"])
        .handler(cluster::peer_remove)
        .args(&[
            Arg { required: true, ..NAME },
            Arg::required("peer", ArgumentKind::Server, "The server to remove"),
        ])
        .flag_groups(&[&[FORCE]]);
