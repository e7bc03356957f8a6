//! `nats sub` and `nats reply`: commands that run until they are interrupted.

use serde::Serialize;

use super::Invocation;
use crate::format::quoted;
use windtunnel_engine::client::{Call, Deliver, Delivery, Outcome};
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::response::StreamNamesResponse;
use windtunnel_engine::nats::api::to_json_text;
use windtunnel_engine::nats::time::{go_duration, rfc3339, utc};
use windtunnel_samples::shell;

use super::message::{header_lines, print_received};
use super::run::describe_failure;
use super::{HandlerResult, OpView, Run, Stop};

/// `nats sub`
pub(crate) fn subscribe(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let reads_stream =
        invocation.has_flag("stream") || START_FLAGS.iter().any(|flag| invocation.has_flag(flag));
    let subject = invocation.arg(0).unwrap_or_default();
    if subject.is_empty() && !invocation.has_flag("stream") {
        let stop = run.fail("subject is required");
        run.hint("Give a subject, or read a stream: `nats sub --stream ORDERS --all`");
        return Err(stop);
    }
    if reads_stream && invocation.has_flag("queue") {
        return Err(run.fail("queue group subscriptions are not supported with JetStream"));
    }
    let raw = invocation.is_on("raw");
    let view = if reads_stream {
        subscribe_to_stream(run, invocation, subject)?
    } else {
        let view = run.start_op(Call::Subscribe {
            subject: subject.to_owned(),
            queue: invocation.text("queue").map(str::to_owned),
            max: limit(invocation),
        })?;
        if !raw {
            run.log(view.started, format!("Subscribing on {subject}"));
        }
        view
    };
    for NumberedMessage { number: n, at, message } in numbered_messages(run, view) {
        if raw {
            run.print(message.text());
            continue;
        }
        let time = match (invocation.is_on("timestamp"), invocation.is_on("delta-time")) {
            (true, _) => format!(" @ {}", utc(at).strftime("%b %e %H:%M:%S%.6f")),
            (_, true) => format!(" @ {}", go_duration(at.since(view.started).as_nanos())),
            _ => String::new(),
        };
        run.print(format!("[#{n}]{time} {}", heading(message, reads_stream)));
        if !invocation.is_on("subjects-only") {
            print_received(run, message, invocation.is_on("headers-only"));
        }
    }
    end_with_subscription(run, view)
}

/// The flags that choose the start in a stream.
const START_FLAGS: [&str; 5] = ["all", "new", "last", "last-per-subject", "start-sequence"];

/// Reads a stream: the one that the line names, or the one that captures the subject.
fn subscribe_to_stream<'a>(
    run: &mut Run<'a>,
    invocation: &Invocation,
    subject: &str,
) -> HandlerResult<&'a OpView<'a>> {
    #[derive(Serialize)]
    struct Body<'a> {
        subject: &'a str,
    }
    let stream = match invocation.text("stream") {
        Some(stream) => stream.to_owned(),
        None => {
            let names: Result<StreamNamesResponse, String> =
                run.api("STREAM.NAMES", to_json_text(&Body { subject }))?;
            let names = run.check("", names)?.streams.unwrap_or_default();
            match names.into_iter().next() {
                Some(name) => name,
                None => return Err(run.fail("nats: no stream matches subject")),
            }
        }
    };
    let seq =
        invocation.number("start-sequence").and_then(|n| u64::try_from(n).ok()).filter(|n| *n > 0);
    let (deliver, start_text) = match seq {
        Some(seq) => (Deliver::Sequence(seq), format!("starting with sequence {seq}")),
        None if invocation.is_on("last") => {
            (Deliver::Last, "starting with the last message received".to_owned())
        }
        None if invocation.is_on("new") => {
            (Deliver::New, "delivering any new messages received".to_owned())
        }
        None if invocation.is_on("last-per-subject") => (
            Deliver::LastPerSubject,
            "for the last messages for each subject in the Stream".to_owned(),
        ),
        None => (Deliver::All, "starting with the first message received".to_owned()),
    };
    let filters = if subject.is_empty() { Vec::new() } else { vec![subject.to_owned()] };
    let view = run.start_op(Call::Ordered {
        stream: stream.clone(),
        filters,
        deliver,
        pull: false,
        how: None,
        domain: None,
        max: limit(invocation),
    })?;
    if !invocation.is_on("raw") {
        let subject = if subject.is_empty() { ">" } else { subject };
        let text = format!(
            "Subscribing to JetStream Stream holding messages with subject {subject} {start_text}"
        );
        run.log(view.started, text);
        if !invocation.has_flag("stream") {
            run.hint(format!("That is stream {stream}."));
        }
    }
    Ok(view)
}

/// Returns the line above a message, without its number.
fn heading(message: &Message, reads_stream: bool) -> String {
    let subject = quoted(&message.subject);
    match (Delivery::from_message(message), &message.reply) {
        (Some(delivery), _) if reads_stream => format!(
            "Received JetStream message: stream: {} seq {} / subject: {} / time: {}",
            delivery.stream,
            delivery.stream_seq,
            message.subject,
            whole_seconds(delivery.stored)
        ),
        (Some(delivery), _) => format!(
            "Received JetStream message: consumer: {} > {} / subject: {} / delivered: {} / consumer seq: {} / stream seq: {}",
            delivery.stream,
            delivery.consumer,
            message.subject,
            delivery.deliveries,
            delivery.consumer_seq,
            delivery.stream_seq
        ),
        (None, Some(reply)) => format!("Received on {subject} with reply {}", quoted(reply)),
        (None, None) => format!("Received on {subject}"),
    }
}

/// Formats a time in RFC 3339, to the second.
fn whole_seconds(at: Time) -> String {
    const SECOND: u64 = 1_000_000_000;
    rfc3339(Time(at.nanos() / SECOND * SECOND))
}

/// `nats reply`
pub(crate) fn reply(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let subject = invocation.arg(0).unwrap_or_default();
    let echoed = invocation.text("command").map(|command| echo_output(run, command)).transpose()?;
    let body = echoed
        .as_deref()
        .or(invocation.arg(1))
        .filter(|body| !body.is_empty() && !invocation.is_on("echo"));
    let queue = invocation.text("queue").unwrap_or("NATS-RPLY-22");
    let view = run.start_op(Call::Reply {
        subject: subject.to_owned(),
        queue: Some(queue.to_owned()),
        body: body.map(str::to_owned),
        max: limit(invocation),
    })?;
    if body.is_none() && !invocation.is_on("echo") {
        run.log(view.started, "No body or command supplied, enabling echo mode");
    }
    run.log(view.started, format!("Listening on {} in group {}", quoted(subject), quoted(queue)));
    for NumberedMessage { number: n, at, message } in numbered_messages(run, view) {
        // The CLI counts requests from zero, though it counts received messages from one.
        run.log(at, format!("[#{}] Received on subject {}:", n - 1, quoted(&message.subject)));
        for header in header_lines(message.headers.as_ref()) {
            run.log(at, header);
        }
        run.print("");
        run.print(message.text());
    }
    end_with_subscription(run, view)
}

/// Returns the output of the command of `nats reply`, with its templates.
fn echo_output(run: &mut Run<'_>, command: &str) -> HandlerResult<String> {
    match shell::split(command).unwrap_or_default().split_first() {
        Some((program, words)) if program == "echo" => Ok(words.join(" ") + "\n"),
        _ => {
            let stop = run.fail("--command can run only echo here");
            run.hint("For example: `nats reply 'hello.*' --command 'echo Hello {{1}}'`");
            Err(stop)
        }
    }
}

/// Returns the number of messages after which to end; `None` without `--count`, or if it is 0.
fn limit(invocation: &Invocation) -> Option<u64> {
    invocation.number("count").and_then(|n| u64::try_from(n).ok()).filter(|n| *n > 0)
}

/// A message with its number and the time it was received.
pub(super) struct NumberedMessage<'a> {
    /// Counted from 1.
    number: u64,
    pub(super) at: Time,
    pub(super) message: &'a Message,
}

/// Returns the messages with their numbers; adds a hint if the first ones are no longer kept.
pub(super) fn numbered_messages<'a>(
    run: &mut Run<'_>,
    view: &'a OpView<'a>,
) -> Vec<NumberedMessage<'a>> {
    (dropped_count(run, view) + 1..)
        .zip(&view.received)
        .map(|(number, &(at, message))| NumberedMessage { number, at, message })
        .collect()
}

/// Returns the number of the first messages that are no longer kept; adds a hint if there are any.
pub(super) fn dropped_count(run: &mut Run<'_>, view: &OpView<'_>) -> u64 {
    let dropped = view.received_total.saturating_sub(view.received.len() as u64);
    match dropped {
        0 => {}
        1 => run.hint("The first message is not shown."),
        dropped => run.hint(format!("The first {dropped} messages are not shown.")),
    }
    dropped
}

/// Ends the handler of a subscription when the subscription has ended.
pub(super) fn end_with_subscription(run: &mut Run<'_>, view: &OpView<'_>) -> HandlerResult {
    match view.outcome {
        None => Err(Stop::Waiting),
        Some(Outcome::Ended { .. } | Outcome::Sent { .. }) => Ok(()),
        Some(other) => Err(run.fail(describe_failure(other))),
    }
}
