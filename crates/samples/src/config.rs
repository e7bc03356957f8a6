//! The configurations of streams, consumers, buckets and stores as options. Code that creates a thing has the
//! options that differ from the defaults; code that changes it has those that differ from before. An option
//! without a sample is kept as unknown, so that no language can write it.
//!
//! The options are read from the JSON of a configuration, so that a request and a stream are shown alike.

use std::collections::BTreeSet;

use serde_json::Value;
use windtunnel_settings::{DefaultValue, Setting, ValueType, consumer, parts, stream};

use super::json;
use super::options::{EXTERNAL, PLACEMENT, REPUBLISH, SOURCE, TRANSFORM, Table, UNNAMED};
use super::shell;
use super::value::{CallValue, Field, SOURCES, SPANS, TEXTS, TRANSFORMS};
use super::words::ENUMERATIONS;

/// Returns the duplicate window of a stream that does not choose one, if it gets any.
pub(super) fn default_window(config: &Value) -> i64 {
    let window = stream::DUPLICATE_WINDOW.default.number();
    let age = config[stream::MAX_AGE.field].as_i64().filter(|age| *age > 0);
    age.unwrap_or(window).min(window)
}

pub(super) fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(is_on) => !is_on,
        Value::Number(number) => number.as_i64().is_some_and(|number| number <= 0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.values().all(is_empty),
    }
}

/// Returns the default of an option as JSON; `Null` if it has none that samples can rely on.
fn default_of(option: &Setting) -> Value {
    match option.default {
        // The default of a duration depends on other settings.
        _ if option.value_type == ValueType::Duration => Value::Null,
        DefaultValue::Unset => Value::Null,
        DefaultValue::Off => false.into(),
        DefaultValue::NoLimit => (-1).into(),
        DefaultValue::Number(number) => number.into(),
        DefaultValue::Word(word) => word.into(),
    }
}

/// Returns whether an option differs from its default.
fn differs_from_default(option: &Setting, config: &Value) -> bool {
    let value = &config[option.field];
    // The backoff replaces the ack wait.
    if *option == consumer::ACK_WAIT && !is_empty(&config[consumer::BACKOFF.field]) {
        return false;
    }
    // No limit is not the default.
    if *option == consumer::MAX_ACK_PENDING && value.as_i64().is_some_and(|limit| limit < 0) {
        return true;
    }
    option.is_always_in_samples
        || has_metadata(option, value)
        || !is_empty(value) && *value != default_of(option)
}

/// Returns the value of an option; its default if the configuration does not name it.
fn value_or_default(option: &Setting, config: &Value) -> Value {
    let value = &config[option.field];
    if value.is_null() { default_of(option) } else { value.clone() }
}

/// Returns whether a value is metadata with an entry, which counts even if its text is empty.
fn has_metadata(option: &Setting, value: &Value) -> bool {
    option.value_type == ValueType::Pairs
        && value.as_object().is_some_and(|entries| !entries.is_empty())
}

fn is_changed(option: &Setting, old: &Value, now: &Value) -> bool {
    old != now && [old, now].into_iter().any(|it| !is_empty(it) || has_metadata(option, it))
}

/// Returns the options of a configuration that differ from the defaults, or from what they were.
pub(super) fn options(table: &Table, now: &Value, was: Option<&Value>) -> Vec<Field> {
    let mut fields = Vec::new();
    for option in table.rows() {
        let is_shown =
            differs_from_default(option, now) || was.is_some() && *option != consumer::ACK_WAIT;
        let old = was.map(|was| value_or_default(option, was));
        let mut new = value_or_default(option, now);
        if is_shown && old.as_ref().is_none_or(|old| is_changed(option, old, &new)) {
            // An option that is removed gets an empty value.
            if new.is_null() {
                new = match old {
                    Some(Value::Array(_)) => Value::Array(Vec::new()),
                    Some(Value::Number(_)) => Value::from(0),
                    Some(Value::String(_)) => Value::String(String::new()),
                    _ => Value::Null,
                };
            }
            fields.push(Field { option, value: value(option, &new) });
        }
    }
    let is_known = |key: &str| {
        table.rows().any(|option| option.field == key) || table.unshown_fields.contains(&key)
    };
    let is_default = |value: &Value| {
        is_empty(value) || matches!(value.as_str(), Some("none" | "instant" | "default"))
    };
    let configs = [Some(now), was].into_iter().flatten().filter_map(Value::as_object);
    for key in configs.flat_map(|config| config.keys()).collect::<BTreeSet<_>>() {
        let old = was.map_or(&Value::Null, |was| &was[key]);
        let is_same = now[key] == *old || is_default(&now[key]) && is_default(old);
        if !is_known(key) && !is_same {
            fields.push(Field { option: &UNNAMED, value: CallValue::UnknownOption(key.clone()) });
        }
    }
    fields
}

/// Returns the value of an option.
pub(super) fn value(option: &Setting, json: &Value) -> CallValue {
    match json {
        // The clients have no common way to remove all metadata.
        Value::Null if option.value_type == ValueType::Pairs => {
            CallValue::UnknownOption(option.field.to_owned())
        }
        Value::Null => CallValue::Nothing,
        Value::Object(pairs) if option.value_type == ValueType::Pairs => {
            let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            CallValue::Map(pairs.iter().map(|(name, value)| (name.clone(), text(value))).collect())
        }
        // A bucket's compression is a word in JSON, and a switch in the clients.
        Value::String(_) if option.flag.value_type == ValueType::Switch => {
            CallValue::Flag(*json != default_of(option))
        }
        Value::Bool(is_on) => CallValue::Flag(*is_on),
        Value::Number(number) => {
            let number = number.as_i64().unwrap_or(i64::MAX);
            if option.value_type == ValueType::Duration {
                CallValue::Span(number.max(0))
            } else {
                // Zero means no limit, too.
                CallValue::Number(if number == 0 && option.default == DefaultValue::NoLimit {
                    -1
                } else {
                    number
                })
            }
        }
        Value::String(text) => word(option, text).unwrap_or_else(|| CallValue::Text(text.clone())),
        Value::Array(items) => {
            let opening = match option.value_type {
                ValueType::Origin => &SOURCES,
                ValueType::Object => &TRANSFORMS,
                ValueType::Duration => &SPANS,
                _ => &TEXTS,
            };
            CallValue::List(opening, items.iter().map(|item| value(option, item)).collect())
        }
        Value::Object(_) => {
            let syntax = match option.field {
                _ if option.value_type == ValueType::Origin => &SOURCE,
                field if field == parts::EXTERNAL.field => &EXTERNAL,
                field if field == stream::PLACEMENT.field => &PLACEMENT,
                field if field == stream::REPUBLISH.field => &REPUBLISH,
                _ => &TRANSFORM,
            };
            let table = Table { settings: option.parts, unshown_fields: &[] };
            CallValue::Object(syntax, options(&table, json, None), origin_flags(option, json))
        }
    }
}

/// Returns a text as one of the words that an option takes, if it takes words.
fn word(option: &Setting, text: &str) -> Option<CallValue> {
    let enumeration = ENUMERATIONS.iter().find(|it| it.field == option.field)?;
    Some(match enumeration.words.iter().find(|word| word.json == text) {
        Some(word) => CallValue::Word { prefix: &enumeration.prefix, word },
        None => CallValue::UnknownOption(option.field.to_owned()),
    })
}

/// Returns the CLI's flags for a mirror or source: that of a stream as JSON, that of a bucket by its name.
fn origin_flags(option: &Setting, origin: &Value) -> String {
    let flag = format!("--{}", option.flag.name);
    if option.flag.value_type == ValueType::Bucket
        && let Some(name) = origin["name"].as_str()
    {
        let mut flags = shell::flag(&flag, name.trim_start_matches("KV_"));
        let api = origin["external"]["api"].as_str().unwrap_or_default();
        if let Some(domain) = api.split('.').nth(1) {
            flags.extend([" ", &shell::flag("--mirror-domain", domain)]);
        }
        return flags;
    }
    // The server writes `deliver` even if it is empty, so it is removed here.
    let json = origin.to_string().replace(",\"deliver\":\"\"", "");
    format!("{flag} {}", json::word(&json))
}
