//! `nats stream add`, `edit`, `seal`, `rm`, `purge` and `rmm`.

use serde::Serialize;
use serde_json::json;
use windtunnel_engine::nats::api::response::{StreamPurgeResponse, SuccessResponse};
use windtunnel_engine::nats::api::{StreamConfig, StreamInfo, to_json_text};

use super::config::{apply, defaults};
use super::differences::print_differences;
use super::settings::{from_file, stream_questions};
use super::show::Detail;
use super::stream::{ask_for_message, confirm, info, is_token, pick};
use super::{HandlerResult, HandlerRun, Invocation, show};
use crate::echo::LineBuilder;
use crate::format::pretty_json;

/// `nats stream add`
pub(crate) fn add(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    if let Some(mut config) = from_file::<StreamConfig>(run, invocation)? {
        config.metadata.retain(|name, _| !name.starts_with("_nats."));
        config.name = invocation.arg(0).map_or(config.name, str::to_owned);
        return create(run, invocation, config);
    }
    run.prompt(stream_questions(invocation))?;
    let Some(name) = invocation.arg(0) else {
        let stop = run.fail("invalid input: cannot prompt for user input without a terminal");
        run.hint("Give the stream a name: `nats stream add ORDERS --subjects 'orders.>'`");
        return Err(stop);
    };
    create(run, invocation, defaults(name, invocation))?;
    if !invocation.is_on("defaults") {
        run.hint("All other settings have their defaults. The real CLI asks for them.");
    }
    Ok(())
}

/// `nats stream copy`
pub(crate) fn copy(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let source = pick(run, invocation, "could not request Stream configuration")?;
    let mut config = StreamConfig::clone(&source.config);
    config.metadata.retain(|name, _| !name.starts_with("_nats."));
    invocation.word(1).clone_into(&mut config.name);
    create(run, invocation, config)
}

/// Creates a stream with a configuration, changed according to the flags, and shows it.
fn create(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    mut config: StreamConfig,
) -> HandlerResult {
    if !is_token(&config.name) {
        let quoted = crate::format::quoted(&config.name);
        return Err(
            run.fail(format!("could not create Stream: {quoted} is not a valid stream name"))
        );
    }
    run.check("", apply(&mut config, invocation))?;
    let name = &config.name;
    let endpoint = format!("STREAM.CREATE.{name}");
    let created: StreamInfo =
        run.api("could not create Stream", &endpoint, to_json_text(&config))?;
    if !invocation.is_on("json") {
        run.print(format!("Stream {name} was created"));
        run.print("");
    }
    print_info(run, invocation, &created, Detail::Full);
    Ok(())
}

/// `nats stream edit`
pub(crate) fn edit(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let stream = pick(run, invocation, "could not request Stream configuration")?;
    let name = stream.config.name.as_str();
    let mut old = StreamConfig::clone(&stream.config);
    old.metadata.retain(|name, _| !name.starts_with("_nats."));
    let mut new = from_file(run, invocation)?.unwrap_or_else(|| old.clone());
    new.metadata.retain(|name, _| !name.starts_with("_nats."));
    name.clone_into(&mut new.name);
    let applied = apply(&mut new, invocation);
    run.check(&format!("could not create new configuration for Stream {name}"), applied)?;
    if !print_differences(run, &old, &new) || invocation.is_on("dry-run") {
        return Ok(());
    }
    confirm(run, &format!("Really edit Stream {name}"))?;
    let updated = update(run, &format!("could not edit Stream {name}"), &new)?;
    if !invocation.is_on("json") {
        run.print(format!("Stream {name} was updated"));
        run.print("");
    }
    print_info(run, invocation, &updated, Detail::Full);
    Ok(())
}

/// `nats stream seal`
pub(crate) fn seal(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let stream = pick(run, invocation, "could not seal Stream")?;
    confirm(run, &format!("Really seal Stream {} permanently", stream.config.name))?;
    let mut config = StreamConfig::clone(&stream.config);
    config.metadata.retain(|name, _| !name.starts_with("_nats."));
    config.sealed = true;
    let current = update(run, "could not seal Stream", &config)?;
    print_info(run, invocation, &current, Detail::Full);
    Ok(())
}

/// `nats stream rm`
pub(crate) fn rm(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    if !invocation.is_on("force") {
        let stream = pick(run, invocation, "could not remove Stream")?;
        return confirm(run, &format!("Really delete Stream {}", stream.config.name));
    }
    let Some(name) = invocation.arg(0).filter(|name| is_token(name)) else {
        return Err(run.fail("--force requires a stream name"));
    };
    run.api::<SuccessResponse>("", &format!("STREAM.DELETE.{name}"), "")?;
    run.hint(format!("Stream {name} was removed. (The real CLI prints nothing.)"));
    Ok(())
}

/// `nats stream purge`
pub(crate) fn purge(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    #[derive(Serialize)]
    struct Body<'a> {
        #[serde(skip_serializing_if = "Option::is_none")]
        seq: Option<i64>,
        #[serde(skip_serializing_if = "Option::is_none")]
        filter: Option<&'a str>,
        #[serde(skip_serializing_if = "Option::is_none")]
        keep: Option<i64>,
    }
    let stream = pick(run, invocation, "could not purge Stream")?;
    confirm(run, &format!("Really purge Stream {}", stream.config.name))?;
    let given = |flag| invocation.number(flag).filter(|n| *n > 0);
    let body = Body { seq: given("seq"), filter: invocation.text("subject"), keep: given("keep") };
    if body.seq.is_some() && body.keep.is_some() {
        return Err(run.fail("sequence and keep cannot be combined when purging"));
    }
    let purges_everything = body.seq.is_none() && body.keep.is_none() && body.filter.is_none();
    let name = &stream.config.name;
    let body = if purges_everything { String::new() } else { to_json_text(&body) };
    let endpoint = format!("STREAM.PURGE.{name}");
    let purged = run.api::<StreamPurgeResponse>("could not purge Stream", &endpoint, body)?.purged;
    run.print(format!("Purged {purged} messages from {name}"));
    run.print("");
    let current = info(run, name)?;
    let current = run.check("", current)?;
    print_info(run, invocation, &current, Detail::StateOnly);
    Ok(())
}

/// `nats stream rmm`
pub(crate) fn rmm(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    ask_for_message(run, invocation, "Message Sequence to remove")?;
    let Some(seq) = invocation.word(1).parse::<u64>().ok().filter(|seq| *seq > 0) else {
        let stop = run.fail("positive message ID required");
        let name = invocation.arg(0).unwrap_or("ORDERS");
        let line = LineBuilder::new("nats stream rmm").arg(name).arg("5").add("-f").build();
        run.hint(format!("Give the message's sequence number: {line}"));
        return Err(stop);
    };
    let stream = pick(run, invocation, "could not load Stream")?;
    confirm(run, &format!("Really remove message {seq} from Stream {}", stream.config.name))?;
    let name = &stream.config.name;
    let endpoint = format!("STREAM.MSG.DELETE.{name}");
    run.api::<SuccessResponse>("", &endpoint, to_json_text(&json!({ "seq": seq })))?;
    run.hint(format!("Message {seq} of {name} was removed. (The real CLI prints nothing.)"));
    Ok(())
}

/// Sends a new configuration, and then requests the stream's info. `context` precedes an error.
fn update(
    run: &mut HandlerRun<'_>,
    context: &str,
    config: &StreamConfig,
) -> HandlerResult<StreamInfo> {
    let name = &config.name;
    run.api::<StreamInfo>(context, &format!("STREAM.UPDATE.{name}"), to_json_text(config))?;
    let current = info(run, name)?;
    run.check("", current)
}

fn print_info(
    run: &mut HandlerRun<'_>,
    invocation: &Invocation,
    info: &StreamInfo,
    detail: Detail,
) {
    if invocation.is_on("json") {
        run.print_all(pretty_json(info));
    } else {
        run.print_report(show::stream(info, detail));
    }
}
