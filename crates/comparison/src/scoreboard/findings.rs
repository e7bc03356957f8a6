//! The facts that a comparison can state about two runs, the most important first.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::Downtime;

use super::locks::{NO_TAKEOVER, stopped_owner};
use super::messages::ever_rejected;
use super::reading::{Readings, RowSubject, RowValue, total};
use super::rows::{FINISHED, ROWS, Row, UNTIL_DONE, WITHOUT_LEADER};
use super::times::WAIT_RESOLUTION;
use super::wording::{Rank, Wording};
use crate::settled::SettledRun;

/// The indexes of the two runs.
pub(super) const ORIGINAL: usize = 0;
pub(super) const CHANGED: usize = 1;
/// The most by which chance makes one election longer than another: servers wait 4 to 9 s before they vote.
const ELECTION_SPREAD: Span = Span::secs(10);

/// The values of a row in both runs.
pub(super) struct Finding {
    pub(super) row: &'static Row,
    pub(super) rank: Rank,
    /// The stream, consumer or app at which the values can be seen.
    pub(super) subject: RowSubject,
    /// The values of the original and of the changed run. A count is the total of all subjects.
    pub(super) values: [RowValue; 2],
    /// The index of the run that is worse off, if one is.
    pub(super) worse: Option<usize>,
}

/// The differences between two runs, and the trouble that they share.
pub(super) struct Findings {
    /// The differences, the most important first.
    pub(super) differences: Vec<Finding>,
    /// The worst damage or stop that both runs have alike.
    pub(super) shared: Option<Finding>,
}

impl Findings {
    pub(super) fn new(runs: [&SettledRun; 2]) -> Self {
        let mut differences = Vec::new();
        let mut shared = Vec::new();
        for row in ROWS {
            let readings = runs.map(row.read);
            match difference(row, &readings, runs) {
                Some(finding) => differences.push(finding),
                None if row.rank <= Rank::Stop => shared.extend(shared_trouble(row, &readings)),
                None => {}
            }
        }
        // Of equally important differences, the cost of the change comes before its benefit.
        differences.sort_by_key(|finding| (finding.rank, finding.worse == Some(ORIGINAL)));
        // The slowest of other messages says nothing about speed.
        if differences.iter().any(|it| it.row.label == FINISHED) {
            differences.retain(|it| it.row.label != UNTIL_DONE);
        }
        // A run that has stopped is spared duplicates, errors and waits, and would look like the better one.
        if differences.iter().any(|it| it.rank == Rank::Stop && it.worse == Some(CHANGED)) {
            differences.retain(|it| {
                matches!(it.rank, Rank::Loss | Rank::Stop) || it.worse == Some(CHANGED)
            });
        }
        Self { differences, shared: shared.into_iter().min_by_key(|finding| finding.rank) }
    }
}

/// Returns whether both runs have waited for a leader, but not equally long. If only one has lost a
/// majority, its wait was more than an election.
pub(super) fn have_unequal_elections(runs: [&SettledRun; 2]) -> bool {
    let [original, changed] = runs.map(|run| run.results.longest(Downtime::NoLeader));
    runs[ORIGINAL].lost_majorities == runs[CHANGED].lost_majorities
        && original.min(changed) > Span::ZERO
        && original.0.abs_diff(changed.0) >= WAIT_RESOLUTION.0
}

fn difference(
    row: &'static Row,
    readings: &[Readings; 2],
    runs: [&SettledRun; 2],
) -> Option<Finding> {
    let subjects: BTreeSet<&RowSubject> = readings.iter().flat_map(Readings::keys).collect();
    let mut candidates = subjects.into_iter().map(|subject| Finding {
        row,
        rank: row.rank,
        subject: subject.clone(),
        values: readings.each_ref().map(|run| run.get(subject).unwrap_or(&row.absent).clone()),
        worse: None,
    });
    match row.wording {
        Wording::Untold => None,
        Wording::Count { .. } | Wording::Achieved { .. } | Wording::Times { .. } => {
            let totals = exact_totals(readings)?;
            let larger = usize::from(totals[1] > totals[0]);
            let gap = totals[0].abs_diff(totals[1]);
            // With an ID, a second attempt is the same message, and its ack hides that it was rejected.
            let is_only_hidden = row.rank == Rank::Rejection
                && ever_rejected(runs[ORIGINAL]) == ever_rejected(runs[CHANGED]);
            if gap == 0 || is_only_hidden {
                return None;
            }
            let found =
                candidates.find(|it| it.values[larger].count() > it.values[1 - larger].count())?;
            let (rank, worse) = match row.wording {
                Wording::Achieved { shortfall, .. } => {
                    let [less, more] = [larger, 1 - larger].map(|run| shortfall(runs[run]));
                    let excess = more.saturating_sub(less);
                    // A run also achieves less if it is shorter, or lacks a publish. That is not worse. And
                    // as with times, less than a tenth is hardly noticed.
                    if excess * 2 < gap || excess * 10 < more {
                        (Rank::Detail, None)
                    } else {
                        (row.rank, Some(1 - larger))
                    }
                }
                _ if row.rank == Rank::Detail => (Rank::Detail, None),
                _ => (row.rank, Some(larger)),
            };
            Some(Finding { rank, values: totals.map(RowValue::Count), worse, ..found })
        }
        Wording::Flag { .. } => candidates.find_map(|found| {
            let flagged = usize::from(found.values[0].is_zero());
            // A stream that does not exist has no flag either, but must not be called working.
            let has_subject = found.subject.entity(&runs[1 - flagged].world).is_some();
            if found.values[0] == found.values[1] || !has_subject {
                return None;
            }
            Some(Finding { worse: Some(flagged), ..found })
        }),
        Wording::Time(_) => candidates.find_map(|found| time_difference(found, runs)),
        Wording::Value(_) => candidates.find(|found| {
            let is_text = found.values.each_ref().map(|it| matches!(it, RowValue::Text(_)));
            is_text[0] == is_text[1] && found.values[0].differs_from(&found.values[1])
        }),
    }
}

/// Returns the finding if its times differ noticeably, and by more than elections explain.
fn time_difference(found: Finding, runs: [&SettledRun; 2]) -> Option<Finding> {
    match &found.values {
        [RowValue::Time(original), RowValue::Time(changed)] => {
            let includes_election = found.row.label == WITHOUT_LEADER
                || (original.resolution >= WAIT_RESOLUTION && have_unequal_elections(runs));
            let is_chance = includes_election
                && original.length.0.abs_diff(changed.length.0) < ELECTION_SPREAD.0;
            if is_chance || !(original.exceeds(changed) || changed.exceeds(original)) {
                return None;
            }
            let worse = Some(usize::from(changed.exceeds(original)));
            Some(Finding { worse, ..found })
        }
        [RowValue::Time(_), RowValue::Text(text)] | [RowValue::Text(text), RowValue::Time(_)]
            if text == NO_TAKEOVER =>
        {
            Some(Finding {
                worse: runs.iter().position(|run| stopped_owner(run).is_some()),
                ..found
            })
        }
        _ => None,
    }
}

/// Returns the value of a row that is the same in both runs, unless it is zero.
fn shared_trouble(row: &'static Row, readings: &[Readings; 2]) -> Option<Finding> {
    let is_shared = |(subject, value): &(&RowSubject, &RowValue)| {
        !value.is_zero() && readings[CHANGED].get(*subject) == Some(*value)
    };
    let (subject, value) = readings[ORIGINAL].iter().find(is_shared)?;
    let values = match value {
        RowValue::Flag(_) => [value.clone(), value.clone()],
        _ => exact_totals(readings)?.map(RowValue::Count),
    };
    Some(Finding { row, rank: row.rank, subject: subject.clone(), values, worse: None })
}

/// Returns the totals of both runs; none if the record has forgotten some of the messages.
fn exact_totals(readings: &[Readings; 2]) -> Option<[u64; 2]> {
    if readings.iter().flat_map(Readings::values).any(|it| matches!(it, RowValue::AtLeast(_))) {
        return None;
    }
    Some(readings.each_ref().map(total))
}
