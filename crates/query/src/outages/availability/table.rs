//! A status table with its answers, as plain data.

use std::collections::BTreeSet;
use std::sync::Arc;

use windtunnel_lesson::status_table::StatusTable;

/// A status table in one world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatusTableView {
    /// The table as its author wrote it.
    pub table: Arc<StatusTable>,
    /// The answer of each cell, by row and column.
    pub rows: Vec<Vec<Availability>>,
}

/// The current availability of a request, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Availability {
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
            Self::Works => Some("✓"),
            Self::Fails => Some("✕"),
            Self::Stale | Self::Unstable | Self::Reconnect | Self::Election => None,
        }
    }

    const fn meaning(self) -> Option<&'static str> {
        match self {
            Self::Works | Self::Fails => None,
            Self::Stale => Some("readable, but behind its origin"),
            Self::Unstable => Some("a call may succeed or fail"),
            Self::Reconnect => Some("waiting to reconnect"),
            Self::Election => Some("waiting for a leader"),
        }
    }
}

impl StatusTableView {
    /// Returns a line that explains each word in its cells.
    pub fn notes(&self) -> Vec<String> {
        let shown: BTreeSet<Availability> = self.rows.iter().flatten().copied().collect();
        let note = |it: Availability| Some(format!("{}: {}", it.name(), it.meaning()?));
        shown.into_iter().filter_map(note).collect()
    }
}
