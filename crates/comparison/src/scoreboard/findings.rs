//! The facts that hold in every try of a what-if, the most important first, and the harm that comes and goes.

use std::collections::BTreeSet;

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::{Count, Downtime};

use super::is_out_of_service;
use super::reading::RowSubject;
use super::rows::{
    AWAITING_ACK, FINISHED, REMOVED_BY_LIMIT, ROWS, Row, UNTIL_DONE, WITHOUT_LEADER,
};
use super::sample::{CHANGED, Finding, ORIGINAL, RowSample, Sample};
use super::wording::{Rank, Wording};
use crate::settled::SettledRun;

/// The tries of a what-if.
pub(crate) struct Evidence {
    /// One for each try. The first is that of the runs which are shown.
    pub(crate) samples: Vec<Sample>,
    pub(crate) tried_once: Option<TriedOnce>,
    /// True if the samples are about what a second part does.
    pub(crate) is_second_part: bool,
}

/// The reason why a what-if has no further tries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TriedOnce {
    /// A program needs a worker, and the user's own code.
    Program,
    /// The runs have too many events.
    Long,
    /// Nearly all further tries were discarded.
    Unrepeatable,
}

/// A kind of harm that is not the same in every try.
pub(super) struct Risk {
    pub(super) row: &'static Row,
    pub(super) subject: RowSubject,
    /// The numbers of tries in which the original and the changed run have it.
    pub(super) tries: [usize; 2],
    /// For each of the runs that are shown, whether it has it.
    pub(super) is_shown: [bool; 2],
    /// True if it counts messages that a second part harms, and a picture has such harm from the first.
    pub(super) is_further: bool,
    /// True if the two runs differ in some try.
    pub(super) can_differ: bool,
    /// The reason why a run that can have it does not, if that is the same in all such tries.
    pub(super) prevention: Option<&'static str>,
}

/// Something that an answer can say.
#[derive(Clone, Copy)]
pub(super) enum Fact<'a> {
    Difference(&'a Finding),
    Shared(&'a Finding),
    Risk(&'a Risk),
}

/// The facts about two runs.
pub(super) struct Findings {
    /// The differences that have the same direction in every try, the most important first.
    pub(super) differences: Vec<Finding>,
    /// The most important thing that both runs have alike in every try.
    pub(super) shared: Option<Finding>,
    /// The most important harm that comes and goes.
    pub(super) risk: Option<Risk>,
}

impl Findings {
    /// `runs` are those of the first sample.
    pub(super) fn new(runs: [&SettledRun; 2], samples: &[Sample]) -> Self {
        let (mut differences, mut shared, mut risks) = (Vec::new(), Vec::new(), Vec::new());
        for (index, row) in ROWS.iter().enumerate() {
            let tries: Vec<&RowSample> = samples.iter().map(|sample| &sample.rows[index]).collect();
            let Some(shown) = tries.first() else { continue };
            let holds = |found: &Finding| {
                tries
                    .iter()
                    .all(|it| it.difference.as_ref().is_some_and(|it| it.agrees_with(found)))
            };
            if let Some(found) = &shown.difference
                && holds(found)
            {
                differences.push(found.clone());
            } else if tries.iter().all(|it| it.alike.is_some()) {
                shared.extend(shown.alike.clone());
            } else if tries.len() > 1 && row.rank <= Rank::Stop {
                risks.extend(Risk::new(row, &tries));
            }
        }
        // Of equally important differences, the cost of the change comes before its benefit.
        differences.sort_by_key(|finding| (finding.rank, finding.worse == Some(ORIGINAL)));
        // The slowest of other messages says nothing about speed.
        if differences.iter().any(|it| it.row.label == FINISHED) {
            differences.retain(|it| it.row.label != UNTIL_DONE);
        }
        // A leader that some publishers cannot reach is no advantage.
        let is_unreached =
            |run: usize| runs[run].results.longest(Downtime::FailedPublishes) > Span::ZERO;
        differences.retain(|it| {
            let never_lacks_leader =
                |run: usize| runs[run].results.longest(Downtime::NoLeader) == Span::ZERO;
            it.row.label != WITHOUT_LEADER
                || it
                    .worse
                    .is_none_or(|worse| !(never_lacks_leader(1 - worse) && is_unreached(1 - worse)))
        });
        // A run that has stopped is spared duplicates, errors and waits, and would look like the better one.
        for run in [ORIGINAL, CHANGED] {
            let has_stopped = (is_out_of_service(runs[run]) && !is_out_of_service(runs[1 - run]))
                || differences.iter().any(|it| it.rank == Rank::Stop && it.worse == Some(run));
            if has_stopped {
                let is_fair = |rank| matches!(rank, Rank::Loss | Rank::Stop);
                differences.retain(|it| is_fair(it.rank) || it.worse == Some(run));
                risks.retain(|it| is_fair(it.row.rank) || it.tries[run] >= it.tries[1 - run]);
            }
        }
        // Being gone is no better than being out of service.
        if runs.into_iter().all(is_out_of_service) {
            risks.retain(|risk| risk.row.rank != Rank::Stop);
        }
        Self {
            differences,
            // That a message is processed says more than that it is confirmed.
            shared: shared
                .into_iter()
                .min_by_key(|it| (it.rank, it.row.label == Count::Acknowledged.label())),
            risk: risks.into_iter().min_by_key(|risk| (!risk.can_differ, risk.row.rank)),
        }
    }

    /// Returns whether no difference holds in every try, and no harm differs in any.
    pub(super) fn are_alike(&self) -> bool {
        self.differences.is_empty() && self.risk.as_ref().is_none_or(|risk| !risk.can_differ)
    }

    /// Returns the harm of both runs that is as serious as what the change lessens in the same place.
    pub(super) fn remaining_harm(&self, main: &Finding) -> Option<&Finding> {
        self.shared.as_ref().filter(|it| {
            it.is_harm()
                && main.worse == Some(ORIGINAL)
                && main.rank <= Rank::Work
                && it.rank <= main.rank
                && it.subject == main.subject
        })
    }

    /// Returns the most important difference, what both runs share and the risk, in the order of an answer.
    pub(super) fn ranked(&self, is_second_part: bool) -> Vec<Fact<'_>> {
        let mut facts = Vec::from_iter(self.differences.first().map(Fact::Difference));
        facts.extend(self.shared.as_ref().map(Fact::Shared));
        facts.extend(self.risk.as_ref().map(Fact::Risk));
        // The sort is stable, so each of the other facts follows a difference of the rank that it gets here.
        facts.sort_by_key(|fact| match fact {
            // That the harm remains is the answer, and not a difference that is neither better nor worse.
            Fact::Difference(it) if it.rank == Rank::Detail => {
                (Rank::Detail, Some(it.row.rank.max(Rank::Work)))
            }
            Fact::Difference(it) => (it.rank, None),
            // So is the work that a second part gets done.
            Fact::Shared(it) if it.rank == Rank::Work && !it.values[ORIGINAL].is_zero() => {
                (Rank::Detail, Some(Rank::Work))
            }
            // And that it ends an outage, whose length only tells when the user acted.
            Fact::Shared(it) if is_second_part && it.rank == Rank::Stop && !it.is_harm() => {
                (Rank::Work, Some(Rank::Stop))
            }
            Fact::Shared(it) if !it.is_harm() => (Rank::Detail, Some(Rank::Detail)),
            Fact::Risk(it) if it.can_differ => (Rank::Work, None),
            Fact::Shared(it) if is_second_part && it.rank <= Rank::Stop => (Rank::Stop, None),
            Fact::Shared(it) if it.row.label == Count::Lost.label() => {
                (Rank::Work, Some(Rank::Loss))
            }
            Fact::Shared(it) => (Rank::Detail, Some(it.rank)),
            Fact::Risk(it) => (Rank::Detail, Some(it.row.rank)),
        });
        facts
    }
}

impl Risk {
    fn new(row: &'static Row, tries: &[&RowSample]) -> Option<Self> {
        let subject = tries.iter().flat_map(|it| it.sufferers.iter().flatten()).next()?.clone();
        let count = |run: usize| tries.iter().filter(|it| it.sufferers[run].is_some()).count();
        let can_differ = tries.iter().any(|it| it.difference.is_some());
        let is_shown = tries.first()?.sufferers.each_ref().map(Option::is_some);
        let is_further = matches!(row.wording, Wording::Count { noun: None, .. })
            && tries.first()?.earlier != [0; 2];
        let mut preventions = BTreeSet::new();
        for run in [ORIGINAL, CHANGED].into_iter().filter(|run| count(*run) > 0) {
            let spared = tries.iter().filter(|it| it.sufferers[run].is_none());
            preventions.extend(spared.map(|it| it.preventions[run]));
        }
        let prevention =
            if preventions.len() == 1 { preventions.pop_first().flatten() } else { None };
        Some(Self {
            row,
            subject,
            prevention,
            tries: [ORIGINAL, CHANGED].map(count),
            is_shown,
            is_further,
            can_differ,
        })
    }
}

/// Returns the most important trouble of the run that `main` favours, if it is more than a wait.
pub(super) fn price_of<'a>(main: &Finding, differences: &'a [Finding]) -> Option<&'a Finding> {
    let favoured = 1 - main.worse?;
    // A message that is lost is no longer left behind, which is no gain.
    let is_overtaken = |it: &Finding| {
        main.row.label == Count::Lost.label() && it.row.label == Count::LeftBehind.label()
    };
    // A limit does no harm as such, but what it removes can no longer be lost or delivered again, and makes
    // room for what would be rejected.
    let is_removal = |it: &Finding| {
        main.rank <= Rank::Rejection && it.row.label == REMOVED_BY_LIMIT && larger(it) == favoured
    };
    // A message that still waits for its ack will be delivered again, so its duplicate is only postponed.
    let is_postponed = |it: &Finding| main.rank == Rank::Duplicate && it.row.label == AWAITING_ACK;
    // A retry buys an ack at the risk of a duplicate.
    let is_unconfirmed = |it: &Finding| {
        main.row.label == Count::StoredTwice.label() && it.row.label == Count::Unanswered.label()
    };
    let mut prices = differences.iter().filter(|it| {
        let is_trouble =
            (it.rank <= Rank::Work && !is_overtaken(it)) || is_postponed(it) || is_unconfirmed(it);
        (it.worse == Some(favoured) && is_trouble) || is_removal(it)
    });
    let first = prices.next()?;
    // One rejection can make a sender give up, and then it is the smaller part of the cost.
    match prices.find(|it| matches!(it.row.wording, Wording::Achieved { .. })) {
        Some(work) if first.rank == Rank::Rejection && gap(work) > gap(first) => Some(work),
        _ => Some(first),
    }
}

/// Returns the index of the run with the larger count.
pub(super) fn larger(finding: &Finding) -> usize {
    usize::from(finding.values[CHANGED].count() > finding.values[ORIGINAL].count())
}

/// Returns the number by which the counts of a finding differ.
const fn gap(finding: &Finding) -> u64 {
    finding.values[ORIGINAL].count().abs_diff(finding.values[CHANGED].count())
}
