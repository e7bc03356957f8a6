//! The call that a client made, as code.

use serde_json::{Value, json};

use windtunnel_engine::client::{
    API_TIMEOUT, Answer, Call as ClientCall, CallOutcome, Client, Deliver, Dialect, OpId, OpRecord,
    kv, object,
};
use windtunnel_engine::kernel::{ProcId, Span, Time};
use windtunnel_engine::nats::api::{MsgDeleteRequest, MsgGetRequest};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::World;

use super::Language;
use super::apps::ordered_read;
use super::build::{
    PublishKind, consumer_call, key_code, message, publish, purge, sent, stream_call, subscribe,
    wait, work,
};
use super::calls::{Call, bucket, consumer as pull, core, object as store, stream as js};
use super::code::Code;
use super::configure::{api_request, consumer, on_stream, pause_end, stream_or_store, text};
use super::snippet::{KeyCall, ObjectCall, WorkAnswer};
use super::value::CallValue;

/// The last call of a client.
struct LastCall<'a> {
    record: &'a OpRecord,
    /// None if it cannot be shown.
    code: Option<Code>,
}

/// A call that a person made.
#[derive(Debug, Clone)]
pub struct MadeCall<'a> {
    /// The client that made it.
    pub client: ProcId,
    /// Its record in that client, which has its outcome.
    pub record: &'a OpRecord,
    /// The call as code.
    pub code: Code,
}

/// Returns the last call that a person made with any client.
pub fn latest_call(world: &World) -> Option<MadeCall<'_>> {
    let last_calls =
        world.clients().filter_map(|(process, _, client)| Some((process, last_call(client)?)));
    // Of two calls at the same time, the subscription was the earlier one, because starting it lets no time
    // pass.
    let (client, LastCall { record, code }) = last_calls
        .max_by_key(|(_, call)| (call.record.started, !call.record.runs_until_cancelled()))?;
    Some(MadeCall { client, record, code: located(world, client, code?) })
}

/// Returns the code of [`latest_call`].
pub fn latest(world: &World) -> Option<Code> {
    latest_call(world).map(|call| call.code)
}

/// Returns the code with the region where the call was made.
fn located(world: &World, client: ProcId, code: Code) -> Code {
    let cluster = match &code.domain {
        Some(domain) => world.cluster_with_domain(domain),
        None => world.cluster_of(client),
    };
    code.in_cluster(world, cluster)
}

/// Returns the last call that a person made with one client.
pub fn latest_of(world: &World, process: ProcId) -> Option<Code> {
    let client = world.client(process)?;
    Some(located(world, process, last_call(client)?.code?))
}

/// Returns the last call that a person made with a client. It skips the reads that the CLI makes after a
/// change, and reads that have no code.
fn last_call(client: &Client) -> Option<LastCall<'_>> {
    let calls = client.ops().rev();
    let mut calls = calls.filter(|(_, op)| op.part_of.is_none() && !op.own).peekable();
    while let Some((id, op)) = calls.next() {
        // The CLI shows a stream that it has changed, and the page asks why no message came.
        let is_extra = |before: &OpRecord| {
            is_info_after_change(&before.call, &op.call)
                || is_info_after_empty_pull(before, &op.call)
        };
        if calls.peek().is_some_and(|(_, before)| is_extra(before)) {
            continue;
        }
        // After a leader steps down, the CLI asks for the state until there is another leader.
        let asked = name_after(&op.call, ".INFO.");
        let cause = calls.clone().find(|(_, before)| name_after(&before.call, ".INFO.").is_none());
        let changed = cause.and_then(|(_, cause)| name_after(&cause.call, ".STEPDOWN."));
        if asked.is_some() && asked == changed {
            continue;
        }
        // `nats kv revert` gets the old value, writes it again, and shows the history.
        let acts = calls.clone().take(2).map(|(_, op)| act_of(&op.call));
        let read = calls.clone().nth(1).map(|(_, op)| &*op.call);
        if act_of(&op.call) == Some(kv::OpKind::History)
            && acts.eq([Some(kv::OpKind::Update), Some(kv::OpKind::Get)])
            && matches!(read, Some(ClientCall::Kv(get)) if get.revision.is_some())
        {
            continue;
        }
        let code = code_of(client, id, op);
        if code.is_some() || !is_read(&op.call) {
            return Some(LastCall { record: op, code });
        }
    }
    None
}

/// Returns the operation on a key-value bucket, if the call is one.
fn act_of(call: &ClientCall) -> Option<kv::OpKind> {
    match call {
        ClientCall::Kv(op) => Some(op.act),
        _ => None,
    }
}

/// Returns whether a call changes nothing.
fn is_read(call: &ClientCall) -> bool {
    match call {
        ClientCall::Api { subject, .. } => {
            // A stream may have such a name too.
            let request = endpoint(subject).map_or("", |(_, request)| request);
            request.split('.').take(2).any(|token| matches!(token, "INFO" | "LIST" | "NAMES"))
        }
        ClientCall::Kv(op) => {
            matches!(op.act, kv::OpKind::Status | kv::OpKind::Buckets | kv::OpKind::Entries)
        }
        ClientCall::Object(op) => op.act == object::OpKind::Status,
        ClientCall::Ordered { .. } | ClientCall::Cancel { .. } => true,
        _ => false,
    }
}

/// Returns what follows these tokens in the subject of a call to the JetStream API: the name of a stream, or
/// that of a consumer after it.
fn name_after<'a>(call: &'a ClientCall, tokens: &str) -> Option<&'a str> {
    match call {
        ClientCall::Api { subject, .. } => subject.split_once(tokens).map(|(_, name)| name),
        _ => None,
    }
}

/// Returns whether a call only asks for the state of the stream that the one before has changed.
fn is_info_after_change(before: &ClientCall, call: &ClientCall) -> bool {
    let (ClientCall::Api { subject, .. }, ClientCall::Api { subject: before, .. }) = (call, before)
    else {
        return false;
    };
    const INFO: &str = "STREAM.INFO.";
    let (Some((domain, asked)), Some((other, before))) = (endpoint(subject), endpoint(before))
    else {
        return false;
    };
    let is_change = domain == other && !before.starts_with(INFO);
    if !is_change {
        return false;
    }
    let changed = before.rsplit_once('.');
    let asked = asked.strip_prefix(INFO);
    asked.is_some_and(|asked| changed.is_some_and(|(_, changed)| changed == asked))
}

/// Returns whether a call only asks for the state of the consumer that had no message for the one before.
fn is_info_after_empty_pull(before: &OpRecord, call: &ClientCall) -> bool {
    let ClientCall::Next { stream, consumer, .. } = &*before.call else { return false };
    let subject = match call {
        ClientCall::Api { subject, .. } => subject,
        ClientCall::Request { message, .. } => &message.subject,
        _ => return false,
    };
    let received = match before.outcome.as_deref() {
        Some(CallOutcome::Fetched { messages, .. }) => messages.len(),
        _ => 0,
    };
    received == 0 && subject.ends_with(&format!("CONSUMER.INFO.{stream}.{consumer}"))
}

/// Returns the endpoint of a subject of the JetStream API, with its domain if it names one.
fn endpoint(subject: &str) -> Option<(Option<&str>, &str)> {
    let rest = subject.strip_prefix("$JS.")?;
    match rest.strip_prefix("API.") {
        Some(endpoint) => Some((None, endpoint)),
        None => rest.split_once(".API.").map(|(domain, endpoint)| (Some(domain), endpoint)),
    }
}

/// Returns the configuration of a stream or consumer from the client's previous request about it, if that was
/// an info request. The CLI makes one before each change. `name` is the end of the request's subject.
fn former_config(client: &Client, id: OpId, name: &str) -> Option<Value> {
    let mut before = client.ops().rev().skip_while(|(op_id, _)| *op_id >= id);
    let asked = before.find_map(|(_, op)| match &*op.call {
        ClientCall::Api { subject, .. } if subject.ends_with(name) => Some((subject, op)),
        _ => None,
    });
    match asked.map(|(subject, op)| (subject.contains(".INFO."), op.outcome.as_deref()))? {
        (true, Some(CallOutcome::Replies(replies))) => {
            let reply = serde_json::from_slice::<Value>(&replies.first()?.payload).ok()?;
            Some(reply["config"].clone()).filter(|config| !config.is_null())
        }
        _ => None,
    }
}

fn code_of(client: &Client, id: OpId, op: &OpRecord) -> Option<Code> {
    let mut domain = op.call.domain();
    let code = match &*op.call {
        // Client libraries have none of the CLI's template functions.
        ClientCall::Publish { message, .. }
        | ClientCall::JsPublish { message, .. }
        | ClientCall::Request { message, .. }
            if message.seed.is_some() =>
        {
            None
        }
        ClientCall::Publish { message, count } => Some(publish(message, *count, PublishKind::Core)),
        ClientCall::JsPublish { message, count, .. } => {
            Some(publish(message, *count, PublishKind::JetStream))
        }
        ClientCall::Request { message, timeout, replies: 1 } => {
            let code = sent(&core::REQUEST, message, 1).with("timeout", Some(wait(*timeout)));
            Some(code.when("patience", *timeout != API_TIMEOUT))
        }
        ClientCall::Subscribe { subject, queue, max } => {
            Some(subscribe(subject, queue.as_deref(), *max))
        }
        ClientCall::Api { subject, body } => {
            let (its_domain, endpoint) = endpoint(subject)?;
            domain = its_domain;
            api_code(client, id, endpoint, body, op.started)
        }
        ClientCall::Next { answer, .. } => fetch_code(&op.call, answer.as_ref()),
        ClientCall::Answer { op, answer, .. } => {
            let call = &client.op(*op)?.call;
            domain = call.domain();
            Some(Code { is_only_answer: true, ..fetch_code(call, Some(answer))? })
        }
        ClientCall::Kv(op) => key_value_code(client, id, op),
        ClientCall::Object(op) => object_code(op),
        ClientCall::Flush => Some(Code::new(&core::ROUND_TRIP, Vec::new())),
        _ => None,
    };
    let code = code?.in_domain(domain);
    Language::ALL.into_iter().any(|language| code.title_in(language).is_some()).then_some(code)
}

/// Returns a fetch of one message with its answer, if that is all that the call does.
fn fetch_code(call: &ClientCall, answer: Option<&Answer>) -> Option<Code> {
    let ClientCall::Next { stream, consumer, batch: 1, max_bytes: None, more, .. } = call else {
        return None;
    };
    if !more.is_empty() {
        return None;
    }
    let answered = |answer| work(stream, consumer, answer);
    let unanswered = |cells| Code { answer: Some(cells), ..answered(WorkAnswer::Ack) };
    Some(match answer {
        None => unanswered(&pull::LATER),
        Some(Answer::InProgress) => unanswered(&pull::SIGNAL),
        Some(Answer::Ack) => answered(WorkAnswer::Ack),
        Some(Answer::Nak { delay: Some(delay) }) => answered(WorkAnswer::NakLater(*delay)),
        Some(Answer::Nak { delay: None }) => answered(WorkAnswer::Nak),
        Some(Answer::Term { reason: None }) => answered(WorkAnswer::Term),
        Some(Answer::Term { reason: Some(_) }) => return None,
    })
}

/// Returns a call to an endpoint of the JetStream API, which was made at a time.
fn api_code(client: &Client, id: OpId, endpoint: &str, body: &str, at: Time) -> Option<Code> {
    let tokens: Vec<&str> = endpoint.split('.').collect();
    let body = body.as_bytes();
    match tokens.as_slice() {
        ["STREAM", "CREATE", _] => {
            stream_or_store(&serde_json::from_slice::<Value>(body).ok()?, None)
        }
        ["STREAM", "UPDATE", name] => update_code(client, id, name, body),
        ["STREAM", "INFO", name] => Some(stream_call(&js::INFO, name)),
        ["STREAM", "PURGE", name] => {
            let request = serde_json::from_slice(body).unwrap_or_else(|_| json!({}));
            Some(on_stream(purge(name, &request), name, api_request(endpoint, request)))
        }
        ["STREAM", "DELETE", name] => Some(stream_call(&js::DELETE, name)),
        ["STREAM", "MSG", "GET", name] => {
            let request = MsgGetRequest::decode(body).ok()?;
            match (request.seq, request.last_by_subj) {
                _ if !request.next_by_subj.is_empty() => None,
                (0, subject) if subject.is_empty() => None,
                (0, subject) => {
                    let code = stream_call(&js::GET_MESSAGE, name);
                    Some(code.with("last", Some(CallValue::Text(subject))))
                }
                (sequence, _) => Some(message(&js::GET_MESSAGE, name, sequence)),
            }
        }
        ["STREAM", "MSG", "DELETE", name] => {
            let seq = MsgDeleteRequest::decode(body).ok()?.seq;
            let request = api_request(endpoint, json!({ "seq": seq }));
            Some(on_stream(message(&js::DELETE_MESSAGE, name, seq), name, request))
        }
        ["CONSUMER", "CREATE", name, ..] | ["CONSUMER", "DURABLE", "CREATE", name, _] => {
            let request = serde_json::from_slice::<Value>(body).ok()?;
            let config = &request["config"];
            let consumer_name = config["durable_name"].as_str()?;
            consumer(
                name,
                config,
                former_config(client, id, &format!(".{name}.{consumer_name}")).as_ref(),
                at,
            )
        }
        ["CONSUMER", "PAUSE", name, consumer_name] => {
            let request = serde_json::from_slice::<Value>(body).unwrap_or_default();
            let Some(end) = pause_end(&request) else {
                return Some(consumer_call(&pull::RESUME, name, consumer_name));
            };
            // The simulated time is long past on the reader's clock, so the code pauses for as long.
            let millis = end.since(at).as_nanos().div_ceil(1_000_000);
            let pause = (millis > 0).then(|| wait(Span(millis.saturating_mul(1_000_000))))?;
            Some(consumer_call(&pull::PAUSE, name, consumer_name).with("pause", Some(pause)))
        }
        ["CONSUMER", "INFO", name, consumer_name] => {
            Some(consumer_call(&pull::INFO, name, consumer_name))
        }
        ["CONSUMER", "DELETE", name, consumer_name] => {
            Some(consumer_call(&pull::DELETE, name, consumer_name))
        }
        _ => None,
    }
}

/// Returns the change of a stream, of a bucket or of a store, if its former configuration is known.
fn update_code(client: &Client, id: OpId, name: &str, body: &[u8]) -> Option<Code> {
    let was = former_config(client, id, &format!(".{name}"))?;
    stream_or_store(&serde_json::from_slice::<Value>(body).ok()?, Some(&was))
}

fn key_value_code(client: &Client, id: OpId, op: &kv::Op) -> Option<Code> {
    let call = match op.act {
        kv::OpKind::Put => KeyCall::Put,
        kv::OpKind::Get => KeyCall::Get,
        kv::OpKind::Create => KeyCall::Create,
        kv::OpKind::Update => KeyCall::Update,
        kv::OpKind::Delete => KeyCall::Delete,
        kv::OpKind::Purge => KeyCall::Purge,
        kv::OpKind::History => KeyCall::History,
        kv::OpKind::Watch => KeyCall::Watch,
        kv::OpKind::Keys => KeyCall::Keys,
        kv::OpKind::Add | kv::OpKind::Edit => {
            let config = op.config.clone().unwrap_or_default();
            let body = config.body(&op.bucket, op.act, op.dialect);
            return match op.act {
                kv::OpKind::Add => {
                    stream_or_store(&serde_json::from_str::<Value>(&body).ok()?, None)
                }
                _ => update_code(client, id, &op.stream(), body.as_bytes()),
            };
        }
        kv::OpKind::Remove => {
            let bucket = CallValue::Text(op.bucket.clone());
            return Some(Code::new(&bucket::DELETE_BUCKET, vec![("bucket", bucket)]));
        }
        _ => return None,
    };
    // A watch or a list has patterns instead of a key; `>` stands for all keys.
    let key = match (op.key.as_str(), op.keys.as_slice()) {
        ("", [key]) => key,
        ("", []) => ">",
        ("", _) => return None,
        (key, _) => key,
    };
    // For nats-py, the filter of a list is a substring, and the samples take a pattern.
    let has_substring = call == KeyCall::Keys && key != ">" && op.dialect == Dialect::Python;
    if op.meta_only || has_substring {
        return None;
    }
    let mut code = key_code(&op.bucket, key, call, &op.value, op.revision)
        .with_setting("ttl", op.ttl.map(wait))
        .with("text", op.ttl.map(|ttl| text(&go_duration(ttl.as_nanos()))));
    if call == KeyCall::Keys && key != ">" {
        code.values.retain(|(name, _)| *name != "all");
        code = code.with_setting("filter", Some(text(key)));
    }
    Some(if call == KeyCall::Watch { watch_code(code, op, key) } else { code })
}

/// Adds the options of a watch, and the ordered consumer that it is, for the clients that lack one of them.
fn watch_code(mut code: Code, op: &kv::Op, pattern: &str) -> Code {
    code.values.retain(|(name, _)| !op.updates || *name != "current");
    let on = |is_on: bool| is_on.then_some(CallValue::Flag(true));
    let deliver = match op.revision {
        Some(revision) => Deliver::Sequence(revision),
        None if op.updates => Deliver::New,
        None if op.history => Deliver::All,
        None => Deliver::LastPerSubject,
    };
    let read = ordered_read(&op.stream(), &format!("$KV.{}.{pattern}", op.bucket), deliver);
    code.with_setting("history", on(op.history))
        .with_setting("updatesOnly", on(op.updates))
        .with_setting("ignoreDeletes", on(op.ignore_deletes))
        .or_else(read.with_setting("ignoreDeletes", on(op.ignore_deletes)))
}

fn object_code(op: &object::Op) -> Option<Code> {
    let in_store = |call: &'static Call| {
        Some(Code::new(call, vec![("bucket", CallValue::Text(op.bucket.clone()))]))
    };
    let call = match op.act {
        _ if op.show_deleted || op.updates => return None,
        object::OpKind::Put => ObjectCall::Put,
        object::OpKind::Get => ObjectCall::Get,
        object::OpKind::Info => ObjectCall::Info,
        object::OpKind::List => ObjectCall::List,
        object::OpKind::Delete => ObjectCall::Delete,
        object::OpKind::Remove => return in_store(&store::DELETE_STORE),
        object::OpKind::Seal => return in_store(&store::SEAL),
        object::OpKind::Watch => return in_store(&store::WATCH),
        object::OpKind::Add => {
            let body = op.config.clone().unwrap_or_default().stream(&op.bucket, op.dialect);
            return stream_or_store(&serde_json::from_str::<Value>(&body).ok()?, None);
        }
        _ => return None,
    };
    let meta = op.meta.clone().unwrap_or_default();
    Some(super::build::object(&op.bucket, &op.name, call, &meta))
}
