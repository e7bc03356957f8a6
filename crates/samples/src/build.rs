//! Makes code from what a world has.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::{Value, json};

use windtunnel_engine::client::object::{self as objects, CHUNK_SIZE, ObjectInfo, ObjectMeta};
use windtunnel_engine::client::{Call as ClientCall, Dialect, Draft};
use windtunnel_engine::jetstream::store::{MessageStore, StoredMessage};
use windtunnel_engine::kernel::{Span, Time};
use windtunnel_engine::nats::Headers;
use windtunnel_engine::nats::subject::matches;
use windtunnel_engine::world::World;

use super::Language;
use super::calls::{Call, bucket as kv, consumer as pull, core, object as obj, stream as js};
use super::code::Code;
use super::configure::{consumer, stream, stream_or_store, text};
use super::snippet::{KeyCall, ObjectCall, Snippet, WorkAnswer};
use super::template::Template;
use super::value::CallValue;

/// The size from which a payload is too long for code, in bytes.
const PAYLOAD_LIMIT: usize = 2_000;
/// The local file of an object whose name is not safe as a path.
const FALLBACK_FILE: &str = "object.bin";

/// Returns a call as code, with the names and values of this world, or nothing if they do not exist. `before`
/// is an earlier world: the code changes what already existed then, and creates the rest.
pub fn code(snippet: &Snippet, world: &World, before: Option<&World>) -> Option<Code> {
    let snippet = &snippet.located(world).ok()?;
    let cluster = snippet.cluster().and_then(|name| world.cluster_id(name));
    Some(code_of(snippet, world, before)?.in_cluster(world, cluster))
}

fn code_of(snippet: &Snippet, world: &World, before: Option<&World>) -> Option<Code> {
    let stream_of = |cluster: &str, name: &str| {
        let now = stream_config(world, cluster, name)?;
        let before = before.and_then(|before| stream_config(before, cluster, name));
        let was = earlier(&now, before);
        Some((now.config, was))
    };
    match snippet {
        Snippet::Stream { cluster, name } => {
            stream_of(cluster, name).and_then(|(now, was)| stream(&now, was.as_ref()))
        }
        Snippet::Consumer { cluster, stream, name } => {
            let now = consumer_config(world, cluster, stream, name)?;
            let before = before.and_then(|before| consumer_config(before, cluster, stream, name));
            consumer(stream, &now.config, earlier(&now, before).as_ref(), world.now())
        }
        Snippet::Work { stream, consumer, answer } => Some(work(stream, consumer, *answer)),
        Snippet::Publish { subject } => published(world, subject),
        Snippet::Subscribe { subject } => Some(subscribe(subject, None, None)),
        Snippet::Get { stream, sequence, .. } => Some(message(&js::GET_MESSAGE, stream, *sequence)),
        Snippet::Info { cluster, stream } => {
            let now = stream_config(world, cluster, stream);
            let is_mirror =
                now.is_some_and(|DatedConfig { config, .. }| !config["mirror"].is_null());
            let call = if is_mirror { &js::MIRROR_INFO } else { &js::INFO };
            Some(stream_call(call, stream))
        }
        Snippet::Bucket { cluster, bucket } => stream_of(cluster, &format!("KV_{bucket}"))
            .and_then(|(now, was)| stream_or_store(&now, was.as_ref())),
        Snippet::Key { cluster, bucket, key, call } => {
            let view = world.stream(world.cluster_id(cluster)?, &format!("KV_{bucket}"))?;
            key_call(bucket, key, *call, view.best()?.stream.store())
        }
        Snippet::Store { cluster, store } => stream_of(cluster, &format!("OBJ_{store}"))
            .and_then(|(now, was)| stream_or_store(&now, was.as_ref())),
        Snippet::Object { cluster, store, name, call } => {
            let meta = stored_meta(world, cluster, store, name).unwrap_or_default();
            Some(object(store, name, *call, &meta))
        }
    }
}

/// A configuration with the time when its stream or consumer was created.
struct DatedConfig {
    created: Time,
    config: Value,
}

/// Returns the earlier configuration, if it belongs to the same stream or consumer.
fn earlier(now: &DatedConfig, before: Option<DatedConfig>) -> Option<Value> {
    before.filter(|before| before.created == now.created).map(|before| before.config)
}

fn stream_config(world: &World, cluster: &str, name: &str) -> Option<DatedConfig> {
    let stream = world.stream(world.cluster_id(cluster)?, name)?.best()?.stream;
    Some(DatedConfig { created: stream.created(), config: json!(**stream.config()) })
}

fn consumer_config(world: &World, cluster: &str, stream: &str, name: &str) -> Option<DatedConfig> {
    let view = world.consumer(world.cluster_id(cluster)?, stream, name)?;
    let consumer = view.best()?.consumer;
    Some(DatedConfig { created: consumer.created(), config: json!(**consumer.config()) })
}

pub(super) fn number(number: u64) -> CallValue {
    CallValue::Number(i64::try_from(number).unwrap_or(i64::MAX))
}

pub(super) fn payload(content: &str) -> CallValue {
    CallValue::Payload(Box::new(text(content)))
}

pub(super) fn wait(span: Span) -> CallValue {
    CallValue::Wait(i64::try_from(span.as_nanos()).unwrap_or(i64::MAX))
}

/// Returns a subscription that ends after `max` messages, if ever.
pub(super) fn subscribe(subject: &str, queue: Option<&str>, max: Option<u64>) -> Code {
    Code::new(&core::SUBSCRIBE, vec![("subject", text(subject))])
        .with("queue", queue.map(text))
        .with("count", max.map(number))
        .when("options", queue.is_some() || max.is_some())
}

/// Returns a call on a stream.
pub(super) fn stream_call(call: &'static Call, stream: &str) -> Code {
    Code::new(call, vec![("stream", text(stream))])
}

/// Returns the call that deletes the messages of a stream, or those that a request names.
pub(super) fn purge(stream: &str, request: &Value) -> Code {
    let mut code = stream_call(&js::PURGE, stream);
    for (name, field) in [("subject", "filter"), ("keep", "keep"), ("seq", "seq")] {
        match &request[field] {
            Value::String(filter) if !filter.is_empty() => code.values.push((name, text(filter))),
            Value::Number(count) => {
                code.values.push((name, number(count.as_u64().unwrap_or_default())));
            }
            _ => {}
        }
    }
    let is_partial = code.values.len() > 1;
    code.when("only", is_partial)
}

/// Returns a call on a message of a stream.
pub(super) fn message(call: &'static Call, stream: &str, sequence: u64) -> Code {
    Code::new(call, vec![("stream", text(stream)), ("sequence", number(sequence))])
}

/// Returns a call on a consumer.
pub(super) fn consumer_call(call: &'static Call, stream: &str, consumer: &str) -> Code {
    Code::new(call, vec![("stream", text(stream)), ("consumer", text(consumer))])
}

/// Returns the code with which a worker takes a message and answers it.
pub(super) fn work(stream: &str, consumer: &str, answer: WorkAnswer) -> Code {
    let (answer, delay) = match answer {
        WorkAnswer::Ack => (&pull::ACK, None),
        WorkAnswer::Nak => (&pull::NAK, None),
        WorkAnswer::NakLater(delay) => (&pull::NAK_LATER, Some(wait(delay))),
        WorkAnswer::Term => (&pull::TERM, None),
        WorkAnswer::InProgress => (&pull::IN_PROGRESS, None),
    };
    Code {
        answer: Some(answer),
        ..consumer_call(&pull::WORK, stream, consumer).with("delay", delay)
    }
}

/// Returns the code that publishes a stored message, unless it is too long to be shown, or is no text.
pub fn stored(message: &StoredMessage) -> Option<Code> {
    if message.payload.len() >= PAYLOAD_LIMIT {
        return None;
    }
    let headers = message.headers.iter().flat_map(Headers::iter);
    let headers = headers.map(|(name, value)| (name.to_owned(), text(value))).collect();
    let values = vec![
        ("subject", text(&message.subject)),
        ("value", payload(str::from_utf8(&message.payload).ok()?)),
    ];
    let has_headers = message.headers.is_some();
    let call = if has_headers { &core::PUBLISH_WITH_HEADERS } else { &core::PUBLISH };
    Some(with_headers(Code::new(call, values), headers))
}

/// Returns the code for the last message that any client published on a matching subject.
fn published(world: &World, pattern: &str) -> Option<Code> {
    let mut last: Option<(Time, &Draft, u32, PublishKind)> = None;
    for (_, _, client) in world.clients() {
        for (_, op) in client.ops() {
            let (message, count, kind) = match &*op.call {
                ClientCall::Publish { message, count } => (message, *count, PublishKind::Core),
                ClientCall::JsPublish { message, count, .. } => {
                    (message, *count, PublishKind::JetStream)
                }
                _ => continue,
            };
            if matches(pattern, &message.subject) && last.is_none_or(|(at, ..)| op.started >= at) {
                last = Some((op.started, message, count, kind));
            }
        }
    }
    let (started, draft, count, kind) = last?;
    Some(publish(&draft.nth(count, started), 1, kind))
}

/// The way in which a message is published.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PublishKind {
    /// Without waiting for an ack.
    Core,
    /// To a stream, which acknowledges it.
    JetStream,
}

/// Returns the code that publishes `count` messages.
pub(super) fn publish(draft: &Draft, count: u32, kind: PublishKind) -> Code {
    let call = match (kind, draft.headers.is_empty()) {
        (PublishKind::JetStream, true) => &core::PUBLISH,
        (PublishKind::JetStream, false) => &core::PUBLISH_WITH_HEADERS,
        (PublishKind::Core, true) => &core::PUBLISH_TO_ANYONE,
        (PublishKind::Core, false) => &core::PUBLISH_TO_ANYONE_WITH_HEADERS,
    };
    // The ack of a stream needs the reply subject.
    let reply = draft.reply.as_deref().filter(|_| kind == PublishKind::Core);
    sent(call, draft, count)
        .with_setting("reply", reply.map(text))
        .with("messages", (count > 1).then(|| number(count.into())))
        .with("end", Some(number(u64::from(count) + 1)))
}

/// Returns a call that sends `count` messages.
pub(super) fn sent(call: &'static Call, draft: &Draft, count: u32) -> Code {
    let filled = |text: &str| Template::of_call(text, count, 0).into_text();
    let values = vec![
        ("subject", filled(&draft.subject)),
        ("value", Template::of_call(&draft.text, count, draft.padding).into_payload()),
    ];
    let headers = draft.headers.iter().map(|(name, value)| (name.clone(), filled(value)));
    with_headers(Code::new(call, values), headers.collect())
}

fn with_headers(code: Code, headers: Vec<(String, CallValue)>) -> Code {
    // nats-py takes a dictionary, with one value for each name.
    let is_unique =
        headers.iter().map(|(name, _)| name).collect::<BTreeSet<_>>().len() == headers.len();
    code.only_where(|language| is_unique || language != Language::Python)
        .with("headers", (!headers.is_empty()).then_some(CallValue::Headers(headers)))
}

/// Returns an operation on a key of a bucket; nothing if it needs a value and the key never had one.
fn key_call(bucket: &str, key: &str, call: KeyCall, store: &MessageStore) -> Option<Code> {
    let subject = format!("$KV.{bucket}.{key}");
    let needs_value = matches!(call, KeyCall::Put | KeyCall::Create | KeyCall::Update);
    let value = if needs_value { last_value(store, &subject)? } else { String::new() };
    let revision = match call {
        KeyCall::Update => Some(store.last_of(&subject)?.seq),
        KeyCall::GetRevision(revision) => Some(revision),
        _ => None,
    };
    Some(key_code(bucket, key, call, &value, revision))
}

/// Returns an operation on a key with this value.
pub(super) fn key_code(
    bucket: &str,
    key: &str,
    call: KeyCall,
    value: &str,
    revision: Option<u64>,
) -> Code {
    let call = match call {
        KeyCall::Put => &kv::PUT,
        KeyCall::Get | KeyCall::GetRevision(_) => &kv::GET,
        KeyCall::Create => &kv::CREATE,
        KeyCall::Update => &kv::UPDATE,
        KeyCall::Delete => &kv::DELETE,
        KeyCall::Purge => &kv::PURGE,
        KeyCall::History => &kv::HISTORY,
        KeyCall::Watch => &kv::WATCH,
        KeyCall::Keys => &kv::KEYS,
    };
    let values = vec![("bucket", text(bucket)), ("key", text(key)), ("value", payload(value))];
    // Without a revision, a watch begins with the current values.
    let code = Code::new(call, values).when("current", revision.is_none()).when("all", true);
    if *call == kv::UPDATE {
        // nats.js refuses revision 0.
        let revision = revision.unwrap_or(0);
        let is_able = |language| revision > 0 || language != Language::JavaScript;
        return code.with("revision", Some(number(revision))).only_where(is_able);
    }
    code.with_setting("revision", revision.map(number))
}

/// Returns the last value put on this subject, even if it was deleted later, if it is a text.
fn last_value(store: &MessageStore, subject: &str) -> Option<String> {
    let is_value = |message: &&Arc<StoredMessage>| {
        message.header("KV-Operation").is_none() && message.header("Nats-Marker-Reason").is_none()
    };
    let mut values = store.iter_back_from(u64::MAX).filter(|message| *message.subject == *subject);
    let last = values.find(is_value)?;
    str::from_utf8(&last.payload).ok().map(str::to_owned)
}

/// Returns what an object was put with.
fn stored_meta(world: &World, cluster: &str, store: &str, name: &str) -> Option<ObjectMeta> {
    let view = world.stream(world.cluster_id(cluster)?, &objects::name::stream(store))?;
    let message = view.best()?.stream.store().last_of(&objects::name::meta(store, name))?;
    let info = ObjectInfo::read(&message.payload, Dialect::Python).ok()?;
    Some(ObjectMeta {
        headers: info.header_lines(),
        max_chunk_size: info.options.map(|options| options.max_chunk_size),
        description: info.description,
        metadata: info.metadata,
        ..ObjectMeta::default()
    })
}

/// Returns an operation on an object of a store; only a put uses `meta`.
pub(super) fn object(store: &str, name: &str, call: ObjectCall, meta: &ObjectMeta) -> Code {
    let code =
        |call: &'static Call| Code::new(call, vec![("bucket", text(store)), ("name", text(name))]);
    match call {
        ObjectCall::Put => with_meta(with_file(code(&obj::PUT), name), meta),
        ObjectCall::Get => with_file(code(&obj::GET), name),
        ObjectCall::Info => code(&obj::INFO),
        ObjectCall::List => code(&obj::LIST),
        ObjectCall::Delete => code(&obj::DELETE),
    }
}

/// Adds the local file of an object. A stranger may have chosen the object's name, so it must not lead to a
/// hidden file, or out of the current folder.
fn with_file(code: Code, name: &str) -> Code {
    let is_visible = |part: &str| !part.is_empty() && !part.starts_with('.');
    if name.split('/').all(is_visible) && !name.contains(['\\', ':']) {
        return code.with("file", Some(text(name)));
    }
    code.with("file", Some(text(FALLBACK_FILE))).with("renamed", Some(CallValue::Nothing))
}

/// Adds what a put says about its object.
fn with_meta(code: Code, meta: &ObjectMeta) -> Code {
    let mut lists: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (name, value) in &meta.headers {
        lists.entry(name.clone()).or_default().push(value.clone());
    }
    let chunk = meta.max_chunk_size.filter(|size| ![0, CHUNK_SIZE].contains(size));
    let headers = meta.headers.iter().map(|(name, value)| (name.clone(), text(value)));
    let has_headers = !lists.is_empty();
    let plain_value_count = code.values.len();
    let code = code
        .with("description", meta.description.as_deref().filter(|own| !own.is_empty()).map(text))
        .with("headers", has_headers.then(|| CallValue::Headers(headers.collect())))
        .with("lists", has_headers.then_some(CallValue::Lists(lists)))
        .with_setting(
            "metadata",
            (!meta.metadata.is_empty()).then(|| CallValue::Pairs(meta.metadata.clone())),
        )
        .with("chunk", chunk.map(|size| number(size.into())));
    let needs_meta = code.values.len() > plain_value_count || code.value("renamed").is_some();
    let form = if needs_meta { "meta" } else { "plain" };
    code.with(form, Some(CallValue::Nothing))
}

#[cfg(test)]
mod tests {
    use super::*;
    use windtunnel_engine::jetstream::store::Ttl;
    use windtunnel_engine::nats::api::Storage;

    #[test]
    fn the_value_of_a_key_at_the_largest_sequence_is_found() {
        let mut store = MessageStore::new(Storage::File, u64::MAX);
        let subject = "$KV.config.colour".into();
        let payload = "red".into();
        let message = StoredMessage {
            seq: u64::MAX,
            at: Time::ZERO,
            subject,
            headers: None,
            payload,
            ttl: Ttl::Unset,
        };
        store.store(message).unwrap();
        let code = key_call("config", "colour", KeyCall::Put, &store).unwrap();
        assert_eq!(code.text(Language::Cli), "nats kv put config colour red\n");
    }

    #[test]
    fn a_recreated_stream_has_no_earlier_configuration() {
        let created = |at| DatedConfig { created: Time(at), config: Value::Null };
        assert!(earlier(&created(1), Some(created(1))).is_some());
        assert_eq!(earlier(&created(2), Some(created(1))), None);
        assert_eq!(earlier(&created(2), None), None);
    }
}
