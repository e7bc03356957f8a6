//! Errors in a lesson's file, with their lines.

/// An error in a lesson's file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{file}:{line}: {what}")]
pub struct LessonError {
    /// The file's name, as it was given.
    pub file: String,
    /// The line, counted from 1.
    pub line: u32,
    /// The error, and what would be right.
    pub what: String,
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
