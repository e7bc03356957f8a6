//! The answer to a what-if that no author has prepared: the most important difference that holds in every
//! try, as a fact with both values, its cause, and the moment and the place at which it can be seen. It gives
//! no advice.

use std::collections::BTreeSet;

use windtunnel_captions::harmed_stream;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::world::World;
use windtunnel_query::Entity;
use windtunnel_text::capitalized;
use windtunnel_what_if::kinds;

use super::context::Context;
use super::findings::{Evidence, Fact, Findings, Risk, TriedOnce, price_of};
use super::reading::RowSubject;
use super::recovery::{self, WHOLE_RUNS, Windows};
use super::rows::{UNTIL_DONE, WORKER_CRASHES};
use super::sample::{CHANGED, Finding, ORIGINAL};
use super::sight::{Sight, sight};
use super::wording::Rank;
use super::writer::{Mark, MarkTone, NO_DIFFERENCE, Writer};
use super::{Scoreboard, causes, unreached};
use crate::settled::SettledRun;

const NOT_REACHED: &str = "This run never reaches the point where the change matters.";
const NO_EFFECT: &str = "The change makes no difference to that.";
const NOT_TESTED: &str = "No server fails in this run, so the change is not put to the test.";
const NOTHING_ADDED: &str = "The second part does nothing in either run.";
const PROGRAM_RUNS: &str = "A program is still running, so the counts can change.";

/// The answer for two settled runs. Each array has the original first.
#[derive(Debug, Default)]
pub(crate) struct Verdict {
    /// The most important difference.
    pub(crate) sentence: String,
    /// The sentence for the price of the run that `sentence` favours. It belongs to the headline.
    pub(crate) price: Option<String>,
    /// Its cause, and the facts without which it would mislead.
    pub(crate) details: Vec<String>,
    /// The last, separate line: the setting's own sentence, or the answer to the first of two parts.
    pub(crate) footnote: Option<String>,
    /// True if the change does harm or stops something. Requests that fail after that need no mention.
    pub(crate) is_harmful: bool,
    /// True if that harm is a duplicate.
    pub(crate) adds_duplicates: bool,
    pub(crate) marks: Option<[Mark; 2]>,
    /// The things at which the difference can be seen.
    pub(crate) marked: [Option<Entity>; 2],
    /// The moment that shows the difference; none if the ends of the runs do.
    pub(crate) sight: Option<Sight>,
    /// True if the sentence counts tries, of which the pictures show only one.
    pub(crate) is_one_try: bool,
    /// The runs whose trouble at `sight` explains the difference, each with the words before its sentence.
    troubled: Vec<(usize, String)>,
    /// True if the runs, or else their second parts, have no difference and no harm.
    is_uneventful: bool,
    /// True if `price` is the harm that both runs have.
    has_told_shared: bool,
    /// True if the runs differ in nothing that a row measures.
    has_no_effect: bool,
}

/// The answer to a first part, as it stands below the answer to a second one.
#[derive(Debug, Clone)]
pub(crate) struct FirstAnswer {
    headline: String,
    has_no_effect: bool,
    /// The run that is worse off, if one is.
    worse: Option<usize>,
}

impl FirstAnswer {
    pub(crate) fn new(runs: [&SettledRun; 2], evidence: &Evidence, mut context: Context) -> Self {
        context.names_runs = true;
        let verdict = Verdict::new(runs, evidence, &context);
        // That the first part has not put the change to the test would seem to be true of the second too.
        let headline = if verdict.has_no_effect && verdict.is_uneventful {
            NO_DIFFERENCE.to_owned()
        } else {
            verdict.headline()
        };
        let worse = if let [(run, _)] = verdict.troubled[..] { Some(run) } else { None };
        Self { headline, has_no_effect: verdict.has_no_effect, worse }
    }
}

impl Verdict {
    /// Compares the two runs that are shown, in the light of all tries. The most important fact is the
    /// headline, with its cause and its marks. Each other fact gets one sentence.
    pub(crate) fn new(runs: [&SettledRun; 2], evidence: &Evidence, context: &Context) -> Self {
        let mut findings = Findings::new(runs, &evidence.samples);
        if context.obstacle.is_some() {
            // A run that lacks a stream, a consumer or a fault is spared things, which is no benefit.
            findings.differences.retain(|finding| finding.worse == Some(CHANGED));
            findings.risk.take_if(|risk| risk.tries[CHANGED] <= risk.tries[ORIGINAL]);
        }
        if context.change.kind == kinds::FAILURE.name {
            // Whether a worker crashes is the question itself, and not its answer.
            findings.differences.retain(|finding| finding.row.label != WORKER_CRASHES);
        }
        if context.change.kind == kinds::PROCESSING.name
            && findings.shared.as_ref().is_some_and(Finding::is_harm)
        {
            // That slower work ends later is no news beside harm that remains.
            findings.differences.retain(|finding| finding.row.label != UNTIL_DONE);
        }
        let writer = Writer::new(runs, context, evidence);
        let mut facts = findings.ranked(evidence.is_second_part);
        let leading = facts.iter().position(|fact| can_lead(*fact, context, evidence));
        let leading = leading.map(|index| facts.remove(index));
        let mut verdict = match leading {
            Some(Fact::Difference(main)) => Self::for_difference(main, &findings, runs, &writer),
            Some(Fact::Shared(shared)) => Self::for_shared(shared, runs, &writer),
            Some(Fact::Risk(risk)) => Self::for_risk(risk, runs, &writer),
            None if !facts.is_empty() || context.obstacle.is_some() => Self::default(),
            None => Self::for_nothing(evidence, &writer),
        };
        let are_both_stopped = matches!(leading, Some(Fact::Shared(it)) if it.rank == Rank::Stop);
        verdict.add_facts(&facts, are_both_stopped, runs, &writer);
        // Facts of lower ranks are about the publishes themselves.
        let is_silent_on_publishes = match leading {
            Some(Fact::Difference(it) | Fact::Shared(it)) => {
                evidence.is_second_part && it.rank <= Rank::Stop
            }
            Some(Fact::Risk(_)) => evidence.is_second_part,
            None => facts.is_empty() && context.obstacle.is_none(),
        };
        if is_silent_on_publishes {
            verdict.details.extend(writer.shared_failure().map(str::to_owned));
        }
        let why = why_no_test(runs, &findings, evidence, context);
        let has_no_effect =
            why != Some(NOT_TESTED) && is_fair_test(evidence, context) && findings.are_alike();
        match (why, leading) {
            (_, Some(_)) if has_no_effect => verdict.details.push(NO_EFFECT.to_owned()),
            (Some(why), Some(_)) => verdict.details.push(why.to_owned()),
            (Some(why), None) => verdict.lead_with(why),
            (None, _) => {}
        }
        // The reason is that of the try which is shown.
        if has_no_effect
            && !verdict.is_one_try
            && let Some(reason) = unreached::reason(&context.change, runs[CHANGED])
        {
            let place = if verdict.sentence == NOT_REACHED { 0 } else { verdict.details.len() };
            verdict.details.insert(place, reason);
        }
        let main = findings.differences.first();
        if let Some(obstacle) = &context.obstacle {
            verdict.lead_with(obstacle);
            if main.is_none_or(|main| main.rank > Rank::Stop) {
                // The requests that fail after a refusal do not make the other run the good one.
                verdict.marks = None;
            }
        } else if !context.note.is_empty() {
            verdict.footnote = Some(context.note.to_owned());
        }
        if verdict.sentence.is_empty() {
            verdict.lead_with(NO_DIFFERENCE);
        }
        verdict.is_harmful =
            main.is_some_and(|it| it.worse == Some(CHANGED) && it.rank <= Rank::Stop);
        verdict.adds_duplicates =
            verdict.is_harmful && main.is_some_and(|it| it.rank == Rank::Duplicate);
        verdict.has_no_effect = context.obstacle.is_none() && findings.are_alike();
        if !evidence.is_second_part && context.obstacle.is_none() {
            verdict.add_recovery(runs, &WHOLE_RUNS, context);
        }
        verdict.details.extend(evidence.tried_once.map(|reason| tried_once(reason).to_owned()));
        if runs.iter().any(|run| run.running_program.is_some()) {
            verdict.details.push(PROGRAM_RUNS.to_owned());
        }
        for (run, mark) in verdict.marks.iter_mut().flatten().enumerate() {
            let failures = writer.added_failures(run);
            if evidence.tried_once.is_some() || (failures.is_some() && mark.tone == MarkTone::Good)
            {
                mark.tone = MarkTone::Plain;
            }
            let failures = if is_silent_on_publishes { failures } else { None };
            let asides =
                mark.aside.take().into_iter().chain(failures).chain(writer.earlier_damage(run));
            mark.aside = asides.reduce(|first, second| format!("{first}; {second}"));
        }
        verdict
    }

    /// Adds a sentence for each fact besides the headline.
    fn add_facts(
        &mut self,
        facts: &[Fact<'_>],
        are_both_stopped: bool,
        runs: [&SettledRun; 2],
        writer: &Writer<'_>,
    ) {
        for fact in facts {
            match fact {
                // If both runs have stopped, less of anything is no advantage.
                Fact::Difference(it) if !are_both_stopped => self.details.push(writer.sentence(it)),
                Fact::Shared(it) if it.is_harm() && !self.has_told_shared => {
                    let is_to_come = self
                        .sight
                        .as_ref()
                        .is_some_and(|sight| sight.shows(it, runs) == [false; 2]);
                    self.details.push(writer.shared(it, is_to_come));
                }
                Fact::Risk(it) => self.details.push(writer.risk(it)),
                Fact::Difference(_) | Fact::Shared(_) => {}
            }
        }
    }

    fn from_sentences(sentences: Vec<String>) -> Self {
        let mut sentences = sentences.into_iter();
        Self {
            sentence: sentences.next().unwrap_or_default(),
            details: sentences.collect(),
            ..Self::default()
        }
    }

    /// Puts a sentence before all others.
    fn lead_with(&mut self, sentence: &str) {
        let displaced = self.headline();
        if !displaced.is_empty() {
            self.details.insert(0, displaced);
        }
        (self.sentence, self.price) = (sentence.to_owned(), None);
    }

    fn for_difference(
        main: &Finding,
        findings: &Findings,
        runs: [&SettledRun; 2],
        writer: &Writer<'_>,
    ) -> Self {
        let all = &findings.differences;
        let (price, mut sight) = (price_of(main, all), sight(main, runs));
        if let Some(harm) = findings.shared.as_ref().filter(|it| it.is_harm()) {
            // Harm that both runs have must not seem to be that of one.
            sight.take_if(|it| matches!(it.shows(harm, runs), [true, false] | [false, true]));
        }
        let troubled = main.worse.map_or_else(|| vec![ORIGINAL, CHANGED], |run| vec![run]);
        let mut sentences = writer.difference(main, all, sight.is_some());
        sentences.extend(writer.standstill_without_loss(main));
        // The run that the difference favours is marked with its price.
        let price_in = |run: usize| price.filter(|_| main.worse != Some(run));
        let escape = writer.lucky_escape(main).or_else(|| writer.unnoticed_outage(main));
        let remaining =
            if price.is_none() && escape.is_none() { findings.remaining_harm(main) } else { None };
        let escape = escape.or(remaining.map(|harm| writer.remaining(harm)));
        let has_escaped = escape.is_some();
        let mark = |run: usize| match price_in(run) {
            Some(price) => Mark { tone: MarkTone::Bad, ..writer.mark(price, run) },
            None if has_escaped => Mark { tone: MarkTone::Plain, ..writer.mark(main, run) },
            None => writer.mark(main, run),
        };
        Self {
            price: price
                .map(|price| writer.but(price))
                .or(escape)
                .or_else(|| writer.earlier_price(main)),
            has_told_shared: remaining.is_some(),
            marks: Some([ORIGINAL, CHANGED].map(mark)),
            marked: [ORIGINAL, CHANGED]
                .map(|run| marked_entity(price_in(run).unwrap_or(main), runs, run)),
            sight,
            troubled: troubled.into_iter().map(|run| (run, writer.prefix(run))).collect(),
            ..Self::from_sentences(sentences)
        }
    }

    fn for_shared(shared: &Finding, runs: [&SettledRun; 2], writer: &Writer<'_>) -> Self {
        let mut sentences = vec![writer.shared(shared, false)];
        if shared.is_harm() {
            sentences.extend(writer.shared_cause(shared.row, &shared.subject));
        }
        sentences.extend(writer.standstill_without_loss(shared));
        Self {
            marks: Some([ORIGINAL, CHANGED].map(|run| writer.mark(shared, run))),
            marked: [ORIGINAL, CHANGED].map(|run| marked_entity(shared, runs, run)),
            ..Self::from_sentences(sentences)
        }
    }

    fn for_risk(risk: &Risk, runs: [&SettledRun; 2], writer: &Writer<'_>) -> Self {
        Self {
            marks: Some([ORIGINAL, CHANGED].map(|run| writer.mark_of_risk(risk, run))),
            marked: runs.map(|run| risk.subject.entity(&run.world)),
            is_one_try: true,
            ..Self::from_sentences(writer.leading_risk(risk))
        }
    }

    /// Returns the answer for two runs without a difference and without harm.
    fn for_nothing(evidence: &Evidence, writer: &Writer<'_>) -> Self {
        let mut verdict = Self::from_sentences(vec![writer.held()]);
        if evidence.is_second_part {
            let mark = Mark {
                text: "no new loss or duplicate".to_owned(),
                tone: MarkTone::Plain,
                aside: None,
            };
            verdict.marks = Some([mark.clone(), mark]);
            verdict.details.extend(writer.recognised_retry());
        }
        verdict.is_uneventful = true;
        verdict
    }

    /// Says how the runs have got over the faults within `windows`, where the answer does not.
    fn add_recovery(&mut self, runs: [&SettledRun; 2], windows: &Windows, context: &Context) {
        let mut sentences = Vec::new();
        if !self.is_harmful
            && let Some(erasure) = recovery::erasure(runs, windows)
        {
            sentences.push(format!("{}, {erasure}", capitalized(&context.names[CHANGED])));
        }
        if self.is_uneventful && self.sentence != NOT_REACHED && self.sentence != NOT_TESTED {
            sentences.extend(recovery::takeover(runs, windows));
            sentences.extend(recovery::election(runs, windows));
            sentences.extend(recovery::redelivery(runs, windows));
        }
        let place = if self.is_uneventful { 0 } else { self.details.len() };
        self.details.splice(place..place, sentences);
    }

    /// Says why a stream is out of service or out of reach in `worlds`, which are those of [`Self::sight`].
    pub(crate) fn explain_sight(&mut self, runs: [&SettledRun; 2], worlds: &[World; 2]) {
        for (run, prefix) in self.troubled.iter().rev() {
            if let Some(sentence) = causes::own_outage(&worlds[*run], &worlds[1 - run])
                .or_else(|| causes::cut_off(runs[*run], &worlds[*run]))
            {
                self.details.insert(0, format!("{prefix}{sentence}"));
            }
        }
    }

    pub(crate) fn headline(&self) -> String {
        [&self.sentence].into_iter().chain(&self.price).cloned().collect::<Vec<_>>().join(" ")
    }

    /// Completes the answer to a second part, whose actions have the indexes `added`. `left_out` says why a
    /// run lacks one of them, and `is_idle` is true if both lack all.
    pub(crate) fn about_second_part(
        &mut self,
        runs: [&SettledRun; 2],
        context: &Context,
        added: &[usize],
        first_answer: Option<&FirstAnswer>,
        left_out: Option<String>,
        is_idle: bool,
    ) {
        let is_too_early = |sight: &mut Sight| {
            let begins = |run: &SettledRun| Some(run.actions.get(*added.first()?)?.at);
            runs.into_iter().zip(sight.ends).any(|(run, (at, _))| begins(run) > Some(at))
        };
        self.sight.take_if(is_too_early);
        if is_idle && self.is_uneventful {
            NOTHING_ADDED.clone_into(&mut self.sentence);
            self.details.clear();
            self.is_uneventful = false;
        }
        if let Some(left_out) = left_out {
            self.details.insert(0, left_out);
            for mark in self.marks.iter_mut().flatten().filter(|it| it.tone == MarkTone::Good) {
                mark.tone = MarkTone::Plain;
            }
        }
        // A run that the first part has left worse off may only have less to lose.
        if let Some((marks, run)) = self.marks.as_mut().zip(first_answer.and_then(|it| it.worse))
            && marks[run].tone == MarkTone::Good
        {
            marks[run].tone = MarkTone::Plain;
        }
        let window = |run: &SettledRun| {
            let begin = run.actions.get(*added.first()?)?.at;
            // What follows a later action of the first part may be that action's doing.
            let end = run.actions.get(added.last()? + 1).map_or(Time(u64::MAX), |next| next.at);
            Some(begin..end)
        };
        if let [Some(original), Some(changed)] = runs.map(window) {
            self.add_recovery(runs, &[original, changed], context);
        }
        // Without a difference, the setting's own sentence is all that says what the change is about.
        let note = self.footnote.take();
        if let Some(first) = first_answer {
            let needs_note = self.has_no_effect && first.has_no_effect && !is_idle;
            let answer = format!("The first part alone: {}", first.headline);
            self.footnote = Some(if needs_note { causes::joined(answer, note) } else { answer });
        }
    }
}

/// Returns whether a fact answers the question. What both runs have in another stream than the changed one
/// does not.
fn can_lead(fact: Fact<'_>, context: &Context, evidence: &Evidence) -> bool {
    match (fact, &context.stream) {
        (Fact::Shared(Finding { subject: RowSubject::Stream(stream), .. }), Some(changed)) => {
            evidence.is_second_part || *stream.name == **changed
        }
        _ => true,
    }
}

/// Returns whether the runs differ in a setting, and in nothing else.
const fn is_fair_test(evidence: &Evidence, context: &Context) -> bool {
    context.changes_setting && context.obstacle.is_none() && !evidence.is_second_part
}

/// Returns the sentence for a run that cannot show what a changed setting does.
fn why_no_test(
    runs: [&SettledRun; 2],
    findings: &Findings,
    evidence: &Evidence,
    context: &Context,
) -> Option<&'static str> {
    if !is_fair_test(evidence, context) {
        return None;
    }
    let world = &runs[ORIGINAL].world;
    let server_fault = world.last_fault(|a, b| world.server(a).and(world.server(b)).is_some());
    let is_minor = |it: &Finding| it.rank > Rank::Work;
    if context.guards_against_faults
        && server_fault.is_none()
        && findings.differences.iter().all(is_minor)
    {
        return Some(NOT_TESTED);
    }
    let is_unreached = findings.are_alike()
        && runs[ORIGINAL].has_same_course(runs[CHANGED])
        && runs[ORIGINAL].setbacks.erasures.len() == runs[CHANGED].setbacks.erasures.len()
        && !Scoreboard::new(runs).has_difference();
    is_unreached.then_some(NOT_REACHED)
}

const fn tried_once(reason: TriedOnce) -> &'static str {
    match reason {
        TriedOnce::Program => "This was tried only once, because the run has a program.",
        TriedOnce::Long => "This was tried only once, because the run is long.",
        TriedOnce::Unrepeatable => {
            "This was tried only once, because other tries took a different course."
        }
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
    let harms = runs.iter().flat_map(|run| run.world.harms());
    let harms = harms.filter(|it| it.kind.count.label() == finding.row.label);
    let harmed: BTreeSet<Entity> = harms.map(|it| harmed_stream(world, &it.kind.stream)).collect();
    // A total of several streams has no ring.
    if harmed.len() == 1 {
        return harmed.into_iter().next();
    }
    match &world.streams()[..] {
        [only] => RowSubject::Stream(only.address()).entity(world),
        _ => None,
    }
}
