//! The diagram's time axis. It is not to scale, so that a hop in a rack and a hop over an ocean are both
//! readable, and idle stretches take hardly any room.

use windtunnel_engine::kernel::{Span, Time};

/// The width of an idle stretch. It leaves room for the label with the stretch's duration.
pub(crate) const IDLE_WIDTH: f64 = 52.0;
/// The shortest time that counts as an idle stretch.
const MIN_IDLE_TIME: Span = Span::millis(5);
/// The cursor's rightmost place, as a part of the width.
const MAX_CURSOR_FRACTION: f64 = 0.78;

/// The least factor by which the latest exchange of messages is narrowed to fit the axis.
const MIN_SCALE: f64 = 0.35;

/// A time in which nothing is under way, drawn shorter than it is.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct IdleStretch {
    /// The left edge.
    pub(crate) x: f64,
    pub(crate) w: f64,
    /// The real length.
    pub(crate) span: Span,
}

/// A piecewise linear map from virtual time to a place on the axis.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Axis {
    /// The moments at which something happens, each with its x coordinate; the axis is linear between them.
    knots: Vec<(Time, f64)>,
    pub(crate) idle_gaps: Vec<IdleStretch>,
    left: f64,
    right: f64,
}

impl Axis {
    /// Creates an axis that begins at `x0` and is `width` wide. `times` are the moments at which something
    /// happens, in order; `idle(n)` returns whether nothing was under way between the `n`th and the next one.
    pub(crate) fn new(
        times: &[Time],
        idle: impl Fn(usize) -> bool,
        cursor: Time,
        x0: f64,
        width: f64,
    ) -> Self {
        let mut axis = Self { left: x0, right: x0 + width, ..Self::default() };
        let is_idle =
            |n: usize, gap: Span| idle(n) && gap >= MIN_IDLE_TIME && busy_width(gap) > IDLE_WIDTH;
        // The messages since the last idle stretch belong together, so they should all be in view.
        let gaps = times.windows(2).enumerate().filter(|(_, pair)| pair[1] <= cursor).rev();
        let gaps = gaps.map(|(n, pair)| (n, pair[1].since(pair[0])));
        let latest = gaps.take_while(|(n, gap)| !is_idle(*n, *gap));
        let needed: f64 = latest.map(|(_, gap)| busy_width(gap)).sum();
        let room = MAX_CURSOR_FRACTION * width - IDLE_WIDTH;
        let scale = if needed > room && needed * MIN_SCALE <= room { room / needed } else { 1.0 };
        let mut x = 0.0;
        let mut idle_gaps = Vec::new();
        for (n, &at) in times.iter().enumerate() {
            if let Some(&(before, _)) = axis.knots.last() {
                let gap = at.since(before);
                if is_idle(n - 1, gap) {
                    idle_gaps.push(IdleStretch { x, w: IDLE_WIDTH, span: gap });
                    x += IDLE_WIDTH;
                } else {
                    x += busy_width(gap) * scale;
                }
            }
            axis.knots.push((at, x));
        }
        // Time that has passed since the last thing happened.
        if let Some(&(last, end)) = axis.knots.last()
            && cursor > last
        {
            let gap = cursor.since(last);
            let gap_width = busy_width(cursor.since(last)).min(IDLE_WIDTH);
            if gap >= MIN_IDLE_TIME && gap_width >= IDLE_WIDTH {
                idle_gaps.push(IdleStretch { x: end, w: gap_width, span: gap });
            }
            axis.knots.push((cursor, end + gap_width));
        }
        let cursor_x = axis.place(cursor);
        let shift = (cursor_x - MAX_CURSOR_FRACTION * width).max(0.0);
        for (_, place) in &mut axis.knots {
            *place += x0 - shift;
        }
        axis.idle_gaps = idle_gaps
            .into_iter()
            .map(|gap| IdleStretch { x: gap.x + x0 - shift, ..gap })
            .filter(|gap| gap.x >= axis.left && gap.x + gap.w <= axis.right)
            .collect();
        axis
    }

    /// Returns the place of a moment, also beyond the edges.
    pub(crate) fn x(&self, at: Time) -> f64 {
        if self.knots.is_empty() { self.left } else { self.place(at) }
    }

    /// Returns whether a place is on the axis.
    pub(crate) fn shows(&self, x: f64) -> bool {
        x >= self.left - 0.5 && x <= self.right + 0.5
    }

    /// Returns the first and the last moment on the axis at which something happens.
    pub(crate) fn window(&self) -> (Time, Time) {
        let mut shown = self.knots.iter().filter(|(_, x)| self.shows(*x)).map(|(at, _)| *at);
        let first = shown.next().unwrap_or_default();
        (first, shown.next_back().unwrap_or(first))
    }

    /// Returns the moments on the axis at which something happens, with their places.
    pub(crate) fn moments(&self) -> impl Iterator<Item = (Time, f64)> {
        self.knots.iter().copied().filter(|(_, x)| self.shows(*x))
    }

    fn place(&self, at: Time) -> f64 {
        let next = self.knots.partition_point(|(time, _)| *time < at);
        match (next.checked_sub(1).and_then(|n| self.knots.get(n)), self.knots.get(next)) {
            (Some(&(t0, x0)), Some(&(t1, x1))) => {
                let part = at.since(t0).0 as f64 / t1.since(t0).0.max(1) as f64;
                x0 + (x1 - x0) * part
            }
            (None, Some(&(_, x))) | (Some(&(_, x)), None) => x,
            (None, None) => 0.0,
        }
    }
}

/// Returns the width of a stretch that is not idle: it grows with the logarithm of the time.
fn busy_width(gap: Span) -> f64 {
    if gap == Span::ZERO {
        return 0.0;
    }
    (9.0 + 27.0 * (1.0 + gap.0 as f64 / 30_000.0).log10()).min(160.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(n: u64) -> Time {
        Time(n * 1_000_000)
    }

    #[test]
    fn time_runs_to_the_right_and_idle_stretches_are_narrow() {
        let times = [ms(0), ms(1), ms(2), ms(30_002), ms(30_003)];
        let axis = Axis::new(&times, |n| n == 2, ms(30_003), 100.0, 600.0);
        let places: Vec<f64> = times.iter().map(|&at| axis.x(at)).collect();
        assert!(places.windows(2).all(|pair| pair[0] < pair[1]), "{places:?}");
        assert_eq!(places[0], 100.0);
        assert_eq!(places[3] - places[2], IDLE_WIDTH);
        assert_eq!(axis.idle_gaps.len(), 1);
        assert_eq!(axis.idle_gaps[0].span, Span::secs(30));
    }

    #[test]
    fn the_time_since_the_last_event_is_an_idle_stretch() {
        let times = [ms(0), ms(1), ms(251), ms(252)];
        let axis = Axis::new(&times, |n| n == 1, ms(6_252), 100.0, 600.0);
        let spans: Vec<Span> = axis.idle_gaps.iter().map(|gap| gap.span).collect();
        assert_eq!(spans, [Span::millis(250), Span::secs(6)]);
        assert!(axis.idle_gaps.iter().all(|gap| gap.w == IDLE_WIDTH));
    }

    #[test]
    fn the_cursor_stays_in_view_however_much_happened() {
        let times: Vec<Time> = (0..200).map(ms).collect();
        for cursor in [0, 3, 57, 199] {
            let axis = Axis::new(&times, |_| false, ms(cursor), 100.0, 600.0);
            let x = axis.x(ms(cursor));
            assert!(
                (100.0..=100.0 + MAX_CURSOR_FRACTION * 600.0 + 0.01).contains(&x),
                "{cursor}: {x}"
            );
        }
    }

    #[test]
    fn the_latest_exchange_is_narrowed_to_stay_in_view() {
        let times = [ms(0), ms(200), ms(201), ms(202), ms(402)];
        let axis = Axis::new(&times, |_| false, ms(450), 100.0, 290.0);
        assert_eq!(axis.window().0, ms(0));
    }

    #[test]
    fn an_empty_axis_places_the_cursor_at_its_left_edge() {
        let axis = Axis::new(&[], |_| false, ms(5), 100.0, 600.0);
        assert_eq!(axis.x(ms(5)), 100.0);
        assert_eq!(axis.window(), (Time::ZERO, Time::ZERO));
    }
}
