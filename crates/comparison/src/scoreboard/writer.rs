//! Puts findings into the sentences of an answer, and into the marks on its pictures.

use windtunnel_captions::noun;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::{Count, Downtime};
use windtunnel_query::format::spoken;
use windtunnel_text::{capitalized, count, grouped, list, short};

use super::context::Context;
use super::findings::{Evidence, Risk, larger, price_of};
use super::names::Names;
use super::reading::{RowSubject, RowValue};
use super::rows::{FAILED_PUBLISHES, FAILED_REQUESTS, LOCK_EXPIRY, ROWS, Row};
use super::sample::{CHANGED, Finding, ORIGINAL};
use super::times::WAIT_RESOLUTION;
use super::wording::{Nouns, Rank, Wording};
use super::{is_out_of_service, locks, messages, prevention};
use crate::menu::MAX_LABEL_CHARS;
use crate::settled::SettledRun;

const NOTHING_LOST: &str = "In both runs, nothing is lost.";
const NO_FURTHER_HARM: &str = "In both runs, the second part adds no loss and no duplicate.";
const TOO_FEW_TRIES: &str = "The gap between the counts may be chance.";
const TRY: &str = "Each try repeats the run with other random timing.";
pub(super) const NO_DIFFERENCE: &str = "Both runs turn out alike.";

/// The value of one run, on its picture.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mark {
    /// The value in a few words: "3 lost".
    pub text: String,
    /// Whether that is trouble.
    pub tone: MarkTone,
    /// The words without which the picture would seem to contradict it: "not in this try".
    pub aside: Option<String>,
}

/// The meaning of a marked value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MarkTone {
    /// The run has damage, or is the worse one.
    Bad,
    /// The run has none of the other's trouble, none of its own, and is in service.
    Good,
    /// Neither.
    Plain,
}

/// Puts findings into words.
pub(super) struct Writer<'a> {
    runs: [&'a SettledRun; 2],
    names: Names<'a>,
    pub(super) noun: &'static str,
    context: &'a Context,
    evidence: &'a Evidence,
}

impl<'a> Writer<'a> {
    pub(super) fn new(
        runs: [&'a SettledRun; 2],
        context: &'a Context,
        evidence: &'a Evidence,
    ) -> Self {
        let names = Names::new(runs.map(|run| &run.world));
        Self { runs, names, noun: shared_noun(runs), context, evidence }
    }

    /// Returns the sentences for the most important difference.
    pub(super) fn difference(
        &self,
        main: &Finding,
        all: &[Finding],
        has_sight: bool,
    ) -> Vec<String> {
        let mut sentences = vec![self.sentence(main)];
        // A loss often explains a standstill, but a duplicate would only hide it.
        if main.rank == Rank::Duplicate {
            let stop = all.iter().find(|it| it.rank == Rank::Stop && it.worse == main.worse);
            sentences.extend(stop.map(|stop| self.sentence(stop)));
        }
        // The question is about the changed run, so its price is explained rather than what it is spared.
        let own_price = price_of(main, all).filter(|it| it.worse == Some(CHANGED));
        if let Some(cause) = own_price.and_then(|price| self.cause(price)) {
            sentences.push(cause);
        } else if !has_sight || main.row.label != Count::Acknowledged.label() {
            // Fewer acks are shown during an outage, which explains them better.
            sentences.extend(self.cause(main));
        }
        // Times cannot be weighed against each other if the runs have done different amounts of work.
        if all.iter().all(|it| it.rank != Rank::Work) && price_of(main, all).is_none() {
            let is_opposite = |it: &&Finding| {
                it.worse.is_some()
                    && it.worse != main.worse
                    && matches!(it.row.wording, Wording::Time(_))
            };
            sentences.extend(main.worse.and(all.iter().find(is_opposite)).map(|it| self.but(it)));
        }
        sentences
    }

    /// Returns the sentence for what was at stake in two runs that do not differ.
    pub(super) fn held(&self) -> String {
        if self.evidence.is_second_part {
            NO_FURTHER_HARM.to_owned()
        } else if self.runs.iter().all(|run| !locks::find(run).is_empty()) {
            let nouns = self.nouns("");
            format!("In both runs, {}.", LOCK_EXPIRY.clause(&RowValue::Count(0), nouns, false))
        } else if !self.runs.into_iter().all(has_lost_nothing) {
            NO_DIFFERENCE.to_owned()
        } else if self.runs.iter().any(|run| messages::failed(run) > 0) {
            format!("In both runs, no confirmed {} is lost.", self.noun)
        } else {
            NOTHING_LOST.to_owned()
        }
    }

    /// Returns the sentence for a standstill without a loss, for which it is easily taken.
    pub(super) fn standstill_without_loss(&self, finding: &Finding) -> Option<String> {
        (finding.rank == Rank::Stop && self.runs.into_iter().all(has_lost_nothing))
            .then(|| format!("No confirmed {} is lost in either run.", self.noun))
    }

    /// Returns the sentence for publishes that fail in both runs of every try.
    pub(super) fn shared_failure(&self) -> Option<&'static str> {
        if self.evidence.samples.iter().any(|it| it.failed_publishes.contains(&0)) {
            None
        } else if self.evidence.is_second_part {
            Some("In both runs, the second part makes publishing fail: the sender gets no ack.")
        } else if self.runs.iter().all(|run| run.results.count(Count::StoredAnyway) == 0) {
            Some("But in both, at least one publish gets no ack, and is not stored.")
        } else {
            Some("But in both, at least one publish gets no ack.")
        }
    }

    /// Returns the words for the publishes of a run that fail because of the second part.
    pub(super) fn added_failures(&self, run: usize) -> Option<String> {
        let failed = self.evidence.samples.first()?.failed_publishes[run];
        if failed == 0 || !self.evidence.is_second_part {
            return None;
        }
        Some(format!("{} not confirmed", count(failed, self.noun)))
    }

    fn with_nouns_of_risk(&self, risk: &Risk, write: impl FnOnce(Nouns<'_>) -> String) -> String {
        let subject = self.names.full_name(&risk.subject);
        let message =
            if risk.is_further { format!("further {}", self.noun) } else { self.noun.to_owned() };
        write(Nouns { message: &message, ..self.nouns(&subject) })
    }

    pub(super) fn risk(&self, risk: &Risk) -> String {
        let harm = self.with_nouns_of_risk(risk, |nouns| nouns.fill(risk.row.risk));
        let (all, names) = (self.evidence.samples.len(), &self.context.names);
        match risk.tries {
            [original, changed] if original == changed => {
                format!("Both can {harm}: each does so in {original} of {all} tries.")
            }
            [0, _] | [_, 0] => {
                let run = usize::from(risk.tries[ORIGINAL] == 0);
                format!(
                    "{}, {} in {} of {all} tries. {}, in none.",
                    capitalized(&names[run]),
                    self.with_nouns_of_risk(risk, |nouns| risk.row.wording.clause_of_risk(nouns)),
                    risk.tries[run],
                    capitalized(&names[1 - run])
                )
            }
            [original, changed] => format!(
                "Both can {harm}: in {original} of {all} tries {}, and in {changed} of {all} {}.",
                names[ORIGINAL], names[CHANGED]
            ),
        }
    }

    /// Returns the sentences for a risk that is the headline.
    pub(super) fn leading_risk(&self, risk: &Risk) -> Vec<String> {
        let [original, changed] = risk.tries;
        // Chance alone gives a gap of more than half of eight tries in less than one case of twenty.
        let may_be_chance = original.abs_diff(changed) <= self.evidence.samples.len() / 2;
        let have_both = original.min(changed) > 0;
        // The marks have the counts. In the headline, they would pass for a difference.
        let mut sentences = vec![if may_be_chance && have_both {
            self.with_nouns_of_risk(risk, |nouns| {
                format!("Both runs can {}.", nouns.fill(risk.row.risk))
            })
        } else {
            self.risk(risk)
        }];
        match risk.is_shown {
            [true, true] => sentences.extend(self.shared_cause(risk.row, &risk.subject)),
            [false, false] => {}
            [_, is_in_changed] if have_both => {
                sentences
                    .extend((risk.row.cause)(self.runs[usize::from(is_in_changed)], &risk.subject));
            }
            [_, is_in_changed] => {
                sentences.extend(self.cause_in(
                    usize::from(is_in_changed),
                    risk.row,
                    &risk.subject,
                ));
            }
        }
        sentences.push(TRY.to_owned());
        if have_both && let Some(prevention) = risk.prevention {
            sentences.push(format!("In some, {prevention}."));
        }
        if may_be_chance && original != changed {
            sentences.push(TOO_FEW_TRIES.to_owned());
        }
        sentences
    }

    pub(super) fn mark_of_risk(&self, risk: &Risk, run: usize) -> Mark {
        let (harm, all) = (risk.row.wording.plate_of_risk(), self.evidence.samples.len());
        let more = if risk.is_further { "more " } else { "" };
        let text = format!("{more}{harm} in {} of {all} tries", risk.tries[run]);
        let is_spared = risk.tries[run] > 0 && !risk.is_shown[run];
        Mark { text, tone: MarkTone::Plain, aside: is_spared.then(|| "not in this one".to_owned()) }
    }

    /// Returns the words for the damage in the picture of a run that is not the second part's.
    pub(super) fn earlier_damage(&self, run: usize) -> Option<String> {
        let mut plates = Vec::new();
        for (row, sample) in ROWS.iter().zip(&self.evidence.samples.first()?.rows) {
            if sample.earlier[run] > 0 {
                plates
                    .push(row.wording.plate(&RowValue::Count(sample.earlier[run]), self.nouns("")));
            }
        }
        if plates.is_empty() {
            None
        } else {
            Some(format!("from the first part: {}", list(&plates)))
        }
    }

    /// Returns the sentence for a run that loses less in the second part, if it had lost more in the first.
    pub(super) fn earlier_price(&self, main: &Finding) -> Option<String> {
        let (worse, rows) = (main.worse?, &self.evidence.samples.first()?.rows);
        if main.rank != Rank::Loss {
            return None;
        }
        let (row, sample) = ROWS.iter().zip(rows).find(|(row, sample)| {
            row.rank == Rank::Loss && sample.earlier[1 - worse] > sample.earlier[worse]
        })?;
        let value = RowValue::Count(sample.earlier[1 - worse]);
        let clause = row.wording.clause(&value, self.nouns(""), false);
        Some(format!(
            "But {}, {clause} even without the second part.",
            self.context.names[1 - worse]
        ))
    }

    /// Returns the sentence for a run that is the better one only because the second part prevents its harm.
    pub(super) fn lucky_escape(&self, main: &Finding) -> Option<String> {
        let favoured = 1 - main.worse?;
        let mut rows = ROWS.iter().zip(&self.evidence.samples.first()?.rows);
        let (_, sample) = rows.find(|(row, _)| std::ptr::eq(*row, main.row))?;
        if !sample.is_spared[favoured] {
            return None;
        }
        Some(format!(
            "But {}, that is due to the second part, and not to the change.",
            self.context.names[favoured]
        ))
    }

    /// Returns the sentence for a run in which no publish fails, although a stream lacks a leader.
    pub(super) fn unnoticed_outage(&self, main: &Finding) -> Option<String> {
        let favoured = 1 - main.worse?;
        let results = &self.runs[favoured].results;
        let gap = results.periods(Downtime::NoLeader).first()?;
        if main.row.label != FAILED_PUBLISHES
            || results.longest(Downtime::FailedPublishes) > Span::ZERO
            || !gap.is_over
            || gap.length() < WAIT_RESOLUTION
        {
            return None;
        }
        Some(format!(
            "But even {}, {} has no leader for {} at one point, and a publish could fail then.",
            self.context.names[favoured],
            self.names.full_name(&RowSubject::Stream(gap.stream.as_ref()?.address())),
            spoken(gap.length())
        ))
    }

    const fn nouns<'b>(&self, subject: &'b str) -> Nouns<'b> {
        Nouns {
            message: self.noun,
            subject,
            by: "",
            twice: "twice",
            names_subject: false,
            is_further: false,
        }
    }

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
        let names_subject = self.names.name(subject).is_some();
        let mut by = String::new();
        if finding.row.label == Count::RemovedUnread.label() {
            let readers = messages::harmed_readers(self.runs, subject);
            if !readers.is_empty() {
                by = format!(" by {}", short(&list(&readers), MAX_LABEL_CHARS));
            }
        }
        let subject = self.names.full_name(subject);
        let nouns = Nouns {
            by: &by,
            twice: if messages::has_many_copies(self.runs, finding.row.label) {
                "more than once"
            } else {
                "twice"
            },
            names_subject,
            is_further: finding.is_further,
            ..self.nouns(&subject)
        };
        write(finding.row.wording, nouns)
    }

    pub(super) fn sentence(&self, finding: &Finding) -> String {
        if !self.context.names_runs {
            return self
                .with_nouns(finding, |words, nouns| words.sentence(&finding.values, nouns, true));
        }
        let [original, changed] = [ORIGINAL, CHANGED].map(|run| {
            format!("{}, {}.", capitalized(&self.context.names[run]), self.clause(finding, run))
        });
        format!("{original} {changed}")
    }

    /// Returns the sentence for what both runs have. `is_to_come` is true if the pictures are from before it.
    pub(super) fn shared(&self, finding: &Finding, is_to_come: bool) -> String {
        let start = if is_to_come { "Later in both runs" } else { "In both runs" };
        format!("{start}, {}.", self.clause(finding, ORIGINAL))
    }

    /// Returns the sentence for harm that a change does not cure, although it looks like a cure.
    pub(super) fn remaining(&self, harm: &Finding) -> String {
        format!("But in both runs, {}.", self.clause(harm, ORIGINAL))
    }

    /// Returns the cause of a value that both runs have, or else the cause in each.
    pub(super) fn shared_cause(&self, row: &Row, subject: &RowSubject) -> Vec<String> {
        let [cause, other] = self.runs.map(|run| (row.cause)(run, subject));
        // The record of one run may know further details, which are no difference.
        let [own, others] =
            [&cause, &other].map(|it| it.as_deref().unwrap_or_default().split_inclusive(". "));
        let common = own.zip(others).take_while(|(a, b)| a.trim_end() == b.trim_end());
        let common: String = common.map(|(sentence, _)| sentence).collect();
        if !common.is_empty() {
            return vec![common.trim_end().to_owned()];
        }
        [ORIGINAL, CHANGED]
            .into_iter()
            .filter_map(|run| self.own_cause(run, row, subject))
            .collect()
    }

    /// Returns the sentence for a retry that the changed run has recognised.
    pub(super) fn recognised_retry(&self) -> Option<String> {
        let clause = prevention::recognised_retry(self.runs[CHANGED])?;
        Some(self.about_changed(clause))
    }

    fn clause(&self, finding: &Finding, run: usize) -> String {
        self.with_nouns(finding, |words, nouns| words.clause(&finding.values[run], nouns, false))
    }

    fn cause(&self, finding: &Finding) -> Option<String> {
        if let (Wording::Achieved { shortfall, .. }, None) = (finding.row.wording, finding.worse) {
            // Otherwise a run that only lasts longer would seem to do better.
            let [original, changed] = [ORIGINAL, CHANGED]
                .map(|run| finding.values[run].count() + shortfall(self.runs[run]));
            if original == changed
                || self.evidence.is_second_part
                || self.names.name(&finding.subject).is_some()
            {
                return None;
            }
            return Some(format!(
                "The runs do not have the same work: this one has {} in all, instead of {}.",
                count(changed, self.noun),
                grouped(original)
            ));
        }
        // In a question with one part, a warning has the request and its cause.
        if finding.row.label == FAILED_REQUESTS && !self.evidence.is_second_part {
            return None;
        }
        let cause_in = |run| self.cause_in(run, finding.row, &finding.subject);
        match finding.worse {
            Some(CHANGED) => cause_in(CHANGED),
            // Both runs have a time, and the question is about that of the changed one.
            Some(run) if !matches!(finding.row.wording, Wording::Time(_)) => cause_in(run),
            _ => cause_in(CHANGED).or_else(|| cause_in(ORIGINAL)),
        }
    }

    /// Explains why one run has a value that the other lacks. The question is about the changed run, so what
    /// has spared that one follows.
    fn cause_in(&self, run: usize, row: &Row, subject: &RowSubject) -> Option<String> {
        let mut sentences = Vec::from_iter(self.own_cause(run, row, subject));
        if run == ORIGINAL
            && let Some(clause) = (row.prevention)(self.runs[CHANGED])
        {
            sentences.push(self.about_changed(clause));
        }
        (!sentences.is_empty()).then(|| sentences.join(" "))
    }

    fn about_changed(&self, clause: &str) -> String {
        format!("{}, {clause}.", capitalized(&self.context.names[CHANGED]))
    }

    fn own_cause(&self, run: usize, row: &Row, subject: &RowSubject) -> Option<String> {
        Some(format!("{}{}", self.prefix(run), (row.cause)(self.runs[run], subject)?))
    }

    /// Returns the words before a sentence that is true of one run: "With R3: ".
    pub(super) fn prefix(&self, run: usize) -> String {
        format!("{}: ", capitalized(&self.context.names[run]))
    }

    /// Returns the sentence for a difference that speaks against the one before.
    pub(super) fn but(&self, finding: &Finding) -> String {
        if self.context.names_runs {
            let run = finding.worse.unwrap_or_else(|| larger(finding));
            return format!("But {}, {}.", self.context.names[run], self.clause(finding, run));
        }
        let words =
            self.with_nouns(finding, |words, nouns| words.sentence(&finding.values, nouns, false));
        format!("But {words}")
    }

    pub(super) fn mark(&self, finding: &Finding, run: usize) -> Mark {
        let value = &finding.values[run];
        let is_none =
            value.is_zero() || matches!(value, RowValue::Time(it) if it.length == Span::ZERO);
        let tone = if self.evidence.tried_once.is_some() {
            MarkTone::Plain
        } else if finding.worse == Some(run) || (finding.rank <= Rank::Rejection && !is_none) {
            MarkTone::Bad
        } else if finding.worse.is_some() && is_none && is_well(self.runs[run]) {
            MarkTone::Good
        } else {
            MarkTone::Plain
        };
        Mark {
            text: self.with_nouns(finding, |words, nouns| words.plate(value, nouns)),
            tone,
            aside: None,
        }
    }
}

/// Returns whether a run is in service, and its picture has no badge of harm.
fn is_well(run: &SettledRun) -> bool {
    !is_out_of_service(run) && run.world.harms().next().is_none()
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
