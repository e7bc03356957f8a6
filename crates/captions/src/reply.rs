//! Messages to reply inboxes: acknowledgements, errors, answers of the API.

use windtunnel_engine::nats::api::{ApiError, PubAck};
use windtunnel_engine::nats::{Answerer, Message, NO_RESPONDERS};
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::is_error;

/// The kind of a message to a reply inbox.
pub(crate) enum Reply {
    /// A stream has the message.
    Stored(PubAck),
    /// A stream rejects the message.
    Refused,
    /// No subscriber and no stream has taken the request.
    NoResponders,
    /// The JetStream API has done what was asked.
    Api,
    /// The JetStream API could not do it.
    ApiError,
    /// A consumer sends a status instead of a message: a request ends, or a heartbeat.
    Status(String),
    /// A server reports a hop of a traced message.
    Trace,
    /// An ordinary message, which is none of these replies.
    Ordinary,
}

pub(crate) fn kind_of_reply(message: &Message) -> Reply {
    match (message.answered_by, message.status()) {
        (Some(Answerer::Stream), _) if is_error(message) => Reply::Refused,
        (Some(Answerer::Stream), _) => match PubAck::in_answer(message) {
            Some(ack) if ack.seq > 0 => Reply::Stored(ack),
            // A message of a batch is confirmed before it has a sequence.
            _ => Reply::Ordinary,
        },
        (Some(Answerer::Api), _) if is_error(message) => Reply::ApiError,
        (Some(Answerer::Api), _) => Reply::Api,
        (Some(Answerer::Trace), _) => Reply::Trace,
        (None, Some((NO_RESPONDERS, _))) => Reply::NoResponders,
        (None, Some((code, text))) => Reply::Status(format!("{code} {text}")),
        (None, None) => Reply::Ordinary,
    }
}

/// Adds the text of an error.
pub(crate) fn error_text(out: CaptionBuilder, message: &Message) -> CaptionBuilder {
    match ApiError::in_response(&message.payload).filter(|error| !error.description.is_empty()) {
        Some(error) => out.text(": ").code(&error.description),
        None => out,
    }
}

/// Returns what an ack says, to follow the name of its stream. `message` is the word for the publish.
pub(crate) fn describe_ack(ack: &PubAck, message: &str) -> String {
    if ack.duplicate {
        return format!(" has already seen the message ID at sequence {}", ack.seq);
    }
    format!(" has {message} at sequence {}", ack.seq)
}

/// Adds the description of a reply, to follow the name of the client that receives it.
pub(crate) fn reply(out: CaptionBuilder, message: &Message) -> CaptionBuilder {
    match kind_of_reply(message) {
        Reply::Stored(ack) => {
            out.text(" gets the ack: ").code(&ack.stream).text(&describe_ack(&ack, "it"))
        }
        Reply::Refused => {
            error_text(out.text(" gets an error: the stream rejected its message"), message)
        }
        Reply::NoResponders => {
            out.text(" gets “no responders”: no subscriber or stream is listening")
        }
        Reply::Api => out.text(" gets a reply from the JetStream API"),
        Reply::ApiError => {
            error_text(out.text(" gets an error from the JetStream API"), message).fault()
        }
        Reply::Status(status) => out.text(" gets a status message: ").code(&status),
        Reply::Trace => out.text(" gets a server's report on the traced message"),
        Reply::Ordinary => out.text(" receives ").message(&message.subject),
    }
}
