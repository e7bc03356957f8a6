//! Errors in a lesson's file, with their lines.

use std::fmt;

/// The errors in a lesson's file. It is shown as one line for each: `FILE:LINE: WHAT`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct LessonError {
    /// The file's name, as it was given.
    pub file: String,
    /// At least one error, in the order of the text: its line, counted from 1, and what is wrong there and
    /// what would be right.
    pub errors: Vec<(u32, String)>,
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines = self.errors.iter().map(|(line, what)| format!("{}:{line}: {what}", self.file));
        f.write_str(&lines.collect::<Vec<_>>().join("\n"))
    }
}

/// An error before its file is known: the line, and what is wrong.
pub(super) type LineError = (u32, String);

/// The result of parsing a part of a lesson.
pub(super) type ParseResult<T> = Result<T, LineError>;

/// Returns the error for an unknown word, with the known ones.
pub(super) fn unknown<'a>(
    what: &str,
    word: &str,
    known: impl IntoIterator<Item = &'a str>,
) -> String {
    let known: Vec<&str> = known.into_iter().collect();
    format!("{what} {word:?} is not known; there are {}", known.join(", "))
}
