//! Numbers, durations and sizes that are changed in steps, by a button or by dragging.

use crate::commands::ArgumentKind;
use crate::format::parse_bytes;
use windtunnel_engine::nats::time::{go_duration, parse_duration};

/// The steps of a kind of value, smallest first, and the value that an empty field starts with.
const NUMBERS: (&[&str], &str) = (
    &[
        "0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "15", "20", "30", "50", "100",
        "200", "500", "1000", "10000", "100000", "1000000",
    ],
    "1",
);
const DURATIONS: (&[&str], &str) = (
    &[
        "1ms", "2ms", "5ms", "10ms", "20ms", "50ms", "100ms", "200ms", "500ms", "1s", "2s", "5s",
        "10s", "30s", "1m", "2m", "5m", "10m", "30m", "1h", "2h", "6h", "12h", "1d", "2d", "7d",
        "30d",
    ],
    "1m",
);
const SIZES: (&[&str], &str) = (
    &[
        "100", "1KB", "4KB", "16KB", "64KB", "128KB", "256KB", "512KB", "1MB", "4MB", "16MB",
        "64MB", "256MB", "1GB",
    ],
    "1MB",
);

type Steps = (&'static [&'static str], &'static str);
type Parse = fn(&str) -> Option<i64>;

/// Returns the steps of a kind, and the function that parses its values.
fn steps_of(kind: ArgumentKind) -> Option<(Steps, Parse)> {
    Some(match kind {
        ArgumentKind::Number => (NUMBERS, |text| text.parse().ok()),
        ArgumentKind::Duration => (DURATIONS, |text| i64::try_from(parse_duration(text)?).ok()),
        ArgumentKind::Bytes => (SIZES, parse_bytes),
        _ => return None,
    })
}

/// Returns the value that is `by` steps above `text`, or below it if `by` is negative. A value beyond the
/// last step stays if it would move the wrong way. Returns `None` for a kind without steps.
pub fn step(kind: ArgumentKind, text: &str, by: i32) -> Option<String> {
    let ((steps, initial), parse) = steps_of(kind)?;
    if by == 0 {
        return Some(text.to_owned());
    }
    let Some(current) = parse(text) else { return Some(initial.to_owned()) };
    let at = steps.iter().position(|step| parse(step) >= Some(current)).unwrap_or(steps.len());
    // Between two steps, one step up is the next one.
    let is_between = steps.get(at).is_none_or(|step| parse(step) != Some(current));
    let offset = if is_between && by > 0 { by - 1 } else { by };
    let at = i32::try_from(at).ok()?.saturating_add(offset).max(0);
    let to = steps.get(usize::try_from(at).ok()?).or(steps.last())?;
    let is_wrong_way = (parse(to) < Some(current)) == (by > 0);
    Some(if is_wrong_way { text } else { to }.to_owned())
}

/// Converts a value from a configuration's JSON, where durations are in nanoseconds, to the console's syntax.
pub(super) fn to_console_syntax(kind: ArgumentKind, value: String) -> String {
    let number = value.parse::<i64>().ok();
    match (kind, number) {
        (ArgumentKind::Duration, Some(nanos)) if nanos <= 0 => String::new(),
        (ArgumentKind::Duration | ArgumentKind::Bytes, Some(number)) if number > 0 => {
            let Some(((steps, _), parse)) = steps_of(kind) else { return value };
            let known = steps.iter().find(|step| parse(step) == Some(number));
            known.map_or_else(
                || {
                    if kind == ArgumentKind::Bytes {
                        value
                    } else {
                        go_duration(number.unsigned_abs())
                    }
                },
                |step| (*step).to_owned(),
            )
        }
        (ArgumentKind::OneOf(words), _) => {
            // The API says "workqueue", the console "workq".
            let word = words.iter().find(|word| value.starts_with(**word));
            word.map_or(value, |word| (*word).to_owned())
        }
        _ => value,
    }
}
