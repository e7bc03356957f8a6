//! The configurations of streams, consumers, buckets and stores as options. Code that creates a thing has the
//! options that differ from the defaults; code that changes it has those that differ from before. An option
//! without a row is kept as unknown, so that no language can write it.
//!
//! The options are read from the JSON of a configuration, so that a request and a stream are shown alike.

use std::collections::BTreeSet;

use serde_json::Value;

use super::Language;
use super::json;
use super::options::{EXTERNAL, PLACEMENT, REPUBLISH, SOURCE, TRANSFORM, Table, UNNAMED};
use super::row::{CliForm, ConfigOption};
use super::shell;
use super::value::{CallValue, Field, SPANS, TEXTS};
use super::words::ENUMERATIONS;

/// The default time for which a stream remembers message IDs, in nanoseconds.
const DEFAULT_DUPLICATE_WINDOW: i64 = 120_000_000_000;

/// Returns the duplicate window of a stream that does not choose one, if it gets any.
pub(super) fn default_window(config: &Value) -> i64 {
    let age = config["max_age"].as_i64().filter(|age| *age > 0);
    age.unwrap_or(DEFAULT_DUPLICATE_WINDOW).min(DEFAULT_DUPLICATE_WINDOW)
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

/// Returns whether an option differs from its default.
fn differs_from_default(option: &ConfigOption, config: &Value) -> bool {
    let value = &config[option.key];
    match option.key {
        // The backoff replaces the ack wait.
        "ack_wait" => !is_empty(value) && is_empty(&config["backoff"]),
        // No limit is not the default.
        "max_ack_pending" if value.as_i64().is_some_and(|limit| limit < 0) => true,
        _ if option.is_always_shown || has_metadata(option, value) => true,
        _ => !is_empty(value) && Some(value.to_string().trim_matches('"')) != option.default,
    }
}

/// Returns the value of an option; its default if the configuration does not name it.
fn value_or_default(option: &ConfigOption, config: &Value) -> Value {
    let value = &config[option.key];
    match option.default {
        Some(default) if value.is_null() => {
            serde_json::from_str(default).unwrap_or_else(|_| Value::from(default))
        }
        _ => value.clone(),
    }
}

/// Returns whether a value is metadata with an entry, which counts even if its text is empty.
fn has_metadata(option: &ConfigOption, value: &Value) -> bool {
    option.key == "metadata" && value.as_object().is_some_and(|entries| !entries.is_empty())
}

fn is_changed(option: &ConfigOption, old: &Value, now: &Value) -> bool {
    old != now && [old, now].into_iter().any(|it| !is_empty(it) || has_metadata(option, it))
}

/// Returns the options of a configuration that differ from the defaults, or from what they were.
pub(super) fn options(table: &Table, now: &Value, was: Option<&Value>) -> Vec<Field> {
    let mut fields = Vec::new();
    for option in table.rows {
        let is_shown =
            differs_from_default(option, now) || was.is_some() && option.key != "ack_wait";
        let old = was.map(|was| value_or_default(option, was));
        let mut new = value_or_default(option, now);
        if is_shown && old.as_ref().is_none_or(|old| is_changed(option, old, &new)) {
            // An option that is removed gets an empty value.
            if new.is_null() {
                new = match old {
                    Some(Value::Array(_)) => Value::Array(Vec::new()),
                    Some(Value::Number(_)) => Value::from(0),
                    Some(Value::String(_)) => Value::String(String::new()),
                    Some(Value::Bool(_)) => Value::Bool(false),
                    _ => Value::Null,
                };
            }
            fields.push(Field { option, value: value(option, &new) });
        }
    }
    let is_known = |key: &str| {
        table.rows.iter().any(|option| option.key == key) || table.unshown_fields.contains(&key)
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
pub(super) fn value(option: &ConfigOption, json: &Value) -> CallValue {
    let nested = match option.key {
        "mirror" | "sources" => &SOURCE,
        "external" => &EXTERNAL,
        "placement" => &PLACEMENT,
        "republish" => &REPUBLISH,
        _ => &TRANSFORM,
    };
    match json {
        // The clients have no common way to remove all metadata.
        Value::Null if option.key == "metadata" => CallValue::UnknownOption(option.key.to_owned()),
        Value::Null => CallValue::Nothing,
        Value::Object(pairs) if option.key == "metadata" => {
            let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            CallValue::Map(pairs.iter().map(|(name, value)| (name.clone(), text(value))).collect())
        }
        Value::String(word) if option.is_switch => {
            CallValue::Flag(Some(word.as_str()) != option.default)
        }
        Value::Bool(is_on) => CallValue::Flag(*is_on),
        Value::Number(number) => {
            let number = number.as_i64().unwrap_or(i64::MAX);
            if option.is_duration {
                CallValue::Span(number.max(0))
            } else {
                // Zero means no limit, too.
                CallValue::Number(if number == 0 && option.is_limit { -1 } else { number })
            }
        }
        Value::String(text) => word(option, text).unwrap_or_else(|| CallValue::Text(text.clone())),
        Value::Array(items) => {
            let opening = match option.key {
                "sources" | "subject_transforms" => nested.list_start,
                "backoff" => &SPANS,
                _ => &TEXTS,
            };
            CallValue::List(opening, items.iter().map(|item| value(option, item)).collect())
        }
        Value::Object(_) => {
            let fields = options(&nested.fields, json, None);
            CallValue::Object(&nested.object, fields, origin_flags(option, json))
        }
    }
}

/// Returns a text as one of the words that an option takes, if it takes words.
fn word(option: &ConfigOption, text: &str) -> Option<CallValue> {
    let enumeration = ENUMERATIONS.iter().find(|it| it.key == option.key)?;
    Some(match enumeration.words.iter().find(|word| word.json == text) {
        Some(word) => CallValue::Word { prefix: &enumeration.prefix, word },
        None => CallValue::UnknownOption(option.key.to_owned()),
    })
}

/// Returns the CLI's flags for a mirror or source: that of a stream as JSON, that of a bucket by its name.
fn origin_flags(option: &ConfigOption, origin: &Value) -> String {
    let flag = format!("--{}", option.name(Language::Cli).unwrap_or_default());
    if option.cli_form == CliForm::BucketName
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
