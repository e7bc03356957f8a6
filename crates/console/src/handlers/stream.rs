//! Finds the stream that a command names, and other common steps of stream commands.

use windtunnel_engine::nats::api::StreamInfo;
use windtunnel_engine::nats::api::response::StreamNamesResponse;

use super::run::ApiFailure;
use super::{HandlerResult, HandlerRun, Invocation};
use crate::format::quoted;
use crate::question::Question;
use crate::suggest::nearest;

/// Returns the info of the stream named by a line.
///
/// As the real CLI does, it first requests that info; if this fails, it lists all streams to find out whether
/// the stream is missing or could not answer. `load_error` begins the error message in the latter case.
pub(super) fn pick(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    load_error: &str,
) -> HandlerResult<StreamInfo> {
    let name = invocation.word(0);
    pick_named(run, name, "could not pick a Stream to operate on", load_error)
}

/// Like [`pick`], for a given name. `missing_error` begins the error message if there is no such stream.
pub(super) fn pick_named(
    run: &mut HandlerRun<'_>,
    name: &str,
    missing_error: &str,
    load_error: &str,
) -> HandlerResult<StreamInfo> {
    if !name.is_empty()
        && let Ok(info) = info(run, name)?
    {
        return Ok(info);
    }
    let known = stream_names(run, missing_error, "")?;
    if known.iter().any(|known| known == name) {
        let again = info(run, name)?;
        return run.check(load_error, again);
    }
    let stop = if name.is_empty() {
        run.select("Select a Stream", &known)?;
        if run.has_terminal() {
            return Err(run.fail(format!("{missing_error}: no Streams are defined")));
        }
        run.fail(format!(
            "{missing_error}: cannot pick a Stream without a terminal and no Stream name supplied"
        ))
    } else {
        run.fail(format!("{missing_error}: unknown stream {}", quoted(name)))
    };
    match nearest(name, known.iter().map(String::as_str)) {
        Some(near) => run.hint(format!("Did you mean {near}?")),
        None if known.is_empty() => run.hint("There are no streams."),
        None => run.hint(format!("The streams are {}.", known.join(", "))),
    }
    Err(stop)
}

/// Requests the names of the streams. `context` precedes an error.
pub(super) fn stream_names(
    run: &mut HandlerRun<'_>,
    context: &str,
    body: &str,
) -> HandlerResult<Vec<String>> {
    let names: StreamNamesResponse = run.api(context, "STREAM.NAMES", body)?;
    Ok(names.streams.unwrap_or_default())
}

/// Requests the info of a stream.
pub(super) fn info(
    run: &mut HandlerRun<'_>,
    name: &str,
) -> HandlerResult<Result<StreamInfo, ApiFailure>> {
    // A name with other characters would change the request's subject; the CLI rejects it, too.
    if !is_token(name) {
        return Ok(Err(ApiFailure::Other(format!("{} is not a valid stream name", quoted(name)))));
    }
    run.try_api(&format!("STREAM.INFO.{name}"), "")
}

/// Returns whether a name is a single valid token of a subject.
pub(super) fn is_token(name: &str) -> bool {
    let forbidden = |c: char| c.is_whitespace() || c.is_control() || ".*>/\\".contains(c);
    !name.is_empty() && !name.contains(forbidden)
}

/// Asks for confirmation with this text, unless the line has `--force`.
pub(super) fn confirm(run: &mut HandlerRun<'_>, text: &str) -> HandlerResult {
    run.confirm("could not obtain confirmation: ", text)
}

/// Asks for one of the buckets whose streams have this prefix, if there is someone to ask.
pub(super) fn select_bucket(run: &mut HandlerRun<'_>, prefix: &str) -> HandlerResult {
    if !run.has_terminal() {
        return Ok(());
    }
    let streams = stream_names(run, "", "")?;
    let buckets: Vec<&str> = streams.iter().filter_map(|name| name.strip_prefix(prefix)).collect();
    run.select("Select a Bucket", &buckets)?;
    Err(run.fail("no buckets found"))
}

/// Asks for the stream and the sequence of a message, if a line lacks them and there is someone to ask.
pub(super) fn ask_for_message(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    text: &str,
) -> HandlerResult {
    if run.has_terminal() && invocation.arg(1).is_none() {
        pick(run, invocation, "could not load Stream")?;
        run.prompt([Question::argument(text)])?;
    }
    Ok(())
}
