//! The types and defaults of settings.

use std::fmt;

/// A second, in the nanoseconds of the JetStream API.
pub(crate) const SECOND: i64 = 1_000_000_000;
pub(crate) const MILLISECOND: i64 = 1_000_000;

/// The type of a setting's or a flag's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueType {
    /// On or off.
    Switch,
    /// A whole number.
    Count,
    /// A size in bytes.
    Bytes,
    /// A duration. In JSON, it is a number of nanoseconds.
    Duration,
    /// A date and a time of day.
    Time,
    /// One of these words.
    Choice(&'static [&'static str]),
    /// Any text.
    Text,
    /// A subject, with wildcards or without.
    Subject,
    /// A list of subjects.
    Subjects,
    /// A map from names to texts.
    Pairs,
    /// A stream to copy from, with the parts that say how.
    Origin,
    /// The name of a bucket.
    Bucket,
    /// The name of a JetStream domain.
    Domain,
    /// An object that consists of the setting's parts.
    Object,
}

impl ValueType {
    /// Returns the words of a choice; none for any other type.
    pub const fn words(self) -> &'static [&'static str] {
        if let Self::Choice(words) = self { words } else { &[] }
    }
}

/// The value of a setting that a configuration does not name, as in JSON.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefaultValue {
    /// The field is missing, zero or empty.
    Unset,
    /// A switch is off.
    Off,
    /// A limit is -1.
    NoLimit,
    /// A count, or nanoseconds.
    Number(i64),
    /// A word of a choice, or an empty text.
    Word(&'static str),
}

impl DefaultValue {
    /// Returns its count or nanoseconds; zero if it is no such number.
    pub const fn number(self) -> i64 {
        if let Self::Number(number) = self { number } else { 0 }
    }
}

impl fmt::Display for DefaultValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unset => Ok(()),
            Self::Off => f.write_str("false"),
            Self::NoLimit => f.write_str("-1"),
            Self::Number(number) => number.fmt(f),
            Self::Word(word) => f.write_str(word),
        }
    }
}
