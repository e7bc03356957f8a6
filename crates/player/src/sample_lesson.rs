//! A small lesson for tests: a prediction, an action, a goal.
#![allow(clippy::unwrap_used, reason = "what goes wrong here is to stop the test")]

use std::sync::Arc;

use windtunnel_lesson::Lesson;

pub(crate) const LESSON: &str = include_str!("../../lesson/src/sample.md");

/// Returns the parsed lesson.
pub(crate) fn small_lesson() -> Arc<Lesson> {
    Arc::new(Lesson::parse("test.md", LESSON).unwrap())
}
