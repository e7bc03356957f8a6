//! Stories about a user's program. Its calls are made by a real client library, so they are read from its
//! frames. The library's own business, such as its inbox and its pings, has no story.

use windtunnel_engine::client::user_program::{ProgramInput, ProgramNote};
use windtunnel_engine::client::{self, Delivery, kv};
use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::{NodeInput, Note};
use windtunnel_model::caption_builder::inbox_owner;
use windtunnel_model::traffic_class::is_api;
use windtunnel_query::events::causes::causes;

use super::key_change::KeyChange;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};
use crate::reply::{Reply, kind_of_reply};

/// The maximum number of an answer's causes that are searched for its request.
const MAX_CAUSES_SEARCHED: usize = 60;

/// Returns the story of an event at a program; none if it has none, or the same as at any application.
pub(super) fn describe_event<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let program = cx.world().program(cx.event.place)?;
    match &cx.event.kind {
        EventKind::Input(NodeInput::Program(input)) => match input {
            ProgramInput::Run { language, .. } => {
                tell!(Topic::ProgramRuns, "{me} runs your {} code", Word::Said(language.label()))
            }
            ProgramInput::Interrupt => {
                tell!(Topic::Interrupted, "{me} is interrupted, as if by Ctrl+C")
            }
            ProgramInput::End { .. } => tell!(Topic::ProgramEnds, "{me} ends"),
            ProgramInput::Reply(_) => None,
        },
        EventKind::Note(Note::Client(client::Note::Program(note))) => match note {
            ProgramNote::Sends { .. } => None,
            ProgramNote::Prints(text) => {
                let line = text.lines().map(str::trim).find(|line| !line.is_empty())?;
                tell!(Topic::Prints, "{me} prints {}", Word::Value(line.as_bytes()))
            }
            ProgramNote::Done { failed: true, .. } if !program.is_interrupted() => {
                tell!(Topic::ProgramFails, "{me} stops with an error")
            }
            ProgramNote::Done { .. } => {
                tell!(Topic::ProgramDone, "{me} has reached the end of its code")
            }
        },
        EventKind::Note(Note::Client(client::Note::Connected { server })) => {
            tell!(Topic::Connected, "{me} connects to {}", Word::Who(*server))
        }
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => publishes(message),
        EventKind::Sent { frame: Frame::Client(ClientOp::Sub { subject, .. }), .. } => {
            if inbox_owner(subject).is_some() {
                return None;
            }
            tell!(Topic::Subscribe, "{me} subscribes to {}", Word::Code(subject))
        }
        EventKind::Arrived { sent, .. } => match cx.names.sent(*sent)?.frame {
            Frame::Server(ServerOp::Msg { message, .. }) => receives(cx, *sent, message),
            _ => None,
        },
        _ => None,
    }
}

fn publishes(message: &Message) -> Option<Template<'_>> {
    let subject = &*message.subject;
    if let Some(change) = KeyChange::from_message(message) {
        return change.begins();
    }
    if let Some(delivery) = Delivery::parse(subject) {
        let seq = Word::Number(delivery.stream_seq);
        return match message.payload.get(..4) {
            None | Some(b"+ACK") => {
                tell!(Topic::WorkDone, "{me} sends the ack for message {}", seq)
            }
            Some(b"-NAK") => tell!(Topic::Nak, "{me} sends a nak for message {}", seq),
            Some(b"+TER") => tell!(Topic::Term, "{me} sends a term for message {}", seq),
            _ => tell!(Topic::KeepsWorking, "{me} is still working on message {}", seq),
        };
    }
    match SubjectKind::parse(subject) {
        Some(SubjectKind::Meta { .. }) => {
            tell!(Topic::Upload, "{me} stores the metadata for {}", Word::Name(subject))
        }
        Some(_) => tell!(Topic::ChunkUpload, "{me} uploads a chunk"),
        None if is_api(subject) => asks(subject),
        // Any other JetStream subject is flow control, which has no story.
        None if subject.starts_with("$JS.") => None,
        None if inbox_owner(subject).is_some() => {
            tell!(Topic::Reply, "{me} replies to the request")
        }
        None => tell!(Topic::Publish, "{me} publishes to {}", Word::Code(subject)),
    }
}

/// Returns the story of a request to the JetStream API.
fn asks(subject: &str) -> Option<Template<'_>> {
    if let Some(at) = subject.find(".$KV.") {
        return tell!(Topic::ProgramReadsKey, "{me} reads {}", Word::Name(subject.get(at + 1..)?));
    }
    let topic = if subject.contains(".INFO") || subject.contains(".NAMES") {
        Topic::ApiLookup
    } else {
        Topic::ApiRequest
    };
    match subject.split_once(".CONSUMER.MSG.NEXT.") {
        Some((_, names)) => {
            let consumer = Word::Code(names.rsplit('.').next()?);
            tell!(Topic::Fetch, "{me} asks the consumer {} for messages", consumer)
        }
        None => tell!(topic, "{me} calls the JetStream API: {}", Word::Api(subject)),
    }
}

fn receives<'a>(cx: &Context<'a>, sent: EventId, message: &'a Message) -> Option<Template<'a>> {
    let subject = &*message.subject;
    match (SubjectKind::parse(subject), Delivery::from_message(message)) {
        (Some(SubjectKind::Key { .. }), _) => {
            let key = Word::Name(subject);
            return match kv::Operation::from_message(message) {
                // A list of keys asks for headers only.
                kv::Operation::Put if message.header("Nats-Msg-Size").is_some() => {
                    tell!(Topic::ProgramSeesKey, "{me} sees the key {}", key)
                }
                kv::Operation::Put => tell!(
                    Topic::ProgramSeesKey,
                    "{me} sees that {} is {}",
                    key,
                    Word::Value(&message.payload)
                ),
                _ => tell!(Topic::ProgramSeesKey, "{me} sees that {} is gone", key),
            };
        }
        (Some(_), _) => return None,
        (None, Some(from)) => {
            let what = Word::Item(subject, from.stream_seq);
            return match from.deliveries {
                0 | 1 => tell!(Topic::DeliveryReceived, "{me} gets {}", what),
                _ => tell!(
                    Topic::ReceivedAgain,
                    "{me} gets {} on delivery attempt {}",
                    what,
                    Word::Number(from.deliveries)
                ),
            };
        }
        (None, None) if inbox_owner(subject).is_none() => {
            return tell!(Topic::Received, "{me} gets a message on {}", Word::Code(subject));
        }
        (None, None) => {}
    }
    let request = request(cx, sent, subject);
    match kind_of_reply(message) {
        Reply::Stored(ack) if ack.duplicate => tell!(
            Topic::ProgramKnownId,
            "{me} gets an ack marked as a duplicate: nothing new is stored"
        ),
        Reply::Stored(ack) => match request.and_then(KeyChange::from_message) {
            Some(change) => change.succeeded(),
            None => tell!(
                Topic::Ack,
                "{me} gets the ack: it is stored as message {}",
                Word::Number(ack.seq)
            ),
        },
        Reply::Refused => {
            tell!(Topic::ProgramRejected, "{me} gets an error: {}", Word::Refusal(message))
        }
        // A library looks things up before it creates them, so this may be no news at all.
        Reply::ApiError => {
            tell!(Topic::ProgramApiError, "{me} gets the reply: {}", Word::Refusal(message))
        }
        Reply::NoResponders => {
            tell!(Topic::ProgramNoResponders, "{me} gets an error: no responders")
        }
        _ if request.is_some_and(|request| !is_api(&request.subject)) => {
            if message.payload.is_empty() {
                return tell!(Topic::AnswerReceived, "{me} gets an empty reply");
            }
            tell!(Topic::AnswerReceived, "{me} gets the reply: {}", Word::Value(&message.payload))
        }
        _ => None,
    }
}

/// Returns the program's request that a frame to this inbox answers.
fn request<'a>(cx: &Context<'a>, sent: EventId, inbox: &str) -> Option<&'a Message> {
    let at_program = causes(cx.names, sent)
        .take(MAX_CAUSES_SEARCHED)
        .filter(|event| event.place == cx.event.place);
    let mut messages = at_program.filter_map(|event| cx.names.sent(event.id)?.frame.message());
    messages.find(|message| message.reply.as_deref() == Some(inbox))
}
