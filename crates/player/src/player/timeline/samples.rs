//! The samples of a playground's chart. They are taken at fixed virtual times, whenever the cursor passes
//! one, so they do not depend on the frame rate, and a skip or a replay gives the same ones as the clock.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use windtunnel_engine::kernel::Time;
use windtunnel_lesson::chart::Chart;
use windtunnel_lesson::condition::ConditionValueKind;
use windtunnel_model::{ChartMark, ChartView};

use super::{Cursor, Timeline};

/// The virtual time between two samples, in nanoseconds.
const INTERVAL_NS: u64 = ChartView::INTERVAL.as_nanos();
/// The number of intervals that a chart shows.
const SHOWN_INTERVALS: u64 = ChartView::WINDOW.as_nanos() / INTERVAL_NS;
/// The most samples of a branch: those of an hour.
const MAX_SAMPLES: u64 = 60 * SHOWN_INTERVALS;
/// The most marks of a branch.
const MAX_MARKS: usize = 200;

/// The data of a chart on one branch.
#[derive(Debug, Clone, Default)]
pub(super) struct Samples {
    /// The values by the number of their interval. Each is from before the events at its beginning.
    values: BTreeMap<u64, Option<u64>>,
    /// The uses of controls, oldest first, each with the position before its first input.
    marks: VecDeque<(u64, ChartMark)>,
}

/// Returns the number of the interval that contains a time.
const fn interval_of(at: Time) -> u64 {
    at.0 / INTERVAL_NS
}

impl Samples {
    /// Removes everything after a place.
    pub(super) fn truncate(&mut self, end: Cursor) {
        self.forget_values_after(end.at);
        self.marks.retain(|(position, _)| *position < end.position);
    }

    /// Removes the values after a time.
    pub(super) fn forget_values_after(&mut self, at: Time) {
        self.values.split_off(&(interval_of(at) + 1));
    }

    /// Adds a value. If there are too many then, removes one at the end that is further from it.
    fn insert(&mut self, number: u64, value: Option<u64>) {
        self.values.insert(number, value);
        if self.values.len() as u64 <= MAX_SAMPLES {
            return;
        }
        let first = self.values.keys().next().copied().unwrap_or(number);
        if number - first > MAX_SAMPLES / 2 {
            self.values.pop_first();
        } else {
            self.values.pop_last();
        }
    }
}

impl Timeline {
    /// Returns the chart that is sampled, if there is one.
    pub(crate) const fn chart(&self) -> Option<&Arc<Chart>> {
        self.chart.as_ref()
    }

    /// Samples a chart from now on.
    pub(crate) fn set_chart(&mut self, chart: Option<Arc<Chart>>) {
        self.chart = chart;
    }

    /// Marks the use of a control in the chart, at the cursor.
    pub(crate) fn add_chart_mark(&mut self, text: &str) {
        if self.chart.is_none() {
            return;
        }
        let Cursor { position, at } = self.cursor();
        let marks = &mut self.state_mut().samples.marks;
        if marks.len() == MAX_MARKS {
            marks.pop_front();
        }
        marks.push_back((position, ChartMark { at, text: text.to_owned() }));
    }

    /// Removes the latest mark of the chart.
    pub(crate) fn remove_chart_mark(&mut self) {
        self.state_mut().samples.marks.pop_back();
    }

    /// Returns the chart up to a time at or shortly before the cursor. Unless `is_exact`, its value may be
    /// that of the last sample. If `end` is later than that time, the line goes on to `end`, and has a cursor.
    pub(crate) fn chart_view(
        &self,
        now: Time,
        end: Time,
        width: f64,
        is_exact: bool,
    ) -> Option<ChartView> {
        let chart = Arc::clone(self.chart.as_ref()?);
        let cursor = (end > now).then_some(now);
        let now = end.clamp(now, now + ChartView::WINDOW);
        let Samples { values, marks } = &self.branches[self.branch().0].samples;
        let last = interval_of(now);
        let oldest = values.range(..=last).next().map_or(last, |(number, _)| *number);
        let first = last.saturating_sub(SHOWN_INTERVALS).max(oldest);
        let mut samples = vec![None; (last - first + 1) as usize];
        for (number, value) in values.range(first..=last) {
            samples[(number - first) as usize] = *value;
        }
        let value = match values.get(&interval_of(cursor.unwrap_or(now))) {
            Some(sample) if !is_exact => *sample,
            _ => chart.value(self.world()),
        };
        let marks = marks.iter().filter(|(position, mark)| {
            let is_reached = match cursor {
                Some(_) => mark.at <= now,
                None => *position < self.world().position(),
            };
            is_reached && now.since(mark.at) <= ChartView::WINDOW
        });
        let marks = marks.map(|(_, mark)| mark.clone()).collect();
        let first_at = Time(first * INTERVAL_NS);
        Some(ChartView { chart, value, now, cursor, first_at, samples, marks, width })
    }

    /// Lets time pass from sample to sample, up to `limit` or to the next event or input.
    pub(super) fn sample_until(&mut self, limit: Time) {
        let Some(chart) = &self.chart else { return };
        let end = self.history.next_at().map_or(limit, |next| next.min(limit));
        let last = interval_of(end);
        let first = (interval_of(self.world().now()) + 1).max(last.saturating_sub(MAX_SAMPLES));
        let samples = &mut self.branches[self.history.current().0].samples;
        let mut latest = None;
        for number in first..=last {
            if samples.values.contains_key(&number) {
                continue;
            }
            self.history.idle_until(Time(number * INTERVAL_NS));
            let value = match latest {
                // Only a duration can change while nothing happens.
                Some(value) if chart.query.kind() != ConditionValueKind::Span => value,
                _ => chart.value(self.history.cursor()),
            };
            latest = Some(value);
            samples.insert(number, value);
        }
    }

    /// Takes the samples that are due before the next event or input.
    pub(super) fn sample_until_next(&mut self) {
        if self.chart.is_some()
            && let Some(next) = self.history.next_at()
        {
            self.sample_until(next);
        }
    }
}
