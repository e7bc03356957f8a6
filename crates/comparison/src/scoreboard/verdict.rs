//! The answer to a what-if that no author has prepared: the most important difference as a fact with both
//! values, its cause, and the moment and the place at which it can be seen. It gives no advice.

use windtunnel_captions::{harmed_stream, noun};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::{Count, Downtime};
use windtunnel_query::Entity;
use windtunnel_text::{count, grouped};

use super::Scoreboard;
use super::findings::{CHANGED, Finding, Findings, ORIGINAL, have_unequal_elections};
use super::names::Names;
use super::reading::{RowSubject, RowValue};
use super::rows::ROWS;
use super::sight::{Sight, sight};
use super::wording::{Nouns, Rank, Wording};
use crate::settled::SettledRun;

const NO_DIFFERENCE: &str = "Nothing that we count differs.";
const ONLY_WAITS: &str = "Nothing that we count differs, apart from some seconds of waiting.";
const ONLY_DETAILS: &str = "The totals are the same. Only details differ, which Numbers lists.";
const CHANCE: &str = "The elections took different times, which is partly chance.";
const PROGRAM_RUNS: &str = "A program is still running, so the counts can change.";

/// The answer for two settled runs. Each array has the original first.
#[derive(Debug)]
pub(crate) struct Verdict {
    /// The most important difference.
    pub(crate) sentence: String,
    /// Its cause, and the facts without which it would mislead.
    pub(crate) details: Vec<String>,
    /// True if the change does harm or stops something. Requests that fail after that need no mention.
    pub(crate) is_harmful: bool,
    pub(crate) marks: Option<[Mark; 2]>,
    /// The things at which the difference can be seen.
    pub(crate) marked: [Option<Entity>; 2],
    /// The moment that shows the difference; none if the ends of the runs do.
    pub(crate) sight: Option<Sight>,
}

/// The value of one run, on its picture.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mark {
    /// The value in a few words: "3 lost".
    pub text: String,
    /// Whether that is trouble.
    pub tone: MarkTone,
}

/// The meaning of a marked value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MarkTone {
    /// The run has damage, or is the worse one.
    Bad,
    /// The run has none of the other's trouble.
    Good,
    /// Neither.
    Plain,
}

impl Verdict {
    /// Compares two runs. `refusal` is the sentence for a changed configuration that the server rejects.
    pub(crate) fn new(
        runs: [&SettledRun; 2],
        scoreboard: &Scoreboard,
        refusal: Option<String>,
    ) -> Self {
        let Findings { mut differences, shared } = Findings::new(runs);
        let writer =
            Writer { runs, names: Names::new(runs.map(|run| &run.world)), noun: shared_noun(runs) };
        let mut sentences = Vec::new();
        let is_refused = refusal.is_some();
        if let Some(refusal) = refusal {
            // What a run is spared because it lacks a stream or a consumer is no benefit.
            differences.retain(|finding| finding.worse == Some(CHANGED));
            sentences.push(refusal);
        }
        let main = differences.first();
        let sight = main.and_then(|finding| sight(finding, runs));
        if let Some(main) = main {
            sentences.push(writer.sentence(main));
            // A loss often explains a standstill, but a duplicate would only hide it.
            let is_stop = |it: &&Finding| it.rank == Rank::Stop && it.worse == main.worse;
            if main.rank == Rank::Duplicate {
                sentences
                    .extend(differences.iter().find(is_stop).map(|stop| writer.sentence(stop)));
            }
            let mut details = [writer.cause(main), writer.trade_off(main, &differences)];
            // The question is about the changed run, so its price comes before the trouble of the original.
            if main.worse == Some(ORIGINAL) {
                details.reverse();
            }
            sentences.extend(details.into_iter().flatten());
            if let Some(stream) = sight.as_ref().and_then(|it| it.leaderless.as_ref()) {
                let run = if main.worse == Some(CHANGED) { "With the change" } else { "As it ran" };
                sentences
                    .push(format!("{run}, {stream} has no working leader at the moment shown."));
            }
        } else if sentences.is_empty() {
            sentences.push(without_finding(runs, scoreboard).to_owned());
        }
        if let Some(shared) = &shared
            && main.is_none_or(|main| main.rank > Rank::Duplicate)
        {
            sentences.push(format!("In both runs, {}.", writer.clause(shared)));
        }
        let has_shared_loss = shared.as_ref().is_some_and(|it| it.rank == Rank::Loss);
        if main.is_none()
            && !is_refused
            && !has_shared_loss
            && runs.into_iter().all(has_lost_nothing)
        {
            sentences.push(format!("No {} is lost in either run.", writer.noun));
        }
        let is_timed = |it: &Finding| !matches!(it.rank, Rank::Loss | Rank::Stop | Rank::Detail);
        let shows_outage = sight.as_ref().is_some_and(|it| it.leaderless.is_some());
        if main.is_some_and(is_timed) && !shows_outage && have_short_unequal_elections(runs) {
            sentences.push(CHANCE.to_owned());
        }
        if runs.iter().any(|run| run.running_program.is_some()) {
            sentences.push(PROGRAM_RUNS.to_owned());
        }
        let shown = main.or(shared.as_ref());
        Self {
            sentence: sentences.remove(0),
            details: sentences,
            is_harmful: main.is_some_and(|it| it.worse == Some(CHANGED) && it.rank <= Rank::Stop),
            marks: shown.map(|finding| [ORIGINAL, CHANGED].map(|run| writer.mark(finding, run))),
            marked: [ORIGINAL, CHANGED].map(|run| marked_entity(shown?, runs, run)),
            sight,
        }
    }
}

/// Puts findings into words.
struct Writer<'a> {
    runs: [&'a SettledRun; 2],
    names: Names<'a>,
    noun: &'static str,
}

impl Writer<'_> {
    fn with_nouns(
        &self,
        finding: &Finding,
        write: impl FnOnce(Wording, Nouns<'_>) -> String,
    ) -> String {
        let subject = match finding.values.each_ref().map(RowValue::measured_at) {
            [Some(original), Some(changed)] if original == changed => original,
            [Some(only), None] | [None, Some(only)] => only,
            _ => &finding.subject,
        };
        let subject = self.names.full_name(subject);
        write(finding.row.wording, Nouns { message: self.noun, subject: &subject })
    }

    fn sentence(&self, finding: &Finding) -> String {
        self.with_nouns(finding, |words, nouns| words.sentence(&finding.values, nouns, true))
    }

    fn clause(&self, finding: &Finding) -> String {
        self.with_nouns(finding, |words, nouns| {
            words.clause(&finding.values[ORIGINAL], nouns, false)
        })
    }

    fn cause(&self, finding: &Finding) -> Option<String> {
        if let (Wording::Achieved { shortfall, .. }, None) = (finding.row.wording, finding.worse) {
            // Otherwise a run that only lasts longer would seem to do better.
            let [original, changed] = [ORIGINAL, CHANGED]
                .map(|run| finding.values[run].count() + shortfall(self.runs[run]));
            if original == changed {
                return None;
            }
            return Some(format!(
                "The runs do not have the same work: this one has {} in all, instead of {}.",
                count(changed, self.noun),
                grouped(original)
            ));
        }
        let run = finding.worse.unwrap_or(CHANGED);
        let cause = (finding.row.cause)(self.runs[run], &finding.subject)?;
        Some(if run == CHANGED { cause } else { format!("As it ran: {cause}") })
    }

    /// Returns the most important difference that speaks for the other run than `main` does.
    fn trade_off(&self, main: &Finding, differences: &[Finding]) -> Option<String> {
        let other_run = Some(1 - main.worse?);
        // Times cannot be weighed against each other if the runs have done different amounts of work.
        let has_same_work = differences.iter().all(|it| it.rank != Rank::Work);
        // A message that is lost is no longer left behind, which is no gain.
        let is_overtaken = |it: &Finding| {
            main.row.label == Count::Lost.label() && it.row.label == Count::LeftBehind.label()
        };
        let is_weighty = |it: &Finding| {
            it.rank <= Rank::Work || (has_same_work && matches!(it.row.wording, Wording::Time(_)))
        };
        let mut opposite = differences
            .iter()
            .filter(|it| it.worse == other_run && is_weighty(it) && !is_overtaken(it));
        let first = opposite.next()?;
        let but =
            self.with_nouns(first, |words, nouns| words.sentence(&first.values, nouns, false));
        // One rejection can make a sender give up, and then it is the smaller part of the cost.
        match opposite.find(|it| matches!(it.row.wording, Wording::Achieved { .. })) {
            Some(work) if first.rank == Rank::Rejection && gap(work) > gap(first) => {
                Some(format!("But {but} {}", self.sentence(work)))
            }
            _ => Some(format!("But {but}")),
        }
    }

    fn mark(&self, finding: &Finding, run: usize) -> Mark {
        let value = &finding.values[run];
        let is_none =
            value.is_zero() || matches!(value, RowValue::Time(it) if it.length == Span::ZERO);
        let tone = if finding.worse == Some(run) || (finding.rank <= Rank::Rejection && !is_none) {
            MarkTone::Bad
        } else if finding.worse.is_some() && is_none {
            MarkTone::Good
        } else {
            MarkTone::Plain
        };
        Mark { text: self.with_nouns(finding, |words, nouns| words.plate(value, nouns)), tone }
    }
}

/// Returns the number by which the counts of a finding differ.
const fn gap(finding: &Finding) -> u64 {
    finding.values[ORIGINAL].count().abs_diff(finding.values[CHANGED].count())
}

/// Returns whether a run has published messages, and none of them is lost or out of reach.
fn has_lost_nothing(run: &SettledRun) -> bool {
    let losses = [Count::Lost, Count::LostButCopied, Count::DroppedAsDuplicate, Count::Unreachable];
    run.messages().next().is_some() && losses.into_iter().all(|it| run.results.count(it) == 0)
}

/// Returns the word that fits all messages of both runs: "order", or else "message".
fn shared_noun(runs: [&SettledRun; 2]) -> &'static str {
    let mut nouns = runs.into_iter().flat_map(|run| run.messages()).map(|it| noun(&it.subject));
    match nouns.next() {
        Some(first) if nouns.all(|other| other == first) => first,
        _ => "message",
    }
}

/// Returns whether each run has waited for a leader no longer than an election takes, but not equally long.
fn have_short_unequal_elections(runs: [&SettledRun; 2]) -> bool {
    let is_election = |run: &&SettledRun| {
        let gap = run.results.periods(Downtime::NoLeader).first();
        run.lost_majorities.is_empty()
            && gap.is_some_and(|gap| gap.is_over && gap.length() >= Span::secs(1))
    };
    have_unequal_elections(runs) && runs.iter().all(is_election)
}

/// Returns the sentence for two runs that differ in nothing that deserves a headline.
fn without_finding(runs: [&SettledRun; 2], scoreboard: &Scoreboard) -> &'static str {
    if !scoreboard.has_difference() {
        return NO_DIFFERENCE;
    }
    let is_time = |label: &str| {
        ROWS.iter().any(|row| row.label == label && matches!(row.wording, Wording::Time(_)))
    };
    let [original, changed] = runs.map(|run| run.results.longest(Downtime::NoLeader));
    let differs_only_in_times =
        scoreboard.rows.iter().all(|row| !row.differs || is_time(row.label));
    let has_lasting_gap =
        |run: &&SettledRun| run.results.periods(Downtime::NoLeader).iter().any(|gap| !gap.is_over);
    if differs_only_in_times && original != changed && !runs.iter().any(has_lasting_gap) {
        ONLY_WAITS
    } else {
        ONLY_DETAILS
    }
}

/// Returns the thing in the picture of a run at which a finding can be seen.
fn marked_entity(finding: &Finding, runs: [&SettledRun; 2], run: usize) -> Option<Entity> {
    let world = &runs[run].world;
    let worse = finding.worse.unwrap_or(CHANGED);
    let subject = finding.values[worse].measured_at().unwrap_or(&finding.subject);
    if *subject != RowSubject::Run {
        return subject.entity(world);
    }
    if let Some(harm) =
        runs[worse].world.harms().find(|it| it.kind.count.label() == finding.row.label)
    {
        return Some(harmed_stream(world, &harm.kind.stream));
    }
    match &world.streams()[..] {
        [only] => RowSubject::Stream(only.address()).entity(world),
        _ => None,
    }
}
