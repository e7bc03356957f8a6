//! The scripts that look up, change and read a bucket, with the requests of the real clients.

use serde::de::DeserializeOwned;
use serde_json::json;

use crate::client::kv::{KvEntry, KvError, KvResult, Op, OpKind, Operation};
use crate::client::{Call, CallOutcome, Deliver, Dialect, ReadOptions};
use crate::kernel::Span;
use crate::nats::Message;
use crate::nats::api::response::{EmptyResponse, MsgGetResponse, StreamListResponse};
use crate::nats::api::{ApiError, StreamInfo};

use crate::client::operations::{Script, StepResult, Stop};

/// The time after which the server deletes the consumer of a nats-py watch without a subscriber (5 min).
const WATCH_INACTIVE_THRESHOLD: Span = Span::secs(300);

/// The number of `CONSUMER.INFO` requests that nats-py sends for a watch.
pub(super) const WATCH_INFOS: u32 = 1;

/// The number of `CONSUMER.INFO` requests that nats-py sends when it lists keys.
const KEYS_INFOS: u32 = 2;

/// The result of a part of a script. Its errors are values, so that the caller can continue.
pub(super) type Result<T> = std::result::Result<T, KvError>;

/// A bucket that the client has looked up.
pub(super) struct BoundBucket {
    /// True if it supports direct gets, from any replica.
    direct: bool,
    /// The prefix of its keys' subjects for reading.
    pub(super) reads: String,
    /// The prefix of its keys' subjects for writing.
    pub(super) writes: String,
}

/// Parses an answer of the API.
pub(super) fn answer<T: DeserializeOwned>(message: &Message) -> Result<T> {
    if let Some(error) = ApiError::in_response(&message.payload) {
        return Err(KvError::Api(error));
    }
    serde_json::from_slice(&message.payload).map_err(|_| KvError::Unreadable)
}

/// Looks up a bucket, as `js.key_value` does: an application with nats-py once, the CLI for every command.
pub(super) fn bind(op: &Op, script: &mut Script<'_>) -> StepResult<BoundBucket> {
    let own_prefix = format!("$KV.{}.", op.bucket);
    // A write reaches the bucket of another domain only through that domain's API.
    let in_domain = |prefix: &str| match &op.domain {
        Some(domain) => format!("$JS.{domain}.API.{prefix}"),
        None => prefix.to_owned(),
    };
    if let (Dialect::Python, Some(direct)) = (op.dialect, script.known) {
        return Ok(BoundBucket { direct, writes: in_domain(&own_prefix), reads: own_prefix });
    }
    let info = info(op, script)?;
    let config = &info.config;
    if config.max_msgs_per_subject < 1 {
        return Err(KvError::BadBucket.into());
    }
    let direct = config.allow_direct;
    script.learns = Some((op.stream(), direct));
    let mut writes = in_domain(&own_prefix);
    let mut reads = own_prefix;
    // Go's client writes to the origin of a mirror; nats-py ignores mirrors.
    if op.dialect == Dialect::Go
        && let Some(mirror) = &config.mirror
    {
        let origin = mirror.name.strip_prefix("KV_").unwrap_or(&mirror.name);
        let origin_prefix = format!("$KV.{origin}.");
        if let Some(external) = mirror.external.as_ref().filter(|it| !it.api.is_empty()) {
            writes = format!("{}.{origin_prefix}", external.api);
            reads = origin_prefix;
        } else {
            writes = in_domain(&origin_prefix);
        }
    }
    Ok(BoundBucket { direct, reads, writes })
}

fn info(op: &Op, script: &mut Script<'_>) -> StepResult<StreamInfo> {
    let info = answer(script.api(&format!("STREAM.INFO.{}", op.stream()), String::new())?);
    Ok(info.map_err(|why| match why {
        KvError::Api(error) if error.err_code == ApiError::STREAM_NOT_FOUND.err_code => {
            KvError::BucketNotFound
        }
        why => why,
    })?)
}

/// Creates or changes a bucket. Before that, Go's client requests the account's info; nats-py does so only if
/// there is a marker TTL.
pub(super) fn create_or_edit(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let config = op.config.clone().unwrap_or_default();
    if op.dialect == Dialect::Go || config.marker_ttl.is_some() {
        script.api("INFO", String::new())?;
    }
    let verb = if op.act == OpKind::Edit { "UPDATE" } else { "CREATE" };
    let body = config.body(&op.bucket, op.act, op.dialect);
    let endpoint = format!("STREAM.{verb}.{}", op.stream());
    let info: StreamInfo = answer(script.api(&endpoint, body)?)?;
    script.learns = Some((op.stream(), info.config.allow_direct));
    Ok(KvResult::Bucket(Box::new(info)))
}

pub(super) fn remove(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let answered = script.api(&format!("STREAM.DELETE.{}", op.stream()), String::new())?;
    answer::<EmptyResponse>(answered)?;
    Ok(KvResult::Done)
}

pub(super) fn status(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    bind(op, script)?;
    Ok(KvResult::Bucket(Box::new(info(op, script)?)))
}

/// Lists all buckets, as Go's `KeyValueStores` does.
pub(super) fn buckets(script: &mut Script<'_>) -> StepResult<KvResult> {
    let mut buckets: Vec<StreamInfo> = Vec::new();
    loop {
        let body = json!({ "offset": buckets.len(), "subject": "$KV.*.>" }).to_string();
        let page: StreamListResponse = answer(script.api("STREAM.LIST", body)?)?;
        let streams = page.streams.unwrap_or_default();
        let is_past_end = streams.is_empty();
        buckets.extend(streams);
        if is_past_end || buckets.len() as u64 >= page.total {
            break;
        }
    }
    buckets.retain(|info| info.config.name.starts_with("KV_"));
    Ok(KvResult::Buckets(buckets))
}

/// Returns the entry of a key, even if it is a marker: the last one, or that of a revision.
pub(super) fn entry(
    op: &Op,
    script: &mut Script<'_>,
    bucket: &BoundBucket,
    key: &str,
    revision: Option<u64>,
) -> StepResult<Result<KvEntry>> {
    let stream = op.stream();
    let subject = format!("{}{key}", bucket.reads);
    // Both clients treat revision 0 as the last one.
    let revision = revision.filter(|revision| *revision > 0);
    let by_seq = revision.map(|revision| json!({ "seq": revision }).to_string());
    let found = if bucket.direct {
        let (endpoint, body) = match by_seq {
            Some(body) => (format!("DIRECT.GET.{stream}"), body),
            None => (format!("DIRECT.GET.{stream}.{subject}"), String::new()),
        };
        let message = script.api(&endpoint, body)?;
        match message.status() {
            Some((404, _)) => return Ok(Err(KvError::KeyNotFound)),
            Some((code, text)) => {
                let description = text.to_owned().into();
                let error = ApiError { code, err_code: 0, description, reason: None };
                return Ok(Err(KvError::Api(error)));
            }
            None => KvEntry::from_direct_get(message, op.dialect),
        }
    } else {
        let body = by_seq.unwrap_or_else(|| json!({ "last_by_subj": subject }).to_string());
        let message = script.api(&format!("STREAM.MSG.GET.{stream}"), body)?;
        match answer::<MsgGetResponse>(message) {
            Ok(stored) => {
                stored.message.and_then(|raw| KvEntry::from_raw_message(&raw, op.dialect))
            }
            Err(KvError::Api(error)) if error.err_code == ApiError::NO_MESSAGE_FOUND.err_code => {
                return Ok(Err(KvError::KeyNotFound));
            }
            Err(why) => return Ok(Err(why)),
        }
    };
    let Some((entry, found)) = found else { return Ok(Err(KvError::Unreadable)) };
    if found != subject {
        // Go's client gives no details.
        return Ok(Err(match op.dialect {
            Dialect::Python => KvError::OtherKey { expected: subject, found },
            Dialect::Go => KvError::KeyNotFound,
        }));
    }
    Ok(Ok(KvEntry { key: key.to_owned(), ..entry }))
}

pub(super) fn get(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let entry = entry(op, script, &bucket, &op.key, op.revision)??;
    match entry.operation {
        Operation::Put => Ok(KvResult::Entry(entry)),
        Operation::Delete | Operation::Purge => Err(KvError::KeyNotFound.into()),
    }
}

/// Returns the call that reads messages of a bucket in order.
pub(super) fn ordered(
    op: &Op,
    bucket: &BoundBucket,
    keys: &[String],
    deliver: Deliver,
    read_options: ReadOptions,
) -> Call {
    let filters = match keys {
        [] => vec![format!("{}>", bucket.reads)],
        keys => keys.iter().map(|key| format!("{}{key}", bucket.reads)).collect(),
    };
    let python = op.dialect == Dialect::Python;
    let how = ReadOptions {
        dialect: op.dialect,
        infos: if python { read_options.infos.max(WATCH_INFOS) } else { 0 },
        inactive_threshold: python.then_some(WATCH_INACTIVE_THRESHOLD),
        ..read_options
    };
    Call::Ordered {
        stream: op.stream(),
        filters,
        deliver,
        pull: false,
        how: Some(Box::new(how)),
        domain: op.domain.clone(),
        max: None,
    }
}

/// Returns the entries in the messages of a reader.
pub(super) fn entries(op: &Op, messages: &[Message]) -> Vec<KvEntry> {
    messages.iter().filter_map(|message| KvEntry::from_delivery(&op.bucket, message)).collect()
}

/// Returns the options of a reader that ends with the last existing message. See [`ReadOptions`] for the
/// parameters.
pub(super) fn to_end(headers_only: bool, infos: u32) -> ReadOptions {
    ReadOptions { headers_only, to_end: true, infos, ..ReadOptions::default() }
}

/// Lists the keys. nats-py gets all keys and selects those that contain one of the texts; Go's client lets
/// the server filter by patterns.
pub(super) fn keys(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let patterns = if op.dialect == Dialect::Go { op.keys.as_slice() } else { &[] };
    let headers_only = true;
    let call =
        ordered(op, &bucket, patterns, Deliver::LastPerSubject, to_end(headers_only, KEYS_INFOS));
    let mut keys: Vec<String> = Vec::new();
    for entry in entries(op, script.read(call)?) {
        let wanted = op.dialect == Dialect::Go
            || op.keys.is_empty()
            || op.keys.iter().any(|text| entry.key.contains(text.as_str()));
        if entry.operation == Operation::Put && wanted {
            keys.push(entry.key);
        }
    }
    if keys.is_empty() && op.dialect == Dialect::Python {
        return Err(KvError::NoKeys.into());
    }
    Ok(KvResult::Keys(keys))
}

/// Returns the last values of all keys, or of those that match the patterns, read one by one as the CLI does.
pub(super) fn latest_values(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let headers_only = true;
    let call =
        ordered(op, &bucket, &op.keys, Deliver::LastPerSubject, to_end(headers_only, KEYS_INFOS));
    let mut values = Vec::new();
    for found in entries(op, script.read(call)?) {
        if found.operation != Operation::Put {
            continue;
        }
        match entry(op, script, &bucket, &found.key, None)? {
            Ok(entry) if entry.operation == Operation::Put => values.push(entry),
            // It was deleted in the meantime.
            Ok(_) | Err(KvError::KeyNotFound) => {}
            Err(why) => return Err(why.into()),
        }
    }
    Ok(KvResult::Entries(values))
}

/// Returns all values of a key.
pub(super) fn history(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let key = std::slice::from_ref(&op.key);
    let call = ordered(op, &bucket, key, Deliver::All, to_end(op.meta_only, WATCH_INFOS));
    let entries = entries(op, script.read(call)?);
    match (entries.is_empty(), op.dialect) {
        (false, _) => Ok(KvResult::Entries(entries)),
        (true, Dialect::Python) => Err(KvError::NoKeys.into()),
        (true, Dialect::Go) => Err(KvError::KeyNotFound.into()),
    }
}

pub(super) fn watch(op: &Op, script: &mut Script<'_>) -> StepResult<KvResult> {
    let bucket = bind(op, script)?;
    let deliver = match op.revision {
        Some(revision) => Deliver::Sequence(revision),
        None if op.updates => Deliver::New,
        None if op.history => Deliver::All,
        None => Deliver::LastPerSubject,
    };
    let read_options = ReadOptions { headers_only: op.meta_only, ..ReadOptions::default() };
    match script.ask(ordered(op, &bucket, &op.keys, deliver, read_options))? {
        // It ends only when it is cancelled.
        CallOutcome::Ended { .. } => Ok(KvResult::Done),
        other => Stop::finish(other.clone()),
    }
}
