//! The clock of playing: the part of the way to the next event that is behind the cursor.

use crate::kernel::{Span, Time};
use crate::view::player::timeline::Timeline;
use crate::view::stage::motion::{self, Flight};

/// The progress since the cursor came to its position.
#[derive(Debug, Default)]
pub(super) struct Clock {
    /// The remaining time for which the picture rests after a hop.
    pub(super) dwell_ms: f64,
    /// The screen time since anything shown was in flight …
    pub(super) idle_ms: f64,
    /// … and the virtual time at which that began.
    pub(super) idle_since: Option<Time>,
    /// The fraction of a nanosecond that is still to pass.
    pub(super) carry_ns: f64,
    /// The shown frames in flight; none if they must be computed again.
    flights: Option<Vec<Flight>>,
}

impl Clock {
    /// Returns the shown frames in flight.
    pub(super) fn flights(&mut self, timeline: &Timeline) -> &[Flight] {
        self.flights.get_or_insert_with(|| motion::flights(timeline.world(), timeline.filter()))
    }

    /// Returns whether they are computed for the current position.
    pub(super) const fn knows_flights(&self) -> bool {
        self.flights.is_some()
    }

    pub(super) fn forget_flights(&mut self) {
        self.flights = None;
    }

    /// Returns the latency of the shown frame that arrives next; none if none is in flight.
    pub(super) fn next_flight(&mut self, timeline: &Timeline) -> Option<Span> {
        let flights = self.flights(timeline).iter();
        let first = flights.filter(|f| f.arrives < Time::MAX).min_by_key(|f| f.arrives);
        let latency = first.map(|flight| flight.arrives.since(flight.leaves));
        if latency.is_none() && self.idle_since.is_none() {
            self.idle_since = Some(timeline.world().now());
            self.idle_ms = 0.0;
        }
        latency
    }

    pub(super) fn is_idle_for(&self, patience: Span, timeline: &Timeline) -> bool {
        let now = timeline.world().now();
        // Known hops are worth waiting for.
        let known = !timeline.later_hops().is_empty();
        !known && self.idle_since.is_some_and(|since| now.since(since) > patience)
    }

    /// Returns the whole nanoseconds; the rest is carried over to the next call.
    pub(super) fn whole_nanos(&mut self, nanos: f64) -> Span {
        self.carry_ns += nanos;
        let whole = self.carry_ns.floor().clamp(0.0, 1e18);
        self.carry_ns -= whole;
        Span(whole as u64)
    }
}
