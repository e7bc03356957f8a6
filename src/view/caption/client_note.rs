//! Sentences for the notes of clients: their calls, the results, their work.

use crate::client::behaviour::describe_changes;
use crate::client::{self, Answer, Behaviour, Call, OpRecord, Outcome, Task};
use crate::console::TRACES;
use crate::kernel::{CloseReason, EventKind, ProcId};
use crate::nats::api::{ApiError, PubAck};
use crate::nats::json;
use crate::view::base::format::{brief, count};
use crate::view::base::names::Cast;
use crate::view::base::traffic_class::{Class, is_error};
use crate::view::events::traced;
use crate::view::model::Caption;
use crate::view::model::caption_builder::Say;
use crate::world::{Event, Note};

use super::before;
use super::input::describe_call;
use super::note::stream_name;
use super::reply::{error_text, has};

/// Returns the caption for a note of a client.
pub(super) fn told(cast: Cast<'_>, event: &Event, note: &client::Note) -> Caption {
    use client::Note;
    let say = Say::about(event.id);
    let me = event.place;
    match note {
        Note::Connected { server } => say.who(cast, me).text(" connects to ").who(cast, *server),
        Note::Disconnected { server, why } if *why == CloseReason::Refused.describe() => {
            say.who(cast, me).text(" cannot connect to ").who(cast, *server).text(": ").text(why)
        }
        Note::Disconnected { server, why } => say
            .fault()
            .who(cast, me)
            .text(" loses its connection to ")
            .who(cast, *server)
            .text(": ")
            .text(why),
        Note::OpStarted { call, .. } => {
            let say = describe_call(say.class(class_of(call)).who(cast, me), call);
            match was_connected(cast, event) {
                true => say,
                false => say.fault().text(". This has to wait: it is not connected to any server"),
            }
        }
        Note::Received { subject, .. } => {
            say.class(Class::Deliver).who(cast, me).text(" receives ").message(subject)
        }
        Note::Retried { attempt, .. } => {
            say.fault().who(cast, me).text(&format!(" tries again: attempt {attempt}"))
        }
        Note::OpEnded { op, outcome, .. } => {
            let say = say.who(cast, me);
            let record = cast.world().client(me).and_then(|client| client.op(*op));
            match (record, outcome.error()) {
                // An app looks for its consumer before it creates it.
                (Some(record), Some(error))
                    if record.own && error == ApiError::CONSUMER_NOT_FOUND =>
                {
                    say.class(Class::ControlReply).text(" learns that its consumer does not exist")
                }
                (record, _) => match record.and_then(|record| traced(cast, event, record)) {
                    Some(said) => said,
                    None => ended(say, outcome),
                },
            }
        }
        Note::OrderLost { after, why, .. } => say.class(Class::Deliver).who(cast, me).text(
            &format!(" makes a new ordered consumer, starting after sequence {after}: {why}"),
        ),
        Note::CaughtUp { .. } => say
            .class(Class::Deliver)
            .who(cast, me)
            .text(" has all existing messages. Whatever follows is new"),
        Note::KvAppEvent { turn, text } => super::kv::turn(say.who(cast, me), *turn, text),
        Note::Behaves { behaviour, turned } => behaves(say.who(cast, me), behaviour, turned),
        Note::WorkStarted { task, takes } => {
            let takes = brief(*takes);
            task_name(say.class(Class::Deliver).who(cast, me).text(" works on "), cast, me, task)
                .text(&match task.deliveries {
                    1 => format!(" for {takes}"),
                    n => format!(" for {takes}. This is delivery number {n}"),
                })
        }
        Note::WorkEnded { task, answer } => {
            let say = say.class(Class::Ack).who(cast, me);
            match answer {
                Answer::Ack | Answer::InProgress => {
                    task_name(say.text(" finishes "), cast, me, task).text(" and acknowledges it")
                }
                Answer::Nak { delay } => {
                    let say = task_name(say.fault().text(" sends a NAK for "), cast, me, task);
                    match delay {
                        None => say.text(": deliver it again at once"),
                        Some(delay) => {
                            say.text(&format!(": deliver it again, but not for {}", brief(*delay)))
                        }
                    }
                }
                Answer::Term { .. } => {
                    task_name(say.fault().text(" sends a term for "), cast, me, task)
                        .text(": do not deliver it again")
                }
            }
        }
        Note::StillWorking { task } => {
            let say = say.class(Class::Ack).who(cast, me).text(" is still working on ");
            task_name(say, cast, me, task).text(" and reports it: the ack wait starts again")
        }
        Note::WorkerCrashes { tasks } => {
            let say = say.fault().who(cast, me).text(" crashes before it acknowledges");
            match tasks.as_slice() {
                [] => say,
                [first, others @ ..] => {
                    let say = task_name(say.text(" "), cast, me, first);
                    match others.len() {
                        0 => say,
                        n => say.text(&format!(" and {n} more")),
                    }
                }
            }
        }
    }
    .done()
}

/// Returns whether a client was connected when something happened to it.
fn was_connected(cast: Cast<'_>, event: &Event) -> bool {
    let own = before(cast, event.id).filter(|other| other.place == event.place);
    let mut last = own.filter_map(|other| match &other.kind {
        EventKind::Note(Note::Client(client::Note::Connected { .. })) => Some(true),
        EventKind::Note(Note::Client(client::Note::Disconnected { .. })) | EventKind::Started => {
            Some(false)
        }
        _ => None,
    });
    last.next().unwrap_or(true)
}

/// Describes an application's new behaviour, or the changed knobs.
fn behaves(say: Say, behaviour: &Behaviour, turned: &[(&str, String)]) -> Say {
    match turned {
        [] if behaviour.is_running() => {
            say.text(&format!(" is now {}", super::kv::kind(behaviour.kind())))
        }
        [] => say.text(&format!(" is {}, switched off", super::kv::kind(behaviour.kind()))),
        turned => say.text(" ").text(&describe_changes(turned)),
    }
}

/// Adds the message that a worker works on: "sequence 7 of TASKS".
fn task_name(say: Say, cast: Cast<'_>, member: ProcId, task: &Task) -> Say {
    stream_name(say.text(&format!("sequence {} of ", task.seq)), cast, member, &task.stream)
}

/// Returns the summary of a message trace, when a client unsubscribes from the trace reports.
fn traced(cast: Cast<'_>, event: &Event, record: &OpRecord) -> Option<Say> {
    match &*record.call {
        Call::Subscribe { subject, .. } if subject.starts_with(TRACES) => {
            traced::whole(cast, Say::about(event.id).class(Class::Publish), record.started)
        }
        _ => None,
    }
}

pub(super) fn ended(say: Say, outcome: &Outcome) -> Say {
    match outcome {
        Outcome::Sent { messages } => {
            say.text(&format!(" has sent {} and expects no answer", count(*messages, "message")))
        }
        Outcome::Acked { acks, .. } => {
            let say = say.class(Class::Ack);
            // Of several, one error matters more than all acks.
            if let Some(refused) = acks.iter().find(|ack| is_error(ack)) {
                let say = say.fault().text(" gets an error: the stream rejected its message");
                return error_text(say, refused);
            }
            match acks.last().map(|ack| json::read::<PubAck>(&ack.payload)) {
                Some(Ok(ack)) => say
                    .text(" gets the ack: ")
                    .code(&ack.stream)
                    .text(&format!(" {} the message as sequence {}", has(&ack), ack.seq)),
                _ => say.text(" gets its answer"),
            }
        }
        Outcome::Replies(replies) => {
            let say = say.class(Class::ControlReply);
            match replies.as_slice() {
                [] => say.text(" gets no answer"),
                [one] if is_error(one) => error_text(say.fault().text(" gets an error"), one),
                [_] => say.text(" gets its answer"),
                _ => say.text(" gets its answers"),
            }
        }
        Outcome::Fetched { messages, status } => {
            let say = say.class(Class::Deliver);
            let got = match messages.len() {
                0 => "no messages".to_owned(),
                some => count(some as u64, "message"),
            };
            match status {
                None => say.text(&format!(" gets {got}")),
                Some((code, text)) => say
                    .text(&format!(" gets {got}. The request ends: "))
                    .code(&format!("{code} {text}")),
            }
        }
        Outcome::Refused(answer) => {
            let say = say.fault().text(" gets an error: ");
            match json::parse(&answer.payload) {
                Ok(body) => say.code(body["error"]["description"].as_str().unwrap_or_default()),
                Err(_) => say.code(&answer.text()),
            }
        }
        Outcome::Kv(result) => super::kv::ended(say, result),
        Outcome::Object(result) => super::object::ended(say, result),
        Outcome::NoResponders => {
            say.fault().text(" gets “no responders” at once: no subscriber, no stream")
        }
        Outcome::TimedOut { after, .. } => say.fault().text(&format!(
            " gives up after {}: no answer came. It cannot tell whether the request was carried out",
            brief(*after)
        )),
        Outcome::Ended { messages } => {
            say.text(&format!(" ends its subscription after {}", count(*messages, "message")))
        }
        Outcome::Invalid(why) => say.fault().text(" cannot do that: ").text(why),
        Outcome::ConnectionLost => {
            say.fault().text(" lost its connection before the answer came")
        }
    }
}

fn class_of(call: &Call) -> Class {
    match call {
        Call::Api { .. } | Call::Backup { .. } | Call::Restore { .. } => Class::Control,
        Call::Subscribe { .. }
        | Call::Reply { .. }
        | Call::Next { .. }
        | Call::Consume { .. }
        | Call::Ordered { .. } => Class::Deliver,
        Call::Answer { .. } => Class::Ack,
        _ => Class::Publish,
    }
}
