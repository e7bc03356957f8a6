//! The options of streams, consumers, buckets and stores by language.

use super::calls::Cells;
use super::value::{ConfigOption, TEXTS, option};

/// The options of one kind of thing.
pub(super) struct Table {
    pub(super) rows: &'static [ConfigOption],
    /// Fields that say nothing new, or that the clients set by themselves.
    pub(super) silent: &'static str,
}

const DESCRIPTION: ConfigOption =
    option(["description", "Description", "description", "?description", "description"]);
const MAX_BYTES: ConfigOption =
    option(["max_bytes", "MaxBytes", "max_bytes", "max_bytes", "max-bucket-size"]);
const STORAGE: ConfigOption =
    option(["storage", "Storage", "storage", "storage", "storage"]).default("file");
const REPLICAS: ConfigOption =
    option(["replicas", "Replicas", "replicas", "num_replicas", "replicas"])
        .json("num_replicas")
        .default("1");
/// A text only in these languages.
const START_TIME: ConfigOption = option(["opt_start_time", "!", "opt_start_time", "!", "!"]);

/// The options of a stream.
pub(super) static STREAM: Table = Table {
    rows: &[
        DESCRIPTION,
        option(["subjects", "Subjects", "subjects", "subjects", "subjects"]),
        option(["mirror", "Mirror", "mirror", "?mirror", "mirror"]),
        option(["sources", "Sources", "sources", "?sources", "source"]),
        option(["retention", "Retention", "retention", "retention", "retention"]).default("limits"),
        option(["max_msgs", "MaxMsgs", "max_msgs", "max_messages", "max-msgs"]),
        option(["max_bytes", "MaxBytes", "max_bytes", "max_bytes", "max-bytes"]),
        option([
            "max_msgs_per_subject",
            "MaxMsgsPerSubject",
            "max_msgs_per_subject",
            "max_messages_per_subject",
            "max-msgs-per-subject",
        ]),
        option(["max_msg_size", "MaxMsgSize", "max_msg_size", "max_message_size", "max-msg-size"]),
        option(["max_age", "MaxAge", "max_age", "max_age", "~max-age"]),
        option([
            "duplicate_window",
            "Duplicates",
            "duplicate_window",
            "duplicate_window",
            "~dupe-window",
        ]),
        option(["discard", "Discard", "discard", "discard", "discard"]).default("old"),
        option([
            "discard_new_per_subject",
            "DiscardNewPerSubject",
            "discard_new_per_subject",
            "discard_new_per_subject",
            "discard-per-subject",
        ]),
        STORAGE,
        option(["num_replicas", "Replicas", "num_replicas", "num_replicas", "replicas"])
            .default("1"),
        option(["compression", "Compression", "compression", "?compression", "compression"])
            .default("none"),
        option([
            "allow_msg_ttl",
            "AllowMsgTTL",
            "allow_msg_ttl",
            "allow_message_ttl",
            "allow-msg-ttl",
        ]),
        option([
            "subject_delete_marker_ttl",
            "SubjectDeleteMarkerTTL",
            "subject_delete_marker_ttl",
            "?subject_delete_marker_ttl",
            "~subject-del-markers-ttl",
        ]),
        option([
            "subject_transform",
            "SubjectTransform",
            "subject_transform",
            "?subject_transform",
            "transform-",
        ]),
        option([
            "max_consumers",
            "MaxConsumers",
            "max_consumers",
            "max_consumers",
            "max-consumers",
        ]),
        option(["first_seq", "FirstSeq", "first_seq", "?first_sequence", "first-sequence"]),
        option(["deny_delete", "DenyDelete", "deny_delete", "deny_delete", "deny-delete"]),
        option(["deny_purge", "DenyPurge", "deny_purge", "deny_purge", "deny-purge"]),
        option([
            "allow_rollup_hdrs",
            "AllowRollup",
            "allow_rollup_hdrs",
            "allow_rollup",
            "allow-rollup",
        ]),
    ],
    silent: "name metadata allow_direct mirror_direct",
};

/// The options of a consumer.
pub(super) static CONSUMER: Table = Table {
    rows: &[
        DESCRIPTION,
        option(["deliver_policy", "DeliverPolicy", "deliver_policy", "deliver_policy", "deliver"])
            .default("all"),
        option(["opt_start_seq", "OptStartSeq", "opt_start_seq", "#deliver_policy", "deliver"]),
        START_TIME,
        // The clients have different defaults.
        option(["ack_policy", "AckPolicy", "ack_policy", "ack_policy", "ack"]).always_shown(),
        option(["ack_wait", "AckWait", "ack_wait", "ack_wait", "~wait"]),
        option(["max_deliver", "MaxDeliver", "max_deliver", "max_deliver", "max-deliver"]),
        option(["backoff", "BackOff", "backoff", "backoff", "~backoff"]),
        option(["filter_subject", "FilterSubject", "filter_subject", "filter_subject", "filter"]),
        option([
            "filter_subjects",
            "FilterSubjects",
            "filter_subjects",
            "filter_subjects",
            "filter",
        ]),
        option([
            "max_ack_pending",
            "MaxAckPending",
            "max_ack_pending",
            "max_ack_pending",
            "max-pending",
        ])
        .default("1000"),
        option(["max_waiting", "MaxWaiting", "max_waiting", "max_waiting", "max-waiting"])
            .default("512"),
        option(["headers_only", "HeadersOnly", "headers_only", "headers_only", "headers-only"]),
        option([
            "inactive_threshold",
            "InactiveThreshold",
            "inactive_threshold",
            "inactive_threshold",
            "~inactive-threshold",
        ]),
        option(["num_replicas", "Replicas", "num_replicas", "num_replicas", "replicas"]),
        option(["mem_storage", "MemoryStorage", "mem_storage", "memory_storage", "memory"]),
        option(["!", "MaxRequestBatch", "max_batch", "max_batch", "max-pull-batch"])
            .json("max_batch"),
        option(["!", "MaxRequestExpires", "max_expires", "max_expires", "~max-pull-expire"])
            .json("max_expires"),
    ],
    silent: "name durable_name metadata",
};

/// The options of a bucket, from the configuration of its stream.
pub(super) static BUCKET: Table = Table {
    rows: &[
        option(["description", "Description", "description", "description", "description"]),
        option(["history", "History", "history", "history", "history"])
            .json("max_msgs_per_subject")
            .default("1"),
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
    silent: OF_CLIENTS,
};

/// The options of an object store, from the configuration of its stream.
pub(super) static STORE: Table = Table {
    rows: &[
        DESCRIPTION,
        option(["ttl", "TTL", "ttl", "max_age", "~ttl"]).json("max_age"),
        MAX_BYTES,
        STORAGE,
        REPLICAS,
    ],
    silent: OF_CLIENTS,
};

/// The settings that clients make themselves in the stream of a bucket or a store.
const OF_CLIENTS: &str = "name subjects retention discard deny_delete allow_rollup_hdrs allow_msg_ttl \
                          allow_direct mirror_direct duplicate_window metadata";

/// The parts of an option that is an object: the beginnings of a list of them and of one, and its fields.
pub(super) struct Part(pub(super) &'static Cells, pub(super) &'static Cells, pub(super) Table);

pub(super) static SOURCE: Part = Part(
    &Cells::new(["[", "[]*jetstream.StreamSource{", "[", "vec![", ""]),
    &Cells::new(["StreamSource(", "&jetstream.StreamSource{", "{", "stream::Source {..", ""]),
    Table {
        rows: &[
            option(["name", "Name", "name", "name", ""]).always_shown(),
            option(["opt_start_seq", "OptStartSeq", "opt_start_seq", "?start_sequence", ""]),
            START_TIME,
            option(["filter_subject", "FilterSubject", "filter_subject", "?filter_subject", ""]),
            option(["external", "External", "external", "?external", ""]),
            option([
                "subject_transforms",
                "SubjectTransforms",
                "subject_transforms",
                "subject_transforms",
                "",
            ]),
        ],
        silent: "",
    },
);
pub(super) static EXTERNAL: Part = Part(
    &TEXTS,
    &Cells::new(["ExternalStream(", "&jetstream.ExternalStream{", "{", "stream::External {..", ""]),
    Table { rows: &[option(["api", "APIPrefix", "api", "api_prefix", ""])], silent: "" },
);
pub(super) static TRANSFORM: Part = Part(
    &Cells::new(["[", "[]jetstream.SubjectTransformConfig{", "[", "vec![", ""]),
    &Cells::new([
        "SubjectTransform(",
        "&jetstream.SubjectTransformConfig{",
        "{",
        "stream::SubjectTransform {",
        "",
    ]),
    Table {
        rows: &[
            option(["src", "Source", "src", "source", "source"]).always_shown(),
            option(["dest", "Destination", "dest", "destination", "destination"]).always_shown(),
        ],
        silent: "",
    },
);

/// The words that options take: the option, and the word in each language. Python's are those of JSON.
pub(super) static WORDS: &[(&str, Cells)] = &[
    (
        "retention",
        Cells::new([
            "limits",
            "jetstream.LimitsPolicy",
            "RetentionPolicy.Limits",
            "stream::RetentionPolicy::Limits",
            "limits",
        ]),
    ),
    (
        "retention",
        Cells::new([
            "interest",
            "jetstream.InterestPolicy",
            "RetentionPolicy.Interest",
            "stream::RetentionPolicy::Interest",
            "interest",
        ]),
    ),
    (
        "retention",
        Cells::new([
            "workqueue",
            "jetstream.WorkQueuePolicy",
            "RetentionPolicy.Workqueue",
            "stream::RetentionPolicy::WorkQueue",
            "work",
        ]),
    ),
    (
        "discard",
        Cells::new([
            "old",
            "jetstream.DiscardOld",
            "DiscardPolicy.Old",
            "stream::DiscardPolicy::Old",
            "old",
        ]),
    ),
    (
        "discard",
        Cells::new([
            "new",
            "jetstream.DiscardNew",
            "DiscardPolicy.New",
            "stream::DiscardPolicy::New",
            "new",
        ]),
    ),
    (
        "storage",
        Cells::new([
            "file",
            "jetstream.FileStorage",
            "StorageType.File",
            "stream::StorageType::File",
            "file",
        ]),
    ),
    (
        "storage",
        Cells::new([
            "memory",
            "jetstream.MemoryStorage",
            "StorageType.Memory",
            "stream::StorageType::Memory",
            "memory",
        ]),
    ),
    (
        "compression",
        Cells::new([
            "none",
            "jetstream.NoCompression",
            "StoreCompression.None",
            "stream::Compression::None",
            "none",
        ]),
    ),
    (
        "compression",
        Cells::new([
            "s2",
            "jetstream.S2Compression",
            "StoreCompression.S2",
            "stream::Compression::S2",
            "s2",
        ]),
    ),
    (
        "deliver_policy",
        Cells::new([
            "new",
            "jetstream.DeliverNewPolicy",
            "DeliverPolicy.New",
            "consumer::DeliverPolicy::New",
            "new",
        ]),
    ),
    (
        "deliver_policy",
        Cells::new([
            "last",
            "jetstream.DeliverLastPolicy",
            "DeliverPolicy.Last",
            "consumer::DeliverPolicy::Last",
            "last",
        ]),
    ),
    (
        "deliver_policy",
        Cells::new([
            "last_per_subject",
            "jetstream.DeliverLastPerSubjectPolicy",
            "DeliverPolicy.LastPerSubject",
            "consumer::DeliverPolicy::LastPerSubject",
            "subject",
        ]),
    ),
    // In Rust and for the CLI, the sequence says it.
    (
        "deliver_policy",
        Cells::new([
            "by_start_sequence",
            "jetstream.DeliverByStartSequencePolicy",
            "DeliverPolicy.StartSequence",
            "",
            "",
        ]),
    ),
    ("deliver_policy", Cells::new(["by_start_time", "", "DeliverPolicy.StartTime", "", ""])),
    (
        "ack_policy",
        Cells::new([
            "explicit",
            "jetstream.AckExplicitPolicy",
            "AckPolicy.Explicit",
            "consumer::AckPolicy::Explicit",
            "explicit",
        ]),
    ),
    (
        "ack_policy",
        Cells::new([
            "all",
            "jetstream.AckAllPolicy",
            "AckPolicy.All",
            "consumer::AckPolicy::All",
            "all",
        ]),
    ),
    (
        "ack_policy",
        Cells::new([
            "none",
            "jetstream.AckNonePolicy",
            "AckPolicy.None",
            "consumer::AckPolicy::None",
            "none",
        ]),
    ),
];

/// An option that no language has here; its value is its name.
pub(super) static UNNAMED: ConfigOption = option(["!"; 5]);
