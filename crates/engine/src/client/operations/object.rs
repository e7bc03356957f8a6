//! The scripts of object store operations: buckets, metas, lists.
//!
//! Each sends the same messages as nats-py 2.17 or nats.go, in the same order; [`Op::dialect`] selects
//! between them.

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::client::object::{
    ObjectError, ObjectInfo, ObjectOptions, ObjectResult, Op, OpKind, name, written_time,
};
use crate::client::{Call, CallOutcome, Deliver, Delivery, Dialect, Draft, ReadOptions};
use crate::kernel::{Span, Time};
use crate::nats::Message;
use crate::nats::api::response::{MsgGetResponse, decode_base64};
use crate::nats::api::{ApiError, ServerTime, StreamInfo, to_json_text};

use super::{Script, StepResult, Stop, object_transfer as transfer};

/// The result of a part of a script. Its errors are values, so that the caller can continue.
pub(super) type PartResult<T> = StepResult<Result<T, ObjectError>>;

/// Returns the body of a request with one field.
fn body(op: &Op, field: &str, value: &str) -> String {
    op.dialect.to_json(&json!({ field: value }))
}

/// Runs the script of an operation.
pub(in crate::client) fn run(op: &Op, script: &mut Script<'_>) -> StepResult<CallOutcome> {
    if !matches!(op.act, OpKind::Add | OpKind::Remove) {
        bind(op, script)?;
    }
    let done = match op.act {
        OpKind::Add => add(op, script)?,
        OpKind::Remove => remove(op, script)?,
        OpKind::Status => ObjectResult::Bucket(info_of(script, &op.bucket)?),
        OpKind::Seal => seal(op, script)?,
        OpKind::Put => transfer::put(op, script)?,
        OpKind::Get => transfer::get(op, script)?,
        OpKind::Info => {
            let read_meta = if op.show_deleted { any_meta } else { meta };
            let (info, at) = read_meta(op, script, &op.name)??;
            ObjectResult::Info(info.into(), at)
        }
        OpKind::List => list(op, script)?,
        OpKind::Watch => watch(op, script)?,
        OpKind::Delete => delete(op, script)?,
        OpKind::Update => update(op, script)?,
        OpKind::Link => link(op, script)?,
    };
    Ok(CallOutcome::Object(Ok(done)))
}

/// Looks up the bucket: nats-py once, the CLI for every command.
fn bind(op: &Op, script: &mut Script<'_>) -> StepResult<()> {
    if op.act == OpKind::Status
        || op.bound
        || (op.dialect == Dialect::Python && script.known.is_some())
    {
        return Ok(());
    }
    info_of(script, &op.bucket)?;
    script.learns = Some((name::stream(&op.bucket), true));
    Ok(())
}

/// Parses an answer of the API, which may be an error.
pub(super) fn answer<T: DeserializeOwned>(reply: &Message) -> Result<T, ObjectError> {
    match ApiError::in_response(&reply.payload) {
        Some(error) if error == ApiError::STREAM_NOT_FOUND => Err(ObjectError::BucketNotFound),
        Some(error) if error == ApiError::STREAM_NAME_EXISTS => Err(ObjectError::BucketExists),
        Some(error) if error == ApiError::NO_MESSAGE_FOUND => Err(ObjectError::NotFound),
        Some(error) => Err(ObjectError::Api(error)),
        None => serde_json::from_slice(&reply.payload).map_err(|_| ObjectError::BadAnswer),
    }
}

/// Turns the error "not found" into `None`.
pub(super) fn if_found<T>(result: Result<T, ObjectError>) -> Result<Option<T>, ObjectError> {
    match result {
        Err(ObjectError::NotFound) => Ok(None),
        other => other.map(Some),
    }
}

/// Returns the `STREAM.INFO` of a bucket.
pub(super) fn info_of(script: &mut Script<'_>, bucket: &str) -> StepResult<Box<StreamInfo>> {
    let reply = script.api(&format!("STREAM.INFO.{}", name::stream(bucket)), String::new())?;
    Ok(Box::new(answer(reply)?))
}

fn add(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let stream = name::stream(&op.bucket);
    let config = op.config.clone().unwrap_or_default();
    let body = config.stream(&op.bucket, op.dialect);
    let created = answer(script.api(&format!("STREAM.CREATE.{stream}"), body)?)?;
    script.learns = Some((stream, true));
    Ok(ObjectResult::Bucket(created))
}

fn remove(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let endpoint = format!("STREAM.DELETE.{}", name::stream(&op.bucket));
    answer::<Value>(script.api(&endpoint, String::new())?)?;
    Ok(ObjectResult::Gone)
}

fn seal(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let info = info_of(script, &op.bucket)?;
    let mut config = (*info.config).clone();
    config.metadata.retain(|name, _| !name.starts_with("_nats."));
    config.sealed = true;
    let endpoint = format!("STREAM.UPDATE.{}", name::stream(&op.bucket));
    Ok(ObjectResult::Bucket(answer(script.api(&endpoint, to_json_text(&config))?)?))
}

/// Returns the meta of an object, even of a deleted one, and the time at which it was stored.
pub(super) fn any_meta(
    op: &Op,
    script: &mut Script<'_>,
    object: &str,
) -> PartResult<(ObjectInfo, Time)> {
    let found = last_message(op, script, &op.bucket, &name::meta(&op.bucket, object))?;
    Ok(found.and_then(|(payload, at)| {
        let info = ObjectInfo::read(&payload, op.dialect).map_err(|_| ObjectError::BadMeta)?;
        Ok((info, at))
    }))
}

/// Returns the meta of an object that is not deleted, and the time at which it was stored.
pub(super) fn meta(
    op: &Op,
    script: &mut Script<'_>,
    object: &str,
) -> PartResult<(ObjectInfo, Time)> {
    Ok(match any_meta(op, script, object)? {
        Ok((info, _)) if info.deleted => Err(ObjectError::NotFound),
        found => found,
    })
}

/// Returns the last message on a subject, with `STREAM.MSG.GET` (nats-py) or `DIRECT.GET` (nats.go).
fn last_message(
    op: &Op,
    script: &mut Script<'_>,
    bucket: &str,
    subject: &str,
) -> PartResult<(Vec<u8>, Time)> {
    let stream = name::stream(bucket);
    if op.dialect == Dialect::Go && !subject.ends_with('>') {
        let response = script.api(&format!("DIRECT.GET.{stream}.{subject}"), String::new())?;
        if response.status().is_some() {
            return Ok(Err(ObjectError::NotFound));
        }
        let at =
            response.header("Nats-Time-Stamp").and_then(ServerTime::read).unwrap_or(script.now);
        return Ok(Ok((response.payload.to_vec(), at)));
    }
    let body = body(op, "last_by_subj", subject);
    let response = answer::<MsgGetResponse>(script.api(&format!("STREAM.MSG.GET.{stream}"), body)?);
    Ok(response.and_then(|response| {
        let message = response.message.ok_or(ObjectError::BadAnswer)?;
        let payload = message.data.as_deref().and_then(decode_base64).unwrap_or_default();
        Ok((payload, message.time.0.unwrap_or_default()))
    }))
}

/// Returns the call that reads the messages of a subject in order, to the end or continuously. Both libraries
/// name the bucket's stream, and so can read a mirror, which has no subjects.
pub(super) fn ordered(
    op: &Op,
    bucket: &str,
    subject: &str,
    deliver: Deliver,
    to_end: bool,
) -> Call {
    let how = ReadOptions {
        dialect: op.dialect,
        to_end,
        inactive_threshold: (op.dialect == Dialect::Python).then_some(Span::ZERO),
        ..ReadOptions::default()
    };
    Call::Ordered {
        stream: name::stream(bucket),
        filters: vec![subject.to_owned()],
        deliver,
        pull: false,
        how: Some(Box::new(how)),
        domain: op.domain.clone(),
        max: None,
    }
}

/// Publishes a meta, which replaces the previous one.
fn publish_meta(op: &Op, script: &mut Script<'_>, info: &ObjectInfo) -> PartResult<()> {
    let acked = script.publish(meta_message(op, info))?;
    Ok(acked.error.map_or(Ok(()), |error| Err(ObjectError::Refused(error))))
}

/// Returns the message with a meta, which replaces the previous one.
pub(super) fn meta_message(op: &Op, info: &ObjectInfo) -> Draft {
    Draft {
        subject: name::meta(&op.bucket, &info.name),
        headers: vec![("Nats-Rollup".to_owned(), "sub".to_owned())],
        text: info.write(op.dialect),
        ..Draft::default()
    }
}

/// Removes all messages of a subject.
pub(super) fn purge(op: &Op, script: &mut Script<'_>, subject: &str) -> PartResult<()> {
    let endpoint = format!("STREAM.PURGE.{}", name::stream(&op.bucket));
    let body = body(op, "filter", subject);
    Ok(answer::<Value>(script.api(&endpoint, body)?).map(|_| ()))
}

/// Removes all messages of a subject, and ignores errors.
pub(super) fn purge_quietly(op: &Op, script: &mut Script<'_>, subject: &str) -> StepResult<()> {
    let subject_of_api = script.api_subject(&format!("STREAM.PURGE.{}", name::stream(&op.bucket)));
    let body = body(op, "filter", subject);
    script.ask(Call::Api { subject: subject_of_api, body }).map(|_| ())
}

fn delete(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let is_go = op.dialect == Dialect::Go;
    let read_meta = if is_go { any_meta } else { meta };
    let (mut info, _) = read_meta(op, script, &op.name)??;
    info.deleted = true;
    info.size = 0;
    info.chunks = 0;
    // nats.go cannot parse the empty time that nats-py writes here.
    info.mtime = if is_go { written_time(script.now, op.dialect) } else { String::new() };
    info.digest = (!is_go).then(String::new);
    let published = publish_meta(op, script, &info)?;
    // nats-py purges the chunks even if the marker was rejected: the object is still listed, but its data are
    // gone.
    if is_go && let Err(why) = published {
        return Err(why.into());
    }
    let purged = purge(op, script, &name::chunks(&op.bucket, &info.nuid))?;
    published.and(purged)?;
    Ok(ObjectResult::Gone)
}

/// Changes the meta of an object. nats-py checks the old name instead of the new one, and so never renames.
fn update(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let is_go = op.dialect == Dialect::Go;
    let (mut info, _) = if_found(meta(op, script, &op.name)?)?.ok_or(ObjectError::UpdateDeleted)?;
    let new_name = op.new_name();
    if new_name != op.name {
        let read_meta = if is_go { any_meta } else { meta };
        let other = read_meta(op, script, if is_go { new_name } else { &op.name })?;
        if if_found(other)?.is_some_and(|(other, _)| !other.deleted) {
            return Err(ObjectError::AlreadyExists.into());
        }
    }
    let meta = op.meta.clone().unwrap_or_default();
    info.headers = meta.header_lists();
    new_name.clone_into(&mut info.name);
    info.description = meta.description;
    info.metadata = meta.metadata;
    info.mtime = written_time(script.now, op.dialect);
    publish_meta(op, script, &info)??;
    if new_name != op.name {
        purge(op, script, &name::meta(&op.bucket, &op.name))??;
    }
    Ok(ObjectResult::Stored(info.into()))
}

fn link(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let to = op.link.clone().unwrap_or_default();
    if to.bucket != op.bucket {
        info_of(script, &to.bucket)?;
    }
    if !to.name.is_empty() {
        let target_op = Op { bucket: to.bucket.clone(), ..op.clone() };
        match any_meta(&target_op, script, &to.name)? {
            Ok((info, _)) if info.deleted => return Err(ObjectError::LinkToDeleted.into()),
            Ok((info, _)) if info.link().is_some() => return Err(ObjectError::LinkToLink.into()),
            Ok(_) => {}
            Err(why) => return Err(why.into()),
        }
    }
    // nats.go refuses even if the object is deleted.
    if if_found(any_meta(op, script, &op.name)?)?.is_some_and(|(info, _)| info.link().is_none()) {
        return Err(ObjectError::AlreadyExists.into());
    }
    let info = ObjectInfo {
        name: op.name.clone(),
        bucket: op.bucket.clone(),
        nuid: script.id.to_owned(),
        mtime: written_time(script.now, Dialect::Go),
        options: Some(ObjectOptions { link: Some(to), max_chunk_size: 0 }),
        ..ObjectInfo::default()
    };
    publish_meta(op, script, &info)??;
    Ok(ObjectResult::Stored(info.into()))
}

/// Starts a list or watch: returns whether there is any meta.
fn has_metas(op: &Op, script: &mut Script<'_>) -> StepResult<bool> {
    let metas_pattern = name::metas(&op.bucket);
    Ok(if_found(last_message(op, script, &op.bucket, &metas_pattern)?)?.is_some())
}

/// Lists the objects. Without any meta, nats-py creates a consumer and ends it at once; here none is created.
fn list(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    if !has_metas(op, script)? {
        return Err(ObjectError::NoObjects.into());
    }
    let metas_pattern = name::metas(&op.bucket);
    let to_end = true;
    let messages =
        script.read(ordered(op, &op.bucket, &metas_pattern, Deliver::LastPerSubject, to_end))?;
    let mut found = Vec::new();
    let mut is_last_unreadable = false;
    for message in messages {
        let info = ObjectInfo::read(&message.payload, op.dialect);
        is_last_unreadable = info.is_err();
        let at =
            Delivery::from_message(message).map(|delivery| delivery.stored).unwrap_or_default();
        found.extend(info.ok().map(|info| (info, at)));
    }
    if is_last_unreadable && op.dialect == Dialect::Go {
        return Err(ObjectError::Unreadable.into());
    }
    found.retain(|(info, _)| !(info.deleted && op.ignore_deletes));
    if found.is_empty() {
        Err(ObjectError::NoObjects.into())
    } else {
        Ok(ObjectResult::List(found))
    }
}

/// Watches the metas. [`is_watched`] filters its messages.
fn watch(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    has_metas(op, script)?;
    let deliver = match (op.updates, op.history) {
        (true, _) => Deliver::New,
        (false, true) => Deliver::All,
        (false, false) => Deliver::LastPerSubject,
    };
    let metas_pattern = name::metas(&op.bucket);
    let to_end = false;
    Stop::finish(script.ask(ordered(op, &op.bucket, &metas_pattern, deliver, to_end))?.clone())
}

/// Returns whether a watch wants this message.
pub(in crate::client) fn is_watched(op: &Op, message: &Message) -> bool {
    match ObjectInfo::read(&message.payload, op.dialect) {
        Ok(info) => !(op.ignore_deletes && info.deleted),
        Err(_) => false,
    }
}
