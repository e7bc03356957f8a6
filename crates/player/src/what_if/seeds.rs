//! Counts the outcomes of a run with other seeds.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::results::{Count, Downtime, Period};
use windtunnel_engine::world::what_if::{Change, RemarkKind, Script, Timing};
use windtunnel_view::base::format::brief;
use windtunnel_view::panels::results::period_length;
use windtunnel_view::text::caption::describe_input;

use super::judged::Trial;
use super::model::{SeedOutcome, SeedsModel};
use super::source::Source;
use super::topics::TOPICS;

/// The number of seeds that are tried.
pub const SEEDS: u64 = 100;

/// Something that can come of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    /// This count is not zero.
    Trouble(Count),
    /// Work is still open when the run is judged.
    Open,
    /// Neither of these.
    Fine,
    /// The actions were not quite the same.
    Skipped,
}

/// What is kept of a run with another seed.
#[derive(Debug)]
struct SeedRun {
    seed: u64,
    outcomes: Vec<Outcome>,
    /// The words for its open work.
    open_work: Option<String>,
    /// Its longest period of each measure, in the order of [`Downtime::ALL`].
    longest: [Option<Period>; 2],
}

/// The runs with other seeds so far.
#[derive(Debug)]
pub(super) struct SeedRuns {
    pub(super) source: Source,
    /// See [`SeedsModel::asked_at`].
    pub(super) asked_at: Option<u64>,
    trials: Vec<SeedRun>,
    remarks: Vec<String>,
}

impl SeedRuns {
    pub(super) const fn new(source: Source, asked_at: u64) -> Self {
        Self { source, asked_at: Some(asked_at), trials: Vec::new(), remarks: Vec::new() }
    }

    pub(super) const fn tried(&self) -> u64 {
        self.trials.len() as u64
    }

    /// Returns the change to the next seed; none if all were tried. The seeds count up from the run's own.
    pub(super) fn next_change(&self) -> Option<Change> {
        if self.tried() >= SEEDS {
            return None;
        }
        Some(Change::seed(self.source.run.topology.seed.wrapping_add(self.tried() + 1)))
    }

    pub(super) fn add(&mut self, trial: &Trial) {
        let Trial { script, repeated, changed, .. } = trial;
        if self.trials.is_empty() {
            self.remarks = timing_remarks(script);
        }
        let results = &changed.results;
        let counts = TOPICS.iter().map(|topic| topic.count);
        let troubles = counts.filter(|count| count.is_trouble() && results.count(*count) > 0);
        let mut outcomes: Vec<Outcome> = troubles.map(Outcome::Trouble).collect();
        if !changed.open.is_empty() {
            outcomes.push(Outcome::Open);
        }
        if outcomes.is_empty() {
            outcomes.push(Outcome::Fine);
        }
        if repeated.remarks.iter().any(|remark| matches!(remark.kind, RemarkKind::Skipped(_))) {
            outcomes.push(Outcome::Skipped);
        }
        self.trials.push(SeedRun {
            seed: repeated.run.topology.seed,
            outcomes,
            open_work: changed.describe_open_work(),
            longest: Downtime::ALL.map(|measure| results.periods(measure).first().cloned()),
        });
    }

    pub(super) fn model(&self) -> SeedsModel {
        let troubles = TOPICS.iter().map(|topic| (Outcome::Trouble(topic.count), topic.outcome));
        let possible = troubles.chain([
            (Outcome::Open, "Work was left open"),
            (Outcome::Fine, "No message was harmed"),
            (Outcome::Skipped, "An action no longer applied"),
        ]);
        let occurred = possible.filter_map(|(outcome, words)| self.count(outcome, words));
        let downtimes = (0..Downtime::ALL.len()).filter_map(|measure| self.downtime(measure));
        let outcomes = occurred.chain(downtimes).collect();
        let seeds = if self.source.is_changed() {
            format!("Other seeds, {}", self.source.name)
        } else {
            "Other seeds".to_owned()
        };
        let are_alike = self.trials.chunk_by(|a, b| a.outcomes == b.outcomes).count() == 1;
        let verdict =
            if are_alike { "all these runs end alike" } else { "the outcome depends on luck" };
        let title = format!("{seeds}: {verdict}.");
        SeedsModel { title, outcomes, remarks: self.remarks.clone(), asked_at: self.asked_at }
    }

    /// Returns how often an outcome has occurred, and the first run that had it.
    fn count(&self, outcome: Outcome, words: &str) -> Option<SeedOutcome> {
        let mut matching = self.trials.iter().filter(|trial| trial.outcomes.contains(&outcome));
        let first = matching.next()?;
        let mut sentence = format!("{words} in {} of {} runs.", 1 + matching.count(), self.tried());
        if outcome == Outcome::Open
            && let Some(open_work) = &first.open_work
        {
            sentence.push_str(&format!(" At the end of the first, {open_work}."));
        }
        Some(SeedOutcome { sentence, seed: first.seed })
    }

    /// Returns the longest period of the measure with this index, and the run that had it.
    fn downtime(&self, measure: usize) -> Option<SeedOutcome> {
        let periods = self
            .trials
            .iter()
            .filter_map(|trial| Some((trial.seed, trial.longest[measure].as_ref()?)));
        let (seed, worst) = periods.max_by_key(|(_, period)| period.length())?;
        let length = period_length(worst);
        let sentence = match &worst.client {
            Some(client) => format!("At worst, the publishes of {client} failed for {length}."),
            None => format!("At worst, {} had no leader for {length}.", worst.stream),
        };
        Some(SeedOutcome { sentence, seed })
    }
}

/// Returns a sentence on the timing of each fault of a run. Those that were not varied come first.
fn timing_remarks(script: &Script) -> Vec<String> {
    let inputs = script.run.inputs.iter().enumerate();
    let mut faults: Vec<_> =
        inputs.filter_map(|(n, it)| Some((script.timing(n)?, &it.input))).collect();
    faults.sort_by_key(|(timing, _)| *timing != Timing::Tied);
    let sentence = |(timing, input)| {
        let fault = describe_input(input);
        match timing {
            Timing::Tied => {
                format!(
                    "“{fault}” always follows the same event, so these counts do not show a probability."
                )
            }
            Timing::Varied { earlier: Span::ZERO, later } => {
                format!("“{fault}” came up to {} later.", brief(later))
            }
            Timing::Varied { earlier, later } => {
                format!(
                    "“{fault}” came up to {} earlier or {} later.",
                    brief(earlier),
                    brief(later)
                )
            }
        }
    };
    faults.into_iter().map(sentence).collect()
}
