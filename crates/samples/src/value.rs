//! Values in each language: texts, numbers, durations, options of a configuration.

use std::collections::BTreeMap;

use windtunnel_engine::nats::time::go_duration;

use super::Language;
use super::calls::Cells;
use super::calls::core::HEADER;
use super::layout::{Line, Piece, group, parse};
use super::row::{CliForm, ConfigOption, Name, RustForm, Word};
use super::shell::{self, needs_escape};

/// The most characters of subjects that share one flag. More would not fit on a line.
const MAX_LIST_WIDTH: usize = 44;

/// A value in a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum CallValue {
    Text(String),
    /// A message's body, which most clients take as bytes.
    Payload(String),
    Number(i64),
    /// A duration in nanoseconds.
    Span(i64),
    /// True or false.
    Flag(bool),
    /// One of the words for an option, after its package or type.
    Word {
        prefix: &'static Cells,
        word: &'static Word,
    },
    /// No value: the option is removed.
    Nothing,
    /// The name of an option that has no row in its table, for a "Not included" comment.
    UnknownOption(String),
    /// A list, with the code that opens it.
    List(&'static Cells, Vec<Self>),
    /// An object: its syntax, its fields, and its form as flags of a CLI command.
    Object(&'static ObjectSyntax, Vec<Field>, String),
    /// Options, each an item.
    Fields(Vec<Field>),
    /// Headers, each an item or a line.
    Headers(Vec<(String, String)>),
    /// The entries of a map from texts to texts, each an item.
    Pairs(BTreeMap<String, String>),
    /// The entries of a map from texts to lists of texts, each an item; for Python and Go.
    Lists(BTreeMap<String, Vec<String>>),
}

/// The code around the fields of an object.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ObjectSyntax {
    pub(super) opening: Cells,
    /// True if the Rust struct has further fields, so that it ends with `..Default::default()`.
    pub(super) needs_defaults_in_rust: bool,
}

/// An option of a configuration, with its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Field {
    pub(super) option: &'static ConfigOption,
    pub(super) value: CallValue,
}

/// The code around the name and the value of an option that is set.
#[derive(Debug, Clone, Copy)]
pub(super) struct Assignment {
    /// Stands before the name.
    pub(super) prefix: &'static str,
    /// Stands between the name and the value.
    pub(super) operator: &'static str,
    /// Stands after the value.
    pub(super) terminator: &'static str,
}

/// The code that opens a list of texts, and a list of durations.
pub(super) static TEXTS: Cells =
    Cells { python: "[", go: "[]string{", javascript: "[", rust: "vec![", cli: "" };
pub(super) static SPANS: Cells = Cells { go: "[]time.Duration{", ..TEXTS };

fn text(text: &str) -> Line {
    vec![Piece::Text(text.to_owned())]
}

fn around(before: &str, mut inner: Line, after: &str) -> Line {
    inner.insert(0, Piece::Text(before.to_owned()));
    inner.push(Piece::Text(after.to_owned()));
    inner
}

fn items(fields: &[Field], language: Language) -> Vec<Line> {
    let operator = if language == Language::Python { "=" } else { ": " };
    let syntax = Assignment { prefix: "", operator, terminator: "" };
    fields.iter().filter_map(|field| field.set(language, syntax)).collect()
}

impl CallValue {
    /// Returns it as items of a call.
    pub(super) fn items(&self, language: Language) -> Vec<Line> {
        match self {
            Self::Fields(fields) => items(fields, language),
            Self::Headers(headers) => {
                headers.iter().flat_map(|one| header(language, one)).collect()
            }
            Self::Pairs(pairs) => {
                let quoted = |text: &String| Self::Text(text.clone()).owned_expression(language);
                let entry = |(name, value)| match language {
                    Language::Rust => group("(", vec![quoted(name), quoted(value)]),
                    _ => [quoted(name), text(": "), quoted(value)].concat(),
                };
                pairs.iter().map(entry).collect()
            }
            Self::Lists(lists) => {
                let quoted = |text: &String| vec![Piece::Literal(string_literal(language, text))];
                let open = if language == Language::Go { ": {" } else { ": [" };
                let entry = |(name, values): (&String, &Vec<String>)| {
                    [quoted(name), group(open, values.iter().map(quoted).collect())].concat()
                };
                lists.iter().map(entry).collect()
            }
            Self::Payload(payload) => {
                let quoted = vec![Piece::Literal(string_literal(language, payload))];
                vec![match language {
                    Language::Python if payload.is_ascii() => around("b", quoted, ""),
                    Language::Python => around("", quoted, ".encode()"),
                    Language::Go => around("[]byte(", quoted, ")"),
                    Language::Rust => around("", quoted, ".into()"),
                    Language::JavaScript | Language::Cli => quoted,
                }]
            }
            _ => vec![self.expression(language)],
        }
    }

    /// Returns the value as it stands in a field or a list, where Rust needs owned texts.
    fn owned_expression(&self, language: Language) -> Line {
        let expression = self.expression(language);
        if language == Language::Rust && matches!(self, Self::Text(_) | Self::Payload(_)) {
            return around("", expression, ".into()");
        }
        expression
    }

    /// Returns the value as one expression.
    fn expression(&self, language: Language) -> Line {
        match self {
            Self::Text(content) | Self::Payload(content) => {
                vec![Piece::Literal(string_literal(language, content))]
            }
            Self::Number(number) => text(&number.to_string()),
            Self::Span(nanos) => text(&span(language, *nanos)),
            Self::Flag(yes) => text(match (language, yes) {
                (Language::Python, true) => "True",
                (Language::Python, false) => "False",
                (_, true) => "true",
                (_, false) => "false",
            }),
            Self::Word { prefix, word } => {
                let word = word.names.for_language(language).unwrap_or_default();
                if language == Language::Python {
                    vec![Piece::Literal(format!("\"{word}\""))]
                } else {
                    text(&[prefix.for_language(language), word].concat())
                }
            }
            Self::Nothing => text(match language {
                Language::Go => "nil",
                Language::JavaScript => "undefined",
                _ => "None",
            }),
            Self::List(opening, values) => {
                let values = values.iter().map(|value| match value {
                    // Go knows the type from the list.
                    Self::Object(_, fields, _) if language == Language::Go => {
                        group("{", items(fields, language))
                    }
                    _ => value.owned_expression(language),
                });
                group(opening.for_language(language), values.collect())
            }
            Self::Object(syntax, fields, _) => object(syntax, language, fields),
            Self::UnknownOption(_)
            | Self::Fields(_)
            | Self::Headers(_)
            | Self::Pairs(_)
            | Self::Lists(_) => Line::new(),
        }
    }

    /// Returns it as flags of a command; none if it is an argument.
    pub(super) fn flags(&self) -> Option<Vec<String>> {
        let mut flags = Vec::new();
        match self {
            Self::Fields(fields) => {
                for field in fields {
                    field.add_flags(&mut flags);
                }
            }
            Self::Headers(headers) => {
                for (name, value) in headers {
                    flags.push(shell::header_flag(name, &shell::escape_template(value)));
                }
            }
            _ => return None,
        }
        Some(flags)
    }

    /// Adds the names of what code in this language leaves out.
    pub(super) fn add_missing<'a>(&'a self, language: Language, out: &mut Vec<&'a str>) {
        match self {
            Self::Object(..) if language == Language::Cli => {}
            Self::Fields(fields) | Self::Object(_, fields, _) => {
                for Field { option, value } in fields {
                    match value {
                        Self::UnknownOption(name) => out.push(name),
                        _ if option.names.for_language(language) == Name::Missing => {
                            out.push(option.key)
                        }
                        Self::List(opening, waits)
                            if **opening == SPANS
                                && language == Language::Cli
                                && linear_backoff_flags(waits).is_empty() =>
                        {
                            out.push("backoff, which needs --config FILE");
                        }
                        _ => value.add_missing(language, out),
                    }
                }
            }
            Self::List(_, values) => {
                for value in values {
                    value.add_missing(language, out);
                }
            }
            _ => {}
        }
    }

    /// Returns it as an argument of a command, without quotes.
    pub(super) fn argument(&self) -> String {
        match self {
            Self::Text(text) | Self::Payload(text) => text.clone(),
            Self::Number(number) => number.to_string(),
            Self::Span(nanos) => go_duration(u64::try_from(*nanos).unwrap_or_default()),
            Self::Word { word, .. } => word.names.cli.unwrap_or_default().to_owned(),
            Self::List(_, values) => {
                values.iter().map(Self::argument).collect::<Vec<_>>().join(",")
            }
            _ => String::new(),
        }
    }

    /// Returns it as the value of a flag, with the flag.
    fn flag(&self, name: &str) -> String {
        match self {
            Self::Object(_, _, flags) => flags.clone(),
            _ => shell::flag(&format!("--{name}"), &self.argument()),
        }
    }
}

fn object(syntax: &ObjectSyntax, language: Language, fields: &[Field]) -> Line {
    let mut items = items(fields, language);
    if language == Language::Rust && syntax.needs_defaults_in_rust {
        items.push(text("..Default::default()"));
    }
    group(syntax.opening.for_language(language), items)
}

fn header(language: Language, (name, value): &(String, String)) -> Vec<Line> {
    let find = |wanted: &str| {
        let wanted = if wanted == "name" { name } else { value };
        vec![vec![Piece::Literal(string_literal(language, wanted))]]
    };
    parse(HEADER.for_language(language), &find)
}

impl Field {
    /// Returns its name in a language; `None` if the language does not have the option or its value.
    fn name(&self, language: Language) -> Option<&'static str> {
        match &self.value {
            CallValue::Word { word, .. } if word.names.for_language(language).is_none() => None,
            _ => self.option.name(language),
        }
    }

    /// Returns the code that sets the option; `None` if the language does not have it.
    pub(super) fn set(&self, language: Language, syntax: Assignment) -> Option<Line> {
        let name = self.name(language)?;
        let Assignment { prefix, operator, terminator } = syntax;
        let mut line = self.value(language);
        line.insert(0, Piece::Text(format!("{prefix}{name}{operator}")));
        if !terminator.is_empty() {
            line.push(Piece::Text(terminator.to_owned()));
        }
        Some(line)
    }

    fn value(&self, language: Language) -> Line {
        let is_millis = language == Language::JavaScript && self.option.is_millis_in_javascript;
        let rust_form = (language == Language::Rust).then_some(self.option.rust_form);
        match (&self.value, rust_form) {
            (CallValue::Span(nanos), _) if is_millis => text(&(nanos / 1_000_000).to_string()),
            (CallValue::Nothing, _) => self.value.owned_expression(language),
            (CallValue::Number(start), Some(RustForm::StartSequence)) => group(
                "consumer::DeliverPolicy::ByStartSequence {",
                vec![text(&format!("start_sequence: {start}"))],
            ),
            (value, Some(RustForm::Optional)) => vec![
                Piece::Text("Some".to_owned()),
                Piece::Group('(', vec![value.owned_expression(language)], ')'),
            ],
            (value, _) => value.owned_expression(language),
        }
    }

    /// Adds it as flags of a command.
    fn add_flags(&self, words: &mut Vec<String>) {
        let Some(name) = self.name(Language::Cli) else { return };
        match &self.value {
            CallValue::Nothing | CallValue::Flag(false) => {
                words.push(format!("--no-{}", name.trim_end_matches('-')));
            }
            CallValue::Flag(true) => words.push(format!("--{name}")),
            CallValue::Object(_, fields, _) if self.option.cli_form == CliForm::FlagPerField => {
                for field in fields {
                    let suffix = field.name(Language::Cli).unwrap_or_default();
                    words.push(field.value.flag(&[name, suffix].concat()));
                }
            }
            CallValue::List(opening, values) if **opening == SPANS => {
                words.extend(linear_backoff_flags(values))
            }
            CallValue::List(_, values) if matches!(values.first(), Some(CallValue::Object(..))) => {
                words.extend(values.iter().map(|value| value.flag(name)));
            }
            CallValue::List(_, values)
                if name == "subjects" && self.value.argument().len() > MAX_LIST_WIDTH =>
            {
                words.extend(values.iter().map(|value| value.flag(name)));
            }
            // An empty value is left out: a single filter is emptied when several replace it, and those have
            // their own flag.
            CallValue::Text(_) | CallValue::List(..) if self.value.argument().is_empty() => {}
            value => words.push(value.flag(name)),
        }
    }
}

/// Returns the CLI's flags for this list of waits, if they grow evenly. The CLI divides the range by the
/// number of waits, starting from the shortest, so it never reaches the longest.
fn linear_backoff_flags(waits: &[CallValue]) -> Vec<String> {
    let nanos = |value: &CallValue| if let CallValue::Span(nanos) = value { *nanos } else { 0 };
    let waits: Vec<i64> = waits.iter().map(nanos).collect();
    let [first, rest @ ..] = waits.as_slice() else { return vec!["--backoff none".to_owned()] };
    let Some(step) = rest.first().and_then(|second| second.checked_sub(*first)) else {
        return Vec::new();
    };
    let mut pairs = waits.iter().zip(rest);
    if step < 0 || !pairs.all(|(one, next)| next.checked_sub(*one) == Some(step)) {
        return Vec::new();
    }
    let longest = step.saturating_mul(waits.len() as i64).saturating_add(*first);
    let duration = |nanos: i64| go_duration(u64::try_from(nanos).unwrap_or_default());
    vec![
        "--backoff linear".to_owned(),
        format!("--backoff-steps {}", waits.len()),
        format!("--backoff-min {}", duration(*first)),
        format!("--backoff-max {}", duration(longest)),
    ]
}

/// Returns a text as a string literal. If the text contains double quotes, it gets other delimiters where
/// possible, which is easier to read than escapes.
pub(super) fn string_literal(language: Language, text: &str) -> String {
    let suits_other_quotes =
        text.contains('"') && !text.contains(|c: char| c == '\\' || needs_escape(c));
    let (open, close) = match language {
        Language::Go => ("`", "`"),
        Language::Rust => ("r#\"", "\"#"),
        Language::Python | Language::JavaScript | Language::Cli => ("'", "'"),
    };
    if suits_other_quotes && !text.contains(close) {
        return format!("{open}{text}{close}");
    }
    let mut literal = String::from("\"");
    for letter in text.chars() {
        match letter {
            '"' => literal.push_str("\\\""),
            '\\' => literal.push_str("\\\\"),
            '\n' => literal.push_str("\\n"),
            '\0'..' ' | '\u{7f}' => literal.push_str(&format!("\\x{:02x}", letter as u32)),
            _ if needs_escape(letter) && language == Language::Rust => {
                literal.extend(letter.escape_unicode())
            }
            _ if needs_escape(letter) => literal.push_str(&format!("\\u{:04x}", letter as u32)),
            other => literal.push(other),
        }
    }
    literal + "\""
}

/// A unit of time.
struct Unit {
    nanos: i64,
    /// Its constant in Go.
    go: &'static str,
    /// The end of the name of its constructor in Rust, if the samples use one.
    rust: Option<&'static str>,
}

const NANOSECOND: Unit = Unit { nanos: 1, go: "time.Nanosecond", rust: Some("nanos") };

/// The units, largest first.
const UNITS: [Unit; 5] = [
    Unit { nanos: 3_600_000_000_000, go: "time.Hour", rust: None },
    Unit { nanos: 60_000_000_000, go: "time.Minute", rust: None },
    Unit { nanos: 1_000_000_000, go: "time.Second", rust: Some("secs") },
    Unit { nanos: 1_000_000, go: "time.Millisecond", rust: Some("millis") },
    NANOSECOND,
];

/// Returns a duration as code.
fn span(language: Language, nanos: i64) -> String {
    let whole = nanos / 1_000_000_000;
    let rest = nanos % 1_000_000_000;
    let fits =
        |unit: &Unit| nanos % unit.nanos == 0 && (language == Language::Go || unit.rust.is_some());
    let Unit { nanos: unit, go, rust } = UNITS.into_iter().find(fits).unwrap_or(NANOSECOND);
    match language {
        Language::Rust => format!("Duration::from_{}({})", rust.unwrap_or_default(), nanos / unit),
        _ if nanos == 0 => "0".to_owned(),
        Language::Go if nanos == unit => go.to_owned(),
        Language::Go => format!("{} * {go}", nanos / unit),
        Language::JavaScript if unit > 1 => format!("nanos({})", nanos / 1_000_000),
        Language::JavaScript => nanos.to_string(),
        _ if rest == 0 => whole.to_string(),
        _ => format!("{whole}.{rest:09}").trim_end_matches('0').to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_written_as_each_language_reads_them() {
        let all = |text| Language::ALL.map(|language| string_literal(language, text));
        assert_eq!(all("a\"b\\")[0], r#""a\"b\\""#);
        assert_eq!(all("a\tb")[1], r#""a\x09b""#);
        let json = ["'[\"a\"]'", "`[\"a\"]`", "'[\"a\"]'", "r#\"[\"a\"]\"#", "'[\"a\"]'"];
        assert_eq!(all("[\"a\"]"), json);
        let python =
            |text: &str| {
                let mut out = String::new();
                let line = CallValue::Payload(text.to_owned()).items(Language::Python).concat();
                super::super::layout::Layout { language: Language::Python, max_width: 60 }
                    .write_flat(&line, crate::layout::Literals::Keep, &mut out);
                out
            };
        assert_eq!(python(r#"{"id":1}"#), r#"b'{"id":1}'"#);
        assert_eq!(python("it's"), "b\"it's\"");
        assert_eq!(python("é"), "\"é\".encode()");
    }

    #[test]
    fn durations_have_the_units_of_each_language() {
        let all = |nanos| Language::ALL.map(|language| span(language, nanos))[..4].join(" | ");
        assert_eq!(
            all(30_000_000_000),
            "30 | 30 * time.Second | nanos(30000) | Duration::from_secs(30)"
        );
        assert_eq!(
            all(1_500_000_000),
            "1.5 | 1500 * time.Millisecond | nanos(1500) | Duration::from_millis(1500)"
        );
        assert_eq!(
            all(3_600_000_000_000),
            "3600 | time.Hour | nanos(3600000) | Duration::from_secs(3600)"
        );
        assert_eq!(all(0), "0 | 0 | 0 | Duration::from_secs(0)");
    }

    #[test]
    fn the_cli_makes_waits_that_grow_evenly() {
        let secs = |list: &[i64]| {
            linear_backoff_flags(
                &list.iter().map(|n| CallValue::Span(n * 1_000_000_000)).collect::<Vec<_>>(),
            )
        };
        assert_eq!(secs(&[2, 5, 8])[2..], ["--backoff-min 2s", "--backoff-max 11s"]);
        assert!(secs(&[1, 5, 15]).is_empty() && secs(&[1]).is_empty());
        assert_eq!(secs(&[]), ["--backoff none"]);
    }
}
