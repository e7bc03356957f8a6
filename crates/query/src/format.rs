//! Times, sizes and the properties of links in readable form.

use windtunnel_engine::kernel::{LinkSpec, Span, Time};

/// Returns minutes, seconds and milliseconds: `00:04.312`. From an hour on, hours as well.
pub fn clock(now: Time) -> String {
    let millis = now.0 / 1_000_000;
    let minutes = millis / 60_000;
    let seconds = millis / 1_000 % 60;
    let tail = format!("{seconds:02}.{:03}", millis % 1_000);
    match minutes / 60 {
        0 => format!("{minutes:02}:{tail}"),
        hours => format!("{hours}:{:02}:{tail}", minutes % 60),
    }
}

/// Returns a time in seconds: `4.312 s`, or `4.312084 s` if `with_micros` is true.
pub fn seconds(at: Time, with_micros: bool) -> String {
    let micros = at.0 / 1_000;
    let seconds = micros / 1_000_000;
    let rest = micros % 1_000_000;
    if with_micros {
        format!("{seconds}.{rest:06} s")
    } else {
        format!("{seconds}.{:03} s", rest / 1_000)
    }
}

/// Formats a duration: `0.4 s`, `12 s`, `3 min 5 s`, or `just now` below a millisecond.
pub fn age(span: Span) -> String {
    let millis = span.as_millis();
    match millis {
        0 => "just now".to_owned(),
        1..=99 => format!("{millis} ms"),
        100..=9_999 => format!("{}.{} s", millis / 1_000, millis % 1_000 / 100),
        10_000..=59_999 => format!("{} s", millis / 1_000),
        60_000..=3_599_999 => format!("{} min {} s", millis / 60_000, millis / 1_000 % 60),
        _ => format!("{} h {} min", millis / 3_600_000, millis / 60_000 % 60),
    }
}

/// Returns a length of time without units that are zero: `250 µs`, `500 ms`, `30 s`, `5 min`, `2 h`.
pub fn brief(span: Span) -> String {
    if span < Span::secs(1) {
        return span.to_string();
    }
    let seconds = span.as_millis() / 1_000;
    let has_tenths = span.as_millis() % 1_000 >= 100;
    match seconds {
        0..10 if !has_tenths => format!("{seconds} s"),
        60..3_600 if seconds.is_multiple_of(60) => format!("{} min", seconds / 60),
        3_600.. if (seconds / 60).is_multiple_of(60) => format!("{} h", seconds / 3_600),
        _ => age(span),
    }
}

/// Returns a measured time, rounded as people say it: `15 ms`, `2.5 s`, `32 s`, `4 min`.
pub fn spoken(span: Span) -> String {
    let unit = match span.as_millis() {
        0 => Span::micros(100),
        1..100 => Span::millis(1),
        100..1_000 => Span::millis(10),
        1_000..5_000 => Span::millis(100),
        5_000..180_000 => Span::secs(1),
        _ => Span::secs(60),
    };
    brief(Span(span.0.saturating_add(unit.0 / 2) / unit.0 * unit.0))
}

/// Formats a remaining time, rounded up to whole seconds.
pub fn time_left(span: Span) -> String {
    brief(Span::secs(span.0.div_ceil(1_000_000_000)))
}

/// Returns a number of bytes: `12 B`, `1.5 KiB`, `128 KiB`.
pub fn size(bytes: u64) -> String {
    const UNITS: [(u64, &str); 3] = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")];
    for (unit, name) in UNITS {
        if bytes >= unit {
            let tenths = bytes.saturating_mul(10) / unit;
            return match tenths % 10 {
                0 => format!("{} {name}", tenths / 10),
                rest => format!("{}.{rest} {name}", tenths / 10),
            };
        }
    }
    format!("{bytes} B")
}

/// Formats a latency or jitter. Zero is "0 ms", to match the usual values.
pub fn format_delay(span: Span) -> String {
    if span == Span::ZERO { "0 ms".to_owned() } else { span.to_string() }
}

/// Returns the properties of a link in a few words: "84 ms", "84 ms + 5 ms · 20 % lost".
pub fn link_properties(spec: &LinkSpec) -> String {
    let mut text = format_delay(spec.latency);
    if spec.jitter.0 > 0 {
        text.push_str(&format!(" + {}", spec.jitter));
    }
    if spec.loss.numerator > 0 {
        text.push_str(&format!(" · {} lost", loss(spec)));
    }
    if spec.bandwidth > 0 {
        text.push_str(&format!(" · {}/s", size(spec.bandwidth)));
    }
    text
}

/// Formats a link's packet loss as a percentage: "20 %", "0.5 %".
pub fn loss(spec: &LinkSpec) -> String {
    let percent = f64::from(spec.loss.numerator) / f64::from(spec.loss.denominator.max(1)) * 100.0;
    if percent >= 1.0 || percent == 0.0 {
        format!("{} %", percent.round())
    } else {
        format!("{} %", (percent * 10.0).round() / 10.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_written_as_on_the_playback_bar() {
        assert_eq!(clock(Time(4_312_084_000)), "00:04.312");
        assert_eq!(clock(Time(3_661_000_000_000)), "1:01:01.000");
        assert_eq!(seconds(Time(4_312_084_000), false), "4.312 s");
        assert_eq!(age(Span::millis(400)), "0.4 s");
        assert_eq!(age(Span::secs(185)), "3 min 5 s");
        for (span, text) in [(500, "500 ms"), (60_000, "1 min"), (3_600_000, "1 h")] {
            assert_eq!(brief(Span::millis(span)), text);
        }
        assert_eq!(brief(Span::micros(500)), "500 µs");
        let brief = [Span::secs(5), Span::secs(30), Span::secs(3_600)].map(brief);
        assert_eq!(brief, ["5 s", "30 s", "1 h"]);
    }

    #[test]
    fn sizes_are_readable() {
        assert_eq!(size(210), "210 B");
        assert_eq!(size(1_536), "1.5 KiB");
        assert_eq!(size(200 << 10), "200 KiB");
        assert_eq!(size(64 << 20), "64 MiB");
    }
}
