//! The `program` block: a task, its test, the code to repair and a solution.

use crate::format::error::{AtLine, Diagnostic, ParseResult, bail, find_named};
use crate::format::model::{DEFAULT_TIMEOUT, Exercise, Goal, Part};
use crate::format::prose;
use windtunnel_engine::client::user_program::Language;

use super::{Line, significant_lines, test};

const START_MARKER: &str = "--- start";
const SOLUTION_MARKER: &str = "--- solution";

/// Parses the block from the word after `program`, the number of that line, and the lines inside.
pub(super) fn read(language: &str, line_number: u32, lines: &[Line<'_>]) -> ParseResult<Part> {
    let known = [Language::Python, Language::JavaScript].map(|it| (it.name(), it));
    let language = find_named("language", language, known).at_line(line_number)?;
    let missing =
        |what: &str| Diagnostic::new(line_number, format!("this program block has no {what}"));
    let (head, code) =
        split_at(lines, START_MARKER).ok_or_else(|| missing("line \"--- start\""))?;
    let (start, solution) = split_at(code, SOLUTION_MARKER)
        .ok_or_else(|| missing("line \"--- solution\" after its code"))?;
    let mut task = Vec::new();
    let mut hint = None;
    let mut app = None;
    let mut test_lines = Vec::new();
    for (line, text) in significant_lines(head) {
        let (key, value) = text.split_once(':').unwrap_or_default();
        let has_keys = app.is_some() || hint.is_some() || !test_lines.is_empty();
        match key {
            "app" => app = Some(parse_app(line, value.trim())?),
            "hint" => hint = Some(prose::parse_inline(value.trim(), line)?),
            _ if has_keys || test::KEYS.contains(&key) => test_lines.push((line, text)),
            _ => task.push(text),
        }
    }
    if task.is_empty() {
        return Err(missing("task to read"));
    }
    let test = test::read("", line_number, &test_lines)?;
    let (app, cluster) = app.ok_or_else(|| missing("app line, such as \"app: seller\""))?;
    let start = text_of(start);
    let solution = text_of(solution);
    if solution.is_empty() {
        return Err(missing("solution"));
    }
    let exercise = Exercise { language, app, cluster, start, solution, test };
    Ok(Part::Goal(Goal {
        task: prose::parse_inline(&task.join(" "), line_number)?,
        when: Vec::new(),
        hint,
        actions: Vec::new(),
        within: DEFAULT_TIMEOUT,
        misses: Vec::new(),
        exercise: Some(Box::new(exercise)),
        tests: Vec::new(),
    }))
}

/// Returns the lines before and after a marker.
fn split_at<'a, 'b>(
    lines: &'a [Line<'b>],
    marker: &str,
) -> Option<(&'a [Line<'b>], &'a [Line<'b>])> {
    let (before, rest) = lines.split_at(lines.iter().position(|(_, line)| *line == marker)?);
    Some((before, rest.get(1..)?))
}

/// Returns code as it is written, without empty lines around it.
fn text_of(lines: &[Line<'_>]) -> String {
    let lines: Vec<&str> = lines.iter().map(|(_, line)| *line).collect();
    lines.join("\n").trim_matches('\n').to_owned()
}

/// Parses `NAME` or `NAME CLUSTER`.
fn parse_app(line: u32, text: &str) -> ParseResult<(String, Option<String>)> {
    match text.split_whitespace().collect::<Vec<_>>()[..] {
        [name] => Ok((name.to_owned(), None)),
        [name, cluster] => Ok((name.to_owned(), Some(cluster.to_owned()))),
        _ => bail!(line, "write app: NAME, or app: NAME CLUSTER, not {text:?}"),
    }
}
