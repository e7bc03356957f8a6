//! `nats bench js …`

use windtunnel_engine::client::{Answer, Call, CallOutcome, Deliver};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::response::StreamPurgeResponse;
use windtunnel_engine::nats::api::{AckPolicy, ConsumerConfig};

use super::{Bench, sleep_text};
use crate::echo::LineBuilder;
use crate::format::comma;
use crate::handlers::consumer::change::create;
use crate::handlers::consumer::take::pull_request;
use crate::handlers::run::describe_failure;
use crate::handlers::stream::is_token;
use crate::handlers::{HandlerResult, Invocation, Run, Stop};

/// The consumer that is created if no other is named.
const DEFAULT_CONSUMER: &str = "nats-bench";
/// The time that a pull waits for messages.
const PULL_EXPIRY: Span = Span::secs(2);
/// The idle time after which the server removes the created consumer.
const INACTIVE_THRESHOLD_NANOS: i64 = 10_000_000_000;

/// `nats bench js fetch`
pub(crate) fn fetch(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let label = "JetStream durable consumer (fetch)";
    let ConsumerBench { bench, stream, consumer, batch, acks } =
        begin_consumer_bench(run, invocation, label)?;
    let began = run.now();
    let mut done = 0;
    while done < bench.messages {
        let wanted = batch.min(u32::try_from(bench.messages - done).unwrap_or(u32::MAX));
        let answer = (acks == "explicit").then_some(Answer::Ack);
        let call = pull_request(stream, consumer, wanted, PULL_EXPIRY, answer);
        let view = match run.start_op(call) {
            Ok(view) if view.outcome.is_some() => view,
            other => {
                let received = other.as_ref().map_or(0, |view| view.received_total);
                bench.show_progress(run, "Fetching", done + received, run.now());
                return Err(other.err().unwrap_or(Stop::Waiting));
            }
        };
        run.advance_past(view);
        let received = match view.outcome {
            Some(CallOutcome::Fetched { messages, .. }) => messages.len() as u64,
            Some(CallOutcome::NoResponders) => {
                let stop = run.fail("nats: no responders available for request");
                run.hint(format!("Consumer {consumer} of stream {stream} has no leader."));
                return Err(stop);
            }
            Some(other) => return Err(run.fail(describe_failure(other))),
            None => 0,
        };
        if received == 0 {
            bench.show_progress(run, "Fetching", done, run.now());
            run.log(
                "WARNING: at least one of the pull consumer Fetch operation timed out. These results are not optimal!",
            );
            return Err(fail_with_too_few(run, stream, done, bench.messages));
        }
        if acks == "all" {
            let answer = Answer::Ack;
            run.await_op(Call::Answer { op: view.id, message: None, answer, wait: false })?;
        }
        done += received;
        run.pause(Span(bench.sleep.as_nanos().saturating_mul(received)));
    }
    let took = run.now().since(began);
    bench.show_progress(run, "Finished", done, run.now());
    bench.report(run, took);
    Ok(())
}

/// `nats bench js consume`
pub(crate) fn consume(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let label = "JetStream durable consumer (callback)";
    let ConsumerBench { bench, stream, consumer, batch, acks } =
        begin_consumer_bench(run, invocation, label)?;
    let view = run.start_op(Call::Consume {
        stream: stream.to_owned(),
        consumer: Some(consumer.to_owned()),
        create: None,
        queue: None,
        // Acknowledging every message also acknowledges those before it.
        answer: (acks != "none").then_some(Answer::Ack),
        domain: None,
        batch,
        max: Some(bench.messages),
    })?;
    bench.receive(run, view, view.started, "Consuming")
}

/// A benchmark that reads through a consumer.
struct ConsumerBench<'l> {
    bench: Bench,
    stream: &'l str,
    consumer: &'l str,
    batch: u32,
    acks: &'l str,
}

/// Starts a benchmark that reads through a consumer, which is created if none is named.
fn begin_consumer_bench<'l>(
    run: &mut Run<'_>,
    invocation: &'l Invocation,
    label: &'static str,
) -> HandlerResult<ConsumerBench<'l>> {
    let stream = stream(run, invocation)?;
    let consumer = invocation.text("consumer").unwrap_or(DEFAULT_CONSUMER);
    let batch = invocation.number("batch").unwrap_or(500).clamp(1, 10_000);
    let acks = invocation.text("acks").unwrap_or("explicit");
    let settings = vec![
        ("consumer", consumer.to_owned()),
        ("acks", acks.to_owned()),
        ("double-acked", "false".to_owned()),
        ("batch", comma(batch.into())),
    ];
    let bench = begin(run, invocation, label, stream, settings)?;
    if consumer == DEFAULT_CONSUMER {
        create_consumer(run, invocation, stream, batch)?;
    }
    bench.log_start(run, "expecting");
    let batch = u32::try_from(batch).unwrap_or(u32::MAX);
    Ok(ConsumerBench { bench, stream, consumer, batch, acks })
}

/// Announces a benchmark that reads a stream, and purges the stream if asked to.
fn begin(
    run: &mut Run<'_>,
    invocation: &Invocation,
    label: &'static str,
    stream: &str,
    mut settings: Vec<(&'static str, String)>,
) -> HandlerResult<Bench> {
    settings.extend([
        ("stream", stream.to_owned()),
        ("sleep", sleep_text(invocation)),
        ("purge", invocation.is_on("purge").to_string()),
    ]);
    if invocation.has_flag("filter") {
        settings.push(("filter", invocation.values("filter").join(",")));
    }
    let bench = Bench::begin(run, invocation, label, settings)?;
    purge_if_asked(run, invocation, stream)?;
    Ok(bench)
}

fn fail_with_too_few(run: &mut Run<'_>, stream: &str, done: u64, wanted: u64) -> Stop {
    let done = comma(done.into());
    let wanted = comma(wanted.into());
    let stop = run.fail(format!("only {done} of {wanted} messages came"));
    let line = LineBuilder::new("nats bench js pub sync SUBJECT").flag("--stream", stream).build();
    run.hint(format!("Publish some first: {line}"));
    stop
}

/// `nats bench js ordered`
pub(crate) fn ordered(run: &mut Run<'_>, invocation: &Invocation) -> HandlerResult {
    let label = "JetStream ordered ephemeral consumer";
    let stream = stream(run, invocation)?;
    let bench = begin(run, invocation, label, stream, Vec::new())?;
    bench.log_start(run, "expecting");
    let view = run.start_op(Call::Ordered {
        stream: stream.to_owned(),
        filters: invocation.values("filter").to_vec(),
        deliver: Deliver::All,
        pull: false,
        how: None,
        domain: None,
        max: Some(bench.messages),
    })?;
    bench.receive(run, view, view.started, "Receiving")
}

/// Returns the stream that a line names.
pub(super) fn stream<'l>(run: &mut Run<'_>, invocation: &'l Invocation) -> HandlerResult<&'l str> {
    let name = invocation.text("stream").unwrap_or("benchstream");
    if is_token(name) {
        return Ok(name);
    }
    let quoted = crate::format::quoted(name);
    Err(run.fail(format!("{quoted} is not a valid stream name")))
}

fn create_consumer(
    run: &mut Run<'_>,
    invocation: &Invocation,
    stream: &str,
    batch: i64,
) -> HandlerResult {
    let config = ConsumerConfig {
        name: DEFAULT_CONSUMER.to_owned(),
        durable_name: DEFAULT_CONSUMER.to_owned(),
        ack_policy: match invocation.text("acks") {
            Some("none") => AckPolicy::None,
            Some("all") => AckPolicy::All,
            _ => AckPolicy::Explicit,
        },
        max_ack_pending: batch,
        inactive_threshold: INACTIVE_THRESHOLD_NANOS,
        filter_subjects: invocation.values("filter").to_vec(),
        ..ConsumerConfig::default()
    };
    create(run, &format!("creating the durable consumer '{DEFAULT_CONSUMER}'"), stream, &config)?;
    Ok(())
}

pub(super) fn purge_if_asked(
    run: &mut Run<'_>,
    invocation: &Invocation,
    stream: &str,
) -> HandlerResult {
    if invocation.is_on("purge") {
        run.log("Purging the stream");
        let endpoint = format!("STREAM.PURGE.{stream}");
        run.api::<StreamPurgeResponse>(&format!("purging stream '{stream}'"), &endpoint, "")?;
    }
    Ok(())
}
