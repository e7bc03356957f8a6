//! The matching rules (`tests/conformance/FORMAT.md`): exact in both directions on every level, except for
//! matchers.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value, json};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::time::{ZERO_TIME, parse_rfc3339};

use super::values::{
    Env, is_matcher, payload_bytes, substitute, substitute_text, time_add, without_ignored_fields,
};

/// The comparisons of one step: differences, and captured values.
#[derive(Debug, Default)]
pub(crate) struct Comparison {
    /// The values that earlier steps have captured.
    pub(crate) env: Env,
    /// Differences, each with the path of the field.
    pub(crate) diffs: Vec<String>,
    /// Captured values.
    pub(crate) captures: Env,
}

/// The maximum number of characters of a value that a difference shows.
const MAX_SHOWN_CHARS: usize = 200;

/// Returns a value as JSON, shortened if it is long.
fn show(value: &Value) -> String {
    let text = value.to_string();
    if text.chars().count() > MAX_SHOWN_CHARS {
        text.chars().take(MAX_SHOWN_CHARS).collect::<String>() + "…"
    } else {
        text
    }
}

impl Comparison {
    /// Compares the expected value with the actual one.
    pub(crate) fn compare(&mut self, expected: &Value, actual: &Value, path: &str) {
        match (expected, actual) {
            (Value::Object(matcher), _) if is_matcher(matcher) => {
                self.compare_matcher(matcher, actual, path);
            }
            (Value::String(_), _) => {
                self.expect_equal(&substitute(expected, &self.env), actual, path)
            }
            (Value::Object(wanted), Value::Object(got)) => {
                let mut known = Vec::new();
                for (key, value) in wanted {
                    let key = substitute_text(key, &self.env);
                    let path = format!("{path}.{key}");
                    match got.get(&key) {
                        Some(actual) => self.compare(value, actual, &path),
                        None if value.get("$optional").or(value.get("$absent")).is_some() => {}
                        None => self.fail(&path, format!("missing, expected {}", show(value))),
                    }
                    known.push(key);
                }
                for (key, value) in got.iter().filter(|(key, _)| !known.contains(key)) {
                    self.diffs.push(format!("{path}.{key}: not expected, got {}", show(value)));
                }
            }
            (Value::Array(wanted), Value::Array(got)) if wanted.len() == got.len() => {
                for (n, (expected, actual)) in wanted.iter().zip(got).enumerate() {
                    self.compare(expected, actual, &format!("{path}[{n}]"));
                }
            }
            _ => self.expect_equal(expected, actual, path),
        }
    }

    fn expect_equal(&mut self, expected: &Value, actual: &Value, path: &str) {
        if expected != actual {
            self.fail(path, format!("expected {} got {}", show(expected), show(actual)));
        }
    }

    fn fail(&mut self, path: &str, why: String) {
        self.diffs.push(format!("{path}: {why}"));
    }

    /// Returns the result of comparisons that do not count for this one.
    fn trial(&self, compare: impl FnOnce(&mut Self)) -> Self {
        let mut trial = Self { env: self.env.clone(), ..Self::default() };
        compare(&mut trial);
        trial
    }

    fn compare_matcher(&mut self, matcher: &Map<String, Value>, actual: &Value, path: &str) {
        let diffs_before = self.diffs.len();
        for (name, argument) in matcher {
            if !self.apply_matcher(name, argument, actual, path) {
                self.fail(path, format!("expected {name} {} got {}", show(argument), show(actual)));
            }
        }
        if self.diffs.len() == diffs_before
            && let Some(Value::String(name)) = matcher.get("$capture")
        {
            self.captures.insert(name.clone(), actual.clone());
        }
    }

    /// Returns whether a value has the form that a matcher asks for. Differences within it are recorded.
    fn apply_matcher(&mut self, name: &str, argument: &Value, actual: &Value, path: &str) -> bool {
        use Value::{Array, Object, String as Text};
        match (name, argument, actual) {
            ("$any" | "$capture", ..) => true,
            ("$str", _, Text(text)) => !text.is_empty(),
            ("$int", Array(bounds), _) if actual.is_i64() => {
                (bounds[0].as_i64()..=bounds[1].as_i64()).contains(&actual.as_i64())
            }
            ("$int", ..) => actual.is_i64(),
            ("$time", _, Text(text)) => parse_rfc3339(text).is_some() && text != ZERO_TIME,
            ("$time_add", Array(sum), Text(text)) => {
                parse_rfc3339(text) == time_add(sum, &self.env)
            }
            ("$nuid", _, Text(text)) => is_nuid(text),
            ("$pattern", Text(pattern), Text(text)) => {
                fits_pattern(&substitute_text(pattern, &self.env), text)
            }
            ("$not", ..) => !self.trial(|it| it.compare(argument, actual, path)).diffs.is_empty(),
            ("$optional", ..) => {
                self.compare(argument, actual, path);
                true
            }
            ("$unordered", Array(wanted), Array(got)) if wanted.len() == got.len() => {
                self.compare_in_any_order(wanted, got, path, Self::compare);
                true
            }
            ("$base64", _, Text(text)) if let Ok(bytes) = STANDARD.decode(text) => {
                let text = String::from_utf8_lossy(&bytes);
                self.compare(argument, &json!(text), &format!("{path}.base64"));
                true
            }
            ("$partial", Object(wanted), Object(got)) => {
                let mut named = got.clone();
                named.retain(|key, _| wanted.contains_key(key));
                self.compare(argument, &Object(named), path);
                true
            }
            // This includes `$absent`, which fits no value.
            _ => false,
        }
    }

    /// Pairs each expected item with a different actual one, in any order.
    pub(crate) fn compare_in_any_order<T>(
        &mut self,
        wanted: &[Value],
        got: &[T],
        path: &str,
        compare: impl Fn(&mut Self, &Value, &T, &str),
    ) {
        let row = |(n, expected)| {
            let path = format!("{path}[any {n}]");
            got.iter().map(|actual| self.trial(|it| compare(it, expected, actual, &path))).collect()
        };
        let table: Vec<Vec<Self>> = wanted.iter().enumerate().map(row).collect();
        let mut partners = Vec::new();
        if assign(&table, &mut partners) {
            for (row, partner) in table.iter().zip(partners) {
                self.captures.extend(row[partner].captures.clone());
            }
            return;
        }
        self.fail(path, "items cannot be paired; the nearest differ as follows".to_owned());
        for nearest in table.iter().filter_map(|row| row.iter().min_by_key(|it| it.diffs.len())) {
            self.diffs.extend(nearest.diffs.clone());
        }
    }

    /// Compares a message.
    pub(crate) fn compare_message(&mut self, expected: &Value, message: &Message, path: &str) {
        self.compare(&expected["subject"], &json!(&*message.subject), &format!("{path}.subject"));
        self.compare(
            &expected["reply"],
            &json!(message.reply.as_deref()),
            &format!("{path}.reply"),
        );
        let status = message.status();
        let code = json!(status.map(|(code, _)| code));
        self.compare(&expected["status"], &code, &format!("{path}.status"));
        let description = expected.get("description").cloned().unwrap_or_else(|| json!(""));
        let actual = json!(status.map_or("", |(_, description)| description));
        self.compare(&description, &actual, &format!("{path}.description"));
        let headers = expected.get("headers").cloned().unwrap_or_else(|| json!({}));
        self.compare(&headers, &headers_of(message), &format!("{path}.headers"));
        self.compare_payload(expected.get("payload"), message, path);
    }

    fn compare_payload(&mut self, expected: Option<&Value>, message: &Message, path: &str) {
        let text = message.text();
        let Some(payload) = expected.filter(|payload| !payload.is_null()) else {
            if !message.payload.is_empty() {
                self.diffs.push(format!("{path}.payload: expected none, got {text}"));
            }
            return;
        };
        if let Some(json) = payload.get("json") {
            match serde_json::from_slice::<Value>(&message.payload) {
                Ok(got) => self.compare(
                    &without_ignored_fields(json),
                    &without_ignored_fields(&got),
                    &format!("{path}.json"),
                ),
                Err(_) => self.diffs.push(format!("{path}.payload: expected JSON, got {text}")),
            }
        } else if let Some(Value::Object(matcher)) = payload.get("text")
            && is_matcher(matcher)
        {
            self.compare_matcher(matcher, &json!(text), &format!("{path}.text"));
        } else if payload_bytes(Some(payload), &self.env) != message.payload {
            let wanted = show(payload);
            self.diffs.push(format!("{path}.payload: expected {wanted} got {text}"));
        }
    }
}

fn headers_of(message: &Message) -> Value {
    let mut map: Map<String, Value> = Map::new();
    for (name, value) in message.headers.iter().flat_map(|headers| headers.iter()) {
        match map.get_mut(name) {
            None => {
                map.insert(name.to_owned(), json!(value));
            }
            Some(Value::Array(values)) => values.push(json!(value)),
            Some(first) => *first = json!([first.clone(), value]),
        }
    }
    Value::Object(map)
}

/// Extends `partners`, which has the column for each row so far, by a backtracking search. Returns whether
/// every row has got one.
fn assign(table: &[Vec<Comparison>], partners: &mut Vec<usize>) -> bool {
    let Some(row) = table.get(partners.len()) else { return true };
    for (column, comparison) in row.iter().enumerate() {
        if !partners.contains(&column) && comparison.diffs.is_empty() {
            partners.push(column);
            if assign(table, partners) {
                return true;
            }
            partners.pop();
        }
    }
    false
}

fn is_nuid(text: &str) -> bool {
    text.len() == 22 && text.bytes().all(|b| b.is_ascii_alphanumeric())
}

/// Returns whether a text fits into a slot.
type Fits = fn(&str) -> bool;

/// Returns whether a text matches a pattern with slots such as `{int}`.
fn fits_pattern(pattern: &str, text: &str) -> bool {
    let Some(open) = pattern.find('{') else { return pattern == text };
    let (literal, rest) = pattern.split_at(open);
    let slots: [(&str, Fits); 6] = [
        ("{int}", |t| {
            let digits = t.strip_prefix('-').unwrap_or(t);
            !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit())
        }),
        ("{token}", |t| !t.is_empty() && !t.contains(['.', ' ', '\n', '\t'])),
        ("{nuid}", is_nuid),
        ("{time}", |t| parse_rfc3339(t).is_some()),
        ("{ident}", |t| {
            t.is_empty()
                || t.strip_prefix(' ').is_some_and(|id| {
                    id.len() == 8 && id.bytes().all(|b| b.is_ascii_alphanumeric())
                })
        }),
        ("{any}", |_| true),
    ];
    let Some((slot, fits)) = slots.iter().find(|(slot, _)| rest.starts_with(slot)) else {
        // A brace that begins no slot is literal.
        let head = &pattern[..=open];
        return text
            .strip_prefix(head)
            .is_some_and(|text| fits_pattern(&pattern[open + 1..], text));
    };
    let Some(text) = text.strip_prefix(literal) else { return false };
    let rest = &rest[slot.len()..];
    let ends = (0..=text.len()).rev().filter(|&end| text.is_char_boundary(end));
    ends.into_iter().any(|end| fits(&text[..end]) && fits_pattern(rest, &text[end..]))
}
