//! The engine's streams before and after a call, and the call's answer, as JSON.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value, json};
use windtunnel_engine::client::kv::{KvResult, OpKind};
use windtunnel_engine::client::object::ObjectResult;
use windtunnel_engine::client::{Activity, App, Behaviour, Call, CallOutcome, Client, OpRecord};
use windtunnel_engine::nats::{Headers, Message};
use windtunnel_engine::world::World;
use windtunnel_samples::{Code, Language};

/// Returns the streams of two worlds that concern a sample: those that it names, those that differ between
/// the worlds, and their origins. The others would only slow the test.
pub(super) fn streams(code: &Code, shows: &Value, worlds: [&World; 2]) -> [Vec<Value>; 2] {
    let [now, before] = worlds.map(all_streams);
    let text = Language::ALL.map(|language| code.text(language)).concat();
    let name = |stream: &Value| stream["config"]["name"].as_str().unwrap_or_default().to_owned();
    let mut names = Vec::new();
    for stream in now.iter().chain(&before) {
        let own = name(stream);
        let short = own.trim_start_matches("KV_").trim_start_matches("OBJ_");
        let is_named =
            [own.as_str(), short].iter().any(|name| text.contains(&format!("\"{name}\"")));
        let has_changed = !now.contains(stream) || !before.contains(stream);
        let is_made = matches!(shows["kind"].as_str(), Some("Call" | "App"));
        if is_named || (has_changed && is_made) || shows["kind"] == "Publish" {
            let config = &stream["config"];
            let origins =
                config["sources"].as_array().into_iter().flatten().chain([&config["mirror"]]);
            names.extend(origins.filter_map(|origin| origin["name"].as_str()).map(str::to_owned));
            names.push(own);
        }
    }
    [now, before]
        .map(|all| all.into_iter().filter(|stream| names.contains(&name(stream))).collect())
}

/// Returns the streams of a world with their messages and consumers.
fn all_streams(world: &World) -> Vec<Value> {
    let parsed = |text: Option<String>| {
        serde_json::from_str::<Value>(&text.unwrap_or_default()).unwrap_or_default()
    };
    let views = world.streams();
    let described = views.iter().map(|view| {
        let mut consumers = Vec::new();
        let mut pauses = Map::new();
        for consumer in world.consumers_of(view.cluster, view.name) {
            let info = parsed(world.consumer_info_json(view.cluster, view.name, consumer.name));
            if info["paused"] == true {
                pauses.insert(consumer.name.to_string(), info["pause_remaining"].clone());
            }
            consumers.push(info["config"].clone());
        }
        let messages: Vec<Value> = view
            .best()
            .into_iter()
            .flat_map(|best| best.stream.store().iter_from(0))
            .map(|message| {
                let headers = message.headers.iter().flat_map(Headers::iter);
                json!({
                    "seq": message.seq,
                    "subject": &*message.subject,
                    "headers": headers.collect::<Vec<_>>(),
                    "data": STANDARD.encode(&message.payload),
                })
            })
            .collect();
        json!({
            "cluster": &world.topology().clusters[view.cluster].name,
            "config": parsed(world.stream_info_json(view.cluster, view.name))["config"],
            "consumers": consumers,
            "pauses": pauses,
            "messages": messages,
        })
    });
    described.collect()
}

pub(super) fn has_timed_out(op: &OpRecord) -> bool {
    matches!(op.outcome.as_deref(), Some(CallOutcome::TimedOut { .. }))
}

/// Returns what a program must do if the engine's call has this record:
///
/// - `prints`: texts that its output has;
/// - `reads`: the stream of which it prints nothing else;
/// - `listens`: the subjects on which it waits for more;
/// - `goes_on`: whether it runs until it is stopped;
/// - `fails`: whether the server refuses it.
pub(super) fn answer(record: &OpRecord) -> Value {
    let body = |message: &Message| String::from_utf8_lossy(&message.payload).into_owned();
    let outcome = record.outcome.as_deref();
    let prints: Vec<String> = match (&*record.call, outcome) {
        (_, Some(CallOutcome::Kv(Ok(KvResult::Entry(entry))))) => vec![entry.text()],
        (_, Some(CallOutcome::Kv(Ok(KvResult::Entries(entries))))) => {
            entries.iter().map(|entry| entry.text()).collect()
        }
        (_, Some(CallOutcome::Kv(Ok(KvResult::Keys(keys))))) => {
            keys.iter().map(ToString::to_string).collect()
        }
        (_, Some(CallOutcome::Object(Ok(ObjectResult::List(objects))))) => {
            objects.iter().map(|(object, _)| object.name.clone()).collect()
        }
        (_, Some(CallOutcome::Fetched { messages, .. })) => messages.iter().map(body).collect(),
        (Call::Request { .. }, Some(CallOutcome::Replies(replies))) => {
            replies.iter().map(body).collect()
        }
        (Call::Api { .. }, Some(CallOutcome::Replies(replies))) => {
            replies.iter().filter_map(stored_text).collect()
        }
        (Call::Kv(_) | Call::Ordered { .. }, None) => {
            record.received.iter().map(|(_, message)| body(message)).collect()
        }
        _ => Vec::new(),
    };
    let (reads, listens) = match &*record.call {
        Call::Subscribe { subject, .. } => (None, Some(subject.clone())),
        Call::Ordered { stream, filters, .. } => (Some(stream.clone()), filters.first().cloned()),
        Call::Kv(op) if op.act == OpKind::Watch => {
            let pattern = op.keys.first().map_or(">", String::as_str);
            (Some(op.stream()), Some(format!("$KV.{}.{pattern}", op.bucket)))
        }
        Call::Kv(op) if !op.act.writes() => (Some(op.stream()), None),
        _ => (None, None),
    };
    let fails =
        outcome.is_some_and(|it| it.error().is_some() || matches!(it, CallOutcome::Kv(Err(_))));
    let goes_on = outcome.is_none();
    json!({ "prints": prints, "reads": reads, "listens": listens, "goes_on": goes_on, "fails": fails })
}

/// Returns the payload of the message in an answer to a request for one.
fn stored_text(reply: &Message) -> Option<String> {
    let reply: Value = serde_json::from_slice(&reply.payload).ok()?;
    String::from_utf8(STANDARD.decode(reply["message"]["data"].as_str()?).ok()?).ok()
}

/// Returns the same for an app. One that only reads has one open call.
pub(super) fn answer_of_app(client: &Client, app: &App) -> Value {
    let mut open = client.ops().map(|(_, op)| op).filter(|op| op.part_of.is_none());
    if !matches!(**app.behaviour(), Behaviour::Worker(_))
        && let Some(record) = open.find(|op| op.runs_until_cancelled())
    {
        return answer(record);
    }
    json!({ "goes_on": !matches!(client.activity(), Some(Activity::Done)) })
}
