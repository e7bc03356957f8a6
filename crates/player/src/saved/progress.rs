//! The learner's progress in each lesson, from which the start page offers where to go on.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use windtunnel_lesson::course;
use windtunnel_lesson::index::TALK_FOLDER;
use windtunnel_lesson::playground;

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
    /// The progress in each lesson, by its file.
    pub lessons: BTreeMap<String, LessonProgress>,
}

impl Progress {
    /// Returns the progress in a lesson, if it was begun.
    pub fn get(&self, file: &str) -> Option<LessonProgress> {
        self.lessons.get(file).copied()
    }

    /// Returns the name of the lesson on the path with which to continue: one that was left in the middle, or
    /// else the next that was not begun.
    pub fn next_lesson(&self) -> Option<&'static str> {
        let progress = |name: &&str| self.get(&format!("{name}.md"));
        let mut names = course::path();
        // A playground records no progress, so it would never count as visited.
        names.retain(|name| !name.starts_with(playground::FOLDER));
        // Readers of an article may begin at a later topic.
        let first_begun = names.iter().position(|name| progress(name).is_some())?;
        names.rotate_left(first_begun);
        let unfinished = names
            .iter()
            .rfind(|name| matches!(progress(name), Some(LessonProgress::Reached { .. })));
        unfinished.or_else(|| names.iter().find(|name| progress(name).is_none())).copied()
    }

    /// Returns the name of what follows a file. Challenges link to optional lessons, so such a lesson leads
    /// back to its topic's challenge until that is solved.
    pub fn after(&self, file: &str) -> Option<&'static str> {
        if course::is_optional(file)
            && let Some(challenge) = course::challenge(file)
            && self.get(&format!("{challenge}.md")) != Some(LessonProgress::Done)
        {
            return Some(challenge);
        }
        course::after(file)
    }

    /// Records the progress in a lesson, and returns whether it has advanced. Progress never goes back.
    /// Talks are not recorded, because they always open at their beginning.
    pub fn record(&mut self, file: &str, progress: LessonProgress) -> bool {
        use LessonProgress::{Done, Reached};
        let has_advanced = !file.starts_with(TALK_FOLDER)
            && match (self.get(file), progress) {
                (Some(Done), _) => false,
                (_, Done) => true,
                (Some(Reached { step: before, .. }), Reached { step, .. }) => step > before,
                (None, Reached { step, .. }) => step > 1,
            };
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
        let mut progress = Progress::default();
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
    fn a_learner_continues_on_the_path_from_the_topic_they_began() {
        let mut progress = Progress::default();
        assert_eq!(progress.next_lesson(), None);
        progress.record("put-get-revision.md", Done);
        assert_eq!(progress.next_lesson(), Some("update-and-who-loses"));
        progress.record("update-and-who-loses.md", Done);
        assert_eq!(progress.next_lesson(), Some("challenges/a-lock-and-its-settings"));
    }

    #[test]
    fn an_optional_lesson_leads_to_its_challenge_until_that_is_solved() {
        let mut progress = Progress::default();
        let after = |progress: &Progress| progress.after("publishing-twice.md");
        assert_eq!(after(&progress), Some("challenges/a-second-service"));
        progress.record("challenges/a-second-service.md", Done);
        assert_eq!(after(&progress), Some("limits-interest-work-queue"));
    }

    #[test]
    fn the_json_of_stored_progress_stays_the_same() {
        let stored = r#"{"lessons":{"a.md":"done","b.md":{"reached":{"step":2,"of":5}}}}"#;
        let progress = Progress {
            lessons: [("a.md".to_owned(), Done), ("b.md".to_owned(), Reached { step: 2, of: 5 })]
                .into(),
        };
        assert_eq!(serde_json::to_string(&progress).unwrap(), stored);
        assert_eq!(serde_json::from_str::<Progress>(stored).unwrap(), progress);
    }
}
