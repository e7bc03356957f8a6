//! `nats sub` and `nats reply`: commands that run until they are interrupted.

use windtunnel_engine::client::{Call, Delivery};
use windtunnel_engine::nats::Message;
use windtunnel_samples::shell;

use super::message::header_lines;
use super::received::{NumberedMessage, end_with_subscription, limit, numbered_messages};
use super::{HandlerResult, HandlerRun, Invocation, subscribe_stream};
use crate::format::quoted;

/// `nats sub`
pub(crate) fn subscribe(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let subject = invocation.word(0);
    if subject.is_empty() && !invocation.has_flag("stream") {
        let stop = run.fail("subject is required");
        run.hint("Give a subject, or read a stream: `nats sub --stream ORDERS --all`");
        return Err(stop);
    }
    if subscribe_stream::FLAGS.iter().any(|flag| invocation.has_flag(flag)) {
        return subscribe_stream::subscribe(run, invocation);
    }
    if invocation.is_on("terminate-at-end") {
        return Err(run.fail("--terminate-at-end is only supported for JetStream subscriptions"));
    }
    if invocation.is_on("ack") {
        let stop = run.fail("--ack needs --durable here");
        run.hint(
            "To acknowledge the messages of a push consumer: nats consumer sub STREAM CONSUMER",
        );
        return Err(stop);
    }
    let view = run.start_op(Call::Subscribe {
        subject: subject.to_owned(),
        queue: invocation.text("queue").map(str::to_owned),
        max: limit(invocation),
    })?;
    if !invocation.is_on("raw") {
        run.log_at(view.started, format!("Subscribing on {subject}"));
    }
    for received in numbered_messages(run, view) {
        received.print(run, invocation, view.started, &heading(received.message));
    }
    end_with_subscription(run, view)
}

/// Returns the line above a message, without its number.
fn heading(message: &Message) -> String {
    let subject = quoted(&message.subject);
    match (Delivery::from_message(message), &message.reply) {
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

/// `nats reply`
pub(crate) fn reply(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let subject = invocation.word(0);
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
        run.log_at(view.started, "No body or command supplied, enabling echo mode");
    }
    run.log_at(
        view.started,
        format!("Listening on {} in group {}", quoted(subject), quoted(queue)),
    );
    for NumberedMessage { number: n, at, message } in numbered_messages(run, view) {
        // The CLI counts requests from zero, though it counts received messages from one.
        run.log_at(at, format!("[#{}] Received on subject {}:", n - 1, quoted(&message.subject)));
        for header in header_lines(message.headers.as_ref()) {
            run.log_at(at, header);
        }
        run.print("");
        run.print(message.text());
    }
    end_with_subscription(run, view)
}

/// Returns the output of the command of `nats reply`, with its templates.
fn echo_output(run: &mut HandlerRun<'_>, command: &str) -> HandlerResult<String> {
    match shell::split(command).unwrap_or_default().split_first() {
        Some((program, words)) if program == "echo" => Ok(words.join(" ") + "\n"),
        _ => {
            let stop = run.fail("--command can run only echo here");
            run.hint("For example: `nats reply 'hello.*' --command 'echo Hello {{1}}'`");
            Err(stop)
        }
    }
}
