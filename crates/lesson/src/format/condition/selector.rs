//! The things a condition is about, by their names. The name `*` matches any.

use std::fmt;

use crate::format::error::unknown;
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{AmbiguousName, World};
use windtunnel_samples::shell;

/// The wildcard for any name.
const ANY: &str = "*";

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

/// The place of a message in its stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessagePosition {
    /// The first message.
    First,
    /// The last message.
    Last,
    /// The message with this sequence.
    Sequence(u64),
    /// Any message.
    Any,
}

/// A thing of the world, by its name and those of the things it belongs to. The cluster is empty if it was
/// left out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Selector {
    /// A stream: its cluster, its name.
    Stream(String, String),
    /// A message: its cluster, its stream, its place.
    Message(String, String, MessagePosition),
    /// A consumer: its cluster, its stream, its name.
    Consumer(String, String, String),
    /// A server: its cluster, its name.
    Server(String, String),
    /// An app: its name.
    App(String),
    /// A key: its cluster, its bucket, the key.
    Key(String, String, String),
    /// An object store: its cluster, its name.
    Store(String, String),
    /// An object: its cluster, its store, its name.
    Object(String, String, String),
    /// A link: the servers, apps or clusters at its ends.
    Link(String, String),
}

/// Returns whether a name matches the wanted one.
pub(super) fn name_matches(wanted: &str, name: &str) -> bool {
    wanted == ANY || wanted == name
}

/// Returns whether a key matches the wanted one, in which `*` stands for any token.
pub(super) fn key_matches(wanted: &str, key: &str) -> bool {
    wanted == key || subject::matches(wanted, key)
}

impl Selector {
    /// Parses the names of a thing of this kind.
    pub(super) fn parse(noun: SelectorKind, words: &[&str]) -> Result<Self, String> {
        let usage = noun.usage();
        let [path, rest] = [0, 1].map(|n| words.get(n).copied().unwrap_or_default());
        let wanted = usage.split(' ').next().unwrap_or_default();
        let mut parts: Vec<&str> = path.split('/').collect();
        let has_gap = parts.contains(&"");
        // The cluster was left out.
        if parts.len() + 1 == wanted.split('/').count() {
            parts.insert(0, "");
        }
        // The end of a link may be a cluster, or a server with its cluster.
        let has_all_parts = noun == SelectorKind::Link || parts.len() == wanted.split('/').count();
        if has_gap || !has_all_parts {
            return Err(format!("{path:?} does not have the form {wanted}"));
        }
        let part = |n: usize| parts.get(n).map_or_else(String::new, |part| (*part).to_owned());
        Ok(match noun {
            SelectorKind::Stream => Self::Stream(part(0), part(1)),
            SelectorKind::Message => Self::Message(part(0), part(1), MessagePosition::parse(rest)?),
            SelectorKind::Consumer => Self::Consumer(part(0), part(1), part(2)),
            SelectorKind::Server => Self::Server(part(0), part(1)),
            SelectorKind::App => Self::App(part(0)),
            SelectorKind::Link => Self::Link(path.to_owned(), rest.to_owned()),
            SelectorKind::Key => Self::Key(part(0), part(1), rest.to_owned()),
            SelectorKind::Store => Self::Store(part(0), part(1)),
            SelectorKind::Object => Self::Object(part(0), part(1), rest.to_owned()),
        })
    }

    pub(super) fn noun(&self) -> SelectorKind {
        match self {
            Self::Stream(..) => SelectorKind::Stream,
            Self::Message(..) => SelectorKind::Message,
            Self::Consumer(..) => SelectorKind::Consumer,
            Self::Server(..) => SelectorKind::Server,
            Self::App(_) => SelectorKind::App,
            Self::Link(..) => SelectorKind::Link,
            Self::Key(..) => SelectorKind::Key,
            Self::Store(..) => SelectorKind::Store,
            Self::Object(..) => SelectorKind::Object,
        }
    }

    /// Returns the selector with its cluster, if that was left out and one cluster has such a thing.
    pub(super) fn located(&self, world: &World) -> Result<Self, AmbiguousName> {
        let mut located = self.clone();
        // `prefix` turns the name into that of a stream; it is `None` for a server.
        let (cluster, prefix, name) = match &mut located {
            Self::Stream(cluster, name)
            | Self::Message(cluster, name, _)
            | Self::Consumer(cluster, name, _) => (cluster, Some(""), name),
            Self::Key(cluster, name, _) => (cluster, Some("KV_"), name),
            Self::Store(cluster, name) | Self::Object(cluster, name, _) => {
                (cluster, Some("OBJ_"), name)
            }
            Self::Server(cluster, name) => (cluster, None, name),
            Self::App(_) | Self::Link(..) => return Ok(located),
        };
        if cluster.is_empty() {
            let only_cluster = match prefix {
                _ if name == ANY => Some(ANY),
                Some(prefix) => world.cluster_with_stream(prefix, name)?,
                None => world.topology().cluster_with_server(name)?,
            };
            cluster.push_str(only_cluster.unwrap_or_default());
        }
        Ok(located)
    }

    /// Returns the name by which a command refers to it.
    pub(super) fn name(&self) -> String {
        match self {
            Self::Server(cluster, name) => format!("{cluster}/{name}"),
            Self::Message(.., place) => place.to_string(),
            Self::Link(a, b) => format!("{a} {b}"),
            Self::App(name)
            | Self::Stream(_, name)
            | Self::Store(_, name)
            | Self::Consumer(.., name)
            | Self::Key(.., name)
            | Self::Object(.., name) => name.clone(),
        }
    }

    /// Returns whether it has a wildcard.
    pub(super) fn has_wildcard(&self) -> bool {
        match self {
            Self::Stream(a, b) | Self::Server(a, b) | Self::Store(a, b) => a == ANY || b == ANY,
            Self::Message(a, b, place) => a == ANY || b == ANY || *place == MessagePosition::Any,
            Self::Consumer(a, b, c) | Self::Object(a, b, c) => [a, b, c].iter().any(|n| *n == ANY),
            Self::App(name) => name == ANY,
            Self::Link(..) => false,
            Self::Key(a, b, key) => a == ANY || b == ANY || !subject::is_literal(key),
        }
    }
}

impl MessagePosition {
    fn parse(text: &str) -> Result<Self, String> {
        match (text, text.parse()) {
            ("first", _) => Ok(Self::First),
            ("last", _) => Ok(Self::Last),
            (ANY, _) => Ok(Self::Any),
            (_, Ok(sequence)) => Ok(Self::Sequence(sequence)),
            _ => {
                Err(format!("{text:?} is not a message: write a sequence number, first, last or *"))
            }
        }
    }
}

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

    /// Returns the kind of thing with this keyword.
    pub(super) fn named(name: &str) -> Result<Self, String> {
        let found = Self::ALL.iter().find(|(noun, ..)| *noun == name);
        found.map(|(_, noun, _)| *noun).ok_or_else(|| {
            let known = Self::ALL.iter().map(|(name, ..)| *name);
            unknown("condition", name, known.chain(["event", "results", "elapsed", "looked"]))
        })
    }
}

impl fmt::Display for MessagePosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::First => f.write_str("first"),
            Self::Last => f.write_str("last"),
            Self::Sequence(sequence) => write!(f, "{sequence}"),
            Self::Any => f.write_str(ANY),
        }
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ", self.noun().name())?;
        let path = match self {
            Self::Stream(cluster, name)
            | Self::Server(cluster, name)
            | Self::Store(cluster, name) => format!("{cluster}/{name}"),
            Self::Message(cluster, stream, place) => format!("{cluster}/{stream} {place}"),
            Self::Consumer(cluster, stream, name) => format!("{cluster}/{stream}/{name}"),
            Self::App(name) => name.clone(),
            Self::Link(a, b) => format!("{a} {b}"),
            Self::Key(cluster, bucket, key) => format!("{cluster}/{bucket} {key}"),
            Self::Object(cluster, store, name) => {
                let name = shell::quote(name);
                format!("{cluster}/{store} {name}")
            }
        };
        f.write_str(path.trim_start_matches('/'))
    }
}
