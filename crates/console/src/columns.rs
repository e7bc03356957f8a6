//! The blocks of `Name: value` rows in which the CLI shows a stream, a consumer and the like. Names are
//! aligned to the right, and sections have a title.

use unicode_width::UnicodeWidthStr;
use windtunnel_text::comma;

use super::format::api_duration;
use super::width::align_right;

#[derive(Debug, Clone)]
enum Row {
    Pair(String, String),
    Title(&'static str),
    Blank,
}

/// A block being filled.
#[derive(Debug, Clone)]
pub(crate) struct Columns {
    heading: String,
    rows: Vec<Row>,
}

impl Columns {
    /// Creates a block with a heading on a line of its own.
    pub(crate) fn new(heading: String) -> Self {
        Self { heading, rows: Vec::new() }
    }

    /// Adds a name and its value. Without a name the value continues the one above.
    pub(crate) fn row(&mut self, name: impl Into<String>, value: impl ToString) {
        self.rows.push(Row::Pair(name.into(), value.to_string()));
    }

    /// Adds a name and its value if the value is not empty.
    pub(crate) fn row_if_any(&mut self, name: &str, value: &str) {
        if !value.is_empty() {
            self.row(name, value);
        }
    }

    /// Adds a switch if it is on.
    pub(crate) fn switch_if_on(&mut self, name: &str, is_on: bool) {
        if is_on {
            self.row(name, true);
        }
    }

    /// Adds a number if it is positive.
    pub(crate) fn count_if_any(&mut self, name: &str, count: i128) {
        if count > 0 {
            self.row(name, comma(count));
        }
    }

    /// Adds a duration in nanoseconds if it is positive.
    pub(crate) fn duration_if_any(&mut self, name: &str, nanos: i64) {
        if nanos > 0 {
            self.row(name, api_duration(nanos));
        }
    }

    /// Begins a section.
    pub(crate) fn title(&mut self, title: &'static str) {
        self.rows.push(Row::Title(title));
    }

    /// Adds a blank line.
    pub(crate) fn blank(&mut self) {
        self.rows.push(Row::Blank);
    }

    /// Returns the lines of the block.
    pub(crate) fn lines(&self) -> Vec<String> {
        let names = self.rows.iter().filter_map(|row| match row {
            Row::Pair(name, _) => Some(name.width()),
            _ => None,
        });
        let longest = names.max().unwrap_or(0);
        let mut lines = Vec::new();
        if !self.heading.is_empty() {
            lines.push(self.heading.clone());
            lines.push(String::new());
        }
        let mut after_pair = false;
        let mut after_title = false;
        for row in &self.rows {
            match row {
                Row::Pair(name, value) => {
                    let colon = if name.is_empty() { ' ' } else { ':' };
                    lines.push(format!("{}{colon} {value}", align_right(name, longest + 2)));
                }
                Row::Title(title) => {
                    if after_pair {
                        lines.push(String::new());
                    }
                    lines.push(format!("{title}:"));
                    lines.push(String::new());
                }
                // Never two blank lines in a row below a title.
                Row::Blank if !after_title => lines.push(String::new()),
                Row::Blank => {}
            }
            after_pair = matches!(row, Row::Pair(..));
            after_title =
                matches!(row, Row::Title(_)) || (after_title && matches!(row, Row::Blank));
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_names_and_continued_values_are_aligned() {
        let mut block = Columns::new(String::new());
        block.row("担当者", "a");
        block.row("team", "b");
        block.row("", "c");
        assert_eq!(block.lines(), ["  担当者: a", "    team: b", "          c"]);
    }
}
