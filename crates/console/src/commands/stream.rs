//! Streams: create, change, look at, read, empty, remove.

use crate::handlers::{
    balance, cluster, stream_backup, stream_change, stream_find, stream_list, stream_read,
};

use super::{Arg, Command, Flag, Kind, Verb};

pub(super) const STREAM: Command = Command {
    aliases: &["str", "st", "ms", "s"],
    subs: &[
        ADD, LS, REPORT, FIND, INFO, STATE, SUBJECTS, EDIT, RM, PURGE, COPY, RMM, VIEW, GET, SEAL,
        GAPS, BACKUP, RESTORE, CLUSTER,
    ],
    flags: &[&[ALL]],
    ..Command::new("stream", "Work with streams", &[])
};

const NAME: Arg = Arg::new("stream", Kind::Stream, "The stream's name");
/// Accepted and ignored: the real CLI needs this flag to list the streams of buckets.
pub(super) const ALL: Flag =
    Flag::new("all", Kind::Switch, "Ignored: all streams are always shown").short('a');
const JSON: Flag = Flag::new("json", Kind::Switch, "Print JSON").short('j');
const FORCE: Flag = Flag::new("force", Kind::Switch, "Do not ask for confirmation").short('f');
pub(super) const CONFIG_FILE: Flag =
    Flag::new("config", Kind::File, "A JSON file with the stream's configuration or info");
const NO_SELECT: Flag =
    Flag::new("no-select", Kind::Switch, "Ignored: a list is offered only if the name is missing");

/// The flags of `add`, `copy` and `edit`.
const CONFIG: &[Flag] = &[
    Flag::new(
        "subjects",
        Kind::Subjects,
        "The subjects that the stream stores, separated by commas",
    )
    .many(),
    Flag::new("description", Kind::Text, "A description"),
    Flag::new("compression", Kind::OneOf(&["none", "s2"]), "How the stored data is compressed"),
    Flag::new("replicas", Kind::Number, "The number of replicas"),
    Flag::new("tag", Kind::Text, "Place it on servers with this tag").many(),
    Flag::new("tags", Kind::Text, "Place it on servers with this tag").many(),
    Flag::new("cluster", Kind::Text, "Place it in this cluster"),
    Flag::new("ack", Kind::Negatable, "Acknowledge publishes").default("true"),
    Flag::new(
        "retention",
        Kind::OneOf(&["limits", "interest", "workq", "work"]),
        "When messages are removed",
    ),
    Flag::new(
        "discard",
        Kind::OneOf(&["new", "old"]),
        "At a limit: reject new messages, or remove old ones",
    ),
    Flag::new(
        "discard-per-subject",
        Kind::Negatable,
        "Reject new messages when their subject is at its limit",
    ),
    Flag::new("max-age", Kind::Duration, "The maximum age of a message; -1: no limit"),
    Flag::new("max-bytes", Kind::Bytes, "The maximum size of the stream; -1: no limit"),
    Flag::new("max-consumers", Kind::Number, "The maximum number of consumers"),
    Flag::new("max-msg-size", Kind::Bytes, "The maximum size of a message; -1: no limit"),
    Flag::new("max-msgs", Kind::Number, "The maximum number of messages; -1: no limit"),
    Flag::new(
        "max-msgs-per-subject",
        Kind::Number,
        "The maximum number of messages per subject; -1: no limit",
    ),
    Flag::new(
        "dupe-window",
        Kind::Duration,
        "How long the stream remembers message IDs to detect duplicates",
    ),
    Flag::new("mirror", Kind::Origin, "Mirror this stream: its name, or its settings as JSON"),
    Flag::new("source", Kind::Origin, "Copy from this stream: its name, or its settings as JSON")
        .many(),
    Flag::new("allow-batch", Kind::Negatable, "Allow batch publishing"),
    Flag::new("allow-fast", Kind::Negatable, "Allow fast batch publishing"),
    Flag::new("allow-counter", Kind::Switch, "Make every subject a counter"),
    Flag::new("allow-schedules", Kind::Negatable, "Allow scheduled messages"),
    Flag::new(
        "allow-rollup",
        Kind::Negatable,
        "Allow a message to replace all earlier messages (a rollup)",
    ),
    Flag::new("deny-delete", Kind::Negatable, "Forbid deleting messages"),
    Flag::new("deny-purge", Kind::Negatable, "Forbid purging"),
    Flag::new("allow-direct", Kind::Negatable, "Allow every replica to answer reads")
        .default("true"),
    Flag::new("allow-mirror-direct", Kind::Negatable, "Allow mirrors to answer reads"),
    Flag::new("allow-msg-ttl", Kind::Switch, "Allow a TTL for each message"),
    Flag::new("subject-del-markers-ttl", Kind::Duration, "How long delete markers are kept"),
    Flag::new(
        "transform-source",
        Kind::Pattern,
        "Rewrite matching subjects before messages are stored",
    ),
    Flag::new("transform-destination", Kind::Text, "The subject to rewrite them to"),
    Flag::new("metadata", Kind::Pair, "Your own metadata, as name=value").many(),
    Flag::new(
        "republish-source",
        Kind::Pattern,
        "Republish stored messages with matching subjects",
    ),
    Flag::new("republish-destination", Kind::Text, "The subject to republish to"),
    Flag::new("republish-headers", Kind::Switch, "Republish only the headers"),
    JSON,
];

/// The flags of `add` and `copy` only.
const CREATE_ONLY: &[Flag] = &[
    Flag::new("storage", Kind::OneOf(&["file", "f", "memory", "m"]), "Where its messages are kept"),
    Flag::new("first-sequence", Kind::Number, "The sequence number of the stream's first message"),
    Flag::new(
        "persist-mode",
        Kind::OneOf(&["default", "async"]),
        "When a message counts as stored",
    ),
    Flag::new(
        "limit-consumer-inactive",
        Kind::Duration,
        "The highest inactive threshold that a consumer may have",
    ),
    Flag::new(
        "limit-consumer-max-pending",
        Kind::Number,
        "The highest max ack pending that a consumer may have",
    ),
];

const ADD: Command = Command {
    aliases: &["create", "new"],
    handler: Some(stream_change::add),
    args: &[NAME],
    flags: &[
        CONFIG,
        CREATE_ONLY,
        &[CONFIG_FILE, Flag::new("defaults", Kind::Switch, "Use the defaults for everything else")],
    ],
    ..Command::new(
        "add",
        "Create a stream",
        &[
            "If the name or the subjects are missing, the console asks for them. The other settings",
            "keep their defaults unless you change them: file storage, one replica, no limits.",
            "The real CLI asks for every setting, unless you add --defaults.",
            "",
            "Give the settings of a mirror or source as JSON. You can use name, domain,",
            "filter_subject, opt_start_seq, opt_start_time, subject_transforms (src and dest of each),",
            "and external (api and deliver). For example:",
            "  nats stream add COPY --mirror '{\"name\":\"ORDERS\",\"domain\":\"eu-west\"}'",
        ],
    )
};

const EDIT: Command = Command {
    aliases: &["update"],
    handler: Some(stream_change::edit),
    args: &[NAME],
    flags: &[
        CONFIG,
        &[
            CONFIG_FILE,
            FORCE,
            Flag::new("dry-run", Kind::Switch, "Show the changes without applying them"),
            Flag::new("no-mirror", Kind::Switch, "Stop mirroring"),
            Flag::new("no-source", Kind::Switch, "Remove its sources"),
            Flag::new("no-transform", Kind::Switch, "Stop rewriting subjects"),
            Flag::new("no-republish", Kind::Switch, "Stop republishing"),
        ],
    ],
    ..Command::new(
        "edit",
        "Change a stream's configuration",
        &[
            "--source replaces all sources. The real CLI has no --no-source: there, remove them from the",
            "configuration with --interactive or --config. The request to the server is the same.",
        ],
    )
};

const LS: Command = Command {
    aliases: &["list", "l"],
    handler: Some(stream_list::ls),
    flags: &[&[
        Flag::new("subject", Kind::Pattern, "Only streams with matching subjects"),
        Flag::new("names", Kind::Switch, "Names only").short('n'),
        JSON,
    ]],
    ..Command::new("ls", "List the streams", &[])
};

const REPORT: Command = Command {
    handler: Some(stream_list::report),
    flags: &[&[
        Flag::new("subject", Kind::Pattern, "Only streams with matching subjects"),
        Flag::new("cluster", Kind::Text, "Only streams in this cluster"),
        Flag::new("consumers", Kind::Switch, "Sort by the number of consumers").short('o'),
        Flag::new("messages", Kind::Switch, "Sort by the number of messages").short('m'),
        Flag::new("name", Kind::Switch, "Sort by name").short('n'),
        Flag::new("storage", Kind::Switch, "Sort by storage").short('t'),
        Flag::new("raw", Kind::Switch, "Show plain numbers").short('r'),
        Flag::new("leaders", Kind::Switch, "Count the streams that each server leads").short('l'),
    ]],
    ..Command::new("report", "Compare the streams: sizes, replicas, leaders", &[])
};

/// The flags that select streams for `find` and `cluster balance`.
const QUERY: &[Flag] = &[
    Flag::new(
        "server-name",
        Kind::Server,
        "Only streams on a server whose name contains this text",
    ),
    Flag::new("cluster", Kind::Text, "Only streams in a cluster whose name contains this text"),
    Flag::new("empty", Kind::Switch, "Only those without messages"),
    Flag::new("idle", Kind::Duration, "Only those without a new message for this long"),
    Flag::new("created", Kind::Duration, "Only those older than this"),
    Flag::new("consumers", Kind::Number, "Only streams with fewer consumers than this"),
    Flag::new("subject", Kind::Pattern, "Only streams with matching subjects"),
    Flag::new("replicas", Kind::Number, "Only those with at most this many replicas"),
    Flag::new("sourced", Kind::Switch, "Only those with sources"),
    Flag::new("mirrored", Kind::Switch, "Only mirrors"),
    Flag::new("leader", Kind::Server, "Only those that this server leads"),
    Flag::new("invert", Kind::Negatable, "Show those that do not match instead"),
];

const FIND: Command = Command {
    aliases: &["query"],
    handler: Some(stream_find::find),
    flags: &[
        QUERY,
        &[
            Flag::new("api-level", Kind::Number, "Only those that need at least this API level"),
            Flag::new("names", Kind::Switch, "Names only").short('n'),
        ],
    ],
    ..Command::new(
        "find",
        "List the streams that match",
        &["Names of servers and clusters are plain text, not regular expressions."],
    )
};

const INFO: Command = Command {
    aliases: &["nfo", "i"],
    verb: Verb::StreamInfo,
    handler: Some(stream_read::info),
    args: &[NAME],
    flags: &[&[JSON, Flag::new("state", Kind::Switch, "Show the state only"), NO_SELECT]],
    ..Command::new("info", "Show a stream's configuration, cluster and state", &[])
};

const STATE: Command = Command {
    handler: Some(stream_read::state),
    args: &[NAME],
    flags: &[&[JSON, NO_SELECT]],
    ..Command::new("state", "Show a stream's cluster and state", &[])
};

const SUBJECTS: Command = Command {
    aliases: &["subj"],
    handler: Some(stream_list::subjects),
    args: &[NAME, Arg::new("filter", Kind::Pattern, "Only subjects that match")],
    flags: &[&[
        JSON,
        Flag::new("sort", Kind::OneOf(&["name", "subjects", "messages", "count"]), "Sort by")
            .default("messages"),
        Flag::new("reverse", Kind::Switch, "Reverse the order").short('R'),
        Flag::new("names", Kind::Switch, "Names only"),
    ]],
    ..Command::new("subjects", "List the subjects of a stream's messages", &[])
};

const RM: Command = Command {
    aliases: &["delete", "del"],
    handler: Some(stream_change::rm),
    args: &[NAME],
    flags: &[&[FORCE]],
    ..Command::new("rm", "Remove a stream with all its messages", &[])
};

const PURGE: Command = Command {
    handler: Some(stream_change::purge),
    args: &[NAME],
    flags: &[&[
        JSON,
        FORCE,
        Flag::new("subject", Kind::Pattern, "Only messages with matching subjects"),
        Flag::new("seq", Kind::Number, "Only messages before this sequence number"),
        Flag::new("keep", Kind::Number, "Keep this many of the newest messages"),
    ]],
    ..Command::new(
        "purge",
        "Remove all messages from a stream, or those that the flags select",
        &[],
    )
};

const COPY: Command = Command {
    aliases: &["cp"],
    handler: Some(stream_change::copy),
    args: &[
        Arg::required("source", Kind::Stream, "The stream to copy"),
        Arg::required("destination", Kind::Text, "The name of the new stream"),
    ],
    flags: &[CONFIG, CREATE_ONLY],
    ..Command::new(
        "copy",
        "Create a stream with the same settings, without messages",
        &[
            "Two streams cannot capture the same subject, so give the new stream different --subjects.",
        ],
    )
};

const RMM: Command = Command {
    handler: Some(stream_change::rmm),
    args: &[NAME, Arg::new("id", Kind::Number, "The message's sequence number")],
    flags: &[&[FORCE]],
    ..Command::new("rmm", "Remove one message from a stream", &[])
};

const VIEW: Command = Command {
    handler: Some(stream_read::view),
    args: &[NAME, Arg::new("size", Kind::Number, "How many messages, at most 25 (default 10)")],
    flags: &[&[
        Flag::new("id", Kind::Number, "Start at this sequence number"),
        Flag::new("subject", Kind::Pattern, "Only messages with matching subjects"),
        Flag::new("since", Kind::Duration, "Start with the messages stored this long ago"),
        Flag::new("raw", Kind::Switch, "Print the bodies only"),
    ]],
    ..Command::new(
        "view",
        "Read a stream's messages, page by page",
        &[
            "The real CLI reads a page through an ephemeral consumer. Here, each message is fetched",
            "with its own request. At the end of a page, the console shows how to get the next",
            "one.",
        ],
    )
};

const GET: Command = Command {
    verb: Verb::StreamGet,
    handler: Some(stream_read::get),
    args: &[NAME, Arg::new("id", Kind::Number, "The message's sequence number")],
    flags: &[&[
        Flag::new("last-for", Kind::Pattern, "The last message on this subject").short('S'),
        JSON,
    ]],
    ..Command::new("get", "Read one message from a stream", &[])
};

const GAPS: Command = Command {
    handler: Some(stream_find::gaps),
    args: &[NAME],
    flags: &[&[
        FORCE,
        Flag::new("progress", Kind::Negatable, "Ignored: there is no progress to show"),
        Flag::new("json", Kind::Switch, "Print JSON"),
    ]],
    ..Command::new("gaps", "List the gaps left by removed messages", &[])
};

const PROGRESS: Flag = Flag::new("progress", Kind::Negatable, "Ignored: you can watch the chunks");

const BACKUP: Command = Command {
    aliases: &["snapshot"],
    handler: Some(stream_backup::backup),
    args: &[
        Arg { required: true, ..NAME },
        Arg { required: true, ..Arg::new("target", Kind::Text, "The directory for the backup") },
    ],
    flags: &[&[
        PROGRESS,
        Flag::new("check", Kind::Switch, "Ignored: the server always checks the data"),
        Flag::new("consumers", Kind::Negatable, "Include its consumers").default("true"),
        Flag::new("chunk-size", Kind::Bytes, "The size of each chunk"),
        Flag::new(
            "window-size",
            Kind::Bytes,
            "How much data the server sends before it waits for an ack",
        ),
    ]],
    ..Command::new(
        "backup",
        "Back up a stream over the network",
        &[
            "There is no disk here. The client keeps the backup in memory, under the name of the",
            "directory, and can restore it.",
        ],
    )
};

const RESTORE: Command = Command {
    verb: Verb::StreamRestore,
    handler: Some(stream_backup::restore),
    args: &[Arg {
        required: true,
        ..Arg::new("file", Kind::Text, "The directory that contains the backup")
    }],
    flags: &[&[
        PROGRESS,
        Flag::new("cluster", Kind::Text, "Place it in this cluster"),
        Flag::new("tag", Kind::Text, "Place it on servers with this tag").many(),
        Flag::new("replicas", Kind::Number, "The number of replicas"),
    ]],
    ..Command::new("restore", "Restore a stream from a backup that this client made", &[])
};

const SEAL: Command = Command {
    handler: Some(stream_change::seal),
    args: &[Arg { required: true, ..NAME }],
    flags: &[&[FORCE]],
    ..Command::new("seal", "Make a stream read-only, forever", &[])
};

const CLUSTER: Command = Command {
    aliases: &["c"],
    subs: &[STEP_DOWN, BALANCE, PEER_REMOVE],
    ..Command::new("cluster", "Work with a stream's replicas", &[])
};

const STEP_DOWN: Command = Command {
    aliases: &["stepdown", "sd", "elect", "down", "d"],
    handler: Some(cluster::step_down),
    args: &[NAME],
    flags: &[&[
        Flag::new("preferred", Kind::Server, "The server that should become the leader"),
        FORCE,
    ]],
    ..Command::new("step-down", "Make a stream's leader step down so that another is elected", &[])
};

const BALANCE: Command = Command {
    handler: Some(balance::streams),
    flags: &[QUERY],
    ..Command::new(
        "balance",
        "Spread the stream leaders evenly over the servers",
        &[
            "The real CLI picks streams and new leaders at random. Here, it picks the first by name and",
            "the server that leads the fewest. A stream with one replica stays where it is.",
        ],
    )
};

const PEER_REMOVE: Command = Command {
    aliases: &["pr"],
    handler: Some(cluster::peer_remove),
    args: &[
        Arg { required: true, ..NAME },
        Arg::required("peer", Kind::Server, "The server to remove"),
    ],
    flags: &[&[FORCE]],
    ..Command::new("peer-remove", "Replace one of a stream's servers with another", &[])
};
