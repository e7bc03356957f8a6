//! The things a condition is about, by their names. The name `*` matches any.

use std::fmt;

use crate::error::unknown;
use windtunnel_engine::nats::subject;
use windtunnel_engine::world::{AmbiguousName, World};
use windtunnel_samples::shell;

use super::attributes::{Attribute, SelectorKind};
use super::{Value, bucket, lookup};

/// The wildcard for any name.
const ANY: &str = "*";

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

/// An attribute with its argument.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Property {
    /// Its row in the table of attributes.
    pub attribute: &'static Attribute,
    /// Its argument, if it needs one: the subject that a consumer `takes`.
    pub argument: String,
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

    /// Returns the things in this world that it matches.
    pub(crate) fn found(&self, world: &World) -> Vec<Self> {
        match self {
            Self::Stream(cluster, name) => lookup::streams(world, cluster, name)
                .map(|(in_cluster, view)| Self::Stream(in_cluster, view.name.to_string()))
                .collect(),
            Self::Message(cluster, name, MessagePosition::Any) => {
                let mut candidates = Vec::new();
                for (cluster, view) in lookup::streams(world, cluster, name) {
                    let store = view.best().map(|best| best.stream.store());
                    let messages = store.into_iter().flat_map(|store| store.iter_from(0));
                    candidates.extend(messages.map(|message| {
                        let place = MessagePosition::Sequence(message.seq);
                        Self::Message(cluster.clone(), view.name.to_string(), place)
                    }));
                }
                candidates
            }
            Self::Message(cluster, name, place) => lookup::streams(world, cluster, name)
                .map(|(in_cluster, view)| Self::Message(in_cluster, view.name.to_string(), *place))
                .collect(),
            Self::Consumer(cluster, stream, name) => world
                .consumers()
                .iter()
                .filter(|it| !it.is_hidden())
                .filter(|it| name_matches(stream, it.stream) && name_matches(name, it.name))
                .map(|it| (lookup::cluster(world, it.cluster), it))
                .filter(|(home, _)| name_matches(cluster, home))
                .map(|(home, it)| Self::Consumer(home, it.stream.to_string(), it.name.to_string()))
                .collect(),
            Self::Server(cluster, name) => world
                .servers()
                .map(|(id, ..)| (world.cluster_name(id), world.short_name(id)))
                .filter(|(home, server)| name_matches(cluster, home) && name_matches(name, server))
                .map(|(home, server)| Self::Server(home, server.to_owned()))
                .collect(),
            Self::App(name) => world
                .apps()
                .filter(|app| name_matches(name, world.name(*app)))
                .map(|app| Self::App(world.name(app).to_owned()))
                .collect(),
            Self::Link(..) => vec![self.clone()],
            Self::Key(cluster, name, key) => bucket::keys(world, cluster, name, key),
            Self::Store(cluster, name) => bucket::stores(world, cluster, name),
            Self::Object(cluster, store, name) => bucket::objects(world, cluster, store, name),
        }
    }

    pub(super) fn answer(&self, world: &World, property: &Property) -> Value {
        let attribute = property.attribute.name;
        match self {
            Self::Stream(cluster, name) => lookup::stream(world, cluster, name, property),
            Self::Message(cluster, stream, place) => {
                lookup::message(world, cluster, stream, *place, attribute)
            }
            Self::Consumer(cluster, stream, name) => {
                lookup::consumer(world, cluster, stream, name, property)
            }
            Self::Server(cluster, name) => {
                lookup::server(world, &format!("{cluster}/{name}"), attribute)
            }
            Self::App(name) => lookup::app(world, name, property),
            Self::Link(a, b) => lookup::link(world, a, b, attribute),
            Self::Key(cluster, name, key) => bucket::key(world, cluster, name, key, attribute),
            Self::Store(cluster, name) => bucket::store(world, cluster, name, attribute),
            Self::Object(cluster, store, name) => {
                bucket::object(world, cluster, store, name, attribute)
            }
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

impl Property {
    /// Parses an attribute of this kind of thing, with its argument.
    pub(super) fn parse(noun: SelectorKind, words: &[&str]) -> Result<Self, String> {
        let (name, rest) = words.split_first().unwrap_or((&"", &[]));
        let attribute = noun.attribute(name)?;
        match (attribute.argument, rest) {
            ("", []) => Ok(Self { attribute, argument: String::new() }),
            ("", [more, ..]) => Err(format!("{more:?} is not expected after {name}")),
            (_, [argument]) => Ok(Self { attribute, argument: (*argument).to_owned() }),
            (wanted, _) => Err(format!("write: {name} {wanted}")),
        }
    }
}

impl SelectorKind {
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

impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.attribute.name)?;
        if self.argument.is_empty() { Ok(()) } else { write!(f, " {}", self.argument) }
    }
}
