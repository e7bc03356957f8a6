//! `nats bench js pub …`

use crate::echo::LineBuilder;
use crate::format::comma;
use crate::handlers::Invocation;
use crate::handlers::run::describe_failure;
use crate::handlers::{HandlerResult, Run, Stop};
use windtunnel_engine::client::{Call, Draft, Outcome};
use windtunnel_engine::kernel::Span;
use windtunnel_engine::nats::api::{
    Discard, PubAck, Storage, StreamConfig, StreamInfo, to_json_text,
};
use windtunnel_engine::nats::time::go_duration;

use super::js::{purge_if_asked, stream};
use super::{Bench, MAX_MESSAGES, message, pattern, publish_parts, publish_settings};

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
    settings.push((
        "batch",
        if mode == PublishMode::Sync { "0".to_owned() } else { comma(batch.into()) },
    ));
    settings.push(("stream", stream.to_owned()));
    settings.push(("purge", invocation.is_on("purge").to_string()));
    if invocation.is_on("create") {
        let window = invocation.span("dedupwindow").unwrap_or(DEFAULT_DEDUP_WINDOW);
        settings.push(("storage", invocation.text("storage").unwrap_or("file").to_owned()));
        settings.push((
            "max-bytes",
            comma(invocation.bytes("maxbytes").unwrap_or(DEFAULT_MAX_BYTES).into()),
        ));
        settings.push(("replicas", comma(invocation.number("replicas").unwrap_or(1).into())));
        settings.push(("deduplication", invocation.is_on("dedup").to_string()));
        settings.push(("dedup-window", go_duration(window.as_nanos())));
    }
    let bench = Bench::begin(run, invocation, label, MAX_MESSAGES, settings)?;
    if invocation.is_on("create") {
        create_stream(run, invocation, stream)?;
    }
    let found: Result<StreamInfo, String> = run.api(&format!("STREAM.INFO.{stream}"), "")?;
    if let Err(why) = found {
        let stop = run.fail(format!("could not access stream {stream}: {why}"));
        run.hint("Name a stream with --stream, or create one with --create.");
        return Err(stop);
    }
    run.log(run.now(), format!("Using stream: {stream}"));
    purge_if_asked(run, invocation, stream)?;
    let count = comma(bench.messages.into());
    run.log(run.now(), format!("[1] Starting {label}, publishing {count} messages"));
    let draft = message(invocation, &bench);
    let took = match mode {
        PublishMode::Sync => {
            let call =
                |message, count| Call::JsPublish { message, count, retries: 0, timeout: None };
            publish_parts(run, &bench, &draft, call, |outcome| check_publish(mode, outcome))?
        }
        PublishMode::Async | PublishMode::Batch => {
            let batch = u32::try_from(batch).unwrap_or(u32::MAX);
            publish_at_once(run, &bench, &draft, batch, mode)?
        }
    };
    bench.report(run, took);
    Ok(())
}

/// Publishes in batches: sends a batch, waits for its acknowledgements, then sends the next one.
fn publish_at_once(
    run: &mut Run<'_>,
    bench: &Bench,
    draft: &Draft,
    batch: u32,
    mode: PublishMode,
) -> HandlerResult<Span> {
    let began = run.now();
    let mut done = 0;
    while done < bench.messages {
        let count = batch.min(u32::try_from(bench.messages - done).unwrap_or(u32::MAX));
        let from = u32::try_from(done).unwrap_or(u32::MAX).saturating_add(1);
        let call = Call::JsPublishAll {
            message: draft.clone(),
            count,
            from,
            atomic: mode == PublishMode::Batch,
        };
        let state = if mode == PublishMode::Batch { "Committing" } else { "AckWait" };
        let view = match run.start_op(call) {
            Ok(view) if view.outcome.is_some() => view,
            other => {
                bench.show_progress(run, state, done, run.now());
                return Err(other.err().unwrap_or(Stop::Waiting));
            }
        };
        run.advance_past(view);
        if let Some(Err(why)) = view.outcome.map(|outcome| check_publish(mode, outcome)) {
            run.log(run.now(), format!("Fatal error from client 0: {why}"));
            return Err(run.fail(why));
        }
        done += u64::from(count);
        run.pause(Span(bench.sleep.as_nanos().saturating_mul(count.into())));
    }
    let took = run.now().since(began);
    bench.show_progress(run, "Finished", done, run.now());
    Ok(took)
}

/// Returns an error if a publish failed.
fn check_publish(mode: PublishMode, outcome: &Outcome) -> Result<(), String> {
    let why = match outcome {
        Outcome::Acked { acks, .. } => acks.iter().find_map(|ack| {
            let error = PubAck::parse(&ack.payload).map(|ack| ack.error)?;
            error.map(|error| error.to_string())
        }),
        Outcome::NoResponders => Some("nats: no response from stream".to_owned()),
        other => Some(describe_failure(other)),
    };
    why.map_or(Ok(()), |why| Err(format!("publishing: {}: {why}", mode.description())))
}

fn create_stream(run: &mut Run<'_>, invocation: &Invocation, stream: &str) -> HandlerResult {
    let window = invocation.span("dedupwindow").unwrap_or(DEFAULT_DEDUP_WINDOW);
    let config = StreamConfig {
        name: stream.to_owned(),
        subjects: vec![pattern(invocation)],
        discard: Discard::New,
        storage: match invocation.text("storage") {
            Some("memory") => Storage::Memory,
            _ => Storage::File,
        },
        num_replicas: invocation.number("replicas").unwrap_or(1),
        max_bytes: invocation.bytes("maxbytes").unwrap_or(DEFAULT_MAX_BYTES),
        max_msgs: -1,
        max_consumers: -1,
        max_msgs_per_subject: -1,
        max_msg_size: -1,
        duplicate_window: i64::try_from(window.as_nanos()).unwrap_or(i64::MAX),
        allow_direct: true,
        allow_atomic: true,
        ..StreamConfig::default()
    };
    let created: Result<StreamInfo, String> =
        run.api(&format!("STREAM.CREATE.{stream}"), to_json_text(&config))?;
    let what = format!(
        "could not create the stream. If you want to delete and re-define the stream use `{}`",
        LineBuilder::new("nats stream delete").arg(stream).build()
    );
    run.check(&what, created)?;
    Ok(())
}
