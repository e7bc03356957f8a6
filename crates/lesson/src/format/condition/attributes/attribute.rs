//! The rows of the tables of attributes. A row cannot be written without the function that reads its value,
//! and the type of that function gives the kind of the value.

use std::fmt;

use windtunnel_engine::kernel::Span;

use super::super::lookup::Lookup;
use super::super::value::{ConditionValue, ConditionValueKind};

/// An attribute of a kind of thing.
#[derive(Clone, Copy)]
pub struct Attribute {
    /// The word for it in a condition, such as `messages`.
    pub name: &'static str,
    /// The argument required after its name; empty if there is none.
    pub argument: &'static str,
    /// True for a count that grows with activity, so that a learner who does more than the lesson says
    /// changes it.
    pub counts: bool,
    /// The words that its value can be; empty if it can be any.
    pub words: &'static [&'static str],
    pub(crate) meaning: Option<Meaning>,
    /// True if reading it visits every message of a stream.
    pub(crate) scans_messages: bool,
    reader: Reader,
}

/// The meaning of an attribute, where conditions treat it differently from others of its kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// The thing's existence, which may also be asked of one that is missing.
    Existence,
    /// The name of a server, which a condition may write without its cluster.
    Server,
    /// The value of a key: a text that often holds a number or a duration.
    KeyValue,
    /// The setting of an app that the argument names. It too often holds a number or a duration.
    Setting,
    /// The error of a failed call.
    Failure,
    /// A part of a reply, which an earlier command of the same press may have yet to get.
    Reply,
}

/// A function that reads a value. It returns `None` if the thing is missing, or has no such value now.
type Read<T> = fn(Lookup<'_>) -> Option<T>;

#[derive(Clone, Copy)]
enum Reader {
    Number(Read<u64>),
    Span(Read<Span>),
    Text(Read<String>),
    Flag(Read<bool>),
}

impl Attribute {
    const fn new(name: &'static str, reader: Reader) -> Self {
        Self {
            name,
            argument: "",
            counts: false,
            words: &[],
            meaning: None,
            scans_messages: false,
            reader,
        }
    }

    pub(super) const fn with_argument(self, argument: &'static str) -> Self {
        Self { argument, ..self }
    }

    pub(super) const fn with_meaning(self, meaning: Meaning) -> Self {
        Self { meaning: Some(meaning), ..self }
    }

    pub(super) const fn scanning_messages(self) -> Self {
        Self { scans_messages: true, ..self }
    }

    /// Returns the kind of its value.
    pub const fn kind(&self) -> ConditionValueKind {
        match self.reader {
            Reader::Number(_) => ConditionValueKind::Number,
            Reader::Span(_) => ConditionValueKind::Span,
            Reader::Text(_) => ConditionValueKind::Text,
            Reader::Flag(_) => ConditionValueKind::Flag,
        }
    }

    pub(super) fn read(&self, lookup: Lookup<'_>) -> Option<ConditionValue> {
        match self.reader {
            Reader::Number(read) => read(lookup).map(ConditionValue::Number),
            Reader::Span(read) => read(lookup).map(ConditionValue::Span),
            Reader::Text(read) => read(lookup).map(ConditionValue::Text),
            Reader::Flag(read) => read(lookup).map(ConditionValue::Flag),
        }
    }
}

/// Attributes are compared as parts of queries, whose things say which table they are from.
impl PartialEq for Attribute {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Attribute {}

impl fmt::Debug for Attribute {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

pub(super) const fn flag(name: &'static str, read: Read<bool>) -> Attribute {
    Attribute::new(name, Reader::Flag(read))
}

/// Creates the attribute `exists`.
pub(super) const fn exists(read: Read<bool>) -> Attribute {
    flag("exists", read).with_meaning(Meaning::Existence)
}

pub(super) const fn text(name: &'static str, read: Read<String>) -> Attribute {
    Attribute::new(name, Reader::Text(read))
}

/// Creates an attribute whose value is one of these words.
pub(super) const fn one_of(
    name: &'static str,
    words: &'static [&'static str],
    read: Read<String>,
) -> Attribute {
    Attribute { words, ..text(name, read) }
}

pub(super) const fn span(name: &'static str, read: Read<Span>) -> Attribute {
    Attribute::new(name, Reader::Span(read))
}

/// Creates a numeric attribute that only the configuration or the servers change.
pub(super) const fn number(name: &'static str, read: Read<u64>) -> Attribute {
    Attribute::new(name, Reader::Number(read))
}

/// Creates a numeric attribute that changes with every action.
pub(super) const fn count(name: &'static str, read: Read<u64>) -> Attribute {
    Attribute { counts: true, ..number(name, read) }
}
