//! The chart of a playground: one value over the last minute, and the uses of controls in that time.

use std::sync::Arc;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_lesson::chart::Chart;
use windtunnel_lesson::condition::ConditionValueKind;
use windtunnel_query::format::spoken;
use windtunnel_text::grouped;

/// The use of a control, as a chart marks it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChartMark {
    /// The virtual time of the use.
    pub at: Time,
    /// The new value, or the label of a button.
    pub text: String,
}

/// A chart at one moment. Its durations are in nanoseconds, and `None` stands for no value.
#[derive(Debug, Clone, PartialEq)]
pub struct ChartView {
    /// The chart as its author wrote it.
    pub chart: Arc<Chart>,
    /// The current value.
    pub value: Option<u64>,
    /// The virtual time at the end of its line.
    pub now: Time,
    /// The time that the stage shows, if that is earlier. `value` is that of this time.
    pub cursor: Option<Time>,
    /// The virtual time of the first sample.
    pub first_at: Time,
    /// The samples, oldest first, one for each [`Self::INTERVAL`].
    pub samples: Vec<Option<u64>>,
    /// The marks, oldest first.
    pub marks: Vec<ChartMark>,
    /// Its least width, in pixels.
    pub width: f64,
}

impl ChartView {
    /// The most virtual time that a chart shows.
    pub const WINDOW: Span = Span::secs(60);
    /// The virtual time for which it has room at first.
    const MIN_WINDOW: Span = Span::secs(20);
    /// The virtual time between two samples.
    pub const INTERVAL: Span = Span::millis(250);

    /// Returns the current value as text.
    pub fn value_text(&self) -> String {
        self.value.map_or_else(|| "none".to_owned(), |value| self.format(value))
    }

    /// Returns what a screen reader says instead of the picture.
    pub fn description(&self) -> String {
        let values = || self.samples.iter().flatten().chain(&self.value);
        let range = match values().min().zip(values().max()) {
            None => "no value".to_owned(),
            Some((least, most)) if least == most => self.format(*most),
            Some((least, most)) => {
                format!("between {} and {}", self.format(*least), self.format(*most))
            }
        };
        let marks: Vec<&str> = self.marks.iter().map(|mark| mark.text.as_str()).collect();
        if marks.is_empty() {
            return format!("In the last minute: {range}.");
        }
        format!("In the last minute: {range}. Your changes: {}.", marks.join(", "))
    }

    /// Returns whether its values are durations.
    pub fn has_durations(&self) -> bool {
        self.chart.query.kind() == ConditionValueKind::Span
    }

    /// Returns the place of a time, from 0 to 1. A young chart grows from the left, so that its first seconds
    /// can be seen.
    pub fn place(&self, at: Time) -> f64 {
        let shown = self.now.since(self.first_at).min(Self::WINDOW);
        let age = self.now.since(at).min(shown);
        let whole = shown.max(Self::MIN_WINDOW);
        (shown.as_nanos() - age.as_nanos()) as f64 / whole.as_nanos() as f64
    }

    fn format(&self, value: u64) -> String {
        if self.has_durations() { spoken(Span::nanos(value)) } else { grouped(value) }
    }
}
