//! The settings of streams, buckets and consumers that a what-if can change. Links hold a choice as its
//! index, so new words go to the end of their list. The defaults are those of nats-server.

use std::ops::RangeInclusive;

use crate::kernel::Span;

use super::configs::Owner::{self, Bucket, Consumer, ObjectStore, Stream};
use super::kind::{ChangeKind, Field, Scope};
use super::value::{NONE, ValueType};

const ALL_STREAMS: &[Owner] = &[Stream, Bucket, ObjectStore];
const MAX_COUNT: u64 = 1_000_000;
const LIMIT: ValueType = ValueType::Count(0..=MAX_COUNT);
const AGES: RangeInclusive<Span> = Span::millis(100)..=Span::secs(1_000 * 3_600);
const AGE: ValueType = ValueType::Time { range: AGES, zero: Some(NONE) };

const fn field(key: &'static str, owners: &'static [Owner], default: u64) -> Scope {
    Scope::Config(Field { key, owners, default })
}

/// The number of replicas.
pub static REPLICAS: ChangeKind = ChangeKind {
    name: "replicas",
    title: "Replicas",
    value_type: ValueType::Replicas,
    ready: &["R1", "R2", "R3", "R5"],
    label: |value| format!("with {value}"),
    caveat: |value| match value {
        "R1" => "A single replica acks sooner, but nothing replaces it when its server fails.",
        _ => "",
    },
    scope: field("num_replicas", ALL_STREAMS, 1),
};

/// File or memory storage.
pub static STORAGE: ChangeKind = ChangeKind {
    name: "storage",
    title: "Storage",
    value_type: ValueType::Choice(&["file", "memory"]),
    ready: &["file", "memory"],
    label: |value| format!("with {value} storage"),
    caveat: |_| "",
    scope: field("storage", ALL_STREAMS, 0),
};

/// The retention policy.
pub static RETENTION: ChangeKind = ChangeKind {
    name: "retention",
    title: "Retention",
    value_type: ValueType::Choice(&["limits", "interest", "workqueue"]),
    ready: &["limits", "interest", "workqueue"],
    label: |value| format!("with {value} retention"),
    caveat: |_| "",
    scope: field("retention", &[Stream], 0),
};

/// The most messages in a stream.
pub static MAX_MSGS: ChangeKind = ChangeKind {
    name: "max_msgs",
    title: "Most messages",
    value_type: LIMIT,
    ready: &["1", "10", "none"],
    label: |value| {
        if value == NONE {
            "without a limit of messages".to_owned()
        } else {
            format!("with max_msgs {value}")
        }
    },
    caveat: |_| "",
    scope: field("max_msgs", &[Stream], 0),
};

/// The most messages with one subject.
pub static MAX_MSGS_PER_SUBJECT: ChangeKind = ChangeKind {
    name: "max_msgs_per_subject",
    title: "Most per subject",
    value_type: LIMIT,
    ready: &["1", "10", "none"],
    label: |value| {
        if value == NONE {
            "without a limit per subject".to_owned()
        } else {
            format!("with at most {value} per subject")
        }
    },
    caveat: |_| "",
    scope: field("max_msgs_per_subject", &[Stream], 0),
};

/// The largest size of all messages.
pub static MAX_BYTES: ChangeKind = ChangeKind {
    name: "max_bytes",
    title: "Most bytes",
    value_type: ValueType::Size,
    ready: &["100 B", "1 MiB", "none"],
    label: |value| {
        if value == NONE {
            "without a limit of bytes".to_owned()
        } else {
            format!("with room for {value}")
        }
    },
    caveat: |_| "",
    scope: field("max_bytes", ALL_STREAMS, 0),
};

/// The largest size of one message.
pub static MAX_MSG_SIZE: ChangeKind = ChangeKind {
    name: "max_msg_size",
    title: "Largest message",
    value_type: ValueType::Size,
    ready: &["4 B", "1 KiB", "none"],
    label: |value| {
        if value == NONE {
            "without max_msg_size".to_owned()
        } else {
            format!("with messages of up to {value}")
        }
    },
    caveat: |_| "",
    scope: field("max_msg_size", &[Stream, Bucket], 0),
};

/// The age at which a stream removes a message.
pub static MAX_AGE: ChangeKind = ChangeKind {
    name: "max_age",
    title: "Longest age",
    value_type: AGE,
    ready: &["5 s", "1 h", "none"],
    label: |value| {
        if value == NONE {
            "without an age limit".to_owned()
        } else {
            format!("with an age limit of {value}")
        }
    },
    caveat: |_| "",
    scope: field("max_age", &[Stream], 0),
};

/// The discard policy.
pub static DISCARD: ChangeKind = ChangeKind {
    name: "discard",
    title: "When full, discard",
    value_type: ValueType::Choice(&["old", "new"]),
    ready: &["old", "new"],
    label: |value| format!("with discard {value}"),
    caveat: |_| "",
    scope: field("discard", &[Stream], 0),
};

/// The time for which a stream remembers a message ID.
pub static DUPLICATE_WINDOW: ChangeKind = ChangeKind {
    name: "duplicate_window",
    title: "Duplicate window",
    value_type: ValueType::Time { range: AGES, zero: None },
    ready: &["1 s", "2 min", "10 min"],
    label: |value| format!("with a duplicate window of {value}"),
    caveat: |_| "",
    scope: field("duplicate_window", &[Stream], Span::secs(120).0),
};

/// The number of values that a bucket keeps for each key.
pub static HISTORY: ChangeKind = ChangeKind {
    name: "history",
    title: "History",
    value_type: ValueType::Count(1..=64),
    ready: &["1", "5", "64"],
    label: |value| format!("with a history of {value}"),
    caveat: |_| "",
    scope: field("max_msgs_per_subject", &[Bucket], 0),
};

/// The age at which a bucket removes a value, or an object store an object.
pub static TTL: ChangeKind = ChangeKind {
    name: "ttl",
    title: "TTL",
    value_type: AGE,
    ready: &["1 s", "30 s", "none"],
    label: |value| {
        if value == NONE { "without a TTL".to_owned() } else { format!("with a TTL of {value}") }
    },
    caveat: |_| "",
    scope: field("max_age", &[Bucket, ObjectStore], 0),
};

/// The message at which a consumer starts.
pub static DELIVER_POLICY: ChangeKind = ChangeKind {
    name: "deliver_policy",
    title: "Start",
    value_type: ValueType::Choice(&["all", "last", "new", "last_per_subject"]),
    ready: &["all", "last", "new"],
    label: |value| format!("with the deliver policy {value}"),
    caveat: |_| "",
    scope: field("deliver_policy", &[Consumer], 0),
};

/// The subjects that a consumer delivers.
pub static FILTER: ChangeKind = ChangeKind {
    name: "filter",
    title: "Filter",
    value_type: ValueType::Subjects,
    ready: &["none"],
    label: |value| {
        if value == NONE {
            "without a filter".to_owned()
        } else {
            format!("with the filter {value}")
        }
    },
    caveat: |_| "",
    scope: field("filter_subjects", &[Consumer], 0),
};

/// The ack policy.
pub static ACK_POLICY: ChangeKind = ChangeKind {
    name: "ack_policy",
    title: "Ack policy",
    value_type: ValueType::Choice(&["none", "all", "explicit"]),
    ready: &["explicit", "all", "none"],
    label: |value| format!("with the ack policy {value}"),
    caveat: |value| match value {
        NONE => "Without acks, the message of a worker that dies is never delivered again.",
        _ => "",
    },
    scope: field("ack_policy", &[Consumer], 0),
};

/// The time after which a consumer delivers a message without an ack again.
pub static ACK_WAIT: ChangeKind = ChangeKind {
    name: "ack_wait",
    title: "Ack wait",
    value_type: ValueType::Time { range: Span::millis(10)..=Span::secs(3_600), zero: None },
    ready: &["1 s", "5 s", "30 s"],
    label: |value| format!("with an ack wait of {value}"),
    caveat: |_| "",
    scope: field("ack_wait", &[Consumer], Span::secs(30).0),
};

/// The most deliveries of one message.
pub static MAX_DELIVER: ChangeKind = ChangeKind {
    name: "max_deliver",
    title: "Most deliveries",
    value_type: LIMIT,
    ready: &["1", "3", "10", "none"],
    label: |value| {
        if value == NONE {
            "without a limit of deliveries".to_owned()
        } else {
            format!("with max_deliver {value}")
        }
    },
    caveat: |value| match value {
        "1" => "With a single delivery, any message that gets no ack in time is given up.",
        _ => "",
    },
    scope: field("max_deliver", &[Consumer], 0),
};

/// The most messages that wait for their acks.
pub static MAX_ACK_PENDING: ChangeKind = ChangeKind {
    name: "max_ack_pending",
    title: "Most without an ack",
    value_type: ValueType::Count(1..=MAX_COUNT),
    ready: &["1", "10", "1000"],
    label: |value| format!("with max_ack_pending {value}"),
    caveat: |_| "All workers of a consumer share this limit.",
    scope: field("max_ack_pending", &[Consumer], 1_000),
};

/// The times between the deliveries of a message, in the place of the ack wait.
pub static BACKOFF: ChangeKind = ChangeKind {
    name: "backoff",
    title: "Backoff",
    value_type: ValueType::Delays,
    ready: &["1 s, 10 s, 1 min", "none"],
    label: |value| {
        if value == NONE {
            "without a backoff".to_owned()
        } else {
            format!("with the backoff {value}")
        }
    },
    caveat: |_| "",
    scope: field("backoff", &[Consumer], 0),
};
