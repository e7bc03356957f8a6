//! The actions of a control: commands with placeholders for values and queries, and conditions to wait for.

use windtunnel_console::form::Template;
use windtunnel_engine::world::World;

use super::{FillBudget, FillError};
use crate::format::condition::{Condition, ConditionValue, Context, Query};

/// A line `do:`, `on:` or `off:`.
#[derive(Debug, Clone, PartialEq)]
pub enum ControlAction {
    /// A command for the console.
    Command {
        /// The line of the file.
        line: u32,
        /// The command.
        template: Template,
        /// The meaning of each of its placeholders.
        arguments: Vec<Argument>,
        /// True if the next action does not wait for its end, because it ends with `&`.
        is_background: bool,
        /// The values of its slider for which it runs, as in `do 2|3:`; empty if it always runs.
        only_for: Vec<String>,
    },
    /// A condition for which the next action waits.
    Until(Condition),
}

/// The meaning of a placeholder in a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Argument {
    /// `{key}`: the value of the control with this name.
    Value(String),
    /// `{object assets {name} last-chunk}`: the answer to the query with these words, of which each may be a
    /// placeholder for a value. If the words end with `+ 1`, that number is added.
    Query(Vec<String>),
    /// `{which app * working-on}`: the name of the first thing for which a condition holds.
    Which(Condition),
    /// `{each app * state == down}`: the names of all such things. The command runs once for each.
    Each(Condition),
    /// A text that was filled in at the press, while another argument of the command waits for a reply.
    Filled(String),
}

impl ControlAction {
    /// Parses the text after `do:`.
    pub(crate) fn parse(text: &str, line: u32) -> Result<Self, String> {
        if let Some(condition) = text.strip_prefix("until ") {
            return Condition::parse(condition, line).map(Self::Until);
        }
        let command = text.strip_suffix(" &");
        let template = Template::parse(command.unwrap_or(text))?;
        let arguments =
            template.placeholders().iter().map(|placeholder| Argument::parse(placeholder, line));
        let arguments: Vec<Argument> = arguments.collect::<Result<_, _>>()?;
        if arguments.iter().filter(|it| matches!(it, Argument::Each(_))).count() > 1 {
            return Err("a command can have only one argument that uses the word 'each'".to_owned());
        }
        let is_background = command.is_some();
        Ok(Self::Command { line, template, arguments, is_background, only_for: Vec::new() })
    }

    /// Returns the lines that it stands for in a world, if it belongs to no control.
    pub(crate) fn filled(
        &self,
        world: &World,
        budget: &mut FillBudget,
    ) -> Result<Vec<String>, String> {
        let Self::Command { template, arguments, line, .. } = self else { return Ok(Vec::new()) };
        let texts =
            arguments.iter().map(|it| budget.texts(it, world, |name| format!("{{{name}}}")));
        let texts: Vec<Vec<String>> =
            texts.collect::<Result<_, _>>().map_err(|why| why.to_string())?;
        if texts.iter().any(Vec::is_empty) {
            return Err(format!("a query on line {line} finds nothing"));
        }
        budget.lines(template, &texts).map_err(|error| match error {
            FillError::Overrun(why) => why.to_string(),
            FillError::Value(bad) => bad.why,
        })
    }

    /// Returns its command; none for a wait.
    pub(crate) const fn template(&self) -> Option<&Template> {
        match self {
            Self::Command { template, .. } => Some(template),
            Self::Until(_) => None,
        }
    }

    /// Returns whether one of its arguments is looked up in the world.
    pub(crate) fn has_query(&self) -> bool {
        let Self::Command { arguments, .. } = self else { return false };
        arguments.iter().any(|argument| !matches!(argument, Argument::Value(_)))
    }
}

impl Argument {
    fn parse(placeholder: &str, line: u32) -> Result<Self, String> {
        if let Some((word @ ("which" | "each"), condition)) = placeholder.split_once(' ') {
            let condition = Condition::parse(condition, line)?;
            if condition.negated || !condition.has_wildcard() {
                return Err(format!("{word} needs a condition with *: {word} app * state == down"));
            }
            return Ok(if word == "each" { Self::Each(condition) } else { Self::Which(condition) });
        }
        let words: Vec<String> = placeholder.split_whitespace().map(str::to_owned).collect();
        if let [name] = words.as_slice() {
            return Ok(Self::Value(name.clone()));
        }
        // A number is valid wherever a value can stand.
        parse_query(&words, |_| "1".to_owned())?;
        Ok(Self::Query(words))
    }

    /// Returns the names of the controls whose values it uses.
    pub(crate) fn names(&self) -> Vec<&str> {
        match self {
            Self::Value(name) => vec![name],
            Self::Query(words) => words.iter().filter_map(|word| name_in(word)).collect(),
            Self::Which(_) | Self::Each(_) | Self::Filled(_) => Vec::new(),
        }
    }

    /// Returns whether it asks for a reply, so that it is filled in only when its command is due.
    pub(crate) fn awaits_reply(&self) -> bool {
        self.fixed_query().is_some_and(|query| query.is_reply())
    }

    /// Returns its query, if it is one that uses the value of no control.
    pub fn fixed_query(&self) -> Option<Query> {
        match self {
            Self::Query(words) if self.names().is_empty() => parse_query(words, str::to_owned).ok(),
            _ => None,
        }
    }

    /// Returns its texts in this world, given the value for each name; none if the world has no such thing.
    pub(super) fn texts(&self, world: &World, value: impl Fn(&str) -> String) -> Vec<String> {
        let context = Context::now(world);
        match self {
            Self::Value(name) => vec![value(name)],
            Self::Filled(text) => vec![text.clone()],
            Self::Query(words) => {
                match parse_query(words, value).map(|it| it.answer(world, &context)) {
                    Ok(ConditionValue::None) | Err(_) => Vec::new(),
                    Ok(answer) => vec![add(answer.to_string(), split_addend(words).1)],
                }
            }
            Self::Which(condition) => {
                condition.matches(world, &context).into_iter().take(1).collect()
            }
            Self::Each(condition) => condition.matches(world, &context),
        }
    }
}

/// Returns the name in a word such as `{key}`.
fn name_in(word: &str) -> Option<&str> {
    word.strip_prefix('{')?.strip_suffix('}')
}

/// Returns the words of a query without a `+ 1` at their end, and that number; 0 if there is none.
fn split_addend(words: &[String]) -> (&[String], u64) {
    match words {
        [query @ .., plus, number]
            if plus == "+"
                && let Ok(number) = number.parse() =>
        {
            (query, number)
        }
        _ => (words, 0),
    }
}

/// Adds to a text that is a number, as the value of a key can be. Any other text stays as it is.
fn add(text: String, addend: u64) -> String {
    match text.parse::<u64>() {
        Ok(number) if addend > 0 => number.saturating_add(addend).to_string(),
        _ => text,
    }
}

/// Parses the words of a query, with a value in place of each placeholder.
fn parse_query(words: &[String], value: impl Fn(&str) -> String) -> Result<Query, String> {
    let (words, _) = split_addend(words);
    let filled: Vec<String> =
        words.iter().map(|word| name_in(word).map_or_else(|| word.clone(), &value)).collect();
    Query::parse(&filled.iter().map(String::as_str).collect::<Vec<_>>())
}
