//! Checks a file without a page: plays it, and reports what differs from its author's text.

pub mod advice;
pub mod attempt;
mod controls;
pub mod design_check;
pub mod guessing;
#[cfg(test)]
mod last_call_tests;
mod lesson;
pub mod solutions;
mod summary;
pub mod third_party;
pub mod what_if_check;
pub mod wrong_answers;

pub use lesson::{CheckReport, CheckedLesson, CheckedLine, play};
