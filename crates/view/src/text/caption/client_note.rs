//! Sentences for the notes of clients: their calls, the results, their work.

use windtunnel_console::TRACE_INBOX_PREFIX;
use windtunnel_engine::client::app_config::describe_changes;
use windtunnel_engine::client::user_program::ProgramNote;
use windtunnel_engine::client::{self, Answer, Behaviour, Call, Outcome, Task};
use windtunnel_engine::kernel::{CloseReason, ProcId};
use windtunnel_engine::nats::api::{ApiError, PubAck};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Circumstance, Past};

use super::input::describe_call;
use super::note::stream_name;
use super::reply::{error_text, has_or_already_has};
use crate::base::format::{brief, count, short};
use crate::base::traffic_class::{Class, is_error};
use crate::events::message_trace;
use crate::model::Caption;
use crate::model::caption_builder::CaptionBuilder;

/// The number of characters shown of a printed text.
const MAX_PRINTED_CHARS: usize = 60;

/// Returns the caption for a note of a client.
pub(super) fn caption(past: Past<'_>, event: &Event, note: &client::Note) -> Caption {
    use client::{Disconnect, Note};
    let out = CaptionBuilder::about(event.id);
    let me = event.place;
    match note {
        Note::Connected { server } => {
            out.process(past, me).text(" connects to ").process(past, *server)
        }
        Note::Disconnected { server, why: Disconnect::Closed(why @ CloseReason::Refused) } => out
            .process(past, me)
            .text(" cannot connect to ")
            .process(past, *server)
            .text(": ")
            .text(why.describe()),
        Note::Disconnected { server, why } => out
            .fault()
            .process(past, me)
            .text(" loses its connection to ")
            .process(past, *server)
            .text(": ")
            .text(match why {
                Disconnect::Closed(why) => why.describe(),
                Disconnect::TimedOut => "the connection timed out",
                Disconnect::SlowConsumer => "it is a slow consumer",
                Disconnect::Moves => "it is moving to another server",
            }),
        Note::OpStarted { call, .. } => {
            let out = describe_call(out.class(class_of(call)).process(past, me), call);
            if past.circumstance(event.id) != Some(&Circumstance::Disconnected) {
                out
            } else {
                out.fault().text(
                    ". The message has to wait because the app is not connected to any server",
                )
            }
        }
        Note::Received { subject, .. } => {
            out.class(Class::Deliver).process(past, me).text(" receives ").message(subject)
        }
        Note::Program(ProgramNote::Sends { line, .. }) => {
            out.process(past, me).text(&format!(" sends from line {line} of its code"))
        }
        Note::Program(ProgramNote::Prints(text)) => {
            out.process(past, me).text(" prints ").code(&short(text.trim(), MAX_PRINTED_CHARS))
        }
        Note::Program(ProgramNote::Done { failed: false, .. }) => {
            out.process(past, me).text(" has reached the end of its code")
        }
        Note::Program(ProgramNote::Done { failed: true, .. }) => {
            out.fault().process(past, me).text(" stops with an error")
        }
        Note::Retried { attempt, .. } => {
            out.fault().process(past, me).text(&format!(" tries again: attempt {attempt}"))
        }
        Note::OpEnded { outcome, .. } => {
            let out = out.process(past, me);
            match past.circumstance(event.id) {
                // This error is expected: an app looks for its consumer before it creates it.
                Some(Circumstance::CallEnded { is_automatic: true, .. })
                    if outcome.error() == Some(ApiError::CONSUMER_NOT_FOUND) =>
                {
                    out.class(Class::ControlReply).text(" learns that its consumer does not exist")
                }
                _ => traced(past, event).unwrap_or_else(|| ended(out, outcome)),
            }
        }
        Note::OrderLost { after, why, .. } => out.class(Class::Deliver).process(past, me).text(
            &format!(" creates a new ordered consumer, starting after sequence {after}: {why}"),
        ),
        Note::CaughtUp { .. } => out
            .class(Class::Deliver)
            .process(past, me)
            .text(" has caught up with the existing messages"),
        Note::KvAppEvent(event) => super::kv::app_event(out.process(past, me), event),
        Note::BehaviourChanged { behaviour, changes } => {
            describe_behaviour(out.process(past, me), behaviour, changes)
        }
        Note::WorkStarted { task, takes } => {
            let takes = brief(*takes);
            task_name(
                out.class(Class::Deliver).process(past, me).text(" works on "),
                past,
                me,
                task,
            )
            .text(&match task.deliveries {
                1 => format!(" for {takes}"),
                n => format!(" for {takes}. This is delivery attempt {n}"),
            })
        }
        Note::WorkEnded { task, answer } => {
            let out = out.class(Class::Ack).process(past, me);
            match answer {
                Answer::Ack | Answer::InProgress => {
                    task_name(out.text(" finishes "), past, me, task).text(" and acknowledges it")
                }
                Answer::Nak { delay } => {
                    let out = task_name(out.fault().text(" sends a nak for "), past, me, task);
                    match delay {
                        None => out.text(", requesting immediate redelivery"),
                        Some(delay) => {
                            out.text(&format!(", requesting redelivery after {}", brief(*delay)))
                        }
                    }
                }
                Answer::Term { .. } => {
                    task_name(out.fault().text(" sends a term for "), past, me, task)
                        .text(" to stop its redelivery")
                }
            }
        }
        Note::StillWorking { task } => {
            let out = out.class(Class::Ack).process(past, me).text(" is still working on ");
            task_name(out, past, me, task).text(" and reports progress: the ack wait restarts")
        }
        Note::WorkerCrashes { tasks } => {
            let out = out.fault().process(past, me).text(" crashes before acknowledging");
            match tasks.as_slice() {
                [] => out,
                [first, others @ ..] => {
                    let out = task_name(out.text(" "), past, me, first);
                    match others.len() {
                        0 => out,
                        n => out.text(&format!(" and {n} more")),
                    }
                }
            }
        }
    }
    .build()
}

/// Describes an application's new behaviour, or the changed settings.
fn describe_behaviour(
    out: CaptionBuilder,
    behaviour: &Behaviour,
    changes: &[(&str, String)],
) -> CaptionBuilder {
    match changes {
        [] if behaviour.is_running() => {
            out.text(&format!(" is now {}", super::kv::kind(behaviour.kind())))
        }
        [] => out.text(&format!(" is {}, switched off", super::kv::kind(behaviour.kind()))),
        changes => out.text(" ").text(&describe_changes(changes)),
    }
}

/// Adds the message that a worker works on: "sequence 7 of TASKS".
fn task_name(out: CaptionBuilder, past: Past<'_>, member: ProcId, task: &Task) -> CaptionBuilder {
    stream_name(out.text(&format!("sequence {} of ", task.seq)), past, member, &task.stream)
}

/// Returns the summary of a message trace, when a client unsubscribes from the trace reports.
fn traced(past: Past<'_>, event: &Event) -> Option<CaptionBuilder> {
    let Circumstance::CallEnded { call, started, .. } = past.circumstance(event.id)? else {
        return None;
    };
    match &**call {
        Call::Subscribe { subject, .. } if subject.starts_with(TRACE_INBOX_PREFIX) => {
            message_trace::describe_path(
                past,
                CaptionBuilder::about(event.id).class(Class::Publish),
                *started,
                event.id,
            )
        }
        _ => None,
    }
}

pub(super) fn ended(out: CaptionBuilder, outcome: &Outcome) -> CaptionBuilder {
    match outcome {
        Outcome::Sent { messages } => {
            out.text(&format!(" has sent {} and expects no reply", count(*messages, "message")))
        }
        Outcome::Acked { acks, .. } => {
            let out = out.class(Class::Ack);
            // If any of several publishes was rejected, the sentence is about that one.
            if let Some(refused) = acks.iter().find(|ack| is_error(ack)) {
                let out = out.fault().text(" gets an error: the stream rejected its message");
                return error_text(out, refused);
            }
            match acks.last().and_then(PubAck::in_answer) {
                Some(ack) => out
                    .text(" gets the ack: ")
                    .code(&ack.stream)
                    .text(&format!(" {} the message at sequence {}", has_or_already_has(&ack), ack.seq)),
                _ => out.text(" gets a reply"),
            }
        }
        Outcome::Replies(replies) => {
            let out = out.class(Class::ControlReply);
            match replies.as_slice() {
                [] => out.text(" gets no reply"),
                [one] if is_error(one) => error_text(out.fault().text(" gets an error"), one),
                [_] => out.text(" gets a reply"),
                _ => out.text(" gets its replies"),
            }
        }
        Outcome::Fetched { messages, status } => {
            let out = out.class(Class::Deliver);
            let got = match messages.len() {
                0 => "no messages".to_owned(),
                some => count(some as u64, "message"),
            };
            match status {
                None => out.text(&format!(" gets {got}")),
                Some((code, text)) => out
                    .text(&format!(" gets {got}. The request ends: "))
                    .code(&format!("{code} {text}")),
            }
        }
        Outcome::Refused(answer) => {
            let out = out.fault().text(" gets an error: ");
            match serde_json::from_slice::<serde_json::Value>(&answer.payload) {
                Ok(body) => out.code(body["error"]["description"].as_str().unwrap_or_default()),
                Err(_) => out.code(&answer.text()),
            }
        }
        Outcome::Kv(result) => super::kv::ended(out, result),
        Outcome::Object(result) => super::object::ended(out, result),
        Outcome::NoResponders => {
            out.fault().text(" gets “no responders”: no subscriber or stream is listening")
        }
        Outcome::TimedOut { after, .. } => out.fault().text(&format!(
            " gives up after {} without a reply. It cannot tell whether the request was carried out",
            brief(*after)
        )),
        Outcome::Ended { messages } => {
            out.text(&format!(" stops after {}", count(*messages, "message")))
        }
        Outcome::Invalid(why) => out.fault().text(" cannot make the call: ").text(&why.to_string()),
        Outcome::ConnectionLost => {
            out.fault().text(" loses its connection before the reply arrives")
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
