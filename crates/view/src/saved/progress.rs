//! The learner's progress in each lesson, from which the start page offers where to go on.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::index::LAST_LESSON;

/// How far the learner has come in a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LessonProgress {
    /// Left before its end.
    Reached {
        /// The furthest step that was shown, counted from 1.
        step: usize,
        /// The number of steps in the lesson.
        of: usize,
    },
    /// Followed to its end at least once.
    Done,
}

/// The progress in all lessons that were begun.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Progress {
    /// By the lessons' numbers.
    pub lessons: BTreeMap<u32, LessonProgress>,
}

impl Progress {
    /// Returns the progress in a lesson, if it was begun.
    pub fn of(&self, order: u32) -> Option<LessonProgress> {
        self.lessons.get(&order).copied()
    }

    /// Returns the lesson that was left in the middle, or else the one after the last finished one; none if
    /// no lesson was begun.
    pub fn next(&self) -> Option<u32> {
        let left = self.lessons.iter().rfind(|(_, progress)| **progress != LessonProgress::Done);
        let after_last = || self.lessons.keys().next_back().map(|last| last.saturating_add(1));
        left.map(|(order, _)| *order).or_else(after_last)
    }

    /// Records the progress in a lesson, and returns whether it is new. It never goes back, and
    /// demonstrations have none: they always begin at their beginning.
    pub fn record(&mut self, order: u32, progress: LessonProgress) -> bool {
        use LessonProgress::{Done, Reached};
        let is_new = order <= LAST_LESSON
            && match (self.of(order), progress) {
                (Some(Done), _) => false,
                (_, Done) => true,
                (Some(Reached { step: before, .. }), Reached { step, .. }) => step > before,
                (None, Reached { step, .. }) => step > 1,
            };
        if is_new {
            self.lessons.insert(order, progress);
        }
        is_new
    }
}

#[cfg(test)]
mod tests {
    use super::LessonProgress::{Done, Reached};
    use super::*;

    #[test]
    fn progress_only_goes_forward() {
        let mut progress = Progress::default();
        assert!(!progress.record(2, Reached { step: 1, of: 5 }), "only opened");
        assert!(progress.record(2, Reached { step: 3, of: 5 }));
        assert!(!progress.record(2, Reached { step: 2, of: 5 }));
        assert_eq!(progress.of(2), Some(Reached { step: 3, of: 5 }));
        assert!(progress.record(2, Done));
        assert!(!progress.record(2, Reached { step: 4, of: 5 }));
        assert!(!progress.record(LAST_LESSON + 1, Done), "a demonstration");
        assert_eq!(progress.lessons, [(2, Done)].into());
    }

    #[test]
    fn the_stored_form_stays_the_same() {
        let stored = r#"{"lessons":{"3":"done","4":{"reached":{"step":2,"of":5}}}}"#;
        let progress = Progress { lessons: [(3, Done), (4, Reached { step: 2, of: 5 })].into() };
        assert_eq!(serde_json::to_string(&progress).unwrap(), stored);
        assert_eq!(serde_json::from_str::<Progress>(stored).unwrap(), progress);
    }
}
