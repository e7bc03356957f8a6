//! A text that differs from message to message, as an expression. The variable `count` has the message's
//! number.

use super::Language;
use super::layout::{Line, Piece, group, string_literal};
use super::shell;

const COUNT: &str = "{{Count}}";

/// A part of a text.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    Text(String),
    Count,
    /// These words in turn.
    Cycle(Vec<String>),
    /// The number of the round, which has this many messages.
    Round(u64),
    /// A number in this range, both ends included.
    Random(u64, u64),
    /// The letter x, this many times.
    Filler(u32),
}

/// A text with parts that are computed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Template(Vec<Part>);

impl Template {
    /// Reads the text of a call that publishes `count` messages, in which only `{{Count}}` has a meaning.
    pub(super) fn of_call(text: &str, count: u32, padding: u32) -> Self {
        let mut template = Self::default();
        for (n, plain) in text.split(COUNT).enumerate() {
            if n > 0 {
                template.push(if count > 1 { Part::Count } else { Part::Text("1".to_owned()) });
            }
            template.push(Part::Text(plain.to_owned()));
        }
        if padding > 0 {
            template.push(Part::Filler(padding));
        }
        template
    }

    /// Reads the subject or text of the publisher with this name. Returns `None` for an unknown placeholder.
    pub(super) fn of_app(mut text: &str, name: &str) -> Option<Self> {
        let mut template = Self::default();
        while let Some((before, opened)) = text.split_once("{{") {
            let (placeholder, after) = opened.split_once("}}")?;
            let words: Vec<&str> = placeholder.split_whitespace().collect();
            template.push(Part::Text(before.to_owned()));
            template.push(match words.as_slice() {
                ["Count"] => Part::Count,
                ["Name"] => Part::Text(name.to_owned()),
                ["Cycle", words @ ..] => Part::Cycle(words.iter().map(|&it| it.into()).collect()),
                ["Round", length] => Part::Round(length.parse().ok()?),
                ["Random", low, high] => Part::Random(low.parse().ok()?, high.parse().ok()?),
                _ => return None,
            });
            text = after;
        }
        template.push(Part::Text(text.to_owned()));
        Some(template)
    }

    fn push(&mut self, part: Part) {
        match (self.0.last_mut(), part) {
            (Some(Part::Text(last)), Part::Text(text)) => last.push_str(&text),
            (_, part) => self.0.push(part),
        }
    }

    /// Returns its text, if no part of it is computed.
    pub(super) fn as_plain_text(&self) -> Option<&str> {
        match self.0.as_slice() {
            [Part::Text(text)] => Some(text),
            _ => None,
        }
    }

    /// Returns it as a template of the CLI, if there is one that makes the same texts.
    pub(super) fn for_cli(&self) -> Option<String> {
        let mut written = String::new();
        for part in &self.0 {
            match part {
                Part::Text(text) => written.push_str(&shell::escape_template(text)),
                // A brace before the placeholder would become a part of it.
                Part::Count if !written.ends_with('{') => written.push_str(COUNT),
                _ => return None,
            }
        }
        Some(written)
    }

    /// Returns the expression that makes the text.
    pub(super) fn expression(&self, language: Language) -> Line {
        let literal = |text: &str| vec![Piece::Literal(string_literal(language, text))];
        if language == Language::JavaScript {
            let mut line = Line::new();
            for (n, part) in self.0.iter().enumerate() {
                // The first text makes the sum a string, even if it is empty.
                if n > 0 && *part == Part::Text(String::new()) {
                    continue;
                }
                line.extend((n > 0).then(|| Piece::Text(" + ".to_owned())));
                line.extend(part.expression(language));
            }
            return line;
        }
        let mut format = String::new();
        let mut arguments = Vec::new();
        for part in &self.0 {
            match (part, language) {
                (Part::Text(text), Language::Go) => format.push_str(&text.replace('%', "%%")),
                (Part::Text(text), _) => {
                    format.push_str(&text.replace('{', "{{").replace('}', "}}"));
                }
                _ => {
                    format.push_str(if language == Language::Go { "%v" } else { "{}" });
                    arguments.push(part.expression(language));
                }
            }
        }
        if language == Language::Python {
            return [literal(&format), group(".format(", arguments)].concat();
        }
        arguments.insert(0, literal(&format));
        group(if language == Language::Go { "fmt.Sprintf(" } else { "format!(" }, arguments)
    }
}

impl Part {
    fn expression(&self, language: Language) -> Line {
        use Language::{Go, JavaScript, Python};
        let literal = |text: &String| vec![Piece::Literal(string_literal(language, text))];
        let code = match (self, language) {
            (Self::Text(text), _) => return literal(text),
            (Self::Count, _) => "count".to_owned(),
            (Self::Cycle(words), _) => {
                let opening = if language == Go { "[]string{" } else { "[" };
                let mut line = group(opening, words.iter().map(literal).collect());
                line.push(Piece::Text(format!("[(count - 1) % {}]", words.len())));
                return line;
            }
            (Self::Round(length), Python) => format!("(count - 1) // {length} + 1"),
            (Self::Round(length), JavaScript) => format!("Math.ceil(count / {length})"),
            (Self::Round(length), _) => format!("(count - 1) / {length} + 1"),
            (Self::Random(low, high), _) => {
                let choices = high.saturating_sub(*low).saturating_add(1);
                match language {
                    Python => format!("random.randint({low}, {high})"),
                    Go => format!("{low} + rand.Uint64N({choices})"),
                    JavaScript => format!("Math.floor({low} + Math.random() * {choices})"),
                    _ => format!("rand::random_range({low}..={high}_u64)"),
                }
            }
            (Self::Filler(size), Python) => format!("\"x\" * {size}"),
            (Self::Filler(size), Go) => format!("strings.Repeat(\"x\", {size})"),
            (Self::Filler(size), _) => format!("\"x\".repeat({size})"),
        };
        vec![Piece::Text(code)]
    }
}
