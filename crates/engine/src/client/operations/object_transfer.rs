//! Putting and getting objects: the content in chunks, and the meta that describes it.

use bytes::Bytes;

use crate::client::object::{
    Download, ObjectError, ObjectInfo, ObjectOptions, ObjectResult, Op, name, written_time,
};
use crate::client::upload::{DIGEST, Upload};
use crate::client::{Call, CallOutcome, Deliver, Dialect};
use crate::kernel::Time;
use crate::nats::api::PubAck;

use super::object::{
    any_meta, if_found, info_of, meta, meta_message, ordered, purge, purge_quietly,
};
use super::{Script, StepResult, Stop};

/// The most links that are followed, as links can form a circle.
const MAX_LINKS: usize = 16;

/// Puts an object. The previous object with this name is removed after the new one is stored, not before.
/// After an interrupted upload, its chunks stay in the stream without a meta.
///
/// nats.go sends the meta right after the chunks. If a chunk is rejected but the meta is not, the meta stays,
/// and the chunks of both the old and the new object are lost.
pub(super) fn put(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let old = if_found(meta(op, script, &op.name)?)?;
    let is_go = op.dialect == Dialect::Go;
    let subject = name::chunks(&op.bucket, script.id);
    let now = script.now;
    let id = script.id;
    let upload = || {
        Call::Upload(Box::new(Upload {
            subject: subject.clone(),
            content: op.content.clone().unwrap_or_default(),
            piece: op.chunk_size(),
            then: is_go.then(|| meta_message(op, &object_info(op, id, now, DIGEST))),
            at_once: is_go,
        }))
    };
    if is_go || op.content.as_ref().is_some_and(|content| content.size() > 0) {
        let outcome = script.ask_with(upload)?;
        check_published(op, script, &subject, outcome)?;
    }
    let digest = script.hasher.clone().finish();
    if !is_go {
        let publish_meta = || {
            let message = meta_message(op, &object_info(op, id, now, &digest));
            Call::JsPublish { message, count: 1, retries: 0, timeout: None }
        };
        let outcome = script.ask_with(publish_meta)?;
        check_published(op, script, &subject, outcome)?;
    }
    if let Some((old, _)) = old {
        // The libraries ignore whether this succeeds.
        let _ = purge(op, script, &name::chunks(&op.bucket, &old.nuid))?;
    }
    let info = object_info(op, id, now, &digest);
    Ok(ObjectResult::Stored(info.into()))
}

/// Returns the meta of the object to put.
fn object_info(op: &Op, id: &str, now: Time, digest: &str) -> ObjectInfo {
    let content = op.content.clone().unwrap_or_default();
    let meta = op.meta.clone().unwrap_or_default();
    ObjectInfo {
        headers: meta.header_lists(),
        name: op.name.clone(),
        description: meta.description,
        metadata: meta.metadata,
        options: Some(ObjectOptions { link: None, max_chunk_size: op.chunk_size() }),
        bucket: op.bucket.clone(),
        nuid: id.to_owned(),
        size: content.size(),
        mtime: written_time(now, op.dialect),
        chunks: content.size().div_ceil(u64::from(op.chunk_size().max(1))),
        digest: Some(digest.to_owned()),
        deleted: false,
    }
}

/// Checks that publishing succeeded. If not, removes the chunks and ends the script.
fn check_published(
    op: &Op,
    script: &mut Script<'_>,
    chunks: &str,
    outcome: &CallOutcome,
) -> StepResult<()> {
    let failed: Stop = match outcome {
        CallOutcome::Acked { acks, .. } => {
            let refused = acks.iter().find_map(|ack| match PubAck::parse(&ack.payload) {
                Some(ack) => ack.error.map(ObjectError::Api),
                None => Some(ObjectError::BadAnswer),
            });
            let Some(why) = refused else { return Ok(()) };
            why.into()
        }
        other => Stop::Finished(Box::new(other.clone())),
    };
    purge_quietly(op, script, chunks)?;
    Err(failed)
}

/// Gets an object: reads its chunks with an ordered consumer, and checks their digest.
///
/// nats-py and nats.go wait forever if no chunk is left; so does this.
pub(super) fn get(op: &Op, script: &mut Script<'_>) -> StepResult<ObjectResult> {
    let mut target_op = op.clone();
    let read_meta = if op.show_deleted { any_meta } else { meta };
    let mut found = read_meta(&target_op, script, &op.name)?;
    for _ in 0..MAX_LINKS {
        let Ok((info, _)) = &found else { break };
        let Some(link) = info.link().cloned() else { break };
        if link.name.is_empty() {
            return Err(ObjectError::LinkToBucket.into());
        }
        // nats.go looks up the bucket only if it is another one, nats-py always.
        if op.dialect == Dialect::Python || link.bucket != target_op.bucket {
            info_of(script, &link.bucket)?;
        }
        target_op.bucket = link.bucket;
        found = meta(&target_op, script, &link.name)?;
    }
    let (info, at) = found?;
    if info.link().is_some() {
        return Err(ObjectError::EndlessLink.into());
    }
    if info.nuid.is_empty() {
        return Err(ObjectError::BadMeta.into());
    }
    if info.size == 0 || info.deleted {
        return Ok(ObjectResult::Downloaded(Download { info, at, chunks: Vec::new() }.into()));
    }
    let subject = name::chunks(&target_op.bucket, &info.nuid);
    let to_end = true;
    let messages = script.read(ordered(op, &target_op.bucket, &subject, Deliver::All, to_end))?;
    let chunks: Vec<Bytes> = messages.iter().map(|message| message.payload.clone()).collect();
    let found = script.hasher.clone().finish();
    match &info.digest {
        Some(expected) if *expected != found => {
            Err(ObjectError::DigestMismatch { expected: expected.clone(), found }.into())
        }
        _ => Ok(ObjectResult::Downloaded(Download { info, at, chunks }.into())),
    }
}
