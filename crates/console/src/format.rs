//! Sizes, durations and times as the `nats` CLI writes them.
//!
//! All of it is integer arithmetic: what the CLI rounds with floats gives the same result here on every
//! machine.

use jiff::civil::DateTime;
use serde::Serialize;

use windtunnel_engine::kernel::{Ratio, Span, Time};
use windtunnel_engine::nats::go_json::to_json_pretty;
use windtunnel_engine::nats::time::{go_duration, utc};

const MILLI: u64 = 1_000_000;
const SECOND: u64 = 1_000_000_000;

/// Returns the lines of a value as JSON, indented as by the CLI.
pub(crate) fn pretty_json(value: &impl Serialize) -> Vec<String> {
    to_json_pretty(value).lines().map(str::to_owned).collect()
}

/// Formats a size in units of 1024: `512 B`, `1.5 KiB`, `12 MiB`. Below ten units it has one decimal.
pub fn ibytes(bytes: u64) -> String {
    const UNITS: [&str; 7] = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
    let mut exponent = 0;
    let mut rest = bytes;
    while rest >= 1024 && exponent + 1 < UNITS.len() {
        rest /= 1024;
        exponent += 1;
    }
    let name = UNITS[exponent];
    if exponent == 0 {
        return format!("{bytes} {name}");
    }
    let unit = 1u128 << (10 * exponent);
    let tenths = (u128::from(bytes) * 10 + unit / 2) / unit;
    if tenths < 100 {
        return format!("{}.{} {name}", tenths / 10, tenths % 10);
    }
    // Go rounds a half to the even neighbour.
    let whole = tenths / 10;
    let tenth = tenths % 10;
    let rounds_up = tenth > 5 || (tenth == 5 && whole % 2 == 1);
    format!("{} {name}", whole + u128::from(rounds_up))
}

/// Formats a duration: `250µs`, `84ms`, `4.00s`, `8m37s`, `2d3h0m1s`.
pub(crate) fn duration(span: Span) -> String {
    let nanos = span.as_nanos();
    let rounded = |unit: u64| (nanos + unit / 2) / unit * unit;
    if nanos < MILLI {
        return go_duration(rounded(1_000));
    }
    if nanos < SECOND {
        return go_duration(rounded(MILLI));
    }
    let seconds = nanos / SECOND;
    let minutes = seconds / 60;
    let hours = seconds / 3_600;
    let days = seconds / 86_400;
    let s = seconds % 60;
    let m = minutes % 60;
    let h = hours % 24;
    match (days / 365, days, hours, minutes) {
        (0, 0, 0, 0) => {
            let hundredths = (nanos + SECOND / 200) / (SECOND / 100);
            format!("{}.{:02}s", hundredths / 100, hundredths % 100)
        }
        (0, 0, 0, _) => format!("{m}m{s}s"),
        (0, 0, _, _) => format!("{h}h{m}m{s}s"),
        (0, _, _, _) => format!("{days}d{h}h{m}m{s}s"),
        (years, _, _, _) => format!("{years}y{}d{h}h{m}m{s}s", days % 365),
    }
}

/// Formats a duration of the API, which is in nanoseconds.
pub(crate) fn api_duration(nanos: i64) -> String {
    duration(Span(u64::try_from(nanos).unwrap_or(0)))
}

/// Formats the time of day as in the CLI's log: `09:00:00`.
pub(crate) fn clock(at: Time) -> String {
    format!("{:.0}", utc(at).time())
}

/// Formats a date and a time of day: `2026-01-05 09:00:00`.
pub(crate) fn date_time(at: DateTime) -> String {
    format!("{} {:.0}", at.date(), at.time())
}

/// Formats a time like Go's `StampMicro`: `Jan  5 09:00:00.250000`.
pub(crate) fn stamp_micro(at: Time) -> String {
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    let at = utc(at);
    format!("{} {:2} {:.6}", MONTHS[at.month() as usize - 1], at.day(), at.time())
}

/// Formats an RFC 3339 time of the API like Go's `%v`: `2026-01-05 09:00:00.25 +0000 UTC`.
pub(crate) fn go_time(text: &str) -> String {
    match text.split_once('T') {
        Some((date, time)) => format!("{date} {} +0000 UTC", time.trim_end_matches('Z')),
        None => text.to_owned(),
    }
}

/// Reads a size as the CLI does: `100`, `1K`, `1kb`, `1KiB`, `-1`; all units are powers of 1024.
pub fn parse_bytes(text: &str) -> Option<i64> {
    let end = text.find(|c: char| !c.is_ascii_digit() && c != '-').unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    let number: i64 = number.parse().ok()?;
    let exponent = match unit.trim().to_ascii_uppercase().as_str() {
        "" | "B" => 0,
        "K" | "KB" | "KIB" => 10,
        "M" | "MB" | "MIB" => 20,
        "G" | "GB" | "GIB" => 30,
        "T" | "TB" | "TIB" => 40,
        _ => return None,
    };
    number.checked_mul(1i64 << exponent)
}

/// Quotes a text like Go's `%q`.
pub(crate) fn quoted(text: &str) -> String {
    let mut quoted = String::from("\"");
    for c in text.chars() {
        match c {
            '"' => quoted.push_str("\\\""),
            '\\' => quoted.push_str("\\\\"),
            '\n' => quoted.push_str("\\n"),
            '\r' => quoted.push_str("\\r"),
            '\t' => quoted.push_str("\\t"),
            c => quoted.push(c),
        }
    }
    quoted.push('"');
    quoted
}

/// Parses a percentage below 100, such as `10%` or `10`.
pub(super) fn percent(text: &str) -> Option<Ratio> {
    let percent: u32 = text.strip_suffix('%').unwrap_or(text).parse().ok()?;
    (percent < 100).then(|| Ratio::percent(percent))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn sizes_are_humanized() {
        for (bytes, text) in [
            (0, "0 B"),
            (9, "9 B"),
            (1023, "1023 B"),
            (1024, "1.0 KiB"),
            (1536, "1.5 KiB"),
            (10 * 1024, "10 KiB"),
            (300_000, "293 KiB"),
            (1024 * 1024, "1.0 MiB"),
            (256 * 1024 * 1024, "256 MiB"),
            (u64::MAX, "16 EiB"),
        ] {
            assert_eq!(ibytes(bytes), text);
        }
        for (text, bytes) in [
            ("100", 100),
            ("1K", 1024),
            ("2kb", 2048),
            ("1MiB", 1 << 20),
            ("-1", -1),
            ("1 G", 1 << 30),
        ] {
            assert_eq!(parse_bytes(text), Some(bytes));
        }
        for bad in ["", "x", "1Q", "1.5K", "9999999999T"] {
            assert_eq!(parse_bytes(bad), None, "{bad}");
        }
    }

    #[test]
    fn durations_are_humanized() {
        for (nanos, text) in [
            (1_499, "1µs"),
            (250_400, "250µs"),
            (84_400_000, "84ms"),
            (4 * SECOND, "4.00s"),
            (4_996 * MILLI, "5.00s"),
            (120 * SECOND, "2m0s"),
            (517 * SECOND, "8m37s"),
            (3_600 * SECOND, "1h0m0s"),
            (90_061 * SECOND, "1d1h1m1s"),
            (366 * 86_400 * SECOND, "1y1d0h0m0s"),
        ] {
            assert_eq!(duration(Span(nanos)), text);
        }
    }

    #[test]
    fn times_are_formatted_as_in_the_cli() {
        assert_eq!(date_time(utc(Time(1))), "2026-01-05 09:00:00");
        assert_eq!(clock(Time(3_661 * SECOND)), "10:01:01");
        assert_eq!(go_time("2026-01-05T09:00:00.25Z"), "2026-01-05 09:00:00.25 +0000 UTC");
    }

    proptest! {
        #[test]
        fn anything_can_be_formatted(n in any::<u64>(), text in ".{0,40}") {
            let _ = (ibytes(n), duration(Span(n)), clock(Time(n >> 2)));
            let _ = (go_time(&text), parse_bytes(&text), quoted(&text));
        }
    }
}
