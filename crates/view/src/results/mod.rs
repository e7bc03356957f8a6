//! The results of one run, or of two side by side: the table of counts, the charts, and what a click on
//! either lists.

mod axis;
mod chart;
mod listing;
#[cfg(test)]
mod tests;

use crate::base::format::{self, brief, grouped};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::results::{Count, Outage, Results};

pub use axis::TimeAxis;
pub use chart::{Chart, ChartKind};
pub use listing::{Listing, ListingRow, Target};

/// What makes two publishes the same message, in one sentence.
pub const SAME_MESSAGE: &str = "Two publishes are the same message if they share a Nats-Msg-Id, or if the \
    second is a retry or a fault's copy of the first; equal payloads are not enough.";

/// The note on the headline of a run with a bucket.
const LOST_UPDATE: &str =
    "A lost update is not a lost message: the bucket stores both puts. The timeline marks it.";
/// The same for a run with a program and an outage.
const BUFFERED: &str = "Without a connection, a program's client may keep its publishes for later. They \
    count only when they are sent, even if the program has had a timeout.";

/// The number of counts in the table of publishes. The tables stand side by side in a low drawer.
const PUBLISH_COUNTS: usize = 6;
/// The number of characters that fit above a column of counts.
const COLUMN_HEAD: usize = 12;

/// The runs whose results are shown.
#[derive(Debug, Clone, Default)]
pub struct Runs {
    /// One or two runs, with their names. The second is drawn dashed.
    pub all: Vec<(String, Results)>,
    /// The index of the run that is on the stage.
    pub on_stage: usize,
    /// The virtual time that the stage shows.
    pub cursor: Time,
    /// The latest time that the run on the stage has reached.
    pub reached: Time,
    /// True if the run on the stage has a key-value bucket.
    pub has_bucket: bool,
    /// True if it has a user's program.
    pub has_program: bool,
}

/// A row of the table of counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountRow {
    /// What the row counts.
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

/// Returns the head of a run's column: its name, unless that would crowd out the charts.
pub fn column_head(run: usize, name: &str) -> &str {
    match run {
        _ if name.chars().count() <= COLUMN_HEAD => name,
        0 => "original",
        _ => "changed",
    }
}

impl Runs {
    /// Returns the names of the runs.
    pub fn names(&self) -> Vec<String> {
        self.all.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Returns the tables of counts, with their titles. That of a failover comes first, if a run has had one.
    pub fn tables(&self) -> Vec<(&'static str, Vec<Count>)> {
        let has_failover = self.all.iter().any(|(_, results)| {
            results.has_promotion || Count::FAILOVER.iter().any(|count| results.count(*count) > 0)
        });
        let mut publishes = Count::ALL.to_vec();
        publishes.retain(|count| !Count::FAILOVER.contains(count));
        let stored = publishes.split_off(PUBLISH_COUNTS);
        let failover = has_failover.then(|| ("Failover", Count::FAILOVER.to_vec()));
        failover
            .into_iter()
            .chain([("Publishes", publishes), ("Stored messages", stored)])
            .collect()
    }

    /// Returns a row of the table.
    pub fn row(&self, count: Count) -> CountRow {
        let cell = |(_, results): &(String, Results)| {
            let value = results.count(count);
            let is_trouble = count.is_trouble() && value > 0;
            match count {
                Count::LongestOutage if !results.leaderless.is_empty() => {
                    CountCell { text: "still down".to_owned(), is_trouble: true }
                }
                Count::LongestOutage => {
                    // A stream can be down for a while without a publisher that notices.
                    let none = if results.faults.is_empty() { "none" } else { "none seen" };
                    let text =
                        results.outages.first().map_or_else(|| none.to_owned(), outage_length);
                    CountCell { text, is_trouble }
                }
                _ => CountCell { text: grouped(value), is_trouble },
            }
        };
        let cells: Vec<CountCell> = self.all.iter().map(cell).collect();
        // "none" and "none seen" are the same value.
        let has_value = self.all.iter().any(|(_, results)| results.count(count) > 0)
            || cells.iter().any(|cell| cell.is_trouble);
        CountRow { count, differs: has_value && cells.first() != cells.last(), cells }
    }

    /// Returns the answer to "how many were lost or duplicated?" for a single run that has messages.
    pub fn headline(&self) -> Option<String> {
        let [(_, results)] = &self.all[..] else { return None };
        let lost = format::count(results.count(Count::Lost), "message");
        let twice = grouped(results.count(Count::StoredTwice));
        // A reader adds the numbers up, so a missing message is in only one of them.
        let both = results.left_behind_among(Count::Unreachable);
        let named = both + results.left_behind_among(Count::Lost);
        let stored_anyway = results.count(Count::StoredAnyway);
        let others = [
            (both, "left behind and unreachable"),
            (results.count(Count::LeftBehind).saturating_sub(named), "left behind"),
            (results.count(Count::Repeated), "repeated"),
            (results.count(Count::Skipped), "skipped"),
            (results.count(Count::ProcessedTwice), "processed twice"),
            (results.count(Count::Unreachable) - both, "unreachable"),
            (stored_anyway, "stored without an ack"),
            (results.count(Count::Unanswered).saturating_sub(stored_anyway), "unanswered"),
            (results.count(Count::Rejected), "rejected"),
        ];
        let others = others.into_iter().filter(|(number, _)| *number > 0);
        let others = others.map(|(number, state)| format!("{} {state}", grouped(number)));
        let parts: Vec<String> =
            [format!("{lost} lost, {twice} stored twice")].into_iter().chain(others).collect();
        (results.count(Count::Published) > 0).then(|| parts.join(", "))
    }

    /// Returns what the headline does not count, where a user may expect it to.
    pub fn headline_note(&self) -> Option<String> {
        let has_outage = self.row(Count::LongestOutage).cells.iter().any(|cell| cell.is_trouble);
        let notes = [(self.has_bucket, LOST_UPDATE), (self.has_program && has_outage, BUFFERED)];
        let notes: Vec<&str> =
            notes.iter().filter(|(applies, _)| *applies).map(|(_, note)| *note).collect();
        self.headline().filter(|_| !notes.is_empty()).map(|_| notes.join(" "))
    }

    /// Returns the charts that have something to show. Those in which two runs differ most come first,
    /// since a low drawer has room for only two.
    pub fn charts(&self) -> Vec<Chart> {
        let mut charts: Vec<Chart> =
            ChartKind::ALL.into_iter().filter_map(|kind| Chart::new(kind, self)).collect();
        charts.sort_by(|a, b| b.difference().total_cmp(&a.difference()));
        charts
    }
}

/// Returns the length of an outage, without digits that nobody cares about: "5.2 s", or "≥ 5 s" if its end
/// is not known.
fn outage_length(outage: &Outage) -> String {
    let length = brief(Span::millis(outage.length().as_millis().max(1)));
    if outage.is_over { length } else { format!("≥ {length}") }
}
