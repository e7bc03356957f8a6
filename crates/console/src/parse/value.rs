//! Checks the values of arguments and flags, with an error for wrong ones.

use crate::commands::ArgumentKind;
use crate::format::{parse_bytes, percent};
use crate::handlers::patterns;
use crate::suggest::nearest;
use crate::usage::UsageError;
use windtunnel_engine::nats::subject;
use windtunnel_engine::nats::time::parse_duration;

const SUBJECT: &str = "a subject such as orders.new";

/// Checks a value that was typed.
pub(crate) fn check(
    kind: ArgumentKind,
    value: &str,
    name: impl Fn() -> String,
) -> Result<(), UsageError> {
    let wants = |wanted: &'static str| {
        Err(UsageError::BadValue { name: name(), value: value.to_owned(), wanted })
    };
    // If a value is wrong only because it is too large, the error says how large it can be.
    let short = || first_digits_only(value);
    match kind {
        ArgumentKind::Number if value.parse::<i64>().is_err() => match short().parse::<i64>() {
            Ok(_) => wants("a whole number up to 9223372036854775807"),
            Err(_) => wants("a whole number"),
        },
        ArgumentKind::Duration if value != "-1" && parse_duration(value).is_none() => {
            match parse_duration(&short()) {
                Some(_) => wants("a duration of up to 292 years"),
                None => wants("a duration such as 90s, 1h30m or 2d"),
            }
        }
        ArgumentKind::Percent if percent(value).is_none() => {
            wants("a percentage below 100%, such as 10%")
        }
        ArgumentKind::Bytes if parse_bytes(value).is_none() => match parse_bytes(&short()) {
            Some(_) => wants("a size of less than 8388608TB"),
            None => wants("a size such as 100, 64KB or 1MiB"),
        },
        ArgumentKind::Header
            if value.split_once(':').is_none_or(|(name, _)| name.trim().is_empty()) =>
        {
            wants("a header such as name:value")
        }
        ArgumentKind::Header if value.contains(['\r', '\n']) => wants("a header on a single line"),
        ArgumentKind::Pair if value.split_once('=').is_none_or(|(name, _)| name.is_empty()) => {
            wants("a pair such as name=value")
        }
        ArgumentKind::OneOf(words) if !words.contains(&value) => Err(UsageError::NotOneOf {
            value: value.to_owned(),
            words,
            near: nearest(value, words.iter().copied()),
        }),
        ArgumentKind::Subject if !is_subject(value) => wants(SUBJECT),
        ArgumentKind::SubjectTemplate if !is_subject(&without_calls(value)) => wants(SUBJECT),
        ArgumentKind::Token
            if value.is_empty()
                || value.contains(|c: char| c.is_whitespace() || ".*>".contains(c)) =>
        {
            wants("a name without spaces, dots, * or >")
        }
        // Several patterns may stand in one word, separated by commas or spaces.
        ArgumentKind::Pattern if !patterns(value).all(subject::is_valid_pattern) => {
            wants("a subject such as orders.new, orders.* or orders.>")
        }
        _ => Ok(()),
    }
}

fn is_subject(value: &str) -> bool {
    !subject::has_empty_token(value) && !value.contains(char::is_whitespace)
}

/// Returns a template with a letter in place of each `{{call}}`.
fn without_calls(mut template: &str) -> String {
    let mut plain = String::new();
    while let Some((before, opened)) = template.split_once("{{")
        && let Some((_call, after)) = opened.split_once("}}")
    {
        plain.extend([before, "x"]);
        template = after;
    }
    plain + template
}

/// Returns a value with only the first digit of each of its numbers.
fn first_digits_only(value: &str) -> String {
    let mut is_in_number = false;
    let is_kept =
        |c: &char| !(std::mem::replace(&mut is_in_number, c.is_ascii_digit()) && is_in_number);
    value.chars().filter(is_kept).collect()
}
