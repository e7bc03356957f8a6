//! The options of streams, consumers, buckets and stores by language.

use super::calls::Cells;
use super::value::{ConfigOption, TEXTS, option, plain};

/// The options of one kind of thing.
pub(super) struct Table {
    pub(super) rows: &'static [ConfigOption],
    /// The JSON fields that are never shown, separated by spaces: those that the call names anyway, and those
    /// that the clients set themselves.
    pub(super) unshown_fields: &'static str,
}

const DESCRIPTION: ConfigOption =
    plain("description", "Description", "description").rust("?description");
const MAX_BYTES: ConfigOption = plain("max_bytes", "MaxBytes", "max-bucket-size");
const STORAGE: ConfigOption = plain("storage", "Storage", "storage").default("file");
const REPLICAS: ConfigOption = plain("replicas", "Replicas", "replicas")
    .rust("num_replicas")
    .json("num_replicas")
    .default("1");
/// The start time, which Go, Rust and the CLI do not take as a text.
const START_TIME: ConfigOption = plain("opt_start_time", "!", "!").rust("!");

/// The options of a stream.
pub(super) static STREAM: Table = Table {
    rows: &[
        DESCRIPTION,
        plain("subjects", "Subjects", "subjects"),
        plain("mirror", "Mirror", "mirror").rust("?mirror"),
        plain("sources", "Sources", "source").rust("?sources"),
        plain("retention", "Retention", "retention").default("limits"),
        plain("max_msgs", "MaxMsgs", "max-msgs").rust("max_messages"),
        plain("max_bytes", "MaxBytes", "max-bytes"),
        plain("max_msgs_per_subject", "MaxMsgsPerSubject", "max-msgs-per-subject")
            .rust("max_messages_per_subject"),
        plain("max_msg_size", "MaxMsgSize", "max-msg-size").rust("max_message_size"),
        plain("max_age", "MaxAge", "~max-age"),
        plain("duplicate_window", "Duplicates", "~dupe-window"),
        plain("discard", "Discard", "discard").default("old"),
        plain("discard_new_per_subject", "DiscardNewPerSubject", "discard-per-subject"),
        STORAGE,
        plain("num_replicas", "Replicas", "replicas").default("1"),
        plain("compression", "Compression", "compression").rust("?compression").default("none"),
        plain("allow_msg_ttl", "AllowMsgTTL", "allow-msg-ttl").rust("allow_message_ttl"),
        plain("subject_delete_marker_ttl", "SubjectDeleteMarkerTTL", "~subject-del-markers-ttl")
            .rust("?subject_delete_marker_ttl"),
        plain("subject_transform", "SubjectTransform", "transform-").rust("?subject_transform"),
        plain("max_consumers", "MaxConsumers", "max-consumers"),
        plain("first_seq", "FirstSeq", "first-sequence").rust("?first_sequence"),
        plain("deny_delete", "DenyDelete", "deny-delete"),
        plain("deny_purge", "DenyPurge", "deny-purge"),
        plain("allow_rollup_hdrs", "AllowRollup", "allow-rollup").rust("allow_rollup"),
        plain("allow_atomic", "AllowAtomicPublish", "allow-batch").rust("allow_atomic_publish"),
        plain("allow_msg_counter", "AllowMsgCounter", "allow-counter")
            .rust("allow_message_counter"),
        plain("allow_msg_schedules", "AllowMsgSchedules", "allow-schedules")
            .rust("allow_message_schedules"),
    ],
    unshown_fields: "name metadata allow_direct mirror_direct",
};

/// The options of a consumer.
pub(super) static CONSUMER: Table = Table {
    rows: &[
        DESCRIPTION,
        plain("deliver_policy", "DeliverPolicy", "deliver").default("all"),
        plain("opt_start_seq", "OptStartSeq", "deliver").rust("#deliver_policy"),
        START_TIME,
        // The clients have different defaults.
        plain("ack_policy", "AckPolicy", "ack").always_shown(),
        plain("ack_wait", "AckWait", "~wait"),
        plain("max_deliver", "MaxDeliver", "max-deliver"),
        plain("backoff", "BackOff", "~backoff"),
        plain("filter_subject", "FilterSubject", "filter"),
        plain("filter_subjects", "FilterSubjects", "filter"),
        plain("max_ack_pending", "MaxAckPending", "max-pending").default("1000"),
        plain("max_waiting", "MaxWaiting", "max-waiting").default("512"),
        plain("headers_only", "HeadersOnly", "headers-only"),
        plain("inactive_threshold", "InactiveThreshold", "~inactive-threshold"),
        plain("num_replicas", "Replicas", "replicas"),
        plain("mem_storage", "MemoryStorage", "memory").rust("memory_storage"),
        option(["!", "MaxRequestBatch", "max_batch", "max_batch", "max-pull-batch"])
            .json("max_batch"),
        option(["!", "MaxRequestExpires", "max_expires", "max_expires", "~max-pull-expire"])
            .json("max_expires"),
    ],
    unshown_fields: "name durable_name metadata",
};

/// The options of a bucket, from the configuration of its stream.
pub(super) static BUCKET: Table = Table {
    rows: &[
        plain("description", "Description", "description"),
        plain("history", "History", "history").json("max_msgs_per_subject").default("1"),
        option(["ttl", "TTL", "@ttl", "max_age", "~ttl"]).json("max_age"),
        option([
            "limit_marker_ttl",
            "LimitMarkerTTL",
            "@markerTTL",
            "?limit_markers",
            "~marker-ttl",
        ])
        .json("subject_delete_marker_ttl"),
        MAX_BYTES,
        option([
            "max_value_size",
            "MaxValueSize",
            "maxValueSize",
            "max_value_size",
            "max-value-size",
        ])
        .json("max_msg_size"),
        STORAGE,
        REPLICAS,
        // Without this option, nats-py asks the leader for every read; the others never do.
        option(["direct", "", "", "", ""]).json("allow_direct"),
        option(["!", "Mirror", "mirror", "?mirror", "mirror"]).json("mirror"),
        option(["!", "Sources", "sources", "?sources", "source"]).json("sources"),
    ],
    unshown_fields: SET_BY_CLIENTS,
};

/// The options of an object store, from the configuration of its stream.
pub(super) static STORE: Table = Table {
    rows: &[
        DESCRIPTION,
        plain("ttl", "TTL", "~ttl").rust("max_age").json("max_age"),
        MAX_BYTES,
        STORAGE,
        REPLICAS,
    ],
    unshown_fields: SET_BY_CLIENTS,
};

/// The settings that clients make themselves in the stream of a bucket or a store.
const SET_BY_CLIENTS: &str = "name subjects retention discard deny_delete allow_rollup_hdrs allow_msg_ttl \
                          allow_direct mirror_direct duplicate_window metadata";

/// How an option that is an object is written.
pub(super) struct NestedOption {
    /// The code that opens a list of such objects.
    pub(super) list_start: &'static Cells,
    /// The code that opens one of them.
    pub(super) object_start: &'static Cells,
    pub(super) fields: Table,
}

pub(super) static SOURCE: NestedOption = NestedOption {
    list_start: &Cells::new(["[", "[]*jetstream.StreamSource{", "[", "vec![", ""]),
    object_start: &Cells::new([
        "StreamSource(",
        "&jetstream.StreamSource{",
        "{",
        "stream::Source {..",
        "",
    ]),
    fields: Table {
        rows: &[
            plain("name", "Name", "").always_shown(),
            plain("opt_start_seq", "OptStartSeq", "").rust("?start_sequence"),
            START_TIME,
            plain("filter_subject", "FilterSubject", "").rust("?filter_subject"),
            plain("external", "External", "").rust("?external"),
            plain("subject_transforms", "SubjectTransforms", ""),
        ],
        unshown_fields: "",
    },
};
pub(super) static EXTERNAL: NestedOption = NestedOption {
    list_start: &TEXTS,
    object_start: &Cells::new([
        "ExternalStream(",
        "&jetstream.ExternalStream{",
        "{",
        "stream::External {..",
        "",
    ]),
    fields: Table { rows: &[plain("api", "APIPrefix", "").rust("api_prefix")], unshown_fields: "" },
};
pub(super) static TRANSFORM: NestedOption = NestedOption {
    list_start: &Cells::new(["[", "[]jetstream.SubjectTransformConfig{", "[", "vec![", ""]),
    object_start: &Cells::new([
        "SubjectTransform(",
        "&jetstream.SubjectTransformConfig{",
        "{",
        "stream::SubjectTransform {",
        "",
    ]),
    fields: Table {
        rows: &[
            plain("src", "Source", "source").rust("source").always_shown(),
            plain("dest", "Destination", "destination").rust("destination").always_shown(),
        ],
        unshown_fields: "",
    },
};

/// The words that an option takes.
pub(super) struct Enumeration {
    pub(super) key: &'static str,
    /// The package or type that stands before each word.
    pub(super) prefix: Cells,
    /// Python's words are those of JSON.
    pub(super) words: &'static [Cells],
}

pub(super) static ENUMERATIONS: &[Enumeration] = &[
    Enumeration {
        key: "retention",
        prefix: Cells::new(["", "jetstream.", "RetentionPolicy.", "stream::RetentionPolicy::", ""]),
        words: &[
            Cells::new(["limits", "LimitsPolicy", "Limits", "Limits", "limits"]),
            Cells::new(["interest", "InterestPolicy", "Interest", "Interest", "interest"]),
            Cells::new(["workqueue", "WorkQueuePolicy", "Workqueue", "WorkQueue", "work"]),
        ],
    },
    Enumeration {
        key: "discard",
        prefix: Cells::new(["", "jetstream.", "DiscardPolicy.", "stream::DiscardPolicy::", ""]),
        words: &[
            Cells::new(["old", "DiscardOld", "Old", "Old", "old"]),
            Cells::new(["new", "DiscardNew", "New", "New", "new"]),
        ],
    },
    Enumeration {
        key: "storage",
        prefix: Cells::new(["", "jetstream.", "StorageType.", "stream::StorageType::", ""]),
        words: &[
            Cells::new(["file", "FileStorage", "File", "File", "file"]),
            Cells::new(["memory", "MemoryStorage", "Memory", "Memory", "memory"]),
        ],
    },
    Enumeration {
        key: "compression",
        prefix: Cells::new(["", "jetstream.", "StoreCompression.", "stream::Compression::", ""]),
        words: &[
            Cells::new(["none", "NoCompression", "None", "None", "none"]),
            Cells::new(["s2", "S2Compression", "S2", "S2", "s2"]),
        ],
    },
    Enumeration {
        key: "deliver_policy",
        prefix: Cells::new(["", "jetstream.", "DeliverPolicy.", "consumer::DeliverPolicy::", ""]),
        words: &[
            Cells::new(["new", "DeliverNewPolicy", "New", "New", "new"]),
            Cells::new(["last", "DeliverLastPolicy", "Last", "Last", "last"]),
            Cells::new([
                "last_per_subject",
                "DeliverLastPerSubjectPolicy",
                "LastPerSubject",
                "LastPerSubject",
                "subject",
            ]),
            // In Rust and for the CLI, the option for the start sequence implies this policy.
            Cells::new([
                "by_start_sequence",
                "DeliverByStartSequencePolicy",
                "StartSequence",
                "",
                "",
            ]),
            Cells::new(["by_start_time", "", "StartTime", "", ""]),
        ],
    },
    Enumeration {
        key: "ack_policy",
        prefix: Cells::new(["", "jetstream.", "AckPolicy.", "consumer::AckPolicy::", ""]),
        words: &[
            Cells::new(["explicit", "AckExplicitPolicy", "Explicit", "Explicit", "explicit"]),
            Cells::new(["all", "AckAllPolicy", "All", "All", "all"]),
            Cells::new(["none", "AckNonePolicy", "None", "None", "none"]),
        ],
    },
];

/// Stands for a JSON field that has no row in its table. Its value is the field's name, for a "Not included"
/// comment.
pub(super) static UNNAMED: ConfigOption = option(["!"; 5]);
