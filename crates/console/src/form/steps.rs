//! Numbers, durations and sizes that are changed in steps, by a button or by dragging.

use crate::commands::Kind;
use crate::format::parse_bytes;
use windtunnel_engine::nats::time::{go_duration, parse_duration};

/// The usual values, smallest first, and the first one that an empty field gets.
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

type Usual = (&'static [&'static str], &'static str);
type Size = fn(&str) -> Option<i64>;

/// Returns the usual values of a kind, and a function that reads them.
fn usual(kind: Kind) -> Option<(Usual, Size)> {
    Some(match kind {
        Kind::Number => (NUMBERS, |text| text.parse().ok()),
        Kind::Duration => (DURATIONS, |text| i64::try_from(parse_duration(text)?).ok()),
        Kind::Bytes => (SIZES, parse_bytes),
        _ => return None,
    })
}

/// Returns the usual value that is this many steps above another one; below it if negative. A value beyond
/// all usual ones stays.
pub fn step(kind: Kind, text: &str, by: i32) -> Option<String> {
    let ((steps, first), size) = usual(kind)?;
    if by == 0 {
        return Some(text.to_owned());
    }
    let Some(now) = size(text) else { return Some(first.to_owned()) };
    let at = steps.iter().position(|step| size(step) >= Some(now)).unwrap_or(steps.len());
    // Between two steps, one step up is the next one.
    let between = steps.get(at).is_none_or(|step| size(step) != Some(now));
    let up = if between && by > 0 { by - 1 } else { by };
    let at = i32::try_from(at).ok()?.saturating_add(up).max(0);
    let to = steps.get(usize::try_from(at).ok()?).or(steps.last())?;
    let is_back = (size(to) < Some(now)) == (by > 0);
    Some(if is_back { text } else { to }.to_owned())
}

/// Returns a value of a configuration as the console reads it: durations are in nanoseconds there.
pub(super) fn written(kind: Kind, value: String) -> String {
    let number = value.parse::<i64>().ok();
    match (kind, number) {
        (Kind::Duration, Some(nanos)) if nanos <= 0 => String::new(),
        (Kind::Duration | Kind::Bytes, Some(number)) if number > 0 => {
            let Some(((steps, _), size)) = usual(kind) else { return value };
            let known = steps.iter().find(|step| size(step) == Some(number));
            known.map_or_else(
                || if kind == Kind::Bytes { value } else { go_duration(number.unsigned_abs()) },
                |step| (*step).to_owned(),
            )
        }
        (Kind::OneOf(words), _) => {
            // The API says "workqueue", the console "workq".
            let word = words.iter().find(|word| value.starts_with(**word));
            word.map_or(value, |word| (*word).to_owned())
        }
        _ => value,
    }
}
