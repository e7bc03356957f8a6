//! Counts the outcomes of a run with other seeds.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::world::what_if::{Change, RemarkKind, Repeated};

use super::difference::TOPICS;
use super::model::{SeedOutcome, SeedsModel};
use super::source::Source;

/// The number of seeds that are tried.
pub const SEEDS: u64 = 100;

/// What is kept of a run with another seed.
#[derive(Debug)]
struct SeedRun {
    seed: u64,
    /// The outcomes that it had.
    outcomes: Vec<&'static str>,
    outage: Span,
    /// True if the outage may be longer: its publisher stopped trying, or a stream is still down.
    is_open: bool,
}

/// The outcome of a run in which the actions were not quite the same.
const SKIPPED: &str = "An action no longer applied";
/// The outcome of a run that has no other.
const FINE: &str = "Nothing went wrong";

/// The runs with other seeds so far.
#[derive(Debug)]
pub(super) struct SeedRuns {
    pub(super) source: Source,
    trials: Vec<SeedRun>,
}

impl SeedRuns {
    pub(super) const fn new(source: Source) -> Self {
        Self { source, trials: Vec::new() }
    }

    pub(super) const fn tried(&self) -> u64 {
        self.trials.len() as u64
    }

    /// Returns the change to the next seed; none if all were tried. They follow the run's own seed.
    pub(super) fn next_change(&self) -> Option<Change> {
        let seed = self.source.run.topology.seed.wrapping_add(self.tried() + 1);
        (self.tried() < SEEDS).then(|| Change::seed(seed))
    }

    pub(super) fn add(&mut self, repeated: &Repeated) {
        let results = repeated.world.results();
        let happened = TOPICS.iter().filter(|topic| results.count(topic.count) > 0);
        let mut outcomes: Vec<_> = happened.map(|topic| topic.outcome).collect();
        outcomes.retain(|outcome| !outcome.is_empty());
        if outcomes.is_empty() {
            outcomes.push(FINE);
        }
        if repeated.remarks.iter().any(|remark| matches!(remark.kind, RemarkKind::Skipped(_))) {
            outcomes.push(SKIPPED);
        }
        let seed = repeated.run.topology.seed;
        let outage = results.longest_outage();
        let is_open = !results.leaderless.is_empty()
            || results.outages.first().is_some_and(|one| !one.is_over);
        self.trials.push(SeedRun { seed, outcomes, outage, is_open });
    }

    pub(super) fn model(&self) -> SeedsModel {
        let tried = self.tried();
        let all = TOPICS.iter().map(|topic| topic.outcome).chain([FINE, SKIPPED]);
        let outcome = |outcome| {
            let mut such = self.trials.iter().filter(|trial| trial.outcomes.contains(&outcome));
            let seed = such.next()?.seed;
            let times = 1 + such.count();
            Some(SeedOutcome { sentence: format!("{outcome} in {times} of {tried} runs."), seed })
        };
        let outcomes = all.filter_map(outcome).chain(self.outages()).collect();
        let seeds = match self.source.is_changed() {
            true => format!("Other seeds, {}", self.source.name),
            false => "Other seeds".to_owned(),
        };
        let is_alike = self.trials.chunk_by(|a, b| a.outcomes == b.outcomes).count() == 1;
        let verdict =
            if is_alike { "the outcome is always the same" } else { "the outcome depends on luck" };
        let title = format!("{seeds}: {verdict}.");
        SeedsModel { title, outcomes }
    }

    /// Returns the range of the outages, with the run that had the longest.
    fn outages(&self) -> Option<SeedOutcome> {
        let worst = self.trials.iter().max_by_key(|trial| trial.outage)?;
        let least = self.trials.iter().map(|trial| trial.outage).min()?;
        let more = if worst.is_open { " or more" } else { "" };
        let sentence = match (least, worst.outage) {
            (_, Span::ZERO) => return None,
            (Span::ZERO, most) => format!("The longest outage lasted up to {most}{more}."),
            (least, most) if least.to_string() == most.to_string() => {
                format!("The longest outage lasted {most}{more}.")
            }
            (least, most) => format!("The longest outage lasted from {least} to {most}{more}."),
        };
        Some(SeedOutcome { sentence, seed: worst.seed })
    }
}
