//! What the page shows of a what-if, as plain data.

/// The state of what-ifs.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WhatIfModel {
    /// The work under way.
    pub progress: Option<Progress>,
    /// The two runs that are compared.
    pub pair: Option<PairModel>,
    /// The outcomes of the seeds that were tried.
    pub seeds: Option<SeedsModel>,
    /// True if the user has gone on in a run of a pair, and their own session waits.
    pub is_away: bool,
}

impl WhatIfModel {
    /// Returns whether there is an answer to show, or one is being worked out.
    pub const fn has_answer(&self) -> bool {
        self.progress.is_some() || self.pair.is_some() || self.seeds.is_some()
    }

    /// Returns whether the stage may show another run than the user's own.
    pub const fn has_other_run(&self) -> bool {
        self.pair.is_some() || self.is_away
    }
}

/// The progress of work that can be stopped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Progress {
    /// The work, in words.
    pub what: String,
    /// The part that is done, 0 to 100.
    pub percent: u64,
}

/// Two runs that are compared.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PairModel {
    /// The names of the original and of the changed run: "original", "with R1".
    pub names: [String; 2],
    /// The thing that was changed: "Replicas (ORDERS)". Empty if the name says it all.
    pub subject: String,
    /// True if the changed run is on the stage.
    pub shows_changed: bool,
    /// The position at which the run on the stage was judged.
    pub end: u64,
    /// The verdict: a sentence on the main difference. Further ones may name what is still open at the end,
    /// and streams that begin with another leader.
    pub sentence: String,
    /// What the simulation leaves out of the change, then a sentence for each action that went another way.
    pub remarks: Vec<String>,
}

/// The outcomes of a run with other seeds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SeedsModel {
    /// The heading: "Other seeds, with R1: the outcome depends on luck.".
    pub title: String,
    /// The outcomes that occurred, the worst first.
    pub outcomes: Vec<SeedOutcome>,
    /// How the times of the faults were varied, and what that means for the counts.
    pub remarks: Vec<String>,
    /// The position on the stage at which the user asked; none once the stage has shown another run.
    pub asked_at: Option<u64>,
}

impl SeedsModel {
    /// Returns the answer for the caption: the heading, the worst outcome, and the first remark.
    pub fn answer(&self) -> String {
        let outcome = self.outcomes.first().map(|outcome| &outcome.sentence);
        let parts = [Some(&self.title), outcome, self.remarks.first()];
        parts.into_iter().flatten().map(String::as_str).collect::<Vec<_>>().join(" ")
    }
}

/// An outcome, and how often it occurred.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SeedOutcome {
    /// The sentence: "A message was lost in 23 of 100 runs."
    pub sentence: String,
    /// The seed of one such run.
    pub seed: u64,
}
