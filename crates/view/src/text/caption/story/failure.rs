//! Stories about calls that fail. They say what has failed; the diagnosis below the caption says why.

use windtunnel_engine::client::{Call, Outcome, kv, object};
use windtunnel_engine::nats::api::ApiError;

use super::Topic;
use super::template::{Template, tell};
use super::words::Word;

/// Returns the story of a call that has ended with an error.
pub(super) fn of_call<'a>(call: &'a Call, outcome: &'a Outcome) -> Option<Template<'a>> {
    let me = Word::Me;
    let (verb, object) = attempt(call);
    let verb = Word::Said(verb);
    let topic = Topic::CallFails;
    match outcome {
        Outcome::NoResponders => {
            tell!(Topic::NoResponders, "{} cannot {} {}: there are no responders", me, verb, object)
        }
        Outcome::TimedOut { after, .. } => tell!(
            topic,
            "{} tries to {} {} but gets no reply within {}",
            me,
            verb,
            object,
            Word::Wait(*after)
        ),
        Outcome::ConnectionLost => {
            tell!(topic, "{} loses its connection while trying to {} {}", me, verb, object)
        }
        Outcome::Invalid(why) => {
            tell!(topic, "{} cannot {} {}: {}", me, verb, object, Word::Error(why))
        }
        Outcome::Replies(replies) => {
            let error = outcome.error()?;
            if error.err_code == ApiError::source_transform("").err_code {
                return tell!(
                    topic,
                    "The server rejects the transform. The destination must be a valid subject and end \
                     in {} if the source does",
                    Word::Code(">")
                );
            }
            // A client often looks for a thing before it creates it.
            let topic = if error.code == 404 { Topic::LookupFails } else { Topic::ApiError };
            // Which app sent the request is beside the point.
            tell!(topic, "The server rejects the request: {}", Word::Refusal(replies.last()?))
        }
        Outcome::Object(Err(object::ObjectError::NotFound)) => {
            tell!(topic, "{} finds no object named {}", me, object)
        }
        Outcome::Kv(Err(kv::KvError::Api(error)))
        | Outcome::Object(Err(
            object::ObjectError::Refused(error) | object::ObjectError::Api(error),
        )) => tell!(topic, "{} cannot {} {}: {}", me, verb, object, Word::Code(&error.description)),
        _ => tell!(topic, "{} cannot {} {}", me, verb, object),
    }
}

/// Returns a verb and an object for what a call tries to do.
fn attempt(call: &Call) -> (&'static str, Word<'_>) {
    match call {
        Call::Publish { message, .. }
        | Call::JsPublish { message, .. }
        | Call::JsPublishAll { message, .. } => ("publish", Word::The(&message.subject)),
        Call::Next { consumer, .. } => ("fetch from", Word::Code(consumer)),
        Call::Kv(op) => match op.act {
            kv::OpKind::Add => ("create", Word::Code(&op.bucket)),
            kv::OpKind::Edit => ("update", Word::Code(&op.bucket)),
            _ if op.key.is_empty() => ("use", Word::Said("the bucket")),
            kv::OpKind::Get | kv::OpKind::History => ("read", Word::Code(&op.key)),
            kv::OpKind::Delete => ("delete", Word::Code(&op.key)),
            kv::OpKind::Purge => ("purge", Word::Code(&op.key)),
            _ => ("write", Word::Code(&op.key)),
        },
        Call::Object(op) => match op.act {
            _ if op.name.is_empty() => ("use", Word::Said("the object store")),
            object::OpKind::Put => ("upload", Word::Code(&op.name)),
            object::OpKind::Get => ("download", Word::Code(&op.name)),
            object::OpKind::Delete => ("delete", Word::Code(&op.name)),
            _ => ("access", Word::Code(&op.name)),
        },
        Call::Api { .. } => ("reach", Word::Said("the JetStream API")),
        _ => ("complete", Word::Said("its request")),
    }
}
