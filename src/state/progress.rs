//! The learner's progress in each lesson, kept as JSON in the browser's local storage if there is one.

use std::collections::BTreeMap;

use codee::string::JsonSerdeCodec;
use leptos::prelude::*;
use leptos_use_storage::use_local_storage;
use serde::{Deserialize, Serialize};

use windtunnel_lesson::index::LAST_LESSON;

const KEY: &str = "windtunnel.progress";

/// The progress in a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum LessonProgress {
    /// Reached a step, counted from 1, of this many.
    Reached { step: usize, of: usize },
    /// Finished.
    Done,
}

/// The progress in all lessons that were begun.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// By the lessons' numbers.
    pub(crate) lessons: BTreeMap<u32, LessonProgress>,
}

impl Progress {
    /// Returns the progress in a lesson, if it was begun.
    pub(crate) fn of(&self, order: u32) -> Option<LessonProgress> {
        self.lessons.get(&order).copied()
    }

    /// Returns the lesson that was left in the middle, or else the one after the last finished one; none if
    /// no lesson was begun.
    pub(crate) fn next(&self) -> Option<u32> {
        let left = self.lessons.iter().rfind(|(_, progress)| **progress != LessonProgress::Done);
        let after_last = || self.lessons.keys().next_back().map(|last| last.saturating_add(1));
        left.map(|(order, _)| *order).or_else(after_last)
    }

    /// Records the progress in a lesson, and returns whether it is new. It never goes back, and
    /// demonstrations have none: they always begin at their beginning.
    fn record(&mut self, order: u32, progress: LessonProgress) -> bool {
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

/// The stored progress, as a context. It follows other tabs and frames, so that none overwrites what
/// another has recorded.
#[derive(Clone, Copy)]
pub(crate) struct ProgressStore {
    /// The progress.
    pub(crate) progress: Signal<Progress>,
    store: WriteSignal<Progress>,
}

impl ProgressStore {
    /// Reads the stored progress.
    pub(crate) fn new() -> Self {
        let (progress, store, _) = use_local_storage::<_, JsonSerdeCodec>(KEY);
        Self { progress, store }
    }

    /// Creates a store that ends with the page: an embed neither reads nor changes the visitor's progress.
    pub(crate) fn unsaved() -> Self {
        let (progress, store) = signal(Progress::default());
        Self { progress: progress.into(), store }
    }

    /// Stores the progress in a lesson, if it is new.
    pub(crate) fn record(self, order: u32, progress: LessonProgress) {
        self.store.maybe_update(|all| all.record(order, progress));
    }

    /// Clears the progress in all lessons.
    pub(crate) fn clear(self) {
        self.store.set(Progress::default());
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
