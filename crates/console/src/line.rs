//! The lines the console prints.

/// The maximum number of lines that are shown of one command's output.
const MAX_LINES: usize = 1_000;
/// The maximum number of bytes that are shown of one line.
const MAX_LINE_BYTES: usize = 4_000;

/// A line of output.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// Decides its style, and whether `>` writes it to a file.
    pub kind: LineKind,
    /// The text as it is shown, with the prefix of an error.
    pub text: String,
    /// True if it belongs to the report after a change, which the page folds to its first line.
    pub is_report: bool,
    /// Its content as cells, if it belongs to a table.
    pub table_part: Option<TablePart>,
    /// The prefix of an error, with which `text` begins.
    prefix: &'static str,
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

/// A line of a table, reduced to the columns that an audience needs. The line's text has all columns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TablePart {
    /// A border, or a line of the title.
    Frame,
    /// The names of the columns.
    Header {
        /// The title of the table.
        title: String,
        /// The names of the remaining columns.
        cells: Vec<String>,
        /// The number of columns in the text.
        all_columns: usize,
    },
    /// A row.
    Row(Vec<String>),
    /// The totals.
    Footer(Vec<String>),
}

impl Line {
    /// Returns the text without the prefix of an error.
    pub fn without_prefix(&self) -> &str {
        self.text.get(self.prefix.len()..).unwrap_or_default()
    }

    /// Creates a line as the CLI prints it.
    pub(crate) fn plain(text: impl Into<String>) -> Self {
        let text = text.into();
        Self { kind: LineKind::Plain, text, is_report: false, table_part: None, prefix: "" }
    }

    /// Creates a line of a table.
    pub(crate) fn in_table(text: String, part: TablePart) -> Self {
        Self { table_part: Some(part), ..Self::plain(text) }
    }

    /// Creates a line of the report after a change.
    pub(crate) fn report(text: String) -> Self {
        Self { is_report: true, ..Self::plain(text) }
    }

    /// Creates an error as the CLI prints it.
    pub(crate) fn error(text: impl std::fmt::Display) -> Self {
        let prefix = "nats: error: ";
        Self { kind: LineKind::Error, prefix, ..Self::plain(format!("{prefix}{text}")) }
    }

    /// Creates an error of this console, about something that is no command of the CLI.
    pub(crate) fn own_error(text: &str) -> Self {
        let prefix = "error: ";
        Self { kind: LineKind::Error, prefix, ..Self::plain(format!("{prefix}{text}")) }
    }

    /// Creates a line that repeats a failed command, in the style of an error.
    pub(crate) fn failed_command(text: String) -> Self {
        Self { kind: LineKind::Error, ..Self::plain(text) }
    }

    /// Creates a remark of this console.
    pub(crate) fn hint(text: impl Into<String>) -> Self {
        Self { kind: LineKind::Hint, ..Self::plain(text) }
    }
}

/// Returns as much of an output as a page can show without stalling. Hints say what is left out.
pub fn abridged(mut lines: Vec<Line>) -> Vec<Line> {
    if lines.len() > MAX_LINES {
        let middle = MAX_LINES / 2..lines.len() - MAX_LINES / 2;
        let hint = Line::hint(format!("Lines not shown here: {}.", middle.len()));
        lines.splice(middle, [hint]);
    }
    let shorten = |mut line: Line| {
        let end = line.text.floor_char_boundary(MAX_LINE_BYTES);
        let rest = line.text.len() - end;
        line.text.truncate(end);
        let hint = (rest > 0).then(|| Line::hint(format!("Bytes of that line not shown: {rest}.")));
        std::iter::once(line).chain(hint)
    };
    lines.into_iter().flat_map(shorten).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_output_keeps_its_ends_and_says_what_is_missing() {
        let shown = abridged((1..=3_000).map(|n| Line::plain(n.to_string())).collect());
        assert_eq!(shown[500], Line::hint("Lines not shown here: 2000."));
        assert_eq!((shown.len(), &*shown[1_000].text), (1_001, "3000"));

        let shown = abridged(vec![Line::plain("é".repeat(2_003))]);
        assert_eq!(shown[1], Line::hint("Bytes of that line not shown: 6."));
    }
}
