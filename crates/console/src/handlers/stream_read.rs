//! `nats stream info`, `state`, `get` and `view`.

use bytes::Bytes;
use serde::Serialize;
use windtunnel_engine::kernel::Time;
use windtunnel_engine::nats::Headers;
use windtunnel_engine::nats::api::response::{MsgGetResponse, RawMessage, decode_base64};
use windtunnel_engine::nats::api::{ApiError, ClientTime, to_json_text};
use windtunnel_engine::nats::go_json::is_default;
use windtunnel_text::comma;

use super::message::{header_lines, print_body};
use super::run::ApiFailure;
use super::show::{Detail, ago, date, stream};
use super::stream::{ask_for_message, pick};
use super::{HandlerResult, HandlerRun, Invocation};
use crate::echo::LineBuilder;
use crate::format::{go_time, pretty_json};

/// The number of messages that `view` shows by default, and at most.
const DEFAULT_PAGE_SIZE: u64 = 10;
const MAX_PAGE_SIZE: u64 = 25;

/// The body of `STREAM.MSG.GET`.
#[derive(Default, Serialize)]
struct GetBody<'a> {
    #[serde(skip_serializing_if = "is_default")]
    seq: u64,
    #[serde(skip_serializing_if = "str::is_empty")]
    last_by_subj: &'a str,
    #[serde(skip_serializing_if = "str::is_empty")]
    next_by_subj: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    start_time: Option<ClientTime>,
}

/// `nats stream info`
pub(crate) fn info(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let detail = if invocation.is_on("state") { Detail::StateOnly } else { Detail::Full };
    print_info(run, invocation, detail)
}

/// `nats stream state`
pub(crate) fn state(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    print_info(run, invocation, Detail::StateOnly)
}

fn print_info(run: &mut HandlerRun<'_>, invocation: &Invocation, detail: Detail) -> HandlerResult {
    let info = pick(run, invocation, "could not request Stream info")?;
    run.print_json_or(&info, stream(&info, detail));
    Ok(())
}

/// `nats stream get`
pub(crate) fn get(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let seq = invocation.word(1).parse().unwrap_or(0u64);
    let last_for = invocation.text("last-for").unwrap_or_default();
    if seq == 0 && last_for.is_empty() {
        ask_for_message(run, invocation, "Message Sequence to retrieve")?;
        let stop = run.fail("no ID or subject specified");
        run.hint("Give a sequence, or --last-for with a subject.");
        return Err(stop);
    }
    let stream = pick(run, invocation, "could not load Stream")?;
    let name = &stream.config.name;
    let last_by_subj = if seq > 0 { "" } else { last_for };
    let request = GetBody { seq, last_by_subj, ..GetBody::default() };
    // The CLI calls the last message of a subject -1.
    let id = if seq > 0 { seq.to_string() } else { "-1".to_owned() };
    let message = match fetch(run, name, &request)? {
        Ok(message) => message,
        Err(why) => {
            let stop = run.fail(format!("could not retrieve {name}#{id}: {why}"));
            let state = &stream.state;
            run.hint(match state.messages {
                0 => format!("Stream {name} is empty."),
                _ => format!(
                    "Its first sequence is {}, and its last is {}.",
                    comma(state.first_seq.into()),
                    comma(state.last_seq.into())
                ),
            });
            return Err(stop);
        }
    };
    if invocation.is_on("json") {
        run.print_all(pretty_json(&message));
        return Ok(());
    }
    let RawMessage { subject, seq, time, .. } = &message;
    let received = go_time(&time.text());
    let age = ago(run.now(), *time);
    run.print(format!("Item: {name}#{seq} received {received} ({age}) on Subject {subject}"));
    run.print("");
    let headers = headers(&message);
    if !headers.is_empty() {
        run.print("Headers:");
        run.print_all(headers.iter().map(|header| format!("  {header}")));
        run.print("");
    }
    print_body(run, &text(&message));
    Ok(())
}

/// `nats stream view`
pub(crate) fn view(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let size = invocation.word(1).parse().unwrap_or(DEFAULT_PAGE_SIZE).clamp(1, MAX_PAGE_SIZE);
    let stream = pick(run, invocation, "could not load Stream")?;
    let name = &stream.config.name;
    let state = &stream.state;
    let filter = invocation.text("subject").unwrap_or(">");
    let start = invocation.unsigned("id").unwrap_or(1);
    let mut seq = start.max(state.first_seq).max(1);
    let mut since = invocation
        .span("since")
        .map(|ago| ClientTime::from(Time(run.now().nanos().saturating_sub(ago.as_nanos()))));
    for _ in 0..size {
        if state.messages == 0 || seq > state.last_seq {
            break;
        }
        let start_time = since.take();
        let request = GetBody {
            seq: if start_time.is_some() { 0 } else { seq },
            next_by_subj: filter,
            start_time,
            ..GetBody::default()
        };
        let message = match fetch(run, name, &request)? {
            Ok(message) => message,
            Err(ApiFailure::Server(error)) if error == ApiError::NO_MESSAGE_FOUND => {
                // No later message matches, so this is the end of the data.
                seq = u64::MAX;
                break;
            }
            Err(why) => return Err(run.fail(why)),
        };
        seq = message.seq.saturating_add(1);
        if invocation.is_on("raw") {
            run.print(text(&message));
            continue;
        }
        let RawMessage { subject, seq, time, .. } = &message;
        run.print(format!("[{seq}] Subject: {subject} Received: {}", date(*time)));
        let headers = headers(&message);
        if !headers.is_empty() {
            run.print("");
            run.print_all(headers.iter().map(|header| format!("  {header}")));
        }
        print_body(run, &text(&message));
        if *seq == state.last_seq {
            break;
        }
    }
    if state.messages == 0 || seq > state.last_seq {
        run.log("Reached apparent end of data");
        return Ok(());
    }
    let line = LineBuilder::new("nats stream view")
        .arg(name)
        .arg(&size.to_string())
        .flag("--id", &seq.to_string())
        .optional_flag("--subject", invocation.text("subject"))
        .build();
    run.hint(format!("Next page: `{line}`"));
    Ok(())
}

fn fetch(
    run: &mut HandlerRun<'_>,
    stream: &str,
    request: &GetBody<'_>,
) -> HandlerResult<Result<RawMessage, ApiFailure>> {
    let got: Result<MsgGetResponse, ApiFailure> =
        run.try_api(&format!("STREAM.MSG.GET.{stream}"), to_json_text(request))?;
    Ok(got.and_then(|got| {
        got.message.ok_or_else(|| ApiFailure::Other("no message in the reply".to_owned()))
    }))
}

fn text(message: &RawMessage) -> String {
    let bytes = message.data.as_deref().and_then(decode_base64).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

fn headers(message: &RawMessage) -> Vec<String> {
    let block = message.hdrs.as_deref().and_then(decode_base64).map(Bytes::from);
    header_lines(block.map(Headers::from_block).as_ref())
}
