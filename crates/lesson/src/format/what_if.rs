//! The what-ifs that an author has prepared for a talk: a question, a change, a moment and an answer.
//!
//! The moment is the end of a step. So the run that is repeated is the talk up to there, and what the talk
//! does later, such as its own remedy, has no part in the comparison.

use windtunnel_what_if::ChangeLine;

use crate::format::condition::Condition;
use crate::format::prose::StyledText;
use crate::format::shown::ShownNames;

/// A `what-if` block.
#[derive(Debug, Clone, PartialEq)]
pub struct PreparedWhatIf {
    /// The line where the block begins.
    pub line: u32,
    /// The question, in everyday words.
    pub question: Vec<StyledText>,
    /// The one thing that is different.
    pub change: ChangeLine,
    /// The index of the step at whose end both runs are shown.
    pub step: usize,
    /// True if the changed run is shown at the original's time, even if it needs longer for that step.
    pub is_at_same_time: bool,
    /// The words for that moment, which follow "Both runs": "after order 4 was sent".
    pub moment: String,
    /// The headings of the original and of the changed run, if the author gives them.
    pub labels: Option<[String; 2]>,
    /// The streams and apps to which both pictures are limited.
    pub streams: Option<ShownNames>,
    /// The answer, in one or two sentences.
    pub answer: Vec<StyledText>,
    /// The conditions that must hold in the changed run; at least one. They count from its beginning.
    pub when: Vec<Condition>,
    /// The conditions that must hold in the original run.
    pub original: Vec<Condition>,
    /// The number of actions that are expected to fail or to be left out in the changed run.
    pub skipped: usize,
}
