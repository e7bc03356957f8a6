//! Errors in a lesson's file, with their lines.

use std::fmt;

/// The errors in a lesson's file. It is shown as one line for each: `FILE:LINE: WHAT`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct LessonError {
    /// The file's name, as it was given.
    pub file: String,
    /// At least one error, in the order of the text.
    pub errors: Vec<Diagnostic>,
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines = self
            .errors
            .iter()
            .map(|Diagnostic { line, what }| format!("{}:{line}: {what}", self.file));
        f.write_str(&lines.collect::<Vec<_>>().join("\n"))
    }
}

/// An error or a warning about a line of a lesson.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Diagnostic {
    /// The line of the file, counted from 1.
    pub line: u32,
    /// What is wrong there, and what would be right.
    pub what: String,
}

impl Diagnostic {
    pub(crate) fn new(line: u32, what: impl Into<String>) -> Self {
        Self { line, what: what.into() }
    }
}

/// Returns early with a [`Diagnostic`] for a line. The other arguments are those of `format!`.
macro_rules! bail {
    ($line:expr, $($message:tt)+) => {
        return Err($crate::Diagnostic::new($line, format!($($message)+)))
    };
}
pub(crate) use bail;

/// Turns an error into a [`Diagnostic`] for a line.
pub(crate) trait AtLine<T> {
    fn at_line(self, line: u32) -> ParseResult<T>;
}

impl<T, E: ToString> AtLine<T> for Result<T, E> {
    fn at_line(self, line: u32) -> ParseResult<T> {
        self.map_err(|why| Diagnostic::new(line, why.to_string()))
    }
}

/// The result of parsing a part of a lesson.
pub(crate) type ParseResult<T> = Result<T, Diagnostic>;

/// Returns the value that has this name in a table, or else the error of [`unknown`].
pub(crate) fn find_named<'a, T>(
    what: &str,
    name: &str,
    table: impl IntoIterator<Item = (&'a str, T)> + Clone,
) -> Result<T, String> {
    match table.clone().into_iter().find(|(known, _)| *known == name) {
        Some((_, value)) => Ok(value),
        None => Err(unknown(what, name, table.into_iter().map(|(known, _)| known))),
    }
}

/// Returns the error for an unknown word, with the known ones.
pub(crate) fn unknown<'a>(
    what: &str,
    word: &str,
    known: impl IntoIterator<Item = &'a str>,
) -> String {
    let known: Vec<&str> = known.into_iter().collect();
    // Authors may write `msg` for `message`, as the flags of the CLI do.
    let near = windtunnel_console::nearest(&word.replace("msg", "message"), known.iter().copied());
    let guess = near.map(|near| format!(" (did you mean {near}?)")).unwrap_or_default();
    format!("{what} {word:?} is not known{guess}; available: {}", known.join(", "))
}
