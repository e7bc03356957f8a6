//! Checks calls before anything is sent.

use crate::kernel::{Span, Time};
use crate::nats::limits::{self, MAX_HEADERS, check_subject};
use crate::nats::subject::{has_empty_token, is_valid_pattern};

use super::draft::MAX_COUNT;
use super::object::MAX_SIZE;
use super::{Call, Draft, InvalidCall};

/// The most bytes of one message, with its subjects and headers. A server warns of a larger `max_payload`.
const MAX_MESSAGE_BYTES: u64 = 8 << 20;

/// Checks whether a call is valid.
///
/// # Errors
/// The text says what is wrong, and what would be right.
pub(super) fn check(call: &Call) -> Result<(), InvalidCall> {
    call.domain().iter().try_for_each(|domain| check_name("domain", domain))?;
    if call.timeout() == Span::ZERO {
        return Err("a request needs a timeout greater than zero".into());
    }
    match call {
        Call::Publish { message, count } | Call::JsPublish { message, count, .. } => {
            check_count("publish", *count)?;
            check_total_size(message, *count)?;
            check_subject_of(message)
        }
        Call::Request { message, .. } => {
            check_message(message)?;
            check_subject_of(message)
        }
        Call::Api { subject, body } => {
            check_message_size((subject.len() + body.len()) as u64)?;
            check_publish_subject(subject)
        }
        Call::Subscribe { subject, .. } | Call::Reply { subject, .. } => {
            check_subscribe_subject(subject)
        }
        Call::Next { stream, consumer, batch, .. } => {
            check_count("ask for", *batch)?;
            check_name("stream", stream)?;
            check_name("consumer", consumer)
        }
        Call::Consume { stream, consumer, create, queue, batch, .. } => {
            check_count("ask for", *batch)?;
            check_name("stream", stream)?;
            consumer.iter().try_for_each(|consumer| check_name("consumer", consumer))?;
            if consumer.is_none() && queue.is_some() {
                return Err("a queue group shares a consumer, which needs a name".into());
            }
            create
                .iter()
                .flat_map(|create| &create.filters)
                .try_for_each(|f| check_subscribe_subject(f))
        }
        Call::Ordered { stream, filters, .. } => {
            check_name("stream", stream)?;
            filters.iter().try_for_each(|filter| check_subscribe_subject(filter))
        }
        Call::Answer { message, .. } => match message {
            Some(0) => Err("messages are numbered from 1; there is no message 0".into()),
            _ => Ok(()),
        },
        Call::Kv(op) => op.check(),
        Call::Backup { stream, directory, .. } => {
            check_name("stream", stream)?;
            check_directory_name(directory)
        }
        Call::Restore { directory, .. } => check_directory_name(directory),
        Call::Object(op) => Ok(op.check()?),
        Call::Upload(upload) => {
            upload.check()?;
            if let Some(last) = &upload.then {
                check_message(last)?;
                check_subject("a subject", &last.subject).map_err(|limit| limit.to_string())?;
            }
            // The subject is repeated with every chunk, so it must fit that many times.
            check_total_size(
                &Draft { subject: upload.subject.clone(), ..Draft::default() },
                MAX_COUNT,
            )?;
            check_publish_subject(&upload.subject)
        }
        Call::Flush | Call::Cancel { .. } => Ok(()),
    }
}

/// Checks whether this can be the name of a stream or consumer.
///
/// # Errors
/// The text says what is wrong with it.
pub(super) fn check_name(what: &str, name: &str) -> Result<(), InvalidCall> {
    let is_forbidden = |c: char| c.is_whitespace() || matches!(c, '.' | '*' | '>' | '/' | '\\');
    if name.is_empty() || name.contains(is_forbidden) {
        return Err(InvalidCall::with_rule(
            format!("{name:?} is not a valid {what} name"),
            "it cannot contain spaces, dots, *, > or slashes",
        ));
    }
    Ok(())
}

fn check_directory_name(name: &str) -> Result<(), InvalidCall> {
    if name.is_empty() || name.contains(char::is_control) {
        return Err(format!("{name:?} is not a valid directory name").into());
    }
    Ok(())
}

fn check_count(verb: &str, count: u32) -> Result<(), InvalidCall> {
    if (1..=MAX_COUNT).contains(&count) {
        return Ok(());
    }
    Err(format!("{verb} 1 to {MAX_COUNT} messages, not {count}").into())
}

/// Limits the size of all messages of a call: they are kept in memory, with their subjects and headers.
fn check_total_size(message: &Draft, count: u32) -> Result<(), InvalidCall> {
    check_message(message)?;
    // Even an empty header has a colon, a space and a line break.
    let framing = ": \r\n".len() * message.headers.len();
    let bytes = (message.size() + framing as u64) * u64::from(count);
    // The margin lets payloads of exactly that size have usual subjects and headers.
    if bytes <= MAX_SIZE + (MAX_SIZE >> 6) {
        return Ok(());
    }
    let found = bytes.div_ceil(1 << 20);
    Err(format!("publish at most {} MiB at once, not {found} MiB", MAX_SIZE >> 20).into())
}

fn check_message(message: &Draft) -> Result<(), InvalidCall> {
    limits::check_count("a message", message.headers.len(), MAX_HEADERS, "headers")
        .map_err(|limit| limit.to_string())?;
    check_message_size(message.size())
}

/// Limits the size of one message, which is made and sent in one step.
fn check_message_size(bytes: u64) -> Result<(), InvalidCall> {
    if bytes <= MAX_MESSAGE_BYTES {
        return Ok(());
    }
    let found = bytes.div_ceil(1 << 20);
    Err(format!("a message can be at most {} MiB, not {found} MiB", MAX_MESSAGE_BYTES >> 20).into())
}

/// Checks the subject of a draft. That of a template is checked for its longest form, and for the first
/// message.
fn check_subject_of(message: &Draft) -> Result<(), InvalidCall> {
    let Draft { subject, seed: seed @ Some(_), .. } = message else {
        return check_publish_subject(&message.subject);
    };
    let longest = usize::try_from(message.max_len(subject)).unwrap_or(usize::MAX);
    limits::check_count("a subject", longest, limits::MAX_SUBJECT_BYTES, "bytes")
        .map_err(|limit| limit.to_string())?;
    let template = Draft { subject: subject.clone(), seed: *seed, ..Draft::default() };
    check_publish_subject(&template.nth(1, Time::default()).subject)
}

fn check_publish_subject(subject: &str) -> Result<(), InvalidCall> {
    // The input was within the limits, but a template or the name of an object makes a longer subject.
    check_subject("a subject", subject).map_err(|limit| limit.to_string())?;
    if !has_empty_token(subject) && !subject.contains(char::is_whitespace) {
        return Ok(());
    }
    Err(InvalidCall::with_rule(
        format!("{subject:?} is not a subject"),
        "use words separated by single dots, without spaces",
    ))
}

fn check_subscribe_subject(subject: &str) -> Result<(), InvalidCall> {
    if is_valid_pattern(subject) {
        return Ok(());
    }
    Err(InvalidCall::with_rule(
        format!("{subject:?} cannot be subscribed to"),
        "no empty tokens, > only at the end",
    ))
}
