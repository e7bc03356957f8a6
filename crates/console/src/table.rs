//! Tables with the rounded borders of the CLI.
//!
//! Columns of numbers are aligned to the right, all others to the left. The CLI formats most numbers as text
//! first, so most columns are aligned to the left.

use unicode_width::UnicodeWidthStr;

use super::width::{align_left, align_right, centre, head};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Cell {
    /// Text, including numbers formatted as text.
    Text(String),
    /// A number, for a column aligned to the right.
    Number(u64),
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<u64> for Cell {
    fn from(number: u64) -> Self {
        Self::Number(number)
    }
}

impl Cell {
    fn text(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Number(number) => number.to_string(),
        }
    }
}

/// A table under construction.
#[derive(Debug, Clone)]
pub(crate) struct Table {
    title: String,
    headers: Vec<String>,
    rows: Vec<Vec<Cell>>,
    footer: Vec<Cell>,
}

impl Table {
    /// Creates an empty table.
    pub(crate) fn new(title: impl Into<String>, headers: &[&str]) -> Self {
        Self {
            title: title.into(),
            headers: headers.iter().map(|&h| h.to_owned()).collect(),
            rows: Vec::new(),
            footer: Vec::new(),
        }
    }

    /// Adds a row. Cells beyond the last header are not shown.
    pub(crate) fn row(&mut self, cells: Vec<Cell>) {
        self.rows.push(cells);
    }

    /// Sets the footer.
    pub(crate) fn footer(&mut self, cells: Vec<Cell>) {
        self.footer = cells;
    }

    /// Returns the lines of the table.
    pub(crate) fn lines(&self) -> Vec<String> {
        let columns = self.headers.len();
        let is_right_aligned: Vec<bool> = (0..columns)
            .map(|i| {
                !self.rows.is_empty()
                    && self.rows.iter().all(|row| matches!(row.get(i), Some(Cell::Number(_))))
            })
            .collect();
        let header: Vec<Cell> = self.headers.iter().map(|h| h.as_str().into()).collect();
        let widths: Vec<usize> = (0..columns)
            .map(|i| {
                let all = self.rows.iter().chain([&header, &self.footer]);
                all.filter_map(|row| Some(row.get(i)?.text().width())).max().unwrap_or(0)
            })
            .collect();
        let rule = |left: &str, middle: &str, right: &str| {
            let bars: Vec<String> = widths.iter().map(|w| "─".repeat(w + 2)).collect();
            format!("{left}{}{right}", bars.join(middle))
        };
        let row = |cells: &[Cell]| {
            let mut line = String::from("│");
            for (i, &width) in widths.iter().enumerate() {
                let text = cells.get(i).map(Cell::text).unwrap_or_default();
                let align = if is_right_aligned[i] { align_right } else { align_left };
                line.push_str(&format!(" {} │", align(&text, width)));
            }
            line
        };
        let mut lines = vec![rule("╭", "─", "╮")];
        // A width of three fits any character, so the loop below always advances.
        let inner = widths.iter().map(|w| w + 3).sum::<usize>().saturating_sub(3).max(3);
        let mut rest = self.title.as_str();
        while !rest.is_empty() {
            let part = head(rest, inner);
            lines.push(format!("│ {} │", centre(part, inner)));
            rest = &rest[part.len()..];
        }
        lines.push(rule("├", "┬", "┤"));
        lines.push(row(&header));
        lines.push(rule("├", "┼", "┤"));
        lines.extend(self.rows.iter().map(|cells| row(cells)));
        if !self.footer.is_empty() {
            lines.push(rule("├", "┼", "┤"));
            lines.push(row(&self.footer));
        }
        lines.push(rule("╰", "┴", "╯"));
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_characters_keep_the_borders_straight() {
        let mut table = Table::new("注文のストリーム", &["Name", "Text"]);
        table.row(vec!["A".into(), "注文の列".into()]);
        table.row(vec!["e\u{301}".into(), "x".into()]);
        let expected = [
            "╭─────────────────╮",
            "│  注文のストリー │",
            "│        ム       │",
            "├──────┬──────────┤",
            "│ Name │ Text     │",
            "├──────┼──────────┤",
            "│ A    │ 注文の列 │",
            "│ e\u{301}    │ x        │",
            "╰──────┴──────────╯",
        ];
        assert_eq!(table.lines(), expected);
    }

    #[test]
    fn an_uneven_title_leans_to_the_right_and_a_long_one_wraps() {
        let mut table = Table::new("Key-Value", &["Bucket", "Size"]);
        table.row(vec!["svc".into(), "0 B".into()]);
        table.footer(vec!["".into(), "0 B".into()]);
        let expected = "\
╭───────────────╮
│   Key-Value   │
├────────┬──────┤
│ Bucket │ Size │
├────────┼──────┤
│ svc    │ 0 B  │
├────────┼──────┤
│        │ 0 B  │
╰────────┴──────╯";
        assert_eq!(table.lines().join("\n"), expected);
        table.title = "Ten Letter".to_owned();
        assert_eq!(table.lines()[1], "│   Ten Letter  │");
        table.title = "Fifteen letters".to_owned();
        assert_eq!(table.lines()[1..3], ["│ Fifteen lette │", "│       rs      │"]);
    }
}
