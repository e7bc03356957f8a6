//! The two measures of time in the results, and the periods that they consist of.

use std::sync::Arc;

use crate::kernel::{Span, Time};

use super::{HistoryPoint, StreamKey};

/// The number of periods that are kept of each measure.
const MAX_PERIODS: usize = 20;

/// A measure of the time in which something did not work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Downtime {
    /// A stream had no leader that could reach a majority.
    NoLeader,
    /// The publishes of an application failed.
    FailedPublishes,
}

impl Downtime {
    /// Both measures.
    pub const ALL: [Self; 2] = [Self::NoLeader, Self::FailedPublishes];

    /// Returns its name: "Without a leader".
    pub const fn label(self) -> &'static str {
        match self {
            Self::NoLeader => "Without a leader",
            Self::FailedPublishes => "Publishes failed",
        }
    }

    /// Returns what it measures, in a sentence or two.
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::NoLeader => {
                "The longest period during which a stream had no working leader. A leader that cannot reach \
                 a majority of the replicas is not working, even if it has not stepped down yet."
            }
            Self::FailedPublishes => {
                "The longest time from an app's first failed publish to the next answer. If no answer \
                 came, the period ends at the last failure. A slow ack is not a failure."
            }
        }
    }
}

/// A period of a [`Downtime`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Period {
    /// The stream; `None` for publishes to a subject that no stream has had.
    pub stream: Option<StreamKey>,
    /// The name of the application whose publishes failed; `None` for a time without a leader.
    pub client: Option<Arc<str>>,
    /// The loss of the leader, or the first publish that failed or had to wait for a connection.
    pub from: HistoryPoint,
    /// Its end. If it is not over: the end of the results, or the time of the last failure.
    pub to: Time,
    /// True if a new leader, the stream's deletion or an answer has ended it.
    pub is_over: bool,
}

impl Period {
    pub(super) const fn begin(stream: Option<StreamKey>, from: HistoryPoint) -> Self {
        Self { stream, client: None, from, to: from.at, is_over: false }
    }

    /// Returns the virtual time from its beginning to its end.
    pub const fn length(&self) -> Span {
        self.to.since(self.from.at)
    }

    /// Returns the name of what it is about: the application, or else the stream.
    pub fn name(&self) -> &str {
        self.client.as_deref().or(self.stream.as_ref().map(|it| &*it.name)).unwrap_or_default()
    }
}

/// The longest of the periods that have ended, longest first.
#[derive(Debug, Clone, Default)]
pub(super) struct Longest(Arc<Vec<Period>>);

impl Longest {
    pub(super) fn add(&mut self, period: Period) {
        self.0 = Arc::new(self.with([period]));
    }

    /// Returns the longest of these and further periods, longest first.
    pub(super) fn with(&self, more: impl IntoIterator<Item = Period>) -> Vec<Period> {
        let mut periods: Vec<Period> = self.0.iter().cloned().chain(more).collect();
        periods.sort_by_key(|period| std::cmp::Reverse(period.length()));
        periods.truncate(MAX_PERIODS);
        periods
    }
}
