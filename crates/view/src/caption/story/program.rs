//! Stories about a user's program. Its calls are made by a real client library, so they are read from its
//! frames. The library's own business, such as its inbox and its pings, has no story.

use crate::base::traffic_class::is_api;
use crate::caption::reply::{Reply, kind_of_reply};
use crate::model::caption_builder::inbox;
use crate::query::causes::causes;
use windtunnel_engine::client::user_program::{ProgramInput, ProgramNote};
use windtunnel_engine::client::{self, Delivery, kv};
use windtunnel_engine::kernel::{EventId, EventKind};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::protocol::{ClientOp, ServerOp};
use windtunnel_engine::server::Frame;
use windtunnel_engine::world::bucket::SubjectKind;
use windtunnel_engine::world::{NodeInput, Note};

use super::key_change::KeyChange;
use super::words::Word;
use super::{Context, Template, template, warning};

/// The most causes of an answer among which its request is searched.
const CAUSES: usize = 60;

/// Returns the story of an event at a program; none if it has none, or the same as at any application.
pub(super) fn of_event<'a>(cx: &Context<'a>) -> Option<Template<'a>> {
    let program = cx.names().world().program(cx.event.place)?;
    let me = Word::Me;
    match &cx.event.kind {
        EventKind::Input(NodeInput::Program(input)) => match input {
            ProgramInput::Run { language, .. } => {
                template(60, "{} runs|{} runs your {}", &[me, Word::Said(language.label())])
            }
            ProgramInput::Interrupt => {
                template(60, "interrupted|{} is interrupted, as by Ctrl+C", &[me])
            }
            ProgramInput::End { .. } => template(86, "{} ends|{} ends", &[me]),
            ProgramInput::Reply(_) => None,
        },
        EventKind::Note(Note::Client(client::Note::Program(note))) => match note {
            ProgramNote::Sends { .. } => None,
            ProgramNote::Prints(text) => {
                let line = text.lines().map(str::trim).find(|line| !line.is_empty())?;
                template(42, "{} prints|{} prints {}", &[me, Word::Value(line.as_bytes())])
            }
            ProgramNote::Done { failed: true } if !program.is_interrupted() => {
                warning(92, "{} fails|The code of {} ends with an error", &[me])
            }
            ProgramNote::Done { .. } => {
                template(85, "{} is done|{} is at the end of its code", &[me])
            }
        },
        EventKind::Note(Note::Client(client::Note::Connected { server })) => {
            template(44, "connected|{} connects to {}", &[me, Word::Who(*server)])
        }
        EventKind::Sent { frame: Frame::Client(ClientOp::Pub(message)), .. } => publishes(message),
        EventKind::Sent { frame: Frame::Client(ClientOp::Sub { subject, .. }), .. } => {
            let words = [me, Word::Code(subject)];
            template(44, "subscribes|{} subscribes to {}", &words)
                .filter(|_| inbox(subject).is_none())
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
    if let Some(change) = KeyChange::of_message(message) {
        return change.begins();
    }
    if let Some(delivery) = Delivery::parse(subject) {
        let words = [me, Word::Number(delivery.stream_seq)];
        return match message.payload.get(..4) {
            None | Some(b"+ACK") => template(76, "done|{} sends the ack for message {}", &words),
            Some(b"-NAK") => warning(80, "NAK|{} sends a NAK for message {}", &words),
            Some(b"+TER") => warning(82, "term|{} answers message {} with term", &words),
            _ => template(60, "still working|{} is still working on message {}", &words),
        };
    }
    match SubjectKind::of(subject) {
        Some(SubjectKind::Meta { .. }) => {
            template(46, "upload|{} stores the description of {}", &[me, Word::Name(subject)])
        }
        Some(_) => template(40, "chunk|{} uploads a chunk", &[me]),
        None if is_api(subject) => asks(subject),
        // Flow control.
        None if subject.starts_with("$JS.") => None,
        None if inbox(subject).is_some() => template(46, "answers|{} answers the request", &[me]),
        None => template(46, "published|{} publishes to {}", &[me, Word::Code(subject)]),
    }
}

/// Returns the story of a request to the JetStream API.
fn asks(subject: &str) -> Option<Template<'_>> {
    let me = Word::Me;
    if let Some(at) = subject.find(".$KV.") {
        return template(44, "{} reads|{} reads {}", &[me, Word::Name(subject.get(at + 1..)?)]);
    }
    let weight = if subject.contains(".INFO") || subject.contains(".NAMES") { 30 } else { 41 };
    match subject.split_once(".CONSUMER.MSG.NEXT.") {
        Some((_, names)) => {
            let consumer = Word::Code(names.rsplit('.').next()?);
            template(39, "fetch|{} asks the consumer {} for messages", &[me, consumer])
        }
        None => {
            template(weight, "request|{} asks the JetStream API: {}", &[me, Word::Api(subject)])
        }
    }
}

fn receives<'a>(cx: &Context<'a>, sent: EventId, message: &'a Message) -> Option<Template<'a>> {
    let me = Word::Me;
    let subject = &*message.subject;
    match (SubjectKind::of(subject), Delivery::of(message)) {
        (Some(SubjectKind::Key { .. }), _) => {
            let words = [me, Word::Name(subject), Word::Value(&message.payload)];
            return match kv::Operation::of(message) {
                // A list of keys asks for headers only.
                kv::Operation::Put if message.header("Nats-Msg-Size").is_some() => {
                    template(70, "{} sees it|{} sees the key {}", &words)
                }
                kv::Operation::Put => template(70, "{} sees it|{} sees that {} is {}", &words),
                _ => template(70, "{} sees it|{} sees that {} is gone", &words),
            };
        }
        (Some(_), _) => return None,
        (None, Some(from)) => {
            let words = [me, Word::Item(subject, from.stream_seq), Word::Number(from.deliveries)];
            return match from.deliveries {
                0 | 1 => template(62, "{} gets it|{} gets {}", &words),
                _ => {
                    template(90, "{} gets it again|{} gets {}. This is delivery number {}", &words)
                }
            };
        }
        (None, None) if inbox(subject).is_none() => {
            return template(60, "{} gets it|{} gets a message on {}", &[me, Word::Code(subject)]);
        }
        (None, None) => {}
    }
    let request = request(cx, sent, subject);
    match kind_of_reply(message) {
        Reply::Stored(ack) if ack.duplicate => {
            template(84, "duplicate|{} gets the ack: the stream had the message already", &[me])
        }
        Reply::Stored(ack) => match request.and_then(KeyChange::of_message) {
            Some(change) => change.succeeded(),
            None => {
                let text = "ack|{} gets the ack: it is stored as message {}";
                template(82, text, &[me, Word::Number(ack.seq)])
            }
        },
        Reply::Refused => warning(84, "error|{} gets an error: {}", &[me, Word::Refusal(message)]),
        // A library looks things up before it creates them, so this may be no news at all.
        Reply::ApiError => {
            template(38, "error|{} gets the answer: {}", &[me, Word::Refusal(message)])
        }
        Reply::NoResponders if message.status().is_some_and(|(code, _)| code == 503) => {
            warning(85, "no responders|{} gets an error at once: no responders", &[me])
        }
        _ if request.is_some_and(|request| !is_api(&request.subject)) => {
            template(70, "{} gets it|{} gets the answer {}", &[me, Word::Value(&message.payload)])
        }
        _ => None,
    }
}

/// Returns the program's request that a frame to this inbox answers.
fn request<'a>(cx: &Context<'a>, sent: EventId, inbox: &str) -> Option<&'a Message> {
    let own = causes(cx.names(), sent).take(CAUSES).filter(|event| event.place == cx.event.place);
    let mut messages = own.filter_map(|event| cx.names().sent(event.id)?.frame.message());
    messages.find(|message| message.reply.as_deref() == Some(inbox))
}
