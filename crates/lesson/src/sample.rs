//! A small lesson for tests: a prediction, an action, a goal.
#![allow(clippy::unwrap_used, reason = "any failure here should stop the test")]

use std::sync::Arc;

use super::Lesson;

pub(crate) const LESSON: &str = include_str!("sample.md");

/// Returns the parsed lesson.
pub(crate) fn small_lesson() -> Arc<Lesson> {
    Arc::new(Lesson::parse("test.md", LESSON).unwrap())
}
