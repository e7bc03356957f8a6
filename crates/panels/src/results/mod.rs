//! The results of one run, or of two side by side: the table of counts, the charts, and what a click on
//! either lists.

mod axis;
mod chart;
mod listing;
#[cfg(test)]
mod tests;

use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::world::results::{Count, Downtime, Period, Results};
use windtunnel_query::format::spoken;
use windtunnel_text::grouped;

pub use axis::TimeAxis;
pub use chart::{ChartKind, ResultsChart};
pub use listing::{Listing, ListingRow, RowTarget};

/// The sentence that explains when two publishes count as the same message.
pub const SAME_MESSAGE: &str = "Two publishes are the same message if they go to one stream with the \
    same Nats-Msg-Id, subject and payload, or if the second is a retry of the first or a duplicate made by a \
    fault. An equal ID or payload alone is not enough.";

/// The note on the headline of a run with a program.
const INFERRED: &str = "For a program, a publish counts when it is sent, not when the call is made. The \
    program's timeouts and retries are inferred from what it sends.";

/// The number of characters that fit above a column of counts.
const MAX_COLUMN_HEAD_CHARS: usize = 12;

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

/// What a row of the tables shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Figure {
    /// A number of messages.
    Count(Count),
    /// The longest period of a measure, with the name of its stream or application.
    Time(Downtime),
}

impl Figure {
    /// Returns its name: "Stored twice".
    pub const fn label(self) -> &'static str {
        match self {
            Self::Count(count) => count.label(),
            Self::Time(measure) => measure.label(),
        }
    }

    /// Returns what it shows, in a sentence or two.
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::Count(count) => count.meaning(),
            Self::Time(measure) => measure.meaning(),
        }
    }

    fn cell(self, results: &Results) -> CountCell {
        match self {
            Self::Count(count) => {
                let value = results.count(count);
                CountCell { text: grouped(value), is_trouble: count.is_trouble() && value > 0 }
            }
            Self::Time(measure) => match results.periods(measure).first() {
                Some(period) => {
                    let text = format!("{}: {}", period.name(), period_length(period));
                    CountCell { text, is_trouble: true }
                }
                None => CountCell { text: "0 s".to_owned(), is_trouble: false },
            },
        }
    }
}

/// A row of the table of counts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountRow {
    /// Its value in each run.
    pub cells: Vec<CountCell>,
    /// True if the runs show different values.
    pub differs: bool,
}

/// The value of a count in one run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CountCell {
    /// The value: "1,284", "ORDERS: 4.2 s".
    pub text: String,
    /// True if it says that something went wrong.
    pub is_trouble: bool,
}

/// Returns the head of a run's column: its name, unless that would crowd out the charts.
pub fn column_head(run: usize, name: &str) -> &str {
    if name.chars().count() <= MAX_COLUMN_HEAD_CHARS {
        return name;
    }
    if run == 0 { "original" } else { "changed" }
}

impl Runs {
    /// Returns the names of the runs.
    pub fn names(&self) -> Vec<String> {
        self.all.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Returns the tables of counts, with their titles. That of a failover comes first, if a run has had one.
    pub fn tables(&self) -> Vec<(&'static str, Vec<Figure>)> {
        let has_failover = self.all.iter().any(|(_, results)| {
            results.has_promotion || Count::FAILOVER.iter().any(|count| results.count(*count) > 0)
        });
        let is_shown = |count: &Count| {
            match count {
                Count::LostUpdates => self.has_bucket,
                // Shown only if not zero: most worlds cannot have them, and the drawer has little height.
                Count::StillOpen
                | Count::NoAckRequested
                | Count::LostButCopied
                | Count::DroppedAsDuplicate
                | Count::RemovedUnread
                | Count::Undone
                | Count::Missed
                | Count::GivenUp => self.all.iter().any(|(_, it)| it.count(*count) > 0),
                _ => !Count::FAILOVER.contains(count),
            }
        };
        // The tables stand side by side in a low drawer.
        let shown = Count::ALL.into_iter().filter(is_shown).map(Figure::Count);
        let (mut publishes, mut streams): (Vec<Figure>, Vec<Figure>) = shown
            .partition(|figure| matches!(figure, Figure::Count(count) if *count < Count::Lost));
        publishes.push(Figure::Time(Downtime::FailedPublishes));
        streams.push(Figure::Time(Downtime::NoLeader));
        let failover =
            has_failover.then(|| ("Failover", Count::FAILOVER.map(Figure::Count).to_vec()));
        failover.into_iter().chain([("Publishes", publishes), ("Streams", streams)]).collect()
    }

    /// Returns [`Self::tables`] without the figures that are zero in all runs.
    pub fn tables_without_zeros(&self) -> Vec<(&'static str, Vec<Figure>)> {
        let has_happened = |figure: &Figure| {
            self.all.iter().any(|(_, results)| match *figure {
                Figure::Count(count) => results.count(count) > 0,
                Figure::Time(measure) => !results.periods(measure).is_empty(),
            })
        };
        let mut tables = self.tables();
        for (_, figures) in &mut tables {
            figures.retain(has_happened);
        }
        tables.retain(|(_, figures)| !figures.is_empty());
        tables
    }

    /// Returns a row of the table.
    pub fn row(&self, figure: Figure) -> CountRow {
        let cells: Vec<CountCell> =
            self.all.iter().map(|(_, results)| figure.cell(results)).collect();
        CountRow { differs: cells.first() != cells.last(), cells }
    }

    /// Returns the answer to "what went wrong?" for a single run that has messages.
    pub fn headline(&self) -> Option<String> {
        let [(_, results)] = &self.all[..] else { return None };
        if results.count(Count::Published) == 0 {
            return None;
        }
        // A reader adds the numbers up, so a missing message is in only one of them.
        let behind_and_unreachable = results.left_behind_among(Count::Unreachable);
        let counted_elsewhere = |count| match count {
            Count::LeftBehind | Count::Unreachable => behind_and_unreachable,
            Count::Unanswered => results.count(Count::StoredAnyway),
            _ => 0,
        };
        let describe = |count: Count| {
            let number = results.count(count).saturating_sub(counted_elsewhere(count));
            match count {
                _ if number == 0 => None,
                Count::Lost => Some(format!("{} lost", windtunnel_text::count(number, "message"))),
                Count::LostUpdates => {
                    Some(format!("{} lost", windtunnel_text::count(number, "update")))
                }
                _ => Some(format!("{} {}", grouped(number), count.state())),
            }
        };
        let others = [Count::LostUpdates, Count::Unreachable];
        let mut parts: Vec<String> =
            Count::HARM.into_iter().chain(others).filter_map(describe).collect();
        if behind_and_unreachable > 0 {
            parts.push(format!("{} left behind and unreachable", grouped(behind_and_unreachable)));
        }
        // Beside other harm, a zero would read as if all were well.
        if parts.is_empty() {
            parts.push("0 messages lost, 0 stored twice".to_owned());
        }
        parts.extend(
            [Count::StoredAnyway, Count::Unanswered, Count::Rejected]
                .into_iter()
                .filter_map(describe),
        );
        Some(parts.join(", "))
    }

    /// Returns the caveat that some counts of the headline are inferred, if the run has a user's program.
    pub fn headline_note(&self) -> Option<&'static str> {
        (self.has_program && self.headline().is_some()).then_some(INFERRED)
    }

    /// Returns whether a run has so many messages that its charts show more than a few dots.
    pub fn is_worth_charts(&self) -> bool {
        /// The least number of published messages for that.
        const MIN_MESSAGES: u64 = 10;
        self.all.iter().any(|(_, results)| results.count(Count::Published) >= MIN_MESSAGES)
    }

    /// Returns the charts that have something to show. Those in which two runs differ most come first,
    /// since a low drawer has room for only two.
    pub fn charts(&self) -> Vec<ResultsChart> {
        let mut charts: Vec<ResultsChart> =
            ChartKind::ALL.into_iter().filter_map(|kind| ResultsChart::new(kind, self)).collect();
        charts.sort_by(|a, b| b.difference().total_cmp(&a.difference()));
        charts
    }
}

/// Returns the length of a period, without digits that nobody cares about: "4.2 s", or "5 s so far" if a
/// stream still has no leader, or "at least 5 s" if no publish has had an answer since.
pub fn period_length(period: &Period) -> String {
    let length = spoken(period.length().max(Span::millis(1)));
    match period.client {
        _ if period.is_over => length,
        Some(_) => format!("at least {length}"),
        None => format!("{length} so far"),
    }
}
