//! The learner's progress in each lesson and challenge, which their cards show.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::index::TALK_FOLDER;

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

impl LessonProgress {
    /// Returns whether this is further than some earlier progress in the same lesson.
    pub const fn is_beyond(self, earlier: Self) -> bool {
        match (earlier, self) {
            (Self::Done, _) => false,
            (_, Self::Done) => true,
            (Self::Reached { step: before, .. }, Self::Reached { step, .. }) => step > before,
        }
    }
}

/// The progress in all lessons that were begun.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct CourseProgress {
    /// The progress in each lesson, by its file.
    pub lessons: BTreeMap<String, LessonProgress>,
}

impl CourseProgress {
    /// Returns the progress in a lesson, if it was begun.
    pub fn get(&self, file: &str) -> Option<LessonProgress> {
        self.lessons.get(file).copied()
    }

    /// Records the progress in a lesson, and returns whether it has advanced. Progress never goes back.
    /// Talks are not recorded, because they always open at their beginning.
    pub fn record(&mut self, file: &str, progress: LessonProgress) -> bool {
        let earlier = self.get(file).unwrap_or(LessonProgress::Reached { step: 1, of: 1 });
        let has_advanced = !file.starts_with(TALK_FOLDER) && progress.is_beyond(earlier);
        if has_advanced {
            self.lessons.insert(file.to_owned(), progress);
        }
        has_advanced
    }
}

#[cfg(test)]
mod tests {
    use super::LessonProgress::{Done, Reached};
    use super::*;

    #[test]
    fn progress_only_goes_forward() {
        let mut progress = CourseProgress::default();
        assert!(!progress.record("a.md", Reached { step: 1, of: 5 }), "only opened");
        assert!(progress.record("a.md", Reached { step: 3, of: 5 }));
        assert!(!progress.record("a.md", Reached { step: 2, of: 5 }));
        assert_eq!(progress.get("a.md"), Some(Reached { step: 3, of: 5 }));
        assert!(progress.record("a.md", Done));
        assert!(!progress.record("a.md", Reached { step: 4, of: 5 }));
        assert!(!progress.record("talks/a.md", Done), "a talk");
        assert_eq!(progress.lessons, [("a.md".to_owned(), Done)].into());
    }

    #[test]
    fn the_json_of_stored_progress_stays_the_same() {
        let stored = r#"{"lessons":{"a.md":"done","b.md":{"reached":{"step":2,"of":5}}}}"#;
        let progress = CourseProgress {
            lessons: [("a.md".to_owned(), Done), ("b.md".to_owned(), Reached { step: 2, of: 5 })]
                .into(),
        };
        assert_eq!(serde_json::to_string(&progress).unwrap(), stored);
        assert_eq!(serde_json::from_str::<CourseProgress>(stored).unwrap(), progress);
    }
}
