//! Sentences for the notes of clients: their calls, the results, their work.

use windtunnel_console::TRACE_INBOX_PREFIX;
use windtunnel_diagnosis::cause::state::SWITCHED_OFF;
use windtunnel_engine::client::user_program::ProgramNote;
use windtunnel_engine::client::{self, Answer, Behaviour, Call, CallOutcome, Task};
use windtunnel_engine::kernel::CloseReason;
use windtunnel_engine::nats::api::{ApiError, PubAck};
use windtunnel_engine::world::Event;
use windtunnel_engine::world::results::{Circumstance, Past};
use windtunnel_events::message_trace;
use windtunnel_model::caption_builder::CaptionBuilder;
use windtunnel_model::traffic_class::{Class, is_error};
use windtunnel_query::format::brief;
use windtunnel_text::{count, short};

use super::app_settings::describe_changes;
use super::input::describe_call;
use super::reply::{Reply, describe_ack, error_text, kind_of_reply, reply};

/// The number of characters shown of a printed text.
const MAX_PRINTED_CHARS: usize = 60;

/// Returns the caption for a note of a client.
pub(crate) fn caption(past: Past<'_>, event: &Event, note: &client::Note) -> CaptionBuilder {
    use client::{Disconnect, Note};
    let out = CaptionBuilder::about(event.id).process(past, event.place);
    let with_task = |out: CaptionBuilder, Task { seq, stream, .. }: &Task| {
        out.text(&format!("sequence {seq} of ")).stream(past.cluster_of(event.place), stream)
    };
    match note {
        Note::Connected { server } => out.text(" connects to ").process(past, *server),
        Note::Disconnected { server, why: Disconnect::Closed(why @ CloseReason::Refused) } => {
            out.naming(past, " cannot connect to {}: ", &[*server]).text(why.describe())
        }
        Note::Disconnected { server, why } => {
            out.fault().naming(past, " loses its connection to {}: ", &[*server]).text(match why {
                Disconnect::Closed(why) => why.describe(),
                Disconnect::TimedOut => "the connection timed out",
                Disconnect::SlowConsumer => "it is a slow consumer",
                Disconnect::Moves => "it is moving to another server",
            })
        }
        Note::OpStarted { call, .. } => {
            let out = describe_call(out.class(class_of(call)), call);
            if past.circumstance(event.id) != Some(&Circumstance::Disconnected) {
                out
            } else {
                out.fault().text(
                    ". The message has to wait because the app is not connected to any server",
                )
            }
        }
        Note::Received { subject, .. } => {
            out.class(Class::Deliver).text(" receives ").message(subject)
        }
        Note::Program(ProgramNote::Sends { line, .. }) => {
            out.text(&format!(" sends from line {line} of its code"))
        }
        Note::Program(ProgramNote::Prints(text)) => {
            out.text(" prints ").code(&short(text.trim(), MAX_PRINTED_CHARS))
        }
        Note::Program(ProgramNote::Done { failed: false, .. }) => {
            out.text(" has reached the end of its code")
        }
        Note::Program(ProgramNote::Done { failed: true, .. }) => {
            out.fault().text(" stops with an error")
        }
        Note::Retried { attempt, .. } => {
            out.fault().text(&format!(" tries again: attempt {attempt}"))
        }
        Note::OpEnded { outcome, .. } => {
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
        Note::OrderLost { after, why, .. } => out.class(Class::Deliver).text(&format!(
            " creates a new ordered consumer, starting after sequence {after}: {why}"
        )),
        Note::CaughtUp { .. } => {
            out.class(Class::Deliver).text(" has caught up with the existing messages")
        }
        Note::KvAppEvent(event) => super::kv::app_event(out, event),
        Note::BehaviourChanged { behaviour, changes } => {
            describe_behaviour(out, behaviour, changes)
        }
        Note::WorkStarted { task, takes } => {
            let takes = brief(*takes);
            let out = with_task(out.class(Class::Deliver).text(" works on "), task);
            out.text(&match task.deliveries {
                1 => format!(" for {takes}"),
                n => format!(" for {takes}. This is delivery attempt {n}"),
            })
        }
        Note::WorkEnded { task, answer } => {
            let out = out.class(Class::Ack);
            match answer {
                Answer::Ack | Answer::InProgress => {
                    with_task(out.text(" finishes "), task).text(" and acknowledges it")
                }
                Answer::Nak { delay } => {
                    let out = with_task(out.fault().text(" sends a nak for "), task);
                    match delay {
                        None => out.text(", requesting immediate redelivery"),
                        Some(delay) => {
                            out.text(&format!(", requesting redelivery after {}", brief(*delay)))
                        }
                    }
                }
                Answer::Term { .. } => with_task(out.fault().text(" sends a term for "), task)
                    .text(" to stop its redelivery"),
            }
        }
        Note::StillWorking { task } => {
            let out = out.class(Class::Ack).text(" is still working on ");
            with_task(out, task).text(" and reports progress: the ack wait restarts")
        }
        Note::WorkerCrashes { tasks } => {
            let out = out.fault().text(" crashes before acknowledging");
            match tasks.as_slice() {
                [] => out,
                [only] => with_task(out.text(" "), only),
                [first, others @ ..] => {
                    with_task(out.text(" "), first).text(&format!(" and {} more", others.len()))
                }
            }
        }
    }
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
        [] => out.text(&format!(" is {}, {SWITCHED_OFF}", super::kv::kind(behaviour.kind()))),
        changes => out.text(" ").text(&describe_changes(changes)),
    }
}

/// Returns the summary of a message trace, when a client unsubscribes from the trace reports.
fn traced(past: Past<'_>, event: &Event) -> Option<CaptionBuilder> {
    let Circumstance::CallEnded { call, started, .. } = past.circumstance(event.id)? else {
        return None;
    };
    match &**call {
        Call::Subscribe { subject, .. } if subject.starts_with(TRACE_INBOX_PREFIX) => {
            let out = CaptionBuilder::about(event.id).class(Class::Publish);
            message_trace::describe_path(past, out, *started, event.id)
        }
        _ => None,
    }
}

pub(crate) fn ended(out: CaptionBuilder, outcome: &CallOutcome) -> CaptionBuilder {
    match outcome {
        CallOutcome::Sent { messages } => {
            out.text(&format!(" has sent {} and expects no reply", count(*messages, "message")))
        }
        CallOutcome::Acked { acks, .. } => {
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
                    .text(&describe_ack(&ack, "the message")),
                _ => out.text(" gets a reply"),
            }
        }
        CallOutcome::Replies(replies) => {
            let out = out.class(Class::ControlReply);
            match replies.as_slice() {
                [] => out.text(" gets no reply"),
                [one] if is_error(one) => error_text(out.fault().text(" gets an error"), one),
                [one] if matches!(kind_of_reply(one), Reply::Status(_)) => reply(out, one),
                [_] => out.text(" gets a reply"),
                _ => out.text(" gets its replies"),
            }
        }
        CallOutcome::Fetched { messages, status } => {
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
        CallOutcome::Refused(answer) => {
            let out = out.fault().text(" gets an error: ");
            match serde_json::from_slice::<serde_json::Value>(&answer.payload) {
                Ok(body) => out.code(body["error"]["description"].as_str().unwrap_or_default()),
                Err(_) => out.code(&answer.text()),
            }
        }
        CallOutcome::Kv(result) => super::kv::ended(out, result),
        CallOutcome::Object(result) => super::object::ended(out, result),
        CallOutcome::NoResponders => {
            out.fault().text(" gets “no responders”: no subscriber or stream is listening")
        }
        CallOutcome::TimedOut { after, .. } => out.fault().text(&format!(
            " gives up after {} without a reply. It cannot tell whether the request was carried out",
            brief(*after)
        )),
        CallOutcome::Ended { messages } => {
            out.text(&format!(" stops after {}", count(*messages, "message")))
        }
        CallOutcome::Invalid(why) => out.fault().text(" cannot make the call: ").text(&why.to_string()),
        CallOutcome::ConnectionLost => {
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
