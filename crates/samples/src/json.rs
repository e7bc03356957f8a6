//! JSON as an expression of each language, and as an argument of the CLI.

use serde_json::Value;

use super::Language;
use super::layout::{Line, Piece, folded, group, string_literal};
use super::shell;

/// Returns JSON as an expression. In Rust, it is the argument of `json!`.
pub(super) fn expression(json: &Value, language: Language) -> Line {
    let code = |text: String| vec![Piece::Text(text)];
    let literal = |text: &str| vec![Piece::Literal(string_literal(language, text))];
    let is_go = language == Language::Go;
    let is_python = language == Language::Python;
    match json {
        Value::Null if is_go => code("nil".to_owned()),
        Value::Null if is_python => code("None".to_owned()),
        Value::Bool(is_on) if is_python => code(if *is_on { "True" } else { "False" }.to_owned()),
        // Rust would take the number for an `i32`.
        Value::Number(number)
            if language == Language::Rust
                && number.as_u64().is_some_and(|number| i32::try_from(number).is_err()) =>
        {
            code(format!("{number}_u64"))
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => code(json.to_string()),
        Value::String(text) => literal(text),
        Value::Array(items) => {
            let items = items.iter().map(|item| expression(item, language));
            group(if is_go { "[]any{" } else { "[" }, items.collect())
        }
        Value::Object(fields) => {
            let fields = fields.iter().map(|(name, value)| {
                [literal(name), code(": ".to_owned()), expression(value, language)].concat()
            });
            group(if is_go { "map[string]any{" } else { "{" }, fields.collect())
        }
    }
}

/// Returns JSON as one word of a command, on several lines if it is long and that leaves it valid.
pub(super) fn word(json: &str) -> String {
    let lines = folded(json);
    if json.contains(shell::needs_escape) || serde_json::from_str::<Value>(&lines).is_err() {
        return shell::quote(json);
    }
    shell::single_quote(&lines)
}
