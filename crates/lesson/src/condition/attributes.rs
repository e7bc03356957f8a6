//! The kinds of things that conditions can ask about, and the attributes of each.

use crate::error::unknown;

use super::Kind;

/// A kind of thing that has attributes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SelectorKind {
    /// `stream CLUSTER/STREAM`
    Stream,
    /// `message CLUSTER/STREAM SEQUENCE`; for the sequence also `first` and `last`.
    Message,
    /// `consumer CLUSTER/STREAM/CONSUMER`
    Consumer,
    /// `server CLUSTER/SERVER`
    Server,
    /// `app NAME`
    App,
    /// `key CLUSTER/BUCKET KEY`
    Key,
    /// `store CLUSTER/STORE`
    Store,
    /// `object CLUSTER/STORE NAME`
    Object,
    /// `link A B`
    Link,
}

/// An attribute of a kind of thing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Attribute {
    /// The kind of thing that has it.
    pub noun: SelectorKind,
    /// The word for it in a condition, such as `messages`.
    pub name: &'static str,
    /// The kind of its value.
    pub kind: Kind,
    /// The argument required after its name; empty if there is none.
    pub argument: &'static str,
    /// True for a count that grows with activity, so that a learner who does more than the lesson says
    /// changes it.
    pub counts: bool,
    /// Its explanation for authors.
    pub help: &'static str,
}

const fn attribute(
    noun: SelectorKind,
    name: &'static str,
    kind: Kind,
    help: &'static str,
) -> Attribute {
    Attribute { noun, name, kind, argument: "", counts: false, help }
}

const fn flag(noun: SelectorKind, name: &'static str, help: &'static str) -> Attribute {
    attribute(noun, name, Kind::Flag, help)
}

const fn text(noun: SelectorKind, name: &'static str, help: &'static str) -> Attribute {
    attribute(noun, name, Kind::Text, help)
}

const fn span(noun: SelectorKind, name: &'static str, help: &'static str) -> Attribute {
    attribute(noun, name, Kind::Span, help)
}

/// Creates a numeric attribute that only the configuration or the servers change.
const fn number(noun: SelectorKind, name: &'static str, help: &'static str) -> Attribute {
    attribute(noun, name, Kind::Number, help)
}

/// Creates a numeric attribute that changes with every action.
const fn count(noun: SelectorKind, name: &'static str, help: &'static str) -> Attribute {
    Attribute { counts: true, ..attribute(noun, name, Kind::Number, help) }
}

/// Creates a yes-or-no attribute with an argument: a subject or another stream.
const fn relation(
    noun: SelectorKind,
    name: &'static str,
    argument: &'static str,
    help: &'static str,
) -> Attribute {
    Attribute { argument, ..attribute(noun, name, Kind::Flag, help) }
}

/// Creates a text attribute that needs an argument: the name of a setting, or that of a source's stream.
const fn text_with_argument(
    noun: SelectorKind,
    name: &'static str,
    argument: &'static str,
    help: &'static str,
) -> Attribute {
    Attribute { argument, ..text(noun, name, help) }
}

/// All attributes. `docs/lessons.md` explains each; a test checks this.
pub const ATTRIBUTES: &[Attribute] = &[
    flag(SelectorKind::Stream, "exists", "whether the stream exists"),
    count(SelectorKind::Stream, "messages", "how many messages it holds"),
    count(SelectorKind::Stream, "bytes", "the total size of its messages in bytes"),
    count(SelectorKind::Stream, "first", "the sequence of its first message"),
    count(
        SelectorKind::Stream,
        "last",
        "the last sequence it assigned, even if that message is gone",
    ),
    count(SelectorKind::Stream, "subjects", "how many different subjects its messages have"),
    count(
        SelectorKind::Stream,
        "deleted",
        "how many messages are missing between the first and the last",
    ),
    count(SelectorKind::Stream, "consumers", "how many consumers it has"),
    text(SelectorKind::Stream, "leader", "the server that leads it, as CLUSTER/SERVER"),
    text(SelectorKind::Stream, "cluster", "the cluster in which it is placed"),
    number(SelectorKind::Stream, "replicas", "how many servers have a replica"),
    number(SelectorKind::Stream, "complete", "how many running servers have a complete replica"),
    number(SelectorKind::Stream, "follows", "how many of its origins it is connected to"),
    number(
        SelectorKind::Stream,
        "lag",
        "its mirror or source lag, as reported by `nats stream info`",
    ),
    number(
        SelectorKind::Stream,
        "behind",
        "its true lag in messages, even if its origins are unreachable",
    ),
    span(SelectorKind::Stream, "silent", "how long it has been out of contact with an origin"),
    span(
        SelectorKind::Stream,
        "outage",
        "the longest period in which an app's publishes to it failed",
    ),
    relation(SelectorKind::Stream, "takes", "SUBJECT", "whether it listens on this subject"),
    relation(
        SelectorKind::Stream,
        "copies",
        "SUBJECT",
        "whether it mirrors or sources messages on this subject",
    ),
    relation(
        SelectorKind::Stream,
        "mirrors",
        "CLUSTER/STREAM",
        "whether it is a mirror of this stream",
    ),
    relation(
        SelectorKind::Stream,
        "sources",
        "CLUSTER/STREAM",
        "whether this stream is one of its sources",
    ),
    text_with_argument(
        SelectorKind::Stream,
        "filter",
        "ORIGIN",
        "the filter it applies when copying from this stream, or none",
    ),
    text_with_argument(
        SelectorKind::Stream,
        "transform",
        "ORIGIN",
        "the subject it gives to messages copied from this stream, or none",
    ),
    text(
        SelectorKind::Stream,
        "retention",
        "its retention policy: `limits`, `interest` or `workqueue`",
    ),
    text(SelectorKind::Stream, "discard", "its discard policy: `old` or `new`"),
    number(SelectorKind::Stream, "num-replicas", "how many replicas it is configured to have"),
    number(
        SelectorKind::Stream,
        "max-messages",
        "how many messages it can hold, or none if there is no limit",
    ),
    number(SelectorKind::Stream, "max-bytes", "how many bytes it can hold, or none"),
    number(
        SelectorKind::Stream,
        "max-per-subject",
        "how many messages it can hold per subject, or none; for a bucket, its history",
    ),
    span(SelectorKind::Stream, "max-age", "how long it keeps a message, or none"),
    span(SelectorKind::Stream, "duplicate-window", "how long it remembers a message ID, or none"),
    span(
        SelectorKind::Stream,
        "marker-ttl",
        "how long it keeps the marker of an expired key, or none",
    ),
    text(SelectorKind::Stream, "storage", "where it keeps its messages: `file` or `memory`"),
    flag(SelectorKind::Message, "exists", "whether the stream still holds it"),
    text(SelectorKind::Message, "subject", "its subject"),
    text(SelectorKind::Message, "text", "its payload"),
    count(SelectorKind::Message, "sequence", "its sequence, useful with `first` or `last`"),
    flag(SelectorKind::Consumer, "exists", "whether the consumer exists"),
    flag(SelectorKind::Consumer, "durable", "whether it has a durable name"),
    count(SelectorKind::Consumer, "pending", "how many messages it has not delivered yet"),
    count(SelectorKind::Consumer, "ack-pending", "how many delivered messages are awaiting an ack"),
    count(
        SelectorKind::Consumer,
        "redelivered",
        "how many of those it has delivered more than once",
    ),
    number(SelectorKind::Consumer, "waiting", "how many pull requests are waiting for messages"),
    count(SelectorKind::Consumer, "delivered", "the last stream sequence it delivered"),
    count(
        SelectorKind::Consumer,
        "deliveries",
        "how many deliveries it has made, including redeliveries",
    ),
    count(
        SelectorKind::Consumer,
        "floor",
        "the sequence up to which every message is acknowledged",
    ),
    text(SelectorKind::Consumer, "leader", "the server that leads it, as CLUSTER/SERVER"),
    relation(SelectorKind::Consumer, "takes", "SUBJECT", "whether its filter matches this subject"),
    text(SelectorKind::Consumer, "filter", "its first subject filter, or none"),
    text(
        SelectorKind::Consumer,
        "deliver-policy",
        "where it starts: `all`, `last`, `new`, `by_start_sequence`, `by_start_time` or `last_per_subject`",
    ),
    text(SelectorKind::Consumer, "ack", "its ack policy: `none`, `all` or `explicit`"),
    span(SelectorKind::Consumer, "ack-wait", "how long it waits for an ack before redelivering"),
    number(
        SelectorKind::Consumer,
        "max-deliver",
        "the maximum number of deliveries per message, or none if there is no limit",
    ),
    number(
        SelectorKind::Consumer,
        "max-ack-pending",
        "how many messages may wait for an ack at the same time, or none",
    ),
    text(SelectorKind::Server, "state", "`up`, `down` or `paused`"),
    text(SelectorKind::Server, "meta-leader", "the meta leader that its cluster follows, or none"),
    flag(SelectorKind::App, "exists", "whether the app exists"),
    text(SelectorKind::App, "state", "`up`, `down` or `paused`"),
    text(SelectorKind::App, "server", "the server it is connected to"),
    text(SelectorKind::App, "cluster", "the cluster of that server"),
    count(SelectorKind::App, "open", "how many of its requests are still waiting for a reply"),
    count(SelectorKind::App, "received", "how many messages it has received"),
    count(SelectorKind::App, "published", "how many messages its publisher has published"),
    count(
        SelectorKind::App,
        "in-hand",
        "how many messages a worker has fetched and not yet acknowledged",
    ),
    count(
        SelectorKind::App,
        "working-on",
        "the sequence of the message a worker is working on, or none",
    ),
    count(
        SelectorKind::App,
        "unanswered",
        "the sequence of the last message it fetched manually and has not responded to, or none",
    ),
    count(SelectorKind::App, "finished", "how many messages a worker has acknowledged"),
    count(SelectorKind::App, "given-back", "how many messages a worker has answered with a nak"),
    count(SelectorKind::App, "terminated", "how many messages a worker has terminated"),
    text(SelectorKind::App, "says", "the status it shows on the stage, such as `db.host = db5`"),
    text(SelectorKind::App, "got", "the value it got when it last read a key, or none"),
    text(
        SelectorKind::App,
        "error",
        "the error from its last bucket or object store call, or none",
    ),
    text_with_argument(SelectorKind::App, "setting", "NAME", "the value of one of its settings"),
    flag(SelectorKind::Key, "exists", "whether the key has a value"),
    text(SelectorKind::Key, "value", "its value, or none"),
    count(SelectorKind::Key, "revision", "the revision of its last change, including deletes"),
    text(
        SelectorKind::Key,
        "operation",
        "what its last change was: `put`, `del`, `purge` or `expired`",
    ),
    flag(
        SelectorKind::Key,
        "updated",
        "whether its last change was an update or create (a write with an expected revision)",
    ),
    count(SelectorKind::Key, "history", "how many of its changes the bucket keeps"),
    count(SelectorKind::Key, "puts", "how many of those changes had no expected revision"),
    count(SelectorKind::Store, "objects", "how many objects it lists"),
    count(SelectorKind::Store, "orphans", "how many chunks it holds that belong to no object"),
    flag(SelectorKind::Object, "exists", "whether the object exists and is not deleted"),
    flag(SelectorKind::Object, "deleted", "whether it is marked as deleted"),
    number(SelectorKind::Object, "size", "its size in bytes, according to its metadata"),
    number(
        SelectorKind::Object,
        "chunks",
        "how many chunks it should have, according to its metadata",
    ),
    number(SelectorKind::Object, "held", "how many of its chunks are actually stored"),
    count(SelectorKind::Object, "last-chunk", "the sequence of its last stored chunk, or none"),
    text(SelectorKind::Object, "digest", "its digest, according to its metadata"),
    text(SelectorKind::Object, "description", "its description, or none"),
    span(SelectorKind::Link, "latency", "how long a packet takes, one way"),
    text(SelectorKind::Link, "state", "`up`, or `cut` if any part of it is cut or blocked"),
];

impl SelectorKind {
    /// All kinds: the keyword, the kind, and the form of the names after the keyword.
    pub(super) const ALL: [(&'static str, Self, &'static str); 9] = [
        ("stream", Self::Stream, "CLUSTER/STREAM"),
        ("message", Self::Message, "CLUSTER/STREAM SEQUENCE"),
        ("consumer", Self::Consumer, "CLUSTER/STREAM/CONSUMER"),
        ("server", Self::Server, "CLUSTER/SERVER"),
        ("app", Self::App, "NAME"),
        ("key", Self::Key, "CLUSTER/BUCKET KEY"),
        ("store", Self::Store, "CLUSTER/STORE"),
        ("object", Self::Object, "CLUSTER/STORE NAME"),
        ("link", Self::Link, "A B"),
    ];

    /// Returns its keyword.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(_, noun, _)| *noun == self).map_or("", |(name, ..)| name)
    }

    /// Returns the form of the names after its keyword.
    pub(super) fn usage(self) -> &'static str {
        Self::ALL.iter().find(|(_, noun, _)| *noun == self).map_or("", |(.., usage)| usage)
    }

    /// Returns its attribute of this name.
    pub(super) fn attribute(self, name: &str) -> Result<&'static Attribute, String> {
        let of_kind = ATTRIBUTES.iter().filter(|attribute| attribute.noun == self);
        of_kind.clone().find(|attribute| attribute.name == name).ok_or_else(|| {
            unknown(&format!("{} attribute", self.name()), name, of_kind.map(|known| known.name))
        })
    }
}
