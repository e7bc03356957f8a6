//! The fenced blocks.

use std::sync::Arc;

use crate::format::condition::{Condition, ConditionValue, Query};
use crate::format::error::{AtLine, Diagnostic, ParseResult, bail, find_named};
use crate::format::model::{
    Choice, DEFAULT_TIMEOUT, Goal, GoalMiss, Part, Prediction, Test, Until,
};
use crate::format::model::{Panel, Show};
use crate::format::prose;
use crate::format::shown::ShownNames;
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::time::parse_duration;

use super::{
    Line, action, captions, chart, controls, exercise, significant_lines, snippet, status_table,
    test,
};

/// The names of the blocks that do something. Any other is code to show.
pub(super) const BLOCKS: &[&str] = &[
    "run", "app", "set", "fault", "until", "check", "ask", "goal", "program", "code", "show",
    "controls", "status", "captions", "chart",
];

/// Parses what a step shows besides what its items imply: `event NAME WORDS…` and `panel NAME`.
pub(super) fn show(line_number: u32, lines: &[Line<'_>], show: &mut Show) -> ParseResult<()> {
    let lines = significant_lines(lines);
    if lines.is_empty() {
        bail!(line_number, "this show block is empty");
    }
    for (line, text) in lines {
        if text == "servers" {
            show.servers = true;
            continue;
        }
        if let Some(names) = text.strip_prefix("streams ") {
            if show.streams.is_some() {
                bail!(line, "name all streams of a step in one line");
            }
            show.streams = Some(ShownNames::parse(names, line)?);
            continue;
        }
        if let Some(words) = text.strip_prefix("panel ") {
            let (name, printed) = words.trim().split_once(' ').unwrap_or((words.trim(), ""));
            let panel = find_named("panel", name, Panel::ALL).at_line(line)?;
            if !printed.is_empty() && panel != Panel::Console {
                bail!(line, "only the console can show a line");
            }
            show.panels.push(panel);
            show.line =
                Some(printed.to_owned()).filter(|text| !text.is_empty()).or(show.line.take());
            continue;
        }
        match Condition::parse(text, line).at_line(line)?.into_query() {
            Some(query @ Query::Event { .. }) => show.events.push(query),
            _ => bail!(
                line,
                "write event NAME WORDS, panel NAME, streams NAMES or servers, not {text:?}"
            ),
        }
    }
    Ok(())
}

/// Parses a block: the words after its fence, the number of that line, and the lines inside.
pub(super) fn read(info: &str, line_number: u32, lines: &[Line<'_>]) -> ParseResult<Part> {
    let (kind, rest) = info.split_once(' ').unwrap_or((info, ""));
    if kind == "program" {
        return exercise::read(rest.trim(), line_number, lines);
    }
    let lines = significant_lines(lines);
    if lines.is_empty() {
        bail!(line_number, "this {kind} block is empty");
    }
    match kind {
        "run" => {
            let console_client = match rest.trim().split_once('=') {
                None if rest.trim().is_empty() => None,
                Some(("as", app)) => Some(app),
                _ => bail!(line_number, "write run, or run as=APP, not {info:?}"),
            };
            parse_actions(kind, &lines, console_client)
        }
        _ if !rest.trim().is_empty() => {
            bail!(line_number, "a {kind} block takes nothing after its name, not {rest:?}")
        }
        "app" | "set" | "fault" => parse_actions(kind, &lines, None),
        "until" => parse_until(line_number, &lines),
        "check" => Ok(Part::Check(parse_conditions(&lines)?)),
        "ask" => parse_ask(line_number, &lines),
        "goal" => parse_goal(line_number, &lines),
        "chart" => Ok(Part::Chart(Arc::new(chart::read(line_number, &lines)?))),
        "controls" => Ok(Part::Controls(Arc::new(controls::read(&lines)?))),
        "captions" => Ok(Part::Captions(Arc::new(captions::read(&lines)?))),
        "status" => Ok(Part::Status(Arc::new(status_table::read(line_number, &lines)?))),
        _ => Ok(Part::Code(
            lines
                .iter()
                .map(|(line, text)| snippet::read(text).at_line(*line))
                .collect::<ParseResult<_>>()?,
        )),
    }
}

fn parse_actions(
    kind: &str,
    lines: &[Line<'_>],
    console_client: Option<&str>,
) -> ParseResult<Part> {
    let parse = |&(line, text): &Line<'_>| action::parse_in_block(kind, line, text, console_client);
    lines.iter().map(parse).collect::<ParseResult<_>>().map(Part::Do)
}

fn parse_conditions(lines: &[Line<'_>]) -> ParseResult<Vec<Condition>> {
    lines.iter().map(|&(line, text)| Condition::parse(text, line).at_line(line)).collect()
}

/// Removes `within: 30s` from the lines and returns its value, or the default.
fn take_within(lines: &mut Vec<Line<'_>>) -> ParseResult<Span> {
    let Some(place) = lines.iter().position(|(_, line)| line.starts_with("within:")) else {
        return Ok(DEFAULT_TIMEOUT);
    };
    let (line_number, line) = lines.remove(place);
    let text = line["within:".len()..].trim();
    let span = parse_duration(text).filter(|nanos| *nanos > 0);
    span.map(Span).ok_or_else(|| {
        Diagnostic::new(line_number, format!("within needs a duration such as 30s, not {text:?}"))
    })
}

fn parse_until(line_number: u32, lines: &[Line<'_>]) -> ParseResult<Part> {
    let mut lines = lines.to_vec();
    let within = take_within(&mut lines)?;
    if lines.is_empty() {
        bail!(line_number, "until needs a condition");
    }
    Ok(Part::Until(Until { conditions: parse_conditions(&lines)?, within }))
}

/// Returns the value of a line that begins with `key:`.
fn value_of_key<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    line.strip_prefix(key)?.strip_prefix(':').map(str::trim)
}

fn parse_ask(line_number: u32, lines: &[Line<'_>]) -> ParseResult<Part> {
    let mut question = Vec::new();
    let mut choices = Vec::new();
    let mut expected = None;
    let mut answer = None;
    let is_judged_by_author =
        lines.iter().any(|(_, text)| value_of_key(text, "answer") == Some("author"));
    for &(line, text) in lines {
        if let Some(choice) = text.strip_prefix("- ") {
            let Some((mark @ ("[x] " | "[ ] "), text)) = choice.split_at_checked(4) else {
                let usage = "- [x] VALUE: WORDS if it is the engine's answer, otherwise - [ ]";
                bail!(line, "a choice is written {usage}");
            };
            let text = text.trim();
            if mark == "[x] " && expected.replace(choices.len()).is_some() {
                bail!(line, "only one choice can be the engine's answer");
            }
            let (value, label) = match text.strip_prefix('\'').and_then(|t| t.split_once("': ")) {
                _ if is_judged_by_author => split_author_choice(text),
                Some(quoted) => quoted,
                None => text.split_once(": ").unwrap_or((text, text)),
            };
            let label = prose::parse_inline(label.trim(), line)?;
            choices.push((value.trim(), label));
        } else if let Some(query) = value_of_key(text, "answer") {
            if is_judged_by_author {
                continue;
            }
            let asked = Condition::parse(query, line).at_line(line)?.into_query();
            let wrong = "answer must name one value of one thing, without 'not', a comparison or *";
            answer = Some(asked.ok_or_else(|| Diagnostic::new(line, wrong))?);
        } else if choices.is_empty() && answer.is_none() {
            question.push(text);
        } else {
            bail!(line, "{text:?} is neither a choice (- [ ] …) nor answer: …");
        }
    }
    let missing = |what: &str| Diagnostic::new(line_number, format!("this ask has no {what}"));
    if question.is_empty() {
        return Err(missing("question"));
    }
    if choices.len() < 2 {
        return Err(missing("two choices: - [x] 2 and - [ ] 3"));
    }
    let expected = expected.ok_or_else(|| missing("choice marked - [x]"))?;
    if answer.is_none() && !is_judged_by_author {
        return Err(missing(
            "answer line. Add what the simulator should look up, such as \"answer: stream ORDERS \
             messages\". If it cannot check this question, add \"answer: author\"",
        ));
    }
    let choice = |(text, label): (&str, _)| {
        let value = answer.as_ref().map_or_else(
            || ConditionValue::Text(text.to_owned()),
            |query| ConditionValue::parse_as(text, query.kind()),
        );
        Choice { value, label }
    };
    let choices: Vec<Choice> = choices.into_iter().map(choice).collect();
    let is_duplicate =
        |(n, choice): (usize, &Choice)| choices[..n].iter().any(|c| c.value == choice.value);
    if choices.iter().enumerate().any(is_duplicate) {
        bail!(line_number, "two choices have the same value");
    }
    let question = prose::parse_inline(&question.join(" "), line_number)?;
    Ok(Part::Ask(Prediction { question, expected, answer, choices }))
}

/// Returns the value and the label of a choice that the author judges. Its text may contain a colon, so only
/// a number before it is a value.
fn split_author_choice(text: &str) -> (&str, &str) {
    match text.split_once(": ") {
        Some((value, label)) if value.parse::<u64>().is_ok() => (value, label),
        _ => (text, text),
    }
}

fn parse_goal(line_number: u32, lines: &[Line<'_>]) -> ParseResult<Part> {
    let mut lines = lines.to_vec();
    let tests = take_tests(&mut lines)?;
    let within = take_within(&mut lines)?;
    let first_miss = lines.iter().position(|(_, text)| miss_reason(text).is_some());
    let misses = lines.split_off(first_miss.unwrap_or(lines.len()));
    let misses = misses.chunk_by(|_, (_, next)| miss_reason(next).is_none()).map(parse_miss);
    let misses: Vec<GoalMiss> = misses.collect::<ParseResult<_>>()?;
    let mut task = Vec::new();
    let mut when = Vec::new();
    let mut hint = None;
    let mut actions = Vec::new();
    for (line, text) in lines {
        if let Some(condition) = value_of_key(text, "when") {
            when.push(Condition::parse(condition, line).at_line(line)?);
        } else if let Some(words) = value_of_key(text, "hint") {
            hint = Some(prose::parse_inline(words, line)?);
        } else if let Some(text) = value_of_key(text, "do") {
            actions.push(action::any(line, text)?);
        } else if when.is_empty() && hint.is_none() && actions.is_empty() {
            task.push(text);
        } else {
            bail!(line, "{text:?} is none of when: hint: do: within: miss: dead-end: test:");
        }
    }
    let missing = |what: &str| Diagnostic::new(line_number, format!("this goal has no {what}"));
    if task.is_empty() {
        return Err(missing("task to read"));
    }
    if !tests.is_empty() && (!when.is_empty() || !misses.is_empty()) {
        let what = "the tests of this goal decide whether it is reached; write each when: below a test:, \
                    and no miss: or dead-end:";
        return Err(Diagnostic::new(line_number, what));
    }
    if when.is_empty() && tests.is_empty() {
        return Err(missing(
            "when line. Add one that says when the task is done, such as \"when: server n2 state == down\"",
        ));
    }
    if actions.is_empty() {
        return Err(missing(
            "do line. Add your solution, such as \"do: run nats pub orders.new hello\": the check plays \
             it, and so can a learner who is stuck",
        ));
    }
    let task = prose::parse_inline(&task.join(" "), line_number)?;
    Ok(Part::Goal(Goal { task, when, hint, actions, within, misses, exercise: None, tests }))
}

/// Removes the tests from the end of a goal's lines, and parses them. Each begins with `test: NAME`.
fn take_tests(lines: &mut Vec<Line<'_>>) -> ParseResult<Vec<Test>> {
    let begins_test = |(_, text): &Line<'_>| value_of_key(text, "test").is_some();
    let tests = lines.split_off(lines.iter().position(begins_test).unwrap_or(lines.len()));
    let read = |lines: &[Line<'_>]| {
        let (line, head) = lines[0];
        match value_of_key(head, "test").unwrap_or_default() {
            "" => bail!(line, "a test needs a name, such as \"test: A server dies\""),
            name => test::read(name, line, &lines[1..]),
        }
    };
    tests.chunk_by(|_, next| !begins_test(next)).map(read).collect()
}

/// Returns the reason on the first line of a miss, and whether it is a dead end.
fn miss_reason(text: &str) -> Option<(&str, bool)> {
    let dead_end = value_of_key(text, "dead-end").map(|reason| (reason, true));
    dead_end.or_else(|| Some((value_of_key(text, "miss")?, false)))
}

/// Parses `miss: REASON` or `dead-end: REASON`, and its lines `if:` and `try:`.
fn parse_miss(lines: &[Line<'_>]) -> ParseResult<GoalMiss> {
    let (line_number, first) = lines.first().copied().unwrap_or_default();
    let (reason, is_dead_end) = miss_reason(first).unwrap_or_default();
    let mut when = Vec::new();
    let mut example = Vec::new();
    for &(line, text) in lines.iter().skip(1) {
        if let Some(condition) = value_of_key(text, "if") {
            when.push(Condition::parse(condition, line).at_line(line)?);
        } else if let Some(text) = value_of_key(text, "try") {
            example.push(action::any(line, text)?);
        } else {
            bail!(line, "{text:?} is neither an if: nor a try: line; misses come last in a goal");
        }
    }
    if reason.is_empty() || when.is_empty() || example.is_empty() {
        let needs = "a miss needs its reason, if: CONDITION, and try: run … as an example";
        return Err(Diagnostic::new(line_number, needs));
    }
    let reason = prose::parse_inline(reason, line_number)?;
    Ok(GoalMiss { line: line_number, reason, is_dead_end, when, example })
}
