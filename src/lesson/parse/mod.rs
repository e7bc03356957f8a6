//! Parses a lesson's text into a [`Lesson`]: front matter, steps, prose and fenced blocks.

mod action;
pub(super) mod app;
mod block;
mod front_matter;
mod snippet;

use crate::lesson::error::{LessonError, ParseResult};
use crate::lesson::model::{Item, Lesson, Part, Show, Step};
use crate::lesson::prose::{self, Block};

/// A line and its number.
pub(super) type Line<'a> = (u32, &'a str);

impl Lesson {
    /// Parses a lesson. `file` is only for error messages.
    ///
    /// # Errors
    /// The first error, with its line and what would be right.
    pub fn parse(file: &str, text: &str) -> Result<Self, LessonError> {
        read(file, text).map_err(|(line, what)| LessonError { file: file.to_owned(), line, what })
    }
}

fn read(file: &str, text: &str) -> ParseResult<Lesson> {
    let lines: Vec<Line<'_>> =
        text.lines().enumerate().map(|(n, line)| (n as u32 + 1, line.trim_end())).collect();
    let Some((&(1, "---"), rest)) = lines.split_first() else {
        return Err((1, "a lesson begins with --- and its title, order, topology …".to_owned()));
    };
    let Some(end) = rest.iter().position(|(_, line)| *line == "---") else {
        return Err((1, "the front matter is not closed with ---".to_owned()));
    };
    let front = front_matter::read(file, &rest[..end])?;
    Ok(Lesson { steps: steps(&rest[end + 1..])?, ..front })
}

fn steps(lines: &[Line<'_>]) -> ParseResult<Vec<Step>> {
    let mut steps: Vec<Step> = Vec::new();
    let mut rest = lines;
    while let Some((&(number, line), after)) = rest.split_first() {
        rest = after;
        if line.is_empty() {
            continue;
        }
        if let Some(title) = line.strip_prefix("## ") {
            let title = title.trim().to_owned();
            steps.push(Step { title, line: number, items: Vec::new(), show: Show::default() });
            continue;
        }
        if line.starts_with('#') {
            return Err((
                number,
                "a step begins with ## and its heading; there are no others".to_owned(),
            ));
        }
        let Some(step) = steps.last_mut() else {
            return Err((number, "before the first step (## HEADING) there is nothing".to_owned()));
        };
        let part = if let Some(info) = line.strip_prefix("```") {
            let Some(end) = rest.iter().position(|(_, line)| *line == "```") else {
                return Err((number, "the block is not closed with ```".to_owned()));
            };
            let inside = &rest[..end];
            rest = &rest[end + 1..];
            if info.trim() == "show" {
                block::show(number, inside, &mut step.show)?;
                continue;
            }
            block::read(info.trim(), number, inside)?
        } else {
            let more = rest.iter().position(|(_, line)| ends_prose(line)).unwrap_or(rest.len());
            let lines: Vec<Line<'_>> =
                std::iter::once((number, line)).chain(rest[..more].iter().copied()).collect();
            rest = &rest[more..];
            Part::Prose(block(&lines)?)
        };
        step.items.push(Item { line: number, part });
    }
    match steps.iter().find(|step| step.items.is_empty()) {
        Some(empty) => Err((empty.line, "nothing is in this step".to_owned())),
        None if steps.is_empty() => Err((
            lines.last().map_or(1, |(n, _)| *n),
            "a lesson needs a step: ## HEADING".to_owned(),
        )),
        None => Ok(steps),
    }
}

fn ends_prose(line: &str) -> bool {
    line.is_empty() || line.starts_with("```") || line.starts_with('#')
}

/// Parses a paragraph or a list.
fn block(lines: &[Line<'_>]) -> ParseResult<Block> {
    let bullet = |line: &str| line.trim_start().starts_with("- ");
    if !lines.first().is_some_and(|(_, line)| bullet(line)) {
        let (number, text) = joined(lines);
        return Ok(Block::Paragraph(prose::words(&text, number)?));
    }
    let mut items: Vec<(u32, String)> = Vec::new();
    for (number, line) in lines {
        match (line.trim_start().strip_prefix("- "), items.last_mut()) {
            (Some(text), _) => items.push((*number, text.trim().to_owned())),
            (None, Some((_, item))) => {
                item.push(' ');
                item.push_str(line.trim());
            }
            (None, None) => {}
        }
    }
    let items = items.iter().map(|(number, text)| prose::words(text, *number));
    Ok(Block::List(items.collect::<ParseResult<_>>()?))
}

/// Joins lines to one text, and returns it with the number of the first.
fn joined(lines: &[Line<'_>]) -> (u32, String) {
    let text: Vec<&str> = lines.iter().map(|(_, line)| line.trim()).collect();
    (lines.first().map_or(1, |(number, _)| *number), text.join(" "))
}

#[cfg(test)]
mod tests;
