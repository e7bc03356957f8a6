//! The differences between the two runs of one try.

use std::collections::BTreeSet;

use super::locks::{NO_TAKEOVER, stopped_owner};
use super::messages::{ever_rejected, failed};
use super::reading::{Readings, RowSubject, RowValue, total};
use super::rows::{Group, ROWS, Row};
use super::wording::{Rank, Wording};
use crate::settled::SettledRun;

/// The indexes of the two runs.
pub(super) const ORIGINAL: usize = 0;
pub(super) const CHANGED: usize = 1;

/// The values of a row in both runs.
#[derive(Clone)]
pub(super) struct Finding {
    pub(super) row: &'static Row,
    pub(super) rank: Rank,
    /// The stream, consumer or app at which the values can be seen.
    pub(super) subject: RowSubject,
    /// The values of the original and of the changed run. A count is that of `subject`, or for
    /// [`RowSubject::Run`] the total of all subjects.
    pub(super) values: [RowValue; 2],
    /// The index of the run that is worse off, if one is.
    pub(super) worse: Option<usize>,
    /// True if the values count only what a second part adds to earlier ones.
    pub(super) is_further: bool,
}

/// The readings of both runs.
#[derive(Debug)]
pub(crate) struct Measurement {
    /// One entry for each of [`ROWS`].
    rows: Vec<[Readings; 2]>,
    failed_publishes: [u64; 2],
}

/// The comparison of the two runs of one try.
pub(crate) struct Sample {
    /// One entry for each of [`ROWS`].
    pub(super) rows: Vec<RowSample>,
    /// For each run, the publishes that end without an ack. With a second part, only those that it adds.
    pub(super) failed_publishes: [u64; 2],
}

/// The comparison of two runs in one row.
#[derive(Default)]
pub(super) struct RowSample {
    pub(super) difference: Option<Finding>,
    /// The value that both runs have, if it is worth a sentence.
    pub(super) alike: Option<Finding>,
    /// For each run, a subject whose value is not zero.
    pub(super) sufferers: [Option<RowSubject>; 2],
    /// For each run, the clause for what has kept it from such harm.
    pub(super) preventions: [Option<&'static str>; 2],
    /// For each run, the damage that it has both with and without a second part.
    pub(super) earlier: [u64; 2],
    /// For each run, whether a second part lessens its damage, of which it had no less than the other run.
    pub(super) is_spared: [bool; 2],
}

impl Measurement {
    pub(crate) fn new(runs: [&SettledRun; 2]) -> Self {
        Self {
            rows: ROWS.iter().map(|row| runs.map(row.read)).collect(),
            failed_publishes: runs.map(failed),
        }
    }
}

impl Sample {
    /// Compares two runs. With the `baseline` of the same runs without a second part, it compares only what
    /// that part does.
    pub(crate) fn new(
        runs: [&SettledRun; 2],
        measurement: &Measurement,
        baseline: Option<&Measurement>,
    ) -> Self {
        let mut samples = Vec::new();
        for (index, (row, readings)) in ROWS.iter().zip(&measurement.rows).enumerate() {
            samples.push(match baseline {
                Some(baseline) => {
                    RowSample::for_second_part(row, &baseline.rows[index], readings, runs)
                }
                None => RowSample::new(row, readings, runs, row.rank <= Rank::Rejection),
            });
        }
        let before = baseline.map_or([0; 2], |it| it.failed_publishes);
        let added = |run: usize| measurement.failed_publishes[run].saturating_sub(before[run]);
        Self { rows: samples, failed_publishes: [ORIGINAL, CHANGED].map(added) }
    }
}

impl RowSample {
    fn new(
        row: &'static Row,
        readings: &[Readings; 2],
        runs: [&SettledRun; 2],
        tells_alike: bool,
    ) -> Self {
        let difference = difference(row, readings, runs);
        let alike = if difference.is_none() && tells_alike {
            alike(row, readings, runs, false)
        } else {
            None
        };
        let sufferer = |run: &Readings| {
            run.iter().find(|(_, value)| !value.is_zero()).map(|(subject, _)| subject.clone())
        };
        Self {
            difference,
            alike,
            sufferers: readings.each_ref().map(sufferer),
            preventions: runs.map(row.prevention),
            ..Self::default()
        }
    }

    fn for_second_part(
        row: &'static Row,
        before: &[Readings; 2],
        after: &[Readings; 2],
        runs: [&SettledRun; 2],
    ) -> Self {
        let mut sample = Self::default();
        if let Some((effect, is_further)) = effect(row, before, after) {
            sample = Self::new(row, &effect, runs, true);
            // Fewer errors of one kind can just mean more of another.
            let tells_zero =
                row.rank <= Rank::Stop || matches!(row.wording, Wording::Achieved { .. });
            if tells_zero && sample.alike.is_none() && sample.difference.is_none() {
                sample.alike = alike(row, &effect, runs, true);
            }
            for finding in sample.difference.iter_mut().chain(&mut sample.alike) {
                finding.is_further = is_further;
            }
        } else if row.rank == Rank::Stop {
            // If the second part makes no difference, the runs must still not seem to be equally well.
            let found = difference(row, after, runs);
            sample.difference = found.map(|it| Finding { rank: Rank::Detail, ..it });
        }
        if row.group == Group::Damage {
            sample.earlier =
                [ORIGINAL, CHANGED].map(|run| total(&before[run]).min(total(&after[run])));
            let (before, after) = (before.each_ref().map(total), after.each_ref().map(total));
            sample.is_spared = [ORIGINAL, CHANGED]
                .map(|run| after[run] < before[run] && before[run] >= before[1 - run]);
        }
        sample
    }
}

impl Finding {
    const fn new(row: &'static Row, subject: RowSubject, values: [RowValue; 2]) -> Self {
        Self { row, rank: row.rank, subject, values, worse: None, is_further: false }
    }

    /// Returns whether it tells of a loss, a duplicate, a standstill or a rejection in the original run.
    pub(super) fn is_harm(&self) -> bool {
        self.rank <= Rank::Rejection && !self.values[ORIGINAL].is_zero()
    }

    /// Returns whether a difference in the same row has the same direction.
    pub(super) fn agrees_with(&self, other: &Self) -> bool {
        match (self.row.wording, &self.values) {
            (Wording::Time(_) | Wording::Flag { .. }, _) => self.worse == other.worse,
            (_, [RowValue::Text(_), _]) => self.values == other.values,
            _ => {
                let order =
                    |it: &Self| it.values[ORIGINAL].count().cmp(&it.values[CHANGED].count());
                order(self) == order(other)
            }
        }
    }
}

/// Returns the readings that tell what a second part does, given those without it; none if it changes nothing
/// in either run. A count that only grows is reduced to its growth. Also returns whether that has taken
/// anything away.
fn effect(
    row: &Row,
    before: &[Readings; 2],
    after: &[Readings; 2],
) -> Option<([Readings; 2], bool)> {
    let value = |readings: &Readings, subject| readings.get(subject).unwrap_or(&row.absent).clone();
    let subjects: BTreeSet<&RowSubject> =
        before.iter().chain(after).flat_map(Readings::keys).collect();
    let mut changes = Vec::new();
    for run in [ORIGINAL, CHANGED] {
        for subject in &subjects {
            let (old, new) = (value(&before[run], *subject), value(&after[run], *subject));
            if old.differs_from(&new) {
                changes.push((run, *subject, old, new));
            }
        }
    }
    if changes.is_empty() {
        return None;
    }
    if !row.wording.is_total() {
        let is_changed = |subject: &RowSubject| changes.iter().any(|it| it.1 == subject);
        let growth =
            |run: usize, subject| match (value(&before[run], subject), value(&after[run], subject))
            {
                (RowValue::Count(old), RowValue::Count(new)) => new.checked_sub(old),
                _ => None,
            };
        // If both counts grow by the same number, their difference is that of the first part.
        let grows_alike =
            |it| growth(ORIGINAL, it).is_some_and(|own| Some(own) == growth(CHANGED, it));
        let mut effect: [Readings; 2] = Default::default();
        for subject in subjects.into_iter().filter(|it| is_changed(it) && !grows_alike(*it)) {
            for run in [ORIGINAL, CHANGED] {
                effect[run].insert(subject.clone(), value(&after[run], subject));
            }
        }
        return Some((effect, false));
    }
    let only_grows = row.group != Group::Unfinished
        && exact_totals(after).is_some()
        && changes.iter().all(|(_, _, old, new)| new.count() >= old.count());
    if !only_grows {
        return Some((after.clone(), false));
    }
    let mut growth: [Readings; 2] = Default::default();
    for (run, subject, old, new) in changes {
        growth[run].insert(subject.clone(), RowValue::Count(new.count() - old.count()));
    }
    Some((growth, before.iter().any(|readings| total(readings) > 0)))
}

/// Returns the values of each subject of a row.
fn by_subject(row: &'static Row, readings: &[Readings; 2]) -> impl Iterator<Item = Finding> {
    let subjects: BTreeSet<&RowSubject> = readings.iter().flat_map(Readings::keys).collect();
    subjects.into_iter().map(move |subject| {
        let values = readings.each_ref().map(|run| run.get(subject).unwrap_or(&row.absent).clone());
        Finding::new(row, subject.clone(), values)
    })
}

/// Returns the counts of the only subject that matters, or else the totals. A ring in the pictures points at
/// the subject, so a count must not include others.
fn only_or_total(parts: Vec<Finding>, row: &'static Row, totals: [u64; 2]) -> Finding {
    let (subject, counts) = match <[Finding; 1]>::try_from(parts) {
        Ok([only]) if only.subject != RowSubject::Run => {
            (only.subject, only.values.each_ref().map(RowValue::count))
        }
        _ => (RowSubject::Run, totals),
    };
    Finding::new(row, subject, counts.map(RowValue::Count))
}

fn difference(
    row: &'static Row,
    readings: &[Readings; 2],
    runs: [&SettledRun; 2],
) -> Option<Finding> {
    let mut candidates = by_subject(row, readings);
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
            let differing =
                candidates.filter(|it| it.values[ORIGINAL].count() != it.values[CHANGED].count());
            let found = only_or_total(differing.collect(), row, totals);
            let (rank, worse) = match row.wording {
                Wording::Achieved { shortfall, .. } => {
                    let [less, more] = [larger, 1 - larger].map(|run| shortfall(runs[run]));
                    let excess = more.saturating_sub(less);
                    // A run also achieves less if it is shorter, or lacks a publish. That is not worse. And
                    // as with times, less than a tenth is hardly noticed.
                    if gap * 10 < totals[larger] && excess * 2 < gap {
                        return None;
                    } else if excess * 2 < gap || excess * 10 < more {
                        (Rank::Detail, None)
                    } else {
                        (row.rank, Some(1 - larger))
                    }
                }
                _ if row.rank == Rank::Detail => (Rank::Detail, None),
                _ => (row.rank, Some(larger)),
            };
            Some(Finding { rank, worse, ..found })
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
            // As with times, less than a tenth is hardly noticed.
            let [original, changed] = found.values.each_ref().map(RowValue::count);
            let is_noticed = original.abs_diff(changed) * 10 >= original.max(changed);
            is_text[0] == is_text[1] && is_noticed && found.values[0].differs_from(&found.values[1])
        }),
    }
}

/// Returns the finding if its times differ noticeably.
fn time_difference(found: Finding, runs: [&SettledRun; 2]) -> Option<Finding> {
    match &found.values {
        [RowValue::Time(original), RowValue::Time(changed)]
            if original.exceeds(changed) || changed.exceeds(original) =>
        {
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

/// Returns the value of a row that is the same in both runs, and is zero or not. A time is left out, because
/// no two tries have the same.
fn alike(
    row: &'static Row,
    readings: &[Readings; 2],
    runs: [&SettledRun; 2],
    is_zero: bool,
) -> Option<Finding> {
    if row.wording.is_total() {
        let totals @ [original, changed] = exact_totals(readings)?;
        if original != changed || (original == 0) != is_zero {
            return None;
        }
        let parts = by_subject(row, readings).filter(|it| !it.values.iter().all(RowValue::is_zero));
        return Some(only_or_total(parts.collect(), row, totals));
    }
    if !matches!(row.wording, Wording::Flag { .. } | Wording::Value(_)) {
        return None;
    }
    let (subject, value) = readings[ORIGINAL].iter().find(|(subject, value)| {
        // A stream that does not exist has no flag either, but must not be called working.
        let exists = || runs.iter().all(|run| subject.entity(&run.world).is_some());
        readings[CHANGED].get(*subject) == Some(*value)
            && value.is_zero() == is_zero
            && (!is_zero || exists())
    })?;
    Some(Finding::new(row, subject.clone(), [value.clone(), value.clone()]))
}

/// Returns the totals of both runs; none if the record has forgotten some of the messages.
fn exact_totals(readings: &[Readings; 2]) -> Option<[u64; 2]> {
    if readings.iter().flat_map(Readings::values).any(|it| matches!(it, RowValue::AtLeast(_))) {
        return None;
    }
    Some(readings.each_ref().map(total))
}
