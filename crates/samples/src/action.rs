//! The call that a client made, as code.

use serde_json::Value;

use windtunnel_engine::client::{
    Answer, Call as ClientCall, CallOutcome, Client, OpId, OpRecord, kv, object,
};
use windtunnel_engine::kernel::ProcId;
use windtunnel_engine::nats::api::{MsgDeleteRequest, MsgGetRequest};
use windtunnel_engine::nats::time::go_duration;
use windtunnel_engine::world::World;

use super::build::{
    PublishKind, StoreKind, bucket_or_store, consumer, consumer_call, first_message, key_code,
    message, number, publish, purge, sent, stream, stream_call, work,
};
use super::calls::{Call, bucket, consumer as pull, core, object as store, stream as js};
use super::code::Code;
use super::snippet::{KeyCall, ObjectCall, WorkAnswer};
use super::value::CallValue;

/// The last call of a client.
struct LastCall<'a> {
    record: &'a OpRecord,
    /// None if it cannot be shown.
    code: Option<Code>,
}

/// The origin of a client's call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Caller {
    /// A person, at the console or with a button.
    Person,
    /// The behaviour of the app itself.
    App,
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
    let last_calls = world
        .clients()
        .filter_map(|(process, _, client)| Some((process, last_call(client, Caller::Person)?)));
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

/// Returns the last call of one client: of a person if there was one, else of its own behaviour.
pub fn latest_of(world: &World, process: ProcId) -> Option<Code> {
    let client = world.client(process)?;
    let LastCall { code, .. } =
        last_call(client, Caller::Person).or_else(|| last_call(client, Caller::App))?;
    Some(located(world, process, code?))
}

/// Returns the last call that `caller` made with a client. It skips the reads that the CLI makes after a
/// change, and reads that have no code.
fn last_call(client: &Client, caller: Caller) -> Option<LastCall<'_>> {
    let is_own = caller == Caller::App;
    let calls = client.ops().rev();
    let mut calls = calls.filter(|(_, op)| op.part_of.is_none() && op.own == is_own).peekable();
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
        ClientCall::Publish { message, count } => {
            Some(publish(&first_message(message), PublishKind::Core).repeated(*count))
        }
        ClientCall::JsPublish { message, count, .. } => {
            Some(publish(&first_message(message), PublishKind::JetStream).repeated(*count))
        }
        ClientCall::Request { message, .. } => Some(sent(&core::REQUEST, &first_message(message))),
        ClientCall::Subscribe { subject, queue, max } => {
            let subject = CallValue::Text(subject.clone());
            let code = Code::new(&core::SUBSCRIBE, vec![("subject", subject)]);
            let queue = queue.clone().map(CallValue::Text);
            let options = (queue.is_some() || max.is_some()).then_some(CallValue::Nothing);
            Some(code.with("queue", queue).with("count", max.map(number)).with("options", options))
        }
        ClientCall::Api { subject, body } => {
            let (its_domain, endpoint) = endpoint(subject)?;
            domain = its_domain;
            api_code(client, id, endpoint, body)
        }
        ClientCall::Next { stream, consumer, answer, .. } => {
            let mut code = work(stream, consumer, answer_of(answer.as_ref()));
            // An application answers with calls of its own.
            if answer.is_none() && !op.own {
                code.answer = Some(&pull::LATER);
            }
            Some(code)
        }
        ClientCall::Consume { stream, consumer: Some(consumer), answer, .. } => {
            Some(work(stream, consumer, answer_of(answer.as_ref())))
        }
        ClientCall::Answer { op, answer, .. } => {
            let call = &client.op(*op)?.call;
            domain = call.domain();
            match &**call {
                ClientCall::Next { stream, consumer, .. }
                | ClientCall::Consume { stream, consumer: Some(consumer), .. } => Some(Code {
                    is_only_answer: true,
                    ..work(stream, consumer, answer_of(Some(answer)))
                }),
                _ => None,
            }
        }
        ClientCall::Kv(op) => key_value_code(client, id, op),
        ClientCall::Object(op) => object_code(op),
        ClientCall::Flush => Some(Code::new(&core::ROUND_TRIP, Vec::new())),
        _ => None,
    };
    Some(Code { domain: domain.map(str::to_owned), ..code? })
}

fn answer_of(answer: Option<&Answer>) -> WorkAnswer {
    match answer {
        Some(Answer::Nak { delay: Some(delay) }) => WorkAnswer::NakLater(*delay),
        Some(Answer::Nak { delay: None }) => WorkAnswer::Nak,
        Some(Answer::Term { .. }) => WorkAnswer::Term,
        Some(Answer::InProgress) => WorkAnswer::InProgress,
        Some(Answer::Ack) | None => WorkAnswer::Ack,
    }
}

/// Returns a call to an endpoint of the JetStream API.
fn api_code(client: &Client, id: OpId, endpoint: &str, body: &str) -> Option<Code> {
    let tokens: Vec<&str> = endpoint.split('.').collect();
    let body = body.as_bytes();
    match tokens.as_slice() {
        ["STREAM", "CREATE", _] => {
            Some(stream_of(&serde_json::from_slice::<Value>(body).ok()?, None))
        }
        ["STREAM", "UPDATE", name] => update_code(client, id, name, body),
        ["STREAM", "INFO", name] => Some(stream_call(&js::INFO, name)),
        ["STREAM", "PURGE", name] => {
            Some(purge(name, &serde_json::from_slice::<Value>(body).unwrap_or_default()))
        }
        ["STREAM", "DELETE", name] => Some(stream_call(&js::DELETE, name)),
        ["STREAM", "MSG", "GET", name] => {
            let request = MsgGetRequest::decode(body).ok()?;
            match (request.seq, request.last_by_subj) {
                (0, subject) if subject.is_empty() => None,
                (0, subject) => {
                    let code = stream_call(&js::GET_MESSAGE, name);
                    Some(code.with("last", Some(CallValue::Text(subject))))
                }
                (sequence, _) => Some(message(&js::GET_MESSAGE, name, sequence)),
            }
        }
        ["STREAM", "MSG", "DELETE", name] => {
            Some(message(&js::DELETE_MESSAGE, name, MsgDeleteRequest::decode(body).ok()?.seq))
        }
        ["CONSUMER", "CREATE", name, ..] | ["CONSUMER", "DURABLE", "CREATE", name, _] => {
            let request = serde_json::from_slice::<Value>(body).ok()?;
            let config = &request["config"];
            let consumer_name = config["durable_name"].as_str()?;
            consumer(
                name,
                config,
                former_config(client, id, &format!(".{name}.{consumer_name}")).as_ref(),
            )
        }
        ["CONSUMER", "PAUSE", name, consumer_name] => {
            let request = serde_json::from_slice::<Value>(body).unwrap_or_default();
            Some(match request["pause_until"].as_str() {
                Some(until) => {
                    let until = Some(CallValue::Text(until.to_owned()));
                    consumer_call(&pull::PAUSE, name, consumer_name).with("until", until)
                }
                None => consumer_call(&pull::RESUME, name, consumer_name),
            })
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
    Some(stream_of(&serde_json::from_slice::<Value>(body).ok()?, Some(&was)))
}

/// Returns the creation or the change of a stream, of a bucket or of a store.
fn stream_of(config: &Value, was: Option<&Value>) -> Code {
    let name = config["name"].as_str().unwrap_or_default();
    match (name.strip_prefix("KV_"), name.strip_prefix("OBJ_")) {
        (Some(bucket), _) => bucket_or_store(bucket, config, was, StoreKind::KeyValue),
        (_, Some(store)) => bucket_or_store(store, config, was, StoreKind::Object),
        _ => stream(config, was),
    }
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
                    Some(stream_of(&serde_json::from_str::<Value>(&body).ok()?, None))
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
        ("", _) => ">",
        (key, _) => key,
    };
    let mut code = key_code(&op.bucket, key, call, op.value.clone(), op.revision);
    if let Some(ttl) = op.ttl {
        let nanos = i64::try_from(ttl.as_nanos()).unwrap_or(i64::MAX);
        let text = CallValue::Text(go_duration(ttl.as_nanos()));
        code.values.extend([("ttl", CallValue::Span(nanos)), ("text", text)]);
    }
    if key != ">" {
        code.values.push(("filter", CallValue::Text(key.to_owned())));
    }
    code.values.retain(|(name, _)| !op.updates || *name != "current");
    let flags = [
        ("history", op.history),
        ("updatesOnly", op.updates),
        ("ignoreDeletes", op.ignore_deletes),
    ];
    for (name, is_on) in flags {
        if is_on {
            code.values.push((name, CallValue::Flag(true)));
        }
    }
    Some(code)
}

fn object_code(op: &object::Op) -> Option<Code> {
    let in_store = |call: &'static Call| {
        Some(Code::new(call, vec![("bucket", CallValue::Text(op.bucket.clone()))]))
    };
    let call = match op.act {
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
            return Some(stream_of(&serde_json::from_str::<Value>(&body).ok()?, None));
        }
        _ => return None,
    };
    let meta = op.meta.clone().unwrap_or_default();
    Some(super::build::object(&op.bucket, &op.name, call, &meta))
}
