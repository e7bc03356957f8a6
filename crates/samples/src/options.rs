//! The options of streams, consumers, buckets and stores by language.

use super::calls::Cells;
use super::row::CliEdit::{Never, RemoveOnly, SetOnly};
use super::row::{CliForm, ConfigOption, Name, RustForm, option};
use super::value::{ObjectSyntax, TEXTS};

/// The options of one kind of thing.
pub(super) struct Table {
    pub(super) rows: &'static [ConfigOption],
    /// The JSON fields that are never shown: those that the call names anyway, and those that the clients set
    /// themselves.
    pub(super) unshown_fields: &'static [&'static str],
}

const DESCRIPTION: ConfigOption =
    option("description").go("Description").cli("description").cli_edit(SetOnly).optional_in_rust();
const MAX_BYTES: ConfigOption = option("max_bytes").go("MaxBytes").cli("max-bucket-size").limit();
const STORAGE: ConfigOption =
    option("storage").go("Storage").cli("storage").cli_edit(Never).default("file");
const METADATA: ConfigOption = option("metadata").go("Metadata").cli("metadata");
const PLACED: ConfigOption = option("placement")
    .go("Placement")
    .cli("")
    .cli_form(CliForm::FlagPerField)
    .cli_edit(SetOnly)
    .optional_in_rust();
const REPUBLISHED: ConfigOption = option("republish")
    .go("RePublish")
    .cli("republish-")
    .cli_form(CliForm::FlagPerField)
    .optional_in_rust();
/// The compression of a bucket or store.
const COMPRESSED: ConfigOption = option("compression")
    .go("Compression")
    .cli("compress")
    .missing_in_python()
    .default("none")
    .switch();
const REPLICAS: ConfigOption = option("replicas")
    .go("Replicas")
    .rust("num_replicas")
    .cli("replicas")
    .json("num_replicas")
    .default("1");
const SUBJECT_FROM: ConfigOption =
    option("src").go("Source").rust("source").cli("source").default("").always_shown();
const SUBJECT_TO: ConfigOption = option("dest")
    .go("Destination")
    .rust("destination")
    .cli("destination")
    .default("")
    .always_shown();
/// The start time, which Go, Rust and the CLI do not take as a text.
const START_TIME: ConfigOption = option("opt_start_time").missing_in_rust();

/// The options of a stream.
pub(super) static STREAM: Table = Table {
    rows: &[
        DESCRIPTION,
        option("subjects").go("Subjects").cli("subjects").cli_edit(SetOnly),
        option("mirror").go("Mirror").cli("mirror").cli_edit(RemoveOnly).optional_in_rust(),
        option("sources").go("Sources").cli("source").cli_edit(Never).optional_in_rust(),
        option("retention").go("Retention").cli("retention").default("limits"),
        option("max_msgs").go("MaxMsgs").rust("max_messages").cli("max-msgs").limit(),
        option("max_bytes").go("MaxBytes").cli("max-bytes").limit(),
        option("max_msgs_per_subject")
            .go("MaxMsgsPerSubject")
            .rust("max_messages_per_subject")
            .cli("max-msgs-per-subject")
            .limit(),
        option("max_msg_size")
            .go("MaxMsgSize")
            .rust("max_message_size")
            .cli("max-msg-size")
            .limit(),
        option("max_age").go("MaxAge").cli("max-age").duration(),
        option("duplicate_window").go("Duplicates").cli("dupe-window").duration(),
        option("discard").go("Discard").cli("discard").default("old"),
        option("discard_new_per_subject").go("DiscardNewPerSubject").cli("discard-per-subject"),
        STORAGE,
        option("num_replicas").go("Replicas").cli("replicas").default("1"),
        option("compression")
            .go("Compression")
            .cli("compression")
            .optional_in_rust()
            .default("none"),
        option("allow_msg_ttl")
            .go("AllowMsgTTL")
            .rust("allow_message_ttl")
            .cli("allow-msg-ttl")
            .cli_edit(SetOnly),
        option("subject_delete_marker_ttl")
            .go("SubjectDeleteMarkerTTL")
            .cli("subject-del-markers-ttl")
            .duration()
            .optional_in_rust(),
        option("subject_transform")
            .go("SubjectTransform")
            .cli("transform-")
            .optional_in_rust()
            .cli_form(CliForm::FlagPerField),
        option("max_consumers").go("MaxConsumers").cli("max-consumers").limit().cli_edit(SetOnly),
        option("first_seq")
            .go("FirstSeq")
            .rust("first_sequence")
            .cli("first-sequence")
            .cli_edit(Never)
            .optional_in_rust(),
        option("deny_delete").go("DenyDelete").cli("deny-delete"),
        option("deny_purge").go("DenyPurge").cli("deny-purge"),
        option("allow_rollup_hdrs").go("AllowRollup").rust("allow_rollup").cli("allow-rollup"),
        option("allow_atomic")
            .go("AllowAtomicPublish")
            .rust("allow_atomic_publish")
            .cli("allow-batch"),
        option("allow_msg_counter")
            .go("AllowMsgCounter")
            .rust("allow_message_counter")
            .cli("allow-counter")
            .cli_edit(SetOnly),
        option("allow_msg_schedules")
            .go("AllowMsgSchedules")
            .rust("allow_message_schedules")
            .cli("allow-schedules"),
        option("allow_batched")
            .go("AllowBatchPublish")
            .rust("allow_batch_publish")
            .cli("allow-fast"),
        option("no_ack").go("NoAck").cli("no-ack").cli_edit(Never),
        PLACED,
        REPUBLISHED,
        option("allow_direct").go("AllowDirect").cli("allow-direct"),
        option("mirror_direct").go("MirrorDirect").cli("allow-mirror-direct"),
        METADATA,
    ],
    unshown_fields: &["name"],
};

/// The options of a consumer.
pub(super) static CONSUMER: Table = Table {
    rows: &[
        DESCRIPTION,
        option("deliver_policy").go("DeliverPolicy").cli("deliver").default("all"),
        option("opt_start_seq")
            .go("OptStartSeq")
            .rust("deliver_policy")
            .cli("deliver")
            .rust_form(RustForm::StartSequence),
        START_TIME,
        // The clients have different defaults.
        option("ack_policy").go("AckPolicy").cli("ack").default("none").always_shown(),
        option("ack_wait").go("AckWait").cli("wait").cli_edit(SetOnly).duration(),
        option("max_deliver").go("MaxDeliver").cli("max-deliver").limit(),
        option("backoff").go("BackOff").cli("backoff").duration(),
        option("filter_subject").go("FilterSubject").cli("filter").cli_edit(SetOnly),
        option("filter_subjects").go("FilterSubjects").cli("filter").cli_edit(SetOnly),
        option("max_ack_pending").go("MaxAckPending").cli("max-pending").default("1000"),
        option("max_waiting").go("MaxWaiting").cli("max-waiting").cli_edit(Never).default("512"),
        option("headers_only").go("HeadersOnly").cli("headers-only"),
        option("inactive_threshold")
            .go("InactiveThreshold")
            .cli("inactive-threshold")
            .cli_edit(SetOnly)
            .duration(),
        option("num_replicas").go("Replicas").cli("replicas").cli_edit(SetOnly),
        option("mem_storage").go("MemoryStorage").rust("memory_storage").cli("memory"),
        option("max_batch")
            .go("MaxRequestBatch")
            .cli("max-pull-batch")
            .cli_edit(SetOnly)
            .missing_in_python(),
        option("max_expires")
            .go("MaxRequestExpires")
            .cli("max-pull-expire")
            .cli_edit(SetOnly)
            .duration()
            .missing_in_python(),
        option("max_bytes")
            .go("MaxRequestMaxBytes")
            .cli("max-pull-bytes")
            .cli_edit(SetOnly)
            .missing_in_python(),
        METADATA,
    ],
    // An update does not change a pause, and a new consumer with one has no sample.
    unshown_fields: &["name", "durable_name", "pause_until"],
};

/// The options of a bucket, from the configuration of its stream.
pub(super) static BUCKET: Table = Table {
    rows: &[
        option("description").go("Description").cli("description"),
        option("history").go("History").cli("history").json("max_msgs_per_subject").default("1"),
        option("ttl")
            .go("TTL")
            .rust("max_age")
            .cli("ttl")
            .duration()
            .millis_in_javascript()
            .json("max_age"),
        option("limit_marker_ttl")
            .go("LimitMarkerTTL")
            .javascript("markerTTL")
            .rust("limit_markers")
            .cli("marker-ttl")
            .duration()
            .millis_in_javascript()
            .optional_in_rust()
            .json("subject_delete_marker_ttl"),
        MAX_BYTES,
        option("max_value_size")
            .go("MaxValueSize")
            .javascript("maxValueSize")
            .cli("max-value-size")
            .limit()
            .json("max_msg_size"),
        STORAGE,
        REPLICAS,
        // Without this option, nats-py asks the leader for every read; the others never do.
        option("direct").needed_only_in_python().json("allow_direct"),
        COMPRESSED,
        // nats-py accepts a placement, and does not send it.
        PLACED.missing_in_python(),
        REPUBLISHED.cli_edit(SetOnly),
        METADATA.missing_in_rust(),
        bucket_origin("mirror").go("Mirror").cli("mirror").cli_edit(RemoveOnly),
        bucket_origin("sources").go("Sources").cli("source").cli_edit(Never),
    ],
    unshown_fields: SET_BY_CLIENTS,
};

/// Creates an option for the origins of a bucket. nats-py has none, and the streams that nats.js and
/// async-nats make for them have other subjects or no duplicate window.
const fn bucket_origin(key: &'static str) -> ConfigOption {
    option(key)
        .missing_in_python()
        .missing_in_javascript()
        .missing_in_rust()
        .cli_form(CliForm::BucketName)
}

/// The options of an object store, from the configuration of its stream.
pub(super) static STORE: Table = Table {
    rows: &[
        DESCRIPTION,
        option("ttl").go("TTL").rust("max_age").cli("ttl").duration().json("max_age"),
        MAX_BYTES,
        STORAGE,
        REPLICAS,
        COMPRESSED,
        PLACED,
        METADATA.missing_in_python().missing_in_rust(),
    ],
    unshown_fields: SET_BY_CLIENTS,
};

/// The settings that clients make themselves in the stream of a bucket or a store.
const SET_BY_CLIENTS: &[&str] = &[
    "name",
    "subjects",
    "retention",
    "discard",
    "deny_delete",
    "allow_rollup_hdrs",
    "allow_msg_ttl",
    "allow_direct",
    "mirror_direct",
    "duplicate_window",
];

/// How an option that is an object is written.
pub(super) struct NestedOption {
    /// The code that opens a list of such objects.
    pub(super) list_start: &'static Cells,
    pub(super) object: ObjectSyntax,
    pub(super) fields: Table,
}

pub(super) static SOURCE: NestedOption = NestedOption {
    list_start: &Cells {
        python: "[",
        go: "[]*jetstream.StreamSource{",
        javascript: "[",
        rust: "vec![",
        cli: "",
    },
    object: ObjectSyntax {
        opening: Cells {
            python: "StreamSource(",
            go: "&jetstream.StreamSource{",
            javascript: "{",
            rust: "stream::Source {",
            cli: "",
        },
        needs_defaults_in_rust: true,
    },
    fields: Table {
        rows: &[
            option("name").go("Name").always_shown(),
            option("opt_start_seq").go("OptStartSeq").rust("start_sequence").optional_in_rust(),
            START_TIME,
            option("filter_subject").go("FilterSubject").optional_in_rust(),
            option("external").go("External").optional_in_rust(),
            option("subject_transforms").go("SubjectTransforms"),
        ],
        unshown_fields: &[],
    },
};
pub(super) static EXTERNAL: NestedOption = NestedOption {
    list_start: &TEXTS,
    object: ObjectSyntax {
        opening: Cells {
            python: "ExternalStream(",
            go: "&jetstream.ExternalStream{",
            javascript: "{",
            rust: "stream::External {",
            cli: "",
        },
        needs_defaults_in_rust: true,
    },
    fields: Table {
        rows: &[option("api").go("APIPrefix").rust("api_prefix")],
        unshown_fields: &[],
    },
};
pub(super) static TRANSFORM: NestedOption = NestedOption {
    list_start: &Cells {
        python: "[",
        go: "[]jetstream.SubjectTransformConfig{",
        javascript: "[",
        rust: "vec![",
        cli: "",
    },
    object: ObjectSyntax {
        opening: Cells {
            python: "SubjectTransform(",
            go: "&jetstream.SubjectTransformConfig{",
            javascript: "{",
            rust: "stream::SubjectTransform {",
            cli: "",
        },
        needs_defaults_in_rust: false,
    },
    fields: Table { rows: &[SUBJECT_FROM, SUBJECT_TO], unshown_fields: &[] },
};

pub(super) static PLACEMENT: NestedOption = NestedOption {
    list_start: &TEXTS,
    object: ObjectSyntax {
        opening: Cells {
            python: "Placement(",
            go: "&jetstream.Placement{",
            javascript: "{",
            rust: "stream::Placement {",
            cli: "",
        },
        needs_defaults_in_rust: true,
    },
    fields: Table {
        rows: &[
            option("cluster").go("Cluster").cli("cluster").optional_in_rust(),
            option("tags").go("Tags").cli("tags"),
        ],
        unshown_fields: &[],
    },
};
pub(super) static REPUBLISH: NestedOption = NestedOption {
    list_start: &TEXTS,
    object: ObjectSyntax {
        opening: Cells {
            python: "RePublish(",
            go: "&jetstream.RePublish{",
            javascript: "{",
            rust: "stream::Republish {",
            cli: "",
        },
        needs_defaults_in_rust: false,
    },
    fields: Table {
        rows: &[
            SUBJECT_FROM,
            SUBJECT_TO,
            option("headers_only").go("HeadersOnly").cli("headers").default("false").always_shown(),
        ],
        unshown_fields: &[],
    },
};

/// Stands for a JSON field that has no row in its table, and so no name in any language.
pub(super) static UNNAMED: ConfigOption =
    ConfigOption { names: Cells::all(Name::Missing), ..option("") };
