//! The axes of the charts: their ranges, and ticks at round numbers.

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_model::rounded;
use windtunnel_shapes::plot::round_up;

/// The number of intervals between the ticks of the time axis, at most.
const MAX_TICK_INTERVALS: f64 = 4.0;
/// From this length on, the time axis is labelled in minutes.
const MINUTES_FROM: Span = Span::secs(240);

/// The virtual time that a chart shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimeAxis {
    from: Time,
    to: Time,
    tick: Span,
    /// The unit of the labels.
    unit: Span,
    /// The symbol of that unit.
    symbol: &'static str,
}

impl TimeAxis {
    /// Returns an axis that covers a time. It ends at a tick, so it seldom changes during playback.
    pub(super) fn new(from: Time, to: Time) -> Self {
        let length = to.since(from).max(Span::secs(1));
        let (unit, symbol) =
            if length < MINUTES_FROM { (Span::secs(1), "s") } else { (Span::secs(60), "min") };
        let units = round_up(length.0 as f64 / unit.0 as f64 / MAX_TICK_INTERVALS);
        let tick = Span((units * unit.0 as f64).round() as u64);
        Self {
            from,
            to: Time((from + length).0.div_ceil(tick.0).saturating_mul(tick.0)),
            tick,
            unit,
            symbol,
        }
    }

    /// Returns the place of a time, from 0 to 1.
    pub(super) fn place(&self, at: Time) -> f64 {
        (at.since(self.from).0 as f64 / self.to.since(self.from).0 as f64).min(1.0)
    }

    /// Returns the time at a place from 0 to 1.
    pub fn time_at(&self, place: f64) -> Time {
        self.from + Span((place.clamp(0.0, 1.0) * self.to.since(self.from).0 as f64) as u64)
    }

    /// Returns the places and the labels of the ticks.
    pub(super) fn ticks(&self) -> impl Iterator<Item = (f64, String)> {
        (self.from.0.div_ceil(self.tick.0)..=self.to.0 / self.tick.0).map(|number| {
            let at = Time(number * self.tick.0);
            (
                self.place(at),
                format!("{} {}", rounded(at.0 as f64 / self.unit.0 as f64, 1), self.symbol),
            )
        })
    }
}
