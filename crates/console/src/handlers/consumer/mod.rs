//! `nats consumer …`: finds the consumer that a command names, and runs the handlers.

pub(crate) mod change;
mod config;
pub(crate) mod list;
mod show;
pub(crate) mod state;
pub(crate) mod take;

use windtunnel_engine::nats::api::{ConsumerInfo, ConsumerNamesResponse, StreamInfo};

use super::run::ApiFailure;
use super::stream::{is_token, pick_named};
use super::{HandlerResult, HandlerRun, Invocation};
use crate::format::quoted;
use crate::suggest::nearest;

/// Returns the info of the stream named by a line.
fn pick_stream(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult<StreamInfo> {
    let name = invocation.word(0);
    pick_named(run, name, "could not select Stream", "could not load Stream")
}

/// Returns the info of the consumer named by a line.
///
/// As the real CLI does, it first requests that info; if this fails, it lists the streams and consumers to
/// find out what is wrong.
pub(super) fn pick(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
) -> HandlerResult<ConsumerInfo> {
    let name = invocation.word(1);
    if let Some(stream) = invocation.arg(0)
        && !name.is_empty()
        && let Ok(info) = load(run, stream, name)?
    {
        return Ok(info);
    }
    let stream = pick_stream(run, invocation)?.config.name.clone();
    let endpoint = format!("CONSUMER.NAMES.{stream}");
    let known =
        run.api::<ConsumerNamesResponse>("could not select Consumer", &endpoint, "")?.consumers;
    if known.iter().any(|known| known == name) {
        let again = load(run, &stream, name)?;
        return run.check(&format!("could not load Consumer {stream} > {name}"), again);
    }
    if name.is_empty() {
        run.select("Select a Consumer", &known)?;
    }
    let why = match name {
        "" if run.has_terminal() => "no Consumers are defined".to_owned(),
        "" => "cannot pick a Consumer without a terminal and no Consumer name supplied".to_owned(),
        name => format!("unknown consumer {} > {}", quoted(&stream), quoted(name)),
    };
    let stop = run.fail(format!("could not select Consumer: {why}"));
    match nearest(name, known.iter().map(String::as_str)) {
        Some(near) => run.hint(format!("Did you mean {near}?")),
        None if known.is_empty() => run.hint(format!("Stream {stream} has no consumers.")),
        None => run.hint(format!("The consumers of {stream} are {}.", known.join(", "))),
    }
    Err(stop)
}

/// Requests the info of a consumer.
pub(super) fn load(
    run: &mut HandlerRun<'_>,
    stream: &str,
    name: &str,
) -> HandlerResult<Result<ConsumerInfo, ApiFailure>> {
    for (what, name) in [("stream", stream), ("consumer", name)] {
        if !is_token(name) {
            let why = format!("{} is not a valid {what} name", quoted(name));
            return Ok(Err(ApiFailure::Other(why)));
        }
    }
    run.try_api(&format!("CONSUMER.INFO.{stream}.{name}"), "")
}
