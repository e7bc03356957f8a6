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

use super::key_change::KeyChange;
use super::template::{Template, tell};
use super::words::Word;
use super::{Context, Topic};
use crate::base::traffic_class::is_api;
use crate::model::caption_builder::inbox_owner;
use crate::query::causes::causes;
use crate::text::caption::reply::{Reply, kind_of_reply};

/// The maximum number of an answer's causes that are searched for its request.
const MAX_CAUSES_SEARCHED: usize = 60;

/// Returns the story of an event at a program; none if it has none, or the same as at any application.
pub(super) fn of_event<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let program = cx.names().world().program(cx.event.place)?;
    let me = Word::Me;
    match &cx.event.kind {
        EventKind::Input(NodeInput::Program(input)) => match input {
            ProgramInput::Run { language, .. } => {
                tell!(Topic::ProgramRuns, "{} runs your {} code", me, Word::Said(language.label()))
            }
            ProgramInput::Interrupt => {
                tell!(Topic::Interrupted, "{} is interrupted, as if by Ctrl+C", me)
            }
            ProgramInput::End { .. } => tell!(Topic::ProgramEnds, "{} ends", me),
            ProgramInput::Reply(_) => None,
        },
        EventKind::Note(Note::Client(client::Note::Program(note))) => match note {
            ProgramNote::Sends { .. } => None,
            ProgramNote::Prints(text) => {
                let line = text.lines().map(str::trim).find(|line| !line.is_empty())?;
                tell!(Topic::Prints, "{} prints {}", me, Word::Value(line.as_bytes()))
            }
            ProgramNote::Done { failed: true, .. } if !program.is_interrupted() => {
                tell!(Topic::ProgramFails, "{} stops with an error", me)
            }
            ProgramNote::Done { .. } => {
                tell!(Topic::ProgramDone, "{} has reached the end of its code", me)
            }
        },
        EventKind::Note(Note::Client(client::Note::Connected { server })) => {
            tell!(Topic::Connected, "{} connects to {}", me, Word::Who(*server))
        }
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => publishes(message),
        EventKind::Sent { frame: Frame::Client(ClientOp::Sub { subject, .. }), .. } => {
            if inbox_owner(subject).is_some() {
                return None;
            }
            tell!(Topic::Subscribe, "{} subscribes to {}", me, Word::Code(subject))
        }
        EventKind::Arrived { sent, .. } => match cx.names().sent(*sent)?.frame {
            Frame::Server(ServerOp::Msg { message, .. }) => receives(cx, *sent, message),
            _ => None,
        },
        _ => None,
    }
}

fn publishes(message: &Message) -> Option<Template<'_>> {
    let me = Word::Me;
    let subject = &*message.subject;
    if let Some(change) = KeyChange::from_message(message) {
        return change.begins();
    }
    if let Some(delivery) = Delivery::parse(subject) {
        let seq = Word::Number(delivery.stream_seq);
        return match message.payload.get(..4) {
            None | Some(b"+ACK") => {
                tell!(Topic::WorkDone, "{} sends the ack for message {}", me, seq)
            }
            Some(b"-NAK") => tell!(Topic::Nak, "{} sends a nak for message {}", me, seq),
            Some(b"+TER") => tell!(Topic::Term, "{} sends a term for message {}", me, seq),
            _ => tell!(Topic::KeepsWorking, "{} is still working on message {}", me, seq),
        };
    }
    match SubjectKind::parse(subject) {
        Some(SubjectKind::Meta { .. }) => {
            tell!(Topic::Upload, "{} stores the metadata for {}", me, Word::Name(subject))
        }
        Some(_) => tell!(Topic::ChunkUpload, "{} uploads a chunk", me),
        None if is_api(subject) => asks(subject),
        // Any other JetStream subject is flow control, which has no story.
        None if subject.starts_with("$JS.") => None,
        None if inbox_owner(subject).is_some() => {
            tell!(Topic::Reply, "{} replies to the request", me)
        }
        None => tell!(Topic::Publish, "{} publishes to {}", me, Word::Code(subject)),
    }
}

/// Returns the story of a request to the JetStream API.
fn asks(subject: &str) -> Option<Template<'_>> {
    let me = Word::Me;
    if let Some(at) = subject.find(".$KV.") {
        return tell!(
            Topic::ProgramReadsKey,
            "{} reads {}",
            me,
            Word::Name(subject.get(at + 1..)?)
        );
    }
    let topic = if subject.contains(".INFO") || subject.contains(".NAMES") {
        Topic::ApiLookup
    } else {
        Topic::ApiRequest
    };
    match subject.split_once(".CONSUMER.MSG.NEXT.") {
        Some((_, names)) => {
            let consumer = Word::Code(names.rsplit('.').next()?);
            tell!(Topic::Fetch, "{} asks the consumer {} for messages", me, consumer)
        }
        None => {
            tell!(topic, "{} calls the JetStream API: {}", me, Word::Api(subject))
        }
    }
}

fn receives<'a>(cx: &Context<'a>, sent: EventId, message: &'a Message) -> Option<Template<'a>> {
    let me = Word::Me;
    let subject = &*message.subject;
    match (SubjectKind::parse(subject), Delivery::from_message(message)) {
        (Some(SubjectKind::Key { .. }), _) => {
            let key = Word::Name(subject);
            return match kv::Operation::from_message(message) {
                // A list of keys asks for headers only.
                kv::Operation::Put if message.header("Nats-Msg-Size").is_some() => {
                    tell!(Topic::ProgramSeesKey, "{} sees the key {}", me, key)
                }
                kv::Operation::Put => tell!(
                    Topic::ProgramSeesKey,
                    "{} sees that {} is {}",
                    me,
                    key,
                    Word::Value(&message.payload)
                ),
                _ => tell!(Topic::ProgramSeesKey, "{} sees that {} is gone", me, key),
            };
        }
        (Some(_), _) => return None,
        (None, Some(from)) => {
            let what = Word::Item(subject, from.stream_seq);
            return match from.deliveries {
                0 | 1 => tell!(Topic::DeliveryReceived, "{} gets {}", me, what),
                _ => {
                    tell!(
                        Topic::ReceivedAgain,
                        "{} gets {} on delivery attempt {}",
                        me,
                        what,
                        Word::Number(from.deliveries)
                    )
                }
            };
        }
        (None, None) if inbox_owner(subject).is_none() => {
            return tell!(Topic::Received, "{} gets a message on {}", me, Word::Code(subject));
        }
        (None, None) => {}
    }
    let request = request(cx, sent, subject);
    match kind_of_reply(message) {
        Reply::Stored(ack) if ack.duplicate => {
            tell!(
                Topic::ProgramKnownId,
                "{} gets an ack marked as a duplicate: the message is not stored again",
                me
            )
        }
        Reply::Stored(ack) => match request.and_then(KeyChange::from_message) {
            Some(change) => change.succeeded(),
            None => {
                tell!(
                    Topic::Ack,
                    "{} gets the ack: it is stored as message {}",
                    me,
                    Word::Number(ack.seq)
                )
            }
        },
        Reply::Refused => {
            tell!(Topic::ProgramRejected, "{} gets an error: {}", me, Word::Refusal(message))
        }
        // A library looks things up before it creates them, so this may be no news at all.
        Reply::ApiError => {
            tell!(Topic::ProgramApiError, "{} gets the reply: {}", me, Word::Refusal(message))
        }
        Reply::NoResponders => {
            tell!(Topic::ProgramNoResponders, "{} gets an error: no responders", me)
        }
        _ if request.is_some_and(|request| !is_api(&request.subject)) => {
            if message.payload.is_empty() {
                return tell!(Topic::AnswerReceived, "{} gets an empty reply", me);
            }
            tell!(Topic::AnswerReceived, "{} gets the reply: {}", me, Word::Value(&message.payload))
        }
        _ => None,
    }
}

/// Returns the program's request that a frame to this inbox answers.
fn request<'a>(cx: &Context<'a>, sent: EventId, inbox: &str) -> Option<&'a Message> {
    let at_program = causes(cx.names(), sent)
        .take(MAX_CAUSES_SEARCHED)
        .filter(|event| event.place == cx.event.place);
    let mut messages = at_program.filter_map(|event| cx.names().sent(event.id)?.frame.message());
    messages.find(|message| message.reply.as_deref() == Some(inbox))
}
