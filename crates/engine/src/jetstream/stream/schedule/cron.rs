//! Cron patterns of six fields, seconds first, as the message scheduler reads them.

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

const SECOND: i128 = 1_000_000_000;
/// The number of years after the current one in which the server searches for a match.
const MAX_SEARCH_YEARS: i16 = 5;
const MONTHS: &[&str] =
    &["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS: &[&str] = &["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/// A cron pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Cron {
    seconds: Field,
    minutes: Field,
    hours: Field,
    days: Field,
    months: Field,
    weekdays: Field,
}

/// A field of a cron pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Field {
    /// The matching values: bit `n` is set if `n` matches.
    bits: u64,
    /// True if the field is `*` or `?` without a step.
    is_wildcard: bool,
}

impl Cron {
    /// Reads a pattern, or one of the names for common ones.
    pub(super) fn parse(pattern: &str) -> Option<Self> {
        let pattern = match pattern {
            "@yearly" | "@annually" => "0 0 0 1 1 *",
            "@monthly" => "0 0 0 1 * *",
            "@weekly" => "0 0 0 * * 0",
            "@daily" | "@midnight" => "0 0 0 * * *",
            "@hourly" => "0 0 * * * *",
            pattern => pattern,
        };
        let fields: Vec<&str> = pattern.split_whitespace().collect();
        let [seconds, minutes, hours, days, months, weekdays] = fields[..] else { return None };
        Some(Self {
            seconds: Field::parse(seconds, 0, 59, &[])?,
            minutes: Field::parse(minutes, 0, 59, &[])?,
            hours: Field::parse(hours, 0, 23, &[])?,
            days: Field::parse(days, 1, 31, &[])?,
            months: Field::parse(months, 1, 12, MONTHS)?,
            weekdays: Field::parse(weekdays, 0, 6, WEEKDAYS)?,
        })
    }

    /// Returns the first time after this one at which the clocks of a zone show a match, in nanoseconds since
    /// 1970; none if there is none within five years. As in nats-server's `parseCron`, a time of day matches
    /// twice when the clocks go back over it, and not at all when they skip it.
    pub(super) fn next(&self, after: i128, zone: &TimeZone) -> Option<i128> {
        let second = i64::try_from(after.div_euclid(SECOND) + 1).ok()?;
        let mut at = Timestamp::from_second(second).ok()?;
        let last_year = zone.to_datetime(at).year() + MAX_SEARCH_YEARS;
        loop {
            let local = zone.to_datetime(at);
            if local.year() > last_year {
                return None;
            }
            let Some(wait) = self.time_to_skip(local) else { return Some(at.as_nanosecond()) };
            let later = at.checked_add(wait).ok()?;
            // The wait was measured on the local clock, so it holds only until that is changed.
            at = zone.following(at).next().map_or(later, |change| change.timestamp().min(later));
        }
    }

    /// Returns the rest of the day, hour, minute or second that does not match; none if all of them do.
    fn time_to_skip(&self, local: DateTime) -> Option<SignedDuration> {
        let unit_secs = if !self.has_day(local.date()) {
            86_400
        } else if !self.hours.has(local.hour()) {
            3_600
        } else if !self.minutes.has(local.minute()) {
            60
        } else if !self.seconds.has(local.second()) {
            1
        } else {
            return None;
        };
        let since_midnight = local.duration_since(local.start_of_day()).as_secs();
        Some(SignedDuration::from_secs(unit_secs - since_midnight % unit_secs))
    }

    /// Returns whether a date matches. As usual in cron, if both the day of the month and the weekday are
    /// restricted, one of them suffices.
    fn has_day(&self, date: Date) -> bool {
        let by_day = self.days.has(date.day());
        let by_weekday = self.weekdays.has(date.weekday().to_sunday_zero_offset());
        self.months.has(date.month())
            && if self.days.is_wildcard || self.weekdays.is_wildcard {
                by_day && by_weekday
            } else {
                by_day || by_weekday
            }
    }
}

impl Field {
    fn has(self, value: i8) -> bool {
        self.bits >> value & 1 == 1
    }

    /// Reads ranges separated by commas.
    fn parse(text: &str, low: u32, high: u32, names: &[&str]) -> Option<Self> {
        let mut field = Self { bits: 0, is_wildcard: false };
        for range in text.split(',').filter(|range| !range.is_empty()) {
            let part = Self::range(range, low, high, names)?;
            field.bits |= part.bits;
            field.is_wildcard |= part.is_wildcard;
        }
        Some(field)
    }

    /// Reads `*`, `?`, `5` or `1-5`, optionally with `/` and a step.
    fn range(text: &str, low: u32, high: u32, names: &[&str]) -> Option<Self> {
        let number = |text: &str| {
            let named = names.iter().position(|name| text.eq_ignore_ascii_case(name));
            named.map_or_else(|| text.parse().ok(), |at| Some(at as u32 + low))
        };
        let (range, step) = match text.split_once('/') {
            Some((range, step)) => (range, Some(step.parse::<u32>().ok().filter(|&n| n > 0)?)),
            None => (text, None),
        };
        let is_all = range == "*" || range == "?";
        let (from, to) = match range.split_once('-') {
            _ if is_all => (low, high),
            Some((from, to)) => (number(from)?, number(to)?),
            // A step without an end continues to the last value.
            None if step.is_some() => (number(range)?, high),
            None => (number(range)?, number(range)?),
        };
        if from < low || to > high || from > to {
            return None;
        }
        let step = step.unwrap_or(1);
        let bits = (from..=to).step_by(step as usize).fold(0, |bits, value| bits | 1 << value);
        Some(Self { bits, is_wildcard: is_all && step == 1 })
    }
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZoneDatabase;

    use super::*;
    use crate::nats::time::{parse_rfc3339, rfc3339_unix};

    fn next(pattern: &str, after: &str, zone: &str) -> Option<String> {
        let after = parse_rfc3339(after).unwrap();
        let zone = TimeZoneDatabase::bundled().get(zone).unwrap();
        let at = Cron::parse(pattern)?.next(after, &zone)?;
        Some(rfc3339_unix(at))
    }

    #[test]
    fn the_next_moment_is_found() {
        let cases = [
            ("*/10 * * * * *", "2026-01-05T09:00:00Z", "2026-01-05T09:00:10Z"),
            ("0 30 9-17 * * mon-fri", "2026-01-09T17:30:00Z", "2026-01-12T09:30:00Z"),
            ("@monthly", "2026-01-05T09:00:00Z", "2026-02-01T00:00:00Z"),
            ("@yearly", "2026-01-01T00:00:00Z", "2027-01-01T00:00:00Z"),
            ("@weekly", "2026-01-05T09:00:00Z", "2026-01-11T00:00:00Z"),
            ("0 0 0 29 2 *", "2026-01-05T09:00:00Z", "2028-02-29T00:00:00Z"),
            ("0 0 12 13 * fri", "2026-01-05T09:00:00Z", "2026-01-09T12:00:00Z"),
            ("5/20 0 0 * * ?", "2026-01-05T00:00:05Z", "2026-01-05T00:00:25Z"),
        ];
        for (pattern, after, at) in cases {
            assert_eq!(next(pattern, after, "UTC").as_deref(), Some(at), "{pattern}");
        }
        assert_eq!(next("0 0 0 31 2 *", "2026-01-05T09:00:00Z", "UTC"), None);
    }

    #[test]
    fn a_zone_has_its_own_midnight() {
        let midnight = |after, zone| next("@daily", after, zone).unwrap();
        assert_eq!(midnight("2026-01-05T09:00:00Z", "America/New_York"), "2026-01-06T05:00:00Z");
        assert_eq!(midnight("2026-07-05T09:00:00Z", "America/New_York"), "2026-07-06T04:00:00Z");
        assert_eq!(midnight("2026-07-05T09:00:00Z", "Europe/Berlin"), "2026-07-05T22:00:00Z");
        assert_eq!(midnight("2026-01-05T09:00:00Z", "Asia/Kathmandu"), "2026-01-05T18:15:00Z");
    }

    #[test]
    fn cairo_has_summer_time() {
        let nine = |after| next("0 0 9 * * *", after, "Africa/Cairo").unwrap();
        assert_eq!(nine("2026-01-05T00:00:00Z"), "2026-01-05T07:00:00Z");
        assert_eq!(nine("2026-07-01T00:00:00Z"), "2026-07-01T06:00:00Z");
    }

    #[test]
    fn a_repeated_hour_matches_twice_and_a_skipped_one_never() {
        for (pattern, after, at) in [
            // Berlin's clocks go back from 03:00 to 02:00 at 01:00 UTC.
            ("0 * * * * *", "2026-10-25T00:59:00Z", "2026-10-25T01:00:00Z"),
            ("0 30 2 * * *", "2026-10-24T12:00:00Z", "2026-10-25T00:30:00Z"),
            ("0 30 2 * * *", "2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"),
            ("0 30 2 * * *", "2026-10-25T01:30:00Z", "2026-10-26T01:30:00Z"),
            // They go forward from 02:00 to 03:00 at 01:00 UTC, so that day has 23 hours.
            ("0 * * * * *", "2026-03-29T00:59:00Z", "2026-03-29T01:00:00Z"),
            ("0 30 2 * * *", "2026-03-29T00:00:00Z", "2026-03-30T00:30:00Z"),
            ("0 0 0 * * mon", "2026-03-28T12:00:00Z", "2026-03-29T22:00:00Z"),
        ] {
            let found = next(pattern, after, "Europe/Berlin");
            assert_eq!(found.as_deref(), Some(at), "{pattern} after {after}");
        }
    }

    #[test]
    fn the_search_skips_no_match_around_changes_of_the_clocks() {
        // A change by an hour, one by half an hour, and two at midnight.
        for name in ["America/New_York", "Australia/Lord_Howe", "Africa/Cairo", "America/Santiago"]
        {
            let zone = TimeZoneDatabase::bundled().get(name).unwrap();
            for change in zone.following("2026-01-01T00:00:00Z".parse().unwrap()).take(2) {
                let start = change.timestamp() - SignedDuration::from_hours(30);
                for pattern in ["0 15,45 0-2,23 * * *", "0 0 0 * * mon,sat", "0 0 * * * sun,fri"] {
                    let cron = Cron::parse(pattern).unwrap();
                    let quarters = (1..300).map(|n| start + SignedDuration::from_mins(15 * n));
                    let mut last = start.as_nanosecond();
                    for at in
                        quarters.filter(|at| cron.time_to_skip(zone.to_datetime(*at)).is_none())
                    {
                        assert_eq!(cron.next(last, &zone), Some(at.as_nanosecond()), "{name} {at}");
                        last = at.as_nanosecond();
                    }
                    assert_ne!(last, start.as_nanosecond(), "{name}: {pattern} never matched");
                }
            }
        }
    }

    #[test]
    fn what_is_no_pattern_is_refused() {
        for pattern in [
            "",
            "* * * * *",
            "60 * * * * *",
            "* * * 0 * *",
            "5-1 * * * * *",
            "*/0 * * * * *",
            "x * * * * *",
        ] {
            assert_eq!(Cron::parse(pattern), None, "{pattern}");
        }
    }
}
