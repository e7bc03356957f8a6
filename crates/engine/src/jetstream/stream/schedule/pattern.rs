//! The pattern of a schedule: the value of `Nats-Schedule`.

use jiff::tz::{TimeZone, TimeZoneDatabase};

use super::cron::Cron;
use crate::nats::time::{parse_go_duration, parse_rfc3339};

const SECOND: i128 = 1_000_000_000;

/// The times at which scheduled messages are due.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Pattern {
    /// `@at <RFC 3339>`: once; in nanoseconds since 1970.
    At(i128),
    /// `@every <duration>`: repeatedly; in nanoseconds.
    Every(i128),
    /// A cron pattern in a time zone.
    Cron(Cron, TimeZone),
}

/// The reason why a pattern is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PatternError {
    /// The pattern is invalid, or does not allow a time zone.
    Pattern,
    /// The time zone is unknown.
    Zone,
}

impl Pattern {
    /// Reads a pattern, with the time zone from its own header.
    pub(super) fn parse(text: &str, zone: Option<&str>) -> Result<Self, PatternError> {
        let parsed_zone = zone.map(|name| time_zone(name).ok_or(PatternError::Zone)).transpose()?;
        if let Some(at) = text.strip_prefix("@at ") {
            if zone.is_some() {
                return Err(PatternError::Pattern);
            }
            return parse_rfc3339(at).map(Self::At).ok_or(PatternError::Pattern);
        }
        if let Some(every) = text.strip_prefix("@every ") {
            let every = parse_go_duration(every).ok().map(i128::from);
            let every = every.filter(|&every| zone.is_none() && every >= SECOND);
            return every.map(Self::Every).ok_or(PatternError::Pattern);
        }
        let cron = Cron::parse(text).ok_or(PatternError::Pattern)?;
        Ok(Self::Cron(cron, parsed_zone.unwrap_or(TimeZone::UTC)))
    }

    /// Returns the next time it is due, if it was stored or due at `from`; all in nanoseconds since 1970.
    pub(super) fn next(&self, from: i128) -> Option<i128> {
        match self {
            Self::At(at) => Some(*at),
            // The interval counts from the nearest whole second.
            Self::Every(every) => Some((from + SECOND / 2).div_euclid(SECOND) * SECOND + every),
            Self::Cron(cron, zone) => cron.next(from, zone),
        }
    }

    /// Returns whether it is due more than once.
    pub(super) fn repeats(&self) -> bool {
        !matches!(self, Self::At(_))
    }
}

/// Looks up a zone in the embedded IANA database. The system's is never used, so that a world runs alike on
/// every machine.
pub(super) fn time_zone(name: &str) -> Option<TimeZone> {
    // Go's name for the zone of the machine; simulated servers run in UTC.
    if name == "Local" {
        return Some(TimeZone::UTC);
    }
    // jiff ignores the case of letters; for nats-server's `loadMessageScheduleLocation`, the name is that of
    // a file.
    TimeZoneDatabase::bundled().get(name).ok().filter(|zone| zone.iana_name() == Some(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_are_read() {
        let every = Pattern::parse("@every 1m", None).unwrap();
        assert_eq!(every.next(5 * SECOND + 1), Some(65 * SECOND));
        assert!(every.repeats());
        let at = Pattern::parse("@at 1970-01-01T00:00:07Z", None).unwrap();
        assert_eq!((at.next(0), at.repeats()), (Some(7 * SECOND), false));
        assert!(Pattern::parse("@daily", Some("Europe/Berlin")).is_ok());
    }

    #[test]
    fn every_zone_is_known_by_its_exact_name() {
        for name in TimeZoneDatabase::bundled().available() {
            assert!(time_zone(name.as_str()).is_some(), "{name}");
        }
        for name in ["europe/berlin", "utc", "local", "Etc/Unknown", "+01:00"] {
            assert_eq!(time_zone(name), None, "{name}");
        }
    }

    #[test]
    fn wrong_patterns_are_told_from_wrong_zones() {
        for text in ["@every 500ms", "@every soon", "@at noon", "@never", "* * *"] {
            assert_eq!(Pattern::parse(text, None), Err(PatternError::Pattern), "{text}");
        }
        assert_eq!(Pattern::parse("@daily", Some("Nowhere")), Err(PatternError::Zone));
        let with_zone = Pattern::parse("@every 1m", Some("UTC"));
        assert_eq!(with_zone, Err(PatternError::Pattern));
    }
}
