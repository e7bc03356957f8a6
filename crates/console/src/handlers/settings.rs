//! The settings of a new stream or consumer that are not in its flags: from answers, or from a file.
//!
//! The real CLI asks for every setting. Here, a line that has the essential ones runs at once.

use serde::de::DeserializeOwned;
use serde_json::Value;
use windtunnel_engine::nats::go_json;
use windtunnel_settings::{Setting, consumer, stream};

use super::{HandlerResult, HandlerRun, Invocation};
use crate::question::{Purpose, Question};

/// Returns the question for a setting that is asked for only if the user declines the defaults. `text` has
/// the real CLI's words.
fn question(setting: &Setting, text: &str) -> Question {
    let mut words = setting.flag.value_type.words().to_vec();
    // An abbreviation follows its word, and is not offered.
    words.dedup_by(|next, word| word.starts_with(*next));
    Question::flag(text, setting.flag.name).with_default(&setting.default.to_string()).among(words)
}

fn stream_settings() -> Vec<Question> {
    vec![
        question(&stream::STORAGE, "Storage"),
        question(&stream::REPLICAS, "Replication"),
        question(&stream::RETENTION, "Retention Policy"),
        question(&stream::DISCARD, "Discard Policy"),
        question(&stream::MAX_MSGS, "Stream Messages Limit"),
        question(&stream::MAX_MSGS_PER_SUBJECT, "Per Subject Messages Limit"),
        question(&stream::MAX_BYTES, "Total Stream Size"),
        question(&stream::MAX_AGE, "Message TTL").with_default("-1"),
        question(&stream::MAX_MSG_SIZE, "Max Message Size"),
        // Its default depends on the TTL.
        question(&stream::DUPLICATE_WINDOW, "Duplicate tracking time window (empty for up to 2m)")
            .with_default(""),
    ]
}

fn consumer_settings() -> Vec<Question> {
    vec![
        question(
            &consumer::DELIVER_POLICY,
            "Start policy (all, new, last, subject, 1h, msg sequence)",
        ),
        question(&consumer::ACK_POLICY, "Acknowledgment policy")
            .with_default("explicit")
            .among(["explicit", "all", "none"]),
        question(&consumer::REPLAY_POLICY, "Replay policy"),
        question(&consumer::FILTER_SUBJECTS, "Filter Stream by subjects (empty for all)"),
        question(&consumer::MAX_DELIVER, "Maximum Allowed Deliveries"),
        question(&consumer::MAX_ACK_PENDING, "Maximum Acknowledgments Pending").with_default("0"),
    ]
}

/// Returns the questions of `nats stream add`.
pub(super) fn stream_questions(invocation: &Invocation) -> Vec<Question> {
    let has_message_source = [stream::SUBJECTS, stream::MIRROR, stream::SOURCES]
        .iter()
        .any(|it| invocation.has_flag(it.flag.name));
    let essential = [
        invocation.arg(0).is_none().then(|| Question::argument("Stream Name")),
        (!has_message_source)
            .then(|| Question::flag("Subjects, such as orders.*", stream::SUBJECTS.flag.name)),
    ];
    questions(invocation, essential, stream_settings())
}

/// Returns the questions of `nats consumer add`, besides that for the stream.
pub(super) fn consumer_questions(invocation: &Invocation) -> Vec<Question> {
    let has_name = invocation.arg(1).is_some() || invocation.is_on("ephemeral");
    let has_kind = [consumer::PULL.name, consumer::DELIVER_SUBJECT.flag.name, "defaults"]
        .iter()
        .any(|flag| invocation.has_flag(flag));
    let target =
        || question(&consumer::DELIVER_SUBJECT, "Delivery target (empty for Pull Consumers)");
    let essential =
        [(!has_name).then(|| Question::argument("Consumer name")), (!has_kind).then(target)];
    questions(invocation, essential, consumer_settings())
}

/// Returns the essential questions and, if there are any, those for the other settings that a line lacks.
fn questions(
    invocation: &Invocation,
    essential: [Option<Question>; 2],
    mut rest: Vec<Question>,
) -> Vec<Question> {
    if invocation.has_flag("config") {
        return Vec::new();
    }
    let mut questions: Vec<Question> = essential.into_iter().flatten().collect();
    if !questions.is_empty() && !invocation.is_on("defaults") {
        questions.push(Question::defaults());
        rest.retain(|it| !matches!(it.purpose, Purpose::Flag(flag) if invocation.has_flag(flag)));
        questions.extend(rest);
    }
    questions
}

/// Returns the configuration in the file of `--config`, if the line has that flag. The file may also hold
/// the whole output of `info --json`.
pub(super) fn from_file<T: DeserializeOwned>(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
) -> HandlerResult<Option<T>> {
    let Some(path) = invocation.text("config") else { return Ok(None) };
    let Some(content) = invocation.file.as_ref().and_then(|file| file.bytes.as_ref()) else {
        run.prompt([Question::file(path)])?;
        let stop = run.fail(format!("open {path}: no such file or directory"));
        run.hint("Drop the file on the console first.");
        return Err(stop);
    };
    let parse = || -> Result<T, String> {
        let text = windtunnel_text::decode(content).map_err(|why| why.to_string())?;
        let whole = serde_json::from_str::<Value>(&text).ok();
        let inner = whole.as_ref().and_then(|info| info.get("config")).map(Value::to_string);
        go_json::from_slice(inner.unwrap_or(text).as_bytes()).map_err(|why| why.to_string())
    };
    parse().map(Some).map_err(|why| {
        let stop = run.fail(format!("invalid configuration in {path}: {why}"));
        // The console keeps the file, so the same line would not ask for it again.
        run.hint("Drop a corrected file on the console, or give --config a new name to paste one.");
        stop
    })
}
