//! The values that conditions compare, and their operators.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::{go_duration, parse_duration};

/// A value in a condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConditionValue {
    /// The thing does not exist, or lacks the attribute.
    None,
    /// A count, a sequence or a size.
    Number(u64),
    /// A duration in virtual time.
    Span(Span),
    /// A name, a state or a payload.
    Text(String),
    /// Yes or no.
    Flag(bool),
}

/// The kind of a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConditionValueKind {
    /// A count, a sequence or a size.
    Number,
    /// A duration in virtual time.
    Span,
    /// A name, a state or a payload.
    Text,
    /// Yes or no.
    Flag,
}

/// A comparison operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operator {
    /// `==`
    Equal,
    /// `!=`
    NotEqual,
    /// `<`
    Less,
    /// `<=`
    AtMost,
    /// `>`
    More,
    /// `>=`
    AtLeast,
}

impl ConditionValue {
    /// Returns whether it is a number above zero, a `yes` or the like: the test of a condition without a
    /// comparison.
    pub(crate) fn is_truthy(&self) -> bool {
        match self {
            Self::None => false,
            Self::Number(number) => *number > 0,
            Self::Span(span) => *span > Span::ZERO,
            Self::Text(text) => !text.is_empty(),
            Self::Flag(flag) => *flag,
        }
    }

    /// Parses a value as a lesson writes it: `3`, `2s`, `yes`, `none`, a word, a `"quoted text"`.
    pub fn parse(word: &str) -> Self {
        match word {
            "none" => Self::None,
            "yes" => Self::Flag(true),
            "no" => Self::Flag(false),
            _ if let Ok(number) = word.parse() => Self::Number(number),
            _ if !word.starts_with(|c: char| c.is_ascii_digit()) => Self::Text(word.to_owned()),
            _ if let Some(nanos) = parse_duration(word) => Self::Span(Span(nanos)),
            _ => Self::Text(word.to_owned()),
        }
    }

    /// Parses a value where this kind is expected: a text may look like a number.
    pub fn parse_as(word: &str, kind: ConditionValueKind) -> Self {
        match kind {
            ConditionValueKind::Text if word != "none" => Self::Text(word.to_owned()),
            _ => Self::parse(word),
        }
    }

    /// Returns it as a number or a duration, if it is one or is a text that reads as one.
    pub(super) fn as_quantity(&self) -> Option<Self> {
        let value = if let Self::Text(text) = self { Self::parse(text) } else { self.clone() };
        matches!(value, Self::Number(_) | Self::Span(_)).then_some(value)
    }

    /// Returns its kind; nothing for `none`.
    pub fn kind(&self) -> Option<ConditionValueKind> {
        match self {
            Self::None => None,
            Self::Number(_) => Some(ConditionValueKind::Number),
            Self::Span(_) => Some(ConditionValueKind::Span),
            Self::Text(_) => Some(ConditionValueKind::Text),
            Self::Flag(_) => Some(ConditionValueKind::Flag),
        }
    }
}

impl std::fmt::Display for ConditionValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::None => f.write_str("none"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Span(span) => f.write_str(&go_duration(span.0)),
            Self::Text(text) => f.write_str(text),
            Self::Flag(true) => f.write_str("yes"),
            Self::Flag(false) => f.write_str("no"),
        }
    }
}

impl Operator {
    /// All operators, as they are written.
    pub const ALL: [(&'static str, Self); 6] = [
        ("==", Self::Equal),
        ("!=", Self::NotEqual),
        ("<", Self::Less),
        ("<=", Self::AtMost),
        (">", Self::More),
        (">=", Self::AtLeast),
    ];

    /// Returns whether it compares the order: less or more.
    pub(super) const fn is_ordered(self) -> bool {
        !matches!(self, Self::Equal | Self::NotEqual)
    }

    pub(super) fn compare(self, left: &ConditionValue, right: &ConditionValue) -> bool {
        let order = match (left.as_quantity(), right.as_quantity()) {
            (Some(ConditionValue::Number(a)), Some(ConditionValue::Number(b))) => Some(a.cmp(&b)),
            (Some(ConditionValue::Span(a)), Some(ConditionValue::Span(b))) => Some(a.cmp(&b)),
            _ => None,
        };
        match self {
            Self::Equal => left == right,
            Self::NotEqual => left != right,
            Self::Less => order.is_some_and(|order| order.is_lt()),
            Self::AtMost => order.is_some_and(|order| order.is_le()),
            Self::More => order.is_some_and(|order| order.is_gt()),
            Self::AtLeast => order.is_some_and(|order| order.is_ge()),
        }
    }
}

impl ConditionValueKind {
    /// Returns its name for messages.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Number => "a number",
            Self::Span => "a duration",
            Self::Text => "a text",
            Self::Flag => "yes or no",
        }
    }
}
