//! The settings of streams, buckets and consumers that a what-if can change, with the words of what-ifs.

use std::ops::RangeInclusive;

use windtunnel_engine::kernel::Span;
use windtunnel_settings::{Setting, ValueType as SettingType, bucket, consumer, stream};

use super::configs::Owner::{self, Bucket, Consumer, ObjectStore, Stream};
use super::kind::{ChangeKind, Field, Scope, Wording};
use super::value::{NONE, ValueType};

const ALL_STREAMS: &[Owner] = &[Stream, Bucket, ObjectStore];
const MAX_COUNT: u64 = 1_000_000;
const AGES: RangeInclusive<Span> = Span::millis(100)..=Span::secs(1_000 * 3_600);
const LIMIT_NOTE: &str = "A limit bounds the stream's size. At the limit, the stream must remove messages, \
    even unread ones, or reject new ones.";

/// Returns what a kind of change takes from its setting's row. Each kind adds its values and its words.
const fn of(setting: &'static Setting, owners: &'static [Owner]) -> ChangeKind {
    ChangeKind {
        name: setting.field,
        title: setting.label,
        value_type: match setting.value_type {
            SettingType::Choice(words) => ValueType::Choice(words),
            SettingType::Bytes => ValueType::Size,
            SettingType::Duration if setting.is_list => ValueType::Delays,
            SettingType::Duration => ValueType::Time { range: AGES, zero: Some(NONE) },
            SettingType::Subjects => ValueType::Subjects,
            _ => ValueType::Count(0..=MAX_COUNT),
        },
        ready: &[],
        label: Wording::Text(""),
        question: Wording::Text(""),
        note: setting.description,
        scope: Scope::Config(Field { setting, owners }),
    }
}

/// The number of replicas.
pub static REPLICAS: ChangeKind = ChangeKind {
    name: "replicas",
    value_type: ValueType::Replicas,
    ready: &["R1", "R2", "R3", "R5"],
    label: Wording::Text("with {}"),
    question: Wording::Computed(|value| match value.trim_start_matches('R') {
        "1" => "{thing} had only one replica".to_owned(),
        number => format!("{{thing}} had {number} replicas"),
    }),
    note: "A stream needs a majority of its replicas: R3 can lose one and R5 two, but R1 and R2 none. More \
        replicas cost storage and traffic, and do not help if all fail together.",
    ..of(&stream::REPLICAS, ALL_STREAMS)
};

/// File or memory storage.
pub static STORAGE: ChangeKind = ChangeKind {
    ready: &["file", "memory"],
    label: Wording::Text("with {} storage"),
    question: Wording::ByChoice(&[
        "{thing} kept its messages in files",
        "{thing} kept its messages in memory",
    ]),
    ..of(&stream::STORAGE, ALL_STREAMS)
};

/// The retention policy.
pub static RETENTION: ChangeKind = ChangeKind {
    ready: &["limits", "interest", "workqueue"],
    label: Wording::Text("with {} retention"),
    question: Wording::ByChoice(&[
        "{thing} kept messages after they were processed",
        "{thing} kept a message only while a consumer needs it",
        "{thing} were a work queue",
    ]),
    ..of(&stream::RETENTION, &[Stream])
};

/// The most messages in a stream.
pub static MAX_MSGS: ChangeKind = ChangeKind {
    ready: &["1", "10", "none"],
    label: Wording::OrNone("with max_msgs {}", "without a message limit"),
    question: Wording::OrNone(
        "{thing} had room for {} message{s}",
        "{thing} had room for any number of messages",
    ),
    note: LIMIT_NOTE,
    ..of(&stream::MAX_MSGS, &[Stream])
};

/// The most messages with one subject.
pub static MAX_MSGS_PER_SUBJECT: ChangeKind = ChangeKind {
    ready: &["1", "10", "none"],
    label: Wording::OrNone("with at most {} per subject", "without a per-subject limit"),
    question: Wording::OrNone(
        "{thing} kept at most {} message{s} per subject",
        "{thing} had no limit per subject",
    ),
    note: "This limit counts for each subject. By default, a new message then replaces the oldest one with \
        the same subject, even if that is unread.",
    ..of(&stream::MAX_MSGS_PER_SUBJECT, &[Stream])
};

/// The largest size of all messages.
pub static MAX_BYTES: ChangeKind = ChangeKind {
    ready: &["100 B", "1 MiB", "none"],
    label: Wording::OrNone("with room for {}", "without a byte limit"),
    question: Wording::OrNone("{thing} had room for {}", "{thing} had no limit on its size"),
    note: LIMIT_NOTE,
    ..of(&stream::MAX_BYTES, ALL_STREAMS)
};

/// The largest size of one message.
pub static MAX_MSG_SIZE: ChangeKind = ChangeKind {
    ready: &["4 B", "1 KiB", "none"],
    label: Wording::OrNone("with messages of up to {}", "without max_msg_size"),
    question: Wording::OrNone(
        "{thing} took only messages of up to {}",
        "{thing} had no limit on the size of a message",
    ),
    ..of(&stream::MAX_MSG_SIZE, &[Stream, Bucket])
};

/// The age at which a stream removes a message.
pub static MAX_AGE: ChangeKind = ChangeKind {
    ready: &["5 s", "1 h", "none"],
    label: Wording::OrNone("with an age limit of {}", "without an age limit"),
    question: Wording::OrNone(
        "{thing} removed each message after {}",
        "{thing} kept messages however old they are",
    ),
    note: "With an age limit, the stream removes a message even if a consumer, mirror or source still \
        needs it. A run shorter than the max age does not show this.",
    ..of(&stream::MAX_AGE, &[Stream])
};

/// The discard policy.
pub static DISCARD: ChangeKind = ChangeKind {
    ready: &["old", "new"],
    label: Wording::Text("with discard {}"),
    question: Wording::ByChoice(&[
        "{thing} removed old messages when it is full",
        "{thing} rejected new messages when it is full",
    ]),
    ..of(&stream::DISCARD, &[Stream])
};

/// The time for which a stream remembers a message ID.
pub static DUPLICATE_WINDOW: ChangeKind = ChangeKind {
    value_type: ValueType::Time { range: AGES, zero: None },
    ready: &["1 s", "2 min", "10 min"],
    label: Wording::Text("with a duplicate window of {}"),
    question: Wording::Text("{thing} remembered message IDs for {}"),
    note: "A stream recognises a retry by its message ID only within the duplicate window. A longer window \
        needs more memory.",
    ..of(&stream::DUPLICATE_WINDOW, &[Stream])
};

/// The number of values that a bucket keeps for each key.
pub static HISTORY: ChangeKind = ChangeKind {
    name: "history",
    value_type: ValueType::Count(1..=bucket::MAX_HISTORY.unsigned_abs()),
    ready: &["1", "5", "64"],
    label: Wording::Text("with a history of {}"),
    question: Wording::Text("{thing} kept {} value{s} of each key"),
    note: "A longer history keeps more old values of each key and needs more storage.",
    ..of(&bucket::HISTORY, &[Bucket])
};

/// The age at which a bucket removes a value, or an object store an object.
pub static TTL: ChangeKind = ChangeKind {
    name: "ttl",
    ready: &["1 s", "30 s", "none"],
    label: Wording::OrNone("with a TTL of {}", "without a TTL"),
    question: Wording::OrNone(
        "the entries of {thing} expired after {}",
        "the entries of {thing} never expired",
    ),
    note: "Without a TTL, nothing expires, not even the lock of a crashed app. With one, every entry \
        expires, even if it is still in use. A run can end before that.",
    ..of(&bucket::TTL, &[Bucket, ObjectStore])
};

/// The message at which a consumer starts.
pub static DELIVER_POLICY: ChangeKind = ChangeKind {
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
    ..of(&consumer::DELIVER_POLICY, &[Consumer])
};

/// The subjects that a consumer delivers.
pub static FILTER: ChangeKind = ChangeKind {
    name: "filter",
    title: consumer::FILTER_SUBJECT.label,
    ready: &["none"],
    label: Wording::OrNone("with the filter {}", "without a filter"),
    question: Wording::OrNone("{thing} delivered only {}", "{thing} delivered all subjects"),
    note: consumer::FILTER_SUBJECT.description,
    ..of(&consumer::FILTER_SUBJECTS, &[Consumer])
};

/// The ack policy.
pub static ACK_POLICY: ChangeKind = ChangeKind {
    value_type: ValueType::Choice(&["none", "all", "explicit"]),
    ready: &["explicit", "all", "none"],
    label: Wording::Text("with ack policy {}"),
    question: Wording::ByChoice(&[
        "{thing} expected no acks",
        "an ack to {thing} also covered all earlier messages",
        "{thing} expected an ack for each message",
    ]),
    note: "With ack policy none, a message counts as done once it is sent, even if its worker then fails. \
        With all, one ack also covers earlier messages that are not done yet.",
    ..of(&consumer::ACK_POLICY, &[Consumer])
};

/// The time after which a consumer delivers a message without an ack again.
pub static ACK_WAIT: ChangeKind = ChangeKind {
    value_type: ValueType::Time { range: Span::millis(10)..=Span::secs(3_600), zero: None },
    ready: &["1 s", "5 s", "30 s"],
    label: Wording::Text("with an ack wait of {}"),
    question: Wording::Text("{thing} waited {} for an ack"),
    note: "A short ack wait brings a message back sooner after a crash, but a task that outlasts it can \
        be processed twice.",
    ..of(&consumer::ACK_WAIT, &[Consumer])
};

/// The most deliveries of one message.
pub static MAX_DELIVER: ChangeKind = ChangeKind {
    ready: &["1", "3", "10", "none"],
    label: Wording::OrNone("with max_deliver {}", "without a delivery limit"),
    question: Wording::OrNone(
        "{thing} gave up after {} attempt{s}",
        "{thing} never gave up on a message",
    ),
    note: "Without a limit, a message that always fails is redelivered forever and keeps a worker busy. \
        A low limit prevents this, but also gives up on messages that would have succeeded on another \
        attempt.",
    ..of(&consumer::MAX_DELIVER, &[Consumer])
};

/// The most messages that wait for their acks.
pub static MAX_ACK_PENDING: ChangeKind = ChangeKind {
    value_type: ValueType::Count(1..=MAX_COUNT),
    ready: &["1", "10", "1000"],
    label: Wording::Text("with max_ack_pending {}"),
    question: Wording::Text("{thing} handed out at most {} message{s} at a time"),
    note: "All of a consumer's workers share this limit, but it never holds back a redelivery. If it is low, \
        one missing ack holds up the next messages until it comes, or its message is given up.",
    ..of(&consumer::MAX_ACK_PENDING, &[Consumer])
};

/// The times between the deliveries of a message, in the place of the ack wait.
pub static BACKOFF: ChangeKind = ChangeKind {
    ready: &["1 s, 10 s, 1 min", "none"],
    label: Wording::OrNone("with a backoff of {}", "without a backoff"),
    question: Wording::OrNone("{thing} waited {} between attempts", "{thing} had no backoff"),
    note: "A backoff replaces the ack wait. Longer steps give a failing service more time to recover, \
        but delay the message.",
    ..of(&consumer::BACKOFF, &[Consumer])
};

/// The time after which the server deletes a consumer that no app reads from.
pub static INACTIVE_THRESHOLD: ChangeKind = ChangeKind {
    ready: &["5 s", "1 min", "none"],
    label: Wording::OrNone("with an inactive threshold of {}", "without an inactive threshold"),
    question: Wording::OrNone(
        "{thing} were deleted after {} without use",
        "{thing} were kept even if no one uses it",
    ),
    note: "The server deletes a consumer that has been idle for this long, even if its app is only down \
        for a while. Its position is lost with it. A run can end before the threshold is reached.",
    ..of(&consumer::INACTIVE_THRESHOLD, &[Consumer])
};
