//! Conversions between virtual time and the signed nanoseconds of configurations and requests.

use crate::kernel::{Span, Time};

/// Returns the end of a time span that starts now; now, if the span is negative.
pub(super) fn after(now: Time, nanos: i64) -> Time {
    now + Span(u64::try_from(nanos).unwrap_or(0))
}

/// Converts a virtual time to signed nanoseconds.
pub(super) fn nanos(at: Time) -> i64 {
    i64::try_from(at.0).unwrap_or(i64::MAX)
}
