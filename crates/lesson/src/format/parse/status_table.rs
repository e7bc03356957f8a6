//! Parses a `status` block: a title, and then a line for each row, with its cells below it.

use super::Line;
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail};
use crate::format::status_table::{RequestKind, StatusCell, StatusRow, StatusTable};

/// The most rows of a table.
const MAX_ROWS: usize = 8;

/// The most columns of a table. More would not fit beside the stage.
const MAX_COLUMNS: usize = 4;

/// The most characters in a line.
const MAX_CHARS: usize = 200;

/// A line `key: text`.
#[derive(Debug, Clone, Copy)]
struct Entry<'a> {
    line: u32,
    key: &'a str,
    text: &'a str,
}

impl<'a> Entry<'a> {
    fn parse(&(line, text): &Line<'a>) -> ParseResult<Self> {
        let (key, text) = text.split_once(':').unwrap_or_default();
        let entry = Self { line, key: key.trim(), text: text.trim() };
        if entry.key.is_empty() || entry.text.is_empty() {
            bail!(entry.line, "write title: TEXT, row: LABEL or COLUMN: APP SUBJECT");
        }
        if key.chars().count() + text.chars().count() >= MAX_CHARS {
            bail!(entry.line, "the limit is {MAX_CHARS} characters per line");
        }
        Ok(entry)
    }
}

/// Parses the lines of a block, which has no blank lines or comments any more.
pub(super) fn read(line_number: u32, lines: &[Line<'_>]) -> ParseResult<StatusTable> {
    let entries: Vec<Entry<'_>> = lines.iter().map(Entry::parse).collect::<ParseResult<_>>()?;
    let [Entry { key: "title", text: title, .. }, Entry { key: "row", .. }, ..] = entries[..]
    else {
        let what = "a status block begins with title: TEXT, and then row: LABEL";
        return Err(Diagnostic::new(line_number, what));
    };
    let mut columns = Vec::new();
    let mut rows = Vec::new();
    for row in entries[1..].chunk_by(|_, next| next.key != "row") {
        let (head, cells) = (row[0], &row[1..]);
        if rows.len() == MAX_ROWS {
            bail!(head.line, "the limit is {MAX_ROWS} rows");
        }
        if rows.is_empty() {
            columns = parse_columns(head, cells)?;
        }
        if !cells.iter().map(|cell| cell.key).eq(columns.iter().map(String::as_str)) {
            bail!(
                head.line,
                "each row needs the same cells as the first, in the same order: {}",
                columns.join(", ")
            );
        }
        let cells = cells.iter().copied().map(parse_cell).collect::<ParseResult<_>>()?;
        rows.push(StatusRow { label: head.text.to_owned(), cells });
    }
    Ok(StatusTable { title: title.to_owned(), columns, rows })
}

/// Returns the headings of the columns, given the first row and its cells.
fn parse_columns(head: Entry<'_>, cells: &[Entry<'_>]) -> ParseResult<Vec<String>> {
    if cells.is_empty() {
        bail!(head.line, "this row has no cells; add a line such as us: shop orders.new");
    }
    let mut columns: Vec<String> = Vec::new();
    for cell in cells {
        if columns.iter().any(|column| column == cell.key) {
            bail!(cell.line, "this row already has {}; begin another with row: LABEL", cell.key);
        }
        if columns.len() == MAX_COLUMNS {
            bail!(cell.line, "the limit is {MAX_COLUMNS} columns");
        }
        columns.push(cell.key.to_owned());
    }
    Ok(columns)
}

/// Parses `us: shop orders.new`.
fn parse_cell(entry: Entry<'_>) -> ParseResult<StatusCell> {
    let words: Vec<&str> = entry.text.split_whitespace().collect();
    let [app, subject] = words[..] else {
        bail!(entry.line, "a cell names an app and a subject, such as us: shop orders.new");
    };
    let kind = RequestKind::parse(subject).at_line(entry.line)?;
    Ok(StatusCell { line: entry.line, app: app.to_owned(), subject: subject.to_owned(), kind })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_names_its_line_and_what_would_be_right() {
        let many_rows = "row: R|a: x y|".repeat(MAX_ROWS + 1);
        let long_label = format!("row: {}", "é".repeat(MAX_CHARS));
        for (rows, line, what) in [
            ("a: x y", 0, "and then row: LABEL"),
            ("row:", 2, "write title: TEXT"),
            ("row: R", 2, "has no cells"),
            ("row: R|a: x", 3, "an app and a subject"),
            ("row: R|a: x orders.>", 3, "without wildcards"),
            ("row: R|a: x $JS.API.INFO", 3, "only these API calls"),
            ("row: R|a: x y|a: x y", 4, "already has a"),
            ("row: R|a: x y|b: x y|row: S|b: x y", 5, "in the same order: a, b"),
            ("row: R|a: x y|b: x y|c: x y|d: x y|e: x y", 7, "4 columns"),
            (many_rows.as_str(), 18, "8 rows"),
            (long_label.as_str(), 2, "200 characters"),
        ] {
            let text = format!("title: T|{rows}");
            let lines: Vec<Line<'_>> = (1..).zip(text.split_terminator('|')).collect();
            let error = read(0, &lines).unwrap_err();
            assert!(error.line == line && error.what.contains(what), "{rows}: {error:?}");
        }
    }
}
