//! The lines of a test, which are the same in a `goal` block and in a `program` block.

use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::parse_duration;

use super::{Line, action, sentence};
use crate::format::condition::Condition;
use crate::format::controls::ControlAction;
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail};
use crate::format::model::{ActionKind, Criterion, DEFAULT_TIMEOUT, LessonAction, Test};

/// The keys of the lines of a test.
pub(super) const KEYS: [&str; 6] = ["for", "do", "when", "at", "else", "pass"];

/// Parses the lines of a test. `first_line` is the line of its name, or of its block.
pub(super) fn read(name: &str, first_line: u32, lines: &[Line<'_>]) -> ParseResult<Test> {
    let mut test = Test { name: name.to_owned(), ..Test::default() };
    for &(line, text) in lines {
        let (key, value) = text.split_once(':').unwrap_or_default();
        let value = value.trim();
        let misplaced = || Diagnostic::new(line, format!("each {key}: follows a when: of its own"));
        match key {
            "for" => test.lasts = parse_span(line, key, value)?,
            "do" => test.script.push(parse_step(line, value)?),
            "when" => {
                let when = Condition::parse(value, line).at_line(line)?;
                test.criteria.push(Criterion { when, at: None, otherwise: Vec::new() });
            }
            "at" => {
                let last = test.criteria.last_mut().filter(|last| last.at.is_none());
                last.ok_or_else(misplaced)?.at = Some(parse_span(line, key, value)?);
            }
            "else" => {
                let last = test.criteria.last_mut().filter(|last| last.otherwise.is_empty());
                last.ok_or_else(misplaced)?.otherwise = sentence::read(line, value)?;
            }
            "pass" => test.pass = sentence::read(line, value)?,
            _ => {
                let keys = KEYS.join(": ");
                bail!(line, "in a test, {text:?} is none of {keys}:");
            }
        }
    }
    let missing = |what: &str| Diagnostic::new(first_line, format!("this test has no {what}"));
    if test.criteria.is_empty() {
        return Err(missing("when line. Add one that says what must be true after the test"));
    }
    if test.lasts == Span::ZERO {
        return Err(missing("for line, such as \"for: 10s\""));
    }
    if let Some(late) = test.criteria.iter().find(|it| it.at.is_some_and(|at| at > test.lasts)) {
        bail!(late.when.line, "the test lasts only {}, so its at: cannot be later", test.lasts);
    }
    Ok(test)
}

/// Parses a line `do:`. As in a control, its braces may hold queries.
fn parse_step(line: u32, text: &str) -> ParseResult<LessonAction> {
    match ControlAction::parse(text, line) {
        Ok(command) if command.has_query() => {
            Ok(LessonAction { line, kind: ActionKind::Fill(Box::new(command)) })
        }
        Err(why) if text.contains("{which ") || text.contains("{each ") => {
            Err(Diagnostic::new(line, why))
        }
        _ => action::any(line, text),
    }
}

fn parse_span(line: u32, key: &str, text: &str) -> ParseResult<Span> {
    let span = parse_duration(text).map(Span);
    span.filter(|span| *span > Span::ZERO && *span <= DEFAULT_TIMEOUT).ok_or_else(|| {
        let what =
            format!("{key} needs a duration such as 10s, at most {DEFAULT_TIMEOUT}, not {text:?}");
        Diagnostic::new(line, what)
    })
}
