//! A small lesson for tests: a prediction, an action, a goal.
#![allow(clippy::unwrap_used, reason = "any failure here should stop the test")]

use std::sync::Arc;

use crate::check::{self, CheckedLesson};
use crate::format::model::Lesson;

pub(crate) const LESSON: &str = include_str!("sample.md");

/// Parses a lesson, and plays it to its end.
pub(crate) fn play(text: &str) -> CheckedLesson {
    check::play(&Arc::new(Lesson::parse("test.md", text).unwrap())).unwrap()
}

/// Returns the parsed lesson.
pub(crate) fn small_lesson() -> Arc<Lesson> {
    Arc::new(Lesson::parse("test.md", LESSON).unwrap())
}
