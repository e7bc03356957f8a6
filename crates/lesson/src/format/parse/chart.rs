//! Parses a `chart` block: a line `label:`, and a line `value:` with a query.

use super::Line;
use crate::format::chart::Chart;
use crate::format::condition::{Condition, ConditionValueKind, Query};
use crate::format::error::{AtLine, ParseResult, bail};

/// The most characters of a label. It shares one line with the value, also on a phone.
const MAX_LABEL_CHARS: usize = 40;

/// A line that errors give as an example.
const EXAMPLE: &str = "value: stream ORDERS messages";

/// Parses the lines of a block, which has no blank lines or comments any more.
pub(super) fn read(line_number: u32, lines: &[Line<'_>]) -> ParseResult<Chart> {
    let mut label = None;
    let mut value = None;
    for &(line, text) in lines {
        let (key, text) = text.split_once(':').unwrap_or_default();
        let entry = match key {
            "label" => &mut label,
            "value" => &mut value,
            _ => bail!(line, "a chart has only the lines label: TEXT and value: QUERY"),
        };
        if entry.replace((line, text.trim())).is_some() {
            bail!(line, "a chart has only one {key}");
        }
    }
    let Some((label_line, label)) = label.filter(|(_, text)| !text.is_empty()) else {
        bail!(line_number, "this chart has no label; add a line such as label: Orders stored");
    };
    if label.chars().count() > MAX_LABEL_CHARS {
        bail!(label_line, "the limit is {MAX_LABEL_CHARS} characters for the label of a chart");
    }
    let Some((line, query)) = value else {
        bail!(line_number, "this chart has no value; add a line such as {EXAMPLE}");
    };
    Ok(Chart { label: label.to_owned(), query: parse_query(line, query)?, line })
}

fn parse_query(line: u32, text: &str) -> ParseResult<Query> {
    let Some(query) = Condition::parse(text, line).at_line(line)?.into_query() else {
        bail!(line, "name one value of one thing, without 'not', a comparison or *: {EXAMPLE}");
    };
    if !matches!(query, Query::Of(..) | Query::Result(_)) {
        bail!(
            line,
            "a chart cannot show {query}; name an attribute of a thing or a result, such as \
             {EXAMPLE} or value: results published"
        );
    }
    if !matches!(query.kind(), ConditionValueKind::Number | ConditionValueKind::Span) {
        bail!(line, "a chart needs a number or a duration, but {query} is {}", query.kind().name());
    }
    Ok(query)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::check;
    use crate::format::error::Diagnostic;
    use crate::format::model::Lesson;

    /// The lines 1 to 10 of a playground.
    const HEAD: &str = "---|title: T|summary: S|topology:|  east: n1|---|```controls|button: Go|\
        do: nats stream ls|```";

    /// Parses a playground whose chart begins in line 11.
    fn parse(chart: &str) -> Result<Lesson, Diagnostic> {
        let text = format!("{HEAD}|```chart|{chart}|```").replace('|', "\n");
        Lesson::parse("a.md", &text).map_err(|error| error.errors[0].clone())
    }

    #[test]
    fn an_error_names_its_line_and_what_would_be_right() {
        let long_label = format!("label: {}", "é".repeat(41));
        let valid = "label: L|value: results published";
        let two_charts = format!("{valid}|```|```chart|{valid}");
        for (chart, line, what) in [
            ("value: results published", 11, "no label"),
            ("label: L", 11, "no value"),
            ("label: L|max: 5", 13, "label: TEXT and value: QUERY"),
            ("value: elapsed|value: elapsed", 13, "only one value"),
            (long_label.as_str(), 12, "40 characters"),
            ("label: L|value: stream S messages > 2", 13, "without 'not', a comparison"),
            ("label: L|value: stream * messages", 13, "one value of one thing"),
            ("label: L|value: stream S mesages", 13, "did you mean messages"),
            ("label: L|value: event stored", 13, "cannot show event stored"),
            ("label: L|value: stream S leader", 13, "is a text"),
            (two_charts.as_str(), 15, "only one chart"),
        ] {
            let error = parse(chart).unwrap_err();
            assert!(error.line == line && error.what.contains(what), "{chart}: {error:?}");
        }
    }

    #[test]
    fn a_lesson_with_steps_has_no_chart() {
        let text = "---|title: T|summary: S|topology:|  east: n1|---|## One|```chart|label: L|\
            value: results published|```";
        let errors = Lesson::parse("a.md", &text.replace('|', "\n")).unwrap_err().errors;
        let is_reported = |it: &Diagnostic| it.line == 8 && it.what.contains("only a playground");
        assert!(errors.iter().any(is_reported), "{errors:?}");
    }

    #[test]
    fn the_check_reports_a_query_that_names_nothing() {
        let failed_lines = |query: &str| -> Vec<u32> {
            let lesson = Arc::new(parse(&format!("label: L|value: {query}")).unwrap());
            check::play(&lesson).unwrap().report.failures().map(|(line, _)| line).collect()
        };
        assert_eq!(failed_lines("stream S max-age"), [13]);
        assert!(failed_lines("results removed-unread").is_empty());
    }
}
