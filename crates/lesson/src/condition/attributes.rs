//! The kinds of things that conditions can ask about, and the attributes of each.
//!
//! `docs/lessons.md` explains every attribute, and a test checks that it does.

use crate::error::find_named;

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
    /// The word for it in a condition, such as `messages`.
    pub name: &'static str,
    /// The kind of its value.
    pub kind: Kind,
    /// The argument required after its name; empty if there is none.
    pub argument: &'static str,
    /// True for a count that grows with activity, so that a learner who does more than the lesson says
    /// changes it.
    pub counts: bool,
    /// The words that its value can be; empty if it can be any.
    pub words: &'static [&'static str],
}

impl Attribute {
    const fn new(name: &'static str, kind: Kind) -> Self {
        Self { name, kind, argument: "", counts: false, words: &[] }
    }

    const fn with_argument(self, argument: &'static str) -> Self {
        Self { argument, ..self }
    }
}

const fn flag(name: &'static str) -> Attribute {
    Attribute::new(name, Kind::Flag)
}

const fn text(name: &'static str) -> Attribute {
    Attribute::new(name, Kind::Text)
}

/// Creates an attribute whose value is one of these words.
const fn one_of(name: &'static str, words: &'static [&'static str]) -> Attribute {
    Attribute { words, ..text(name) }
}

const PROCESS_STATE: Attribute = one_of("state", &["up", "down", "paused"]);

const fn span(name: &'static str) -> Attribute {
    Attribute::new(name, Kind::Span)
}

/// Creates a numeric attribute that only the configuration or the servers change.
const fn number(name: &'static str) -> Attribute {
    Attribute::new(name, Kind::Number)
}

/// Creates a numeric attribute that changes with every action.
const fn count(name: &'static str) -> Attribute {
    Attribute { counts: true, ..number(name) }
}

const STREAM: &[Attribute] = &[
    flag("exists"),
    count("messages"),
    count("bytes"),
    count("first"),
    count("last"),
    count("subjects"),
    count("deleted"),
    count("consumers"),
    text("leader"),
    text("cluster"),
    number("replicas"),
    number("complete"),
    number("offline"),
    number("follows"),
    number("lag"),
    number("behind"),
    span("silent"),
    span("outage"),
    flag("takes").with_argument("SUBJECT"),
    flag("copies").with_argument("SUBJECT"),
    flag("mirrors").with_argument("CLUSTER/STREAM"),
    flag("sources").with_argument("CLUSTER/STREAM"),
    text("filter").with_argument("ORIGIN"),
    text("transform").with_argument("ORIGIN"),
    one_of("retention", &["limits", "interest", "workqueue"]),
    one_of("discard", &["old", "new"]),
    number("num-replicas"),
    number("max-messages"),
    number("max-bytes"),
    number("max-per-subject"),
    span("max-age"),
    span("duplicate-window"),
    span("marker-ttl"),
    one_of("storage", &["file", "memory"]),
];

const MESSAGE: &[Attribute] = &[flag("exists"), text("subject"), text("text"), count("sequence")];

const CONSUMER: &[Attribute] = &[
    flag("exists"),
    flag("durable"),
    count("pending"),
    count("ack-pending"),
    count("redelivered"),
    number("waiting"),
    count("delivered"),
    count("deliveries"),
    count("floor"),
    text("leader"),
    flag("takes").with_argument("SUBJECT"),
    text("filter"),
    text("deliver-policy"),
    text("ack"),
    span("ack-wait"),
    number("max-deliver"),
    number("max-ack-pending"),
];

const SERVER: &[Attribute] = &[PROCESS_STATE, text("meta-leader")];

const APP: &[Attribute] = &[
    flag("exists"),
    PROCESS_STATE,
    text("server"),
    text("cluster"),
    count("open"),
    count("received"),
    count("published"),
    count("in-hand"),
    count("working-on"),
    count("unanswered"),
    count("finished"),
    count("given-back"),
    count("terminated"),
    text("says"),
    text("got"),
    text("error"),
    text("setting").with_argument("NAME"),
];

const KEY: &[Attribute] = &[
    flag("exists"),
    text("value"),
    count("revision"),
    one_of("operation", &["put", "del", "purge", "expired"]),
    flag("updated"),
    count("history"),
    count("puts"),
];

const STORE: &[Attribute] = &[count("objects"), count("orphans")];

const OBJECT: &[Attribute] = &[
    flag("exists"),
    flag("deleted"),
    number("size"),
    number("chunks"),
    number("held"),
    count("last-chunk"),
    text("digest"),
    text("description"),
];

const LINK: &[Attribute] = &[span("latency"), one_of("state", &["up", "cut"])];

impl SelectorKind {
    /// All kinds: the keyword, the kind, and the form of the names after the keyword.
    pub const ALL: [(&'static str, Self, &'static str); 9] = [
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

    pub(super) const fn attributes(self) -> &'static [Attribute] {
        match self {
            Self::Stream => STREAM,
            Self::Message => MESSAGE,
            Self::Consumer => CONSUMER,
            Self::Server => SERVER,
            Self::App => APP,
            Self::Key => KEY,
            Self::Store => STORE,
            Self::Object => OBJECT,
            Self::Link => LINK,
        }
    }

    /// Returns its attribute of this name.
    pub(super) fn attribute(self, name: &str) -> Result<&'static Attribute, String> {
        let known = self.attributes().iter().map(|attribute| (attribute.name, attribute));
        find_named(&format!("{} attribute", self.name()), name, known)
    }
}
