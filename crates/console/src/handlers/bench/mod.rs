//! `nats bench`: the common part of all benchmarks. They measure virtual time.

pub(crate) mod core;
pub(crate) mod js;
pub(crate) mod js_publish;

use windtunnel_engine::client::{Call, CallOutcome, Draft};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::time::go_duration;

use super::publish::{MAX_PAYLOAD, numbered};
use super::run::describe_failure;
use super::{HandlerResult, Invocation, OpView, Run, Stop};
use crate::format::{comma, ibytes};

/// The default number of messages; the real CLI's is 100,000.
const DEFAULT_MESSAGES: u64 = 100;
/// The maximum number of messages.
const MAX_MESSAGES: u64 = 1_000;
/// The maximum number of messages if each is a separate operation: a client remembers only its latest ones.
const MAX_SEPARATE_MESSAGES: u64 = 200;
/// The maximum number of bytes in total.
const MAX_BYTES: u64 = 8 << 20;
/// The number of parts into which a benchmark is split, to show its progress.
const PARTS: u64 = 10;
/// The width of the progress bar.
const BAR_WIDTH: u64 = 40;

/// A benchmark with the settings of a line.
struct Bench {
    label: &'static str,
    messages: u64,
    size: u64,
    sleep: Span,
    progress: bool,
    began: Time,
}

impl Bench {
    /// Reads the common flags and announces the benchmark. `settings` are those that only this kind of
    /// benchmark shows.
    fn begin(
        run: &mut Run<'_>,
        invocation: &Invocation,
        label: &'static str,
        mut settings: Vec<(&'static str, String)>,
    ) -> HandlerResult<Self> {
        let wanted = invocation.number("msgs").unwrap_or(DEFAULT_MESSAGES as i64);
        let Ok(wanted @ 1..) = u64::try_from(wanted) else {
            return Err(run.fail("number of messages should be greater than 0"));
        };
        let size = invocation.bytes("size").unwrap_or(128);
        let Ok(size @ 1..) = u64::try_from(size) else {
            let text = invocation.text("size").unwrap_or_default();
            return Err(run.fail(format!(
                "can not parse or invalid the value specified for the message size: {text}"
            )));
        };
        if size > MAX_PAYLOAD as u64 {
            return Err(run.fail("nats: maximum payload exceeded"));
        }
        let sleep = invocation.span("sleep").unwrap_or(Span::ZERO);
        let max_messages = if sleep > Span::ZERO { MAX_SEPARATE_MESSAGES } else { MAX_MESSAGES };
        let messages = wanted.min(max_messages).min((MAX_BYTES / size).max(1));
        settings.push(("msgs", comma(messages.into())));
        settings.push(("msg-size", ibytes(size)));
        settings.push(("clients", "1".to_owned()));
        settings.sort_by(Ord::cmp);
        let settings: Vec<String> =
            settings.into_iter().map(|(name, value)| format!("{name}={value}")).collect();
        run.log(format!("Starting {label} benchmark [{}]", settings.join(", ")));
        if messages < wanted {
            let wanted = comma(wanted.into());
            let messages = comma(messages.into());
            run.hint(format!(
                "{messages} messages instead of {wanted}, so that you can watch each one."
            ));
        }
        if invocation.number("clients").is_some_and(|clients| clients > 1) {
            run.hint(
                "One client instead of several. To use another client, type the command there.",
            );
        }
        let progress = invocation.toggle("progress") != Some(false);
        Ok(Self { label, messages, size, sleep, progress, began: run.now() })
    }

    /// Returns the number of messages in each part of a benchmark that publishes. With pauses, each message
    /// is a part. Otherwise, there are several parts only if there is progress to show (`awaits_acks`) and
    /// the messages are not numbered, because the numbers would restart in each part.
    fn parts(&self, message: &Draft, awaits_acks: bool) -> impl Iterator<Item = u32> + use<> {
        let messages = self.messages;
        let parts = if self.sleep > Span::ZERO {
            messages
        } else if awaits_acks && numbered(message, 1) == *message {
            PARTS.min(messages)
        } else {
            1
        };
        (0..parts).map(move |n| {
            let part = messages / parts + u64::from(n < messages % parts);
            u32::try_from(part).unwrap_or(u32::MAX)
        })
    }

    /// Logs that its client starts. `activity` is "publishing" or "expecting".
    fn log_start(&self, run: &mut Run<'_>, activity: &str) {
        let count = comma(self.messages.into());
        run.log(format!("[1] Starting {}, {activity} {count} messages", self.label));
    }

    /// Shows the progress.
    fn show_progress(&self, run: &mut Run<'_>, state: &str, done: u64, at: Time) {
        if !self.progress {
            return;
        }
        let filled = (done * BAR_WIDTH / self.messages.max(1)).min(BAR_WIDTH) as usize;
        let empty = BAR_WIDTH as usize - filled;
        let bar = match empty {
            0 => "=".repeat(filled),
            empty => format!("{}>{}", "=".repeat(filled.saturating_sub(1)), "-".repeat(empty)),
        };
        let bar: String = bar.chars().take(BAR_WIDTH as usize).collect();
        let percent = done * 100 / self.messages.max(1);
        let seconds = format!("{}s", at.since(self.began).as_nanos() / 1_000_000_000);
        run.print(format!("{state:10} {seconds:>5} [{bar}] {percent:>3}%"));
    }

    /// Shows the progress of a subscription that ends after all messages. Its time counts from `from`.
    fn receive(
        &self,
        run: &mut Run<'_>,
        view: &OpView<'_>,
        from: Time,
        state: &str,
    ) -> HandlerResult {
        let now = view.received.last().map_or(view.started, |(at, _)| *at);
        match view.outcome {
            Some(CallOutcome::Ended { messages }) if *messages >= self.messages => {
                self.show_progress(run, "Finished", self.messages, now);
                self.report(run, now.since(from));
            }
            Some(CallOutcome::Ended { messages }) => self.show_progress(run, state, *messages, now),
            Some(other) => return Err(run.fail(describe_failure(other))),
            None => {
                self.show_progress(run, state, view.received_total, now);
                return Err(Stop::Waiting);
            }
        }
        Ok(())
    }

    /// Prints the result: messages and bytes per second, and the time per message.
    fn report(&self, run: &mut Run<'_>, took: Span) {
        run.print("");
        let nanos = u128::from(took.as_nanos());
        if nanos == 0 {
            run.print(format!("NATS {} stats: no time has passed", self.label));
            return;
        }
        let second = 1_000_000_000u128;
        let messages = u128::from(self.messages);
        let rate = messages * second / nanos;
        let bytes = messages * u128::from(self.size) * second / nanos;
        let hundredths = nanos / 10 / messages;
        run.print(format!(
            "NATS {} stats: {} msgs/sec ~ {}/sec ~ {}.{:02}us",
            self.label,
            comma(i128::try_from(rate).unwrap_or(i128::MAX)),
            ibytes(u64::try_from(bytes).unwrap_or(u64::MAX)),
            hundredths / 100,
            hundredths % 100
        ));
    }
}

/// Returns the message to publish, with a separate subject for each if asked to.
fn message(invocation: &Invocation, bench: &Bench) -> Draft {
    let mut headers = invocation.headers();
    if invocation.is_on("dedup") {
        let id = bench.began.unix_ns() / 1_000_000;
        headers.push(("Nats-Msg-Id".to_owned(), format!("{id:x}-0-{{{{Count}}}}")));
    }
    let subject = invocation.word(0);
    let subject = if invocation.is_on("multisubject") {
        format!("{subject}.{{{{Count}}}}")
    } else {
        subject.to_owned()
    };
    let padding = u32::try_from(bench.size).unwrap_or(u32::MAX);
    Draft { subject, headers, padding, ..Draft::default() }
}

/// Returns the subject that receives what is published.
fn pattern(invocation: &Invocation) -> String {
    let subject = invocation.word(0);
    if invocation.is_on("multisubject") { format!("{subject}.*") } else { subject.to_owned() }
}

/// Returns the settings that all publishing benchmarks show.
fn publish_settings(invocation: &Invocation) -> Vec<(&'static str, String)> {
    let max = invocation.number("multisubjectmax").unwrap_or(100_000);
    vec![
        ("subject", pattern(invocation)),
        ("multi-subject", invocation.is_on("multisubject").to_string()),
        ("multi-subject-max", comma(max.into())),
        ("sleep", sleep_text(invocation)),
    ]
}

fn sleep_text(invocation: &Invocation) -> String {
    go_duration(invocation.span("sleep").unwrap_or(Span::ZERO).as_nanos())
}

/// Returns the message for a part of `count` messages that follows `done` others.
fn part_message(message: &Draft, done: u64, count: u32) -> Draft {
    if count == 1 { numbered(message, done + 1) } else { message.clone() }
}

/// Publishes part after part, each after the outcome of the one before. `call` makes the call from the
/// numbers of messages before the part and in it. `check` returns an error if its outcome is a failure.
fn publish_parts(
    run: &mut Run<'_>,
    bench: &Bench,
    state: &str,
    parts: impl Iterator<Item = u32>,
    call: impl Fn(u64, u32) -> Call,
    check: impl Fn(&CallOutcome) -> Result<(), String>,
) -> HandlerResult<Span> {
    bench.log_start(run, "publishing");
    let began = run.now();
    let mut done = 0;
    for part in parts {
        let view = match run.start_op(call(done, part)) {
            Ok(view) if view.outcome.is_some() => view,
            other => {
                bench.show_progress(run, state, done, run.now());
                return Err(other.err().unwrap_or(Stop::Waiting));
            }
        };
        run.advance_past(view);
        if let Some(Err(why)) = view.outcome.map(&check) {
            run.log(format!("Fatal error from client 0: {why}"));
            return Err(run.fail(why));
        }
        done += u64::from(part);
        run.pause(Span(bench.sleep.as_nanos().saturating_mul(part.into())));
    }
    let took = run.now().since(began);
    bench.show_progress(run, "Finished", done, run.now());
    Ok(took)
}
