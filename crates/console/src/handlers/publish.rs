//! `nats pub` and `nats request`.

use std::cell::LazyCell;

use windtunnel_engine::client::cli_template::{COUNT_PLACEHOLDER, with_only_count};
use windtunnel_engine::client::{Call, CallOutcome, Draft};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::Message;
use windtunnel_engine::nats::api::PubAck;
use windtunnel_engine::nats::time::go_duration;
use windtunnel_samples::shell::escape_template;
use windtunnel_text::comma;

use super::message::{header_lines, print_body};
use super::run::describe_failure;
use super::{HandlerResult, HandlerRun, Invocation, OpView, Stop};
use crate::format::quoted;

/// The number of messages above which the CLI shows a progress bar instead of a line for each.
pub(crate) const MAX_LISTED_MESSAGES: u32 = 20;
/// The most requests of one line: a client remembers only its latest operations.
const MAX_REQUESTS: u32 = 200;
/// The longest that the console waits for a line that sleeps. A slower one goes on in the background.
const MAX_FOREGROUND_WAIT: Span = Span::secs(20);
/// The servers' `max_payload` in bytes. The CLI sends nothing larger.
pub(super) const MAX_PAYLOAD: usize = 1 << 20;

/// `nats pub`
pub(crate) fn publish(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    if let Some(wanted) = invocation.number("count").filter(|wanted| *wanted > i64::from(u32::MAX))
    {
        return Err(run.fail(format!("--count can be at most {}, not {wanted}", u32::MAX)));
    }
    let count = count(invocation);
    let sleep = invocation.span("sleep").filter(|sleep| *sleep > Span::ZERO && count > 1);
    if sleep.is_some_and(|sleep| sleep.0.saturating_mul(count.into()) > MAX_FOREGROUND_WAIT.0) {
        run.hint(
            "Publishing continues while the clock runs, and you can type other commands. Ctrl+C \
            stops it.",
        );
        run.listens = Some(true);
    }
    let prints_each = !invocation.is_on("quiet") && count <= MAX_LISTED_MESSAGES;
    let mut sent = u32::try_from(run.skipped).unwrap_or(count);
    let first = sent.saturating_add(1);
    // A printed subject may contain the time of its message, which only a call of its own records.
    let prints_own_subjects = prints_each && with_only_count(invocation.word(0)).is_none();
    let result = if count == 1 || sleep.is_some() || prints_own_subjects {
        (first..=count).try_for_each(|n| {
            if n > first {
                run.pause(sleep.unwrap_or(Span::ZERO));
            }
            let now = run.now();
            send(run, invocation, &|| nth_message(invocation, n, now), 1, prints_each)
                .map(|()| sent = n)
        })
    } else {
        send(run, invocation, &|| series(invocation), count, prints_each).map(|()| sent = count)
    };
    // This line replaces the real CLI's progress bar.
    if !invocation.is_on("quiet")
        && count > MAX_LISTED_MESSAGES
        && sent > 0
        && !matches!(result, Err(Stop::Failed))
    {
        run.print(format!("Published {}", windtunnel_text::count(sent.into(), "message")));
    }
    result
}

/// Publishes messages with one call, and prints a line for each if `prints_each`. `message` is a closure
/// because the draft may be large, and is not needed each time the handler runs.
fn send(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    message: &dyn Fn() -> Draft,
    count: u32,
    prints_each: bool,
) -> HandlerResult {
    let draft = LazyCell::new(message);
    let print = |run: &mut HandlerRun<'_>, at: Time, n: u32| {
        if prints_each {
            let numbered = draft.nth(n, at);
            let size = numbered.text.len();
            let subject = quoted(&numbered.subject);
            run.log_at(at, format!("Published {size} bytes to {subject}"));
        }
    };
    if run.is_next_op_new() && draft.nth(1, run.now()).text.len() > MAX_PAYLOAD {
        let stop = run.fail("nats: maximum payload exceeded");
        run.hint(
            "A message can be at most 1 MiB. An object store accepts larger data and splits it into chunks.",
        );
        return Err(stop);
    }
    if !invocation.is_on("jetstream") {
        let view = run.start_op_with(|| Call::Publish { message: Draft::clone(&draft), count })?;
        let outcome = view.outcome.ok_or(Stop::Waiting)?;
        let CallOutcome::Sent { .. } = outcome else {
            return Err(run.fail(describe_failure(outcome)));
        };
        run.advance_past(view);
        for n in 1..=count {
            print(run, run.now(), n);
        }
        return Ok(());
    }
    let timeout = run.timeout();
    // The CLI sends each message once; only applications' clients retry.
    let view = run.start_op_with(|| Call::JsPublish {
        message: Draft::clone(&draft),
        count,
        retries: 0,
        timeout,
    })?;
    run.advance_past(view);
    print_acks(run, view, count, prints_each, &print)
}

/// Prints the acks of a publish of `count` messages, each after `print` has shown its message.
fn print_acks(
    run: &mut HandlerRun<'_>,
    view: &OpView<'_>,
    count: u32,
    prints_each: bool,
    print: &dyn Fn(&mut HandlerRun<'_>, Time, u32),
) -> HandlerResult {
    let ended = view.ended.unwrap_or(view.started);
    let acks: &[Message] = match view.outcome {
        Some(CallOutcome::Acked { acks, .. }) => acks,
        Some(CallOutcome::TimedOut { replies, .. }) => replies,
        _ => &[],
    };
    print(run, view.started, 1);
    for (n, ack) in (1..=count).zip(acks) {
        if n > 1 {
            print(run, ended, n);
        }
        let Some(ack) = PubAck::parse(&ack.payload) else {
            return Err(run.fail("invalid pub ack"));
        };
        if let Some(error) = &ack.error {
            return Err(run.fail(error));
        }
        if prints_each {
            run.log_at(ended, describe_ack(&ack));
        }
    }
    let acked = acks.len() as u64;
    match view.outcome {
        None => Err(Stop::Waiting),
        Some(CallOutcome::Acked { .. }) => Ok(()),
        Some(outcome) => {
            if acked > 0 && acked < u64::from(count) {
                print(run, ended, u32::try_from(acked + 1).unwrap_or(count));
            }
            let why = match outcome {
                CallOutcome::TimedOut { .. } => "nats: timeout".to_owned(),
                other => describe_failure(other),
            };
            Err(run.fail(why))
        }
    }
}

fn describe_ack(ack: &PubAck) -> String {
    let mut stored =
        format!("Stored in Stream: {} Sequence: {}", ack.stream, comma(ack.seq.into()));
    if let Some(domain) = &ack.domain {
        stored.push_str(&format!(" Domain: {}", quoted(domain)));
    }
    if ack.duplicate {
        stored.push_str(" Duplicate: true");
    }
    if let Some(total) = &ack.val {
        stored.push_str(&format!(" Counter Value: {total}"));
    }
    stored
}

/// `nats request`
pub(crate) fn request(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let raw = invocation.is_on("raw");
    let timeout = invocation.timeout();
    let wanted = invocation.number("replies").unwrap_or(1);
    // `--replies 0` takes all replies until the timeout.
    let replies = match u32::try_from(wanted) {
        Ok(0) | Err(_) => u32::MAX,
        Ok(n) => n,
    };
    let is_endless = invocation.number("count").is_some_and(|count| count < 1);
    let count = if is_endless { u32::MAX } else { count(invocation) };
    if count > MAX_REQUESTS {
        run.hint(format!("At most {MAX_REQUESTS} requests. Type the command again for more."));
    }
    for n in 1..=count.min(MAX_REQUESTS) {
        let message = nth_message(invocation, n, run.now());
        if !raw {
            run.log(format!("Sending request on {}", quoted(&message.subject)));
        }
        let view = run.start_op(Call::Request { message, timeout, replies })?;
        match view.outcome {
            None => {
                print_replies(run, view, &[], raw);
                return Err(Stop::Waiting);
            }
            Some(CallOutcome::Replies(replies)) => print_replies(run, view, replies, raw),
            Some(CallOutcome::TimedOut { after, replies }) => {
                print_replies(run, view, replies, raw);
                if wanted > 0 {
                    let received = replies.len();
                    run.hint(format!(
                        "{received} of {wanted} replies came within {}.",
                        go_duration(after.as_nanos())
                    ));
                }
            }
            Some(CallOutcome::NoResponders) => {
                run.log_at(view.ended.unwrap_or(view.started), "No responders are available");
                if invocation.arg(0).is_some_and(|subject| subject.starts_with("$SYS.")) {
                    run.hint("The system account is not simulated. See 'nats help server'.");
                }
                return Ok(());
            }
            Some(other) => return Err(run.fail(describe_failure(other))),
        }
        run.advance_past(view);
    }
    Ok(())
}

/// Prints the replies; without an outcome, those received so far.
fn print_replies(run: &mut HandlerRun<'_>, view: &OpView<'_>, replies: &[Message], raw: bool) {
    let ended = view.ended.unwrap_or(view.started);
    let dated: Vec<(Time, &Message)> = if replies.len() > view.received.len() {
        view.reply_times.iter().copied().chain(std::iter::repeat(ended)).zip(replies).collect()
    } else {
        view.received.clone()
    };
    for (at, reply) in dated {
        if !raw {
            let rtt = go_duration(at.since(view.started).as_nanos());
            run.log_at(at, format!("Received with rtt {rtt}"));
            let headers = header_lines(reply.headers.as_ref());
            if !headers.is_empty() {
                for header in &headers {
                    run.log_at(at, header);
                }
                run.log_at(at, "");
            }
        }
        print_body(run, &reply.text());
    }
}

/// Returns the message of a line; its template functions are not filled in yet.
pub(super) fn draft(invocation: &Invocation) -> Draft {
    Draft {
        subject: invocation.word(0).to_owned(),
        reply: invocation.text("reply").map(str::to_owned),
        headers: invocation.headers(),
        text: invocation.word(1).to_owned(),
        ..Draft::default()
    }
}

/// Returns the message of a line as a template, which makes the same random text each time.
fn template(invocation: &Invocation) -> Draft {
    Draft { seed: Some(invocation.circumstances.seed), ..draft(invocation) }
}

/// Returns the draft for all messages of a line. It has a seed only if it needs one, because no code is shown
/// for a call with a seed.
fn series(invocation: &Invocation) -> Draft {
    let template = template(invocation);
    if template.texts().any(|text| with_only_count(text).is_none()) {
        return template;
    }
    template.map_texts(|text| with_only_count(text).unwrap_or_default())
}

/// Returns the draft for the n-th message of a line, which is sent at this time.
fn nth_message(invocation: &Invocation, n: u32, now: Time) -> Draft {
    let message = template(invocation).nth(n, now);
    if !message.texts().any(|text| text.contains(COUNT_PLACEHOLDER)) {
        return message;
    }
    // The line has escaped the placeholder, and only a template can keep the client from replacing it.
    Draft { seed: Some(0), ..message.map_texts(escape_template) }
}

/// Returns the value of `--count`, at least 1.
fn count(invocation: &Invocation) -> u32 {
    invocation.number("count").map_or(1, |n| u32::try_from(n.max(1)).unwrap_or(u32::MAX))
}
