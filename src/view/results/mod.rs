//! The results of one run, or of two side by side: the table of counts, the charts, and what a click on
//! either lists.

mod axis;
mod chart;
mod listing;
#[cfg(test)]
mod tests;

use crate::kernel::{Span, Time};
use crate::view::base::format::{brief, grouped};
use crate::world::results::{Count, Results};

pub use axis::TimeAxis;
pub use chart::{Chart, ChartKind};
pub use listing::{Listing, ListingRow, Target};

/// What makes two publishes the same message, in one sentence.
pub const SAME_MESSAGE: &str = "Two publishes are the same message if they share a Nats-Msg-Id, or if the \
    second is a retry or a fault's copy of the first; equal payloads are not enough.";

/// The runs whose results are shown.
#[derive(Debug, Clone, Default)]
pub struct Runs {
    /// One or two runs, with their names. The second is drawn dashed.
    pub all: Vec<(String, Results)>,
    /// The index of the run that is on the stage.
    pub on_stage: usize,
    /// The time of the cursor.
    pub cursor: Time,
    /// The latest time that the run on the stage has reached.
    pub reached: Time,
}

/// A row of the table of counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountRow {
    /// The count.
    pub count: Count,
    /// Its value in each run.
    pub cells: Vec<CountCell>,
    /// True if the runs show different values.
    pub differs: bool,
}

/// The value of a count in one run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CountCell {
    /// The value: "1,284", "5.2 s".
    pub text: String,
    /// True if it says that something went wrong.
    pub is_trouble: bool,
}

impl Runs {
    /// Returns the names of the runs.
    pub fn names(&self) -> Vec<String> {
        self.all.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Returns a row of the table.
    pub fn row(&self, count: Count) -> CountRow {
        let cell = |(_, results): &(String, Results)| {
            let value = results.count(count);
            let text = match count {
                Count::LongestOutage if value == 0 => "none".to_owned(),
                Count::LongestOutage => length(Span(value)),
                _ => grouped(value),
            };
            CountCell { text, is_trouble: count.is_trouble() && value > 0 }
        };
        let cells: Vec<CountCell> = self.all.iter().map(cell).collect();
        CountRow { count, differs: cells.first() != cells.last(), cells }
    }

    /// Returns the charts that have something to show.
    pub fn charts(&self) -> Vec<Chart> {
        ChartKind::ALL.into_iter().filter_map(|kind| Chart::new(kind, self)).collect()
    }
}

/// Returns the length of an outage, without digits that nobody cares about.
fn length(span: Span) -> String {
    brief(Span::millis(span.as_millis().max(1)))
}
