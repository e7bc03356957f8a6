//! The scoreboard: the numbers of two settled runs, side by side.
//!
//! Each row of [`rows::ROWS`] measures one run without knowing the other. This file decides which rows the
//! table shows. A `sample` has the differences of one try, `findings` ranks those that hold in every try, and
//! the `verdict` tells the first one.

mod causes;
mod consumers;
mod context;
mod findings;
mod locks;
mod messages;
mod names;
mod prevention;
mod reading;
mod reads;
mod recovery;
mod rows;
mod sample;
mod sight;
#[cfg(test)]
mod tests;
mod times;
mod unfinished;
mod unreached;
mod verdict;
mod wording;
mod writer;

use std::collections::BTreeSet;

use windtunnel_engine::world::results::{Count, StreamAddress};

use super::settled::SettledRun;
use names::Names;
use reading::{Readings, RowSubject, RowValue};
use rows::{Group, ROWS, Row};

pub(super) use context::Context;
pub(super) use findings::{Evidence, TriedOnce};
pub(super) use sample::{Measurement, Sample};
pub(super) use sight::same_step;
pub(super) use verdict::{FirstAnswer, Verdict};
pub use writer::{Mark, MarkTone};

/// The label of the row that takes the place of all rows of damage if there is none.
const NO_DAMAGE: &str = "Lost, missed or stored twice";

/// The comparison of an original and a changed run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scoreboard {
    /// The rows to show, in order.
    pub rows: Vec<ScoreRow>,
}

/// A row of the scoreboard.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScoreRow {
    /// The name of the measure: "Stored twice".
    pub label: &'static str,
    /// The stream, consumer or app that it is about, unless that is clear: "ORDERS in eu-west".
    pub subject: Option<String>,
    /// Its value in the original and in the changed run.
    pub cells: [ScoreCell; 2],
    /// True if someone could tell the two values apart.
    pub differs: bool,
}

/// The value of a row in one run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScoreCell {
    /// The value: "1,284", "4.7 s".
    pub text: String,
    /// The stream or app at which a longest time was measured, unless that is clear.
    pub subject: Option<String>,
    /// True if it counts damage or tells of an outage, and is not zero.
    pub is_damage: bool,
}

/// The kinds of damage that are not marked at a message, so that the record's harm lacks them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OtherDamage {
    LostUpdates,
    OrphanedChunks,
    UnnoticedLockLoss,
}

impl Scoreboard {
    /// Compares the original run with the changed one.
    pub(super) fn new(runs: [&SettledRun; 2]) -> Self {
        let names = Names::new(runs.map(|run| &run.world));
        let mut rows = Vec::new();
        for row in ROWS.iter().filter(|row| row.group != Group::Total) {
            add_rows(&mut rows, row, &runs.map(row.read), &names);
        }
        if !rows_of(Group::Damage).any(|row| runs.iter().any(|run| suffers(run, row))) {
            let zero = ScoreCell { text: "0".to_owned(), subject: None, is_damage: false };
            rows.push(ScoreRow {
                label: NO_DAMAGE,
                subject: None,
                cells: [zero.clone(), zero],
                differs: false,
            });
        }
        Self { rows }
    }

    /// Returns whether the runs differ in any row.
    pub fn has_difference(&self) -> bool {
        self.rows.iter().any(|row| row.differs)
    }
}

/// Returns by how much each such kind has grown in each stream, from one moment of a run to a later one.
pub(super) fn other_damage(
    before: &SettledRun,
    after: &SettledRun,
) -> Vec<(OtherDamage, StreamAddress, u64)> {
    let mut all = Vec::new();
    let mut add = |kind, read: fn(&SettledRun) -> Readings| {
        let earlier = read(before);
        for (subject, value) in read(after) {
            let grown =
                value.count().saturating_sub(earlier.get(&subject).map_or(0, RowValue::count));
            if let (RowSubject::Stream(stream), 1..) = (subject, grown) {
                all.push((kind, stream, grown));
            }
        }
    };
    add(OtherDamage::LostUpdates, |run| messages::by_stream(run, Count::LostUpdates));
    add(OtherDamage::OrphanedChunks, messages::orphaned_chunks);
    add(OtherDamage::UnnoticedLockLoss, locks::unnoticed_losses_by_bucket);
    all
}

fn rows_of(group: Group) -> impl Iterator<Item = &'static Row> {
    ROWS.iter().filter(move |row| row.group == group)
}

/// Returns whether a stream, consumer or app of a run cannot go on at the end.
fn is_out_of_service(run: &SettledRun) -> bool {
    rows_of(Group::Outage).any(|row| suffers(run, row))
}

/// Returns whether a run has a reading other than zero in a row.
fn suffers(run: &SettledRun, row: &Row) -> bool {
    !(row.read)(run).values().all(RowValue::is_zero)
}

/// Adds a row for each subject that is worth showing, given the readings of both runs.
fn add_rows(rows: &mut Vec<ScoreRow>, row: &Row, readings: &[Readings; 2], names: &Names<'_>) {
    let subjects: BTreeSet<&RowSubject> = readings.iter().flat_map(Readings::keys).collect();
    for subject in subjects {
        let values = readings.each_ref().map(|run| run.get(subject).unwrap_or(&row.absent));
        let [original, changed] = values;
        let differs = original.differs_from(changed);
        let is_equal_trouble = row.group != Group::Other && !original.is_zero();
        if !differs && !is_equal_trouble {
            continue;
        }
        let cell = |value: &RowValue| ScoreCell {
            text: value.format(),
            subject: value.measured_at().and_then(|subject| names.name(subject)),
            is_damage: matches!(row.group, Group::Outage | Group::Damage) && !value.is_zero(),
        };
        rows.push(ScoreRow {
            label: row.label,
            subject: names.name(subject),
            cells: values.map(cell),
            differs,
        });
    }
}
