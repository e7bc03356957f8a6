//! The lines the console prints.

/// A line of output.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// Decides its style, and whether `>` writes it to a file.
    pub kind: LineKind,
    /// The text as it is shown, with the prefix of an error.
    pub text: String,
}

/// The kind of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineKind {
    /// Output as the real CLI prints it.
    Plain,
    /// An error, as the real CLI would print it.
    Error,
    /// A remark that the real CLI would not make: what is different here, or what to type next.
    Hint,
}

impl Line {
    /// Creates a line as the CLI prints it.
    pub(crate) fn plain(text: impl Into<String>) -> Self {
        Self { kind: LineKind::Plain, text: text.into() }
    }

    /// Creates an error as the CLI prints it.
    pub(crate) fn error(text: impl std::fmt::Display) -> Self {
        Self { kind: LineKind::Error, text: format!("nats: error: {text}") }
    }

    /// Creates an error of this console, about something that is no command of the CLI.
    pub(crate) fn own_error(text: &str) -> Self {
        Self { kind: LineKind::Error, text: format!("error: {text}") }
    }

    /// Creates a remark of this console.
    pub(crate) fn hint(text: impl Into<String>) -> Self {
        Self { kind: LineKind::Hint, text: text.into() }
    }
}
