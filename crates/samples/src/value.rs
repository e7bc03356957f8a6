//! Values in each language: texts, numbers, durations, options of a configuration.

use std::collections::BTreeMap;

use serde_json::Value;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_settings::{Library, Name, Setting, ValueType, consumer, stream};

use super::Language;
use super::calls::Cells;
use super::calls::core::HEADER;
use super::json;
use super::layout::{Line, Piece, group, parse, string_literal};
use super::shell;
use super::template::Template;
use super::words::Word;

/// The most characters of subjects that share one flag. More would not fit on a line.
const MAX_LIST_WIDTH: usize = 44;

/// A value in a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum CallValue {
    Text(String),
    /// A message's body, which most clients take as bytes: a text or a template.
    Payload(Box<Self>),
    /// A text that is computed for each message.
    Template(Template),
    Json(Value),
    Number(i64),
    /// A duration in nanoseconds.
    Span(i64),
    /// A time to wait, in nanoseconds. JavaScript takes those in milliseconds.
    Wait(i64),
    /// True or false.
    Flag(bool),
    /// One of the words for an option, after its package or type.
    Word {
        prefix: &'static Cells,
        word: &'static Word,
    },
    /// No value: the option is removed.
    Nothing,
    /// The name of an option that has no row in its table, or whose value has no form there.
    UnknownOption(String),
    /// A list, with the code that opens it.
    List(&'static Cells, Vec<Self>),
    /// An object: its syntax, its fields, and its form as flags of a CLI command.
    Object(&'static ObjectSyntax, Vec<Field>, String),
    /// Options, each an item.
    Fields(Vec<Field>),
    /// Headers, each an item or a line.
    Headers(Vec<(String, Self)>),
    /// A map from texts to texts.
    Map(BTreeMap<String, String>),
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
    pub(super) option: &'static Setting,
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

/// The code that opens a list of texts, durations, sources or subject transforms.
pub(super) static TEXTS: Cells =
    Cells { python: "[", go: "[]string{", javascript: "[", rust: "vec![", cli: "" };
pub(super) static SPANS: Cells = Cells { go: "[]time.Duration{", ..TEXTS };
pub(super) static SOURCES: Cells = Cells { go: "[]*jetstream.StreamSource{", ..TEXTS };
pub(super) static TRANSFORMS: Cells = Cells { go: "[]jetstream.SubjectTransformConfig{", ..TEXTS };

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
                let quoted = payload.expression(language);
                let is_ascii = matches!(&**payload, Self::Text(text) if text.is_ascii());
                vec![match language {
                    Language::Python if is_ascii => around("b", quoted, ""),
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
        if language == Language::Rust && matches!(self, Self::Text(_)) {
            return around("", expression, ".into()");
        }
        expression
    }

    /// Returns the value as one expression.
    pub(super) fn expression(&self, language: Language) -> Line {
        match self {
            Self::Text(content) => vec![Piece::Literal(string_literal(language, content))],
            Self::Payload(content) => content.expression(language),
            Self::Template(template) => template.expression(language),
            Self::Json(value) => json::expression(value, language),
            Self::Map(pairs) => {
                let pairs = Self::Pairs(pairs.clone()).items(language);
                match language {
                    Language::Go => group("map[string]string{", pairs),
                    Language::Rust => around("", group("[", pairs), ".into()"),
                    _ => group("{", pairs),
                }
            }
            Self::Wait(nanos) if language == Language::JavaScript => {
                text(&(nanos / 1_000_000).to_string())
            }
            Self::Number(number) => text(&number.to_string()),
            Self::Span(nanos) | Self::Wait(nanos) => text(&span(language, *nanos)),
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

    /// Returns it as words of a command that may begin a line; none if it is a plain argument.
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
                    flags.push(shell::header_flag(name, &value.template_argument()));
                }
            }
            Self::Json(value) => {
                flags.push(json::word(&shell::escape_template(&value.to_string())))
            }
            _ => return None,
        }
        Some(flags)
    }

    /// Returns it as an argument that the CLI reads as a template, without quotes.
    pub(super) fn template_argument(&self) -> String {
        match self {
            Self::Template(template) => template.for_cli().unwrap_or_default(),
            Self::Payload(text) => text.template_argument(),
            _ => shell::escape_template(&self.argument()),
        }
    }

    /// Returns it as an argument of a command, without quotes.
    pub(super) fn argument(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Payload(text) => text.argument(),
            Self::Number(number) => number.to_string(),
            Self::Span(nanos) | Self::Wait(nanos) => {
                go_duration(u64::try_from(*nanos).unwrap_or_default())
            }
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

impl Template {
    /// Returns it as a subject or the value of a header.
    pub(super) fn into_text(self) -> CallValue {
        match self.as_plain_text() {
            Some(text) => CallValue::Text(text.to_owned()),
            None => CallValue::Template(self),
        }
    }

    /// Returns it as the body of a message.
    pub(super) fn into_payload(self) -> CallValue {
        CallValue::Payload(Box::new(self.into_text()))
    }
}

fn object(syntax: &ObjectSyntax, language: Language, fields: &[Field]) -> Line {
    let mut items = items(fields, language);
    if language == Language::Rust && syntax.needs_defaults_in_rust {
        items.push(text("..Default::default()"));
    }
    group(syntax.opening.for_language(language), items)
}

fn header(language: Language, (name, value): &(String, CallValue)) -> Vec<Line> {
    let find = |wanted: &str| match wanted {
        "name" => vec![vec![Piece::Literal(string_literal(language, name))]],
        _ => vec![value.expression(language)],
    };
    parse(HEADER.for_language(language), &find)
}

impl Field {
    /// Returns its name in JSON.
    pub(super) fn key(&self) -> &str {
        match &self.value {
            CallValue::UnknownOption(key) => key,
            _ => self.option.field,
        }
    }

    /// Returns the name under which the samples of a language write the option.
    pub(super) const fn option_name(&self, language: Language) -> Name {
        let setting = self.option;
        match language {
            Language::Python => setting.name_in(Library::Python),
            Language::Go => setting.name_in(Library::Go),
            Language::JavaScript => setting.name_in(Library::JavaScript),
            Language::Rust => setting.name_in(Library::Rust),
            Language::Cli if !setting.flag.name.is_empty() => Name::Known(setting.flag.name),
            // The parts of an object have the flags, and the CLI makes the choices of Go's client.
            Language::Cli => match (setting.value_type, setting.name_in(Library::Go)) {
                (ValueType::Object, _) | (_, Name::Unneeded) => Name::Unneeded,
                _ => Name::Missing,
            },
        }
    }

    /// Returns its name in a language; `None` if the language does not have the option or its value.
    fn name(&self, language: Language) -> Option<&'static str> {
        match (&self.value, self.option_name(language)) {
            (CallValue::Word { word, .. }, _) if word.names.for_language(language).is_none() => {
                None
            }
            (_, Name::Known(name)) => Some(name),
            _ => None,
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
        let is_rust = language == Language::Rust;
        match &self.value {
            CallValue::Span(nanos) if is_millis => text(&(nanos / 1_000_000).to_string()),
            CallValue::Nothing => self.value.owned_expression(language),
            // In Rust, the start sequence is a part of the deliver policy.
            CallValue::Number(start) if is_rust && *self.option == consumer::START_SEQUENCE => {
                group(
                    "consumer::DeliverPolicy::ByStartSequence {",
                    vec![text(&format!("start_sequence: {start}"))],
                )
            }
            value if is_rust && self.option.is_optional_in_rust => vec![
                Piece::Text("Some".to_owned()),
                Piece::Group('(', vec![value.owned_expression(language)], ')'),
            ],
            value => value.owned_expression(language),
        }
    }

    /// Adds it as flags of a command.
    fn add_flags(&self, words: &mut Vec<String>) {
        let Setting { flag, other_flags, value_type, .. } = self.option;
        match (&self.value, self.name(Language::Cli)) {
            (CallValue::Nothing, _) => {
                let removal = other_flags.iter().find(|flag| flag.name.starts_with("no-"));
                words.extend(removal.map(|flag| format!("--{}", flag.name)));
            }
            (CallValue::Object(_, fields, _), _) if *value_type == ValueType::Object => {
                // The flags of an object replace all of it, so a switch that is off needs none.
                for field in fields.iter().filter(|field| field.value != CallValue::Flag(false)) {
                    field.add_flags(words);
                }
            }
            (_, None) => {}
            (CallValue::Flag(is_on), Some(name)) => {
                let prefix = if *is_on == flag.is_inverse { "no-" } else { "" };
                words.push(format!("--{prefix}{name}"));
            }
            (CallValue::Map(pairs), Some(name)) => {
                let pairs =
                    pairs.iter().map(|(key, value)| CallValue::Text(format!("{key}={value}")));
                words.extend(pairs.map(|pair| pair.flag(name)));
            }
            (CallValue::List(opening, values), _) if **opening == SPANS => {
                words.extend(linear_backoff_flags(values))
            }
            // Only subjects can share a flag.
            (CallValue::List(_, values), Some(name))
                if *self.option != stream::SUBJECTS
                    || self.value.argument().len() > MAX_LIST_WIDTH =>
            {
                words.extend(values.iter().map(|value| value.flag(name)));
            }
            (value, Some(name)) => words.push(value.flag(name)),
        }
    }
}

/// Returns the CLI's flags for this list of waits, if they grow evenly. The CLI divides the range by the
/// number of waits, starting from the shortest, so it never reaches the longest.
pub(super) fn linear_backoff_flags(waits: &[CallValue]) -> Vec<String> {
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
                let line = CallValue::Payload(Box::new(CallValue::Text(text.to_owned())))
                    .items(Language::Python)
                    .concat();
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
