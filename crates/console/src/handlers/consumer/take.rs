//! `nats consumer next` and `nats consumer sub`: receive the messages of a consumer.

use windtunnel_engine::client::{Answer, Call, CallOutcome, Delivery};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::AckPolicy;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_text::comma;

use super::show::ack_policy_name;
use super::{load, pick};
use crate::echo::LineBuilder;
use crate::format::{clock, quoted};
use crate::handlers::message::header_lines;
use crate::handlers::received::{NumberedMessage, end_with_subscription, numbered_messages};
use crate::handlers::run::describe_failure;
use crate::handlers::{HandlerResult, HandlerRun, Invocation, Stop};

/// The status with which a pull expires.
const REQUEST_TIMEOUT: u16 = 408;

/// The maximum number of messages for one line: a client remembers only its latest operations.
const MAX_MESSAGES: i64 = 200;

/// `nats consumer next`
pub(crate) fn next(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let answer = chosen_answer(run, invocation)?;
    let stream = invocation.word(0);
    let name = invocation.word(1);
    let wanted = invocation.number("count").unwrap_or(1);
    let count = wanted.clamp(1, MAX_MESSAGES);
    if wanted > MAX_MESSAGES {
        run.hint(format!("At most {MAX_MESSAGES} messages. Type the command again for more."));
    }
    for _ in 0..count {
        pull_one(run, invocation, stream, name, answer.as_ref())?;
    }
    Ok(())
}

/// `nats consumer sub`
pub(crate) fn sub(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let info = pick(run, invocation)?;
    let config = &info.config;
    let should_ack =
        invocation.toggle("ack") != Some(false) && config.ack_policy != AckPolicy::None;
    let answer = should_ack.then_some(Answer::Ack);
    if !config.is_push() {
        return pull_one(run, invocation, &info.stream_name, &info.name, answer.as_ref());
    }
    let raw = invocation.is_on("raw");
    if !raw {
        let subject = &config.deliver_subject;
        run.print(format!("Subscribing to topic {subject} auto acknowledgment: {should_ack}"));
        run.print("");
        run.print("Consumer Info:");
        run.print(format!("  Ack Policy: {}", ack_policy_name(config.ack_policy)));
        if config.ack_policy != AckPolicy::None {
            let wait = go_duration(u64::try_from(config.ack_wait).unwrap_or(0));
            run.print(format!("    Ack Wait: {wait}"));
        }
        run.print("");
    }
    let view = run.start_op(Call::Consume {
        stream: info.stream_name.clone(),
        consumer: Some(info.name.clone()),
        create: None,
        queue: None,
        answer,
        domain: None,
        batch: 100,
        max: None,
    })?;
    for NumberedMessage { at, message, .. } in numbered_messages(run, view) {
        if raw {
            run.print(message.text());
            continue;
        }
        print_heading(run, at, message);
        print_headers(run, message, "   ");
        run.print_all(message.text().lines().map(str::to_owned));
        run.print("");
    }
    end_with_subscription(run, view)
}

/// Returns the answer to each message, if any.
fn chosen_answer(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
) -> HandlerResult<Option<Answer>> {
    if invocation.is_on("term") {
        if invocation.is_on("ack") || invocation.is_on("nak") {
            return Err(run.fail("can not both Acknowledge and Terminate message"));
        }
        return Ok(Some(Answer::Term { reason: None }));
    }
    if invocation.is_on("nak") {
        return Ok(Some(Answer::Nak { delay: None }));
    }
    Ok((invocation.toggle("ack") != Some(false)).then_some(Answer::Ack))
}

/// Pulls one message from a consumer and answers it.
fn pull_one(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    stream: &str,
    name: &str,
    answer: Option<&Answer>,
) -> HandlerResult {
    // With --wait, the answer is sent later; the delay was chosen when the line was typed.
    let answer_delay = invocation.circumstances.answer_delay.filter(|wait| *wait > Span::ZERO);
    let at_once = if answer_delay.is_none() { answer.cloned() } else { None };
    let call = pull_request(stream, name, invocation.timeout(), at_once);
    let view = run.start_op(call)?;
    let message = match view.outcome {
        None => return Err(Stop::Waiting),
        Some(CallOutcome::Fetched { messages, status }) => match (messages.first(), status) {
            (Some(message), _) => message,
            (None, Some((code, words))) if *code != REQUEST_TIMEOUT => {
                return Err(explain_empty_pull(run, stream, name, &format!("nats: {words}"))?);
            }
            (None, _) => return Err(explain_empty_pull(run, stream, name, "nats: timeout")?),
        },
        Some(CallOutcome::NoResponders) => {
            let why = "nats: no responders available for request";
            return Err(explain_empty_pull(run, stream, name, why)?);
        }
        Some(other) => return Err(run.fail(describe_failure(other))),
    };
    run.advance_past(view);
    print_pulled(run, invocation, message);
    let Some(answer) = answer else { return Ok(()) };
    if let Some(answer_delay) = answer_delay {
        run.pause(answer_delay);
        let answer = answer.clone();
        run.await_op(Call::Answer { op: view.id, message: None, answer, wait: false })?;
    }
    let done = match answer {
        Answer::Term { .. } => "Terminated message",
        Answer::Nak { .. } => "Negative Acknowledged message",
        _ => "Acknowledged message",
    };
    if !invocation.is_on("raw") {
        run.print("");
        let delay = answer_delay.map(|it| format!(" after {} delay", go_duration(it.as_nanos())));
        run.print(format!("{done}{}", delay.unwrap_or_default()));
        run.print("");
    }
    Ok(())
}

/// Returns a plain pull request for one message, which gets this answer at once.
fn pull_request(stream: &str, consumer: &str, expires: Span, answer: Option<Answer>) -> Call {
    Call::Next {
        stream: stream.to_owned(),
        consumer: consumer.to_owned(),
        batch: 1,
        expires: Some(expires),
        no_wait: false,
        heartbeat: None,
        max_bytes: None,
        domain: None,
        more: serde_json::Map::new(),
        answer,
    }
}

fn print_pulled(run: &mut HandlerRun<'_>, invocation: &Invocation, message: &Message) {
    if invocation.is_on("raw") {
        return run.print(message.text());
    }
    print_heading(run, run.now(), message);
    if print_headers(run, message, "  ") {
        run.print("");
    }
    run.print("");
    run.print_all(message.text().lines().map(str::to_owned));
}

/// Prints why no message came, as the real CLI does, after a request for the consumer's info.
fn explain_empty_pull(
    run: &mut HandlerRun<'_>,
    stream: &str,
    name: &str,
    why: &str,
) -> HandlerResult<Stop> {
    Ok(match load(run, stream, name)? {
        Err(why) => run.fail(format!("could not load consumer {}: {why}", quoted(name))),
        Ok(info) if info.config.is_push() => {
            let stop = run.fail(format!("consumer {} is not a Pull consumer", quoted(name)));
            let line = LineBuilder::new("nats consumer sub").arg(stream).arg(name).build();
            run.hint(format!("Use `{line}` instead."));
            stop
        }
        Ok(_) => run.fail(format!("no message received: {why}")),
    })
}

/// Prints the headers of a message, indented, and returns whether it has any.
fn print_headers(run: &mut HandlerRun<'_>, message: &Message, indent: &str) -> bool {
    let headers = header_lines(message.headers.as_ref());
    if headers.is_empty() {
        return false;
    }
    run.print("");
    run.print("Headers:");
    run.print("");
    run.print_all(headers.iter().map(|header| format!("{indent}{header}")));
    run.print("");
    run.print("Data:");
    true
}

/// Prints the line above a message: the metadata that its consumer added.
fn print_heading(run: &mut HandlerRun<'_>, at: Time, message: &Message) {
    let subject = &message.subject;
    run.print(match Delivery::from_message(message) {
        Some(delivery) => format!(
            "[{}] subj: {subject} / tries: {} / cons seq: {} / str seq: {} / pending: {}",
            clock(at),
            delivery.deliveries,
            delivery.consumer_seq,
            delivery.stream_seq,
            comma(delivery.pending.into())
        ),
        None => format!("--- subject: {subject}"),
    });
}
