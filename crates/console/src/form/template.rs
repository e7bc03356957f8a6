//! Command lines with placeholders, such as `nats kv put config {key} {value}`, which the controls of lessons
//! fill in.
//!
//! The line is split into words before any value is known. So a value is always a part of one argument,
//! whatever it contains, and never becomes a flag or a command.

use windtunnel_engine::client::kv;
use windtunnel_engine::nats::api::StreamSource;
use windtunnel_engine::nats::{go_json, subject};
use windtunnel_samples::shell;

use crate::commands::{ArgumentKind, Command, NATS};
use crate::echo::LineBuilder;
use crate::handlers::Verb;
use crate::parse::{check, parse, split_prompt};
use crate::usage::UsageError;

/// Stands for a placeholder while the line is split into words. It is a character for private use.
const PLACEHOLDER: char = '\u{e000}';

/// A command line with placeholders.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Template {
    /// The app that runs it, if the line names one.
    client: Option<String>,
    words: Vec<Word>,
    verb: Verb,
    /// True for a command that the real CLI lacks, such as `fault` or `link`.
    is_console_only: bool,
    /// The text between the braces of each placeholder, in order.
    placeholders: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Word {
    text: String,
    place: Place,
}

/// The meaning of a word in its line.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Place {
    /// The name of a command or a flag, or something that the console will refuse. It has no placeholders.
    Fixed,
    /// The value of the flag with this long name.
    FlagValue(&'static str, ArgumentKind),
    Argument(ArgumentKind),
}

/// A value that does not fit its place in the line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BadValue {
    /// The index of its placeholder.
    pub placeholder: usize,
    /// A sentence that says what would be right.
    pub why: String,
}

impl Template {
    /// Parses a line. A placeholder begins with `{` and a letter, so JSON and `{{Count}}` are no
    /// placeholders.
    ///
    /// # Errors
    /// A quote or a brace is not closed, or a placeholder is not in an argument or in the value of a flag.
    pub fn parse(line: &str) -> Result<Self, String> {
        let mut placeholders = Vec::new();
        let marked = mark_placeholders(line, &mut placeholders)?;
        let words = shell::split(&marked).ok_or_else(|| UsageError::OpenQuote.to_string())?;
        let (client, words) = split_prompt(&words);
        let (words, path) = classify(words);
        let mut fixed = words.iter().filter(|word| word.place == Place::Fixed);
        if fixed.any(|word| word.text.contains(PLACEHOLDER))
            || client.iter().any(|it| it.contains(PLACEHOLDER))
        {
            return Err(misplaced_placeholder(&marked));
        }
        let verb = path.last().map_or(Verb::Other, |command| command.verb);
        let is_console_only = path.iter().any(|command| command.is_console_only);
        Ok(Self { client, words, verb, is_console_only, placeholders })
    }

    /// Returns the app that runs the command, which is `default` unless the line names one. Returns `None`
    /// for a command such as `fault` or `link`, which changes the simulation without a client.
    pub fn app<'a>(&'a self, default: &'a str) -> Option<&'a str> {
        if self.is_console_only {
            return None;
        }
        Some(self.client.as_deref().unwrap_or(default))
    }

    /// Returns whether the command is `nats pub`.
    pub fn is_publish(&self) -> bool {
        self.verb == Verb::Publish
    }

    /// Returns the text between the braces of each placeholder, in order.
    pub fn placeholders(&self) -> &[String] {
        &self.placeholders
    }

    /// Returns the line with these values, one for each placeholder.
    ///
    /// # Errors
    /// The first value that the command does not take.
    pub fn fill(&self, values: &[String]) -> Result<String, BadValue> {
        let mut next_placeholder = 0;
        let mut filled = Vec::new();
        for word in &self.words {
            let placeholder = next_placeholder;
            next_placeholder += word.text.matches(PLACEHOLDER).count();
            let text = fill_word(
                &word.text,
                values.get(placeholder..next_placeholder).unwrap_or_default(),
            );
            if let Place::FlagValue(_, kind) | Place::Argument(kind) = word.place
                && next_placeholder > placeholder
            {
                check_value(kind, &text).map_err(|why| BadValue { placeholder, why })?;
            }
            filled.push(Word { text, place: word.place.clone() });
        }
        let prompt =
            self.client.as_ref().map(|client| shell::quote(client) + "> ").unwrap_or_default();
        Ok(prompt + to_line(&filled).trim_start())
    }
}

/// Returns the error for a placeholder that is not an argument. The usual cause is a misspelt word before it.
fn misplaced_placeholder(marked: &str) -> String {
    let rule = "a value in braces can only be an argument or the value of a flag".to_owned();
    match parse(marked) {
        Err(
            UsageError::UnknownCommand { word, .. } | UsageError::UnknownFlag { flag: word, .. },
        ) if word.contains(PLACEHOLDER) => rule,
        Err(why @ (UsageError::UnknownCommand { .. } | UsageError::UnknownFlag { .. })) => {
            why.hint().map_or_else(|| why.to_string(), |hint| format!("{why} ({hint})"))
        }
        _ => rule,
    }
}

/// Returns a line with [`PLACEHOLDER`] in place of each placeholder, and collects their texts.
fn mark_placeholders(line: &str, placeholders: &mut Vec<String>) -> Result<String, String> {
    if line.contains(PLACEHOLDER) {
        return Err("a command cannot contain the character U+E000".to_owned());
    }
    let mut marked = String::new();
    let mut rest = line;
    while let Some((before, after)) = rest.split_once('{') {
        marked.push_str(before);
        if let Some(inner) = after.strip_prefix('{') {
            marked.push_str("{{");
            rest = inner;
        } else if after.starts_with(|first: char| first.is_ascii_alphabetic()) {
            let end = closing_brace(after).ok_or("a { is not closed with }")?;
            placeholders.push(after[..end].to_owned());
            marked.push(PLACEHOLDER);
            rest = &after[end + 1..];
        } else {
            marked.push('{');
            rest = after;
        }
    }
    Ok(marked + rest)
}

/// Returns the offset of the brace that closes a placeholder, which may contain other placeholders.
fn closing_brace(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (offset, character) in text.char_indices() {
        match character {
            '{' => depth += 1,
            '}' if depth == 0 => return Some(offset),
            '}' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// Finds the meaning of each word in the table of commands. Also returns the commands that the words name,
/// from `nats` down.
fn classify(words: &[String]) -> (Vec<Word>, Vec<&'static Command>) {
    let mut path: Vec<&'static Command> = vec![&NATS];
    let mut arguments = 0;
    let mut classified = Vec::new();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let command = path.last().copied().unwrap_or(&NATS);
        let (name, attached) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (word.as_str(), None),
        };
        let flag = path.iter().rev().flat_map(|command| command.flags()).find(|flag| {
            name.strip_prefix("--") == Some(flag.name)
                || flag.short.is_some_and(|short| name == format!("-{short}"))
        });
        if let Some(flag) = flag.filter(|flag| !flag.is_switch())
            && let Some(value) = attached.or_else(|| words.next().map(String::as_str))
        {
            let place = Place::FlagValue(flag.name, flag.kind);
            classified.push(Word { text: value.to_owned(), place });
            continue;
        }
        let mut place = Place::Fixed;
        if let Some(sub) = command.sub(word) {
            path.push(sub);
        } else if let Some(argument) = command.args.get(arguments)
            && !word.starts_with('-')
        {
            arguments += 1;
            let takes_patterns = argument.kind == ArgumentKind::Key && command.name == "watch";
            place =
                Place::Argument(if takes_patterns { ArgumentKind::Pattern } else { argument.kind });
        }
        classified.push(Word { text: word.clone(), place });
    }
    // Nobody can answer a question here, and using a control counts as confirmation.
    let can_ask =
        path.last().is_some_and(|command| command.flags().any(|flag| flag.name == "force"));
    if can_ask && !classified.iter().any(|word| word.text == "-f" || word.text == "--force") {
        classified.push(Word { text: "--force".to_owned(), place: Place::Fixed });
    }
    (classified, path)
}

/// Returns a word with values in its placeholders. If the word is JSON, so is the result.
fn fill_word(word: &str, values: &[String]) -> String {
    let is_json = word.starts_with(['{', '[']) && !word.starts_with("{{");
    let mut values = values.iter();
    let mut filled = String::new();
    let mut is_in_string = false;
    let mut is_escaped = false;
    for character in word.chars() {
        if character != PLACEHOLDER {
            is_in_string ^= character == '"' && !is_escaped;
            is_escaped = character == '\\' && !is_escaped;
            filled.push(character);
            continue;
        }
        let value = values.next().map_or("", String::as_str);
        let quoted = serde_json::Value::from(value).to_string();
        let is_number = value.parse::<serde_json::Number>().is_ok();
        filled.push_str(if !is_json || is_number {
            value
        } else if is_in_string {
            &quoted[1..quoted.len() - 1]
        } else {
            &quoted
        });
    }
    filled
}

/// Checks a value as a form does, and as the client library will before it sends anything.
fn check_value(kind: ArgumentKind, value: &str) -> Result<(), String> {
    match kind {
        ArgumentKind::Key => kv::check_key(value),
        ArgumentKind::Object | ArgumentKind::File if value.trim().is_empty() => {
            Err("enter a name".to_owned())
        }
        ArgumentKind::Origin => check_filters(value),
        _ => check(kind, value, || "this".to_owned()).map_err(|why| why.to_string()),
    }
}

/// Checks the filters of a mirror or source. A server accepts invalid ones, and then copies nothing.
fn check_filters(json: &str) -> Result<(), String> {
    let Ok(origin) = go_json::from_slice::<StreamSource>(json.as_bytes()) else { return Ok(()) };
    let mut filters =
        origin.subject_transforms.iter().map(|it| &it.src).chain([&origin.filter_subject]);
    let is_valid = |it: &str| subject::is_valid_pattern(it) && !it.contains(char::is_whitespace);
    match filters.find(|filter| !filter.is_empty() && !is_valid(filter)) {
        Some(wrong) => {
            Err(format!("a filter is a subject such as orders.* or orders.>, not {wrong:?}"))
        }
        None => Ok(()),
    }
}

/// Writes the words as a line.
fn to_line(words: &[Word]) -> String {
    let mut line = LineBuilder::new("");
    for word in words {
        match word.place {
            Place::FlagValue(name, _) => line.flag(&format!("--{name}"), &word.text),
            Place::Argument(_) => line.arg(&word.text),
            Place::Fixed => line.add(&word.text),
        };
    }
    line.build()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::Invocation;

    fn filled(line: &str, value: &str) -> Result<String, BadValue> {
        Template::parse(line).unwrap().fill(&[value.to_owned()])
    }

    fn invocation(line: &str, value: &str) -> Invocation {
        crate::tests::parsed(&filled(line, value).unwrap())
    }

    #[test]
    fn a_plain_value_gives_the_line_that_a_person_would_type() {
        let line = filled("shop> nats pub -J {subject} '{\"n\":{{Count}}}'", "orders.new");
        assert_eq!(line.unwrap(), "shop> nats pub -J orders.new '{\"n\":{{Count}}}'");
        assert_eq!(filled("link a b --latency={x}", "1s").unwrap(), "link a b --latency 1s");
    }

    #[test]
    fn a_placeholder_may_contain_spaces_and_other_placeholders() {
        let template = Template::parse("nats stream rmm S {object a {name} last-chunk} -f");
        assert_eq!(template.unwrap().placeholders(), ["object a {name} last-chunk"]);
    }

    #[test]
    fn a_placeholder_is_no_command_flag_or_app() {
        for line in ["nats {x} ls", "nats pub a b --{x}", "{x}> nats rtt", "nats rtt {x", "{x}"] {
            assert!(Template::parse(line).is_err(), "{line}");
        }
    }

    #[test]
    fn a_value_that_does_not_fit_is_refused() {
        assert!(filled("nats kv put b {key} v", "a b").unwrap_err().why.contains("invalid key"));
        assert!(filled("link a b --latency {x}", "soon").unwrap_err().why.contains("a duration"));
    }

    proptest! {
        #[test]
        fn any_value_stays_one_argument(value in "[-'\"\\\\ {}>#&|;$@\n\x15a1é]{0,8}|--help|-f") {
            let put = invocation("web> nats kv put config key {value}", &value);
            prop_assert_eq!(put.args, ["config", "key", &value]);
            prop_assert_eq!(put.client.as_deref(), Some("web"));
            let edit = invocation("nats stream edit S --description {value} -f", &value);
            prop_assert_eq!(edit.text("description"), Some(&*value));
        }

        #[test]
        fn json_stays_json(value in "[-'\"\\\\ {}:,a1]{0,8}") {
            let sent = invocation(r#"nats pub a '{"say":"\"{value}"}'"#, &value);
            let json: serde_json::Value = serde_json::from_str(&sent.args[1]).unwrap();
            prop_assert_eq!(json, serde_json::json!({ "say": format!("\"{value}") }));
            let sent = invocation(r#"nats pub a '{"say":{value}}'"#, &value);
            let json: serde_json::Value = serde_json::from_str(&sent.args[1]).unwrap();
            prop_assert!(json["say"] == *value || json["say"].is_number());
        }
    }
}
