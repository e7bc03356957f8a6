//! Parses a lesson's text into a [`Lesson`]: front matter, steps, prose and fenced blocks.

pub(super) mod action;
pub(super) mod app;
mod block;
mod front_matter;
mod snippet;
mod steps;

use crate::lesson::error::{LessonError, ParseResult};
use crate::lesson::model::Lesson;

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
        return Err((1, "a lesson begins with --- and its title, summary, topology …".to_owned()));
    };
    let Some(end) = rest.iter().position(|(_, line)| *line == "---") else {
        return Err((1, "the front matter is not closed with ---".to_owned()));
    };
    let front = front_matter::read(file, &rest[..end])?;
    Ok(Lesson { steps: steps::read(&rest[end + 1..])?, ..front })
}

#[cfg(test)]
mod tests;
