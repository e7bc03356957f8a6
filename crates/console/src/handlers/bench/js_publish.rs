//! `nats bench js pub …`

use windtunnel_engine::client::{Call, CallOutcome};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{
    Discard, PubAck, Storage, StreamConfig, StreamInfo, to_json_text,
};
use windtunnel_engine::nats::time::go_duration;

use super::js::{purge_if_asked, stream};
use super::{Bench, MAX_MESSAGES, message, part_message, pattern, publish_parts, publish_settings};
use crate::echo::LineBuilder;
use crate::format::comma;
use crate::handlers::config::{defaults, nanos};
use crate::handlers::run::describe_failure;
use crate::handlers::{HandlerResult, Invocation, Run};

/// The default number of messages sent before it waits for their acknowledgements.
const DEFAULT_BATCH: i64 = 500;
/// The default of `--dedupwindow`.
const DEFAULT_DEDUP_WINDOW: Span = Span::secs(120);
/// The default of `--maxbytes`.
const DEFAULT_MAX_BYTES: i64 = 1 << 30;

/// The way a benchmark publishes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PublishMode {
    /// Each message after the acknowledgement of the one before.
    Sync,
    /// Many messages at once.
    Async,
    /// Many messages at once, of which either all are stored or none.
    Batch,
}

impl PublishMode {
    const fn label(self) -> &'static str {
        match self {
            Self::Sync => "JetStream synchronous publisher",
            Self::Async => "JetStream asynchronous publisher",
            Self::Batch => "JetStream batched publisher",
        }
    }

    /// Returns the words for it in an error message.
    const fn description(self) -> &'static str {
        match self {
            Self::Sync => "publishing synchronously",
            Self::Async => "publishing asynchronously",
            Self::Batch => "publishing with batch commit",
        }
    }
}

/// `nats bench js pub sync`, `async` and `batch`
pub(crate) fn publish(
    run: &mut Run<'_>,
    invocation: &Invocation,
    mode: PublishMode,
) -> HandlerResult {
    let label = mode.label();
    let stream = stream(run, invocation)?;
    let batch = invocation.number("batch").unwrap_or(DEFAULT_BATCH).clamp(1, MAX_MESSAGES as i64);
    let mut settings = publish_settings(invocation);
    let shown_batch = if mode == PublishMode::Sync { 0 } else { batch };
    settings.push(("batch", comma(shown_batch.into())));
    settings.push(("stream", stream.to_owned()));
    settings.push(("purge", invocation.is_on("purge").to_string()));
    let config = stream_config(invocation, stream);
    if invocation.is_on("create") {
        let window = invocation.span("dedupwindow").unwrap_or(DEFAULT_DEDUP_WINDOW);
        settings.push(("storage", invocation.text("storage").unwrap_or("file").to_owned()));
        settings.push(("max-bytes", comma(config.max_bytes.into())));
        settings.push(("replicas", comma(config.num_replicas.into())));
        settings.push(("deduplication", invocation.is_on("dedup").to_string()));
        settings.push(("dedup-window", go_duration(window.as_nanos())));
    }
    let bench = Bench::begin(run, invocation, label, settings)?;
    if invocation.is_on("create") {
        let line = LineBuilder::new("nats stream delete").arg(stream).build();
        let what = format!(
            "could not create the stream. If you want to delete and re-define the stream use `{line}`"
        );
        run.api::<StreamInfo>(&what, &format!("STREAM.CREATE.{stream}"), to_json_text(&config))?;
    }
    if let Err(why) = run.try_api::<StreamInfo>(&format!("STREAM.INFO.{stream}"), "")? {
        let stop = run.fail(format!("could not access stream {stream}: {why}"));
        run.hint("Name a stream with --stream, or create one with --create.");
        return Err(stop);
    }
    run.log(format!("Using stream: {stream}"));
    purge_if_asked(run, invocation, stream)?;
    let draft = message(invocation, &bench);
    let check = |outcome: &CallOutcome| check_publish(mode, outcome);
    let took = if mode == PublishMode::Sync {
        let call = |done, count| {
            let message = part_message(&draft, done, count);
            Call::JsPublish { message, count, retries: 0, timeout: None }
        };
        publish_parts(run, &bench, "Publishing", bench.parts(&draft, true), call, check)?
    } else {
        let atomic = mode == PublishMode::Batch;
        let state = if atomic { "Committing" } else { "AckWait" };
        // All of these numbers are at most `MAX_MESSAGES`.
        let starts = (0..bench.messages).step_by(batch as usize);
        let batches = starts.map(|done| (bench.messages - done).min(batch as u64) as u32);
        let call = |done: u64, count| {
            let from = done as u32 + 1;
            Call::JsPublishAll { message: draft.clone(), count, from, atomic }
        };
        publish_parts(run, &bench, state, batches, call, check)?
    };
    bench.report(run, took);
    Ok(())
}

/// Returns an error if a publish failed.
fn check_publish(mode: PublishMode, outcome: &CallOutcome) -> Result<(), String> {
    let why = match outcome {
        CallOutcome::Acked { acks, .. } => acks.iter().find_map(|ack| {
            let error = PubAck::parse(&ack.payload).map(|ack| ack.error)?;
            error.map(|error| error.to_string())
        }),
        CallOutcome::NoResponders => Some("nats: no response from stream".to_owned()),
        other => Some(describe_failure(other)),
    };
    why.map_or(Ok(()), |why| Err(format!("publishing: {}: {why}", mode.description())))
}

fn stream_config(invocation: &Invocation, stream: &str) -> StreamConfig {
    let window = invocation.span("dedupwindow").unwrap_or(DEFAULT_DEDUP_WINDOW);
    StreamConfig {
        subjects: vec![pattern(invocation)],
        discard: Discard::New,
        storage: match invocation.text("storage") {
            Some("memory") => Storage::Memory,
            _ => Storage::File,
        },
        num_replicas: invocation.number("replicas").unwrap_or(1),
        max_bytes: invocation.bytes("maxbytes").unwrap_or(DEFAULT_MAX_BYTES),
        duplicate_window: nanos(window),
        allow_atomic: true,
        ..defaults(stream, invocation)
    }
}
