//! The values that a change can set, with the ways in which they are typed and shown.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::parse_duration;
use windtunnel_engine::world::MAX_SERVERS;

/// The word for a limit, a filter or a backoff that is not set.
pub(super) const NONE: &str = "none";
/// The range of each step of a backoff.
const DELAYS: RangeInclusive<Span> = Span::millis(10)..=Span::secs(3_600);
/// The most steps of a backoff.
const MAX_DELAYS: usize = 10;
/// The longest filter, in bytes.
const MAX_FILTER_BYTES: usize = 200;
/// The largest size, in bytes. It fits the server's 32-bit `max_msg_size`.
const MAX_BYTES: u64 = 1 << 30;
/// The units of a size, the largest first.
const SIZE_UNITS: [Unit; 4] =
    [unit("GiB", 1 << 30), unit("MiB", 1 << 20), unit("KiB", 1 << 10), unit("B", 1)];
/// The units of a time beyond seconds, the largest first.
const TIME_UNITS: [Unit; 2] = [unit("h", Span::secs(3_600).0), unit("min", Span::secs(60).0)];

struct Unit {
    name: &'static str,
    size: u64,
}

const fn unit(name: &'static str, size: u64) -> Unit {
    Unit { name, size }
}

/// The value of a change.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Value {
    /// A count, bytes, nanoseconds, or the index of a choice. For a limit, zero means none.
    Number(u64),
    /// The steps of a backoff, in nanoseconds.
    Delays(Vec<u64>),
    /// Subjects with spaces between them, or a choice that the menu does not offer.
    Text(String),
    /// A fault as it came in the original run. It has no words.
    AsRecorded,
}

/// The values that a kind of change accepts.
#[derive(Debug)]
pub(super) enum ValueType {
    /// One of these words, by its index.
    Choice(&'static [&'static str]),
    /// A number of replicas.
    Replicas,
    /// A number in this range. Zero reads as [`NONE`].
    Count(RangeInclusive<u64>),
    /// A size in bytes. Zero reads as [`NONE`].
    Size,
    /// A time in a range, or zero if there is a word for that.
    Time { range: RangeInclusive<Span>, zero: Option<&'static str> },
    /// A list of times.
    Delays,
    /// A list of subjects.
    Subjects,
}

impl ValueType {
    /// Returns a value as people write it. [`Self::parse`] reads that text.
    pub(super) fn format(&self, value: &Value) -> String {
        match (self, value) {
            (Self::Choice(words), Value::Number(index)) => {
                let word = usize::try_from(*index).ok().and_then(|index| words.get(index));
                word.copied().unwrap_or_default().to_owned()
            }
            (Self::Replicas, Value::Number(replicas)) => format!("R{replicas}"),
            (Self::Time { zero: Some(word), .. }, Value::Number(0)) => (*word).to_owned(),
            (_, Value::Number(0)) => NONE.to_owned(),
            (Self::Time { .. }, Value::Number(nanos)) => format_time(*nanos),
            (Self::Size, Value::Number(bytes)) => {
                in_whole_units(*bytes, &SIZE_UNITS).unwrap_or_default()
            }
            (_, Value::Number(number)) => number.to_string(),
            (_, Value::Delays(delays)) if delays.is_empty() => NONE.to_owned(),
            (_, Value::Delays(delays)) => {
                delays.iter().map(|nanos| format_time(*nanos)).collect::<Vec<_>>().join(", ")
            }
            (_, Value::Text(text)) if text.is_empty() => NONE.to_owned(),
            (_, Value::Text(text)) => text.clone(),
            (_, Value::AsRecorded) => String::new(),
        }
    }

    /// Reads a value, which [`Self::accepts`] has yet to check.
    pub(super) fn parse(&self, text: &str) -> Option<Value> {
        let is_none = [NONE, "unlimited", "0", "-1"].contains(&text);
        Some(match self {
            Self::Choice(words) => {
                Value::Number(words.iter().position(|word| *word == text)? as u64)
            }
            Self::Replicas => Value::Number(text.trim_start_matches('R').parse().ok()?),
            Self::Delays if is_none => Value::Delays(Vec::new()),
            Self::Delays => Value::Delays(text.split(',').map(parse_time).collect::<Option<_>>()?),
            Self::Subjects if text == NONE => Value::Text(String::new()),
            Self::Subjects => Value::Text(text.split_whitespace().collect::<Vec<_>>().join(" ")),
            Self::Time { zero, .. } if *zero == Some(text) => Value::Number(0),
            Self::Count(_) | Self::Size | Self::Time { zero: Some(NONE), .. } if is_none => {
                Value::Number(0)
            }
            Self::Count(_) => Value::Number(text.parse().ok()?),
            Self::Size => Value::Number(parse_size(text)?),
            Self::Time { .. } => Value::Number(parse_time(text)?),
        })
    }

    /// Returns whether a value has this type, and is in its range.
    pub(super) fn accepts(&self, value: &Value) -> bool {
        match (self, value) {
            (Self::Choice(words), Value::Number(index)) => *index < words.len() as u64,
            (Self::Replicas, Value::Number(replicas)) => {
                (1..=MAX_SERVERS as u64).contains(replicas)
            }
            (Self::Count(range), Value::Number(count)) => range.contains(count),
            (Self::Size, Value::Number(bytes)) => *bytes <= MAX_BYTES,
            (Self::Time { zero, .. }, Value::Number(0)) => zero.is_some(),
            (Self::Time { range, .. }, Value::Number(nanos)) => range.contains(&Span(*nanos)),
            (Self::Delays, Value::Delays(delays)) => {
                delays.len() <= MAX_DELAYS
                    && delays.iter().all(|nanos| DELAYS.contains(&Span(*nanos)))
            }
            (Self::Subjects, Value::Text(text)) => {
                text.len() <= MAX_FILTER_BYTES && !text.contains(char::is_control)
            }
            _ => false,
        }
    }

    /// Returns the sentence that says what would be right.
    pub(super) fn expectation(&self) -> String {
        let between = |range: &RangeInclusive<Span>| {
            format!("from {} to {}", format_time(range.start().0), format_time(range.end().0))
        };
        match self {
            Self::Choice(words) => format!("Choose one of: {}.", words.join(", ")),
            Self::Replicas => format!("Enter a number from 1 to {MAX_SERVERS}."),
            Self::Count(range) => format!("Enter a number from 1 to {}.", range.end()),
            Self::Size => "Enter a size of up to 1 GiB, such as 500 B or 64 KiB.".to_owned(),
            Self::Time { range, .. } => {
                format!("Enter a duration {} with its unit, such as 250 ms or 2 s.", between(range))
            }
            Self::Delays => {
                format!(
                    "Enter up to {MAX_DELAYS} durations {}, such as 1 s, 30 s.",
                    between(&DELAYS)
                )
            }
            Self::Subjects => {
                format!(
                    "Enter subjects such as orders.eu.>, with up to {MAX_FILTER_BYTES} bytes in total."
                )
            }
        }
    }
}

/// Returns an amount in the largest unit that divides it, if one does.
fn in_whole_units(amount: u64, units: &[Unit]) -> Option<String> {
    let unit = units.iter().find(|unit| amount.is_multiple_of(unit.size))?;
    Some(format!("{} {}", amount / unit.size, unit.name))
}

fn format_time(nanos: u64) -> String {
    in_whole_units(nanos, &TIME_UNITS).unwrap_or_else(|| Span(nanos).to_string())
}

/// Reads a time, with or without a space before its unit.
fn parse_time(text: &str) -> Option<u64> {
    parse_duration(&text.replace(' ', "").replace("min", "m"))
}

/// Reads a size. As in the CLI, `KB` and `KiB` both mean 1,024 bytes.
fn parse_size(text: &str) -> Option<u64> {
    let (number, name) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let prefix = |name: &str| name.trim().to_uppercase().trim_end_matches(['I', 'B']).to_owned();
    let unit = SIZE_UNITS.iter().find(|unit| prefix(unit.name) == prefix(name))?;
    number.parse::<u64>().ok()?.checked_mul(unit.size)
}
