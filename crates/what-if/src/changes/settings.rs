//! The settings of streams, buckets and consumers that a what-if can change. The defaults are those of
//! nats-server.

use std::ops::RangeInclusive;

use windtunnel_engine::kernel::Span;

use super::configs::Owner::{self, Bucket, Consumer, ObjectStore, Stream};
use super::kind::{ChangeKind, Field, Scope, Wording};
use super::value::{NONE, ValueType};

const ALL_STREAMS: &[Owner] = &[Stream, Bucket, ObjectStore];
const MAX_COUNT: u64 = 1_000_000;
const LIMIT: ValueType = ValueType::Count(0..=MAX_COUNT);
const AGES: RangeInclusive<Span> = Span::millis(100)..=Span::secs(1_000 * 3_600);
const AGE: ValueType = ValueType::Time { range: AGES, zero: Some(NONE) };
const LIMIT_NOTE: &str = "A limit bounds the stream's size. At the limit, the stream must remove messages, \
    even unread ones, or reject new ones.";

const fn field(key: &'static str, owners: &'static [Owner], default: u64) -> Scope {
    Scope::Config(Field { key, owners, default })
}

/// The number of replicas.
pub static REPLICAS: ChangeKind = ChangeKind {
    name: "replicas",
    title: "Replicas",
    value_type: ValueType::Replicas,
    ready: &["R1", "R2", "R3", "R5"],
    label: Wording::Text("with {}"),
    question: Wording::Computed(|value| match value.trim_start_matches('R') {
        "1" => "{thing} had only one replica".to_owned(),
        number => format!("{{thing}} had {number} replicas"),
    }),
    note: "A stream acknowledges a publish only once a majority of its replicas have it: R3 can lose one \
        replica and R5 two, but R1 and R2 cannot lose any. More replicas cost storage and traffic, and \
        do not help if all fail together. How long an election takes is mostly chance.",
    scope: field("num_replicas", ALL_STREAMS, 1),
};

/// File or memory storage.
pub static STORAGE: ChangeKind = ChangeKind {
    name: "storage",
    title: "Storage",
    value_type: ValueType::Choice(&["file", "memory"]),
    ready: &["file", "memory"],
    label: Wording::Text("with {} storage"),
    question: Wording::ByChoice(&[
        "{thing} kept its messages in files",
        "{thing} kept its messages in memory",
    ]),
    note: "Memory storage is faster on a real server, but a replica loses its messages whenever its \
        server stops. It gets them back only from another replica or, if the stream is a mirror, from \
        its origin.",
    scope: field("storage", ALL_STREAMS, 0),
};

/// The retention policy.
pub static RETENTION: ChangeKind = ChangeKind {
    name: "retention",
    title: "Retention",
    value_type: ValueType::Choice(&["limits", "interest", "workqueue"]),
    ready: &["limits", "interest", "workqueue"],
    label: Wording::Text("with {} retention"),
    question: Wording::ByChoice(&[
        "{thing} kept messages after they were processed",
        "{thing} kept a message only while a consumer needs it",
        "{thing} were a work queue",
    ]),
    note: "Interest and work queue retention remove a message once its consumers have acknowledged it, \
        so no later consumer can read it. The stream's limits still remove messages too.",
    scope: field("retention", &[Stream], 0),
};

/// The most messages in a stream.
pub static MAX_MSGS: ChangeKind = ChangeKind {
    name: "max_msgs",
    title: "Max messages",
    value_type: LIMIT,
    ready: &["1", "10", "none"],
    label: Wording::OrNone("with max_msgs {}", "without a message limit"),
    question: Wording::OrNone(
        "{thing} had room for {} message{s}",
        "{thing} had room for any number of messages",
    ),
    note: LIMIT_NOTE,
    scope: field("max_msgs", &[Stream], 0),
};

/// The most messages with one subject.
pub static MAX_MSGS_PER_SUBJECT: ChangeKind = ChangeKind {
    name: "max_msgs_per_subject",
    title: "Max messages per subject",
    value_type: LIMIT,
    ready: &["1", "10", "none"],
    label: Wording::OrNone("with at most {} per subject", "without a per-subject limit"),
    question: Wording::OrNone(
        "{thing} kept at most {} message{s} per subject",
        "{thing} had no limit per subject",
    ),
    note: LIMIT_NOTE,
    scope: field("max_msgs_per_subject", &[Stream], 0),
};

/// The largest size of all messages.
pub static MAX_BYTES: ChangeKind = ChangeKind {
    name: "max_bytes",
    title: "Max bytes",
    value_type: ValueType::Size,
    ready: &["100 B", "1 MiB", "none"],
    label: Wording::OrNone("with room for {}", "without a byte limit"),
    question: Wording::OrNone("{thing} had room for {}", "{thing} had no limit on its size"),
    note: LIMIT_NOTE,
    scope: field("max_bytes", ALL_STREAMS, 0),
};

/// The largest size of one message.
pub static MAX_MSG_SIZE: ChangeKind = ChangeKind {
    name: "max_msg_size",
    title: "Max message size",
    value_type: ValueType::Size,
    ready: &["4 B", "1 KiB", "none"],
    label: Wording::OrNone("with messages of up to {}", "without max_msg_size"),
    question: Wording::OrNone(
        "{thing} took only messages of up to {}",
        "{thing} had no limit on the size of a message",
    ),
    note: "The stream rejects any larger message. Headers count towards the size.",
    scope: field("max_msg_size", &[Stream, Bucket], 0),
};

/// The age at which a stream removes a message.
pub static MAX_AGE: ChangeKind = ChangeKind {
    name: "max_age",
    title: "Max age",
    value_type: AGE,
    ready: &["5 s", "1 h", "none"],
    label: Wording::OrNone("with an age limit of {}", "without an age limit"),
    question: Wording::OrNone(
        "{thing} removed each message after {}",
        "{thing} kept messages however old they are",
    ),
    note: "With an age limit, the stream removes a message even if a consumer, mirror or source still \
        needs it. A run shorter than the max age does not show this.",
    scope: field("max_age", &[Stream], 0),
};

/// The discard policy.
pub static DISCARD: ChangeKind = ChangeKind {
    name: "discard",
    title: "Discard policy",
    value_type: ValueType::Choice(&["old", "new"]),
    ready: &["old", "new"],
    label: Wording::Text("with discard {}"),
    question: Wording::ByChoice(&[
        "{thing} removed old messages when it is full",
        "{thing} rejected new messages when it is full",
    ]),
    note: "When the stream is full, discard old removes messages, even unread ones. Discard new rejects \
        the publish instead, so the publisher must handle the error.",
    scope: field("discard", &[Stream], 0),
};

/// The time for which a stream remembers a message ID.
pub static DUPLICATE_WINDOW: ChangeKind = ChangeKind {
    name: "duplicate_window",
    title: "Duplicate window",
    value_type: ValueType::Time { range: AGES, zero: None },
    ready: &["1 s", "2 min", "10 min"],
    label: Wording::Text("with a duplicate window of {}"),
    question: Wording::Text("{thing} remembered message IDs for {}"),
    note: "A stream recognises a retry only if it has a message ID and arrives within the window. A \
        longer window needs more memory.",
    scope: field("duplicate_window", &[Stream], Span::secs(120).0),
};

/// The number of values that a bucket keeps for each key.
pub static HISTORY: ChangeKind = ChangeKind {
    name: "history",
    title: "History",
    value_type: ValueType::Count(1..=64),
    ready: &["1", "5", "64"],
    label: Wording::Text("with a history of {}"),
    question: Wording::Text("{thing} kept {} value{s} of each key"),
    note: "A longer history keeps more old values of each key and needs more storage.",
    scope: field("max_msgs_per_subject", &[Bucket], 0),
};

/// The age at which a bucket removes a value, or an object store an object.
pub static TTL: ChangeKind = ChangeKind {
    name: "ttl",
    title: "TTL",
    value_type: AGE,
    ready: &["1 s", "30 s", "none"],
    label: Wording::OrNone("with a TTL of {}", "without a TTL"),
    question: Wording::OrNone(
        "the entries of {thing} expired after {}",
        "the entries of {thing} never expired",
    ),
    note: "Without a TTL, nothing ever expires, so a crashed owner's lock is never released. A short TTL \
        frees it sooner, but can expire while its owner is still working. A run can end before the TTL \
        expires.",
    scope: field("max_age", &[Bucket, ObjectStore], 0),
};

/// The message at which a consumer starts.
pub static DELIVER_POLICY: ChangeKind = ChangeKind {
    name: "deliver_policy",
    title: "Deliver policy",
    value_type: ValueType::Choice(&["all", "last", "new", "last_per_subject"]),
    ready: &["all", "last", "new"],
    label: Wording::Text("with deliver policy {}"),
    question: Wording::ByChoice(&[
        "{thing} started at the first message",
        "{thing} started at the last message",
        "{thing} delivered only new messages",
        "{thing} started at the last message of each subject",
    ]),
    note: "A consumer never delivers messages from before its starting point, and they do not count as \
        unread.",
    scope: field("deliver_policy", &[Consumer], 0),
};

/// The subjects that a consumer delivers.
pub static FILTER: ChangeKind = ChangeKind {
    name: "filter",
    title: "Filter subject",
    value_type: ValueType::Subjects,
    ready: &["none"],
    label: Wording::OrNone("with the filter {}", "without a filter"),
    question: Wording::OrNone("{thing} delivered only {}", "{thing} delivered all subjects"),
    note: "A consumer never delivers messages that do not match its filter, and they do not count as \
        unread.",
    scope: field("filter_subjects", &[Consumer], 0),
};

/// The ack policy.
pub static ACK_POLICY: ChangeKind = ChangeKind {
    name: "ack_policy",
    title: "Ack policy",
    value_type: ValueType::Choice(&["none", "all", "explicit"]),
    ready: &["explicit", "all", "none"],
    label: Wording::Text("with ack policy {}"),
    question: Wording::ByChoice(&[
        "{thing} expected no acks",
        "an ack to {thing} also covered all earlier messages",
        "{thing} expected an ack for each message",
    ]),
    note: "With ack policy none, nothing is redelivered, so a message is never processed if its worker \
        crashes. With ack policy all, an ack also covers every earlier message, finished or not.",
    scope: field("ack_policy", &[Consumer], 0),
};

/// The time after which a consumer delivers a message without an ack again.
pub static ACK_WAIT: ChangeKind = ChangeKind {
    name: "ack_wait",
    title: "Ack wait",
    value_type: ValueType::Time { range: Span::millis(10)..=Span::secs(3_600), zero: None },
    ready: &["1 s", "5 s", "30 s"],
    label: Wording::Text("with an ack wait of {}"),
    question: Wording::Text("{thing} waited {} for an ack"),
    note: "A short ack wait brings a message back sooner after a crash, but a task that outlasts it can \
        be processed twice.",
    scope: field("ack_wait", &[Consumer], Span::secs(30).0),
};

/// The most deliveries of one message.
pub static MAX_DELIVER: ChangeKind = ChangeKind {
    name: "max_deliver",
    title: "Max deliver",
    value_type: LIMIT,
    ready: &["1", "3", "10", "none"],
    label: Wording::OrNone("with max_deliver {}", "without a delivery limit"),
    question: Wording::OrNone(
        "{thing} gave up after {} attempt{s}",
        "{thing} never gave up on a message",
    ),
    note: "Without a limit, a message that always fails is redelivered forever and keeps a worker busy. \
        A low limit prevents this, but also gives up on messages that would have succeeded on another \
        attempt.",
    scope: field("max_deliver", &[Consumer], 0),
};

/// The most messages that wait for their acks.
pub static MAX_ACK_PENDING: ChangeKind = ChangeKind {
    name: "max_ack_pending",
    title: "Max ack pending",
    value_type: ValueType::Count(1..=MAX_COUNT),
    ready: &["1", "10", "1000"],
    label: Wording::Text("with max_ack_pending {}"),
    question: Wording::Text("{thing} handed out at most {} message{s} at a time"),
    note: "All of a consumer's workers share this limit. If it is low, fewer of them can work at once, and \
        one missing ack can hold up the rest.",
    scope: field("max_ack_pending", &[Consumer], 1_000),
};

/// The times between the deliveries of a message, in the place of the ack wait.
pub static BACKOFF: ChangeKind = ChangeKind {
    name: "backoff",
    title: "Backoff",
    value_type: ValueType::Delays,
    ready: &["1 s, 10 s, 1 min", "none"],
    label: Wording::OrNone("with a backoff of {}", "without a backoff"),
    question: Wording::OrNone("{thing} waited {} between attempts", "{thing} had no backoff"),
    note: "A backoff replaces the ack wait. Longer steps give a failing service more time to recover, \
        but delay the message.",
    scope: field("backoff", &[Consumer], 0),
};

/// The time after which the server deletes a consumer that no app reads from.
pub static INACTIVE_THRESHOLD: ChangeKind = ChangeKind {
    name: "inactive_threshold",
    title: "Inactive threshold",
    value_type: AGE,
    ready: &["5 s", "1 min", "none"],
    label: Wording::OrNone("with an inactive threshold of {}", "without an inactive threshold"),
    question: Wording::OrNone(
        "{thing} were deleted after {} without use",
        "{thing} were kept even if no one uses it",
    ),
    note: "The server deletes a consumer that has been idle for this long, even if its app is only down \
        for a while. Its position is lost with it. A run can end before the threshold is reached.",
    scope: field("inactive_threshold", &[Consumer], 0),
};
