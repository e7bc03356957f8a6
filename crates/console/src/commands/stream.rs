//! Streams: create, change, look at, read, empty, remove.

use windtunnel_settings::{parts, stream};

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
    Flag::of(&stream::SUBJECTS),
    Flag::of(&stream::DESCRIPTION),
    Flag::of(&stream::COMPRESSION),
    Flag::of(&stream::REPLICAS),
    Flag::from_table(stream::TAG),
    Flag::of(&parts::TAGS),
    Flag::of(&parts::CLUSTER),
    Flag::of(&stream::NO_ACK),
    Flag::of(&stream::RETENTION),
    Flag::labelled(&stream::DISCARD),
    Flag::of(&stream::DISCARD_PER_SUBJECT),
    Flag::of(&stream::MAX_AGE),
    Flag::of(&stream::MAX_BYTES),
    Flag::of(&stream::MAX_CONSUMERS),
    Flag::of(&stream::MAX_MSG_SIZE),
    Flag::of(&stream::MAX_MSGS),
    Flag::of(&stream::MAX_MSGS_PER_SUBJECT),
    Flag::labelled(&stream::DUPLICATE_WINDOW),
    Flag::of(&stream::MIRROR),
    Flag::of(&stream::SOURCES),
    Flag::of(&stream::ALLOW_ATOMIC),
    Flag::of(&stream::ALLOW_BATCHED),
    Flag::of(&stream::ALLOW_COUNTER),
    Flag::of(&stream::ALLOW_SCHEDULES),
    Flag::of(&stream::ALLOW_ROLLUP),
    Flag::of(&stream::DENY_DELETE),
    Flag::of(&stream::DENY_PURGE),
    Flag::of(&stream::ALLOW_DIRECT),
    Flag::of(&stream::MIRROR_DIRECT),
    Flag::of(&stream::ALLOW_MSG_TTL),
    Flag::of(&stream::MARKER_TTL),
    Flag::of(&parts::TRANSFORM_SOURCE),
    Flag::of(&parts::TRANSFORM_DESTINATION),
    Flag::of(&stream::METADATA),
    Flag::of(&parts::REPUBLISH_SOURCE),
    Flag::of(&parts::REPUBLISH_DESTINATION),
    Flag::of(&parts::REPUBLISH_HEADERS),
    JSON,
];

/// The flags of `add` and `copy` only.
const CREATE_ONLY: &[Flag] = &[
    Flag::of(&stream::STORAGE),
    Flag::of(&stream::FIRST_SEQUENCE),
    Flag::of(&stream::PERSIST_MODE),
    Flag::of(&parts::LIMIT_INACTIVE),
    Flag::of(&parts::LIMIT_PENDING),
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
            Flag::from_table(stream::NO_MIRROR),
            Flag::new("no-source", ArgumentKind::Switch, "Remove its sources"),
            Flag::from_table(stream::NO_TRANSFORM),
            Flag::from_table(stream::NO_REPUBLISH),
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
