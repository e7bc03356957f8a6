//! `nats consumer add`, `copy`, `edit` and `rm`.

use serde::Serialize;
use windtunnel_engine::nats::api::response::SuccessResponse;
use windtunnel_engine::nats::api::{ConsumerConfig, ConsumerInfo, to_json_text};
use windtunnel_engine::nats::subject;

use super::{config, load, pick, pick_stream, show};
use crate::echo::LineBuilder;
use crate::format::pretty_json;
use crate::handlers::differences::print_differences;
use crate::handlers::settings::{consumer_questions, from_file};
use crate::handlers::show::Detail;
use crate::handlers::stream::{confirm, is_token};
use crate::handlers::{HandlerResult, HandlerRun, Invocation};

/// The CLI's words before the server's error.
const CREATE_FAILED: &str = "Consumer creation failed";

/// `nats consumer add`
pub(crate) fn add(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let questions = consumer_questions(invocation);
    if run.has_terminal() && !questions.is_empty() {
        // Ask for the stream first: it is the first argument, and the other answers are of no use without it.
        pick_stream(run, invocation)?;
        run.prompt(questions)?;
    }
    let file = from_file::<ConsumerConfig>(run, invocation)?;
    let name = invocation.word(1);
    if name.is_empty() && !invocation.is_on("ephemeral") && file.is_none() {
        let why = "cannot prompt for user input without a terminal";
        let stop = run.fail(format!("could not request durable name: {why}"));
        let stream = invocation.arg(0).unwrap_or("ORDERS");
        let line =
            LineBuilder::new("nats consumer add").arg(stream).arg("worker").add("--pull").build();
        run.hint(format!("Give the consumer a name: `{line}`"));
        return Err(stop);
    }
    if !name.is_empty() && !is_token(name) {
        return Err(run.fail("durable name can not contain '.', '*', '>'"));
    }
    let mut new = config::defaults(name, invocation);
    if let Some(file) = &file {
        new = match name {
            "" if file.name.is_empty() => with_name(file, &file.durable_name),
            "" => without_server_metadata(file),
            name => with_name(file, name),
        };
    }
    run.check("", config::apply_to_new(&mut new, invocation, run.now()))?;
    let stream = pick_stream(run, invocation)?.config.name.clone();
    let created = create(run, CREATE_FAILED, &stream, &new)?;
    print_info(run, invocation, &created);
    if !invocation.is_on("defaults") && file.is_none() {
        run.hint("All other settings have their defaults. The real CLI asks for them.");
    }
    Ok(())
}

/// `nats consumer copy`
pub(crate) fn copy(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let stream = pick_stream(run, invocation)?.config.name.clone();
    let source = load(run, &stream, invocation.word(1))?;
    let source = run.check("could not load source Consumer", source)?;
    let name = invocation.word(2);
    if !is_token(name) {
        return Err(run.fail("durable name can not contain '.', '*', '>'"));
    }
    let mut new = without_server_metadata(&source.config);
    new.name = name.to_owned();
    new.durable_name = if invocation.is_on("ephemeral") { String::new() } else { name.to_owned() };
    if invocation.is_on("pull") {
        new.max_waiting = 0;
        new.idle_heartbeat = 0;
        new.flow_control = false;
    }
    if invocation.is_on("pull")
        || !invocation.has_flag("target")
        || !invocation.has_flag("deliver-group")
    {
        new.deliver_group.clear();
    }
    run.check("", config::apply_to_new(&mut new, invocation, run.now()))?;
    let created = create(run, CREATE_FAILED, &stream, &new)?;
    print_info(run, invocation, &created);
    Ok(())
}

/// `nats consumer edit`
pub(crate) fn edit(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    let consumer = pick(run, invocation)?;
    let name = consumer.name.as_str();
    if !consumer.config.is_durable() {
        return Err(run.fail("only durable consumers can be edited"));
    }
    let old = without_server_metadata(&consumer.config);
    let file = from_file::<ConsumerConfig>(run, invocation)?;
    let mut new = file.map_or_else(|| old.clone(), |file| with_name(&file, name));
    let applied = config::apply(&mut new, invocation);
    run.check(&format!("could not create new configuration for Consumer {name}"), applied)?;
    if !new.backoff.is_empty() && new.ack_wait != old.ack_wait {
        return Err(run.fail("consumers with backoff policies do not support editing Ack Wait"));
    }
    if !print_differences(run, &old, &new) || invocation.is_on("dry-run") {
        return Ok(());
    }
    confirm(run, &format!("Really edit Consumer {} > {name}", consumer.stream_name))?;
    let updated = create(run, CREATE_FAILED, &consumer.stream_name, &new)?;
    print_info(run, invocation, &updated);
    Ok(())
}

/// `nats consumer rm`
pub(crate) fn rm(run: &mut HandlerRun<'_>, invocation: &Invocation) -> HandlerResult {
    if !invocation.is_on("force") {
        let ConsumerInfo { stream_name: stream, name, .. } = pick(run, invocation)?;
        return confirm(run, &format!("Really delete Consumer {stream} > {name}"));
    }
    let names =
        (invocation.arg(0).filter(|s| is_token(s)), invocation.arg(1).filter(|s| is_token(s)));
    let (Some(stream), Some(name)) = names else {
        return Err(run.fail("--force requires a stream and consumer name"));
    };
    run.api::<SuccessResponse>("", &format!("CONSUMER.DELETE.{stream}.{name}"), "")?;
    run.hint(format!("Consumer {stream} > {name} was removed. (The real CLI prints nothing.)"));
    Ok(())
}

/// Sends a configuration; an existing consumer of that name is updated. `context` precedes an error.
fn create(
    run: &mut HandlerRun<'_>,
    context: &str,
    stream: &str,
    config: &ConsumerConfig,
) -> HandlerResult<ConsumerInfo> {
    #[derive(Serialize)]
    struct Body<'a> {
        stream_name: &'a str,
        config: &'a ConsumerConfig,
    }
    let mut endpoint = format!("CONSUMER.CREATE.{stream}");
    if !config.name.is_empty() {
        endpoint.extend([".", &config.name]);
        // A single filter is part of the subject, so that permissions can depend on it.
        if subject::is_valid_pattern(&config.filter_subject) {
            endpoint.extend([".", &config.filter_subject]);
        }
    }
    let body = to_json_text(&Body { stream_name: stream, config });
    run.api(context, &endpoint, body)
}

/// Returns a configuration without the server's own metadata.
fn without_server_metadata(config: &ConsumerConfig) -> ConsumerConfig {
    let mut config = config.clone();
    config.metadata.retain(|name, _| !name.starts_with("_nats."));
    config
}

/// Returns a configuration for the durable consumer of this name.
fn with_name(config: &ConsumerConfig, name: &str) -> ConsumerConfig {
    ConsumerConfig {
        name: name.to_owned(),
        durable_name: name.to_owned(),
        ..without_server_metadata(config)
    }
}

fn print_info(run: &mut HandlerRun<'_>, invocation: &Invocation, info: &ConsumerInfo) {
    if invocation.is_on("json") {
        run.print_all(pretty_json(info));
    } else {
        run.print_report(show::consumer(info, Detail::Full));
    }
}
