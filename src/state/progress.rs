//! The learner's progress in each lesson, kept as JSON in the browser's local storage if there is one.

use codee::string::JsonSerdeCodec;
use leptos::prelude::*;
use leptos_use_storage::{UseStorageError, UseStorageOptions, use_local_storage_with_options};
use windtunnel_player::saved::{CourseProgress, LessonProgress};

use crate::browser::storage::{Area, scoped_key};

const KEY: &str = "windtunnel.v2.progress";

/// The stored progress, as a context. It is kept in sync with other tabs, so that none overwrites
/// what another has recorded.
#[derive(Clone, Copy)]
pub(crate) struct ProgressStore {
    pub(crate) progress: Signal<CourseProgress>,
    store: WriteSignal<CourseProgress>,
    /// True if the browser has refused to store it.
    pub(crate) has_failed: RwSignal<bool>,
}

impl ProgressStore {
    /// Reads the stored progress.
    pub(crate) fn new() -> Self {
        let has_failed = RwSignal::new(!Area::Browser.is_available());
        let options = UseStorageOptions::default().on_error(move |why| {
            if matches!(why, UseStorageError::SetItemFailed(_)) {
                has_failed.set(true);
            }
        });
        let (progress, store, _) =
            use_local_storage_with_options::<_, JsonSerdeCodec>(scoped_key(KEY), options);
        Self { progress, store, has_failed }
    }

    /// Creates a store that ends with the page: an embed neither reads nor changes the visitor's progress.
    pub(crate) fn unsaved() -> Self {
        let (progress, store) = signal(CourseProgress::default());
        Self { progress: progress.into(), store, has_failed: RwSignal::new(false) }
    }

    /// Stores the progress in a lesson, if it is new.
    pub(crate) fn record(self, file: &str, progress: LessonProgress) {
        self.store.maybe_update(|all| all.record(file, progress));
    }

    /// Clears the progress in all lessons.
    pub(crate) fn clear(self) {
        self.store.set(CourseProgress::default());
    }
}
