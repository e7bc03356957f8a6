//! The trial run of a draft: when there is one, and what the editor says about it.

use windtunnel_engine::kernel::{Job, Meter};
use windtunnel_lesson::Lesson;
use windtunnel_lesson::third_party::{Finding, ReviewVerdict, Severity};
use windtunnel_text::count;

use crate::trial::{TrialOutcome, trial_run};

/// The state of a draft's trial run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TrialState {
    /// It has no result yet.
    Running,
    /// It has ended with this advice.
    Finished(Vec<Finding>),
    /// It has ended before all controls were used.
    Unfinished,
    /// The solutions of a lesson are running against their tests.
    RunningSolutions,
    /// They have all run, with these errors.
    RanSolutions(Vec<Finding>),
}

/// Returns the trial run of a text, if that is a playground whose review has found no errors.
pub fn trial_job(verdict: &ReviewVerdict, text: &str) -> Option<Job<TrialState>> {
    if !verdict.lesson.as_ref().ok()?.is_playground || verdict.errors().next().is_some() {
        return None;
    }
    let text = text.to_owned();
    Some(Job::new(Meter::default(), async move |meter| {
        // The verdict's lesson has only the calls of its setup, without their lines.
        let Ok(playground) = Lesson::parse("draft.md", &text) else {
            return TrialState::Unfinished;
        };
        let Ok(TrialOutcome::Finished(warnings)) = trial_run(&playground, meter).await else {
            return TrialState::Unfinished;
        };
        let severity = Severity::Advice;
        let advice =
            warnings.into_iter().map(|it| Finding { severity, line: it.line, what: it.what });
        TrialState::Finished(advice.collect())
    }))
}

impl TrialState {
    /// Returns its findings so far.
    pub fn findings(&self) -> &[Finding] {
        match self {
            Self::Finished(findings) | Self::RanSolutions(findings) => findings,
            Self::Running | Self::Unfinished | Self::RunningSolutions => &[],
        }
    }

    pub(super) fn summary(&self) -> String {
        match self {
            Self::Running => "Trying the controls…".to_owned(),
            Self::Finished(findings) if findings.is_empty() => {
                "✓ No errors. A trial run found nothing missing.".to_owned()
            }
            Self::Finished(findings) => {
                let mistakes = count(findings.len() as u64, "likely mistake");
                format!("The file can be played, but a trial run found {mistakes}.")
            }
            Self::RunningSolutions => "Running your solutions against their tests…".to_owned(),
            Self::RanSolutions(errors) if errors.is_empty() => {
                "✓ No errors. The lesson plays to its end, and your solutions pass their tests.".to_owned()
            }
            Self::RanSolutions(errors) => {
                format!("The lesson can be played, but its tests found {}.", count(errors.len() as u64, "error"))
            }
            Self::Unfinished => {
                "The file can be played, but is too busy for a trial run. Try each control in the preview."
                    .to_owned()
            }
        }
    }
}
