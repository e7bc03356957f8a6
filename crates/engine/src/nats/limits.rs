//! The limits of names, subjects and their lists. `docs/limits.md` lists them for users.
//!
//! nats-server limits little but the control line (`overMaxControlLineLimit`). Here, all servers share a
//! browser's tab with the picture, and a stranger's link decides what they get.

use serde::Serialize;
use serde_json::Value;

use super::subject::tokens;

/// The most bytes of the arguments of an operation: nats-server's default `max_control_line`.
pub(crate) const MAX_CONTROL_LINE: usize = 4096;
/// The most bytes of a subject. No client of a real server can publish or subscribe to a longer one.
pub(crate) const MAX_SUBJECT_BYTES: usize = MAX_CONTROL_LINE;
/// The most tokens of a subject. The documentation of NATS recommends at most 16.
pub(crate) const MAX_TOKENS: usize = 64;
/// The most entries of a list, such as the subjects of a stream.
const MAX_ENTRIES: usize = 256;
/// The most bytes of all names and subjects in one configuration or input.
const MAX_TOTAL_BYTES: usize = 64 << 10;
/// The most subscriptions of a connection, as with nats-server's `max_subscriptions`.
pub(crate) const MAX_SUBSCRIPTIONS: usize = 10_000;
/// The most calls of a built-in client that have not ended, subscriptions included.
pub(crate) const MAX_OPEN_CALLS: usize = 2_000;
/// The most messages that a server sends to clients in one step. A batch of messages for many subscriptions
/// would otherwise take the product of both, and a step cannot be interrupted.
pub(crate) const MAX_DELIVERIES_PER_STEP: usize = 50_000;
/// The most headers of a message that a built-in client sends.
pub(crate) const MAX_HEADERS: usize = 1_000;
/// The most digits of a counter's increment. Reading a number takes quadratic time.
pub(crate) const MAX_DIGITS: usize = 1_000;
/// The most streams of one JetStream. Tests of client libraries create 512, to fill two pages of
/// `STREAM.LIST`.
pub(crate) const MAX_STREAMS: usize = 600;
/// The most consumers of all its streams.
pub(crate) const MAX_CONSUMERS: usize = 2_000;
/// The most subjects of all its streams. Each new one is compared with all of them.
pub(crate) const MAX_STREAM_SUBJECTS: usize = 2_048;
/// The most mirrors and sources of all its streams.
pub(crate) const MAX_ORIGINS: usize = 100;

/// The fields that hold content, not names. The size of a message limits them.
const CONTENT_FIELDS: [&str; 7] =
    ["body", "description", "headers", "metadata", "publishes", "text", "value"];

/// A limit that is exceeded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{what} can have at most {max} {unit} in this simulator")]
pub struct LimitError {
    what: String,
    max: usize,
    unit: &'static str,
}

/// Checks that `what` has at most `max` of a unit.
///
/// # Errors
/// It has more.
pub fn check_count(
    what: &str,
    found: usize,
    max: usize,
    unit: &'static str,
) -> Result<(), LimitError> {
    if found > max {
        return Err(LimitError { what: what.to_owned(), max, unit });
    }
    Ok(())
}

/// Checks the length and the depth of a subject, or of a name that becomes a part of one.
pub(crate) fn check_subject(what: &str, subject: &str) -> Result<(), LimitError> {
    // This runs for every message, and nearly all subjects are too short to have too many tokens.
    if subject.len() < MAX_TOKENS {
        return Ok(());
    }
    check_count(what, subject.len(), MAX_SUBJECT_BYTES, "bytes")?;
    check_count(what, tokens(subject).count(), MAX_TOKENS, "tokens")
}

/// Checks all texts and lists in a value, except for content. It reads them from the value's JSON, so that a
/// new field is limited without further code.
///
/// # Errors
/// The first limit that is exceeded, with the name of the field.
pub fn check_fields(value: &impl Serialize) -> Result<(), LimitError> {
    // Only a map whose keys are not texts has no JSON, and what was read from JSON has no such map.
    let json = serde_json::to_value(value).unwrap_or_default();
    let mut total_bytes = 0;
    let mut unchecked = vec![("a list", &json)];
    while let Some((field, value)) = unchecked.pop() {
        match value {
            Value::String(text) => {
                check_subject(field, text)?;
                total_bytes += text.len();
            }
            Value::Array(entries) => {
                check_count(field, entries.len(), MAX_ENTRIES, "entries")?;
                unchecked.extend(entries.iter().map(|entry| (field, entry)));
            }
            Value::Object(members) => {
                check_count(field, members.len(), MAX_ENTRIES, "entries")?;
                for (name, member) in members {
                    check_subject(field, name)?;
                    // The keys of `settings` are the names of servers, and one may be called `text`.
                    if field == "settings" || !CONTENT_FIELDS.contains(&name.as_str()) {
                        unchecked.push((name, member));
                    }
                }
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }
    check_count("all names and subjects together", total_bytes, MAX_TOTAL_BYTES, "bytes")
}
