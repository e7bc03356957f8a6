//! A status table with its answers, as plain data.

use std::collections::BTreeSet;

use windtunnel_diagnosis::Diagnosis;
use windtunnel_text::capitalized;

/// A status table in one world.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StatusTableView {
    /// The words above it.
    pub title: String,
    /// The headings of its columns.
    pub columns: Vec<String>,
    /// The words at the beginning of each row.
    pub labels: Vec<String>,
    /// The answer of each cell, by row and column.
    pub rows: Vec<Vec<Availability>>,
    /// The sentences below it: why cells fail, and what it leaves out.
    pub remarks: Vec<String>,
    /// True if no author wrote it, so that its words are the page's and its names the user's.
    pub is_derived: bool,
}

/// An availability with its reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// The availability.
    pub state: Availability,
    /// The reason in the words of *Why*, if it has any.
    pub why: Option<String>,
}

impl Answer {
    /// Creates an answer with the statement of a diagnosis.
    pub fn new(state: Availability, diagnosis: Option<Diagnosis>) -> Self {
        Self { state, why: diagnosis.map(|it| it.plain_text()) }
    }

    /// Returns the reason, or else what its state means, unless it works.
    pub fn reason(self) -> Option<String> {
        if self.why.is_some() || self.state <= Availability::Stale {
            return self.why;
        }
        Some(format!("{}.", capitalized(self.state.meaning()?)))
    }
}

impl From<Availability> for Answer {
    fn from(state: Availability) -> Self {
        Self { state, why: None }
    }
}

/// The current availability of a request, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Availability {
    /// The design never allows it, so nothing is wrong.
    Never,
    /// It succeeds.
    Works,
    /// It is answered by a copy that is behind its origin, and has no contact with it.
    Stale,
    /// Only some of its paths work, a leader without a quorum has not stepped down yet, or a limit is near.
    Unstable,
    /// No fault is in its way, but a connection that it needs is not ready.
    Reconnect,
    /// A Raft group that it needs can elect a leader, but has not agreed on one.
    Election,
    /// It is rejected, or not answered.
    Fails,
}

impl Availability {
    /// Returns its name, which the style sheet uses too. A cell has room for eight letters.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Never => "never",
            Self::Works => "works",
            Self::Stale => "stale",
            Self::Unstable => "unstable",
            Self::Reconnect => "retrying",
            Self::Election => "electing",
            Self::Fails => "fails",
        }
    }

    /// Returns the sign that a cell shows in place of the name, if there is one.
    pub const fn sign(self) -> Option<&'static str> {
        match self {
            Self::Never => Some("–"),
            Self::Works => Some("✓"),
            Self::Fails => Some("✕"),
            Self::Stale | Self::Unstable | Self::Reconnect | Self::Election => None,
        }
    }

    const fn meaning(self) -> Option<&'static str> {
        match self {
            Self::Never => Some("not part of this design"),
            Self::Works | Self::Fails => None,
            Self::Stale => Some("readable, but behind its origin"),
            Self::Unstable => Some("a call may succeed or fail"),
            Self::Reconnect => Some("waiting to reconnect"),
            Self::Election => Some("waiting for a leader"),
        }
    }
}

impl StatusTableView {
    /// Returns a line that explains each word and dash in its cells, and then its remarks.
    pub fn notes(&self) -> Vec<String> {
        let shown: BTreeSet<Availability> = self.rows.iter().flatten().copied().collect();
        let note = |it: Availability| match it.sign() {
            Some(sign) => Some(format!("{sign} means {}", it.meaning()?)),
            None => Some(format!("{}: {}", it.name(), it.meaning()?)),
        };
        shown.into_iter().filter_map(note).chain(self.remarks.iter().cloned()).collect()
    }

    /// Returns the number of cells that the design allows, but that do not simply work.
    pub fn problems(&self) -> usize {
        self.rows.iter().flatten().filter(|it| **it > Availability::Works).count()
    }
}
